package health

import (
	"maps"
	"sync"
	"time"

	"xinqiao/exchange"
)

const (
	// handoverPause is how long after a handover for a member no leader makes another one for it.
	handoverPause = time.Hour
	// maxHandovers bounds the handovers of all members in that time, and so the size of a Report.
	maxHandovers = 8
	// maxAhead is how far in the future another node may date a handover. A later date would prolong the pause.
	maxAhead = time.Minute
)

// handovers has the Unix time of the latest handover for each member.
type handovers map[exchange.Dept]int64

// history remembers the handovers of the last hour. Nodes copy it from each other's reports, so it outlasts a change of
// leader and the restart of a node.
type history struct {
	clock func() time.Time

	mu     sync.Mutex
	latest handovers
}

func (h *history) recent() handovers {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.expire()
	return maps.Clone(h.latest)
}

// allows reports whether there may be a handover for a member now.
func (h *history) allows(member exchange.Dept) bool {
	recent := h.recent()
	return recent[member] == 0 && len(recent) < maxHandovers
}

func (h *history) merge(others handovers) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.expire()
	for member, at := range others {
		fits := h.latest[member] != 0 || len(h.latest) < maxHandovers
		if !fits || !member.Valid() || h.expired(at) || at > h.clock().Add(maxAhead).Unix() {
			continue
		}
		if h.latest == nil {
			h.latest = handovers{}
		}
		h.latest[member] = max(h.latest[member], at)
	}
}

// expire needs mu.
func (h *history) expire() {
	maps.DeleteFunc(h.latest, func(_ exchange.Dept, at int64) bool { return h.expired(at) })
}

func (h *history) expired(at int64) bool { return at < h.clock().Add(-handoverPause-maxSkew).Unix() }
