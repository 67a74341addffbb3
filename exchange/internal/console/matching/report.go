package matching

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"

	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/matches"
)

const pageSize = 100

var errPageFull = errors.New("the page is full")

type reportView struct {
	ownMatch
	Report matches.Report
	Header []string
	Rows   [][]string
	Pager  web.Pager
}

// showReport shows one page of a report. It reads no further, because a report can have a million rows.
func (r clerk) showReport(m ownMatch, report matches.Report) error {
	page, _ := strconv.Atoi(r.Query("page"))
	page = min(max(page, 1), math.MaxInt32/pageSize)
	skip := (page - 1) * pageSize
	v := reportView{ownMatch: m, Report: report}
	omitted := -1 // the column of the exchange's ID, which only the workbook has room for
	err := r.rows(m, report)(func(cells []string) error {
		if v.Header == nil {
			omitted = slices.Index(cells, r.T("match.column.exchange"))
		}
		if omitted >= 0 {
			cells = slices.Delete(cells, omitted, omitted+1)
		}
		switch {
		case v.Header == nil:
			v.Header = cells
		case skip > 0:
			skip--
		case len(v.Rows) == pageSize:
			return errPageFull
		default:
			v.Rows = append(v.Rows, cells)
		}
		return nil
	})
	if errors.Is(err, errPageFull) {
		v.Pager.Next = fmt.Sprint(r.URL.Path, "?page=", page+1)
	} else if err != nil {
		return r.explain(err)
	}
	if page > 1 {
		v.Pager.Previous = fmt.Sprint(r.URL.Path, "?page=", page-1)
	}
	return r.Render("match_report", v, nil)
}
