package sources

import (
	"slices"

	"xinqiao/exchange"
)

// ServerHistory remembers which servers each item has had. Its keys are the items, and its values those of
// host.ServerOf.
type ServerHistory interface {
	Replace(servers map[string][]string, confirmed bool) error
	IsReplaced(item string, values []string) bool
}

// Servers keeps an older file from bringing back a database or service that was replaced. That server may still
// respond, with the data of its last day. Set the exported fields before the first request.
type Servers struct {
	History      ServerHistory
	AwaitCurrent func() error // fails until History has what a restore has lost

	set *Set
}

// Note adds the servers in use to the history.
func (s *Servers) Note() {
	if s.History == nil { // the node is starting, and calls it again
		return
	}
	if err := s.History.Replace(s.inUse(func(mapping) bool { return true }), false); err != nil {
		s.set.host.Log.Warn("failed to note the sources' servers in the records", "err", err) // it tries again
	}
}

// Confirm lets the items of a source use its server again.
func (s *Servers) Confirm(source string) error {
	err := s.History.Replace(s.inUse(func(m mapping) bool { return m.source == source }), true)
	s.set.ProbeSoon()
	return err
}

func (s *Servers) inUse(selected func(mapping) bool) map[string][]string {
	servers := map[string][]string{}
	for item, m := range s.set.mappings() {
		if m.server != nil && selected(m) {
			servers[string(item)] = m.server
		}
	}
	return servers
}

// Held returns the names of the sources that have an item on hold.
func (s *Servers) Held() (sources []string) {
	for item, m := range s.set.mappings() {
		if s.hold(item, m) != nil {
			sources = append(sources, m.source)
		}
	}
	slices.Sort(sources)
	return slices.Compact(sources)
}

// hold returns why an item is on hold, or nil.
func (s *Servers) hold(item exchange.Item, m mapping) *exchange.Message {
	if s.History == nil || !s.History.IsReplaced(string(item), m.server) {
		return nil
	}
	return exchange.Messagef("source %s has an address or a CA that was replaced, so its files may be older: "+
		"configure the current server, or check that this one has the current data and run "+
		"xinqiao hold confirm source:%[1]s", m.source)
}

// check fails unless an item's server may be asked about a subject.
func (s *Servers) check(item exchange.Item, m mapping) error {
	if m.server == nil {
		return nil
	}
	if err := s.AwaitCurrent(); err != nil {
		return err
	}
	if cause := s.hold(item, m); cause != nil {
		return cause
	}
	return nil
}
