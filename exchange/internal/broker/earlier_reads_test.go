package broker

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/rule"
)

// A daily limit counts each of that day's reads once, whether or not a limit was in force at the time.
func TestNewDailyLimitCountsEarlierReads(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, limit := range map[string]func(w *world, n uint64){
		"per_officer_day": func(w *world, n uint64) {
			w.publishRule("per_case: 10", fmt.Sprint("per_officer_day: ", n))
		},
		"per_day": func(w *world, n uint64) {
			text := strings.Replace(restrictionsText(asker), "handlers,", fmt.Sprintf("handlers, per_day: %d,", n), 1)
			w.publish(asker, w.bundle(w.t, asker, n, rule.RestrictionsFile, text))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				q, noRecord := question(""), question("")
				noRecord.Subject = stranger()
				w.wantCodes(w.reading(q)) // yesterday's read does not count
				w.pass(24 * time.Hour)
				w.wantCodes(w.reading(q))
				w.wantCodes(w.reading(noRecord))
				limit(w, 2)
				w.wantCodes(w.reading(q), exchange.DenyExhausted)
				for _, n := range []uint64{3, 4} {
					limit(w, n)
					w.wantCodes(w.reading(q))
					w.sites[holder].restart()
					w.wantCodes(w.reading(q), exchange.DenyExhausted)
				}
				w.pass(7 * time.Hour) // midnight in Beijing
				w.wantCodes(w.reading(q))
			})
		})
	}
}
