package nodetest

import (
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
)

func TestAwaitEntries(t *testing.T) {
	running := []exchange.Dept{demodata.Gongan, demodata.Minzheng, demodata.Renshe}
	lag := map[exchange.Dept]time.Duration{demodata.Minzheng: 10 * time.Second, demodata.Renshe: 20 * time.Second}
	for _, tc := range []struct {
		readers []exchange.Dept
		want    time.Duration
	}{
		{[]exchange.Dept{demodata.Gongan}, 0},
		{[]exchange.Dept{demodata.Minzheng}, lag[demodata.Minzheng]},
		{nil, lag[demodata.Renshe]},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			progress := func(dept exchange.Dept) (applied, indexed uint64) {
				if time.Since(start) < lag[dept] {
					return 7, 6
				}
				return 7, 7
			}
			awaitEntries(t, progress, running, tc.readers)
			if got := time.Since(start).Truncate(time.Second); got != tc.want {
				t.Errorf("readers %v: waited %s, want %s", tc.readers, got, tc.want)
			}
		})
	}
}
