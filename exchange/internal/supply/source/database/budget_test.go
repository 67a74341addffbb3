package database

import (
	"testing"
	"time"
)

func TestOneStallDoesNotMakeADatabaseSlow(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		first, others time.Duration
		want          int
	}{
		"quick":        {time.Millisecond, time.Millisecond, sampleSize},
		"stalled once": {time.Minute, time.Millisecond, sampleSize},
		"slow":         {time.Millisecond, 100 * time.Millisecond, 10},
		"very slow":    {time.Minute, time.Minute, 3},
	} {
		lookups := latencies{c.first}
		for len(lookups) < sampleSize && lookups.allows(time.Second) {
			lookups.add(c.others)
		}
		if len(lookups) != c.want {
			t.Errorf("%s: %d lookups, want %d", name, len(lookups), c.want)
		}
	}
}
