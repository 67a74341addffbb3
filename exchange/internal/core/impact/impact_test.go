package impact

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
	"xinqiao/policy/matter"
)

const (
	holder    exchange.Dept = "minzheng"
	requester exchange.Dept = "zhujian"
	marriage  exchange.Item = "civil/marriage"
)

// A city is facts under which one rule, one grant and one matter work.
type city struct {
	baseline policy.Baseline
	item     exchange.CatalogueItem
	rule     policy.Rule
	own      policy.Restrictions
	staffed  []exchange.Role
}

func status() exchange.View { return exchange.View{Field: "status", Mode: exchange.Value} }

func newCity(now time.Time) city {
	terms := func(code string) []policy.Term { return []policy.Term{{Code: code, ZH: "名"}, {Code: "spare"}} }
	purposes := []exchange.Purpose{"housing"}
	return city{
		baseline: policy.Baseline{Matters: terms("m1"), Purposes: terms("housing"), Roles: terms("clerk"),
			Materials: terms("certificate"), Bases: []exchange.BasisKind{exchange.BasisConsent}},
		item: exchange.CatalogueItem{Holder: holder, Item: marriage, Sharing: exchange.Conditional,
			Methods:    []string{"interface"},
			Conditions: &exchange.Conditions{Purposes: purposes},
			Fields:     []exchange.CatalogueField{{Name: "status", Modes: []exchange.Mode{exchange.Value}}}},
		rule: policy.Rule{ID: "r1", Provider: holder, Item: marriage, Purposes: purposes,
			To: []policy.Recipient{{Dept: requester, Matters: []exchange.Matter{"m1"},
				Roles: []exchange.Role{"clerk"}}},
			Basis:  []exchange.BasisKind{exchange.BasisConsent},
			Fields: map[exchange.Field][]exchange.View{"status": {status()}}, NotAfter: now.Add(time.Hour)},
		own:     policy.Restrictions{Dept: requester},
		staffed: []exchange.Role{"clerk"},
	}
}

func (c city) uses(now time.Time) []Use {
	views := []exchange.View{status()}
	uses := slices.Concat([]Use{OfRule(c.rule)},
		OfGrant("g1", holder, requester, []policy.GrantItem{{Item: marriage, Views: views, Purposes: c.rule.Purposes}}),
		OfMatter(matter.Definition{Matter: "m1", Lead: requester, Purpose: "housing",
			Title: matter.Text{ZH: "住房", EN: "Housing"},
			Needs: []matter.Need{{Type: "certificate", Holders: []exchange.Dept{holder}, Item: marriage, Views: views,
				Basis: exchange.BasisConsent}}}))
	for i, u := range uses {
		uses[i].Accepted = u.AcceptedRoles([]policy.Rule{c.rule}, now)
	}
	return uses
}

func (c city) check(now time.Time) Check {
	checks := []Check{Baseline(c.baseline), Catalogue(holder, []exchange.CatalogueItem{c.item}),
		Rules(holder, []policy.Rule{c.rule}, now), Restrictions(c.own), Roster(requester, c.staffed)}
	return func(u Use) (faults []Fault) {
		for _, check := range checks {
			faults = append(faults, check(u)...)
		}
		return faults
	}
}

func summary(uses []Use) string {
	var words []string
	for _, u := range uses {
		for _, f := range u.Faults {
			words = append(words, fmt.Sprint(u.Kind, ":", f.Cause))
		}
	}
	return strings.Join(words, " ")
}

