package console

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
)

const (
	pageSize  = 50
	maxCursor = 256
)

func (c *console) ledgerArea() area {
	return area{
		menu: []menuItem{{"menu.ledger", "/console/ledger", roleAudit}},
		routes: []route{
			{"GET /console/ledger", roleAudit, c.search},
			{"POST /console/ledger", roleAudit, c.submitSearch},
			{"GET /console/person", roleAudit, c.person},
			{"GET /console/entries/{index}", roleAudit, c.entry},
			{"GET /console/entries/{index}/evidence", roleAudit, c.evidence},
		},
	}
}

// auditArea has the pages that need Config.Audit.
func (c *console) auditArea() area {
	if c.cfg.Audit == nil {
		return area{}
	}
	return area{
		menu: []menuItem{{"menu.operators", "/console/operators", roleAudit}, {"menu.report",
			"/console/report", roleAudit}},
		routes: []route{
			{"GET /console/ledger/csv", roleAudit, c.exportCSV},
			{"POST /console/ledger/evidence", roleAudit, c.exportEvidence},
			{"POST /console/entries/{index}/evidence", roleAudit, c.evidence},
			{"POST /console/entries/{index}/reveal", roleAudit, c.reveal},
			{"POST /console/entries/{index}/person", roleAudit, c.personOfEntry},
			{"GET /console/operators", roleAudit, c.operators},
			{"GET /console/report", roleAudit, c.report},
		},
	}
}

type searchView struct {
	Filter   filter
	ItemName string // what the item field shows: a name, unless it would mean other items too
	Text     string // of the search box, if it was refused
	Refused  refusal
	Choices  map[string][]option // by parameter
	Chips    []link              // each leads to the search without one parameter

	Table         rowsView
	Chart         *chartView
	Facets        []figureGroup
	Unsearched    exchange.Unsearched
	First         string // address of the first page, on a later page
	Next          string
	CSV           string
	Evidence      string
	Review        string
	Reason        string // for an export, as it was typed
	ExportRefused refusal
}

type link struct{ Text, Address string }

// Lists, Fields and Hidden name the parameters that the form has as lists, as text fields, and without showing them.
func (searchView) Lists() []string {
	return []string{"department", "outcome", "purpose", "kind", "scope"}
}
func (searchView) Fields() []string {
	return []string{"operator", "case", "unit", "authority", "reason"}
}
func (searchView) Hidden() []string { return []string{"person", "requester", "holder", "about"} }

// Input returns the type of the field for a time, which shows the clock only if the filter has one.
func (v searchView) Input(name string) string {
	if len(v.Filter[name]) > len(time.DateOnly) {
		return "datetime-local"
	}
	return "date"
}

func (c *console) newSearchView(r *http.Request, f filter, d directory) searchView {
	view := searchView{Filter: f, Choices: c.choices(r, f, d), ItemName: f["item"]}
	if name := d.names(c.frame(r), "item", f["item"]); f["item"] != "" && len(meanings(d.items, name)) == 1 {
		view.ItemName = name
	}
	visitOf(r).form = url.Values{}
	for _, name := range filterNames() {
		if f[name] == "" {
			continue
		}
		visitOf(r).form.Set(name, f[name])
		value := d.names(c.frame(r), name, f[name])
		switch name {
		case "outcome", "kind", "scope":
			value = c.text(r, name+"."+value)
		case "from", "to":
			value = strings.Replace(value, "T", " ", 1)
		case "person":
			value = audit.Mask(visitOf(r).session.recall(value))
		}
		view.Chips = append(view.Chips,
			link{c.text(r, "filter.chip", c.label(r, name), value), f.with(name, "").address()})
	}
	return view
}

// choices lists the values of each parameter that has a list. The empty code is the default.
func (c *console) choices(r *http.Request, f filter, d directory) map[string][]option {
	anyValue := option{"", c.text(r, "filter.any")}
	all := map[string][]option{"department": {anyValue}, "purpose": {anyValue}, "outcome": {anyValue},
		"kind":  {{"", c.text(r, "kind.access")}, {allKinds, c.text(r, "kind.all")}},
		"scope": {{"", c.text(r, "scope.own")}, {allScopes, c.text(r, "scope.all")}}}
	all["outcome"] = append(all["outcome"], c.frame(r).Options("outcome", outcomes()...)...)
	all["kind"] = append(all["kind"], c.frame(r).Options("kind", kinds()[1:]...)...)
	for _, name := range []string{"department", "item", "purpose"} {
		for _, t := range d.of(name) {
			all[name] = append(all[name], option{t.Code, termName(t, visitOf(r).lang)})
		}
		if code := f[name]; code != "" && !slices.ContainsFunc(all[name],
			func(c option) bool { return c.Value == code }) {
			all[name] = append(all[name], option{code, code}) // several, or no longer listed
		}
	}
	return all
}

