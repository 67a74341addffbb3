package parts

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
)

// added returns the bytes of the parts that only the second tree has.
func added(before, after Tree) (size int) {
	had := map[string]bool{}
	for _, p := range before.Parts {
		had[string(p)] = true
	}
	for _, p := range after.Parts {
		if !had[string(p)] {
			size += len(p)
		}
	}
	return size
}

func wantChildrenFirst(t *testing.T, tree Tree) {
	t.Helper()
	seen := map[gm.Digest]bool{}
	for _, encoded := range tree.Parts {
		p, err := Decode(encoded)
		if err != nil || slices.ContainsFunc(p.Children(), func(d gm.Digest) bool { return !seen[d] }) {
			t.Fatalf("a part is malformed or comes before a child: %v", err)
		}
		seen[Digest(gm.Emmansun(), encoded)] = true
	}
}

func TestRecordsAreFoundAndJoinedInOrder(t *testing.T) {
	e := gm.Emmansun()
	random := rand.New(rand.NewPCG(61, 1))
	for _, count := range []int{0, 1, 2, 40, 600} {
		var records []Record
		for i := range count {
			key := e.Sum([]byte{byte(random.IntN(count/3 + 1))})
			if i%7 == 0 { // keys that differ only in their last digit
				key = gm.Digest{31: byte(i % 2)}
			}
			records = append(records, Record{Key: key, Data: fmt.Appendf(nil, "[%d %*s]", i, random.IntN(3000), "")})
		}
		tree := OfRecords(e, records)
		wantChildrenFirst(t, tree)
		src := tree.Source(e)
		for _, r := range records {
			if data, err := src.Find(tree.Root, r.Key); err != nil || !bytes.Contains(data, r.Data) {
				t.Fatalf("%d records: one is not found: %v", count, err)
			}
		}
		if data, err := src.Find(tree.Root, e.Sum(nil)); err != nil || len(data) > maxDocument/8 {
			t.Errorf("%d records: an unknown key finds %d bytes, %v", count, len(data), err)
		}
		slices.SortStableFunc(records, func(a, b Record) int { return bytes.Compare(a.Key[:], b.Key[:]) })
		var want []byte
		for _, r := range records {
			want = append(want, r.Data...)
		}
		if got, err := src.Join(tree.Root); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%d records: joined %d bytes, want %d: %v", count, len(got), len(want), err)
		}
	}
}

func TestOneMoreRecordAddsOnlyItsPath(t *testing.T) {
	e := gm.Emmansun()
	var records []Record
	for i := range 50_001 {
		key := e.Sum(fmt.Append(nil, i))
		records = append(records, Record{Key: key, Data: key[:]})
	}
	if size := added(OfRecords(e, records[1:]), OfRecords(e, records)); size == 0 || size > 5<<10 {
		t.Errorf("one record among 50,000 adds %d bytes", size)
	}
}

func TestTextSurvivesAndAnEditStaysLocal(t *testing.T) {
	e := gm.Emmansun()
	random := rand.NewChaCha8([32]byte{61})
	var lines []byte
	for i := range 4000 {
		lines = fmt.Appendf(lines, "  - {code: %012d, zh: 事项 %x}\n", i, random.Uint64())
	}
	noise := make([]byte, 3*maxChunk) // does not compress
	_, _ = random.Read(noise)
	for _, text := range [][]byte{nil, []byte("a"), lines, noise, bytes.Repeat([]byte("x"), 3*maxChunk)} {
		tree := OfText(e, text)
		wantChildrenFirst(t, tree)
		if got, err := tree.Source(e).Text(tree.Root); err != nil || !bytes.Equal(got, text) {
			t.Errorf("%d bytes come back as %d: %v", len(text), len(got), err)
		}
	}
	before, after := OfText(e, lines), OfText(e, slices.Concat([]byte("# a new first line\n"), lines))
	if size, all := added(before, after), added(Tree{}, after); size > all/4 {
		t.Errorf("a new line changes %d of %d bytes", size, all)
	}
}

func TestHostileTreesAreRefused(t *testing.T) {
	e := gm.Emmansun()
	// tower returns a tree in which each level refers to the one below it in the given way.
	tower := func(leaf Part, height int, above func([]gm.Digest) Part) Tree {
		b := builder{engine: e, seen: map[gm.Digest]bool{}}
		root := b.add(leaf)
		for range height {
			root = b.add(above(slices.Repeat([]gm.Digest{root}, fanout)))
		}
		return Tree{Root: root, Parts: b.parts}
	}
	sequence := func(d []gm.Digest) Part { return Part{Sequence: d} }
	branches := func(d []gm.Digest) Part { return Part{Branches: d} }
	for name, tree := range map[string]Tree{
		"endless and empty":    tower(Part{}, 20, sequence),
		"too much data":        tower(Part{Data: make([]byte, 40<<10)}, 2, sequence),
		"deeper than its keys": tower(Part{Data: []byte("x")}, 70, branches),
	} {
		_, joined := tree.Source(e).Join(tree.Root)
		_, found := tree.Source(e).Find(tree.Root, gm.Digest{})
		if !errors.Is(joined, ErrMalformed) || !errors.Is(found, ErrMalformed) {
			t.Errorf("%s: %v, %v", name, joined, found)
		}
	}
	bomb := OfText(e, make([]byte, maxDocument+1))
	if _, err := bomb.Source(e).Text(bomb.Root); !errors.Is(err, ErrMalformed) {
		t.Errorf("text over the limit: %v", err)
	}
	bomb.Parts = bomb.Parts[1:]
	if _, err := bomb.Source(e).Text(bomb.Root); !errors.Is(err, ErrMissing) {
		t.Errorf("without a part: %v", err)
	}
}

func FuzzDecode(f *testing.F) {
	for _, p := range []Part{{}, {Data: compress([]byte("text"))}, {Branches: make([]gm.Digest, fanout)},
		{Sequence: []gm.Digest{{1}}, Data: []byte("both")}} {
		f.Add(canon.MustMarshal(p))
	}
	f.Fuzz(func(t *testing.T, encoded []byte) {
		p, err := Decode(encoded)
		if err != nil {
			return
		}
		if !bytes.Equal(canon.MustMarshal(p), encoded) || len(p.Data) > 0 && len(p.Children()) > 0 {
			t.Fatalf("accepted %x", encoded)
		}
		everywhere := Source(func(gm.Digest) (Part, error) { return p, nil }) // a cycle, unless p is a leaf
		if _, err := everywhere.Text(gm.Digest{}); err == nil && len(p.Children()) > 0 {
			t.Fatal("a cycle is read")
		}
	})
}
