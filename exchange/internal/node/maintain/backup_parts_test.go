package maintain

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/exchange/internal/supply/vaultdir"
)

// TestBackupPartsAreSigned: whoever can open a backup has the key of its envelope and can
// encrypt other parts in their place. The department has not signed those.
func TestBackupPartsAreSigned(t *testing.T) {
	t.Parallel()
	engine := gm.Emmansun()
	private, err := gm.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	write := func(seal, rule string, sig *gm.Signature) ([]byte, *gm.Signature) {
		var out bytes.Buffer
		written := engine.NewHash()
		io.WriteString(written, seal)
		p := partWriter{t.Context(), io.MultiWriter(&out, written)}
		err := errors.Join(p.put(part{File: "rules/marriage.yaml"}, []byte(rule)), p.put(part{End: &backupEnd{}}, nil))
		if sig == nil {
			own, err := engine.Sign(private, gm.Preimage(partsDomain, written.Sum(nil)))
			if err != nil {
				t.Fatal(err)
			}
			sig = &own
		}
		if err := errors.Join(err, p.put(part{Sig: sig}, nil)); err != nil {
			t.Fatal(err)
		}
		return out.Bytes(), sig
	}
	good, sig := write("seal", "permit: []", nil)
	other, _ := write("seal", "permit: all", sig)
	for name, c := range map[string]struct {
		seal  string
		parts []byte
		err   error
	}{
		"as it was written":     {"seal", good, nil},
		"another file in it":    {"seal", other, ErrBackup},
		"behind another seal":   {"another", good, ErrBackup},
		"without its signature": {"seal", good[:len(good)-len(sig)], ErrBackup},
		"something behind it":   {"seal", append(bytes.Clone(good), 0), ErrBackup},
	} {
		read := engine.NewHash()
		io.WriteString(read, c.seal)
		r := backupReader{from: io.TeeReader(bytes.NewReader(c.parts), read), read: read}
		if err := r.whole(private.Public()); !errors.Is(err, c.err) {
			t.Errorf("%s: %v, want %v", name, err, c.err)
		}
	}
}

// TestBackupHasOperatorsKeys: a node that is put back starts only with every key that its
// configuration names.
func TestBackupHasOperatorsKeys(t *testing.T) {
	t.Parallel()
	c := host.Config{Operators: []host.Operator{{ID: "zj/0417", Role: "case_handler", Key: "a.pem"}, {ID: "zj-0502", Role: "reviewer"}}}
	var got []host.File
	for _, f := range keptFiles(c) {
		if strings.HasPrefix(f.Name, "operators.") {
			got = append(got, f)
		}
	}
	if len(got) != 1 || got[0].Path != "a.pem" || got[0].Dir || strings.Contains(got[0].Name, "/") {
		t.Errorf("of the operators a backup has %+v", got)
	}
}

// TestBackupHasWhatIsNamed: whichever file the example can name beside itself is in a backup, also
// one that was entered while the node ran. Without one of them a node does not start.
func TestBackupHasWhatIsNamed(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../../../deploy/config/node.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text = regexp.MustCompile(`(?m)^# ((crl|person_crl): )`).ReplaceAll(text, []byte("$1"))
	dir := t.TempDir()
	started, err := host.ParseConfig(filepath.Join(dir, "node.yaml"), text)
	if err != nil {
		t.Fatal(err)
	}
	text = regexp.MustCompile(`(?m)^  # (- name: |  \w+: )`).ReplaceAll(text, []byte("  $1"))
	if err := os.WriteFile(host.ConfigFile(started), bytes.Replace(text, []byte("# notices: "), []byte("notices: "), 1), 0o600); err != nil {
		t.Fatal(err)
	}
	now, err := host.Load(host.ConfigFile(started))
	if err != nil || len(now.Systems) <= len(started.Systems) || len(now.Notices) == 0 {
		t.Fatalf("the example has changed: %+v, %v", now, err)
	}
	kept, err := keptNow(started)
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range regexp.MustCompile(regexp.QuoteMeta(dir)+`/[\w./-]+`).FindAllString(fmt.Sprint(now), -1) {
		has := slices.ContainsFunc(kept, func(f host.File) bool { return f.Path == path })
		if want := path != now.PassphraseFile && path != host.ConfigFile(now); has != want {
			t.Errorf("%s is among the files of a backup: %t", path, has)
		}
	}
}

