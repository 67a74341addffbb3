//go:build compat

package compat

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/testkit/wait"
)

// outage is how long a client repeats a call that fails temporarily.
const outage = 90 * time.Second

// idlePause is the time between rounds that nobody waits for.
const idlePause = 3 * time.Second

// A load is the departments' work during upgrades and faults. Each worker knows what every request must return.
type load struct {
	*cluster
	sh      shell
	workers []*worker
	calls   atomic.Int64 // that have succeeded
	stopped atomic.Bool
	wg      sync.WaitGroup
}

// A worker repeats one department's routine, and keeps every receipt.
type worker struct {
	*load
	api               *client.Client
	requester, holder string
	item              exchange.Item
	round             func()
	begun, rounds     atomic.Int64 // rounds counts the finished ones
	wake              chan struct{}

	open        []consent // oldest first
	licence     string
	receipts    []exchange.Receipt
	accesses    map[uint64]exchange.Answer // by ledger index
	withdrawals int
	lost        int // consents that had to be registered again
}

type consent struct {
	id     string
	number exchange.Case
	used   bool
	last   uint64 // the ledger index of its last release
}

func subject() exchange.Subject {
	return exchange.Subject{Kind: exchange.Person, ID: "990102198808080037"}
}

func newLoad(c *cluster, current tree) *load {
	l := &load{cluster: c, sh: c.shell(current)}
	for _, w := range []*worker{
		{requester: "zhujian", holder: "minzheng", item: "minzheng/record"},
		{requester: "minzheng", holder: "zhujian", item: "zhujian/record"},
		{requester: "zhujian", holder: "minzheng", item: "minzheng/licence"},
	} {
		w.load, w.api, w.accesses, w.round = l, l.client(w.requester), map[uint64]exchange.Answer{}, w.rotateConsents
		if w.item == "minzheng/licence" {
			w.issueLicence()
			w.round = w.toggleLicence
		}
		l.workers = append(l.workers, w)
	}
	return l
}

// start repeats every worker's round until stop. Rounds follow each other without a pause around the start of a fault,
// and slowly otherwise, so that waiting for nodes costs little CPU.
func (l *load) start() {
	for _, w := range l.workers {
		w.wake = make(chan struct{}, 1)
		l.wg.Go(func() {
			for !l.stopped.Load() && !l.t.Failed() {
				w.begun.Add(1)
				w.round()
				w.rounds.Add(1)
				select {
				case <-w.wake:
				case <-time.After(idlePause):
				}
			}
		})
	}
	l.t.Cleanup(l.stop)
}

func (l *load) stop() {
	l.stopped.Store(true)
	l.wg.Wait()
}

// once runs one round of a load that is not running.
func (l *load) once() {
	for _, w := range l.workers {
		w.round()
		w.rounds.Add(1)
	}
}

// hurry ends the worker's current or next pause.
func (w *worker) hurry() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// awaitProgress waits until every worker has begun and finished a round. It leaves them all at work.
func (l *load) awaitProgress() {
	l.t.Helper()
	targets := map[*worker]int64{}
	for _, w := range l.workers {
		targets[w] = w.begun.Load() + 1
		w.hurry()
	}
	for w, target := range targets {
		wait.Until(l.t, string(w.item)+" is exchanged",
			func() bool { return w.rounds.Load() >= target || l.t.Failed() })
	}
	calls := l.calls.Load()
	wait.Until(l.t, "the workers are amid a round", func() bool {
		for _, w := range l.workers {
			w.hurry()
		}
		return l.calls.Load() > calls+calls%8 || l.t.Failed() // the remainder varies where a fault finds them
	})
	if l.t.Failed() {
		l.t.FailNow()
	}
}

// persist repeats a call while its error is temporary, as a client system does. Any other error fails the test.
func persist[T any](w *worker, what string, call func(context.Context) (T, error)) (T, bool) {
	ctx, cancel := context.WithTimeout(w.t.Context(), outage)
	defer cancel()
	for {
		result, err := call(ctx)
		if err == nil {
			w.calls.Add(1)
			return result, true
		}
		kind := exchange.KindOf(err)
		if w.t.Context().Err() != nil {
			return result, false // the test has failed already
		}
		if ctx.Err() != nil || kind != exchange.Unavailable && kind != exchange.Undetermined {
			w.t.Errorf("%s, %s: %s: %v", w.requester, w.item, what, err)
			return result, false
		}
		time.Sleep(250 * time.Millisecond) // the client's backoff
	}
}

