package casework

import (
	"context"
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// Close ends a case: its legal bases and case facts are withdrawn, its responses can no longer be read, and the values
// that were entered are deleted. The lead's closing cancels unfinished steps, and succeeds only once the other
// departments' legal bases have ended too. Closing a draft deletes it.
func (s *Service) Close(ctx context.Context, by cases.Caller, id string, c cases.Closing) (cases.Case, error) {
	closed, err := s.closeHere(ctx, by, id, c)
	if err == nil {
		closed, err = s.confirmWithdrawals(ctx, by, closed)
	}
	st := casefile.Find(closed.Steps, func(st *cases.Step) bool { return st.WithdrawalPending })
	if err == nil && st != nil {
		err = errPending("closing", st.Department)
	}
	return closed, err
}

func (s *Service) closeHere(ctx context.Context, by cases.Caller, id string, c cases.Closing) (cases.Case, error) {
	return s.change(ctx, by, id, func(r *casefile.Record) (cases.Case, error) {
		if _, err := s.member.ActiveTicket(ctx, "casework.Close", "/operator", c.Operator, false); err != nil {
			return cases.Case{}, err
		}
		if err := s.decide(ctx, r, c); err != nil {
			return cases.Case{}, err
		}
		if r.State == cases.Draft {
			r.State = cases.Closed
			if err := s.store.Delete(r); err != nil {
				return cases.Case{}, err
			}
			return s.Describe(ctx, r, nil, by.Language)
		}
		st := casefile.Find(r.Steps, func(st *casefile.Step) bool { return !st.State.Ended() })
		if st != nil && !r.Leads() {
			return cases.Case{}, casefile.Conflict("decide the step first; only the lead can cancel it",
				"the step %s is not decided", st.ID)
		}
		if r.State == cases.Open && !r.Leads() { // the lead will ask what the materials were worth at this point
			if err := s.reread(ctx, r, &casefile.Responses{}); err != nil {
				return cases.Case{}, err
			}
		}
		if r.State == cases.Open {
			if err := s.joint.Close(r); err != nil {
				return cases.Case{}, err
			}
			r.Close()
			s.member.Log.Info("case closed", "system", by.System, "id", id, "operator", string(c.Operator))
		}
		closed, err := s.saveAndAdvance(ctx, r, by)
		if err != nil {
			return closed, err
		}
		noted, err := s.store.NotedFacts(r.ID)
		if len(noted) > 0 || slices.ContainsFunc(r.OwnBases(), func(b *casefile.Basis) bool { return !b.Ended }) {
			err = casefile.NotYetClosed()
		}
		return closed, err
	})
}

// closeBasis releases a basis. It registers it first, since an earlier attempt may still be committed. One that a
// doubted name has kept off the ledger stays off, so that it never appears on a stranger's list.
func (s *Service) closeBasis(ctx context.Context, r *casefile.Record, b *casefile.Basis,
	name casefile.NameResult) error {
	if b.WaitsFor(name) && !b.Ended {
		if err := s.member.Sync(ctx); err != nil {
			return err
		}
		fact, err := s.member.Fact(ctx, ledger.FactAuthority, b.Authority)
		if err != nil {
			return err
		}
		b.Ended = fact == nil
	}
	if err := s.register(ctx, r, b); err != nil {
		return err
	}
	return s.release(ctx, r, b)
}

// release withdraws a legal basis of a closed case, and the case fact that goes with it.
func (s *Service) release(ctx context.Context, r *casefile.Record, b *casefile.Basis) error {
	var errs []error
	for _, n := range r.NeedsOn(b) {
		errs = append(errs, s.cancelTask(ctx, r, n))
	}
	var err error
	if b.Live() {
		err = s.cfg.Consents.Release(ctx, r.System, b.Authority, "case-closed")
	}
	err = errors.Join(err, s.cfg.Consents.CloseCase(ctx, r.Number, b.Provider, r.Person(b.Party).Subject))
	b.Ended = b.Ended || err == nil
	return errors.Join(append(errs, err)...)
}

// isUnwanted reports whether a basis serves only steps that were cancelled or left out, or an extension has replaced
// it.
func isUnwanted(r *casefile.Record, b *casefile.Basis) bool {
	return !slices.ContainsFunc(r.NeedsOn(b), func(n *casefile.Need) bool {
		st := r.Step(r.Spec(n.ID).Step)
		return st == nil || st.State != cases.Cancelled && st.State != cases.Skipped
	})
}

// dropUnwanted withdraws a basis that an open case no longer needs. Its case fact stays, as other bases may share it.
func (s *Service) dropUnwanted(ctx context.Context, r *casefile.Record, b *casefile.Basis) error {
	if !b.Registered || !isUnwanted(r, b) {
		return nil
	}
	reason := "step-cancelled"
	if len(r.NeedsOn(b)) == 0 {
		reason = "case-extended"
	}
	return s.cfg.Consents.Release(ctx, r.System, b.Authority, reason)
}

// Withdraw takes back one line of a sheet. When it returns without an error, no node releases anything on that line.
func (s *Service) Withdraw(ctx context.Context, by cases.Caller, id string, w cases.Withdrawal) (cases.Case, error) {
	c, err := s.change(ctx, by, id, func(r *casefile.Record) (cases.Case, error) {
		if err := requireOpen(r); err != nil {
			return cases.Case{}, err
		}
		p := r.Person(w.Party)
		if p == nil || p.Sheet == nil {
			return cases.Case{}, casefile.Invalid("/party",
				"see parties in the case; in a joint case, only the lead keeps the sheets",
				"this department has no sheet for this party")
		}
		lines := p.Sheet.Numbered(w.Line)
		if len(lines) == 0 {
			return cases.Case{}, p.Sheet.NoSuchLine("/line")
		}
		for _, l := range lines {
			if l.State != casefile.LineAgreed {
				continue
			}
			witness := exchange.Heard{By: w.Officer, LoggedIn: by.Portal}
			if err := s.withdrawLine(ctx, r, l, witness); err != nil {
				return cases.Case{}, err
			}
		}
		c, err := s.saveAndAdvance(ctx, r, by)
		if err == nil && len(r.Unmarked) > 0 {
			err = errPending("withdrawal", lines[0].Recipient)
		}
		return c, err
	})
	if err == nil {
		c, err = s.confirmWithdrawals(ctx, by, c)
	}
	if err != nil {
		return c, err
	}
	lines := casefile.Find(c.Parties, func(p *cases.Party) bool { return p.Party == w.Party }).Sheet.Lines
	pending := func(l *cases.Line) bool { return l.Number == w.Line && l.WithdrawalPending }
	if l := casefile.Find(lines, pending); l != nil {
		return c, errPending("withdrawal", l.Recipient)
	}
	return c, nil
}

func (s *Service) withdrawLine(ctx context.Context, r *casefile.Record, l casefile.Line, witness exchange.Heard) error {
	if l.Recipient == r.Self {
		b := r.Basis(l.Basis)
		if err := s.endConsent(ctx, r, b, l.Kind, witness); err != nil {
			return err
		}
		if b.Narrows(l.Kind) || !b.Registered { // no event tells a restored case of these
			r.Unmarked = append(r.Unmarked, l)
		}
		return nil
	}
	if witness.By != "" || !witness.LoggedIn {
		if err := s.member.RequireOfficer(ctx, "casework.Withdraw", witness.By); err != nil {
			return err
		}
	}
	r.Unmarked = append(r.Unmarked, l)
	return s.joint.WithdrawLine(r, l)
}

// endConsent withdraws a consent of this department, or narrows it to the fields that are not sensitive.
func (s *Service) endConsent(ctx context.Context, r *casefile.Record, b *casefile.Basis, kind cases.LineKind,
	witness exchange.Heard) error {
	if b.Consent != nil {
		if err := s.register(ctx, r, b); err != nil { // an earlier attempt may still be committed
			return err
		}
	}
	if b.Registered && b.Narrows(kind) {
		info, err := s.cfg.Consents.Status(ctx, b.Authority)
		if err != nil {
			return err
		}
		// One that has ended, at the holder for example, cannot be narrowed, and the lead would ask for that forever.
		if state := policy.AuthorityState(info.State); state == policy.StateWithdrawn || state == policy.StateInvalid ||
			!s.member.Clock().Before(r.BasisExpiry(b)) {
			kind = cases.MainLine
		}
	}
	var err error
	switch {
	case !b.Registered:
	case b.Narrows(kind):
		_, err = s.cfg.Consents.Narrow(ctx, r.System, b.Authority, witness, exchange.Narrowing{Views: b.PlainViews()})
	default:
		_, err = s.cfg.Consents.Withdraw(ctx, r.System, b.Authority, witness, "sheet-line")
	}
	if err != nil {
		return err
	}
	withdrawOwnBasis(r, b, kind)
	return nil
}

// withdrawOwnBasis is WithdrawBasis at the basis's grantee. Narrowing ends the earlier responses, so it requests again
// those that are still agreed to.
func withdrawOwnBasis(r *casefile.Record, b *casefile.Basis, kind cases.LineKind) {
	r.WithdrawBasis(b, kind)
	for _, n := range r.NeedsOn(b) {
		if n.InUse() && !r.StepEnded(n) {
			n.Attempt++
			n.Set(cases.Waiting, casefile.HolderUnavailable)
		}
	}
}

// confirmWithdrawals tries to bring a case's pending withdrawals into effect now, and returns the case as it is then.
func (s *Service) confirmWithdrawals(ctx context.Context, by cases.Caller, c cases.Case) (cases.Case, error) {
	if !slices.ContainsFunc(c.Steps, func(st cases.Step) bool { return st.WithdrawalPending }) {
		return c, nil
	}
	r, err := s.store.Get(by, c.ID)
	if err != nil {
		return c, err
	}
	s.joint.ConfirmAll(ctx, r)
	return s.Case(ctx, by, c.ID)
}

// ErrPending is the cause of the error for a withdrawal or closing that is stored, and not yet in effect everywhere.
var ErrPending = errors.New("the withdrawal is pending")

func errPending(what string, dept exchange.Dept) error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodePeerDown, Err: ErrPending,
		Msg:  "the " + what + " is not in effect at " + string(dept) + " yet",
		Hint: "the node retries by itself; repeat the request to see when it is done"}
}
