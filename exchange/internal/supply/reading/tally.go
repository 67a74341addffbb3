package reading

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	// FewValues is the most different values of a column that the owner is asked about without a sign of ending rows.
	FewValues = 12
	maxTerms  = 256 // that a Tally remembers
)

var (
	number      = regexp.MustCompile(`^-?[\d,]+(?:\.\d+)?$`)
	plainValue  = regexp.MustCompile(`^[1-9]\d|^\d+\.\d|^第?[\d一二三四五六七八九十A-Ea-e]+[级档类组等层室年期批]|^\d+[元人户亩]|[片区班]$`)
	tick        = regexp.MustCompile(`^[√✓✔×是否]$`)
	affirmative = regexp.MustCompile(`(?i)^(?:[√✓✔○1y是有]|yes)$`)
)

// A Tally judges the cells of one column of a table, and counts what they say.
type Tally struct {
	Rule
	Rows, Blank int
	// Unlisted counts the open cells whose terms did not fit among the Terms.
	Unlisted int

	day          string
	cells        map[string]*Term // by cell, because the patterns are too slow for every row
	terms        map[string]*Term
	verdicts     map[string]Verdict // of further cells
	lastCell     string
	lastTerm     *Term // of that cell
	many         bool  // there are more different cells than that
	placeholders int   // cells in place of a blank
	dates        dateCount
}

// A Term is a Verdict with the rows that it covers.
type Term struct {
	Verdict
	Rows int
	Line int // of the first
}

// NewTally takes the day of the data as 2006-01-02.
func NewTally(r Rule, day string) *Tally {
	return &Tally{Rule: r, day: day, cells: map[string]*Term{}, terms: map[string]*Term{},
		verdicts: map[string]Verdict{}, dates: dateCount{matched: map[string]Force{}}}
}

// Add judges and counts a trimmed cell.
func (t *Tally) Add(cell string, line int) Verdict {
	t.Rows++
	switch cell {
	case "":
		t.Blank++
	case "-", "--", "/", "—", "无":
		t.placeholders++
	}
	if t.class >= datesTitle || t.Kind == Fact {
		t.addDate(cell)
	}
	if t.many && t.surelyCounts(cell) { // nobody is asked about them, so they need no counts
		return Verdict{InForce, cell}
	}
	term := t.termFor(cell)
	if term != nil {
		term.Rows++
		return term.Verdict
	}
	v := t.evaluateOnce(cell)
	remembered := len(t.cells) < maxTerms && len(cell) <= longestCell
	t.many = t.many || !remembered
	if term = t.termOf(v, line, remembered); term == nil {
		return v
	}
	if remembered {
		t.cells[strings.Clone(cell)] = term
	}
	term.Rows++
	return term.Verdict
}

// evaluateOnce is Judge with a memory for cells that recur in a column of many values, as employers do.
func (t *Tally) evaluateOnce(cell string) Verdict {
	const maxVerdicts, maxBytes = 16_384, 96
	if v, known := t.verdicts[cell]; known {
		return v
	}
	if !t.many || len(t.verdicts) == maxVerdicts || len(cell) > maxBytes {
		return t.Evaluate(cell, t.day)
	}
	cell = strings.Clone(cell) // the verdict may have a part of it
	t.verdicts[cell] = t.Evaluate(cell, t.day)
	return t.verdicts[cell]
}

// termFor returns the term of a remembered cell, or nil. Most cells of a status or a remark repeat the one above.
func (t *Tally) termFor(cell string) *Term {
	if t.lastTerm == nil || cell != t.lastCell {
		t.lastCell = cell
		t.lastTerm = t.cells[cell]
	}
	return t.lastTerm
}

