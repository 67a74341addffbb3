package status

import (
	"cmp"
	"context"
	"slices"
	"time"

	"xinqiao/exchange/internal/admin"
)

// idleSurveyEvery replaces surveyEvery between two healthy members of which one is idle. In a city, that is nearly
// every pair.
const idleSurveyEvery = 3 * surveyEvery

// NotePoll records that somebody watches this node's readiness, so that its next survey covers the voters and witnesses
// even if it is idle.
func (m *Monitor) NotePoll() { m.polled.Store(true) }

// surveyDue surveys the watched members, except those whose last result may stand. Only Run calls it.
func (m *Monitor) surveyDue(ctx context.Context) diagnosis {
	due := m.watched()
	previous := m.latest.Load()
	tolerance, _ := m.Cosigning()
	calm := tolerance >= 0 && m.health.Report().Suspected == "" && previous.leader == m.replica.Leader()
	if !calm || time.Since(m.lastComplete) >= idleSurveyEvery {
		m.lastComplete = time.Now() // for a duration only
		return m.survey(ctx, due)
	}
	var kept []admin.MemberStatus
	self := m.host.Config.Department
	selfIdle := !m.polled.Swap(false) && m.host.Ledger.Idle(self)
	due = slices.DeleteFunc(due, func(member admin.MemberStatus) bool {
		last := previous.member(member.Department)
		healthy := last.Reachable && !last.Halted && last.Fault == "" && !last.CannotSign && !member.CannotSign
		stands := healthy && member.Department != self && (selfIdle || m.host.Ledger.Idle(member.Department))
		if stands {
			kept = append(kept, last)
		}
		return stands
	})
	d := m.survey(ctx, due)
	d.members = append(d.members, kept...)
	slices.SortFunc(d.members, func(a, b admin.MemberStatus) int { return cmp.Compare(a.Department, b.Department) })
	return d
}
