package vault_test

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/internal/supply/source/vault"
)

func TestVaultContract(t *testing.T) {
	t.Parallel()
	k := NewKeys(t)
	dir := t.TempDir()
	v := NewVault(t, dir, k)
	CheckContract(t, k, v, vaultSide(t, dir, v.Put))
}

func TestVaultContractInBulk(t *testing.T) {
	t.Parallel()
	k := NewKeys(t)
	dir := filepath.Join(t.TempDir(), "made", "here")
	v := NewVault(t, dir, k)
	CheckContract(t, k, v, vaultSide(t, dir, func(s exchange.Subject, m material.Material) error {
		return v.PutAll([]vault.Record{{Subject: s, Material: m}}, 2)
	}))
}

// vaultSide is what somebody with access to the directory can do.
func vaultSide(t *testing.T, dir string, put func(exchange.Subject, material.Material) error) Side {
	names := map[exchange.Subject]string{} // of the newest file of each
	write := func(s exchange.Subject, content []byte) {
		if err := os.WriteFile(filepath.Join(dir, names[s]), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	move := func(from, to string) func() {
		return func() {
			if err := os.Rename(from, to); err != nil {
				t.Fatal(err)
			}
		}
	}
	return Side{
		Put: func(s exchange.Subject, m material.Material) {
			before := records(t, dir)
			if err := put(s, m); err != nil {
				t.Fatal(err)
			}
			for name := range records(t, dir) {
				if _, old := before[name]; !old {
					names[s] = name
				}
			}
		},
		Lie:   func(asked, other exchange.Subject) { write(asked, files(t, dir)[names[other]]) },
		Flood: func(s exchange.Subject) { write(s, make([]byte, 5<<20)) },
		Stop:  move(dir, dir+".gone"),
		Start: move(dir+".gone", dir),
	}
}

func TestVaultReopens(t *testing.T) {
	t.Parallel()
	k, dir := NewKeys(t), t.TempDir()
	if err := NewVault(t, dir, k).Put(Wife(), Issue(t, k, Wife(), Marriage, "已婚")); err != nil {
		t.Fatal(err)
	}
	if _, err := NewVault(t, dir, k).Fetch(t.Context(), Permit(t, "minzheng", Marriage), Wife()); err != nil {
		t.Errorf("after reopening: %v", err)
	}
	// Another keyring finds no name, and does not say that there is no record.
	if _, err := NewVault(t, dir, NewKeys(t)).Fetch(t.Context(), Permit(t, "minzheng", Marriage),
		Wife()); !errors.Is(err, source.ErrUnattached) {
		t.Errorf("with another keyring: %v", err)
	}
}

func TestPutRefuses(t *testing.T) {
	t.Parallel()
	k, dir := NewKeys(t), t.TempDir()
	v := NewVault(t, dir, k)
	m := Issue(t, k, Wife(), Marriage, "已婚")
	if err := v.Put(Husband(), m); !errors.Is(err, source.ErrMismatch) {
		t.Errorf("under another's name: %v", err)
	}
	if err := v.Put(Wife(), material.Material{}); !errors.Is(err, material.ErrForm) {
		t.Errorf("nothing: %v", err)
	}
	if err := v.PutAll([]vault.Record{{Subject: Wife(), Material: m}, {Subject: Husband(), Material: m}},
		2); !errors.Is(err, source.ErrMismatch) {
		t.Errorf("in bulk under another's name: %v", err)
	}
	if err := v.PutAll([]vault.Record{{Subject: Wife(), Material: m}}, 0); err == nil {
		t.Error("nobody works and it is done")
	}
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if err := v.Put(Wife(), m); err == nil {
		t.Error("put into no directory")
	}
}

// files returns the vault's files by their relative paths.
func files(t testing.TB, dir string) map[string][]byte {
	t.Helper()
	out := map[string][]byte{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			out[name], err = os.ReadFile(filepath.Join(dir, name))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// records returns those of them that hold a record.
func records(t testing.TB, dir string) map[string][]byte {
	t.Helper()
	all := files(t, dir)
	maps.DeleteFunc(all, func(name string, _ []byte) bool { return filepath.Ext(name) != ".rec" })
	return all
}

// TestDiskTellsNothing: neither names nor contents hold what is known of a
// person, names do not repeat between items or vaults, and nobody else may read.
func TestDiskTellsNothing(t *testing.T) {
	t.Parallel()
	k, dir := NewKeys(t), t.TempDir()
	v := NewVault(t, dir, k)
	for _, item := range []exchange.Item{Marriage, Household} {
		if err := v.Put(Wife(), Issue(t, k, Wife(), item, "canary-已婚")); err != nil {
			t.Fatal(err)
		}
	}
	all := files(t, dir)
	if len(all) != 4 {
		t.Errorf("%d files for two records of two items", len(all))
	}
	unkeyed := gm.Emmansun().Sum([]byte(Wife().ID))
	for name, content := range all {
		for _, canary := range []string{"canary", Wife().ID, "19940312", "marriage", "marital_status", "minzheng",
			hex.EncodeToString(unkeyed[:])} {
			if strings.Contains(name, canary) || bytes.Contains(content, []byte(canary)) {
				t.Errorf("%s is on disk", canary)
			}
		}
		info, err := os.Stat(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		if info.Mode().Perm() != 0o600 {
			t.Errorf("file mode %o", info.Mode().Perm())
		}
	}
	other := t.TempDir()
	k2 := NewKeys(t)
	if err := NewVault(t, other, k2).Put(Wife(), Issue(t, k2, Wife(), Marriage, "x")); err != nil {
		t.Fatal(err)
	}
	for name := range files(t, other) {
		if _, same := all[name]; same {
			t.Error("two vaults give one record one name")
		}
	}
}

// TestDiskIsNotTrusted: what somebody with access to the directory changes is
// noticed: a swap of two people's or items' files, and every single byte.
func TestDiskIsNotTrusted(t *testing.T) {
	t.Parallel()
	k, dir := NewKeys(t), t.TempDir()
	v := NewVault(t, dir, k)
	open := Permit(t, "minzheng", Marriage)
	nameOf := func(s exchange.Subject, item exchange.Item) string {
		t.Helper()
		before := records(t, dir)
		if err := v.Put(s, Issue(t, k, s, item, "x")); err != nil {
			t.Fatal(err)
		}
		for name := range records(t, dir) {
			if _, old := before[name]; !old {
				return filepath.Join(dir, name)
			}
		}
		t.Fatal("no new file")
		return ""
	}
	hers, his, home := nameOf(Wife(), Marriage), nameOf(Husband(), Marriage), nameOf(Wife(), Household)
	good, err := os.ReadFile(hers)
	if err != nil {
		t.Fatal(err)
	}
	refused := func(what string, content []byte) {
		t.Helper()
		if err := os.WriteFile(hers, content, 0o600); err != nil {
			t.Fatal(err)
		}
		m, err := v.Fetch(t.Context(), open, Wife())
		if !errors.Is(err, lookup.ErrDamaged) || m.Body != nil || exchange.KindOf(err) == exchange.NotFound {
			t.Errorf("%s: %v", what, err)
		}
	}
	for what, name := range map[string]string{"another person's file": his, "another item's file": home} {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		refused(what, b)
	}
	for n := range good {
		bad := bytes.Clone(good)
		bad[n] ^= 1
		refused(fmt.Sprintf("byte %d changed", n), bad)
	}
	refused("empty", nil)
	refused("cut", good[:len(good)-1])
	refused("longer", append(bytes.Clone(good), 0))
	refused("far longer", make([]byte, 5<<20))
	if err := os.WriteFile(hers, good, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := v.Fetch(t.Context(), open, Wife()); err != nil {
		t.Errorf("the good file again: %v", err)
	}
	// A directory in its place is a failure, not "no record".
	if err := errors.Join(os.Remove(hers), os.Mkdir(hers, 0o700)); err != nil {
		t.Fatal(err)
	}
	if _, err := v.Fetch(t.Context(), open, Wife()); err == nil || exchange.KindOf(err) == exchange.NotFound {
		t.Errorf("an unreadable record: %v", err)
	}
}

// insider seals like the vault's own keyring and lies about whose record it is.
type insider struct {
	*keyring.Keyring
	sealed []byte
}

func (i insider) OpenLocal(string, []byte, []byte) ([]byte, error) { return i.sealed, nil }

// TestSealIsNotTheOnlyCheck: even a record that opens must be about the subject
// and item that were asked for.
func TestSealIsNotTheOnlyCheck(t *testing.T) {
	t.Parallel()
	k, dir := NewKeys(t), t.TempDir()
	if err := NewVault(t, dir, k).Put(Wife(), Issue(t, k, Wife(), Marriage, "x")); err != nil {
		t.Fatal(err)
	}
	for name, m := range map[string]material.Material{"another's": Issue(t, k, Husband(), Marriage, "x"),
		"of another item": Issue(t, k, Wife(), Household, "x")} {
		b, err := m.Encode()
		if err != nil {
			t.Fatal(err)
		}
		v, err := vault.Open(dir, insider{k, b}, gm.Emmansun())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := v.Fetch(t.Context(), Permit(t, "minzheng", Marriage), Wife()); !errors.Is(err,
			source.ErrMismatch) {
			t.Errorf("a record %s: %v", name, err)
		}
	}
}

// TestReadersSeeWholeRecords while the record is replaced.
func TestReadersSeeWholeRecords(t *testing.T) {
	t.Parallel()
	k := NewKeys(t)
	dir := t.TempDir()
	v := NewVault(t, dir, k)
	open := Permit(t, "minzheng", Marriage)
	versions := []material.Material{Issue(t, k, Wife(), Marriage, "one"),
		Issue(t, k, Wife(), Marriage, strings.Repeat("two", 5000))}
	if err := v.Put(Wife(), versions[0]); err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	for w := range 2 {
		wg.Go(func() {
			for n := range 20 {
				if err := v.Put(Wife(), versions[(n+w)%2]); err != nil {
					t.Error(err)
				}
			}
		})
		wg.Go(func() {
			for range 50 {
				if _, err := v.Fetch(t.Context(), open, Wife()); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	var names []string
	for name := range files(t, dir) {
		names = append(names, filepath.Ext(name))
	}
	slices.Sort(names)
	if diff := cmp.Diff([]string{".item", ".rec"}, names); diff != "" {
		t.Errorf("left behind: %s", diff)
	}
}

// TestErrorsNameNobody: no error quotes the subject's identifier.
func TestErrorsNameNobody(t *testing.T) {
	t.Parallel()
	k, dir := NewKeys(t), t.TempDir()
	v := NewVault(t, dir, k)
	if err := v.Put(Wife(), Issue(t, k, Wife(), Marriage, "canary")); err != nil {
		t.Fatal(err)
	}
	for name := range files(t, dir) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("damaged"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	_, damaged := v.Fetch(t.Context(), Permit(t, "minzheng", Marriage), Wife())
	_, missing := v.Fetch(t.Context(), Permit(t, "minzheng", Marriage), Husband())
	mismatch := v.Put(Husband(), Issue(t, k, Wife(), Marriage, "canary"))
	for _, err := range []error{damaged, missing, mismatch} {
		QuotesNobody(t, err)
	}
}

// TestUnattached finds items in the catalogue that nobody has records of.
func TestUnattached(t *testing.T) {
	t.Parallel()
	k := NewKeys(t)
	d, err := Attach(t, k, department.Config{Service: Service(t, "127.0.0.1:1")}, &Clock{Now: Now()})
	if err != nil {
		t.Fatal(err)
	}
	items := []exchange.CatalogueItem{{Item: Marriage}, {Item: Household}, {Item: "civil/other"}}
	if left, err := d.Unattached(items); err != nil || !slices.Equal(left, []exchange.Item{Household, "civil/other"}) {
		t.Errorf("with an empty vault: %v, %v", left, err)
	}
	if err := d.Vault.Put(Wife(), Issue(t, k, Wife(), Household, "x")); err != nil {
		t.Fatal(err)
	}
	if left, err := d.Unattached(items); err != nil || !slices.Equal(left, []exchange.Item{"civil/other"}) {
		t.Errorf("with one that has records: %v, %v", left, err)
	}
}

func TestFlatVaultIsReadAndReplacedInPlace(t *testing.T) {
	t.Parallel()
	k, dir := NewKeys(t), t.TempDir()
	if err := NewVault(t, dir, k).Put(Wife(), Issue(t, k, Wife(), Marriage, "old")); err != nil {
		t.Fatal(err)
	}
	for name := range files(t, dir) { // as an earlier version stored them
		if err := os.Rename(filepath.Join(dir, name), filepath.Join(dir, filepath.Base(name))); err != nil {
			t.Fatal(err)
		}
	}
	v, open, next := NewVault(t, dir, k), Permit(t, "minzheng", Marriage), Issue(t, k, Wife(), Marriage, "new")
	if _, err := v.Fetch(t.Context(), open, Husband()); !errors.Is(err, source.ErrNoRecord) {
		t.Errorf("somebody without a record: %v", err)
	}
	if err := v.Put(Wife(), next); err != nil {
		t.Fatal(err)
	}
	if got, err := v.Fetch(t.Context(), open, Wife()); err != nil || !bytes.Equal(got.Body, next.Body) ||
		len(records(t, dir)) != 1 {
		t.Errorf("%d records after a replacement: %v", len(records(t, dir)), err)
	}
}
