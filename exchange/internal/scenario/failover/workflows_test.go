//go:build long && linux

package failover

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/ledger"
)

const officer = exchange.Operator("op-0417")

// newConsent returns a consent for a new case, and a request that it covers.
func (c *cluster) newConsent() (exchange.ConsentForm, exchange.Question) {
	return c.people.Housing(int(c.serial.Add(1)))
}

func (c *cluster) newPlan() cases.Plan {
	return demo.HousingPlan(exchange.Case(fmt.Sprint("CASE-", c.serial.Add(1))))
}

// newSubject returns a fictitious adult.
func (c *cluster) newSubject() exchange.Subject {
	n := c.serial.Add(1)
	return fictitious(fmt.Sprintf("990101%d0202%03d", 1930+n/1000, n%1000))
}

// fictitious completes a citizen number with a wrong check character.
func fictitious(digits string) exchange.Subject {
	return exchange.Subject{Kind: exchange.Person, ID: digits + string('1'-exchange.CitizenCheck(digits)%2)}
}

func (c *cluster) newLicence() exchange.LicenceForm {
	return exchange.LicenceForm{Item: demodata.AssistanceCertificate, Subject: c.newSubject(),
		Type: demodata.Catalogue(holder)[0].Provider + "001", Serial: fmt.Sprint(c.serial.Add(1)),
		Fields: []exchange.LicenceField{{Field: "name", Value: demo.ElderName}, {Field: "household_size", Value: "1"},
			{Field: "monthly_amount", Value: "900"}}}
}

// register registers a consent, and returns q under it.
func (l *load) register(form exchange.ConsentForm, q exchange.Question) (exchange.Question, error) {
	key := client.NewKey()
	send := func(ctx context.Context, h *host) (exchange.AuthorityInfo, error) {
		return h.api.Register(ctx, key, form)
	}
	consent, err := call(l, l.requester, send)
	if q.Authority = consent.ID; err == nil {
		l.locked(func() { l.consents[consent.ID] = true })
		l.acknowledged(func() error {
			again, err := call(l, l.requester, send)
			return expect("consent for a repeated key", again.ID, consent.ID, err)
		})
	}
	return q, err
}

func (l *load) ask(key string, q exchange.Question) (exchange.Answer, error) {
	return call(l, l.requester, func(ctx context.Context, h *host) (exchange.Answer, error) {
		return h.api.Ask(ctx, key, q)
	})
}

func (l *load) askAllowed(key string, q exchange.Question) (exchange.Answer, error) {
	a, err := l.ask(key, q)
	if err = expect(fmt.Sprint("outcome, with reasons ", a.Reasons), a.Outcome, exchange.Allowed, err); err == nil {
		l.locked(func() { l.accesses[a.Receipt.Index] = true })
	}
	return a, err
}

func (l *load) askDenied(q exchange.Question, reason exchange.Code) error {
	a, err := l.ask(client.NewKey(), q)
	if overQuota(err) || slices.ContainsFunc(a.Reasons, func(r exchange.Reason) bool { return r.Code == reason }) {
		return nil
	}
	return errors.Join(fmt.Errorf("got %s %v, want the denial %s", a.Outcome, a.Reasons, reason), err)
}

// askAndKeep makes an exchange whose response and detail must still be there at the end.
func (l *load) askAndKeep(q exchange.Question) error {
	key := client.NewKey()
	a, err := l.askAllowed(key, q)
	if err == nil {
		l.acknowledged(func() error {
			again, err := l.ask(key, q)
			if again.Licence != nil && a.Licence != nil {
				again.Licence.Position = a.Licence.Position // it grows with the ledger
			}
			return errors.Join(expect("response for a repeated key", again, a, err), l.checkDetail(a, true))
		})
	}
	return err
}

// checkDetail checks whether both parties can open the detail of an access.
func (l *load) checkDetail(a exchange.Answer, kept bool) (all error) {
	for _, p := range l.pairs() {
		row, err := call(l, p, func(ctx context.Context, h *host) (exchange.LedgerRow, error) {
			return h.api.Row(ctx, a.Receipt.Index)
		})
		all = errors.Join(all, expect(fmt.Sprint(p.dept, " has detail ", a.Receipt.Index), row.Open, kept, err))
	}
	return all
}

// exchangeOnce needs a write at both pairs.
func (l *load) exchangeOnce() error {
	q, err := l.register(l.newConsent())
	if err != nil {
		return err
	}
	return l.askAndKeep(q)
}

// exhaustConsent narrows a consent to two reads, and gets exactly two.
func (l *load) exhaustConsent() error {
	const reads = 2
	q, err := l.register(l.newConsent())
	if err == nil {
		_, err = call(l, l.requester, func(ctx context.Context, h *host) (exchange.AuthorityInfo, error) {
			return h.api.Narrow(ctx, q.Authority, officer, exchange.Narrowing{MaxReads: reads})
		})
	}
	for i := 0; i < reads && err == nil; i++ {
		err = l.askAndKeep(q)
	}
	if err != nil {
		return err
	}
	l.expectConsent(q.Authority, "exhausted", reads)
	return l.askDenied(q, exchange.DenyExhausted)
}

