package casework

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// advance does what is left to do in a case, and saves it with the time of the next attempt. Every action has an
// idempotency key that follows from the stored case, so an interrupted call can be repeated. The caller holds the lock.
func (s *Service) advance(ctx context.Context, r *casefile.Record) (*casefile.Responses, error) {
	before, got := slices.Clone(r.Needs), &casefile.Responses{}
	failure := s.stopUnsendable(ctx, r)
	if failure == nil {
		failure = s.pursue(ctx, r, got)
	}
	s.member.Crash("case-after-requests")
	ctx, cancel := context.WithTimeout(ctx, roundTimeout) // its own, since a silent holder uses up that of pursue
	defer cancel()
	unread := s.reread(ctx, r, got)
	failure = errors.Join(failure, unread, whyAwaited(r), s.combineNotices(r, before), s.joint.NoteOverdue(r))
	failure = errors.Join(failure, s.followRejections(ctx, r))
	if r.State == cases.Open {
		failure = errors.Join(failure, s.markLines(ctx, r))
		s.joint.ForwardNames(r)
		s.joint.ReportVerdicts(r)
		noteChanges(r, before) // even if a response is unread: the next call compares with what is saved now
		if unread == nil {
			noteReady(r, got)
		}
		warnOfExpiry(r, s.member.Clock())
	} else {
		failure = errors.Join(failure, s.releaseNoted(ctx, r), s.markClosed(ctx, r))
	}
	due := casefile.Earlier(nextDeadline(r), nextWarning(r, s.member.Clock()))
	if failure != nil || casefile.Find(r.Needs, func(n *casefile.Need) bool { return n.Task != "" }) != nil {
		r.Pause = int64(jobs.Backoff(time.Duration(r.Pause), firstPause, longestPause))
		due = casefile.Earlier(due, s.member.Clock().Add(time.Duration(r.Pause)))
	} else {
		r.Pause = 0
	}
	if failure != nil && !local.IsTransient(failure) && !errors.Is(failure,
		context.DeadlineExceeded) && ctx.Err() == nil {
		s.member.Log.Warn("failed to continue a case", "id", r.ID.String(), "err", failure)
	}
	return got, errors.Join(s.store.Save(r, due), unread)
}

// pursue does what is left to do for each party. Parties share no need and no legal basis.
func (s *Service) pursue(ctx context.Context, r *casefile.Record, got *casefile.Responses) error {
	bases := map[string][]*casefile.Basis{}
	for _, b := range r.OwnBases() {
		bases[b.Party] = append(bases[b.Party], b)
	}
	return casefile.Concurrently(r.People, func(p casefile.Person) error {
		return s.pursueParty(ctx, r, p.Party, bases[p.Party], got)
	})
}

// pursueParty checks a party's name, and then sends at once the requests that the result permits.
func (s *Service) pursueParty(ctx context.Context, r *casefile.Record, party string, bases []*casefile.Basis,
	got *casefile.Responses) error {
	if r.State == cases.Open && r.System != "" && !s.cfg.MayAsk(r.System) { // withdrawals still take effect
		err := casefile.Concurrently(bases, func(b *casefile.Basis) error { return s.dropUnwanted(ctx, r, b) })
		return errors.Join(errNoAccess(), err)
	}
	tried, checkErr := s.checkName(ctx, r, party, got)
	name := r.NameOf(party)
	due := map[string][]*casefile.Need{} // by basis
	for _, n := range r.OwnNeedsOf(party) {
		switch {
		case slices.Contains(tried, n):
		case sendable(r, n) && !name.State.Cleared(),
			n.Cause == casefile.NotSubmitted && r.Basis(n.Basis).WaitsFor(name):
			n.Cause = casefile.AwaitsName
		default:
			due[n.Basis] = append(due[n.Basis], n)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, roundTimeout)
	defer cancel()
	err := casefile.Concurrently(bases, func(b *casefile.Basis) error {
		if r.State == cases.Closed {
			return s.closeBasis(ctx, r, b, name)
		}
		if b.WaitsFor(name) {
			return nil
		}
		return errors.Join(s.registerAndRequest(ctx, r, b, due[b.ID], got), s.dropUnwanted(ctx, r, b))
	})
	for _, n := range r.OwnNeedsOf(party) {
		noteName(r, n)
	}
	return errors.Join(checkErr, err)
}

// errNoAccess is transient, so the case continues if its system gets access again.
func errNoAccess() error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeCredentials, Op: "casework.advance",
		Msg: "the system that submitted the case no longer has access"}
}

