package recall

import (
	"testing"
	"time"
)

func TestOnlyAHoldersOwnFinalRecallsAreDropped(t *testing.T) {
	t.Parallel()
	var c recent
	final := func(r *recall) bool { return r.version != 2 }
	c.add(&recall{holder: "other", version: 1}, final)
	now := time.Now()
	for version := uint64(2); version < 2+2048+3; version++ {
		r := &recall{holder: "busy", version: version}
		r.To = now.Add(-time.Duration(version) * time.Hour)
		c.add(r, final)
	}
	if len(c.list) != 2050 || c.list[0].holder != "other" || c.list[1].version != 2 || c.list[2].version != 5 {
		t.Errorf("%d recalls are kept, from versions %d and %d", len(c.list), c.list[1].version, c.list[2].version)
	}
	if d := c.dropped["busy"]; len(c.dropped) != 1 || d.version != 4 || !d.to.Equal(now.Add(-3*time.Hour)) {
		t.Errorf("dropped: %+v", c.dropped)
	}
}
