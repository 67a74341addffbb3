// Package memo keeps the results of parsing, so that a large document is not parsed again when a part of it changes.
package memo

import "sync"

// budget bounds the total size of what one generation of a Table was parsed from, in bytes.
const budget = 12 << 20

// overhead is what an entry costs besides its size.
const overhead = 256

// A Table holds recently used results by a key that determines them. It is safe for concurrent use, and its zero value
// is empty. It has no methods, because every package that can reach a Table would compile them again.
type Table[K comparable, V any] struct {
	mu            sync.Mutex
	recent, older map[K]entry[V]
	used          int // by recent
}

type entry[V any] struct {
	value V
	size  int
}

// Get returns the value for a key, from compute if the table does not have it. compute also returns the size of what it
// has read. It runs without a lock, and its errors are not kept.
func Get[K comparable, V any](t *Table[K, V], key K, compute func() (value V, size int, err error)) (V, error) {
	t.mu.Lock()
	e, recent := t.recent[key]
	known := recent
	if !recent {
		e, known = t.older[key]
	}
	t.mu.Unlock()
	if !known {
		value, size, err := compute()
		if err != nil {
			return value, err
		}
		e = entry[V]{value, size}
	}
	if !recent {
		put(t, key, e)
	}
	return e.value, nil
}

func put[K comparable, V any](t *Table[K, V], key K, e entry[V]) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.recent == nil || t.used > budget {
		t.older = t.recent
		t.recent = map[K]entry[V]{}
		t.used = 0
	}
	t.recent[key] = e
	t.used += e.size + overhead
}
