package console

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework"
)

// A materialCell is one released value.
type materialCell struct{ Label, Text, File string }

// Cells words a material's values. The first list is about the whole material, and each other one is a row.
func (f frame) Cells(m casework.MaterialView) (rows [][]materialCell) {
	for i, row := range append([]exchange.Row{{Fields: m.Answer.Fields}}, m.Answer.Rows...) {
		var cells []materialCell
		for _, d := range row.Fields {
			cell, field := materialCell{Label: m.Labels[d.View], Text: d.Value}, d.View.Field
			if i > 0 {
				field = exchange.InRow(field, i)
			}
			switch part, isFile := exchange.ParsePart(d.Value); {
			case isFile:
				cell.Text = f.T("counter.download", part.Size>>10+1)
				cell.File = fmt.Sprint(counterPath, "/files/", m.Answer.ID, "/", field)
			case d.View.Mode < exchange.Mask:
				cell.Text = f.T(fmt.Sprint("counter.holds.", d.Holds))
			case m.Status == cases.Reused && d.View.Field == exchange.DepositProvenance:
				cell.Text = f.T("counter.provenance." + d.Value)
			}
			cells = append(cells, cell)
		}
		rows = append(rows, cells)
	}
	return rows
}

// Remedy says why a material is missing and what to do. It replaces the texts that address an integrator.
func (f frame) Remedy(n cases.Need) string {
	if text, ok := f.console.words["counter.remedy."+n.Cause]; ok {
		return text.In(f.Lang)
	}
	switch {
	case strings.HasPrefix(n.Cause, "XQ-DENY-"):
		why, _, _ := f.console.cfg.Explain(exchange.Code(n.Cause), string(f.Lang))
		return f.T("counter.denied", why)
	case strings.HasPrefix(n.Cause, "XQ-"):
		return f.T("counter.failed", n.Cause)
	}
	return n.Remedy
}

// print shows a person's consent sheet or, once it is submitted, their receipt.
func (c counter) print() error {
	v, err := c.openCase()
	if err != nil {
		return err
	}
	paragraphs, language, err := c.desk.Sheet(c.r.Context(), c.desk.Caller, v.ID, c.r.PathValue("party"))
	if err != nil {
		return err
	}
	i := slices.IndexFunc(v.Parties, func(p cases.Party) bool { return p.Party == c.r.PathValue("party") })
	if receipt := v.Parties[i].Receipt; receipt != "" {
		paragraphs = []string{receipt}
	}
	paragraphs = append(strings.SplitN(paragraphs[0], "\n\n", 2), paragraphs[1:]...)
	return c.page(c.w, c.r, http.StatusOK, "counter_print",
		map[string]any{"ID": v.ID, "Language": language, "Title": paragraphs[0], "Paragraphs": paragraphs[1:]})
}

func (c counter) download() error {
	id, field := c.r.PathValue("id"), exchange.Field(c.r.PathValue("field"))
	if _, _, ok := field.CutRow(); !ok || !exchange.ValidID(id) {
		return c.nowhere(c.w, c.r)
	}
	if err := c.desk.AdmitDownload(c.r.Context(), id); err != nil {
		return err
	}
	err := c.cfg.Counter.WriteCopy(c.r.Context(), c.desk.Caller.System, id, field, func(size int64) io.Writer {
		_ = http.NewResponseController(c.w).SetWriteDeadline(time.Now().Add(uploadTimeout)) // or the server's applies
		c.w.Header().Set("Content-Type", "application/zip")
		c.w.Header().Set("Content-Disposition", `attachment; filename="`+string(field)+`.zip"`)
		c.w.Header().Set("Content-Length", strconv.FormatInt(size, 10))
		c.w.WriteHeader(http.StatusOK)
		return c.w
	})
	if v := visitOf(c.r); v.status != 0 { // too late for a page: the length shows that something is missing
		v.err, err = err, nil
	}
	return err
}
