package broker

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// due lists the notices that the asker's systems are given.
func (w *world) due() []exchange.OwedNotice {
	w.t.Helper()
	list, next, err := w.sites[asker].broker.notices.Due(w.t.Context(), exchange.Page{})
	if err != nil || next != "" {
		w.t.Fatalf("notices: %v, and more behind %q", err, next)
	}
	return list
}

// TestNotice: what is opened about a person is owed to them, be it that there is no
// record; a denial is not. The notice says what was got and holds none of it.
func TestNotice(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.sites[asker].reconfigure(func(c *siteConfig) { c.Contact = "12345" })
		id := w.consent(5)
		if a := must[exchange.Answer](t)(w.askWith("denied", question(""))); a.Outcome != exchange.Refused || len(w.due()) != 0 {
			t.Fatalf("%v, and %d notices", a.Outcome, len(w.due()))
		}
		before, held := w.sites[asker].store.writes, w.sites[holder].store.writes
		answer := must[exchange.Answer](t)(w.askWith("k", question(id)))
		if n := w.sites[asker].store.writes - before; n != 2 {
			t.Errorf("the requester has written %d times, not for the request and the answer alone", n)
		}
		if n := w.sites[holder].store.writes - held; n != 1 {
			t.Errorf("the holder has written %d times, not for the prepared answer alone", n)
		}
		due := w.due()
		if len(due) != 1 {
			t.Fatalf("%d notices", len(due))
		}
		got := due[0]
		want := exchange.OwedNotice{ID: answer.ID, State: exchange.NoticeDue, Due: w.now(), Subject: wife(), Holder: holder, Requester: asker, Item: marriage,
			Views: question("").Views, Outcome: exchange.Allowed, Purpose: purpose, Matter: testMatter, Case: testCase, Basis: "consent", At: w.now(),
			Retain: "P30D", Receipt: answer.Receipt, Template: got.Template, Text: got.Text, TextEN: got.TextEN}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("the notice (-want +got):\n%s", d)
		}
		for _, part := range []string{"minzheng", "zhujian", "婚姻登记信息", "marital_status、spouse_name", "2026年11月3日17:00", "住房保障", string(testCase), "30天", "12345", answer.Receipt.Entry} {
			if !strings.Contains(got.Text, part) {
				t.Errorf("the text does not say %q:\n%s", part, got.Text)
			}
		}
		for _, part := range []string{"Marriage record", "Housing", "30 days", "3 November 2026, 17:00"} {
			if !strings.Contains(got.TextEN, part) {
				t.Errorf("the English text does not say %q:\n%s", part, got.TextEN)
			}
		}
		if all := fmt.Sprint(got); strings.Contains(all, spouseName) || strings.Contains(all, "married") {
			t.Error("a notice repeats what the answer disclosed")
		}
		form := w.form(5)
		form.Subject = stranger()
		q := question(must[exchange.AuthorityInfo](t)(w.sites[asker].broker.consents.Register(t.Context(), "counter", "stranger", form)).ID)
		q.Subject = stranger()
		none := must[exchange.Answer](t)(w.askWith("none", q))
		if due = w.due(); none.Outcome != exchange.NoRecord || len(due) != 2 || due[1].Outcome != exchange.NoRecord || due[1].Subject != stranger() {
			t.Errorf("%v, and %d notices", none.Outcome, len(due))
		}
		if list, _, err := w.sites[holder].broker.notices.Due(t.Context(), exchange.Page{}); err != nil || len(list) != 0 {
			t.Errorf("the holder owes %d notices, %v", len(list), err)
		}
	})
}