func (l *load) expectConsent(id, state string, reads uint32) {
	l.acknowledged(func() error {
		got, err := call(l, l.requester, func(ctx context.Context, h *host) (exchange.AuthorityInfo, error) {
			return h.api.Authority(ctx, id)
		})
		return expect("state and reads of consent "+id, []any{got.State, got.Reads}, []any{state, reads}, err)
	})
}

func (l *load) expectEvent(kind exchange.EventType, ref string) {
	l.locked(func() { l.due = append(l.due, event{kind, ref}) })
}

// exerciseRights disputes a response, withdraws its consent and has it disposed of.
func (l *load) exerciseRights() error {
	q, err := l.register(l.newConsent())
	if err != nil {
		return err
	}
	a, err := l.askAllowed(client.NewKey(), q)
	if err == nil {
		err = l.dispute(a)
	}
	if err == nil {
		_, err = call(l, l.requester, func(ctx context.Context, h *host) (exchange.AuthorityInfo, error) {
			return h.api.Withdraw(ctx, q.Authority, officer, "subject-request")
		})
	}
	if err != nil {
		return err
	}
	l.expectConsent(q.Authority, "withdrawn", 1)
	l.expectEvent(exchange.EventAuthorityWithdrawn, q.Authority)
	_, err = call(l, l.requester, func(ctx context.Context, h *host) (exchange.Certified, error) {
		return h.api.Dispose(ctx, exchange.DisposalForm{Accesses: []uint64{a.Receipt.Index}, How: exchange.Destroyed})
	})
	if err == nil {
		l.acknowledged(func() error { return l.checkDeleted(a) })
	}
	return err
}

func (l *load) checkDeleted(a exchange.Answer) error {
	got, err := call(l, l.requester, func(ctx context.Context, h *host) (exchange.Answer, error) {
		return h.api.Answer(ctx, a.ID)
	})
	if exchange.Is(err, exchange.NotFound) || exchange.Is(err, exchange.Expired) {
		return nil
	}
	return errors.Join(fmt.Errorf("the deleted response %s reads back as %v", a.ID, got.Fields), err)
}

func (l *load) dispute(a exchange.Answer) error {
	filed, err := call(l, l.requester, func(ctx context.Context, h *host) (exchange.Correction, error) {
		return h.api.FileCorrection(ctx, exchange.CorrectionForm{Exchange: a.ID, Field: "spouse_name",
			Value: demo.ElderName, Evidence: []string{strings.Repeat("c3", 32)}, Wish: "Correct the name."})
	})
	if err == nil {
		err = l.awaitHolderEvent(event{exchange.EventCorrectionFiled, filed.ID})
	}
	if err != nil {
		return err
	}
	_, err = call(l, l.holder, func(ctx context.Context, h *host) (exchange.Correction, error) {
		return h.api.AnswerCorrection(ctx, filed.ID,
			exchange.CorrectionRuling{State: exchange.CorrectionKept, Reason: "The register is right."})
	})
	if err == nil {
		l.expectEvent(exchange.EventCorrectionAnswered, filed.ID)
	}
	return err
}

// eraseDetail makes an exchange and erases its detail at a host.
func (l *load) eraseDetail(t *testing.T, h *host) (erased func() error) {
	a := must(l.askAllowed(client.NewKey(), must(l.register(l.newConsent()))(t)))(t)
	form := governance.ErasureForm{Entry: a.Receipt.Index, Reason: ledger.EraseRequest}
	request := nodetest.ApproveErasure(t, l.Origin, l.signers(h), form, time.Now())
	must(admin.Erase().Call(t.Context(), h.socket, request))(t)
	erased = func() error { return errors.Join(l.checkDetail(a, false), l.checkDeleted(a)) }
	l.acknowledged(erased)
	return erased
}

// useLicence issues a licence with an attachment, and issues and revokes one without.
func (l *load) useLicence() error {
	if _, err := l.issueWithAttachment(); err != nil {
		return err
	}
	issued, err := l.issue(l.newLicence())
	if err == nil {
		issued, err = l.revoke(issued)
	}
	if err == nil {
		l.acknowledged(func() error { return l.checkLicence(issued) })
	}
	return err
}

func (l *load) issue(form exchange.LicenceForm) (exchange.Licence, error) {
	return call(l, l.holder, func(ctx context.Context, h *host) (exchange.Licence, error) {
		return h.api.IssueLicence(ctx, form)
	})
}

func (l *load) revoke(issued exchange.Licence) (exchange.Licence, error) {
	return call(l, l.holder, func(ctx context.Context, h *host) (exchange.Licence, error) {
		return h.api.ChangeLicence(ctx,
			exchange.LicenceChange{ID: issued.ID, State: exchange.LicenceRevoked, Reason: "court-order"})
	})
}

