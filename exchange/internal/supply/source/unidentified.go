package source

import (
	"fmt"
	"hash/fnv"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source/quality"
)

// unidentifiedRows are the rows that may count and have no usable number. Each could be about the subject of any
// request, unless the owner has declared that it is nobody's, or the request states a name that is not on it.
type unidentifiedRows struct {
	Rows  int
	Lines []int           // the first few
	Names map[uint64]bool // by nameHash; also those beside a mistyped number
	// Nobodys is true if there are no such rows, or the owner has declared that many to be nobody's.
	Nobodys bool
}

// noteUnidentified takes a well-formed row that may count.
func (x *Index) noteUnidentified(r Row) {
	var names []string
	lacksNumber := false
	for i, id := range x.Owners {
		if id.State == normalize.Damaged && !id.Rounded() && !strings.Contains(id.Key, "*") {
			x.unidentified.addNames(x.names.of(x, r, i)) // the quarantine allows for only one typing error
		}
		if identifies(id) {
			continue
		}
		name := x.names.of(x, r, i)
		names = append(names, name...)
		// A blank further subject is ordinary, as for a home without a co-owner.
		lacksNumber = lacksNumber || i == 0 || !isNothing(r.Subjects[i]) || name != nil && !isNothing(name[0])
	}
	if lacksNumber && !isBlankForm(r) {
		x.unidentified.add(r.Line, names)
	}
}

// isBlankForm reports whether a row has only its serial number, as the unused lines of a form do.
func isBlankForm(r Row) bool {
	for at, c := range r.Header {
		if normalize.Text(r.Cells[at]) != "" && !normalize.IsSerialTitle(c.Name) {
			return false
		}
	}
	return true
}

// add takes a row with the cells that may have its people's names.
func (u *unidentifiedRows) add(line int, cells []string) {
	const linesShown = 10
	u.Rows++
	if len(u.Lines) < linesShown {
		u.Lines = append(u.Lines, line)
	}
	u.addNames(cells)
}

func (u *unidentifiedRows) addNames(cells []string) {
	if u.Names == nil {
		u.Names = map[uint64]bool{}
	}
	for _, cell := range cells {
		// A cell may have several names, or a note behind one.
		parts := strings.FieldsFunc(cell, func(r rune) bool {
			return unicode.IsSpace(r) || strings.ContainsRune("、,，;；/（()）", r)
		})
		for _, name := range append(parts, cell) {
			if isNothing(name) || len(u.Names) > maxSuspects {
				continue
			}
			if strings.ContainsAny(name, "*＊?？\ufffd") {
				name = withSurnameOf(name)
			}
			u.Names[nameHash(name)] = true
		}
	}
}

// withSurnameOf stands for all names that a masked or damaged one could be.
func withSurnameOf(name string) string {
	first, _ := utf8.DecodeRuneInString(normalize.Text(name))
	return string(first) + "*"
}

// nameHash ignores spaces, middle dots, width and letter case.
func nameHash(name string) uint64 {
	h := fnv.New64a()
	for word := range strings.FieldsFuncSeq(normalize.Fold(normalize.Text(name)), func(r rune) bool {
		return strings.ContainsRune(" ·•・‧.", r)
	}) {
		h.Write([]byte(strings.ToLower(word)))
	}
	return h.Sum64()
}

// check returns a denial if one of the rows could be about somebody with this name, which may be empty.
func (u *unidentifiedRows) check(name string) error {
	switch {
	case u.Nobodys && (name == "" || len(u.Names) == 0):
	case name == "":
		return NameDenial(exchange.DenyIncomplete, "some rows have no usable number, and the request states no name")
	case u.Names[nameHash(name)], u.Names[nameHash(withSurnameOf(name))]:
		return NameDenial(exchange.DenyIncomplete, "a row without a usable number has the subject's name")
	}
	return nil
}

// takesName reports whether a request can state the subject's name.
func (m *Mapping) takesName() bool { return m.NameField != "" || m.IsMatch() }

// settle decides by what the owner has accepted. If that is not enough, it adds an open question to the report.
func (u *unidentifiedRows) settle(m *Mapping, r *quality.Report) {
	percent := 100 * float64(u.Rows) / float64(max(r.Rows, 1))
	u.Nobodys = percent <= m.maxNobodys
	if u.Nobodys || percent <= m.maxUnidentified && m.takesName() && len(u.Names) <= maxSuspects {
		return
	}
	r.SetIncomplete("%d of %d rows have no usable number, and could be anybody's: "+
		"fill in the numbers, or have the owner answer the open question", u.Rows, r.Rows)
	var lines []string
	for _, line := range u.Lines {
		lines = append(lines, strconv.Itoa(line))
	}
	if u.Rows > len(lines) {
		lines = append(lines, "…")
	}
	// The margin keeps the question from returning when a few other rows leave.
	const margin = 1.1
	share, _ := strconv.ParseFloat(fmt.Sprintf("%.2g", margin*percent), 64)
	r.Profile.Proposals = append(slices.Clip(r.Profile.Proposals), quality.Proposal{Rows: u.Rows,
		Value: strconv.FormatFloat(math.Min(share, 100), 'f', -1, 64), Lines: strings.Join(lines, ", "),
		ByName: m.takesName(), Yes: quality.SetMaxNobodys, No: quality.SetMaxUnidentified})
}
