package verify

import (
	"bytes"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
)

// head is that of the world's tree at a size.
func (w *world) head(t testing.TB, size uint64) checkpoint.Checkpoint {
	t.Helper()
	root, err := w.tree.RootAt(size)
	if err != nil {
		t.Fatal(err)
	}
	return checkpoint.Checkpoint{Origin: origin, Size: size, Root: root}
}

// signed is head with the cosignatures of by.
func (w *world) signed(t testing.TB, head checkpoint.Checkpoint, by ...exchange.Dept) checkpoint.Note {
	t.Helper()
	n := checkpoint.Note{Checkpoint: head}
	for _, name := range by {
		d := w.depts[name]
		c, err := checkpoint.Cosign(d, engine, string(name), d.Key, ledgerTime, head)
		if err != nil {
			t.Fatal(err)
		}
		n.Cosignatures = append(n.Cosignatures, c)
	}
	return n
}

// fork is the file of two notes of which second is of the world's tree.
func (w *world) fork(t testing.TB, first, second checkpoint.Note) ledger.Fork {
	t.Helper()
	f := ledger.Fork{Format: ledger.FormatFork, Origin: origin, Convicts: ledger.Convicted(first, second),
		First: string(first.Encode()), Second: string(second.Encode())}
	if first.Size != second.Size {
		prefix := w.head(t, first.Size).Root
		path, err := w.tree.Consistency(first.Size, second.Size)
		if err != nil {
			t.Fatal(err)
		}
		f.Prefix = hex.EncodeToString(prefix[:])
		for _, h := range path {
			f.Path = append(f.Path, hex.EncodeToString(h[:]))
		}
	}
	for _, c := range slices.Concat(first.Cosignatures, second.Cosignatures) {
		f.Certificates = append(f.Certificates, w.depts[exchange.Dept(c.Name)].DER)
	}
	slices.SortFunc(f.Certificates, bytes.Compare)
	f.Certificates = slices.CompactFunc(f.Certificates, bytes.Equal)
	return f
}

