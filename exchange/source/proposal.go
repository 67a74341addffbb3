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
	case q.Value == profile.Any:
		return exchange.Messagef("Does a row count if column %s is filled in? (rows: %d)", column, q.Rows)
	case strings.HasPrefix(q.Value, profile.Any):
		return exchange.Messagef("Does a row count if the text in column %s contains %s? (rows: %d)",
			column, strings.Trim(q.Value, profile.Any), q.Rows)
	}
	return exchange.Messagef("Does a row count if column %s says %s? (rows: %d)", column, q.Value, q.Rows)
}

func (s *survey) propose(p *profile.Profile) (all []Proposal) {
	for _, w := range s.watched {
		all = append(all, w.propose(&p.Columns[w.at])...)
	}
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

func (w *watchedColumn) propose(c *profile.Column) (all []Proposal) {
	listed := len(w.terms.InForce) > 0
	counts := SetInForce
	if !listed && w.kind < profile.RowStatus {
		counts = SetRealValues // in_force would have to list all other values of a free text
	}
	for _, value := range slices.Sorted(maps.Keys(c.Cancelled)) {
		all = append(all, Proposal{c.Name, value, c.Cancelled[value], SetNotInForce, counts, SetNotInForce})
	}
	if counts != SetInForce {
		return all
	}
	values := c.StatusValues()
	if w.kind == profile.DeletedOn {
		values = map[string]int{"": c.Shape.Blank} // which covers its stand-ins
	}
	if w.kind == profile.Operation && !listed && values["I"] > 0 {
		all = append(all, Proposal{Column: c.Name, Value: "U", Proposed: SetInForce}) // updates come sooner or later
		delete(values, "U")
	}
	for _, value := range slices.Sorted(maps.Keys(values)) {
		p := Proposal{Column: c.Name, Value: value, Rows: values[value]}
		ordinary := len(w.terms.NotInForce) > 0 || w.kind.Ordinary(value, float64(p.Rows)/float64(c.Shape.Rows))
		switch status := w.statusOf(value); {
		case status >= notInForce, status == inForce && listed, w.kind.Cancels(value) != "":
			continue
		case status == inForce && ordinary:
			p.Proposed = SetInForce
		default:
			p.Yes = SetInForce
			p.No = SetNotInForce
		}
		all = append(all, p)
	}
	return all
}
