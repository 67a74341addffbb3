//go:build long

package chaos

import (
	"bytes"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"xinqiao/ledger/replica"
)

// tear leaves half a record behind the last one in the raft log of a node that is
// down: what a crash in the middle of a write leaves. It knows as much of raft-wal's
// segments (v0.4.1) as it takes to find their end.
func tear(dir string) error {
	const header, fileHeader, entry, commit = 8, 32, 1, 3
	files, err := filepath.Glob(filepath.Join(dir, "raft", "log", "*.wal"))
	if err != nil || len(files) == 0 {
		return errors.Join(err, errors.New("there is no raft log"))
	}
	slices.Sort(files)
	f, err := os.OpenFile(files[len(files)-1], os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	// A record to tear if the segment is empty, as after a rotation, a deleted suffix or an installed snapshot.
	last := append([]byte{entry, 0, 0, 0, 64, 0, 0, 0}, bytes.Repeat([]byte{0xff}, 64)...)
	at := int64(fileHeader)
	for h := make([]byte, header); ; {
		if _, err := f.ReadAt(h, at); err != nil || h[0] == 0 || h[0] > commit {
			break // the rest is empty, or was torn already
		}
		size := int64(header)
		if h[0] != commit {
			size += (int64(binary.LittleEndian.Uint32(h[4:])) + header - 1) / header * header
		}
		if h[0] == entry {
			last = make([]byte, size)
			if _, err := f.ReadAt(last, at); err != nil {
				return err
			}
		}
		at += size
	}
	_, err = f.WriteAt(last[:len(last)/2], at)
	return errors.Join(err, f.Sync())
}

func TestTearAnEmptySegment(t *testing.T) {
	home := t.TempDir()
	dir := filepath.Join(home, "raft")
	// Check creates the first segment.
	if err := errors.Join(os.MkdirAll(filepath.Join(dir, "log"), 0o700), replica.Check(dir, 0, false), tear(home)); err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(dir, "log", "*.wal"))
	if err != nil || len(files) != 1 {
		t.Fatalf("segments: %v, %v", files, err)
	}
	if content, err := os.ReadFile(files[0]); err != nil || !bytes.Contains(content, []byte{0xff}) {
		t.Errorf("the segment has no torn record: %v", err)
	}
	if err := replica.Check(dir, 0, false); err != nil {
		t.Errorf("the torn log does not open: %v", err)
	}
}

// failLog has every later fsync of this process's raft log fail, and nothing written
// until then reach the disk: something else stands behind the open files. These are the
// segment that is written to, and the list of segments: without that one, a node that deletes
// a suffix which fills its newest segment would go on in a new file, on a disk that works.
func failLog(dir string) error {
	open, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		return err
	}
	list, tail, newest := -1, -1, ""
	for _, fd := range open {
		path, err := os.Readlink(filepath.Join("/proc/self/fd", fd.Name()))
		if err != nil || filepath.Dir(path) != filepath.Join(dir, "raft", "log") {
			continue
		}
		n, err := strconv.Atoi(fd.Name())
		switch {
		case err != nil:
			return err
		case filepath.Base(path) == "wal-meta.db":
			list = n
		case strings.HasSuffix(path, ".wal") && path > newest:
			tail, newest = n, path
		}
	}
	null, err := os.OpenFile(os.DevNull, os.O_RDWR, 0) // takes every write, and cannot sync
	if err != nil {
		return err
	}
	defer null.Close()
	return errors.Join(syscall.Dup3(int(null.Fd()), list, syscall.O_CLOEXEC), syscall.Dup3(int(null.Fd()), tail, syscall.O_CLOEXEC))
}
