package status

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/peer"
)

// surveyTimeout is how long a member has to respond.
const surveyTimeout = 2 * time.Second

// A response is what a member says of itself. One with a hung disk may send only its health.
type response struct {
	peer.Status
	health health.Report
}

// survey queries all members concurrently and fills in their reachability, version, lag and fault.
func survey(ctx context.Context, members []admin.MemberStatus,
	query func(context.Context, exchange.Dept) (response, error)) []response {
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	responses := make([]response, len(members))
	var wg sync.WaitGroup
	for i := range members {
		wg.Go(func() {
			m := &members[i]
			r, err := query(ctx, m.Department)
			responses[i] = r
			m.Fault = string(r.health.Fault)
			m.Reachable = err == nil
			if err != nil {
				m.LookupFailed = health.DescribeLookup(err) != nil
				err = cause(err, m.Peer)
				m.Error = err.Error()
				m.ErrorKey, _ = err.(*exchange.Message)
			}
		})
	}
	wg.Wait()
	var longest uint64
	for _, s := range responses {
		longest = max(longest, s.Size)
	}
	for i, s := range responses {
		if m := &members[i]; m.Reachable {
			m.Version, m.Halted, m.Lag = version(s.Status), s.Halted, new(longest-min(longest, s.Verified))
			m.CannotSign = m.CannotSign || s.NoKey
		}
	}
	return responses
}

// cause drops the peer client's wording, which is about retrying an exchange.
func cause(err error, addr string) error {
	if lookup := health.DescribeLookup(err); lookup != nil {
		return lookup
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return exchange.Errorf("no response within %d seconds at the peer port, %s", surveyTimeout/time.Second, addr)
	}
	if e, ok := errors.AsType[*exchange.Error](err); ok && e.Err != nil {
		return e.Err
	}
	return err
}

// version returns a peer's version in a form that is safe for a terminal and a metric label.
func version(s peer.Status) string {
	unprintable := func(r rune) bool { return r <= ' ' || r > '~' }
	if s.Version == "" || len(s.Version) > 64 || strings.ContainsFunc(s.Version, unprintable) {
		return "unknown"
	}
	return s.Version
}
