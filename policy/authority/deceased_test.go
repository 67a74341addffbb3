package authority_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// bereaved is what somebody's grown-up child asks after their death.
func bereaved() authority.Record {
	r := consent()
	r.Basis, r.Kin = exchange.BasisDeceased, &authority.Kin{Kinship: "child", Interest: "inheritance"}
	r.Collection.Assurance = policy.Relative
	r.Collection.Deputy = &authority.Deputy{Subject: bornOn("19950101"), Evidence: []gm.Digest{{7}}}
	return r
}

// TestDeceased: who asks about somebody who has died, with what proof, and for how long.
func TestDeceased(t *testing.T) {
	t.Parallel()
	if r := bereaved(); r.Check(law, now) != nil {
		t.Fatal(r.Check(law, now))
	}
	for name, spoil := range map[string]func(*authority.Record){
		"no relative":                func(r *authority.Record) { r.Collection.Deputy = nil },
		"a relative of 17":           func(r *authority.Record) { r.Collection.Deputy.Subject = bornOn("20090101") },
		"the dead themselves":        func(r *authority.Record) { r.Collection.Deputy.Subject = r.Subject },
		"an organisation":            func(r *authority.Record) { r.Collection.Deputy.Subject = firm },
		"about an organisation":      func(r *authority.Record) { r.Subject = firm },
		"without proof of kinship":   func(r *authority.Record) { r.Collection.Deputy.Evidence = nil },
		"without proof of death":     func(r *authority.Record) { r.Collection.Evidence = nil },
		"a cousin":                   func(r *authority.Record) { r.Kin.Kinship = "cousin" },
		"no interest of their own":   func(r *authority.Record) { r.Kin.Interest = "" },
		"not related":                func(r *authority.Record) { r.Kin = nil },
		"one officer":                func(r *authority.Record) { r.Collection.Second = "" },
		"31 days":                    func(r *authority.Record) { r.NotAfter = r.NotBefore + 30*24*3600 + 1 },
		"again and again":            func(r *authority.Record) { r.Use.Fetch = "periodic" },
		"with an agent's mandate":    func(r *authority.Record) { r.Collection.Deputy.Mandate = mandate() },
		"as a consent":               func(r *authority.Record) { r.Basis = exchange.BasisConsent },
		"at another level":           func(r *authority.Record) { r.Collection.Assurance = policy.C5 },
		"citing a law":               func(r *authority.Record) { r.Statute = duty().Statute },
		"a consent with a kinsman's": func(r *authority.Record) { *r = consent(); r.Kin = bereaved().Kin },
	} {
		r := bereaved()
		spoil(&r)
		if err := r.Check(law, now); !errors.Is(err, authority.ErrRecord) {
			t.Errorf("%s: %v", name, err)
		}
	}
	r := bereaved()
	hash := strings.Repeat("07", 32)
	form := exchange.DeceasedForm{Covered: covered(r), Relative: exchange.Deputy{Subject: r.Collection.Deputy.Subject, Evidence: []string{hash}},
		Kinship: "child", Interest: "inheritance", Evidence: []string{hash}, Officers: []exchange.Operator{"op-1", "op-2"}}
	made, err := authority.FromDeceased(authority.ID{1}, "zhujian", form, law, now)
	if err != nil || made.Basis != exchange.BasisDeceased || made.Collection.Deputy.Subject != r.Collection.Deputy.Subject || made.Collection.Second != "op-2" {
		t.Errorf("%+v, %v", made, err)
	}
	form.Officers = form.Officers[:1]
	if _, err := authority.FromDeceased(authority.ID{1}, "zhujian", form, law, now.Add(time.Second)); !errors.Is(err, authority.ErrRecord) {
		t.Errorf("one officer: %v", err)
	}
}
