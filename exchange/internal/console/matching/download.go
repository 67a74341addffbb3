package matching

import (
	"cmp"
	"fmt"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/matches"
)

// report shows a page of a report, or else downloads all of it. Both are the same recorded read.
func (r clerk) report(m ownMatch) error {
	report := matches.Report(r.PathValue("report"))
	if r.Optional("match.download."+string(report)) == "" {
		return web.NotFound()
	}
	if report == matches.Confirmed && !m.IsOperator { // the holder's rule opens the values to the operator's role
		return &exchange.Error{Kind: exchange.Denied}
	}
	r.SetTarget(m.ID + " " + string(report))
	r.AllowSlow()
	if r.URL.Query().Has("page") {
		return r.showReport(m, report)
	}
	return r.download(m, report)
}

// download streams a report as a workbook in the clerk's language.
func (r clerk) download(m ownMatch, report matches.Report) error {
	h := r.Response.Header()
	h.Set("Content-Type", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet")
	h.Set("Content-Disposition", fmt.Sprintf(`attachment; filename="match-%.8s-%s.xlsx"`, m.ID, report))
	err := matches.WriteXLSX(r.Response, r.rows(m, report))
	if err != nil {
		h.Del("Content-Disposition") // for the problem page; a workbook that has begun will not open
	}
	return r.explain(err)
}

// rows returns a report with names in the place of codes.
func (r clerk) rows(m ownMatch, report matches.Report) matches.Rows {
	return func(write func([]string) error) error {
		var columns []column
		translate := func(cells []string) error {
			isHeader := columns == nil
			row := make([]string, len(cells))
			for i, cell := range cells {
				if isHeader {
					columns = append(columns, r.column(m, cell))
					row[i] = columns[i].title
				} else {
					row[i] = columns[i].word(cell)
				}
			}
			return write(row)
		}
		if report == matches.NotSent {
			return r.service.NamedBadLines(m.by, m.ID, translate)
		}
		return r.service.Report(r.Context(), m.by, m.ID, report, translate)
	}
}

type column struct {
	title string
	word  func(cell string) string
}

func (r clerk) column(m ownMatch, name string) column {
	c := column{cmp.Or(r.Optional("match.column."+name), name), func(cell string) string { return cell }}
	textIn := func(family string) func(string) string {
		return func(code string) string { return cmp.Or(r.Optional(family+code), code) }
	}
	switch name {
	case "result":
		c.word = textIn("match.")
	case "outcome":
		c.word = textIn("match.outcome.")
	case "cause":
		c.word = func(code string) string { return matches.Cause(code).Text().In(r.Lang) }
	case "reasons":
		c.word = r.denials
	}
	f := cmp.Or(m.Confirmation, &matches.Confirmation{}).Form
	for _, v := range f.Fields {
		if name == viewName(v) {
			c.title = r.viewLabel(r.item(m.Form.Holder, f.Item), v)
			if v.Mode < exchange.Mask {
				c.word = textIn("counter.holds.")
			}
		}
	}
	return c
}

// viewName is the name of a view's column in a report.
func viewName(v exchange.View) string {
	return strings.TrimSpace(fmt.Sprint(v.Field, " ", v.Mode, " ", v.Predicate))
}

func (r clerk) denials(codes string) string {
	texts := strings.Fields(codes)
	for i, code := range texts {
		texts[i] = r.Denial(exchange.Code(code))
	}
	return strings.Join(texts, " ")
}
