package source

import (
	"strconv"
	"strings"

	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source/quality"
)

// A converter converts the cells of many rows. It remembers the good cells of a field that has few different ones, such
// as codes and months. It is not safe for concurrent use.
type converter struct {
	item  *Mapping
	known []map[string]string // by field, the values of its cells; nil once there are too many
}

func newConverter(item *Mapping) converter {
	c := converter{item: item}
	for range item.Fields {
		c.known = append(c.known, map[string]string{})
	}
	return c
}

// convert is Mapping.Convert for the field at a position.
func (c converter) convert(field int, cell string) (string, *normalize.Error) {
	const maxCells, longestCell = 1024, 64
	known := c.known[field]
	if value, found := known[cell]; found {
		return value, nil
	}
	value, bad := c.item.Convert(c.item.Fields[field], cell)
	switch {
	case known == nil || bad != nil:
	case len(known) == maxCells || len(cell) > longestCell:
		c.known[field] = nil
	default:
		known[strings.Clone(cell)] = strings.Clone(value)
	}
	return value, bad
}

// keyOf returns what must differ between a subject's rows: the list's key, within each year that a parameter
// selects. It is empty if a cell is bad.
func (c converter) keyOf(values []string) string {
	m := c.item
	parts := make([]string, 0, 4)
	for _, i := range m.keyFields {
		value, bad := c.convert(i, values[i])
		if bad != nil {
			return ""
		}
		if i != m.key && !m.Fields[i].KeyPart {
			value = value[:len("2006")]
		}
		parts = append(parts, value)
	}
	return strings.Join(parts, "\x00")
}

// DoubleText prints the 15 digits that a double is sure of, so 0.1+0.2 is 0.3. From 1e15 on it uses scientific
// notation, which marks the value as rounded.
func DoubleText(v float64) string {
	s := strconv.FormatFloat(v, 'g', 15, 64)
	if rounded, err := strconv.ParseFloat(s, 64); err == nil && !strings.Contains(s, "e+") {
		return strconv.FormatFloat(rounded, 'f', -1, 64)
	}
	return s
}

// badCell returns the finding about a cell that cannot be converted.
func badCell(line int, column string, bad *normalize.Error) quality.Finding {
	return quality.Finding{Kind: quality.BadCell, Line: line, Column: column, Cause: bad.Cause, Remedy: bad.Remedy,
		CauseKey: bad.CauseKey}
}
