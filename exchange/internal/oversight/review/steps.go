package review

import (
	"bytes"
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/internal/oversight/staff"
)

const (
	// maxSteps limits a case's history. The steps that end a case or stop an operator are always possible.
	maxSteps = 200
	// maxDeadline is how far ahead the deadline of a justification may be.
	maxDeadline = 366 * 24 * time.Hour
	// suspendWithin limits the wait for a quorum.
	suspendWithin = 15 * time.Second
)

// An Act is a step that an officer wants to take.
type Act struct {
	Case   string
	Action exchange.ReviewAction
	// Seen is the number of steps that the officer's page showed. It makes a repeated or overtaken act fail.
	Seen     int
	Text     string
	Verdict  exchange.Verdict  // of StepProposed
	Due      time.Time         // of StepAsked
	Operator exchange.Operator // of StepSuspended
}

// NeedsSignature reports whether the act goes through Statement and Sign instead of Take.
func (a Act) NeedsSignature() bool {
	return a.Action == exchange.StepProposed || a.Action == exchange.StepConfirmed || a.Action == exchange.StepSuspended
}

// permits returns why an officer cannot take an action now, or nil.
func (r *record) permits(people *staff.Directory, o Officer, action exchange.ReviewAction) error {
	if people.Is(o.ID, r.Involved...) {
		return ErrOwnAct
	}
	role, state := o.investigates(), r.undecided()
	switch action {
	case exchange.StepAsked, exchange.StepJustified:
		if len(r.Steps) >= maxSteps {
			return ErrTooManySteps
		}
	case exchange.StepProposed:
	case exchange.StepConfirmed, exchange.StepReturned:
		role, state = role || o.Role == exchange.OwnerAdmin, r.State == exchange.ReviewAwaitingSignature
		if state && r.proposal().By == o.ID {
			return ErrSamePerson
		}
	case exchange.StepSuspended:
		verdict := r.proposal().Verdict
		state = r.State != exchange.ReviewClosed || verdict == exchange.VerdictMisuse ||
			verdict == exchange.VerdictProceduralLapse
	default:
		return ErrState
	}
	switch {
	case !role:
		return ErrRole
	case !state:
		return ErrState
	}
	return nil
}

// overtaken reports whether an act answers a proposed verdict that the officer's page showed and that no longer waits.
func (r *record) overtaken(o Officer, a Act) bool {
	_, proposed := r.last(exchange.StepProposed)
	return (a.Action == exchange.StepConfirmed || a.Action == exchange.StepReturned) &&
		(o.investigates() || o.Role == exchange.OwnerAdmin) && r.State != exchange.ReviewAwaitingSignature &&
		proposed > 0 && proposed <= a.Seen && a.Seen < len(r.Steps)
}

// plan checks an act against a case and returns its step.
func (c *Cases) plan(r *record, o Officer, a Act) (s step, err error) {
	switch {
	case r.overtaken(o, a):
		return s, ErrNotWaiting
	case !r.visibleTo(o):
		return s, errNoCase()
	case a.Seen != len(r.Steps) && a.Action != exchange.StepSuspended: // stopping somebody does not wait for a reload
		return s, ErrStale
	}
	if err := r.permits(c.cfg.Staff, o, a.Action); err != nil {
		return s, err
	}
	now := c.member.Clock()
	s = step{Action: a.Action, By: o.ID, At: now.UnixMilli()}
	switch a.Action {
	case exchange.StepAsked:
		if s.Due = a.Due.UnixMilli(); !a.Due.After(now) || a.Due.Sub(now) > maxDeadline {
			return s, ErrDeadline
		}
	case exchange.StepProposed:
		if s.Verdict = a.Verdict; !slices.Contains(exchange.Verdicts(), a.Verdict) {
			return s, ErrVerdict
		}
	case exchange.StepConfirmed:
		s.Verdict = r.proposal().Verdict
		return s, nil
	case exchange.StepSuspended:
		own := exchange.ReviewedOperator{Department: c.member.Self, Operator: a.Operator}
		if s.Operator = a.Operator; !slices.Contains(r.Operators, own) {
			return s, ErrOperator
		}
	}
	s.Text, err = CleanText(a.Text, maxText)
	return s, err
}

