package verify

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
)

// rangeOf is what an honest exporter gives of a range.
func (w *world) rangeOf(t testing.TB, r Range, bodies map[uint64][]byte) RangeSelection {
	t.Helper()
	edge, err := w.tree.Edge(r.First)
	if err != nil {
		t.Fatal(err)
	}
	path, err := w.tree.Consistency(r.Next, w.tree.Size())
	if err != nil {
		t.Fatal(err)
	}
	s := RangeSelection{Range: r, Exporter: "minzheng", Created: w.after(time.Hour), Note: w.note(t, "minzheng", "zhujian", "gongan"), Edge: edge, Path: path,
		Parts: func(put func(Part) error) error {
			for i, p := range w.parts(r, bodies) {
				if err := put(p); err != nil {
					return fmt.Errorf("leaf %d: %w", i, err)
				}
			}
			return nil
		}}
	for _, d := range w.depts {
		s.Certificates = append(s.Certificates, d.Certificate)
	}
	return s
}

func (w *world) parts(r Range, bodies map[uint64][]byte) (list []Part) {
	for i := r.First; i < r.Next; i++ {
		p := Part{Leaf: w.leaf[i], Body: bodies[i]}
		if i == r.First || !bytes.Equal(w.frame[i], w.frame[i-1]) {
			p.Frame = w.frame[i]
		}
		list = append(list, p)
	}
	return list
}

