//go:build compat

package compat

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// exchanges is what every release can write: consents, responses and a withdrawal, and work that waits for the holder.
// zhujian reads from minzheng's vault, about somebody whom no recorded query lists.
type exchanges struct {
	demoCluster
	valid, withdrawn exchange.Question
	key              string // the idempotency key of stored
	stored           exchange.Answer

	queued, correction string // ids
}

func writeExchanges(c demoCluster) *exchanges {
	e := &exchanges{demoCluster: c, key: client.NewKey()}
	e.valid = e.registerConsent("STORED-1")
	e.withdrawn = e.registerConsent("STORED-2")
	e.stored = e.ask(e.key, e.valid)
	e.requireResult(e.stored, married)
	e.requireResult(e.ask(client.NewKey(), e.withdrawn), married)
	_, err := e.sdk("zhujian").Withdraw(e.t.Context(), e.withdrawn.Authority, "op-0417", "subject-request")
	check(e.t, err)
	return e
}

const married = "已婚"

// registerCommand takes the number of the consent's case, and that of the case for which its sheet was scanned.
const registerCommand = `xinqiao consent register --provider minzheng --case %s --reads 10
	--view civil/marriage-record:marital_status --subject-file subject.txt --matter 000725001000
	--purpose housing-eligibility --officer op-0417 --officer op-0502 --evidence %s.scan --get id`

// registerConsent returns a request under a new consent.
func (e *exchanges) registerConsent(number exchange.Case) exchange.Question {
	sh := e.system(e.release, "zhujian")
	subject := exchange.Subject{Kind: exchange.Person, ID: "990102199208250017"}
	sh.write("subject.txt", subject.ID)
	sh.write(string(number)+".scan", string(number))
	consent := sh.run(registerCommand, number, number)
	return exchange.Question{Holder: demodata.Minzheng, Item: demodata.MarriageRecord, Subject: subject, Case: number,
		Authority: consent, Views: []exchange.View{{Field: "marital_status", Mode: exchange.Value}},
		Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter, Operator: "op-0417"}
}

func (e *exchanges) ask(key string, q exchange.Question) exchange.Answer {
	e.t.Helper()
	a, err := e.sdk("zhujian").Ask(e.t.Context(), key, q)
	check(e.t, err)
	return a
}

func (e *exchanges) requireResult(a exchange.Answer, want string) {
	e.t.Helper()
	if got := result(a, nil); got != want {
		e.t.Errorf("got %q, want %q: %+v", got, want, a)
	}
}

// leaveUnfinished queues a request and a correction message for the holder, which must be stopped.
func (e *exchanges) leaveUnfinished() {
	api := e.sdk("zhujian")
	queued, err := api.Later().Ask(e.t.Context(), client.NewKey(), e.valid)
	check(e.t, err)
	if queued.Outcome != exchange.Undecided {
		e.t.Fatalf("the request was not queued: %+v", queued)
	}
	e.queued = queued.ID
	correction, err := api.FileCorrection(e.t.Context(), exchange.CorrectionForm{Exchange: e.stored.ID,
		Field: "marital_status", Value: "离婚", Evidence: []string{strings.Repeat("c7", 32)}, Wish: "请更正"})
	check(e.t, err)
	e.correction = correction.ID
}

// requireFinished waits for the work of leaveUnfinished. It only reads, so the node has to resume that work by itself.
func (e *exchanges) requireFinished() {
	var a exchange.Answer
	wait.For(e.t, "the queued request has its response", func() (err error) {
		a, err = e.client("zhujian").Later().Answer(e.t.Context(), e.queued)
		if err == nil && a.Outcome == exchange.Undecided {
			return fmt.Errorf("%s is still queued", a.ID)
		}
		return err
	})
	e.requireResult(a, married)
	wait.For(e.t, "the holder has the correction message", func() error {
		list, _, err := e.client("minzheng").Corrections(e.t.Context(), exchange.Page{})
		delivered := func(c exchange.Correction) bool { return c.ID == e.correction && c.Wish == "请更正" }
		if err == nil && !slices.ContainsFunc(list, delivered) {
			return fmt.Errorf("it has %+v", list)
		}
		return err
	})
}

// requireRefused checks that zhujian, in upgrade mode, gives out neither a new nor the stored response.
func (e *exchanges) requireRefused() {
	api := e.client("zhujian")
	ctx := e.t.Context()
	for what, call := range map[string]func() (exchange.Answer, error){
		"a new request":      func() (exchange.Answer, error) { return api.Ask(ctx, client.NewKey(), e.valid) },
		"a repeated request": func() (exchange.Answer, error) { return api.Ask(ctx, e.key, e.valid) },
		"a stored response":  func() (exchange.Answer, error) { return api.Answer(ctx, e.stored.ID) },
	} {
		if a, err := call(); err == nil || exchange.AsError(err).Code != exchange.CodeUpgrade {
			e.t.Errorf("%s in upgrade mode: got %+v and the error %v", what, a, err)
		}
	}
	e.requireUnavailable("zhujian", "/api/v1/exchanges/"+e.stored.ID)
}

// requireKept checks the stored response, the consent and the withdrawal.
func (e *exchanges) requireKept() {
	e.t.Helper()
	again := e.ask(e.key, e.valid)
	if again.Receipt.Entry != e.stored.Receipt.Entry || !reflect.DeepEqual(again.Fields, e.stored.Fields) {
		e.t.Errorf("the release's idempotency key gives %+v, want %+v", again, e.stored)
	}
	e.requireResult(e.ask(client.NewKey(), e.valid), married)
	e.requireResult(e.ask(client.NewKey(), e.withdrawn), string(exchange.DenyWithdrawn))
}

// requireScanRefused sends the scan of the consent that was withdrawn under the release again.
func (e *exchanges) requireScanRefused() {
	e.t.Helper()
	_, err := e.system(e.current, "zhujian").try(registerCommand, "STORED-3", e.withdrawn.Case)
	if !strings.Contains(fmt.Sprint(err), "has withdrawn") {
		e.t.Errorf("a new consent on the withdrawn scan: %v", err)
	}
}
