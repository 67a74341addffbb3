//go:build long

package node_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/archive"
)

// TestArchive archives the sealed entries of a network, has nodes leave them to the archive, and
// does with such nodes what has to go on: search, prove, erase, come back from a backup and from a
// damaged disk, with the archive and without.
func TestArchive(t *testing.T) {
	t.Parallel()
	n := found(t)
	n.ShardLeaves, n.KeepLog = 256, 32
	dir := filepath.Join(n.Dir, "archive")
	stamping := n.stamping(t, demodata.Gongan)
	n.Configure = func(c *host.Config) {
		c.Archives = []string{dir}
		stamping.configure(c)
	}
	n.Start(t, demodata.Gongan, demodata.Minzheng, demodata.Zhujian,
		demodata.Renshe) // the others join when these have pruned
	n.Ready(t)
	consent := n.consent(t, form(demo.Wife(), "ZJ-ARCHIVE", 3))
	old := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-ARCHIVE", consent.ID))
	other := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-ARCHIVE", consent.ID))
	system := n.Config(t, demodata.Gongan).Systems[0].Name
	if _, _, err := n.Clients[demodata.Gongan].Search(soon(t), exchange.LedgerQuery{Case: "ZJ-ARCHIVE"}); err != nil {
		t.Fatal(err)
	}
	if _, err := n.Nodes[demodata.Minzheng].Components().Query.Archived().State(t.Context()); err != nil { // waits for a checkpoint
		t.Fatal(err)
	}
	earlier, sizes := n.recorded(t)
	for _, dept := range n.Running() {
		n.seal(t, dept)
	}
	later := nodetest.Now().AddDate(4, 0, 0)
	if done, err := n.Nodes[demodata.Gongan].Components().Query.Prune(t.Context(), later); !errors.Is(err, ledger.ErrArchived) || len(done) > 0 {
		t.Fatalf("pruned without an archive: %v, %v", done, err)
	}
	n.brokenOff(t, dir)
	n.killed(t, earlier, sizes[0])
	w, err := archive.Write(t.Context(), dir, n.Nodes[demodata.Minzheng].Components().Query.Archived())
	if err != nil || w.Size < 256 {
		t.Fatalf("%+v, %v", w, err)
	}
	if again, err := archive.Write(t.Context(), dir, n.Nodes[demodata.Gongan].Components().Query.Archived()); err != nil || len(again.Shards) > 0 && again.Shards[0].Number == 0 {
		t.Fatalf("by another node: %+v, %v", again, err)
	}
	r, err := archive.Verify(t.Context(), dir, n.trusts(t), nil)
	if err != nil || r.Entries < 256 || len(r.Missing) > 0 {
		t.Fatalf("%+v, %v", r, err)
	}
	n.sameShard(t, dir)
	n.nothingArchived(t, dir)
	n.damagedArchive(t, dir)
	if done, err := n.Nodes[demodata.Gongan].Components().Query.Prune(t.Context(), nodetest.Now()); err != nil ||
		len(done) > 0 {
		t.Fatalf("what has to be kept is let go: %+v, %v", done, err)
	}
	all := len(n.rows(t, demodata.Gongan, func(r exchange.LedgerRow) bool { return r.Index < 256 }))
	for _, dept := range n.Running() {
		done, err := n.Nodes[dept].Components().Query.Prune(t.Context(), later)
		if err != nil || len(done) == 0 || done[0].Kept >= 256 {
			t.Fatalf("%s: %+v, %v", dept, done, err)
		}
	}

	t.Run("erase", func(t *testing.T) { // an access that others do not keep is judged alike by all
		done, err := n.Erase(t, demodata.Minzheng, other.Receipt.Index, ledger.EraseRequest)
		if err != nil || done[0].Result != "committed" {
			t.Fatalf("%+v, %v", done, err)
		}
		wait.Until(t, "a quorum cosigns the erasure", func() bool {
			row, err := n.Clients[demodata.Gongan].Row(soon(t), done[0].Index)
			return err == nil && row.Cosigned
		})
	})
	t.Run("join late", func(t *testing.T) { n.joinLate(t, later, all) })
	n.Stop(t, demodata.Gongan)
	t.Run("with the archive", func(t *testing.T) {
		if sound, err := maintain.Scrub(t.Context(), n.Config(t, demodata.Gongan), n.Options(demodata.Gongan), readHere); err != nil || sound < 256 {
			t.Fatalf("%d entries hold: %v", sound, err)
		}
		n.Start(t, demodata.Gongan)
		n.Ready(t)
		wait.Until(t, "the index has the archive's entries", func() bool {
			return len(n.rows(t, demodata.Gongan, func(r exchange.LedgerRow) bool { return r.Index < 256 })) == all
		})
		if found := n.lookedBy(t, demodata.Gongan, demodata.Gongan, system); len(found) == 0 ||
			slices.Min(found) >= 256 {
			t.Errorf("a viewing in the archive is not found by who has looked: %v", found)
		}
		found, err := n.Clients[demodata.Gongan].Find(soon(t), exchange.LedgerQuery{})
		if err != nil || found.Unsearched.Entries != 0 {
			t.Errorf("%+v, %v", found.Unsearched, err)
		}
		if _, err := n.Clients[demodata.Gongan].Proof(soon(t), old.Receipt.Index); err != nil {
			t.Errorf("proof of an archived entry: %v", err)
		}
		wait.Until(t, "the feed leaves nothing out", func() bool { end, err := n.tail(t, demodata.Gongan, -1); return err == nil && end >= 256 })
		n.Stop(t, demodata.Gongan)
	})
	t.Run("without the archive", func(t *testing.T) { n.withoutArchive(t, stamping, dir, old.Receipt.Index) })
	t.Run("repair", func(t *testing.T) {
		n.Stop(t, demodata.Gongan)
		shard := filepath.Join(n.Config(t, demodata.Gongan).Data, "ledger.db.00000.shard")
		if err := os.WriteFile(shard, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		done, err := maintain.Repair(t.Context(), n.Config(t, demodata.Gongan), n.Options(demodata.Gongan), readHere)
		if err != nil || len(done.Shards) != 1 || done.Database != nil || done.Entries < 256 {
			t.Fatalf("%+v, %v", done, err)
		}
		n.Start(t, demodata.Gongan)
		n.Ready(t)
	})
}

// joinLate has departments join whose nodes can get some entries from an archive alone. One gets them
// from nodes that have it mounted. Where none has, the other says what to do, and does it.
func (n *network) joinLate(t *testing.T, later time.Time, all int) {
	t.Helper()
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} { // parties of the access that was erased
		wait.Until(t, string(dept)+" lets go of it", func() bool {
			done, err := n.Nodes[dept].Components().Query.Prune(t.Context(), later)
			return err == nil && slices.ContainsFunc(done, func(p admin.Pruned) bool { return p.Number == 0 })
		})
	}
	first := n.Running()
	n.snapshotAgain(t)
	whole := func(dept exchange.Dept) {
		t.Helper()
		wait.Until(t, string(dept)+" has all entries", func() bool {
			return len(n.rows(t, dept, func(r exchange.LedgerRow) bool { return r.Index < 256 })) == all
		})
	}
	mounted := n.Configure
	n.Configure = nil
	n.Start(t, demodata.Shuiwu)
	n.Ready(t)
	whole(demodata.Shuiwu)
	n.Stop(t, n.Running()...)
	n.Start(t, first...)
	n.Ready(t)
	n.Start(t, demodata.Weijian)
	wait.Until(t, "the node says that it needs an archive", func() bool {
		_, body := n.Call(t, demodata.Weijian, "GET", "/readyz", "", nil)
		var conditions []condition
		return json.Unmarshal(body, &conditions) == nil && slices.ContainsFunc(conditions, func(c condition) bool { return c.Name == "archive" && !c.OK })
	})
	n.Stop(t, demodata.Weijian)
	n.Configure = mounted
	n.Start(t, demodata.Weijian, demodata.Shuiwu)
	n.Ready(t)
	whole(demodata.Weijian)
}

