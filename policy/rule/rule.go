package rule

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/goccy/go-yaml/ast"

	"xinqiao/exchange"
	"xinqiao/policy"
)

var (
	idForm       = regexp.MustCompile(`^[a-z][a-z0-9-]{2,63}$`)
	durationForm = regexp.MustCompile(`^P([1-9][0-9]{0,3}Y)?([1-9][0-9]{0,3}M)?([1-9][0-9]{0,3}W)?([1-9][0-9]{0,3}D)?$`)
)

// ParseRule reads one rule and checks its examples. The error lists every
// *Error found.
func ParseRule(name string, src []byte, v Vocabulary) (policy.Rule, error) {
	root, err := parse(name, src)
	if err != nil {
		return policy.Rule{}, err
	}
	r, o := readRule(root, v)
	if err := root.doc.err(); err != nil {
		return policy.Rule{}, err
	}
	base := example{requester: r.To[0].Dept, matter: r.To[0].Matters[0], item: r.Item,
		holder: r.Provider, purpose: r.Purposes[0], basis: r.Basis[0], at: r.NotBefore, guardianOfYouth: r.GuardianOfYouth,
		accepted: r.Assurance}
	if roles := r.To[0].Roles; len(roles) > 0 {
		base.role = roles[0]
	}
	cases := examples(o["examples"], base, v)
	root.doc.enough(o["examples"], cases, 2, 3)
	check(cases, func(f *policy.Facts) { f.Rules, f.Authority.Statutes = []policy.Rule{r}, r.Statute })
	if err := root.doc.err(); err != nil {
		return policy.Rule{}, err
	}
	return r, nil
}

// ReadRule reads what a rule says, for a reader who has neither the baseline nor the catalogue. It accepts any code
// and ignores the examples, so it does not replace ParseRule before a signature.
func ReadRule(name string, src []byte) (policy.Rule, error) {
	return readAlone(name, src, readRule)
}

func readAlone[T any](name string, src []byte, read func(node, Vocabulary) (T, map[string]node)) (T, error) {
	var none T
	root, err := parse(name, src)
	if err != nil {
		return none, err
	}
	content, _ := read(root, Vocabulary{Published: true, anyCode: true})
	if err := root.doc.err(); err != nil {
		return none, err
	}
	return content, nil
}

// readRule returns the rule and the document's fields. Problems accumulate in the document.
func readRule(root node, v Vocabulary) (policy.Rule, map[string]node) {
	o := root.object("rule!", "item!", "provider!", "to!", "purposes!", "basis!", "statute", "fields!", "params",
		"limits", "minor", "assurance", "confirm", "logins", "representatives",
		"watch", "retain!", "onward!", "valid!", "examples!")
	r := policy.Rule{
		ID:       o["rule"].id(),
		Provider: v.dept(o["provider"]),
		Purposes: codeList[exchange.Purpose](o["purposes"], "purpose", v.allowed(o["purposes"], v.Purposes)),
		Basis:    bases(o["basis"]),
		Statute:  o["statute"].texts(),
		Retain:   o["retain"].duration(),
		Onward:   code[string](o["onward"], "onward rule", []string{"deny"}),
	}
	if slices.Contains(r.Basis, exchange.BasisStatutoryDuty) && len(r.Statute) == 0 && o["statute"].at == nil {
		o["basis"].fail("a rule that accepts statutory_duty cites the statute")
	}
	item, known := v.item(exchange.Item(o["item"].text()))
	if v.Published {
		// Its own words: decisions hold them to the catalogue as it is then.
		item = exchange.CatalogueItem{Item: exchange.Item(o["item"].text()), Holder: r.Provider}
		known = item.Item.Valid()
	}
	r.Item = item.Item
	switch {
	case !known && o["item"].at != nil:
		o["item"].fail("unknown item %q", o["item"].text())
	case known && r.Provider != "" && item.Holder != r.Provider:
		o["provider"].fail("%s is held by %s", item.Item, item.Holder)
	}
	for _, p := range r.Purposes {
		if item.Conditions != nil && !slices.Contains(item.Conditions.Purposes, p) {
			o["purposes"].fail("purpose %s goes beyond the catalogue, which shares %s for %s", p, item.Item, item.Conditions.Purposes)
		}
	}
	r.To = recipients(o["to"], r.Provider, !r.OnlyOwnRequests(), v)
	r.Fields = fields(o["fields"], item, v.Published)
	r.Params = paramLimits(o["params"], o["item"], item, v.Published)
	r.Limits = limits(o["limits"], v)
	r.GuardianOfYouth = guardian(o["minor"], r.Basis)
	r.Assurance, r.Confirm = ofConsents(o["assurance"], o["confirm"], r.Basis)
	r.Watch = o["watch"].at != nil && code[string](o["watch"], "watch setting", []string{"allowed"}) == "allowed"
	r.NotBefore, r.NotAfter = o["valid"].period()
	readOwnRequests(o, &r, item)
	checkTable(o, r, item)
	checkMatch(o, r, item, v.Published)
	return r, o
}

