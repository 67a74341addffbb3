package manifest

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/vaultdir"
	"xinqiao/ledger/store"
)

type boltRecords struct{ *store.Store }

func (s boltRecords) Update(changes []records.Change) error {
	var list []store.Record
	for _, c := range changes {
		list = append(list, store.Record(c))
	}
	return s.Store.Update(list)
}

type tagKey struct{}

func (tagKey) LocalTag(purpose string, data []byte) (gm.Digest, error) {
	return gm.Emmansun().Sum(append([]byte(purpose), data...)), nil
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t testing.TB) *Manifest {
	s, err := store.Open(filepath.Join(t.TempDir(), "ledger.db"), store.Options{Origin: "test"})
	check(t, err)
	t.Cleanup(func() { check(t, s.Close()) })
	files := vaultdir.Versioned{Dir: vaultdir.New(t.TempDir()), Engine: gm.Emmansun(), Keys: tagKey{}}
	return New(records.NewDB(boltRecords{s}, nil), files)
}

func fileName(n int) string { return fmt.Sprintf("%02x%062x.rec", n%256, n) }

func body(text string) []byte { return []byte("\x02" + strings.Repeat(text, 64)) }

// write returns the file's content.
func write(t testing.TB, m *Manifest, name string, body []byte) []byte {
	check(t, m.Write(name, body))
	content, err := os.ReadFile(m.files.Dir.Path(name))
	check(t, err)
	return content
}

// put changes a file behind the manifest's back. nil deletes it.
func put(t testing.TB, m *Manifest, name string, content []byte) {
	if content == nil {
		check(t, m.files.Dir.Remove(m.files.Dir.Path(name)))
	} else {
		check(t, m.files.Dir.Replace(m.files.Dir.Path(name), content))
	}
}

// want checks that a scan and a read agree.
func want(t *testing.T, m *Manifest, name, when string, wantErr error) {
	t.Helper()
	reported := false
	check(t, m.Scan(t.Context(), func(path string, outdated bool) {
		reported = reported || outdated && filepath.Base(path) == name
	}))
	_, err := m.Read(name)
	refused := wantErr == lookup.ErrDamaged
	if !errors.Is(err, wantErr) || reported != refused || (m.Refused() != "") != refused {
		t.Errorf("%s: got %v, reported %t; want %v", when, err, reported, wantErr)
	}
}

func TestOnlyTheNewestVersionIsRead(t *testing.T) {
	m := open(t)
	name := fileName(1)
	want(t, m, name, "never written", fs.ErrNotExist)
	old := write(t, m, name, body("a"))
	newest := write(t, m, name, body("b"))
	header := len(newest) - len(body("b"))
	for when, content := range map[string][]byte{
		"deleted":              nil,
		"emptied":              {},
		"rolled back":          old,
		"without its header":   old[header:],
		"only its header":      newest[:header],
		"under a newer header": slices.Concat(newest[:header], old[header:]),
		"with a higher number": slices.Concat(old[:4], []byte{0x7f}, old[5:]),
		"another record":       write(t, m, fileName(2), body("c")),
	} {
		put(t, m, name, content)
		want(t, m, name, when, lookup.ErrDamaged)
		put(t, m, name, newest)
		want(t, m, name, "put back after: "+when, nil)
	}
	check(t, m.files.WritePartial(name, body("d")))
	want(t, m, name, "under repair", lookup.ErrDamaged)

	write(t, m, name, nil)
	put(t, m, name, newest)
	want(t, m, name, "back after its deletion", lookup.ErrDamaged)
	put(t, m, name, nil)
	want(t, m, name, "deleted again", fs.ErrNotExist)
}

func TestUnlistedVersionsAreAdopted(t *testing.T) {
	m := open(t)
	name := fileName(1)
	put(t, m, name, body("b"))
	want(t, m, name, "of an earlier release", nil)
	put(t, m, name, body("a"))
	want(t, m, name, "another one of that release", lookup.ErrDamaged)
	check(t, m.files.Write(name, body("c")))
	want(t, m, name, "written by another program, or just before a crash", nil)
	put(t, m, name, body("b"))
	want(t, m, name, "rolled back since", lookup.ErrDamaged)
}

func TestSampleFindsALostDirectory(t *testing.T) {
	m := open(t)
	marker := strings.TrimSuffix(fileName(7), ".rec") + vaultdir.ItemSuffix
	put(t, m, marker, []byte{})
	want(t, m, marker, "an item's marker", nil)
	check(t, os.RemoveAll(filepath.Dir(m.files.Dir.Path(marker))))
	check(t, m.Sample())
	if got := m.Refused(); got != vaultdir.Sharded(marker) {
		t.Errorf("got %q", got)
	}
}

func TestReadsDuringWrites(t *testing.T) {
	m := open(t)
	write(t, m, fileName(1), body("a"))
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() {
		for range 2000 {
			if _, err := m.Read(fileName(1)); err != nil {
				t.Error(err)
			}
		}
	})
	for i := range 30 {
		write(t, m, fileName(1), body(fmt.Sprint(i)))
	}
}

func FuzzRead(f *testing.F) {
	m := open(f)
	f.Add(write(f, m, fileName(1), body("a")))
	f.Add(write(f, m, fileName(1), body("b")))
	f.Fuzz(func(t *testing.T, content []byte) {
		put(t, m, fileName(1), content)
		if got, err := m.Read(fileName(1)); err == nil && !bytes.Equal(got, body("b")) {
			t.Errorf("read %q", got)
		}
	})
}

// BenchmarkScan shows whether the time for each record grows with the vault.
func BenchmarkScan(b *testing.B) {
	for _, size := range []int{10_000, 200_000} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			m := open(b)
			for i := range size {
				path := m.files.Dir.Path(fileName(i))
				check(b, os.MkdirAll(filepath.Dir(path), 0o700))
				check(b, os.WriteFile(path, body("sixteen letters."), 0o600))
			}
			for b.Loop() {
				check(b, m.Scan(b.Context(), func(string, bool) {}))
			}
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*size), "µs/record")
		})
	}
}
