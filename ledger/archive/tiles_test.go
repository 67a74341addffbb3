package archive

import (
	"errors"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
)

// TestTilePaths has the examples of C2SP tlog-tiles.
func TestTilePaths(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		level int
		index uint64
		width int
		path  string
	}{
		{0, 0, 256, "tile/0/000"}, {0, 273, 112, "tile/0/273.p/112"}, {1, 1, 17, "tile/1/001.p/17"},
		{0, 1234067, 256, "tile/0/x001/x234/067"}, {2, 1000, 256, "tile/2/x001/000"},
	} {
		if got := tilePath(c.level, c.index, c.width); got != c.path {
			t.Errorf("%s, want %s", got, c.path)
		}
	}
}

func leafHash(i uint64) gm.Digest {
	return merkle.LeafHash(gm.Emmansun(), []byte{byte(i), byte(i >> 8), byte(i >> 16)})
}

// TestTree writes a tree in steps, of which each goes on with what the one before has left, and
// proves entries and earlier heads from the files alone, over HTTP.
func TestTree(t *testing.T) {
	t.Parallel()
	dir, e, want := t.TempDir(), gm.Emmansun(), merkle.New(gm.Emmansun())
	put := func(path string, tile []byte) error {
		path = filepath.Join(dir, path)
		return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, tile, 0o600))
	}
	server := httptest.NewServer(http.FileServer(http.Dir(dir)))
	t.Cleanup(server.Close)
	get := func(path string) ([]byte, error) { return fetched(t, server, path) }
	var heads []checkpoint.Checkpoint
	var tree *Tree
	for _, size := range []uint64{1, 255, 256, 700, 256 * 256, 256*256 + 1, 256*256 + 600} {
		b, err := resume(e, tree, put)
		if err != nil {
			t.Fatal(err)
		}
		for b.size < size {
			if err := b.add(leafHash(b.size)); err != nil {
				t.Fatal(err)
			}
		}
		if err := b.finish(); err != nil {
			t.Fatal(err)
		}
		for want.Size() < size {
			want.Append(leafHash(want.Size()))
		}
		root, err := want.RootAt(size)
		if err != nil {
			t.Fatal(err)
		}
		head := checkpoint.Checkpoint{Origin: "test", Size: size, Root: root}
		if tree, err = openTree(get, head); err != nil {
			t.Fatalf("at %d: %v", size, err)
		}
		for _, i := range []uint64{0, size / 3, size - 1} {
			if err := tree.Includes(i, leafHash(i)); err != nil {
				t.Errorf("leaf %d of %d: %v", i, size, err)
			}
			if err := tree.Includes(i, leafHash(i+1)); !errors.Is(err, merkle.ErrProof) {
				t.Errorf("another leaf at %d of %d: %v", i, size, err)
			}
		}
		for _, h := range heads {
			if err := tree.Continues(h); err != nil {
				t.Errorf("%d behind %d: %v", size, h.Size, err)
			}
			h.Root[3] ^= 1
			if err := tree.Continues(h); !errors.Is(err, merkle.ErrProof) {
				t.Errorf("%d behind another head of %d: %v", size, h.Size, err)
			}
		}
		heads = append(heads, head)
		if err := tree.check(); err != nil {
			t.Errorf("at %d: %v", size, err)
		}
	}
	harm(t, dir, get, tree)
}

// harm changes or removes tiles one by one: no proof comes of it, and the check finds each.
func harm(t *testing.T, dir string, get Get, tree *Tree) {
	t.Helper()
	for _, name := range []string{tilePath(0, 3, 256), tilePath(0, 256, 256), tilePath(0, 258, 88), tilePath(1, 0, 256), tilePath(1, 1, 2), tilePath(2, 0, 1)} {
		path := filepath.Join(dir, name)
		whole, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, b := range [][]byte{flipped(whole, 7), whole[:len(whole)-1], nil} {
			if b == nil {
				err = os.Remove(path)
			} else {
				err = os.WriteFile(path, b, 0o600)
			}
			if err != nil {
				t.Fatal(err)
			}
			if err := tree.check(); !errors.Is(err, errTile) && !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("%s of %d bytes: %v", name, len(b), err)
			}
			if again, err := openTree(get, tree.Checkpoint); err == nil {
				for _, i := range []uint64{0, 3*256 + 1, 256 * 256, tree.Size - 1} {
					if err := again.Includes(i, leafHash(i+1)); err == nil {
						t.Errorf("%s: a false leaf is proven at %d", name, i)
					}
				}
			}
		}
		if err := os.WriteFile(path, whole, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func flipped(b []byte, at int) []byte {
	b = append([]byte(nil), b...)
	b[at] ^= 1
	return b
}

// fetched is a file as a web server hands it out.
func fetched(t *testing.T, server *httptest.Server, path string) ([]byte, error) {
	t.Helper()
	resp, err := server.Client().Get(server.URL + "/" + path)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, fs.ErrNotExist
	}
	return io.ReadAll(resp.Body)
}
