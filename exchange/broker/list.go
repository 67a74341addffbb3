package broker

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/material"
	"xinqiao/policy"
)

// rowSource is a Source that has items with several rows per subject.
type rowSource interface {
	// FetchRows returns the rows that the permit's parameters select, and the time of the data as datedSource does.
	FetchRows(context.Context, policy.Permit, exchange.CatalogueItem, exchange.Subject) (
		[]material.Row, time.Time, error)
}

// fetchRows fetches the rows of an item that is a list or has parameters. withTime is as in fetchFrom.
func (d *draft) fetchRows(ctx context.Context, s Source, permit policy.Permit, item exchange.CatalogueItem,
	withTime bool) ([]material.Row, error) {
	from, ok := s.(rowSource)
	if !ok {
		return nil, errors.New("the source has no items with several rows")
	}
	rows, at, err := from.FetchRows(ctx, permit, item, d.q.Subject)
	if withTime {
		d.noteDataTime(at)
	}
	return rows, err
}

// soleRow issues the one row that the parameters select of an item that is not a list.
func soleRow(p *party.Party, d *draft, item exchange.CatalogueItem, rows []material.Row) (
	m material.Material, err error) {
	switch {
	case len(rows) == 0:
		return m, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "no row is in the period"}
	case len(rows) > 1:
		return m, &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyIdentity,
			Msg: `several rows are in the period: remove the duplicates, or declare "rows" in the catalogue`}
	case rows[0].Licence != nil:
		return *rows[0].Licence, nil
	}
	cert, key, err := p.Signer("broker.Answer")
	if err != nil {
		return m, err
	}
	return material.Issue(p.Engine, key, rand.Reader, material.Draft{Item: item.Item, Schema: item.Version,
		Subject: d.q.Subject, Issuer: p.Self, Cert: cert, IssuedAt: d.asOf, Fields: rows[0].Fields})
}

// presentList completes the draft of a list from its rows. Totals are answered for a subject without rows, too:
// "no record" would reveal the count.
func presentList(p *party.Party, d *draft, r grounds.Reading, rows []material.Row) error {
	rows, err := validRows(p, d, r, rows)
	if err == nil {
		err = material.Order(r.Item, rows)
	}
	if err != nil {
		return err
	}
	if _, totals := material.SplitViews(d.q.Views); len(rows)+len(totals) == 0 {
		d.outcome = exchange.NoRecord
		return nil
	}
	cert, key, err := p.Signer("broker.Answer")
	if err != nil {
		return err
	}
	list, err := material.IssueList(p.Engine, key, rand.Reader, material.ListDraft{Item: r.Item, Subject: d.q.Subject,
		Cert: cert, At: d.asOf, Params: d.q.Params, Views: d.q.Views, Rows: rows,
		Expect: func(row material.Row) (map[exchange.Field]string, error) {
			return expectations(d.q.Expect, r.Fields, row.Value)
		}})
	if err == nil {
		d.list, d.outcome = &list, exchange.Allowed
	}
	return err
}

// validRows leaves out the licences that are not valid now, and notes the others in the draft.
func validRows(p *party.Party, d *draft, r grounds.Reading, rows []material.Row) (valid []material.Row, err error) {
	for _, row := range rows {
		if row.Licence != nil {
			head, err := row.Licence.Head()
			if err != nil {
				return nil, err
			}
			if !head.InForce(d.asOf) || r.Licences.Of(head.ID) != exchange.LicenceValid {
				continue
			}
			if !p.HasCert(head.Cert) || head.Item != d.q.Item || head.Issuer != p.Self ||
				!row.Licence.About(p.Engine, d.q.Subject) {
				return nil, &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyMaterial,
					Msg: "a licence is of another subject or item, or its certificate is withdrawn: issue it again"}
			}
			d.licences = append(d.licences, head.ID)
		}
		valid = append(valid, row)
	}
	return valid, nil
}

