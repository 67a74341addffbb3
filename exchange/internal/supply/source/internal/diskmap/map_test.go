package diskmap

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"xinqiao/crypto/gm"
)

func keepAll(_, _ []byte) bool { return true }

func find(m *Map, key string) (values []string, err error) {
	err = m.Find(key, func(value []byte) { values = append(values, string(value)) })
	return values, err
}

func TestMapMatchesModel(t *testing.T) {
	dir := t.TempDir()
	rapid.Check(t, func(t *rapid.T) {
		size := rapid.SampledFrom([]int{1, 30, 200, 1 << 20})
		b, err := newBuilder(rapid.SampledFrom([]gm.Engine{gm.Emmansun(), gm.Tjfoc()}).Draw(t, "engine"), dir,
			limits{size.Draw(t, "page"), size.Draw(t, "buffer"), size.Draw(t, "run")})
		if err != nil {
			t.Fatal(err)
		}
		model := map[string][]string{"absent": nil}
		for range rapid.IntRange(0, 100).Draw(t, "entries") {
			key, value := rapid.StringMatching("[ab]{0,4}").Draw(t, "key"), rapid.String().Draw(t, "value")
			if err := b.Add(key, []byte(value)); err != nil {
				t.Fatal(err)
			}
			if value != "" {
				model[key] = append(model[key], value)
			}
		}
		m, err := b.Build(t.Context(), func(_, value []byte) bool { return len(value) > 0 })
		if err := errors.Join(err, b.Close()); err != nil {
			t.Fatal(err)
		}
		defer m.Close()
		for key, want := range model {
			slices.Sort(want)
			if got, err := find(m, key); err != nil || !slices.Equal(got, want) {
				t.Fatalf("%q: got %q, %v; want %q", key, got, err, want)
			}
		}
	})
}

const entries = 40

func filled(t testing.TB, dir string) *Builder {
	b, err := newBuilder(gm.Emmansun(), dir, limits{page: 64, buffer: 1, run: 200})
	for i := 0; i < entries && err == nil; i++ {
		err = b.Add(fmt.Sprint("canary", i), []byte("canary"))
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = b.Close() })
	return b
}

func built(t testing.TB, b *Builder) *Map {
	m, err := b.Build(t.Context(), keepAll)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = m.Close() })
	return m
}

func content(t testing.TB, p *pages) []byte {
	data, err := io.ReadAll(io.NewSectionReader(p.file, 0, p.written))
	if err != nil || len(data) == 0 {
		t.Fatal(len(data), err)
	}
	return data
}

func TestFilesRevealNothing(t *testing.T) {
	dir := t.TempDir()
	b := filled(t, dir)
	for _, p := range []*pages{b.runs, built(t, b).pages} {
		if bytes.Contains(content(t, p), []byte("canary")) {
			t.Error("an entry is in the file in clear")
		}
	}
	if names, err := os.ReadDir(dir); err != nil || len(names) > 0 && runtime.GOOS != "windows" {
		t.Errorf("a kill would leave %v, %v", names, err)
	}
}

func FuzzDamageIsAnError(f *testing.F) {
	f.Add(uint16(0), byte(1), false)
	f.Add(uint16(500), byte(0x80), false)
	f.Add(uint16(300), byte(0), true)
	f.Fuzz(func(t *testing.T, at uint16, flip byte, truncate bool) {
		m := built(t, filled(t, t.TempDir()))
		data := content(t, m.pages)
		offset := int64(int(at) % len(data))
		_, err := m.pages.file.WriteAt([]byte{data[offset] ^ max(1, flip)}, offset)
		if truncate {
			err = m.pages.file.Truncate(offset)
		}
		if err != nil {
			t.Fatal(err)
		}
		failed := false
		for i := range entries {
			got, err := find(m, fmt.Sprint("canary", i))
			if errors.Is(err, ErrStorage) {
				failed = true
			} else if err != nil || !slices.Equal(got, []string{"canary"}) {
				t.Errorf("entry %d: %q, %v", i, got, err)
			}
		}
		if !failed {
			t.Error("the damage was not noticed")
		}
	})
}

func TestFailedBuildGivesNoMap(t *testing.T) {
	for name, fail := range map[string]func(*Builder, context.CancelFunc) error{
		"write": func(b *Builder, _ context.CancelFunc) error { return b.runs.file.Close() },
		"damage": func(b *Builder, _ context.CancelFunc) error {
			_, err := b.runs.file.WriteAt(make([]byte, 16), 0)
			return err
		},
		"cancel": func(_ *Builder, cancel context.CancelFunc) error { cancel(); return nil },
	} {
		ctx, cancel := context.WithCancel(t.Context())
		b := filled(t, t.TempDir())
		if err := fail(b, cancel); err != nil {
			t.Fatal(err)
		}
		if m, err := b.Build(ctx, keepAll); m != nil || !errors.Is(err, ErrStorage) && !errors.Is(err, context.Canceled) {
			t.Errorf("%s: %v", name, err)
		}
		cancel()
	}
}
