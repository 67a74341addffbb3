package source

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"xinqiao/exchange/internal/supply/source/quality"
)

// Terms lists the settings that have a value. c may be nil.
func (c *Contract) Terms() (terms []quality.Term) {
	if c == nil {
		return nil
	}
	list := func(column string, setting quality.Setting, values []Literal) {
		if len(values) > 0 {
			terms = append(terms, quality.Term{Column: column, Setting: setting, Values: literalTexts(values)})
		}
	}
	scalar := func(column string, setting quality.Setting, value any) {
		if text := fmt.Sprint(value); text != "0" && text != "false" {
			terms = append(terms, quality.Term{Column: column, Setting: setting, Values: []string{text}})
		}
	}
	list("", quality.SetSheets, c.Sheets)
	list("", quality.SetIgnoredSheets, c.IgnoredSheets)
	scalar("", quality.SetMaxAge, c.MaxAgeDays)
	for _, name := range slices.Sorted(maps.Keys(c.Columns)) {
		column := c.Columns[name]
		list(name, quality.SetInForce, column.InForce)
		list(name, quality.SetNotInForce, column.NotInForce)
		list(name, quality.SetNoValue, column.NoValue)
		list(name, quality.SetNoEnd, column.NoEnd)
		list(name, quality.SetRealValues, column.RealValues)
		list(name, quality.SetUnconfirmed, column.Unconfirmed)
		list(name, quality.SetHouseholdInForce, column.HouseholdInForce)
		list(name, quality.SetHouseholdNotInForce, column.HouseholdNotInForce)
		list(name, quality.SetGroups, column.Groups)
		scalar(name, quality.SetMonths, column.Months)
		scalar(name, quality.SetAllowEmpty, column.AllowEmpty)
		scalar(name, quality.SetVaries, column.Varies)
		scalar(name, quality.SetConfirmed, column.Confirmed)
	}
	return terms
}

// Shares lists the accepted shares of rows without a number.
func (o *Options) Shares() (terms []quality.Term) {
	add := func(setting quality.Setting, percent *float64) {
		if percent != nil {
			terms = append(terms, quality.Term{Setting: setting,
				Values: []string{strconv.FormatFloat(*percent, 'f', -1, 64)}})
		}
	}
	add(quality.SetMaxUnidentified, o.MaxUnidentifiedPercent)
	add(quality.SetMaxNobodys, o.MaxNobodysPercent)
	return terms
}

// Settled returns a copy with ColumnContract.Settled applied. title returns that of a column. c may be nil.
func (c *Contract) Settled(title func(column string) string) *Contract {
	settled := *cmp.Or(c, &Contract{})
	settled.Columns = maps.Clone(settled.Columns)
	for name, terms := range settled.Columns {
		settled.Columns[name] = terms.Settled(title(name))
	}
	return &settled
}

func literalTexts(values []Literal) (texts []string) {
	for _, v := range values {
		texts = append(texts, string(v))
	}
	return texts
}

func literals(texts []string) (values []Literal) {
	for _, text := range texts {
		values = append(values, Literal(text))
	}
	return values
}
