package casework

import (
	"context"
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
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
	if st := find(closed.Steps, func(st *cases.Step) bool { return st.WithdrawalPending }); err == nil && st != nil {
		err = errPending("closing", st.Department)
	}
	return closed, err
}

func (s *Service) closeHere(ctx context.Context, by cases.Caller, id string, c cases.Closing) (cases.Case, error) {
	return s.change(ctx, by, id, func(r *record) (cases.Case, error) {
		if _, err := s.party.ActiveTicket(ctx, "casework.Close", "/operator", c.Operator, false); err != nil {
			return cases.Case{}, err
		}
		if err := s.decide(ctx, r, c); err != nil {
			return cases.Case{}, err
		}
		if r.State == cases.Draft {
			r.State = cases.Closed
			if err := s.store.delete(r); err != nil {
				return cases.Case{}, err
			}
			return s.describe(ctx, r, nil, by.Language)
		}
		if st := find(r.Steps, func(st *step) bool { return !st.State.Ended() }); st != nil && !r.leads() {
			return cases.Case{}, conflict("decide the step first; only the lead can cancel it",
				"the step %s is not decided", st.ID)
		}
		if r.State == cases.Open && !r.leads() { // the lead will ask what the materials were worth at this point
			if err := s.reread(ctx, r, &responses{}); err != nil {
				return cases.Case{}, err
			}
		}
		if r.State == cases.Open {
			if err := s.joint.close(r); err != nil {
				return cases.Case{}, err
			}
			r.close()
			s.party.Log.Info("case closed", "system", by.System, "id", id, "operator", string(c.Operator))
		}
		closed, err := s.saveAndAdvance(ctx, r, by)
		if err != nil {
			return closed, err
		}
		noted, err := s.store.notedFacts(r.ID)
		if len(noted) > 0 || slices.ContainsFunc(r.ownBases(), func(b *basis) bool { return !b.Ended }) {
			err = notYetClosed()
		}
		return closed, err
	})
}

func (r *record) close() {
	r.State, r.Form = cases.Closed, nil
	for i := range r.Needs {
		r.Needs[i].Values = nil
	}
	r.keepDoubts()
	r.pending.closed = true
	r.emit(exchange.EventCaseClosed)
}

// live reports whether a basis is on the ledger, or is about to be.
func (b *basis) live() bool { return !b.Ended && (b.Registered || b.Consent != nil) }

