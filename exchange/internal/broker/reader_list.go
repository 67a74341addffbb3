package broker

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/policy"
)

// rowSource is a Source that has items with several rows per subject.
type rowSource interface {
	// FetchRows returns the rows that the permit's parameters select, and the time of the data as datedSource does.
	FetchRows(context.Context, policy.Permit, exchange.CatalogueItem, exchange.Subject) (
		[]material.Row, time.Time, error)
}

// listReader reads an item that has several rows per subject, such as monthly contributions.
type listReader struct{ *sourceQuery }

func (r listReader) read(ctx context.Context) (result, error) { return r.readRows(ctx, r.present) }

// readRows fetches the subject's rows and passes them to present, whose errors count as the source's.
func (q *sourceQuery) readRows(ctx context.Context, present func([]material.Row) (result, error)) (result, error) {
	source, ok := q.cfg.Source.(rowSource)
	if !ok {
		return q.resultOfError(ctx, errors.New("the source has no items with several rows"))
	}
	rows, at, err := source.FetchRows(ctx, q.permit, q.item, q.req.Subject)
	q.noteDataTime(at)
	if len(rows) == 0 || q.item.Item.Class() != exchange.DepositClass { // a list of deposits only says which are kept
		if err := q.checkComplete(); err != nil {
			return result{}, err
		}
	}
	var r result
	if err == nil {
		r, err = present(rows)
	}
	if err != nil {
		return q.resultOfError(ctx, err)
	}
	return r, nil
}

// present signs the permitted views of the rows. Totals are answered for a subject without rows too, because
// "no record" would reveal the count.
func (r listReader) present(rows []material.Row) (result, error) {
	d := r.decision
	rows, licences, err := r.validRows(rows)
	if err == nil {
		err = material.Order(r.item, rows)
	}
	if err != nil {
		return result{}, err
	}
	for _, row := range rows {
		r.noteBirthDate(row)
	}
	if _, totals := material.SplitViews(r.req.Views); len(rows)+len(totals) == 0 {
		return d.noRecord(), nil
	}
	cert, key, err := r.member.Signer(opAnswer)
	if err != nil {
		return result{}, err
	}
	list, err := material.IssueList(r.member.Engine, key, rand.Reader, material.ListDraft{Item: r.item,
		Subject: r.req.Subject, Cert: cert, At: d.at, Params: r.req.Params, Views: r.req.Views, Rows: rows,
		Expect: func(row material.Row) (map[exchange.Field]string, error) {
			return expectations(r.req.Expect, d.inputs.Fields, row.Value)
		}})
	if err != nil {
		return result{}, err
	}
	if len(licences) > 0 {
		r.licences.NoteRequest(r.req.Item, r.req.Subject)
	}
	return d.allowed(content{list: &list, licences: licences, files: attachments(r.item, list.Values)}), nil
}

// validRows omits the licences that are not valid now, and returns the IDs of the others.
func (r listReader) validRows(rows []material.Row) (valid []material.Row, licences [][16]byte, _ error) {
	for _, row := range rows {
		if row.Licence != nil {
			head, err := row.Licence.Head()
			if err != nil {
				return nil, nil, err
			}
			status := r.decision.inputs.Licences.Of(head.ID)
			if status == exchange.LicenceSuspended {
				r.suspended = append(r.suspended, head.ID)
			}
			if !head.InForce(r.decision.at) || status != exchange.LicenceValid {
				continue
			}
			if !r.member.HasCert(head.Cert) || !r.isRequested(row.Licence, head) {
				return nil, nil, &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyMaterial,
					Msg: "a licence is of another subject or item, or its certificate is withdrawn: issue it again"}
			}
			licences = append(licences, head.ID)
		}
		valid = append(valid, row)
	}
	return valid, licences, nil
}
