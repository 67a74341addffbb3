package authority_test

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// bornOn is nobody, born on a day.
func bornOn(day string) exchange.Subject {
	return exchange.Subject{Kind: exchange.Person, ID: "990102" + day + "0000"}
}

// guardians is a consent that a parent gave for a child of ten.
func guardians() authority.Record {
	r := consent()
	r.Subject, r.Collection.Assurance = bornOn("20160601"), policy.C4
	r.Collection.Deputy = &authority.Deputy{Subject: bornOn("19900307"), Evidence: []gm.Digest{{7}}, MinorsView: "agrees"}
	return r
}

// TestGuardiansConsent: who may speak for a minor, and that nobody passes off one kind
// of consent as the other.
func TestGuardiansConsent(t *testing.T) {
	t.Parallel()
	good := map[string]func(*authority.Record){
		"at a window":   func(*authority.Record) {},
		"authenticated": func(r *authority.Record) { r.Collection.Channel = "authenticated" },
		"who objects":   func(r *authority.Record) { r.Collection.Deputy.MinorsView = "objects" },
		"7 until tomorrow, unheard": func(r *authority.Record) {
			r.Subject, r.Collection.Deputy.MinorsView = bornOn("20181124"), ""
		},
		"for a youth": func(r *authority.Record) { r.Subject = bornOn("20100101") },
		"by the welfare office": func(r *authority.Record) {
			r.Collection.Deputy.Subject = exchange.Subject{Kind: exchange.Organisation, ID: "11330100002489559X"}
		},
	}
	bad := map[string]func(*authority.Record){
		"8 today, unheard": func(r *authority.Record) {
			r.Subject, r.Collection.Deputy.MinorsView = bornOn("20181123"), ""
		},
		"heard, and said nothing known": func(r *authority.Record) { r.Collection.Deputy.MinorsView = "perhaps" },
		"for an adult":                  func(r *authority.Record) { r.Subject = bornOn("20081123") },
		"for an organisation":           func(r *authority.Record) { r.Subject.Kind = exchange.Organisation },
		"by nobody":                     func(r *authority.Record) { r.Collection.Deputy = nil },
		"by nobody in particular":       func(r *authority.Record) { r.Collection.Deputy.Subject = exchange.Subject{} },
		"by the child":                  func(r *authority.Record) { r.Collection.Deputy.Subject = r.Subject },
		"by a brother of 17":            func(r *authority.Record) { r.Collection.Deputy.Subject = bornOn("20081124") },
		"without evidence":              func(r *authority.Record) { r.Collection.Deputy.Evidence = nil },
		"with the same twice":           func(r *authority.Record) { r.Collection.Deputy.Evidence = []gm.Digest{{7}, {7}} },
		"with evidence of nothing":      func(r *authority.Record) { r.Collection.Deputy.Evidence = []gm.Digest{{}} },
		"passed off as the child's":     func(r *authority.Record) { r.Collection.Assurance = policy.C3 },
		"by an area": func(r *authority.Record) {
			r.Collection.Deputy.Subject = exchange.Subject{Kind: exchange.Area, ID: "990100"}
		},
		"for a duty": func(r *authority.Record) {
			g := r.Collection.Deputy
			*r = duty()
			r.Collection.Deputy = g
		},
	}
	for name, spoil := range good {
		r := guardians()
		spoil(&r)
		if err := r.Check(law, now); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	for name, spoil := range bad {
		r := guardians()
		spoil(&r)
		if err := r.Check(law, now); !errors.Is(err, authority.ErrRecord) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestGuardiansConsentEndsWithTheBirthday: to the second, in Beijing.
func TestGuardiansConsentEndsWithTheBirthday(t *testing.T) {
	t.Parallel()
	midnight := time.Date(2026, 11, 30, 16, 0, 0, 0, time.UTC)
	for _, born := range []string{"20121201", "20081201"} {
		r := guardians()
		r.Subject, r.NotAfter = bornOn(born), midnight.Unix()
		if err := r.Check(law, now); err != nil {
			t.Errorf("born %s, until the birthday: %v", born, err)
		}
		r.NotAfter++
		if err := r.Check(law, now); !errors.Is(err, authority.ErrRecord) {
			t.Errorf("born %s, a second into it: %v", born, err)
		}
	}
}

func TestFromGuardiansConsent(t *testing.T) {
	t.Parallel()
	want := guardians()
	form := exchange.ConsentForm{Covered: covered(want), Notice: want.Notice, Withdraw: want.Withdraw,
		Channel: "window", Evidence: []string{strings.Repeat("ab", 32)}, Officers: []exchange.Operator{"op-1", "op-2"},
		Guardian: &exchange.Deputy{Subject: want.Collection.Deputy.Subject, Evidence: []string{strings.Repeat("07", 32)}, MinorsView: "agrees"}}
	r, err := authority.FromConsent([16]byte{1}, "zhujian", form, law, now)
	if err != nil || r.Collection.Assurance != policy.C4 || !slices.Equal(r.Collection.Deputy.Evidence, []gm.Digest{gm.Digest(bytes.Repeat([]byte{7}, 32))}) {
		t.Fatalf("%+v, %v", r.Collection, err)
	}
	salt := bytes.Repeat([]byte{7}, 32)
	if a := r.Facts(gm.Emmansun(), law, salt, standing(t, r, salt), r.Subject, r.Case); !a.Present || !a.Guardian || a.Basis != exchange.BasisConsent {
		t.Errorf("facts are %+v", a)
	}
	for name, spoil := range map[string]func(*exchange.ConsentForm){
		"by telephone":     func(f *exchange.ConsentForm) { f.Channel = "telephone" },
		"without evidence": func(f *exchange.ConsentForm) { f.Guardian.Evidence = nil },
		"short evidence":   func(f *exchange.ConsentForm) { f.Guardian.Evidence = []string{"07"} },
	} {
		f, g := form, *form.Guardian
		f.Guardian = &g
		spoil(&f)
		if _, err := authority.FromConsent([16]byte{1}, "zhujian", f, law, now); !errors.Is(err, authority.ErrRecord) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
