// Package session caches and renews the token of a service's login.
package session

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// ErrRefused marks a request that a new token may help. ErrRejected marks a login that may count towards a lock-out.
// ErrUnexplained marks a login that has probably met an outage, but may have been rejected.
var (
	ErrRefused     = errors.New("the service refused the token or the request")
	ErrRejected    = errors.New("rejected")
	ErrUnexplained = errors.New("failed without a stated cause")
)

const loginTimeout, shortPause = 15 * time.Second, 5 * time.Second

// A Session is safe for concurrent use.
type Session struct {
	Login func(context.Context) (token string, lifetime time.Duration, err error)
	Clock func() time.Time

	mu                     sync.Mutex // protects what follows
	token                  *string    // another pointer after each login
	renew, expires, paused time.Time
	running                chan struct{} // closed when the login in progress ends
	err                    error         // of the last login
	rejections             int
	unexplained            time.Duration // the sum of the pauses after ErrUnexplained
}

// Do calls send with the token, and after ErrRefused once more with a new one. A nil Session has an empty token.
func (s *Session) Do(ctx context.Context, send func(token string) error) error {
	if s == nil {
		return send("")
	}
	token, err := s.get(ctx, nil)
	if err != nil {
		return err
	} else if err = send(*token); !errors.Is(err, ErrRefused) {
		return err
	} else if next, failure := s.get(ctx, token); failure != nil {
		return fmt.Errorf("%w; %w", err, failure)
	} else if next == token {
		return err
	} else if err = send(*next); errors.Is(err, ErrRefused) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.err == nil { // new tokens do not help
			s.paused = s.Clock().Add(shortPause)
		}
	}
	return err
}

// get waits for a login only if the token has expired or is the refused one.
func (s *Session) get(ctx context.Context, refused *string) (*string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.Clock()
	if (s.token == refused || !now.Before(s.renew)) && s.running == nil && !now.Before(s.paused) {
		s.running = make(chan struct{})
		go s.login(now)
	}
	if s.token != refused && now.Before(s.expires) {
		return s.token, nil
	} else if done := s.running; done != nil {
		s.mu.Unlock()
		select {
		case <-done:
		case <-ctx.Done():
		}
		if s.mu.Lock(); ctx.Err() != nil {
			return nil, fmt.Errorf("wait for the login: %w", ctx.Err())
		}
	}
	return s.token, s.err
}

// login outlives the request that started it, because others may be waiting.
func (s *Session) login(began time.Time) {
	ctx, cancel := context.WithTimeout(context.Background(), loginTimeout)
	defer cancel()
	token, lifetime, err := s.Login(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.running)
	if s.running, s.err = nil, nil; err == nil {
		s.token, s.renew, s.expires, s.rejections = &token, began.Add(lifetime/4*3), began.Add(lifetime), 0
		s.unexplained = 0
		return
	}
	pause := shortPause
	if errors.Is(err, ErrRejected) {
		pause = []time.Duration{2 * shortPause, time.Minute, 10 * time.Minute, time.Hour}[min(s.rejections, 3)]
		s.rejections++
	} else if errors.Is(err, ErrUnexplained) { // prolongs an outage by a tenth at most
		pause = min(max(s.unexplained/10, 2*shortPause), 10*time.Minute).Round(time.Second)
		s.unexplained += pause
	}
	s.paused = s.Clock().Add(pause)
	s.err = fmt.Errorf("log in for a token: %w; logins pause for %v, or until xinqiao source reload", err, pause)
}
