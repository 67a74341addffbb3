// Package outage keeps a failure that repeats from flooding the log. An outage costs one line when it begins, a summary
// every ten minutes, and one line when it ends. The lines in between are logged at the debug level.
package outage

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"
)

const (
	summaryEvery = 10 * time.Minute
	// maxBeginnings is how many outages of one key are logged between two summaries, in case it keeps coming and going.
	maxBeginnings = 5
)

// A Log is safe for concurrent use. It remembers every key that has failed, so keys must come from a bounded set.
type Log struct {
	log *slog.Logger

	mu     sync.Mutex
	states map[string]*state
}

type state struct {
	ongoing    bool
	logged     bool      // the ongoing outage has had a line
	period     time.Time // when the wait for the next summary began
	beginnings int       // logged in this period
	suppressed int       // lines since the last one that was logged
}

// New returns a Log that writes to log.
func New(log *slog.Logger) *Log { return &Log{log: log, states: map[string]*state{}} }

// Failed records a failure of what key names. It logs the message if the failure begins an outage, or if a summary is
// due. A summary has the attribute "suppressed", the number of lines that were left out.
func (l *Log) Failed(level slog.Level, key, msg string, args ...any) {
	suppressed, due := l.fail(key)
	if !due {
		level = slog.LevelDebug
	}
	l.write(level, msg, args, suppressed)
}

// Recovered records a success of what key names, and logs the message if that ends an outage.
func (l *Log) Recovered(key, msg string, args ...any) {
	if suppressed, due := l.end(key); due {
		l.write(slog.LevelInfo, msg, args, suppressed)
	}
}

func (l *Log) fail(key string) (suppressed int, due bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.states[key]
	if s == nil {
		s = &state{}
		l.states[key] = s
	}
	begins := !s.ongoing
	s.ongoing = true
	switch {
	case time.Since(s.period) >= summaryEvery:
		s.period = time.Now() // for a duration only
		s.beginnings = 1
	case begins && s.beginnings < maxBeginnings:
		s.beginnings++
	default:
		s.suppressed++
		return 0, false
	}
	s.logged = true
	return s.takeSuppressed(), true
}

func (l *Log) end(key string) (suppressed int, due bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.states[key]
	if s == nil {
		return 0, false
	}
	s.ongoing = false
	if !s.logged {
		return 0, false
	}
	s.logged = false
	return s.takeSuppressed(), true
}

func (s *state) takeSuppressed() int {
	n := s.suppressed
	s.suppressed = 0
	return n
}

func (l *Log) write(level slog.Level, msg string, args []any, suppressed int) {
	if suppressed > 0 {
		args = append(slices.Clip(args), "suppressed", suppressed)
	}
	l.log.Log(context.Background(), level, msg, args...)
}
