package source

import (
	"fmt"
	"slices"
)

// duplicates finds the subjects with more rows than the item allows. It sees the stored rows group by group, and
// within a group ordered by list key and line.
type duplicates struct {
	index                    *index
	repeated, twins, tooMany earliest // twins are a long and a short form of one identifier

	// Of the current group:
	group     string
	spellings map[string]spelling // by normalize.ID.Key
	lines     []int               // the lowest, to find the row that exceeds rows.max
	listKey   string
	listLine  int // the first with listKey
}

type spelling struct{ firstLine, rows int }

// visit checks a stored row and reports whether a lookup needs it.
func (d *duplicates) visit(group, stored []byte) bool {
	if string(group) != d.group || d.spellings == nil {
		d.endGroup()
		d.group = string(group)
	}
	listKey, line, key, _ := decodeRow(stored)
	s := d.spellings[string(key)]
	if s.rows++; s.rows == 1 {
		s.firstLine = line
	}
	d.spellings[string(key)] = s
	if !d.index.item.NeedsLists() {
		if s.rows > 1 {
			d.repeated.add(d.sameSubject(s.firstLine, line))
		}
		return s.rows <= 2 // the second makes the subject ambiguous
	}
	if limit := d.maxRows(); limit > 0 {
		if d.lines = append(d.lines, line); len(d.lines) > 2*limit {
			slices.Sort(d.lines)
			d.lines = d.lines[:limit+1]
		}
	}
	if string(listKey) != d.listKey {
		d.listKey, d.listLine = string(listKey), line
	} else if d.listKey != "" { // otherwise a cell is bad
		d.repeated.add(Finding{Duplicate, line, d.index.keyColumn,
			fmt.Sprintf("line %d has the same subject and key", d.listLine),
			"remove one of the rows, or choose a rows.key that tells them apart"})
	}
	return s.rows <= maxSubjectRows+1
}

// maxRows returns the most rows that a subject may have, or 0 if that depends on the request.
func (d *duplicates) maxRows() int {
	if item := d.index.item; item.Rows != nil && len(item.Params) == 0 {
		return item.Rows.Max
	}
	return 0
}

func (d *duplicates) endGroup() {
	x := d.index
	if limit := d.maxRows(); len(d.lines) > limit {
		slices.Sort(d.lines)
		d.tooMany.add(Finding{TooManyRows, d.lines[limit], x.subject,
			fmt.Sprintf("the subject has more than %d rows", limit),
			"raise rows.max in the catalogue, or declare a parameter that selects fewer"})
	}
	if short, ok := d.spellings[d.group]; ok && x.sawShort && !x.item.NeedsLists() {
		for key, long := range d.spellings {
			if key != d.group {
				d.twins.add(d.sameSubject(long.firstLine, short.firstLine))
			}
		}
	}
	if d.spellings == nil || len(d.spellings) > 8 { // clearing a map that was once large is slow
		d.spellings = map[string]spelling{}
	}
	clear(d.spellings)
	d.lines, d.listKey = d.lines[:0], ""
}

func (d *duplicates) sameSubject(a, b int) Finding {
	return Finding{Duplicate, max(a, b), d.index.subject, fmt.Sprintf("line %d has the same subject", min(a, b)),
		`keep one row per subject, or declare a list in the catalogue: "rows": {"key": FIELD, "max": N}`}
}
