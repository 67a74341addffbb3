package normalize_test

import (
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

func TestParseSubject(t *testing.T) {
	newCard := "91139819901231001" + string(exchange.CitizenCheck("91139819901231001"))
	for typed, key := range map[string]string{
		"passport:FRA:12AB34567 1990-01-31":             "passport:FRA:12AB34567",
		"护照：fr：１２ab 34567\r\n1990/1/31":                 "passport:FRA:12AB34567",
		"passport:D:C01X00T47 1990-01-31":               "passport:DEU:C01X00T47",
		"hk_macao_permit:h1234567801 1990-01-31":        "hk_macao_permit:H12345678",
		"台胞证:0725745601(B) 1990年1月31日":                  "taiwan_permit:07257456",
		"foreign_resident:KAZ110090123105 1990-12-31":   "foreign_resident:KAZ110090123105",
		"birth_certificate:Z990000001 2026-03-01":       "birth_certificate:Z990000001",
		"residence_permit:810000199408230021":           "810000199408230021",
		"residence_permit:830000199201300022 1992-1-30": "830000199201300022",
		"foreign_resident:" + newCard:                   newCard,
	} {
		s := normalize.ParseSubject(typed, exchange.Real)
		if err := s.Check(exchange.Real); err != nil || s.Key() != key || s.Check(exchange.Synthetic) == nil {
			t.Errorf("%q: key %q, %v", typed, s.Key(), err)
		}
		if got := normalize.SearchID(typed, exchange.Real); got != key || !exchange.Real.Has(got) {
			t.Errorf("search for %q: %q", typed, got)
		}
	}
}

func TestSubjectsThatAreRefused(t *testing.T) {
	for why, typed := range map[string]string{
		"no birth date":         "passport:FRA:12AB34567",
		"an ambiguous date":     "passport:FRA:12AB34567 03/04/1990",
		"no country":            "passport:12AB34567 1990-01-31",
		"an unknown country":    "passport:FRN:12AB34567 1990-01-31",
		"a continent":           "passport:150:12AB34567 1990-01-31",
		"a country of a permit": "taiwan_permit:CHN:07257456 1990-01-31",
		"a digit less":          "hk_macao_permit:H1234567 1990-01-31",
		"a wrong check digit":   "foreign_resident:KAZ110090123106 1990-12-31",
		"another date":          "foreign_resident:KAZ110090123105 1991-12-31",
		"a citizen's other age": "citizen:810000199408230021 2020-01-01",
		"an unknown document":   "licence:12345678 1990-01-31",
		"a synthetic number":    "taiwan_permit:TEST07257456 1990-01-31",
	} {
		if err := normalize.ParseSubject(typed, exchange.Real).Check(exchange.Real); err == nil || err.Hint == "" {
			t.Errorf("%s: %v", why, err)
		}
	}
}

// FuzzParseSubject checks that a valid subject is canonical, and that a register finds it by its key.
func FuzzParseSubject(f *testing.F) {
	for _, seed := range []string{"passport:FRA:012345678 1990-01-31", "台胞证:0725745601(B) 1990/1/31",
		"810000199408230021"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, typed string) {
		normalize.ParseID(exchange.Person, typed, exchange.Real).CouldBe([]string{"passport:FRA:012345678"})
		s := normalize.ParseSubject(typed, exchange.Real)
		if s.Check(exchange.Real) != nil || s.Document == "" {
			return
		}
		stored := normalize.ParseID(exchange.Person, s.Key(), exchange.Real)
		if normalize.Subject(s, exchange.Real) != s ||
			!stored.CouldBe(normalize.Keys(s)) && stored.State != normalize.Unidentified {
			t.Errorf("%q gives %q, which a register reads as %+v", typed, s.Key(), stored)
		}
	})
}
