package maintain

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
)

func TestRestoreBringsBackOrNamesEachFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	c := host.Config{Genesis: at("genesis.json"), Data: at("data"),
		Portal: &host.Portal{Cert: at("portal.pem"), Key: at("portal.key"),
			Clients: []host.PortalClient{{Issuer: "a", SecretFile: at("secret")}}},
		Sources: map[string]department.Config{"db": {Database: &database.Config{URLFile: at("url"),
			Queries: map[exchange.Item]database.Query{"a/b": {}}}}}}
	names := []string{"genesis.json", "members.json", "issuers/a.pem", "portal.pem", "portal.key", "secret",
		"url", "ca"}
	for _, name := range names {
		if err := host.PlaceFile(at(name), []byte("postgres://db/a?sslrootcert="+at("ca"))); err != nil {
			t.Fatal(err)
		}
	}
	var out bytes.Buffer
	p := partWriter{t.Context(), &out}
	files, err := listBackupFiles(c)
	if err := errors.Join(err, p.putFiles(files), p.put(part{End: &backupEnd{}}, nil), os.RemoveAll(dir)); err != nil {
		t.Fatal(err)
	}
	c.Predecessors = map[exchange.Dept]host.Predecessor{"old": {Keyring: at("old.xq")}, "agent": {Keyring: "unix:a"}}
	c.CRL = at("crl")
	c.SealRoots = at("only-on-disk")
	s := restoring{host: host.New(c, host.Options{}), in: &backupReader{from: &out}}
	if err := errors.Join(host.PlaceFile(c.SealRoots, nil), s.files()); err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if err := checkReadable(at(name)); err != nil {
			t.Error(err)
		}
	}
	if got, want := s.missingFiles(), []string{c.CRL, at("old.xq")}; !slices.Equal(got, want) {
		t.Errorf("missing %q, want %q", got, want)
	}
	s.drill = true
	if got := s.missingFiles(); !slices.Contains(got, c.SealRoots) {
		t.Errorf("a drill misses only %q", got)
	}
}

func TestRestoreBringsBackOrNamesTrustFiles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	text, err := os.ReadFile("../../../../deploy/config/node.yaml")
	if err != nil {
		t.Fatal(err)
	}
	c, err := host.ParseConfig(filepath.Join(dir, "node.yaml"), text)
	if err != nil {
		t.Fatal(err)
	}
	paths := []string{filepath.Join(dir, "trust.json"), filepath.Join(dir, "web-ca.pem")}
	restore := func(files []host.File) (missing []string) {
		var out bytes.Buffer
		p := partWriter{t.Context(), &out}
		s := restoring{host: host.New(c, host.Options{}), in: &backupReader{from: &out}}
		err := errors.Join(p.putFiles(files), p.put(part{End: &backupEnd{}}, nil), os.RemoveAll(dir), s.files())
		if err != nil {
			t.Fatal(err)
		}
		return s.missingTrustFiles()
	}
	if got := restore(nil); !slices.Equal(got, paths) {
		t.Errorf("an older backup lacks %q, want %q", got, paths)
	}
	if err := errors.Join(host.PlaceFile(paths[0], nil), host.PlaceFile(paths[1], nil)); err != nil {
		t.Fatal(err)
	}
	kept := slices.DeleteFunc(keptFiles(c), func(f host.File) bool { return !slices.Contains(paths, f.Path) })
	if got := restore(kept); len(got) > 0 {
		t.Errorf("a backup lacks %q", got)
	}
	if err := errors.Join(checkReadable(paths[0]), checkReadable(paths[1])); err != nil {
		t.Error(err)
	}
}

func TestMissingExports(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, name := range []string{"kept.csv", "kept.csv.sm3", "unhashed.csv"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got := missingExports(host.Config{Sources: map[string]department.Config{
		"database": {Database: &database.Config{}},
		"exports": {Tables: &export.Config{Dir: dir, Items: map[exchange.Item]export.Table{
			"a/kept": {File: "kept.csv"}, "a/unhashed": {File: "unhashed.csv"},
			"a/sheet-1": {File: "lost.xlsx"}, "a/sheet-2": {File: "lost.xlsx"},
		}}},
	}})
	want := []string{dir + "/lost.xlsx", dir + "/lost.xlsx.sm3", dir + "/unhashed.csv.sm3"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
