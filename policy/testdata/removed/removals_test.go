package policy_test

import (
	"fmt"
	"os"
	"strconv"
	"testing"

	"xinqiao/policy"
)

// TestRemovals prints the number of each guard without which every case is decided as before. It
// is compiled by TestEveryGuardCounts alone, into the package whose guards can be taken out.
func TestRemovals(t *testing.T) {
	guards, err := strconv.Atoi(os.Getenv("GUARDS"))
	if err != nil {
		t.Fatal(err)
	}
	cases := matrix()
	if noticed(cases) {
		t.Fatal("a case is decided wrongly with every guard in place")
	}
	for policy.Removed = 1; policy.Removed <= guards; policy.Removed++ {
		if !noticed(cases) {
			fmt.Println("needless", policy.Removed)
		}
	}
}

// noticed reports whether a case is decided wrongly. A guard that keeps the next from a nil
// pointer is noticed by the panic.
func noticed(cases [][]deviation) (wrong bool) {
	defer func() { wrong = wrong || recover() != nil }()
	for _, c := range cases {
		if _, wrong := judge(c); wrong != "" {
			return true
		}
	}
	return len(taken()) > 0 || len(agelessMinors()) > 0 || len(misjudgedPersons()) > 0
}