func (w *worker) register() (consent, bool) {
	key := client.NewKey()
	c := consent{number: exchange.Case("CASE-" + key[:12])}
	covered := exchange.Covered{Provider: exchange.Dept(w.holder), Subject: subject(), Matter: "000725001000",
		Case: c.number, Purposes: []exchange.Purpose{"eligibility"}, NotAfter: time.Now().Add(time.Hour),
		MaxReads: 1000,
		Views:    []exchange.ItemView{{Item: w.item, View: exchange.View{Field: "origin", Mode: exchange.Value}}}}
	scan := demo.NewScan()
	info, ok := persist(w, "register", func(ctx context.Context) (exchange.AuthorityInfo, error) {
		notice, _, err := w.api.Notice(ctx, covered, "")
		if err != nil {
			return exchange.AuthorityInfo{}, err
		}
		return w.api.Register(ctx, key, exchange.ConsentForm{Covered: covered, Notice: notice, Channel: "window",
			Officers: []exchange.Operator{"op-1", "op-2"}, Evidence: scan})
	})
	c.id, w.receipts = info.ID, append(w.receipts, info.Receipt)
	return c, ok
}

// ask requests the item under c. If denial is empty the request is valid; otherwise it must be denied for that reason.
func (w *worker) ask(c *consent, denial exchange.Code) {
	key := client.NewKey()
	q := exchange.Question{Holder: exchange.Dept(w.holder), Item: w.item, Subject: subject(), Purpose: "eligibility",
		Views: []exchange.View{{Field: "origin", Mode: exchange.Value}}, Matter: "000725001000", Case: c.number,
		Operator: "op-1", Authority: c.id}
	counted, lost := false, false
	a, ok := persist(w, "ask", func(ctx context.Context) (exchange.Answer, error) {
		a, err := w.api.Ask(ctx, key, q)
		if e, is := errors.AsType[*exchange.Error](err); is {
			// Beyond a department's quota, denials are only counted and have no receipt.
			counted = e.Code == exchange.CodeQuota && denial != ""
			// A restore loses a consent that is newer than the backup only if the holder has never seen it.
			if lost = e.Code == exchange.CodeLost && !c.used; counted || lost {
				err = nil
			}
		}
		return a, err
	})
	if lost {
		w.lost++
		if *c, ok = w.register(); ok {
			w.ask(c, denial)
		}
		return
	}
	if !ok || counted {
		return
	}
	w.receipts, w.accesses[a.Receipt.Index], c.used = append(w.receipts, a.Receipt), a, true
	switch {
	case denial != "":
		if a.Outcome != exchange.Refused || len(a.Fields) > 0 ||
			!slices.ContainsFunc(a.Reasons, func(r exchange.Reason) bool { return r.Code == denial }) {
			w.t.Errorf("%s under %s must be denied with %s: %+v", w.item, c.id, denial, a)
		}
	case a.Outcome != exchange.Allowed || len(a.Fields) != 1 || a.Fields[0].Value != w.holder:
		w.t.Errorf("a valid request for %s under %s was not served: %+v", w.item, c.id, a)
	default:
		c.last = a.Receipt.Index
	}
}

// rotateConsents registers a consent, uses all the open ones, and withdraws the oldest. A consent thus spans faults.
func (w *worker) rotateConsents() {
	fresh, ok := w.register()
	if !ok {
		return
	}
	w.open = append(w.open, fresh)
	for i := range w.open {
		w.ask(&w.open[i], "")
	}
	if len(w.open) < 3 {
		return
	}
	oldest := w.open[0]
	w.open = w.open[1:]
	info, ok := persist(w, "withdraw", func(ctx context.Context) (exchange.AuthorityInfo, error) {
		return w.api.Withdraw(ctx, oldest.id, "op-1", "subject-request")
	})
	if !ok {
		return
	}
	w.receipts, w.withdrawals = append(w.receipts, info.Receipt), w.withdrawals+1
	if info.Receipt.Index <= oldest.last {
		w.t.Errorf("%s was released at %d, after its withdrawal at %d", oldest.id, oldest.last, info.Receipt.Index)
	}
	w.ask(&oldest, exchange.DenyWithdrawn)
}

