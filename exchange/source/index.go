package source

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/source/internal/diskmap"
	"xinqiao/exchange/source/internal/roworder"
)

// Errors for a subject about whom the source's data is unreliable. Retrying does not help.
var (
	// ErrQuarantined reports that a damaged row could be the subject's.
	ErrQuarantined error = &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyQuarantined,
		Msg: "a quarantined row could be the subject's", Hint: "run xinqiao source check"}
	// ErrIncomplete reports a subject without a row, in a register that cannot certify "no record".
	ErrIncomplete error = &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyIncomplete,
		Msg: `the source cannot certify "no record"`, Hint: "run xinqiao source check"}
)

// index records whose the rows of an export or a database scan are, and what is wrong with them. It is built with
// add, finish and endBuild, and is read-only afterwards. Whatever a lookup or a report reads must also be in
// indexState.
type index struct {
	item     *mapping
	subjects []string // names of the columns with the identifiers
	columns  []string // names of the fields' columns, in the catalogue's order
	progress func(exchange.Item, int)
	report   Report
	size     loadSize
	lastLine int
	day      string // of the data, if the rows in force depend on it
	gaps     []gap

	rows       *diskmap.Map // the rows with a valid identifier, by group
	retained   atomic.Int32 // users of rows besides the first
	damaged    atomic.Bool  // a lookup in rows has failed
	quarantine suspects     // rows that block every response about the subjects they could belong to
	doubtful   suspects     // rows that only block "no record"

	unidentified unidentifiedRows

	// Only until endBuild:
	names                subjectNames
	order                *rowOrder
	builder              *diskmap.Builder
	keepValues           bool                     // false if rows are looked up elsewhere
	owners, above        []normalize.ID           // of the current row and the last with a subject, by subject column
	coOwners             []coOwner                // of the last row with a subject
	grouped              struct{ id, key string } // the last result of group
	survey               survey
	converter            converter
	periods              []periodTally
	nonRecords           int
	encoded              []byte
	zeroEnded            suspects // valid identifiers that look rounded
	zeroEndedFindings    earliest // what to report if they are quarantined
	sawRounded, sawExact bool     // whether some identifier was certainly rounded, and some certainly was not
	sawShort             bool
}

// indexed is a row with a valid identifier.
type indexed struct {
	line   int
	values []string // of the fields, and then row.birthDate if there is one
	status rowStatus
}

// coOwner is a further subject in a subject column's cell.
type coOwner struct {
	id     normalize.ID
	column int
}

// row is a row as it is stored.
type row struct {
	line      int
	subjects  []string  // the identifiers, as in index.subjects
	values    []string  // of the item's fields, in the catalogue's order
	birthDate string    // of an export; see mapping.reportsBirthDates
	cells     []string  // all of them
	header    []column  // of cells; it may be shorter
	malformed bool      // the cells cannot be assigned to columns
	mark      string    // see table.Row
	sheet     string    // if several are read
	status    rowStatus // only a database's lookup sets it

	fingerprint string // of values; a scan stores it in their place
}

// column is a column of an export or a scan.
type column struct {
	name     string
	declared bool // as a subject's, or as none
}

const (
	progressRows   = 50_000
	longIDLength   = 18
	shortIDLength  = 15
	remedyReexport = "correct the identifier in the register, and export the column as text"
)

func newIndex(item *mapping, subject string, columns []string, o Office, keepValues bool) (*index, error) {
	pageSize := 2 << 10 // about 40 rows
	if item.IsMatch() {
		pageSize = 1 << 10 // a match decrypts a page for each person
	} else if keepValues {
		pageSize = 8 << 10
	}
	builder, err := diskmap.NewBuilder(o.Engine, o.IndexDir, pageSize)
	return &index{item: item, subjects: append([]string{subject}, item.otherSubjects...), columns: columns,
		progress: o.Progress, report: Report{Scanned: true}, survey: newSurvey(item), converter: newConverter(item),
		builder: builder, keepValues: keepValues, owners: make([]normalize.ID, 1+len(item.otherSubjects)),
		above: make([]normalize.ID, 1+len(item.otherSubjects)), periods: newPeriodTallies(item)}, err
}

// endBuild releases what only add and finish need.
func (x *index) endBuild() {
	_ = x.builder.Close() // its files are temporary
	x.builder, x.encoded, x.zeroEnded, x.zeroEndedFindings = nil, nil, suspects{}, earliest{}
	x.survey = survey{}
	x.converter = converter{}
	x.order = nil
	x.periods = nil
	x.grouped.id = "" // a substring keeps the surrounding text alive
	x.quarantine.seen, x.doubtful.seen = nil, nil
}

// retain keeps an open index open until one more call of close, so that a long reader needs no lock.
func (x *index) retain() *index {
	x.retained.Add(1)
	return x
}

func (x *index) close() {
	if x.retained.Add(-1) < 0 {
		_ = x.rows.Close() // its file is temporary or read-only
	}
}

