package normalize_test

import (
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

// citizen completes a number in region 99, which is not assigned.
func citizen(digits string) exchange.Subject {
	return exchange.Subject{Kind: exchange.Person, ID: digits + string(exchange.CitizenCheck(digits))}
}

func TestRecoverableIdentifiers(t *testing.T) {
	for subject, spellings := range map[exchange.Subject][]string{
		{Kind: exchange.Person, ID: "99010219900101001X"}: {
			"99010219900101001X", "99010219900101001x", "99010219900101001ｘ", "99010219900101001×",
			"99010219900101001Ⅹ", " 99010219900101001X\t", "\u202d99010219900101001X\u202c", "'99010219900101001X",
			`="99010219900101001X"`, "`99010219900101001X", "９９０１０２１９９００１０１００１Ｘ", "990102 19900101 001X",
			"990102-19900101-001X", "\ufeff990102\u200b19900101001X\u00a0", "990102900101001", "990102900101001.0",
		},
		{Kind: exchange.Organisation, ID: "91990100MA1A000220"}: {"91990100ma1a000220", "MA1A0002-2", "ma1a00022"},
	} {
		for _, raw := range spellings {
			id := normalize.ParseID(subject.Kind, raw, exchange.Synthetic)
			if id.State != normalize.Valid || !slices.Contains(normalize.Keys(subject), id.Key) {
				t.Errorf("%q: got %+v", raw, id)
			}
		}
	}
}

func TestDamagedIdentifiers(t *testing.T) {
	owner, stranger := citizen("99010219880808123"), citizen("99020519710101456")
	for _, raw := range []string{
		"9.90102E+17", "9,90102E+17", "9.901021988080812e+17", "9.90103E+14", "990102198808081000", "99010219880808123",
		"990102000000000000", "990102199000000000", "990102198808080000", "99010200000000" + owner.ID[14:],
		"990102198808081", "9901021988", "990102********" + owner.ID[14:], "9901****" + owner.ID[16:],
		"99010219880808XXXX", "99O1O2" + owner.ID[6:], "909102" + owner.ID[6:], owner.ID[:11] + owner.ID[12:],
		owner.ID[:10] + "9" + owner.ID[11:], owner.ID + "(已故)", owner.ID + "、990102199001010015",
	} {
		id := normalize.ParseID(exchange.Person, raw, exchange.Real)
		if id.State != normalize.Damaged || !id.CouldBe(normalize.Keys(owner)) || id.CouldBe(normalize.Keys(stranger)) {
			t.Errorf("%q: got %+v", raw, id)
		}
	}
}

func TestFifteenDigitsWithTwoReadings(t *testing.T) {
	id := normalize.ParseID(exchange.Person, "990102200101011", exchange.Real)
	for _, digits := range []string{"99010219200101011", "99010220010101123"} {
		if id.State != normalize.Damaged || !id.CouldBe(normalize.Keys(citizen(digits))) {
			t.Errorf("%s: got %+v", digits, id)
		}
	}
}

func TestMeaninglessIdentifiers(t *testing.T) {
	for _, raw := range []string{"", " ", `\N`, "无", "已婚", "0", "17", "111111111111111111", "******", "13800000000",
		"E00000001", "123456789099995678"} {
		if id := normalize.ParseID(exchange.Person, raw, exchange.Real); id.State != normalize.Unidentified {
			t.Errorf("%q: got %+v", raw, id)
		}
	}
}

func TestOrganisationCodeCheckCharacter(t *testing.T) {
	for raw, want := range map[string]normalize.IDState{"D2143569-X": normalize.Valid, "D2143569-1": normalize.Damaged} {
		if id := normalize.ParseID(exchange.Organisation, raw, exchange.Real); id.State != want {
			t.Errorf("%q: got %+v", raw, id)
		}
	}
}

func TestSearchID(t *testing.T) {
	for _, c := range []struct {
		raw        string
		population exchange.Population
		want       string
	}{
		{" 99010219900101001x", exchange.Synthetic, "99010219900101001X"},
		{"91990100ma1a000220", exchange.Synthetic, "91990100MA1A000220"},
		{"990102880808003", exchange.Real, citizen("99010219880808003").ID},
		{"990102880808003", exchange.Synthetic, "990102880808003"},
		{"9.90102E+17", exchange.Real, "9.90102E+17"},
		{" ", exchange.Real, " "}, // must not become a search without a subject
	} {
		if got := normalize.SearchID(c.raw, c.population); got != c.want {
			t.Errorf("%q: got %q, want %q", c.raw, got, c.want)
		}
	}
}

func FuzzParseID(f *testing.F) {
	for _, seed := range []string{"99010219900101001x", "9.90102E+17", "9901**001X", "MA1A0002-2", "990102880808003"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, raw string) {
		for _, kind := range []exchange.SubjectKind{exchange.Person, exchange.Organisation} {
			id := normalize.ParseID(kind, raw, exchange.Real)
			id.CouldBe(normalize.Keys(citizen("99010219880808123")))
			if (id.State == normalize.Valid) != (id.Cause == "") {
				t.Errorf("state and cause disagree: %+v", id)
			}
			if id.State == normalize.Valid && normalize.ParseID(kind, id.Key, exchange.Real) != id {
				t.Errorf("the key of %+v is not canonical", id)
			}
			s := exchange.Subject{Kind: kind, ID: raw}
			if s.Check(exchange.Real) == nil && normalize.Subject(s, exchange.Real) != s {
				t.Error("a canonical identifier changed")
			}
		}
	})
}
