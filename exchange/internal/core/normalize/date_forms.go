package normalize

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

var (
	weekday    = regexp.MustCompile(`^(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]*,? | ?星期.`)
	zoneName   = regexp.MustCompile(`(Z|[+-]\d\d:\d\d)\[[\w/+:-]+\]$`)                      // Java's ZonedDateTime
	xsDate     = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)(?:Z|[+-][01]\d:[0-5]\d)$`)          // a day, not an instant
	javaDate   = regexp.MustCompile(`^(\w{3} \d\d) ([\d:]{8}) (?:C[SD]T|(\S+)) (\d{4})$`)   // Date.toString
	dotNetDate = regexp.MustCompile(`^\\?/Date\((-?\d{1,15})(?:[+-]\d{4})?\)\\?/$`)         // in UTC
	dayFirst   = regexp.MustCompile(`^(\d\d?)[ -]([A-Za-z]+)[ -](\d{4})`)                   // 20 May 2017
	monthFirst = regexp.MustCompile(`^([A-Za-z]+|\d\d?月) +(\d\d?),? (\d{4})(?:,? +(.*))?$`) // May 20, 2017
	tens       = regexp.MustCompile(`([23]?)十([1-9]?)`)
	numerals   = strings.NewReplacer("〇", "0", "○", "0", "零", "0", "二O", "20", "一", "1", "二", "2", "三", "3",
		"四", "4", "五", "5", "六", "6", "七", "7", "八", "8", "九", "9", "元月", "1月", "廿", "2十", "卅", "3十")
)

// numericDate rewrites a date with names or Chinese numerals, or in a standard form of XML, Java or .NET, with the
// year first.
func numericDate(s string) string {
	if m := dotNetDate.FindStringSubmatch(s); m != nil {
		ms, _ := strconv.ParseInt(m[1], 10, 64) // 15 digits fit
		return time.UnixMilli(ms).UTC().Format(time.RFC3339)
	}
	s = tens.ReplaceAllStringFunc(numerals.Replace(weekday.ReplaceAllString(s, "")), func(number string) string {
		before, after, _ := strings.Cut(number, "十")
		return strconv.Itoa(10*max(1, atoi(before)) + atoi(after))
	})
	s = xsDate.ReplaceAllString(zoneName.ReplaceAllString(s, "$1"), "$1")
	s = dayFirst.ReplaceAllString(javaDate.ReplaceAllString(s, "$1 $4 $2$3"), "$2 $1 $3")
	if m := monthFirst.FindStringSubmatch(s); m != nil {
		for _, layout := range [...]string{"Jan", "January", "1月"} {
			if t, err := time.Parse(layout, m[1]); err == nil {
				return fmt.Sprintf("%s-%d-%s %s", m[3], t.Month(), m[2], m[4])
			}
		}
	}
	return s
}
