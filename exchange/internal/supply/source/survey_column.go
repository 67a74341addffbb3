package source

import (
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source/internal/profile"
	"xinqiao/exchange/internal/supply/source/quality"
)

// A columnReport compares what one load shows of a column with what the contract says about it.
type columnReport struct {
	quality.ColumnReading
	evaluatedColumn
	terms    ColumnContract
	measured *profile.Column // nil outside the cells
	inLookup bool            // a lookup sees the column only if the contract names it
}

func (s *survey) readColumn(p *profile.Profile, at int) columnReport {
	c := columnReport{evaluatedColumn: s.columns[at], inLookup: s.item.Contract.queried}
	c.terms = s.item.Contract.byColumn[profile.Fold(c.name)]
	c.Name = c.name
	c.Label = c.name
	if at < s.width {
		c.measured = &p.Columns[at]
		c.Label = c.measured.Label()
		if !c.IsColumn() {
			c.Label = strings.TrimSpace(fmt.Sprint(c.Label, " #", at+1))
		}
	}
	if c.name == reading.MarkColumn {
		c.Note = reading.Legend(p.Notes)
	}
	c.Remarks = c.Kind == reading.Remark || !c.listsAll() && !c.isDated() && c.Kind != reading.Status
	c.ColumnReading.Counts = quality.SetRealValues
	if c.listsAll() || c.isDated() {
		c.ColumnReading.Counts = quality.SetInForce
	}
	c.OpenRareRows = c.Unlisted
	c.Values = c.values()
	open := c.Unlisted > 0 || slices.ContainsFunc(c.Values, quality.ValueReading.IsOpen)
	ends := slices.ContainsFunc(c.Values,
		func(v quality.ValueReading) bool { return v.Effect == quality.SetNotInForce })
	c.MayEndRows = open || ends || c.Kind.MayEndRows() && !c.Never()
	answered := c.terms.Confirmed || c.Never() || len(c.Ends) > 0
	choice := len(c.Values) > 1 || len(c.Values) == 1 && c.Values[0].Value == reading.Passed
	harmless := c.Kind == reading.Harmless || !c.MayEndRows && !c.isDated() && c.IsPlain()
	c.Unasked = open || !answered && choice && !harmless
	for _, term := range c.Terms() {
		if members := c.members[term.Term]; members > 0 {
			term.Rows = members
			term.Force = c.HouseholdForce(term.Term)
			c.Households = append(c.Households, c.show(term))
		}
	}
	return c
}

// values returns the terms that are worth showing: all of a status or of a few, and otherwise those that do not count.
func (c columnReport) values() (values []quality.ValueReading) {
	if c.Blank == c.Tally.Rows && !slices.ContainsFunc(c.Terms(), isNotInForce) {
		return nil
	}
	dated := c.isDated()
	for _, term := range c.Terms() {
		if isNotInForce(term) || c.listsAll() && !dated || term.Term == reading.Passed {
			values = append(values, c.show(term))
		}
	}
	if dated && !slices.ContainsFunc(values, func(v quality.ValueReading) bool {
		return v.Value == reading.Passed || v.Value == reading.Any
	}) {
		passed := reading.Term{Verdict: reading.Verdict{Term: reading.Passed}, Rows: c.PassedDates()}
		passed.Force = c.ForceOfPassed()
		values = append(values, c.show(passed))
	}
	return values
}

func (c columnReport) isDated() bool { return c.Kind == reading.EndDate || c.HasDates() }

func (c columnReport) listsAll() bool {
	if c.Kind == reading.Harmless && !c.Closed() {
		return c.HasFewValues() && c.measured != nil && c.measured.Coded() && c.measured.Role != profile.Date &&
			c.measured.Shape.Numbers == 0
	}
	return c.Kind.MayEndRows() && !c.Never() || c.Closed() || c.HasFewValues() || c.measured == nil
}

func isNotInForce(term reading.Term) bool { return term.Force != reading.InForce }