// snapshotAgain has each running node take a new Raft snapshot. The last one can be older than the entries that were
// pruned, because concurrent requests share one entry of Raft's log. A new node would then get them from that log.
func (n *network) snapshotAgain(t *testing.T) {
	t.Helper()
	snapshots := func(dept exchange.Dept) []string {
		complete := filepath.Join(n.Config(t, dept).Data, "raft", "snapshots", "*[0-9]", "meta.json")
		return got(filepath.Glob(complete))(t)
	}
	var before []string
	for _, dept := range n.Running() {
		before = append(before, snapshots(dept)...)
	}
	for i := range n.KeepLog { // so many entries make a snapshot due
		n.consent(t, form(demo.Wife(), exchange.Case(fmt.Sprint("snapshot-", i)), 1))
	}
	for _, dept := range n.Running() {
		wait.Until(t, string(dept)+" has a new snapshot", func() bool {
			return slices.ContainsFunc(snapshots(dept), func(path string) bool { return !slices.Contains(before, path) })
		})
	}
}

// tail reads a department's feed to its end, and holds it to leaving nothing out.
func (n *network) tail(t *testing.T, dept exchange.Dept, after int64) (last int64, err error) {
	t.Helper()
	for {
		rows, err := n.Clients[dept].Feed(soon(t), after)
		if err != nil || len(rows) == 0 {
			return after, err
		}
		for _, r := range rows {
			if after++; int64(r.Index) != after {
				t.Fatalf("the feed goes on with entry %d in place of %d", r.Index, after)
			}
		}
	}
}

