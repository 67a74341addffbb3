package source

import (
	"slices"
	"strings"

	"xinqiao/exchange/internal/supply/reading"
)

// A familySign is a cell that raises a question about the other rows of its household.
type familySign struct {
	column  int
	verdict reading.Verdict
	subject string
}

// families collects the signs in the households of a load.
type families struct {
	*reading.Households
	signs map[string][]familySign // by household

	current string // the household of the current row, or ""
	subject string // of that row
	several bool   // the household's rows so far are about several subjects
}

// next takes the trimmed cells of a row.
func (f *families) next(cells []string, subject string) {
	key := f.Next(cells)
	if key != f.current {
		f.leave()
		f.current = key
	} else {
		f.several = f.several || subject != f.subject
	}
	f.subject = subject
}

// leave forgets the signs of a household of one.
func (f *families) leave() {
	if f.Households != nil && !f.mayHaveOthers() {
		delete(f.signs, f.current)
	}
	f.several = false
}

// mayHaveOthers reports whether the current household has had several subjects, or may have rows elsewhere.
func (f *families) mayHaveOthers() bool { return f.several || f.Scattered() }

// note reports whether it has added the sign.
func (f *families) note(sign familySign) bool {
	const maxSigns = 64
	if f.signs == nil {
		f.signs = map[string][]familySign{}
	}
	signs := f.signs[f.current]
	if len(signs) >= maxSigns || slices.Contains(signs, sign) {
		return false
	}
	sign.subject = strings.Clone(sign.subject)
	sign.verdict.Term = strings.Clone(sign.verdict.Term)
	f.signs[strings.Clone(f.current)] = append(signs, sign)
	return true
}

// noteSign takes a sign in the current row. One that lookBack will keep, whatever rows follow, may outdate the pass.
func (s *survey) noteSign(sign familySign) {
	f := &s.families
	if f.note(sign) && !s.outdated {
		kept := f.mayHaveOthers() && s.reachesSome(sign) && f.AlwaysCovers(sign.verdict.Term)
		s.outdated = kept && !slices.Contains(s.known.families[f.current], sign)
	}
}

// reachesSome reports whether a sign could concern one of the rows so far.
func (s *survey) reachesSome(sign familySign) bool {
	c := s.columns[sign.column]
	return c.Reaches(sign.verdict.Term, c.Blank > 0)
}

// evaluateByFamily returns what the other rows of its household mean for the current row, which has its own status.
func (s *survey) evaluateByFamily(own RowStatus) (judged judgement) {
	if own >= NotInForce {
		return judged
	}
	for _, sign := range s.known.families[s.families.current] {
		if sign.column >= len(s.columns) || sign.subject == s.families.subject {
			continue
		}
		c := s.columns[sign.column]
		term := sign.verdict.Term
		if !c.Reaches(term, s.cells[sign.column] == "") {
			continue
		}
		force := reading.UnknownForce
		if sign.verdict.Force != reading.UnknownForce { // otherwise that question comes first
			force = c.HouseholdForce(term)
			c.members[term]++
		}
		judged.worsen(judgement{statusFor(force, ""), openHousehold, c.name})
	}
	return judged
}
