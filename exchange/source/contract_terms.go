package source

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
)

// Terms lists the settings that have a value. c may be nil.
func (c *Contract) Terms() (terms []Term) {
	if c == nil {
		return nil
	}
	list := func(column string, setting Setting, values []Literal) {
		if len(values) > 0 {
			terms = append(terms, Term{column, setting, literalTexts(values)})
		}
	}
	scalar := func(column string, setting Setting, value any) {
		if text := fmt.Sprint(value); text != "0" && text != "false" {
			terms = append(terms, Term{column, setting, []string{text}})
		}
	}
	list("", SetSheets, c.Sheets)
	list("", SetIgnoredSheets, c.IgnoredSheets)
	scalar("", SetMaxAge, c.MaxAgeDays)
	for _, name := range slices.Sorted(maps.Keys(c.Columns)) {
		column := c.Columns[name]
		list(name, SetInForce, column.InForce)
		list(name, SetNotInForce, column.NotInForce)
		list(name, SetNoValue, column.NoValue)
		list(name, SetNoEnd, column.NoEnd)
		list(name, SetRealValues, column.RealValues)
		list(name, SetUnconfirmed, column.Unconfirmed)
		list(name, SetHouseholdInForce, column.HouseholdInForce)
		list(name, SetHouseholdNotInForce, column.HouseholdNotInForce)
		list(name, SetGroups, column.Groups)
		scalar(name, SetMonths, column.Months)
		scalar(name, SetAllowEmpty, column.AllowEmpty)
		scalar(name, SetVaries, column.Varies)
		scalar(name, SetConfirmed, column.Confirmed)
	}
	return terms
}

// Shares lists the accepted shares of rows without a number.
func (o *Options) Shares() (terms []Term) {
	add := func(setting Setting, percent *float64) {
		if percent != nil {
			terms = append(terms, Term{"", setting, []string{strconv.FormatFloat(*percent, 'f', -1, 64)}})
		}
	}
	add(SetMaxUnidentified, o.MaxUnidentifiedPercent)
	add(SetMaxNobodys, o.MaxNobodysPercent)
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
