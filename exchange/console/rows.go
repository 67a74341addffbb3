package console

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/internal/oversight/review"
	"xinqiao/exchange/lang"
)

// maxListed limits the rows that rowsAt shows.
const maxListed = 200

// rowsView is the input of the template "rows".
type rowsView struct {
	Caption string
	Empty   string // shown if there are no rows
	Rows    []rowView
}

type rowView struct {
	exchange.LedgerRow
	When           timeView
	Title          string // of the item, or its class
	Outcome        string
	Subject        string // masked
	Alias          string
	Table          bool
	Basis          string
	EmergencyState string
	Reviewed       review.Outcome
	Fields         []fieldView
	Erased         timeView // when there is an Erasure
	Deferred       timeView // until when the subject must not be told
	Other          uint64   // then the other of its two entries
}

type fieldView struct {
	Name, Title, Mode, Predicate string
}

// rowsAt returns the entries at ascending indices, newest first, and records the read. The read is described by
// about and id, such as "flag" and the flag's ID; the text "filter."+about must exist.
func (c *console) rowsAt(r *http.Request, indices []uint64, about, id string) (rowsView, error) {
	newest := slices.Clone(indices[max(0, len(indices)-maxListed):])
	slices.Reverse(newest)
	rows, err := c.cfg.Audit.Rows(r.Context(), visitOf(r).officer, newest, map[string]string{about: id})
	if err != nil {
		return rowsView{}, err
	}
	view := rowsView{Caption: c.text(r, "ledger.caption", len(rows), len(indices)), Empty: c.text(r, "rows.none")}
	view.Rows, err = c.describe(r, rows)
	return view, err
}

// describe prepares rows for a page.
func (c *console) describe(r *http.Request, rows []exchange.LedgerRow) ([]rowView, error) {
	titles, err := c.titles(r.Context(), visitOf(r).lang)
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
	if c.cfg.Decisions != nil &&
		slices.ContainsFunc(rows, func(row exchange.LedgerRow) bool { return row.Open || row.Viewing != nil }) {
		if reviewed, err = c.cfg.Decisions.Outcomes(indicesOf(rows)...); err != nil {
			return nil, err
		}
	}
	views := make([]rowView, len(rows))
	for i, row := range rows {
		views[i] = titles.row(row)
		views[i].EmergencyState, views[i].Reviewed = states[row.Emergency], reviewed[row.Index]
		if row.Open && c.cfg.Audit != nil {
			summary, err := c.cfg.Audit.Summary(row)
			if err != nil {
				return nil, err
			}
			views[i].Subject, views[i].Alias = summary.Subject, summary.Alias
			views[i].Table = summary.Table
			views[i].Basis = cmp.Or(string(summary.Basis), "none")
		}
	}
	return views, nil
}

// titles are the catalogue's words in one language.
type titles struct {
	items  map[exchange.Item]string
	fields map[exchange.Item]map[exchange.Field]string
}

func (c *console) titles(ctx context.Context, l lang.Language) (titles, error) {
	t := titles{items: map[exchange.Item]string{}, fields: map[exchange.Item]map[exchange.Field]string{}}
	if c.cfg.Catalogue == nil {
		return t, nil
	}
	items, err := c.cfg.Catalogue.Catalogue(ctx)
	if err != nil {
		return t, fmt.Errorf("read the catalogue: %w", err)
	}
	pick := func(zh, en string) string { return lang.Text{ZH: zh, EN: en}.In(l) }
	for _, i := range items {
		t.items[i.Item] = pick(i.Title, i.TitleEN)
		t.fields[i.Item] = map[exchange.Field]string{}
		for _, f := range i.Fields {
			t.fields[i.Item][f.Name] = pick(f.Title, f.TitleEN)
		}
	}
	return t, nil
}

func (t titles) item(i exchange.Item) string { return cmp.Or(t.items[i], string(i)) }

// Action names what an audited read did.
func (f frame) Action(v *exchange.Viewing) string {
	switch {
	case v.For["reveal"] != "":
		return f.T("viewing.reveal")
	case v.For["watched"] != "" || v.For["unwatched"] != "":
		return f.T("viewing.change")
	}
	return f.T("viewing." + v.Action)
}

// Parameter returns the name for the value of an audited read's parameter.
func (f frame) Parameter(name, value string) string {
	if first, rest, several := strings.Cut(value, ","); several && slices.Contains(namedFilters(), name) {
		return f.Parameter(name, first) + f.T("comma") + f.Parameter(name, rest)
	}
	switch name {
	case "kind", "outcome":
		return f.T(name + "." + value)
	case "department", "requester", "holder":
		return f.Name(exchange.Dept(value))
	case "name-confirmed":
		return f.T("counter.name-reason." + value)
	case "citizen-act":
		return f.T("counter.act." + value)
	case "purpose", "about":
		return f.Purpose(exchange.Purpose(value))
	}
	return value
}

// Missing names the text that says why an access has no detail: "erased", "closed" or none.
func (v rowView) Missing() string {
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
func (v rowView) Tone() string {
	if v.Emergency == "" || v.Outcome == "denied" {
		return v.Outcome
	}
	return v.EmergencyTone()
}

// EmergencyTone returns the class of the emergency's badge.
func (v rowView) EmergencyTone() string {
	switch v.EmergencyState {
	case "justified":
		return "allowed"
	case "doubted", "unjustified", "lifted", "overdue":
		return "result"
	}
	return "pending"
}

// Shown returns the key of the text that says what shows that somebody asked or approved.
func (v rowView) Shown(who exchange.Operator) string {
	if slices.Contains(v.Signed, who) && !grounds.SignatureRejected(v.LedgerRow, who) {
		return "entry.signed"
	}
	return "entry.asserted"
}

func (t titles) row(r exchange.LedgerRow) rowView {
	v := rowView{LedgerRow: r, When: when(r.Time), Title: r.Class}
	if r.Outcome != exchange.Undecided {
		v.Outcome = r.Outcome.String()
	}
	if r.Erasure != nil {
		v.Erased, v.Other = when(r.Erasure.Time), r.Erasure.Entry
		if v.Other == r.Index {
			v.Other = r.Erasure.Access
		}
	}
	if !r.Open {
		// Whatever the ledger filled in all the same does not reach the page.
		v.Item, v.Views, v.Purpose, v.Case, v.Operator, v.Unit, v.Supervisor, v.Authority, v.Signed, v.Rule, v.Reasons = "", nil, "", "", "", "", "", "", nil, "", nil
		return v
	}
	v.Title = t.item(r.Item)
	if !r.DeferredUntil.IsZero() {
		v.Deferred = when(r.DeferredUntil)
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
