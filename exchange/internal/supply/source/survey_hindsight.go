package source

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source/internal/profile"
)

// A hindsight is what only the whole of a load shows about each of its rows. A load is read with that of the one
// before, and read again if its own differs. It is immutable.
type hindsight struct {
	kinds    map[string]reading.Kind // of the columns whose values say more than their titles
	families map[string][]familySign
	notes    reading.Notes
}

// ErrReadAgain reports that the rows were judged without the hindsight that the item now has.
var ErrReadAgain = errors.New("the rows must be read again")

// WithHindsight repeats a pass over all rows while it returns ErrReadAgain.
func WithHindsight[T any](pass func() (T, error)) (result T, err error) {
	const maxPasses = 6 // the kinds settle after the first, the households after the second, and again for a stated date
	for range maxPasses {
		if result, err = pass(); !errors.Is(err, ErrReadAgain) {
			return result, err
		}
	}
	return result, Heldf("the rows keep changing")
}

func (m *Mapping) lastHindsight() hindsight { return *cmp.Or(m.hindsight.Load(), &hindsight{}) }

// ForgetFamilies prepares for a load in which some household has probably changed. Its first pass then ends early,
// instead of being wasted in full.
func (m *Mapping) ForgetFamilies() {
	h := m.lastHindsight()
	h.families = nil
	m.hindsight.Store(&h)
}

func (h hindsight) apply(column string, rule reading.Rule) reading.Rule {
	if kind, changed := h.kinds[column]; changed {
		return rule.Proven(kind)
	}
	return rule
}

func (h hindsight) equal(other hindsight) bool {
	return maps.Equal(h.kinds, other.kinds) && maps.EqualFunc(h.families, other.families, slices.Equal) &&
		h.notes.Equal(other.notes)
}

// lookBack returns ErrReadAgain if all rows together change the judgement of some.
func (s *survey) lookBack(layout profile.Layout) error {
	h := hindsight{kinds: map[string]reading.Kind{}, notes: s.outside.ReadNotes(layout.Notes)}
	if layout.Leavers != "" {
		h.notes.Naming = append(h.notes.Naming, layout.Leavers)
	}
	for _, c := range s.columns {
		if kind, changed := c.KindByValues(); changed {
			h.kinds[c.name] = kind
		}
	}
	s.families.leave()
	h.families = s.families.signs
	for key, signs := range h.families {
		h.families[key] = slices.DeleteFunc(signs, func(sign familySign) bool {
			return !s.reachesSome(sign) || !s.families.Covers(sign.verdict.Term)
		})
	}
	maps.DeleteFunc(h.families, func(_ string, signs []familySign) bool { return len(signs) == 0 })
	if h.equal(s.known) {
		return nil
	}
	s.item.hindsight.Store(&h)
	return ErrReadAgain
}
