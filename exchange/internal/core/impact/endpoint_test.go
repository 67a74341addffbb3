package impact

import (
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
)

// An endpointCity is facts under which one endpoint of a unit's system works.
type endpointCity struct {
	city
	use    Use
	grant  policy.Grant
	atUnit []exchange.Role
}

func newEndpointCity(now time.Time) endpointCity {
	c := endpointCity{city: newCity(now), atUnit: []exchange.Role{"clerk"}}
	c.baseline.Bases = []exchange.BasisKind{exchange.BasisStatutoryDuty}
	c.item.About = []exchange.SubjectKind{exchange.Person}
	c.rule.Basis = c.baseline.Bases
	c.rule.Statute = []string{"Act 7"}
	c.grant = policy.Grant{Active: true, NotAfter: now.Add(time.Hour),
		Items: []policy.GrantItem{{Item: marriage, Views: []exchange.View{status()}, Purposes: c.rule.Purposes}}}
	c.use = OfEndpoint(requester, "counter/old", "east", exchange.Endpoint{Holder: holder, Item: marriage,
		Fields: []exchange.EndpointField{{Field: "status", Mode: exchange.Value}}, Purpose: "housing", Matter: "m1",
		Basis: "statutory_duty", Statutes: []exchange.Statute{{Act: "Act", Article: "7"}}})
	return c
}

func TestEndpointFaults(t *testing.T) {
	now := time.Now()
	year := []exchange.Param{{Name: "year", Type: exchange.ParamYear}}
	type city = endpointCity
	for want, changes := range map[Cause][]func(*city){
		"": {func(*city) {}, func(c *city) { c.item.Params = year },
			func(c *city) { c.own.Limit = []policy.Restriction{{Unit: "west", Signed: true}} }},
		RetiredMatter: {func(c *city) { c.baseline.Matters = nil }},
		RetiredBasis:  {func(c *city) { c.baseline.Bases = nil }},
		NoItem:        {func(c *city) { c.item.Item = "civil/other" }},
		NoField:       {func(c *city) { c.item.Fields = nil }},
		NotPerSubject: {func(c *city) { c.item.Table = &exchange.TableSpec{} },
			func(c *city) { c.item.About = []exchange.SubjectKind{exchange.Roll} }},
		WrongSubject: {func(c *city) { c.use.Call.About = exchange.Organisation }},
		NoNameCheck:  {func(c *city) { c.use.Call.Name = true }},
		MissingParam: {func(c *city) {
			c.item.Params = year
			c.use.Call.MoreParams = false
		}},
		UnknownParam: {func(c *city) { c.use.Call.Params = []string{"year"} }},
		NotDate:      {func(c *city) { c.use.Call.Dates = []exchange.Field{"status"} }},
		NotNumber:    {func(c *city) { c.use.Call.Numbers = []exchange.Field{"status"} }},
		ManyRows: {func(c *city) {
			c.item.Rows = &exchange.RowSpec{}
			c.use.Call.OneRow = true
		}},
		NoRule:         {func(c *city) { c.rule.NotAfter = now }},
		NoRuleMatter:   {func(c *city) { c.rule.To[0].Matters = nil }},
		NoRuleBasis:    {func(c *city) { c.rule.Basis = nil }},
		NoRuleStatute:  {func(c *city) { c.rule.Statute = []string{"Act 8"} }},
		NoRuleParam:    {func(c *city) { c.use.Call.Fixed = exchange.Params{"year": "2001"} }},
		NoRuleField:    {func(c *city) { c.rule.Fields = nil }},
		NeedsSignature: {func(c *city) { c.rule.To[0].Signed = true }},
		NoGrant: {func(c *city) { c.grant.Active = false }, func(c *city) { c.grant.NotAfter = now },
			func(c *city) { c.grant.Items[0].Purposes = nil }},
		NoGrantField: {func(c *city) { c.grant.Items[0].Views[0].Mode = exchange.Compare }},
		Restricted: {func(c *city) { c.own.Limit = []policy.Restriction{{Unit: "east", Signed: true}} },
			func(c *city) { c.own.Limit = []policy.Restriction{{Units: []exchange.Unit{"west"}}} }},
		NoStaff:     {func(c *city) { c.staffed = nil }},
		NoUnitStaff: {func(c *city) { c.atUnit = nil }},
	} {
		for _, change := range changes {
			c := newEndpointCity(now)
			change(&c)
			u := c.use
			u.Accepted = u.AcceptedRoles([]policy.Rule{c.rule}, now)
			u.Faults = append(c.check(now)(u), u.GrantFaults([]policy.Grant{c.grant}, now)...)
			u.Faults = append(u.Faults, u.UnitFaults(c.atUnit)...)
			if got := strings.TrimPrefix(summary(Broken([]Use{u}, requester)), "endpoint:"); got != string(want) {
				t.Errorf("got %q, want %q", got, want)
			}
			texts := Describe([]Use{u}, Names{Department: func(exchange.Dept) lang.Text { return lang.Text{} }})
			if want != "" && (strings.HasSuffix(texts[0].EN, ": ") || strings.HasSuffix(texts[0].ZH, "：")) {
				t.Errorf("%s has no text: %v", want, texts)
			}
		}
	}
}

func TestCodesThatAreNumbers(t *testing.T) {
	t.Parallel()
	for last, want := range map[string]bool{"20": true, "02": false, "A": false} {
		if got := isNumber(exchange.CatalogueField{Type: "code", Values: []string{"10", last}}); got != want {
			t.Errorf("a code that can be %s is a number: %t", last, got)
		}
	}
}