// TestNoticeDeferred: a notice is withheld for a reason of the law, with a supervisor's
// word and until a date, and comes back by itself.
func TestNoticeDeferred(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b := w.sites[asker].broker
		id := must[exchange.Answer](t)(w.askWith("k", question(w.consent(5)))).ID
		good := exchange.Deferral{Reason: exchange.ObstructsDuty, Until: w.now().Add(48 * time.Hour), Supervisor: boss}
		for pointer, change := range map[string]func(*exchange.Deferral){
			"/reason":     func(d *exchange.Deferral) { d.Reason = "inconvenient" },
			"/until":      func(d *exchange.Deferral) { d.Until = w.now() },
			"/until ":     func(d *exchange.Deferral) { d.Until = w.now().AddDate(100, 0, 0) },
			"/supervisor": func(d *exchange.Deferral) { d.Supervisor = handler },
		} {
			d := good
			change(&d)
			if _, err := b.notices.Defer(t.Context(), "counter", id, d); exchange.AsError(err).Pointer != strings.TrimSpace(pointer) {
				t.Errorf("deferred with a bad %s: %v", pointer, err)
			}
		}
		for range 2 { // a system that got no answer says it again
			n, err := b.notices.Defer(t.Context(), "counter", id, good)
			if err != nil || n.State != exchange.NoticeDeferred || n.Deferred != 1 || *n.Deferral != good {
				t.Fatalf("%s, deferred %d times: %v", n.State, n.Deferred, err)
			}
		}
		all, _, err := b.notices.Undelivered(t.Context(), exchange.Page{})
		if s := countNotices(t, b); err != nil || len(w.due()) != 0 || len(all) != 1 || s != (noticeStats{Deferred: 1}) {
			t.Errorf("deferred: %d due, %d in all, %+v, %v", len(w.due()), len(all), s, err)
		}
		if !strings.Contains(w.logs.String(), `"system":"counter","exchange":"`+id+`","reason":"obstructs_duty"`) {
			t.Error("no log says who has withheld the notice")
		}
		w.sites[asker].restart()
		w.advance(47 * time.Hour)
		if n := len(w.due()); n != 0 {
			t.Errorf("%d are due an hour early", n)
		}
		w.advance(time.Hour)
		b = w.sites[asker].broker
		due := w.due()
		if s := countNotices(t, b); len(due) != 1 || due[0].State != exchange.NoticeDue || s != (noticeStats{Due: 1, Oldest: good.Until}) {
			t.Errorf("when the date has come: %d due, %+v", len(due), s)
		}
		good.Until = w.now().Add(time.Hour)
		if n, err := b.notices.Defer(t.Context(), "counter", id, good); err != nil || n.Deferred != 2 {
			t.Errorf("deferred again: %d times, %v", n.Deferred, err)
		}
	})
}

// TestNoticeDelivered: a notice is delivered once, whatever fails, and is due no more.
func TestNoticeDelivered(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, fault := range map[string]func(string) (bool, bool){
		"no mishap":            nil,
		"failed and not done":  func(string) (bool, bool) { return true, false },
		"failed, and was done": func(string) (bool, bool) { return true, true },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				s, consent := w.sites[asker], w.consent(5)
				id := must[exchange.Answer](t)(w.askWith("k", question(consent))).ID
				d := exchange.Delivery{Channel: "sms", At: w.now().Add(time.Second)}
				for _, at := range []time.Time{w.now().Add(-time.Hour), w.now().Add(time.Hour)} {
					if _, err := s.broker.notices.MarkDelivered(t.Context(), "counter", id, exchange.Delivery{Channel: "sms", At: at}); exchange.AsError(err).Pointer != "/at" {
						t.Errorf("told at %v: %v", at, err)
					}
				}
				s.store.setFault(fault)
				if _, err := s.broker.notices.MarkDelivered(t.Context(), "counter", id,
					d); (err != nil) != (fault != nil) {
					t.Error(err)
				}
				s.store.setFault(nil)
				s.restart()
				n, err := s.broker.notices.MarkDelivered(t.Context(), "counter", id, d)
				if err != nil || n.State != exchange.NoticeDelivered || *n.Delivery != d || len(w.due()) != 0 {
					t.Errorf("%s, %d due, %v", n.State, len(w.due()), err)
				}
				if !strings.Contains(w.logs.String(), `"system":"counter","exchange":"`+id+`","channel":"sms"`) {
					t.Error("no log says who has settled the notice")
				}
				d.Channel = "post"
				if _, err := s.broker.notices.MarkDelivered(t.Context(), "counter", id, d); exchange.AsError(err).Code != exchange.CodeNoticeDone {
					t.Errorf("delivered in another way: %v", err)
				}
				if _, err := s.broker.notices.Defer(t.Context(), "counter", id, exchange.Deferral{}); exchange.AsError(err).Code != exchange.CodeNoticeDone {
					t.Errorf("deferred after all: %v", err)
				}
				must[exchange.Answer](t)(w.askWith("k", question(consent)))
				if len(w.due()) != 0 {
					t.Error("the answer was handed out again, and its notice is due again")
				}
			})
		})
	}
}

