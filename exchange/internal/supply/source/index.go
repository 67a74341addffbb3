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
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source/internal/diskmap"
	"xinqiao/exchange/internal/supply/source/internal/roworder"
	"xinqiao/exchange/internal/supply/source/quality"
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

// Index records whose the rows of an export or a database scan are, and what is wrong with them. It is built with
// add, finish and EndBuild, and is read-only afterwards. Whatever a lookup or a report reads must also be in
// indexState.
type Index struct {
	Mapping  *Mapping
	Subjects []string // names of the columns with the identifiers
	columns  []string // names of the fields' columns, in the catalogue's order
	progress func(exchange.Item, int)
	Report   quality.Report
	Size     LoadSize
	LastLine int
	day      string // of the data, if the rows in force depend on it
	Gaps     []Gap

	rows       *diskmap.Map // the rows with a valid identifier, by group
	retained   atomic.Int32 // users of rows besides the first
	Damaged    atomic.Bool  // a lookup in rows has failed
	quarantine suspects     // rows that block every response about the subjects they could belong to
	doubtful   suspects     // rows that only block "no record"

	unidentified unidentifiedRows

	// Only until EndBuild:
	names                subjectNames
	Order                *RowOrder
	builder              *diskmap.Builder
	keepValues           bool                     // false if rows are looked up elsewhere
	Owners, above        []normalize.ID           // of the current row and the last with a subject, by subject column
	CoOwners             []CoOwner                // of the last row with a subject
	grouped              struct{ id, key string } // the last result of group
	survey               survey
	converter            converter
	periods              []periodTally
	nonRecords           int
	encoded              []byte
	zeroEnded            suspects         // valid identifiers that look rounded
	zeroEndedFindings    quality.Earliest // what to report if they are quarantined
	sawRounded, sawExact bool             // whether some identifier was certainly rounded, and some certainly was not
	sawShort             bool
}

// IndexedRow is a row with a valid identifier.
type IndexedRow struct {
	Line   int
	Values []string // of the fields, and then Row.BirthDate if there is one
	Status RowStatus
}

// CoOwner is a further subject in a subject column's cell.
type CoOwner struct {
	ID     normalize.ID
	Column int
}

// Row is a row as it is stored.
type Row struct {
	Line      int
	Subjects  []string  // the identifiers, as in Index.Subjects
	Values    []string  // of the item's fields, in the catalogue's order
	BirthDate string    // of an export; see Mapping.ReportsBirthDates
	Cells     []string  // all of them
	Header    []Column  // of cells; it may be shorter
	Malformed bool      // the cells cannot be assigned to columns
	Mark      string    // see table.Row
	Sheet     string    // if several are read
	Status    RowStatus // only a database's lookup sets it

	Fingerprint string // of values; a scan stores it in their place
}

// Column is a column of an export or a scan.
type Column struct {
	Name     string
	Declared bool // as a subject's, or as none
}

// ProgressRows is how many rows are read between two calls of Office.Progress.
const ProgressRows = 50_000

const (
	longIDLength   = 18
	shortIDLength  = 15
	remedyReexport = "correct the identifier in the register, and export the column as text"
)

// NewIndex begins an index. subject and columns name the source's columns. Without keepValues, it stores each row's
// Fingerprint instead of its values.
func NewIndex(item *Mapping, subject string, columns []string, o Office, keepValues bool) (*Index, error) {
	pageSize := 2 << 10 // about 40 rows
	if item.IsMatch() {
		pageSize = 1 << 10 // a match decrypts a page for each person
	} else if keepValues {
		pageSize = 8 << 10
	}
	builder, err := diskmap.NewBuilder(o.Engine, o.IndexDir, pageSize)
	return &Index{Mapping: item, Subjects: append([]string{subject}, item.OtherSubjects...), columns: columns,
		progress: o.Progress, Report: quality.Report{Scanned: true}, survey: newSurvey(item),
		converter: newConverter(item),
		builder:   builder, keepValues: keepValues, Owners: make([]normalize.ID, 1+len(item.OtherSubjects)),
		above: make([]normalize.ID, 1+len(item.OtherSubjects)), periods: newPeriodTallies(item)}, err
}