// sendable reports whether a need is waiting, still wanted, and has an officer.
func sendable(r *casefile.Record, n *casefile.Need) bool {
	return n.Requested() && !r.StepEnded(n) && r.StaffFor(n).Operator != "" && n.Cause != casefile.NoClerk
}

func (s *Service) registerAndRequest(ctx context.Context, r *casefile.Record, b *casefile.Basis, needs []*casefile.Need,
	got *casefile.Responses) error {
	if err := s.register(ctx, r, b); err != nil {
		return err
	}
	return casefile.Concurrently(needs, func(n *casefile.Need) error { return s.request(ctx, r, b, n, got) })
}

// advanceAndReport is advance for a caller, whose going away does not interrupt it.
func (s *Service) advanceAndReport(ctx context.Context, r *casefile.Record, by cases.Caller) (cases.Case, error) {
	got, err := s.advance(context.WithoutCancel(ctx), r)
	if err != nil {
		return cases.Case{}, err
	}
	return s.Describe(ctx, r, got, by.Language)
}

// register puts a legal basis on the ledger: a consent at once, so that it can be withdrawn, and a duty when an officer
// has taken on one of its needs. If it is refused, its needs have to be brought.
func (s *Service) register(ctx context.Context, r *casefile.Record, b *casefile.Basis) (err error) {
	takenOn := func(n *casefile.Need) bool {
		return (n.Requested() || n.Cause == casefile.NameConfirmed) && r.StaffFor(n).Operator != ""
	}
	switch needs := r.NeedsOn(b); {
	case b.Registered || b.Ended:
		return nil
	case b.Consent != nil:
		err = s.registerConsent(ctx, r, b)
	case slices.ContainsFunc(needs, takenOn):
		err = s.registerDuty(ctx, r, b)
	case r.Leads() && r.State == cases.Open && slices.ContainsFunc(needs, r.AwaitsStep):
		// If the matter moves meanwhile, this shows the holder that the case is older.
		return s.cfg.Consents.OpenCase(ctx, r.Number, b.Provider, r.Person(b.Party).Subject)
	default:
		return nil
	}
	b.Registered, b.Ended = err == nil, casefile.Final(err)
	for _, n := range r.NeedsOn(b) {
		if n.Requested() && b.Ended {
			n.Set(cases.MustBring, casefile.Cause(exchange.AsError(err).Code))
		} else if n.Requested() && err != nil && n.Cause != casefile.NoClerk {
			n.Cause = casefile.NoLedger
		}
	}
	if b.Ended {
		return nil
	}
	return err
}

func (s *Service) registerConsent(ctx context.Context, r *casefile.Record, b *casefile.Basis) error {
	err := s.checkScansAgain(ctx, r, b)
	for _, n := range r.NeedsOn(b) {
		if n.Requested() && casefile.Final(err) {
			n.Set(cases.MustBring, casefile.ConsentWithdrawn)
		}
	}
	if err != nil {
		return err
	}
	return s.cfg.Consents.RegisterSheet(ctx, r.System, r.Unit, *b.Consent)
}

func (s *Service) registerDuty(ctx context.Context, r *casefile.Record, b *casefile.Basis) error {
	planned, err := ledger.ParseID(b.ID)
	if err != nil {
		return casefile.Invalid("", "", "the id of a legal basis is malformed")
	}
	form := exchange.DutyForm{Statutes: r.Scope(b).Statute, Covered: r.Covered(b)}
	info, err := s.cfg.Consents.RegisterPlannedDuty(ctx, r.System, planned, form)
	b.Authority = info.ID
	return err
}

// request asks the holder for a need that is waiting. The broker retries what cannot be answered yet.
func (s *Service) request(ctx context.Context, r *casefile.Record, b *casefile.Basis, n *casefile.Need,
	got *casefile.Responses) error {
	spec, handler := r.Spec(n.ID), r.StaffFor(n)
	if st := r.Step(spec.Step); !n.Requested() || st != nil && st.State.Ended() {
		return s.cancelTask(ctx, r, n)
	}
	if handler.Operator == "" {
		n.Cause = casefile.NotAccepted
		return nil
	}
	if n.Cause == casefile.NoClerk {
		return nil
	}
	key := fmt.Sprintf("case\x00%s\x00%s\x00%s\x00%d", r.ID, n.Party, n.ID, n.Attempt)
	a, err := s.cfg.Exchanges.AskLater(ctx, r.System, key, requestFor(r, n, b))
	switch {
	case casefile.Final(err):
		n.Task = ""
		n.Set(cases.MustBring, casefile.Cause(exchange.AsError(err).Code))
	case err != nil:
		n.Cause = casefile.HolderUnavailable
		return err
	case a.Outcome == exchange.Undecided:
		n.Task = a.ID
		n.Cause = s.awaited(ctx, b)
	case a.Outcome == exchange.Refused:
		n.Task, n.Exchange = "", a.ID
		n.Verdict = verdictOf(a)
		n.Set(cases.Denied, casefile.Cause(a.Reasons[0].Code))
	default:
		n.Task, n.Exchange = "", a.ID
		n.Verdict = verdictOf(a)
		takeResponse(r, n, a, got)
	}
	return nil
}

