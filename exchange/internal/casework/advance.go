package casework

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// responses holds the valid responses of a case for the length of one call.
type responses struct {
	mu     sync.Mutex
	byNeed map[cases.Ref]*exchange.Answer
}

func (a *responses) put(n *need, response exchange.Answer) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.byNeed == nil {
		a.byNeed = map[cases.Ref]*exchange.Answer{}
	}
	a.byNeed[n.ref()] = &response
}

func (a *responses) of(n *need) *exchange.Answer {
	if a == nil {
		return nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.byNeed[n.ref()]
}

// ownBases returns the legal bases that this department registers.
func (r *record) ownBases() (list []*basis) {
	for i := range r.Bases {
		if b := &r.Bases[i]; b.Grantee == r.Self && (b.Consent != nil || b.Kind == exchange.BasisStatutoryDuty) {
			list = append(list, b)
		}
	}
	return list
}

// advance does what is left to do in a case, and saves it with the time of the next attempt. Every action has an
// idempotency key that follows from the stored case, so an interrupted call can be repeated. The caller holds the lock.
func (s *Service) advance(ctx context.Context, r *record) (*responses, error) {
	before, got := slices.Clone(r.Needs), &responses{}
	failure := s.stopUnsendable(ctx, r)
	if failure == nil {
		failure = s.pursue(ctx, r, got)
	}
	s.party.Crash("case-after-requests")
	ctx, cancel := context.WithTimeout(ctx, roundTimeout) // its own, since a silent holder uses up that of pursue
	defer cancel()
	unread := s.reread(ctx, r, got)
	failure = errors.Join(failure, unread, r.whyAwaited(), s.combineNotices(r, before), s.joint.noteOverdue(r))
	failure = errors.Join(failure, s.followRejections(ctx, r))
	if r.State == cases.Open {
		failure = errors.Join(failure, s.markLines(ctx, r))
		s.joint.forwardNames(r)
		s.joint.reportVerdicts(r)
		r.noteChanges(before) // even if a response is unread: the next call compares with what is saved now
		if unread == nil {
			r.noteReady(got)
		}
		r.warnOfExpiry(s.party.Clock())
	} else {
		failure = errors.Join(failure, s.releaseNoted(ctx, r), s.markClosed(ctx, r))
	}
	due := earlier(r.nextDeadline(), r.nextWarning(s.party.Clock()))
	if failure != nil || find(r.Needs, func(n *need) bool { return n.Task != "" }) != nil {
		r.Pause = int64(jobs.Backoff(time.Duration(r.Pause), firstPause, longestPause))
		due = earlier(due, s.party.Clock().Add(time.Duration(r.Pause)))
	} else {
		r.Pause = 0
	}
	if failure != nil && !party.IsTransient(failure) && !errors.Is(failure,
		context.DeadlineExceeded) && ctx.Err() == nil {
		s.party.Log.Warn("failed to continue a case", "id", r.ID.String(), "err", failure)
	}
	return got, errors.Join(s.store.save(r, due), unread)
}

// pursue does what is left to do for each party. Parties share no need and no legal basis.
func (s *Service) pursue(ctx context.Context, r *record, got *responses) error {
	bases := map[string][]*basis{}
	for _, b := range r.ownBases() {
		bases[b.Party] = append(bases[b.Party], b)
	}
	return concurrently(r.People, func(p person) error { return s.pursueParty(ctx, r, p.Party, bases[p.Party], got) })
}

// pursueParty checks a party's name, and then sends at once the requests that the result permits.
func (s *Service) pursueParty(ctx context.Context, r *record, party string, bases []*basis, got *responses) error {
	if r.State == cases.Open && r.System != "" && !s.cfg.MayAsk(r.System) { // withdrawals still take effect
		err := concurrently(bases, func(b *basis) error { return s.dropUnwanted(ctx, r, b) })
		return errors.Join(errNoAccess(), err)
	}
	tried, checkErr := s.checkName(ctx, r, party, got)
	name := r.nameOf(party)
	due := map[string][]*need{} // by basis
	for _, n := range r.ownNeedsOf(party) {
		switch {
		case slices.Contains(tried, n):
		case r.sendable(n) && !name.State.Cleared(), n.Cause == notSubmitted && r.basis(n.Basis).waitsFor(name):
			n.Cause = awaitsName
		default:
			due[n.Basis] = append(due[n.Basis], n)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, roundTimeout)
	defer cancel()
	err := concurrently(bases, func(b *basis) error {
		if r.State == cases.Closed {
			return s.closeBasis(ctx, r, b, name)
		}
		if b.waitsFor(name) {
			return nil
		}
		return errors.Join(s.registerAndRequest(ctx, r, b, due[b.ID], got), s.dropUnwanted(ctx, r, b))
	})
	for _, n := range r.ownNeedsOf(party) {
		r.noteName(n)
	}
	return errors.Join(checkErr, err)
}

// errNoAccess is transient, so the case continues if its system gets access again.
func errNoAccess() error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeCredentials, Op: "casework.advance",
		Msg: "the system that submitted the case no longer has access"}
}

