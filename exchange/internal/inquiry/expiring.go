package inquiry

import (
	"maps"
	"sync"
	"time"

	"xinqiao/crypto/gm"
)

// maxLogins bounds the unexpired logins that a node remembers.
const maxLogins = 1 << 16

// expiring is a bounded set whose keys expire. The zero value is empty, and it is safe for concurrent use.
type expiring struct {
	mu      sync.Mutex
	expires map[gm.Digest]time.Time
	swept   time.Time
}

func (e *expiring) has(key gm.Digest) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	_, ok := e.expires[key]
	return ok
}

// add reports whether the key is new. It fails if the set is full.
func (e *expiring) add(key gm.Digest, expires, now time.Time) (bool, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.expires == nil {
		e.expires = map[gm.Digest]time.Time{}
	}
	if now.Sub(e.swept).Abs() > time.Minute {
		maps.DeleteFunc(e.expires, func(_ gm.Digest, at time.Time) bool { return at.Before(now) })
		e.swept = now
	}
	if _, ok := e.expires[key]; ok {
		return false, nil
	}
	if len(e.expires) >= maxLogins {
		return false, busy("too many people are logged in")
	}
	e.expires[key] = expires
	return true, nil
}