func exported(t testing.TB, w *world, s RangeSelection) []byte {
	t.Helper()
	var b bytes.Buffer
	if _, err := ExportRange(&b, engine, w.depts[s.Exporter], s); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// Every stretch of a ledger can be proven by itself, and says what is in it.
func TestARangeIsProven(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.story(t)
	size := w.tree.Size()
	for _, r := range []Range{{0, size}, {0, 1}, {3, 6}, {5, size}, {size - 1, size}, {2, size - 3}} {
		report, err := Run(exported(t, w, w.rangeOf(t, r, w.body)), w.trust(), nil)
		if err != nil {
			t.Fatalf("%v: %v", r, err)
		}
		if report.Range.Range != r || report.Range.Results["committed"] != r.Entries() || len(report.Entries) != 0 {
			t.Errorf("%v: %+v", r, report.Range)
		}
	}
	report, err := Run(exported(t, w, w.rangeOf(t, Range{3, 8}, w.body)), w.trust(), nil)
	if err != nil {
		t.Fatal(err)
	}
	want := &Stretch{Range: Range{3, 8}, From: ledgerTime.Add(3 * time.Second), To: ledgerTime.Add(7 * time.Second),
		Kinds: map[string]uint64{"access": 2, "ack": 1, "view": 2}, Authors: map[exchange.Dept]uint64{"minzheng": 2, "zhujian": 1, "gongan": 2},
		Outcomes: map[string]uint64{"allowed": 1, "denied": 1}, Results: map[string]uint64{"committed": 5}, Details: 1}
	if diff := cmp.Diff(want, report.Range); diff != "" {
		t.Error(diff)
	}
	if text := report.Text("en"); !strings.Contains(text, "\nEntries 3 – 7\n") || !strings.Contains(text,
		"2 access, 1 acknowledgement, 2 audited read") {
		t.Errorf("the report says\n%s", text)
	}
}

// rangeLies are what an exporter may do to the parts of a range.
var rangeLies = map[string]struct {
	do   func(p []Part) []Part
	want Reason
}{
	"nothing": {func(p []Part) []Part { return p }, ""},
	"an entry twice": {func(p []Part) []Part {
		return append(slices.Insert(p, 5, Part{Leaf: p[4].Leaf})[:5:5], p[4:len(p)-1]...)
	}, ReasonRange},
	"a frame twice":          {func(p []Part) []Part { return append(slices.Clone(p[:len(p)-2]), p[len(p)-4:len(p)-2]...) }, ReasonRange},
	"a frame left out":       {func(p []Part) []Part { return append(slices.Clone(p[:9]), append(p[11:], p[9:11]...)...) }, ReasonRange},
	"entries exchanged":      {func(p []Part) []Part { p[1].Leaf, p[2].Leaf = p[2].Leaf, p[1].Leaf; return p }, ReasonRange},
	"no frame":               {func(p []Part) []Part { p[4].Frame = nil; return p }, ReasonFrame},
	"another's frame":        {func(p []Part) []Part { p[4].Frame = p[0].Frame; return p }, ReasonFrame},
	"a frame in each part":   {func(p []Part) []Part { p[2].Frame = p[1].Frame; return p }, ReasonRange},
	"a leaf that is none":    {func(p []Part) []Part { p[4].Leaf = []byte{1}; return p }, ReasonLeaf},
	"another's detail":       {func(p []Part) []Part { p[5].Body = p[4].Body; return p }, ReasonBody},
	"a detail of a fact":     {func(p []Part) []Part { p[0].Body = p[4].Body; return p }, ReasonBody},
	"a detail that is none":  {func(p []Part) []Part { p[4].Body = []byte{0xa0, 0}; return p }, ReasonBody},
	"a detail held back":     {func(p []Part) []Part { p[4].Body = nil; return p }, ""},
	"a result that is false": {relabelled(func(l *ledger.Leaf) { l.Result, l.Slot = ledger.Stale, ledger.SlotGrant }), ReasonInclusion},
	"a later time":           {relabelled(func(l *ledger.Leaf) { l.Time += 500 }), ReasonInclusion},
	"a time long ago":        {relabelled(func(l *ledger.Leaf) { l.Time -= 5000 }), ReasonRange},
	"another place":          {relabelled(func(l *ledger.Leaf) { l.Pos = 1 }), ReasonFrameRoot},
}

func relabelled(change func(*ledger.Leaf)) func([]Part) []Part {
	return func(p []Part) []Part {
		var l ledger.Leaf
		if err := canon.Unmarshal(p[4].Leaf, &l); err != nil {
			panic(err) // of the test's own making
		}
		change(&l)
		p[4].Leaf = canon.MustMarshal(l)
		return p
	}
}

// lyingRange has the exporter sign what it has made of the parts, whatever that is.
func (w *world) lyingRange(t *testing.T, parts []Part, change func(*attack)) []byte {
	t.Helper()
	r := Range{0, w.tree.Size()}
	files, err := readZip(exported(t, w, w.rangeOf(t, r, w.body)))
	if err != nil {
		t.Fatal(err)
	}
	a := &attack{world: w, files: files, signs: w.depts["minzheng"]}
	if err := strictJSON(files[fileManifest], &a.m); err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	for _, p := range parts {
		if err := writePart(&b, p); err != nil {
			t.Fatal(err)
		}
	}
	a.files[fileRange] = b.Bytes()
	if change != nil {
		change(a)
	}
	return a.archive(t)
}

// An exporter signs what it likes. Whatever it does to a range is found.
func TestALyingExporterOfARangeIsFound(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.story(t)
	all := Range{0, w.tree.Size()}
	for name, lie := range rangeLies {
		file := w.lyingRange(t, lie.do(w.parts(all, w.body)), func(a *attack) { w.retold(t, a) })
		if _, err := rerun(file, w.trust(), nil); reason(err) != lie.want {
			t.Errorf("%s: %v, want %q", name, err, lie.want)
		}
	}
	proof := func(change func(*rangeProof)) func(*attack) {
		return func(a *attack) {
			var p rangeProof
			if err := strictJSON(a.files[fileRangeProof], &p); err != nil {
				t.Fatal(err)
			}
			change(&p)
			a.files[fileRangeProof], _ = indentJSON(p)
		}
	}
	for name, c := range map[string]struct {
		change func(*attack)
		want   Reason
	}{
		"fewer than there are":   {func(a *attack) { a.m.Range.Next--; proof(func(p *rangeProof) { p.Next-- })(a) }, ReasonRange},
		"more than the ledger":   {func(a *attack) { a.m.Range.Next++; proof(func(p *rangeProof) { p.Next++ })(a) }, ReasonInclusion},
		"another beginning":      {func(a *attack) { a.m.Range.First++; proof(func(p *rangeProof) { p.First++ })(a) }, ReasonInclusion},
		"proof of another range": {proof(func(p *rangeProof) { p.Next-- }), ReasonInclusion},
		"no path":                {proof(func(p *rangeProof) { p.Path = nil }), ReasonInclusion},
		"a path that is none":    {proof(func(p *rangeProof) { p.Path = []string{"00"} }), ReasonInclusion},
		"a path too long":        {proof(func(p *rangeProof) { p.Path = []string{strings.Repeat("00", 32)} }), ReasonInclusion},
		"an empty range":         {func(a *attack) { a.m.Range.Next = a.m.Range.First }, ReasonManifest},
		"entries beside it":      {func(a *attack) { a.m.Entries = []uint64{1} }, ReasonManifest},
		"neither":                {func(a *attack) { a.m.Range = nil }, ReasonManifest},
		"no leaves":              {func(a *attack) { delete(a.files, fileRange) }, ReasonMissingFile},
		"no proof":               {func(a *attack) { delete(a.files, fileRangeProof) }, ReasonMissingFile},
		"cut short":              {func(a *attack) { a.files[fileRange] = a.files[fileRange][:len(a.files[fileRange])-1] }, ReasonRange},
		"something behind":       {func(a *attack) { a.files[fileRange] = append(a.files[fileRange], 0) }, ReasonRange},
		"a length without end":   {func(a *attack) { a.files[fileRange][0] = 0xff }, ReasonRange},
		"other parts":            {func(a *attack) { a.files["range/more.parts"] = []byte{1} }, ReasonUnknownFile},
		"a report that lies": {func(a *attack) {
			a.files[fileReportText] = bytes.Replace(a.files[fileReportText], []byte("1 denied"), []byte("2 denied"), 1)
		}, ReasonReport},
	} {
		if _, err := rerun(w.lyingRange(t, w.parts(all, w.body), c.change), w.trust(), nil); reason(err) != c.want {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}

// retold writes the report anew, if what the file has can be read.
func (w *world) retold(t testing.TB, a *attack) {
	t.Helper()
	var counts tally
	authors := map[exchange.Dept]uint64{}
	in, at := newPartsIn(bytes.NewReader(a.files[fileRange])), a.m.Range.First
	for ; ; at++ {
		p, err := in.leaf()
		if err != nil {
			break
		}
		leaf, entry, err := ledger.DecodeLeaf(p.Leaf)
		if err != nil {
			return
		}
		counts.add(at, leaf, entry, len(p.Body) > 0)
		authors[entry.Author]++
	}
	head, err := checkpoint.Parse(a.files[fileCheckpoint])
	if err != nil {
		t.Fatal(err)
	}
	if d, err := describe(a.files, a.m, head, counts.stretch(*a.m.Range, authors)); err == nil {
		a.files[fileReportText], a.files[fileReportHTML] = d.text(), d.html()
	}
}

// ranges are files of ranges for both verifiers: good ones, and those that their exporter, or
// with it a quorum, has changed.
func (m *maker) ranges(t *testing.T, good, mutated int) (list []vector) {
	t.Helper()
	var w *world
	var trust []byte
	var facts []vector
	defer func() { list = append(list, facts...) }()
	for i := range good {
		if i%filesOfOneWorld == 0 {
			w = m.world(t)
			trust = encodedTrust(t, w.trust())
		}
		r := Range{First: m.rand.Uint64N(w.tree.Size())}
		r.Next = r.First + 1 + m.rand.Uint64N(w.tree.Size()-r.First)
		s := w.rangeOf(t, r, w.body)
		s.Rests, s.Fact = w.resting(t)
		file := exported(t, w, s)
		list = append(list, vector{fmt.Sprintf("good range %v", r), file, trust})
		facts = append(facts, m.misfacted(t, w, file, trust)...)
	}
	for range mutated {
		if m.rand.IntN(4) == 0 {
			list = append(list, vector{"bytes of a range's archive", m.damaged(pick(m, list[:good]...).file), trust})
			continue
		}
		parts := w.parts(Range{0, w.tree.Size()}, w.body)
		what := m.misparted(&parts)
		list = append(list, vector{what, w.lyingRange(t, parts, func(a *attack) {
			if m.rand.IntN(2) == 0 {
				what += ", cosigned"
				a.cosignParts(t, parts)
			}
			if m.rand.IntN(6) == 0 {
				a.files[fileRange] = m.damaged(a.files[fileRange])
			}
			if m.rand.IntN(6) == 0 {
				a.files[fileRangeProof] = m.reworded(a.files[fileRangeProof])
			}
			w.retold(t, a)
		}), trust})
	}
	return list
}

// misfacted changes the facts in front of a range, if it has any.
func (m *maker) misfacted(t *testing.T, w *world, file, trust []byte) (list []vector) {
	t.Helper()
	var good []factPart
	change := func(what string, content []byte) {
		files, err := readZip(file)
		if err != nil {
			t.Fatal(err)
		}
		a := &attack{world: w, files: files, signs: w.depts["minzheng"]}
		if err := strictJSON(files[fileManifest], &a.m); err != nil {
			t.Fatal(err)
		}
		a.files[fileRangeFacts] = content
		list = append(list, vector{what + " in front of a range", a.archive(t), trust})
	}
	files, err := readZip(file)
	if err != nil {
		t.Fatal(err)
	}
	raw, there := files[fileRangeFacts]
	if !there {
		return nil
	}
	for in := newPartsIn(bytes.NewReader(raw)); ; {
		var p factPart
		if in.next(&p) != nil {
			break
		}
		good = append(good, p)
	}
	change("damaged facts", m.damaged(raw))
	lies := map[string]func(p *factPart){
		"another leaf":  func(p *factPart) { p.Leaf = w.leaf[m.rand.Uint64N(w.tree.Size())] },
		"a lying leaf":  func(p *factPart) { p.Leaf = m.nudged(p.Leaf) },
		"another index": func(p *factPart) { p.Index++ },
		"another frame": func(p *factPart) { p.Frame = w.frame[m.rand.Uint64N(w.tree.Size())] },
		"another path":  func(p *factPart) { p.Path = p.Path[min(1, len(p.Path)):] },
	}
	for _, what := range slices.Sorted(maps.Keys(lies)) {
		changed := slices.Clone(good)
		lies[what](&changed[m.rand.IntN(len(changed))])
		var b bytes.Buffer
		for _, p := range changed {
			if err := writePart(&b, p); err != nil {
				t.Fatal(err)
			}
		}
		change(what, b.Bytes())
	}
	return list
}

// misparted changes one part, or its place.
func (m *maker) misparted(parts *[]Part) string {
	p := *parts
	i, j := m.rand.IntN(len(p)), m.rand.IntN(len(p))
	change := pick(m, m.damaged, m.nudged)
	switch m.rand.IntN(8) {
	case 0:
		p[i], p[j] = p[j], p[i]
		return "parts exchanged"
	case 1:
		*parts = slices.Delete(p, i, i+1)
		return "a part left out"
	case 2:
		*parts = slices.Insert(p, i, p[j])
		return "a part twice"
	case 3:
		p[i] = p[j]
		return "a part in another's place"
	case 4:
		p[i].Frame = p[j].Frame
		return "another frame"
	case 5:
		p[i].Body = pick(m, p[j].Body, nil, []byte{0xa0})
		return "another detail"
	case 6:
		if len(p[i].Frame) > 0 {
			p[i].Frame = change(p[i].Frame)
		}
		return "a damaged frame"
	}
	p[i].Leaf = change(p[i].Leaf)
	return "a damaged leaf"
}

// cosignParts has a quorum sign the tree of these leaves.
func (a *attack) cosignParts(t *testing.T, parts []Part) {
	t.Helper()
	tree := merkle.New(engine)
	for _, p := range parts {
		tree.Append(merkle.LeafHash(engine, p.Leaf))
	}
	if tree.Size() != a.m.Range.Next { // then it takes the range along, or not
		return
	}
	a.cosign(t, checkpoint.Checkpoint{Origin: origin, Size: tree.Size(), Root: rootOf(t, tree)}, a.world.depts["gongan"], a.world.depts["minzheng"], a.world.depts["zhujian"])
}

// Nobody learns from an error that a file is larger than memory, and nobody has to.
func TestABombIsRefused(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.story(t)
	file := exported(t, w, w.rangeOf(t, Range{0, w.tree.Size()}, nil))
	at := bytes.Index(file, []byte(fileRange)) + len(fileRange)
	copy(file[at:], []byte{0xff, 0xff, 0xff, 0xff}) // a part of 4 GiB
	if _, err := Run(file, w.trust(), nil); reason(err) != ReasonContainer {
		t.Errorf("%v", err)
	}
	if _, err := newPartsIn(io.MultiReader(bytes.NewReader([]byte{0xff, 0, 0, 0}), neverEnding{})).leaf(); err == nil || err == io.EOF {
		t.Errorf("a part of 4 GiB: %v", err)
	}
}

type neverEnding struct{}

func (neverEnding) Read(b []byte) (int, error) { return len(b), nil }

// pastly is what a judge was told of a decision.
type pastly struct {
	Facts           []uint64
	Overlooked      bool
	Struck, Urgents []uint64
}

// judgeInto notes what it is asked.
func judgeInto(mu *sync.Mutex, seen map[ledger.ID]pastly) Evaluator {
	return func(p Past) (Gap, error) {
		var s pastly
		for _, f := range p.Facts {
			s.Facts = append(s.Facts, f.Index)
		}
		for _, r := range p.Before {
			if p.Entry.Access.Outcome == exchange.Refused && p.Entry.Access.Overlooks(p.Body, r) {
				s.Overlooked = true
			}
			if p.Entry.Access.Struck(r) {
				s.Struck = append(s.Struck, r.Index)
			}
			if p.Entry.Access.Urgent(r) {
				s.Urgents = append(s.Urgents, r.Index)
			}
		}
		mu.Lock()
		defer mu.Unlock()
		seen[p.Entry.ID] = s
		return "", nil
	}
}

// A judge is told the same of a decision in a range as of one in a file of chosen entries.
func TestARangeIsJudgedLikeItsEntries(t *testing.T) {
	t.Parallel()
	m := &maker{rand: rand.New(rand.NewPCG(7, 0))}
	judged, inFront := 0, 0
	for range 12 {
		w := m.world(t)
		var about []uint64
		for i := range w.tree.Size() {
			about = append(about, i)
		}
		var mu sync.Mutex
		one, whole := map[ledger.ID]pastly{}, map[ledger.ID]pastly{}
		file, err := Export(engine, w.depts["minzheng"], w.selection(t, about))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := rerun(file, w.trust(), judgeInto(&mu, one)); err != nil {
			t.Fatal(err)
		}
		r, err := rerun(exported(t, w, w.rangeOf(t, Range{0, w.tree.Size()}, w.body)), w.trust(), judgeInto(&mu, whole))
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(one, whole); diff != "" {
			t.Errorf("the judge is told otherwise: %s", diff)
		}
		if d := r.Range.Decisions; d != nil && d.Judged != uint64(len(whole)) {
			t.Errorf("%+v of %d decisions", d, len(whole))
		}
		judged += len(whole)
		first := w.tree.Size() / 2
		s := w.rangeOf(t, Range{first, w.tree.Size()}, w.body)
		s.Rests, s.Fact = w.resting(t)
		later := map[ledger.ID]pastly{}
		if _, err := rerun(exported(t, w, s), w.trust(), judgeInto(&mu, later)); err != nil {
			t.Fatal(err)
		}
		for i := first; i < w.tree.Size(); i++ {
			_, e, err := ledger.DecodeLeaf(w.leaf[i])
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(whole[e.ID].Facts, later[e.ID].Facts); diff != "" {
				t.Errorf("with facts in front of the range: %s", diff)
			}
			if f := later[e.ID].Facts; len(f) > 0 && f[0] < first {
				inFront++
			}
		}
	}
	if judged < 10 || inFront < 3 {
		t.Errorf("%d decisions and %d on facts in front of a range show little", judged, inFront)
	}
}

// resting is what a node knows of the facts on which decisions rested.
func (w *world) resting(t testing.TB) (func(*ledger.Access, ledger.Body) ([]uint64, error), func(uint64) (exchange.LedgerProof, error)) {
	t.Helper()
	var all []ledger.Recorded
	for i := range w.tree.Size() {
		leaf, entry, err := ledger.DecodeLeaf(w.leaf[i])
		if err != nil {
			t.Fatal(err)
		}
		if entry.Fact != nil {
			all = append(all, ledger.Recorded{Index: i, Leaf: leaf, Entry: entry})
		}
	}
	rests := func(a *ledger.Access, b ledger.Body) ([]uint64, error) {
		list, err := dependencies(a, b, w.tree.Size(), all)
		if errors.Is(err, errMissing) {
			err = nil
		}
		return list, err
	}
	return rests, func(i uint64) (exchange.LedgerProof, error) { return w.proof(t, i, ""), nil }
}

// All decisions that are not right are found, and named up to a bound.
func TestWrongDecisionsOfARange(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	member := w.add(t, ledger.Entry{Kind: ledger.KindFact, Author: exchange.Authority, Fact: &ledger.FactChange{Type: ledger.FactMember, Key: "minzheng", Action: ledger.Set, Content: []byte("…")}})
	for w.tree.Size() < 2*maxWrong {
		e, _ := access(t, exchange.Allowed, "11010119900307000X")
		*e.Access.Basis.At(ledger.SlotHolderMember) = ledger.Ref{Key: "minzheng", Version: member + 1}
		b := ledger.Body{Request: []byte{1}}
		raw, commitment, err := b.Encode(engine)
		if err != nil {
			t.Fatal(err)
		}
		e.Access.Request, e.Access.Body = gm.Commit(engine, ledger.DomainRequest, nil, b.Request), commitment
		w.body[w.add(t, e)] = raw
	}
	file := exported(t, w, w.rangeOf(t, Range{0, w.tree.Size()}, w.body))
	r, err := Run(file, w.trust(), func(p Past) (Gap, error) {
		if p.Leaf.At().Second()%2 == 0 {
			return GapUnread, nil
		}
		return "", &Failure{Reason: ReasonDecision, Err: errors.New("denied")}
	})
	if reason(err) != ReasonDecision || r.Proven || len(r.Wrong) != maxWrong || r.Wrong[0].Entry != 1 || r.Wrong[1].Entry != 3 {
		t.Errorf("%v: %+v", err, r)
	}
	r, err = Run(file, w.trust(), func(p Past) (Gap, error) { return GapWithheld, nil })
	if err != nil || r.Range.Decisions.Gaps[GapWithheld] != w.tree.Size()-1 || r.Range.Decisions.Judged != 0 {
		t.Errorf("%v: %+v", err, r.Range)
	}
}

// A range that was once made verifies with every later version. exchange/internal/broker's tests made it.
func TestOldRangeStillVerifies(t *testing.T) {
	t.Parallel()
	file, trustFile := filepath.Join("testdata", "range.zip"), filepath.Join("testdata", "range-trust.json")
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(trustFile)
	if err != nil {
		t.Fatal(err)
	}
	trust, err := ParseTrust(text)
	if err != nil {
		t.Fatal(err)
	}
	if r, err := Run(b, trust, nil); err != nil || r.Range.Details == 0 || r.Range.First == 0 {
		t.Fatalf("%+v, %v", r.Range, err)
	}
}

// rejectsOne is an engine that rejects one valid signature.
type rejectsOne struct {
	gm.Engine
	sig gm.Signature
}

func (r rejectsOne) Verify(k gm.PublicKey, m []byte, s gm.Signature) bool {
	return s != r.sig && r.Engine.Verify(k, m, s)
}

// Unlike a node, the verifier does not let a department's later frame stand for an earlier one.
func TestSplitVerdictOnAnEarlierFrame(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.story(t)
	earlier, _, err := ledger.DecodeFrameRecord(w.frame[3]) // gongan's next frame begins at leaf 7
	if err != nil {
		t.Fatal(err)
	}
	for r, want := range map[Range]Reason{{3, 8}: ReasonSplit, {4, 8}: ""} {
		file := exported(t, w, w.rangeOf(t, r, w.body))
		if _, err := run(gm.Emmansun(), rejectsOne{gm.Tjfoc(), earlier.Sig}, file, w.trust(), nil); reason(err) != want {
			t.Errorf("%v: %v, want %q", r, err, want)
		}
	}
}