// awaited returns why a request on a basis has no response yet.
func (s *Service) awaited(ctx context.Context, b *casefile.Basis) casefile.Cause {
	if b.Consent == nil {
		return casefile.HolderUnavailable
	}
	if actor, ref := b.Consent.Representative(); ref != nil && ctx.Err() == nil {
		if _, err := s.cfg.Consents.MayAct(ctx, b.Consent.Subject, actor, ref); err != nil {
			return casefile.RegisterDown
		}
	}
	switch info, err := s.cfg.Consents.Status(ctx, b.Authority); {
	case err != nil || info.State != string(policy.StatePending):
		return casefile.HolderUnavailable
	case b.Kind == exchange.BasisDeceased:
		return casefile.HeirUnconfirmed
	}
	return casefile.Unconfirmed
}

// cancelTask stops the broker's retries for a need that is no longer wanted.
func (s *Service) cancelTask(ctx context.Context, r *casefile.Record, n *casefile.Need) error {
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
func (s *Service) combineNotices(r *casefile.Record, before []casefile.Need) error {
	return casefile.Concurrently(r.People, func(p casefile.Person) error {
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
func noteChanges(r *casefile.Record, before []casefile.Need) {
	for i, n := range r.Needs {
		if n.Status == before[i].Status {
			continue
		}
		if n.Status == cases.Invalid {
			r.Emit(exchange.EventCaseStopped)
		} else {
			r.Emit(exchange.EventCaseChanged)
		}
	}
}

// noteReady emits an event when the case becomes ready or ceases to be, and when a suspension starts or ends.
func noteReady(r *casefile.Record, got *casefile.Responses) {
	ready := r.IsReady(got)
	if ready && !r.Ready {
		r.Emit(exchange.EventCaseReady)
	}
	locked := len(r.LockedNeeds) > 0
	stopped := slices.Contains(r.Pending.Events, exchange.EventCaseStopped)
	if r.Ready && !ready && !stopped || locked != r.Locked {
		r.Emit(exchange.EventCaseChanged)
	}
	r.Ready = ready
	r.Locked = locked
}

// resumeDue continues the cases whose next attempt is due.
func (s *Service) resumeDue(ctx context.Context) error {
	return s.store.Due.RunOnce(ctx, func(ctx context.Context, job jobs.Job[time.Time]) error {
		id := ledger.ID(job.Key)
		defer s.store.Lock(id)()
		if at, due, err := s.store.DueAt.Get(job.Key); err != nil || !due || at.After(s.member.Clock()) {
			return err // a caller has advanced it meanwhile
		}
		r, err := s.store.Load(id)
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
	id, used, err := s.store.ByRef(e.Ref)
	if err != nil || !used {
		return err
	}
	defer s.store.Lock(id)()
	r, err := s.store.Load(id)
	if exchange.Is(err, exchange.NotFound) {
		return nil
	} else if err != nil || r.State != cases.Open && (e.Type != exchange.EventExchangeCorrected || !r.AwaitsLead()) {
		return err
	}
	switch e.Type {
	case exchange.EventExchangeCorrected:
		usesIt := func(n *casefile.Need) bool { return n.Exchange == e.Ref && n.Readable() }
		if n := casefile.Find(r.Needs, usesIt); n != nil {
			n.Set(cases.Invalid, casefile.Corrected)
			r.Ready = false
			r.Emit(exchange.EventCaseStopped)
		}
	case exchange.EventAuthorityWithdrawn, exchange.EventAuthorityDisowned:
		if b := casefile.Find(r.Bases, func(b *casefile.Basis) bool { return b.Authority == e.Ref }); b != nil {
			r.WithdrawBasis(b, cases.MainLine)
		}
	}
	return s.store.Save(r, s.member.Clock())
}
