package recall

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/ledger"
)

const lostReason = "节点恢复时可能丢失了这些留存材料，请重新申请。A restore may have lost these deposits. Request them again."

// isByNode reports whether a fact has a recall that a holder's node may make without signatures. It can revoke any of
// its deposits anyway.
func (s *Service) isByNode(f *ledger.Fact) bool {
	r, err := governance.ReadRecall(s.member.Engine, f.Content)
	return err == nil && r.Form.Item.Class() == exchange.DepositClass && len(r.Bundle.Signatures) == 0 &&
		r.Manifest.Publisher == f.Author && r.Manifest.Origin == s.member.Ledger.Origin() &&
		!r.Form.To.After(f.Time.Add(ledger.ClockBound))
}

// RecallLostDeposits recalls the responses that may have a deposit which a restore has lost and cannot name (see
// recovery.Unmarked). Its owner can no longer find it to withdraw it. It returns when that is done or ctx has ended.
func (s *Service) RecallLostDeposits(ctx context.Context, restores recovery.Record) {
	ctx, done := context.WithCancel(ctx)
	defer done()
	jobs.Every(ctx, s.member.Log, time.Second, "failed to recall lost deposits", func(ctx context.Context) error {
		settled, err := s.settleDeposits(ctx, restores)
		if settled && err == nil {
			done()
		}
		return err
	})
}

func (s *Service) settleDeposits(ctx context.Context, restores recovery.Record) (settled bool, err error) {
	unmarked, err := restores.Unmarked()
	if err != nil || unmarked.Settled {
		return unmarked.Settled, err
	}
	state, err := restores.State()
	if err != nil {
		return false, err
	}
	if state.RestoredAt == 0 {
		return true, restores.SettleUnmarked()
	}
	feature, err := s.member.Fact(ctx, ledger.FactFeature, ledger.Feature06.Key())
	if err != nil || feature == nil { // release 0.5.0 would ignore a recall without signatures
		return false, local.LedgerError("recall.Deposits", err)
	}
	to := local.FromMillis(min(state.RestoredAt, feature.Time.UnixMilli())) // since the feature, all have marks
	oldest := to.AddDate(-exchange.MaxDepositYears, 0, 0)
	from := local.FromMillis(max(unmarked.LostSince, oldest.UnixMilli()))
	if from.Before(to) {
		err = s.recallDeposits(ctx, from, to)
	}
	if err != nil {
		return false, err
	}
	return true, restores.SettleUnmarked()
}

// recallDeposits is idempotent, because the same period gives the same document.
func (s *Service) recallDeposits(ctx context.Context, from, to time.Time) error {
	p := s.member
	listed, err := p.Listed(ctx)
	if err != nil {
		return err
	}
	for _, l := range listed {
		if l.Holder != p.Self || l.Item.Class() != exchange.DepositClass {
			continue
		}
		form := exchange.RecallForm{Item: l.Item, From: from, To: to, Reason: lostReason}
		r, err := governance.NewRecall(p.Engine, p.Ledger.Origin(), p.Self, form, to)
		if err != nil {
			return err
		}
		content, err := r.Bundle.Encode()
		if err != nil {
			return err
		}
		_, err = s.publish(ctx, r, content)
		if err != nil && !exchange.Is(err, exchange.Invalid) { // which means that there is no response to recall
			return err
		}
	}
	return nil
}
