package index

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// A disk is a stored index. Its ledger has the entries that row makes.
type disk struct {
	*Index
	t      testing.TB
	config Config
	width  uint64
}

type numberedLedger struct{}

func leafOf(index uint64) gm.Digest { return gm.Digest{1, byte(index)} }

func (numberedLedger) LeafHashes(from, to uint64, fn func(gm.Digest) error) (err error) {
	for ; from < to && err == nil; from++ {
		err = fn(leafOf(from))
	}
	return err
}

func (numberedLedger) Lookup(_ exchange.Dept, id ledger.ID) (index uint64, ok bool, err error) {
	_, err = fmt.Sscanf(id.String(), "%x", &index)
	return index, err == nil, err
}

func newDisk(t testing.TB, width uint64) *disk {
	d := &disk{t: t, width: width,
		config: Config{Dir: filepath.Join(t.TempDir(), "index"), Engine: gm.Emmansun(), Ledger: numberedLedger{}}}
	d.newKeys()
	d.restart()
	return d
}

func (d *disk) ok(err error) {
	if d.t.Helper(); err != nil {
		d.t.Fatal(err)
	}
}

func (d *disk) newKeys() {
	keys, err := keyring.Generate(d.config.Engine)
	d.ok(err)
	d.config.Seal = func(b []byte) ([]byte, error) { return keys.SealLocal("test", nil, b) }
	d.config.Unseal = func(b []byte) ([]byte, error) {
		if b, err = keys.OpenLocal("test", nil, b); err != nil {
			return nil, ErrDamaged
		}
		return b, nil
	}
}

// restart drops what was not written, as a kill does.
func (d *disk) restart() (state []byte) {
	var err error
	d.Index, state, err = load(d.config, d.width)
	d.ok(err)
	return state
}

func secret(i uint64) Detail {
	return Detail{Subject: fmt.Sprint("secret-subject-", i), Item: exchange.Item(fmt.Sprint("secret-item-", i)),
		Purpose: exchange.Purpose(fmt.Sprint("secret-purpose-", i)), Case: exchange.Case(fmt.Sprint("secret-case-", i)),
		Operator: exchange.Operator(fmt.Sprint("secret-operator-", i)), Rule: fmt.Sprint("secret-rule-", i)}
}

// fill adds open rows up to a size, and commits them.
func (d *disk) fill(size uint64, detail func(uint64) Detail) {
	for i := d.Next(); i < size; i++ {
		r := row(i, "minzheng", "minzheng", "zhujian", exchange.Allowed)
		d.Add(r)
		d.Open(r.Author, r.Entry, detail(i))
	}
	d.ok(d.Commit(size, nil))
}

func (d *disk) content(path string) []byte {
	b, err := os.ReadFile(path)
	d.ok(err)
	return b
}

// randomEntry returns what an entry does to an index: it adds its row, and may change an earlier one.
func randomEntry(r *rand.Rand, i uint64) func(*Index) {
	pick := func(texts ...string) string { return texts[r.IntN(len(texts))] }
	added := row(i, "minzheng", exchange.Dept(pick("minzheng", "gongan", "")), exchange.Dept(pick("zhujian", "renshe")),
		exchange.Outcome(r.IntN(4)))
	added.Leaf = fmt.Sprintf("%x", [32]byte(leafOf(i)))
	if added.Emergency = pick("", "", "flood"); r.IntN(5) == 0 {
		added.Kind, added.Viewing = ledger.KindView.String(), &exchange.Viewing{Action: "search", Entries: 3}
	}
	d := Detail{Subject: pick("A", "B"), Item: exchange.Item(pick("a", "b")), Case: exchange.Case(pick("", "c1", "c2")),
		Purpose: exchange.Purpose(pick("", "housing", "school")), Operator: exchange.Operator(pick("op1", "op2")),
		Reasons: []exchange.Reason{{Code: exchange.Code(pick("X", "Y"))}}}
	earlier, change := fmt.Sprintf("%032x", r.Uint64N(i+1)), r.IntN(12)
	return func(x *Index) {
		switch x.Add(added); change {
		case 0:
			x.Forget("minzheng", earlier)
		case 1:
			x.Erase("minzheng", earlier)
		case 2:
			x.Dispose("zhujian", "minzheng", earlier, exchange.Disposed{How: "deleted", Entry: i, Time: added.Time})
		case 3:
			x.AddViewing("minzheng", added.Entry, exchange.Viewing{By: "op1", For: map[string]string{exchange.LookedFor: "m"}})
		case 4, 5:
			x.Open("minzheng", earlier, d)
		default:
			x.Open("minzheng", added.Entry, d)
		}
	}
}

