package oversight

import (
	"cmp"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/detect"
)

type sampleView struct {
	detect.Sample
	Date, Earliest, Latest string
	Size                   int
	Department             exchange.Dept
	Rows                   view.Rows
	Reviewable             []view.Row // the rows about which a case can be opened
}

func (c *pages) samplePage(r *web.Request) error {
	now := r.Clock()
	v := sampleView{Size: detect.SampleSize, Department: r.Self, Latest: web.When(now).Date(),
		Earliest: web.When(now.Add(-detect.SampleDays * audit.Day)).Date(),
		Date:     cmp.Or(r.Query("day"), web.When(now.Add(-audit.Day)).Date())}
	day, _ := time.ParseInLocation(time.DateOnly, v.Date, exchange.Zone()) // Sample refuses the zero time
	var err error
	if v.Sample, err = c.Flags.Sample(r.Context(), day); exchange.Is(err, exchange.Invalid) {
		return r.Render("flags_sample", v, web.Invalid("day", "sample.bad_day", v.Earliest, v.Latest))
	} else if err != nil {
		return err
	}
	if v.Rows, err = c.RowsAt(r, v.Entries, "sample", v.Date); err != nil {
		return err
	}
	for _, row := range v.Rows.Rows {
		if row.Open && c.Reviews != nil {
			v.Reviewable = append(v.Reviewable, row)
		}
	}
	return r.Render("flags_sample", v, nil)
}

// sampleTasks offers yesterday's sample to the audit administrator.
func (c *pages) sampleTasks(r *web.Request) ([]web.Task, error) {
	s, err := c.Flags.Sample(r.Context(), r.Clock().Add(-audit.Day))
	if err != nil || len(s.Entries) == 0 {
		return nil, err
	}
	return []web.Task{{Kind: r.T("menu.sample"), Title: r.T("sample.task", len(s.Entries), s.Accesses),
		Address: "/console/sample", Since: s.Day.Add(audit.Day)}}, nil
}
