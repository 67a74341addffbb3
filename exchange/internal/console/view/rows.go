package view

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/oversight/review"
)

// MaxListed limits the rows that RowsAt shows.
const MaxListed = 200

// Rows is the input of the template "rows".
type Rows struct {
	Caption string
	Empty   string // shown if there are no rows
	Rows    []Row
	// Headings, by column, make the table sortable.
	Headings map[string]Heading
}

// A Heading is the link at the top of a column that the table can be sorted by.
type Heading struct {
	State   string // as in aria-sort
	Address string
}

// A headingView is the input of the template "heading".
type headingView struct {
	Heading
	Key string // of its text
}

// Heading returns the heading of a column. It has no address if the table is not sortable.
func (v Rows) Heading(column, key string) headingView { return headingView{v.Headings[column], key} }

// A Row is a ledger entry in the officer's language.
type Row struct {
	exchange.LedgerRow
	When           web.Time
	Title          string // of the item, or its class
	Outcome        string
	Subject        string // masked, or the size of a roll
	Alias          string
	Table          bool
	Match          string // as in audit.Summary
	NoCase         bool   // as in audit.Summary
	Basis          string
	EmergencyState string
	Reviewed       review.Outcome
	Fields         []fieldView
	Erased         web.Time // when there is an Erasure
	Deferred       web.Time // until when the subject must not be told
	Other          uint64   // then the other of its two entries
}

type fieldView struct {
	Name, Title, Mode, Predicate string
}

// RowsAt returns the entries at ascending indices, newest first, and records the read. The read is described by
// about and id, such as "flag" and the flag's ID; the text "filter."+about must exist.
func (c *Reader) RowsAt(r *web.Request, indices []uint64, about, id string) (Rows, error) {
	newest := slices.Clone(indices[max(0, len(indices)-MaxListed):])
	slices.Reverse(newest)
	rows, err := c.Audit.Rows(r.Context(), r.Officer, newest, map[string]string{about: id})
	if err != nil {
		return Rows{}, err
	}
	view := Rows{Caption: r.T("ledger.caption", len(rows), len(indices)), Empty: r.T("rows.none")}
	view.Rows, err = c.Describe(r, rows)
	return view, err
}

// Describe prepares rows for a page.
func (c *Reader) Describe(r *web.Request, rows []exchange.LedgerRow) ([]Row, error) {
	titles, err := c.Titles(r)
	if err != nil {
		return nil, err
	}
	var states map[string]string
	if slices.ContainsFunc(rows, func(row exchange.LedgerRow) bool { return row.Emergency != "" }) {
		if states, err = c.emergencyStates(r); err != nil {
			return nil, err
		}
	}
	var reviewed map[uint64]review.Outcome
	if c.Decisions != nil &&
		slices.ContainsFunc(rows, func(row exchange.LedgerRow) bool { return row.Open || row.Viewing != nil }) {
		if reviewed, err = c.Decisions.Outcomes(IndicesOf(rows)...); err != nil {
			return nil, err
		}
	}
	views := make([]Row, len(rows))
	for i, row := range rows {
		views[i] = titles.Row(row)
		views[i].EmergencyState, views[i].Reviewed = states[row.Emergency], reviewed[row.Index]
		if row.Open && c.Audit != nil {
			summary, err := c.Audit.Summary(row)
			if err != nil {
				return nil, err
			}
			views[i].Subject, views[i].Alias = summary.Subject, summary.Alias
			views[i].Table = summary.Table
			views[i].Match = summary.Match
			views[i].NoCase = summary.NoCase
			if summary.Roll > 0 {
				views[i].Subject = r.T("row.roll", summary.Roll)
			}
			views[i].Basis = cmp.Or(string(summary.Basis), "none")
		}
	}
	return views, nil
}

// Titles are the catalogue's words in one language.
type Titles struct {
	items  map[exchange.Item]string
	fields map[exchange.Item]map[exchange.Field]string
}

// Titles reads the catalogue.
func (c *Reader) Titles(r *web.Request) (Titles, error) {
	t := Titles{items: map[exchange.Item]string{}, fields: map[exchange.Item]map[exchange.Field]string{}}
	if c.Catalogue == nil {
		return t, nil
	}
	items, err := c.Catalogue.Catalogue(r.Context())
	if err != nil {
		return t, fmt.Errorf("read the catalogue: %w", err)
	}
	for _, i := range items {
		t.items[i.Item] = r.Either(i.Title, i.TitleEN)
		t.fields[i.Item] = map[exchange.Field]string{}
		for _, f := range i.Fields {
			t.fields[i.Item][f.Name] = r.Either(f.Label(), f.LabelEN())
		}
	}
	return t, nil
}

// Item returns an item's title.
func (t Titles) Item(i exchange.Item) string { return cmp.Or(t.items[i], string(i)) }

