package source_test

import (
	"bytes"
	"crypto/rand"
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
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/material"
	"xinqiao/exchange/source"
	"xinqiao/policy"
)

const (
	marriage  exchange.Item = "civil/marriage-record"
	household exchange.Item = "population/household-record"
)

func now() time.Time { return time.Date(2026, 11, 23, 9, 30, 0, 0, time.UTC) }

func person(id string) exchange.Subject {
	return exchange.Subject{Kind: exchange.Person, ID: id}
}

func wife() exchange.Subject { return person("990102199403120029") }

func husband() exchange.Subject { return person("990102199208250018") }

func newKeys(t testing.TB) *keyring.Keyring {
	t.Helper()
	k, err := keyring.Generate(gm.Emmansun())
	if err != nil {
		t.Fatal(err)
	}
	return k
}

func issue(t testing.TB, k *keyring.Keyring, s exchange.Subject, item exchange.Item, value string) material.Material {
	t.Helper()
	m, err := material.Issue(gm.Emmansun(), k, rand.Reader, material.Draft{Item: item, Schema: 1, Subject: s, Issuer: "minzheng",
		Cert: gm.Digest{7}, IssuedAt: now(), Fields: []material.FieldValue{{Field: "marital_status", Value: value}}})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// permit is what a decision about facts that are all fine gives.
func permit(t testing.TB, holder exchange.Dept, item exchange.Item) policy.Permit {
	t.Helper()
	return permitTo(t, "zhujian", holder, item)
}

func permitTo(t testing.TB, requester, holder exchange.Dept, item exchange.Item) policy.Permit {
	t.Helper()
	if item == scans {
		return permitField(t, requester, holder, item, "scan")
	}
	return permitField(t, requester, holder, item, "marital_status")
}

func permitField(t testing.TB, requester, holder exchange.Dept, item exchange.Item, field exchange.Field,
	changes ...func(*policy.Facts)) policy.Permit {
	t.Helper()
	const purpose, matter, role = exchange.Purpose("housing-eligibility"), exchange.Matter("000725001000"), exchange.Role("case_handler")
	views := []exchange.View{{Field: field, Mode: exchange.Value}}
	later := now().AddDate(1, 0, 0)
	f := policy.Facts{At: now(), Holder: holder, Requester: requester, HolderActive: true, RequesterActive: true,
		Item:  item,
		Views: views, Purpose: purpose, Matter: matter, Role: role, Signing: policy.Asserted, Age: policy.Adult, CaseOpen: true, Rostered: true, ItemKnown: true, MaterialsCurrent: true,
		Baseline: &policy.Baseline{Purposes: []policy.Term{{Code: string(purpose)}}, Matters: []policy.Term{{Code: string(matter)}},
			Roles: []policy.Term{{Code: string(role)}}, Bases: []policy.BasisKind{policy.Consent}},
		Rules: []policy.Rule{{ID: "r", Item: item, Provider: holder, Purposes: []exchange.Purpose{purpose}, Basis: []policy.BasisKind{policy.Consent},
			To:     []policy.Recipient{{Dept: requester, Matters: []exchange.Matter{matter}, Roles: []exchange.Role{role}}},
			Fields: map[exchange.Field][]exchange.View{field: views}, NotAfter: later}},
		Restrictions: &policy.Restrictions{Dept: requester},
		Grant: policy.Grant{Present: true, Active: true, NotAfter: later, Items: []policy.GrantItem{{Item: item, Views: views,
			Purposes: []exchange.Purpose{purpose}}}},
		Authority: policy.Authority{Present: true, State: policy.StateActive, Basis: policy.Consent, Given: policy.Adult, Provider: holder, Grantee: requester,
			SubjectMatches: true, CaseMatches: true, Matter: matter, Purposes: []exchange.Purpose{purpose},
			Views: []exchange.ItemView{{Item: item, View: views[0]}}, NotAfter: later, MaxReads: 1, ReadsLeft: 1}}
	for _, change := range changes {
		change(&f)
	}
	d := policy.Decide(f)
	p, ok := d.Permit()
	if !ok {
		t.Fatalf("the facts of this test are not fine: %v", d.Reasons)
	}
	return p
}

func newVault(t testing.TB, dir string, k *keyring.Keyring) *source.Vault {
	t.Helper()
	v, err := source.OpenVault(dir, k, gm.Emmansun())
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestVaultContract(t *testing.T) {
	t.Parallel()
	k := newKeys(t)
	dir := t.TempDir()
	v := newVault(t, dir, k)
	contract(t, k, v, vaultSide(t, dir, v.Put))
}

func TestVaultContractInBulk(t *testing.T) {
	t.Parallel()
	k := newKeys(t)
	dir := filepath.Join(t.TempDir(), "made", "here")
	v := newVault(t, dir, k)
	contract(t, k, v, vaultSide(t, dir, func(s exchange.Subject, m material.Material) error {
		return v.PutAll([]source.Record{{Subject: s, Material: m}}, 2)
	}))
}

// vaultSide is what somebody with access to the directory can do.
func vaultSide(t *testing.T, dir string, put func(exchange.Subject, material.Material) error) side {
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
	return side{
		put: func(s exchange.Subject, m material.Material) {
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
		lie:   func(asked, other exchange.Subject) { write(asked, files(t, dir)[names[other]]) },
		flood: func(s exchange.Subject) { write(s, make([]byte, 5<<20)) },
		stop:  move(dir, dir+".gone"),
		start: move(dir+".gone", dir),
	}
}

func TestVaultReopens(t *testing.T) {
	t.Parallel()
	k, dir := newKeys(t), t.TempDir()
	if err := newVault(t, dir, k).Put(wife(), issue(t, k, wife(), marriage, "已婚")); err != nil {
		t.Fatal(err)
	}
	if _, err := newVault(t, dir, k).Fetch(t.Context(), permit(t, "minzheng", marriage), wife()); err != nil {
		t.Errorf("after reopening: %v", err)
	}
	// Another keyring finds no name, and does not say that there is no record.
	if _, err := newVault(t, dir, newKeys(t)).Fetch(t.Context(), permit(t, "minzheng", marriage), wife()); !errors.Is(err, source.ErrUnattached) {
		t.Errorf("with another keyring: %v", err)
	}
}

func TestPutRefuses(t *testing.T) {
	t.Parallel()
	k, dir := newKeys(t), t.TempDir()
	v := newVault(t, dir, k)
	m := issue(t, k, wife(), marriage, "已婚")
	if err := v.Put(husband(), m); !errors.Is(err, source.ErrMismatch) {
		t.Errorf("under another's name: %v", err)
	}
	if err := v.Put(wife(), material.Material{}); !errors.Is(err, material.ErrForm) {
		t.Errorf("nothing: %v", err)
	}
	if err := v.PutAll([]source.Record{{Subject: wife(), Material: m}, {Subject: husband(), Material: m}}, 2); !errors.Is(err, source.ErrMismatch) {
		t.Errorf("in bulk under another's name: %v", err)
	}
	if err := v.PutAll([]source.Record{{Subject: wife(), Material: m}}, 0); err == nil {
		t.Error("nobody works and it is done")
	}
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if err := v.Put(wife(), m); err == nil {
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
	k, dir := newKeys(t), t.TempDir()
	v := newVault(t, dir, k)
	for _, item := range []exchange.Item{marriage, household} {
		if err := v.Put(wife(), issue(t, k, wife(), item, "canary-已婚")); err != nil {
			t.Fatal(err)
		}
	}
	all := files(t, dir)
	if len(all) != 4 {
		t.Errorf("%d files for two records of two items", len(all))
	}
	unkeyed := gm.Emmansun().Sum([]byte(wife().ID))
	for name, content := range all {
		for _, canary := range []string{"canary", wife().ID, "19940312", "marriage", "marital_status", "minzheng", hex.EncodeToString(unkeyed[:])} {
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
	k2 := newKeys(t)
	if err := newVault(t, other, k2).Put(wife(), issue(t, k2, wife(), marriage, "x")); err != nil {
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
	k, dir := newKeys(t), t.TempDir()
	v := newVault(t, dir, k)
	open := permit(t, "minzheng", marriage)
	nameOf := func(s exchange.Subject, item exchange.Item) string {
		t.Helper()
		before := records(t, dir)
		if err := v.Put(s, issue(t, k, s, item, "x")); err != nil {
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
	hers, his, home := nameOf(wife(), marriage), nameOf(husband(), marriage), nameOf(wife(), household)
	good, err := os.ReadFile(hers)
	if err != nil {
		t.Fatal(err)
	}
	refused := func(what string, content []byte) {
		t.Helper()
		if err := os.WriteFile(hers, content, 0o600); err != nil {
			t.Fatal(err)
		}
		m, err := v.Fetch(t.Context(), open, wife())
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
	if _, err := v.Fetch(t.Context(), open, wife()); err != nil {
		t.Errorf("the good file again: %v", err)
	}
	// A directory in its place is a failure, not "no record".
	if err := errors.Join(os.Remove(hers), os.Mkdir(hers, 0o700)); err != nil {
		t.Fatal(err)
	}
	if _, err := v.Fetch(t.Context(), open, wife()); err == nil || exchange.KindOf(err) == exchange.NotFound {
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
	k, dir := newKeys(t), t.TempDir()
	if err := newVault(t, dir, k).Put(wife(), issue(t, k, wife(), marriage, "x")); err != nil {
		t.Fatal(err)
	}
	for name, m := range map[string]material.Material{"another's": issue(t, k, husband(), marriage, "x"), "of another item": issue(t, k, wife(), household, "x")} {
		b, err := m.Encode()
		if err != nil {
			t.Fatal(err)
		}
		v, err := source.OpenVault(dir, insider{k, b}, gm.Emmansun())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := v.Fetch(t.Context(), permit(t, "minzheng", marriage), wife()); !errors.Is(err, source.ErrMismatch) {
			t.Errorf("a record %s: %v", name, err)
		}
	}
}

// TestReadersSeeWholeRecords while the record is replaced.
func TestReadersSeeWholeRecords(t *testing.T) {
	t.Parallel()
	k := newKeys(t)
	dir := t.TempDir()
	v := newVault(t, dir, k)
	open := permit(t, "minzheng", marriage)
	versions := []material.Material{issue(t, k, wife(), marriage, "one"), issue(t, k, wife(), marriage, strings.Repeat("two", 5000))}
	if err := v.Put(wife(), versions[0]); err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	for w := range 2 {
		wg.Go(func() {
			for n := range 20 {
				if err := v.Put(wife(), versions[(n+w)%2]); err != nil {
					t.Error(err)
				}
			}
		})
		wg.Go(func() {
			for range 50 {
				if _, err := v.Fetch(t.Context(), open, wife()); err != nil {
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
	k, dir := newKeys(t), t.TempDir()
	v := newVault(t, dir, k)
	if err := v.Put(wife(), issue(t, k, wife(), marriage, "canary")); err != nil {
		t.Fatal(err)
	}
	for name := range files(t, dir) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("damaged"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	_, damaged := v.Fetch(t.Context(), permit(t, "minzheng", marriage), wife())
	_, missing := v.Fetch(t.Context(), permit(t, "minzheng", marriage), husband())
	mismatch := v.Put(husband(), issue(t, k, wife(), marriage, "canary"))
	for _, err := range []error{damaged, missing, mismatch} {
		quotesNobody(t, err)
	}
}

// quotesNobody fails for an error that has a subject's identifier or value in it.
func quotesNobody(t *testing.T, err error) {
	t.Helper()
	for _, canary := range []string{wife().ID, husband().ID, "canary", "离异"} {
		if err == nil || strings.Contains(err.Error(), canary) {
			t.Errorf("error: %v", err)
		}
	}
}

// TestUnattached finds items in the catalogue that nobody has records of.
func TestUnattached(t *testing.T) {
	t.Parallel()
	k := newKeys(t)
	d, err := attach(t, k, source.Config{Service: service(t, "127.0.0.1:1")}, &clock{now: now()})
	if err != nil {
		t.Fatal(err)
	}
	items := []exchange.CatalogueItem{{Item: marriage}, {Item: household}, {Item: "civil/other"}}
	if left, err := d.Unattached(items); err != nil || !slices.Equal(left, []exchange.Item{household, "civil/other"}) {
		t.Errorf("with an empty vault: %v, %v", left, err)
	}
	if err := d.Vault.Put(wife(), issue(t, k, wife(), household, "x")); err != nil {
		t.Fatal(err)
	}
	if left, err := d.Unattached(items); err != nil || !slices.Equal(left, []exchange.Item{"civil/other"}) {
		t.Errorf("with one that has records: %v, %v", left, err)
	}
}

func TestFlatVaultIsReadAndReplacedInPlace(t *testing.T) {
	t.Parallel()
	k, dir := newKeys(t), t.TempDir()
	if err := newVault(t, dir, k).Put(wife(), issue(t, k, wife(), marriage, "old")); err != nil {
		t.Fatal(err)
	}
	for name := range files(t, dir) { // as an earlier version stored them
		if err := os.Rename(filepath.Join(dir, name), filepath.Join(dir, filepath.Base(name))); err != nil {
			t.Fatal(err)
		}
	}
	v, open, next := newVault(t, dir, k), permit(t, "minzheng", marriage), issue(t, k, wife(), marriage, "new")
	if _, err := v.Fetch(t.Context(), open, husband()); !errors.Is(err, source.ErrNoRecord) {
		t.Errorf("somebody without a record: %v", err)
	}
	if err := v.Put(wife(), next); err != nil {
		t.Fatal(err)
	}
	if got, err := v.Fetch(t.Context(), open, wife()); err != nil || !bytes.Equal(got.Body, next.Body) ||
		len(records(t, dir)) != 1 {
		t.Errorf("%d records after a replacement: %v", len(records(t, dir)), err)
	}
}