// results is all that an index says about some queries.
func results(t *testing.T, x *Index) (out []any) {
	x.SetCosigned(x.Next())
	for _, q := range []exchange.LedgerQuery{{}, {Subject: "A"}, {Subject: "B", Mark: "m", Operator: "op1"},
		{Dept: "gongan", Outcome: exchange.Allowed}, {Reason: "X", Item: "a"}, {Purpose: "housing"}, {Case: "c3"},
		{From: start.Add(13 * time.Second), To: start.Add(50 * time.Second)}, {Operator: "op1", Kind: "view"}} {
		var keys []any // each key as the place of its first use
		first := map[Key]int{0: -1}
		for m := range x.Matches(q) {
			k := m.Keys()
			for _, key := range []Key{-k.Group, k.Item, k.Operator, k.Subject, k.Case, k.Decision} {
				if _, known := first[key]; !known {
					first[key] = len(keys)
				}
				keys = append(keys, first[key])
			}
			keys = append(keys, m.Index(), m.Text(k.Item), m.Text(k.Operator), m.Reasons())
		}
		byPeriod := map[[2]int]int{}
		x.WithTables(nil).CountByPeriod(q, start.Add(3*time.Second), 20*time.Second,
			func(period int, o exchange.Outcome, rows int) {
				if rows > 0 {
					byPeriod[[2]int{period, int(o)}] += rows
				}
			})
		page, _, err := x.Search(q)
		out = append(out, byPeriod, page, err, all(t, x, q), x.Count(q), x.WithTables(nil).Breakdown(q), keys)
	}
	for i := range x.Next() {
		r, ok := x.Lookup("minzheng", fmt.Sprintf("%032x", i))
		after, gap := x.After(int64(i), 9)
		out = append(out, r, ok, indices(after), gap)
	}
	return append(out, x.Size(), x.Missing())
}

// A stored index that is killed at random and fed again from its last commit equals one in memory.
func TestKillsChangeNothing(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		r, want, d := rand.New(rand.NewPCG(seed, 0)), New(tag), newDisk(t, 8)
		var entries []func(*Index)
		for i := range uint64(120) {
			entry := randomEntry(r, i)
			if seed%2 == 1 && i >= 20 && i < 45 { // in an archive
				entry = func(*Index) {}
			}
			entries = append(entries, entry)
			entry(want)
			entry(d.Index)
			switch r.IntN(16) {
			case 0, 1:
				if next := d.Next() - min(d.Next(), r.Uint64N(3)); next > 46 || i < 20 {
					d.ok(d.Commit(next, fmt.Append(nil, next)))
				}
			case 2:
				d.ok(d.Flush())
			case 3:
				if state := d.restart(); d.Next() > 0 && string(state) != fmt.Sprint(d.Next()) {
					t.Fatalf("seed %d: state %q at %d", seed, state, d.Next())
				}
				for _, again := range entries[d.Next():] {
					again(d.Index)
				}
			}
		}
		d.ok(d.Flush())
		check := d.Guard()
		if diff := cmp.Diff(results(t, want), results(t, d.Index)); diff != "" || check() != nil {
			t.Fatalf("seed %d: %v (-memory +stored):\n%s", seed, check(), diff)
		}
	}
}

func TestMemoryIsBounded(t *testing.T) {
	t.Parallel()
	d := newDisk(t, 4)
	d.files.caches[forScan].limit = 2000
	for i := range uint64(200) {
		if d.Add(row(i, "minzheng", "minzheng", "zhujian", exchange.Allowed)); len(d.held) > maxHeld ||
			len(d.located) > 4*maxHeld {
			t.Fatalf("%d segments and %d ids are held", len(d.held), len(d.located))
		}
	}
	if got := all(t, d.Index, exchange.LedgerQuery{}); len(got) != 200 || d.files.caches[forScan].size > 2000 {
		t.Errorf("%d rows, %d bytes cached", len(got), d.files.caches[forScan].size)
	}
}

