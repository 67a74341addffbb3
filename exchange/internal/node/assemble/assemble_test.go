package assemble

import (
	"context"
	"slices"
	"testing"
)

func TestJobsWaitForTheReconciliationUnlessTheyGiveAReason(t *testing.T) {
	t.Parallel()
	for reconciled, want := range map[bool][]string{false: {"early"}, true: {"plain", "no reason", "early"}} {
		var ran []string
		job := func(name string) Job { return func(context.Context) { ran = append(ran, name) } }
		p := Part{Jobs: []Job{job("plain")}, Early: []Early{{Run: job("no reason")}, {job("early"), "it only reads"}}}
		clockAgreed := func(context.Context) bool { return true }
		for _, run := range p.AllJobs(func(context.Context) bool { return reconciled }, clockAgreed) {
			run(t.Context())
		}
		if !slices.Equal(ran, want) {
			t.Errorf("reconciled %t: ran %v, want %v", reconciled, ran, want)
		}
	}
}
