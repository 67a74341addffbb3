package source

import (
	"encoding/binary"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/source/internal/diskmap"
)

// group returns the one key under which all spellings of an identifier meet.
func (x *index) group(id string) string {
	keys := x.item.keys(id)
	return keys[len(keys)-1]
}

// store adds a row with a valid identifier to its group. The encoding sorts by list key, then by line.
func (x *index) store(id normalize.ID, r row) error {
	var listKey string
	if x.item.NeedsLists() {
		if key, column := x.keyOf(r); key != "" {
			listKey, x.keyColumn = key, column
		}
	}
	b := diskmap.Append(x.encoded[:0], listKey)
	b = diskmap.Append(binary.BigEndian.AppendUint64(b, uint64(r.line)), id.Key)
	if x.keepRows {
		for _, value := range r.values {
			b = diskmap.Append(b, value)
		}
	}
	x.encoded = b
	return x.builder.Add(x.group(id.Key), b)
}

// decodeRow reverses the encoding of store.
func decodeRow(stored []byte) (listKey []byte, line int, key, values []byte) {
	listKey, rest := diskmap.Cut(stored)
	key, values = diskmap.Cut(rest[8:])
	return listKey, int(binary.BigEndian.Uint64(rest)), key, values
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

// lookupAll returns the rows of the subject with these keys, ordered by key and line. Of a subject with too many
// rows it returns enough to show that.
func (x *index) lookupAll(keys []string) ([]indexed, error) {
	if err := x.quarantine.check(keys); err != nil {
		return nil, err
	}
	byKey := make([][]indexed, len(keys))
	err := x.rows.Find(keys[len(keys)-1], func(stored []byte) {
		_, line, key, values := decodeRow(stored)
		i := slices.Index(keys, string(key))
		if i < 0 {
			return // another subject with the same short form
		}
		found := indexed{line: line}
		for len(values) > 0 {
			var value []byte
			value, values = diskmap.Cut(values)
			found.values = append(found.values, string(value))
		}
		byKey[i] = append(byKey[i], found)
	})
	if err != nil {
		x.damaged.Store(true)
		return nil, err
	}
	for _, rows := range byKey {
		slices.SortFunc(rows, func(a, b indexed) int { return a.line - b.line })
	}
	return slices.Concat(byKey...), nil
}
