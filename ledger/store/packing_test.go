package store

import (
	"bytes"
	"context"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"testing"

	"go.etcd.io/bbolt"
)

func TestBodiesAreWholeAndDenselyPacked(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "ledger.db")
	s, err := Open(path, Options{})
	if err != nil {
		t.Fatal(err)
	}
	key := []byte("k")
	for _, size := range []int{headSize(key) + 1, headSize(key), 3 * headSize(key), 0, headSize(key) - 1} {
		want := bytes.Repeat([]byte{byte(size)}, size)
		same := func(_, got []byte) error {
			if !bytes.Equal(got, want) {
				t.Errorf("a body of %d bytes has %d", size, len(got))
			}
			return nil
		}
		errPut := s.Put(KindBody, key, want)
		got, _, errGet := s.Get(KindBody, key)
		_, errCheck := s.Check()
		if err := errors.Join(errPut, errGet, errCheck, same(nil, got), s.Each(KindBody, same),
			s.Snapshot(func(r Record) error { return same(nil, r.Value) })); err != nil {
			t.Fatal(err)
		}
	}
	const bodies, size = 400, 2100
	for first := uint64(0); first < bodies; first += 20 {
		var batch []Record
		for i := range uint64(20) {
			batch = append(batch, Record{Kind: KindBody, Key: be64(first + i), Value: make([]byte, size)})
		}
		err = errors.Join(err, s.Update(batch))
	}
	err = errors.Join(err, s.Close())
	if used, errUsed := UsedBytes(path); err != nil || errUsed != nil || used > bodies*size*5/4 {
		t.Errorf("%d bytes for each body of %d: %v, %v", used/bodies, size, err, errUsed)
	}
}

func TestRebuildKeepsWholeBodiesOnly(t *testing.T) {
	t.Parallel()
	for _, damaged := range []bool{false, true} {
		path, body := filepath.Join(t.TempDir(), "ledger.db"), make([]byte, 3000)
		s, err := Open(path, Options{})
		if err != nil {
			t.Fatal(err)
		}
		err = s.Update([]Record{{Kind: KindBody, Key: []byte("a"), Value: body},
			{Kind: KindBody, Key: []byte("b"), Value: body}, {Kind: KindTimer, Key: []byte("t")}})
		want, bodies, timers := Saved{Records: 3}, 2, 1
		if damaged {
			want, bodies, timers = Saved{Records: 1, Lost: []Loss{{Kind: KindBody, Records: 1}}}, 1, 0
			err = errors.Join(err, s.db.Update(func(tx *bbolt.Tx) error {
				return in(tx, bucketOf(kindBodyTail)).Put([]byte("b"), []byte("no checksum"))
			}))
		}
		saved, errRebuild := Rebuild(t.Context(), path, "", func(_ context.Context, _, bucket string, back bool,
			w io.Writer) error {
			return s.db.View(func(tx *bbolt.Tx) error { return dump(tx, bucket, back, w) })
		})
		err = errors.Join(err, errRebuild, s.Close())
		s, errOpen := Open(path, Options{})
		if err = errors.Join(err, errOpen); err != nil {
			t.Fatal(err)
		}
		got, _, errGet := s.Get(KindBody, []byte("a"))
		gotBodies, errBodies := s.Count(KindBody)
		gotTimers, errTimers := s.Count(KindTimer)
		_, errCheck := s.Check()
		if err := errors.Join(errGet, errBodies, errTimers, errCheck, s.Close()); err != nil ||
			len(got) != len(body) || gotBodies != bodies || gotTimers != timers || saved.Records != want.Records ||
			!slices.Equal(saved.Lost, want.Lost) {
			t.Errorf("damaged %t: %+v, %d bodies, %d timers, %v", damaged, saved, gotBodies, gotTimers, err)
		}
	}
}
