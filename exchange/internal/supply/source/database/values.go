package database

import (
	"context"
	"encoding/binary"
	"hash/crc32"
	"hash/maphash"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/internal/profile"
	"xinqiao/exchange/internal/supply/source/internal/realtime"
)

// Any column may be a total, hidden in a view, a function or a join. When the table behind it is emptied, the query
// keeps its rows and only their values change. So scans and lookups also compare values.

const (
	trackedValues  = 3 // of each field; all others form one more group
	randomControls = 8
	controlBudget  = 250 * time.Millisecond
)

// A fingerprint stands for a row's values: one byte that counts its zeros, then a keyed hash.
type fingerprint string

func (f fingerprint) zeros() byte { return f[0] }

func (q *query) fingerprint(values []string) fingerprint {
	var hash maphash.Hash
	hash.SetSeed(q.seed)
	zeros := 0
	for i, value := range values {
		if q.isTimeOfQuery(value) {
			value = "now"
		}
		maphash.WriteComparable(&hash, len(value))
		hash.WriteString(value)
		if q.item.IsZero(i, value) {
			zeros++
		}
	}
	b := [9]byte{byte(min(zeros, math.MaxUint8))}
	binary.BigEndian.PutUint64(b[1:], hash.Sum64())
	return fingerprint(b[:])
}

// isTimeOfQuery reports whether a value may be the server's NOW(), which differs in every lookup.
func (q *query) isTimeOfQuery(value string) bool {
	if len(value) < len(time.DateTime) || value[len("2006-01-02 15")] != ':' {
		return false
	}
	at, err := time.ParseInLocation(time.DateTime, value[:10]+" "+value[11:19], q.item.CellFormat.Zone)
	return err == nil && q.clock().Sub(at).Abs() < scanTimeout
}

// fieldTally groups a scan's rows by the value of one field.
type fieldTally struct {
	source.ValueCounts
	groups [trackedValues + 1]struct {
		value       string
		rows        int
		first, last string // subjects, as stored
	}
	amounts [source.MeanGroups]struct{ sum, rows float64 }
}

// addAmount counts a value in its subject's group, which is the same in every scan.
func (t *fieldTally) addAmount(key, value string) {
	amount, err := strconv.ParseFloat(value, 32)
	if err != nil || math.IsNaN(amount) || math.IsInf(amount, 0) {
		return
	}
	group := &t.amounts[crc32.ChecksumIEEE([]byte(key))%source.MeanGroups]
	group.sum += math.Abs(amount)
	group.rows++
}

func (t *fieldTally) add(subject, value string, zero bool) {
	if zero {
		t.Zero++
	}
	if zero || value == "" {
		t.Empty++
	} else {
		t.Filled++
	}
	i := 0
	for i < trackedValues && t.groups[i].rows > 0 && t.groups[i].value != value {
		i++
	}
	g := &t.groups[i]
	if g.rows == 0 {
		g.value = value
		g.first = subject
	}
	g.last = subject
	g.rows++
}

func (t *fieldTally) counts() source.ValueCounts {
	rows := t.groups[trackedValues].rows
	most := 0
	for _, g := range t.groups[:trackedValues] {
		rows += g.rows
		most = max(most, g.rows)
	}
	t.Varied = rows - most
	for i, g := range t.groups[:2] {
		isWord := g.value != "" && !strings.ContainsAny(g.value, "0123456789") // not a load's date or number
		if isWord && g.rows > profile.FewRows && t.groups[2].rows == 0 {
			t.Words[i] = source.WordCount{Checksum: crc32.ChecksumIEEE([]byte(g.value)), Rows: g.rows}
		}
	}
	for i, group := range t.amounts {
		t.Means[i] = float32(group.sum / max(group.rows, 1))
	}
	return t.ValueCounts
}

// A control is a stored identifier, and the rows that the lookup gave for it during a scan.
type control struct {
	spelling string
	rows     []fingerprint
}

// chooseControls looks up subjects with different values in each field. A random sample alone would miss a total that
// is zero for most people.
func (s *scan) chooseControls(ctx context.Context, tx transaction, q *query) error {
	var subjects []string
	for _, t := range s.tallies {
		for _, g := range t.groups {
			subjects = append(subjects, g.first, g.last)
		}
	}
	for _, subject := range s.sample[:min(len(s.sample), randomControls)] {
		subjects = append(subjects, subject.spelling)
	}
	var lookups latencies
	for _, subject := range subjects {
		if subject == "" || slices.ContainsFunc(s.controls, func(c control) bool { return c.spelling == subject }) {
			continue
		}
		if !lookups.allows(q.item.Within / 4) { // a response gives them about twice as long
			s.slow = true
			break
		}
		start := realtime.Start()
		rows, err := q.fingerprintsOf(ctx, tx, subject)
		if err != nil {
			return err
		}
		lookups.add(start.Elapsed())
		s.controls = append(s.controls, control{subject, rows})
	}
	return nil
}

// checkControls returns ErrHeld if more than one of the scan's controls no longer has the rows that it had.
func (q *query) checkControls(ctx context.Context, tx transaction, s *scan) error {
	needed := len(s.controls)
	if q.StoredRows { // no value is a total
		needed = min(needed, 2)
	}
	checked, changed := 0, 0
	for b := newBudget(ctx, needed, controlBudget); checked < len(s.controls) && b.allows(checked); checked++ {
		before := s.controls[checked]
		now, err := q.fingerprintsOf(ctx, tx, before.spelling)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(before.rows, func(f fingerprint) bool { return !slices.Contains(now, f) }) {
			changed++
		}
		if changed > 1 {
			return source.Heldf("the values of several subjects have changed since the last scan")
		}
	}
	if !q.StoredRows && (checked < needed || s.slow) {
		return q.unfinished(s)
	}
	return nil
}

func (q *query) fingerprintsOf(ctx context.Context, tx transaction, spelling string) (rows []fingerprint, err error) {
	err = q.eachOf(ctx, tx, spelling, func(r source.Row) error {
		rows = append(rows, q.fingerprint(r.Values))
		return nil
	})
	return rows, err
}
