package console

import (
	"bytes"
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"xinqiao/exchange"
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

func (c *console) fileName(kind, extension string) string {
	return fmt.Sprintf("%s-%s-%s.%s",
		kind, c.cfg.Self, c.cfg.Clock().In(exchange.Zone()).Format("20060102-150405"), extension)
}

// noReason is recorded for the evidence of a GET request, which released programs send without a reason.
const noReason = "-"

// evidence exports one entry.
func (c *console) evidence(w http.ResponseWriter, r *http.Request) error {
	index, err := indexOf(r)
	if err = cmp.Or(err, form(w, r)); err != nil {
		return err
	}
	reason, why := noReason, refusal("")
	if r.Method == http.MethodPost {
		if reason, why = c.revealReason(r); why != "" {
			return c.refuseReveal(w, r, why)
		}
	}
	row, err := c.cfg.Ledger.Row(r.Context(), visitOf(r).officer, index)
	if err != nil {
		return err
	}
	return c.sendEvidence(w, r, fmt.Sprintf("evidence-%d.zip", index), []exchange.LedgerRow{row}, reason)
}

// sendEvidence exports ascending rows. The file has their subjects in full, so it counts as revealing them.
func (c *console) sendEvidence(w http.ResponseWriter, r *http.Request, name string, rows []exchange.LedgerRow,
	reason string) error {
	file, err := c.cfg.Ledger.Evidence(r.Context(), visitOf(r).officer, indicesOf(rows))
	if err == nil && c.cfg.Audit != nil {
		err = c.cfg.Audit.RecordReveals(r.Context(), visitOf(r).officer, rows, reason)
	}
	if err == nil {
		download(w, name, "application/zip", file)
	}
	return err
}

// exported returns all rows of the request's search, or refuses if there are more than limit. If it returns neither
// rows nor an error, it has responded.
func (c *console) exported(w http.ResponseWriter, r *http.Request, limit int) ([]exchange.LedgerRow, error) {
	_, q, _, ok, err := c.readSearch(w, r)
	if !ok {
		return nil, err
	}
	counts, err := c.cfg.Ledger.Count(r.Context(), q)
	if err != nil {
		return nil, err
	}
	if counts.Rows > limit {
		return nil, c.showSearch(w, r, refusal(c.text(r, "export.large", counts.Rows, limit)))
	}
	rows, err := c.cfg.Audit.Export(r.Context(), visitOf(r).officer, q, limit)
	if err == nil && len(rows) == 0 {
		return nil, c.showSearch(w, r, refusal(c.text(r, "ledger.nomatch")))
	}
	return rows, err
}

func (c *console) exportEvidence(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	reason, why := c.revealReason(r)
	if why != "" {
		return c.showSearch(w, r, why)
	}
	rows, err := c.exported(w, r, maxEvidence)
	if len(rows) == 0 {
		return err
	}
	slices.Reverse(rows)
	return c.sendEvidence(w, r, c.fileName("evidence", "zip"), rows, reason)
}

func (c *console) exportCSV(w http.ResponseWriter, r *http.Request) error {
	rows, err := c.exported(w, r, maxCSV)
	if len(rows) == 0 {
		return err
	}
	views, err := c.describe(r, rows)
	if err != nil {
		return err
	}
	var file bytes.Buffer
	if err := writeCSV(&file, c.frame(r), views); err != nil {
		return err
	}
	download(w, c.fileName("ledger", "csv"), "text/csv; charset=utf-8", file.Bytes())
	return nil
}
