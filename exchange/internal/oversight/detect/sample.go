package detect

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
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

// An accessDay is a day of the ledger.
type accessDay struct {
	over     bool     // the ledger has an entry of a later day
	treeSize uint64   // at its end
	accesses []uint64 // committed, in which the department took part
}

// readDay reads a day from the search index.
func (d *Detector) readDay(start time.Time) (day accessDay, err error) {
	x, end, newest := d.cfg.Index, start.Add(audit.Day), exchange.Page{Limit: 1}
	check := x.Guard()
	if err := d.cfg.Ready(); err != nil {
		return day, err
	}
	later, _, err := x.Search(exchange.LedgerQuery{From: end, Page: newest})
	if err != nil {
		return day, err
	}
	last, _, err := x.Search(exchange.LedgerQuery{From: start, To: end, Page: newest})
	if day.over = len(later) > 0; err != nil || len(last) == 0 {
		return day, err
	}
	day.treeSize = last[0].Index + 1
	own := exchange.LedgerQuery{Party: d.cfg.Self, Kind: ledger.KindAccess.String(), From: start, To: end}
	for m := range x.Matches(own) {
		if m.Committed() && m.Index() < day.treeSize {
			day.accesses = append(day.accesses, m.Index())
		}
	}
	return day, check()
}

// Sample draws from the accesses of the day that contains at. The draw depends only on the ledger's tree head at the
// end of that day, so every call returns the same entries.
func (d *Detector) Sample(ctx context.Context, at time.Time) (Sample, error) {
	s, now := Sample{Day: audit.Floor(at, audit.Day)}, d.cfg.Clock()
	if age := audit.Floor(now, audit.Day).Sub(s.Day); age < 0 || age > SampleDays*audit.Day {
		return s, invalid("draw the sample", "/day", fmt.Sprintf("the day is not one of the last %d", SampleDays),
			"choose another day")
	}
	day, err := d.readDay(s.Day)
	if err != nil {
		return s, err
	}
	if !day.over { // on an idle ledger only the clock can end a day
		if s.Pending = now.Sub(s.Day) < audit.Day+ledger.ClockBound; s.Pending {
			return s, nil
		}
		if err := d.cfg.CatchUp(ctx); err != nil {
			return s, err
		}
		if day, err = d.readDay(s.Day); err != nil {
			return s, err
		}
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
