package standby

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/peer"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newHost opens a host with an empty ledger and no network.
func newHost(t *testing.T) *host.Host {
	h := host.New(host.Config{Department: "minzheng", Data: t.TempDir(), Vault: t.TempDir()},
		host.Options{Log: slog.New(slog.DiscardHandler)})
	keys, err := keyring.CreateFrom(filepath.Join(t.TempDir(), "keys"), []byte("a long passphrase"), gm.Emmansun(),
		keyring.First{At: h.Clock(), Cost: keyring.Cost{Time: 1, MemoryKiB: 8, Threads: 1}})
	check(t, err)
	h.ID = &host.Identity{Engine: gm.Emmansun(), Keys: keys}
	h.Store, err = store.Open(host.LedgerFile(h.Config), store.Options{Origin: "test"})
	check(t, err)
	t.Cleanup(func() { check(t, h.Store.Close()) })
	h.Ledger, err = ledger.Open(ledger.Config{Engine: gm.Emmansun(), Storage: h.Store, Clock: h.Clock, Log: h.Log})
	check(t, err)
	return h
}

// A link is a session between two hosts over the peer transport.
type link struct {
	*session
	standby *receiver
	addr    string
	sent    atomic.Int64 // records and chunks of copies
}

func (*link) ActiveHost(exchange.Dept) ledger.Host { return ledger.FirstHost }
func (l *link) OtherHost() (string, bool)          { return l.addr, true }

func newLink(t *testing.T) *link {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	l, active := &link{standby: &receiver{host: newHost(t)}, addr: listener.Addr().String()}, newHost(t)
	handle := func(req request) (response, error) {
		switch {
		case req.Begin != nil:
			l.standby.session.Store(req.Session)
			return response{}, clearIncoming(l.standby.host.Config)
		case req.Range != nil:
			l.sent.Add(int64(len(req.Range.Records)))
		case req.Chunk != nil:
			l.sent.Add(1)
		}
		return l.standby.handle(req)
	}
	server := peer.NewServer(peer.ServerConfig{Self: "minzheng",
		PeerOf:  func(net.Conn) (exchange.Dept, bool) { return "minzheng", true },
		Standby: func(_ context.Context, message []byte) ([]byte, error) { return answer(message, handle) }})
	go server.Serve(listener)
	active.Peers = peer.NewClient(peer.ClientConfig{Self: "minzheng", Hosts: l,
		Dial: func(_ context.Context, addr string, _ exchange.Dept) (net.Conn, error) { return net.Dial("tcp", addr) }})
	t.Cleanup(func() { active.Peers.Close(); check(t, server.Shutdown(context.Background())) })
	l.session, err = NewActive(active, RoleChange{}, nil, nil).beginSession(t.Context())
	check(t, err)
	l.config.keys.Store(new(keyIDs(active)))
	return l
}

func recordsOf(t *testing.T, h *host.Host) map[string]string {
	all := map[string]string{}
	for _, kind := range []string{store.KindCase, store.KindBody, store.KindEvent} {
		check(t, h.Store.Each(kind, func(key, value []byte) error {
			all[kind+string(key)] = string(value)
			return nil
		}))
	}
	return all
}

func randomRecords(r *rand.Rand, kind string, n int) (list []store.Record) {
	for range n {
		record := store.Record{Kind: kind, Key: fmt.Append(nil, r.IntN(3*maxRecords)), Delete: r.IntN(8) == 0}
		if !record.Delete {
			record.Value = make([]byte, r.IntN(3))
		}
		list = append(list, record)
	}
	return list
}