func (n node) id() string {
	s := n.text()
	if s != "" && !idForm.MatchString(s) {
		n.fail("%q is not an identifier of lower-case letters, digits and hyphens", s)
	}
	return s
}

func (n node) duration() string {
	s := n.text()
	if s != "" && (!durationForm.MatchString(s) || s == "P") {
		n.fail("%q is not a duration such as P30D or P1Y", s)
	}
	return s
}

func bases(n node) []exchange.BasisKind {
	var known []string
	for _, b := range exchange.Bases() {
		known = append(known, string(b))
	}
	return codeList[exchange.BasisKind](n, "basis", known)
}

func recipients(n node, provider exchange.Dept, needRoles bool, v Vocabulary) []policy.Recipient {
	roles := "roles!"
	if !needRoles {
		roles = "roles"
	}
	var out []policy.Recipient
	for _, e := range n.list() {
		o := e.object("dept!", "matters!", roles, "signed")
		to := policy.Recipient{
			Dept:    v.dept(o["dept"]),
			Matters: codeList[exchange.Matter](o["matters"], "matter", v.allowed(o["matters"], v.Matters)),
			Roles:   codeList[exchange.Role](o["roles"], "role", v.allowed(o["roles"], v.Roles)),
			Signed:  o["signed"].demanded(),
		}
		if slices.ContainsFunc(out, func(r policy.Recipient) bool { return r.Dept == to.Dept }) {
			o["dept"].fail("department %q appears twice", to.Dept)
		}
		if to.Dept != "" && to.Dept == provider {
			o["dept"].fail("a department does not share with itself")
		}
		out = append(out, to)
	}
	return out
}

// fields reads what is permitted of each field, within the catalogue unless the text is
// published. A field left out is never shown, just as one that says so.
func fields(n node, item exchange.CatalogueItem, published bool) map[exchange.Field][]exchange.View {
	out := map[exchange.Field][]exchange.View{}
	open := 0
	for _, p := range n.pairs() {
		cf, ok := field(item, exchange.Field(p.key))
		if published {
			cf = exchange.CatalogueField{Name: exchange.Field(p.key), Predicates: predicates(p.value)}
			ok = cf.Name.Valid()
		}
		if !ok {
			if item.Item != "" {
				p.name.fail("%s has no field %q", item.Item, p.key)
			}
			continue
		}
		out[cf.Name] = views(p.value, cf)
		for _, v := range out[cf.Name] {
			if !published && !cf.Permits(v) {
				p.value.fail("mode %s goes beyond the catalogue, which offers %s in the modes %s", v.Mode, cf.Name, cf.Modes)
			}
		}
		open += len(out[cf.Name])
	}
	if n.at != nil && open == 0 && item.Item != "" && len(n.doc.problems) == 0 {
		n.fail("no field is permitted in any mode")
	}
	return out
}

// predicates returns those that stand in the modes of one field.
func predicates(n node) (all []string) {
	modes := []node{n}
	if n.isList() {
		modes = n.list()
	}
	for _, m := range modes {
		switch m.at.(type) {
		case *ast.MappingNode, *ast.MappingValueNode:
			all = append(all, m.object("predicate!")["predicate"].texts()...)
		}
	}
	return all
}

// views reads the modes of one field: a mode, a mapping {predicate: [...]}, or
// a list of these.
func views(n node, cf exchange.CatalogueField) []exchange.View {
	switch n.at.(type) {
	case nil:
		return nil
	case *ast.SequenceNode:
		var out []exchange.View
		for _, e := range n.list() {
			for _, v := range oneMode(e, cf) {
				if slices.Contains(out, v) {
					e.fail("mode %s appears twice", v.Mode)
					continue
				}
				out = append(out, v)
			}
		}
		return out
	}
	return oneMode(n, cf)
}

