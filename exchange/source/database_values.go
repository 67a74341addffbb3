package source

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

	"xinqiao/exchange"
	"xinqiao/exchange/source/internal/realtime"
)

// Any column may be a total, hidden in a view, a function or a join. When the table behind it is emptied, the query
// keeps its rows and only their values change. So scans and lookups also compare values.

const (
	trackedValues  = 3 // of each field; all others form one more group
	randomControls = 8
	controlBudget  = 250 * time.Millisecond
	// A field's mean is kept for each of meanGroups groups of subjects. It has fallen if it is below fallenShare of
	// what it was, which is less than a month missing from a year, and more than an hour's ordinary updates.
	meanGroups  = 16
	fallenShare = 0.98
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
		if q.item.isZero(i, value) {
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
	at, err := time.ParseInLocation(time.DateTime, value[:10]+" "+value[11:19], q.item.format.Zone)
	return err == nil && q.clock().Sub(at).Abs() < scanTimeout
}

// isZero reports whether a field has a value that totals commonly give for no rows.
func (m *mapping) isZero(field int, value string) bool {
	switch value {
	case "0", "false", "无", "否":
		return true
	}
	return strings.TrimLeft(value, "0.") == "" && m.isAmount(field)
}

// valueCounts says how much one field of a scan tells its subjects apart.
type valueCounts struct {
	Filled int `json:"filled"` // rows in which it is neither blank nor zero
	Empty  int `json:"empty"`  // the other rows
	Zero   int `json:"zero"`   // those of them with a zero
	Varied int `json:"varied"` // rows without the most common of the tracked values
	// Words is set for a field that has only one or two words, as CASE WHEN EXISTS gives. It leaves out a rare one.
	Words [2]wordCount `json:"words,omitzero"`
	// Means is set for an amount. It has the mean size of its values in each group of subjects.
	Means [meanGroups]float32 `json:"means,omitzero"`
}

// fell reports whether an amount has fallen for most subjects at once, as a total does while its table is reloaded.
func (c valueCounts) fell(now valueCounts) bool {
	compared, fallen := 0, 0
	for i, was := range c.Means {
		if was == 0 || now.Means[i] == 0 { // values that are gone are counted elsewhere
			continue
		}
		compared++
		if now.Means[i] < was*fallenShare {
			fallen++
		}
	}
	return fallen > fewRows && fallen*4 >= compared*3
}

type wordCount struct {
	Checksum uint32 `json:"checksum"`
	Rows     int    `json:"rows"`
}

// switched returns how many rows have gone from one word to another.
func (c valueCounts) switched(now valueCounts) (rows int) {
	if now.Words == [2]wordCount{} {
		return 0
	}
	deleted := max(c.Filled+c.Empty-now.Filled-now.Empty, 0)
	for _, was := range c.Words {
		lost := was.Rows - deleted
		for _, is := range now.Words {
			if is.Checksum == was.Checksum {
				lost -= is.Rows
			}
		}
		rows = max(rows, lost)
	}
	return rows
}

// emptiedField returns a field that has changed as a total does when its table loses rows, or "".
func (m *mapping) emptiedField(before, now map[exchange.Field]valueCounts) exchange.Field {
	for _, f := range m.Fields {
		was := before[f.Name]
		is, measured := now[f.Name]
		measured = measured && !m.contract.byColumn[string(f.Name)].Varies
		lost := min(was.Filled-is.Filled, is.Empty-was.Empty) // deleted rows are counted elsewhere
		changed := max(lost, was.switched(is))
		shrunk := changed > fewRows && float64(changed)*100 > m.maxShrink*float64(was.Filled)
		allZero := lost > 0 && is.Filled == 0 && is.Zero > was.Zero
		allEqual := was.Varied > fewRows && is.Varied == 0 && f.Type != "date" // a reload may stamp every row
		if measured && (shrunk || was.fell(is) || (allZero || allEqual) && !m.allowEmpty) {
			return f.Name
		}
	}
	return ""
}

// fieldTally groups a scan's rows by the value of one field.
type fieldTally struct {
	valueCounts
	groups [trackedValues + 1]struct {
		value       string
		rows        int
		first, last string // subjects, as stored
	}
	amounts [meanGroups]struct{ sum, rows float64 }
}

// addAmount counts a value in its subject's group, which is the same in every scan.
func (t *fieldTally) addAmount(key, value string) {
	amount, err := strconv.ParseFloat(value, 32)
	if err != nil || math.IsNaN(amount) || math.IsInf(amount, 0) {
		return
	}
	group := &t.amounts[crc32.ChecksumIEEE([]byte(key))%meanGroups]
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

func (t *fieldTally) counts() valueCounts {
	rows := t.groups[trackedValues].rows
	most := 0
	for _, g := range t.groups[:trackedValues] {
		rows += g.rows
		most = max(most, g.rows)
	}
	t.Varied = rows - most
	for i, g := range t.groups[:2] {
		isWord := g.value != "" && !strings.ContainsAny(g.value, "0123456789") // not a load's date or number
		if isWord && g.rows > fewRows && t.groups[2].rows == 0 {
			t.Words[i] = wordCount{crc32.ChecksumIEEE([]byte(g.value)), g.rows}
		}
	}
	for i, group := range t.amounts {
		t.Means[i] = float32(group.sum / max(group.rows, 1))
	}
	return t.valueCounts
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
	var lookups pace
	for _, subject := range subjects {
		if subject == "" || slices.ContainsFunc(s.controls, func(c control) bool { return c.spelling == subject }) {
			continue
		}
		if !lookups.allows(q.item.within / 4) { // a response gives them about twice as long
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
			return heldf("the values of several subjects have changed since the last scan")
		}
	}
	if !q.StoredRows && (checked < needed || s.slow) {
		return q.unfinished(s)
	}
	return nil
}

func (q *query) fingerprintsOf(ctx context.Context, tx transaction, spelling string) (rows []fingerprint, err error) {
	err = q.eachOf(ctx, tx, spelling, func(r row) error {
		rows = append(rows, q.fingerprint(r.values))
		return nil
	})
	return rows, err
}
