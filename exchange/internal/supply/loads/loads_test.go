package loads

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

const item = "civil/marriage"

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newKeys(t testing.TB) *keyring.Keyring {
	keys, err := keyring.Generate(gm.Emmansun())
	check(t, err)
	return keys
}

// department is what its hosts share. The simulation has the real ledger and sources; this has a clock for files.
type department struct {
	records.Store
	t      *testing.T
	keys   *keyring.Keyring
	vault  string
	now    time.Time
	leaves []ledger.Recorded
	stored map[string][]byte
	outage error

	restoredAt int64
}

func newDepartment(t *testing.T) *department {
	return &department{t: t, keys: newKeys(t), vault: t.TempDir(), now: time.Unix(1_800_000_000, 0),
		leaves: make([]ledger.Recorded, 1), stored: map[string][]byte{}}
}

func (d *department) tick() time.Time {
	d.now = d.now.Add(time.Minute)
	return d.now
}

func (d *department) Read(_ context.Context, read func(*ledger.View) error) error {
	return read(ledger.ViewOf(gm.Emmansun(), d.now, d.leaves))
}

func (d *department) Leaf(index uint64) ([]byte, error) { return canon.Marshal(d.leaves[index].Leaf) }

func (d *department) append(_ context.Context, c ledger.FactChange) error {
	if d.outage != nil {
		return d.outage
	}
	e := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindFact, ID: ledger.ID{1}, Author: "civil", Origin: 1, Fact: &c}
	raw, err := e.Encode()
	leaf := ledger.Leaf{Entry: raw, Time: d.tick().UnixMilli(), Result: ledger.Committed}
	d.leaves = append(d.leaves, ledger.Recorded{Index: uint64(len(d.leaves)), Leaf: leaf, Entry: e})
	return err
}

func (d *department) Get(_ string, key []byte) ([]byte, bool, error) {
	return d.stored[string(key)], d.stored[string(key)] != nil, nil
}

func (d *department) Update(changes []records.Change) error {
	for _, c := range changes {
		d.stored[string(c.Key)] = c.Value
	}
	return nil
}

// machine is one host with its disk.
type machine struct {
	*department
	dir      string
	recorder *Recorder
	contract gm.Digest
	held     bool
	tooOld   bool // held only because a later export has replaced it
}

func (d *department) newMachine() *machine { return &machine{department: d, dir: d.t.TempDir()} }

func (m *machine) Path(exchange.Item) string { return filepath.Join(m.dir, "a.csv") }

func (m *machine) Loaded(context.Context, exchange.Item) (Loaded, error) {
	x, found := ReadExport(m.Path(item))
	if !found { // a database
		return Loaded{Data: Data{Contract: m.contract}}, nil
	}
	return Loaded{Data: Data{fmt.Sprint(x.Hash, x.Hashed), m.contract}, Export: x, Held: m.held || m.tooOld}, nil
}

func (m *machine) Install(_ exchange.Item, x Export) error {
	var text strings.Builder
	err := m.recorder.Uploads.Copy(&text, x.Hash)
	m.write(text.String(), x.Modified, m.tick())
	return err
}

func hashOf(text string) string { return fmt.Sprintf("%x", gm.Emmansun().Sum([]byte(text))) }

func (m *machine) write(text string, modified, hashed time.Time) {
	path := m.Path(item)
	check(m.t, errors.Join(os.WriteFile(path, []byte(text), 0o600), os.Chtimes(path, modified, modified),
		os.WriteFile(path+".sm3", []byte(hashOf(text)), 0o600), os.Chtimes(path+".sm3", hashed, hashed)))
}

func (m *machine) deliver(text string) { m.write(text, m.tick(), m.tick()) }

func (m *machine) host() *Host {
	return &Host{History: &History{Self: "civil", Ledger: m.department, Keys: m.keys, Engine: gm.Emmansun()},
		Uploads: NewUploads(m.vault, m.keys, nil), Dir: filepath.Join(m.dir, "seen"), FileClock: m.tick}
}

func (m *machine) activate() {
	db := records.NewDB(m.department, m.keys)
	m.recorder = &Recorder{Host: m.host(), Sources: m, Append: m.append, Sync: context.Context.Err,
		Approvals:  records.NewTable[Approval](db, "statement", records.Indefinite, records.Kept),
		Known:      records.NewTable[KnownContract](db, "statement", records.Indefinite, records.Kept),
		Earlier:    records.NewTable[ContractHistory](db, "statement", records.Indefinite, records.Kept),
		RestoredAt: func() (int64, error) { return m.restoredAt, nil }, AwaitCheck: func() error { return nil },
		Log: slog.New(slog.DiscardHandler)}
	m.recorder.Activate(map[exchange.Item]string{item: m.Path(item)})
}

