package store

import (
	"errors"
	"slices"

	"go.etcd.io/bbolt"
)

// dropPartial deletes from a rebuilt store what is useless after a loss of other records, and updates saved.
func (s *Store) dropPartial(saved *Saved) error {
	if len(saved.Lost) == 0 {
		return nil
	}
	lost := func(kind string) func(Loss) bool { return func(l Loss) bool { return l.Kind == kind } }
	tailsLost := slices.ContainsFunc(saved.Lost, lost(kindBodyTail))
	saved.Lost = slices.DeleteFunc(slices.DeleteFunc(saved.Lost, lost(kindBodyTail)), lost(KindTimer))
	// The node derives all timers again when it finds none.
	err := s.do(&write{apply: func(tx *bbolt.Tx) error {
		name := []byte(bucketOf(KindTimer))
		n, errCount := readCount(tx, string(name))
		saved.Records -= n
		errDelete := tx.DeleteBucket(name)
		_, err := tx.CreateBucket(name)
		return errors.Join(errCount, errDelete, err, in(tx, bucketMeta).Delete(countKey(string(name))))
	}})
	if err != nil || !tailsLost {
		return err
	}
	// A body that is missing is recovered from the other party, and one without its tail would not be.
	return s.Each(KindBody, func(key, body []byte) error {
		if len(body) != headSize(key) {
			return nil
		}
		if !slices.ContainsFunc(saved.Lost, lost(KindBody)) {
			saved.Lost = append(saved.Lost, Loss{Kind: KindBody})
		}
		saved.Lost[slices.IndexFunc(saved.Lost, lost(KindBody))].Records++
		saved.Records--
		return s.Delete(KindBody, key)
	})
}
