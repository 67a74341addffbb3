package decision

import (
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// Confirmation returns what the person has told the provider about an authority by the view's
// time: exchange.Confirmed, exchange.Disowned or, when nothing, "".
func Confirmation(v *ledger.View, key string) string {
	c := v.Fact(ledger.FactConfirmation, key)
	switch {
	case c == nil || c.Time.After(v.Now()):
		return ""
	case string(c.Content) == ledger.Given:
		return exchange.Confirmed
	}
	return exchange.Disowned
}

// Emergencies follows the emergencies of a view. which returns the facts of a type.
func Emergencies(v *ledger.View, base *policy.Baseline, which func(ledger.FactType) []*ledger.Fact) ([]authority.Emergency, error) {
	inOrder := func(t ledger.FactType) []*ledger.Fact {
		list := which(t)
		slices.SortFunc(list, func(a, b *ledger.Fact) int { return int(a.Version) - int(b.Version) })
		return list
	}
	var list []authority.Emergency
	for _, f := range inOrder(ledger.FactEmergency) {
		e := authority.Emergency{ID: f.Key, Provider: f.Provider, Grantee: f.Grantee, Tag: f.Commitment, At: f.Time, Ends: millis(f.NotAfter * 1000)}
		if record := v.Fact(ledger.FactAuthority, f.Key); record != nil {
			e.Reads = record.Reads
		}
		list = append(list, e)
	}
	var reviews []authority.Reviewed
	for _, f := range inOrder(ledger.FactReview) {
		if r, err := authority.DecodeReview(f.Content); err == nil { // anybody may have written anything
			reviews = append(reviews, authority.Reviewed{Review: r, By: f.Author, At: f.Time})
		}
	}
	var members []exchange.Dept
	for _, f := range v.All(ledger.FactMember) {
		if f.Active {
			members = append(members, exchange.Dept(f.Key))
		}
	}
	if base == nil {
		base = &policy.Baseline{}
	}
	return authority.FollowEmergencies(list, reviews, members, *base)
}

// readEmergency completes the facts of an access that rests on an emergency. Without the
// fact by which everybody sees that it is one, there is no authority.
func (rd *Reader) readEmergency(v *ledger.View, q Request, r *Reading) error {
	a := &r.Facts.Authority
	if a.Basis != exchange.BasisEmergency {
		return nil
	}
	record, err := authority.Decode(q.Authority.Record)
	if err != nil {
		return err
	}
	list, err := Emergencies(v, r.Facts.Baseline, func(t ledger.FactType) []*ledger.Fact {
		seen := v.Of(t, q.Requester)
		for _, f := range seen {
			r.Emergencies.Take(f)
		}
		return seen
	})
	if err != nil {
		return err
	}
	r.beside(third(v, q))
	i := slices.IndexFunc(list, func(e authority.Emergency) bool {
		return e.ID == q.Authority.Key && e.Provider == q.Holder && e.Grantee == q.Requester && e.Tag == record.Tag(rd.engine)
	})
	if i < 0 {
		*a = policy.Authority{}
		return nil
	}
	if list[i].Ends.Before(a.NotAfter) {
		a.NotAfter = list[i].Ends
	}
	r.Facts.EmergencyRight = len(authority.Suspended(list, q.Requester, v.Now())) == 0
	roster, _ := rd.roster(v, q.Requester, r, record.Incident.Officer, record.Incident.Second)
	a.Witnessed = record.Incident.Declared(rd.engine, roster)
	return nil
}

// third returns the membership of a department that is no party of the request, or nil: where
// there is one, a provider's review of an emergency does not count.
func third(v *ledger.View, q Request) (first *ledger.Fact) {
	for _, f := range v.All(ledger.FactMember) {
		party := f.Key == string(q.Holder) || f.Key == string(q.Requester)
		if f.Active && !party && (first == nil || f.Version < first.Version) {
			first = f
		}
	}
	return first
}
