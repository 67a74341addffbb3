package detect

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/audit"
	"xinqiao/ledger"
)

const (
	// SampleSize is how many accesses are drawn from each day.
	SampleSize = 5
	// SampleDays is for how many past days a sample can be drawn.
	SampleDays = 31
)

// A Sample is the accesses drawn from one day.
type Sample struct {
	Day      time.Time // its start, in China time
	Pending  bool      // the ledger may still get entries of that day; the fields below are empty
	Accesses int       // that the department took part in
	TreeSize uint64    // entries up to the end of the day
	Root     string    // of that tree, hexadecimal
	Entries  []uint64  // ascending
}

// accessDays holds the department's committed accesses of the latest days that have ledger entries.
type accessDays struct {
	mu   sync.Mutex
	list []accessDay // ascending
}

type accessDay struct {
	start    time.Time
	treeSize uint64
	accesses []uint64
}

func (a *accessDays) note(self exchange.Dept, batch []ledger.Told) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for i := range batch {
		t := &batch[i]
		if n := len(a.list); n == 0 || t.Leaf.At().Sub(a.list[n-1].start) >= audit.Day {
			a.list = slices.Delete(a.list, 0, max(0, n-SampleDays))
			a.list = append(a.list, accessDay{start: audit.Floor(t.Leaf.At(), audit.Day)})
		}
		day, access := &a.list[len(a.list)-1], t.Entry.Access
		day.treeSize = t.Index + 1
		if access != nil && t.Leaf.Result == ledger.Committed && (access.Holder == self || access.Requester == self) {
			day.accesses = append(day.accesses, t.Index)
		}
	}
}

// get returns a day, and whether the ledger has an entry of a later day.
func (a *accessDays) get(start time.Time) (day accessDay, over bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, d := range a.list {
		if d.start.Equal(start) {
			day = d
		}
		over = d.start.After(start)
	}
	return day, over
}

// Sample draws from the accesses of the day that contains at. The draw depends only on the ledger's tree head at the
// end of that day, so every call returns the same entries.
func (d *Detector) Sample(ctx context.Context, at time.Time) (Sample, error) {
	s, now := Sample{Day: audit.Floor(at, audit.Day)}, d.cfg.Clock()
	if age := audit.Floor(now, audit.Day).Sub(s.Day); age < 0 || age > SampleDays*audit.Day {
		return s, invalid("draw the sample", "/day", fmt.Sprintf("the day is not one of the last %d", SampleDays),
			"choose another day")
	}
	if err := d.cfg.Ready(); err != nil {
		return s, err
	}
	day, over := d.days.get(s.Day)
	if !over { // on an idle ledger only the clock can end a day
		if s.Pending = now.Sub(s.Day) < audit.Day+ledger.ClockBound; s.Pending {
			return s, nil
		}
		if err := d.cfg.CatchUp(ctx); err != nil {
			return s, err
		}
		day, _ = d.days.get(s.Day)
	}
	if len(day.accesses) == 0 {
		return s, nil
	}
	root, err := d.cfg.Ledger.Root(day.treeSize)
	if err != nil {
		return s, fmt.Errorf("read the tree head at size %d: %w", day.treeSize, err)
	}
	s.Accesses, s.TreeSize, s.Root = len(day.accesses), day.treeSize, hex.EncodeToString(root[:])
	s.Entries = draw(d.cfg.Engine, s.Root, d.cfg.Self, day.accesses)
	return s, nil
}

// draw picks SampleSize different accesses. The manual page govern/flags specifies it, so it must not change.
func draw(e gm.Engine, root string, dept exchange.Dept, accesses []uint64) (drawn []uint64) {
	for round := 0; len(drawn) < min(SampleSize, len(accesses)); round++ {
		sum := e.Sum(fmt.Appendf(nil, "xinqiao/sample/v1 %s %s %d", root, dept, round))
		number := binary.BigEndian.Uint64(sum[:]) >> 8 // seven bytes, which a shell can divide
		if pick := accesses[number%uint64(len(accesses))]; !slices.Contains(drawn, pick) {
			drawn = append(drawn, pick)
		}
	}
	slices.Sort(drawn)
	return drawn
}
