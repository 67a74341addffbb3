package console

import (
	"net/http"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
)

type personView struct {
	Subject    string // masked
	Total      int
	Days       []dayView
	Unsearched exchange.Unsearched
	First      string
	Next       string
	Table      string // address of the same rows as a search
	Reads      string // address of the audited reads about the person
}

type dayView struct {
	Date string
	Rows []rowView
}

// person shows the accesses about one subject in which this department took part.
func (c *console) person(w http.ResponseWriter, r *http.Request) error {
	f := filter{"person": r.URL.Query().Get("person")}
	q, why := c.query(r, f, directory{})
	if why != "" || q.Subject == "" {
		d, err := c.directory(r)
		if err != nil {
			return err
		}
		return c.refuseSearch(w, r, filter{}, d, "", refusal(c.text(r, "person.expired")))
	}
	rows, next, counts, err := c.find(r, q)
	if err != nil {
		return err
	}
	view := personView{Subject: audit.Mask(q.Subject), Total: counts.Rows, Unsearched: counts.Unsearched,
		Table: f.address(), Reads: f.with("kind", "view").address()}
	for _, row := range rows {
		date := row.Time.In(exchange.Zone()).Format(time.DateOnly)
		if len(view.Days) == 0 || view.Days[len(view.Days)-1].Date != date {
			view.Days = append(view.Days, dayView{Date: date})
		}
		day := &view.Days[len(view.Days)-1]
		day.Rows = append(day.Rows, row)
	}
	if next != "" {
		view.Next = f.with("cursor", next).at("/console/person")
	}
	if r.URL.Query().Has("cursor") {
		view.First = f.at("/console/person")
	}
	return c.page(w, r, http.StatusOK, "person", view)
}

// personOfEntry leads to the timeline of an access's subject, who stays masked.
func (c *console) personOfEntry(w http.ResponseWriter, r *http.Request) error {
	index, err := indexOf(r)
	if err != nil {
		return err
	}
	id, err := c.cfg.Audit.Subject(index)
	if err != nil {
		return err
	}
	redirect(w, r, filter{"person": visitOf(r).session.remember(id)}.at("/console/person"))
	return nil
}