func oneMode(n node, cf exchange.CatalogueField) []exchange.View {
	switch n.at.(type) {
	case *ast.MappingNode, *ast.MappingValueNode:
		var out []exchange.View
		for _, p := range codeList[string](n.object("predicate!")["predicate"], "predicate of "+string(cf.Name), cf.Predicates) {
			out = append(out, exchange.View{Field: cf.Name, Mode: exchange.Predicate, Predicate: p})
		}
		return out
	}
	s := n.text()
	if s == "" {
		return nil
	}
	mode, err := exchange.ParseMode(s)
	switch {
	case err != nil:
		n.fail("%s", err)
		return nil
	case mode == exchange.Predicate:
		n.fail("name the predicates: {predicate: [...]}")
		return nil
	case mode == exchange.Never:
		return nil
	}
	return []exchange.View{{Field: cf.Name, Mode: mode}}
}

func limits(n node, v Vocabulary) policy.Limits {
	o := n.object("per_case", "per_officer_day", "batch", "probes", "matches")
	l := policy.Limits{PerCase: o["per_case"].number(1000), PerOfficerDay: o["per_officer_day"].number(1000)}
	l.Matches = o["matches"].number(exchange.MaxMatches)
	l.Batch = o["batch"].number(exchange.MaxRoll)
	if l.Batch > 1 && o["matches"].at == nil {
		o["batch"].fail("want 1, or add matches for an item about rolls")
	}
	most := uint32(v.Law.Guesses)
	if v.Published {
		most = math.MaxUint32 // the law may have become stricter since, and decides anyhow
	}
	l.Probes = o["probes"].number(most)
	return l
}

// demanded reads "true", or that nothing stands there. "false" is no demand and would
// read as if it lifted another's.
func (n node) demanded() bool {
	if b, ok := n.at.(*ast.BoolNode); n.at != nil && (!ok || !b.Value) {
		n.fail("want true, or leave it out")
	}
	return n.at != nil
}

// guardian reads what a rule demands for minors, and reports whether that is a
// guardian's consent up to full age. A supervisor's approval is the law's demand on
// every rule, so that stating it changes nothing; neither can be waived.
func guardian(n node, basis []exchange.BasisKind) bool {
	o := n.object("guardian", "supervisor_approval")
	if n.at != nil && o["guardian"].at == nil && o["supervisor_approval"].at == nil && len(n.doc.problems) == 0 {
		n.fail("it demands nothing: want guardian or supervisor_approval")
	}
	for _, key := range []string{"guardian", "supervisor_approval"} {
		if o[key].at != nil {
			code[string](o[key], "demand", []string{"required"})
		}
	}
	if o["guardian"].at != nil && !slices.Contains(basis, exchange.BasisConsent) {
		o["guardian"].fail("a guardian consents, and the rule does not accept consent as a basis")
	}
	return o["guardian"].at != nil
}

// ofConsents reads in which ways a consent may have been given, and whether the holder has
// to hear from the person that it is theirs.
func ofConsents(ways, confirm node, basis []exchange.BasisKind) ([]policy.Assurance, bool) {
	for _, n := range []node{ways, confirm} {
		if n.at != nil && !slices.Contains(basis, exchange.BasisConsent) {
			n.fail("it is about consents, and the rule does not accept consent as a basis")
		}
	}
	if confirm.at != nil {
		code[string](confirm, "demand", []string{"required"})
	}
	return codeList[policy.Assurance](ways, "level of assurance", levels()), confirm.at != nil
}

func levels() (out []string) {
	for _, l := range policy.Consents() {
		out = append(out, string(l))
	}
	return out
}

// number reads a number from 1 to limit, or 0 when there is none.
func (n node) number(limit uint32) uint32 {
	if n.at == nil {
		return 0
	}
	i, err := strconv.ParseUint(n.text(), 10, 32)
	if err != nil || i < 1 || i > uint64(limit) {
		n.fail("want a number from 1 to %d", limit)
		return 0
	}
	return uint32(i)
}

// period reads {from, to}: from the beginning of the one date to the beginning
// of the other, Beijing time.
func (n node) period() (from, to time.Time) {
	o := n.object("from!", "to!")
	from, to = o["from"].date(), o["to"].date()
	if !from.IsZero() && !to.IsZero() && !from.Before(to) {
		n.fail("it expires before it starts")
	}
	return from, to
}

func (n node) date() time.Time {
	s := n.text()
	if s == "" {
		return time.Time{}
	}
	t, err := time.ParseInLocation("2006-01-02", s, exchange.Zone())
	if err != nil {
		n.fail("%q is not a date such as 2026-12-01", s)
	}
	return t
}
