package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestBudgetsFollowTheSpeedDuringTheRun(t *testing.T) {
	file := filepath.Join(t.TempDir(), "budgets")
	if err := os.WriteFile(file, []byte("default 0 10\ntotal 0 20"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name     string
		factors  []float64 // one for each interval
		a, b     float64   // CPU seconds of two packages
		exceeded string
	}{
		{"fast machine", []float64{0.5, 0.5}, 10, 10, ""},
		{"costly package", []float64{1, 1}, 11, 1, "a exceeds"},
		{"slow only in the middle", []float64{1, 2, 1, 1}, 19, 5, ""},
		{"above the peak", []float64{1, 2, 1, 1}, 21, 1, "a exceeds"},
		{"above the mean", []float64{1, 2, 1, 1}, 13, 13, "total exceeds"},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			tests := func() error {
				time.Sleep(time.Duration(len(c.factors))*sampleInterval - time.Second)
				return nil
			}
			slower, err := slowdownDuring(tests, func() (float64, error) {
				return c.factors[time.Since(start)/sampleInterval] * referenceSeconds, nil
			})
			if err != nil {
				t.Fatal(err)
			}
			err = checkBudgets(file, map[string]*usage{"a": {cpu: c.a}, "b": {cpu: c.b}}, slower)
			if (err == nil) != (c.exceeded == "") || err != nil && !strings.HasPrefix(err.Error(), c.exceeded) {
				t.Errorf("%s: got %v, want %q", c.name, err, c.exceeded)
			}
		})
	}
}

func TestSlowdownReportsErrors(t *testing.T) {
	failure := errors.New("cannot start")
	for _, c := range []struct{ tests, sample error }{{tests: failure}, {sample: failure}} {
		_, err := slowdownDuring(func() error { return c.tests }, func() (float64, error) { return 1, c.sample })
		if !errors.Is(err, failure) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}
