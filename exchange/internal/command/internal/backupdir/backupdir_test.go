package backupdir

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"xinqiao/ledger/durable"
)

func day(n int) time.Time { return time.Date(2026, 3, n, 10, 0, 0, 0, time.FixedZone("", 8*3600)) }

func accept(io.Reader) error { return nil }

func wantFiles(t *testing.T, d Dir, want ...string) {
	t.Helper()
	entries, err := os.ReadDir(d.Path)
	var got []string
	for _, e := range entries {
		got = append(got, e.Name())
	}
	if slices.Sort(want); err != nil || !slices.Equal(got, want) {
		t.Fatalf("got %q, want %q (%v)", got, want, err)
	}
}

func TestRotation(t *testing.T) {
	t.Parallel()
	d := Dir{Path: t.TempDir(), Department: "tax"}
	foreign := []string{"tax.xqb", "tax-2020-01-01.xqb", "tax-east-20200101T000000Z.xqb", "post-20200101T000000Z.xqb",
		"tax-20200101T000000Z.xqb.partial", "tax-20200101T000000.5Z.xqb", "tax-20201301T000000Z.xqb",
		"-20200101T000000Z.xqb"}
	for _, name := range foreign {
		if err := os.WriteFile(filepath.Join(d.Path, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const folder, link = "tax-20200102T000000Z.xqb", "tax-20200103T000000Z.xqb"
	foreign = append(foreign, folder, link)
	err := errors.Join(os.Mkdir(filepath.Join(d.Path, folder), 0o700),
		os.Symlink("tax.xqb", filepath.Join(d.Path, link)))
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		day, keep int
		left      []int
	}{
		{10, 2, []int{10}},
		{11, 2, []int{10, 11}},
		{12, 2, []int{11, 12}},
		{12, 2, []int{11, 12}},
		{1, 2, []int{1, 12}}, // the clock was set back
		{13, 1, []int{13}},
	} {
		path, err := d.Add(day(step.day), durable.Bytes([]byte("backup")), accept)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := d.Prune(path, step.keep); err != nil {
			t.Fatal(err)
		}
		want := slices.Clone(foreign)
		for _, n := range step.left {
			want = append(want, day(n).Format("tax-20060102")+"T020000Z.xqb")
		}
		wantFiles(t, d, want...)
	}
}

func TestFailedBackupLeavesNoFile(t *testing.T) {
	t.Parallel()
	d := Dir{Path: filepath.Join(t.TempDir(), "new"), Department: "tax"}
	good := durable.Bytes([]byte("backup"))
	for name, c := range map[string]struct {
		write  func(io.Writer) error
		verify func(io.Reader) error
	}{
		"write fails":  {func(w io.Writer) error { return errors.Join(good(w), io.ErrShortWrite) }, accept},
		"verify fails": {good, func(io.Reader) error { return io.ErrUnexpectedEOF }},
		"the disk loses data": {func(w io.Writer) error {
			return errors.Join(good(w), os.Truncate(filepath.Join(d.Path, "tax-20260301T020000Z.xqb.partial"), 3))
		}, accept},
	} {
		if _, err := d.Add(day(1), c.write, c.verify); err == nil {
			t.Errorf("%s: no error", name)
		}
		wantFiles(t, d)
	}
}

func TestOverlappingBackups(t *testing.T) {
	t.Parallel()
	d := Dir{Path: t.TempDir(), Department: "tax"}
	path, err := d.Add(day(1), func(w io.Writer) error {
		if _, err := d.Add(day(1), durable.Bytes([]byte("second")), accept); err == nil {
			t.Error("two backups share a file")
		}
		return durable.Bytes([]byte("first"))(w)
	}, accept)
	if content, _ := os.ReadFile(path); err != nil || string(content) != "first" {
		t.Errorf("got %q, %v", content, err)
	}
}
