package reading

import (
	"regexp"
	"slices"
	"strconv"
)

// These match the result of headword. They are in the order in which they are trusted.
var (
	householdNumber = regexp.MustCompile(`^(?:户|家庭|户籍|户口簿|低保证|保障证)(?:编?号|编码|id)$|^户主.*(?:身份|证件)|` +
		`^(?:household|family)(?:id|no|number|code)$`)
	headName     = regexp.MustCompile(`^户主(?:姓名)?$`)
	relationName = regexp.MustCompile(`^(?:与?(?:户主|申请人)的?|家庭|成员)?关系$`)
	serialName   = regexp.MustCompile(`^(?:户?序号?|编号|户次)$`)

	headRelation = regexp.MustCompile(`^(?:户主|本人|申请人)`)
)

// Households follows the rows of a table, and says which of them belong together.
type Households struct {
	at      int
	by      *regexp.Regexp // that has matched the column's title; nil if there is none
	last    string         // its last filled cell
	repeats bool           // members have that cell too, so a blank one does not continue a household
	current string
	count   int
}

// NewHouseholds takes the titles of the table's columns.
func NewHouseholds(titles []string) *Households {
	for _, by := range []*regexp.Regexp{householdNumber, headName, relationName, serialName} {
		if at := slices.IndexFunc(titles, func(title string) bool { return by.MatchString(headword(title)) }); at >= 0 {
			return &Households{at: at, by: by}
		}
	}
	return &Households{}
}

// Scattered reports whether the rows of a household need not follow each other.
func (h *Households) Scattered() bool { return h.by == householdNumber }

// Next returns the key of the next row's household, or "" if it has none. The cells are trimmed.
func (h *Households) Next(cells []string) string {
	if h.by == nil {
		return ""
	}
	switch cell := cells[h.at]; {
	case h.by == relationName:
		if headRelation.MatchString(cell) {
			h.begin()
		}
	case cell == "" && h.repeats:
		h.current = ""
		h.last = ""
	case cell == "":
	case cell == h.last:
		h.repeats = true
	case h.by == householdNumber:
		h.current = cell
		h.last = cell
	default:
		h.begin()
		h.last = cell
	}
	return h.current
}

func (h *Households) begin() {
	h.count++
	h.current = strconv.Itoa(h.count)
}

// Spreads reports whether a cell raises a question about the other rows of its household. That of a row which counts
// does so only if it may end a relative's, as 配偶去世 does.
func (r *Rule) Spreads(v Verdict) bool {
	if v.Force == InForce && !(r.isRemarks() && hasHanOf(v.Term, endCharacters) && kinWord.MatchString(v.Term)) {
		return false
	}
	return r.HouseholdForce(v.Term) != InForce
}

// Reaches reports whether a term that spreads concerns another row, whose own cell in this column is blank or not. A
// row with a status or a date of its own speaks for itself, unless the term is about the whole household.
func (r *Rule) Reaches(term string, blank bool) bool {
	return blank && term != "" || r.isRemarks() || wholeHousehold.MatchString(term) || r.HouseholdForce(term) == Ended
}

// isRemarks is also true of a column under an unknown title whose blanks the owner has let count.
func (r *Rule) isRemarks() bool {
	return !r.never && (r.Kind == Remark || r.Kind == Describes && r.forces[""] == InForce)
}

// HouseholdForce returns the owner's answer about the other rows of a household in which one row has this term.
func (r *Rule) HouseholdForce(term string) Force {
	names := func(listed string) bool { return listed == term || IsDigest(listed) && listed == Digest(term) }
	switch {
	case slices.ContainsFunc(r.HouseholdEnds, names):
		return Ended
	case slices.ContainsFunc(r.HouseholdCounts, names), slices.Contains(r.HouseholdCounts, Any):
		return InForce
	}
	return UnknownForce
}
