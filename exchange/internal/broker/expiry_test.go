package broker

import (
	"log/slog"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/ledger/store"
)

const oneDay = 24 * time.Hour

// migrate does at every node what a starting node does, so that later records depend on the timers written with them.
func (w *world) migrate() {
	w.t.Helper()
	for _, s := range w.sites {
		w.ok(s.broker.db.Migrate(w.t.Context(), slog.New(slog.DiscardHandler)))
	}
}

// downgrade leaves every store as a version without timers wrote it, and restarts the nodes.
func (w *world) downgrade() {
	for _, s := range w.sites {
		delete(s.store.rows, store.KindTimer)
		s.restart()
	}
}

// expire lets time pass and every node delete what has expired.
func (w *world) expire(after time.Duration) {
	w.t.Helper()
	w.pass(after)
	for _, s := range w.sites {
		w.ok(s.broker.forget(w.t.Context()))
	}
}

func (w *world) wantRows(at exchange.Dept, want map[string]int) {
	w.t.Helper()
	for kind, n := range want {
		if got := len(w.sites[at].store.rows[kind]); got != n {
			w.t.Errorf("%s has %d %s records, want %d", at, got, kind, n)
		}
	}
}

func TestRecordsOfAnExchangeExpire(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for _, upgraded := range []bool{false, true} {
		c.play(t, func(t *testing.T, w *world) {
			w.migrate()
			b, form := w.sites[asker].broker, w.form(5)
			q := question(must[exchange.AuthorityInfo](t)(b.consents.Register(t.Context(), "counter", "consent",
				form)).ID)
			allowed := must[exchange.Answer](t)(w.askWith("allowed", q))
			denied := must[exchange.Answer](t)(w.askWith("denied", question("")))
			if upgraded {
				w.downgrade()
				w.migrate()
				b = w.sites[asker].broker
			}
			w.expire(outboxLife - time.Second)
			w.wantRows(holder, map[string]int{store.KindOutbox: 2})
			w.expire(time.Second)
			w.wantRows(holder, map[string]int{store.KindOutbox: 0, store.KindBody: 2})
			if again, err := w.askWith("allowed", q); err != nil || again.ID != allowed.ID {
				t.Errorf("retry after the outbox has expired: %s, %v", again.ID, err)
			}

			w.expire(local.KeyLife - outboxLife - time.Second)
			w.wantRows(asker, map[string]int{store.KindIdempotency: 3, store.KindAnswer: 2})
			w.expire(time.Hour) // the allowed response keeps its key until its retention period ends
			w.wantRows(asker, map[string]int{store.KindIdempotency: 1, store.KindAnswer: 1})
			if _, err := b.Answered(t.Context(), "counter", denied.ID); !exchange.Is(err, exchange.NotFound) {
				t.Errorf("an expired denial: %v", err)
			}
			if _, err := b.consents.Register(t.Context(), "counter", "consent", form); !exchange.Is(err,
				exchange.Invalid) {
				t.Errorf("registration with an expired key: %v", err)
			}

			w.expire(16 * oneDay)
			w.wantRows(asker, map[string]int{store.KindIdempotency: 0, store.KindAnswer: 1, store.KindBody: 2})
			if late := must[exchange.Answer](t)(w.askWith("allowed", q)); late.Outcome != exchange.Refused ||
				w.released(holder) != 1 {
				t.Errorf("retry with an expired key: %v, %d releases", late.Outcome, w.released(holder))
			}
			w.file(allowed) // a correction needs no key
			w.deliver(allowed.ID)
			entry := entryOf(t, allowed)
			w.erase(holder, entry)
			w.ok(w.sites[holder].broker.Forget(holder, entry))
			w.ok(b.Forget(holder, entry))
			w.wantRows(asker, map[string]int{store.KindIdempotency: 1, store.KindAnswer: 1, store.KindNotice: 0,
				store.KindSigned: 0})
		})
	}
}