// sendable reports whether a need is waiting, still wanted, and has an officer.
func (r *record) sendable(n *need) bool {
	return n.requested() && !r.stepEnded(n) && r.staffFor(n).Operator != "" && n.Cause != noClerk
}

// waitsFor reports whether a basis stays off the ledger because it may be about somebody else. A digital signature
// proves whose consent it is, and has to be registered within a day.
func (b *basis) waitsFor(name nameResult) bool {
	doubted := name.failed() || name.State == cases.NameUnchecked
	return doubted && !b.Registered && (b.Consent == nil || b.Consent.Collection.Own == nil)
}

func (s *Service) registerAndRequest(ctx context.Context, r *record, b *basis, needs []*need, got *responses) error {
	if err := s.register(ctx, r, b); err != nil {
		return err
	}
	return concurrently(needs, func(n *need) error { return s.request(ctx, r, b, n, got) })
}

// advanceAndReport is advance for a caller, whose going away does not interrupt it.
func (s *Service) advanceAndReport(ctx context.Context, r *record, by cases.Caller) (cases.Case, error) {
	got, err := s.advance(context.WithoutCancel(ctx), r)
	if err != nil {
		return cases.Case{}, err
	}
	return s.describe(ctx, r, got, by.Language)
}

// register puts a legal basis on the ledger: a consent at once, so that it can be withdrawn, and a duty when an officer
// has taken on one of its needs. If it is refused, its needs have to be brought.
func (s *Service) register(ctx context.Context, r *record, b *basis) (err error) {
	takenOn := func(n *need) bool { return (n.requested() || n.Cause == nameConfirmed) && r.staffFor(n).Operator != "" }
	switch needs := r.needsOn(b); {
	case b.Registered || b.Ended:
		return nil
	case b.Consent != nil:
		err = s.registerConsent(ctx, r, b)
	case slices.ContainsFunc(needs, takenOn):
		err = s.registerDuty(ctx, r, b)
	case r.leads() && r.State == cases.Open && slices.ContainsFunc(needs, r.awaitsStep):
		// If the matter moves meanwhile, this shows the holder that the case is older.
		return s.cfg.Consents.OpenCase(ctx, r.Number, b.Provider, r.person(b.Party).Subject)
	default:
		return nil
	}
	b.Registered, b.Ended = err == nil, final(err)
	for _, n := range r.needsOn(b) {
		if n.requested() && b.Ended {
			n.set(cases.MustBring, cause(exchange.AsError(err).Code))
		} else if n.requested() && err != nil && n.Cause != noClerk {
			n.Cause = noLedger
		}
	}
	if b.Ended {
		return nil
	}
	return err
}

func (r *record) awaitsStep(n *need) bool { return n.requested() && !r.stepEnded(n) }

func (s *Service) registerConsent(ctx context.Context, r *record, b *basis) error {
	err := s.checkScansAgain(ctx, r, b)
	for _, n := range r.needsOn(b) {
		if n.requested() && final(err) {
			n.set(cases.MustBring, consentWithdrawn)
		}
	}
	if err != nil {
		return err
	}
	return s.cfg.Consents.RegisterSheet(ctx, r.System, r.Unit, *b.Consent)
}

func (s *Service) registerDuty(ctx context.Context, r *record, b *basis) error {
	planned, err := ledger.ParseID(b.ID)
	if err != nil {
		return invalid("", "", "the id of a legal basis is malformed")
	}
	form := exchange.DutyForm{Statutes: r.scope(b).Statute, Covered: r.covered(b)}
	info, err := s.cfg.Consents.RegisterPlannedDuty(ctx, r.System, planned, form)
	b.Authority = info.ID
	return err
}

// request asks the holder for a need that is waiting. The broker retries what cannot be answered yet.
func (s *Service) request(ctx context.Context, r *record, b *basis, n *need, got *responses) error {
	spec, handler := r.spec(n.ID), r.staffFor(n)
	if st := r.step(spec.Step); !n.requested() || st != nil && st.State.Ended() {
		return s.cancelTask(ctx, r, n)
	}
	if handler.Operator == "" {
		n.Cause = notAccepted
		return nil
	}
	if n.Cause == noClerk {
		return nil
	}
	key := fmt.Sprintf("case\x00%s\x00%s\x00%s\x00%d", r.ID, n.Party, n.ID, n.Attempt)
	a, err := s.cfg.Exchanges.AskLater(ctx, r.System, key, r.request(n, b))
	switch {
	case final(err):
		n.Task = ""
		n.set(cases.MustBring, cause(exchange.AsError(err).Code))
	case err != nil:
		n.Cause = holderUnavailable
		return err
	case a.Outcome == exchange.Undecided:
		n.Task = a.ID
		n.Cause = s.awaited(ctx, b)
	case a.Outcome == exchange.Refused:
		n.Task, n.Exchange = "", a.ID
		n.verdict = verdictOf(a)
		n.set(cases.Denied, cause(a.Reasons[0].Code))
	default:
		n.Task, n.Exchange = "", a.ID
		n.verdict = verdictOf(a)
		r.take(n, a, got)
	}
	return nil
}

