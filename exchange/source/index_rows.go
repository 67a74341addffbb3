package source

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/source/internal/diskmap"
)

// group returns the one key under which all spellings of an identifier meet.
func (x *index) group(id string) string {
	if id != x.grouped.id {
		keys := normalize.AppendKeys(make([]string, 0, 2), exchange.Subject{Kind: x.item.about, ID: id})
		x.grouped.id = id
		x.grouped.key = keys[len(keys)-1]
	}
	return x.grouped.key
}

// store adds the current row once for each of its subjects.
func (x *index) store(r row, kind entryKind, listKey string) error {
	if !x.keepValues {
		r.values = []string{r.fingerprint}
	} else if r.birthDate != "" {
		r.values = append(slices.Clip(r.values), r.birthDate)
	}
	owners := x.allOwners()
	for i, id := range owners {
		if id.State != normalize.Valid || x.among(owners[:i], id) {
			continue
		}
		values := r.values
		if x.item.IsMatch() {
			values = x.names.of(x, r, i)
		}
		if err := x.put(kind, listKey, r.line, id.Key, values...); err != nil {
			return err
		}
	}
	return nil
}

// put adds an entry to its identifier's group. The encoding sorts by list key, then by line.
func (x *index) put(kind entryKind, listKey string, line int, key string, values ...string) error {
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

func (e entry) finding() Finding {
	column, _ := diskmap.Cut(e.values)
	return e.kind.finding(e.line, string(column))
}

// keyColumn returns the column in which a repeated key is reported.
func (x *index) keyColumn() string {
	if x.item.key >= 0 {
		return x.columns[x.item.key]
	}
	return x.columns[x.item.position(x.item.Params[0].Field)]
}

// lookup returns the rows of the subject with these keys, ordered by key and line. Of a subject with too many rows it
// returns enough to show that. name is the one in the request, if any. doubt is for indexEvidence.
func (x *index) lookup(keys []string, name string) (rows []indexed, doubt, err error) {
	return x.lookupWith(&x.quarantine, &x.doubtful, keys, name)
}

// lookupWith is lookup, given the index's suspects or indexed copies of them.
func (x *index) lookupWith(quarantine, doubtful *suspects, keys []string, name string) (
	rows []indexed, doubt, err error) {
	if err := quarantine.check(keys); err != nil {
		return nil, nil, err
	}
	byKey, ambiguous := make([][]indexed, len(keys)), false
	group := keys[len(keys)-1]
	err = x.rows.Find(group, func(stored []byte) {
		e := decodeEntry(stored)
		switch i := slices.IndexFunc(keys, func(id string) bool { return spellingIn(group, id) == string(e.key) }); {
		case i < 0: // another subject with the same short form
		case e.isNote():
			f := e.finding()
			doubt = fmt.Errorf("%w: line %d, column %s: %s", ErrIncomplete, f.Line, f.Column, f.Cause)
			ambiguous = ambiguous || e.kind >= unknownStatus || e.kind == continued && !x.item.allowsSeveralRows()
		default:
			found := indexed{line: e.line}
			if e.kind == deletedRow {
				found.status = deletion
			}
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
	doubt = cmp.Or(x.item.hold(x.size), x.size.lostRow(keys), doubtful.check(keys), doubt, x.incomplete(),
		x.unidentified.check(name))
	return slices.Concat(byKey...), doubt, nil
}

// incomplete returns ErrIncomplete if the rows certify nobody's absence.
func (x *index) incomplete() error {
	if x.report.Incomplete == "" {
		return nil
	}
	return fmt.Errorf("%w: %s", ErrIncomplete, x.report.Incomplete)
}

// currentReport returns the report of an export, with the doubts and the hold that apply to it now.
func (x *index) currentReport() Report {
	r := x.item.withDoubts(x.report, x.size)
	return withHold(r, cmp.Or(x.item.hold(x.size), x.item.lostRun(x.size)))
}

// statedTime returns the time that an export states for its data, or the zero time.
func (x *index) statedTime() time.Time { return x.size.load.stated }

// admitFile compares an export with the item's reference. Each lookup checks the hold again, because the owner can end
// it at any time.
func (x *index) admitFile(f *fileLoad) {
	x.size.load.file.Store(f)
	_ = x.item.admit(x.size)
}

// forgetFile prepares an index for identify. It keeps only what earlier loads have shown about the columns, because
// the rest is about one file.
func (x *index) forgetFile() { x.survey.known = hindsight{kinds: x.survey.known.kinds} }

// identify returns the subjects and the status of the next row as add would find them, without storing the row.
func (x *index) identify(r row) (subjects []string, status rowStatus, err error) {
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
