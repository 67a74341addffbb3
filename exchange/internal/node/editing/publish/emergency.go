package publish

import (
	"context"
	"fmt"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// Review reviews another department's emergency in this one's name and returns how it
// stands then.
func (p *Publisher) Review(ctx context.Context, a governance.ReviewAct) (authority.Emergency, error) {
	return p.ReviewSigned(ctx, a, gm.Digest{})
}

// ReviewSigned is Review with a commitment to the statement that an officer signed.
func (p *Publisher) ReviewSigned(ctx context.Context, a governance.ReviewAct,
	commitment gm.Digest) (authority.Emergency, error) {
	var change ledger.FactChange
	err := p.confirmRefusal(ctx, authority.ErrReview, func() error {
		s, err := p.wholeSnapshot(ctx)
		if err != nil {
			return err
		}
		change, err = s.Review(a, p.host.Config.Department, p.host.Clock())
		return err
	})
	if err != nil {
		return authority.Emergency{}, err
	}
	change.Commitment = commitment
	if err := p.host.AppendFact(ctx, &change); err != nil {
		return authority.Emergency{}, err
	}
	list, err := p.services.Consents.Emergencies(ctx)
	if err != nil {
		return authority.Emergency{}, err
	}
	for _, e := range list {
		if e.ID == a.Emergency && e.By == p.host.Config.Department && (e.Verdict == a.Verdict || slices.Contains(e.Doubts, e.By)) {
			p.host.Log.Info("emergency reviewed", "emergency", e.ID, "verdict", string(a.Verdict))
			return e, nil
		}
	}
	return authority.Emergency{}, fmt.Errorf(
		"%w: another review came first, or the emergency has not expired by the ledger's clock", authority.ErrReview)
}
