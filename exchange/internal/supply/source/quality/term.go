package quality

import (
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/reading"
)

// A Setting is a YAML key of a Contract or a ColumnContract.
type Setting string

// The settings.
const (
	SetInForce             Setting = "in_force"
	SetNotInForce          Setting = "not_in_force"
	SetNoValue             Setting = "no_value"
	SetNoEnd               Setting = "no_end"
	SetRealValues          Setting = "real_values"
	SetUnconfirmed         Setting = "unconfirmed"
	SetHouseholdInForce    Setting = "household_in_force"
	SetHouseholdNotInForce Setting = "household_not_in_force"
	SetGroups              Setting = "groups"
	SetSheets              Setting = "sheets"
	SetIgnoredSheets       Setting = "ignored_sheets"
	// These have one value, not a list.
	SetMonths     Setting = "months"
	SetVaries     Setting = "varies"
	SetAllowEmpty Setting = "allow_empty"
	SetConfirmed  Setting = "confirmed"
	SetMaxAge     Setting = "max_age_days"
	// These are keys of Options.
	SetMaxUnidentified Setting = "max_unidentified_percent"
	SetMaxNobodys      Setting = "max_nobodys_percent"
)

// A Term is one setting of a contract.
type Term struct {
	Column  string   `json:"column,omitempty"`
	Setting Setting  `json:"setting"`
	Values  []string `json:"values"`
}

// Describe words one of p.Contract.
func (p *Profile) Describe(t Term) *exchange.Message {
	column := p.Label(t.Column)
	values := "“" + strings.Join(t.Values, "”, “") + "”"
	var conditions []*exchange.Message
	for _, value := range t.Values {
		conditions = append(conditions, condition(column, value, 0))
	}
	when := joined(conditions, func(a, b *exchange.Message) *exchange.Message {
		return exchange.Messagef("%v, or %v", a, b)
	})
	if !reading.IsPseudoColumn(column) && !slices.ContainsFunc(t.Values, isPattern) {
		when = exchange.Messagef("column %s says %s", column, values)
	}
	switch {
	case t.Setting == SetInForce && slices.Contains(t.Values, reading.Any):
		return exchange.Messagef("A row counts with any other value of %v.", columnText(column))
	case slices.Equal(t.Values, []string{reading.Passed}) && !strings.HasPrefix(string(t.Setting), "household"):
		return describeDeadline(column, t.Setting)
	}
	switch t.Setting {
	case SetConfirmed:
		return exchange.Messagef("The owner has said what %v means.", columnText(column))
	case SetInForce:
		return exchange.Messagef("A row counts if %v.", when)
	case SetNotInForce:
		return exchange.Messagef("A row does not count if %v.", when)
	case SetHouseholdInForce:
		return exchange.Messagef("The other rows of a household still count if for one of its rows %v.", when)
	case SetHouseholdNotInForce:
		return exchange.Messagef("No row of a household counts if for one of its rows %v.", when)
	case SetNoValue:
		return exchange.Messagef("In column %s, %s stands for no value.", column, values)
	case SetNoEnd:
		return exchange.Messagef("In column %s, %s stands for no end.", column, values)
	case SetRealValues:
		return exchange.Messagef("In column %s, %s is an ordinary value.", column, values)
	case SetUnconfirmed:
		return exchange.Messagef("In column %s, %s is doubtful until the owner confirms its meaning.", column, values)
	case SetGroups:
		return exchange.Messagef("Column %s must have rows for %s.", column, values)
	case SetMonths:
		return exchange.Messagef("Column %s must have rows for each of its last %s months.", column, t.Values[0])
	case SetAllowEmpty:
		return exchange.Messagef("A period with few or no rows in column %s is complete.", column)
	case SetVaries:
		return exchange.Messagef("Column %s is not compared between loads.", column)
	case SetMaxUnidentified:
		return exchange.Messagef("Up to %s%% of the rows may lack a number. Their names are compared instead.",
			t.Values[0])
	case SetMaxNobodys:
		return exchange.Messagef("Up to %s%% of the rows may lack a number, and are then about nobody.", t.Values[0])
	case SetSheets:
		return exchange.Messagef("These sheets are also read: %s.", values)
	case SetIgnoredSheets:
		return exchange.Messagef("These sheets are no part of the register: %s.", values)
	}
	return exchange.Messagef("The data may be at most %s days old.", t.Values[0])
}

// isPattern reports whether a term is not simply a value.
func isPattern(term string) bool {
	return term == "" || term == reading.Passed || strings.HasPrefix(term, reading.Any) || reading.IsDigest(term)
}

func describeDeadline(column string, setting Setting) *exchange.Message {
	switch setting {
	case SetInForce:
		return exchange.Messagef("A row still counts after the date in column %s.", column)
	case SetNotInForce:
		return exchange.Messagef("A row does not count after the date in column %s.", column)
	}
	return exchange.Messagef("The owner has not said whether a row counts after the date in column %s.", column)
}