// EndBuild releases what only add and finish need.
func (x *Index) EndBuild() {
	_ = x.builder.Close() // its files are temporary
	x.builder, x.encoded, x.zeroEnded, x.zeroEndedFindings = nil, nil, suspects{}, quality.Earliest{}
	x.survey = survey{}
	x.converter = converter{}
	x.Order = nil
	x.periods = nil
	x.grouped.id = "" // a substring keeps the surrounding text alive
	x.quarantine.seen, x.doubtful.seen = nil, nil
}

// Retain keeps an open index open until one more call of close, so that a long reader needs no lock.
func (x *Index) Retain() *Index {
	x.retained.Add(1)
	return x
}

// Close closes the index once all that have retained it have closed it too.
func (x *Index) Close() {
	if x.retained.Add(-1) < 0 {
		_ = x.rows.Close() // its file is temporary or read-only
	}
}

// Add indexes the next row, and leaves its identifiers in x.owners. After an error the index must be discarded.
func (x *Index) Add(r Row) error {
	if x.Report.Rows++; x.progress != nil && x.Report.Rows%ProgressRows == 0 {
		x.progress(x.Mapping.Item, x.Report.Rows)
	}
	x.LastLine = r.Line
	if x.survey.takeHeading(r) {
		x.nonRecords++
		clear(x.Owners)
		return nil
	}
	if r.Malformed {
		return x.addMalformed(r)
	}
	if err := x.readOwners(r); err != nil {
		return err
	}
	kind := x.Mapping.kindOf(r.Values)
	if kind == totalRow || kind == noneRow {
		if x.nonRecords++; !slices.ContainsFunc(x.Owners, identifies) {
			return nil
		}
	}
	if err := x.resolveContinuation(r); err != nil {
		return err
	}
	for i, id := range x.Owners {
		x.checkID(id, i, r)
	}
	if kind == totalRow || kind == noneRow {
		return x.store(r, fillerRow, "")
	}
	return x.addRecord(r, kind)
}

// readOwners sets x.owners and x.coOwners.
func (x *Index) readOwners(r Row) error {
	above := x.CoOwners
	x.CoOwners = nil
	for i, cell := range r.Subjects {
		x.Owners[i] = x.Mapping.ParseID(cell)
		if x.Owners[i].State == normalize.Valid {
			continue
		}
		for _, id := range x.Mapping.coOwners(cell) {
			x.Owners[i] = id
			x.CoOwners = append(x.CoOwners, CoOwner{id, i})
		}
	}
	if slices.ContainsFunc(x.Owners, identifies) {
		return nil
	}
	for _, o := range above { // x.above has only one of them
		if err := x.note(continued, r.Line, x.Subjects[o.Column], o.ID); err != nil {
			return err
		}
	}
	return nil
}

// allOwners returns the current row's identifiers.
func (x *Index) allOwners() []normalize.ID {
	ids := slices.Clip(x.Owners)
	for _, o := range x.CoOwners {
		ids = append(ids, o.ID)
	}
	return ids
}

// addRecord stores a row as far as the contract lets it count.
func (x *Index) addRecord(r Row, kind rowKind) error {
	var subject string
	if x.Owners[0].State == normalize.Valid {
		subject = x.group(x.Owners[0].Key)
	}
	if x.survey.outdated {
		x.survey.evaluateRow(r, subject)
		return nil
	}
	for _, t := range x.periods {
		t.add(r.Values)
	}
	listKey := x.converter.keyOf(r.Values)
	judged, err := x.survey.add(r, subject)
	if err == nil && x.Order != nil {
		x.addToOrder(r, roworder.Entry{Key: listKey, Ended: judged.status == NotInForce})
	}
	switch status := judged.status; {
	case err == nil && status == NotInForce && judged.cause == openHousehold && !x.keepValues:
		err = x.note(endedHousehold, r.Line, judged.column, x.allOwners()...) // a lookup would not see why
	case err != nil, status == NotInForce:
		return err
	case status == deletion:
		return x.store(r, deletedRow, listKey)
	case status == undeclared:
		err = x.note(judged.cause, r.Line, judged.column, x.allOwners()...)
	case kind == recordRow:
		err = x.store(r, ownRow, listKey)
	default:
		err = x.store(r, fillerRow, "")
	}
	x.noteUnidentified(r)
	x.checkCells(r, kind, listKey != "")
	return cmp.Or(err, x.searchOtherCells(r))
}

