package reading

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strings"

	"xinqiao/exchange/internal/core/normalize"
)

// These stand in Answers for several values. So does *WORD*, for those that contain a word.
const (
	Any    = "*"        // every value; of those that end a row, every filled cell
	Passed = "(passed)" // the dates that have passed at the time of the data
)

const (
	digestPrefix = "(text "
	// longestCell is the most bytes of a cell that is read for its words. The patterns are too slow for a longer one.
	longestCell = 240
)

// Digest returns a term that stands in Answers for a value which must not be shown.
func Digest(value string) string {
	if IsDigest(value) {
		return value
	}
	h := fnv.New64a()
	h.Write([]byte(strings.ToLower(value)))
	return fmt.Sprintf("%s%016x)", digestPrefix, h.Sum64())
}

// IsDigest reports whether a term is a result of Digest.
func IsDigest(term string) bool { return strings.HasPrefix(term, digestPrefix) }

// WordOf returns the word of a term such as *作废*, or "".
func WordOf(term string) string {
	if word := strings.Trim(term, Any); term == Any+word+Any {
		return word
	}
	return ""
}

// Answers are what a table's owner has said about the values of one column.
type Answers struct {
	// Counts and Ends say with which values a row counts. If Counts names a value, all that are not named are open.
	Counts, Ends []string
	// Ordinary values count too, and leave the others as they are. Open ones await an answer.
	Ordinary, Open []string
	// HouseholdCounts and HouseholdEnds say the same about the other rows of the household of a row with such a value.
	HouseholdCounts, HouseholdEnds []string
}

// Never reports whether the owner has said that the column never ends a row.
func (a Answers) Never() bool { return slices.Contains(a.Counts, Any) && len(a.Ends) == 0 }

// Closed reports whether the answers list all values that count.
func (a Answers) Closed() bool {
	named := func(term string) bool { return term != Passed && WordOf(term) == "" }
	return !slices.Contains(a.Counts, Any) && slices.ContainsFunc(a.Counts, named)
}

// A Rule says what the cells of one column mean for their rows. It is safe for concurrent use.
type Rule struct {
	Answers
	// Kind is the one that the title suggests. Tally.KindByValues may know better.
	Kind Kind

	title    string
	byTitle  Kind
	class    titleClass
	lien     bool
	names    bool
	yes      Force // see forceOfYes
	deadline Deadline
	forces   map[string]Force // of the terms, in lower case
	patterns []string
	digests  bool
	never    bool
	closed   bool
}

// NewRule returns the rule of a column with this title, whose dates are written in this format.
func NewRule(title string, a Answers, format normalize.Format) Rule {
	r := Rule{Answers: a, title: title, deadline: NewDeadline(title, format), forces: map[string]Force{},
		lien: lienTitle.MatchString(headword(title)), yes: forceOfYes(title), never: a.Never(), closed: a.Closed()}
	r.Kind, r.class = classify(title)
	r.names = HasNames(title)
	r.learn(a.Open, UnknownForce)
	r.learn(a.Ends, Ended)
	r.learn(slices.Concat(a.Counts, a.Ordinary), InForce)
	if _, dated := r.forces[Passed]; dated {
		r.Kind = EndDate
	}
	if r.Kind == EndDate || r.never || r.closed {
		r.class = settledTitle
	}
	r.byTitle = r.Kind
	return r
}

// Title returns the column's title.
func (r *Rule) Title() string { return r.title }

// As returns the rule for a column whose kind is known by other means than its title and its values.
func (r Rule) As(kind Kind) Rule {
	r.Kind = kind
	r.byTitle = kind
	r.class = settledTitle
	return r
}

// Proven returns the rule with the kind that the column's values have shown in an earlier pass.
func (r Rule) Proven(kind Kind) Rule {
	r.Kind = kind
	return r
}

// ForceOfPassed returns what a date that has passed means for its row.
func (r *Rule) ForceOfPassed() Force {
	if r.never || r.Kind != EndDate {
		return InForce
	}
	return r.forces[Passed]
}

// isPlainlyHarmless reports whether only a cell that mayShowEnd can keep its row from counting.
func (r *Rule) isPlainlyHarmless() bool { return r.Kind == Harmless && len(r.forces) == 0 }

// surelyCounts reports whether a cell is harmless without any pattern. If it is false, Judge decides.
func (r *Rule) surelyCounts(cell string) bool {
	if r.Kind == Describes && len(r.forces) == 0 && r.yes == UnknownForce {
		return isFigures(cell) || !mayShowEnd(cell, r.names) && !maySoundLikeStatus(cell)
	}
	return r.isPlainlyHarmless() && !mayShowEnd(cell, r.names)
}

