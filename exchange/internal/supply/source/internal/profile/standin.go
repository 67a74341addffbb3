package profile

import (
	"maps"
	"regexp"
	"strings"

	"xinqiao/exchange/internal/core/normalize"
)

var (
	defaultDate   = regexp.MustCompile(`^(?:19(?:01|04|70)-01-01|1969-12-31|(?:2099|2999|9999)-(?:01-01|12-31))$`)
	defaultNumber = regexp.MustCompile(`^(?:-1|-9{2,}|9{5,})(?:\.0+|\.9+)?$`)
	// eventTitle matches dates that cannot lie in the future.
	eventTitle = regexp.MustCompile(`(?i)死亡|去世|火化|出生|注销|离婚|结婚|登记|death|died|birth|cancel|delete`)
)

// standIn returns a cell's canonical value if systems often store it for "no value".
func standIn(role Role, cell string) string {
	switch {
	case role == Text && isProgramsNull(cell):
		return cell
	case role == Amount && (cell[0] == '-' || strings.HasPrefix(cell, "999") || strings.HasPrefix(cell, "99,9")):
		number, _ := normalize.Number(cell)
		return defaultNumber.FindString(number)
	case role == Date && len(cell) >= len("20060102"):
		switch cell[:4] { // parsing every date would be slow
		case "1901", "1904", "1969", "1970", "2099", "2999", "9999", "01/0", "1/1/":
			day, _ := normalize.Format{}.Date(cell)
			return defaultDate.FindString(day)
		}
	}
	return ""
}

// IsStandIn reports whether systems often store a trimmed value for "no value".
func IsStandIn(role Role, value string) bool { return value != "" && standIn(role, value) != "" }

func isProgramsNull(cell string) bool {
	switch cell {
	case "nan", "NaN", "NaT", "<NA>", "None", "nil", "<nil>", "undefined", "<NULL>", "Null":
		return true
	}
	return false
}

// Implausible reports whether a trimmed cell is a stand-in that is hardly ever real, even in a single row.
func Implausible(role Role, cell string) bool {
	if cell == "" || role == Date {
		return false
	}
	value := standIn(role, cell)
	return value != "" && (value[0] != '9' || countDigits(value) > 6)
}

// dropPlausibleStandIns keeps those that are too frequent to be real. A far date is how an open end is written.
func (c *Column) dropPlausibleStandIns() {
	maps.DeleteFunc(c.StandIns, func(value string, rows int) bool {
		if c.Role == Date && value > "2000" {
			return !eventTitle.MatchString(c.Title + c.Name)
		}
		return !Implausible(c.Role, value) && (rows < 3 || 100*rows < c.Shape.Rows)
	})
}
