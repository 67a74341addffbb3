package store

import (
	"go.etcd.io/bbolt"

	"xinqiao/ledger"
)

// fillOf returns how full bbolt leaves a page of a bucket when it splits it. Its default of a half suits random keys.
// Keys that grow, in all or within each author or name, never return to a page, so its free half would stay empty.
func fillOf(bucket string) float64 {
	switch bucket {
	case bucketLeaf, bucketTile, bucketOf(KindBody), bucketOf(kindBodyTail), bucketOf(KindEvent):
		return 1
	case tableOf(ledger.TableID), tableOf(ledger.TableFact), bucketOf(KindAnswer), bucketOf(KindNotice),
		bucketOf(KindOutbox), bucketOf(KindRetained), bucketOf(KindDue), bucketOf(KindViewing),
		bucketOf(KindOverdue), bucketOf(KindUncertified):
		return 0.9 // some arrive out of order, and some grow when they are updated
	case bucketOf(KindAuthority), bucketOf(KindTimer):
		return 0.75 // keys that grow, among scattered ones
	}
	return bbolt.DefaultFillPercent
}

// bbolt puts at least two records on a leaf, so bodies of just over half a page, as most are, would take a page each.
// A body is therefore cut where two fill a page, and the rest is stored under the same key as a kindBodyTail. Callers
// see only whole bodies. Those of earlier versions are not cut.
const kindBodyTail = "bodytail"

// headSize returns how much of a body is stored under its key: half a page of 4 KiB, less the headers of the page and
// the element, the key and the checksum.
func headSize(key []byte) int { return (4096-16)/2 - 16 - len(key) - 4 }

// applyBody stores or deletes a body with its tail.
func applyBody(tx *bbolt.Tx, r Record) error {
	head, tail := r, Record{Kind: kindBodyTail, Key: r.Key, Delete: true}
	if n := headSize(r.Key); len(r.Value) > n {
		head.Value, tail.Value, tail.Delete = r.Value[:n], r.Value[n:], false
	}
	if err := head.applyWhole(tx); err != nil {
		return err
	}
	return tail.applyWhole(tx)
}

// openWhole is open, and appends the tail of a body.
func openWhole(tx *bbolt.Tx, bucket string, key, sealed []byte) ([]byte, error) {
	value, err := open(bucket, key, sealed)
	if err != nil || len(value) != headSize(key) || bucket != bucketOf(KindBody) {
		return value, err
	}
	if sealed = in(tx, bucketOf(kindBodyTail)).Get(key); sealed == nil {
		return value, nil
	}
	tail, err := open(bucketOf(kindBodyTail), key, sealed)
	return append(value, tail...), err
}
