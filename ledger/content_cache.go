package ledger

import (
	"bytes"
	"sync"
)

// A contentCache holds the decoded content of the newest fact under each key, for one type of fact. Members and
// certificates are needed for every frame and many Raft messages. Callers must not modify the content.
type contentCache[T any] struct{ byKey sync.Map }

type decodedContent[T any] struct {
	raw     []byte
	content T
	err     error
}

func (c *contentCache[T]) decode(f *Fact, decode func([]byte) (T, error)) (T, error) {
	cached, _ := c.byKey.Load(f.Key)
	d, ok := cached.(decodedContent[T])
	if !ok || !bytes.Equal(d.raw, f.Content) {
		d.raw = f.Content
		d.content, d.err = decode(f.Content)
		c.byKey.Store(f.Key, d)
	}
	return d.content, d.err
}