// Files show no detail, and their sizes do not show whether details share values.
func TestFilesLeakNothing(t *testing.T) {
	t.Parallel()
	same, different := newDisk(t, segmentWidth), newDisk(t, segmentWidth)
	same.fill(12, func(uint64) Detail { return secret(0) })
	different.fill(12, secret)
	a, b := same.content(same.files.path(0)), different.content(different.files.path(0))
	if len(a) != len(b) {
		t.Errorf("the files have %d and %d bytes", len(a), len(b))
	}
	subject := []byte(same.subject(secret(0).Subject).text())
	for _, file := range [][]byte{a, same.content(same.files.manifestPath())} {
		for _, part := range [][]byte{[]byte("secret"), []byte("minzheng"), subject, same.files.keys.data} {
			if bytes.Contains(file, part) {
				t.Errorf("a file shows %q", part)
			}
		}
	}
}

func TestErasureReachesTheFiles(t *testing.T) {
	t.Parallel()
	d := newDisk(t, 4)
	d.fill(20, secret)
	erased := row(5, "minzheng", "minzheng", "zhujian", exchange.Allowed)
	traces := func() (n int) {
		var plain encoder
		for kind := range partCount {
			p, err := d.files.read(1, kind)
			d.ok(err)
			if p.encode(&plain); kind == partFilter && p.(*filter).mayHave(wordOf(wordCase, secret(5).Case)) {
				n++
			}
		}
		d.files.readTallies(1).encode(&plain)
		for _, w := range d.recordOf(secret(5)).words {
			if w != "" && bytes.Contains(plain, []byte(w.text())) {
				n++
			}
		}
		return n
	}
	if n := traces(); n != 7 {
		t.Fatalf("%d traces before the erasure", n)
	}
	all(t, d.Index, exchange.LedgerQuery{Case: secret(5).Case}) // fills the cache
	d.WithTables(nil).Breakdown(exchange.LedgerQuery{})
	d.Erase(erased.Author, erased.Entry)
	d.ok(d.Flush())
	for range 2 {
		if found := all(t, d.Index, exchange.LedgerQuery{Case: secret(5).Case}); len(found) > 0 || traces() > 0 {
			t.Errorf("found in %v, %d traces", found, traces())
		}
		if n := d.WithTables(nil).Breakdown(exchange.LedgerQuery{}).Items[secret(5).Item]; n > 0 {
			t.Error("the erased item is still counted")
		}
		d.restart()
		d.Open(erased.Author, erased.Entry, secret(5)) // late
		d.ok(d.Flush())
	}
}

// A file of version 0.4.0 has padding where the tallies are now.
func TestFilesWithoutTallies(t *testing.T) {
	t.Parallel()
	d := newDisk(t, 4)
	d.fill(20, secret)
	want := d.WithTables(nil).Breakdown(exchange.LedgerQuery{})
	file := d.content(d.files.path(1))
	header, err := d.files.unseal(bytes.NewReader(file), 0, headerSize, label(1, nil, partCount))
	d.ok(err)
	copy(file[offsetOf(header, partCount):], random(len(file)))
	d.ok(os.WriteFile(d.files.path(1), file, 0o600))
	d.restart()
	if d.files.readTallies(0) == nil || d.files.readTallies(1) != nil {
		t.Fatal("the wrong files have tallies")
	}
	got := d.WithTables(nil).Breakdown(exchange.LedgerQuery{})
	if diff := cmp.Diff(want, got); diff != "" || len(got.Items) != 20 || d.Damaged() != nil {
		t.Errorf("%d items, damage %v:\n%s", len(got.Items), d.Damaged(), diff)
	}
}

