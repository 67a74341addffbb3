//go:build compat

package compat

import (
	"crypto/sha256"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// requireUpgradeCheck runs the current doctor beside a release's node whose export has a masked value. It must name
// that item, raise no other alarm about the node, and leave a stopped node's files as they are.
func (c *cluster) requireUpgradeCheck(release, current tree, dept string) {
	c.t.Helper()
	sh := c.shell(current)
	export := dept + "/exports/records.csv"
	original := readFile(c.t, filepath.Join(c.dir, export))
	deliver := func(content string) {
		sh.write(export, content)
		sh.write(export+".sm3", sh.run("xinqiao sm hash %s", export))
		for _, file := range []string{export, export + ".sm3"} {
			check(c.t, os.Chtimes(filepath.Join(c.dir, file), exported(), exported()))
		}
	}
	deliver(original + "990102198808080045,138****5678\n")
	requireNamed := func() {
		c.t.Helper()
		out := sh.run("xinqiao doctor --lang en --config %s/node.yaml", dept)
		for _, want := range []string{"checking the upgrade from 0.1.0", dept + "/record: after the upgrade", "masked"} {
			if !strings.Contains(out, want) || strings.Contains(out, "not ready") {
				c.t.Errorf("doctor lacks %q, or raises a false alarm:\n%s", want, out)
			}
		}
	}
	requireNamed()
	c.stop(dept)
	before := hashFiles(c.t, filepath.Join(c.dir, dept))
	requireNamed()
	if after := hashFiles(c.t, filepath.Join(c.dir, dept)); !maps.Equal(before, after) {
		c.t.Errorf("doctor changed the files of %s from\n%x\nto\n%x", dept, before, after)
	}
	deliver(original)
	c.start(release, dept)
}

// exported is the time that bootstrap.sh gives to exports.
func exported() time.Time { return time.Now().Add(-time.Hour) }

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
