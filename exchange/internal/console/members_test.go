package console_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console"
	"xinqiao/exchange/internal/console/sharing"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/overview"
)

// A network has one member, which has reported that all is well.
type network struct {
	sharing.Traffic
	sharing.Reports
	overview overview.Overview
	nodes    audit.Exchange
}

func (n *network) Overview(context.Context, time.Duration) overview.Overview { return n.overview }
func (n *network) Exchange(context.Context) audit.Exchange                   { return n.nodes }
func (n *network) Faulty() []audit.Member                                    { return nil }
func (n *network) Flows(audit.Periods) (map[audit.Pair]int, error)           { return nil, nil }

func TestExchangeIsFineOnlyIfNothingIsWrong(t *testing.T) {
	t.Parallel()
	const fine = "所有成员均已报告"
	for _, test := range []struct {
		name   string
		change func(*network)
		want   string
	}{
		{"nothing is wrong", func(*network) {}, fine},
		{"unknown member", func(n *network) {
			n.overview.Members[0] = overview.Member{Department: "minzheng"}
			n.overview.Findings = []overview.Finding{{Kind: overview.KindUnknown, Detail: string(overview.TimedOut),
				Member: "minzheng", Actor: "minzheng"}}
		}, overview.TimedOut.Text().ZH},
		{"the authority's own certificate", func(n *network) {
			n.overview.Findings = []overview.Finding{{Kind: overview.KindExpiring, Detail: "authority",
				Member: exchange.Authority, Actor: exchange.Authority, Command: "xinqiao authority renew"}}
		}, "xinqiao authority renew"},
		{"behind without noticing", func(n *network) { n.nodes.Members[0].Health = audit.Lagging }, "台账滞后"},
		{"no quorum", func(n *network) { n.nodes.Tolerance = -1 }, "数据交换已停止"},
		{"no members", func(n *network) { n.overview.Members = nil }, "0 / 0"},
	} {
		n := &network{
			overview: overview.Overview{Members: []overview.Member{{Department: "minzheng", State: overview.StateFine,
				Report: &overview.Report{Determined: overview.Parts()}}}},
			nodes: audit.Exchange{Members: []audit.Member{{Department: "minzheng", Health: audit.Healthy}}},
		}
		test.change(n)
		g := newRig(t, newReplica(t, 3), func(c *console.Config) {
			c.Health = n
			c.Reports = n
			c.Traffic = n
		})
		g.enter(t)
		body := g.do(t, "GET", "/console/members", nil).Body.String()
		if !strings.Contains(body, test.want) || strings.Contains(body, fine) != (test.want == fine) {
			t.Errorf("%s: want %q in\n%s", test.name, test.want, body)
		}
	}
}
