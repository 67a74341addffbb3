package verify

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"runtime"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/merkle"
)

// Range is a stretch of the ledger that an evidence file has whole.
type Range struct {
	First uint64 `json:"first"`
	Next  uint64 `json:"next"` // the index behind its last entry
}

// Files of a range.
const (
	fileRange      = "range/leaves.parts"
	fileRangeProof = "range/proof.json"
)

// rangeLeaf is what a failure calls a leaf.
func rangeLeaf(index uint64) string { return fmt.Sprintf("%s, leaf %d", fileRange, index) }

// rangeProof leads from the leaves of a range to the tree head.
type rangeProof struct {
	First uint64   `json:"first"`
	Next  uint64   `json:"next"`
	Size  uint64   `json:"size"`
	Edge  []string `json:"edge"` // of the tree before the first (merkle.Edge), hexadecimal
	Path  []string `json:"path"` // consistency proof from the tree that ends with the last, hexadecimal
}

// A walk goes through a range from its first leaf to its last. What it keeps grows with the
// departments and their certificates, not with the leaves.
type walk struct {
	*verifier
	Range
	path   []gm.Digest
	edges  [2]*merkle.Edge // one for each engine
	keys   keys
	chains map[exchange.Dept]chained
	frame  gm.Digest // of the last leaf
	pos    uint32
	time   int64
	tally  tally
	counts map[exchange.Dept]uint64 // of their authors
	cache  *factCache               // facts, if decisions are to be made again

	certStatus map[gm.Digest]certStatus // of the certificates in the file
}

// chained is a department's last frame.
type chained struct {
	seq  uint64
	hash gm.Digest
}

// checkRange proves all leaves of a range: each as its author's, and together as the ledger's.
func (v *verifier) checkRange() error {
	w := walk{verifier: v, Range: *v.manifest.Range, keys: keys{known: map[string]known{}}, chains: map[exchange.Dept]chained{}, counts: map[exchange.Dept]uint64{},
		certStatus: map[gm.Digest]certStatus{}}
	if err := w.readProof(); err != nil {
		return err
	}
	if _, there := v.parts[fileRange]; !there {
		return fail(ReasonMissingFile, fileRange, "the proof requires this file")
	}
	v.used[fileRange] = true
	if err := w.count(); err != nil {
		return err
	}
	if err := w.readFacts(); err != nil {
		return err
	}
	if err := w.through(); err != nil {
		return err
	}
	if err := w.arrive(); err != nil {
		return err
	}
	if err := w.checkLastOfRange(); err != nil {
		return err
	}
	v.stretch, v.counted, v.cache = w.tally.stretch(w.Range, w.counts), w.tally, w.cache
	return nil
}

func (w *walk) readProof() error {
	raw, err := w.file(fileRangeProof)
	if err != nil {
		return err
	}
	var p rangeProof
	if err := strictJSON(raw, &p); err != nil {
		return fail(ReasonInclusion, fileRangeProof, "%w", err)
	}
	if p.First != w.First || p.Next != w.Next || p.Size != w.head.Size || p.Next > p.Size {
		return fail(ReasonInclusion, fileRangeProof,
			"the proof is for leaves %d to %d at tree size %d, want %d to %d at size %d", p.First, p.Next, p.Size, w.First, w.Next, w.head.Size)
	}
	edge, err := hashesIn(p.Edge)
	if err == nil {
		w.path, err = hashesIn(p.Path)
	}
	for i, e := range w.engines {
		if err == nil {
			w.edges[i], err = merkle.NewEdge(e, w.First, edge)
		}
	}
	if err != nil {
		return fail(ReasonInclusion, fileRangeProof, "%w", err)
	}
	return nil
}

func hashesIn(list []string) ([]gm.Digest, error) {
	if list == nil {
		return nil, errors.New("a list of hashes is missing")
	}
	out := make([]gm.Digest, len(list))
	for i, s := range list {
		if !validFingerprint(s) {
			return nil, fmt.Errorf("hash %d is malformed", i)
		}
		b, _ := hex.DecodeString(s)
		out[i] = gm.Digest(b)
	}
	return out, nil
}

func (w *walk) open() *partsIn {
	file := w.parts[fileRange]
	return newPartsIn(io.NewSectionReader(file, 0, file.Size()))
}

