package impact

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// The causes that only an endpoint has, with what a Fault's Code then is.
const (
	NotPerSubject Cause = "not-per-subject" // the item is a table, or is for matches
	WrongSubject  Cause = "wrong-subject"   // the kind of subject
	NoNameCheck   Cause = "no-name-check"
	MissingParam  Cause = "missing-param" // the parameter
	UnknownParam  Cause = "unknown-param" // the parameter
	NotDate       Cause = "not-date"      // the field
	NotNumber     Cause = "not-number"    // the field
	ManyRows      Cause = "many-rows"

	NoRuleMatter   Cause = "no-rule-matter"  // the matter
	NoRuleBasis    Cause = "no-rule-basis"   // the kind of legal basis
	NoRuleStatute  Cause = "no-rule-statute" // a statute that a rule cites
	NoRuleParam    Cause = "no-rule-param"   // the parameter
	NeedsSignature Cause = "needs-signature"
	NoGrant        Cause = "no-grant"       // the purpose
	NoGrantField   Cause = "no-grant-field" // the field
	NoUnitStaff    Cause = "no-unit-staff"  // the unit

	// Only the endpoint's own node knows these.
	NoScope  Cause = "no-scope" // the scope
	Unsigned Cause = "unsigned"
	OnHold   Cause = "on-hold"
)

// A Call is what the calls of an endpoint have in common, beyond the other fields of its Use.
type Call struct {
	// Version changes with the configuration, so that a file can be compared with what a node has loaded.
	Version  string               `json:"version,omitempty"`
	Unit     exchange.Unit        `json:"unit,omitempty"` // of its system
	About    exchange.SubjectKind `json:"about,omitempty"`
	Statutes []string             `json:"statutes,omitempty"` // as rules cite them
	Fixed    exchange.Params      `json:"fixed,omitempty"`    // by the configuration

	// The rest follows from the templates, which other departments cannot see.
	Name       bool             `json:"name,omitempty"`       // every call states the subject's name
	Params     []string         `json:"params,omitempty"`     // that every request has
	MoreParams bool             `json:"moreParams,omitempty"` // a call can add others
	Dates      []exchange.Field `json:"dates,omitempty"`      // written in a date format
	Numbers    []exchange.Field `json:"numbers,omitempty"`    // written as JSON numbers
	OneRow     bool             `json:"oneRow,omitempty"`     // there is no place for the rows of a list
}

// OfEndpoint returns the use that an endpoint is, without what follows from its templates.
func OfEndpoint(owner exchange.Dept, id string, unit exchange.Unit, e exchange.Endpoint) Use {
	call := Call{Unit: unit, About: cmp.Or(e.About, exchange.Person), Fixed: e.Params, Params: e.Params.Names(),
		MoreParams: true}
	for _, s := range e.Statutes {
		call.Statutes = append(call.Statutes, s.Citation())
	}
	return Use{Kind: Endpoint, Owner: owner, ID: id, Holder: e.Holder, Requester: owner, Item: e.Item,
		Views: e.Views(), Purposes: []exchange.Purpose{e.Purpose}, Matters: []exchange.Matter{e.Matter},
		Bases: []exchange.BasisKind{exchange.BasisKind(e.Basis)}, Call: call}
}

// itemFaults checks what an endpoint assumes of its item, beyond its views and purpose.
func (u Use) itemFaults(item *exchange.CatalogueItem) (faults []Fault) {
	if item.Table != nil || item.IsMatch() {
		return []Fault{{Cause: NotPerSubject}}
	}
	c := u.Call
	if !slices.Contains(item.About, c.About) {
		faults = append(faults, Fault{WrongSubject, string(c.About)})
	}
	if c.Name && item.NameField == "" {
		faults = append(faults, Fault{Cause: NoNameCheck})
	}
	hasRows := slices.ContainsFunc(u.Views, func(v exchange.View) bool { return !v.IsTotal() })
	if c.OneRow && item.Rows != nil && hasRows {
		faults = append(faults, Fault{Cause: ManyRows})
	}
	return slices.Concat(faults, c.paramFaults(item.Params), otherType(NotDate, c.Dates, item, isDate),
		otherType(NotNumber, c.Numbers, item, isNumber))
}

func (c Call) paramFaults(declared []exchange.Param) (faults []Fault) {
	known := map[string]bool{}
	for _, p := range declared {
		known[p.Name] = true
		value, fixed := c.Fixed[p.Name]
		_, fixedType, _ := exchange.ParsePeriod(value)
		if fixed && fixedType != p.Type || !c.MoreParams && !slices.Contains(c.Params, p.Name) {
			faults = append(faults, Fault{MissingParam, p.Name})
		}
	}
	return append(faults, missing(UnknownParam, c.Params, known)...)
}

