package grounds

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
	roster, err := rd.roster(v, q.Requester, r, q.orderOfficers()...)
	if err != nil && !errors.Is(err, errNoRoster) {
		return err
	}
	r.Facts.Authority.NoCourt = !slices.Contains(r.Facts.Baseline.Courts, q.Requester)
	r.Facts.Authority.Unsigned = !r.Record.OrderSigned(rd.engine, rd.origin, roster)
	return nil
}

// orderOfficers returns the tickets of those who are said to have signed the request's court order, if it has one.
func (q *Request) orderOfficers() []authority.Ticket {
	if q.Authority == nil {
		return nil
	}
	record, _ := authority.Decode(q.Authority.Record) // a malformed record is no legal basis
	if record.Order == nil {
		return nil
	}
	return []authority.Ticket{record.Order.Officers[0].Ticket, record.Order.Officers[1].Ticket}
}
