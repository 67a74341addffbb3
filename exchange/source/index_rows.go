package source

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/source/internal/diskmap"
)

// group returns the one key under which all spellings of an identifier meet.
func (x *index) group(id string) string {
	keys := normalize.AppendKeys(make([]string, 0, 2), exchange.Subject{Kind: x.item.about, ID: id})
	return keys[len(keys)-1]
}

// store adds a row for a valid identifier.
func (x *index) store(id normalize.ID, r row, kind rowKind) error {
	listKey, stored := "", ownRow
	if kind != recordRow {
		stored = fillerRow
	} else if x.item.NeedsLists() {
		if key, column := x.keyOf(r); key != "" {
			listKey, x.keyColumn = key, column
		}
	}
	if !x.keepValues {
		r.values = []string{r.fingerprint}
	}
	return x.put(stored, listKey, r.line, id.Key, r.values...)
}

// put adds an entry to its identifier's group. The encoding sorts by list key, then by line.
func (x *index) put(kind entryKind, listKey string, line int, key string, values ...string) error {
	b := binary.BigEndian.AppendUint64(diskmap.Append(x.encoded[:0], listKey), uint64(line))
	b = diskmap.Append(append(b, byte(kind)), key)
	for _, value := range values {
		b = diskmap.Append(b, value)
	}
	x.encoded = b
	return x.builder.Add(x.group(key), b)
}

// entry is what put has stored. The value of a note is its column.
type entry struct {
	kind                 entryKind
	line                 int
	listKey, key, values []byte
}

func decodeEntry(stored []byte) entry {
	listKey, rest := diskmap.Cut(stored)
	key, values := diskmap.Cut(rest[9:])
	return entry{entryKind(rest[8]), int(binary.BigEndian.Uint64(rest)), listKey, key, values}
}

func (e entry) isNote() bool { return e.kind >= mentioned }

func (e entry) finding() Finding {
	column, _ := diskmap.Cut(e.values)
	return e.kind.finding(e.line, string(column))
}

// keyOf returns what must differ between a subject's rows, and its column: the list's key, within each year that a
// parameter selects. It is empty if a cell is bad.
func (x *index) keyOf(r row) (key, column string) {
	var parts []string
	for i, f := range x.item.Fields {
		p, selects := x.item.param(f.Name)
		isKey := x.item.Rows != nil && x.item.Rows.Key == f.Name
		if !isKey && (!selects || p.Type != exchange.ParamYear) {
			continue
		}
		value, bad := x.item.convert(f, r.values[i])
		if bad != nil {
			return "", ""
		}
		if !isKey {
			value = value[:len("2006")]
		}
		if parts = append(parts, value); isKey || column == "" {
			column = x.columns[i]
		}
	}
	return strings.Join(parts, "\x00"), column
}

// lookup returns the rows of the subject with these keys, ordered by key and line. Of a subject with too many rows it
// returns enough to show that. doubt is for indexEvidence.
func (x *index) lookup(keys []string) (rows []indexed, doubt, err error) {
	if err := x.quarantine.check(keys); err != nil {
		return nil, nil, err
	}
	byKey, ambiguous := make([][]indexed, len(keys)), false
	err = x.rows.Find(keys[len(keys)-1], func(stored []byte) {
		e := decodeEntry(stored)
		switch i := slices.Index(keys, string(e.key)); {
		case i < 0: // another subject with the same short form
		case e.isNote():
			f := e.finding()
			doubt = fmt.Errorf("%w: line %d, column %s: %s", ErrIncomplete, f.Line, f.Column, f.Cause)
			ambiguous = ambiguous || e.kind == continued && !x.item.NeedsLists()
		default:
			found := indexed{line: e.line}
			for len(e.values) > 0 {
				var value []byte
				value, e.values = diskmap.Cut(e.values)
				found.values = append(found.values, string(value))
			}
			byKey[i] = append(byKey[i], found)
		}
	})
	if err != nil {
		x.damaged.Store(true)
		return nil, nil, err
	} else if ambiguous {
		return nil, nil, doubt
	}
	for _, rows := range byKey {
		slices.SortFunc(rows, func(a, b indexed) int { return a.line - b.line })
	}
	if doubt == nil && x.report.Incomplete != "" {
		doubt = fmt.Errorf("%w: %s", ErrIncomplete, x.report.Incomplete)
	}
	return slices.Concat(byKey...), cmp.Or(x.item.hold(x.size), x.doubtful.check(keys), doubt), nil
}
