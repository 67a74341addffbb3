package itemdraft

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source/quality"
)

// contract is the terms of a drafted source.Contract.
type contract []quality.Term

// readerDecides is no answer, but an open question about a column.
const readerDecides quality.Setting = "reader_decides"

// declare gives a value its meaning, in place of any other that it had.
func (c *contract) declare(column string, setting quality.Setting, value string) {
	for i, t := range *c {
		if t.Column == column && topicOf(t.Setting) == topicOf(setting) {
			(*c)[i].Values = slices.DeleteFunc(t.Values, func(v string) bool {
				return v == value || v == reading.Digest(value) || value == reading.Digest(v) || isScalar(setting)
			})
		}
	}
	i := slices.IndexFunc(*c, func(t quality.Term) bool { return t.Column == column && t.Setting == setting })
	if i < 0 {
		*c = append(*c, quality.Term{Column: column, Setting: setting, Values: []string{value}})
		return
	}
	(*c)[i].Values = append((*c)[i].Values, value)
}

// answer is declare for what the owner says about rows.
func (c *contract) answer(column string, setting quality.Setting, value string) {
	c.declare(column, setting, value)
	c.declare(column, quality.SetConfirmed, "true")
	*c = slices.DeleteFunc(*c, func(t quality.Term) bool { return t.Column == column && t.Setting == readerDecides })
}

func (c contract) remove(column string, setting quality.Setting, value string) {
	for i, t := range c {
		if t.Column == column && t.Setting == setting {
			c[i].Values = slices.DeleteFunc(t.Values, func(v string) bool { return v == value })
		}
	}
}

// forgetRows drops what is said about the rows with each value of a column.
func (c *contract) forgetRows(column string) {
	*c = slices.DeleteFunc(*c, func(t quality.Term) bool {
		return t.Column == column && (isAboutRows(t.Setting) || t.Setting == quality.SetUnconfirmed)
	})
}

func (c contract) clone() (copied contract) {
	for _, t := range c {
		t.Values = slices.Clone(t.Values)
		copied = append(copied, t)
	}
	return copied
}

func isScalar(s quality.Setting) bool {
	return s == quality.SetMonths || s == quality.SetVaries || s == quality.SetMaxAge || s == quality.SetConfirmed ||
		s == quality.SetAllowEmpty || s == readerDecides || isShare(s)
}

// isShare reports whether a setting accepts rows without a number. It stands beside the contract.
func isShare(s quality.Setting) bool {
	return s == quality.SetMaxUnidentified || s == quality.SetMaxNobodys
}

func isAboutRows(s quality.Setting) bool {
	return s == quality.SetInForce || s == quality.SetNotInForce || topicOf(s) == quality.SetHouseholdInForce
}

// topicOf is the same for the settings of which a value can have only one.
func topicOf(s quality.Setting) quality.Setting {
	switch {
	case s == quality.SetHouseholdInForce, s == quality.SetHouseholdNotInForce:
		return quality.SetHouseholdInForce
	case isScalar(s), s == quality.SetGroups:
		return s
	}
	return quality.SetInForce
}

func (c contract) names(column string) bool {
	return slices.ContainsFunc(c, func(t quality.Term) bool { return t.Column == column && len(t.Values) > 0 })
}

// yaml returns the item's keys that have the terms.
func (c contract) yaml() (keys fileedit.Mapping) {
	byColumn := map[string]fileedit.Mapping{}
	for _, t := range c {
		if isShare(t.Setting) {
			keys = append(keys, pair(string(t.Setting), fileedit.Encoded(t.Values[0])))
		} else if isScalar(t.Setting) {
			byColumn[t.Column] = append(byColumn[t.Column], pair(string(t.Setting), fileedit.Encoded(t.Values[0])))
		} else if len(t.Values) > 0 {
			byColumn[t.Column] = append(byColumn[t.Column], pair(string(t.Setting), t.Values))
		}
	}
	settings := byColumn[""]
	delete(byColumn, "")
	var columns fileedit.Mapping
	for _, name := range slices.Sorted(maps.Keys(byColumn)) {
		columns = append(columns, pair(name, byColumn[name]))
	}
	if columns != nil {
		settings = append(settings, pair("columns", columns))
	}
	if settings != nil {
		keys = append(keys, pair("contract", settings))
	}
	return keys
}

