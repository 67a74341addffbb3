package rule

import (
	"maps"
	"slices"
	"time"

	"github.com/cedar-policy/cedar-go/ast"
	"github.com/cedar-policy/cedar-go/types"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// guard is one forbid and the code that it stands for.
type guard struct {
	code   exchange.Code
	policy *ast.Policy
	view   bool // it is about one view, and asked about each
	param  bool // the same for the request's parameters
}

// unless forbids, for the code, what does not satisfy the condition.
func unless(code exchange.Code, holds ast.Node) guard {
	return guard{code: code, policy: annotate(code).Forbid().Unless(holds)}
}

// when forbids, for the code, what satisfies the condition.
func when(code exchange.Code, fails ast.Node) guard {
	return guard{code: code, policy: annotate(code).Forbid().When(fails)}
}

// whenView is when for a condition about a view. With a request for none it is not asked.
func whenView(code exchange.Code, fails ast.Node) guard {
	g := when(code, fails)
	g.view = true
	return g
}

func annotate(code exchange.Code) *ast.Annotations {
	return ast.Annotation("code", types.String(code))
}

// attr is an attribute of the context. The four below are facts that question gives when it is asked.
func attr(name types.String) ast.Node { return ast.Context().Access(name) }

func request(name types.String) ast.Node { return fact("Request", name) }

func grant(name types.String) ast.Node { return fact("Grant", name) }

func authority(name types.String) ast.Node { return fact("Authority", name) }

func view(name types.String) ast.Node { return fact("View", name) }

func fact(of types.EntityType, name types.String) ast.Node {
	return ast.Value(types.NewEntityUID(of, name)).Access("value")
}

// covered is whether a set of permitted views has the one that is asked for, or the value of its field.
func covered(by ast.Node) ast.Node {
	return view("valid").And(by.Contains(view("key")).Or(by.Contains(view("field"))))
}

func dept(d exchange.Dept) ast.Node { return ast.Value(types.NewEntityUID("Dept", types.String(d))) }

func item(i exchange.Item) ast.Node { return ast.Value(types.NewEntityUID("Item", types.String(i))) }

// oneOf is membership in a constant set. The set is built with ast.Set: a set
// wrapped as a value makes the validator of cedar-go panic.
func oneOf[T ~string](node ast.Node, list []T) ast.Node {
	return constants(texts(list)).Contains(node)
}

func inForce(from, to ast.Node) ast.Node {
	return attr("at").GreaterThanOrEqual(from).And(attr("at").LessThan(to))
}

// dated is whether the time is known. Below 1970 cedar-go's toTime is negative,
// so nothing about the time of day is asked there.
func dated() ast.Node {
	return attr("at").GreaterThanOrEqual(ast.Datetime(time.Date(1970, 1, 2, 0, 0, 0, 0, time.UTC)))
}

// permit is the one permit of a rule: its item to its recipients. Everything
// else about it is a forbid.
func permit(r *policy.Rule) *ast.Policy {
	return ast.Annotation("rule", types.String(r.ID)).Permit().
		ActionEq(types.NewEntityUID("Action", "read")).
		ResourceEq(types.NewEntityUID("Item", types.String(r.Item))).When(recipient(r))
}

func recipient(r *policy.Rule) ast.Node {
	var depts []ast.Node
	for _, to := range r.To {
		depts = append(depts, dept(to.Dept))
	}
	return ast.Set(depts...).Contains(ast.Principal())
}

func commonGuards() []guard {
	g := []guard{
		unless(exchange.DenyBadMessage, request("well_formed")),
		unless(exchange.DenyUndetermined, dated()),
		unless(exchange.DenyMember, request("holder_active")),
		unless(exchange.DenyMember, request("requester_active")),
		unless(exchange.DenyUnknownItem, request("item_known")),
		unless(exchange.DenyMaterial, request("materials_current")),
		unless(exchange.DenyCase, request("case_open")),
		unless(exchange.DenyRoster, request("rostered")),
		when(exchange.DenyOperator, request("role").Equal(ast.String("")).And(byStaff())),
		unless(exchange.DenySupervisor, request("supervisor").Equal(ast.String(string(policy.Supervisor))).
			Or(request("age").Equal(age(policy.Adult)).Or(own("present")).And(ast.Not(request("supervised"))))),
		unless(exchange.DenyUnsigned, signing(policy.Asserted).Or(signing(policy.Signed))),
	}
	return slices.Concat(g, grantGuards(), authorityGuards(), ownRequestGuards())
}

func age(a policy.Age) ast.Node { return ast.Long(int64(a)) }

// basis is what the authority record rests on. One that is not there rests on nothing.
func basis(b exchange.BasisKind) ast.Node { return authority("basis").Equal(ast.String(string(b))) }

func signing(s policy.Signing) ast.Node { return request("signing").Equal(ast.Long(int64(s))) }

func grantGuards() []guard {
	present, named := grant("present"), grant("names_item")
	return []guard{
		unless(exchange.DenyNoGrant, present),
		when(exchange.DenyNoGrant, present.And(ast.Not(grant("active")))),
		when(exchange.DenyNoGrant, present.And(ast.Not(inForce(attr("grant_from"), attr("grant_to"))))),
		when(exchange.DenyNoGrant, present.And(ast.Not(named))),
		when(exchange.DenyGrantScope, present.And(named).And(ast.Not(grant("names_purpose")))),
		whenView(exchange.DenyGrantScope, present.And(named).And(ast.Not(covered(attr("grant_views"))))),
	}
}

func authorityGuards() []guard {
	present, state := authority("present"), authority("state")
	is := func(s policy.AuthorityState) ast.Node { return state.Equal(ast.String(string(s))) }
	scope := func(holds ast.Node) guard { return when(exchange.DenyAuthScope, present.And(ast.Not(holds))) }
	emergency := basis(exchange.BasisEmergency)
	known := []policy.AuthorityState{policy.StateActive, policy.StateWithdrawn, policy.StateExpired, policy.StateExhausted}
	return []guard{
		unless(exchange.DenyNoAuthority, oneOf(state, known)),
		when(exchange.DenyWithdrawn, is(policy.StateWithdrawn)),
		when(exchange.DenyRelationship, authority("barred")),
		when(exchange.DenyBaseline, authority("no_court")),
		when(exchange.DenyOperator, authority("unsigned")),
		when(exchange.DenyAuthExpired, is(policy.StateExpired)),
		when(exchange.DenyExhausted, is(policy.StateExhausted)),
		when(exchange.DenyAuthExpired, present.And(ast.Not(inForce(attr("authority_from"), attr("authority_to"))))),
		when(exchange.DenyExhausted, present.And(ast.Not(authority("reads_left").GreaterThan(ast.Long(0))))),
		when(exchange.DenyOperator, emergency.And(ast.Not(authority("witnessed")))),
		when(exchange.DenyEmergency, emergency.And(ast.Not(request("emergency_right")))),
		when(exchange.DenyUnconfirmed, basis(exchange.BasisDeceased).And(ast.Not(authority("confirmed")))),
		when(exchange.DenyAssurance, basis(exchange.BasisConsent).And(authority("at_window")).And(ast.Not(request("windowed")))),
		when(exchange.DenySubjectKey, basis(exchange.BasisConsent).
			And(authority("assurance").Equal(ast.String(string(policy.C1)))).And(ast.Not(authority("own_key")))),
		scope(authority("provider").Equal(request("holder"))),
		scope(authority("grantee").Equal(request("requester"))),
		scope(authority("subject_matches")),
		scope(ast.Not(request("watch")).Or(authority("periodic"))),
		scope(authority("case_matches")),
		scope(authority("matter").Equal(request("matter"))),
		scope(attr("authority_purposes").Contains(request("purpose"))),
		whenView(exchange.DenyAuthScope, present.And(ast.Not(covered(attr("authority_views"))))),
		authorityParamGuard(),
	}
}

func baselineGuards(b *policy.Baseline) []guard {
	if b == nil {
		return []guard{unless(exchange.DenyUndetermined, ast.False())}
	}
	g := []guard{
		unless(exchange.DenyBaseline, oneOf(request("purpose"), codes(b.Purposes))),
		unless(exchange.DenyBaseline, oneOf(request("matter"), codes(b.Matters))),
		unless(exchange.DenyBaseline, request("role").Equal(ast.String("")).Or(oneOf(request("role"), codes(b.Roles)))),
		unless(exchange.DenyBaseline, request("supervisor").Equal(ast.String("")).Or(oneOf(request("supervisor"), codes(b.Roles)))),
		when(exchange.DenyBaseline, authority("present").And(ast.Not(oneOf(authority("basis"), b.Bases)))),
	}
	for i := range b.Forbid {
		p := &b.Forbid[i]
		reach := view("rank").GreaterThan(ast.Long(int64(p.Above)))
		if p.Class != "" {
			reach = reach.And(request("class").Equal(ast.String(p.Class)))
		}
		if p.Item != "" {
			reach = reach.And(ast.Resource().Equal(item(p.Item)))
		}
		if len(p.To) > 0 {
			reach = reach.And(oneOf(request("requester"), p.To))
		}
		if len(p.Purposes) > 0 {
			reach = reach.And(oneOf(request("purpose"), p.Purposes))
		}
		if len(p.Fields) > 0 {
			reach = reach.And(oneOf(view("field"), p.Fields))
		}
		g = append(g, whenView(exchange.DenyBaseline, reach))
	}
	return g
}

func restrictionGuards(own *policy.Restrictions) []guard {
	if own == nil {
		return []guard{unless(exchange.DenyUndetermined, ast.False())}
	}
	theirs := ast.Principal().Equal(dept(own.Dept))
	g := []guard{unless(exchange.DenyUndetermined, theirs)}
	for _, l := range own.Limit {
		applies := theirs.And(byStaff())
		if l.Item != "" {
			applies = applies.And(ast.Resource().Equal(item(l.Item)))
		}
		if l.Unit != "" {
			applies = applies.And(request("unit").Equal(ast.String(types.String(l.Unit))))
		}
		forbid := func(fails ast.Node) { g = append(g, when(exchange.DenyRequester, applies.And(fails))) }
		if len(l.Units) > 0 {
			forbid(ast.Not(request("unit").Equal(ast.String("")).Or(oneOf(request("unit"), l.Units))))
		}
		if n := l.PerDay; n > 0 {
			g = append(g, when(exchange.DenyUndetermined, applies.And(ast.Not(request("unit_known")))),
				when(exchange.DenyExhausted, applies.And(ast.Not(request("unit_reads").LessThan(ast.Long(int64(n)))))))
		}
		if len(l.Roles) > 0 {
			forbid(ast.Not(oneOf(request("role"), l.Roles)))
		}
		if len(l.Purposes) > 0 {
			forbid(ast.Not(oneOf(request("purpose"), l.Purposes)))
		}
		if len(l.Never) > 0 {
			g = append(g, whenView(exchange.DenyRequester, applies.And(oneOf(view("field"), l.Never))))
		}
		if l.Signed {
			g = append(g, when(exchange.DenyUnsigned, applies.And(ast.Not(signing(policy.Signed)))))
		}
		if h := l.Hours; h != nil {
			minutes := func(n int) ast.Node { return ast.Duration(time.Duration(n) * time.Minute) }
			clock := attr("at").Offset(minutes(h.Offset)).ToTime()
			forbid(dated().And(ast.Not(clock.GreaterThanOrEqual(minutes(h.From)).And(clock.LessThan(minutes(h.To))))))
		}
	}
	return g
}

func ruleGuards(r *policy.Rule, b *policy.Baseline) []guard {
	var permitted []types.Value
	for _, name := range slices.Sorted(maps.Keys(r.Fields)) {
		own := slices.DeleteFunc(slices.Clone(r.Fields[name]), func(v exchange.View) bool { return v.Field != name })
		permitted = opened(own, permitted)
	}
	matter, role, signed := ast.False(), ast.False(), ast.False()
	for i := len(r.To) - 1; i >= 0; i-- { // backwards, so that the first entry of a department is asked first
		to := r.To[i]
		matter = ast.IfThenElse(ast.Principal().Equal(dept(to.Dept)), oneOf(request("matter"), to.Matters), matter)
		role = ast.IfThenElse(ast.Principal().Equal(dept(to.Dept)), oneOf(request("role"), to.Roles), role)
		signed = ast.IfThenElse(ast.Principal().Equal(dept(to.Dept)), ast.Boolean(types.Boolean(to.Signed)), signed)
	}
	present := authority("present")
	consent := basis(exchange.BasisConsent)
	guardian, given := authority("guardian"), authority("given")
	guarded := given.Equal(age(policy.Child))
	if r.GuardianOfYouth {
		guarded = guarded.Or(given.Equal(age(policy.Youth)))
	}
	g := []guard{
		unless(exchange.DenyNoRule, ast.Resource().Equal(item(r.Item)).
			And(request("holder").Equal(ast.String(string(r.Provider)))).And(recipient(r))),
		unless(exchange.DenyRuleExpired, inForce(ast.Datetime(r.NotBefore), ast.Datetime(r.NotAfter))),
		unless(exchange.DenyPurpose, oneOf(request("purpose"), r.Purposes)),
		unless(exchange.DenyMatter, matter),
		unless(exchange.DenyOperator, role.Or(own("present"))),
		when(exchange.DenyUnsigned, signed.And(byStaff()).And(ast.Not(signing(policy.Signed)))),
		whenView(exchange.DenyField, ast.Not(covered(constants(permitted)))),
		paramGuard(r),
		when(exchange.DenyGuardian, consent.And(guarded).And(ast.Not(guardian))),
		when(exchange.DenyAuthExpired, consent.And(guardian).And(ast.Not(authority("ward"))).
			And(ast.Not(guarded.And(request("age").Equal(given))))),
		when(exchange.DenyBasis, present.And(ast.Not(oneOf(authority("basis"), r.Basis)))),
		when(exchange.DenyBasis, basis(exchange.BasisStatutoryDuty).And(ast.Not(authority("statutes").ContainsAny(constants(texts(r.Statute)))))),
	}
	if len(r.Assurance) > 0 {
		g = append(g, when(exchange.DenyAssurance, consent.And(ast.Not(oneOf(authority("assurance"), r.Assurance)))))
	}
	if !r.Watch {
		g = append(g, when(exchange.DenyField, request("watch")))
	}
	if r.Confirm {
		g = append(g, when(exchange.DenyUnconfirmed, consent.And(ast.Not(authority("confirmed").Or(authority("own_key"))))))
	}
	if n := r.Limits.PerCase; n > 0 {
		reads := authority("max_reads")
		g = append(g, when(exchange.DenyAuthScope, present.And(ast.Not(
			reads.GreaterThanOrEqual(ast.Long(1)).And(reads.LessThanOrEqual(ast.Long(int64(n))))))),
			unless(exchange.DenyUndetermined, request("case_known")),
			unless(exchange.DenyExhausted, request("case_reads").LessThan(ast.Long(int64(n)))))
	}
	if n := r.Limits.PerOfficerDay; n > 0 {
		g = append(g, unless(exchange.DenyUndetermined, request("officer_known")),
			unless(exchange.DenyExhausted, request("officer_reads").LessThan(ast.Long(int64(n)))))
	}
	probing := constants([]types.Value{types.Long(exchange.Compare), types.Long(exchange.Predicate)}).Contains(view("rank"))
	uncounted := ast.Not(request("probes_known"))
	g = append(g, whenView(exchange.DenyUndetermined, probing.And(uncounted)), when(exchange.DenyUndetermined, request("named").And(uncounted)))
	if b != nil {
		most := b.Law.Guesses
		if n := int(r.Limits.Probes); n > 0 && n < most {
			most = n
		}
		tooMany := request("probes").GreaterThan(ast.Long(int64(most)))
		g = append(g, whenView(exchange.DenyProbes, probing.And(tooMany)), when(exchange.DenyProbes, request("named").And(tooMany)))
	}
	return slices.Concat(g, batchGuards(r.Limits), ownRuleGuards(r))
}

func constants(values []types.Value) ast.Node {
	elements := make([]ast.Node, len(values))
	for i, v := range values {
		elements[i] = ast.Value(v)
	}
	return ast.Set(elements...)
}
