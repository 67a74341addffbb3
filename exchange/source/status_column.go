package source

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/reading"
	"xinqiao/exchange/source/internal/profile"
)

// maxShownValues is how many values a column that only describes its rows may have, and still be in the summary.
const maxShownValues = 12

// A statusColumn compares what one load shows of a column with what the contract says about it.
type statusColumn struct {
	rowFilter
	item        *mapping
	column      *profile.Column
	watched     bool // the contract lists its values, or profile.Status.Cancels is applied to them
	verdict     reading.Verdict
	rows        map[string]int // by value, with the patterns such as passed
	unreadDates int
	remarks     remarkTally
}

func (s *survey) statusColumn(p *profile.Profile, at int) statusColumn {
	c := statusColumn{item: s.item, column: &p.Columns[at], verdict: reading.Verdict{Kind: reading.Describes}}
	w, watched := s.item.watch(column{name: c.column.Name})
	c.rowFilter = w.rowFilter
	c.watched = watched
	facts := c.column.Facts()
	c.rows = facts.Values
	switch {
	case c.column.Role == profile.Amount:
		c.rows = nil
	case c.kind == profile.DeletedOn && watched && !c.dated:
		c.verdict.Kind = reading.Status
		c.rows = map[string]int{"": facts.Rows - facts.Dates.All} // which covers its stand-ins
		if lists(c.terms.NotInForce, profile.Any) {
			c.rows[profile.Any] = facts.Dates.All
		}
		c.verdict.Values = map[string]reading.Force{"": reading.InForce}
	case c.kind == profile.Remark:
		if c.terms.InForce == nil {
			c.rows = nil
		}
		c.judgeRemarks(s.remarks[at])
	default:
		c.judge(facts)
		if c.verdict.Kind == reading.Describes && len(c.verdict.Values) == 0 && s.remarks[at].suspects != nil {
			c.judgeRemarks(s.remarks[at])
		}
	}
	for _, w := range s.watched {
		if w.at == at && w.dated && c.verdict.Dated { // these counts are exact, and cover every spelling of a date
			c.rows[passed] = w.deadlines[reading.Ended]
			c.unreadDates = w.deadlines[reading.UnknownForce]
		}
	}
	return c
}

func (c *statusColumn) judge(facts reading.Column) {
	c.verdict = reading.Judge(facts)
	switch {
	case c.verdict.Dated || c.dated:
		c.rows = map[string]int{passed: facts.Dates.Passed}
		c.verdict.Dated = true
		c.verdict.Values = map[string]reading.Force{}
		if c.verdict.Kind == reading.EndDate {
			c.verdict.Values[passed] = reading.Ended
		}
	case c.verdict.Values[profile.Any] == reading.Ended:
		filled := facts.Rows
		c.rows = map[string]int{}
		for value := range c.verdict.Values {
			c.rows[value] = facts.Values[value]
			filled -= facts.Values[value]
		}
		c.rows[""] = facts.Blank
		c.rows[profile.Any] = min(filled, facts.Rows-facts.Blank)
	case c.kind == profile.Operation || c.kind >= profile.RowStatus && c.verdict.Kind != reading.Status:
		c.verdict = reading.Verdict{Kind: reading.Status, Values: map[string]reading.Force{}}
		for value, rows := range c.rows {
			if c.kind.Ordinary(value, float64(rows)/float64(facts.Rows)) {
				c.verdict.Values[value] = reading.InForce
			}
		}
	case (facts.Dates.All > 0 || c.column.Role == profile.Date) && c.verdict.Kind == reading.Describes:
		c.rows = nil // they are by month
	}
}

func (c *statusColumn) judgeRemarks(remarks remarkTally) {
	c.remarks = remarks
	c.verdict.Values = map[string]reading.Force{}
	if c.rows == nil {
		c.rows = map[string]int{}
	}
	for suspect, rows := range remarks.suspects {
		_, force := reading.EndingIn(suspect)
		common := 4*rows > c.column.Shape.Rows // so many may be what the register is about
		if force != reading.Ended || common || reading.IsAmbiguous(suspect) {
			force = reading.UnknownForce
		}
		c.rows[suspect] = rows
		c.verdict.Values[suspect] = force
	}
}

