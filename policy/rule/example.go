package rule

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

// example is one case that the author of a file states, on top of facts that
// are all fine.
type example struct {
	node    node
	allow   bool
	because []exchange.Code

	holder, requester exchange.Dept
	item              exchange.Item
	matter            exchange.Matter
	purpose           exchange.Purpose
	role              exchange.Role
	unit              exchange.Unit
	basis             exchange.BasisKind
	views             []exchange.View
	params            exchange.Params
	at                time.Time
	gone              bool                  // its item or a field of it is in no catalogue any more
	closed            bool                  // the case
	noGrant           bool                  //
	authority         policy.AuthorityState // "" is active
	noAuthority       bool
	age               policy.Age
	law               profile.Profile
	consentBy         string // "guardian" or "subject"; "" is whoever has to
	unsupervised      bool
	unsigned          bool
	reads, probes     uint32 // the operator's and the unit's of the item that day, before; of the record, with this question's
	caseReads         uint32 // of the item about the subject in the case, before
	guardianOfYouth   bool   // of the rule that the example belongs to
	accepted          []policy.Assurance
	assurance         policy.Assurance // "" is a guardian's, or the first that the rule accepts
	unconfirmed       bool
	roll, matches     uint32 // see policy.Facts
	own               policy.OwnRequest
}

// examples reads a list of {allow: {...}} and {deny: {...}, because: code}.
// What an example does not state it takes from base.
func examples(n node, base example, v Vocabulary) []example {
	var out []example
	for _, e := range n.list() {
		o := e.object("allow", "deny", "because")
		if (o["allow"].at == nil) == (o["deny"].at == nil) {
			e.fail("an example either allows or denies")
			continue
		}
		x := base
		x.node, x.allow, x.age, x.law = e, o["allow"].at != nil, policy.Adult, v.Law
		body := o["allow"]
		if !x.allow {
			body = o["deny"]
		}
		if x.allow != (o["because"].at == nil) {
			e.fail(`an example that denies says "because"; one that allows does not`)
		}
		x.because = because(o["because"])
		x.read(body, v)
		out = append(out, x)
	}
	return out
}

func (x *example) read(n node, v Vocabulary) {
	o := n.object("dept", "matter", "purpose", "role", "unit", "basis", "item", "views!", "at", "time", "case", "grant", "authority",
		"age", "supervisor", "consent_by", "signature", "reads_today", "reads_in_case", "probes", "assurance",
		"confirmation", "params", "people", "matches", "login", "asked_by")
	if o["dept"].at != nil {
		x.requester = v.dept(o["dept"])
	}
	set(&x.matter, o["matter"], "matter", codes(v.Matters))
	set(&x.purpose, o["purpose"], "purpose", codes(v.Purposes))
	set(&x.role, o["role"], "role", codes(v.Roles))
	if o["unit"].at != nil {
		x.unit = o["unit"].unit()
	}
	if o["basis"].at != nil {
		var known []string
		for _, b := range exchange.Bases() {
			known = append(known, string(b))
		}
		x.basis = code[exchange.BasisKind](o["basis"], "basis", known)
	}
	v.setItem(&x.item, o["item"])
	item, ok := v.item(x.item)
	if !ok && v.Published {
		x.gone = true
		return
	}
	if !ok {
		n.fail("the example names no item of the catalogue")
		return
	}
	if v.Published && x.holder == "" && item.Holder == x.requester {
		x.gone = true // the department has taken the item over, and no longer asks for it
		return
	}
	if v.Published && x.holder != "" && item.Holder != x.holder {
		x.gone = true // the rule's provider has withdrawn the item, and only another department lists that name
		return
	}
	x.holder = item.Holder
	for _, p := range o["views"].pairs() {
		cf, ok := field(item, exchange.Field(p.key))
		if !ok && v.Published {
			x.gone = true
			continue
		}
		if !ok {
			p.name.fail("%s has no field %q", item.Item, p.key)
			continue
		}
		x.views = append(x.views, views(p.value, cf)...)
	}
	x.params = exampleParams(o["params"])
	if o["at"].at != nil {
		x.at = o["at"].date()
	}
	if o["time"].at != nil {
		x.at = time.Date(x.at.Year(), x.at.Month(), x.at.Day(), 0, o["time"].clock(), 0, 0, exchange.Zone())
	}
	x.readMinor(o["age"], o["supervisor"], o["consent_by"])
	x.readRoll(o, item)
	x.readOwnRequest(o, item)
	x.unsigned = o["signature"].at != nil && code[string](o["signature"], "state of a signature", []string{"given", "missing"}) == "missing"
	x.reads, x.probes = o["reads_today"].number(math.MaxUint32), o["probes"].number(math.MaxUint32)
	x.caseReads = o["reads_in_case"].number(math.MaxUint32)
	set(&x.assurance, o["assurance"], "level of assurance", levels())
	x.unconfirmed = o["confirmation"].at != nil && code[string](o["confirmation"], "state of a confirmation", []string{"given", "missing"}) == "missing"
	x.closed = o["case"].at != nil && code[string](o["case"], "state of a case", []string{"open", "closed"}) == "closed"
	x.noGrant = o["grant"].at != nil && code[string](o["grant"], "state of a grant", []string{"active", "missing"}) == "missing"
	if o["authority"].at != nil {
		s := code[policy.AuthorityState](o["authority"], "state of an authority record", []string{"active", "missing",
			"pending_confirmation", "suspended", "withdrawn", "expired", "exhausted"})
		x.authority, x.noAuthority = s, s == "missing"
	}
}

