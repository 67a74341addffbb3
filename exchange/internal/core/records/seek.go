package records

import (
	"bytes"
	"errors"
)

// A Seeker is a Store that can start a scan at a key and knows how many records it has. With any other Store, both
// operations read the whole kind.
type Seeker interface {
	// EachFrom is Each for the records whose key is not below from.
	EachFrom(kind string, from []byte, fn func(key, value []byte) error) error
	Count(kind string) (int, error)
}

// scanFrom calls fn for the records whose key is not below from, until fn returns an error or ErrStop.
func (b bucket) scanFrom(from []byte, fn func(key, raw []byte) error) (err error) {
	if s, ok := b.db.store.(Seeker); ok {
		err = s.EachFrom(b.kind, from, fn)
	} else {
		err = b.db.store.Each(b.kind, func(key, raw []byte) error {
			if bytes.Compare(key, from) < 0 {
				return nil
			}
			return fn(key, raw)
		})
	}
	if errors.Is(err, ErrStop) {
		return nil
	}
	return err
}

func (b bucket) scan(fn func(key, raw []byte) error) error { return b.scanFrom(nil, fn) }

// Count returns the number of records of the table's kind.
func (b bucket) Count() (n int, err error) {
	if s, ok := b.db.store.(Seeker); ok {
		return s.Count(b.kind)
	}
	err = b.scan(func(_, _ []byte) error { n++; return nil })
	return n, err
}
