package normalize

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
)

// maxNumber is the longest number that an item's schema allows, in characters.
const maxNumber = 18

var (
	// decimal captures the sign before or after a currency symbol, the integer part, the fraction and the exponent.
	decimal = regexp.MustCompile(`^(?:([-+]?) ?¥?|¥ ?([-+])) ?(\d*|[1-9]\d{0,2}(?:[, ']\d{3})+)(?:\.(\d*))?` +
		`(?:[Ee]([-+]?\d{1,2}))? ?元?$`)
	decimalComma = regexp.MustCompile(`^[-+]?[\d. ]+,\d+$`)
)

// Number returns a plain decimal, or "" for a marker for no value. It keeps the decimal places: 1,450.00 is 1450.00.
// A comma only ever separates thousands.
func Number(raw string) (string, error) {
	if canonicalNumber(raw) {
		return raw, nil
	}
	s := Text(raw)
	if strings.ContainsAny(s, "⁰¹²³⁴⁵⁶⁷⁸⁹①②③④⑤⑥⑦⑧⑨") { // NFKC would turn an exponent or footnote into a digit
		return "", badNumber("the value is not a number")
	}
	if s = fold(s); noValue(s) {
		return "", nil
	}
	if strings.HasPrefix(s, "(") && strings.HasSuffix(s, ")") { // accounting format
		s = "-" + s[1:len(s)-1]
	}
	m := decimal.FindStringSubmatch(s)
	switch {
	case m == nil && decimalComma.MatchString(s):
		return "", badNumber("the number has a decimal comma")
	case m == nil || m[3]+m[4] == "":
		return "", badNumber("the value is not a number")
	}
	all := thousands.Replace(m[3]) + m[4]
	exponent, _ := strconv.Atoi(m[5]) // zero if there is none
	places := len(m[4]) - exponent
	if places < 0 {
		return "", roundedValue()
	}
	all = strings.Repeat("0", places) + all
	point := len(all) - places
	s = strings.TrimPrefix(m[1]+m[2], "+") + cmp.Or(strings.TrimLeft(all[:point], "0"), "0") + "." + all[point:]
	if len(s) > maxNumber {
		s = strings.TrimRight(s, "0")
	}
	if s = strings.TrimSuffix(s, "."); len(s) > maxNumber {
		return "", &Error{Cause: "the number has more than 18 characters",
			Remedy: "round it, or give the field the type text"}
	}
	return s, nil
}

var thousands = strings.NewReplacer(",", "", " ", "", "'", "")

func canonicalNumber(s string) bool {
	whole, fraction, hasPoint := strings.Cut(strings.TrimPrefix(s, "-"), ".")
	return len(s) <= maxNumber && digits(whole) && (whole[0] != '0' || whole == "0") && (!hasPoint || digits(fraction))
}

func badNumber(cause string) error {
	return &Error{Cause: cause, Remedy: "write the number as 1234.5, without a unit"}
}

func roundedValue() error {
	return &Error{Cause: "the value is in scientific notation and may have lost digits",
		Remedy: "export the column again as text, or with all its digits"}
}
