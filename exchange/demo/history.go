package demo

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/node"
	"xinqiao/policy"
	"xinqiao/policy/calendar"
)

// historyDays is how long before the story the synthetic history begins.
const historyDays = 21

// makeHistory gives the console's charts something to show. Before their processes start, the nodes run in this one, on
// a clock that jumps from one past working day to the next.
func (s *story) makeHistory(ctx context.Context) (err error) {
	var behind atomic.Int64
	behind.Store(int64(time.Since(s.founded)))
	clock := func() time.Time { return time.Now().Add(-time.Duration(behind.Load())) }
	nodes := make([]*node.Node, len(s.cluster.Sites))
	defer func() {
		s.cluster.http.CloseIdleConnections()
		nodes = slices.DeleteFunc(nodes, func(n *node.Node) bool { return n == nil })
		err = errors.Join(err, allAtOnce(len(nodes), func(i int) error { return nodes[i].Stop(ctx) }))
	}()
	if err := allAtOnce(len(nodes), func(i int) (err error) {
		nodes[i], err = s.startInProcess(ctx, s.cluster.Sites[i], clock)
		return err
	}); err != nil {
		return err
	}
	uses, usesErr := routineUses()
	subjects, err := adults()
	if err := errors.Join(usesErr, err); err != nil {
		return err
	}
	first, total := s.founded.In(exchange.Zone()), 0
	for n := 1; n < historyDays; n++ {
		day := time.Date(first.Year(), first.Month(), first.Day()+n, 9+n%3, 30, 0, 0, first.Location())
		if working, _ := calendar.Shipped().Workday(day); !working {
			continue
		}
		behind.Store(int64(time.Since(day)))
		count := 3 + n*5%7
		if err := allAtOnce(count, func(i int) error {
			serial := total + i
			covered := uses[serial%len(uses)]
			covered.Subject, covered.NotAfter = subjects[serial], day.Add(time.Hour)
			covered.Case = exchange.Case(fmt.Sprintf("SYNTHETIC-%03d", serial))
			return s.useRoutinely(ctx, covered)
		}); err != nil {
			return err
		}
		total += count
	}
	s.say("已生成过去 %d 天的虚构历史：%d 次查询，办件编号均以 SYNTHETIC 开头",
		"%d days of synthetic history are recorded: %d requests, whose case numbers start with SYNTHETIC",
		historyDays, total)
	return nil
}

func allAtOnce(n int, run func(i int) error) error {
	errs := make([]error, n)
	var wg sync.WaitGroup
	for i := range n {
		wg.Go(func() { errs[i] = run(i) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// startInProcess waits until the node is ready. The caller stops a node that is not nil, even after an error.
func (s *story) startInProcess(ctx context.Context, site Site, clock func() time.Time) (*node.Node, error) {
	cfg, err := node.Load(site.Config)
	if err != nil {
		return nil, err
	}
	cfg.Channel = "tls13" // its handshakes are cheaper
	n, err := node.Start(ctx, cfg, node.Options{Clock: clock, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return nil, err
	}
	return n, poll(ctx, "the node of "+string(site.Dept), func() (bool, error) {
		status, _, _ := s.cluster.Get(ctx, site.Dept, "/readyz")
		return status == http.StatusOK, nil
	})
}

// A routineUse is a request that a rule permits under a statutory duty.
type routineUse struct {
	exchange.Covered
	requester exchange.Dept
	statute   string
}

func routineUses() (uses []routineUse, err error) {
	rules, err := Rules()
	for _, r := range rules {
		if !slices.Contains(r.Basis, policy.StatutoryDuty) || len(r.Params) > 0 {
			continue
		}
		for _, field := range slices.Sorted(maps.Keys(r.Fields)) {
			if views := r.Fields[field]; len(views) > 0 && views[0].Mode != exchange.Compare {
				uses = append(uses, routineUse{exchange.Covered{Provider: r.Provider, Matter: r.To[0].Matters[0],
					Purposes: r.Purposes[:1], Views: []exchange.ItemView{{Item: r.Item, View: views[0]}}, MaxReads: 1},
					r.To[0].Dept, r.Statute[0]})
				break
			}
		}
	}
	return uses, err
}

func (s *story) useRoutinely(ctx context.Context, use routineUse) error {
	act, article, _ := strings.Cut(use.statute, " ")
	duty, err := s.cluster.Client(use.requester).RegisterDuty(ctx, client.NewKey(), exchange.DutyForm{
		Covered: use.Covered, Statutes: []exchange.Statute{{Act: act, Article: article, Duty: "虚构的演示记录"}}})
	if err == nil {
		_, err = s.ask(ctx, use.requester, requestUnder(use.Covered, duty.ID), exchange.Allowed, exchange.NoRecord)
	}
	return err
}
