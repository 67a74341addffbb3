package status

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
)

// cosignWithin is how long an entry may lack a checkpoint before releases stop.
const cosignWithin = 10 * time.Second

// quorums counts the voters and witnesses in a survey, and returns the witnesses that cannot cosign. A witness that
// was not surveyed counts as available.
func (m *Monitor) quorums(members []admin.MemberStatus) (s admin.ClusterStatus, missing []string) {
	witnesses := m.host.Ledger.AppliedWitnesses()
	down := map[exchange.Dept]bool{}
	var replicating, skewed int
	for _, member := range members {
		if member.Fault == string(health.Clock) { // it may still cosign, so it costs a spare node but no quorum
			member.Fault = ""
			if member.Voter || slices.Contains(witnesses, member.Department) {
				skewed++
			}
		}
		works := member.Reachable && !member.Halted && member.Fault == ""
		down[member.Department] = !works || member.CannotSign
		reachable, replicates := votingHost(member)
		if replicates {
			replicating++
		}
		if reachable {
			s.ReachableVoters++
		}
	}
	for _, dept := range witnesses {
		if down[dept] || m.host.Ledger.CheckSigner(dept) != nil {
			missing = append(missing, string(dept))
		}
	}
	s.Voters, s.Witnesses, s.AvailableWitnesses = m.replica.Stats().Voters, len(witnesses), len(witnesses)-len(missing)
	s.Quorum, s.CosignQuorum = s.Voters/2+1, checkpoint.Quorum(s.Witnesses)
	s.FailureTolerance = min(replicating-s.Quorum, s.AvailableWitnesses-s.CosignQuorum)
	s.FailureTolerance -= min(skewed, max(s.FailureTolerance, 0))
	if own, _ := m.Fault(); own == "" && m.stalled() { // a sick node misses the checkpoints of the others
		s.FailureTolerance = min(s.FailureTolerance, -1)
	}
	return s, missing
}

// stalled reports whether an entry has waited too long for a checkpoint, whatever the members say of themselves.
func (m *Monitor) stalled() bool {
	stats, since := m.host.Ledger.Stats(), m.host.Clock().Add(-cosignWithin)
	if stats.CosignedSize >= stats.Size || stats.CosignedTime.After(since) {
		return false
	}
	raw, err := m.host.Ledger.Leaf(stats.CosignedSize)
	if err != nil {
		return true
	}
	leaf, _, err := ledger.DecodeLeaf(raw)
	return err != nil || leaf.At().Before(since)
}

// Cosigning returns how many more nodes may fail by the latest survey, and why checkpoints cannot be cosigned, or "".
func (m *Monitor) Cosigning() (tolerance int, problem string) {
	tolerance, key := m.cosigning()
	if key != nil {
		problem = key.Error()
	}
	return tolerance, problem
}

func (m *Monitor) cosigning() (tolerance int, problem *exchange.Message) {
	latest := m.latest.Load()
	s, missing := m.quorums(latest.members)
	switch {
	case s.Witnesses == 0:
		problem = exchange.Messagef("this node has not received the ledger yet")
	case m.host.Ledger.Stats().CosignedTime.After(latest.began): // busy members cosign although they miss a survey
		s.FailureTolerance = max(s.FailureTolerance, 0)
	case s.AvailableWitnesses < s.CosignQuorum:
		problem = exchange.Messagef("%d of %d witnesses can cosign and %d are needed; missing: %s",
			s.AvailableWitnesses, s.Witnesses, s.CosignQuorum, strings.Join(missing, ", "))
	case m.stalled():
		_, own := m.Fault()
		problem = cmp.Or(own, latest.stallCause())
	}
	return s.FailureTolerance, problem
}

// stallCause says why entries get no checkpoint although enough witnesses are available.
func (d diagnosis) stallCause() *exchange.Message {
	if d.leader == "" {
		return exchange.Messagef("no quorum has cosigned the latest entries")
	}
	return cmp.Or(d.member(d.leader).ProblemKey,
		exchange.Messagef("no quorum has cosigned the latest entries; run xinqiao doctor at the leader, %s", d.leader))
}
