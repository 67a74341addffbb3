package inquiry

import (
	"maps"
	"sync"
	"time"

	"xinqiao/crypto/gm"
)

// maxLogins bounds the unexpired logins that a node remembers.
const maxLogins = 1 << 16

// expiring is a bounded map whose keys expire. The zero value is empty, and it is safe for concurrent use.
type expiring[V any] struct {
	mu      sync.Mutex
	entries map[gm.Digest]entry[V]
	swept   time.Time
}

type entry[V any] struct {
	value   V
	expires time.Time
}

func (e *expiring[V]) get(key gm.Digest) (V, bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	found, ok := e.entries[key]
	return found.value, ok
}

// add reports whether the key is new. It fails if the map is full.
func (e *expiring[V]) add(key gm.Digest, value V, expires, now time.Time) (bool, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.entries == nil {
		e.entries = map[gm.Digest]entry[V]{}
	}
	if now.Sub(e.swept).Abs() > time.Minute {
		maps.DeleteFunc(e.entries, func(_ gm.Digest, old entry[V]) bool { return old.expires.Before(now) })
		e.swept = now
	}
	if _, ok := e.entries[key]; ok {
		return false, nil
	}
	if len(e.entries) >= maxLogins {
		return false, busy("too many people are logged in")
	}
	e.entries[key] = entry[V]{value, expires}
	return true, nil
}