// add indexes the next row, and leaves its identifiers in x.owners. After an error the index must be discarded.
func (x *index) add(r row) error {
	if x.report.Rows++; x.progress != nil && x.report.Rows%progressRows == 0 {
		x.progress(x.item.Item, x.report.Rows)
	}
	x.lastLine = r.line
	if x.survey.takeHeading(r) {
		x.nonRecords++
		clear(x.owners)
		return nil
	}
	if r.malformed {
		return x.addMalformed(r)
	}
	if err := x.readOwners(r); err != nil {
		return err
	}
	kind := x.item.kindOf(r.values)
	if kind == totalRow || kind == noneRow {
		if x.nonRecords++; !slices.ContainsFunc(x.owners, identifies) {
			return nil
		}
	}
	if err := x.resolveContinuation(r); err != nil {
		return err
	}
	for i, id := range x.owners {
		x.checkID(id, i, r)
	}
	if kind == totalRow || kind == noneRow {
		return x.store(r, fillerRow, "")
	}
	return x.addRecord(r, kind)
}

// readOwners sets x.owners and x.coOwners.
func (x *index) readOwners(r row) error {
	above := x.coOwners
	x.coOwners = nil
	for i, cell := range r.subjects {
		x.owners[i] = x.item.parseID(cell)
		if x.owners[i].State == normalize.Valid {
			continue
		}
		for _, id := range x.item.coOwners(cell) {
			x.owners[i] = id
			x.coOwners = append(x.coOwners, coOwner{id, i})
		}
	}
	if slices.ContainsFunc(x.owners, identifies) {
		return nil
	}
	for _, o := range above { // x.above has only one of them
		if err := x.note(continued, r.line, x.subjects[o.column], o.id); err != nil {
			return err
		}
	}
	return nil
}

// allOwners returns the current row's identifiers.
func (x *index) allOwners() []normalize.ID {
	ids := slices.Clip(x.owners)
	for _, o := range x.coOwners {
		ids = append(ids, o.id)
	}
	return ids
}

// addRecord stores a row as far as the contract lets it count.
func (x *index) addRecord(r row, kind rowKind) error {
	var subject string
	if x.owners[0].State == normalize.Valid {
		subject = x.group(x.owners[0].Key)
	}
	if x.survey.outdated {
		x.survey.judgeRow(r, subject)
		return nil
	}
	for _, t := range x.periods {
		t.add(r.values)
	}
	listKey := x.converter.keyOf(r.values)
	judged, err := x.survey.add(r, subject)
	if err == nil && x.order != nil {
		x.addToOrder(r, roworder.Entry{Key: listKey, Ended: judged.status == notInForce})
	}
	switch status := judged.status; {
	case err == nil && status == notInForce && judged.cause == openHousehold && !x.keepValues:
		err = x.note(endedHousehold, r.line, judged.column, x.allOwners()...) // a lookup would not see why
	case err != nil, status == notInForce:
		return err
	case status == deletion:
		return x.store(r, deletedRow, listKey)
	case status == undeclared:
		err = x.note(judged.cause, r.line, judged.column, x.allOwners()...)
	case kind == recordRow:
		err = x.store(r, ownRow, listKey)
	default:
		err = x.store(r, fillerRow, "")
	}
	x.noteUnidentified(r)
	x.checkCells(r, kind, listKey != "")
	return cmp.Or(err, x.searchOtherCells(r))
}

func (x *index) addToOrder(r row, e roworder.Entry) {
	for _, id := range x.allOwners() {
		if id.State == normalize.Valid {
			e.Subject = x.group(id.Key)
			x.order.add(r, &x.survey, e)
		}
	}
}

func identifies(id normalize.ID) bool { return id.State != normalize.Unidentified }

// among reports whether one of ids is the same subject's as id.
func (x *index) among(ids []normalize.ID, id normalize.ID) bool {
	return slices.ContainsFunc(ids, func(other normalize.ID) bool {
		return other.State == normalize.Valid &&
			(other.Key == id.Key || len(other.Key) != len(id.Key) && x.group(other.Key) == x.group(id.Key))
	})
}

func (x *index) addMalformed(r row) (err error) {
	kind, ids := Unidentified, x.identifiersIn(r)
	if clear(x.owners); len(ids) > 0 {
		kind = Quarantined
		x.quarantine.add(ids...)
		clear(x.above)
	} else {
		x.unidentified.add(r.line, r.cells)
	}
	if kind == Unidentified && x.item.allowsSeveralRows() {
		err = x.note(continued, r.line, x.subjects[0], x.above...)
	}
	x.report.add(newFinding(kind, r.line, "", "the row has too few or too many cells, or a misplaced quote",
		"give it one cell per column, quote cells that contain the delimiter, and keep it below the header"))
	return errors.Join(err, x.searchOtherCells(r))
}