func (x *Index) addToOrder(r Row, e roworder.Entry) {
	for _, id := range x.allOwners() {
		if id.State == normalize.Valid {
			e.Subject = x.group(id.Key)
			x.Order.add(r, &x.survey, e)
		}
	}
}

func identifies(id normalize.ID) bool { return id.State != normalize.Unidentified }

// among reports whether one of ids is the same subject's as id.
func (x *Index) among(ids []normalize.ID, id normalize.ID) bool {
	return slices.ContainsFunc(ids, func(other normalize.ID) bool {
		return other.State == normalize.Valid &&
			(other.Key == id.Key || len(other.Key) != len(id.Key) && x.group(other.Key) == x.group(id.Key))
	})
}

func (x *Index) addMalformed(r Row) (err error) {
	kind, ids := quality.Unidentified, x.identifiersIn(r)
	if clear(x.Owners); len(ids) > 0 {
		kind = quality.Quarantined
		x.quarantine.add(ids...)
		clear(x.above)
	} else {
		x.unidentified.add(r.Line, r.Cells)
	}
	if kind == quality.Unidentified && x.Mapping.allowsSeveralRows() {
		err = x.note(continued, r.Line, x.Subjects[0], x.above...)
	}
	x.Report.Add(quality.NewFinding(kind, r.Line, "", "the row has too few or too many cells, or a misplaced quote",
		"give it one cell per column, quote cells that contain the delimiter, and keep it below the header"))
	return errors.Join(err, x.searchOtherCells(r))
}

// checkID records what is irregular about the identifier in subject column i.
func (x *Index) checkID(id normalize.ID, i int, r Row) {
	switch {
	case id.State == normalize.Valid:
		x.checkValid(id, r.Subjects[i], x.Subjects[i], r.Line)
	case id.State == normalize.Damaged:
		x.quarantine.add(suspect{id, r.Line})
		x.sawRounded = x.sawRounded || id.Rounded()
		x.Report.Add(quality.NewFinding(quality.Quarantined, r.Line, x.Subjects[i], id.Cause, remedyReexport))
	case i > 0 && isNothing(r.Subjects[i]): // as for a home without a co-owner
	default:
		// Keep every hint at whose the row is: a fragment, or an identifier that has slipped into another column.
		if !slices.ContainsFunc(x.Owners, identifies) {
			x.doubtful.add(x.identifiersIn(r)...)
		}
		if id.Key != "" {
			x.doubtful.add(suspect{id, r.Line})
		}
		x.Report.Add(quality.NewFinding(quality.Unidentified, r.Line, x.Subjects[i], id.Cause,
			"fill in the identifier, and check that the columns are in the header's order"))
	}
}

func (x *Index) identifiersIn(r Row) (found []suspect) {
	for _, cell := range r.Cells {
		if id := x.Mapping.ParseID(cell); id.State != normalize.Unidentified {
			found = append(found, suspect{id, r.Line})
		}
	}
	return found
}

