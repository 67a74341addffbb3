package console

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
)

const (
	pageSize  = 50
	inputTime = "2006-01-02T15:04"
)

// timeView is a moment: Local for reading, UTC as its tooltip.
type timeView struct{ Local, UTC string }

func when(t time.Time) timeView {
	return timeView{Local: t.In(exchange.Zone()).Format("2006-01-02 15:04:05"), UTC: t.UTC().Format("2006-01-02T15:04:05Z")}
}

// filter is the search form, as it was sent.
type filter struct {
	Department, Outcome, Kind, From, To, Item, Purpose, Case, Operator, Unit, Authority, Reason string
	Bad                                                                                         string // name of the first member that is malformed
}

type ledgerView struct {
	Filter   filter
	Filtered bool
	Outcomes []string
	Kinds    []string
	Counts   []countView
	All      int    // rows that match, on all pages
	Away     uint64 // entries in archives that were not searched
	Before   timeView
	Table    rowsView
	Next     string // address of the next page
	First    string // address of the first, on a later page
	Person   person // whom all of it is about, if it is about one
}

// person is a search for one person or organisation. It is sent as a form: what stands in an
// address stays in browsers, proxies and logs.
type person struct {
	ID  string
	Bad bool   // it is no identifier, and nothing was searched
	At  string // cursor of the next page
}

func (c *console) ledgerArea() area {
	return area{
		menu: []menuItem{{"menu.ledger", "/console/ledger", roleAudit}},
		routes: []route{
			{"GET /console/ledger", roleAudit, c.ledger},
			{"POST /console/ledger", roleAudit, c.about},
			{"GET /console/entries/{index}", roleAudit, c.entry},
			{"GET /console/entries/{index}/evidence", roleAudit, c.evidence},
		},
	}
}

func outcomes() []string { return []string{"allowed", "no_record", "denied"} }

// kinds are those of a ledger entry, as the filter offers them.
func kinds() []string {
	return []string{"access", "denials", "emergency", "emergency-review", "authority", "authority-withdrawn", "confirmation", "confirmation-denied",
		"case", "case-withdrawn", "ack", "disposal", "correction", "erase", "view", "rules", "rules-withdrawn", "restrictions", "restrictions-withdrawn",
		"roster", "roster-withdrawn", "status", "earlier-status", "systems",
		"catalogue", "catalogue-withdrawn", "catalogue-review", "share-step",
		"grant", "grant-withdrawn", "member", "member-withdrawn", "cert", "cert-withdrawn", "baseline", "clock", "recovery",
		"feature"}
}

func (c *console) ledger(w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	get := func(name string) string { return strings.TrimSpace(q.Get(name)) }
	f := filter{Department: get("department"), Outcome: get("outcome"), Kind: get("kind"), From: get("from"), To: get("to"),
		Item: get("item"), Purpose: get("purpose"), Authority: get("authority"), Case: get("case"), Operator: get("operator"), Unit: get("unit"), Reason: get("reason")}
	query := f.query()
	query.Page = exchange.Page{Cursor: get("cursor"), Limit: pageSize}
	view := ledgerView{Filter: f, Filtered: f != filter{}, Outcomes: outcomes(), Kinds: kinds()}
	if f.Bad != "" {
		return c.page(w, r, http.StatusBadRequest, "ledger", view)
	}
	next, counts, err := c.find(r, query, &view)
	if err != nil {
		return err
	}
	view.Counts = f.counts(counts)
	if next != "" {
		view.Next = f.address(next)
	}
	if query.Page.Cursor != "" {
		view.First = f.address("")
	}
	return c.page(w, r, http.StatusOK, "ledger", view)
}

// about shows who has asked about one person or organisation, or looked for them here.
func (c *console) about(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	id := normalize.SearchID(r.PostForm.Get("subject"), c.cfg.Population)
	view := ledgerView{Filtered: true, Outcomes: outcomes(), Kinds: kinds(), Person: person{ID: id}}
	if !c.cfg.Population.Has(id) {
		view.Person.Bad = true
		return c.page(w, r, http.StatusBadRequest, "ledger", view)
	}
	var err error
	view.Person.At, _, err = c.find(r, exchange.LedgerQuery{Subject: id, Page: exchange.Page{Cursor: r.PostForm.Get("cursor"), Limit: pageSize}}, &view)
	if err != nil {
		return err
	}
	return c.page(w, r, http.StatusOK, "ledger", view)
}

// find puts a page of what matches into the view.
func (c *console) find(r *http.Request, q exchange.LedgerQuery, view *ledgerView) (next string, counts exchange.LedgerCounts, err error) {
	if len(q.Page.Cursor) > 256 {
		return "", counts, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Msg: "the cursor is malformed"}
	}
	rows, next, err := c.cfg.Ledger.Search(r.Context(), visitOf(r).officer, q)
	if err != nil {
		return "", counts, err
	}
	if counts, err = c.cfg.Ledger.Count(r.Context(), q); err != nil {
		return "", counts, err
	}
	view.All = counts.Rows
	view.Away, view.Before = counts.Unsearched.Entries, when(counts.Unsearched.Before)
	view.Table = rowsView{Caption: c.text(r, "ledger.caption", len(rows), counts.Rows), Empty: c.text(r, "ledger.nomatch")}
	view.Table.Rows, err = c.describe(r, rows)
	return next, counts, err
}

