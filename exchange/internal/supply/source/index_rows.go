package source

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source/internal/diskmap"
	"xinqiao/exchange/internal/supply/source/quality"
)

// group returns the one key under which all spellings of an identifier meet.
func (x *Index) group(id string) string {
	if id != x.grouped.id {
		keys := normalize.AppendKeys(make([]string, 0, 2), exchange.Subject{Kind: x.Mapping.SubjectKind, ID: id})
		x.grouped.id = id
		x.grouped.key = keys[len(keys)-1]
	}
	return x.grouped.key
}

// store adds the current row once for each of its subjects.
func (x *Index) store(r Row, kind entryKind, listKey string) error {
	if !x.keepValues {
		r.Values = []string{r.Fingerprint}
	} else if r.BirthDate != "" {
		r.Values = append(slices.Clip(r.Values), r.BirthDate)
	}
	owners := x.allOwners()
	for i, id := range owners {
		if id.State != normalize.Valid || x.among(owners[:i], id) {
			continue
		}
		values := r.Values
		if x.Mapping.IsMatch() {
			values = x.names.of(x, r, i)
		}
		if err := x.put(kind, listKey, r.Line, id.Key, values...); err != nil {
			return err
		}
	}
	return nil
}

// put adds an entry to its identifier's group. The encoding sorts by list key, then by line.
func (x *Index) put(kind entryKind, listKey string, line int, key string, values ...string) error {
	group := x.group(key)
	b := binary.BigEndian.AppendUint32(diskmap.Append(x.encoded[:0], listKey), uint32(line))
	b = diskmap.Append(append(b, byte(kind)), spellingIn(group, key))
	for _, value := range values {
		b = diskmap.Append(b, value)
	}
	x.encoded = b
	return x.builder.Add(group, b)
}

// spellingIn tells an identifier from the others of its group. It is brief, because most of an index's time goes into
// encrypting it.
func spellingIn(group, id string) string {
	switch {
	case id == group:
		return ""
	case len(id) == longIDLength && len(group) == shortIDLength && id[6:8] == "19":
		return id[longIDLength-1:] // the check character
	}
	return id
}

// entry is what put has stored. Its key is a result of spellingIn, and the value of a note is its column.
type entry struct {
	kind                 entryKind
	line                 int
	listKey, key, values []byte
}

func decodeEntry(stored []byte) entry {
	listKey, rest := diskmap.Cut(stored)
	key, values := diskmap.Cut(rest[5:])
	return entry{entryKind(rest[4]), int(binary.BigEndian.Uint32(rest)), listKey, key, values}
}

func (e entry) isNote() bool { return e.kind >= mentioned }

func (e entry) finding() quality.Finding {
	column, _ := diskmap.Cut(e.values)
	return e.kind.finding(e.line, string(column))
}

// keyColumn returns the column in which a repeated key is reported.
func (x *Index) keyColumn() string {
	if x.Mapping.key >= 0 {
		return x.columns[x.Mapping.key]
	}
	return x.columns[x.Mapping.Position(x.Mapping.Params[0].Field)]
}

// Lookup returns the rows of the subject with these keys, ordered by key and line. Of a subject with too many rows it
// returns enough to show that. name is the one in the request, if any. doubt is for IndexEvidence.
func (x *Index) Lookup(keys []string, name string) (rows []IndexedRow, doubt, err error) {
	return x.lookupWith(&x.quarantine, &x.doubtful, keys, name)
}

// lookupWith is lookup, given the index's suspects or indexed copies of them.
func (x *Index) lookupWith(quarantine, doubtful *suspects, keys []string, name string) (
	rows []IndexedRow, doubt, err error) {
	if err := quarantine.check(keys); err != nil {
		return nil, nil, err
	}
	byKey, ambiguous := make([][]IndexedRow, len(keys)), false
	group := keys[len(keys)-1]
	err = x.rows.Find(group, func(stored []byte) {
		e := decodeEntry(stored)
		switch i := slices.IndexFunc(keys, func(id string) bool { return spellingIn(group, id) == string(e.key) }); {
		case i < 0: // another subject with the same short form
		case e.isNote():
			f := e.finding()
			doubt = fmt.Errorf("%w: line %d, column %s: %s", ErrIncomplete, f.Line, f.Column, f.Cause)
			ambiguous = ambiguous || e.kind >= unknownStatus || e.kind == continued && !x.Mapping.allowsSeveralRows()
		default:
			found := IndexedRow{Line: e.line}
			if e.kind == deletedRow {
				found.Status = deletion
			}
			for len(e.values) > 0 {
				var value []byte
				value, e.values = diskmap.Cut(e.values)
				found.Values = append(found.Values, string(value))
			}
			byKey[i] = append(byKey[i], found)
		}
	})
	if err != nil {
		x.Damaged.Store(true)
		return nil, nil, err
	} else if ambiguous {
		return nil, nil, doubt
	}
	for _, rows := range byKey {
		slices.SortFunc(rows, func(a, b IndexedRow) int { return a.Line - b.Line })
	}
	doubt = cmp.Or(x.Mapping.Hold(x.Size), x.Size.lostRow(keys), doubtful.check(keys), doubt, x.incomplete(),
		x.unidentified.check(name))
	return slices.Concat(byKey...), doubt, nil
}

// incomplete returns ErrIncomplete if the rows certify nobody's absence.
func (x *Index) incomplete() error {
	if x.Report.Incomplete == "" {
		return nil
	}
	return fmt.Errorf("%w: %s", ErrIncomplete, x.Report.Incomplete)
}

// CurrentReport returns the report of an export, with the doubts and the hold that apply to it now.
func (x *Index) CurrentReport() quality.Report {
	r := x.Mapping.withDoubts(x.Report, x.Size)
	return WithHold(r, cmp.Or(x.Mapping.Hold(x.Size), x.Mapping.lostRun(x.Size)))
}

// StatedTime returns the time that an export states for its data, or the zero time.
func (x *Index) StatedTime() time.Time { return x.Size.load.stated }

// AdmitFile compares an export with the item's reference. Each lookup checks the hold again, because the owner can end
// it at any time.
func (x *Index) AdmitFile(f *FileLoad) {
	x.Size.load.file.Store(f)
	_ = x.Mapping.Admit(x.Size)
}

// ForgetFile prepares an index for identify. It keeps only what earlier loads have shown about the columns, because
// the rest is about one file.
func (x *Index) ForgetFile() { x.survey.known = hindsight{kinds: x.survey.known.kinds} }

// Identify returns the subjects and the status of the next row as add would find them, without storing the row.
func (x *Index) Identify(r Row) (subjects []string, status RowStatus, err error) {
	if x.survey.takeHeading(r) {
		return nil, status, nil
	}
	if err := cmp.Or(x.readOwners(r), x.resolveContinuation(r)); err != nil {
		return nil, status, err
	}
	for _, id := range x.allOwners() {
		if id.State == normalize.Valid && !slices.Contains(subjects, x.group(id.Key)) {
			subjects = append(subjects, x.group(id.Key))
		}
	}
	if subjects == nil {
		return nil, status, nil
	}
	judged, err := x.survey.add(r, subjects[0])
	return subjects, judged.status, err
}