func (c columnReport) show(term reading.Term) quality.ValueReading {
	v := quality.ValueReading{Value: term.Term, Rows: term.Rows, Effect: quality.SetUnconfirmed}
	switch term.Force {
	case reading.InForce:
		v.Effect = quality.SetInForce
	case reading.Ended:
		v.Effect = quality.SetNotInForce
	}
	named := Lists(slices.Concat(c.terms.InForce, c.terms.NotInForce, c.terms.RealValues, c.terms.Unconfirmed), v.Value)
	general := v.Value == reading.Passed || v.Value == reading.Any || reading.WordOf(v.Value) != ""
	isStatus := c.Kind.MayEndRows() || isNotInForce(term)
	if c.measured != nil && !named && !general && !c.measured.Shows(v.Value, isStatus) {
		v.Value = reading.Digest(v.Value)
		v.Line = term.Line
	}
	return v
}

// propose returns the questions for the owner, and the harmless terms that the contract lacks. With those it names the
// column, so a later load must have it too.
func (c columnReport) propose() (all []quality.Proposal) {
	counts := quality.SetInForce
	if !c.Kind.MayEndRows() && !c.Closed() {
		counts = quality.SetRealValues // in_force would have to list all other values
	}
	needsTerms := c.needsTerms()
	for _, v := range c.Values {
		p := quality.Proposal{Column: c.name, Value: v.Value, Rows: v.Rows, Line: v.Line}
		switch {
		case v.IsOpen() && v.Rows > 0:
			p.Yes = counts
			p.No = quality.SetNotInForce
		case v.IsOpen() && !slices.Contains(c.Open, v.Value): // no date has passed yet
			p.Proposed = quality.SetUnconfirmed
		case v.Effect == quality.SetInForce && needsTerms:
			p.Proposed = quality.SetInForce
		default:
			continue
		}
		all = append(all, p)
	}
	inserts := slices.ContainsFunc(all, func(p quality.Proposal) bool { return p.Value == "I" })
	if needsTerms && inserts && reading.IsOperation(c.Tally.Title()) {
		// updates come sooner or later
		all = append(all, quality.Proposal{Column: c.name, Value: "U", Proposed: quality.SetInForce})
	}
	unnamed := len(c.Answers.Counts)+len(c.Ends)+len(c.Open) == 0
	if c.Values == nil && unnamed && c.inLookup && c.measured != nil && c.Kind.MayEndRows() {
		all = append(all, c.blankProposal())
	}
	for _, v := range c.Households {
		if v.IsOpen() {
			all = append(all, quality.Proposal{Column: c.name, Value: v.Value, Rows: v.Rows, Line: v.Line,
				Yes: quality.SetHouseholdInForce, No: quality.SetHouseholdNotInForce})
		}
	}
	return all
}

// needsTerms reports whether the contract should list the column's harmless values.
func (c columnReport) needsTerms() bool {
	if c.Closed() || slices.Contains(c.Answers.Counts, reading.Any) || c.name == reading.MarkColumn {
		return false
	}
	return c.Kind == reading.Status || c.Kind == reading.Remark && (c.Unasked || c.inLookup)
}

// blankProposal names a column that is still empty.
func (c columnReport) blankProposal() quality.Proposal {
	if c.Kind == reading.EndDate {
		return quality.Proposal{Column: c.name, Value: reading.Passed, Proposed: quality.SetUnconfirmed}
	}
	return quality.Proposal{Column: c.name, Proposed: quality.SetInForce}
}

// doubts returns the open questions that a yes or a no does not settle.
func (c columnReport) doubts() (doubts []*exchange.Message) {
	if c.Unlisted > 0 {
		doubts = append(doubts, exchange.Messagef("Column %s has too many different values to ask about each. "+
			`Name those that end a row by a word, as in "*死亡*", and say with "*" that the others count. (rows: %d)`,
			c.Label, c.Unlisted))
	}
	if c.terms.ReaderDecides && !c.terms.Confirmed {
		doubts = append(doubts, exchange.Messagef("The contract leaves it to the reader whether a row counts "+
			"(reader_decides). With which values of column %s does a row count?", c.Label))
	}
	return doubts
}