// Action names what an audited read did.
func Action(r *web.Request, v *exchange.Viewing) string {
	switch {
	case v.For["reveal"] != "":
		return r.T("viewing.reveal")
	case v.For["watched"] != "" || v.For["unwatched"] != "":
		return r.T("viewing.change")
	}
	return r.T("viewing." + v.Action)
}

// Parameter returns the name for the value of an audited read's parameter.
func Parameter(r *web.Request, name, value string) string {
	if first, rest, several := strings.Cut(value, ","); several && slices.Contains(namedFilters(), name) {
		return Parameter(r, name, first) + r.T("comma") + Parameter(r, name, rest)
	}
	switch name {
	case "kind", "outcome", "cases":
		return r.T(name + "." + value)
	case "department", "requester", "holder":
		return r.Name(exchange.Dept(value))
	case "name-confirmed":
		return r.T("counter.name-reason." + value)
	case "representation":
		return r.T("filter.representation." + value)
	case "citizen-act":
		return r.T("counter.act." + value)
	case "purpose", "about":
		return r.Purpose(exchange.Purpose(value))
	case "from", "to":
		if t, err := time.Parse(time.RFC3339, value); err == nil {
			return web.When(t).Local
		}
	}
	return value
}

// Missing names the text that says why an access has no detail: "erased", "closed" or none.
func (v Row) Missing() string {
	switch {
	case v.Open || v.Kind != "access":
		return ""
	case v.Erasure != nil:
		return "erased"
	}
	return "closed"
}

// Tone returns the class of the outcome's badge. An access under an emergency looks settled only once it was found
// justified.
func (v Row) Tone() string {
	if v.Emergency == "" || v.Outcome == "denied" {
		return v.Outcome
	}
	return v.EmergencyTone()
}

// EmergencyTone returns the class of the emergency's badge.
func (v Row) EmergencyTone() string {
	switch v.EmergencyState {
	case "justified":
		return "allowed"
	case "doubted", "unjustified", "lifted", "overdue":
		return "result"
	}
	return "pending"
}

// Shown returns the key of the text that says what shows that somebody asked or approved.
func (v Row) Shown(who exchange.Operator) string {
	if slices.Contains(v.Signed, who) && !decision.SignatureRejected(v.LedgerRow, who) {
		return "entry.signed"
	}
	return "entry.asserted"
}

// Row words a row. It drops the detail of one that is not open.
func (t Titles) Row(r exchange.LedgerRow) Row {
	v := Row{LedgerRow: r, When: web.When(r.Time), Title: r.Class}
	if r.Outcome != exchange.Undecided {
		v.Outcome = r.Outcome.String()
	}
	if r.Viewing != nil {
		v.Viewing = t.viewing(*r.Viewing)
	}
	if r.Erasure != nil {
		v.Erased, v.Other = web.When(r.Erasure.Time), r.Erasure.Entry
		if v.Other == r.Index {
			v.Other = r.Erasure.Access
		}
	}
	if !r.Open {
		// Whatever the ledger filled in all the same does not reach the page.
		v.Item, v.Views, v.Purpose, v.Case, v.Operator, v.Unit, v.Supervisor, v.Authority, v.Signed, v.Rule, v.Reasons = "", nil, "", "", "", "", "", "", nil, "", nil
		return v
	}
	v.Title = t.Item(r.Item)
	if !r.DeferredUntil.IsZero() {
		v.Deferred = web.When(r.DeferredUntil)
	}
	for _, view := range r.Views {
		f := fieldView{Name: string(view.Field), Title: t.fields[r.Item][view.Field], Mode: view.Mode.String(),
			Predicate: view.Predicate}
		if f.Title == "" {
			f.Title = f.Name
		}
		v.Fields = append(v.Fields, f)
	}
	return v
}

// viewing returns an audited read with the titles of the items that it looked for.
func (t Titles) viewing(v exchange.Viewing) *exchange.Viewing {
	v.For = maps.Clone(v.For)
	for _, name := range []string{"item", "about"} {
		if v.For[name] == "" {
			continue
		}
		var titles []string
		for code := range strings.SplitSeq(v.For[name], ",") {
			titles = append(titles, t.Item(exchange.Item(code)))
		}
		v.For[name] = strings.Join(titles, ",")
	}
	return &v
}

// emergencyStates returns the state of each emergency by its ID, as authority.Emergency.State names it.
func (c *Reader) emergencyStates(r *web.Request) (map[string]string, error) {
	if c.Emergencies == nil {
		return nil, nil
	}
	list, err := c.Emergencies.List(r.Context())
	states := make(map[string]string, len(list))
	for _, e := range list {
		states[e.ID] = e.State(r.Clock())
	}
	return states, err
}
