package web

import (
	"crypto/rand"
	"encoding/base64"
	"net/http"
	"sync"
	"time"

	"xinqiao/crypto/gm"
)

const (
	sessionCookie = "__Host-xinqiao-session"
	idle          = 15 * time.Minute
	longest       = 8 * time.Hour // whatever the activity
)

// sessions are held in memory, by the hash of their token: a restart ends them
// all, and a dump of memory holds no token.
type sessions struct {
	cookie string // its name; browsers share cookies between the ports of a host, as in the demo
	engine gm.Engine
	clock  func() time.Time

	mu sync.Mutex
	// mu protects open.
	open map[gm.Digest]*session
}

type session struct {
	officer  string
	began    time.Time
	lastSeen time.Time
	memory   Memory
	replaced bool // by a later login
}

func (s *sessions) live(v *session, now time.Time) bool {
	return now.Sub(v.lastSeen) < idle && now.Sub(v.began) < longest
}

// begin ends the officer's other session, if any, and returns a new token.
func (s *sessions) begin(officer string) string {
	var b [32]byte
	rand.Read(b[:]) // never fails
	token := base64.RawURLEncoding.EncodeToString(b[:])
	now := s.clock()
	s.mu.Lock()
	defer s.mu.Unlock()
	for k, v := range s.open {
		if v.officer == officer && v.replaced {
			delete(s.open, k)
		} else if v.officer == officer || !s.live(v, now) {
			s.open[k] = &session{officer: v.officer, replaced: v.replaced || v.officer == officer}
		}
	}
	s.open[s.engine.Sum([]byte(token))] = &session{officer: officer, began: now, lastSeen: now}
	return token
}

// officer returns whose session the request carries, with its memory, and keeps it from idling out.
// A session that has timed out or was replaced has no memory, and grants nothing. It only tells whose late
// form to keep.
func (s *sessions) officer(r *http.Request) (string, *Memory) {
	c, err := r.Cookie(s.cookie)
	if err != nil {
		return "", nil
	}
	now := s.clock()
	key := s.engine.Sum([]byte(c.Value))
	s.mu.Lock()
	defer s.mu.Unlock()
	v := s.open[key]
	if v == nil {
		return "", nil
	}
	if !s.live(v, now) {
		s.open[key] = &session{officer: v.officer, replaced: v.replaced}
		return v.officer, nil
	}
	v.lastSeen = now
	return v.officer, &v.memory
}

func (s *sessions) end(r *http.Request) {
	if c, err := r.Cookie(s.cookie); err == nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.open, s.engine.Sum([]byte(c.Value)))
	}
}

func newSessions(cfg Config) *sessions {
	return &sessions{cookie: sessionCookie + "-" + string(cfg.Self), engine: cfg.Engine, clock: cfg.Clock,
		open: map[gm.Digest]*session{}}
}
