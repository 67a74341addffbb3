package status

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/peer"
)

// surveyTimeout is how long a member has to respond.
const surveyTimeout = 2 * time.Second

// survey queries all members concurrently and fills in their reachability, version and lag.
func survey(ctx context.Context, members []admin.MemberStatus,
	query func(context.Context, exchange.Dept) (peer.Status, error)) {
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	responses := make([]peer.Status, len(members))
	var wg sync.WaitGroup
	for i := range members {
		wg.Go(func() {
			if s, err := query(ctx, members[i].Department); err != nil {
				err = cause(err)
				members[i].Error = err.Error()
				members[i].ErrorKey, _ = err.(*exchange.Message)
			} else {
				members[i].Reachable, responses[i] = true, s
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
			m.Version, m.Halted, m.Lag = version(s), s.Halted, new(longest-min(longest, s.Verified))
			m.CannotSign = m.CannotSign || s.NoKey
		}
	}
}

// cause drops the peer client's wording, which is about retrying an exchange.
func cause(err error) error {
	if errors.Is(err, context.DeadlineExceeded) {
		return exchange.Errorf("no response within %d seconds", surveyTimeout/time.Second)
	}
	if e, ok := errors.AsType[*exchange.Error](err); ok && e.Err != nil {
		return e.Err
	}
	return err
}

// version returns a peer's version in a form that is safe for a terminal and a metric label.
func version(s peer.Status) string {
	unprintable := func(r rune) bool { return r <= ' ' || r > '~' }
	switch {
	case s.Version == "":
		return "0.1.0" // the only release that reports none
	case len(s.Version) > 64 || strings.ContainsFunc(s.Version, unprintable):
		return "unknown"
	}
	return s.Version
}
