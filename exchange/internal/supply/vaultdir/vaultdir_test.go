package vaultdir

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// killer ends a migration after its first batch.
type killer struct{ cancel context.CancelFunc }

func (k killer) Write(line []byte) (int, error) { k.cancel(); return len(line), nil }

func TestEveryFileIsFoundDuringAndAfterMigration(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	names := []string{"put-1.tmp", fmt.Sprintf("%064x-0.stage.tmp", 1), "README"}
	for i := range migrationBatch + 100 {
		names = append(names, fmt.Sprintf("%02x%062x.rec", i%4, i))
	}
	for _, name := range names {
		check(t, os.WriteFile(filepath.Join(root, name), []byte(name), 0o600))
	}
	wantAtTop := func(least, most int) {
		t.Helper()
		for _, name := range names {
			if content, err := os.ReadFile(New(root).Path(name)); err != nil || string(content) != name {
				t.Fatalf("%s has %q: %v", name, content, err)
			}
		}
		if entries, err := os.ReadDir(root); err != nil || len(entries) < least || len(entries) > most {
			t.Errorf("%d entries at the top, want %d to %d: %v", len(entries), least, most, err)
		}
	}
	wantAtTop(len(names), len(names))
	ctx, cancel := context.WithCancel(t.Context())
	if err := New(root).Migrate(ctx, slog.New(slog.NewTextHandler(killer{cancel}, nil))); err == nil {
		t.Fatal("an interrupted migration succeeds")
	}
	wantAtTop(100, 110)
	check(t, New(root).Migrate(t.Context(), slog.New(slog.DiscardHandler)))
	wantAtTop(3+4, 3+4)
}

func TestRenameDoesNotRecreateALostVault(t *testing.T) {
	t.Parallel()
	d, from := New(filepath.Join(t.TempDir(), "gone")), filepath.Join(t.TempDir(), "file")
	check(t, os.WriteFile(from, nil, 0o600))
	if err := d.Rename(from, d.Path(fmt.Sprintf("%064x.rec", 1))); err == nil {
		t.Error("a file was stored without a vault")
	}
}
