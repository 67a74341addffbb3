package status

import (
	"context"
	"maps"
	"slices"
	"time"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/audit"
)

const (
	pageWait = 150 * time.Millisecond // for a new survey
	maxAge   = time.Minute            // of a survey that a page shows
	maxLag   = 1000                   // entries; a healthy member is behind by those in flight
)

// Exchange has Run survey all members. It does not wait for slow ones, and then reports the previous surveys.
func (m *Monitor) Exchange(ctx context.Context) (e audit.Exchange) {
	done := make(chan struct{})
	select {
	case m.requests <- done:
	default: // a survey is requested already
	}
	select {
	case <-done:
	case <-time.After(pageWait):
	}
	known := m.Latest()
	quorums, _ := m.quorums(known)
	if all := m.everyone.Load(); all != nil && m.host.Clock().Sub(all.began) < maxAge {
		known = slices.Concat(known, all.members)
	}
	for _, s := range m.members(slices.Collect(maps.Keys(m.host.Members()))) {
		member := audit.Member{Department: s.Department, Voter: s.Voter, Health: audit.Unchecked}
		i := slices.IndexFunc(known, func(k admin.MemberStatus) bool { return k.Department == s.Department })
		if i >= 0 {
			member.Health = healthOf(known[i])
		}
		e.Members = append(e.Members, member)
	}
	e.Tolerance = quorums.FailureTolerance
	return e
}

// Faulty returns the members that had a problem in the latest background survey.
func (m *Monitor) Faulty() (list []audit.Member) {
	for _, s := range m.Latest() {
		if health := healthOf(s); health.Faulty() {
			list = append(list, audit.Member{Department: s.Department, Health: health})
		}
	}
	return list
}

func healthOf(s admin.MemberStatus) audit.Health {
	switch {
	case s.Fault != "" && !s.Halted && !s.CannotSign:
		return audit.Health(s.Fault)
	case !s.Reachable:
		return audit.Unreachable
	case s.Halted:
		return audit.Halted
	case s.CannotSign:
		return audit.CannotSign
	case *s.Lag > maxLag:
		return audit.Lagging
	}
	return audit.Healthy
}

// pause waits for the next background survey, and meanwhile serves a request of Exchange.
func (m *Monitor) pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	case done := <-m.requests:
		m.surveyAll(ctx)
		close(done)
	}
}
