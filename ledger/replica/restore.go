package replica

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"

	"xinqiao/ledger/durable"
)

// A Place is where a ledger's position stands in the replicated log. It is all that a
// backup has of the log: neither entries nor votes are ever restored.
type Place struct {
	Index  uint64 `cbor:"1,keyasint"`
	Term   uint64 `cbor:"2,keyasint"` // zero when it is not known
	Voters []byte `cbor:"3,keyasint"` // raft's configuration as raft encodes it
}

// placeIn looks up a position in a log. A log that has begun behind it, as after a
// snapshot of another node, does not tell.
func placeIn(log *wal.WAL, applied uint64, conf raft.Configuration) (Place, error) {
	var l raft.Log
	switch err := log.GetLog(applied, &l); {
	case errors.Is(err, raft.ErrLogNotFound):
		return Place{}, nil
	case err != nil:
		return Place{}, fmt.Errorf("read the raft log: %w", err)
	}
	return Place{Index: applied, Term: l.Term, Voters: raft.EncodeConfiguration(conf)}, nil
}

// Place returns where a position that the ledger has applied stands.
func (r *Replica) Place(applied uint64) (Place, error) {
	conf := r.raft.GetConfiguration()
	if err := conf.Error(); err != nil {
		return Place{}, err
	}
	return placeIn(r.log, applied, conf.Configuration())
}

// PlaceOf is Place for a stopped node, whose directory is dir.
func PlaceOf(dir string, applied uint64) (Place, error) {
	if !exists(filepath.Join(dir, "log")) {
		return Place{}, nil
	}
	lock, err := lockDir(dir)
	if err != nil {
		return Place{}, err
	}
	defer lock.Close()
	_, snapshot, err := openSnapshots(dir, hclog.NewNullLogger(), &atomic.Uint64{}, &counters{}, newFault(), func(string) {})
	if err != nil {
		return Place{}, err
	}
	log, err := openLog(filepath.Join(dir, "log"), hclog.NewNullLogger(), newFault())
	if err != nil {
		return Place{}, err
	}
	last, err := lastKnown(log, snapshot)
	if err != nil {
		return Place{}, errors.Join(err, log.Close())
	}
	p, err := placeIn(log, applied, last.conf)
	return p, errors.Join(err, log.Close())
}

// Restore makes the directory of a node whose ledger was restored, in the place of any
// that is there: one that has forgotten (Rejoin), and whose log goes on behind a
// snapshot of the ledger at p. The leader gives it what follows. When there is none any
// more, the node can be recovered from there (Recover).
func Restore(dir string, p Place, manifest []byte) error {
	fresh := dir + ".new"
	if err := errors.Join(os.RemoveAll(fresh), os.MkdirAll(fresh, 0o700)); err != nil {
		return err
	}
	if err := markRejoin(fresh); err != nil {
		return err
	}
	if p.Term > 0 {
		if err := putSnapshot(fresh, p, manifest); err != nil {
			return err
		}
	}
	if err := errors.Join(os.RemoveAll(dir), os.Rename(fresh, dir)); err != nil {
		return err
	}
	return durable.SyncDir(filepath.Dir(dir))
}

func putSnapshot(dir string, p Place, manifest []byte) error {
	if !decodes(p.Voters) {
		return fmt.Errorf("%w: the voters of a restored log", errConfig)
	}
	s, _, err := openSnapshots(dir, hclog.NewNullLogger(), &atomic.Uint64{}, &counters{}, newFault(), func(string) {})
	if err != nil {
		return err
	}
	_, nowhere := raft.NewInmemTransport("") // a snapshot wants one to write addresses down
	sink, err := s.Create(raft.SnapshotVersionMax, p.Index, p.Term, raft.DecodeConfiguration(p.Voters), p.Index, nowhere)
	if err != nil {
		return err
	}
	if _, err := sink.Write(manifest); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}
