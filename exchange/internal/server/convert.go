package server

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/lang"
)

func toAnswer(a exchange.Answer) api.Answer {
	out := api.Answer{ID: a.ID, Outcome: a.Outcome.String(), Holder: a.Holder, Item: a.Item, AsOf: utc(a.AsOf), IssuedAt: utc(a.IssuedAt),
		Retain: a.Retain, Receipt: toReceipt(a.Receipt)}
	if a.Outcome != exchange.Allowed {
		return out // whatever else the answer holds, nothing was released
	}
	out.Licence, out.Fields, out.Manifest = a.Licence, toReleased(a.Fields), a.Manifest
	if a.Rows != nil {
		out.Rows = make([]api.ReleasedRow, len(a.Rows))
	}
	for i, row := range a.Rows {
		out.Rows[i] = api.ReleasedRow{Fields: toReleased(row.Fields), Licence: row.Licence}
	}
	return out
}

func toReleased(fields []exchange.Disclosed) (out []api.Released) {
	for _, f := range fields {
		r := api.Released{View: f.View}
		if f.View.Mode == exchange.Value || f.View.Mode == exchange.Mask {
			r.Value = &f.Value
		} else {
			r.Holds = &f.Holds
		}
		out = append(out, r)
	}
	return out
}

// toReceipt returns nil for the zero receipt: index 0 of a receipt that names no
// entry would be a false statement.
func toReceipt(r exchange.Receipt) *api.Receipt {
	if r.Entry == "" {
		return nil
	}
	r.Time = utc(r.Time)
	out := api.Receipt(r)
	return &out
}

func toAuthority(a exchange.AuthorityInfo) api.Authority {
	return api.Authority{ID: a.ID, State: a.State, Basis: a.Basis, Provider: a.Provider, Grantee: a.Grantee, NotBefore: utc(a.NotBefore),
		NotAfter: utc(a.NotAfter), MaxReads: a.MaxReads, Reads: a.Reads, Confirmation: a.Confirmation, Receipt: toReceipt(a.Receipt)}
}

func (s *server) toRow(r exchange.LedgerRow, l lang.Language) api.Row {
	out := api.Row{Index: r.Index, Entry: r.Entry, Kind: r.Kind, Result: r.Result, Time: utc(r.Time), Author: r.Author, Holder: r.Holder,
		Requester: r.Requester, Class: r.Class, Emergency: r.Emergency, LeafHash: r.Leaf, Cosigned: r.Cosigned, Open: r.Open, Disposed: r.Disposed, Viewing: r.Viewing}
	if r.Outcome != exchange.Undecided {
		out.Outcome = r.Outcome.String()
	}
	if r.Erasure != nil {
		gone := *r.Erasure
		gone.Time = utc(gone.Time)
		out.Erasure = &gone
	}
	if !r.Open {
		return out
	}
	out.Item, out.Purpose, out.Case, out.Operator, out.Unit, out.Supervisor, out.Authority, out.Signed, out.Rule = r.Item, r.Purpose, r.Case, r.Operator, r.Unit, r.Supervisor, r.Authority, r.Signed, r.Rule
	out.Fields = r.Views
	out.Reasons, out.DeferredUntil = s.reasons(r.Reasons, l), r.DeferredUntil
	out.Load = r.Load
	return out
}

// utc leaves the zero time alone, so that omitzero sees it.
func utc(t time.Time) time.Time {
	if t.IsZero() {
		return t
	}
	return t.UTC()
}
