package itemdraft

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/node/internal/editing/fileedit"
	"xinqiao/exchange/source"
)

// contract is the terms of a drafted source.Contract.
type contract []source.Term

// declare gives a value its meaning, in place of any other that it had.
func (c *contract) declare(column string, setting source.Setting, value string) {
	for i, t := range *c {
		if t.Column == column && (t.Setting == setting || isMeaning(t.Setting) && isMeaning(setting)) {
			(*c)[i].Values = slices.DeleteFunc(t.Values, func(v string) bool { return v == value || isScalar(setting) })
		}
	}
	i := slices.IndexFunc(*c, func(t source.Term) bool { return t.Column == column && t.Setting == setting })
	if i < 0 {
		*c = append(*c, source.Term{Column: column, Setting: setting, Values: []string{value}})
		return
	}
	(*c)[i].Values = append((*c)[i].Values, value)
}

// decide records whether the rows with a value count, if that changes anything.
func (c *contract) decide(column source.ColumnReading, v source.ValueReading, counts bool) {
	switch {
	case !counts:
		c.declare(column.Name, source.SetNotInForce, v.Value)
	case v.Effect == source.SetInForce:
	case c.has(column.Name, source.SetInForce) || v.Value == "(passed)":
		c.declare(column.Name, source.SetInForce, v.Value)
	default: // in_force would have to list all other values
		c.declare(column.Name, source.SetRealValues, v.Value)
	}
}

func (c contract) has(column string, setting source.Setting) bool {
	return slices.ContainsFunc(c, func(t source.Term) bool {
		return t.Column == column && t.Setting == setting && len(t.Values) > 0
	})
}

func isScalar(s source.Setting) bool {
	return s == source.SetMonths || s == source.SetVaries || s == source.SetMaxAge || s == source.SetReaderDecides
}

func isMeaning(s source.Setting) bool { return !isScalar(s) && s != source.SetGroups }

func (c contract) names(column string) bool {
	return slices.ContainsFunc(c, func(t source.Term) bool { return t.Column == column })
}

// yaml returns the value of the key contract. Every drafted contract is strict.
func (c contract) yaml() any {
	byColumn := map[string]mapping{}
	for _, t := range c {
		if isScalar(t.Setting) {
			byColumn[t.Column] = append(byColumn[t.Column], pair(string(t.Setting), fileedit.Encoded(t.Values[0])))
		} else if len(t.Values) > 0 {
			byColumn[t.Column] = append(byColumn[t.Column], pair(string(t.Setting), t.Values))
		}
	}
	settings := append(mapping{pair("strict", fileedit.Encoded("true"))}, byColumn[""]...)
	delete(byColumn, "")
	var columns mapping
	for _, name := range slices.Sorted(maps.Keys(byColumn)) {
		columns = append(columns, pair(name, byColumn[name]))
	}
	if columns != nil {
		settings = append(settings, pair("columns", columns))
	}
	return settings
}

func flagOf(s source.Setting) string { return strings.ReplaceAll(string(s), "_", "-") }

// takeContract reads the terms that are given by flags, after those of a replaced item.
func (d *draft) takeContract() {
	d.keepOldContract()
	for _, setting := range []source.Setting{source.SetInForce, source.SetNotInForce, source.SetNoValue,
		source.SetNoEnd, source.SetRealValues, source.SetGroups} {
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
	for _, setting := range []source.Setting{source.SetSheets, source.SetIgnoredSheets} {
		if d.given(flagOf(setting)) {
			for _, sheet := range splitList(d.text(flagOf(setting))) {
				d.contract.declare("", setting, sheet)
			}
		}
	}
	if d.given("max-age-days") {
		d.ask("max-age-days", "", d.setMaxAge)
	}
	if d.given("unit") {
		d.ask("unit", d.fieldNames(), d.setUnits)
	}
}

// setTerm takes a column by its title, position or field.
func (d *draft) setTerm(name string, setting source.Setting, values string) error {
	c, err := d.column(strings.TrimPrefix(name, "/"))
	if f, _ := d.field(name); err != nil && f != nil && f.column != nil {
		c = f.column
	} else if err != nil {
		return err
	}
	f := d.fieldOf(c)
	if setting == source.SetNoValue && f.column == nil || setting == source.SetNoEnd && f.Type != "date" {
		return exchange.Errorf("the column must be one of the item's fields, and a date to have no end")
	}
	for _, value := range splitList(strings.ReplaceAll(values, "、", ",")) {
		d.contract.declare(d.origin.nameOf(d, c), setting, value)
	}
	return nil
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
	d.contract.declare("", source.SetMaxAge, strconv.FormatFloat(days, 'f', -1, 64))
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

// completeContract reads all data, and adds what its profile proposes. answer returns the setting that the owner
// chooses for a question, or "" to leave the rows concerned doubtful.
func (d *draft) completeContract(
	ctx context.Context, answer func(source.Proposal, *exchange.Message) source.Setting,
) (source.Report, error) {
	asked := map[[2]string]bool{}
	for {
		report, err := d.checkSource(ctx)
		if err != nil || report.Profile == nil {
			return report, err
		}
		before := len(asked)
		for _, p := range report.Profile.Proposals {
			if asked[[2]string{p.Column, p.Value}] {
				continue
			}
			asked[[2]string{p.Column, p.Value}] = true
			setting := p.Proposed
			if p.Yes != "" {
				setting = answer(p, report.Profile.Question(p))
			}
			if setting == source.SetReaderDecides && d.withholds(p.Column) {
				continue // the next check asks about its values
			}
			if setting != "" || p.Column != "" {
				d.contract.declare(p.Column, cmp.Or(setting, source.SetUnconfirmed), p.Value)
			}
		}
		if len(asked) == before { // otherwise the report is outdated, and a further sheet may raise questions
			d.takeUnits(report.Profile)
			return report, nil
		}
	}
}

// withholds reports whether the drafted rule keeps every requester from seeing a column.
func (d *draft) withholds(column string) bool {
	return d.terms.purposes != nil && d.fieldOf(d.columnNamed(column)).allowed <= exchange.Exists
}

// askOwner is the command line's answer for completeContract. It fills in a proposal only where the summary shows it.
func (d *draft) askOwner(p source.Proposal, question *exchange.Message) (setting source.Setting) {
	if d.proposing() && p.No == source.SetNotInForce && p.Proposed != "" {
		return p.Proposed
	}
	if d.prompt == nil || d.deferred[[2]string{p.Column, p.Value}] {
		return ""
	}
	d.resolve(d.sayf("contract"), d.say(question)+"\n      yes (是), no (否), later (稍后)", "", func(answer string) error {
		answer = yesOrNo(answer)
		setting = map[string]source.Setting{"yes": p.Yes, "no": p.No}[answer]
		return checkChoices([]string{"yes", "no", "later"}, answer)
	})
	d.deferred[[2]string{p.Column, p.Value}] = setting == ""
	return setting
}

// takeUnits gives the entry the units that the data states.
func (d *draft) takeUnits(p *source.Profile) {
	for i := range d.entry.Fields {
		f := &d.entry.Fields[i]
		name := d.origin.nameOf(d, d.fields[i].column)
		if at := slices.IndexFunc(p.Columns, func(c source.ColumnProfile) bool { return c.Name == name }); at >= 0 {
			f.Unit = cmp.Or(f.Unit, p.Columns[at].Unit)
		}
	}
}