func (x *Index) checkValid(id normalize.ID, cell, column string, line int) {
	short := len(id.Key) < longIDLength
	switch {
	case short:
		x.sawShort = true
		x.Report.Add(quality.NewFinding(quality.Repaired, line, column, "the identifier is in the old short form",
			"none needed"))
	case id.Key != cell && x.CoOwners == nil:
		x.Report.Add(quality.NewFinding(quality.Repaired, line, column,
			"the identifier differs in case, width, spacing or quoting", "none needed"))
	}
	if id.Rounded() {
		x.zeroEnded.add(suspect{id, line})
		x.zeroEndedFindings.Add(quality.NewFinding(quality.Quarantined, line, column,
			"the identifier ends in 000 and the column may have been rounded", remedyReexport))
	} else if !x.sawExact {
		x.sawExact = !short && strings.Trim(cell, "0123456789") == ""
	}
}

func (x *Index) checkCells(r Row, kind rowKind, keyChecked bool) {
	if !slices.ContainsFunc(x.Owners, func(id normalize.ID) bool { return id.State == normalize.Valid }) {
		return
	}
	if kind == unclearRow {
		x.Report.Add(quality.NewFinding(quality.BadCell, r.Line, x.columns[x.Mapping.key], unclearCause, unclearRemedy))
		return
	}
	for i := range x.Mapping.Fields {
		if keyChecked && slices.Contains(x.Mapping.keyFields, i) {
			continue
		}
		if _, bad := x.converter.convert(i, r.Values[i]); bad != nil {
			x.Report.Add(badCell(r.Line, x.columns[i], bad))
		}
	}
}

// Finish makes the decisions that depend on all rows. It may return ErrReadAgain.
func (x *Index) Finish(ctx context.Context, state LoadState) (err error) {
	if err := x.survey.lookBack(state.Layout); err != nil {
		return err
	}
	d := duplicates{index: x}
	yieldRow := RowYielder(ctx)
	x.rows, err = x.builder.Build(ctx, func(key, value []byte) bool {
		yieldRow()
		return d.visit(key, value)
	})
	if err != nil {
		return err
	}
	d.endGroup()
	r := &x.Report
	others := r.Findings // findings on one line keep the order in which they are added here
	r.Findings = nil
	r.AddAll(d.tooMany)
	r.AddAll(d.repeated)
	r.Findings = append(r.Findings, others...)
	x.resolveZeroEnded()
	r.AddAll(d.twins)
	r.AddAll(d.doubtful)
	r.Skipped += x.nonRecords
	x.Gaps, r.Uncovered = findGaps(x.periods)
	x.Size = measure(r.Rows, x.nonRecords+r.Unidentified, state)
	x.Size.load = x.survey.finish(state, r)
	r.Profile.Reading.Subjects = d.counted
	r.Profile.Reading.UndecidedSubjects = d.undecided
	if x.survey.dated {
		x.day = x.survey.day
	}
	x.unidentified.settle(x.Mapping, r)
	if cmp.Or(x.quarantine.Overflow, x.doubtful.Overflow) > 0 {
		r.SetIncomplete("more than %d different identifiers are damaged or misplaced: "+
			"correct column %s, and export it as text", maxSuspects, x.Subjects[0])
	}
	slices.SortStableFunc(r.Findings, quality.ByLine)
	return nil
}

// resolveZeroEnded decides about valid identifiers that end in 000. Real people have them, but one rounded number in
// eleven passes the check too. They are trusted only in a column that has kept all digits of its other numbers.
func (x *Index) resolveZeroEnded() {
	switch {
	case x.sawRounded || !x.sawExact:
		x.quarantine.addAll(x.zeroEnded)
		x.Report.AddAll(x.zeroEndedFindings)
	case x.Mapping.Population == exchange.Synthetic: // no check character vouches for them
		x.doubtful.addAll(x.zeroEnded)
	}
}

// HoldsOn reports whether the same rows are in force if the file has this modification time. x may be nil.
func (x *Index) HoldsOn(modified time.Time) bool {
	return x == nil || x.day == "" || x.day == x.Mapping.DayOf(EarlierTime(modified, x.Size.load.stated))
}

// SetTime sets the time of the data, with which end dates are compared. Call it before add.
func (x *Index) SetTime(asOf time.Time) { x.survey.asOf = asOf }
