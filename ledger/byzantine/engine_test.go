package byzantine

import (
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// exploit has an honest leader handle a frame in the holder's name that only a defective first engine accepts.
func (w *world) exploit(e ledger.Entry) (frame []byte, err error) {
	frame = w.parties[liar].frame(w.T, w.parties[holder], e)
	var f ledger.Frame
	if err := canon.Unmarshal(frame, &f); err != nil {
		w.Fatal(err)
	}
	w.set(func() { w.defect = f.Sig })
	return frame, w.honestly(frame)
}

func TestOnlyOneEngineAccepts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		extended bool
		alarms   int
	}{
		"the newest frame":                        {false, 2}, // the holder and its witness
		"a frame that the holder's node extended": {true, 1},
	} {
		t.Run(name, func(t *testing.T) {
			attack(t, func(t *testing.T, w *world) {
				w.set(func() { w.leads = "" })
				if _, err := w.exploit(w.access("forged")); err != nil {
					t.Fatal(err)
				}
				if c.extended {
					if _, err := w.record(w.access("genuine")); err != nil {
						t.Fatal(err)
					}
				}
				w.set(func() { w.leads = liar })
				w.covered(depts()...)
				alarms := 0
				for _, d := range depts() {
					s := w.node(d).Stats()
					alarms += int(s.EngineMismatches)
					_, _, _, err := w.node(d).Await(t.Context(), holder, id("forged"))
					if s.Halted || (err != nil) != (s.EngineMismatches > 0) {
						t.Errorf("%s: %v, %+v", d, err, s)
					}
				}
				if alarms != c.alarms {
					t.Errorf("%d alarms by the first checkpoint, want %d", alarms, c.alarms)
				}
				_, err := w.node(holder).Receipt(t.Context(), id("forged"))
				if exchange.KindOf(err) != exchange.Integrity {
					t.Errorf("the holder's receipt for the forged entry: %v", err)
				}
				if r, err := w.record(w.access("later")); err != nil || w.release(r, ledger.OwnNode, "later") != nil {
					t.Errorf("the holder's next response is not released; receipt: %v", err)
				}
			})
		})
	}
	t.Run("a governance entry", func(t *testing.T) {
		attack(t, func(t *testing.T, w *world) {
			rules := ledger.FactChange{Type: ledger.FactRules, Key: string(holder), Content: []byte("forged")}
			frame, err := w.exploit(set(holder, "rules", rules))
			if exchange.KindOf(err) != exchange.Forged {
				t.Fatalf("an honest leader would propose it: %v", err)
			}
			w.give(w.batch(time.Now(), frame), depts()...)
			w.within(twoRounds, "every honest node halts", func() bool { return w.halted(honest()...) })
		})
	})
}
