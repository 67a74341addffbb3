package normalize

import (
	"testing"
	"time"
)

func TestPlainDateAgreesWithThePatterns(t *testing.T) {
	parts := []string{"", "0", "00", "1", "02", "12", "13", "29", "31", "001", "x"}
	separators := []string{"", "-", "/", ".", " "}
	plain := 0
	for _, first := range separators {
		for _, second := range separators {
			for _, month := range parts {
				for _, day := range parts {
					cell := "2023" + first + month + second + day
					got := PlainDate(cell)
					if got == "" {
						continue
					}
					plain++
					if want, err := (Format{}).parseTime(cell); err != nil || got != want.Format(time.DateOnly) {
						t.Errorf("PlainDate(%q) = %s, want %v, %v", cell, got, want, err)
					}
				}
			}
		}
	}
	if plain == 0 {
		t.Error("no date is plain")
	}
}