func (c *console) label(r *http.Request, parameter string) string {
	if parameter == "person" {
		return c.text(r, "col.subject") // "filter.person" names the pseudonym in an audited read
	}
	return c.text(r, "filter."+parameter)
}

// refuseSearch shows the form again, with what is wrong with it.
func (c *console) refuseSearch(w http.ResponseWriter, r *http.Request, f filter, d directory, text string,
	why refusal) error {
	view := c.newSearchView(r, f, d)
	view.Text, view.Refused = text, why
	return c.page(w, r, http.StatusBadRequest, "ledger", view)
}

func (c *console) search(w http.ResponseWriter, r *http.Request) error {
	if token := r.URL.Query().Get("typed"); token != "" {
		typed, _ := url.ParseQuery(visitOf(r).session.recall(token)) // empty once it is forgotten
		return c.followSearch(w, r, typed)
	}
	return c.showSearch(w, r, "")
}

// showSearch shows the result of the search in the request's address, and why its export was refused, if it was.
func (c *console) showSearch(w http.ResponseWriter, r *http.Request, why refusal) error {
	f, q, d, ok, err := c.readSearch(w, r)
	if !ok {
		return err
	}
	view := c.newSearchView(r, f, d)
	rows, next, counts, err := c.find(r, q)
	if err != nil {
		return err
	}
	view.Table = rowsView{Caption: c.text(r, "ledger.caption", len(rows), counts.Rows), Rows: rows,
		Empty: c.text(r, "ledger.nomatch")}
	if len(f) == 0 {
		view.Table.Empty = c.text(r, "ledger.empty")
	}
	view.Facets, view.Unsearched = c.facets(r, f, counts), counts.Unsearched
	if next != "" {
		view.Next = f.with("cursor", next).address()
	}
	if r.URL.Query().Has("cursor") {
		view.First = f.address()
	}
	if c.cfg.Audit != nil && counts.Rows > 0 {
		view.CSV, view.Evidence = f.at("/console/ledger/csv"), f.at("/console/ledger/evidence")
		if view.Chart, err = c.histogram(r, f, q); err != nil {
			return err
		}
	}
	if c.cfg.Decisions != nil && counts.Rows > 0 {
		view.Review = f.at("/console/ledger/review")
	}
	if why != "" {
		view.ExportRefused, view.Reason = why, r.PostForm.Get("reason")
		return c.page(w, r, http.StatusBadRequest, "ledger", view)
	}
	return c.page(w, r, http.StatusOK, "ledger", view)
}

// readSearch reads the filter in the request's address. Unless ok, it has responded or returns an error.
func (c *console) readSearch(w http.ResponseWriter, r *http.Request) (f filter, q exchange.LedgerQuery, d directory,
	ok bool, err error) {
	if d, err = c.directory(r); err != nil {
		return f, q, d, false, err
	}
	f = readFilter(r.URL.Query())
	q, why := c.query(r, f, d)
	if why != "" {
		return f, q, d, false, c.refuseSearch(w, r, f, d, "", why)
	}
	return f, q, d, true, nil
}

// find returns the page of matching rows that the request's cursor names.
func (c *console) find(r *http.Request, q exchange.LedgerQuery) (views []rowView, next string,
	counts exchange.LedgerCounts, err error) {
	q.Page = exchange.Page{Cursor: r.URL.Query().Get("cursor"), Limit: pageSize}
	if len(q.Page.Cursor) > maxCursor {
		return nil, "", counts, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField,
			Msg: "the cursor is malformed"}
	}
	if counts, err = c.cfg.Ledger.Count(r.Context(), q); err != nil {
		return nil, "", counts, err
	}
	rows, next, err := c.cfg.Ledger.Search(r.Context(), visitOf(r).officer, q)
	for err == nil && len(rows) == 0 && next != "" && next != q.Page.Cursor { // one call scans a limited number of rows
		q.Page.Cursor = next
		rows, next, err = c.cfg.Ledger.Search(r.Context(), visitOf(r).officer, q)
	}
	if err == nil {
		views, err = c.describe(r, rows)
	}
	return views, next, counts, err
}

// histogram charts the matches of a search. It returns nil if there are none.
func (c *console) histogram(r *http.Request, f filter, q exchange.LedgerQuery) (*chartView, error) {
	first, last, err := c.cfg.Audit.Span(q)
	if err != nil || first.IsZero() {
		return nil, err
	}
	periods := audit.Covering(first, last)
	counts, err := c.cfg.Audit.Histogram(q, periods)
	if err != nil {
		return nil, err
	}
	return c.timeChart(r, c.text(r, "chart.search"), f, periods, counts), nil
}
