package quality

import (
	"cmp"
	"slices"
	"strings"

	"xinqiao/exchange"
)

// A Check is the result of one test of whether a database or service shows the node all of its current data.
type Check struct {
	// Name is lag, row_security, masking, row_limit, warnings, totals, identifiers or paging.
	Name   string      `json:"name"`
	Result CheckResult `json:"result"`
	// Withholds says which responses the item does not give until the check is settled.
	Withholds Withholding `json:"withholds,omitempty"`
	// Grant is the SQL with which the database's administrator can settle the check, if there is any.
	Grant string `json:"grant,omitempty"`
	// Detail has the result and its cause. Unless the result is fine, the consequence and the remedies follow.
	Detail string `json:"detail"`
	// DetailKeys are the sentences of Detail in translatable form.
	DetailKeys []*exchange.Message `json:"detailKeys,omitempty"`
}

// CheckResult is the outcome of a Check.
type CheckResult string

// The results. Anything but CheckFine needs attention.
const (
	CheckFine    CheckResult = "fine"
	CheckNotFine CheckResult = "not_fine"
	CheckUnknown CheckResult = "unknown" // it cannot be checked with the node's account
)

// Withholding names the responses that an item does not give. It is empty if it gives all.
type Withholding string

// The kinds of withholding.
const (
	WithholdsAbsences Withholding = "absences" // "no record", lists, totals, tables and matches
	WithholdsAll      Withholding = "all"
)

// Explained returns the check with its Detail. cause is nil if the check has not run.
func (c Check) Explained(cause, remedy *exchange.Message) Check {
	c.DetailKeys = append(c.DetailKeys, c.headline(cmp.Or(cause, exchange.Messagef("the check has not run yet"))))
	if c.Result != CheckFine {
		c.DetailKeys = append(c.DetailKeys, c.consequence(), remedy)
	}
	if c.Grant != "" {
		c.DetailKeys = append(c.DetailKeys, exchange.Messagef("Or have the database's administrator run this, "+
			"and then run xinqiao source reload: %s", c.Grant))
	}
	c.Detail = c.Message().Error()
	return c
}

// Message returns Detail as one translatable message.
func (c Check) Message() *exchange.Message {
	if len(c.DetailKeys) == 0 {
		return exchange.Messagef("%s", c.Detail)
	}
	message := c.DetailKeys[0]
	for _, next := range c.DetailKeys[1:] {
		message = exchange.Messagef("%v. %v", message, next)
	}
	return message
}

// Notice tells an officer that the check needs attention. Unlike Detail, it has nothing that the source has said.
func (c Check) Notice() *exchange.Message {
	return exchange.Messagef("The source's check for %v needs attention. %v. "+
		"Ask the node's operator to run xinqiao source check.", checkTitle(c.Name), c.consequence())
}

func checkTitle(name string) *exchange.Message {
	switch name {
	case "lag":
		return exchange.Messagef("replica lag")
	case "row_security":
		return exchange.Messagef("row-level security")
	case "masking":
		return exchange.Messagef("data masking")
	case "row_limit":
		return exchange.Messagef("row limits")
	case "warnings":
		return exchange.Messagef("server warnings")
	case "totals":
		return exchange.Messagef("reloaded tables")
	case "identifiers":
		return exchange.Messagef("spelling of identifiers")
	case "paging":
		return exchange.Messagef("paging")
	}
	return exchange.Messagef("%s", strings.ReplaceAll(name, "_", " ")) // from a later release
}

func (c Check) headline(cause *exchange.Message) *exchange.Message {
	switch c.Result {
	case CheckFine:
		return exchange.Messagef("%v: fine (%v)", checkTitle(c.Name), cause)
	case CheckNotFine:
		return exchange.Messagef("%v: NOT FINE (%v)", checkTitle(c.Name), cause)
	}
	return exchange.Messagef("%v: CANNOT BE CHECKED (%v)", checkTitle(c.Name), cause)
}

func (c Check) consequence() *exchange.Message {
	switch c.Withholds {
	case WithholdsAll:
		return exchange.Messagef("Until this is settled, the item gives no response")
	case WithholdsAbsences:
		return exchange.Messagef(`Until this is settled, the item gives no "no record", list, total, table or match`)
	}
	return exchange.Messagef("Requests about the rows concerned fail")
}

// OpenChecks returns the checks whose result is not fine.
func (r Report) OpenChecks() []Check {
	return slices.DeleteFunc(slices.Clone(r.Checks), func(c Check) bool { return c.Result == CheckFine })
}