// rowFault returns the reason for a denial if err is about the rows of a list.
func rowFault(err error) (exchange.Reason, bool) {
	if cell, ok := errors.AsType[material.CellError](err); ok {
		return exchange.Reason{Code: exchange.DenyBadValue, Detail: string(cell.Field)}, true
	}
	switch {
	case errors.Is(err, material.ErrTooManyRows):
		return exchange.Reason{Code: exchange.DenyRows, Detail: "max"}, true
	case errors.Is(err, material.ErrDuplicateKey):
		return exchange.Reason{Code: exchange.DenyRows, Detail: "key"}, true
	case errors.Is(err, material.ErrTooLarge):
		return exchange.Reason{Code: exchange.DenyRows, Detail: "size"}, true
	}
	return exchange.Reason{}, false
}

// rowRecord is exchange.Row in its stored form.
type rowRecord struct {
	Fields  []exchange.Disclosed `cbor:"1,keyasint"`
	Licence *licence.Ref         `cbor:"2,keyasint,omitempty"`
}

// takeList verifies the list in a response and puts it into the answer.
func (a *answerRecord) takeList(b *Broker, holder grounds.Party, l *material.List, w material.Want,
	params exchange.Params) error {
	cert, err := l.Cert()
	if err != nil {
		return err
	}
	key, err := b.issuerKey(holder, w.Issuer, cert, w.At)
	if err != nil {
		return err
	}
	w.Cert = cert
	verified, err := l.Verify(b.cfg.Engine, key, w, params,
		func(p *material.Presentation, w material.Want) (material.Verified, error) {
			return b.verifyMaterial(holder, p, w)
		})
	if err != nil {
		return fmt.Errorf("list: %w", err)
	}
	a.Fields, a.IssuedAt, a.Listed = verified.Totals, verified.IssuedAt.UnixMilli(), verified.Rows != nil
	for _, row := range verified.Rows {
		a.Rows = append(a.Rows, rowRecord{Fields: row.Fields, Licence: licenceRef(row)})
	}
	return nil
}

func licenceRef(v material.Verified) *licence.Ref {
	if !v.Licence {
		return nil
	}
	return &licence.Ref{Material: v.MaterialID, ValidFrom: party.ToSeconds(v.ValidFrom),
		ValidTo: party.ToSeconds(v.ValidTo)}
}

// licences returns each licence that the answer shows.
func (a *answerRecord) licences() (all []licence.Ref) {
	if a.Licence != nil {
		all = append(all, *a.Licence)
	}
	for _, row := range a.Rows {
		if row.Licence != nil {
			all = append(all, *row.Licence)
		}
	}
	return all
}

// rowOf returns the number of the row with a licence, from 1, or 0 if no row has it.
func (a *answerRecord) rowOf(material [16]byte) int {
	for i, row := range a.Rows {
		if row.Licence != nil && row.Licence.Material == material {
			return i + 1
		}
	}
	return 0
}

// disclosed returns all that the answer shows, in or outside of rows.
func (a *answerRecord) disclosed() []exchange.Disclosed {
	all := append([]exchange.Disclosed(nil), a.Fields...)
	for _, row := range a.Rows {
		all = append(all, row.Fields...)
	}
	return all
}

// publicRows returns the rows, with their licences valid up to a position of the ledger.
func (a *answerRecord) publicRows(position uint64) []exchange.Row {
	if !a.Listed {
		return nil
	}
	rows := make([]exchange.Row, len(a.Rows))
	for i, row := range a.Rows {
		rows[i] = exchange.Row{Fields: row.Fields, Licence: validStanding(row.Licence, position)}
	}
	return rows
}

func validStanding(l *licence.Ref, position uint64) *exchange.LicenceStanding {
	if l == nil {
		return nil
	}
	return &exchange.LicenceStanding{State: exchange.LicenceValid, Position: position,
		ValidFrom: party.FromSeconds(l.ValidFrom), ValidTo: party.FromSeconds(l.ValidTo)}
}