// tailStops: a log platform learns what it would miss, in which archive that is, and where it can go on.
// The entries before the index archived are in that archive.
func (n *network) tailStops(t *testing.T, dir string, archived int64) {
	t.Helper()
	var last int64
	var err error
	wait.Until(t, "the feed stops", func() bool { last, err = n.tail(t, demodata.Gongan, -1); return err != nil })
	e := exchange.AsError(err)
	if e.Code != exchange.CodeArchived || !strings.Contains(e.Msg, dir) {
		t.Fatalf("after %d: %v", last, err)
	}
	var on int64
	_, err = fmt.Sscanf(e.Msg[strings.LastIndex(e.Msg, "start after"):], "start after %d", &on)
	if err != nil || on <= last || on >= archived {
		t.Errorf("%q: %v", e.Msg, err)
	}
	if end, err := n.tail(t, demodata.Gongan, on); err != nil || end < archived {
		t.Errorf("after %d it ends at %d, %v", on, end, err)
	}
}

// withoutArchive has a pruned node start while its archive is away: it says what it does not
// search, goes on with everything else, and comes back from its backup once there is an archive.
func (n *network) withoutArchive(t *testing.T, stamping *stampingNode, dir string, pruned uint64) {
	t.Helper()
	// The later the checkpoint that let the first shard be sealed, the more shards were filled meanwhile.
	archived := got(archive.Verify(t.Context(), dir, n.trusts(t), nil))(t).Entries
	if err := os.Rename(dir, dir+".away"); err != nil {
		t.Fatal(err)
	}
	cfg := n.Config(t, demodata.Gongan)
	if _, err := maintain.Scrub(t.Context(), cfg, n.Options(demodata.Gongan), readHere); !errors.Is(err, ledger.ErrArchived) || errors.Is(err, maintain.ErrDamaged) {
		t.Errorf("scrub: %v", err)
	}
	n.Start(t, demodata.Gongan)
	n.Ready(t)
	stamping.dates(t, mustRead(t, filepath.Join(dir+".away", "00000.zip")))
	wait.Until(t, "the node says what it does not search", func() bool {
		found, err := n.Clients[demodata.Gongan].Find(soon(t), exchange.LedgerQuery{})
		return err == nil && found.Unsearched.Entries > 0
	})
	n.tailStops(t, dir, int64(archived))
	if _, err := n.Clients[demodata.Gongan].Row(soon(t), pruned); exchange.KindOf(err) != exchange.NotFound {
		t.Errorf("an entry out of reach: %v", err)
	}
	late := n.consent(t, form(demo.Wife(), "ZJ-LATER", 1))
	answer := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-LATER", late.ID))
	wait.Until(t, "a quorum cosigns what came since", func() bool {
		row, err := n.Clients[demodata.Gongan].Row(soon(t), answer.Receipt.Index)
		return err == nil && row.Cosigned
	})
	if _, err := n.Clients[demodata.Gongan].Proof(soon(t), answer.Receipt.Index); err != nil {
		t.Errorf("proof: %v", err)
	}
	// Who asks it for those entries learns that they lie in an archive, and how far.
	s, err := n.turn(t, demodata.Renshe).client.Leaves(soon(t), demodata.Gongan, pruned, 256)
	if err != nil || s.Until != 256 || len(s.Frames) > 0 {
		t.Errorf("leaves until %d, %d frames, %v", s.Until, len(s.Frames), err)
	}
	var file bytes.Buffer
	config, err := os.ReadFile(n.Site(demodata.Gongan).Config)
	if err != nil {
		t.Fatal(err)
	}
	saved, err := n.Nodes[demodata.Gongan].Backup(t.Context(), admin.BackupRequest{Config: config}, &file)
	if err != nil {
		t.Fatal(err)
	}
	restore := func(archives string) (maintain.Restored, error) { // the configuration names none
		config := bytes.Replace(config, []byte("\nvault:"), []byte("\narchives: ["+archives+"]\nvault:"), 1)
		path := filepath.Join(filepath.Dir(n.Site(demodata.Gongan).Config), "restore.yaml")
		if err := os.WriteFile(path, config, 0o600); err != nil {
			t.Fatal(err)
		}
		return maintain.Restore(t.Context(), maintain.RestoreRequest{Config: path, From: bytes.NewReader(file.Bytes()), Data: t.TempDir() + "/data"}, n.Options(demodata.Gongan))
	}
	if _, err := restore(dir); !errors.Is(err, maintain.ErrBackupArchive) {
		t.Errorf("restored without the archive: %v", err)
	}
	if err := os.Rename(dir+".away", dir); err != nil {
		t.Fatal(err)
	}
	if done, err := restore(dir); err != nil || !done.Proven || done.Entries != saved.Entries {
		t.Errorf("%+v, %v", done, err)
	}
}

