package sharing

import (
	"context"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/policy/rule"
)

// Reports asks the members for their signed reports. *survey.Surveyor implements it.
type Reports interface {
	Overview(ctx context.Context, period time.Duration) overview.Overview
	// Holdings does not wait for a slow holder.
	Holdings(ctx context.Context, holders []exchange.Dept) overview.Holdings
}

// A memberRow is a member's line in the overview, with what this node has observed about it.
type memberRow struct {
	overview.Member
	Node audit.Member
}

func newMemberRow(m overview.Member, nodes []audit.Member) memberRow {
	row := memberRow{Member: m, Node: audit.Member{Health: audit.Unchecked}}
	if i := slices.IndexFunc(nodes, func(n audit.Member) bool { return n.Department == m.Department }); i >= 0 {
		row.Node = nodes[i]
	}
	if row.State == overview.StateFine && row.Node.Health.Faulty() { // a member need not notice that it is behind
		row.State = overview.StateAction
	}
	return row
}

// Knows reports whether the member has reported a part.
func (m memberRow) Knows(part overview.Part) bool {
	return m.Report != nil && slices.Contains(m.Report.Determined, part)
}

// FaultyItems counts the reported items that need action.
func (m memberRow) FaultyItems() (n int) {
	for _, item := range m.Report.Items {
		if item.State != overview.ItemServed || item.Questions > 0 {
			n++
		}
	}
	return n
}

// Calls adds up the reported calls in both roles.
func (m memberRow) Calls() overview.Tally {
	c := m.Report.Calls
	return overview.Tally{Total: c.Asked.Total + c.Answered.Total, Failed: c.Asked.Failed + c.Answered.Failed}
}

// CountedBriefly reports whether the member has counted its calls for less than a day.
func (m memberRow) CountedBriefly() bool { return m.Report.At.Sub(m.Report.Calls.Since) < audit.Day }

// An action is a finding that reads the same for one or more members.
type action struct {
	Problem, Action, Command, Source string
	ByAuthority                      bool
}

type actionRow struct {
	action
	Members []string
	Who     []string
	Address string // where this department can deal with it in the console, if it can
}

// actionRows keeps the order of the findings, which is most urgent first.
func actionRows(r *web.Request, o overview.Overview, items itemIndex) (rows []actionRow) {
	index := map[action]int{}
	for _, f := range o.Findings {
		f.Names = titles(r, f, items)
		a := action{Problem: f.Problem().In(r.Lang), Action: f.Action().In(r.Lang), Command: f.Command,
			Source: f.Source.Text().In(r.Lang), ByAuthority: f.Actor == exchange.Authority}
		if _, known := index[a]; !known {
			index[a] = len(rows)
			rows = append(rows, actionRow{action: a})
		}
		row := &rows[index[a]]
		if name := o.Name(f.Member).In(r.Lang); f.Member != f.Actor {
			row.Members = append(row.Members, name)
		}
		if name := o.Name(f.Actor).In(r.Lang); !slices.Contains(row.Who, name) {
			row.Who = append(row.Who, name)
		}
		if f.Actor == r.Self {
			row.Address = findingAddress(f)
		}
	}
	return rows
}

func aboutItems(f overview.Finding) bool {
	return slices.Contains([]overview.Kind{overview.KindItemHeld, overview.KindItemFailing, overview.KindItemStale,
		overview.KindItemQuestions}, f.Kind)
}

// titles returns a finding's names, with the codes of items and purposes replaced by what people call them.
func titles(r *web.Request, f overview.Finding, items itemIndex) []string {
	names := slices.Clone(f.Names)
	for i, name := range names {
		item, purpose, isGrant := strings.Cut(name, " ")
		switch {
		case aboutItems(f):
			names[i] = itemTitle(r, items.get(f.Member, exchange.Item(name)))
		case f.Detail == "grant" && isGrant:
			names[i] = itemTitle(r, items.atAnyHolder(exchange.Item(item))) + " · " +
				r.Purpose(exchange.Purpose(purpose))
		}
	}
	return names
}

// atAnyHolder is get for the first holder that lists the item.
func (x itemIndex) atAnyHolder(item exchange.Item) *exchange.CatalogueItem {
	var first exchange.Dept
	for key := range x {
		if key.item == item && (first == "" || key.holder < first) {
			first = key.holder
		}
	}
	return x.get(first, item)
}

// findingAddress returns the page on which an approver deals with a finding, or "" if there is none.
func findingAddress(f overview.Finding) string {
	if aboutItems(f) {
		return "/console/items"
	}
	switch f.Detail {
	case "grant":
		if f.Kind == overview.KindExpired {
			return "/console/grants?tab=closed"
		}
		return "/console/grants"
	case "rules", "restrictions", "roster":
		return changeAddress(rule.Kind(f.Detail))
	case "rule":
		return "/console/rules"
	case overview.OverdueApplication:
		return "/console/approvals"
	}
	return ""
}

// dataView is the state of an item's data at its holder.
type dataView struct {
	State, Detail string
	Badge         string // the CSS class
}

// addData asks the holders of the rows about their data.
func (c *pages) addData(r *web.Request, rows []catalogueRow) {
	var holders []exchange.Dept
	for _, row := range rows {
		holders = append(holders, row.Item.Holder)
	}
	var holdings overview.Holdings
	if c.Reports != nil {
		holdings = c.Reports.Holdings(r.Context(), holders)
	}
	for i, row := range rows {
		data := holdings.Data(row.Item.Holder, row.Item.Item)
		v := dataView{State: data.State.Text().In(r.Lang), Detail: data.Age(r.Clock()).In(r.Lang), Badge: "denied"}
		switch {
		case data.Unknown():
			v.Detail = data.Reason.Text().In(r.Lang)
			v.Badge = ""
		case data.State == overview.ItemServed:
			v.Badge = "allowed"
		case data.State == overview.ItemStale:
			v.Badge = "pending"
		}
		rows[i].Data = v
	}
}
