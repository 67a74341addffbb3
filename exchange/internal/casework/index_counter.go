package casework

import (
	"strings"

	"xinqiao/ledger"
)

// counterSystem, followed by a unit, is the calling system of that unit's counter. No configured name has a colon.
const counterSystem = "counter:"

// IsCounter reports whether a calling system is one of the console's counters.
func IsCounter(system string) bool { return strings.HasPrefix(system, counterSystem) }

// counterKey sorts a counter's newest case first.
func counterKey(system string, id []byte) []byte {
	key := []byte(counterPrefix + system + "\x00")
	for _, b := range id {
		key = append(key, ^b)
	}
	return key
}

// atCounter returns at most limit cases of a counter, newest first. It starts at the id from, unless that is nil.
func (s *Store) atCounter(system string, from []byte, limit int) ([]ledger.ID, error) {
	return s.scan(counterKey(system, nil), counterKey(system, from), limit)
}

func witnessKey(id ledger.ID) []byte { return append([]byte(witnessPrefix), id[:]...) }

// witness returns the sealed statement of the witness of a counter's case.
func (s *Store) witness(id ledger.ID) (sealed []byte, found bool, err error) {
	return s.index.Get(witnessKey(id))
}

// keepWitness stores the sealed statement of a witness for as long as the case.
func (s *Store) keepWitness(id ledger.ID, sealed []byte) error {
	return s.db.Commit(s.index.Set(witnessKey(id), sealed))
}
