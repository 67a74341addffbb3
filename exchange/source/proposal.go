package source

import (
	"maps"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/source/internal/profile"
)

// A Proposal is a value or a sheet that the contract does not cover, and where to list it.
type Proposal struct {
	Column   string  `json:"column,omitempty"`
	Value    string  `json:"value"`
	Rows     int     `json:"rows,omitempty"`
	Proposed Setting `json:"proposed,omitempty"` // empty if the data gives no hint
	// Yes and No are the settings for the answers to Question. They are empty if the owner need not be asked.
	Yes Setting `json:"yes,omitempty"`
	No  Setting `json:"no,omitempty"`
}

// Questions returns the proposals that only the owner can settle. p may be nil.
func (p *Profile) Questions() []Proposal {
	if p == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p.Proposals), func(q Proposal) bool { return q.Yes == "" })
}

// Question words one of Questions.
func (p *Profile) Question(q Proposal) *exchange.Message {
	column := p.Label(q.Column)
	switch {
	case q.Yes == SetSheets:
		return exchange.Messagef("Sheet %s has the same columns. Is it part of this register?", q.Value)
	case q.Yes == SetNoValue:
		return exchange.Messagef(`Does %s in column %s stand for "no value"? (rows: %d)`, q.Value, column, q.Rows)
	case q.Value == "":
		return exchange.Messagef("Does a row count if column %s is blank? (rows: %d)", column, q.Rows)
	case q.Value == passed:
		return exchange.Messagef("Does a row still count after the date in column %s? (rows: %d)", column, q.Rows)
	case q.Value == profile.Any:
		return exchange.Messagef("Does a row count if column %s is filled in? (rows: %d)", column, q.Rows)
	case strings.HasPrefix(q.Value, profile.Any):
		return exchange.Messagef("Does a row count if the text in column %s contains %s? (rows: %d)",
			column, strings.Trim(q.Value, profile.Any), q.Rows)
	}
	return exchange.Messagef("Does a row count if column %s says %s? (rows: %d)", column, q.Value, q.Rows)
}

// OpenQuestions words all that the owner has yet to settle: Questions, then Doubts. p may be nil.
func (p *Profile) OpenQuestions() (texts []*exchange.Message) {
	if p == nil {
		return nil
	}
	for _, q := range p.Questions() {
		texts = append(texts, p.Question(q))
	}
	return append(texts, p.Doubts...)
}

// propose returns the proposals about stand-ins and sheets. Those about rows in force are a statusColumn's.
func (s *survey) propose(p *profile.Profile) (all []Proposal) {
	for _, c := range p.Columns {
		f, _ := s.item.fieldIn(c.Name)
		for _, value := range slices.Sorted(maps.Keys(c.StandIns)) {
			same := func(declared string) bool { return s.item.comparable(f, declared) == s.item.comparable(f, value) }
			if !slices.ContainsFunc(c.Declared, same) {
				all = append(all, Proposal{c.Name, value, c.StandIns[value], SetNoValue, SetNoValue, SetRealValues})
			}
		}
	}
	for _, sheet := range p.OtherSheets {
		all = append(all, Proposal{Value: sheet, Yes: SetSheets, No: SetIgnoredSheets})
	}
	return all
}