// count holds the file to have a part for each leaf, and no more.
func (w *walk) count() error {
	in, frame := w.open(), []byte(nil)
	for at := w.First; at < w.Next; at++ {
		p, err := in.leaf()
		if err != nil {
			return fail(ReasonRange, fileRange, "leaf %d: %w", at, err)
		}
		if at == w.First && len(p.Frame) == 0 || len(p.Frame) > 0 && bytes.Equal(p.Frame, frame) {
			return fail(ReasonRange, fileRange, "the frame of leaf %d is missing or duplicated", at)
		}
		if len(p.Frame) > 0 {
			frame = p.Frame
		}
		if len(p.Body) > 0 && w.Evaluator != nil && w.cache == nil {
			w.cache = newFactCache(w.verifier, w.First)
		}
	}
	if _, err := in.leaf(); err != io.EOF {
		return fail(ReasonRange, fileRange, "unexpected data after leaf %d, the last of the range", w.Next-1)
	}
	return nil
}

// Bounds of what is in memory at a time.
const (
	walkLeaves = 4096
	walkBytes  = 8 << 20
)

// inFrame are leaves that follow each other and came in one frame.
type inFrame struct {
	first  uint64
	record []byte
	parts  []Part
}

// through checks the leaves, many frames at a time on all cores. The first that does not hold
// is named, as if they had been checked one by one.
func (w *walk) through() error {
	in, at, frame := w.open(), w.First, []byte(nil)
	var ahead *Part
	for at < w.Next {
		var runs []inFrame
		for leaves, size := 0, 0; at < w.Next; at++ {
			if ahead == nil {
				p, err := in.leaf()
				if err != nil {
					return fail(ReasonRange, fileRange, "leaf %d: %w", at, err)
				}
				ahead = &p
			}
			if len(ahead.Frame) > 0 && leaves >= walkLeaves || size >= walkBytes {
				break
			}
			if len(ahead.Frame) > 0 || len(runs) == 0 {
				if len(ahead.Frame) > 0 {
					frame = ahead.Frame
				}
				runs = append(runs, inFrame{first: at, record: frame})
			}
			last := &runs[len(runs)-1]
			last.parts = append(last.parts, *ahead)
			leaves, size, ahead = leaves+1, size+ahead.size(), nil
		}
		if err := w.take(inParallel(runs, w.check)); err != nil {
			return err
		}
		if w.Progress != nil {
			w.Progress(at-w.First, w.Next-w.First)
		}
	}
	return nil
}

// seen is what the leaves of one frame say that have been checked.
type seen struct {
	err    error
	first  uint64
	frame  frame
	leaves []ledger.Leaf // without their entries
	hashes []gm.Digest
	tally  tally
	facts  []shelved
	certs  []certifies
	asked  []decided
}

// inParallel does the same with each on all cores.
func inParallel[A, B any](list []A, do func(A) B) []B {
	out := make([]B, len(list))
	var wait sync.WaitGroup
	next := make(chan int)
	for range min(runtime.GOMAXPROCS(0), len(list)) {
		wait.Go(func() {
			for i := range next {
				out[i] = do(list[i])
			}
		})
	}
	for i := range list {
		next <- i
	}
	close(next)
	wait.Wait()
	return out
}