// listsValues reports whether the contract has, or should have, all values with which a row counts.
func (c statusColumn) listsValues() bool {
	return !c.verdict.Dated && (len(c.terms.InForce) > 0 || c.verdict.Kind != reading.Describes)
}

// isFact reports whether the column is one of the facts that the item shares, so that its reader can judge it. A total
// would hide it from the reader, and a remark is no such fact.
func (c statusColumn) isFact() bool {
	offersTotals := slices.ContainsFunc(c.item.Fields, func(f exchange.CatalogueField) bool {
		return c.item.Rows != nil && len(f.Predicates) > 0
	})
	_, shared := c.item.fieldIn(c.column.Name)
	return c.terms.ReaderDecides || shared && !c.watched && !offersTotals && c.remarks.suspects == nil
}

// isOpen reports whether only the owner can say if the rows with a value count.
func (c statusColumn) isOpen(value string) bool {
	force, judged := c.verdict.Values[value]
	switch {
	case c.isFact(), c.declares(value), c.rows[value] == 0:
		return false
	case c.verdict.Dated, lists(c.terms.Unconfirmed, value), len(c.terms.InForce) > 0:
		return true
	}
	return force != reading.InForce && (judged || c.listsValues())
}

// isShown reports whether a value may be named, although it may be rare.
func (c statusColumn) isShown(value string) bool {
	force, judged := c.verdict.Values[value]
	isPattern := value == passed || strings.HasPrefix(value, profile.Any)
	return isPattern && (judged || c.verdict.Dated) || c.column.Shows(value, c.listsValues()) ||
		lists(slices.Concat(c.terms.InForce, c.terms.NotInForce, c.terms.Unconfirmed), value) ||
		force == reading.Ended || force == reading.InForce && c.verdict.Kind == reading.Status
}

// isCancelled reports whether profile.Column.Cancelled counts a value.
func (c statusColumn) isCancelled(value string) bool {
	return c.watched && !c.verdict.Dated && c.column.Cancelled[c.kind.Cancels(value)] > 0
}

// values returns the column's values, the commonest first.
func (c statusColumn) values() []string {
	return slices.SortedFunc(maps.Keys(c.rows), func(a, b string) int {
		return cmp.Or(c.rows[b]-c.rows[a], strings.Compare(a, b))
	})
}

// propose returns the terms that the contract lacks, and the questions for the owner.
func (c statusColumn) propose() (all []Proposal) {
	name := c.column.Name
	counts := SetInForce
	if !c.listsValues() && !c.verdict.Dated {
		counts = SetRealValues // in_force would have to list all other values
	}
	for _, value := range slices.Sorted(maps.Keys(c.column.Cancelled)) {
		all = append(all, Proposal{name, value, c.column.Cancelled[value], SetNotInForce, counts, SetNotInForce})
	}
	if c.isFact() && !c.leavesToReader() {
		return all
	}
	if c.kind == profile.Operation && c.terms.InForce == nil && c.rows["I"] > 0 && c.rows["U"] == 0 {
		all = append(all, Proposal{Column: name, Value: "U", Proposed: SetInForce}) // updates come sooner or later
	}
	for _, value := range c.values() {
		p := Proposal{Column: name, Value: value, Rows: c.rows[value], Proposed: c.proposedFor(value)}
		switch {
		case c.isCancelled(value), !c.isShown(value), c.declares(value):
		case c.isOpen(value):
			p.Yes = counts
			p.No = SetNotInForce
			all = append(all, p)
		case c.verdict.Values[value] == reading.InForce && c.listsValues() && c.terms.InForce == nil:
			all = append(all, p)
		case value == passed && !c.dated: // no row has such a date yet, or the reader decides
			p.Proposed = SetUnconfirmed
			all = append(all, p)
		}
	}
	if c.isFact() {
		all = append(all, Proposal{Column: name, Value: "true", Proposed: SetReaderDecides})
	}
	return all
}

