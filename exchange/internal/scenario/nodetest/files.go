package nodetest

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
)

// Files returns the content of every regular file under dir, by path, for tests that search for leaked data. It leaves
// out files that vanish meanwhile, and unwritten space at the end of a file: each Raft log preallocates 64 MiB.
func Files(t testing.TB, dir string) map[string][]byte {
	t.Helper()
	files := map[string][]byte{}
	check(t, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			files[path], err = readWritten(path)
		}
		if errors.Is(err, fs.ErrNotExist) && path != dir {
			return nil
		}
		return err
	}))
	return files
}

// readWritten reads a file up to the end of its last data region.
func readWritten(path string) ([]byte, error) {
	if runtime.GOOS != "linux" {
		return os.ReadFile(path)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	const seekData, seekHole = 3, 4 // lseek(2)
	for end := int64(0); ; {
		start, err := f.Seek(end, seekData)
		if errors.Is(err, syscall.ENXIO) {
			return io.ReadAll(io.NewSectionReader(f, 0, end))
		}
		if err == nil {
			end, err = f.Seek(start, seekHole)
		}
		if err != nil {
			return os.ReadFile(path) // it has shrunk, or the file system does not report holes
		}
	}
}
