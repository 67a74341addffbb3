package search

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/review"
)

// Limits of one export, in entries.
const (
	maxCSV      = 100_000
	maxEvidence = 1_000
)

func download(w http.ResponseWriter, name, media string, content []byte) {
	h := w.Header()
	h.Set("Content-Type", media)
	h.Set("Content-Disposition", fmt.Sprintf("attachment; filename=%q", name))
	h.Set("Content-Length", strconv.Itoa(len(content)))
	_, _ = w.Write(content) // fails only if the browser has gone
}

func fileName(r *web.Request, kind, extension string) string {
	return fmt.Sprintf("%s-%s-%s.%s",
		kind, r.Self, r.Clock().In(exchange.Zone()).Format("20060102-150405"), extension)
}

// evidence exports one entry. The officer has to give a reason if the entry has a subject.
func (c *pages) evidence(r *web.Request) error {
	index, err := indexOf(r)
	if err != nil {
		return err
	}
	row, err := c.Ledger.Row(r.Context(), r.Officer, index)
	if err != nil {
		return err
	}
	rows := []exchange.LedgerRow{row}
	described, err := c.Describe(r, rows)
	if err != nil {
		return err
	}
	var reason string
	if r.Posted() || c.Audit != nil && described[0].Subject != "" {
		if reason, err = revealReason(r, "evidence-reason"); err != nil {
			return err
		}
	}
	return c.sendEvidence(r, fmt.Sprintf("evidence-%d.zip", index), rows, reason)
}

// sendEvidence exports ascending rows. The file has their subjects in full, so it counts as revealing them.
func (c *pages) sendEvidence(r *web.Request, name string, rows []exchange.LedgerRow,
	reason string) error {
	file, err := c.Ledger.Evidence(r.Context(), r.Officer, view.IndicesOf(rows))
	if err == nil && c.Audit != nil {
		err = c.Audit.RecordReveals(r.Context(), r.Officer, rows, reason)
	}
	if err == nil {
		download(r.Response, name, "application/zip", file)
	}
	return err
}

// wholeSearch reads and counts the request's search. It refuses a partial result, because a CSV file or a review
// would not show that it is one.
func (c *pages) wholeSearch(r *web.Request) (q exchange.LedgerQuery, counts exchange.LedgerCounts, err error) {
	if _, q, _, err = c.readSearch(r); err != nil {
		return q, counts, err
	}
	counts, err = c.Ledger.Count(r.Context(), q)
	if awaited := counts.Missing.Awaited; len(awaited) > 0 {
		err = webui.Refuse(exchange.Unavailable, "", "export.awaited", r.Names(awaited))
	}
	return q, counts, err
}

// exported returns all rows of the request's search, or refuses if there are more than limit.
func (c *pages) exported(r *web.Request, limit int) ([]exchange.LedgerRow, error) {
	q, counts, err := c.wholeSearch(r)
	if err != nil {
		return nil, err
	}
	if counts.Rows > limit {
		return nil, web.Invalid("", "export.large", counts.Rows, limit)
	}
	rows, err := c.Audit.Export(r.Context(), r.Officer, q, limit)
	if err == nil && len(rows) == 0 {
		return nil, web.Invalid("", "ledger.nomatch")
	}
	return rows, err
}

func (c *pages) exportEvidence(r *web.Request) error {
	reason, err := revealReason(r, "evidence-reason")
	if err != nil {
		return err
	}
	rows, err := c.exported(r, maxEvidence)
	if err != nil {
		return err
	}
	slices.Reverse(rows)
	return c.sendEvidence(r, fileName(r, "evidence", "zip"), rows, reason)
}

func (c *pages) exportCSV(r *web.Request) error {
	rows, err := c.exported(r, maxCSV)
	if err != nil {
		return err
	}
	views, err := c.Describe(r, rows)
	if err != nil {
		return err
	}
	var file bytes.Buffer
	if err := writeCSV(&file, r, views); err != nil {
		return err
	}
	download(r.Response, fileName(r, "ledger", "csv"), "text/csv; charset=utf-8", file.Bytes())
	return nil
}

// reviewSearch opens a review of all rows of the search in the request's address.
func (c *pages) reviewSearch(r *web.Request) error {
	q, _, err := c.wholeSearch(r)
	if err != nil {
		return err
	}
	var indices []uint64
	q.Page.Limit = view.MaxListed
	for more := true; more && len(indices) <= review.MaxEntries; more = q.Page.Cursor != "" {
		var rows []exchange.LedgerRow
		if rows, q.Page.Cursor, err = c.Ledger.Search(r.Context(), r.Officer, q); err != nil {
			return err
		}
		indices = append(indices, view.IndicesOf(rows)...)
	}
	id, err := c.Decisions.OpenEntries(r.Context(), review.Officer{ID: r.Officer, Role: r.Role}, indices)
	if refusal, ok := errors.AsType[review.Refusal](err); ok {
		return web.Invalid("", refusal.Key()) // it is the search that has to change
	}
	return r.Done("/console/reviews/"+id, err)
}
