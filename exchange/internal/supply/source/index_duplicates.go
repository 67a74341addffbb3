package source

import (
	"bytes"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/quality"
)

// duplicates finds the subjects with more rows than the item allows. It sees the stored rows group by group, and
// within a group ordered by list key and line.
type duplicates struct {
	index                    *Index
	repeated, twins, tooMany quality.Earliest // twins are a long and a short form of one identifier
	doubtful                 quality.Earliest
	counted, undecided       int // subjects with a row that counts, and with one that may

	// Of the current group:
	notes                  []groupNote
	hasOwnRow, hasDeletion bool
	group                  []byte
	firstKey               []byte               // the entry.key of its first row
	first                  spelling             // of firstKey
	spellings              map[string]*spelling // by key; nil while there is only the first
	lines                  []int                // the lowest, to find the row that exceeds rows.max
	listKey                string
	listLine               int // the first with listKey
}

type spelling struct{ firstLine, rows int }

// groupNote is the first note of its kind about one key.
type groupNote struct {
	key     string
	kind    entryKind
	finding quality.Finding
}

// visit checks a stored entry and reports whether a lookup needs it.
func (d *duplicates) visit(group, stored []byte) bool {
	e := decodeEntry(stored)
	listKey, line, key := e.listKey, e.line, e.key
	if !bytes.Equal(group, d.group) {
		d.endGroup()
		d.group = append(d.group[:0], group...)
	}
	if e.isNote() {
		first := !slices.ContainsFunc(d.notes,
			func(n groupNote) bool { return n.kind == e.kind && n.key == string(key) })
		if first {
			d.notes = append(d.notes, groupNote{string(key), e.kind, e.finding()})
		}
		return first
	}
	d.hasOwnRow = d.hasOwnRow || e.kind == ownRow
	d.hasDeletion = d.hasDeletion || e.kind == deletedRow
	if d.first.rows == 0 {
		d.firstKey = append(d.firstKey[:0], key...)
	}
	s := d.spelling(key)
	if s.rows++; s.rows == 1 {
		s.firstLine = line
	}
	if !d.index.Mapping.allowsSeveralRows() {
		if s.rows > 1 {
			d.repeated.Add(d.sameSubject(s.firstLine, line))
		}
		return s.rows <= 2 // the second makes the subject ambiguous
	}
	if limit := d.maxRows(); limit > 0 && e.kind == ownRow {
		if d.lines = append(d.lines, line); len(d.lines) > 2*limit {
			slices.Sort(d.lines)
			d.lines = d.lines[:limit+1]
		}
	}
	if string(listKey) != d.listKey {
		d.listKey, d.listLine = string(listKey), line
	} else if d.listKey != "" { // otherwise a cell is bad
		d.repeated.Add(quality.KeyedFinding(quality.Duplicate, line, d.index.keyColumn(),
			exchange.Messagef("line %d has the same subject and key", d.listLine),
			"remove one of the rows, or choose a rows.key that tells them apart"))
	}
	return s.rows <= MaxSubjectRows+1
}

func (d *duplicates) spelling(key []byte) *spelling {
	if bytes.Equal(key, d.firstKey) {
		return &d.first
	}
	if d.spellings == nil {
		d.spellings = map[string]*spelling{string(d.firstKey): &d.first}
	}
	if d.spellings[string(key)] == nil {
		d.spellings[string(key)] = &spelling{}
	}
	return d.spellings[string(key)]
}

// maxRows returns the most rows that a subject may have, or 0 if that depends on the request.
func (d *duplicates) maxRows() int {
	if item := d.index.Mapping; item.Rows != nil && len(item.Params) == 0 {
		return item.Rows.Max
	}
	return 0
}

func (d *duplicates) endGroup() {
	x := d.index
	if limit := d.maxRows(); len(d.lines) > limit {
		slices.Sort(d.lines)
		d.tooMany.Add(quality.KeyedFinding(quality.TooManyRows, d.lines[limit], x.Subjects[0],
			exchange.Messagef("the subject has more than %d rows", limit),
			"raise rows.max in the catalogue, or declare a parameter that selects fewer"))
	}
	if short := d.spellings[""]; short != nil && x.sawShort && !x.Mapping.allowsSeveralRows() {
		for _, long := range d.spellings {
			if long != short {
				d.twins.Add(d.sameSubject(long.firstLine, short.firstLine))
			}
		}
	}
	d.countSubject()
	for _, n := range d.notes {
		ownRowSuffices := n.kind == mentioned && !x.Mapping.NeedsLists() || n.kind == continued && x.Mapping.IsMatch()
		if !ownRowSuffices || d.first.rows == 0 {
			d.doubtful.Add(n.finding)
		}
	}
	d.first, d.spellings, d.lines, d.listKey, d.notes = spelling{}, nil, d.lines[:0], "", d.notes[:0]
}

func (d *duplicates) countSubject() {
	has := func(is func(entryKind) bool) bool {
		return slices.ContainsFunc(d.notes, func(n groupNote) bool { return is(n.kind) })
	}
	contested := d.hasDeletion && !d.index.Mapping.allowsSeveralRows() ||
		has(func(k entryKind) bool { return k == onDoubtfulSheet })
	if d.hasOwnRow && !contested {
		d.counted++
	} else if d.hasOwnRow || has(entryKind.isUndecided) {
		d.undecided++
	}
	d.hasOwnRow = false
	d.hasDeletion = false
}

func (d *duplicates) sameSubject(a, b int) quality.Finding {
	return quality.KeyedFinding(quality.Duplicate, max(a, b), d.index.Subjects[0],
		exchange.Messagef("line %d has the same subject", min(a, b)),
		"keep one row per subject, or make the item a list with xinqiao item add --replace --rows KEY:MAX")
}
