package cert

import "sync"

// maxAccepted is the size of a chainSet: 500 departments with two certificates each.
const maxAccepted = 1024

// chainSet holds the chains whose signatures the second engine has accepted under one root. That check takes nearly
// all of a verification's time, and its result depends only on the chain's bytes. It is safe for concurrent use.
type chainSet struct {
	mu     sync.Mutex
	chains map[string]bool
}

func (s *chainSet) has(chain string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.chains[chain]
}

// add empties a full set first.
func (s *chainSet) add(chain string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.chains == nil || len(s.chains) >= maxAccepted {
		s.chains = map[string]bool{}
	}
	s.chains[chain] = true
}
