//go:build race

package nodetest

import "time"

// heartbeat is twice the default: the race detector slows nodes so much that leaders would lose their lease.
const heartbeat = 2 * time.Second
