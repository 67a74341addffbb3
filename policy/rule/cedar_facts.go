package rule

import (
	"slices"

	"github.com/cedar-policy/cedar-go"
	"github.com/cedar-policy/cedar-go/types"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// question is what Cedar is asked about: facts, and one of their views if policies are about that.
// Each fact is an entity with a value, which is looked up when a policy wants to know it.
type question struct {
	*records
	*policy.Facts
	view  *exchange.View // nil if they are about the request as a whole
	param *string        // the name of a parameter, if they are about that
}

// Get implements types.EntityGetter. A fact that it does not know is an error of Cedar's, which denies.
func (q *question) Get(of types.EntityUID) (types.Entity, bool) {
	var value cedar.Record
	var known bool
	switch of.Type {
	case "Request":
		value, known = q.request(of.ID)
	case "Grant":
		value, known = q.grant(of.ID)
	case "Authority":
		value, known = q.authority(of.ID)
	case "Own":
		value, known = q.own(of.ID)
	case "View":
		value, known = q.shown(of.ID)
	case "Param":
		value, known = q.parameter(of.ID)
	}
	return types.Entity{UID: of, Attributes: value}, known
}

func (q *question) request(name types.String) (cedar.Record, bool) {
	switch name {
	case "well_formed":
		return q.truth(q.WellFormed())
	case "year":
		return q.number(exchange.MonthOf(q.At).Year())
	case "holder":
		return q.word(string(q.Holder))
	case "requester":
		return q.word(string(q.Requester))
	case "holder_active":
		return q.truth(q.HolderActive)
	case "requester_active":
		return q.truth(q.RequesterActive)
	case "class":
		return q.word(q.Item.Class())
	case "item_known":
		return q.truth(q.ItemKnown)
	case "materials_current":
		return q.truth(q.MaterialsCurrent)
	case "case_open":
		return q.truth(q.CaseOpen)
	case "purpose":
		return q.word(string(q.Purpose))
	case "matter":
		return q.word(string(q.Matter))
	case "rostered":
		return q.truth(q.Rostered)
	case "role":
		return q.word(string(q.Role))
	case "unit":
		return q.word(string(q.Unit))
	case "signing":
		return q.number(int(q.Signing))
	case "supervised":
		return q.truth(q.Supervised)
	case "supervisor":
		return q.word(string(q.Supervisor))
	case "age":
		return q.number(int(q.Age))
	case "named":
		return q.truth(q.Named)
	case "watch":
		return q.truth(q.Watch)
	case "windowed":
		return q.truth(q.Windowed)
	case "emergency_right":
		return q.truth(q.EmergencyRight)
	case "probes_known":
		return q.truth(q.Probes.Known)
	case "probes":
		return q.number(int(q.Probes.N))
	case "officer_known":
		return q.truth(q.OfficerReads.Known)
	case "officer_reads":
		return q.number(int(q.OfficerReads.N))
	case "case_known":
		return q.truth(q.CaseReads.Known)
	case "case_reads":
		return q.number(int(q.CaseReads.N))
	case "unit_known":
		return q.truth(q.UnitReads.Known)
	case "unit_reads":
		return q.number(int(q.UnitReads.N))
	case "roll":
		return q.number(int(q.Roll))
	case "matches_known":
		return q.truth(q.Matches.Known)
	case "matches":
		return q.number(int(q.Matches.N))
	}
	return cedar.Record{}, false
}

func (q *question) grant(name types.String) (cedar.Record, bool) {
	switch name {
	case "present":
		return q.truth(q.Grant.Present)
	case "active":
		return q.truth(q.Grant.Active)
	case "names_item":
		return q.truth(slices.ContainsFunc(q.Grant.Items, func(g policy.GrantItem) bool { return g.Item == q.Item }))
	case "names_purpose":
		return q.truth(slices.ContainsFunc(q.Grant.Items, q.scoped))
	}
	return cedar.Record{}, false
}

// scoped reports whether an entry of the grant is about the item and the purpose of the request.
func (q *question) scoped(g policy.GrantItem) bool {
	return g.Item == q.Item && slices.Contains(g.Purposes, q.Purpose)
}

func (q *question) authority(name types.String) (cedar.Record, bool) {
	a := &q.Authority
	if !a.Present {
		a = &policy.Authority{} // nothing is true of a record that is not there
	}
	switch name {
	case "present":
		return q.truth(a.Present)
	case "state":
		return q.word(string(a.State))
	case "basis":
		return q.word(string(a.Basis))
	case "provider":
		return q.word(string(a.Provider))
	case "grantee":
		return q.word(string(a.Grantee))
	case "guardian":
		return q.truth(a.Guardian)
	case "ward":
		return q.truth(a.Ward)
	case "no_court":
		return q.truth(a.NoCourt)
	case "unsigned":
		return q.truth(a.Unsigned)
	case "barred":
		return q.truth(a.Barred)
	case "given":
		return q.number(int(a.Given))
	case "witnessed":
		return q.truth(a.Witnessed)
	case "assurance":
		return q.word(string(a.Assurance))
	case "confirmed":
		return q.truth(a.Confirmed)
	case "periodic":
		return q.truth(a.Periodic)
	case "own_key":
		return q.truth(a.OwnKey)
	case "at_window":
		return q.truth(a.AtWindow)
	case "subject_matches":
		return q.truth(a.SubjectMatches)
	case "case_matches":
		return q.truth(a.CaseMatches)
	case "matter":
		return q.word(string(a.Matter))
	case "statutes":
		return recordOf(types.NewSet(texts(a.Statutes)...)), true
	case "max_reads":
		return q.number(a.MaxReads)
	case "reads_left":
		return q.number(a.ReadsLeft)
	}
	return cedar.Record{}, false
}

func (q *question) shown(name types.String) (cedar.Record, bool) {
	if q.view == nil {
		return cedar.Record{}, false
	}
	switch name {
	case "valid":
		return q.truth(q.view.Valid())
	case "key":
		return q.word(viewKey(*q.view))
	case "field":
		return q.word(string(q.view.Field))
	case "rank":
		return q.number(int(q.view.Mode))
	}
	return cedar.Record{}, false
}

// context is the rest of the facts: what differs from request to request, so that there is no record
// of it yet. Of the views that grant and authority record open, it has those of the item.
func (q *question) context() cedar.Record {
	var granted, authorised []types.Value
	for _, g := range q.Grant.Items {
		if q.scoped(g) {
			granted = opened(g.Views, granted)
		}
	}
	for _, v := range q.Authority.Views {
		if v.Item == q.Item {
			authorised = opened([]exchange.View{v.View}, authorised)
		}
	}
	return cedar.NewRecord(cedar.RecordMap{
		"at":         types.NewDatetime(q.At),
		"grant_from": types.NewDatetime(q.Grant.NotBefore), "grant_to": types.NewDatetime(q.Grant.NotAfter),
		"grant_views":    types.NewSet(granted...),
		"authority_from": types.NewDatetime(q.Authority.NotBefore), "authority_to": types.NewDatetime(q.Authority.NotAfter),
		"authority_views": types.NewSet(authorised...), "authority_purposes": types.NewSet(texts(q.Authority.Purposes)...),
	})
}

// viewKey names a valid view as no other and no field is named.
func viewKey(v exchange.View) string {
	return string(v.Field) + " " + v.Mode.String() + " " + v.Predicate
}

// opened returns what permitted views come to: the keys of the views as such, and the fields whose
// value is permitted, which covers every other mode of them.
func opened(views []exchange.View, to []types.Value) []types.Value {
	for _, v := range views {
		if !v.Valid() {
			continue
		}
		to = append(to, types.String(viewKey(v)))
		if v.Mode == exchange.Value {
			to = append(to, types.String(v.Field))
		}
	}
	return to
}

func texts[T ~string](list []T) []types.Value {
	out := make([]types.Value, len(list))
	for i, s := range list {
		out[i] = types.String(s)
	}
	return out
}
