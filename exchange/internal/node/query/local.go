package query

import (
	"context"
	"errors"
	"io"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/core/normalize"
)

// maxEvidence bounds the entries of one evidence file, as the API does.
const maxEvidence = 100

// Local is the ledger as a user of the node's machine reads it. Reads are recorded in that user's name.
type Local struct{ Reader }

// Local returns the reader for the admin socket.
func (l *Ledger) Local() Local { return Local{l.Reader(exchange.ByUser)} }

// Page searches the ledger. Every search is recorded, because no calling system's log has a trace of it.
func (a Local) Page(ctx context.Context, who string, q exchange.LedgerQuery) (page admin.LedgerPage, err error) {
	q.Subject = normalize.SearchID(q.Subject, a.query.host.Config.Population)
	q.Mark = "" // only the node derives it
	if err := a.check(q); err != nil {
		return page, err
	}
	if page.Missing, err = a.Missing(ctx, q); err != nil {
		return page, err
	}
	if page.Rows, page.Next, err = a.Search(ctx, who, q); err != nil {
		return page, err
	}
	if u := a.Unsearched(); q.From.Before(u.Before) {
		page.Unsearched = u
	}
	if q.OfPerson() { // Search has recorded it
		return page, nil
	}
	return page, a.query.RecordView(ctx, admin.Principal{Name: who}, "search", len(page.Rows), q.Looked())
}

// check refuses the mistyped conditions whose empty result would pass for "nobody has read this".
func (a Local) check(q exchange.LedgerQuery) error {
	asCompany := exchange.Subject{Kind: exchange.Organisation, ID: q.Subject}
	switch {
	case q.Subject != "" && !a.query.services.Member.PopulationOf(asCompany).Has(q.Subject):
		return errors.New("the subject is not a valid citizen number or credit code; " +
			"write another document as DOCUMENT:NUMBER or passport:COUNTRY:NUMBER")
	case q.Item != "" && !q.Item.Valid():
		return errors.New("the item does not have the form CLASS/NAME")
	case !q.To.IsZero() && q.To.Before(q.From):
		return errors.New("the end time is before the start time")
	}
	return nil
}

// Locate returns the index of an entry. id is the entry's own, or that of an exchange that this department requested.
func (a Local) Locate(ctx context.Context, id string) (uint64, error) {
	index, ok, err := broker.EntryOfExchange(a.query.broker, id)
	if ok || err != nil {
		return index, err
	}
	index, err = a.query.find(ctx, id)
	if errors.Is(err, errUnknownID) {
		return 0, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "node.ledger",
			Msg:  "this node knows no entry or exchange with this ID",
			Hint: "only the requester's node knows an exchange ID; elsewhere, use receipt.index of the response"}
	}
	return index, err
}

// WriteEvidence writes an evidence file of some entries.
func (a Local) WriteEvidence(ctx context.Context, by admin.Principal, indices []uint64, w io.Writer) (
	none admin.None, _ error) {
	indices = slices.Compact(slices.Sorted(slices.Values(indices)))
	if len(indices) == 0 || len(indices) > maxEvidence {
		return none, exchange.Errorf("an evidence file holds 1 to %d entries, but %d are selected", maxEvidence,
			len(indices))
	}
	file, err := a.Evidence(ctx, by.Name, indices)
	if err != nil {
		return none, err
	}
	_, err = w.Write(file)
	return none, err
}
