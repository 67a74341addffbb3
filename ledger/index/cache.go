package index

import "sync"

// A use says which cache a read fills. Lookups have a small one, so that ordinary traffic keeps little in memory.
type use int

const (
	forScan use = iota
	forLookup
)

// The sizes of the caches in bytes.
const (
	scanCache   = 96 << 20
	lookupCache = 2 << 20
)

type partKey struct {
	number uint64
	kind   partKind
}

// A cache holds decoded parts, which never change. It evicts at random: unlike LRU, that still helps a repeated scan
// of more than fits.
type cache struct {
	mu          sync.Mutex
	parts       map[partKey]part
	size, limit int
}

func (c *cache) get(key partKey) part {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.parts[key]
}

func (c *cache) put(key partKey, p part) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.remove(key)
	for other := range c.parts {
		if c.size+cost(p) <= c.limit {
			break
		}
		c.remove(other)
	}
	if c.parts == nil {
		c.parts = map[partKey]part{}
	}
	c.parts[key], c.size = p, c.size+cost(p)
}

// drop removes the parts of a segment.
func (c *cache) drop(number uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for kind := range partTallies + 1 {
		c.remove(partKey{number, kind})
	}
}

func (c *cache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.parts, c.size = nil, 0
}

// remove needs mu.
func (c *cache) remove(key partKey) {
	if p := c.parts[key]; p != nil {
		c.size -= cost(p)
		delete(c.parts, key)
	}
}

// cost includes a part's header and its place in the map.
func cost(p part) int { return p.bytes() + 160 }