func (l *load) checkLicence(want exchange.Licence) error {
	got, err := call(l, l.holder, func(ctx context.Context, h *host) (exchange.Licence, error) {
		return h.api.Licence(ctx, want.ID)
	})
	return expect("licence "+want.ID, got, want, err)
}

func scanOf(s exchange.Subject) string { return "%PDF-1.7\n" + strings.Repeat(s.ID, 200) + "\n%%EOF\n" }

func (h *host) sendScan(ctx context.Context, form exchange.LicenceForm) (string, error) {
	file := strings.NewReader(scanOf(form.Subject))
	return h.api.SendFile(ctx, form.Subject, form.Item, file, file.Size())
}

func (l *load) issueWithAttachment() (readBack func() error, err error) {
	form := l.newLicence()
	value, err := call(l, l.holder, func(ctx context.Context, h *host) (string, error) {
		return h.sendScan(ctx, form)
	})
	if err != nil {
		return nil, err
	}
	form.Fields = append(form.Fields, exchange.LicenceField{Field: "scan", Value: value})
	issued, err := l.issue(form)
	if err != nil {
		return nil, err
	}
	readBack = func() error { return errors.Join(l.checkLicence(issued), l.checkAttachment(issued)) }
	l.acknowledged(readBack)
	return readBack, nil
}

// registerFor returns a request for one view of a licence, under a new consent.
func (l *load) registerFor(of exchange.Licence, view exchange.View) (exchange.Question, error) {
	form, q := l.newConsent()
	form.Subject, form.Views = of.Subject, []exchange.ItemView{{Item: of.Item, View: view}}
	q.Subject, q.Item, q.Views = of.Subject, of.Item, []exchange.View{view}
	return l.register(form, q)
}

// guesser returns a workflow that compares a licence's identifier once in each run, until exactly the legal limit is
// reached. Unlike the reads of a consent, this count is only in the holder's own records.
func (l *load) guesser() func() error {
	const limit = 12
	var of exchange.Licence
	var q exchange.Question
	guesses := 0
	return func() (err error) {
		if guesses == 0 {
			of, err = l.issue(l.newLicence())
		}
		if err == nil && guesses%demo.ReadsPerConsent == 0 {
			q, err = l.registerFor(of, exchange.View{Field: exchange.ECertField, Mode: exchange.Compare})
		}
		if err != nil {
			return err
		}
		q.Expect = map[exchange.Field]string{exchange.ECertField: fmt.Sprint(guesses)}
		if guesses = (guesses + 1) % (limit + 1); guesses == 0 {
			return l.askDenied(q, exchange.DenyProbes)
		}
		return l.askAndKeep(q)
	}
}

// checkAttachment reads a licence's file from the holder's vault, through an exchange. The copy is an uncompressed
// archive.
func (l *load) checkAttachment(of exchange.Licence) error {
	scan := exchange.View{Field: "scan", Mode: exchange.Value}
	q, err := l.registerFor(of, scan)
	if err != nil {
		return err
	}
	a, err := l.askAllowed(client.NewKey(), q)
	if err != nil {
		return err
	}
	got, err := call(l, l.requester, func(ctx context.Context, h *host) (string, error) {
		var file strings.Builder
		_, err := h.api.File(ctx, a.ID, scan.Field, 0, &file)
		return file.String(), err
	})
	return expect("the attachment of "+of.ID+" is intact", strings.Contains(got, scanOf(of.Subject)), true, err)
}

// handleCase gets a housing application's materials from two holders, and closes the case.
func (l *load) handleCase() error {
	plan := l.newPlan()
	draft, err := call(l, l.requester, func(ctx context.Context, h *host) (cases.Case, error) {
		return h.api.PlanCase(ctx, plan)
	})
	if err != nil {
		return err
	}
	c, err := call(l, l.requester, func(ctx context.Context, h *host) (cases.Case, error) {
		return h.api.SubmitCase(ctx, demo.SignOnPaper(draft))
	})
	read := func(ctx context.Context, h *host) (cases.Case, error) { return h.api.Case(ctx, draft.ID) }
	for start := time.Now(); err == nil && !c.Ready; c, err = call(l, l.requester, read) {
		if time.Since(start) > patience {
			return fmt.Errorf("case %s does not become ready: %+v", c.ID, c.Needs)
		}
		time.Sleep(500 * time.Millisecond)
	}
	if err != nil {
		return err
	}
	for _, need := range c.Needs {
		if need.Answer != nil {
			l.locked(func() { l.accesses[need.Answer.Receipt.Index] = true })
		}
	}
	l.expectEvent(exchange.EventCaseReady, c.ID)
	closed, err := call(l, l.requester, func(ctx context.Context, h *host) (cases.Case, error) {
		return h.api.CloseCase(ctx, c.ID, officer)
	})
	if err == nil {
		l.expectEvent(exchange.EventCaseClosed, c.ID)
		l.acknowledged(func() error {
			got, err := call(l, l.requester, read)
			return expect("case "+c.ID, got.Summary, closed.Summary, err)
		})
	}
	return err
}