// termOf returns nil for a term that is not kept. Those that do not count have room of their own.
func (t *Tally) termOf(v Verdict, line int, remembered bool) *Term {
	if !remembered && v.Force == InForce && !t.Kind.MayEndRows() {
		return nil
	}
	if term := t.terms[v.Term]; term != nil {
		return term
	}
	if !remembered && (v.Force == InForce || len(t.terms) >= 2*maxTerms) {
		if v.Force == UnknownForce {
			t.Unlisted++
		}
		return nil
	}
	v.Term = strings.Clone(v.Term)
	t.terms[v.Term] = &Term{Verdict: v, Line: line}
	return t.terms[v.Term]
}

// Terms returns what the cells have said, the commonest first. Of many harmless values, only the first are counted.
func (t *Tally) Terms() (terms []Term) {
	for _, term := range t.terms {
		terms = append(terms, *term)
	}
	slices.SortFunc(terms, func(a, b Term) int { return cmp.Or(b.Rows-a.Rows, a.Line-b.Line) })
	return terms
}

// HasFewValues reports whether a person can take in all values of the column, and some of them repeat.
func (t *Tally) HasFewValues() bool {
	return !t.many && len(t.cells) <= FewValues && 2*len(t.cells) <= t.Rows
}

// IsPlain reports whether all values are amounts, grades or places.
func (t *Tally) IsPlain() bool { return t.HasFewValues() && !isUnusual(t.values()) }

// values returns the different cells that are filled, as far as they are remembered.
func (t *Tally) values() []string {
	return slices.DeleteFunc(slices.Collect(maps.Keys(t.cells)), func(cell string) bool {
		return cell != "0" && isEmpty(cell)
	})
}

func (t *Tally) filled() int {
	return t.Rows - t.Blank - t.placeholders
}

// KindByValues returns the kind that the cells show, and whether it is another than the title's. If so, they must be
// judged with Rule.Proven.
func (t *Tally) KindByValues() (kind Kind, changed bool) {
	if t.hasCommonColour() {
		return Harmless, true
	}
	if t.class == settledTitle {
		return t.byTitle, false
	}
	kind = t.kindByValues()
	return kind, kind != t.byTitle
}

func (t *Tally) kindByValues() Kind {
	values := t.values()
	gaps := len(values) < len(t.cells)
	some := func(pattern *regexp.Regexp) bool { return slices.ContainsFunc(values, pattern.MatchString) }
	switch {
	case len(values) == 0:
	case t.HasDates() || t.class == datesTitle:
		if gaps || t.Blank > 0 || t.dates.ahead > 0 { // dates that have passed in every row end none
			return EndDate
		}
	case !t.many && len(values) <= FewValues &&
		slices.ContainsFunc(values, func(value string) bool { return anchorWord.MatchString(fold(value)) }):
		return Status
	case t.class == namesTitle && t.HasFewValues() && len(t.cells) > 1 && some(tick):
		return Describes
	case t.class < datesTitle || !isUnusual(values):
	case !gaps && isCategories(values):
	case t.HasFewValues() && len(t.cells) > 1 && (!gaps || some(affirmative)):
		return Status
	case t.HasFewValues() && gaps, 2*t.Blank > t.Rows:
		return Remark
	}
	return t.byTitle
}

// isCategories reports whether the values are several Chinese words of which none sounds like a status. A status with
// that many values would have one that does.
func isCategories(values []string) bool {
	const fewest = 4
	return len(values) >= fewest && !slices.ContainsFunc(values, func(value string) bool {
		return value[0] < utf8.RuneSelf || soundsLikeStatus(value) || forceOfWord(fold(value)) != UnknownForce
	})
}

// isUnusual reports whether some values are neither amounts, nor grades, nor the names of places or organisations.
func isUnusual(values []string) bool {
	const maxCodes = 4
	if !slices.ContainsFunc(values, func(value string) bool { return !number.MatchString(value) }) {
		return len(values) <= maxCodes && !slices.ContainsFunc(values, plainValue.MatchString)
	}
	return slices.ContainsFunc(values, func(value string) bool {
		return !plainValue.MatchString(value) && !place.MatchString(value) || soundsLikeStatus(value)
	})
}
