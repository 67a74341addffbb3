package decision

import (
	"sync"

	"xinqiao/ledger"
)

// cache keeps what was parsed from the newest version of each department's fact.
type cache[T any] map[factName]parsed[T]

type factName struct {
	typ ledger.FactType
	key string
}

type parsed[T any] struct {
	versions [3]uint64
	value    T
	err      error
}

// parse returns what fact's content means, from the cache where it is there: what does not
// read too, or whoever published it could have it read with each question. by are the
// versions of what read judges it by.
func parse[T any](mu *sync.Mutex, c *cache[T], f *ledger.Fact, by [2]uint64, read func([]byte) (T, error)) (T, error) {
	if f == nil || !f.Active {
		var none T
		return none, nil
	}
	versions := [3]uint64{f.Version, by[0], by[1]}
	mu.Lock()
	defer mu.Unlock()
	if p, ok := (*c)[factName{f.Type, f.Key}]; ok && p.versions == versions {
		return p.value, p.err
	}
	v, err := read(f.Content)
	if *c == nil {
		*c = cache[T]{}
	}
	(*c)[factName{f.Type, f.Key}] = parsed[T]{versions, v, err}
	return v, err
}
