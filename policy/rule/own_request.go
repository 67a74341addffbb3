package rule

import (
	"slices"

	"github.com/cedar-policy/cedar-go"
	"github.com/cedar-policy/cedar-go/ast"
	"github.com/cedar-policy/cedar-go/types"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// These stand in the place of a role where a person asks.
const (
	bySubject        = "subject"
	byRepresentative = "representative"
)

// ownExample returns the facts of a proven request, with a login that every rule accepts.
func ownExample(by exchange.Role) policy.OwnRequest {
	return policy.OwnRequest{Present: true, Proven: true, Login: policy.LoginDemo, Represented: by == byRepresentative}
}

func logins() []string { return []string{string(policy.LoginKey), string(policy.LoginOIDC)} }

// readOwnRequests reads what a rule says about people's own requests.
func readOwnRequests(o map[string]node, r *policy.Rule, item exchange.CatalogueItem) {
	for _, n := range []node{o["logins"], o["representatives"]} {
		if n.at != nil && !slices.Contains(r.Basis, exchange.BasisSubjectRequest) {
			n.fail("it is about people's own requests: add subject_request to basis")
		}
	}
	r.Logins = codeList[policy.Login](o["logins"], "login", logins())
	for _, e := range o["representatives"].list() {
		name := exchange.Field(e.text())
		if len(r.Fields[name]) == 0 {
			e.fail("the rule does not permit the field %q", name)
		}
		if f, _ := item.Field(name); f.Locates() {
			e.fail("%s locates the person, so no representative may see it", name)
		}
		r.Representatives = append(r.Representatives, name)
	}
}

// relationships reads the baseline's registers of who may act for whom.
func relationships(n node, v Vocabulary) (list []policy.Relationship) {
	kinds := []string{string(policy.Parent), string(policy.AppointedGuardian), string(policy.LegalRepresentative)}
	for _, e := range n.list() {
		o := e.object("kind!", "holder!", "item!", "fields!", "born")
		r := policy.Relationship{Kind: code[policy.RelationshipKind](o["kind"], "kind of relationship", kinds),
			Holder: v.dept(o["holder"])}
		v.setItem(&r.Item, o["item"])
		item, known := v.item(r.Item)
		checked := known && !v.Published
		if checked && (item.Table != nil || item.IsMatch() || len(item.Params) > 0) {
			o["item"].fail("want an item about one subject, without parameters")
		}
		read := func(f node) exchange.Field {
			name := exchange.Field(f.text())
			if _, found := item.Field(name); !name.Valid() || checked && !found || slices.Contains(r.Fields, name) {
				f.fail("%s has no field %q, or it appears twice", r.Item, name)
			}
			return name
		}
		for _, f := range o["fields"].list() {
			r.Fields = append(r.Fields, read(f))
		}
		if o["born"].at != nil {
			r.Born = read(o["born"])
		}
		list = append(list, r)
	}
	return list
}

// readOwnRequest makes an example a person's own request if it names a login or who asks, or has no role.
func (x *example) readOwnRequest(o map[string]node, item exchange.CatalogueItem) {
	if x.basis != exchange.BasisSubjectRequest || x.role != "" && o["login"].at == nil && o["asked_by"].at == nil {
		return
	}
	by := exchange.Role(bySubject)
	set(&by, o["asked_by"], "person who asks", []string{bySubject, byRepresentative})
	x.own = ownExample(by)
	set(&x.own.Login, o["login"], "login", logins())
	x.own.Classify(item, x.views)
}

func own(name types.String) ast.Node { return fact("Own", name) }

// byStaff is whether the guards about the requester's staff apply.
func byStaff() ast.Node { return ast.Not(own("present")) }

func (q *question) own(name types.String) (cedar.Record, bool) {
	switch name {
	case "present":
		return q.truth(q.Own.Present)
	case "proven":
		return q.truth(q.Own.Proven)
	case "login":
		return q.word(string(q.Own.Login))
	case "relationship":
		return q.truth(q.Own.Relationship)
	case "represented":
		return q.truth(q.Own.Represented)
	case "sensitive":
		return q.truth(q.Own.Sensitive)
	case "locates":
		return q.truth(q.Own.Locates)
	}
	return cedar.Record{}, false
}

func ownRequestGuards() []guard {
	byClerk := own("relationship").And(request("role").NotEqual(ast.String("")))
	return []guard{
		unless(exchange.DenyProof, byStaff().Or(own("proven")).Or(byClerk)),
		when(exchange.DenyField, own("present").And(own("represented")).And(own("locates"))),
	}
}

func ownRuleGuards(r *policy.Rule) []guard {
	login := func(list ...policy.Login) ast.Node { return oneOf(own("login"), list) }
	accepted := login(policy.LoginKey).Or(login(policy.LoginOIDC).And(ast.Not(own("sensitive"))))
	if len(r.Logins) > 0 {
		accepted = login(r.Logins...)
	}
	shown := ast.False()
	if len(r.Representatives) > 0 {
		shown = oneOf(view("field"), r.Representatives)
	}
	return []guard{
		unless(exchange.DenyNoRule, ast.Boolean(types.Boolean(r.ConcernsStaff())).Or(own("present"))),
		unless(exchange.DenyAssurance, byStaff().Or(own("relationship")).Or(login(policy.LoginDemo)).Or(accepted)),
		whenView(exchange.DenyField, own("present").And(own("represented")).And(ast.Not(shown))),
	}
}
