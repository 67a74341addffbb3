package matterfile_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/profile"
)

// permitting returns facts under which sample has no finding, at three in the morning.
func permitting(f matterfile.File) matterfile.Facts {
	at, need := time.Date(2026, 12, 1, 3, 0, 0, 0, exchange.Zone()), f.Needs[0]
	purposes, later := []exchange.Purpose{f.Purpose}, at.AddDate(1, 0, 0)
	value := []exchange.Mode{exchange.Value}
	return matterfile.Facts{At: at, Members: []exchange.Dept{"gongan", "renshe", "zhujian"},
		Baseline: policy.Baseline{Matters: []policy.Term{{Code: string(f.Matter)}}, Bases: exchange.Bases(),
			Purposes: []policy.Term{{Code: string(f.Purpose)}}, Roles: []policy.Term{{Code: "clerk"},
				{Code: "handler"}},
			Materials: []policy.Term{{Code: "household-register"}, {Code: "photo"}}, Law: profile.Profile{Guesses: 3}},
		Catalogue: []exchange.CatalogueItem{{Item: need.Item, Holder: "gongan", Title: "照片", MaterialType: need.Type,
			Sharing: exchange.Unconditional,
			Fields:  []exchange.CatalogueField{{Name: "name", Modes: value}, {Name: "birth_date", Modes: value}}}},
		Rules: map[exchange.Dept][]policy.Rule{"gongan": {{ID: "r", Item: need.Item, Provider: "gongan",
			NotAfter: later,
			To: []policy.Recipient{{Dept: "zhujian", Matters: []exchange.Matter{f.Matter},
				Roles: []exchange.Role{"handler"}}},
			Purposes: purposes, Basis: exchange.Bases(), Confirm: true, Assurance: []policy.Assurance{policy.C2},
			Fields: map[exchange.Field][]exchange.View{"name": need.Views[:1], "birth_date": need.Views[1:]}}}},
		Restrictions: map[exchange.Dept]*policy.Restrictions{"zhujian": {Dept: "zhujian", Limit: []policy.Restriction{
			{ID: "office", Hours: &policy.Hours{From: 540, To: 1020, Offset: exchange.MinutesEast}}}}},
		Grants: map[matterfile.Pair][]policy.Grant{{Holder: "gongan", Requester: "zhujian"}: {{Present: true},
			{Present: true,
				Active: true, NotAfter: later,
				Items: []policy.GrantItem{{Item: need.Item, Views: need.Views, Purposes: purposes}}}}},
	}
}

