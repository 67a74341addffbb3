package sharing

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/overview"
)

// Health reports on the members' nodes. Neither method needs a quorum.
type Health interface {
	Exchange(ctx context.Context) audit.Exchange
	// Faulty causes no traffic, and knows only the members that this node watches.
	Faulty() []audit.Member
}

type membersView struct {
	Members            []memberRow
	Actions            []actionRow
	Pager              web.Pager
	Until              time.Time // the end of the period for expiries
	Tolerance          int
	Fine, Open         int // members without a problem, and all rows of Actions
	Healthy            bool
	Listed, Answers    int
	Provided, Received map[exchange.Dept]int
	Flows              flowChart
	Incomplete         bool // the ledger is behind or could not be read

	items itemIndex
}

// membersPage shows what it can when the ledger cannot be read: that is when members' health matters most.
func (c *pages) membersPage(r *web.Request) error {
	nodes := c.Health.Exchange(r.Context())
	o := c.Reports.Overview(r.Context(), overview.DefaultPeriod)
	v := membersView{Until: o.Until, Tolerance: nodes.Tolerance}
	for _, m := range o.Members {
		row := newMemberRow(m, nodes.Members)
		if row.State == overview.StateFine {
			v.Fine++
		}
		v.Members = append(v.Members, row)
	}
	v.Incomplete = c.addTraffic(r, &v) != nil
	actions := actionRows(r, o, v.items)
	v.Open = len(actions)
	v.Actions, v.Pager = web.Paginate(r, actions)
	v.Healthy = o.Healthy() && v.Fine == len(v.Members) && v.Tolerance >= 0 && !v.Incomplete
	return r.Render("members", v, nil)
}

func (c *pages) addTraffic(r *web.Request, v *membersView) error {
	return r.Read(r.Context(), func() error {
		index, err := c.itemIndex(r)
		if err != nil {
			return err
		}
		flows, err := c.Traffic.Flows(view.LastDays(r, view.TrendDays))
		if err != nil {
			return err
		}
		v.items = index
		v.Listed = len(index)
		v.Flows = newFlowChart(r, flows)
		v.Provided = map[exchange.Dept]int{}
		v.Received = map[exchange.Dept]int{}
		for pair, n := range flows {
			v.Provided[pair.Holder] += n
			v.Received[pair.Requester] += n
			v.Answers += n
		}
		return nil
	})
}

// A flowChart links holders on the left to requesters on the right. Its SVG is 100 units wide, and one unit high for
// each row.
type flowChart struct {
	Holders, Requesters []exchange.Dept
	Rows                int
	Links               []flowLink
	Ranking             web.FigureGroup
}

type flowLink struct {
	Path, Text string
	Width      int
	Own        bool // this department takes part
}

func newFlowChart(r *web.Request, flows map[audit.Pair]int) (chart flowChart) {
	const most, widest = 15, 24
	pairs := slices.SortedFunc(maps.Keys(flows), func(a, b audit.Pair) int {
		return cmp.Or(flows[b]-flows[a], cmp.Compare(a.Holder, b.Holder), cmp.Compare(a.Requester, b.Requester))
	})
	chart.Ranking.Title = r.T("members.flows.ranking", min(len(pairs), most), len(pairs))
	row := func(list *[]exchange.Dept, d exchange.Dept) int {
		if !slices.Contains(*list, d) {
			*list = append(*list, d)
		}
		chart.Rows = max(chart.Rows, len(*list))
		return slices.Index(*list, d)
	}
	for _, p := range pairs[:min(len(pairs), most)] {
		label, self := r.Name(p.Holder)+" → "+r.Name(p.Requester), r.Self
		chart.Ranking.Figures = append(chart.Ranking.Figures, web.Figure{Label: label, Count: flows[p]})
		chart.Links = append(chart.Links, flowLink{Text: fmt.Sprint(label, " ", flows[p]),
			Path: fmt.Sprintf("M0 %[1]d.5C50 %[1]d.5 50 %[2]d.5 100 %[2]d.5",
				row(&chart.Holders, p.Holder), row(&chart.Requesters, p.Requester)),
			Width: max(2, widest*flows[p]/flows[pairs[0]]), Own: p.Holder == self || p.Requester == self})
	}
	return chart
}
