package normalize

import (
	"strings"
	"time"
)

// PlainDate is Format.Date for only the forms that programs commonly write, such as 2006-01-02, 2006/1/2 15:04,
// 2006年1月2日 and 20060102. It needs no pattern, and so is fast enough for every cell of a load. It returns "" for any
// other cell.
func (f Format) PlainDate(s string) string {
	if canonicalDate(s) {
		return s
	}
	if len(s) < len("20060102") || s[:2] != "19" && s[:2] != "20" {
		return ""
	}
	if isDateTime(s) {
		return s[:len(time.DateOnly)]
	}
	if digits(s) {
		return compactDay(s)
	}
	date, timeOfDay, timed := strings.Cut(s, " ")
	if !timed && len(s) > len(time.DateOnly) && s[len(time.DateOnly)] == 'T' {
		date, timeOfDay, timed = strings.Cut(s, "T")
	}
	day := separatedDay(date)
	if day == "" || !timed {
		return day
	}
	return f.dayAt(day, timeOfDay)
}

// isDateTime reports whether s is a valid 2006-01-02 15:04:05, the form of most databases.
func isDateTime(s string) bool {
	return len(s) == len(time.DateTime) && s[10] == ' ' && s[13] == ':' && s[16] == ':' && canonicalDate(s[:10]) &&
		validClock(s[11:13], s[14:16], s[17:])
}

// compactDay reads 20060102, 200601021504 and 20060102150405.
func compactDay(s string) string {
	switch clock := s[len("20060102"):]; {
	case clock == "":
	case len(clock) == len("1504") && validClock(clock[:2], clock[2:], "00"):
	case len(clock) == len("150405") && validClock(clock[:2], clock[2:4], clock[4:]):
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

// dayAt returns the day of a time such as 9:05 PM, or 15:04:05.999 in no zone, in UTC or in China's.
func (f Format) dayAt(day, timeOfDay string) string {
	var zone string
	if at := strings.IndexAny(timeOfDay, "Z+"); at >= 0 {
		zone = timeOfDay[at:]
		timeOfDay = timeOfDay[:at]
	} else {
		timeOfDay = withoutHalfOfDay(timeOfDay)
	}
	hour, rest, _ := strings.Cut(timeOfDay, ":")
	minute, rest, hasSeconds := strings.Cut(rest, ":")
	second, fraction, hasFraction := strings.Cut(rest, ".")
	if !hasSeconds {
		second = "00"
	}
	if !validClock(hour, minute, second) || hasFraction && !digits(fraction) {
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
	instant := time.Date(atoi(day[:4]), time.Month(atoi(day[5:7])), atoi(day[8:]), atoi(hour)-hoursEast, atoi(minute),
		atoi(second), 0, time.UTC)
	return f.dayOf(timestamp{instant, true})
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

func validClock(hour, minute, second string) bool {
	belowSixty := func(s string) bool { return len(s) == 2 && digits(s) && s < "60" }
	return len(hour) <= 2 && digits(hour) && atoi(hour) < 24 && belowSixty(minute) && belowSixty(second)
}

func canonicalDate(s string) bool {
	return len(s) == len(time.DateOnly) && s[4] == '-' && s[7] == '-' &&
		digits(s[:4]) && digits(s[5:7]) && digits(s[8:]) && validDay(atoi(s[:4]), atoi(s[5:7]), atoi(s[8:]))
}
