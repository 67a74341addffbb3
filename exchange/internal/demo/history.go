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
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/policy/calendar"
)

// recentDays is how many days before the story have routine requests, for the console's daily charts.
const recentDays = 21

// Every jump of the clock costs each node a ledger entry that is slow to verify. So most events share the same hour
// of a few days in each month.
const (
	busyDays = 5
	busyHour = 10
)

// An event is something that happened in the synthetic history. Events of the same time run concurrently.
type event struct {
	at  time.Time
	run func(context.Context) error
}

// A history is the work of the two months before the story, and of the story's own month so far.
type history struct {
	*story
	people        *Population
	unused        []exchange.Subject // adults who have no part in it yet
	earlier, last []time.Time        // the busy days of the month before last, and of last month
	events        []event
	nodes         map[exchange.Dept]*node.Node
	behind        atomic.Int64 // how far the nodes' clock is behind, as a time.Duration
	requests      atomic.Int64
}

// monthStart returns the beginning of the month that is n months after that of t.
func monthStart(t time.Time, n int) time.Time {
	year, month, _ := t.In(exchange.Zone()).Date()
	return time.Date(year, month+time.Month(n), 1, 0, 0, 0, 0, exchange.Zone())
}

// spread returns the beginnings of busyDays working days, evenly spaced from one midnight to another.
func spread(from, to time.Time) (chosen []time.Time) {
	var days []time.Time
	for day := from; day.Before(to); day = day.AddDate(0, 0, 1) {
		if working, _ := calendar.Shipped().Workday(day); working {
			days = append(days, day)
		}
	}
	for i := range busyDays {
		chosen = append(chosen, days[(2*i+1)*len(days)/(2*busyDays)])
	}
	return chosen
}

// planHistory returns the history with its events in order of time. It needs no running node.
func (s *story) planHistory() (*history, error) {
	h := &history{story: s, earlier: spread(monthStart(s.start, -2), monthStart(s.start, -1)),
		last: spread(monthStart(s.start, -1), monthStart(s.start, 0))}
	var err error
	if h.people, err = People(); err != nil {
		return nil, err
	}
	if h.unused, err = adults(); err != nil {
		return nil, err
	}
	h.planCases()
	h.planMisuse()
	h.planShares()
	h.add(h.last[0], busyHour, h.answerTopics)
	err = h.planRoutine()
	slices.SortStableFunc(h.events, func(a, b event) int { return a.at.Compare(b.at) })
	return h, err
}

// add plans an event at an hour of a day.
func (h *history) add(day time.Time, hour time.Duration, run func(context.Context) error) {
	h.events = append(h.events, event{day.Add(hour * time.Hour), run})
}

// take returns n people who have no other part in the history.
func (h *history) take(n int) []exchange.Subject {
	taken := h.unused[:n]
	h.unused = h.unused[n:]
	return taken
}

func (h *history) now() time.Time { return time.Now().Add(-time.Duration(h.behind.Load())) }

// makeHistory gives the console and the public site something to show. Before their processes start, the nodes run in
// this one, on a clock that jumps from one past event to the next.
func (s *story) makeHistory(ctx context.Context) (err error) {
	h, err := s.planHistory()
	if err != nil {
		return err
	}
	h.behind.Store(int64(time.Since(s.founded)))
	nodes := make([]*node.Node, len(s.cluster.Sites))
	defer func() {
		s.cluster.http.CloseIdleConnections()
		nodes = slices.DeleteFunc(nodes, func(n *node.Node) bool { return n == nil })
		err = errors.Join(err, allAtOnce(len(nodes), func(i int) error { return nodes[i].Stop(ctx) }))
	}()
	if err := allAtOnce(len(nodes), func(i int) (err error) {
		nodes[i], err = s.startInProcess(ctx, s.cluster.Sites[i], h.now)
		return err
	}); err != nil {
		return err
	}
	h.nodes = map[exchange.Dept]*node.Node{}
	for i, site := range s.cluster.Sites {
		h.nodes[site.Dept] = nodes[i]
	}
	for rest := h.events; len(rest) > 0; {
		at := rest[0].at
		n := 1
		for n < len(rest) && rest[n].at.Equal(at) {
			n++
		}
		h.behind.Store(int64(time.Since(at)))
		if err := allAtOnce(n, func(i int) error { return rest[i].run(ctx) }); err != nil {
			return fmt.Errorf("the history at %s: %w", at.Format(time.DateTime), err)
		}
		rest = rest[n:]
	}
	s.print("%d days of synthetic history are recorded: %d requests, whose case numbers start with SYNTHETIC",
		int(s.start.Sub(s.founded).Hours()/24), h.requests.Load())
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
	cfg, err := host.Load(site.Config)
	if err != nil {
		return nil, err
	}
	cfg.Channel = "tls13" // its handshakes are cheaper
	n, err := node.Start(ctx, cfg, host.Options{Clock: clock, Log: slog.New(slog.DiscardHandler)})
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
	rules, err := rules()
	for _, r := range rules {
		if !slices.Contains(r.Basis, exchange.BasisStatutoryDuty) || len(r.Params) > 0 {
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

// planRoutine adds a few requests under a statutory duty to some recent days.
func (h *history) planRoutine() error {
	uses, err := routineUses()
	if err != nil {
		return err
	}
	midnight := monthStart(h.start, 0).AddDate(0, 0, h.start.In(exchange.Zone()).Day()-1)
	days := spread(midnight.AddDate(0, 0, -recentDays), midnight)
	for i, subject := range h.take(3*busyDays + 2) {
		use := uses[i%len(uses)]
		use.Subject = subject
		use.Case = exchange.Case(fmt.Sprintf("SYNTHETIC-%03d", i))
		h.add(days[i%busyDays], busyHour, func(ctx context.Context) error { return h.useRoutinely(ctx, use, operator) })
	}
	return nil
}

func (h *history) useRoutinely(ctx context.Context, use routineUse, by exchange.Operator) error {
	act, article, _ := strings.Cut(use.statute, " ")
	use.NotAfter = h.now().Add(time.Hour)
	duty, err := h.cluster.Client(use.requester).RegisterDuty(ctx, client.NewKey(), exchange.DutyForm{
		Covered: use.Covered, Statutes: []exchange.Statute{{Act: act, Article: article, Duty: "虚构的演示记录"}}})
	if err != nil {
		return err
	}
	q := requestUnder(use.Covered, duty.ID)
	q.Operator = by
	h.requests.Add(1)
	_, err = h.ask(ctx, use.requester, q, exchange.Allowed, exchange.NoRecord)
	return err
}
