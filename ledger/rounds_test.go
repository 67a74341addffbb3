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
	"xinqiao/ledger/checkpoint"
)

func (w *world) order(name string, c FactChange) {
	w.write(exchange.Authority, factEntry(exchange.Authority, label(name), c))
	synctest.Wait()
}

func TestRoundsAreRareUnlessSomebodyWaits(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		var cosigned atomic.Int64
		count := func(_ exchange.Dept, c checkpoint.Cosignature) checkpoint.Cosignature { cosigned.Add(1); return c }
		follower := w.node("renshe")
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go follower.RequestLoop(ctx, w.leader().AwaitCheckpoint)
		w.publishing(t, &witnesses{world: w, lie: count}, func() {
			for i := range 30 {
				if _, err := follower.ack(fmt.Sprint(i)); err != nil {
					t.Fatal(err)
				}
				time.Sleep(roundEvery / 10) // of the bubble's time
			}
			synctest.Wait()
			if rounds := cosigned.Load() / 3; rounds != 3 {
				t.Errorf("%d rounds in three intervals", rounds)
			}
			for i, n := range []*node{follower, w.leader(), follower} {
				placed, err := n.ack(fmt.Sprint("proof ", i))
				began := time.Now()
				if err == nil {
					_, err = n.Proof(ctx, placed.Index)
				}
				if waited := time.Since(began); err != nil || waited > publishEvery {
					t.Errorf("%s waited %v for a proof: %v", n.dept, waited, err)
				}
			}
		})
	})
}

func TestNamedWitnesses(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		w.order("witnesses", NameWitnesses([]exchange.Dept{"zhujian", "minzheng", "nobody"}, 0))
		w.order("vote", FactChange{Type: FactMember, Key: "minzheng", Action: Set,
			Replaces: w.leader().version(FactMember, "minzheng"),
			Content:  canon.MustMarshal(Member{Name: "minzheng", Voter: true})})
		other := w.node("renshe")
		head := other.headOf(t, other.Size())
		if err := other.Accept(t.Context(), w.note(t, head, "gongan", "minzheng")); !errors.Is(err, checkpoint.ErrQuorum) {
			t.Errorf("a member that is no witness completes a quorum: %v", err)
		}
		w.publishing(t, &witnesses{world: w}, func() {
			if err := other.AwaitCheckpoint(t.Context(), head.Size); err != nil {
				t.Fatal(err)
			}
		})
		_, text, _ := other.Checkpoint()
		note, err := checkpoint.Parse(text)
		if by := slices.Sorted(slices.Values(signers(note))); !slices.Equal(by, []string{"minzheng", "zhujian"}) {
			t.Errorf("cosigned by %v: %v", by, err)
		}
		if asked := other.comparedWith(); len(asked) != 2 || len(w.leader().comparedWith()) != 3 {
			t.Errorf("heads are compared with %v and %v", asked, w.leader().comparedWith())
		}

		w.advance(2 * clockStep)
		for want, by := range map[bool][]exchange.Dept{
			false: {"gongan", "minzheng", "renshe"}, true: {"minzheng", "renshe", "zhujian"},
		} {
			if got := other.state.advances(w.clockEntry("clock", w.clock(), by...).Clock); got != want {
				t.Errorf("%v witness the time: %v", by, got)
			}
		}

		w.order("all", FactChange{Type: FactWitnesses, Key: string(exchange.Authority), Action: Withdraw})
		head = other.headOf(t, other.Size())
		if err := other.Accept(t.Context(), w.note(t, head, "minzheng", "zhujian")); !errors.Is(err, checkpoint.ErrQuorum) {
			t.Errorf("the former witnesses are a quorum of all members: %v", err)
		}
	})
}

func TestConsentsGetTheSecondVerdictAtLeaderAndProvider(t *testing.T) {
	t.Parallel()
	verdicts := map[exchange.Dept]*atomic.Int64{}
	var refuse atomic.Bool
	config := func(c *Config) {
		count := new(atomic.Int64)
		verdicts[c.Self] = count
		c.Second = biased{c.Second, func([]byte) bool { count.Add(1); return !refuse.Load() }}
	}
	inWorld(t, worldConfig{config: config}, func(t *testing.T, w *world) {
		for _, count := range verdicts {
			count.Store(0)
		}
		entries := []Entry{consentNumber(1, 0), consentNumber(2, 0), consentNumber(3, 0)}
		for _, e := range entries {
			e.Fact.Provider = "gongan"
		}
		placed, err := w.node("zhujian").AppendAll(t.Context(), entries[:2]...)
		if err != nil || placed[1].Index != placed[0].Index+1 {
			t.Fatal(placed, err)
		}
		synctest.Wait()
		for dept, want := range map[exchange.Dept]int64{"minzheng": 1, "gongan": 1, "zhujian": 0, "renshe": 0} {
			if got := verdicts[dept].Load(); got != want {
				t.Errorf("%s gave %d second verdicts on one frame, want %d", dept, got, want)
			}
		}

		refuse.Store(true)
		if _, err := w.node("zhujian").Append(t.Context(), entries[2]); !errors.Is(err, ErrNotProposed) {
			t.Errorf("the leader proposes a consent that one engine refuses: %v", err)
		}
		w.write("zhujian", entries[2]) // as a dishonest leader would
		synctest.Wait()
		for dept, n := range w.nodes {
			if halted := n.Halted() != nil; halted != (dept == "gongan") {
				t.Errorf("%s: halted is %v", dept, halted)
			}
		}
	})
}

func TestAppendAllCompletesAnEarlierAttempt(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		n := w.node("zhujian")
		first, err := n.Append(t.Context(), consentNumber(1, 0))
		if err != nil {
			t.Fatal(err)
		}
		all, err := n.AppendAll(t.Context(), consentNumber(1, 0), consentNumber(2, 0), consentNumber(3, 0))
		if err != nil || all[0] != first || all[2].Index != first.Index+2 || n.Size() != first.Index+3 {
			t.Errorf("%+v after %+v: %v", all, first, err)
		}
		if _, err := n.AppendAll(t.Context(), consentNumber(4, 0), consentNumber(1, 7)); !errors.Is(err, ErrConflict) {
			t.Errorf("other bytes under a known id: %v", err)
		}

		w.setCut("zhujian", true)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second+retryPause/2)
		defer cancel()
		if _, err := n.AppendAll(ctx, consentNumber(5, 0), consentNumber(6, 0)); !errors.Is(err, ErrNotProposed) {
			t.Errorf("without a leader: %v", err)
		}
		w.setCut("zhujian", false)
		w.settle()
		if n.Size() != first.Index+3 {
			t.Errorf("%d entries appeared that were reported as not proposed", n.Size()-first.Index-3)
		}
	})
}