// query returns what the form asks for and notes the first malformed member.
func (f *filter) query() exchange.LedgerQuery {
	q := exchange.LedgerQuery{Dept: exchange.Dept(f.Department), Kind: f.Kind, Item: exchange.Item(f.Item), Purpose: exchange.Purpose(f.Purpose), Authority: f.Authority, Case: normalize.Case(exchange.Case(f.Case)),
		Operator: exchange.Operator(f.Operator), Unit: exchange.Unit(f.Unit), Reason: exchange.Code(f.Reason)}
	check := func(ok bool, name string) {
		if !ok && f.Bad == "" {
			f.Bad = name
		}
	}
	check(f.Department == "" || q.Dept.Valid(), "department")
	if f.Outcome != "" {
		var err error
		q.Outcome, err = exchange.ParseOutcome(f.Outcome)
		check(err == nil, "outcome")
	}
	check(f.Kind == "" || slices.Contains(kinds(), f.Kind), "kind")
	for _, m := range []struct {
		text, name string
		to         *time.Time
	}{{f.From, "from", &q.From}, {f.To, "to", &q.To}} {
		if m.text != "" {
			t, err := time.ParseInLocation(inputTime, m.text, exchange.Zone())
			check(err == nil, m.name)
			*m.to = t.UTC()
		}
	}
	check(f.Item == "" || q.Item.Valid(), "item")
	check(f.Purpose == "" || q.Purpose.Valid(), "purpose")
	check(f.Authority == "" || exchange.ValidID(f.Authority), "authority")
	check(f.Case == "" || q.Case.Valid(), "case")
	check(f.Operator == "" || q.Operator.Valid(), "operator")
	check(f.Unit == "" || q.Unit.Valid(), "unit")
	check(f.Reason == "" || strings.HasPrefix(f.Reason, "XQ-DENY-"), "reason")
	return q
}

// address returns the address of a page of the same search.
func (f filter) address(cursor string) string {
	v := url.Values{}
	for name, value := range map[string]string{"department": f.Department, "outcome": f.Outcome, "kind": f.Kind, "from": f.From, "to": f.To,
		"item": f.Item, "purpose": f.Purpose, "authority": f.Authority, "case": f.Case, "operator": f.Operator, "unit": f.Unit, "reason": f.Reason, "cursor": cursor} {
		if value != "" {
			v.Set(name, value)
		}
	}
	return (&url.URL{Path: "/console/ledger", RawQuery: v.Encode()}).String()
}

type entryView struct {
	Row     rowView
	Reasons []reasonView
	Proof   proofView
	// Unchecked says that the proof could not be had or checked; the entry may
	// be too young for a checkpoint.
	Unchecked bool
}

type reasonView struct {
	Code                          exchange.Code
	Text, Article, Detail, Remedy string
}

func indexOf(r *http.Request) (uint64, error) {
	s := r.PathValue("index")
	n, err := strconv.ParseUint(s, 10, 53)
	if err != nil || strconv.FormatUint(n, 10) != s {
		return 0, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "not the index of an entry"}
	}
	return n, nil
}

func (c *console) entry(w http.ResponseWriter, r *http.Request) error {
	index, err := indexOf(r)
	if err != nil {
		return err
	}
	ctx, language := r.Context(), visitOf(r).lang
	row, err := c.cfg.Ledger.Row(ctx, visitOf(r).officer, index)
	if err != nil {
		return err
	}
	titles, err := c.titles(ctx, language)
	if err != nil {
		return err
	}
	view := entryView{Row: titles.row(row)}
	if row.Open {
		for _, reason := range row.Reasons {
			v := reasonView{Code: reason.Code, Detail: reason.Detail}
			v.Text, v.Article, v.Remedy = c.cfg.Explain(reason.Code, string(language))
			if v.Article == "" {
				v.Article = reason.Article
			}
			view.Reasons = append(view.Reasons, v)
		}
	}
	proof, err := c.cfg.Ledger.Proof(ctx, index)
	if err == nil {
		view.Proof, err = c.check(ctx, row, proof)
	}
	if err != nil {
		// The entry is shown all the same; the page says that it is not proven.
		visitOf(r).err = err
		view.Unchecked = true
	}
	return c.page(w, r, http.StatusOK, "entry", view)
}

func (c *console) evidence(w http.ResponseWriter, r *http.Request) error {
	index, err := indexOf(r)
	if err != nil {
		return err
	}
	file, err := c.cfg.Ledger.Evidence(r.Context(), visitOf(r).officer, []uint64{index})
	if err != nil {
		return err
	}
	h := w.Header()
	h.Set("Content-Type", "application/zip")
	h.Set("Content-Disposition", fmt.Sprintf(`attachment; filename="evidence-%d.zip"`, index))
	h.Set("Content-Length", strconv.Itoa(len(file)))
	w.Write(file)
	return nil
}