// readMinor reads how old the subject is, and whether those have agreed who have to.
func (x *example) readMinor(age, supervisor, consentBy node) {
	if age.at != nil {
		x.age = policy.AgeAt(x.law, int(age.number(150)))
	}
	x.unsupervised = supervisor.at != nil && code[string](supervisor, "state of an approval", []string{"approved", "missing"}) == "missing"
	set(&x.consentBy, consentBy, "person who consents", []string{"subject", "guardian"})
}

func set[T ~string](to *T, n node, what string, known []string) {
	if n.at != nil {
		*to = code[T](n, what, known)
	}
}

func itemNames(v Vocabulary) []string {
	var out []string
	for _, c := range v.Items {
		out = append(out, string(c.Item))
	}
	return out
}

// because reads one or several reason codes in their short form: no_rule for
// XQ-DENY-NO-RULE.
func because(n node) []exchange.Code {
	if n.at == nil {
		return nil
	}
	read := func(n node) exchange.Code {
		s := n.text()
		code := exchange.Code("XQ-DENY-" + strings.ToUpper(strings.ReplaceAll(s, "_", "-")))
		if text, _, _ := policy.Explain(profile.Profile{}, code, policy.LangEN); text == "" && s != "" {
			n.fail("unknown reason %q: want the end of a code, such as no_rule or field", s)
		}
		return code
	}
	if !n.isList() {
		return []exchange.Code{read(n)}
	}
	var out []exchange.Code
	for _, e := range n.list() {
		out = append(out, read(e))
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// enough demands a number of examples of either kind.
func (d *doc) enough(n node, cases []example, allow, deny int) {
	for _, x := range cases {
		if x.allow {
			allow--
		} else {
			deny--
		}
	}
	if len(d.problems) == 0 && (allow > 0 || deny > 0) {
		n.fail("too few examples: add %d that allow and %d that deny", max(allow, 0), max(deny, 0))
	}
}

// check decides each example, with the part under test put into its facts, and
// demands exactly the outcome and the codes that it states. One about an item
// that is gone says nothing any more.
func check(cases []example, put func(*policy.Facts)) {
	for _, x := range cases {
		if x.gone {
			continue
		}
		f := x.facts()
		put(&f)
		d := policy.Decide(f)
		if got := policy.Codes(d.Reasons); d.Allow != x.allow || !slices.Equal(got, x.because) {
			x.node.fail("the example says %s, the decision is %s", verdict(x.allow, x.because), verdict(d.Allow, got))
		}
	}
}

func verdict(allow bool, because []exchange.Code) string {
	if allow {
		return "allow"
	}
	return fmt.Sprintf("deny because %v", because)
}

// facts builds facts under which everything but what the example states is in
// order, and every layer permits what is asked.
func (x *example) facts() policy.Facts {
	f := policy.Facts{
		At: x.at, Holder: x.holder, Requester: x.requester, HolderActive: true, RequesterActive: true,
		Item: x.item, Views: x.views, Purpose: x.purpose, Matter: x.matter, Role: x.role, Unit: x.unit, Age: x.age,
		Signing: policy.Signed, OfficerReads: policy.Count{Known: true, N: x.reads}, UnitReads: policy.Count{Known: true, N: x.reads}, Probes: policy.Count{Known: true, N: x.probes},
		CaseReads: policy.Count{Known: true, N: x.caseReads}, EmergencyRight: true, CaseOpen: !x.closed, Rostered: true, ItemKnown: true, MaterialsCurrent: true, Windowed: true,
		Restrictions: &policy.Restrictions{Dept: x.requester},
		Baseline: &policy.Baseline{Law: x.law, Bases: exchange.Bases(), Purposes: []policy.Term{{Code: string(x.purpose)}},
			Matters: []policy.Term{{Code: string(x.matter)}}, Roles: []policy.Term{{Code: string(x.role)}, {Code: string(policy.Supervisor)}}},
	}
	if x.unsigned {
		f.Signing = policy.Asserted
	}
	if x.age != policy.Adult && !x.unsupervised {
		f.Supervised, f.Supervisor = true, policy.Supervisor
	}
	permit := policy.Rule{ID: "example", Item: x.item, Provider: x.holder, Purposes: []exchange.Purpose{x.purpose},
		To:    []policy.Recipient{{Dept: x.requester, Matters: []exchange.Matter{x.matter}, Roles: []exchange.Role{x.role}}},
		Basis: []exchange.BasisKind{x.basis}, Fields: map[exchange.Field][]exchange.View{}, NotAfter: x.at.AddDate(1, 0, 0),
		GuardianOfYouth: x.guardianOfYouth, Statute: []string{"example"}}
	a := policy.Authority{Present: !x.noAuthority, State: x.authority, Basis: x.basis, Witnessed: true, Provider: x.holder,
		Grantee: x.requester, SubjectMatches: true, CaseMatches: true, Matter: x.matter,
		Purposes: []exchange.Purpose{x.purpose}, NotAfter: x.at.AddDate(1, 0, 0), MaxReads: 1, ReadsLeft: 1, Statutes: permit.Statute}
	a.Given = x.age
	a.Guardian = x.consentBy == "guardian" || x.consentBy == "" && permit.GuardianConsents(x.age)
	a.Assurance, a.Confirmed = x.assurance, !x.unconfirmed
	switch {
	case a.Assurance != "":
	case a.Guardian:
		a.Assurance = policy.C4
	case len(x.accepted) > 0:
		a.Assurance = x.accepted[0]
	}
	a.OwnKey = a.Assurance == policy.C1
	if a.State == "" {
		a.State = policy.StateActive
	}
	for _, v := range x.views {
		permit.Fields[v.Field] = append(permit.Fields[v.Field], v)
		a.Views = append(a.Views, exchange.ItemView{Item: x.item, View: v})
	}
	f.Params, a.Params, permit.Params = x.params, map[exchange.Item]exchange.Params{x.item: x.params},
		map[string]policy.ParamLimit{}
	for name := range x.params {
		permit.Params[name] = policy.ParamLimit{MaxYearsBack: maxYearsBack}
	}
	f.Rules, f.Authority = []policy.Rule{permit}, a
	f.Grant = policy.Grant{Present: !x.noGrant, Active: true, NotAfter: x.at.AddDate(1, 0, 0),
		Items: []policy.GrantItem{{Item: x.item, Views: x.views, Purposes: []exchange.Purpose{x.purpose}}}}
	f.Own = x.own
	x.addRoll(&f)
	return f
}
