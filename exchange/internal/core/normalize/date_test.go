package normalize

import (
	"strings"
	"testing"

	"xinqiao/exchange"
)

// checkPlainDate reports whether PlainDate reads the cell. If so, the patterns must read the same day.
func checkPlainDate(t *testing.T, cell string) bool {
	f := Format{Zone: exchange.Zone()}
	got := f.PlainDate(cell)
	if got == "" {
		return false
	}
	if want, err := f.parseTime(fold(Text(cell))); err != nil || got != f.dayOf(want) {
		t.Errorf("PlainDate(%q) = %s, want %v, %v", cell, got, want, err)
	}
	return true
}

func TestPlainDateAgreesWithThePatterns(t *testing.T) {
	parts := []string{"", "0", "00", "1", "02", "12", "13", "29", "31", "001", "x"}
	separators := []string{"", "-", "/", ".", " ", "年", "月"}
	for _, first := range separators {
		for _, second := range separators {
			for _, month := range parts {
				for _, day := range parts {
					checkPlainDate(t, "2023"+first+month+second+day)
					checkPlainDate(t, "2023"+first+month+second+day+"日")
				}
			}
		}
	}
	for _, day := range []string{"2023-12-31", "2023/1/2", "2023.1.2", "2023年1月2日", "20231231"} {
		for _, separator := range []string{"", " ", "   ", "T", " 下午", " 上午 "} {
			for clock := range strings.SplitSeq(",0:00,9:5,23:59,24:00,23:59:60,23:59:59,9:05:01.25,0905,235959,246000,9", ",") {
				for zone := range strings.SplitSeq(",Z,+08,-08,+0800,-05:30,+23:00,+08:60, Z, PM", ",") {
					checkPlainDate(t, day+separator+clock+zone)
				}
			}
		}
	}
}

func TestCommonDatesNeedNoPattern(t *testing.T) {
	for cell, want := range map[string]string{
		"2023-03-04": "2023-03-04", "2023/3/4": "2023-03-04", "2023.3.4": "2023-03-04", "20230304": "2023-03-04",
		"2023年3月4日": "2023-03-04", "2023/3/4 9:05": "2023-03-04", "2023-03-04 23:05:01.25": "2023-03-04",
		"20230304230501": "2023-03-04", "2023-03-04T23:05:01": "2023-03-04", "2023-03-04 23:05:01+08": "2023-03-04",
		"2023-03-04 23:05:01": "2023-03-04", "2023/3/4 11:05:01 PM": "2023-03-04", "2023/3/4 下午 11:05": "2023-03-04",
		"2023-03-04T16:00:00Z": "2023-03-05", "2023-03-04T23:00:00+08:00": "2023-03-04",
	} {
		if got := (Format{}).PlainDate(cell); got != want || !checkPlainDate(t, cell) {
			t.Errorf("PlainDate(%q) = %q, want %s", cell, got, want)
		}
	}
}

func FuzzPlainDate(f *testing.F) {
	for _, seed := range []string{"2023-03-04T16:00:00.5+08:00", "2023/3/4 9:05", "2023年3月4日", "20230304230501"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, cell string) { checkPlainDate(t, cell) })
}
