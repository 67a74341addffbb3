package decision

import (
	"errors"
	"slices"

	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// readCourtOrder completes the facts of an access that rests on a court order.
func (rd *Reader) readCourtOrder(v *ledger.View, q Request, r *Reading) error {
	if r.Record.Order == nil || r.Facts.Baseline == nil {
		return nil
	}
	roster, err := rd.roster(v, q.Requester, r, q.basisOfficers()...)
	if err != nil && !errors.Is(err, errNoRoster) {
		return err
	}
	r.Facts.Authority.NoCourt = !slices.Contains(r.Facts.Baseline.Courts, q.Requester)
	r.Facts.Authority.Unsigned = !r.Record.OrderSigned(rd.engine, rd.origin, roster)
	return nil
}

// basisOfficers returns the tickets of those who are said to have signed a court order or declared an emergency.
func (q *Request) basisOfficers() []authority.Ticket {
	if q.Authority == nil {
		return nil
	}
	record, _ := authority.Decode(q.Authority.Record) // a malformed record is no legal basis
	if record.Incident != nil {
		return []authority.Ticket{record.Incident.Officer, record.Incident.Second}
	}
	if record.Order == nil {
		return nil
	}
	return []authority.Ticket{record.Order.Officers[0].Ticket, record.Order.Officers[1].Ticket}
}
