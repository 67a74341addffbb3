package match

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/matches"
)

const (
	runEvery    = 100 * time.Millisecond
	stepsAtOnce = 4 // matches
	// stepsInTurn is how many steps a match takes before the others get a turn.
	stepsInTurn = 8
	stepWithin  = 5 * time.Minute
	firstPause  = 500 * time.Millisecond
	longPause   = 2 * time.Minute
)

// Run advances the signed matches and their confirmations until ctx ends.
func (s *Service) Run(ctx context.Context) {
	s.due.Every(ctx, s.member.Log, runEvery, "failed to advance a match", func(ctx context.Context) error {
		return s.due.RunOnce(ctx, s.takeTurn)
	})
}

func (s *Service) takeTurn(ctx context.Context, job jobs.Job[time.Time]) error {
	for range stepsInTurn {
		if advanced, err := s.advance(ctx, job.Key); !advanced || err != nil {
			return err
		}
	}
	return nil
}

// advance takes one step of a match and stores its outcome. Repeating a step after a crash has no further effect.
func (s *Service) advance(ctx context.Context, key []byte) (advanced bool, _ error) {
	defer s.member.DB.Lock(matchFolder(key).lockName())()
	r, err := s.load(key)
	if err != nil || !r.State.Running() && !r.confirming() {
		return false, err
	}
	err = s.step(ctx, r)
	switch {
	case ctx.Err() != nil:
		return false, ctx.Err()
	case hasCode(err, codeRunning):
		r.note(nil)
		return false, s.save(r, 0)
	case err == nil:
		r.Pause = 0
	case isFinal(err):
		r.stop(err)
	default:
		r.Pause = jobs.Backoff(r.Pause, firstPause, longPause)
	}
	if err != nil {
		s.member.Log.Info("a step of a match failed", "match", r.ID, "state", string(r.State), "err", err)
	}
	r.note(err)
	return err == nil, s.save(r, r.Pause)
}

func (s *Service) step(ctx context.Context, r *record) error {
	ctx, cancel := context.WithTimeout(ctx, stepWithin)
	defer cancel()
	switch {
	case !s.cfg.MayAsk(r.System):
		return ErrNoAccess
	case r.confirming():
		return s.confirmSome(ctx, r)
	case !s.member.Clock().Before(r.Expires):
		return ErrTooLate
	case r.State == matches.Admitting:
		return s.admit(ctx, r)
	case r.State == matches.Sending:
		return s.sendChunk(ctx, r)
	}
	return s.fetchResult(ctx, r)
}

// stop ends the match or its confirmation for a cause that no retry removes.
func (r *record) stop(cause error) {
	r.Attempt++
	switch {
	case r.confirming():
		r.Confirmation.Running = false
	case cause == ErrSignAgain:
		r.State = matches.Prepared
		r.Signatures = nil
	case exchange.Is(cause, exchange.Denied):
		r.State = matches.Denied
	default:
		r.State = matches.Failed
	}
}

// note shows the outcome of the last step to the caller.
func (r *record) note(err error) {
	if r.Confirmation != nil {
		r.Confirmation.Problem = problemOf(err)
	} else {
		r.Problem = problemOf(err)
	}
}
