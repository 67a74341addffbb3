package match

import (
	"fmt"
	"iter"
	"slices"
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

func people(count int) iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		for n := 0; n < count && yield(fmt.Sprint(n), "name"); n++ {
		}
	}
}

func TestWrongNamesMustExceedBothLimits(t *testing.T) {
	for _, c := range []struct {
		wrong, found int
		denied       bool
	}{{10, 0, false}, {11, 0, true}, {11, 208, true}, {11, 209, false}} {
		findings := slices.Concat(slices.Repeat([]exchange.Presence{exchange.PresenceOtherName}, c.wrong),
			slices.Repeat([]exchange.Presence{exchange.PresenceFound}, c.found),
			slices.Repeat([]exchange.Presence{exchange.PresenceAbsent, exchange.PresenceUnsure}, 500))
		r, table, err := newResult(gm.Emmansun(), people(len(findings)), findings)
		if err != nil || r.WrongNames != c.denied || (table == nil) != c.denied {
			t.Errorf("%+v: got %+v, %v", c, r, err)
		}
	}
}

func TestResultMustLieWithinTheRoll(t *testing.T) {
	for rows, valid := range map[string]bool{
		"":                      true,
		"0,found,\n2,unsure,\n": true,
		"3,found,\n":            false,
		"2,found,\n0,found,\n":  false,
		"0,found,\n0,found,\n":  false,
		"0,absent,\n":           false,
		"0\n":                   false,
	} {
		if err := readHits([]byte("id,result,_invalid\n"+rows), people(3), func(int, hit) {}); (err == nil) != valid {
			t.Errorf("%q: %v", rows, err)
		}
	}
}

func TestFormat(t *testing.T) {
	golden.Whole(t, "chunk", chunk{Admission: ledger.ID{1, 15: 3}, Size: 3 << 20, Number: 2, Sealed: []byte("sealed")})
	findings := []exchange.Presence{exchange.PresenceFound, exchange.PresenceAbsent, exchange.PresenceOtherName}
	r, table, err := newResult(gm.Emmansun(), people(3), findings)
	if err != nil || r.Hits != 2 || string(table) != "id,result,_invalid\n0,found,\n2,unsure,\n" {
		t.Errorf("got %+v with %q: %v", r, table, err)
	}
}

func FuzzReadHits(f *testing.F) {
	f.Add("id,result,_invalid\n0,found,\n2,unsure,\n")
	f.Fuzz(func(t *testing.T, table string) {
		_ = readHits([]byte(table), people(3), func(position int, h hit) {
			if h.ID != fmt.Sprint(position) {
				t.Errorf("got %+v at %d", h, position)
			}
		})
	})
}