func TestKeyOutlastsItsLegalBasis(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.migrate()
		b, form := w.sites[asker].broker, w.form(5)
		form.NotAfter = w.now().Add(29 * oneDay)
		q := question(must[exchange.AuthorityInfo](t)(b.consents.Register(t.Context(), "counter", "consent", form)).ID)
		a := must[exchange.Answer](t)(w.askWith("once", q))
		must[exchange.Certified](t)(b.Dispose(t.Context(), "counter",
			exchange.DisposalForm{Accesses: []uint64{a.Receipt.Index}, How: exchange.Destroyed}))
		w.certified()
		w.expire(0)
		p, kept, err := w.sites[holder].broker.outbox(changeKey(asker, idOf(onlyKey(t, w.sites[holder])[len(asker)+1:])))
		if !kept || err != nil || p.Sealed != nil {
			t.Errorf("after the certificate the outbox has %d sealed bytes: %t, %v", len(p.Sealed), kept, err)
		}
		w.expire(27 * oneDay)
		w.wantRows(asker, map[string]int{store.KindIdempotency: 2})
		if _, err := w.askWith("once", q); !exchange.Is(err, exchange.Expired) {
			t.Errorf("retry after disposal: %v", err)
		}
		w.expire(oneDay + time.Minute)
		w.wantRows(asker, map[string]int{store.KindIdempotency: 0})
	})
}

func onlyKey(t *testing.T, s *site) []byte {
	t.Helper()
	keys, err := s.broker.tables.outbox.Keys()
	if err != nil || len(keys) != 1 {
		t.Fatalf("%d outbox records: %v", len(keys), err)
	}
	return keys[0]
}

func TestReusedRequestIDCountsAgainstLimits(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.publishRule("per_case: 10", "per_case: 1")
		q := question(w.consent(5))
		first := w.request(q)
		signed := w.signed(w.members[asker], first)
		must[[]byte](t)(w.sites[holder].broker.Answer(t.Context(), asker, signed))
		w.expire(outboxLife)
		w.wantRows(holder, map[string]int{store.KindOutbox: 0})
		second := w.request(q)
		second.ID = first.ID
		for _, msg := range [][]byte{signed, w.signed(w.members[asker], second)} {
			w.denial(must[[]byte](t)(w.sites[holder].broker.Answer(t.Context(), asker, msg)))
		}
	})
}

func TestEndedTasksAndAttachmentListsExpire(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.migrate()
		w.sites[holder].source.fail = errDisk
		w.ok(w.sites[asker].broker.Cancel(t.Context(), "counter", w.askLater(question(w.consent(5)))))
		w.sites[holder].source.fail = nil
		a, _, file := w.withScan()
		w.expire(outboxLife)
		w.wantRows(holder, map[string]int{store.KindNamed: 0})
		w.wantRows(asker, map[string]int{store.KindTask: 1})
		_, err := w.sites[holder].broker.Piece(t.Context(), asker, w.pieceOf(a, file, 0))
		if exchange.AsError(err).Code != exchange.CodeReleaseLate {
			t.Errorf("a chunk of an expired response: %v", err)
		}
		w.expire(local.KeyLife)
		w.wantRows(asker, map[string]int{store.KindTask: 0})
	})
}

func TestFollowUpChecksAreCountedUntilTheyExpire(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.callBacks(100)
		w.migrate()
		w.asks(asker, "ZJ-1") // its consent lasts three days
		for _, step := range []struct {
			after time.Duration
			want  consent.Unconfirmed
		}{{0, consent.Unconfirmed{All: 1}}, {6 * oneDay, consent.Unconfirmed{All: 1}},
			{oneDay, consent.Unconfirmed{All: 1, Late: 1}},
			{25 * oneDay, consent.Unconfirmed{All: 1, Late: 1}}, {oneDay, consent.Unconfirmed{}}} {
			w.pass(step.after)
			if got := countNotices(t, w.sites[holder].broker).Unconfirmed; got != step.want {
				t.Errorf("at %v: %+v, want %+v", w.now(), got, step.want)
			}
		}
		w.wantRows(holder, map[string]int{store.KindInquiry: 0, store.KindInquiryLate: 0})
	})
}
