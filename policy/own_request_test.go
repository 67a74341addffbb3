package policy_test

import (
	"fmt"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// personChanges are the ways in which a person's own request, a representative's or a court's differs from ordinary.
func personChanges() map[string]func(*policy.Facts) {
	classify := func(category string) func(*policy.Facts) {
		return func(f *policy.Facts) {
			field := exchange.CatalogueField{Name: f.Views[0].Field, Sensitive: true, Category: category}
			f.Own.Classify(exchange.CatalogueItem{Fields: []exchange.CatalogueField{field}}, f.Views)
		}
	}
	return map[string]func(*policy.Facts){
		"own": func(f *policy.Facts) {
			f.Role = ""
			f.Own = policy.OwnRequest{Present: true, Proven: true, Login: policy.LoginOIDC}
			f.Authority.Basis = exchange.BasisSubjectRequest
			f.Baseline.Bases = exchange.Bases()
			f.Rules[0].Basis = exchange.Bases()
		},
		"own rule":    func(f *policy.Facts) { f.Rules[0].Basis = []exchange.BasisKind{exchange.BasisSubjectRequest} },
		"no roles":    func(f *policy.Facts) { f.Rules[0].To[0].Roles = nil },
		"oidc listed": func(f *policy.Facts) { f.Rules[0].Logins = []policy.Login{policy.LoginOIDC} },
		"fields listed": func(f *policy.Facts) {
			f.Rules[0].Representatives = []exchange.Field{"marital_status", "spouse_name"}
		},
		"child":       func(f *policy.Facts) { f.Age = policy.Child },
		"unproven":    func(f *policy.Facts) { f.Own.Proven = false },
		"key":         func(f *policy.Facts) { f.Own.Login = policy.LoginKey },
		"counter":     func(f *policy.Facts) { f.Own.Login = "counter" },
		"check":       func(f *policy.Facts) { f.Own.Relationship = true },
		"clerk":       func(f *policy.Facts) { f.Role = "case_handler" },
		"represented": func(f *policy.Facts) { f.Own.Represented = true },
		"sensitive":   classify("financial"),
		"address":     classify("whereabouts"),
		"guardian":    func(f *policy.Facts) { f.Authority.Guardian = true },
		"ward":        func(f *policy.Facts) { f.Authority.Ward = true },
		"barred":      func(f *policy.Facts) { f.Authority.Barred = true },
		"no court":    func(f *policy.Facts) { f.Authority.NoCourt = true },
		"unsigned":    func(f *policy.Facts) { f.Authority.Unsigned = true },
	}
}

// misjudgedPersons lists the cases that are decided wrongly. TestEveryGuardCounts uses it too.
func misjudgedPersons() (wrong []string) {
	const allowed exchange.Code = ""
	for want, cases := range map[exchange.Code][][]string{
		allowed: {{"own"}, {"own", "own rule", "no roles"}, {"own", "child"}, {"own", "address", "key"},
			{"own", "sensitive", "oidc listed"}, {"own", "represented", "fields listed"},
			{"own", "check", "unproven", "clerk", "counter"}, {"guardian", "ward"}},
		exchange.DenyProof:        {{"own", "unproven"}, {"own", "unproven", "clerk"}, {"own", "unproven", "check"}},
		exchange.DenyAssurance:    {{"own", "sensitive"}, {"own", "counter"}, {"own", "key", "oidc listed"}},
		exchange.DenyField:        {{"own", "represented"}, {"own", "represented", "fields listed", "address", "key"}},
		exchange.DenyNoRule:       {{"own rule", "no roles"}},
		exchange.DenyBasis:        {{"own rule"}},
		exchange.DenyAuthExpired:  {{"guardian"}},
		exchange.DenyRelationship: {{"guardian", "ward", "barred"}, {"own", "barred"}},
		exchange.DenyBaseline:     {{"no court"}},
		exchange.DenyOperator:     {{"unsigned"}, {"no roles"}},
	} {
		for _, changes := range cases {
			f := ordinary()
			for _, name := range changes {
				personChanges()[name](&f)
			}
			d := policy.Decide(f)
			if d.Allow != (want == allowed) || !d.Allow && !slices.Equal(policy.Codes(d.Reasons), []exchange.Code{want}) {
				wrong = append(wrong, fmt.Sprintf("%q: got %v, want %q", changes, d.Reasons, want))
			}
		}
	}
	return wrong
}

func TestOwnRequestsRepresentativesAndCourts(t *testing.T) {
	t.Parallel()
	for _, wrong := range misjudgedPersons() {
		t.Error(wrong)
	}
}