// serves requires the text that is answered from, or "" for none, and returns the time of the data.
func (m *machine) serves(want string) time.Time {
	m.t.Helper()
	ctx := m.t.Context()
	err := errors.Join(m.recorder.Reinstate(ctx, item), m.recorder.Record(ctx, item))
	now, _ := m.Loaded(ctx, item)
	var got []byte
	_, asOf, ok := m.recorder.InForce(ctx, item, now.Data)
	if ok {
		got, _ = os.ReadFile(m.Path(item))
	}
	if string(got) != want {
		m.t.Fatalf("serves %q, want %q: %v", got, want, err)
	}
	return asOf
}

func (m *machine) hasRecorded(want string) {
	m.t.Helper()
	list, err := m.recorder.List(m.t.Context(), item)
	var got []string
	for _, e := range slices.Backward(list) {
		got = append(got, fmt.Sprintf("%s %d%v", e.Kind, e.Load, e.By))
	}
	if strings.Join(got, ", ") != want {
		m.t.Fatalf("recorded %q, want %s: %v", got, want, err)
	}
}

// serving returns an active host that has served the texts in turn.
func (d *department) serving(texts ...string) *machine {
	m := d.newMachine()
	m.activate()
	for _, text := range texts {
		m.deliver(text)
		m.serves(text)
	}
	return m
}

func TestWhichExportAnotherHostServes(t *testing.T) {
	// A script has the second host's steps after "old" and "current" were served. A copy keeps an earlier time.
	for script, want := range map[string]string{
		"current observe activate":       "current",
		"observe current activate":       "current",
		"old observe activate":           "",
		"observe old activate":           "",
		"observe new activate":           "new",
		"new observe activate":           "",
		"observe copy activate":          "",
		"observe rehashed-copy activate": "",
		"future observe activate":        "",
		"current activate":               "current",
		"new activate":                   "",
		"activate copy":                  "",
		"old activate old":               "",
		"old activate new":               "new",
	} {
		t.Run(script, func(t *testing.T) {
			d := newDepartment(t)
			earlier := d.tick()
			recorded := d.serving("old", "current").serves("current")
			m := d.newMachine()
			for step := range strings.FieldsSeq(script) {
				switch step {
				case "observe":
					check(t, m.host().Observe(t.Context(), item, m.Path(item)))
				case "activate":
					would, err := m.host().WouldServe(t.Context(), item, m.Path(item), true)
					if strings.HasSuffix(script, step) && would != (want != "") {
						t.Errorf("the standby expects to serve: %v, %v", would, err)
					}
					m.activate()
				case "copy":
					m.write(step, earlier, earlier)
				case "rehashed-copy":
					m.write(step, earlier, d.tick())
				case "future":
					m.write(step, d.tick(), d.now.Add(time.Hour))
				default:
					m.deliver(step)
				}
			}
			if asOf := m.serves(want); want == "current" && !asOf.Equal(recorded) {
				t.Errorf("the copy is as of %v, want %v", asOf, recorded)
			}
		})
	}
}

func TestOneHostRecordsEachChangeOnce(t *testing.T) {
	d := newDepartment(t)
	earlier := d.tick()
	m := d.serving("a", "b")
	m.activate()
	m.serves("b")
	m.deliver("c") // while it is stopped
	m.activate()
	m.serves("c")
	m.deliver("a") // the ledger knows that it was replaced, even if the reference does not
	m.serves("")
	m.write("d", earlier, earlier)
	d.outage = errors.New("no quorum")
	m.serves("")
	d.outage = nil
	m.serves("d")
	m.contract[0]++
	check(t, m.recorder.Accept(t.Context(), item, 0, "owner"))
	m.deliver("d")
	m.serves("d")
	m.hasRecorded("delivery 1[], delivery 2[], delivery 3[], delivery 4[], contract 4[], acceptance 4[owner], " +
		"delivery 7[]")
	if facts, _ := m.recorder.facts(t.Context()); len(facts) != 1 {
		t.Errorf("%d facts, want 1", len(facts))
	}
}

func TestDatabaseRecordsContractsAndAcceptances(t *testing.T) {
	m := newDepartment(t).newMachine()
	for _, contract := range []byte{1, 1, 2} {
		m.contract[0] = contract
		m.activate()
		check(t, m.recorder.Record(t.Context(), item))
	}
	check(t, m.recorder.Accept(t.Context(), item, 0, "owner"))
	m.hasRecorded("contract 1[], contract 2[], acceptance 3[owner]")
}

