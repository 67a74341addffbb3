package review

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/oversight/signing"
)

const (
	retryNotice = time.Minute
	// repeatNotice lets a holder that was restored from a backup get its notices back.
	repeatNotice = 24 * time.Hour
)

// A notice tells a holder what the requester has decided about the holder's entries. Its steps have neither texts nor
// the administrators' names.
type notice struct {
	Review  string   `cbor:"1,keyasint"`
	Entries []uint64 `cbor:"2,keyasint"`
	Steps   []step   `cbor:"3,keyasint"`
	// Proof has the signatures of the only step.
	Proof *signing.Proof `cbor:"4,keyasint,omitempty"`
}

// accesses returns the readable entries that a department has requested, by holder.
func (c *Cases) accesses(requester exchange.Dept, entries []uint64) (map[exchange.Dept]*record, error) {
	byHolder := map[exchange.Dept]*record{}
	for _, index := range entries {
		row, err := c.cfg.Row(index)
		if err != nil && !exchange.Is(err, exchange.NotFound) {
			return nil, err
		} else if err == nil && row.Open && row.Requester == requester {
			r := cmp.Or(byHolder[row.Holder], &record{})
			byHolder[row.Holder], r.Entries = r, append(r.Entries, index)
			c.addOperator(r, requester, row.Operator)
		}
	}
	return byHolder, nil
}

// decisionsIn returns the verdict and the suspensions of r's operators among steps, without their texts and signers.
func (r *record) decisionsIn(steps []step, by exchange.Dept) (list []step) {
	for _, s := range steps {
		if s.Action == exchange.StepConfirmed && slices.Contains(exchange.Verdicts(), s.Verdict) {
			list = append(list, step{Action: s.Action, At: s.At, Verdict: s.Verdict})
		} else if slices.Contains(r.Operators, exchange.ReviewedOperator{Department: by, Operator: s.Operator}) {
			list = append(list, step{Action: exchange.StepSuspended, At: s.At, Operator: s.Operator})
		}
	}
	return list
}

// NotifyHolders sends each decided case to the holders of its entries until ctx ends.
func (c *Cases) NotifyHolders(ctx context.Context, send func(context.Context, exchange.Dept, []byte) error) {
	next := map[*record]time.Time{}       // a case that changes is a new record, and so due at once
	down := map[exchange.Dept]time.Time{} // until when a holder is not tried
	jobs.Every(ctx, c.member.Log, settleEvery, "failed to notify holders of verdicts", func(ctx context.Context) error {
		now := c.member.Clock()
		maps.DeleteFunc(next, func(_ *record, at time.Time) bool { return !now.Before(at) })
		due, _ := c.find(func(r *record) bool { // Run reports the error
			return next[r].IsZero() && len(r.decisionsIn(r.Steps, c.member.Self)) > 0
		})
		for _, r := range due {
			byHolder, err := c.accesses(c.member.Self, r.Entries)
			if err != nil {
				return err
			}
			next[r] = now.Add(repeatNotice)
			for holder, held := range byHolder {
				for _, n := range c.notices(r, holder, held) {
					if now.Before(down[holder]) {
						next[r] = down[holder]
					} else if err := send(ctx, holder, canon.MustMarshal(n)); err != nil {
						c.member.Log.Info("a verdict or suspension awaits delivery", "holder", holder, "err", err)
						down[holder] = now.Add(retryNotice)
						next[r] = down[holder]
					}
				}
			}
		}
		return nil
	})
}

// notices returns a notice for each decision, with its signatures if it has any. held is the holder's part of the case.
func (c *Cases) notices(r *record, holder exchange.Dept, held *record) (list []notice) {
	if holder == c.member.Self {
		return nil
	}
	for _, s := range r.Steps {
		decision := held.decisionsIn([]step{s}, c.member.Self)
		if len(decision) == 0 {
			continue
		}
		signed := []*signing.Signed{s.Signed}
		if s.Action == exchange.StepConfirmed {
			signed = []*signing.Signed{r.proposal().Signed, s.Signed}
		}
		n := notice{Review: r.ID, Entries: held.Entries, Steps: decision}
		if entries, proof := signing.Prove(c.member.Engine, holder, signed...); proof != nil {
			n.Entries = entries
			n.Proof = proof
		}
		list = append(list, n)
	}
	return list
}