// checkID records what is irregular about the identifier in subject column i.
func (x *index) checkID(id normalize.ID, i int, r row) {
	switch {
	case id.State == normalize.Valid:
		x.checkValid(id, r.subjects[i], x.subjects[i], r.line)
	case id.State == normalize.Damaged:
		x.quarantine.add(suspect{id, r.line})
		x.sawRounded = x.sawRounded || id.Rounded()
		x.report.add(newFinding(Quarantined, r.line, x.subjects[i], id.Cause, remedyReexport))
	case i > 0 && isNothing(r.subjects[i]): // as for a home without a co-owner
	default:
		// Keep every hint at whose the row is: a fragment, or an identifier that has slipped into another column.
		if !slices.ContainsFunc(x.owners, identifies) {
			x.doubtful.add(x.identifiersIn(r)...)
		}
		if id.Key != "" {
			x.doubtful.add(suspect{id, r.line})
		}
		x.report.add(newFinding(Unidentified, r.line, x.subjects[i], id.Cause,
			"fill in the identifier, and check that the columns are in the header's order"))
	}
}

func (x *index) identifiersIn(r row) (found []suspect) {
	for _, cell := range r.cells {
		if id := x.item.parseID(cell); id.State != normalize.Unidentified {
			found = append(found, suspect{id, r.line})
		}
	}
	return found
}

func (x *index) checkValid(id normalize.ID, cell, column string, line int) {
	short := len(id.Key) < longIDLength
	switch {
	case short:
		x.sawShort = true
		x.report.add(newFinding(Repaired, line, column, "the identifier is in the old short form", "none needed"))
	case id.Key != cell && x.coOwners == nil:
		x.report.add(newFinding(Repaired, line, column,
			"the identifier differs in case, width, spacing or quoting", "none needed"))
	}
	if id.Rounded() {
		x.zeroEnded.add(suspect{id, line})
		x.zeroEndedFindings.add(newFinding(Quarantined, line, column,
			"the identifier ends in 000 and the column may have been rounded", remedyReexport))
	} else if !x.sawExact {
		x.sawExact = !short && strings.Trim(cell, "0123456789") == ""
	}
}

func (x *index) checkCells(r row, kind rowKind, keyChecked bool) {
	if !slices.ContainsFunc(x.owners, func(id normalize.ID) bool { return id.State == normalize.Valid }) {
		return
	}
	if kind == unclearRow {
		x.report.add(newFinding(BadCell, r.line, x.columns[x.item.key], unclearCause, unclearRemedy))
		return
	}
	for i := range x.item.Fields {
		if keyChecked && slices.Contains(x.item.keyFields, i) {
			continue
		}
		if _, bad := x.converter.convert(i, r.values[i]); bad != nil {
			x.report.add(Finding{BadCell, r.line, x.columns[i], bad.Cause, bad.Remedy, bad.CauseKey})
		}
	}
}

// finish makes the decisions that depend on all rows. It may return errReadAgain.
func (x *index) finish(ctx context.Context, state loadState) (err error) {
	if err := x.survey.lookBack(state.layout); err != nil {
		return err
	}
	d := duplicates{index: x}
	yieldRow := rowYielder(ctx)
	x.rows, err = x.builder.Build(ctx, func(key, value []byte) bool {
		yieldRow()
		return d.visit(key, value)
	})
	if err != nil {
		return err
	}
	d.endGroup()
	r := &x.report
	others := r.Findings // findings on one line keep the order in which they are added here
	r.Findings = nil
	r.addAll(d.tooMany)
	r.addAll(d.repeated)
	r.Findings = append(r.Findings, others...)
	x.resolveZeroEnded()
	r.addAll(d.twins)
	r.addAll(d.doubtful)
	r.Skipped += x.nonRecords
	x.gaps, r.Uncovered = findGaps(x.periods)
	x.size = measure(r.Rows, x.nonRecords+r.Unidentified, state)
	x.size.load = x.survey.finish(state, r)
	r.Profile.Reading.Subjects = d.counted
	r.Profile.Reading.UndecidedSubjects = d.undecided
	if x.survey.dated {
		x.day = x.survey.day
	}
	x.unidentified.settle(x.item, r)
	if cmp.Or(x.quarantine.Overflow, x.doubtful.Overflow) > 0 {
		r.setIncomplete("more than %d different identifiers are damaged or misplaced: "+
			"correct column %s, and export it as text", maxSuspects, x.subjects[0])
	}
	slices.SortStableFunc(r.Findings, byLine)
	return nil
}

// resolveZeroEnded decides about valid identifiers that end in 000. Real people have them, but one rounded number in
// eleven passes the check too. They are trusted only in a column that has kept all digits of its other numbers.
func (x *index) resolveZeroEnded() {
	switch {
	case x.sawRounded || !x.sawExact:
		x.quarantine.addAll(x.zeroEnded)
		x.report.addAll(x.zeroEndedFindings)
	case x.item.population == exchange.Synthetic: // no check character vouches for them
		x.doubtful.addAll(x.zeroEnded)
	}
}

// holdsOn reports whether the same rows are in force if the file has this modification time. x may be nil.
func (x *index) holdsOn(modified time.Time) bool {
	return x == nil || x.day == "" || x.day == x.item.dayOf(earlierTime(modified, x.size.load.stated))
}

// setTime sets the time of the data, with which end dates are compared. Call it before add.
func (x *index) setTime(asOf time.Time) { x.survey.asOf = asOf }