func (w *worker) issueLicence() {
	w.sh.write("licence.json", fmt.Sprintf(`{"item": %q, "subject": {"kind": "person", "id": %q},
		"type": "11990100MB1A000221001", "serial": "1", "fields": [{"field": "origin", "value": %q}]}`,
		w.item, subject().ID, w.holder))
	issued := w.sh.run("xinqiao licence issue licence.json --config %s/node.yaml -o json", w.holder)
	w.licence = decode[exchange.Licence](w.t, issued).ID
}

// toggleLicence suspends and resumes the licence, and requests it after each change.
func (w *worker) toggleLicence() {
	c, ok := w.register()
	for _, step := range []struct {
		verb   string
		denial exchange.Code
	}{{"suspend", exchange.DenyMaterial}, {"resume", ""}} {
		if !ok {
			return
		}
		_, ok = persist(w, step.verb, func(context.Context) (string, error) {
			out, err := w.sh.try("xinqiao licence %s %s --reason review --config %s/node.yaml",
				step.verb, w.licence, w.holder)
			if err != nil { // the exit code does not say whether the error is temporary
				err = &exchange.Error{Kind: exchange.Unavailable, Msg: err.Error()}
			}
			return out, err
		})
		if ok {
			w.ask(&c, step.denial)
		}
	}
}

func (l *load) receipts() (all []exchange.Receipt) {
	for _, w := range l.workers {
		all = append(all, w.receipts...)
	}
	return all
}

// awaitCosigned waits until every node has a checkpoint that covers every receipt.
func (l *load) awaitCosigned() {
	var newest uint64
	for _, r := range l.receipts() {
		newest = max(newest, r.Index)
	}
	for dept := range l.processes {
		api := l.client(dept)
		wait.For(l.t, dept+" has the last checkpoint", func() error {
			row, err := api.Row(l.t.Context(), newest)
			if err == nil && !row.Cosigned {
				err = fmt.Errorf("entry %d is not cosigned", newest)
			}
			return err
		})
	}
}

// audit checks that every node has the entry of every receipt, and exports evidence that the first trust file proves.
func (l *load) audit() {
	l.awaitCosigned()
	var accesses []uint64
	withdrawals, lost := 0, 0
	for _, w := range l.workers {
		for index := range w.accesses {
			accesses = append(accesses, index)
		}
		withdrawals, lost = withdrawals+w.withdrawals, lost+w.lost
	}
	slices.Sort(accesses)
	for dept := range l.processes {
		l.requireEntries(l.t, dept)
		l.sh.run("xinqiao ledger export --config %s/node.yaml --first 0 --out %[1]s-all.zip", dept)
		l.sh.run("xqverify %s-all.zip --trust first-trust.json", dept)
	}
	for i, batch := range slices.Collect(slices.Chunk(accesses, 100)) {
		dept := []string{"minzheng", "zhujian"}[i%2]
		evidence, err := l.client(dept).Evidence(l.t.Context(), batch...)
		check(l.t, err)
		l.sh.write("accesses.zip", string(evidence))
		l.sh.run("xqverify accesses.zip --trust first-trust.json")
	}
	l.t.Logf("%d receipts on %d nodes: %d accesses, %d withdrawals, %d licence changes, %d consents registered again",
		len(l.receipts()), len(l.processes), len(accesses), withdrawals, 2*l.workers[2].rounds.Load(), lost)
}

func (l *load) requireEntries(t *testing.T, dept string) {
	api, rows := l.client(dept), map[uint64]exchange.LedgerRow{}
	for after := int64(-1); ; {
		page, err := api.Feed(t.Context(), after)
		check(t, err)
		if len(page) == 0 {
			break
		}
		for _, row := range page {
			rows[row.Index], after = row, int64(row.Index)
		}
	}
	for _, w := range l.workers {
		for _, r := range w.receipts {
			row, ok := rows[r.Index]
			if !ok { // the feed pauses at a recent access whose details have not arrived
				var err error
				row, err = api.Row(t.Context(), r.Index)
				check(t, err)
			}
			if row.Entry != r.Entry || row.Leaf != r.LeafHash || row.Result != "committed" {
				t.Errorf("%s lost the receipt %+v: it has %+v", dept, r, row)
			}
			if a, ok := w.accesses[r.Index]; ok && row.Outcome != a.Outcome {
				t.Errorf("%s records entry %d as %s, but the response was %s", dept, r.Index, row.Outcome, a.Outcome)
			}
		}
	}
}