func flagOf(s quality.Setting) string { return strings.ReplaceAll(string(s), "_", "-") }

// takeSheets reads the sheets that are given by flags, after those of a replaced item.
func (d *draft) takeSheets() error {
	d.keepOldSheets()
	for _, setting := range []quality.Setting{quality.SetSheets, quality.SetIgnoredSheets} {
		if d.given(flagOf(setting)) {
			for _, sheet := range splitList(d.text(flagOf(setting))) {
				d.contract.declare("", setting, sheet)
			}
		}
	}
	return d.readSheets()
}

// takeContract reads the other terms that are given by flags, after those of a replaced item.
func (d *draft) takeContract() {
	d.keepOldContract()
	for _, setting := range []quality.Setting{quality.SetInForce, quality.SetNotInForce, quality.SetNoValue,
		quality.SetNoEnd, quality.SetRealValues, quality.SetGroups, quality.SetHouseholdInForce,
		quality.SetHouseholdNotInForce} {
		for _, answer := range d.answers[flagOf(setting)] {
			d.resolve("--"+flagOf(setting), "COLUMN:VALUE,VALUE,…", answer, func(answer string) error {
				if !strings.ContainsAny(answer, ":：") {
					return exchange.Errorf("write the column, a colon and the values")
				}
				name, values := cutColon(answer)
				return d.setTerm(name, setting, values)
			})
		}
	}
	d.takeExpectedTotal()
	if d.given("max-age-days") {
		d.ask("max-age-days", "", d.setMaxAge)
	}
	for _, setting := range []quality.Setting{quality.SetMaxUnidentified, quality.SetMaxNobodys} {
		if d.given(flagOf(setting)) {
			d.ask(flagOf(setting), "", func(answer string) error { return d.setShare(setting, answer) })
		}
	}
	if d.given("unit") {
		d.ask("unit", d.fieldNames(), d.setUnits)
	}
}

// setTerm takes a column by its title, position or field.
func (d *draft) setTerm(name string, setting quality.Setting, values string) error {
	if reading.IsPseudoColumn(name) && isAboutRows(setting) {
		d.declareAll(name, setting, splitValues(values))
		return nil
	}
	c, err := d.column(strings.TrimPrefix(name, "/"))
	if f, _ := d.field(name); err != nil && f != nil && f.column != nil {
		c = f.column
	} else if err != nil {
		return err
	}
	f := d.fieldOf(c)
	if setting == quality.SetNoValue && f.column == nil || setting == quality.SetNoEnd && f.Type != "date" {
		return exchange.Errorf("the column must be one of the item's fields, and a date to have no end")
	}
	list := splitValues(values)
	if c.values[values] { // a remark may have commas
		list = []string{values}
	}
	d.declareAll(d.origin.nameOf(d, c), setting, list)
	return nil
}

func splitValues(values string) []string { return splitList(strings.ReplaceAll(values, "、", ",")) }

func (d *draft) declareAll(column string, setting quality.Setting, values []string) {
	if setting == quality.SetInForce && slices.Equal(values, []string{reading.Any}) {
		d.contract = slices.DeleteFunc(d.contract, func(t quality.Term) bool {
			return t.Column == column && t.Setting == quality.SetUnconfirmed
		})
	}
	for _, value := range values {
		if isAboutRows(setting) || setting == quality.SetRealValues {
			d.contract.answer(column, setting, value)
		} else {
			d.contract.declare(column, setting, value)
		}
	}
}

// fieldOf returns the field that is read from a column, or an empty one.
func (d *draft) fieldOf(c *column) *field {
	if i := slices.IndexFunc(d.fields, func(f *field) bool { return f.column == c }); i >= 0 {
		return d.fields[i]
	}
	return &field{}
}

