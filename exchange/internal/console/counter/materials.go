package counter

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	casecounter "xinqiao/exchange/internal/casework/counter"
	"xinqiao/exchange/internal/console/web"
)

// A materialCell is one released value.
type materialCell struct {
	Label, Text, File string
	Unmet             bool
}

// isUnmet reports whether a value says that a condition fails. An age is no condition: a case may include children.
func isUnmet(d exchange.Disclosed) bool {
	return d.View.Mode == exchange.Predicate && !d.Holds && !strings.HasPrefix(d.View.Predicate, "age>") &&
		!strings.HasPrefix(d.View.Predicate, "age<")
}

// hasUnmet reports whether a condition on the whole material fails.
func hasUnmet(m casecounter.MaterialView) bool {
	return m.Answer != nil && slices.ContainsFunc(m.Answer.Fields, isUnmet)
}

// cells words a material's values. The first list is about the whole material, and each other one is a row.
func cells(r *web.Request, m casecounter.MaterialView) (rows [][]materialCell) {
	for i, row := range append([]exchange.Row{{Fields: m.Answer.Fields}}, m.Answer.Rows...) {
		var cells []materialCell
		for _, d := range row.Fields {
			cell, field := materialCell{Label: m.Labels[d.View], Text: d.Value}, d.View.Field
			if i > 0 {
				field = exchange.InRow(field, i)
			}
			switch part, isFile := exchange.ParsePart(d.Value); {
			case isFile:
				cell.Text = r.T("counter.download", part.Size>>10+1)
				cell.File = fmt.Sprint(counterPath, "/files/", m.Answer.ID, "/", field)
			case i == 0 && isUnmet(d):
				cell.Text = r.T("counter.unmet")
				cell.Unmet = true
			case d.View.Mode < exchange.Mask:
				cell.Text = r.T(fmt.Sprint("counter.holds.", d.Holds))
			case m.Status == cases.Reused && d.View.Field == exchange.DepositProvenance:
				cell.Text = r.T("counter.provenance." + d.Value)
			}
			cells = append(cells, cell)
		}
		rows = append(rows, cells)
	}
	return rows
}

// remedy says why a material is missing and what to do. It replaces the texts that address an integrator.
func remedy(r *web.Request, n cases.Need) string {
	if text := r.Optional("counter.remedy." + n.Cause); text != "" {
		return text
	}
	switch {
	case n.Cause == string(exchange.DenyRelationship): // no administrator can fix it
	case strings.HasPrefix(n.Cause, "XQ-DENY-"):
		return r.T("counter.denied", r.Denial(exchange.Code(n.Cause)))
	case strings.HasPrefix(n.Cause, "XQ-"):
		return r.T("counter.failed", n.Cause)
	}
	return n.Remedy
}

type paper struct {
	ID, Language, Title string
	Paragraphs          []string
}

// print shows a person's consent sheet or, once it is submitted, their receipt.
func (r counter) print() error {
	v, err := r.openCase()
	if err != nil {
		return err
	}
	paragraphs, language, err := r.desk.Sheet(r.Context(), r.desk.Caller, v.ID, r.PathValue("party"))
	if err != nil {
		return err
	}
	i := slices.IndexFunc(v.Parties, func(p cases.Party) bool { return p.Party == r.PathValue("party") })
	if receipt := v.Parties[i].Receipt; receipt != "" {
		paragraphs = []string{receipt}
	}
	paragraphs = append(strings.SplitN(paragraphs[0], "\n\n", 2), paragraphs[1:]...)
	return r.Render("counter_print", paper{v.ID, string(language), paragraphs[0], paragraphs[1:]}, nil)
}

func (r counter) download() error {
	id, field := r.PathValue("id"), exchange.Field(r.PathValue("field"))
	if _, _, ok := field.CutRow(); !ok || !exchange.ValidID(id) {
		return web.NotFound()
	}
	if err := r.desk.AdmitDownload(r.Context(), id); err != nil {
		return err
	}
	// After a failure halfway, the length shows that something is missing.
	return r.Counter.WriteCopy(r.Context(), r.desk.Caller.System, id, field, func(size int64) io.Writer {
		r.AllowSlow()
		w := r.Response
		w.Header().Set("Content-Type", "application/zip")
		w.Header().Set("Content-Disposition", `attachment; filename="`+string(field)+`.zip"`)
		w.Header().Set("Content-Length", strconv.FormatInt(size, 10))
		w.WriteHeader(http.StatusOK)
		return w
	})
}
