package source

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"xinqiao/exchange/reading"
	"xinqiao/exchange/source/internal/profile"
)

// A hindsight is what only the whole of a load shows about each of its rows. A load is read with that of the one
// before, and read again if its own differs. It is immutable, and nil is an empty one.
type hindsight struct {
	kinds       map[string]reading.Kind // of the columns whose values say more than their titles
	families    map[string][]familySign
	notes       []string // that may end the rows of the people whom they name
	unseenMarks bool
}

// errReadAgain reports that the rows were judged without the hindsight that the item now has.
var errReadAgain = errors.New("the rows must be read again")

// withHindsight repeats a pass over all rows while it returns errReadAgain.
func withHindsight[T any](pass func() (T, error)) (result T, err error) {
	const maxPasses = 4 // the kinds settle after the first, and the households after the second
	for range maxPasses {
		if result, err = pass(); !errors.Is(err, errReadAgain) {
			return result, err
		}
	}
	return result, heldf("the rows keep changing")
}

func (h *hindsight) apply(column string, rule reading.Rule) reading.Rule {
	if h == nil {
		return rule
	}
	if kind, changed := h.kinds[column]; changed {
		return rule.Proven(kind)
	}
	return rule
}

// ofColumns returns the part that also applies to another load.
func (h *hindsight) ofColumns() *hindsight {
	if h == nil {
		return nil
	}
	return &hindsight{kinds: h.kinds}
}

func (h *hindsight) names(name string) bool {
	return len(h.notes) > 0 && utf8.RuneCountInString(name) > 1 &&
		slices.ContainsFunc(h.notes, func(note string) bool { return strings.Contains(note, name) })
}

func (h *hindsight) equal(other *hindsight) bool {
	if other == nil {
		other = &hindsight{}
	}
	return maps.Equal(h.kinds, other.kinds) && maps.EqualFunc(h.families, other.families, slices.Equal) &&
		slices.Equal(h.notes, other.notes) && h.unseenMarks == other.unseenMarks
}

// lookBack returns errReadAgain if all rows together change the judgement of some.
func (s *survey) lookBack(layout profile.Layout) error {
	h := &hindsight{kinds: map[string]reading.Kind{}}
	for _, c := range s.columns {
		if kind, changed := c.KindByValues(); changed {
			h.kinds[c.name] = kind
		} else if c.name == markColumn && c.Blank == 0 && len(c.Terms()) == 1 && s.outside.marked {
			h.kinds[c.name] = reading.Harmless // what all rows have marks none
		}
	}
	for _, note := range layout.Notes {
		_, byFormat := reading.ExplainsMarks(note)
		h.unseenMarks = h.unseenMarks || byFormat && !s.outside.marked && reading.MentionsEnd(note)
		if reading.MayEndNamedRows(note) && s.outside.names != nil {
			h.notes = append(h.notes, note)
		}
	}
	s.families.leave()
	h.families = s.families.signs
	for key, signs := range h.families {
		h.families[key] = slices.DeleteFunc(signs, func(sign familySign) bool {
			c := s.columns[sign.column]
			return !c.Reaches(sign.verdict.Term, c.Blank > 0)
		})
	}
	maps.DeleteFunc(h.families, func(_ string, signs []familySign) bool { return len(signs) == 0 })
	if h.equal(s.known) {
		return nil
	}
	s.item.hindsight.Store(h)
	return errReadAgain
}