func TestDamageIsNoticed(t *testing.T) {
	t.Parallel()
	edit := func(d *disk, path string, change func([]byte) []byte) {
		d.ok(os.WriteFile(path, change(d.content(path)), 0o600))
	}
	flip := func(b []byte) []byte { b[headerSize+20] ^= 1; return b }
	for name, damage := range map[string]func(d *disk, old []byte){
		"flipped bit":    func(d *disk, _ []byte) { edit(d, d.files.path(0), flip) },
		"truncated":      func(d *disk, _ []byte) { d.ok(os.Truncate(d.files.path(2), 100)) },
		"missing":        func(d *disk, _ []byte) { d.ok(os.Remove(d.files.path(2))) },
		"newest missing": func(d *disk, _ []byte) { d.ok(os.Remove(d.files.path(4))) },
		"misplaced": func(d *disk, _ []byte) {
			d.ok(os.WriteFile(d.files.path(2), d.content(d.files.path(0)), 0o600))
		},
		"older copy": func(d *disk, old []byte) { d.ok(os.WriteFile(d.files.path(1), old, 0o600)) },
		"manifest":   func(d *disk, _ []byte) { edit(d, d.files.manifestPath(), flip) },
		"lost key":   func(d *disk, _ []byte) { d.newKeys() },
	} {
		t.Run(name, func(t *testing.T) {
			d := newDisk(t, 4)
			d.fill(6, secret)
			old := d.content(d.files.path(1))
			d.fill(20, secret)
			damage(d, old)
			d.restart()
			check := d.Guard()
			d.Count(exchange.LedgerQuery{})
			_, _, err := d.Search(exchange.LedgerQuery{})
			if !exchange.Is(err, exchange.Unavailable) || check() == nil ||
				!errors.Is(d.Commit(20, nil), ErrDamaged) {
				t.Fatalf("search: %v; damage: %v", err, d.Damaged())
			}
			d.ok(d.Reset())
			d.fill(20, secret)
			d.restart()
			got := all(t, d.Index, exchange.LedgerQuery{Subject: secret(9).Subject})
			if !slices.Equal(got, []uint64{9}) {
				t.Errorf("found %v after the rebuild", got)
			}
		})
	}
}

func TestUnavailableKeysKeepTheIndex(t *testing.T) {
	t.Parallel()
	d := newDisk(t, 4)
	d.fill(6, secret)
	config := d.config
	config.Unseal = func([]byte) ([]byte, error) { return nil, keyring.ErrUnavailable }
	if _, _, err := load(config, 4); !errors.Is(err, keyring.ErrUnavailable) {
		t.Errorf("load: %v", err)
	}
	if d.restart(); d.Size() != 6 {
		t.Errorf("%d rows are left", d.Size())
	}
}

func FuzzDecode(f *testing.F) {
	x, r := New(tag), rand.New(rand.NewPCG(1, 0))
	for i := range uint64(20) {
		randomEntry(r, i)(x)
	}
	for kind, b := range x.held[0].encodeParts() {
		f.Add(uint8(kind), b)
	}
	f.Add(uint8(0), manifest{keys: keys{make([]byte, 16), make([]byte, 32)}, numbers: []uint64{0, 1, 5}}.encode())
	f.Fuzz(func(t *testing.T, kind uint8, b []byte) {
		_, _ = decodeManifest(b)
		_, _ = decodePart(partTallies, b)
		p, err := decodePart(partKind(kind)%partCount, b)
		if err != nil {
			return
		}
		if d, ok := p.(*details); ok {
			filterOf(d)
		}
		var e encoder
		p.encode(&e)
		if _, err := decodePart(partKind(kind)%partCount, e); err != nil {
			t.Errorf("a decoded part does not encode: %v", err)
		}
	})
}

type countedLedger struct {
	numberedLedger
	treeReads int
}

func (l *countedLedger) LeafHashes(from, to uint64, fn func(gm.Digest) error) error {
	l.treeReads++
	return l.numberedLedger.LeafHashes(from, to, fn)
}

func TestLookupHeaderDoesNotReadTheTree(t *testing.T) {
	d, counted := newDisk(t, 4), &countedLedger{}
	d.fill(20, secret)
	d.config.Ledger = counted
	d.restart()
	for i := range uint64(20) {
		want := row(i, "minzheng", "minzheng", "zhujian", exchange.Allowed)
		got, _ := d.LookupHeader(want.Author, want.Entry)
		want.Entry, want.Leaf = "", ""
		if diff := cmp.Diff(want, got); diff != "" || counted.treeReads > 0 {
			t.Fatalf("row %d: %d reads of the tree\n%s", i, counted.treeReads, diff)
		}
	}
}
