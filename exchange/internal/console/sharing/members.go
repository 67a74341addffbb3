package sharing

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/policy/rule"
)

// Health reports on the members' nodes. Neither method needs a quorum.
type Health interface {
	Exchange(ctx context.Context) audit.Exchange
	// Faulty causes no traffic, and knows only the members that this node watches.
	Faulty() []audit.Member
}

const expiryHorizon = 90 * audit.Day

type membersView struct {
	audit.Exchange
	Healthy, Unchecked, Listed, Answers int
	Items, Provided, Received           map[exchange.Dept]int
	Flows                               flowChart
	Soon                                []expiryRow
	Pager                               web.Pager
	Incomplete                          bool // the ledger is behind or could not be read
}

type expiryRow struct {
	audit.Expiry
	Title, Address string // Address is empty if the node's operator renews it
	Expired        bool
}

// membersPage shows what it can when the ledger cannot be read: that is when members' health matters most.
func (c *pages) membersPage(r *web.Request) error {
	v := membersView{Exchange: c.Health.Exchange(r.Context()), Items: map[exchange.Dept]int{},
		Provided: map[exchange.Dept]int{}, Received: map[exchange.Dept]int{}}
	var index itemIndex
	var flows map[audit.Pair]int
	v.Incomplete = r.Read(r.Context(), func() (err error) {
		if index, err = c.itemIndex(r); err == nil {
			flows, err = c.Traffic.Flows(view.LastDays(r, view.TrendDays))
		}
		return err
	}) != nil
	for key := range index {
		v.Items[key.holder]++
	}
	for pair, n := range flows {
		v.Provided[pair.Holder] += n
		v.Received[pair.Requester] += n
		v.Answers += n
	}
	for _, m := range v.Members {
		switch m.Health {
		case audit.Healthy:
			v.Healthy++
		case audit.Unchecked:
			v.Unchecked++
		}
	}
	v.Listed, v.Flows = len(index), newFlowChart(r, flows)
	soon := slices.DeleteFunc(v.Expiries, func(e audit.Expiry) bool {
		return !e.Due && (e.Kind == "person-crl" || e.Expires.Sub(r.Clock()) > expiryHorizon) // those last a day
	})
	soon, v.Pager = web.Paginate(r, soon)
	for _, e := range soon {
		v.Soon = append(v.Soon, newExpiryRow(r, e, index))
	}
	return r.Render("members", v, nil)
}

func newExpiryRow(r *web.Request, e audit.Expiry, index itemIndex) expiryRow {
	row := expiryRow{Expiry: e, Expired: !r.Clock().Before(e.Expires)}
	switch e.Kind {
	case "grant":
		name := strings.Fields(e.Name) // holder, requester, item and purpose
		item := itemTitle(r, index.get(exchange.Dept(name[0]), exchange.Item(name[2])))
		row.Title = r.T("grants.heading", r.Name(exchange.Dept(name[0])), r.Name(exchange.Dept(name[1])), item) +
			" · " + r.Purpose(exchange.Purpose(name[3]))
		q := url.Values{"q": {item}}
		if row.Expired {
			q.Set("tab", "closed")
		}
		row.Address = "/console/grants?" + q.Encode()
	case "rules", "restrictions", "roster":
		row.Address = changeAddress(rule.Kind(e.Kind))
	case "rule":
		row.Title, row.Address = e.Name, "/console/rules"
	case "administrator":
		row.Title = r.T("role." + e.Name)
	case "matters", "calendar", "https", "person-crl": // there is only one
	default:
		row.Title = e.Name
	}
	return row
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
