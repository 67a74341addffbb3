package ledger

import (
	"errors"
	"fmt"
	"log/slog"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
)

// dailyCounts holds each department's count for maxDaily.
type dailyCounts map[exchange.Dept]daily

// add counts a new authority record or case. The order of calls does not matter.
func (c dailyCounts) add(f *Fact) {
	switch d, day := c[f.Grantee], f.day(); {
	case day > d.day:
		c[f.Grantee] = daily{day, 1}
	case day == d.day:
		c[f.Grantee] = daily{day, d.made + 1}
	}
}

// addLeaves counts the authority records and cases that the leaves created.
func (c dailyCounts) addLeaves(leaves []newLeaf) {
	for _, n := range leaves {
		if n.created && n.fact.Type.perDay() {
			c.add(n.fact)
		}
	}
}

// dailyKey is the key of the dailyRecord in TableCounter.
const dailyKey = "daily"

// dailyRecord is dailyCounts as it is stored.
type dailyRecord struct {
	Leaves uint64                     `cbor:"1,keyasint"` // the size of the ledger that it counts
	Counts map[exchange.Dept][2]int64 `cbor:"2,keyasint"` // day and count
}

func (c dailyCounts) record(leaves uint64) Record {
	r := dailyRecord{Leaves: leaves, Counts: map[exchange.Dept][2]int64{}}
	for dept, d := range c {
		r.Counts[dept] = [2]int64{d.day, int64(d.made)}
	}
	return Record{TableCounter, []byte(dailyKey), canon.MustMarshal(r)}
}

// storedDaily returns the stored counts of a ledger of so many leaves, or nil if version 0.1.0 wrote the last of them.
func storedDaily(disk recordReader, leaves uint64) (dailyCounts, error) {
	value, err := disk.Record(TableCounter, []byte(dailyKey))
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var r dailyRecord
	if err := canon.Unmarshal(value, &r); err != nil {
		return nil, fmt.Errorf("%w: stored daily counts: %w", ErrFormat, err)
	}
	if r.Leaves != leaves {
		return nil, nil
	}
	c := dailyCounts{}
	for dept, pair := range r.Counts {
		c[dept] = daily{pair[0], int(pair[1])}
	}
	return c, nil
}

// recountProgress is how many facts recountDaily reads between two log lines.
const recountProgress = 1_000_000

// recountDaily computes the counts from the stored facts. It writes nothing, so an interrupted count starts again.
func recountDaily(disk recordReader, log *slog.Logger) (dailyCounts, error) {
	c, read := dailyCounts{}, 0
	count := func(f *Fact) {
		c.add(f)
		if read++; read%recountProgress == 0 {
			log.Info("migrating the ledger: counting consents and cases", "counted", read)
		}
	}
	return c, errors.Join(eachStoredFact(disk, FactAuthority, count), eachStoredFact(disk, FactCase, count))
}
