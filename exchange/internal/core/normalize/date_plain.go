package normalize

import (
	"strings"
	"time"
)

// PlainDate is Format.Date for only the forms that programs commonly write, such as 2006-01-02, 2006/1/2 15:04,
// 2006年1月2日 and 20060102. It needs no pattern, and so is fast enough for every cell of a load. It returns "" for any
// other cell.
func (f Format) PlainDate(s string) string {
	switch {
	case canonicalDate(s):
		return s
	case len(s) < len("20060102") || s[:2] != "19" && s[:2] != "20":
		return ""
	case startsWithDateTime(s):
		return f.dayInZone(s[:10], plainTime{s[11:13], s[14:16], s[17:19]}, skipFraction(s[19:]))
	case digits(s):
		return compactDay(s)
	}
	date, timeOfDay, timed := strings.Cut(s, " ")
	if timed && !isLocalTime(timeOfDay) {
		return ""
	}
	return separatedDay(date)
}

// A plainTime is the digits of a time of day.
type plainTime struct{ hour, minute, second string }

func (t plainTime) valid() bool {
	belowSixty := func(s string) bool { return len(s) == 2 && digits(s) && s < "60" }
	return len(t.hour) <= 2 && digits(t.hour) && atoi(t.hour) < 24 && belowSixty(t.minute) && belowSixty(t.second)
}

// startsWithDateTime recognises 2006-01-02 15:04:05 and 2006-01-02T15:04:05, as most databases write them.
func startsWithDateTime(s string) bool {
	return len(s) >= len(time.DateTime) && (s[10] == ' ' || s[10] == 'T') && s[13] == ':' && s[16] == ':' &&
		canonicalDate(s[:10])
}

// skipFraction removes the fraction of a second from the start of s.
func skipFraction(s string) string {
	if len(s) > 1 && s[0] == '.' && digits(s[1:2]) {
		return strings.TrimLeft(s[1:], "0123456789")
	}
	return s
}

// dayInZone returns the day of a time that has no zone, or is in UTC or in China's zone.
func (f Format) dayInZone(day string, t plainTime, zone string) string {
	if !t.valid() {
		return ""
	}
	var hoursEast int
	switch zone {
	case "":
		return day
	case "Z", "+00", "+00:00":
	case "+08", "+08:00":
		hoursEast = 8
	default:
		return ""
	}
	instant := time.Date(atoi(day[:4]), time.Month(atoi(day[5:7])), atoi(day[8:]), atoi(t.hour)-hoursEast,
		atoi(t.minute), atoi(t.second), 0, time.UTC)
	if f.Zone != nil && instant.In(f.Zone).Day() == atoi(day[8:]) { // which saves formatting it
		return day
	}
	return f.dayOf(timestamp{instant, true})
}

// compactDay reads 20060102, 200601021504 and 20060102150405.
func compactDay(s string) string {
	switch clock := s[len("20060102"):]; {
	case clock == "":
	case len(clock) == len("1504") && plainTime{clock[:2], clock[2:], "00"}.valid():
	case len(clock) == len("150405") && plainTime{clock[:2], clock[2:4], clock[4:]}.valid():
	default:
		return ""
	}
	return joinDay(s[:4], s[4:6], s[6:8])
}

// separatedDay reads 2006-1-2, 2006/1/2, 2006.1.2 and 2006年1月2日.
func separatedDay(s string) string {
	if canonicalDate(s) {
		return s
	}
	if len(s) < len("2006-1-2") {
		return ""
	}
	var month, day string
	if separator := s[4:5]; strings.Contains("-/.", separator) {
		month, day, _ = strings.Cut(s[5:], separator)
	} else if rest, chinese := strings.CutPrefix(s[4:], "年"); chinese {
		month, day, _ = strings.Cut(strings.TrimSuffix(rest, "日"), "月")
	}
	return joinDay(s[:4], month, day)
}

// joinDay returns "" unless the calendar has the day.
func joinDay(year, month, day string) string {
	if len(month) > 2 || len(day) > 2 || !digits(year) || !digits(month) || !digits(day) ||
		!validDay(atoi(year), atoi(month), atoi(day)) {
		return ""
	}
	return year + "-" + "00"[len(month):] + month + "-" + "00"[len(day):] + day
}

// isLocalTime recognises 9:05, 9:05:01, 9:05 PM and 下午9:05.
func isLocalTime(s string) bool {
	hour, rest, _ := strings.Cut(withoutHalfOfDay(s), ":")
	minute, second, hasSeconds := strings.Cut(rest, ":")
	if !hasSeconds {
		second = "00"
	}
	return plainTime{hour, minute, second}.valid()
}

func withoutHalfOfDay(timeOfDay string) string {
	if strings.HasSuffix(timeOfDay, " AM") || strings.HasSuffix(timeOfDay, " PM") {
		return timeOfDay[:len(timeOfDay)-len(" AM")]
	}
	if strings.HasPrefix(timeOfDay, "上午") || strings.HasPrefix(timeOfDay, "下午") {
		return strings.TrimPrefix(timeOfDay[len("上午"):], " ")
	}
	return timeOfDay
}

func canonicalDate(s string) bool {
	return len(s) == len(time.DateOnly) && s[4] == '-' && s[7] == '-' &&
		digits(s[:4]) && digits(s[5:7]) && digits(s[8:]) && validDay(atoi(s[:4]), atoi(s[5:7]), atoi(s[8:]))
}
