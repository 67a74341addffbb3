package broker

import (
	"crypto/rand"
	"fmt"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

// TestSeveralRecords: where the register has several records under one number, whoever may ask
// hears that, and gets neither "no record" nor one of them. It is recorded like every denial and
// uses up no read. Whoever may not ask hears what they always do.
func TestSeveralRecords(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id := w.consent(5)
		w.sites[holder].source.fail = fmt.Errorf("fetch: %w", &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyIdentity, Msg: "several records"})
		got := must[exchange.Answer](t)(w.askWith("k", question(id)))
		w.wantCodes(codesIn(got.Reasons), exchange.DenyIdentity)
		all := w.accesses(other)
		if got.Outcome != exchange.Refused || len(got.Fields) > 0 || got.Receipt.Entry == "" || len(all) != 1 || all[0].result != ledger.Committed || w.reads(id) != 0 {
			t.Errorf("%v with %d fields; %d reads, and the ledger holds %+v", got.Outcome, len(got.Fields), w.reads(id), all)
		}
		q := question(id)
		q.Operator = reviewer
		opened := w.sites[holder].source.opened()
		there := must[exchange.Answer](t)(w.askWith(rand.Text(), q))
		w.sites[holder].source.fail = nil
		w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith(rand.Text(), q)).Reasons), codesIn(there.Reasons)...)
		if w.sites[holder].source.opened() != opened {
			t.Error("the source is opened for somebody who may not ask")
		}
	})
}

// TestNames: a question under the name that the record has is answered as one without a name. One
// under another is denied, on record and without the record, and uses up no read.
func TestNames(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id := w.consent(5)
		for i, test := range []struct {
			name string
			want []exchange.Code
		}{{"", nil}, {holderName, nil}, {spouseName, []exchange.Code{exchange.DenyIdentity}}, {"当事人", []exchange.Code{exchange.DenyIdentity}}} {
			q := question(id)
			q.SubjectName = test.name
			got := must[exchange.Answer](t)(w.askWith(fmt.Sprint(i), q))
			w.wantCodes(codesIn(got.Reasons), test.want...)
			all := w.accesses(other)
			if len(all) != i+1 || all[i].result != ledger.Committed || got.Receipt.Entry != all[i].id.String() || (len(got.Fields) > 0) != (test.want == nil) {
				t.Errorf("%q: %d fields, and the ledger holds %+v", test.name, len(got.Fields), all)
			}
		}
		if n := w.reads(id); n != 2 {
			t.Errorf("%d reads were used up", n)
		}
		w.wantRejudged(w.draft(holder), "allowed", "allowed", string(local.GapWithheld), string(local.GapWithheld))
		w.wantJudged("", "", verify.GapWithheld, verify.GapWithheld)
		w.wantRange("", "", verify.GapWithheld, verify.GapWithheld)

		w.sites[holder].source.put(wife(), w.issueNamed(t, holder, wife(), marriage, ""))
		q := question(id)
		q.SubjectName = holderName
		w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith("empty", q)).Reasons), exchange.DenyIncomparable)
	})
}

// TestNamesAreNotGuessed: wrong names use up the guesses about a record, each request one and once
// however often it is sent, and then a right one is not told from them. Right ones are free.
func TestNamesAreNotGuessed(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.publishRule("batch: 1", "probes: 2")
		id := w.consent(10)
		ask := func(key, name string, want ...exchange.Code) {
			t.Helper()
			q := question(id)
			q.SubjectName = name
			w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith(key, q)).Reasons), want...)
		}
		for i := range 4 {
			ask(fmt.Sprint("right", i), holderName)
		}
		w.sites[holder].once("holder-after-outbox", func() { w.publishRule("batch: 1", "probes: 2", "P30D", "P10D") }) // decided anew
		ask("wrong", spouseName, exchange.DenyIdentity)
		r := w.request(question(id))
		r.SubjectName = spouseName
		msg := w.signed(w.members[asker], r)
		w.sites[holder].restart()
		ask("wrong", spouseName, exchange.DenyIdentity)
		ask("right", holderName)
		for range 3 { // a request that arrives again
			resp := w.denial(must[[]byte](t)(w.sites[holder].broker.Answer(t.Context(), asker, msg)))
			w.wantCodes(codesIn(resp.Reasons), exchange.DenyIdentity)
		}
		opened := w.sites[holder].source.opened()
		ask("no guess left", spouseName, exchange.DenyProbes)
		ask("nor for a right one", holderName, exchange.DenyProbes)
		if w.sites[holder].source.opened() != opened {
			t.Error("the source is opened with no guess left")
		}
		ask("no name", "")
	})
}

// TestNamesBeyondDenials: a department that was denied so often that denials are only counted
// still cannot tell a wrong name for free.
func TestNamesBeyondDenials(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.publishRule("batch: 1", "probes: 1")
		q := question(w.consent(5))
		w.spendShare()
		q.SubjectName = spouseName
		w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith("wrong", q)).Reasons), exchange.DenyIdentity)
		q.SubjectName = holderName
		if a, err := w.askWith("right", q); err == nil {
			t.Errorf("with no guess left: %v", a.Outcome)
		}
	})
}

// TestNameWithoutAField: where the item has no field for it, the requester's node says so, and the
// holder answers nobody who states one all the same. Nobody who may not ask learns about names.
func TestNameWithoutAField(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		q := question(w.consent(5))
		q.SubjectName = holderName
		for _, name := range []string{holderName, spouseName} {
			off := q
			off.Operator, off.SubjectName = reviewer, name
			bare := off
			bare.SubjectName = ""
			want := codesIn(must[exchange.Answer](t)(w.askWith(rand.Text(), bare)).Reasons)
			w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith(rand.Text(), off)).Reasons), want...)
		}
		r := w.request(q)
		item := catalogueOf(holder)[0]
		item.NameField = ""
		w.list(holder, 0, item)
		_, err := w.askWith("k", q)
		if e := exchange.AsError(err); !exchange.Is(err, exchange.Invalid) || e.Pointer != "/subjectName" || e.Hint == "" {
			t.Errorf("asked: %v", err)
		}
		resp := w.denial(must[[]byte](t)(w.sites[holder].broker.Answer(t.Context(), asker, w.signed(w.members[asker], r))))
		w.wantCodes(codesIn(resp.Reasons), exchange.DenyUnknownItem)
		if n := w.sites[holder].source.opened(); n != 0 {
			t.Errorf("the source was opened %d times", n)
		}
	})
}