func (d *draft) setMaxAge(answer string) error {
	days, err := strconv.ParseFloat(answer, 64)
	if err != nil || !(days >= 0 && days < 100_000) || d.File == "" {
		return exchange.Errorf("write a number of days, for an exported file")
	}
	d.contract.declare("", quality.SetMaxAge, strconv.FormatFloat(days, 'f', -1, 64))
	return nil
}

func (d *draft) setShare(setting quality.Setting, answer string) error {
	percent, err := strconv.ParseFloat(strings.TrimSuffix(answer, "%"), 64)
	if err != nil || !(percent >= 0 && percent <= 100) {
		return exchange.Errorf("write a percentage from 0 to 100")
	}
	d.contract.declare("", setting, strconv.FormatFloat(percent, 'f', -1, 64))
	return nil
}

func (d *draft) setUnits(answer string) error {
	for _, spec := range splitList(answer) {
		name, unit := cutColon(spec)
		f, err := d.field(name)
		if err != nil {
			return err
		}
		if d.fields != nil && f.Type != "number" || unit == "" {
			return exchange.Errorf("%q is not a number's field with its unit, as in income:元", spec)
		}
		f.Unit = unit
	}
	return nil
}

// completeContract reads all data, and adds the harmless terms that its profile proposes. It asks the owner what stands
// for "no value". The questions about rows and sheets stay open.
func (d *draft) completeContract(ctx context.Context, ask owner) (quality.Report, error) {
	seen := map[quality.Proposal]bool{}
	for {
		report, err := d.checkSource(ctx)
		if err != nil || report.Profile == nil {
			return report, err
		}
		before := fmt.Sprint(d.contract)
		for _, p := range report.Profile.Proposals {
			if key := (quality.Proposal{Column: p.Column, Value: p.Value, Yes: p.Yes}); !seen[key] {
				seen[key] = true
				d.takeProposal(report.Profile, p, ask)
			}
		}
		if fmt.Sprint(d.contract) == before {
			d.takeUnits(report.Profile)
			return report, nil
		}
	}
}

func (d *draft) takeProposal(profile *quality.Profile, p quality.Proposal, ask owner) {
	setting := p.Proposed
	switch {
	case p.Yes == quality.SetNoValue:
		keys := ask(yesNoQuestion(QuestionNumber(p.Column, p.Value), profile.Question(p)))
		setting = cmp.Or(map[string]quality.Setting{yes: p.Yes, no: p.No}[strings.Join(keys, "")],
			quality.SetUnconfirmed)
	case p.No == quality.SetNotInForce && p.Line == 0 && !reading.IsPseudoColumn(p.Column):
		setting = quality.SetUnconfirmed // so that a lookup selects the column, and a later export must have it
	}
	if setting != "" && (setting != quality.SetUnconfirmed || !d.contract.lists(p.Column, setting, p.Value)) {
		d.contract.declare(p.Column, setting, p.Value)
	}
}

func (c contract) lists(column string, setting quality.Setting, value string) bool {
	return slices.ContainsFunc(c, func(t quality.Term) bool {
		return t.Column == column && t.Setting == setting && slices.Contains(t.Values, value)
	})
}

// askOwner is the command line's owner for completeContract. It asks each question once.
func (d *draft) askOwner(q DataQuestion) []string {
	if _, asked := d.asked[q.Number]; !asked && d.prompt != nil {
		d.asked[q.Number] = d.askOnTerminal(q)
	}
	return d.asked[q.Number]
}

// takeUnits gives the entry the units that the data states.
func (d *draft) takeUnits(p *quality.Profile) {
	for i := range d.entry.Fields {
		f := &d.entry.Fields[i]
		name := d.origin.nameOf(d, d.fields[i].column)
		if at := slices.IndexFunc(p.Columns, func(c quality.ColumnProfile) bool { return c.Name == name }); at >= 0 {
			f.Unit = cmp.Or(f.Unit, p.Columns[at].Unit)
		}
	}
}
