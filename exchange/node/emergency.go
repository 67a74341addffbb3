package node

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"xinqiao/exchange/governance"
	"xinqiao/policy/authority"
)

// openEmergencies counts the emergencies that wait for their review, by this department's
// part in them.
type openEmergencies struct {
	requester, holder, others atomic.Int64
	doubted                   atomic.Int64 // this department's, or at its data
	suspended                 atomic.Bool  // this department's right to others
}

func (n *Node) countEmergencies(ctx context.Context) error {
	list, err := n.broker.Emergencies(ctx)
	if err != nil {
		return err
	}
	var requester, holder, others, doubted int64
	for _, e := range list {
		if e.Doubted() && (e.Grantee == n.host.Config.Department || e.Provider == n.host.Config.Department) {
			doubted++
		}
		switch {
		case e.Verdict != "":
		case e.Grantee == n.host.Config.Department:
			requester++
		case e.Provider == n.host.Config.Department:
			holder++
		default:
			others++
		}
	}
	n.urgent.requester.Store(requester)
	n.urgent.holder.Store(holder)
	n.urgent.others.Store(others)
	n.urgent.doubted.Store(doubted)
	n.urgent.suspended.Store(len(authority.Suspended(list, n.host.Config.Department, n.host.Clock())) > 0)
	return nil
}

// Review reviews another department's emergency in this one's name and returns how it
// stands then.
func (n *Node) Review(ctx context.Context, a governance.ReviewAct) (authority.Emergency, error) {
	s, err := n.wholeStanding(ctx)
	if err != nil {
		return authority.Emergency{}, err
	}
	change, err := s.Review(a, n.host.Config.Department, n.host.Clock())
	if err != nil {
		return authority.Emergency{}, err
	}
	if err := n.host.AppendFact(ctx, &change); err != nil {
		return authority.Emergency{}, err
	}
	list, err := n.broker.Emergencies(ctx)
	if err != nil {
		return authority.Emergency{}, err
	}
	for _, e := range list {
		if e.ID == a.Emergency && e.By == n.host.Config.Department && (e.Verdict == a.Verdict || slices.Contains(e.Doubts, e.By)) {
			n.host.Log.Info("emergency reviewed", "emergency", e.ID, "verdict", string(a.Verdict))
			return e, nil
		}
	}
	return authority.Emergency{}, fmt.Errorf("%w: somebody else's came first, or the ledger's time is before its end: see how it stands now", authority.ErrReview)
}
