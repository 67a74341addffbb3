package source

import (
	"maps"
	"math"
	"slices"

	"xinqiao/exchange/internal/supply/source/internal/profile"
	"xinqiao/exchange/internal/supply/source/quality"
)

func (s *survey) describe(p *profile.Profile) *quality.Profile {
	shown := &quality.Profile{Units: p.Units, Sheets: p.OtherSheets, UnreadSheets: p.UnreadSheets, Pages: p.Pages,
		Declared: s.item.Contract.Declared, Contract: s.item.Contract.Settled(s.item.titleOf).Terms()}
	s.read(p, shown)
	shown.Proposals = append(shown.Proposals, s.propose(p)...)
	for _, c := range p.Columns {
		out := quality.ColumnProfile{Name: c.Name, Label: c.Label(), Dominant: c.Dominant,
			BlankPercent: int(math.Ceil(100 * float64(c.Shape.Blank) / float64(p.Rows)))}
		if c.Coded() {
			out.Values = map[string]int{}
			for value, g := range c.Groups {
				if g.Common() {
					out.Values[value] = g.Rows
				}
			}
		} else {
			out.Typical = p.Typical(&c)
		}
		if c.Role == profile.Amount {
			out.Unit = p.UnitOf(&c)
		}
		shown.Columns = append(shown.Columns, out)
	}
	return shown
}

// propose returns the proposals about stand-ins and sheets. Those about rows in force are a columnReport's.
func (s *survey) propose(p *profile.Profile) (all []quality.Proposal) {
	for _, c := range p.Columns {
		f, _ := s.item.fieldIn(c.Name)
		for _, value := range slices.Sorted(maps.Keys(c.StandIns)) {
			same := func(declared string) bool { return s.item.Comparable(f, declared) == s.item.Comparable(f, value) }
			if !slices.ContainsFunc(c.Declared, same) {
				all = append(all, quality.Proposal{Column: c.Name, Value: value, Rows: c.StandIns[value],
					Proposed: quality.SetNoValue,
					Yes:      quality.SetNoValue, No: quality.SetRealValues})
			}
		}
	}
	for _, sheet := range p.OtherSheets {
		all = append(all, quality.Proposal{Value: sheet, Yes: quality.SetSheets, No: quality.SetIgnoredSheets})
	}
	return all
}
