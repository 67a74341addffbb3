package source

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/source/internal/diskmap"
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
// add, finish and endBuild, and is read-only afterwards.
type index struct {
	item     *mapping
	subject  string   // name of the column with the identifier
	columns  []string // names of the fields' columns, in the catalogue's order
	progress func(exchange.Item, int)
	report   Report

	rows       *diskmap.Map // the rows with a valid identifier, by group
	damaged    atomic.Bool  // a lookup in rows has failed
	quarantine suspects     // rows that block every response about the subjects they could belong to
	doubtful   suspects     // rows that only block "no record"

	// Only until endBuild:
	builder              *diskmap.Builder
	keepRows             bool // false if rows are only checked
	encoded              []byte
	keyColumn            string   // see keyOf
	zeroEnded            suspects // valid identifiers that look rounded
	zeroEndedFindings    earliest // what to report if they are quarantined
	sawRounded, sawExact bool     // whether some identifier was certainly rounded, and some certainly was not
	sawShort             bool
}

// indexed is a row with a valid identifier.
type indexed struct {
	line   int
	values []string
}

// row is a row as it is stored.
type row struct {
	line      int
	subject   string
	values    []string // of the item's fields, in the catalogue's order
	cells     []string // all of them
	malformed bool     // the cells cannot be assigned to columns
}

const (
	progressRows   = 50_000
	longIDLength   = 18
	remedyReexport = "correct the identifier in the register, and export the column as text"
)

func newIndex(item *mapping, subject string, columns []string, o Office, keepRows bool) (*index, error) {
	builder, err := diskmap.NewBuilder(o.Engine, o.IndexDir)
	return &index{item: item, subject: subject, columns: columns, progress: o.Progress, report: Report{Scanned: true},
		builder: builder, keepRows: keepRows}, err
}

// endBuild releases what only add and finish need.
func (x *index) endBuild() {
	_ = x.builder.Close() // its files are temporary
	x.builder, x.encoded, x.zeroEnded, x.zeroEndedFindings = nil, nil, suspects{}, earliest{}
	x.quarantine.seen, x.doubtful.seen = nil, nil
}

func (x *index) close() { _ = x.rows.Close() } // its file is temporary

// add indexes the next row and returns its identifier. After an error the index must be discarded.
func (x *index) add(r row) (normalize.ID, error) {
	if x.report.Rows++; x.progress != nil && x.report.Rows%progressRows == 0 {
		x.progress(x.item.Item, x.report.Rows)
	}
	id := x.item.parseID(r.subject)
	switch {
	case r.malformed:
		kind, ids := Unidentified, x.identifiersIn(r)
		if len(ids) > 0 {
			kind = Quarantined
			x.quarantine.add(ids...)
		}
		x.report.add(Finding{kind, r.line, "", "the row has too few or too many cells, or a misplaced quote",
			"give it one cell per column, quote cells that contain the delimiter, and keep it below the header"})
	case id.State == normalize.Valid:
		x.checkValid(id, r)
		return id, x.store(id, r)
	case id.State == normalize.Damaged:
		x.quarantine.add(suspect{id, r.line})
		x.sawRounded = x.sawRounded || id.Rounded()
		x.report.add(Finding{Quarantined, r.line, x.subject, id.Cause, remedyReexport})
	default:
		// Keep every hint at whose the row is: a fragment, or an identifier that has slipped into another column.
		if x.doubtful.add(x.identifiersIn(r)...); id.Key != "" {
			x.doubtful.add(suspect{id, r.line})
		}
		x.report.add(Finding{Unidentified, r.line, x.subject, id.Cause,
			"fill in the identifier, and check that the columns are in the header's order"})
	}
	return id, nil
}

func (x *index) identifiersIn(r row) (found []suspect) {
	for _, cell := range r.cells {
		if id := x.item.parseID(cell); id.State != normalize.Unidentified {
			found = append(found, suspect{id, r.line})
		}
	}
	return found
}

func (x *index) checkValid(id normalize.ID, r row) {
	short := len(id.Key) < longIDLength
	switch {
	case short:
		x.sawShort = true
		x.report.add(Finding{Repaired, r.line, x.subject, "the identifier is in the old short form", "none needed"})
	case id.Key != r.subject:
		x.report.add(Finding{Repaired, r.line, x.subject,
			"the identifier differs in case, width, spacing or quoting", "none needed"})
	}
	if id.Rounded() {
		x.zeroEnded.add(suspect{id, r.line})
		x.zeroEndedFindings.add(Finding{Quarantined, r.line, x.subject,
			"the identifier ends in 000 and the column may have been rounded", remedyReexport})
	} else if !x.sawExact {
		x.sawExact = !short && strings.Trim(r.subject, "0123456789") == ""
	}
	for i, f := range x.item.Fields {
		if _, bad := x.item.convert(f, r.values[i]); bad != nil {
			x.report.add(Finding{BadCell, r.line, x.columns[i], bad.Cause, bad.Remedy})
		}
	}
}

// finish makes the decisions that depend on all rows.
func (x *index) finish(ctx context.Context) (err error) {
	d := duplicates{index: x}
	x.rows, err = x.builder.Build(ctx, func(group, stored []byte) bool { return d.visit(group, stored) && x.keepRows })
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
	switch {
	case cmp.Or(x.quarantine.overflow, x.doubtful.overflow) > 0:
		r.Incomplete = fmt.Sprintf("more than %d different identifiers are damaged or misplaced: "+
			"correct column %s, and export it as text", maxSuspects, x.subject)
	case r.Rows == 0 && !x.item.allowEmpty:
		r.Incomplete = "there are no rows: check the export, or set allow_empty if the register can be empty"
	case float64(r.Unidentified)*100 > x.item.maxUnidentified*float64(r.Rows):
		r.Incomplete = fmt.Sprintf("%d of %d rows have no usable identifier, more than %g%%: "+
			"check column %s, or raise max_unidentified_percent", r.Unidentified, r.Rows, x.item.maxUnidentified, x.subject)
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

// lookup returns the one row of the subject with these keys.
func (x *index) lookup(keys []string) (indexed, error) {
	found, err := x.lookupAll(keys)
	switch {
	case err != nil:
		return indexed{}, err
	case len(found) == 0:
		return indexed{}, x.absent(keys)
	case len(found) > 1:
		return indexed{}, fmt.Errorf("line %d: %w", found[0].line, ErrAmbiguous)
	}
	return found[0], nil
}

// absent returns the result for a subject without a row: ErrNoRecord if that is certain enough.
func (x *index) absent(keys []string) error {
	if err := x.doubtful.check(keys); err != nil {
		return err
	}
	if x.report.Incomplete != "" {
		return fmt.Errorf("%w: %s", ErrIncomplete, x.report.Incomplete)
	}
	return ErrNoRecord
}
