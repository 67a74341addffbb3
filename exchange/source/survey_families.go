package source

import (
	"slices"
	"strings"

	"xinqiao/exchange/reading"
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
	if !f.several && f.Households != nil && !f.Scattered() {
		delete(f.signs, f.current)
	}
	f.several = false
}

func (f *families) note(sign familySign) {
	const maxSigns = 64
	if f.signs == nil {
		f.signs = map[string][]familySign{}
	}
	if signs := f.signs[f.current]; len(signs) < maxSigns && !slices.Contains(signs, sign) {
		sign.subject = strings.Clone(sign.subject)
		sign.verdict.Term = strings.Clone(sign.verdict.Term)
		f.signs[strings.Clone(f.current)] = append(signs, sign)
	}
}

// judgeByFamily returns what the other rows of its household mean for the current row, which has its own status.
func (s *survey) judgeByFamily(own rowStatus) (judged judgement) {
	if own >= notInForce {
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
