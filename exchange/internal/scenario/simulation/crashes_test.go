//go:build long && !race

package simulation

import (
	"context"
	"fmt"
	"runtime"
	"sync/atomic"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/ledger"
)

// crashDuring runs an act during which a department's host dies at one of the points. The host then restarts, or its
// standby takes over. The result says whether the act was acknowledged; if not, it may have happened or not.
//
// The hosts share the test's process. So every goroutine that reaches the point ends there, and the rest of the host
// is stopped. The package failover kills whole processes.
func (s *simulation) crashDuring(dept string, points []string, act func(context.Context) error) bool {
	s.awaitVote()
	host := exchange.Dept(s.active[dept])
	point := oneOf(s.rand, points...)
	ctx, disconnect := context.WithCancel(s.ctx)
	defer disconnect()
	const armed, died, spared = 0, 1, 2
	var fate atomic.Int32
	s.OnCrashPoint.Store(new(func(at exchange.Dept, reached string) {
		if at == host && reached == point && (fate.CompareAndSwap(armed, died) || fate.Load() == died) {
			disconnect()
			runtime.Goexit()
		}
	}))
	defer s.OnCrashPoint.Store(nil)
	err := act(ctx)
	if fate.CompareAndSwap(armed, spared) { // a denial passes fewer points, for example
		return err == nil
	}
	s.crashes++
	s.epoch++
	s.stop(string(host))
	s.OnCrashPoint.Store(nil)
	if dept == s.paired {
		s.awaitHost(s.standby)
		s.active[dept] = s.standby
		s.standby = string(host)
	}
	s.start(string(host))
	s.awaitReady()
	return err == nil
}

// crashInRequest has either party die during an exchange, which the calling system repeats with the same key.
func (s *simulation) crashInRequest(st step) {
	st = s.aboutRegister(st, s.rand.IntN(2))
	b := s.register(st, "consent", longLife)
	points := map[string][]string{
		requester: {"requester-before-send", "requester-after-reply", "requester-before-store",
			"requester-after-store"},
		st.item.holder: {"holder-after-receive", "holder-after-fetch", "holder-before-outbox", "holder-after-outbox",
			"holder-after-append", "holder-before-reply"},
	}
	dept := oneOf(s.rand, requester, st.item.holder)
	key := client.NewKey()
	q := s.question(b, b.record, st.clerk)
	s.crashDuring(dept, points[dept], func(ctx context.Context) error {
		_, err := s.system(requester).Once().Ask(ctx, key, q)
		return err
	})
	if st.slip == "withdrawn meanwhile" {
		must(s.system(requester).Withdraw(s.ctx, b.id, witnesses()[0], "requested"))
		b.withdrawn = true
	}
	a, err := s.send(key, q)
	released := err == nil && a.Outcome != exchange.Refused
	if prohibited := s.checkRequest(st.clerk, b, b.record); prohibited != nil {
		s.prohibited++
		if released {
			s.violate(prohibited.invariant, prohibited.reason, a)
		}
		return
	}
	if !released {
		check(fmt.Errorf("the repeated request fails: %+v, %w", a.Reasons, err))
	}
	s.accesses[access{b.record, b.number, a.Receipt.Index}] = true
	s.checkTrue(b.record, fmt.Sprint(a))
	s.sync()
	rows := s.search(st.item.holder, exchange.LedgerQuery{Case: q.Case})
	if reads := filter(rows, func(r exchange.LedgerRow) bool { return r.Item == q.Item }); len(reads) != 1 {
		s.violate(recorded, "a request that was repeated after a crash has not exactly one entry", reads)
	}
}

// crashInCase has the requester or a holder die while a case is submitted and fetches its materials.
func (s *simulation) crashInCase(st step) {
	for _, dept := range voters() {
		s.repair(dept)
	}
	c, name := s.newCase(st)
	c.declined = false
	if s.operators[c.clerk].suspended {
		panic(nothingToDo{})
	}
	draft := must(s.system(requester).PlanCase(s.ctx, cases.Plan{Matter: demo.StoryMatter,
		Case:     exchange.Case(c.number),
		Parties:  []cases.Person{{Role: "applicant", Name: name, Subject: c.person.subject()}},
		Deposits: []cases.Deposited{{Ref: cases.Ref{Party: "applicant", Need: "deed"}, Holder: police}}}))
	c.id = draft.ID
	sheet := draft.Parties[0].Sheet
	application := cases.Application{Plan: c.id, Staff: cases.Staff{Operator: exchange.Operator(c.clerk)},
		Sheets: []cases.SignedSheet{{Party: "applicant", Root: sheet.Root, Agreed: sheet.Numbers(), Channel: "window",
			Evidence: []string{hashOf(c.number)}, Officers: witnesses()}},
		Names: fromDocument(c.person, witnesses())}
	submit := func(ctx context.Context) error {
		_, err := s.system(requester).SubmitCase(ctx, application)
		return err
	}
	points := map[string][]string{
		requester: {"case-after-store", "register-before-append", "requester-before-store", "case-after-requests"},
		police:    {"holder-after-outbox", "holder-after-append"},
	}
	dept := oneOf(s.rand, requester, requester, police)
	if !s.crashDuring(dept, points[dept], submit) {
		check(submit(s.ctx))
	}
	s.cases = append(s.cases, c)
	s.checkNewCase(c, caseText(s.awaitCase(c)))
}

// crashInWithdrawal has a host die while it ends a consent, a licence or an access. Its user repeats the act only if it
// was not acknowledged.
func (s *simulation) crashInWithdrawal(st step) {
	st = s.aboutRegister(st, s.rand.IntN(2))
	defer s.retryEnded(st)
	untilAcknowledged := func(dept string, points []string, act func(context.Context) error) {
		if !s.crashDuring(dept, points, act) {
			check(act(s.ctx))
		}
	}
	b := s.register(st, "consent", longLife)
	s.ask(st, b)
	valid := filter(s.values, func(v *value) bool {
		return v.item.kind == licenceItem && v.item.holder == st.item.holder && v.state == "valid"
	})
	switch n := s.rand.IntN(3); {
	case n == 0 && len(valid) > 0:
		v := recent(s.rand, valid)
		untilAcknowledged(v.item.holder, []string{"licence-before-ledger", "append-before-propose"},
			func(ctx context.Context) error {
				_, err := s.system(v.item.holder).ChangeLicence(ctx,
					exchange.LicenceChange{ID: v.id, State: "revoked", Reason: "annual-review"})
				return err
			})
		s.epoch++
		v.state = "revoked"
		st.item = v.item
		st.person = v.person
		s.askNow(st)
	case n == 1 && len(s.responses) > 0:
		r := s.responses[len(s.responses)-1]
		dept := oneOf(s.rand, r.parties()...)
		s.sync()
		points := []string{"append-before-propose", "erase-before-body"}
		request := s.approvedErasure(dept, r.index, ledger.EraseRequest)
		untilAcknowledged(dept, points, func(ctx context.Context) error {
			_, err := admin.Erase().Call(ctx, s.socket(dept), request)
			return err
		})
		s.erase(r)
		s.sync()
		s.tryEnded(r)
	default:
		untilAcknowledged(requester, []string{"append-before-propose"}, func(ctx context.Context) error {
			_, err := s.system(requester).Withdraw(ctx, b.id, witnesses()[0], "requested")
			return err
		})
		b.withdrawn = true
		s.ask(st, b)
	}
}
