package exchange

import "testing"

func TestInArea(t *testing.T) {
	for _, c := range []struct {
		division, area string
		want           bool
	}{
		{"990102", "990102", true}, {"990102003", "990102", true}, {"990102003004", "990100", true},
		{"990100", "990100", true}, {"991002", "990000", true}, {"110101", "000000", true},
		{"990110", "990110", true}, {"990111", "990110", false}, {"991102", "991000", false},
		{"990100", "990102", false}, {"990000", "990100", false}, {"980102", "990000", false},
		{"9901", "990100", false}, {"99010A", "990100", false}, {"990102", "", false}, {"990102", "9900", false},
	} {
		if got := InArea(c.division, c.area); got != c.want {
			t.Errorf("InArea(%q, %q) = %v", c.division, c.area, got)
		}
	}
}
