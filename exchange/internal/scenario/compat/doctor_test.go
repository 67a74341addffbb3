//go:build compat

package compat

import (
	"crypto/sha256"
	"io/fs"
	"maps"
	"path/filepath"
	"strings"
	"testing"
)

// requireUpgradeCheck runs the current doctor beside a release's node whose export has a masked value. It must name
// that item, the upgrade's path and the details, and raise no other alarm. For a stopped node it must name the item and
// the path, and change no file.
func (c *cluster) requireUpgradeCheck(release, current tree, dept, path string, details ...string) {
	c.t.Helper()
	sh := c.shell(current)
	export := dept + "/exports/records.csv"
	sh.write(export, readFile(c.t, filepath.Join(c.dir, export))+"990102198808080045,138****5678\n")
	sh.write(export+".sm3", sh.run("xinqiao sm hash %s", export))
	requireNamed := func(texts ...string) {
		c.t.Helper()
		out := sh.run("xinqiao doctor --lang en --config %s/node.yaml", dept)
		for _, want := range append(texts, path, dept+"/record", "bad cells 1") {
			if !strings.Contains(out, want) || strings.Contains(out, "not ready") {
				c.t.Errorf("doctor lacks %q, or raises a false alarm:\n%s", want, out)
			}
		}
	}
	requireNamed(details...)
	c.stop(dept)
	before := hashFiles(c.t, filepath.Join(c.dir, dept))
	requireNamed()
	if after := hashFiles(c.t, filepath.Join(c.dir, dept)); !maps.Equal(before, after) {
		c.t.Errorf("doctor changed the files of %s from\n%x\nto\n%x", dept, before, after)
	}
	c.start(release, dept)
}

// hashFiles returns the hash of each file under dir. Directories and sockets have a zero hash.
func hashFiles(t *testing.T, dir string) map[string][sha256.Size]byte {
	t.Helper()
	hashes := map[string][sha256.Size]byte{}
	check(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		hashes[path] = [sha256.Size]byte{}
		if err == nil && entry.Type().IsRegular() {
			hashes[path] = sha256.Sum256([]byte(readFile(t, path)))
		}
		return err
	}))
	return hashes
}
