package growth

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"
	"time"

	"xinqiao/exchange"
)

// startTimeout bounds one start of the nodes, with its migration and its measurements.
const startTimeout = time.Hour

// measureHistory generates a history and starts the program on it twice.
func measureHistory(ctx context.Context, dir string, exchanges int, o Options) (h History, err error) {
	// The history ends before now: ledger time never goes back, and the program uses the real clock.
	n, err := newNetwork(dir, o.Program, 1, -time.Duration(exchanges)*exchangeInterval-time.Hour)
	if err != nil {
		return h, err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	progress := func(format string, args ...any) {
		o.Progress("history of %d: %s", exchanges, fmt.Sprintf(format, args...))
	}
	if err := n.run(ctx, func() error { return n.exchanges(ctx, 0, 1) }); err != nil {
		return h, err
	}
	h.Exchanges = exchanges
	var probes []probe
	history := plan{exchanges, []exchange.Dept{holder, bystander}, distinctSubjects}
	if h.Entries, probes, err = generate(ctx, n, history, progress); err != nil {
		return h, fmt.Errorf("generate: %w", err)
	}
	progress("first start")
	if h.FirstStart, err = n.measureStart(ctx, probes); err != nil {
		return h, fmt.Errorf("first start: %w", err)
	}
	progress("restart")
	if h.Restart, err = n.measureStart(ctx, probes); err != nil {
		return h, fmt.Errorf("restart: %w", err)
	}
	return h, nil
}

// A probe is a subject with the ledger index of the only access to its data.
type probe struct {
	subject exchange.Subject
	index   uint64
}

// measureStart runs the holder and the bystander as processes. The holder needs a second voter, because a search by
// person is recorded on the ledger.
func (n *network) measureStart(ctx context.Context, probes []probe) (s Start, err error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	defer n.Stop()
	depts := []exchange.Dept{bystander, holder}
	for _, dept := range depts {
		if err := n.Start(dept, collectorSettings()...); err != nil {
			return s, err
		}
	}
	for _, p := range probes {
		if err := n.awaitSearch(ctx, p); err != nil {
			return s, err
		}
	}
	m, err := n.metrics(ctx, holder, cpuMetric)
	if err != nil {
		return s, err
	}
	s.SearchCPU = m[cpuMetric]
	other := make(chan error, 1)
	go func() {
		_, err := n.awaitIdle(ctx, bystander)
		if err == nil {
			s.BystanderHeap, err = n.liveHeap(ctx, bystander)
		}
		other <- err
	}()
	if s.IdleCPU, err = n.awaitIdle(ctx, holder); err == nil {
		s.HolderHeap, err = n.liveHeap(ctx, holder)
	}
	if err = errors.Join(err, <-other); err != nil {
		return s, err
	}
	for _, dept := range depts { // Stop would kill a slow node, and the next start would not be an ordinary one
		err = errors.Join(err, n.Signal(dept, syscall.SIGTERM))
	}
	return s, errors.Join(err, n.Wait(ctx, holder), n.Wait(ctx, bystander))
}

// awaitSearch searches the holder's node for a subject until it responds, and checks the result.
func (n *network) awaitSearch(ctx context.Context, p probe) error {
	var rows []exchange.LedgerRow
	var unavailable error
	err := poll(ctx, 200*time.Millisecond, func() (done bool, err error) {
		for _, dept := range []exchange.Dept{holder, bystander} {
			if !n.Running(dept) {
				return false, n.WaitReady(ctx, dept) // fails at once, with the end of the node's log
			}
		}
		rows, _, err = n.Client(holder).Once().Search(ctx, exchange.LedgerQuery{Subject: p.subject.ID})
		if exchange.Is(err, exchange.Invalid) || exchange.Is(err, exchange.Denied) {
			return false, err
		}
		unavailable = err
		return err == nil, nil
	})
	if err != nil {
		return fmt.Errorf("search by person: %w", errors.Join(err, unavailable))
	}
	rows = slices.DeleteFunc(rows, func(r exchange.LedgerRow) bool { return r.Kind != "access" })
	if len(rows) != 1 || rows[0].Index != p.index || !rows[0].Open {
		return fmt.Errorf("search by person: got %+v, want the access at index %d with its detail", rows, p.index)
	}
	return nil
}
