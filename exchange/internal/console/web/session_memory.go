package web

import (
	"crypto/rand"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/gm"
)

const (
	maxRemembered = 200 // texts, and reveals
	revealLasts   = 5 * time.Minute
)

// Memory keeps what must stay out of addresses, for as long as a session lasts. It is safe for concurrent use.
type Memory struct {
	mu      sync.Mutex
	texts   []rememberedText // oldest first
	reveals []rememberedReveal
	last    *submission
}

type rememberedText struct{ token, text string }

type rememberedReveal struct {
	index  uint64
	reason string
	until  time.Time
}

func appendBounded[T any](list []T, v T, most int) []T {
	return append(list[max(0, len(list)+1-most):], v)
}

// Remember returns a random token that stands for a text, such as a subject's identifier, in this session's addresses.
func (m *Memory) Remember(text string) (token string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	token = rand.Text()
	m.texts = appendBounded(m.texts, rememberedText{token, text}, maxRemembered)
	return token
}

// Recall returns the text that a token stands for, or "".
func (m *Memory) Recall(token string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if i := slices.IndexFunc(m.texts, func(s rememberedText) bool { return s.token == token }); i >= 0 {
		return m.texts[i].text
	}
	return ""
}

// Reveal lets the session see an entry's subject for a few minutes.
func (m *Memory) Reveal(index uint64, reason string, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.reveals = appendBounded(m.reveals, rememberedReveal{index, reason, now.Add(revealLasts)}, maxRemembered)
}

// Revealed returns the reason for which an entry's subject is still revealed.
func (m *Memory) Revealed(index uint64, now time.Time) (reason string, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, r := range slices.Backward(m.reveals) {
		if r.index == index && now.Before(r.until) {
			return r.reason, true
		}
	}
	return "", false
}

// submission returns the session's last submission if it has the key, and otherwise begins one.
func (m *Memory) submission(key gm.Digest) *submission {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.last == nil || m.last.key != key {
		m.last = &submission{key: key}
	}
	return m.last
}
