package quality

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/internal/profile"
)

// A Profile is what the owner is shown of a load. It has no value that fewer than five subjects share, except for
// the usual words and codes of a row's status.
type Profile struct {
	Columns []ColumnProfile `json:"columns"`
	Units   []string        `json:"units,omitempty"`  // stated in titles and notes
	Sheets  []string        `json:"sheets,omitempty"` // that have the same columns and are not declared
	// UnreadSheets have identifiers under another header, and are not declared.
	UnreadSheets []string `json:"unreadSheets,omitempty"`
	Pages        int      `json:"pages,omitempty"`
	// Declared is true if the item has a contract. Contract has its terms, and Proposals would complete them.
	Declared  bool       `json:"declared"`
	Contract  []Term     `json:"contract,omitempty"`
	Proposals []Proposal `json:"proposals,omitempty"`
	// Reading is the summary that the owner confirms.
	Reading *Reading `json:"reading,omitempty"`
	// Doubts are the open questions that a yes or a no does not settle.
	Doubts []*exchange.Message `json:"doubts,omitempty"`
}

// A ColumnProfile describes one column, mapped or not.
type ColumnProfile struct {
	Name         string         `json:"name"`
	Label        string         `json:"label"` // by which the owner knows it
	BlankPercent int            `json:"blankPercent"`
	Values       map[string]int `json:"values,omitempty"`   // rows by code, or by month
	Dominant     string         `json:"dominant,omitempty"` // the value of most rows
	Typical      float64        `json:"typical,omitempty"`  // the numbers' geometric mean, to one digit
	Unit         string         `json:"unit,omitempty"`     // that the data states for a field
}

// Notes describes what the file says outside its rows.
func (p *Profile) Notes() (notes []*exchange.Message) {
	if len(p.Units) > 0 {
		notes = append(notes, exchange.Messagef("stated units: %s", strings.Join(p.Units, ", ")))
	}
	if p.Pages > 0 {
		notes = append(notes, exchange.Messagef("numbered pages: %d", p.Pages))
	}
	return notes
}

// Label returns the Label of the column with a name.
func (p *Profile) Label(name string) string {
	hasName := func(c ColumnProfile) bool { return profile.Fold(c.Name) == profile.Fold(name) }
	if i := slices.IndexFunc(p.Columns, hasName); i >= 0 {
		return p.Columns[i].Label
	}
	return name
}

// Notes describes the column in a few phrases.
func (c ColumnProfile) Notes() []*exchange.Message {
	const valuesShown = 12
	notes := []*exchange.Message{exchange.Messagef("%d%% blank", c.BlankPercent)}
	var values []string
	for _, value := range slices.Sorted(maps.Keys(c.Values)) {
		values = append(values, fmt.Sprintf("%s (%d)", value, c.Values[value]))
	}
	if len(values) > valuesShown {
		values = slices.Replace(values, valuesShown-1, len(values)-1, "…")
	}
	if len(values) > 0 {
		notes = append(notes, exchange.Messagef("rows by value: %s", strings.Join(values, ", ")))
	}
	if c.Dominant != "" && c.Values[c.Dominant] == 0 {
		notes = append(notes, exchange.Messagef("mostly %s", c.Dominant))
	}
	if c.Typical > 0 {
		typical := strconv.FormatFloat(c.Typical, 'f', -1, 64)
		notes = append(notes, exchange.Messagef("numbers around %s", strings.TrimSpace(typical+" "+c.Unit)))
	}
	return notes
}
