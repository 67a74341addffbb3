package template

import (
	"fmt"
	"regexp"
	"strings"
	"time"
)

var timeFormat = regexp.MustCompile(`^(?:yyyy|MM|dd|HH|mm|ss|[-/.: T年月日])+$`)

// FormatTime writes a time in a placeholder's format, such as yyyyMMdd.
func FormatTime(t time.Time, format string) (string, error) {
	layout, err := TimeLayout(format)
	return t.Format(layout), err
}

// TimeLayout translates a placeholder's format for package time.
func TimeLayout(format string) (string, error) {
	if !timeFormat.MatchString(format) {
		return "", fmt.Errorf("time format %q: use yyyy, MM, dd, HH, mm and ss", format)
	}
	layout := strings.NewReplacer("yyyy", "2006", "MM", "01", "dd", "02", "HH", "15", "mm", "04", "ss", "05")
	return layout.Replace(format), nil
}