// TestNoticeErased: an erasure leaves a notice until it is delivered. From then on nobody is given the notice or can
// say anything about it, be it deleted already or not.
func TestNoticeErased(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	c.play(t, erasedCombinedNotice)
	c.play(t, func(t *testing.T, w *world) {
		b := w.sites[asker].broker
		answer := must[exchange.Answer](t)(w.askWith("k", question(w.consent(5))))
		w.erase(holder, entryOf(t, answer))
		w.wantDue(answer)
		w.ok(b.Forget(holder, entryOf(t, answer)))
		w.wantDue(answer)
		w.wantDetail(asker, store.KindNotice)
		w.deliver(answer.ID)
		w.wantDetail(asker)
		for range 2 {
			if n := len(w.due()); n != 0 {
				t.Errorf("%d notices of erased accesses", n)
			}
			if _, err := b.notices.MarkDelivered(t.Context(), "counter", answer.ID, exchange.Delivery{Channel: "sms", At: w.now()}); !exchange.Is(err, exchange.NotFound) {
				t.Errorf("delivered: %v", err)
			}
			w.ok(b.Forget(holder, entryOf(t, answer)))
		}
		if s := countNotices(t, b); s != (noticeStats{}) {
			t.Errorf("counted after the erasure: %+v", s)
		}
	})
}

// erasedCombinedNotice erases one part of a combined notice before its delivery, and the other after it.
func erasedCombinedNotice(t *testing.T, w *world) {
	b := w.sites[asker].broker
	q := question(w.consent(5))
	first := must[exchange.Answer](t)(w.askWith("one", q))
	second := must[exchange.Answer](t)(w.askWith("two", q))
	w.ok(b.notices.Combine([]ledger.ID{must[ledger.ID](t)(ledger.ParseID(first.ID)),
		must[ledger.ID](t)(ledger.ParseID(second.ID))}))
	w.erase(holder, entryOf(t, first))
	w.ok(b.Forget(holder, entryOf(t, first)))
	due := w.due()
	if len(due) != 1 || len(due[0].Exchanges) != 2 {
		t.Fatalf("due after the erasure of a part: %+v", due)
	}
	w.deliver(due[0].ID)
	w.wantRows(asker, map[string]int{store.KindNotice: 2})
	w.erase(holder, entryOf(t, second))
	w.ok(b.Forget(holder, entryOf(t, second)))
	w.wantRows(asker, map[string]int{store.KindNotice: 0, store.KindDue: 0})
}

// deliver reports that the requester has delivered a notice.
func (w *world) deliver(id string) {
	w.t.Helper()
	_, err := w.sites[asker].broker.notices.MarkDelivered(w.t.Context(), "counter", id,
		exchange.Delivery{Channel: "sms", At: w.now()})
	w.ok(err)
}

