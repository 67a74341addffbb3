package matterfile

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/matter"
	"xinqiao/policy/rule"
)

// Facts is what the ledger has that a definition depends on.
type Facts struct {
	At           time.Time
	Baseline     policy.Baseline
	Members      []exchange.Dept
	Catalogue    []exchange.CatalogueItem // the items in force
	Rules        map[exchange.Dept][]policy.Rule
	Restrictions map[exchange.Dept]*policy.Restrictions
	Grants       map[Pair][]policy.Grant
	Published    []matter.Definition // by all departments
	// Holder returns who holds a department's item now. If it is nil, no item has moved.
	Holder func(exchange.Dept, exchange.Item) exchange.Dept
	// Staff has the roles of the lead's operators. If it is nil, the roster is not checked.
	Staff map[exchange.Operator][]exchange.Role
}

// A Pair is the two departments of a request.
type Pair struct{ Holder, Requester exchange.Dept }

// Severity says what follows from a finding.
type Severity string

// The severities.
const (
	Refused Severity = "refused" // the matter cannot be published
	Gap     Severity = "gap"     // it can be published, and a holder would deny the need
	Noted   Severity = "note"    // an exception is in use
)

// A Finding is one result of Review.
type Finding struct {
	File     string          `json:"file"`
	Line     int             `json:"line"`
	Matter   exchange.Matter `json:"matter"`
	Need     string          `json:"need,omitempty"`
	Severity Severity        `json:"severity"`
	Message  string          `json:"message"`
	// Check names what was checked, such as "purpose" or "views", for a form that words the finding itself.
	Check string `json:"-"`
	// Key is Message in translatable form, without the need.
	Key *exchange.Message `json:"key,omitempty"`
	// Reasons are those with which Holder would deny the need.
	Holder  exchange.Dept     `json:"holder,omitempty"`
	Reasons []exchange.Reason `json:"reasons,omitempty"`
}

// LacksGrant reports whether a share request is part of the remedy.
func (f Finding) LacksGrant() bool {
	return slices.ContainsFunc(f.Reasons, func(r exchange.Reason) bool {
		return r.Code == exchange.DenyNoGrant || r.Code == exchange.DenyGrantScope
	})
}

// Refusal returns the findings that prevent publication as one error, or nil.
func Refusal(findings []Finding) error {
	var problems []error
	for _, f := range findings {
		if f.Severity == Refused {
			problems = append(problems, &rule.Error{File: f.File, Line: f.Line, Column: 1, Msg: f.Message})
		}
	}
	return errors.Join(problems...)
}

// Review compares definitions with the ledger: with the baseline's code lists, with the repeat-collection guard, and
// with what each holder would decide.
func Review(files []File, facts Facts) []Finding {
	var findings []Finding
	staffed := facts.StaffedRoles()
	for _, f := range files {
		r := review{file: f, facts: facts, staffed: staffed}
		r.codes()
		r.roles()
		for _, n := range f.Needs {
			r.need(n)
		}
		findings = append(findings, r.findings...)
	}
	return findings
}

type review struct {
	file     File
	facts    Facts
	staffed  []exchange.Role
	findings []Finding
}

// add records a finding about a need, or about the whole matter if need is empty.
func (r *review) add(s Severity, check, need, format string, args ...any) *Finding {
	key := exchange.Messagef(format, args...)
	message := key.Error()
	if need != "" {
		message = "need " + need + ": " + message
	}
	r.findings = append(r.findings, Finding{File: r.file.Name, Line: max(1, r.file.Lines[need]), Matter: r.file.Matter,
		Need: need, Severity: s, Message: message, Key: key, Check: check})
	return &r.findings[len(r.findings)-1]
}

func (r *review) listed(need, what, code string, terms []policy.Term) {
	const maxChoices = 30
	switch {
	case slices.ContainsFunc(terms, func(t policy.Term) bool { return t.Code == code }):
	case len(terms) > maxChoices:
		r.add(Refused, what, need, "the baseline has no %s %q: correct it, or ask the sharing authority to add it",
			what, code)
	default:
		r.add(Refused, what, need, "the baseline has no %s %q: use one of %q, or ask the sharing authority to add it",
			what, code, ids(terms, func(t policy.Term) string { return t.Code }))
	}
}

func (r *review) member(need string, d exchange.Dept) bool {
	known := slices.Contains(r.facts.Members, d)
	if !known {
		r.add(Refused, "member", need, "%s is not a member: see xinqiao member list", d)
	}
	return known
}

func (r *review) codes() {
	d := r.file.Definition
	r.listed("", "matter", string(d.Matter), r.facts.Baseline.Matters)
	r.listed("", "purpose", string(d.Purpose), r.facts.Baseline.Purposes)
	for _, s := range d.Steps {
		r.member("", s.Department)
		if s.Purpose != d.Purpose {
			r.listed("", "purpose", string(s.Purpose), r.facts.Baseline.Purposes)
		}
	}
	for _, other := range r.facts.Published {
		if other.Matter == d.Matter && other.Lead != d.Lead {
			r.add(Refused, "lead", "",
				"%s already leads matter %s: ask it to remove its definition, or use another code",
				other.Lead, d.Matter)
		}
	}
}