func encoded(t testing.TB, f ledger.Fork) []byte {
	t.Helper()
	b, err := f.Encode()
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// lie is another head of the same size.
func lie(c checkpoint.Checkpoint) checkpoint.Checkpoint {
	c.Root[3] ^= 1
	return c
}

// forkWorld has a ledger of 20 leaves and more.
func forkWorld(t testing.TB) *world {
	t.Helper()
	w := newWorld(t)
	w.story(t)
	return w
}

func TestForksConvict(t *testing.T) {
	t.Parallel()
	w := forkWorld(t)
	size := w.tree.Size()
	for name, c := range map[string]struct {
		first, second []exchange.Dept
		at            uint64
		want          []exchange.Dept
	}{
		"the same size":                        {[]exchange.Dept{"gongan"}, []exchange.Dept{"minzheng", "zhujian", "gongan"}, size, []exchange.Dept{"gongan"}},
		"an older head":                        {[]exchange.Dept{"gongan", "zhujian"}, []exchange.Dept{"minzheng", "zhujian", "gongan"}, 5, []exchange.Dept{"gongan", "zhujian"}},
		"two liars, one of them on both sides": {[]exchange.Dept{"gongan", "zhujian"}, []exchange.Dept{"minzheng", "gongan"}, 16, []exchange.Dept{"gongan"}},
	} {
		f := w.fork(t, w.signed(t, lie(w.head(t, c.at)), c.first...), w.signed(t, w.head(t, size), c.second...))
		r, err := Run(encoded(t, f), w.trust(), nil)
		if err != nil || !r.Proven || r.Fork == nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if diff := cmp.Diff(c.want, r.Fork.Convicted); diff != "" || r.Fork.First.Size != c.at || len(r.Fork.Second.Cosigners) != len(c.second) {
			t.Errorf("%s: %+v (-want +got):\n%s", name, r.Fork, diff)
		}
	}
}

func TestForksThatConvictNobody(t *testing.T) {
	t.Parallel()
	w := forkWorld(t)
	size := w.tree.Size()
	all := []exchange.Dept{"gongan", "minzheng", "zhujian"}
	good := func() ledger.Fork {
		return w.fork(t, w.signed(t, lie(w.head(t, 7)), "gongan"), w.signed(t, w.head(t, size), all...))
	}
	changed := func(change func(*ledger.Fork)) ledger.Fork {
		f := good()
		change(&f)
		return f
	}
	stranger := w.signed(t, lie(w.head(t, 7)), "gongan")
	stranger.Cosignatures[0].Sig[5] ^= 1
	other := newWorld(t)
	foreign := lie(w.head(t, 7))
	for name, c := range map[string]struct {
		f    ledger.Fork
		want Reason
	}{
		"nobody signed both":             {w.fork(t, w.signed(t, lie(w.head(t, 7)), "gongan"), w.signed(t, w.head(t, size), "minzheng", "zhujian")), ReasonNobody},
		"one head twice":                 {w.fork(t, w.signed(t, w.head(t, size), "gongan"), w.signed(t, w.head(t, size), all...)), ReasonContradiction},
		"an older head of the same":      {w.fork(t, w.signed(t, w.head(t, 7), "gongan"), w.signed(t, w.head(t, size), all...)), ReasonContradiction},
		"a signature that does not hold": {w.fork(t, stranger, w.signed(t, w.head(t, size), all...)), ReasonCosignature},
		"signed by the authority":        {w.fork(t, w.signed(t, lie(w.head(t, 7)), exchange.Authority), w.signed(t, w.head(t, size), exchange.Authority)), ReasonCosignature},
		"a key of another realm":         {other.fork(t, other.signed(t, foreign, "gongan"), other.signed(t, lie(foreign), "gongan")), ReasonMember},
		"a made up prefix":               {changed(func(f *ledger.Fork) { f.Prefix = f.Path[0] }), ReasonFork},
		"a path cut short":               {changed(func(f *ledger.Fork) { f.Path = f.Path[1:] }), ReasonFork},
		"no path":                        {changed(func(f *ledger.Fork) { f.Path, f.Prefix = nil, "" }), ReasonFork},
		"the larger head first":          {changed(func(f *ledger.Fork) { f.First, f.Second = f.Second, f.First }), ReasonFork},
		"it names an innocent":           {changed(func(f *ledger.Fork) { f.Convicts = append(f.Convicts, "minzheng") }), ReasonFork},
		"it names nobody":                {changed(func(f *ledger.Fork) { f.Convicts = []exchange.Dept{} }), ReasonFork},
		"another format":                 {changed(func(f *ledger.Fork) { f.Format = "xinqiao-fork/2" }), ReasonFork},
		"another ledger":                 {changed(func(f *ledger.Fork) { f.Origin = "elsewhere/sm" }), ReasonFork},
		"no certificates":                {changed(func(f *ledger.Fork) { f.Certificates = nil }), ReasonCosignature},
		"a certificate too many":         {changed(func(f *ledger.Fork) { f.Certificates = w.certs() }), ReasonUnknownFile},
		"certificates out of order":      {changed(func(f *ledger.Fork) { slices.Reverse(f.Certificates) }), ReasonFork},
		"a certificate that is none":     {changed(func(f *ledger.Fork) { f.Certificates = [][]byte{{1}} }), ReasonCertificate},
	} {
		if r, err := Run(encoded(t, c.f), w.trust(), nil); reason(err) != c.want || r.Proven || r.Fork != nil {
			t.Errorf("%s: %v, want %s", name, err, c.want)
		}
	}
	t2 := w.trust()
	t2.Origin = "elsewhere/sm"
	if _, err := Run(encoded(t, good()), t2, nil); reason(err) != ReasonOrigin {
		t.Errorf("trust in another ledger: %v", err)
	}
	for _, pair := range [][2]gm.Engine{{contrary{gm.Emmansun()}, gm.Tjfoc()}, {gm.Emmansun(), contrary{gm.Tjfoc()}}} {
		if r, err := run(pair[0], pair[1], encoded(t, good()), w.trust(), nil); reason(err) != ReasonSplit || r.Proven {
			t.Errorf("%v, want %s", err, ReasonSplit)
		}
	}
}

// certs are all the world's signing certificates in order.
func (w *world) certs() (list [][]byte) {
	for _, d := range w.depts {
		list = append(list, d.DER)
	}
	slices.SortFunc(list, bytes.Compare)
	return list
}

// TestOldForkStillConvicts holds the format of fork files.
func TestOldForkStillConvicts(t *testing.T) {
	t.Parallel()
	forkPath, trustPath := filepath.Join("testdata", "fork.json"), filepath.Join("testdata", "fork-trust.json")
	if *update {
		w := forkWorld(t)
		trust, err := w.trust().Encode()
		f := w.fork(t, w.signed(t, lie(w.head(t, 7)), "gongan"), w.signed(t, w.head(t, w.tree.Size()), "minzheng", "zhujian", "gongan"))
		if err := errors.Join(err, os.WriteFile(forkPath, encoded(t, f), 0o644), os.WriteFile(trustPath, trust, 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	file, err := os.ReadFile(forkPath)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(trustPath)
	if err != nil {
		t.Fatal(err)
	}
	trust, err := ParseTrust(text)
	if err != nil {
		t.Fatal(err)
	}
	r, err := Run(file, trust, nil)
	if err != nil || !slices.Equal(r.Fork.Convicted, []exchange.Dept{"gongan"}) {
		t.Errorf("%+v, %v", r.Fork, err)
	}
}
