package profile_test

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/calendar"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

func union(t *testing.T) []byte {
	t.Helper()
	text, err := os.ReadFile("testdata/union.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// TestShipped: each is found by its name and exact text, and by nothing else.
func TestShipped(t *testing.T) {
	t.Parallel()
	for _, name := range profile.Names() {
		text, err := profile.Text(name)
		if err != nil {
			t.Fatal(err)
		}
		p, err := profile.Parse(text)
		if err != nil || p.Name != name {
			t.Fatalf("%s.yaml is of %q: %v", name, p.Name, err)
		}
		for _, about := range []string{"access", "consent"} {
			notices, err := profile.Notices(name, about)
			if _, consentsErr := profile.Consents(name); errors.Join(err, consentsErr) != nil || len(notices) == 0 {
				t.Errorf("%s lacks what people are told about an %s: %v, %v", name, about, err, consentsErr)
			}
		}
		if found, err := profile.Find(p.Ref); err != nil || found.Ref != p.Ref || len(found.Denials) == 0 {
			t.Errorf("%s: %v", name, err)
		}
		for _, other := range []profile.Ref{{}, {Name: name}, {Name: name, SM3: strings.Repeat("0", 64)}, {Name: "../" + name, SM3: p.SM3}, {Name: "nowhere", SM3: p.SM3}} {
			if _, err := profile.Find(other); !errors.Is(err, profile.ErrUnknown) {
				t.Errorf("%+v: %v", other, err)
			}
		}
	}
}

// TestClosed: nothing is left out, made up or without its article.
func TestClosed(t *testing.T) {
	t.Parallel()
	good := string(union(t))
	for name, change := range map[string][2]string{
		"a term left out":              {"  correction: {is: 1 month, law: GDPR Arts. 12(3) and 16}\n", ""},
		"a term made up":               {"terms:\n", "terms:\n  trust: {is: 1 month, law: none}\n"},
		"a key made up":                {"terms:\n", "waive: true\nterms:\n"},
		"a part made up":               {"{is: 7 days,", "{is: 7 days, but: not really,"},
		"a term twice":                 {"terms:\n", "terms:\n  guesses: {is: 300 times, law: none}\n"},
		"no article":                   {", law: GDPR Art. 8(1)}", "}"},
		"a basis without an article":   {"emergency: GDPR Art. 6(1)(d)\n", "emergency: ''\n"},
		"no number":                    {"16 years", "sixteen years"},
		"more than a number":           {"16 years", "16 years or so"},
		"an age of nothing":            {"16 years", "0 years"},
		"a number below nothing":       {"3 times", "-3 times"},
		"a deadline in hours":          {"{is: 7 days", "{is: 7 hours"},
		"a consent in working days":    {"consent_lasts: {is: 6 months", "consent_lasts: {is: 6 working days"},
		"of age before one may decide": {"{is: 18 years", "{is: 15 years"},
		"a delay in another unit":      {"{is: 2 months", "{is: 2 working days"},
		"no name":                      {"profile: union", "profile: ''"},
	} {
		text := strings.Replace(good, change[0], change[1], 1)
		if text == good {
			t.Fatalf("%s changes nothing", name)
		}
		if _, err := profile.Parse([]byte(text)); !errors.Is(err, profile.ErrProfile) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestAnotherLaw: the same program decides and counts otherwise by another file.
func TestAnotherLaw(t *testing.T) {
	t.Parallel()
	other, err := profile.Parse(union(t))
	if err != nil {
		t.Fatal(err)
	}
	cn := profile.CN()
	t.Run("decisions", func(t *testing.T) {
		t.Parallel()
		for _, c := range []struct {
			born    string
			guesses uint32
			cn, eu  []exchange.Code
		}{
			{"19900307", 3, nil, nil},
			{"19900307", 4, nil, []exchange.Code{exchange.DenyProbes}},
			{"19900307", 13, []exchange.Code{exchange.DenyProbes}, []exchange.Code{exchange.DenyProbes}},
			{"20111123", 1, nil, []exchange.Code{exchange.DenyGuardian}}, // is 15
			{"20101123", 1, nil, nil},                                    // turns 16
			{"20131123", 1, []exchange.Code{exchange.DenyGuardian}, []exchange.Code{exchange.DenyGuardian}},
		} {
			for law, want := range map[*profile.Profile][]exchange.Code{&cn: c.cn, &other: c.eu} {
				f := asked(*law, exchange.Subject{Kind: exchange.Person, ID: "110101" + c.born + "0000"}, c.guesses)
				second, err := rule.CompileCedar(rule.LayersOf(f))
				if err != nil {
					t.Fatal(err)
				}
				d := policy.Decide(f)
				if got := policy.Codes(d.Reasons); !slices.Equal(got, want) || d.Allow != (len(want) == 0) {
					t.Errorf("%s, born %s, guess %d: %v, want %v", law.Name, c.born, c.guesses, got, want)
				}
				if !second.Agree(f, d) {
					t.Errorf("%s, born %s, guess %d: the judges differ", law.Name, c.born, c.guesses)
				}
			}
		}
	})
	t.Run("deadlines", func(t *testing.T) {
		t.Parallel()
		// The 28th is the last of February, and a Saturday that is worked.
		from := time.Date(2026, 1, 30, 9, 0, 0, 0, time.UTC)
		for law, last := range map[*profile.Profile]string{&cn: "2026-02-13", &other: "2026-02-28"} {
			list, err := authority.FollowCorrections([]authority.Correction{{Correction: exchange.Correction{Filed: from}}}, nil, policy.Baseline{Law: *law}, from)
			if err != nil {
				t.Fatal(err)
			}
			g := authority.Grant{Suite: gm.Suite, ID: authority.ID{1}, Provider: "minzheng", Requester: "zhujian"}
			s, err := authority.OpenShare(authority.Taken{Step: authority.Step{Request: g.ID, Kind: authority.StepRequest, Wanted: &g}, By: g.Requester, At: from}, false, *law, calendar.Shipped())
			if err != nil {
				t.Fatal(err)
			}
			for what, end := range map[string]time.Time{"a correction": list[0].Due, "an answer": s.Due.End} {
				if got := end.Add(-time.Second).In(time.FixedZone("", 8*60*60)).Format(time.DateOnly); got != last {
					t.Errorf("%s: %s is due on %s, want %s", law.Name, what, got, last)
				}
			}
		}
	})
}

// asked is a comparison that lacks nothing but what the law may want.
func asked(law profile.Profile, about exchange.Subject, guesses uint32) policy.Facts {
	at := time.Date(2026, 11, 23, 9, 0, 0, 0, time.UTC)
	view := exchange.View{Field: "marital_status", Mode: exchange.Compare}
	purposes := []exchange.Purpose{"housing-eligibility"}
	age := policy.AgeOf(law, about, at)
	return policy.Facts{
		At: at, Holder: "minzheng", Requester: "zhujian", HolderActive: true, RequesterActive: true, Item: "civil/marriage-record", Views: []exchange.View{view},
		Purpose: purposes[0], Matter: "000725001000", Role: "case_handler", Supervised: true, Supervisor: policy.Supervisor, Age: age, Signing: policy.Asserted,
		Probes: policy.Count{Known: true, N: guesses}, CaseOpen: true, Rostered: true, ItemKnown: true, MaterialsCurrent: true,
		Baseline: &policy.Baseline{Law: law, Purposes: []policy.Term{{Code: string(purposes[0])}}, Matters: []policy.Term{{Code: "000725001000"}},
			Roles: []policy.Term{{Code: "case_handler"}, {Code: string(policy.Supervisor)}}, Bases: exchange.Bases()},
		Rules: []policy.Rule{{ID: "r1", Item: "civil/marriage-record", Provider: "minzheng", Purposes: purposes, Basis: []exchange.BasisKind{exchange.BasisConsent},
			To:     []policy.Recipient{{Dept: "zhujian", Matters: []exchange.Matter{"000725001000"}, Roles: []exchange.Role{"case_handler"}}},
			Fields: map[exchange.Field][]exchange.View{view.Field: {view}}, NotAfter: at.AddDate(1, 0, 0)}},
		Restrictions: &policy.Restrictions{Dept: "zhujian"},
		Grant: policy.Grant{Present: true, Active: true, NotAfter: at.AddDate(1, 0, 0),
			Items: []policy.GrantItem{{Item: "civil/marriage-record", Views: []exchange.View{view}, Purposes: purposes}}},
		Authority: policy.Authority{Present: true, State: policy.StateActive, Basis: exchange.BasisConsent, Given: age, Provider: "minzheng", Grantee: "zhujian",
			SubjectMatches: true, CaseMatches: true, Matter: "000725001000", Purposes: purposes, Views: []exchange.ItemView{{Item: "civil/marriage-record", View: view}},
			NotAfter: at.AddDate(0, 0, 30), MaxReads: 1, ReadsLeft: 1},
	}
}
