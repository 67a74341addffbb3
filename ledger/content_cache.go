package ledger

import (
	"bytes"
	"sync"
)

// A contentCache holds the decoded content of the newest fact under each key, for one type of fact. Members and
// certificates are needed for every frame and many Raft messages. Callers must not modify the content.
//
// It has no methods and no sync.Map, because every package that uses a Ledger would compile those again.
type contentCache[T any] struct {
	mu    sync.Mutex
	byKey map[string]decodedContent[T]
}

type decodedContent[T any] struct {
	raw     []byte
	content T
	err     error
}

func decodeCached[T any](c *contentCache[T], f *Fact, decode func([]byte) (T, error)) (T, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	d, ok := c.byKey[f.Key]
	if ok && bytes.Equal(d.raw, f.Content) {
		return d.content, d.err
	}
	d.raw = f.Content
	d.content, d.err = decode(f.Content)
	if c.byKey == nil {
		c.byKey = map[string]decodedContent[T]{}
	}
	c.byKey[f.Key] = d
	return d.content, d.err
}
