package quality

import (
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
)

// Report describes the data that is loaded for one item. It contains no identifier and no rare value.
type Report struct {
	Source string        `json:"source"`
	Item   exchange.Item `json:"item"`
	// Error says why the item cannot be read.
	Error string `json:"error,omitempty"`
	// Incomplete says why the item gives no "no record".
	Incomplete string `json:"incomplete,omitempty"`
	// Held is true if that is because the data is empty, has shrunk or is being reloaded. Requests can be retried.
	Held bool `json:"held,omitempty"`
	// Expires is when the data will be too old to be served. It is set once half of that time has passed.
	Expires time.Time `json:"expires,omitzero"`
	// TooOld is true if the data is held because it is past that time.
	TooOld bool `json:"-"`
	// Warning says what the counts below do not cover.
	Warning string `json:"warning,omitempty"`
	// IncompleteKey and WarningKey are those texts in translatable form. A fixed text needs none.
	IncompleteKey *exchange.Message `json:"incompleteKey,omitempty"`
	WarningKey    *exchange.Message `json:"warningKey,omitempty"`

	// Scanned is true if all rows were read: of an export, or of a database with a scan query.
	Scanned bool      `json:"scanned"`
	AsOf    time.Time `json:"asOf,omitzero"` // the time of the data
	Rows    int       `json:"rows"`
	Skipped int       `json:"skipped"` // titles, repeated headers and totals

	Repaired     int `json:"repaired"`
	Quarantined  int `json:"quarantined"`
	Unidentified int `json:"unidentified"`
	Duplicates   int `json:"duplicates"`
	BadCells     int `json:"badCells"`
	TooManyRows  int `json:"tooManyRows,omitempty"` // subjects of a list
	Doubtful     int `json:"doubtful,omitempty"`    // subjects
	// NotInForce counts those of Rows that the contract leaves out.
	NotInForce int `json:"notInForce,omitempty"`
	// Profile is set if the rows were read.
	Profile *Profile `json:"profile,omitempty"`
	// Uncompared is true if a check without keys could not open the item's reference profile.
	Uncompared bool `json:"uncompared,omitempty"`
	// Uncovered describes the periods and the kinds of subject for which the data has no rows at all.
	Uncovered []*exchange.Message `json:"uncovered,omitempty"`
	// Checks say whether a database or service shows the node all of its current data.
	Checks []Check `json:"checks,omitempty"`
	// Findings holds the first 10,000 of each kind, ordered by line.
	Findings []Finding `json:"findings,omitempty"`
}

// FindingKind classifies a Finding.
type FindingKind string

// The kinds of finding.
const (
	Repaired     FindingKind = "repaired"      // the identifier is read despite its spelling
	Quarantined  FindingKind = "quarantined"   // requests about anyone the row could be are denied
	Unidentified FindingKind = "unidentified"  // the row could be anybody's
	Duplicate    FindingKind = "duplicate"     // requests about the subject are denied
	BadCell      FindingKind = "bad_cell"      // requests for this field of the subject are denied
	TooManyRows  FindingKind = "too_many_rows" // requests about the subject are denied
	Doubtful     FindingKind = "doubtful"      // the subject gets neither "no record" nor a list
)

// Finding is one irregular row or cell.
type Finding struct {
	Kind   FindingKind `json:"kind"`
	Line   int         `json:"line"` // of a database scan: the row's position, from 1
	Column string      `json:"column,omitempty"`
	Cause  string      `json:"cause"`
	Remedy string      `json:"remedy"`
	// CauseKey is Cause in translatable form. A fixed text needs none.
	CauseKey *exchange.Message `json:"causeKey,omitempty"`
}

// NewFinding returns a finding whose cause is a fixed text.
func NewFinding(kind FindingKind, line int, column, cause, remedy string) Finding {
	return Finding{kind, line, column, cause, remedy, nil}
}

// KeyedFinding returns a finding whose cause has arguments.
func KeyedFinding(kind FindingKind, line int, column string, cause *exchange.Message, remedy string) Finding {
	return Finding{kind, line, column, cause.Error(), remedy, cause}
}

// SetIncomplete says why the item gives no "no record".
func (r *Report) SetIncomplete(format string, args ...any) {
	r.Incomplete, r.IncompleteKey = fmt.Sprintf(format, args...), exchange.Messagef(format, args...)
}

// MaxFindings is how many findings of one kind a report lists.
const MaxFindings = 10_000

// Add counts a finding, and lists it unless there are too many of its kind.
func (r *Report) Add(f Finding) {
	count := r.counter(f.Kind)
	if *count++; *count <= MaxFindings {
		r.Findings = append(r.Findings, f)
	}
}

// ByLine orders findings by their lines.
func ByLine(a, b Finding) int { return a.Line - b.Line }

// Earliest collects findings of one kind in any order, and keeps at least the MaxFindings with the lowest lines.
type Earliest struct {
	findings []Finding
	dropped  int
}

// Add takes a finding.
func (e *Earliest) Add(f Finding) {
	if e.findings = append(e.findings, f); len(e.findings) == 2*MaxFindings {
		slices.SortFunc(e.findings, ByLine)
		e.findings, e.dropped = e.findings[:MaxFindings], e.dropped+MaxFindings
	}
}

// AddAll adds the collected findings in the order of their lines.
func (r *Report) AddAll(e Earliest) {
	slices.SortFunc(e.findings, ByLine)
	for _, f := range e.findings {
		r.Add(f)
	}
	if e.dropped > 0 {
		*r.counter(e.findings[0].Kind) += e.dropped
	}
}

// Count returns the number of findings of a kind, including those that Findings omits.
func (r Report) Count(kind FindingKind) int { return *r.counter(kind) }

func (r *Report) counter(kind FindingKind) *int {
	switch kind {
	case Repaired:
		return &r.Repaired
	case Quarantined:
		return &r.Quarantined
	case Unidentified:
		return &r.Unidentified
	case Duplicate:
		return &r.Duplicates
	case BadCell:
		return &r.BadCells
	case TooManyRows:
		return &r.TooManyRows
	case Doubtful:
		return &r.Doubtful
	}
	return new(int)
}

// Reliable reports whether no request is known to fail because of the source.
func (r Report) Reliable() bool {
	return r.Error == "" && r.Incomplete == "" && len(r.OpenChecks()) == 0 &&
		r.Quarantined+r.Duplicates+r.BadCells+r.TooManyRows+r.Doubtful == 0
}

// Summary returns the counts in one line.
func (r Report) Summary() string {
	if !r.Scanned {
		return "rows not read"
	}
	return fmt.Sprintf("rows %d, repaired %d, quarantined %d, unidentified %d, duplicates %d, bad cells %d, as of %s",
		r.Rows, r.Repaired, r.Quarantined, r.Unidentified, r.Duplicates, r.BadCells,
		r.AsOf.In(exchange.Zone()).Format(time.RFC3339))
}

// Irregular returns the number of findings of all kinds.
func (r Report) Irregular() int {
	return r.Repaired + r.Quarantined + r.Unidentified + r.Duplicates + r.BadCells + r.TooManyRows + r.Doubtful
}

// Expiry warns that the data will soon be too old. It returns nil if it will not.
func (r Report) Expiry() *exchange.Message {
	if r.Expires.IsZero() {
		return nil
	}
	return exchange.Messagef("the data is of %s, and is served only until %s", CalendarDay(r.AsOf),
		CalendarDay(r.Expires))
}

// CalendarDay returns the date of a time, as reports show it.
func CalendarDay(t time.Time) string { return t.In(exchange.Zone()).Format(time.DateOnly) }