// advance returns the case after a planned step.
func (c *Cases) advance(before *record, s step) *record {
	r := before.clone()
	r.Steps = append(r.Steps, s)
	switch s.Action {
	case exchange.StepAsked:
		r.State = exchange.ReviewAwaitingJustification
	case exchange.StepJustified, exchange.StepReturned:
		r.State = exchange.ReviewOpen
	case exchange.StepProposed:
		r.State = exchange.ReviewAwaitingSignature
	case exchange.StepConfirmed:
		r.State, r.Salt = exchange.ReviewClosed, local.Nonce()
		opening, _ := r.opening()
		r.Commitment = opening.Commitment(c.member.Engine)
	}
	return r
}

// withStep calls fn with the locked case and the step of a valid act.
func (c *Cases) withStep(o Officer, a Act, fn func(*record, step) error) error {
	return c.locked(func() error {
		r := c.byID[a.Case]
		if r == nil {
			return errNoCase()
		}
		s, err := c.plan(r, o, a)
		if err != nil {
			return err
		}
		return fn(r, s)
	})
}

// Take takes a step that needs no signature.
func (c *Cases) Take(o Officer, a Act) error {
	if a.NeedsSignature() {
		return ErrState
	}
	return c.withStep(o, a, func(r *record, s step) error { return c.save(c.advance(r, s)) })
}

// Statement returns what an officer signs to take a step. It changes nothing.
func (c *Cases) Statement(ctx context.Context, o Officer, a Act) (statement signing.Statement, err error) {
	if !a.NeedsSignature() {
		return statement, ErrState
	}
	err = c.withStep(o, a, func(r *record, s step) (err error) {
		statement = c.statement(r, s)
		if a.Action != exchange.StepConfirmed { // the second signer signs the proposer's split
			statement.Split, err = c.split(r, s)
		}
		return err
	})
	if err != nil || a.Action != exchange.StepSuspended {
		return statement, err
	}
	serving, err := c.Serving(ctx, a.Operator)
	if err == nil && !serving {
		err = ErrNotServing
	}
	return statement, err
}

// Sign takes a step with the signature of its Statement. The caller has verified the signature and its signer.
func (c *Cases) Sign(ctx context.Context, a Act, signed signing.Signed) error {
	if !a.NeedsSignature() {
		return ErrState
	}
	var taken step
	err := c.withStep(Officer{signed.Signer, signed.Role}, a, func(r *record, s step) error {
		want := c.statement(r, s)
		if a.Action != exchange.StepConfirmed {
			want.Split = signed.Decoded().Split // its seed is random
		}
		if !bytes.Equal(signed.Statement, want.Encode()) {
			return ErrStale
		}
		taken, taken.Signed = s, &signed
		if a.Action == exchange.StepSuspended {
			return nil
		}
		return c.save(c.advance(r, taken))
	})
	switch {
	case err != nil:
		return err
	case a.Action == exchange.StepSuspended:
		return c.suspend(ctx, a.Case, taken)
	case a.Action == exchange.StepConfirmed:
		c.trySettle(ctx, c.updateFlags, c.commitVerdicts)
	}
	return nil
}

// suspend strikes the operator from the roster and then records the step, even if the officer has gone away.
func (c *Cases) suspend(ctx context.Context, id string, s step) error {
	defer c.cfg.DB.Lock("review-suspension")() // a second strike of the same roster version would be stale
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), suspendWithin)
	defer cancel()
	if err := c.cfg.Suspend(ctx, s.Operator); err != nil {
		return local.LedgerError("suspend an operator", err)
	}
	return c.update(id, func(r *record) { r.Steps = append(r.Steps, s) })
}

// Serving reports whether an operator is on this department's roster and not suspended.
func (c *Cases) Serving(ctx context.Context, operator exchange.Operator) (bool, error) {
	_, err := c.member.ActiveTicket(ctx, "read the roster", "", operator, false)
	if exchange.Is(err, exchange.Invalid) {
		return false, nil
	}
	return err == nil, err
}
