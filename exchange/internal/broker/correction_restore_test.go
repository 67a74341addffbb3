package broker

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// recoverWithout starts the holder again, and runs its recovery while a department is down. The result stops it.
func (w *world) recoverWithout(down exchange.Dept) (stop func()) {
	b := w.sites[holder].reconfigure(func(*siteConfig) {})
	ctx, cancel := context.WithCancel(w.t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		b.recovery.Run(ctx, detailsFunc(func(to exchange.Dept, request []byte) ([]byte, error) {
			if to == down {
				return nil, errors.New("the node is down")
			}
			return w.sites[to].broker.recovery.Details(ctx, holder, request)
		}))
	}()
	must[exchange.Missing](w.t)(b.recovery.Missing(ctx)) // waits for the first attempt
	return func() {
		cancel()
		<-done
	}
}

// loseDetails leaves the holder as after a restore from a backup without details.
func (w *world) loseDetails() {
	w.delivered()
	delete(w.sites[holder].store.rows, store.KindBody)
	w.ok(recovery.Schedule(w.sites[holder].broker.db, 0))
}

func (w *world) correct(id string) exchange.Correction {
	w.t.Helper()
	return must[exchange.Correction](w.t)(w.sites[holder].broker.corrections.Rule(w.t.Context(), "register", id,
		exchange.CorrectionRuling{State: exchange.CorrectionDone}))
}

func (w *world) wantTold(a exchange.Answer) {
	w.t.Helper()
	w.spoken()
	if list := w.corrections(other); len(list) != 1 || list[0].Exchange != a.ID {
		w.t.Errorf("the other recipient has %+v", list)
	}
	if c := w.corrections(holder)[0]; !c.Missing.IsZero() || c.Untold != 0 {
		w.t.Errorf("the holder has %+v", c)
	}
}

func TestCorrectionAfterRestore(t *testing.T) {
	t.Parallel()
	c, unchanged := newCast(t), func([]byte) {}
	for name, scenario := range map[string]func(w *world, disputed, theirs exchange.Answer){
		"a recipient is told however late it returns": func(w *world, disputed, theirs exchange.Answer) {
			w.loseDetails()
			stop := w.recoverWithout(other)
			filed := w.file(disputed)
			w.spoken()
			w.advance(time.Minute)
			if got := w.correct(filed.ID).Missing.Awaited; !slices.Equal(got, []exchange.Dept{other}) {
				w.t.Errorf("the ruling names %v", got)
			}
			w.advance(time.Hour)
			w.spoken()
			stop()
			defer w.recoverWithout("")()
			w.wantTold(theirs)
		},
		"a removed recipient is named, and not awaited": func(w *world, disputed, _ exchange.Answer) {
			w.loseDetails()
			w.withdrawFact(ledger.FactMember, other)
			w.recoverWithout(other)()
			defer w.recoverWithout(other)()
			filed := w.file(disputed)
			w.spoken()
			w.correct(filed.ID)
			w.spoken()
			got := w.corrections(holder)[0].Missing
			if len(got.Awaited) > 0 || !slices.Equal(got.Removed, []exchange.Dept{other}) {
				w.t.Errorf("the correction names %+v", got)
			}
		},
		"a request waits for the detail that it disputes": func(w *world, disputed, _ exchange.Answer) {
			w.loseDetails()
			stop := w.recoverWithout(asker)
			w.file(disputed)
			w.spoken()
			stop()
			defer w.recoverWithout("")()
			w.spoken()
			if c := w.corrections(holder)[0]; c.Wish == "" {
				w.t.Errorf("the holder has %+v", c)
			}
		},
		"a lost request is sent again": func(w *world, disputed, _ exchange.Answer) {
			w.file(disputed)
			w.spoken()
			w.restore(holder, unchanged, store.KindCorrection, store.KindUnsaid)
			w.spoken()
			if c := w.corrections(holder)[0]; c.State != exchange.CorrectionAsked || c.Wish == "" {
				w.t.Errorf("the holder has %+v", c)
			}
		},
		"a lost ruling still reaches the recipients": func(w *world, disputed, theirs exchange.Answer) {
			filed := w.file(disputed)
			w.spoken()
			w.advance(time.Minute)
			w.correct(filed.ID)
			w.restore(holder, unchanged, store.KindCorrection, store.KindUnsaid)
			w.wantTold(theirs)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(_ *testing.T, w *world) { scenario(w, w.asks(asker, "ZJ-1"), w.asks(other, "GA-1")) })
		})
	}
}
