package matter

import (
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
)

// MaxMonths bounds N in last-N-months.
const MaxMonths = 600

// ParamsAt returns the parameters of the request for an application made at t. It resolves this-year, last-year,
// last-month and last-N-months by the calendar in Beijing. The months are complete ones: they end before t's month.
func (n Need) ParamsAt(t time.Time) exchange.Params {
	if len(n.Params) == 0 {
		return nil
	}
	params := make(exchange.Params, len(n.Params))
	for name, value := range n.Params {
		params[name], _ = ResolveParam(value, t)
	}
	return params
}

// ResolveParam returns the value at t. It reports false for a value that is neither relative nor a period.
func ResolveParam(value string, t time.Time) (string, bool) {
	year, month := t.In(exchange.Zone()).Year(), exchange.MonthOf(t)
	switch value {
	case "this-year":
		return strconv.Itoa(year), true
	case "last-year":
		return strconv.Itoa(year - 1), true
	case "last-month":
		value = "last-1-months"
	}
	rest, relative := strings.CutPrefix(value, "last-")
	if !relative {
		_, _, ok := exchange.ParsePeriod(value)
		return value, ok
	}
	count, months := strings.CutSuffix(rest, "-months")
	n, err := strconv.Atoi(count)
	if !months || err != nil || n < 1 || n > MaxMonths {
		return value, false
	}
	return exchange.Period{First: month - exchange.Month(n), Last: month - 1}.String(), true
}
