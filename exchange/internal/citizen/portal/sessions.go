package portal

import (
	"crypto/rand"
	"maps"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
)

const sessionCookie = "__Host-xinqiao-portal"

// A session has the login in use. That differs from the person's own while they act for another.
type session struct {
	citizen.Login
	own     citizen.Login
	pending *pendingFetch
}

// sessions keeps logins in memory, by the hash of their token, until they expire.
type sessions struct {
	engine gm.Engine

	mu   sync.Mutex
	open map[gm.Digest]session
}

// begin returns the token of a new session. If the person has maxSessionsEach, it ends the one that expires first.
func (s *sessions) begin(who citizen.Login, now time.Time) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open == nil {
		s.open = map[gm.Digest]session{}
	}
	maps.DeleteFunc(s.open, func(_ gm.Digest, l session) bool { return !now.Before(l.Expires) })
	var oldest gm.Digest
	own := 0
	for key, l := range s.open {
		if l.Person().Same(who.Person()) {
			if own++; own == 1 || l.Expires.Before(s.open[oldest].Expires) {
				oldest = key
			}
		}
	}
	if own >= maxSessionsEach {
		delete(s.open, oldest)
	}
	if len(s.open) >= maxSessions {
		return "", &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy}
	}
	token := rand.Text()
	s.open[s.engine.Sum([]byte(token))] = session{Login: who, own: who}
	return token, nil
}

func (s *sessions) find(token string, now time.Time) (session, bool) {
	key := s.engine.Sum([]byte(token))
	s.mu.Lock()
	defer s.mu.Unlock()
	if who := s.open[key]; now.Before(who.Expires) {
		return who, true
	}
	delete(s.open, key)
	return session{}, false
}

// update changes a session, unless it has ended.
func (s *sessions) update(token string, change func(*session)) {
	key := s.engine.Sum([]byte(token))
	s.mu.Lock()
	defer s.mu.Unlock()
	if found, ok := s.open[key]; ok {
		change(&found)
		s.open[key] = found
	}
}

func (s *sessions) end(token string) {
	key := s.engine.Sum([]byte(token))
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, key)
}
