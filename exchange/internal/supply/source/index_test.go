package source

import (
	"errors"
	"fmt"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source/quality"
)

func TestSuspectsAreBounded(t *testing.T) {
	t.Parallel()
	var s suspects
	stranger := []string{"990102198808080037"}
	for line := range 2 * maxSuspects { // each identifier twice
		s.add(suspect{normalize.ID{State: normalize.Damaged, Key: fmt.Sprint("A", line/2)}, line})
	}
	if err := s.check(stranger); err != nil {
		t.Errorf("at the limit: %v", err)
	}
	s.add(suspect{normalize.ID{State: normalize.Damaged, Key: "B"}, 7})
	if err := s.check(stranger); !errors.Is(err, ErrQuarantined) || len(s.List) != maxSuspects {
		t.Errorf("above the limit: %v, %d kept", err, len(s.List))
	}
}

// indexOf indexes rows of one subject, each with the given value.
func indexOf(t *testing.T, id, value string, rows int) *Index {
	item, err := newMapping(exchange.CatalogueItem{Fields: []exchange.CatalogueField{{Name: "v", Type: "text"}}},
		exchange.Person, nil, Office{})
	if err != nil {
		t.Fatal(err)
	}
	x, err := NewIndex(item, "id", []string{"v"}, Office{Engine: gm.Emmansun(), IndexDir: t.TempDir()}, true)
	for line := 1; line <= rows && err == nil; line++ {
		err = x.Add(Row{Line: line, Subjects: []string{id}, Values: []string{value}})
	}
	if err := errors.Join(err, x.Finish(t.Context(), LoadState{})); err != nil {
		t.Fatal(err)
	}
	x.EndBuild()
	t.Cleanup(x.Close)
	return x
}

func TestFirstDuplicatesAreReported(t *testing.T) {
	t.Parallel()
	r := indexOf(t, "990102198808080037", "", 2*quality.MaxFindings+10).Report
	if n := len(r.Findings); r.Duplicates != 2*quality.MaxFindings+9 || n != quality.MaxFindings ||
		r.Findings[n-1].Line != n+1 {
		t.Errorf("%d duplicates, %d findings, the last %+v", r.Duplicates, n, r.Findings[n-1])
	}
}
