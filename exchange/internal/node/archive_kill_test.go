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
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/ledger/archive"
)

// archiverVariable has this test's binary write an archive from what a node has answered, and
// be killed on the way: after so many bytes, or when a file appears and at the latest behind the tree
// head. It has the directories of both and the point, each on a line.
const archiverVariable = "XINQIAO_TEST_ARCHIVER"

func TestMain(m *testing.M) {
	if how := os.Getenv(archiverVariable); how != "" {
		if err := archiveUntil(strings.Split(how, "\n")); err != nil {
			fmt.Fprintln(os.Stderr, "archiver:", err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

func archiveUntil(how []string) error {
	die := func() error {
		_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
		select {} // there is no more
	}
	left, err := strconv.Atoi(how[2])
	from := archive.Source(answers(how[0]))
	if err != nil {
		left, from = 1<<40, headOnly{from, die}
		go func() {
			for {
				if _, err := os.Stat(filepath.Join(how[1], how[2])); err == nil {
					_ = die()
				}
			}
		}()
	}
	_, err = archive.Write(context.Background(), how[1], ending{from, &left, die})
	return err
}

// headOnly ends before it gives out evidence.
type headOnly struct {
	archive.Source
	end func() error
}

func (h headOnly) Evidence(context.Context, uint64, io.Writer) error { return h.end() }

// answers is a directory with what a node has said to whoever archives it.
type answers string

func (a answers) State(context.Context) (st archive.State, err error) {
	b, err := os.ReadFile(filepath.Join(string(a), "standing"))
	if err == nil {
		err = json.Unmarshal(b, &st)
	}
	return st, err
}

func (a answers) copy(name string, w io.Writer) error {
	b, err := os.ReadFile(filepath.Join(string(a), name))
	if err == nil {
		_, err = w.Write(b)
	}
	return err
}

func (a answers) Shard(_ context.Context, number uint64, w io.Writer) error {
	return a.copy(fmt.Sprint("shard-", number), w)
}

func (a answers) Evidence(_ context.Context, number uint64, w io.Writer) error {
	return a.copy(fmt.Sprint("evidence-", number), w)
}

func (a answers) Hashes(_ context.Context, from, to uint64, w io.Writer) error {
	b, err := os.ReadFile(filepath.Join(string(a), "hashes"))
	if err == nil {
		_, err = w.Write(b[from*gm.HashSize : to*gm.HashSize])
	}
	return err
}

// recorded asks a node for all that an archive wants, and returns how many bytes each part has.
func (n *network) recorded(t *testing.T) (dir string, sizes []int) {
	t.Helper()
	dir = t.TempDir()
	from := n.Nodes[demodata.Minzheng].Components().Query.Archived()
	save := func(name string, write func(io.Writer) error) {
		var b bytes.Buffer
		if err := errors.Join(write(&b), os.WriteFile(filepath.Join(dir, name), b.Bytes(), 0o600)); err != nil {
			t.Fatal(err)
		}
		sizes = append(sizes, b.Len())
	}
	st, err := from.State(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	size, err := strconv.ParseUint(strings.Split(string(st.Note), "\n")[1], 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	save("hashes", func(w io.Writer) error { return from.Hashes(t.Context(), 0, size, w) })
	for _, sh := range st.Sealed {
		save(fmt.Sprint("evidence-", sh.Number), func(w io.Writer) error { return from.Evidence(t.Context(), sh.Number, w) })
		save(fmt.Sprint("shard-", sh.Number), func(w io.Writer) error { return from.Shard(t.Context(), sh.Number, w) })
	}
	parts := sizes
	save("standing", func(w io.Writer) error { return json.NewEncoder(w).Encode(st) })
	return dir, parts
}

// killed has a process that writes an archive killed in every part of its work, time and again in
// one directory that has an earlier archive. At any time what is there is proven, and the last run
// finishes what the others began.
func (n *network) killed(t *testing.T, earlier string, hashes int) {
	t.Helper()
	whole, dir := t.TempDir(), t.TempDir()
	said, sizes := n.recorded(t)
	sizes[0] -= hashes // that are there
	for _, to := range []struct{ dir, said string }{{dir, earlier}, {whole, earlier}, {whole, said}} {
		if _, err := archive.Write(t.Context(), to.dir, answers(to.said)); err != nil {
			t.Fatal(err)
		}
	}
	var last archive.Report
	// A run goes on with what is there, so each is killed in the part behind.
	var points []string
	for _, size := range sizes {
		points = append(points, "0", strconv.Itoa(size/2), strconv.Itoa(size-1), strconv.Itoa(size))
	}
	points = slices.Insert(points, 4, "certificates.pem.new", "checkpoint.new") // behind the hashes
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	kills := 0
	for _, point := range append(points, strconv.Itoa(1<<40)) {
		cmd := exec.CommandContext(t.Context(), exe)
		cmd.Env = append(os.Environ(), archiverVariable+"="+strings.Join([]string{said, dir, point}, "\n"))
		out, err := cmd.CombinedOutput()
		status, _ := cmd.ProcessState.Sys().(syscall.WaitStatus)
		if status.Signaled() && status.Signal() == syscall.SIGKILL {
			kills++
		} else if err != nil {
			t.Fatalf("at %s: %v\n%s", point, err, out)
		}
		r, err := archive.Verify(t.Context(), dir, n.trusts(t), nil)
		if err != nil || r.Size < last.Size || r.Entries < last.Entries {
			t.Errorf("killed at %s: %+v, %v", point, r, err)
		}
		last = r
	}
	n.sameFiles(t, dir, whole)
	if kills < len(points)-1 { // the last may have finished
		t.Errorf("killed %d times at %d points", kills, len(points))
	}
}

// sameFiles holds an archive to have all files of another.
func (n *network) sameFiles(t *testing.T, dir, whole string) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(whole), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		want, err := os.ReadFile(filepath.Join(whole, name))
		if err != nil {
			return err
		}
		got, err := os.ReadFile(filepath.Join(dir, name))
		if err == nil && !bytes.Equal(got, want) {
			err = fmt.Errorf("%s has %d bytes, and others than it should have", name, len(got))
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}