// check proves leaves to be their author's. Whether they are the ledger's shows at the end.
func (w *walk) check(r inFrame) (s seen) {
	s.first = r.first
	name := rangeLeaf(r.first)
	if s.frame, s.err = w.openFrame(name, r.record); s.err != nil {
		return s
	}
	for i, p := range r.parts {
		name = rangeLeaf(r.first + uint64(i))
		leaf, entry, err := ledger.DecodeLeaf(p.Leaf)
		if err != nil {
			s.err = fail(ReasonLeaf, name, "%w", err)
			return s
		}
		s.frame.name = name
		if s.err = s.frame.holds(leaf, entry, w.keyAt); s.err != nil {
			return s
		}
		if len(p.Body) > 0 {
			if s.err = w.committed(name, p.Body, entry); s.err != nil {
				return s
			}
			if w.FullNumbers {
				s.tally.subjects = append(s.tally.subjects, EntrySubject{r.first + uint64(i), w.fullSubject(p.Body)})
			}
		}
		hash := merkle.LeafHash(w.engines[0], p.Leaf)
		if hash != merkle.LeafHash(w.engines[1], p.Leaf) {
			s.err = fail(ReasonSplit, name, "the two crypto engines compute different hashes")
			return s
		}
		s.tally.add(r.first+uint64(i), leaf, entry, len(p.Body) > 0)
		if dept, now, says := certifiedBy(w.engines[0], ledger.Recorded{Index: r.first + uint64(i), Leaf: leaf, Entry: entry}); says {
			s.certs = append(s.certs, certifies{dept, now})
		}
		switch {
		case w.cache == nil || leaf.Result != ledger.Committed:
		case entry.Fact != nil:
			s.facts = append(s.facts, shelve(r.first+uint64(i), entry.Fact, hash, p.at))
		case len(p.Body) > 0:
			s.asked = append(s.asked, decided{r.first + uint64(i), leaf, entry, p.Body})
		}
		leaf.Entry = nil
		s.leaves, s.hashes = append(s.leaves, leaf), append(s.hashes, hash)
	}
	return s
}

// take adds leaves to the tree, in order, if they follow those before them.
func (w *walk) take(all []seen) error {
	var asked []decided
	for _, s := range all {
		if s.err != nil {
			return s.err
		}
		if err := w.follow(s); err != nil {
			return err
		}
		for _, c := range s.certs {
			w.stand(c)
		}
		for _, h := range s.hashes {
			for _, edge := range w.edges {
				edge.Append(h)
			}
		}
		w.tally.join(s.tally)
		w.counts[s.frame.body.Dept] += uint64(len(s.hashes))
		if w.cache != nil {
			w.cache.add(s.facts...)
		}
		asked = append(asked, s.asked...)
	}
	if w.cache != nil {
		for i, v := range inParallel(asked, w.cache.reevaluate) {
			w.cache.note(asked[i].index, v)
		}
	}
	return nil
}

// follow finds what was left out, repeated or put elsewhere, and where: the tree says only that
// something was.
func (w *walk) follow(s seen) error {
	bad := func(i int, what string, args ...any) error {
		return fail(ReasonRange, rangeLeaf(s.first+uint64(i)), what, args...)
	}
	dept, body := s.frame.body.Dept, s.frame.body
	last, known := w.chains[dept]
	again := s.frame.hash == w.frame // a frame with too much in it for one go
	if known && !again && (body.Seq != last.seq+1 || body.Prev != last.hash) {
		return bad(0, "frame %d of %s does not link to the preceding frame %d", body.Seq, dept, last.seq)
	}
	w.chains[dept] = chained{body.Seq, s.frame.hash}
	for i, leaf := range s.leaves {
		if (again || i > 0) && leaf.Pos <= w.pos {
			return bad(i, "out of order within the frame: position %d follows %d", leaf.Pos, w.pos)
		}
		if leaf.Time < w.time && s.first+uint64(i) > w.First {
			return bad(i, "the entry is dated before the preceding entry")
		}
		w.frame, w.pos, w.time = leaf.Frame, leaf.Pos, leaf.Time
	}
	if c := w.certStatus[body.Cert]; c.out && !again {
		return signedAfter(dept, body.Cert, c.end)
	}
	return nil
}

// arrive compares the tree with the cosigned head.
func (w *walk) arrive() error {
	roots := [2]gm.Digest{w.edges[0].Root(), w.edges[1].Root()}
	if roots[0] != roots[1] {
		return fail(ReasonSplit, fileRange, "the two crypto engines compute different hashes")
	}
	for _, e := range w.engines {
		if err := merkle.VerifyConsistency(e, w.Next, w.head.Size, w.path, roots[0], w.head.Root); err != nil {
			return fail(ReasonInclusion, fileRange, "leaves %d to %d do not match the cosigned root: %w", w.First,
				w.Next-1, err)
		}
	}
	return nil
}

// keys remembers when certificates are valid: one that was valid at two times is valid between
// them. It is safe for concurrent use.
type keys struct {
	mu    sync.Mutex
	known map[string]known // by fingerprint
}

type known struct {
	dept     exchange.Dept
	key      gm.PublicKey
	from, to time.Time
	step     time.Duration // by which it was looked ahead
}

