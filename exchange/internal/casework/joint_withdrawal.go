package casework

import (
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/grounds"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// A withdrawal is the end of another department's legal basis, which the lead has asked for and has not yet seen on
// the ledger. A delivered message proves nothing: its receiver may have lost the case.
type withdrawal struct {
	*basis
	partly bool // only the sensitive fields are withdrawn
}

// An effect is what the ledger shows of a withdrawal.
type effect int

const (
	unknownEffect effect = iota // the basis is not on the ledger, and its department may still register it
	stillActive
	narrowed
	ended
)

// withdrawals returns the pending withdrawals at a department.
func (r *record) withdrawals(dept exchange.Dept) (list []withdrawal) {
	if !r.leads() || r.peer(dept) == nil {
		return nil
	}
	everything := r.State == cases.Closed || r.withdrewReferral(dept)
	for i := range r.Bases {
		b := &r.Bases[i]
		withdrawn := func(kind cases.LineKind) bool {
			return r.hasWithdrawn(func(l line) bool { return l.Basis == b.ID && l.Kind == kind })
		}
		switch {
		case b.Grantee != dept || b.Ended || b.Consent == nil && b.Kind != exchange.BasisStatutoryDuty:
		case everything, withdrawn(cases.MainLine):
			list = append(list, withdrawal{basis: b})
		case !b.Narrowed && withdrawn(cases.SensitiveLine):
			list = append(list, withdrawal{basis: b, partly: true})
		}
	}
	return list
}

func (r *record) withdrewReferral(dept exchange.Dept) bool {
	return r.hasWithdrawn(func(l line) bool { return l.Kind == cases.ReferralLine && l.Recipient == dept })
}

// hasWithdrawn reports whether somebody has withdrawn a matching line, on any of their sheets.
func (r *record) hasWithdrawn(matches func(line) bool) bool {
	on := func(sh sheet) bool {
		return slices.ContainsFunc(sh.Lines, func(l line) bool { return l.State == withdrawn && matches(l) })
	}
	return slices.ContainsFunc(r.People, func(p person) bool {
		return p.Sheet != nil && on(*p.Sheet) || slices.ContainsFunc(p.Earlier, on)
	})
}

// isPending reports whether a line was withdrawn, and the ledger does not show that yet.
func (r *record) isPending(l line) bool {
	return l.State == withdrawn && slices.ContainsFunc(r.withdrawals(l.Recipient), func(w withdrawal) bool {
		return l.Kind == cases.ReferralLine || w.ID == l.Basis && (!w.partly || l.Kind == cases.SensitiveLine)
	})
}

// key returns the id under which a basis is on the ledger. The lead is not told a duty's, which is the planned one.
func (b *basis) key() string {
	if b.Authority == "" {
		return b.ID
	}
	return b.Authority
}

// confirmAll tries to bring a case's pending withdrawals into effect now. What fails stays scheduled.
func (j *Joint) confirmAll(ctx context.Context, r *record) {
	if err := concurrently(r.Peers, func(p peer) error { return j.confirm(ctx, r.ID, p.Dept) }); err != nil {
		j.party.Log.Debug("a withdrawal stays pending", "id", r.ID.String(), "err", err)
	}
}

// confirm compares a case's pending withdrawals at a department with the ledger, and has those carried out that the
// department has not. It schedules the next attempt if any is left.
func (j *Joint) confirm(ctx context.Context, id ledger.ID, dept exchange.Dept) error {
	r, _, err := j.store.cases.Get(id[:])
	if err != nil {
		return err
	}
	pending := r.withdrawals(dept)
	effects := make([]effect, len(pending))
	var errs []error
	for i, w := range pending {
		effects[i], err = j.enforce(ctx, &r, w)
		errs = append(errs, err)
	}
	return errors.Join(j.noteEffects(id, dept, pending, effects), errors.Join(errs...))
}

// enforce asks each party to a basis in turn to withdraw it, until the ledger shows the withdrawal. Neither can narrow
// a consent for the lead, so this ends all of it.
func (j *Joint) enforce(ctx context.Context, r *record, w withdrawal) (effect, error) {
	parties := []exchange.Dept{w.Grantee, w.Provider}
	if r.hasUnsent(w.Grantee) { // it is down
		parties = parties[1:]
	}
	e, err := j.effectOf(ctx, r, w)
	var refusal error
	for _, to := range parties {
		if err != nil || e != stillActive {
			return e, err
		}
		refusal = j.call(ctx, to, call{Kind: callWithdraw, Referral: r.peer(w.Grantee).Referral, Authority: w.key()})
		e, err = j.effectOf(ctx, r, w)
	}
	if err == nil && e == stillActive {
		err = refusal
	}
	return e, err
}

// effectOf reads the ledger after r was loaded, so that it sees whatever the delivered messages have caused.
func (j *Joint) effectOf(ctx context.Context, r *record, w withdrawal) (e effect, err error) {
	if !j.party.Clock().Before(r.basisExpiry(w.basis).Add(grounds.ClockSkew)) { // also by the holder's clock
		return ended, nil
	}
	if err := j.party.Sync(ctx); err != nil {
		return unknownEffect, err
	}
	if left, err := j.hasLeft(ctx, w.Grantee); err != nil {
		return unknownEffect, err
	} else if left {
		return ended, nil
	}
	delivered := !r.hasUnsent(w.Grantee)
	err = j.party.Ledger.Read(ctx, func(v *ledger.View) error {
		f := v.Fact(ledger.FactAuthority, w.key())
		switch {
		case f == nil && (delivered || w.Consent == nil && !r.hasBegun(w.basis)):
			e = ended
		case f == nil:
			e = unknownEffect
		case grounds.Standing(v, f).State != policy.StateActive:
			e = ended
		case w.partly && delivered && len(f.Wider()) > 0:
			e = narrowed
		default:
			e = stillActive
		}
		return nil
	})
	if err != nil {
		return unknownEffect, party.LedgerError("casework.confirm", err)
	}
	return e, nil
}

// hasBegun reports whether a department has accepted a step that needs a basis. Only then does it register a duty.
func (r *record) hasBegun(b *basis) bool {
	return slices.ContainsFunc(r.needsOn(b), func(n *need) bool { return r.step(r.spec(n.ID).Step).Begun })
}

func (j *Joint) noteEffects(id ledger.ID, dept exchange.Dept, pending []withdrawal, effects []effect) error {
	defer j.store.lock(id)()
	done := j.unsent.Done(jobKey(id, dept, confirmWithdrawals))
	r, err := j.store.load(id)
	if exchange.Is(err, exchange.NotFound) {
		return j.cfg.DB.Commit(done)
	} else if err != nil {
		return err
	}
	for i, w := range pending {
		switch b := r.basis(w.ID); {
		case effects[i] == narrowed:
			b.Narrowed = true
			r.emit(exchange.EventCaseChanged)
		case effects[i] == ended && !b.Ended:
			b.Ended = true
			if r.State == cases.Open {
				r.withdrawBasis(b, cases.MainLine)
				r.emit(exchange.EventCaseChanged)
			}
		}
	}
	if len(r.withdrawals(dept)) > 0 {
		return j.store.commit(r, j.schedule(id, dept, confirmWithdrawals, resendAfter))
	}
	r.peer(dept).PendingSince = 0
	return j.store.commit(r, done)
}

// withdrawForLead withdraws a legal basis to which this department is a party. The ledger must show that the caller
// had referred a case to its grantee. It does not show which bases belong to that case; see DESIGN.md.
func (j *Joint) withdrawForLead(ctx context.Context, lead exchange.Dept, c call) error {
	const op = "casework.Answer"
	if err := j.party.Sync(ctx); err != nil {
		return err
	}
	index, recorded, errEntry := j.party.Ledger.Lookup(lead, c.Referral)
	f, errFact := j.party.Fact(ctx, ledger.FactAuthority, c.Authority)
	if err := errors.Join(errEntry, errFact); err != nil {
		return party.LedgerError(op, err)
	}
	refusal := invalid("", "", "the legal basis is not one of a joint case that the caller leads")
	if !recorded || f == nil || f.Version <= index || f.Provider != j.party.Self && f.Grantee != j.party.Self {
		return refusal
	}
	_, entry, err := j.party.EntryAt(index)
	if err != nil {
		return party.LedgerError(op, err)
	}
	if !refersTo(entry, f.Grantee) {
		return refusal
	}
	j.party.Log.Info("withdrawing a legal basis for the lead of a joint case", "lead", string(lead),
		"authority", c.Authority)
	_, err = j.cfg.Consents.Withdraw(ctx, "node", c.Authority, exchange.Heard{LoggedIn: true}, "lead:"+string(lead))
	return err
}

// scheduleWithdrawals has the ledger checked for the withdrawals that an earlier release took for done.
func (j *Joint) scheduleWithdrawals(r record) (changes []records.Change, _ error) {
	for _, p := range r.Peers {
		if len(r.withdrawals(p.Dept)) > 0 {
			changes = append(changes, j.schedule(r.ID, p.Dept, confirmWithdrawals, 0))
		}
	}
	return changes, nil
}

// PendingWithdrawals returns each department at which a withdrawal is pending, with the time of the oldest.
func (j *Joint) PendingWithdrawals(context.Context) (map[exchange.Dept]time.Time, error) {
	keys, err := j.unsent.Keys()
	oldest := map[exchange.Dept]time.Time{}
	for _, key := range keys {
		id := key[:min(len(key), len(ledger.ID{}))]
		dept, t := parseLabel(string(key[len(id):]))
		if t != confirmWithdrawals {
			continue
		}
		r, _, err := j.store.cases.Get(id)
		if err != nil {
			return nil, err
		}
		if p := r.peer(dept); p != nil && p.PendingSince != 0 {
			oldest[dept] = earlier(oldest[dept], time.Unix(p.PendingSince, 0).UTC())
		}
	}
	return oldest, err
}
