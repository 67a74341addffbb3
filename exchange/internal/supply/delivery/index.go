package delivery

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/records"
)

const (
	// hashSize makes it about one in 10^13 that a person is wrongly found in a delivery of a million others.
	hashSize = 8
	// bucketSize is the average number of hashes in a bucket. A lookup decrypts one bucket per delivery.
	bucketSize = 1024
)

// index stores, for each delivery, salted hashes of the identifiers in it.
type index struct {
	engine  gm.Engine
	headers records.Table[header] // by party.BodyKey
	buckets records.Table[[]byte] // by bucketKey: the hashes, one after the other
	timers  *records.Timers
}

type header struct {
	Salt    [16]byte `cbor:"1,keyasint"`
	Buckets uint32   `cbor:"2,keyasint"` // zero if nobody is in the delivery
}

func newIndex(db *records.DB, e gm.Engine) *index {
	x := &index{engine: e,
		headers: records.NewTable[header](db, "delivery", records.UntilExpired, records.Deleted),
		buckets: records.NewTable[[]byte](db, "deliveryindex", records.UntilExpired, records.Deleted)}
	x.timers = records.NewTimers("delivery", x.headers, nil)
	return x
}

func bucketKey(key []byte, n uint32) []byte {
	return binary.BigEndian.AppendUint32(slices.Clone(key), n)
}

func hash(e gm.Engine, salt [16]byte, id string) uint64 {
	sum := e.Sum(salt[:], []byte(id))
	return binary.BigEndian.Uint64(sum[:hashSize])
}

// set collects the people of one delivery.
type set struct {
	engine gm.Engine
	salt   [16]byte
	hashes []uint64
}

func (x *index) newSet() *set {
	s := &set{engine: x.engine}
	rand.Read(s.salt[:])
	return s
}

func (s *set) add(id string) { s.hashes = append(s.hashes, hash(s.engine, s.salt, id)) }

func (x *index) store(key []byte, s *set, expires time.Time) ([]records.Change, error) {
	slices.Sort(s.hashes)
	hashes := slices.Compact(s.hashes)
	h := header{Salt: s.salt, Buckets: uint32((len(hashes) + bucketSize - 1) / bucketSize)}
	buckets := make([][]byte, h.Buckets)
	for _, sum := range hashes {
		n := sum % uint64(h.Buckets)
		buckets[n] = binary.BigEndian.AppendUint64(buckets[n], sum)
	}
	head, err := x.headers.Set(key, h)
	if err != nil {
		return nil, err
	}
	changes := []records.Change{head, x.timers.Set(records.Timer{At: expires, Key: key})}
	for n, bucket := range buckets {
		change, err := x.buckets.Set(bucketKey(key, uint32(n)), bucket)
		if err != nil {
			return nil, err
		}
		changes, buckets[n] = append(changes, change), nil
	}
	return changes, nil
}

func (x *index) has(key []byte) (bool, error) {
	_, found, err := x.headers.Get(key)
	return found, err
}

// find returns the keys of the deliveries that contain one of the identifiers.
func (x *index) find(ctx context.Context, identifiers []string) (found [][]byte, err error) {
	keys, err := x.headers.Keys()
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if in, err := x.contains(key, identifiers); err != nil {
			return nil, fmt.Errorf("read the index of a delivery: %w", err)
		} else if in {
			found = append(found, key)
		}
	}
	return found, nil
}

func (x *index) contains(key []byte, identifiers []string) (bool, error) {
	h, _, err := x.headers.Get(key)
	if err != nil || h.Buckets == 0 {
		return false, err
	}
	for _, id := range identifiers {
		sum := hash(x.engine, h.Salt, id)
		bucket, _, err := x.buckets.Get(bucketKey(key, uint32(sum%uint64(h.Buckets))))
		if err != nil {
			return false, err
		}
		for ; len(bucket) >= hashSize; bucket = bucket[hashSize:] {
			if binary.BigEndian.Uint64(bucket) == sum {
				return true, nil
			}
		}
	}
	return false, nil
}

// remove returns the changes that delete a delivery's index, or none if there is none.
func (x *index) remove(key []byte) ([]records.Change, error) {
	h, found, err := x.headers.Get(key)
	if err != nil || !found {
		return nil, err
	}
	changes := []records.Change{x.headers.Unset(key)}
	for n := range h.Buckets {
		changes = append(changes, x.buckets.Unset(bucketKey(key, n)))
	}
	return changes, nil
}