func TestReview(t *testing.T) {
	photos := func(item exchange.Item, sharing exchange.Sharing) func(*matterfile.File, *matterfile.Facts) {
		return func(_ *matterfile.File, w *matterfile.Facts) {
			w.Catalogue = append(w.Catalogue,
				exchange.CatalogueItem{Item: item, Holder: "renshe", MaterialType: "photo", Sharing: sharing})
		}
	}
	excepted := func(until string) func(*matterfile.File, *matterfile.Facts) {
		return func(f *matterfile.File, w *matterfile.Facts) {
			photos("social/photo", exchange.Conditional)(f, w)
			f.Needs[1].Exception = &matter.Exception{Reason: "补录", Until: until}
		}
	}
	staff := func(roles ...exchange.Role) func(*matterfile.File, *matterfile.Facts) {
		return func(f *matterfile.File, w *matterfile.Facts) {
			f.Parties[1].Title.ZH, w.Staff = "子女", map[exchange.Operator][]exchange.Role{}
			w.Baseline.Roles = append(w.Baseline.Roles, policy.Term{Code: "supervisor"})
			for _, role := range roles {
				w.Staff[exchange.Operator(role)] = []exchange.Role{role}
			}
		}
	}
	spouseDied := func(edit func(*matterfile.File)) func(*matterfile.File, *matterfile.Facts) {
		return func(f *matterfile.File, _ *matterfile.Facts) {
			f.Needs[0].Parties = []string{"spouse"}
			f.Needs[0].Basis = exchange.BasisDeceased
			edit(f)
		}
	}
	for name, c := range map[string]struct {
		change func(*matterfile.File, *matterfile.Facts)
		want   string // the severity and a part of the only finding
	}{
		"an item with the upload's title": {func(*matterfile.File, *matterfile.Facts) {}, ""},
		"a type that is not shared":       {photos("social/photo", exchange.NotShared), ""},
		"a shared type": {photos("social/photo", exchange.Conditional),
			"refused: use origin: exchange"},
		"a deposited type": {photos("deposit/photo", exchange.Conditional),
			"refused: use origin: deposit"},
		"an exception's last day": {excepted("2026-12-01"), "note: public exception until 2026-12-01"},
		"the day after it":        {excepted("2026-11-30"), "refused: the exception ended"},
		"another type than the item's": {func(f *matterfile.File, _ *matterfile.Facts) { f.Needs[0].Type = "photo" },
			"refused: is of material type household-register"},
		"a child": {func(f *matterfile.File, _ *matterfile.Facts) { f.Parties[1].Role = "child" },
			"gap: the baseline has no role supervisor"},
		"an heir":          {spouseDied(func(*matterfile.File) {}), ""},
		"a dead applicant": {spouseDied(func(f *matterfile.File) { f.Parties[0].Min = 0 }), "refused: cannot apply"},
		"a dead party's consent": {spouseDied(func(f *matterfile.File) { f.Needs[1].Basis = exchange.BasisConsent }),
			"refused: cannot consent"},
		"a dead party's referred need": {spouseDied(func(f *matterfile.File) { f.Needs[1].Step = "pay" }),
			"refused: cannot agree to a referral"},
		"a dead party's referred field": {spouseDied(func(f *matterfile.File) {
			f.Form = []matter.Field{{Party: "spouse", Steps: []string{"pay"}}}
		}), "refused: cannot agree to a referral"},
		"a full roster":   {staff("handler", "supervisor"), ""},
		"no supervisor":   {staff("handler", "clerk"), "gap: the roster has no supervisor"},
		"no handler":      {staff("clerk", "supervisor"), "gap: nobody on the roster has a role"},
		"an unknown role": {staff("handler", "supervisor", "typist"), `note: has no role "typist"`},
		"no such member": {func(_ *matterfile.File, w *matterfile.Facts) { w.Members = w.Members[1:] },
			"refused: not a member"},
		"no such item": {func(_ *matterfile.File, w *matterfile.Facts) { w.Catalogue = nil }, "gap: has no item"},
		"no such field": {func(_ *matterfile.File, w *matterfile.Facts) { w.Catalogue[0].Fields = w.Catalogue[0].Fields[:1] },
			"gap: does not offer birth_date:predicate:age>=18"},
		"an undeclared parameter": {func(f *matterfile.File, _ *matterfile.Facts) {
			f.Needs[0].Params = exchange.Params{"year": "last-year"}
		}, "gap: has no parameter year"},
		"no grant": {func(_ *matterfile.File, w *matterfile.Facts) { w.Grants = nil }, "gap: XQ-DENY-NO-GRANT"},
		"no rule":  {func(_ *matterfile.File, w *matterfile.Facts) { w.Rules = nil }, "gap: XQ-DENY-NO-RULE"},
		"no restrictions": {func(_ *matterfile.File, w *matterfile.Facts) { w.Restrictions = nil },
			"gap: no restrictions in force"},
		"a restriction": {func(_ *matterfile.File, w *matterfile.Facts) {
			w.Restrictions["zhujian"].Limit[0].Never = []exchange.Field{"name"}
		}, "gap: XQ-DENY-REQUESTER"},
	} {
		f := parse(t, sample)
		facts := permitting(f)
		c.change(&f, &facts)
		findings := matterfile.Review([]matterfile.File{f}, facts)
		severity, part, _ := strings.Cut(c.want, ": ")
		if c.want == "" && len(findings) == 0 {
			continue
		}
		if len(findings) != 1 || string(findings[0].Severity) != severity ||
			!strings.Contains(fmt.Sprint(findings), part) ||
			(matterfile.Refusal(findings) != nil) != (severity == "refused") {
			t.Errorf("%s: want %q, got %+v", name, c.want, findings)
		}
	}
}