func TestRestoreDoesNotEndAHold(t *testing.T) {
	d := newDepartment(t)
	lost := d.serving()
	lost.held = true
	lost.deliver("part")
	lost.serves("part")
	m := d.newMachine()
	m.deliver("part")
	m.activate()
	m.serves("")
	if _, err := m.recorder.Confirm(t.Context(), item, 0, hashOf("other"), "owner"); err == nil {
		t.Error("another hash has confirmed it")
	}
	_, err := m.recorder.Confirm(t.Context(), item, 0, hashOf("part"), "owner")
	check(t, err)
	m.serves("part")
	m.hasRecorded("delivery 1[], confirmation 2[owner]")
}

func TestUploadOutlivesItsHost(t *testing.T) {
	d := newDepartment(t)
	first := d.serving("old")
	officer := d.newMachine()
	officer.deliver("upload")
	x, _ := ReadExport(officer.Path(item))
	items := []exchange.Item{item}
	check(t, first.recorder.Uploads.Put(x.Hash, officer.Path(item)))
	crash := func() error { return nil }
	check(t, first.recorder.Approve(t.Context(), items, x, []string{"owner", "security"}, crash))
	for _, c := range []struct{ has, want string }{{"", "upload"}, {"old", "upload"}, {"perhaps later", ""}} {
		check(t, first.recorder.Prune(t.Context(), items, nil))
		m := d.newMachine()
		if c.has != "" {
			m.deliver(c.has)
		}
		m.activate()
		m.serves(c.want)
		m.hasRecorded("delivery 1[], upload 2[owner security]")
	}
	check(t, d.serving("next").recorder.Prune(t.Context(), items, nil))
	if first.recorder.Uploads.Has(x.Hash) {
		t.Error("a replaced upload is kept")
	}
}

func FuzzStoredUpload(f *testing.F) {
	keys := newKeys(f)
	f.Add(uint32(0), uint32(0), []byte{255, 255, 255, 255})
	f.Add(uint32(1<<20), uint32(1<<20), []byte{})
	f.Add(uint32(1<<20+1), uint32(9), []byte{1})
	f.Fuzz(func(t *testing.T, size, cut uint32, tail []byte) {
		u := NewUploads(t.TempDir(), keys, nil)
		want := bytes.Repeat([]byte("x"), int(size%(3<<20)))
		var sealed bytes.Buffer
		check(t, u.stream(gm.Digest{}).Seal(&sealed, bytes.NewReader(want)))
		path, err := u.path(gm.Digest{})
		check(t, err)
		damaged := slices.Concat(sealed.Bytes()[:cut%uint32(sealed.Len())], tail)
		for i, stored := range [][]byte{sealed.Bytes(), damaged} {
			check(t, os.WriteFile(path, stored, 0o600))
			var got bytes.Buffer
			err := u.Copy(&got, gm.Digest{})
			if err == nil && !bytes.Equal(got.Bytes(), want) || err != nil && i == 0 {
				t.Fatalf("file %d gives %d of %d bytes: %v", i, got.Len(), len(want), err)
			}
		}
	})
}

func (m *machine) Adopt(context.Context, exchange.Item, Loaded) error {
	m.held = false
	return nil
}

func (m *machine) GoBack(context.Context, exchange.Item, Loaded) (bool, error) {
	m.tooOld = false
	return m.held, nil
}

func TestConfirmationEndsOnlyTheHoldOnAge(t *testing.T) {
	for _, otherHold := range []bool{false, true} {
		d := newDepartment(t)
		standby := d.newMachine()
		standby.deliver("first")
		d.serving("first", "second")
		standby.tooOld = true
		standby.held = otherHold
		standby.activate()
		standby.serves("")
		_, err := standby.recorder.Confirm(t.Context(), item, 0, hashOf("first"), "owner")
		check(t, err)
		standby.serves("first")
		list, err := standby.recorder.List(t.Context(), item)
		check(t, err)
		if standby.tooOld || list[0].Held != otherHold {
			t.Errorf("with another hold %v: still too old %v, recorded %+v", otherHold, standby.tooOld, list[0])
		}
	}
}

func TestRestoredHostFollowsTheLedgersHolds(t *testing.T) {
	d := newDepartment(t)
	first := d.serving("accepted")
	m := d.newMachine()
	m.held = true
	m.deliver("accepted")
	m.activate()
	m.serves("accepted")
	if m.held {
		t.Error("a load that had passed is held again")
	}

	first.held = true
	first.deliver("partial")
	first.serves("partial")
	m = d.newMachine()
	m.activate()
	m.deliver("still partial")
	m.serves("")
}

// unverified is a ledger whose facts nobody verifies yet.
type unverified struct{ Ledger }

func (unverified) Read(ctx context.Context, _ func(*ledger.View) error) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestStartDoesNotWaitForVerification(t *testing.T) {
	if recorded, err := (&History{Ledger: unverified{}}).Recorded(item); !recorded || err != nil {
		t.Errorf("%t, %v", recorded, err)
	}
}
