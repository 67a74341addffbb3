package replica

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
)

func (a *recorder) copy() *recorder {
	a.mu.Lock()
	defer a.mu.Unlock()
	return &recorder{index: a.index, indices: slices.Clone(a.indices), frames: slices.Clone(a.frames)}
}

// backup copies a stopped node's directory and ledger; put puts them back.
func (c *cluster) backup(d exchange.Dept) (put func(t *testing.T)) {
	c.t.Helper()
	n := c.nodes[d]
	dir, old := c.t.TempDir(), n.applier.copy()
	if err := os.CopyFS(filepath.Join(dir, "r"), os.DirFS(n.dir)); err != nil {
		c.t.Fatal(err)
	}
	return func(t *testing.T) {
		t.Helper()
		n.applier = old.copy()
		if err := os.RemoveAll(n.dir); err != nil {
			t.Fatal(err)
		}
		if err := os.CopyFS(n.dir, os.DirFS(filepath.Join(dir, "r"))); err != nil {
			t.Fatal(err)
		}
	}
}

// open starts a node as one of which the others have proof that it knew more.
func (c *cluster) open(d exchange.Dept) error {
	c.t.Helper()
	n := c.nodes[d]
	cfg := c.config(n)
	cfg.Forgotten = true
	r, err := Open(cfg, n.applier, c, listen(c.t, c.name, d, n.addr), dialAs(c.name, d))
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	n.Replica = r
	return nil
}

// restored makes a cluster whose frame "two" was acknowledged by aa and cc alone,
// and puts cc back to what it was before. Nothing runs.
func restored(t *testing.T, options ...func(*cluster)) *cluster {
	t.Helper()
	c := newCluster(t)
	for _, option := range options {
		option(c)
	}
	for _, d := range []exchange.Dept{"aa", "bb", "cc"} {
		c.start(d)
	}
	c.propose("bb", "one")
	c.wantSame([]string{"genesis", "one"}, "aa", "bb", "cc")
	c.kill("cc")
	put := c.backup("cc")
	c.start("cc")
	c.kill("bb")
	c.propose("aa", "two")
	c.wantSame([]string{"genesis", "one", "two"}, "aa", "cc")
	c.kill("aa")
	c.kill("cc")
	put(t)
	return c
}

// TestOldCopyLosesEntries is the control: nobody has told cc, it votes, and with bb
// goes on without a frame that was acknowledged.
func TestOldCopyLosesEntries(t *testing.T) {
	t.Parallel()
	c := restored(t)
	c.start("bb")
	c.start("cc")
	c.propose("bb", "three")
	if slices.Contains(c.nodes["bb"].applier.all(), "two") {
		t.Error("this control shows nothing any more: the frame was not lost")
	}
}

// TestForgottenVoterDoesNotVote: told that it has forgotten, cc does not start;
// started all the same it gives bb no majority; and it votes again when it has what
// it once acknowledged.
func TestForgottenVoterDoesNotVote(t *testing.T) {
	t.Parallel()
	c := restored(t)
	if err := c.open("cc"); !errors.Is(err, ErrForgotten) {
		t.Fatalf("it starts as a voter: %v", err)
	}
	dir := c.nodes["cc"].dir
	aside, err := Rejoin(dir)
	if err != nil || aside == "" {
		t.Fatal(aside, err)
	}
	if again, err := Rejoin(dir); err != nil || again != "" {
		t.Errorf("twice: %q %v", again, err)
	}
	if _, err := os.Stat(filepath.Join(aside, "votes")); err != nil {
		t.Errorf("the old directory was not kept: %v", err)
	}
	c.start("bb")
	if err := c.open("cc"); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 6*time.Second)
	defer cancel()
	if err := c.node("bb").Propose(ctx, []byte("three")); err == nil {
		t.Fatal("a majority of one that knows and one that has forgotten commits")
	}
	c.kill("cc")
	if err := c.open("cc"); err != nil { // forgotten still, and it knows that it was told
		t.Fatal(err)
	}
	c.start("aa")
	c.propose("bb", "four")
	c.wantSame([]string{"genesis", "one", "two", "four"}, "aa", "bb", "cc")
	wait.Until(t, "cc in elections again", func() bool { return !c.node("cc").mute.muted() })
	c.kill("aa")
	c.propose("bb", "five") // with cc's vote
	if _, err := os.Stat(filepath.Join(dir, rejoinFile)); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the directory is still marked: %v", err)
	}
}

// TestForgottenReplicaGoesOn: a replica that never voted is given again what it has
// lost. An emptied voter is no such replica.
func TestForgottenReplicaGoesOn(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	for d := range c.nodes {
		c.start(d)
	}
	c.propose("dd", "one")
	c.wantSame([]string{"genesis", "one"}, "aa", "bb", "cc", "dd")
	c.kill("dd")
	put := c.backup("dd")
	c.start("dd")
	c.propose("dd", "two")
	c.kill("dd")
	put(t)
	if err := c.open("dd"); err != nil {
		t.Fatal(err)
	}
	c.wantSame([]string{"genesis", "one", "two"}, "aa", "bb", "cc", "dd")
	wait.Until(t, "dd unmuted", func() bool { return !c.node("dd").mute.muted() })

	c.kill("cc")
	n := c.nodes["cc"]
	n.applier = &recorder{}
	if err := os.RemoveAll(n.dir); err != nil {
		t.Fatal(err)
	}
	if err := c.open("cc"); !errors.Is(err, ErrForgotten) {
		t.Errorf("a voter that was emptied begins anew: %v", err)
	}
	if _, err := Rejoin(n.dir); err != nil {
		t.Fatal(err)
	}
	if err := c.open("cc"); err != nil {
		t.Fatal(err)
	}
	c.wantSame([]string{"genesis", "one", "two"}, "aa", "bb", "cc", "dd")
}

// TestRejoinInUse: a node that runs keeps its directory.
func TestRejoinInUse(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.start("aa")
	if _, err := Rejoin(c.nodes["aa"].dir); !errors.Is(err, ErrLocked) {
		t.Errorf("%v", err)
	}
}

func TestReportForgotten(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	for d := range c.nodes {
		c.start(d)
	}
	c.propose("dd", "one")
	c.wantSame([]string{"genesis", "one"}, "aa", "bb", "cc", "dd")
	if err := c.node("cc").ReportForgotten(); !errors.Is(err, ErrForgotten) {
		t.Errorf("a voter: got %v, want ErrForgotten", err)
	}
	r := c.node("dd")
	if err := r.ReportForgotten(); err != nil || !r.Rejoins() || !exists(r.mute.path) {
		t.Fatalf("a non-voter does not rejoin: %v", err)
	}
	wait.Until(t, "the non-voter has caught up", func() bool { return !r.Rejoins() })
	if err := r.ReportForgotten(); err != nil || r.Rejoins() {
		t.Errorf("after it has rejoined: %v, rejoins again: %t", err, r.Rejoins())
	}
}
