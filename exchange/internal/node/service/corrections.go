package service

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/cluster"
)

// corrections is the broker towards the systems and people that deal with wrong values.
// Like an answer, what they are about may have been erased while this node was away.
type corrections struct{ service *Service }

// Corrections returns a page of the corrections to which this department is a party.
func (c corrections) Corrections(ctx context.Context, p exchange.Page) ([]exchange.Correction, string, error) {
	if err := c.service.cluster.SyncWithLeader(ctx); err != nil { // they have values, which may have been erased
		return nil, "", err
	}
	return c.stored(ctx, p)
}

// stored is Corrections without the leader, for a caller that shows no values.
func (c corrections) stored(ctx context.Context, p exchange.Page) ([]exchange.Correction, string, error) {
	if !c.service.cluster.CaughtUp() {
		return nil, "", cluster.NotCaughtUp("node.Corrections")
	}
	return c.service.services.Corrections.List(ctx, p)
}

// OnCorrection sets a function that is called before a holder is asked to correct a response. An error stops that. Call
// it before the service is in use.
func (s *Service) OnCorrection(fn func(ctx context.Context, response string) error) {
	s.onCorrection = fn
}

// FileCorrection asks a holder to correct a value.
func (c corrections) FileCorrection(ctx context.Context, system string, f exchange.CorrectionForm) (exchange.Correction, error) {
	if !c.service.cluster.CaughtUp() {
		return exchange.Correction{}, cluster.NotCaughtUp("node.FileCorrection")
	}
	if c.service.onCorrection != nil {
		if err := c.service.onCorrection(ctx, f.Exchange); err != nil {
			return exchange.Correction{}, err
		}
	}
	return c.service.broker.FileCorrection(ctx, system, f)
}

// AnswerCorrection says what this department has done about a value of its own.
func (c corrections) AnswerCorrection(ctx context.Context, system, id string, r exchange.CorrectionRuling) (exchange.Correction, error) {
	if !c.service.cluster.CaughtUp() {
		return exchange.Correction{}, cluster.NotCaughtUp("node.AnswerCorrection")
	}
	return c.service.services.Corrections.Rule(ctx, system, id, r)
}

// Correction returns one of them.
func (c corrections) Correction(ctx context.Context, id string) (exchange.Correction, error) {
	if !c.service.cluster.CaughtUp() {
		return exchange.Correction{}, cluster.NotCaughtUp("node.Correction")
	}
	if err := c.service.cluster.SyncWithLeader(ctx); err != nil {
		return exchange.Correction{}, err
	}
	return c.service.services.Corrections.Get(ctx, id)
}

// Corrections lists this department's corrections, and the others' unanswered and latest ones.
// Nothing in it tells whom they are about, or a value.
func (s *Service) Corrections(ctx context.Context) ([]exchange.Correction, error) {
	all, err := s.publisher.LedgerCorrections(ctx)
	if err != nil {
		return nil, err
	}
	at := map[string]int{}
	for i, c := range all {
		at[c.ID] = i
	}
	// Each page reads all of the department's corrections, so pages are large.
	for p, first := (exchange.Page{Limit: 1 << 14}), true; first || p.Cursor != ""; first = false {
		var own []exchange.Correction
		if own, p.Cursor, err = (corrections{s}).stored(ctx, p); err != nil {
			return nil, err
		}
		for _, c := range own {
			if i, listed := at[c.ID]; listed {
				all[i] = c.Bare()
			} else {
				all = append(all, c.Bare())
			}
		}
	}
	return all, nil
}

// byHand stands in the log where a system would.
const byHand = "administrator"

// Correct does what a person wants done about a correction, and returns how it stands then.
// Who looks at one is recorded, since it tells whom it is about.
func (s *Service) Correct(ctx context.Context, by admin.Principal, a admin.CorrectionAct) (c exchange.Correction, err error) {
	switch {
	case a.File != nil:
		c, err = corrections{s}.FileCorrection(ctx, byHand, *a.File)
	case a.Answer != nil:
		c, err = corrections{s}.AnswerCorrection(ctx, byHand, a.ID, *a.Answer)
	default:
		if c, err = (corrections{s}).Correction(ctx, a.ID); err == nil {
			err = s.query.RecordView(ctx, by, "show", 1, map[string]string{"correction": a.ID})
		}
		return c, err
	}
	return c.Bare(), err
}
