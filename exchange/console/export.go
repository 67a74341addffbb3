package console

import (
	"bytes"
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
	return fmt.Sprintf("%s-%s-%s.%s", kind, c.cfg.Self, c.cfg.Clock().In(exchange.Zone()).Format("20060102-150405"), extension)
}

// evidence exports one entry.
func (c *console) evidence(w http.ResponseWriter, r *http.Request) error {
	index, err := indexOf(r)
	if err != nil {
		return err
	}
	file, err := c.cfg.Ledger.Evidence(r.Context(), visitOf(r).officer, []uint64{index})
	if err == nil {
		download(w, fmt.Sprintf("evidence-%d.zip", index), "application/zip", file)
	}
	return err
}

// exported returns all rows of the request's search, or refuses if there are more than limit. If it returns neither
// rows nor an error, it has responded.
func (c *console) exported(w http.ResponseWriter, r *http.Request, limit int) ([]exchange.LedgerRow, error) {
	f, q, d, ok, err := c.readSearch(w, r)
	if !ok {
		return nil, err
	}
	counts, err := c.cfg.Ledger.Count(r.Context(), q)
	if err != nil {
		return nil, err
	}
	if counts.Rows > limit {
		return nil, c.refuseSearch(w, r, f, d, "", refusal(c.text(r, "export.large", counts.Rows, limit)))
	}
	rows, err := c.cfg.Audit.Export(r.Context(), visitOf(r).officer, q, limit)
	if err == nil && len(rows) == 0 {
		return nil, c.refuseSearch(w, r, f, d, "", refusal(c.text(r, "ledger.nomatch")))
	}
	return rows, err
}

func (c *console) exportEvidence(w http.ResponseWriter, r *http.Request) error {
	rows, err := c.exported(w, r, maxEvidence)
	if len(rows) == 0 {
		return err
	}
	var indices []uint64
	for _, row := range slices.Backward(rows) {
		indices = append(indices, row.Index)
	}
	file, err := c.cfg.Ledger.Evidence(r.Context(), visitOf(r).officer, indices)
	if err == nil {
		download(w, c.fileName("evidence", "zip"), "application/zip", file)
	}
	return err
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
