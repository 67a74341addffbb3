package joint

import (
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// An effect is what the ledger shows of a withdrawal.
type effect int

const (
	unknownEffect effect = iota // the basis is not on the ledger, and its department may still register it
	stillActive
	narrowed
	ended
)

// ConfirmAll tries to bring a case's pending withdrawals into effect now. What fails stays scheduled.
func (j *Coordinator) ConfirmAll(ctx context.Context, r *casefile.Record) {
	confirm := func(p casefile.Peer) error { return j.confirm(ctx, r.ID, p.Dept) }
	if err := casefile.Concurrently(r.Peers, confirm); err != nil {
		j.member.Log.Debug("a withdrawal stays pending", "id", r.ID.String(), "err", err)
	}
}

// confirm compares a case's pending withdrawals at a department with the ledger, and has those carried out that the
// department has not. It schedules the next attempt if any is left.
func (j *Coordinator) confirm(ctx context.Context, id ledger.ID, dept exchange.Dept) error {
	r, _, err := j.store.Cases.Get(id[:])
	if err != nil {
		return err
	}
	pending := r.Withdrawals(dept)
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
func (j *Coordinator) enforce(ctx context.Context, r *casefile.Record, w casefile.Withdrawal) (effect, error) {
	parties := []exchange.Dept{w.Grantee, w.Provider}
	if hasUnsent(r, w.Grantee) { // it is down
		parties = parties[1:]
	}
	e, err := j.effectOf(ctx, r, w)
	var refusal error
	for _, to := range parties {
		if err != nil || e != stillActive {
			return e, err
		}
		refusal = j.call(ctx, to, call{Kind: callWithdraw, Referral: r.Peer(w.Grantee).Referral, Authority: w.Key()})
		e, err = j.effectOf(ctx, r, w)
	}
	if err == nil && e == stillActive {
		err = refusal
	}
	return e, err
}

// effectOf reads the ledger after r was loaded, so that it sees whatever the delivered messages have caused.
func (j *Coordinator) effectOf(ctx context.Context, r *casefile.Record, w casefile.Withdrawal) (e effect, err error) {
	if !j.member.Clock().Before(r.BasisExpiry(w.Basis).Add(decision.ClockSkew)) { // also by the holder's clock
		return ended, nil
	}
	if err := j.member.Sync(ctx); err != nil {
		return unknownEffect, err
	}
	if left, err := j.hasLeft(ctx, w.Grantee); err != nil {
		return unknownEffect, err
	} else if left {
		return ended, nil
	}
	delivered := !hasUnsent(r, w.Grantee)
	err = j.member.Ledger.Read(ctx, func(v *ledger.View) error {
		f := v.Fact(ledger.FactAuthority, w.Key())
		switch {
		case f == nil && (delivered || w.Consent == nil && !hasBegun(r, w.Basis)):
			e = ended
		case f == nil:
			e = unknownEffect
		case decision.AuthorityStatus(v, f).State != policy.StateActive:
			e = ended
		case w.Partly && delivered && len(f.Wider()) > 0:
			e = narrowed
		default:
			e = stillActive
		}
		return nil
	})
	if err != nil {
		return unknownEffect, local.LedgerError("casework.confirm", err)
	}
	return e, nil
}

// hasBegun reports whether a department has accepted a step that needs a basis. Only then does it register a duty.
func hasBegun(r *casefile.Record, b *casefile.Basis) bool {
	return slices.ContainsFunc(r.NeedsOn(b), func(n *casefile.Need) bool { return r.Step(r.Spec(n.ID).Step).Begun })
}

func (j *Coordinator) noteEffects(id ledger.ID, dept exchange.Dept, pending []casefile.Withdrawal,
	effects []effect) error {
	defer j.store.Lock(id)()
	done := j.unsent.Done(jobKey(id, dept, confirmWithdrawals))
	r, err := j.store.Load(id)
	if exchange.Is(err, exchange.NotFound) {
		return j.cfg.DB.Commit(done)
	} else if err != nil {
		return err
	}
	for i, w := range pending {
		switch b := r.Basis(w.ID); {
		case effects[i] == narrowed:
			b.Narrowed = true
			r.Emit(exchange.EventCaseChanged)
		case effects[i] == ended && !b.Ended:
			b.Ended = true
			if r.State == cases.Open {
				r.WithdrawBasis(b, cases.MainLine)
				r.Emit(exchange.EventCaseChanged)
			}
		}
	}
	if len(r.Withdrawals(dept)) > 0 {
		return j.store.Commit(r, j.schedule(id, dept, confirmWithdrawals, resendAfter))
	}
	r.Peer(dept).PendingSince = 0
	return j.store.Commit(r, done)
}

// withdrawForLead withdraws a legal basis to which this department is a party. The ledger must show that the caller
// had referred a case to its grantee. It does not show which bases belong to that case; see DESIGN.md.
func (j *Coordinator) withdrawForLead(ctx context.Context, lead exchange.Dept, c call) error {
	const op = "casework.Answer"
	if err := j.member.Sync(ctx); err != nil {
		return err
	}
	index, recorded, errEntry := j.member.Ledger.Lookup(lead, c.Referral)
	f, errFact := j.member.Fact(ctx, ledger.FactAuthority, c.Authority)
	if err := errors.Join(errEntry, errFact); err != nil {
		return local.LedgerError(op, err)
	}
	refusal := casefile.Invalid("", "", "the legal basis is not one of a joint case that the caller leads")
	if !recorded || f == nil || f.Version <= index || f.Provider != j.member.Self && f.Grantee != j.member.Self {
		return refusal
	}
	_, entry, err := j.member.EntryAt(index)
	if err != nil {
		return local.LedgerError(op, err)
	}
	if !refersTo(entry, f.Grantee) {
		return refusal
	}
	j.member.Log.Info("withdrawing a legal basis for the lead of a joint case", "lead", string(lead),
		"authority", c.Authority)
	_, err = j.cfg.Consents.Withdraw(ctx, "node", c.Authority, exchange.Heard{LoggedIn: true}, "lead:"+string(lead))
	return err
}

// ScheduleWithdrawals has the ledger checked for the withdrawals that an earlier release took for done.
func (j *Coordinator) ScheduleWithdrawals(r casefile.Record) (changes []records.Change, _ error) {
	for _, p := range r.Peers {
		if len(r.Withdrawals(p.Dept)) > 0 {
			changes = append(changes, j.schedule(r.ID, p.Dept, confirmWithdrawals, 0))
		}
	}
	return changes, nil
}

// PendingWithdrawals returns each department at which a withdrawal is pending, with the time of the oldest.
func (j *Coordinator) PendingWithdrawals(context.Context) (map[exchange.Dept]time.Time, error) {
	keys, err := j.unsent.Keys()
	oldest := map[exchange.Dept]time.Time{}
	for _, key := range keys {
		id := key[:min(len(key), len(ledger.ID{}))]
		dept, t := parseLabel(string(key[len(id):]))
		if t != confirmWithdrawals {
			continue
		}
		r, _, err := j.store.Cases.Get(id)
		if err != nil {
			return nil, err
		}
		if p := r.Peer(dept); p != nil && p.PendingSince != 0 {
			oldest[dept] = casefile.Earlier(oldest[dept], time.Unix(p.PendingSince, 0).UTC())
		}
	}
	return oldest, err
}
