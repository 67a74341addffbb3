package fair

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"
)

// A Limit is something that a system or a holder can reach.
type Limit string

// The limits.
const (
	SystemRequests Limit = "system-requests" // concurrent requests
	SystemFiles    Limit = "system-files"    // concurrent file transfers
	SystemRate     Limit = "system-rate"     // requests a second
	SystemDenials  Limit = "system-denials"  // denials by one holder
	HolderRequests Limit = "holder-requests" // concurrent requests to it
	HolderSilent   Limit = "holder-silent"   // it has stopped responding
)

// reportedFor is how long a limit is reported after it was last reached. It exceeds the time for which a stalled
// request keeps its place, and the interval of a scrape.
const reportedFor = time.Minute + 15*time.Second

// Reached says that a system or a holder has reached a limit.
type Reached struct {
	Name  string `json:"name"`
	Limit Limit  `json:"limit"`
}

// A Monitor remembers who has recently reached a limit. The zero value is ready, and nil remembers nothing. It is safe
// for concurrent use.
type Monitor struct {
	mu   sync.Mutex
	last map[Reached]time.Time // mu protects it
}

// Note records that a limit is reached now. The name must be a configured one, never one that a caller has invented.
func (m *Monitor) Note(name string, limit Limit) {
	if m == nil || name == "" {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.last == nil {
		m.last = map[Reached]time.Time{}
	}
	m.last[Reached{name, limit}] = time.Now()
}

// Recent lists what was reached within reportedFor, by name.
func (m *Monitor) Recent() []Reached {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.last, func(_ Reached, at time.Time) bool { return time.Since(at) > reportedFor })
	return slices.SortedFunc(maps.Keys(m.last), func(a, b Reached) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Limit, b.Limit))
	})
}