func TestRecordsBecomeEqualUnderWrites(t *testing.T) {
	t.Parallel()
	l, r := newLink(t), rand.New(rand.NewPCG(1, 2))
	close(l.released) // a failure then shows in the session's cause
	for kind, sizes := range map[string][2]int{
		store.KindCase: {2 * maxRecords, 2 * maxRecords}, store.KindBody: {50, 0}, store.KindEvent: {3, 3 * maxRecords},
	} {
		r := rand.New(rand.NewPCG(1, uint64(sizes[0])))
		check(t, l.host.Store.Update(randomRecords(r, kind, sizes[0])))
		check(t, l.standby.host.Store.Update(randomRecords(r, kind, sizes[1])))
	}
	var writers sync.WaitGroup
	for range 4 {
		changes := randomRecords(r, store.KindCase, 30)
		writers.Go(func() {
			for i := range changes {
				if err := l.update(changes[i : i+1]); err != nil {
					t.Error(err)
				}
			}
		})
	}
	if err := l.update([]store.Record{{Kind: "unknown"}}); !errors.Is(err, store.ErrRecord) {
		t.Errorf("an invalid record: %v", err)
	}
	err := l.copyRecords()
	writers.Wait()
	check(t, errors.Join(err, context.Cause(l.ctx)))
	if want, got := recordsOf(t, l.host), recordsOf(t, l.standby.host); !maps.Equal(want, got) {
		t.Errorf("the standby has %d records that differ from the %d here", len(got), len(want))
	}
	if p, _ := readPosition(l.standby.host); p.exists() {
		t.Error("the standby has a position before the copy is complete")
	}
	l.sent.Store(0)
	if check(t, l.copyRecords()); l.sent.Load() > 0 {
		t.Errorf("%d equal records were sent again", l.sent.Load())
	}
}

func putFile(t *testing.T, root, name string, size int) {
	content := make([]byte, size)
	_, _ = rand.NewChaCha8(gm.Emmansun().Sum([]byte(filepath.Base(root) + name))).Read(content)
	check(t, configFile{Content: content, Mode: 0o600}.write(filepath.Join(root, name)))
}

func filesOf(t *testing.T, root string) map[string]gm.Digest {
	all := map[string]gm.Digest{}
	check(t, fs.WalkDir(os.DirFS(root), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			var content []byte
			content, err = os.ReadFile(filepath.Join(root, name))
			all[name] = gm.Emmansun().Sum(content)
		}
		return err
	}))
	return all
}

func TestVaultsBecomeEqual(t *testing.T) {
	t.Parallel()
	l := newLink(t)
	here, there := l.host.Config.Vault, l.standby.host.Config.Vault
	for name, size := range map[string]int{"aa/empty": 0, "aa/changed": 99, "ab/exact": chunkSize,
		"ab/large": chunkSize + 1, "0-1.stage.tmp": 9, "put-1.tmp": 9} {
		putFile(t, here, name, size)
	}
	putFile(t, there, "aa/changed", 99)
	putFile(t, there, "ff/erased", 9)
	check(t, l.copyDir(vaultArea, "."))
	want := filesOf(t, here)
	if delete(want, "put-1.tmp"); !maps.Equal(want, filesOf(t, there)) {
		t.Errorf("the standby has %x", filesOf(t, there))
	}
	l.sent.Store(0)
	if check(t, l.copyDir(vaultArea, ".")); l.sent.Load() > 0 {
		t.Errorf("%d equal chunks were sent again", l.sent.Load())
	}
	check(t, os.RemoveAll(here))
	if err := l.copyDir(vaultArea, "."); err == nil || !maps.Equal(want, filesOf(t, there)) {
		t.Errorf("a missing vault was copied as an empty one: %v", err)
	}
	if err := l.send(request{Chunk: &chunk{Area: vaultArea, Name: "../outside"}}); err == nil {
		t.Error("a file outside the vault was accepted")
	}
}

func TestMissedWriteWaitsForTheLedger(t *testing.T) {
	t.Parallel()
	for _, deposed := range []bool{false, true} {
		l, done := newLink(t), make(chan error, 1)
		l.standby.close()
		go func() { done <- l.update([]store.Record{{Kind: store.KindCase, Key: []byte("1")}}) }()
		if <-l.ctx.Done(); len(done) > 0 || len(recordsOf(t, l.host)) > 0 {
			t.Error("the write went ahead before the roles were decided")
		}
		l.resigned.Store(deposed)
		close(l.released)
		if err := <-done; errors.Is(err, ledger.ErrFenced) != deposed || (len(recordsOf(t, l.host)) == 0) != deposed {
			t.Errorf("deposed is %t: %v, %v", deposed, err, recordsOf(t, l.host))
		}
	}
}

func TestStandbyMustReadTheActiveRelease(t *testing.T) {
	active := release{"0.9.0", 22, 64}
	for standby, want := range map[release]bool{active: true, {"0.10.0", 23, 64}: true, {"0.9.0-dev", 22, 64}: false,
		{"0.9.0", 21, 64}: false, {"0.9.0", 22, 63}: false} {
		if standby.reads(active) != want {
			t.Errorf("%+v: want %t", standby, want)
		}
	}
}
