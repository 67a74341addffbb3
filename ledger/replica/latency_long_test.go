//go:build long

package replica

import (
	"fmt"
	"testing"
	"time"

	"xinqiao/exchange"
)

// TestSlowEverywhere: when all disks are slow, each node hands over once at most.
func TestSlowEverywhere(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.crash = func(_ exchange.Dept, point string) {
		if point == "log-before-write" {
			time.Sleep(2 * slowWrite)
		}
	}
	for _, v := range c.voters {
		c.start(v.Dept)
	}
	c.leader()
	for i := range 6 * latencyWrites {
		c.propose("aa", fmt.Sprint("frame-", i))
	}
	for _, v := range c.voters {
		if s := c.node(v.Dept).Stats(); s.Yielded > 1 {
			t.Errorf("%s handed over %d times", v.Dept, s.Yielded)
		}
	}
}