// find returns the key of a certificate that verify has accepted for a time.
func (k *keys) find(dept exchange.Dept, fingerprint string, at time.Time, verify func(at time.Time) (gm.PublicKey, error)) (gm.PublicKey, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	c, ok := k.known[fingerprint]
	if ok && c.dept == dept && !at.Before(c.from) && !at.After(c.to) {
		return c.key, nil
	}
	key, err := verify(at)
	if err != nil {
		return key, err
	}
	if !ok {
		c = known{from: at, to: at, step: time.Hour}
	}
	c.dept, c.key = dept, key
	if at.Before(c.from) {
		c.from = at
	}
	if at.After(c.to) || !ok {
		c.to = at
		for c.step *= 2; c.step > time.Second; c.step /= 2 {
			if _, err := verify(at.Add(c.step)); err == nil {
				c.to = at.Add(c.step)
				break
			}
		}
	}
	k.known[fingerprint] = c
	return key, nil
}

// keyAt is verifier.key for many leaves at once.
func (w *walk) keyAt(dept exchange.Dept, fingerprint string, at time.Time) (gm.PublicKey, error) {
	return w.keys.find(dept, fingerprint, at, func(at time.Time) (gm.PublicKey, error) { return w.key(dept, fingerprint, at) })
}

// readFacts proves the facts in front of the range, each by its path.
func (w *walk) readFacts() error {
	file, there := w.parts[fileRangeFacts]
	if !there {
		return nil
	}
	w.used[fileRangeFacts] = true
	next := uint64(0)
	err := w.eachFact(file, func(_ int64, p factPart) error {
		if p.Index < next || p.Index >= w.First {
			return fail(ReasonRange, fileRangeFacts, "leaf %d is out of order, or does not precede the range", p.Index)
		}
		next = p.Index + 1
		return nil
	})
	if err != nil {
		return err
	}
	type placed struct {
		factPart
		at int64
	}
	type proven struct {
		shelved
		err error
	}
	var some []placed
	size := 0
	take := func() error {
		for _, f := range inParallel(some, func(p placed) (f proven) {
			f.shelved, f.err = w.checkFact(p.factPart, p.at)
			return f
		}) {
			if f.err != nil {
				return f.err
			}
			if w.cache != nil {
				w.cache.add(f.shelved)
			}
		}
		clear(some) // or the last few would hold on to their bytes
		some, size = some[:0], 0
		return nil
	}
	err = w.eachFact(file, func(at int64, p factPart) error {
		some = append(some, placed{p, at})
		if size += p.size(); size < walkBytes {
			return nil
		}
		return take()
	})
	if err != nil {
		return err
	}
	return take()
}

// eachFact reads the facts in front of a range, and says where each begins.
func (w *walk) eachFact(file *io.SectionReader, do func(at int64, p factPart) error) error {
	in := newPartsIn(io.NewSectionReader(file, 0, file.Size()))
	for {
		var p factPart
		at := in.at
		switch err := in.next(&p); {
		case err == io.EOF:
			return nil
		case err != nil:
			return fail(ReasonRange, fileRangeFacts, "%w", err)
		}
		if err := do(at, p); err != nil {
			return err
		}
	}
}

// checkFact proves one fact in front of the range.
func (w *walk) checkFact(p factPart, at int64) (s shelved, err error) {
	name := fmt.Sprintf("%s, leaf %d", fileRangeFacts, p.Index)
	leaf, entry, err := ledger.DecodeLeaf(p.Leaf)
	if err != nil {
		return s, fail(ReasonLeaf, name, "%w", err)
	}
	if entry.Fact == nil || leaf.Result != ledger.Committed {
		return s, fail(ReasonRange, name, "the entry is not a committed state change")
	}
	for _, e := range w.engines {
		if err := merkle.VerifyInclusion(e, merkle.LeafHash(e, p.Leaf), p.Index, w.head.Size, p.Path, w.head.Root); err != nil {
			return s, fail(ReasonInclusion, name, "%w", err)
		}
	}
	f, err := w.openFrame(name, p.Frame)
	if err != nil {
		return s, err
	}
	if err := f.holds(leaf, entry, w.keyAt); err != nil {
		return s, err
	}
	return shelve(p.Index, entry.Fact, merkle.LeafHash(w.engines[0], p.Leaf), at), nil
}
