package console

import (
	"cmp"
	"net/http"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/detect"
)

type sampleView struct {
	detect.Sample
	Date, Earliest, Latest string
	Size                   int
	Department             exchange.Dept
	Refused                string
	Rows                   rowsView
	Reviewable             []rowView // the rows about which a case can be opened
}

func (c *console) samplePage(w http.ResponseWriter, r *http.Request) error {
	now := c.cfg.Clock()
	view := sampleView{Size: detect.SampleSize, Department: c.cfg.Self, Latest: when(now).Date(),
		Earliest: when(now.Add(-detect.SampleDays * audit.Day)).Date(),
		Date:     cmp.Or(r.URL.Query().Get("day"), when(now.Add(-audit.Day)).Date())}
	day, _ := time.ParseInLocation(time.DateOnly, view.Date, exchange.Zone()) // Sample refuses the zero time
	var err error
	if view.Sample, err = c.cfg.Flags.Sample(r.Context(), day); refusedField(err) == "day" {
		view.Refused = c.text(r, "sample.bad_day", view.Earliest, view.Latest)
		return c.page(w, r, http.StatusBadRequest, "flags_sample", view)
	} else if err != nil {
		return err
	}
	if view.Rows, err = c.rowsAt(r, view.Entries, "sample", view.Date); err != nil {
		return err
	}
	for _, row := range view.Rows.Rows {
		if row.Open && c.cfg.Reviews != nil {
			view.Reviewable = append(view.Reviewable, row)
		}
	}
	return c.page(w, r, http.StatusOK, "flags_sample", view)
}

// sampleTasks offers yesterday's sample to the audit administrator.
func (c *console) sampleTasks(r *http.Request) ([]task, error) {
	if visitOf(r).role != exchange.AuditAdmin {
		return nil, nil
	}
	s, err := c.cfg.Flags.Sample(r.Context(), c.cfg.Clock().Add(-audit.Day))
	if err != nil || len(s.Entries) == 0 {
		return nil, err
	}
	return []task{{Kind: c.text(r, "menu.sample"), Title: c.text(r, "sample.task", len(s.Entries), s.Accesses),
		Address: "/console/sample", Since: s.Day.Add(audit.Day)}}, nil
}