func TestChangeBreaksOnlyItsUses(t *testing.T) {
	now := time.Now()
	for _, c := range []struct {
		change func(*city)
		want   string
	}{
		{func(*city) {}, ""},
		{func(c *city) { c.baseline.Matters = c.baseline.Matters[:1] }, ""},
		{func(c *city) { c.baseline.Matters = nil }, "rule:retired-matter matter:retired-matter"},
		{func(c *city) { c.baseline.Purposes = nil },
			"rule:retired-purpose grant:retired-purpose matter:retired-purpose"},
		{func(c *city) { c.baseline.Roles = nil }, "rule:retired-role"},
		{func(c *city) { c.baseline.Bases = nil }, "matter:retired-basis"},
		{func(c *city) { c.baseline.Materials = nil }, "matter:retired-material"},
		{func(c *city) { c.item.Sharing = exchange.NotShared }, "rule:no-item grant:no-item matter:no-item"},
		{func(c *city) { c.item.Fields = nil }, "rule:no-field grant:no-field matter:no-field"},
		{func(c *city) { c.item.Conditions.Purposes = nil }, "rule:no-purpose grant:no-purpose matter:no-purpose"},
		{func(c *city) { c.rule.NotAfter = now }, "grant:no-rule matter:no-rule"},
		{func(c *city) { c.rule.To[0].Matters = nil }, "matter:no-rule"},
		{func(c *city) { c.rule.Fields = nil }, "grant:no-rule-field matter:no-rule-field"},
		{func(c *city) { c.own.Limit = []policy.Restriction{{ID: "x", Never: []exchange.Field{"status"}}} },
			"grant:restricted matter:restricted"},
		{func(c *city) { c.staffed = []exchange.Role{"spare"} }, "grant:no-staff matter:no-staff"},
	} {
		uses := newCity(now).uses(now)
		changed := newCity(now)
		c.change(&changed)
		broken := Breaks(uses, changed.check(now))
		if got := summary(broken); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
		sentences := Describe(broken, Names{Baseline: newCity(now).baseline,
			Department: func(exchange.Dept) lang.Text { return lang.Text{ZH: "某局", EN: "Bureau"} }})
		text := fmt.Sprint(sentences)
		if len(broken) > 0 && !strings.Contains(text, "某局") || strings.Contains(text, string(holder)) {
			t.Errorf("%s is described as %s", c.want, text)
		}
		if strings.Contains(c.want, "retired-matter") && !strings.Contains(text, "“名”（m1）") {
			t.Errorf("the matter is not named: %s", text)
		}
		for i := range uses {
			uses[i].Faults = changed.check(now)(uses[i])
		}
		if again := Breaks(uses, changed.check(now)); len(again) > 0 {
			t.Errorf("what is broken already is listed again: %s", summary(again))
		}
	}
}

func TestBrokenIsWhatADepartmentCanRepair(t *testing.T) {
	now := time.Now()
	c := newCity(now)
	uses := c.uses(now)
	c.baseline.Matters = nil
	c.staffed = nil
	for i := range uses {
		uses[i].Faults = c.check(now)(uses[i])
	}
	for dept, want := range map[exchange.Dept]string{holder: "rule:retired-matter",
		requester: "matter:retired-matter matter:no-staff", "gongan": ""} {
		if got := summary(Broken(uses, dept)); got != want {
			t.Errorf("%s: got %q, want %q", dept, got, want)
		}
	}
}

func TestRenamedFieldLeavesARestrictionBehind(t *testing.T) {
	for _, c := range []struct {
		item    exchange.Item
		granted bool
		want    string
	}{
		{marriage, false, "restriction:unprotected"},
		{"", true, "restriction:unprotected"},
		{"", false, ""},
		{"other/item", true, ""},
	} {
		town := newCity(time.Now())
		town.own.Limit = []policy.Restriction{{ID: "x", Item: c.item, Never: []exchange.Field{"status"}}}
		items := []exchange.CatalogueItem{town.item}
		uses := OfWithheld(&town.own, items, func(*exchange.CatalogueItem) bool { return c.granted })
		if got := append(Breaks(uses, Catalogue(holder, items)), Breaks(uses, Catalogue(holder, nil))...); got != nil {
			t.Errorf("%+v: an unchanged or removed item gives %q", c, summary(got))
		}
		items[0].Fields[0].Name = "state"
		if got := summary(Breaks(uses, Catalogue(holder, items))); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestMatchNeedsItsItemUnderRolls(t *testing.T) {
	uses := []Use{{Kind: Grant, Holder: holder, Requester: requester, Item: marriage, Match: true}}
	for want, rolls := range map[string][]exchange.Item{"": {marriage}, "grant:no-rolls": nil} {
		if got := summary(Breaks(uses, Restrictions(policy.Restrictions{Dept: requester, Rolls: rolls}))); got != want {
			t.Errorf("rolls %v: got %q, want %q", rolls, got, want)
		}
	}
}