func (r *Rule) learn(terms []string, force Force) {
	for _, term := range terms {
		r.forces[strings.ToLower(normalize.Text(term))] = force
		r.digests = r.digests || IsDigest(term)
		if WordOf(term) != "" {
			r.patterns = append(r.patterns, term)
		}
	}
}

// A Verdict is what a cell means for its row.
type Verdict struct {
	Force Force
	// Term is what the owner answers, or would have to answer, about the cell: its value, or a term for several.
	Term string
}

// Evaluate takes a trimmed cell, and the day of the data as 2006-01-02.
func (r *Rule) Evaluate(cell, day string) Verdict {
	v := r.evaluate(cell, day)
	if len(v.Term) > longestCell && v.Force != InForce {
		v.Term = Digest(v.Term)
	}
	return v
}

func (r *Rule) evaluate(cell, day string) Verdict {
	if v, answered := r.answerFor(cell); answered {
		return v
	}
	forAny, saysAny := r.forces[Any]
	switch {
	case r.never:
		return Verdict{InForce, cell}
	case saysAny && forAny != InForce && !isEmpty(cell) && ForceOf(r.title, cell) != InForce:
		return Verdict{forAny, Any}
	case r.Kind == EndDate:
		return r.evaluateDate(cell, day)
	case (r.Kind == Remark || saysAny && slices.Contains(r.Counts, "")) && isEmpty(cell):
		return Verdict{InForce, ""}
	case r.closed:
		return Verdict{UnknownForce, cell}
	case saysAny && forAny == InForce:
		return r.evaluateUnanswered(Describes, cell)
	}
	return r.evaluateUnanswered(r.Kind, cell)
}

// answerFor returns the answer that names a cell, whole or by a word in it.
func (r *Rule) answerFor(cell string) (v Verdict, answered bool) {
	if len(r.forces) == 0 {
		return v, false
	}
	if force, named := r.forces[strings.ToLower(cell)]; named && cell != Any {
		return Verdict{force, cell}, true
	}
	if r.digests {
		if force, named := r.forces[Digest(cell)]; named {
			return Verdict{force, cell}, true
		}
	}
	for _, pattern := range r.patterns {
		word := WordOf(pattern)
		if !strings.Contains(cell, word) {
			continue
		}
		force := r.forces[strings.ToLower(pattern)]
		rest := strings.ReplaceAll(cell, word, "")
		unsure := force == Ended && noteBehind(cell) != word && elsewhere.MatchString(rest)
		if unsure || answered && force != v.Force { // no word settles it, so the owner must name all of it
			return Verdict{UnknownForce, cell}, true
		}
		v = Verdict{force, pattern}
		answered = true
	}
	return v, answered
}

func (r *Rule) evaluateDate(cell, day string) Verdict {
	switch force := r.deadline.Force(cell, day); {
	case force == InForce:
		return Verdict{InForce, ""}
	case force == Ended:
		return Verdict{r.forces[Passed], Passed}
	case r.forces[Passed] == InForce:
		return r.evaluateUnanswered(Describes, cell)
	}
	return Verdict{UnknownForce, cell}
}

func (r *Rule) evaluateUnanswered(kind Kind, cell string) Verdict {
	var open bool
	switch {
	case kind == Status && maritalWord.MatchString(cell):
	case kind.MayEndRows():
		open = ForceOf(r.title, cell) != InForce && (r.yes != Ended || !isEmpty(cell))
	case r.lien:
	case isOpenNote(noteBehind(cell), r.names):
		return Verdict{UnknownForce, Any + noteBehind(cell) + Any}
	case r.names && isSetOff(cell):
		open = true
	case kind == Describes:
		open = soundsLikeStatus(cell) || r.yes != UnknownForce && ForceOf(r.title, cell) == Ended
	default:
		open = hasEndingWord(cell)
	}
	if open {
		return Verdict{UnknownForce, cell}
	}
	return Verdict{InForce, cell}
}

// Stands reports whether a term is known to have a force in a column with this title, so that a setting which says so
// needs no confirmation.
func Stands(title, term string, force Force) bool {
	r := NewRule(title, Answers{}, normalize.Format{})
	if r.class == unknownTitle {
		r.Kind = Status
	}
	switch {
	case force == InForce:
		return term == Any || term == Passed || !IsDigest(term) && WordOf(term) == "" &&
			(r.Kind == EndDate && isEmpty(term) || r.Kind != EndDate && r.Evaluate(term, "").Force == InForce)
	case r.Kind == Fact || WordOf(term) != "":
		return false
	case term == Any || term == Passed:
		return voidingTitle.MatchString(headword(title))
	}
	if isYesOrNo(term) {
		return ForceOf(title, term) == Ended && isVoidingFlag(title)
	}
	aboutRow := ownStatusTitle.MatchString(headword(title)) || IsOperation(title)
	return aboutRow && ForceOf(title, term) == Ended && voidingWord.MatchString(fold(term))
}
