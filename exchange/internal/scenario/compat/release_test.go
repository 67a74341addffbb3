//go:build compat

package compat

import (
	"flag"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var (
	buildDir = flag.String("builds", "", "directory with each release's source in VERSION, and programs in VERSION/bin")
	versions = flag.String("releases", "", "released versions, oldest first and separated by spaces")

	releaseFlag = flag.String("release-flag", "", "go build flag with which the releases were compiled")
)

// A tree is the source of one version, and the directory of its programs.
type tree struct{ version, dir, bin string }

func builtTree(version, dir string) tree {
	return tree{version, dir, filepath.Join(*buildDir, version, "bin")}
}

func releaseTree(version string) tree { return builtTree(version, filepath.Join(*buildDir, version)) }

func (v tree) path(name string) string { return filepath.Join(v.dir, name) }

// since reports whether a release is the given one or later.
func (v tree) since(version string) bool {
	order := strings.Fields(*versions)
	return slices.Index(order, v.version) >= slices.Index(order, version)
}

// trees returns the releases, oldest first, and the tree under test.
func trees(t *testing.T) (releases []tree, current tree) {
	t.Helper()
	for version := range strings.FieldsSeq(*versions) {
		releases = append(releases, releaseTree(version))
	}
	if len(releases) < 2 {
		t.Fatal("-releases is missing or incomplete: run make compat")
	}
	root, err := filepath.Abs("../../../..")
	check(t, err)
	return releases, builtTree("current", root)
}

// lastRelease returns the only release whose interfaces are kept, and whose nodes work together with this tree's.
func lastRelease(t *testing.T) (release, current tree) {
	t.Helper()
	releases, current := trees(t)
	return releases[len(releases)-1], current
}

// compareReleases describes each tree once, and compares every release with the current tree in a subtest.
func compareReleases[T any](t *testing.T, describe func(*testing.T, tree) T,
	compare func(t *testing.T, released, current T)) {
	releases, current := trees(t)
	description := describe(t, current)
	for _, release := range releases {
		t.Run(release.version, func(t *testing.T) { compare(t, describe(t, release), description) })
	}
}

// files returns the relative paths of a tree's files with an extension.
func files(t *testing.T, v tree, ext string) (names []string) {
	t.Helper()
	for _, top := range []string{"cmd", "crypto", "exchange", "ledger", "policy"} {
		check(t, fs.WalkDir(os.DirFS(v.dir), top, func(name string, _ fs.DirEntry, err error) error {
			if path.Ext(name) == ext {
				names = append(names, name)
			}
			return err
		}))
	}
	if len(names) == 0 {
		t.Fatalf("%s has no %s files", v.dir, ext)
	}
	return names
}

// sources returns the relative paths of a tree's Go files, without tests.
func sources(t *testing.T, v tree) []string {
	t.Helper()
	return slices.DeleteFunc(files(t, v, ".go"), func(name string) bool {
		return strings.HasSuffix(name, "_test.go") || strings.Contains(name, "/testdata/")
	})
}