func (r *review) need(n matter.Need) {
	r.listed(n.ID, "material type", n.Type, r.facts.Baseline.Materials)
	if n.Basis == exchange.BasisDeceased {
		r.deceased(n)
	}
	if n.Origin == matter.Upload {
		r.guard(n)
	}
	for _, holder := range n.Holders {
		if r.facts.Holder != nil && r.facts.Holder(holder, n.Item) != holder {
			r.add(Gap, "item", n.ID, "%s has moved from %s to %s: change the holder",
				n.Item, holder, r.facts.Holder(holder, n.Item))
		} else if r.member(n.ID, holder) {
			r.request(n, holder)
		}
	}
}

// guard refuses to ask people for a material that a department shares or keeps for reuse. It compares material
// types, never titles.
func (r *review) guard(n matter.Need) {
	i := slices.IndexFunc(r.facts.Catalogue, func(c exchange.CatalogueItem) bool {
		return c.MaterialType == n.Type && c.Sharing != exchange.NotShared
	})
	if i < 0 {
		return
	}
	item, origin := r.facts.Catalogue[i], matter.Exchange
	if obtainer, _ := r.file.Obtainer(n); item.Holder == obtainer {
		origin = matter.Own
	} else if item.Item.Class() == exchange.DepositClass {
		origin = matter.Deposit
	}
	const cause = "people are asked to bring %s, which %s has as %s"
	switch e := n.Exception; {
	case e == nil:
		r.add(Refused, "shared", n.ID, cause+": use origin: %s, or add an exception with a reason and an end date",
			n.Type, item.Holder, item.Item, origin)
	case e.Ended(r.facts.At):
		r.add(Refused, "shared", n.ID, cause+", and the exception ended on %s: use origin: %s, or extend it",
			n.Type, item.Holder, item.Item, e.Until, origin)
	default:
		r.add(Noted, "exception", n.ID, cause+", under a public exception until %s",
			n.Type, item.Holder, item.Item, e.Until)
	}
}

// request checks that the holder offers what the need asks for, and would permit it.
func (r *review) request(n matter.Need, holder exchange.Dept) {
	i := slices.IndexFunc(r.facts.Catalogue, func(c exchange.CatalogueItem) bool {
		return c.Holder == holder && c.Item == n.Item
	})
	if i < 0 {
		r.add(Gap, "item", n.ID, "the catalogue of %s has no item %s: see xinqiao catalogue list", holder, n.Item)
		return
	}
	item, before := r.facts.Catalogue[i], len(r.findings)
	if item.MaterialType != "" && item.MaterialType != n.Type {
		r.add(Refused, "type", n.ID,
			"%s is of material type %s, not %s: correct the type", n.Item, item.MaterialType, n.Type)
	}
	requester, purpose := r.file.Obtainer(n)
	switch {
	case item.Sharing == exchange.NotShared:
		r.add(Gap, "item", n.ID, "%s does not share %s: use origin: upload", holder, n.Item)
	case item.IsMatch():
		r.add(Gap, "item", n.ID, "%s is matched against rolls: a case needs an item about one subject", n.Item)
	case item.Conditions != nil && !slices.Contains(item.Conditions.Purposes, purpose):
		r.add(Gap, "conditions", n.ID, "%s shares %s only for %q: ask it to add %s to its catalogue",
			holder, n.Item, item.Conditions.Purposes, purpose)
	}
	for _, v := range n.Views {
		if !slices.ContainsFunc(item.Fields, func(f exchange.CatalogueField) bool { return f.Permits(v) }) {
			r.add(Gap, "views", n.ID,
				"%s does not offer %s: see xinqiao catalogue show %s", n.Item, ViewText(v), n.Item)
		}
	}
	if err := item.CheckParams(n.ParamsAt(r.facts.At)); err != nil {
		r.add(Gap, "params", n.ID, "params: %s: see xinqiao catalogue show %s", err.Msg, n.Item)
	}
	if r.facts.Restrictions[requester] == nil {
		r.add(Gap, "restrictions", n.ID,
			"%s has no restrictions in force, and cannot ask: it runs xinqiao policy sign and publish",
			requester)
	}
	if len(r.findings) > before {
		return
	}
	staffed := slices.DeleteFunc(slices.Clone(r.facts.Baseline.Roles),
		func(t policy.Term) bool { return !slices.Contains(r.staffed, exchange.Role(t.Code)) })
	if reasons := r.denial(n, item, r.facts.Baseline.Roles); len(reasons) > 0 {
		f := r.add(Gap, "denied", n.ID, "%s would deny %s to %s", holder, n.Item, requester)
		f.Holder, f.Reasons = holder, reasons
	} else if r.facts.Staff != nil && requester == r.file.Lead &&
		(len(staffed) == 0 || r.denial(n, item, staffed) != nil) {
		r.add(Gap, "staff", n.ID, "nobody on the roster has a role that may request %s from %s: see xinqiao roster",
			n.Item, holder)
	}
}

// ViewText writes a view as share requests and xinqiao ask do: field:mode, or field:predicate:expression.
func ViewText(v exchange.View) string {
	if v.Mode == exchange.Predicate {
		return fmt.Sprintf("%s:%s:%s", v.Field, v.Mode, v.Predicate)
	}
	return fmt.Sprintf("%s:%s", v.Field, v.Mode)
}
