package search

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
)

type personView struct {
	Subject    string // masked
	Total      int
	Days       []dayView
	Unsearched exchange.Unsearched
	Missing    exchange.Missing
	First      string
	Next       string
	Table      string // address of the same rows as a search
	Reads      string // address of the audited reads about the person
}

type dayView struct {
	Date string
	Rows []view.Row
}

// person shows the accesses about one subject in which this department took part.
func (c *pages) person(r *web.Request) error {
	f := view.Filter{"person": r.Query("person")}
	q, why := view.Query(r, f, view.Directory{})
	if why != nil || q.Subject == "" {
		d, err := c.Directory(r)
		if err != nil {
			return err
		}
		return refuseSearch(r, view.Filter{}, d, "", web.Invalid("", "person.expired"))
	}
	rows, next, counts, err := c.find(r, q)
	if err != nil {
		return err
	}
	v := personView{Subject: audit.Mask(q.Subject), Total: counts.Rows, Unsearched: counts.Unsearched,
		Missing: counts.Missing, Table: f.Address(), Reads: f.With("kind", "view").Address()}
	for _, row := range rows {
		date := row.Time.In(exchange.Zone()).Format(time.DateOnly)
		if len(v.Days) == 0 || v.Days[len(v.Days)-1].Date != date {
			v.Days = append(v.Days, dayView{Date: date})
		}
		day := &v.Days[len(v.Days)-1]
		day.Rows = append(day.Rows, row)
	}
	if next != "" {
		v.Next = f.With("cursor", next).At("/console/person")
	}
	if r.URL.Query().Has("cursor") {
		v.First = f.At("/console/person")
	}
	return r.Render("person", v, nil)
}

// personOfEntry leads to the timeline of an access's subject, who stays masked.
func (c *pages) personOfEntry(r *web.Request) error {
	index, err := indexOf(r)
	if err != nil {
		return err
	}
	id, err := c.Audit.Subject(index)
	if err != nil {
		return err
	}
	r.Form.Uses("timeline")
	return r.Redirect(view.Filter{"person": r.Session.Remember(id)}.At("/console/person"))
}