// ending is a node that answers with so many bytes in all, and then ends.
type ending struct {
	archive.Source
	left *int
	end  func() error
}

var errEnded = errors.New("the process has ended")

func (e ending) cut(w io.Writer, write func(io.Writer) error) error {
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return err
	}
	part := b.Bytes()[:min(b.Len(), *e.left)]
	*e.left -= len(part)
	if _, err := w.Write(part); err != nil || len(part) < b.Len() {
		return errors.Join(err, e.end())
	}
	return nil
}

func (e ending) Shard(ctx context.Context, number uint64, w io.Writer) error {
	return e.cut(w, func(w io.Writer) error { return e.Source.Shard(ctx, number, w) })
}

func (e ending) Evidence(ctx context.Context, number uint64, w io.Writer) error {
	return e.cut(w, func(w io.Writer) error { return e.Source.Evidence(ctx, number, w) })
}

func (e ending) Hashes(ctx context.Context, from, to uint64, w io.Writer) error {
	return e.cut(w, func(w io.Writer) error { return e.Source.Hashes(ctx, from, to, w) })
}

// brokenOff has archiving end at many points. What is in its place then is whole, and who goes on
// has less to do.
func (n *network) brokenOff(t *testing.T, dir string) {
	t.Helper()
	for limit, ended := 1000, true; ended; limit *= 3 {
		left := limit
		_, err := archive.Write(t.Context(), dir, ending{n.Nodes[demodata.Minzheng].Components().Query.Archived(), &left, func() error { return errEnded }})
		if ended = err != nil; ended && !errors.Is(err, errEnded) {
			t.Fatalf("ended after %d bytes: %v", limit, err)
		}
		if _, err := os.Stat(filepath.Join(dir, "checkpoint")); err == nil {
			if _, err := archive.Verify(t.Context(), dir, n.trusts(t), nil); err != nil {
				t.Errorf("ended after %d bytes: %v", limit, err)
			}
		} else if !ended {
			t.Error("there is no tree head")
		}
		if !ended {
			break
		}
		if err := os.WriteFile(filepath.Join(dir, "00000.shard.new"), []byte("half"), 0o600); err != nil { // as a kill leaves it
			t.Fatal(err)
		}
	}
}

// sameShard: what one department has archived another can put right.
func (n *network) sameShard(t *testing.T, dir string) {
	t.Helper()
	want, err := os.ReadFile(filepath.Join(dir, "00000.shard"))
	if err != nil {
		t.Fatal(err)
	}
	for _, dept := range n.Running() {
		var got bytes.Buffer
		if err := n.Nodes[dept].Components().Query.Archived().Shard(t.Context(), 0, &got); err != nil ||
			!bytes.Equal(got.Bytes(),
				want) {
			t.Errorf("%s has another shard: %v", dept, err)
		}
	}
}

// damagedArchive changes each kind of file, which the check has to find.
func (n *network) damagedArchive(t *testing.T, dir string) {
	t.Helper()
	for _, name := range []string{"checkpoint", "certificates.pem", "tile/0/000", "00000.shard", "00000.zip"} {
		path := filepath.Join(dir, name)
		whole, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, b := range [][]byte{append(bytes.Clone(whole[:len(whole)/2]), whole[len(whole)/2+1:]...), {}} {
			if err := os.WriteFile(path, b, 0o644); err != nil {
				t.Fatal(err)
			}
			if _, err := archive.Verify(t.Context(), dir, n.trusts(t), nil); !errors.Is(err, archive.ErrDamaged) || errors.Is(err, fs.ErrPermission) {
				t.Errorf("%s of %d bytes: %v", name, len(b), err)
			}
		}
		if err := os.WriteFile(path, whole, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"checkpoint", "tile/0/000", "00000.zip"} { // deleted, they are written again
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := archive.Write(t.Context(), dir, n.Nodes[demodata.Gongan].Components().Query.Archived()); err != nil {
		t.Fatal(err)
	}
	if _, err := archive.Verify(t.Context(), dir, n.trusts(t), nil); err != nil {
		t.Error(err)
	}
}
