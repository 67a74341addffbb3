package health

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
)

const (
	// callTimeout is the time that a forwarded frame has, too.
	callTimeout = 3 * time.Second
	// maxSkew is how far ledger time may be ahead of a witness's clock before it refuses to cosign.
	maxSkew = 5 * time.Second
	// minOpinions is how many nodes must agree. While fewer voters respond, maxSubstitutes others count too.
	minOpinions    = 2
	maxSubstitutes = 3

	// After so many responses without a call from that voter, this node:
	askAfter    = 1 // asks to be called back
	doubtAfter  = 3 // polls the other voters too
	closedAfter = 4 // concludes that the voter cannot reach it
)

// A link is what this node has observed of one voter.
type link struct {
	polling  bool
	failed   bool   // the latest call
	report   Report // of the latest call
	skewed   bool   // its clock differs from this node's
	oneSided int    // responses since its last call arrived
}

// links polls the voters, and calls back the members that ask for it.
type links struct {
	peers   Peers
	clock   func() time.Time
	history *history

	mu        sync.Mutex
	polled    map[exchange.Dept]*link
	callBacks map[exchange.Dept]bool // requested ones; true once in progress
}

// poll calls the targets in the background, and forgets all other voters.
func (ls *links) poll(ctx context.Context, wg *sync.WaitGroup, targets []exchange.Dept, callable bool) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	maps.DeleteFunc(ls.polled, func(dept exchange.Dept, _ *link) bool { return !slices.Contains(targets, dept) })
	for _, dept := range targets {
		if ls.polled[dept] == nil {
			ls.polled[dept] = &link{}
		}
		l := ls.polled[dept]
		if l.polling {
			continue
		}
		l.polling = true
		if !callable {
			l.oneSided = 0
		}
		req := request{CallBack: l.oneSided >= askAfter}
		wg.Go(func() { ls.call(ctx, dept, l, req) })
	}
}

func (ls *links) call(ctx context.Context, dept exchange.Dept, l *link, req request) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	earliest := ls.clock().Add(-maxSkew)
	report, err := query(ctx, ls.peers, dept, req)
	latest := ls.clock().Add(maxSkew)
	ls.history.merge(report.Handovers)

	ls.mu.Lock()
	defer ls.mu.Unlock()
	next := link{failed: err != nil, report: report}
	if !report.Time.IsZero() {
		next.skewed = report.Time.Before(earliest) || report.Time.After(latest)
		next.oneSided = l.oneSided + 1
	}
	*l = next
}

// received records a member's call.
func (ls *links) received(from exchange.Dept, req request) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if l := ls.polled[from]; l != nil {
		l.oneSided = 0
	}
	if _, requested := ls.callBacks[from]; req.CallBack && !requested {
		ls.callBacks[from] = false
	}
}

// callBack makes the requested calls in the background, at most one at a time to each member.
func (ls *links) callBack(ctx context.Context, wg *sync.WaitGroup) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	for dept, begun := range ls.callBacks {
		if begun {
			continue
		}
		ls.callBacks[dept] = true
		wg.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, callTimeout)
			defer cancel()
			_, _ = Query(ctx, ls.peers, dept) // the member sees for itself whether the call arrives
			ls.mu.Lock()
			defer ls.mu.Unlock()
			delete(ls.callBacks, dept)
		})
	}
}

// A view is a copy of the links.
type view map[exchange.Dept]link

func (ls *links) view() view {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	v := make(view, len(ls.polled))
	for dept, l := range ls.polled {
		v[dept] = *l
	}
	return v
}

func (v view) count(match func(link) bool) (n int) {
	for _, l := range v {
		if match(l) {
			n++
		}
	}
	return n
}

// most reports whether the majority of the responding voters match. One voter is never enough: it may be the one that
// is sick, or lie.
func (v view) most(match func(link) bool) bool {
	n := v.count(match)
	return n >= minOpinions && 2*n > v.count(func(l link) bool { return !l.report.Time.IsZero() })
}
