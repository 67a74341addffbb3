package misuse

import "iter"

// A cache keeps the values of at least the limit most recently used keys, and of at most twice as many.
type cache[K comparable, V any] struct {
	limit         int
	recent, older map[K]*V
}

// find returns the value of a key, or nil.
func (c *cache[K, V]) find(key K) *V {
	if v := c.recent[key]; v != nil {
		return v
	}
	return c.older[key]
}

// use returns the value of a key, which is new if the cache had none, and marks the key as used.
func (c *cache[K, V]) use(key K) *V {
	v := c.recent[key]
	if v != nil {
		return v
	}
	if v = c.older[key]; v == nil {
		v = new(V)
	}
	delete(c.older, key)
	if c.recent == nil || len(c.recent) >= c.limit {
		c.recent, c.older = map[K]*V{}, c.recent
	}
	c.recent[key] = v
	return v
}

func (c *cache[K, V]) remove(key K) {
	delete(c.recent, key)
	delete(c.older, key)
}

func (c *cache[K, V]) all() iter.Seq2[K, *V] {
	return func(yield func(K, *V) bool) {
		for _, generation := range []map[K]*V{c.recent, c.older} {
			for key, v := range generation {
				if !yield(key, v) {
					return
				}
			}
		}
	}
}