func isDate(f exchange.CatalogueField) bool { return f.Type == "date" }

// isNumber also accepts a code whose values are all written like numbers.
func isNumber(f exchange.CatalogueField) bool {
	return f.Type == "number" || len(f.Values) > 0 && !slices.ContainsFunc(f.Values, func(value string) bool {
		n, err := strconv.Atoi(value)
		return err != nil || strconv.Itoa(n) != value
	})
}

func otherType(
	cause Cause, fields []exchange.Field, item *exchange.CatalogueItem, fits func(exchange.CatalogueField) bool,
) (faults []Fault) {
	for _, name := range fields {
		if f, has := item.Field(name); has && !fits(f) {
			faults = append(faults, Fault{cause, string(name)})
		}
	}
	return faults
}

// endpointRules returns the rules that permit an endpoint's calls. One rule must permit all of a call, so if none does,
// it returns the faults under the rule that comes closest.
func (u Use) endpointRules(rules []policy.Rule, at time.Time) (open []policy.Rule, closest []Fault) {
	anyMatter := Use{Item: u.Item, Requester: u.Requester}
	for _, p := range u.Purposes {
		candidates, _ := anyMatter.opening(rules, p, at)
		if len(candidates) == 0 {
			return nil, []Fault{{NoRule, string(p)}}
		}
		for i, r := range candidates {
			faults := u.ruleFaults(r, at)
			if len(faults) == 0 {
				open = append(open, r)
			}
			if i == 0 || len(faults) < len(closest) {
				closest = faults
			}
		}
	}
	return open, closest
}

// ruleFaults checks an endpoint against a rule that names its department.
func (u Use) ruleFaults(r policy.Rule, at time.Time) []Fault {
	to := r.To[slices.IndexFunc(r.To, func(to policy.Recipient) bool { return to.Dept == u.Requester })]
	faults := slices.Concat(missing(NoRuleMatter, u.Matters, setOf(to.Matters)),
		missing(NoRuleBasis, u.Bases, setOf(r.Basis)))
	duty := slices.Contains(u.Bases, exchange.BasisStatutoryDuty) && slices.Contains(r.Basis, exchange.BasisStatutoryDuty)
	if duty && !containsAny(r.Statute, u.Call.Statutes) {
		faults = append(faults, missing(NoRuleStatute, r.Statute, nil)...)
	}
	if to.Signed {
		faults = append(faults, Fault{Cause: NeedsSignature})
	}
	for _, name := range u.Call.Fixed.Names() {
		if !r.PermitsParam(name, u.Call.Fixed[name], at) {
			faults = append(faults, Fault{NoRuleParam, name})
		}
	}
	for _, v := range u.Views {
		if !permits(r, v) {
			faults = append(faults, Fault{NoRuleField, string(v.Field)})
		}
	}
	return faults
}

func setOf[T ~string](list []T) map[string]bool {
	set := make(map[string]bool, len(list))
	for _, code := range list {
		set[string(code)] = true
	}
	return set
}

// GrantFaults checks an endpoint against the grants from its holder to its department. One grant must cover all of a
// call, so it returns the faults under the grant that comes closest.
func (u Use) GrantFaults(grants []policy.Grant, at time.Time) (closest []Fault) {
	closest = missing(NoGrant, u.Purposes, nil)
	found := false
	for _, g := range grants {
		var granted []exchange.View
		for _, i := range g.Items {
			if i.Item == u.Item && containsAll(i.Purposes, u.Purposes) {
				granted = append(granted, i.Views...)
			}
		}
		if len(granted) == 0 || !g.Active || at.Before(g.NotBefore) || !at.Before(g.NotAfter) {
			continue
		}
		var faults []Fault
		for _, v := range u.Views {
			if !slices.ContainsFunc(granted, func(p exchange.View) bool { return p.Covers(v) }) {
				faults = append(faults, Fault{NoGrantField, string(v.Field)})
			}
		}
		if !found || len(faults) < len(closest) {
			closest = faults
		}
		found = true
	}
	return closest
}

// UnitFaults checks that somebody can use an endpoint of a unit's system. staffed lists the roles at that unit.
func (u Use) UnitFaults(staffed []exchange.Role) []Fault {
	if u.Call.Unit == "" || len(u.Accepted) == 0 || containsAny(staffed, u.Accepted) {
		return nil
	}
	return []Fault{{NoUnitStaff, string(u.Call.Unit)}}
}
