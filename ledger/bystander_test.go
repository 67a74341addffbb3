package ledger

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
)

// withBystander runs f while the leader publishes checkpoints, and renshe is an idle member that compares heads.
func withBystander(t *testing.T, c worldConfig, f func(*testing.T, *world, *node)) {
	inWorld(t, c, func(t *testing.T, w *world) {
		w.order("witnesses", NameWitnesses([]exchange.Dept{"gongan", "minzheng", "zhujian"}, 0))
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		idle := w.node("renshe")
		go idle.CompareLoop(ctx, &witnesses{world: w})
		w.publishing(t, &witnesses{world: w}, func() {
			w.quiesce()
			f(t, w, idle)
		})
	})
}

func (w *world) quiesce() {
	<-time.After(involvedFor + roundEvery)
	synctest.Wait()
}

func (w *world) bystanders() []exchange.Dept {
	return slices.DeleteFunc(w.leader().Members(), func(d exchange.Dept) bool { return !w.leader().Bystander(d) })
}

func TestWhoIsABystander(t *testing.T) {
	t.Parallel()
	withBystander(t, worldConfig{}, func(t *testing.T, w *world, _ *node) {
		expect := func(after string, want ...exchange.Dept) {
			t.Helper()
			if got := w.bystanders(); !slices.Equal(got, want) {
				t.Errorf("after %s: %v, want %v", after, got, want)
			}
			w.quiesce()
		}
		expect("a quiet time", "gongan", "minzheng", "renshe", "zhujian")
		if got := w.leader().recipients(); !slices.Equal(got, []exchange.Dept{"gongan", "zhujian"}) {
			t.Errorf("checkpoints go to %v, want the other witnesses", got)
		}
		if _, err := w.leader().answer("access"); err != nil {
			t.Fatal(err)
		}
		expect("an access", "gongan", "renshe")
		w.write("zhujian", withdrawConsent("zhujian"))
		expect("a withdrawal of consent", "gongan", "renshe")
		w.leader().Involve("renshe")
		expect("a request", "gongan", "minzheng", "zhujian")
		w.order("vote", FactChange{Type: FactMember, Key: "gongan", Action: Set,
			Replaces: w.leader().version(FactMember, "gongan"),
			Content:  canon.MustMarshal(Member{Name: "gongan", Voter: true})})
		expect("a change of governance")
		expect("gongan got a vote", "minzheng", "renshe", "zhujian")
	})
}

func TestPartyStaysInvolvedUntilACheckpoint(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		w.publishing(t, &witnesses{world: w}, w.quiesce)
		if _, err := w.leader().answer("access"); err != nil {
			t.Fatal(err)
		}
		w.quiesce()
		if got := w.bystanders(); !slices.Equal(got, []exchange.Dept{"gongan", "renshe"}) {
			t.Errorf("bystanders: %v", got)
		}
	})
}

func TestIdleMemberKeepsUpWithLessWork(t *testing.T) {
	t.Parallel()
	var checkpoints, flushes atomic.Int64
	count := func(c *Config) {
		if c.Self != "renshe" {
			return
		}
		c.OnCheckpoint = func() { checkpoints.Add(1) }
		c.Crash = func(point string) {
			if point == "ledger-after-flush" {
				flushes.Add(1)
			}
		}
	}
	withBystander(t, worldConfig{config: count}, func(t *testing.T, w *world, idle *node) {
		checkpoints.Store(0)
		flushes.Store(0)
		for second := range 30 {
			w.write("zhujian", ackEntry("zhujian", label(fmt.Sprint(second)), "minzheng"))
			<-time.After(time.Second)
			synctest.Wait()
			stats := idle.Stats()
			if stats.Verified != stats.Size || stats.Size-stats.CosignedSize > 7 || stats.Size-stats.Flushed > 12 {
				t.Fatalf("after %d s: %+v", second, stats)
			}
			idle.mu.RLock()
			pressure := idle.pressed(Entry{})
			idle.mu.RUnlock()
			if pressure != "" {
				t.Fatalf("after %d s it would refuse an entry: %s", second, pressure)
			}
		}
		if checkpoints.Load() > 7 || flushes.Load() > 3 {
			t.Errorf("%d checkpoints and %d flushes in 15 rounds", checkpoints.Load(), flushes.Load())
		}
	})
}

func TestBystanderRequestsWhatItWaitsFor(t *testing.T) {
	t.Parallel()
	withBystander(t, worldConfig{}, func(t *testing.T, w *world, idle *node) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		go idle.RequestLoop(ctx, func(context.Context, uint64) error {
			w.setCut(idle.dept, false)
			return nil
		})
		for name, wait := range map[string]func(ID) error{
			"size":       func(ID) error { return idle.AwaitVerified(ctx, w.leader().Size()) },
			"checkpoint": func(ID) error { return idle.AwaitCheckpoint(ctx, w.leader().Size()) },
			"entry": func(id ID) error {
				_, _, _, err := idle.Await(ctx, "zhujian", id)
				return err
			},
		} {
			w.setCut(idle.dept, true)
			w.write("zhujian", ackEntry("zhujian", label(name), "minzheng"))
			if err := wait(label(name)); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			w.quiesce()
		}
	})
}

func TestIdleMemberHaltsOnAFork(t *testing.T) {
	t.Parallel()
	withBystander(t, worldConfig{}, func(t *testing.T, w *world, idle *node) {
		w.setCut(idle.dept, true)
		forked := w.node("zhujian").frameOf(t, w.last("zhujian"), ackEntry("zhujian", label("forked"), "minzheng"))
		if err := idle.ApplyBatch(idle.AppliedIndex()+1, batchOf(t, w.clock(), forked)); err != nil {
			t.Fatal(err)
		}
		w.write("zhujian", ackEntry("zhujian", label("real"), "minzheng"))
		<-time.After(bystanderEvery + roundEvery)
		if err := idle.Halted(); !errors.Is(err, ErrHalted) || idle.Stats().Forks != 1 {
			t.Errorf("halted: %v, with %d fork files", err, idle.Stats().Forks)
		}
	})
}
