package replica

import (
	"bytes"
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"xinqiao/exchange"
)

// A damaged file is an error that names it, in Check and in Open, and Rejoin moves it aside even during a rejoin.
func TestDamagedLog(t *testing.T) {
	t.Parallel()
	const firstSegment = "log/00000000000000000001-0000000000000000.wal"
	overwrite := func(at int64, b []byte) func(string) error {
		return func(path string) error {
			f, err := os.OpenFile(path, os.O_WRONLY, 0)
			if err != nil {
				return err
			}
			_, err = f.WriteAt(b, at)
			return errors.Join(err, f.Close())
		}
	}
	garbage := bytes.Repeat([]byte{0xff}, 24)
	for name, c := range map[string]struct {
		file, named string
		damage      func(path string) error
		want        error
	}{
		"missing list":   {"log/wal-meta.db", "log/wal-meta.db", os.Remove, ErrLogDamaged},
		"segment header": {firstSegment, firstSegment, overwrite(0, garbage), ErrLogDamaged},
		"entry":          {firstSegment, "log", overwrite(40, garbage), ErrLogDamaged},
		"votes":          {"votes", "votes", overwrite(0, garbage), ErrVotes},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := newCluster(t)
			n := cluster.nodes["aa"]
			cluster.start("aa")
			cluster.kill("aa")
			log, err := openLog(filepath.Join(n.dir, "log"), hclog.NewNullLogger(), newFault())
			if err != nil {
				t.Fatal(err)
			}
			// raft-wal discards a damaged last write, so the damaged entry must not be the last.
			err = errors.Join(log.StoreLog(command(2, 1, "bb")), log.Close(), Check(n.dir, 2, true))
			if err = errors.Join(err, c.damage(filepath.Join(n.dir, c.file))); err != nil {
				t.Fatal(err)
			}
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			defer l.Close()
			dial := func(context.Context, string, exchange.Dept) (net.Conn, error) { return nil, net.ErrClosed }
			_, opened := Open(cluster.config(n), &recorder{}, cluster, l, dial)
			for _, err := range []error{Check(n.dir, 2, true), opened} {
				if !errors.Is(err, c.want) || !strings.Contains(err.Error(), filepath.Join(n.dir, c.named)) {
					t.Errorf("got %v", err)
				}
			}
			if err := markRejoin(n.dir); err != nil {
				t.Fatal(err)
			}
			if aside, err := Rejoin(n.dir); err != nil || aside == "" {
				t.Errorf("Rejoin: %q, %v", aside, err)
			}
		})
	}
}

func TestCheckFindsTheLostLogOfAFounderThatNeverVoted(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := errors.Join(os.Mkdir(filepath.Join(dir, "log"), 0o700), Check(dir, 2, false)); err != nil {
		t.Fatal(err)
	}
	if err := Check(dir, 2, true); !errors.Is(err, ErrLogBehind) {
		t.Errorf("got %v, want ErrLogBehind", err)
	}
}

func TestFailedSegmentRotationKeepsItsCause(t *testing.T) {
	t.Parallel()
	dir, f := t.TempDir(), newFault()
	log, err := openLog(dir, hclog.NewNullLogger(), f)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	next, half := filepath.Join(dir, segment.FileName(types.SegmentInfo{BaseIndex: 3, ID: 1})), make([]byte, 33<<20)
	err = errors.Join(os.Mkdir(next, 0o700), log.StoreLogs([]*raft.Log{{Index: 1, Data: half}, {Index: 2, Data: half}}))
	if err != nil {
		t.Fatal(err)
	}
	if log.StoreLog(&raft.Log{Index: 3}) == nil || !errors.Is(f.get(), os.ErrExist) {
		t.Errorf("the fault is %v", f.get())
	}
}

// Raft panics if it cannot store a term.
func TestUnwritableTermStopsTheReplica(t *testing.T) {
	t.Parallel()
	g, _ := newGuard(t)
	if err := os.MkdirAll(filepath.Join(g.votes.path+".new", "in the way"), 0o700); err != nil {
		t.Fatal(err)
	}
	votes := raftVotes{g.votes}
	if err := votes.SetUint64([]byte(keyTerm), 4); err != nil || !errors.Is(g.fault.get(), errDisk) {
		t.Errorf("got %v and the fault %v", err, g.fault.get())
	}
	if votes.Set([]byte(keyVoteFor), []byte("bb:1")) == nil || g.StoreLog(command(1, 4, "bb")) == nil {
		t.Error("a vote or an entry was stored in a term that is not on disk")
	}
}
