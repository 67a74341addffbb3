package rollback

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

const (
	settingsKey  = "settings-history"
	removedTopic = "setting" // its ID is that of a value that was removed
	serverPrefix = "server:" // of the settings that Replace notes
)

// Settings keeps an older configuration from bringing back a removed value of a setting that grants access or receives
// data. It compares in memory, so it needs neither a quorum nor the key agent. It is safe for concurrent use.
type Settings struct {
	engine gm.Engine
	table  records.Table[settingsHistory]
	mark   func(context.Context, lifecycle.Mark) error

	mu      sync.Mutex
	history settingsHistory
	unsaved bool
}

// settingsHistory has a digest of each value, because some are secrets.
type settingsHistory struct {
	Current  map[string][]ledger.ID `cbor:"1,keyasint,omitempty"` // by setting
	Former   []ledger.ID            `cbor:"2,keyasint,omitempty"` // removed, and not confirmed since
	Unmarked []ledger.ID            `cbor:"3,keyasint,omitempty"` // removals that the ledger does not have yet
}

// OpenSettings reads the history. mark is Tracer.Mark.
func OpenSettings(e gm.Engine, db *records.DB, mark func(context.Context, lifecycle.Mark) error) (*Settings, error) {
	table := records.NewTable[settingsHistory](db, "restore", records.Indefinite, records.Kept)
	history, _, err := table.Get([]byte(settingsKey))
	return &Settings{engine: e, table: table, mark: mark, history: history}, err
}

func (s *Settings) id(setting, value string) ledger.ID {
	sum := s.engine.Sum(canon.MustMarshal([]string{setting, value}))
	return ledger.ID(sum[:])
}

// Apply notes the configured values of each setting, and returns those that must not take effect. A setting with nil
// values is left as it was, and one that is absent was removed. confirmed names a setting whose values may return, or
// is empty. The result is valid even if the history could not be stored; Flush then tries again.
func (s *Settings) Apply(configured map[string][]string, confirmed string) (held map[string][]string, err error) {
	isServer := func(setting string) bool { return strings.HasPrefix(setting, serverPrefix) }
	return s.apply(configured, func(setting string) bool { return setting == confirmed }, isServer)
}

// Replace notes the server that each user calls, such as an item's database. Only a server that another one has
// replaced counts as removed. If confirmed is true, the values may return.
func (s *Settings) Replace(servers map[string][]string, confirmed bool) error {
	configured := map[string][]string{}
	for user, values := range servers {
		configured[serverPrefix+user] = values
	}
	_, err := s.apply(configured, func(string) bool { return confirmed }, func(string) bool { return true })
	return err
}

// IsReplaced reports whether a user's server has a value that was replaced, and not confirmed since.
func (s *Settings) IsReplaced(user string, values []string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(values, func(value string) bool {
		return slices.Contains(s.history.Former, s.id(serverPrefix+user, value))
	})
}

// apply leaves the absent settings for which stays is true as they were.
func (s *Settings) apply(configured map[string][]string, confirmed, stays func(setting string) bool) (
	held map[string][]string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	h := &s.history
	held = map[string][]string{}
	next := map[string][]ledger.ID{}
	for setting, ids := range h.Current {
		if _, present := configured[setting]; !present && stays(setting) {
			next[setting] = ids
		}
	}
	for setting, values := range configured {
		for _, value := range values {
			id := s.id(setting, value)
			if i := slices.Index(h.Former, id); i >= 0 && confirmed(setting) {
				h.Former = slices.Delete(h.Former, i, i+1)
				s.unsaved = true
			} else if i >= 0 {
				held[setting] = append(held[setting], value)
				continue
			}
			next[setting] = append(next[setting], id)
		}
		if values == nil || held[setting] != nil { // a hold is no decision, so the current file needs no confirmation
			added := slices.DeleteFunc(next[setting],
				func(id ledger.ID) bool { return slices.Contains(h.Current[setting], id) })
			next[setting] = slices.Concat(h.Current[setting], added)
		}
	}
	for _, setting := range slices.Sorted(maps.Keys(h.Current)) {
		for _, id := range h.Current[setting] {
			if !slices.Contains(next[setting], id) && !slices.Contains(h.Former, id) {
				h.Former = append(h.Former, id)
				h.Unmarked = append(h.Unmarked, id)
			}
		}
	}
	s.unsaved = s.unsaved || !maps.EqualFunc(h.Current, next, slices.Equal)
	h.Current = next
	return held, s.save()
}

// save stores the history if it has changed. The caller holds mu.
func (s *Settings) save() error {
	if !s.unsaved {
		return nil
	}
	err := s.table.Put([]byte(settingsKey), s.history)
	s.unsaved = err != nil
	return err
}

// Flush puts the removals on the ledger, so that they survive a restore.
func (s *Settings) Flush(ctx context.Context) error {
	s.mu.Lock()
	waiting := slices.Clone(s.history.Unmarked)
	s.mu.Unlock()
	for _, id := range waiting {
		if err := s.mark(ctx, lifecycle.Mark{Topic: removedTopic, ID: id}); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.history.Unmarked = slices.DeleteFunc(s.history.Unmarked,
		func(id ledger.ID) bool { return slices.Contains(waiting, id) })
	s.unsaved = s.unsaved || len(waiting) > 0
	return s.save()
}

// Reconcile learns the removals that the records have lost. A lost confirmation has to be given again.
func (s *Settings) Reconcile(restore lifecycle.Restore) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	err := restore.Replay(removedTopic, func(m lifecycle.Mark) error {
		if !slices.Contains(s.history.Former, m.ID) {
			s.history.Former = append(s.history.Former, m.ID)
			s.unsaved = true
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.save()
}
