package console

import (
	"crypto/rand"
	"slices"
	"sync"
	"time"
)

const (
	maxRemembered = 200 // subjects, and reveals
	revealLasts   = 5 * time.Minute
)

// memory keeps what must stay out of addresses, for as long as a session lasts. It is safe for concurrent use.
type memory struct {
	mu       sync.Mutex
	subjects []rememberedSubject // oldest first
	reveals  []rememberedReveal
}

type rememberedSubject struct{ token, id string }

type rememberedReveal struct {
	index  uint64
	reason string
	until  time.Time
}

func appendBounded[T any](list []T, v T) []T {
	return append(list[max(0, len(list)+1-maxRemembered):], v)
}

// remember returns a random token that stands for a subject's identifier in this session's addresses.
func (m *memory) remember(id string) (token string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	token = rand.Text()
	m.subjects = appendBounded(m.subjects, rememberedSubject{token, id})
	return token
}

// subject returns the identifier that a token stands for, or "".
func (m *memory) subject(token string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if i := slices.IndexFunc(m.subjects, func(s rememberedSubject) bool { return s.token == token }); i >= 0 {
		return m.subjects[i].id
	}
	return ""
}

func (m *memory) reveal(index uint64, reason string, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.reveals = appendBounded(m.reveals, rememberedReveal{index, reason, now.Add(revealLasts)})
}

// revealed returns the reason for which an entry's subject is still revealed.
func (m *memory) revealed(index uint64, now time.Time) (reason string, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, r := range slices.Backward(m.reveals) {
		if r.index == index && now.Before(r.until) {
			return r.reason, true
		}
	}
	return "", false
}
