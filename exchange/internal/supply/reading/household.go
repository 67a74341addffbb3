package reading

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// These match the result of headword. They are in the order in which they are trusted.
var (
	householdNumber = regexp.MustCompile(`^(?:户|家庭|户籍|户口簿|低保|保障)(?:档案|证)?(?:编?号|编码|id)$|^户主.*(?:身份|证件)|` +
		`^(?:household|family)(?:id|no|number|code)$`)
	headName     = regexp.MustCompile(`^户主(?:姓名)?$`)
	relationName = regexp.MustCompile(`^(?:与?(?:户主|申请人)的?|家庭|成员)?关系$`)
	serialName   = regexp.MustCompile(`^(?:户?序号?|编号|户次)$`)

	sizeName     = regexp.MustCompile(`^(?:家庭|保障|户内?|享受)?(?:人口数?|人数)$`)
	addressName  = regexp.MustCompile(`[住地]址$`)
	headRelation = regexp.MustCompile(`^(?:户主|本人|申请人)`)
)

// Households follows the rows of a table, and says which of them belong together.
type Households struct {
	at      int
	by      *regexp.Regexp // that has matched the column's title; nil if there is none
	last    string         // its last filled cell
	repeats bool           // members have that cell too, so a blank one does not continue a household
	// Beside a serial number, or without one, these show that a row continues a household. -1 if there is none.
	size, address int
	sized         bool // some row has had a size
	byAddress     bool // some row has continued a household by its address alone
	lastAddress   string
	current       string
	count         int
}

// NewHouseholds takes the titles of the table's columns.
func NewHouseholds(titles []string) *Households {
	find := func(by *regexp.Regexp) int {
		return slices.IndexFunc(titles, func(title string) bool { return by.MatchString(headword(title)) })
	}
	h := &Households{size: find(sizeName), address: find(addressName)}
	for _, by := range []*regexp.Regexp{householdNumber, headName, relationName, serialName} {
		if at := find(by); at >= 0 && h.by == nil {
			h.at = at
			h.by = by
		}
	}
	return h
}

// Scattered reports whether the rows of a household need not follow each other.
func (h *Households) Scattered() bool { return h.by == householdNumber }

// Next returns the key of the next row's household, or "" if it has none. The cells are trimmed.
func (h *Households) Next(cells []string) string {
	var cell string
	if h.by != nil {
		cell = cells[h.at]
	}
	switch {
	case h.mayContinue() && h.continues(cells, cell):
	case h.by == nil:
		if h.size >= 0 || h.address >= 0 {
			h.begin()
		}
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

// continues reports whether a row leaves its household's size blank, or has the same house as the row above.
func (h *Households) continues(cells []string, serial string) bool {
	if h.size >= 0 {
		h.sized = h.sized || cells[h.size] != ""
		if h.sized && cells[h.size] == "" {
			return true
		}
	}
	if h.address < 0 {
		return false
	}
	sameHouse := cells[h.address] == h.lastAddress && len(h.lastAddress) <= longestCell &&
		endsInHouseNumber(h.lastAddress)
	h.lastAddress = cells[h.address]
	ownSerial := h.by == nil || serial != "" && serial != h.last
	h.byAddress = h.byAddress || sameHouse && ownSerial
	return sameHouse && ownSerial
}

func endsInHouseNumber(address string) bool {
	rest, numbered := strings.CutSuffix(address, "号")
	if !numbered {
		rest, numbered = strings.CutSuffix(address, "室")
	}
	return numbered && rest != "" && '0' <= rest[len(rest)-1] && rest[len(rest)-1] <= '9'
}

// Covers reports whether the households are certain enough for a term to concern their other rows. People at one
// address may be neighbours, so there it must speak of the household.
func (h *Households) Covers(term string) bool {
	return !h.byAddress || wholeHousehold.MatchString(term)
}

// AlwaysCovers reports whether Covers is true, whatever rows follow.
func (h *Households) AlwaysCovers(term string) bool {
	return !h.mayContinue() || wholeHousehold.MatchString(term)
}

// mayContinue reports whether no column names the households, so that their sizes and addresses must show them.
func (h *Households) mayContinue() bool { return h.by == nil || h.by == serialName }

func (h *Households) begin() {
	h.count++
	h.current = strconv.Itoa(h.count)
}

// Spreads reports whether a cell raises a question about the other rows of its household. That of a row which counts
// does so only if it may end a relative's, as 配偶去世 does.
func (r *Rule) Spreads(v Verdict) bool {
	if v.Force == InForce && !(r.isRemarks() && mayEndKin(v.Term)) {
		return false
	}
	return r.HouseholdForce(v.Term) != InForce
}

func mayEndKin(remark string) bool {
	return endCharacters.occursIn(remark) && kinWord.MatchString(remark)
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