// leavesToReader reports whether to propose reader_decides.
func (c statusColumn) leavesToReader() bool {
	return c.verdict.Kind != reading.Describes && !c.terms.ReaderDecides && c.item.Table == nil && !c.item.IsMatch()
}

// proposedFor returns the answer to fill in, or "" if the data gives no hint.
func (c statusColumn) proposedFor(value string) Setting {
	switch force := c.verdict.Values[value]; {
	case force == reading.Ended:
		return SetNotInForce
	case force == reading.InForce, c.verdict.Kind == reading.UnknownKind && !c.verdict.Dated:
		return SetInForce
	}
	return ""
}

// overlooked returns a filter that doubts the rows about which a question is open, if the contract lets them count.
func (c statusColumn) overlooked() (rowFilter, bool) {
	var terms ColumnContract
	for value := range c.rows {
		if c.isOpen(value) && !c.isCancelled(value) && !lists(c.terms.Unconfirmed, value) &&
			(c.terms.InForce == nil || c.verdict.Dated) {
			terms.Unconfirmed = append(terms.Unconfirmed, Literal(value))
		}
	}
	terms.RealValues = c.terms.RealValues
	return c.item.newFilter(c.column.Name, terms, profile.NoStatus), terms.Unconfirmed != nil
}

// hiddenRows counts the rows whose values are open, and too rare to be named.
func (c statusColumn) hiddenRows() (rows int) {
	if !c.isFact() && !lists(c.terms.InForce, passed) {
		rows = c.unreadDates
	}
	for value, n := range c.rows {
		if c.isOpen(value) && !c.isShown(value) && !c.isCancelled(value) {
			rows += n
		}
	}
	return rows
}

// describe returns the column's part of the summary. ok is false if it has none.
func (c statusColumn) describe() (out ColumnReading, ok bool) {
	out = ColumnReading{Name: c.column.Name, Label: c.column.Label(), OpenRareRows: c.hiddenRows()}
	if len(c.terms.InForce) == 0 {
		out.OtherRemarks = c.remarks.others
	}
	rows := maps.Clone(c.column.Cancelled)
	for _, value := range slices.Concat(c.terms.NotInForce, c.terms.Unconfirmed) {
		rows[string(value)] += 0
	}
	out.MayEndRows = len(rows) > 0 || c.verdict.Kind != reading.Describes && !c.isFact() || c.terms.ReaderDecides
	few := c.column.Coded() && len(c.rows) <= maxShownValues
	for value, n := range c.rows {
		out.MayEndRows = out.MayEndRows || c.isOpen(value)
		suspect := len(c.verdict.Values) > 0 && c.verdict.Values[value] != reading.InForce
		if c.isShown(value) && (few || suspect || c.listsValues() || c.verdict.Dated) {
			rows[value] = n
		} else if c.terms.ReaderDecides && c.effectOn(value) == SetReaderDecides {
			out.ReadersRareRows += n
		}
	}
	for _, value := range slices.Sorted(maps.Keys(rows)) {
		out.Values = append(out.Values, ValueReading{value, rows[value], c.effectOn(value)})
	}
	slices.SortStableFunc(out.Values, func(a, b ValueReading) int { return b.Rows - a.Rows })
	return out, len(out.Values)+out.OpenRareRows+out.ReadersRareRows+out.OtherRemarks > 0
}

// effectOn returns what becomes of the rows with a value now.
func (c statusColumn) effectOn(value string) Setting {
	status := inForce
	if c.watched && c.item.contract.declared {
		status = c.statusOfTerm(value)
	}
	switch {
	case status >= notInForce:
		return SetNotInForce
	case status == undeclared && c.terms.ReaderDecides:
		return SetReaderDecides
	case status == undeclared, c.item.contract.Strict && c.isOpen(value),
		c.item.contract.declared && c.column.Cancelled[value] > 0:
		return SetUnconfirmed
	}
	return SetInForce
}
