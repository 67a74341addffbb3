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
	search "xinqiao/ledger/index"
	"xinqiao/policy/misuse"
)

const (
	// partBuckets is the number of buckets in one part of a disclosure, about 1 MiB.
	partBuckets = 128
	// bucketSize is the average number of hashes in a bucket. A lookup decrypts one bucket per delivery.
	bucketSize = 1024
)

// index stores, for each delivery, salted hashes of the identifiers in it. With 8 bytes, about one in 10^13 people
// is wrongly found in a delivery of a million others.
type index struct {
	engine  gm.Engine
	headers records.Table[header] // by local.BodyKey
	buckets records.Table[[]byte] // by bucketKey: the hashes, one after the other
	timers  *records.Timers
}

type header struct {
	Salt    [16]byte `cbor:"1,keyasint"`
	Buckets uint32   `cbor:"2,keyasint"` // zero if nobody is in the delivery
	// Indexed is when all columns were indexed, in Unix ms. It is zero if release 0.3.0 has indexed the person column.
	Indexed int64        `cbor:"3,keyasint,omitempty"`
	Summary misuse.Table `cbor:"4,keyasint,omitzero"`
	// Recovered is true if the index is the other party's. This node has then not checked the file.
	Recovered bool `cbor:"5,keyasint,omitempty"`
	// Unsent is true at the requester of a match until the holder has acknowledged the roll.
	Unsent bool `cbor:"6,keyasint,omitempty"`
}

// expires returns when no access list needs the index any more. A list covers the current month and the 36 before it.
func (h header) expires() time.Time { return time.UnixMilli(h.Indexed).UTC().AddDate(3, 2, 0) }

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

// set collects the people of one delivery.
type set struct {
	engine  gm.Engine
	salt    [16]byte
	hashes  []uint64
	summary misuse.Table

	recovered bool
	unsent    bool
	partial   bool // only the person column was indexed
}

func (x *index) newSet() *set {
	s := &set{engine: x.engine}
	rand.Read(s.salt[:])
	return s
}

func (s *set) add(id string) { s.hashes = append(s.hashes, search.TableHash(s.engine, s.salt, id)) }

func (x *index) store(key []byte, s *set, now time.Time) ([]records.Change, error) {
	slices.Sort(s.hashes)
	hashes := slices.Compact(s.hashes)
	h := header{Salt: s.salt, Buckets: uint32((len(hashes) + bucketSize - 1) / bucketSize),
		Indexed: now.UnixMilli(), Summary: s.summary, Recovered: s.recovered, Unsent: s.unsent}
	expires := h.expires()
	if s.partial {
		h.Indexed = 0
	}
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

// has reports whether this node has indexed all columns of a delivery.
func (x *index) has(key []byte) (bool, error) {
	h, _, err := x.headers.Get(key)
	return h.Indexed != 0 && !h.Recovered, err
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
		sum := search.TableHash(x.engine, h.Salt, id)
		bucket, _, err := x.buckets.Get(bucketKey(key, uint32(sum%uint64(h.Buckets))))
		if err != nil {
			return false, err
		}
		if (search.TablePart{Salt: h.Salt, Hashes: bucket}).Has(x.engine, id) {
			return true, nil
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

// parts returns a delivery's index in at least one part, or none if there is no index.
func (x *index) parts(key []byte) (parts []search.TablePart, err error) {
	for n := uint32(0); ; n++ {
		part, err := x.part(key, n)
		if part == nil {
			return parts, err
		}
		parts = append(parts, *part)
	}
}

// part returns one of the parts, or nil after the last.
func (x *index) part(key []byte, n uint32) (*search.TablePart, error) {
	h, found, err := x.headers.Get(key)
	if err != nil || !found || n > h.Buckets/partBuckets {
		return nil, err
	}
	part := &search.TablePart{Salt: h.Salt, Partial: h.Indexed == 0}
	for i := n * partBuckets; i < min(h.Buckets, (n+1)*partBuckets); i++ {
		bucket, _, err := x.buckets.Get(bucketKey(key, i))
		if err != nil {
			return nil, err
		}
		part.Hashes = append(part.Hashes, bucket...)
	}
	return part, nil
}