// awaited returns why a request on a basis has no response yet.
func (s *Service) awaited(ctx context.Context, b *basis) cause {
	if b.Consent == nil {
		return holderUnavailable
	}
	if actor, ref := b.Consent.Representative(); ref != nil && ctx.Err() == nil {
		if _, err := s.cfg.Consents.MayAct(ctx, b.Consent.Subject, actor, ref); err != nil {
			return registerDown
		}
	}
	switch info, err := s.cfg.Consents.Status(ctx, b.Authority); {
	case err != nil || info.State != string(policy.StatePending):
		return holderUnavailable
	case b.Kind == exchange.BasisDeceased:
		return heirUnconfirmed
	}
	return unconfirmed
}

// cancelTask stops the broker's retries for a need that is no longer wanted.
func (s *Service) cancelTask(ctx context.Context, r *record, n *need) error {
	if n.Task == "" {
		return nil
	}
	if err := s.cfg.Exchanges.Cancel(ctx, r.System, n.Task); err != nil && !exchange.Is(err, exchange.NotFound) {
		return err
	}
	n.Task = ""
	return nil
}

// combineNotices leaves each person one notice for the responses that have arrived since before.
func (s *Service) combineNotices(r *record, before []need) error {
	return concurrently(r.People, func(p person) error {
		var ids []ledger.ID
		for i, n := range r.Needs {
			if id, err := ledger.ParseID(n.Exchange); err == nil && n.Party == p.Party &&
				n.Exchange != before[i].Exchange {
				ids = append(ids, id)
			}
		}
		return s.cfg.Consents.Notices().Combine(ids)
	})
}

// noteChanges emits the events for what has changed since before.
func (r *record) noteChanges(before []need) {
	for i, n := range r.Needs {
		if n.Status == before[i].Status {
			continue
		}
		if n.Status == cases.Invalid {
			r.emit(exchange.EventCaseStopped)
		} else {
			r.emit(exchange.EventCaseChanged)
		}
	}
}

// noteReady emits an event when the case becomes ready or ceases to be, and when a suspension starts or ends.
func (r *record) noteReady(got *responses) {
	ready := r.ready(got)
	if ready && !r.Ready {
		r.emit(exchange.EventCaseReady)
	}
	locked := len(r.locked) > 0
	stopped := slices.Contains(r.pending.events, exchange.EventCaseStopped)
	if r.Ready && !ready && !stopped || locked != r.Locked {
		r.emit(exchange.EventCaseChanged)
	}
	r.Ready = ready
	r.Locked = locked
}

// resumeDue continues the cases whose next attempt is due.
func (s *Service) resumeDue(ctx context.Context) error {
	return s.store.due.RunOnce(ctx, func(ctx context.Context, job jobs.Job[time.Time]) error {
		id := ledger.ID(job.Key)
		defer s.store.lock(id)()
		if at, due, err := s.store.dueAt.Get(job.Key); err != nil || !due || at.After(s.party.Clock()) {
			return err // a caller has advanced it meanwhile
		}
		r, err := s.store.load(id)
		if err == nil {
			_, err = s.advance(ctx, r)
		}
		return err
	})
}

// follow applies an event about a response, task or legal basis to the open case that uses it.
func (s *Service) follow(_ context.Context, e exchange.Event) error {
	switch e.Type {
	case exchange.EventLicenceLapsed, exchange.EventExchangeCorrected, exchange.EventExchangeCompleted,
		exchange.EventAuthorityWithdrawn, exchange.EventAuthorityDisowned, exchange.EventAuthorityConfirmed:
	default:
		return nil
	}
	id, used, err := s.store.byRef(e.Ref)
	if err != nil || !used {
		return err
	}
	defer s.store.lock(id)()
	r, err := s.store.load(id)
	if exchange.Is(err, exchange.NotFound) {
		return nil
	} else if err != nil || r.State != cases.Open && (e.Type != exchange.EventExchangeCorrected || !r.awaitsLead()) {
		return err
	}
	switch e.Type {
	case exchange.EventExchangeCorrected:
		if n := find(r.Needs, func(n *need) bool { return n.Exchange == e.Ref && n.readable() }); n != nil {
			n.set(cases.Invalid, corrected)
			r.Ready = false
			r.emit(exchange.EventCaseStopped)
		}
	case exchange.EventAuthorityWithdrawn, exchange.EventAuthorityDisowned:
		if b := find(r.Bases, func(b *basis) bool { return b.Authority == e.Ref }); b != nil {
			r.withdrawBasis(b, cases.MainLine)
		}
	}
	return s.store.save(r, s.party.Clock())
}