// TestNoticePages: each notice is on one page, and one that cannot be read holds up none.
func TestNoticePages(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b, consent := w.sites[asker].broker, w.consent(10)
		var want []string
		for i := range 5 {
			want = append(want, must[exchange.Answer](t)(w.askWith(fmt.Sprint("k", i), question(consent))).ID)
		}
		broken := must[ledger.ID](t)(ledger.ParseID(want[1]))
		w.ok(w.sites[asker].store.Put(store.KindNotice, broken[:], []byte("rot")))
		want = append(want[:1], want[2:]...)
		var got []string
		for cursor, pages := "", 0; pages == 0 || cursor != ""; pages++ {
			list, next, err := b.notices.Due(t.Context(), exchange.Page{Cursor: cursor, Limit: 2})
			if w.ok(err); pages > 3 {
				t.Fatal("the pages do not end")
			}
			for _, n := range list {
				got = append(got, n.ID)
			}
			cursor = next
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("the pages (-want +got):\n%s", d)
		}
		if _, _, err := b.notices.Due(t.Context(), exchange.Page{Cursor: "x"}); !exchange.Is(err, exchange.Invalid) {
			t.Errorf("an invented cursor: %v", err)
		}
		b = w.sites[asker].reconfigure(func(c *siteConfig) { c.Keys = keysAway{c.Keys} })
		if _, _, err := b.notices.Due(t.Context(), exchange.Page{}); !exchange.Is(err, exchange.Unavailable) {
			t.Errorf("while the keys are away: %v", err)
		}
	})
}

// TestNoticeGuardian: in a child's place its guardian has to be told, and an organisation
// has no personal information.
func TestNoticeGuardian(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a, q := w.askAbout(born("20160504"), true, boss)
		due := w.due()
		if len(due) != 1 || a.Outcome != exchange.NoRecord || due[0].Subject != q.Subject || due[0].Guardian == nil || *due[0].Guardian != wife() {
			t.Fatalf("%v, and %d notices", a.Outcome, len(due))
		}
		// What the child thinks of it stands in what the guardian is told and takes home.
		receipt := must[string](t)(w.sites[asker].broker.consents.PrintedReceipt(t.Context(), q.Authority))
		own := must[string](t)(w.sites[asker].broker.consents.PrintedReceipt(t.Context(), w.consent(1)))
		for lang, line := range map[string]string{due[0].Text: "未成年人本人的意见：同意\n", due[0].TextEN: "guardian's consent: agrees\n"} {
			if !strings.Contains(lang, line) || !strings.Contains(receipt, line) || strings.Contains(own, line) {
				t.Errorf("%q is not in\n%s\nor\n%s", line, lang, receipt)
			}
		}
		firm := w.request(q)
		firm.Subject.Kind = exchange.Organisation
		if owed, err := w.sites[asker].broker.notices.Prepare(t.Context(), firm, ledger.Entry{}, exchange.Allowed, ""); err != nil || len(owed) != 0 {
			t.Errorf("%d records about an organisation, %v", len(owed), err)
		}
	})
}

// TestNoticeStatute: under a statutory duty a person is owed the notice as well, with the
// act that it rests on.
func TestNoticeStatute(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b, consent := w.sites[asker].broker, w.consent(5)
		entry := ledger.Entry{Author: holder, ID: entryOf(t, must[exchange.Answer](t)(w.askWith("k", question(consent))))}
		q := w.request(question(consent))
		record := must[authority.Record](t)(authority.Decode(q.Authority.Record))
		record.Basis, record.Collection = exchange.BasisStatutoryDuty, authority.Collection{Channel: "none", Assurance: policy.Statutory}
		record.Statute = []exchange.Statute{{Act: "社会救助暂行办法", Article: "第五十八条", Duty: "核对家庭状况"}}
		q.Authority.Record = must[[]byte](t)(record.Encode())
		w.ok(w.sites[asker].store.Update(must[[]records.Change](t)(b.notices.Prepare(t.Context(), q, entry,
			exchange.Allowed,
			"P30D"))))
		if due := w.due(); len(due) != 2 || due[1].Basis != "statutory_duty" || !strings.Contains(due[1].Text, "社会救助暂行办法 第五十八条 核对家庭状况") {
			t.Errorf("%d notices: %+v", len(due), due)
		}
	})
}