// closeBasis releases a basis. It registers it first, since an earlier attempt may still be committed. One that a
// doubted name has kept off the ledger stays off, so that it never appears on a stranger's list.
func (s *Service) closeBasis(ctx context.Context, r *record, b *basis, name nameResult) error {
	if b.waitsFor(name) && !b.Ended {
		if err := s.party.Sync(ctx); err != nil {
			return err
		}
		fact, err := s.party.Fact(ctx, ledger.FactAuthority, b.Authority)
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
func (s *Service) release(ctx context.Context, r *record, b *basis) error {
	var errs []error
	for _, n := range r.needsOn(b) {
		errs = append(errs, s.cancelTask(ctx, r, n))
	}
	var err error
	if b.live() {
		err = s.cfg.Consents.Release(ctx, r.System, b.Authority, "case-closed")
	}
	err = errors.Join(err, s.cfg.Consents.CloseCase(ctx, r.Number, b.Provider, r.person(b.Party).Subject))
	b.Ended = b.Ended || err == nil
	return errors.Join(append(errs, err)...)
}

// unwanted reports whether a basis serves only steps that were cancelled or left out, or an extension has replaced it.
func (r *record) unwanted(b *basis) bool {
	return !slices.ContainsFunc(r.needsOn(b), func(n *need) bool {
		st := r.step(r.spec(n.ID).Step)
		return st == nil || st.State != cases.Cancelled && st.State != cases.Skipped
	})
}

// dropUnwanted withdraws a basis that an open case no longer needs. Its case fact stays, as other bases may share it.
func (s *Service) dropUnwanted(ctx context.Context, r *record, b *basis) error {
	if !b.Registered || !r.unwanted(b) {
		return nil
	}
	reason := "step-cancelled"
	if len(r.needsOn(b)) == 0 {
		reason = "case-extended"
	}
	return s.cfg.Consents.Release(ctx, r.System, b.Authority, reason)
}

// Withdraw takes back one line of a sheet. When it returns without an error, no node releases anything on that line.
func (s *Service) Withdraw(ctx context.Context, by cases.Caller, id string, w cases.Withdrawal) (cases.Case, error) {
	c, err := s.change(ctx, by, id, func(r *record) (cases.Case, error) {
		if err := r.requireOpen(); err != nil {
			return cases.Case{}, err
		}
		p := r.person(w.Party)
		if p == nil || p.Sheet == nil {
			return cases.Case{}, invalid("/party",
				"see parties in the case; in a joint case, only the lead keeps the sheets",
				"this department has no sheet for this party")
		}
		lines := p.Sheet.numbered(w.Line)
		if len(lines) == 0 {
			return cases.Case{}, p.Sheet.noSuchLine("/line")
		}
		for _, l := range lines {
			if l.State != agreed {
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
	lines := find(c.Parties, func(p *cases.Party) bool { return p.Party == w.Party }).Sheet.Lines
	if l := find(lines, func(l *cases.Line) bool { return l.Number == w.Line && l.WithdrawalPending }); l != nil {
		return c, errPending("withdrawal", l.Recipient)
	}
	return c, nil
}

func (s *Service) withdrawLine(ctx context.Context, r *record, l line, witness exchange.Heard) error {
	if l.Recipient == r.Self {
		b := r.basis(l.Basis)
		if err := s.endConsent(ctx, r, b, l.Kind, witness); err != nil {
			return err
		}
		if b.narrows(l.Kind) || !b.Registered { // no event tells a restored case of these
			r.Unmarked = append(r.Unmarked, l)
		}
		return nil
	}
	if witness.By != "" || !witness.LoggedIn {
		if err := s.party.RequireOfficer(ctx, "casework.Withdraw", witness.By); err != nil {
			return err
		}
	}
	r.Unmarked = append(r.Unmarked, l)
	return s.joint.withdrawLine(r, l)
}

// endConsent withdraws a consent of this department, or narrows it to the fields that are not sensitive.
func (s *Service) endConsent(ctx context.Context, r *record, b *basis, kind cases.LineKind,
	witness exchange.Heard) error {
	if b.Consent != nil {
		if err := s.register(ctx, r, b); err != nil { // an earlier attempt may still be committed
			return err
		}
	}
	if b.Registered && b.narrows(kind) {
		info, err := s.cfg.Consents.Status(ctx, b.Authority)
		if err != nil {
			return err
		}
		// One that has ended, at the holder for example, cannot be narrowed, and the lead would ask for that forever.
		if state := policy.AuthorityState(info.State); state == policy.StateWithdrawn || state == policy.StateInvalid ||
			!s.party.Clock().Before(r.basisExpiry(b)) {
			kind = cases.MainLine
		}
	}
	var err error
	switch {
	case !b.Registered:
	case b.narrows(kind):
		_, err = s.cfg.Consents.Narrow(ctx, r.System, b.Authority, witness, exchange.Narrowing{Views: b.plainViews()})
	default:
		_, err = s.cfg.Consents.Withdraw(ctx, r.System, b.Authority, witness, "sheet-line")
	}
	if err != nil {
		return err
	}
	r.withdrawOwnBasis(b, kind)
	return nil
}

// withdrawOwnBasis is withdrawBasis at the basis's grantee. Narrowing ends the earlier responses, so it requests again
// those that are still agreed to.
func (r *record) withdrawOwnBasis(b *basis, kind cases.LineKind) {
	r.withdrawBasis(b, kind)
	for _, n := range r.needsOn(b) {
		if n.inUse() && !r.stepEnded(n) {
			n.Attempt++
			n.set(cases.Waiting, holderUnavailable)
		}
	}
}

func (b *basis) plainViews() []exchange.ItemView { return b.Consent.Sheet.Blocks[1].Block.Terms.Views }

// narrows reports whether part of a consent outlasts the withdrawal of a line. One that was signed digitally cannot be
// narrowed.
func (b *basis) narrows(kind cases.LineKind) bool {
	return kind == cases.SensitiveLine && b.Consent != nil && b.Consent.Collection.Own == nil && len(b.plainViews()) > 0
}

// withdrawBasis notes the withdrawal of a line in the sheet and in the needs that depended on it.
func (r *record) withdrawBasis(b *basis, kind cases.LineKind) {
	partly := b.narrows(kind)
	if sh := r.person(b.Party).Sheet; sh != nil {
		for i := range sh.Lines {
			if l := &sh.Lines[i]; l.Basis == b.ID && l.State == agreed && (!partly || l.Kind == kind) {
				l.State = withdrawn
			}
		}
	}
	for _, n := range r.needsOn(b) {
		spec := r.spec(n.ID)
		lost := func(v exchange.View) bool {
			return !partly || !slices.Contains(b.plainViews(), exchange.ItemView{Item: spec.Item, View: v})
		}
		if n.Status != cases.Supplied && n.Status != cases.Declined && slices.ContainsFunc(spec.Views, lost) {
			n.set(cases.Declined, consentWithdrawn)
			r.emit(exchange.EventCaseChanged)
		}
	}
}

// confirmWithdrawals tries to bring a case's pending withdrawals into effect now, and returns the case as it is then.
func (s *Service) confirmWithdrawals(ctx context.Context, by cases.Caller, c cases.Case) (cases.Case, error) {
	if !slices.ContainsFunc(c.Steps, func(st cases.Step) bool { return st.WithdrawalPending }) {
		return c, nil
	}
	r, err := s.store.get(by, c.ID)
	if err != nil {
		return c, err
	}
	s.joint.confirmAll(ctx, r)
	return s.Case(ctx, by, c.ID)
}

// ErrPending is the cause of the error for a withdrawal or closing that is stored, and not yet in effect everywhere.
var ErrPending = errors.New("the withdrawal is pending")

func errPending(what string, dept exchange.Dept) error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodePeerDown, Err: ErrPending,
		Msg:  "the " + what + " is not in effect at " + string(dept) + " yet",
		Hint: "the node retries by itself; repeat the request to see when it is done"}
}
