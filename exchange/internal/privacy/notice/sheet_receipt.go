package notice

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange/cases"
	"xinqiao/exchange/lang"
)

// Recorded is what a receipt says about a consent that is on the ledger.
type Recorded struct {
	Index      uint64 // of its entry
	EarlierEnd int64  // Unix seconds; set if it was given on a sheet before the newest, and so has its own end
}

// Receipt returns what a person takes home. recorded has the consents by their IDs.
//
// After an extension, the new sheet and an earlier one can each have a line with the same number. The receipt has
// one line for both, which says what is in force.
func (w SheetWriter) Receipt(sheet cases.Sheet, recorded map[string]Recorded) string {
	rest := slices.Clone(sheet.Lines)
	slices.SortStableFunc(rest, func(a, b cases.Line) int { return force(b) - force(a) })
	var groups [][]cases.Line
	for _, l := range rest {
		i := slices.IndexFunc(groups, func(g []cases.Line) bool { return g[0].Number == l.Number })
		switch {
		case i < 0:
			groups = append(groups, []cases.Line{l})
		case groups[i][0].State == l.State:
			groups[i] = append(groups[i], l)
		}
	}
	slices.SortFunc(groups, func(a, b []cases.Line) int { return a[0].Number - b[0].Number })
	var lines []string
	for _, same := range groups {
		lines = append(lines, w.receiptLine(same, recorded))
	}
	return w.write(w.form.Receipt, "root", sheet.Root, "lines", strings.Join(lines, "\n"), "origin", sheet.Ledger)
}

// force ranks the states of a line. An empty box changes nothing, so it counts least.
func force(l cases.Line) int { return slices.Index([]string{"withdrawn", "agreed"}, l.State) }

// receiptLine words lines that have the same number and state.
func (w SheetWriter) receiptLine(same []cases.Line, recorded map[string]Recorded) string {
	first := same[0]
	what := fill(w.form.Lines[first.Kind], "requester", w.dept(first.Recipient), "holder", w.dept(first.Provider))
	text := fill(w.form.Line, "number", fmt.Sprint(first.Number), "what", what, "state", w.form.States[first.State])
	for _, l := range same {
		consent, ok := recorded[l.Authority]
		if ok && l.Kind == cases.MainLine {
			text += fill(w.form.Recorded, "id", l.Authority, "index", fmt.Sprint(consent.Index))
		}
		if consent.EarlierEnd != 0 && l.State == "agreed" {
			earlier := lang.Text{ZH: "（此前的同意书未续期，有效期至{until}）",
				EN: " (earlier sheet, not extended: valid until {until})"}
			text += fill(earlier.In(w.language), "until", w.clock(time.Unix(consent.EarlierEnd, 0)))
		}
	}
	return text
}