// TestBackupOfLongFiles: a scan that belongs to a licence may be longer than anything else in a
// backup, and keeps no department from having one.
func TestBackupOfLongFiles(t *testing.T) {
	t.Parallel()
	vault, back := t.TempDir(), filepath.Join(t.TempDir(), "vault")
	long := bytes.Repeat([]byte("scan"), maxFollowing/4+2)
	want := map[string][]byte{"a.part": long, "b.part": long[:longStep], "c.sealed": []byte("a record"), "d.sealed": {}}
	want[vaultdir.Sharded(strings.Repeat("ab", 32)+".part")] = long[:longStep+1]
	for name, content := range want {
		path := filepath.Join(vault, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, content, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	var out bytes.Buffer
	p := partWriter{t.Context(), &out}
	files, err := listBackupFiles(host.Config{Vault: vault, Data: t.TempDir()})
	if err := errors.Join(err, p.putFiles(files), p.put(part{End: &backupEnd{}}, nil)); err != nil {
		t.Fatal(err)
	}
	s := restoring{host: host.New(host.Config{Vault: back}, host.Options{}), in: &backupReader{from: &out}}
	if err := s.files(); err != nil {
		t.Fatal(err)
	}
	for name, content := range want {
		if got, err := os.ReadFile(filepath.Join(back, name)); err != nil || !bytes.Equal(got, content) {
			t.Errorf("%s has %d bytes of %d, %v", name, len(got), len(content), err)
		}
	}
}

func TestBackupHasTheMatters(t *testing.T) {
	t.Parallel()
	c := host.Config{Rules: t.TempDir(), Data: t.TempDir()}
	restored := map[string]bool{"a.yaml": true, "matters/a.yaml": true, "matters/old/a.yaml": false, "b/a.yaml": false}
	for name := range restored {
		if err := host.PlaceFile(filepath.Join(c.Rules, name), []byte(name)); err != nil {
			t.Fatal(err)
		}
	}
	var out bytes.Buffer
	p := partWriter{t.Context(), &out}
	files, err := listBackupFiles(c)
	if err := errors.Join(err, p.putFiles(files), p.put(part{End: &backupEnd{}}, nil)); err != nil {
		t.Fatal(err)
	}
	c.Rules = filepath.Join(t.TempDir(), "rules")
	s := restoring{host: host.New(c, host.Options{}), in: &backupReader{from: &out}}
	if err := s.files(); err != nil {
		t.Fatal(err)
	}
	for name, want := range restored {
		if got, err := os.ReadFile(filepath.Join(c.Rules, name)); (string(got) == name) != want {
			t.Errorf("%s: got %q, %v; want it restored: %t", name, got, err, want)
		}
	}
}

func TestListBackupFiles(t *testing.T) {
	t.Parallel()
	c := host.Config{Rules: t.TempDir(), Data: t.TempDir(),
		Sources: map[string]department.Config{"register": {Tables: &export.Config{Dir: t.TempDir()}}}}
	target, link := filepath.Join(t.TempDir(), "rule"), filepath.Join(c.Rules, "linked.yaml")
	if err := os.Symlink(target, link); err != nil {
		t.Fatal(err)
	}
	if _, err := listBackupFiles(c); err == nil || !strings.Contains(err.Error(), link) {
		t.Errorf("a dangling link: %v", err)
	}
	if err := os.WriteFile(target, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	want := []host.File{{Name: "rules/linked.yaml", Path: link}}
	if got, err := listBackupFiles(c); err != nil || !slices.Equal(got, want) {
		t.Errorf("a linked rule and a table source: %v, %v", got, err)
	}
	gone := filepath.Join(c.Data, "gone")
	c.Rules, c.Vault, c.Notices, c.Operators = gone, gone, []string{gone}, []host.Operator{{ID: "op-1", Key: gone}}
	_, err := listBackupFiles(c)
	for _, name := range []string{"rules:", "vault:", "notices.0", "operators.op-1"} {
		if err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s is not reported: %v", name, err)
		}
	}
}
