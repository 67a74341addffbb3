package verify

import (
	"cmp"
	"encoding/hex"
	"errors"
	"io"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/merkle"
	"xinqiao/ledger/parts"
)

// fileRangeFacts has the facts in front of a range.
const fileRangeFacts = "range/facts.parts"

// A factCache finds the facts on which decisions of a range rest. It keeps where they are in the
// file, some hundred bytes for each, and what they say only of those that were needed last.
type factCache struct {
	*verifier
	first        uint64                  // of the range: facts in front are in a file of their own
	list         []shelved               // in order
	named        map[factName][]int      // the versions of a fact, in order
	urgent       map[exchange.Dept][]int // emergencies and their reviews, by who acted on them
	signers      keys
	reevaluation Reevaluation

	mu     sync.Mutex // protects what follows
	near   map[uint64]ledger.Recorded
	length int // of it, in bytes
}

func newFactCache(v *verifier, first uint64) *factCache {
	return &factCache{verifier: v, first: first, named: map[factName][]int{}, urgent: map[exchange.Dept][]int{}, signers: keys{known: map[string]known{}},
		reevaluation: Reevaluation{Gaps: map[Gap]uint64{}}, near: map[uint64]ledger.Recorded{}}
}

type factName struct {
	typ ledger.FactType
	key string
}

// shelved is a committed fact change and where it is.
type shelved struct {
	index   uint64
	name    factName
	grantee exchange.Dept // of an emergency or a review
	strike  bool
	hash    gm.Digest // of the leaf: whoever keeps the file could change it meanwhile
	at      int64
}

func shelve(index uint64, c *ledger.FactChange, hash gm.Digest, at int64) shelved {
	s := shelved{index: index, name: factName{c.Type, c.Key}, strike: c.Action == ledger.Strike, hash: hash, at: at}
	if c.Type == ledger.FactEmergency || c.Type == ledger.FactReview {
		s.grantee = c.Grantee
	}
	return s
}

func (s *factCache) add(facts ...shelved) {
	for _, f := range facts {
		s.named[f.name] = append(s.named[f.name], len(s.list))
		if f.grantee != "" {
			s.urgent[f.grantee] = append(s.urgent[f.grantee], len(s.list))
		}
		s.list = append(s.list, f)
	}
}

// nearBytes bounds what a shelf keeps of what facts say.
const nearBytes = 16 << 20

// read returns a fact.
func (s *factCache) read(i int) (r ledger.Recorded, err error) {
	f := s.list[i]
	s.mu.Lock()
	r, known := s.near[f.index]
	s.mu.Unlock()
	if known {
		return r, nil
	}
	name, leaf := fileRange, []byte(nil)
	if f.index < s.first {
		name = fileRangeFacts
		var p factPart
		err = s.partAt(name, f.at, &p)
		leaf = p.Leaf
	} else {
		var p Part
		err = s.partAt(name, f.at, &p)
		leaf = p.Leaf
	}
	if err == nil && merkle.LeafHash(s.engines[0], leaf) != f.hash {
		err = errors.New("the file was changed while it was read")
	}
	if err != nil {
		return r, fail(ReasonContainer, name, "%w", err)
	}
	r.Index = f.index
	if r.Leaf, r.Entry, err = ledger.DecodeLeaf(leaf); err != nil {
		return r, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.length += len(leaf); s.length > nearBytes {
		clear(s.near)
		s.length = len(leaf)
	}
	s.near[f.index] = r
	return r, nil
}

func (s *factCache) partAt(name string, at int64, v any) error {
	file := s.parts[name]
	return newPartsIn(io.NewSectionReader(file, at, file.Size()-at)).next(v)
}

// within returns those of the facts that are neither in front of one place nor behind another.
func (s *factCache) within(list []int, from, to uint64) []int {
	place := func(index uint64) int {
		i, _ := slices.BinarySearchFunc(list, index, func(i int, index uint64) int { return cmp.Compare(s.list[i].index, index) })
		return i
	}
	return list[place(from):max(place(from), place(to))]
}

// version returns the fact that made a version, or one that is no version of it.
func (s *factCache) version(n ledger.Named) []int {
	return s.within(s.named[factName{n.Type, n.Key}], max(n.Version, 1)-1, n.Version)
}

// part is Past.Parts.
func (s *factCache) part(digest gm.Digest) (parts.Part, error) {
	places := s.named[factName{ledger.FactPart, ledger.PartKey(digest)}]
	if len(places) == 0 {
		return parts.Part{}, parts.ErrMissing
	}
	r, err := s.read(places[0])
	if err != nil {
		return parts.Part{}, err
	}
	return parts.Decode(r.Entry.Fact.Content)
}

// dependencies returns what a decision may have rested on.
func (s *factCache) dependencies(d decided, body ledger.Body) (list []ledger.Recorded, err error) {
	named, err := d.entry.Access.Dependencies(body)
	if err != nil {
		return nil, err
	}
	taken := map[int]bool{}
	take := func(places []int) (last ledger.Recorded, fresh bool, err error) {
		for _, i := range places {
			if last, err = s.read(i); err != nil {
				return last, false, err
			}
			if fresh = !taken[i]; fresh {
				taken[i], list = true, append(list, last)
			}
		}
		return last, fresh, nil
	}
	for _, n := range named {
		fact, fresh, err := take(s.version(n))
		if err != nil {
			return nil, err
		}
		if fact.Final() { // it was set once or, if it was narrowed, several times
			if _, _, err := take(s.within(s.named[factName{n.Type, n.Key}], 0, fact.Index)); err != nil {
				return nil, err
			}
		}
		// What is taken already has led back through all strikes before it.
		for from, struck := fact.Struck(); fresh && struck && from.Version <= fact.Index; from, struck = fact.Struck() {
			if fact, fresh, err = take(s.version(from)); err != nil {
				return nil, err
			}
		}
	}
	_, _, err = take(s.within(s.urgent[d.entry.Access.Requester], 0, min(d.index, body.Emergencies.Newest)))
	return list, err
}

// beside returns what a decision may have overlooked: the first newer version of each fact, and
// what lasts for ever.
func (s *factCache) beside(d decided, body ledger.Body) (list []ledger.Recorded, err error) {
	a := d.entry.Access
	places := slices.Clone(s.within(s.urgent[a.Requester], 0, d.index))
	for _, i := range s.within(s.named[factName{ledger.FactRoster, string(a.Requester)}], 0, d.index) {
		if s.list[i].strike {
			places = append(places, i)
		}
	}
	if a.Outcome == exchange.Refused {
		for _, n := range a.Watched(body) {
			newer := s.within(s.named[factName{n.Type, n.Key}], n.Version, d.index)
			places = append(places, newer[:min(1, len(newer))]...)
		}
	}
	slices.Sort(places)
	for _, i := range slices.Compact(places) {
		r, err := s.read(i)
		if err != nil {
			return nil, err
		}
		list = append(list, r)
	}
	return list, nil
}

// decided is an access of a range with its detail.
type decided struct {
	index uint64
	leaf  ledger.Leaf
	entry ledger.Entry
	body  []byte
}

// verdict is what became of making a decision again.
type verdict struct {
	gap Gap
	err error
}

// reevaluate makes a decision again, if the file has what it rested on.
func (s *factCache) reevaluate(d decided) (v verdict) {
	name := rangeLeaf(d.index)
	p, err := s.pastOf(name, d.leaf, d.entry, d.body)
	if err != nil {
		return verdict{err: err}
	}
	p.Signed = s.signedBy
	p.Parts = s.part
	leaves, err := s.dependencies(d, p.Body)
	if errors.Is(err, ledger.ErrFormat) {
		return verdict{gap: GapFacts}
	}
	if err != nil {
		return verdict{err: err}
	}
	needed, err := dependencies(d.entry.Access, p.Body, d.index, leaves)
	if err != nil {
		return verdict{gap: GapFacts}
	}
	for _, r := range leaves {
		if i, is := slices.BinarySearch(needed, r.Index); is {
			needed = slices.Delete(needed, i, i+1) // each once
			p.Facts = append(p.Facts, r)
		}
	}
	slices.SortFunc(p.Facts, func(a, b ledger.Recorded) int { return cmp.Compare(a.Index, b.Index) })
	if p.Before, err = s.beside(d, p.Body); err != nil {
		return verdict{err: err}
	}
	v.gap, v.err = s.Evaluator(p)
	return v
}

// signedBy is Past.Signed, and remembers certificates.
func (s *factCache) signedBy(dept exchange.Dept, der []byte, at time.Time, domain string, body []byte, sig gm.Signature) error {
	print, err := s.sum(der)
	if err != nil {
		return err
	}
	key, err := s.signers.find(dept, hex.EncodeToString(print[:]), at, func(at time.Time) (gm.PublicKey, error) {
		return s.identified("", dept, hex.EncodeToString(print[:]), der, at)
	})
	if err != nil {
		return err
	}
	return s.signed(ReasonRequest, "", key, domain, body, sig)
}

// maxWrong is how many decisions are named that are not right.
const maxWrong = 100

// Reevaluation is what became of making the decisions of a range again.
type Reevaluation struct {
	Judged uint64         `json:"judged"`         // the rules of then give the recorded outcome and reasons
	Gaps   map[Gap]uint64 `json:"gaps,omitempty"` // why others were not judged
	Wrong  uint64         `json:"-"`
	First  []Wrong        `json:"-"` // of those
}

// Wrong is a decision that is not what the rules and facts of then give.
type Wrong struct {
	Entry  uint64 `json:"entry"`
	Reason Reason `json:"reason"`
	Detail string `json:"detail,omitempty"`
}

// note keeps a verdict.
func (s *factCache) note(index uint64, v verdict) {
	switch {
	case v.err == nil && v.gap == "":
		s.reevaluation.Judged++
	case v.err == nil:
		s.reevaluation.Gaps[v.gap]++
	default:
		if s.reevaluation.Wrong++; len(s.reevaluation.First) < maxWrong {
			w := Wrong{Entry: index, Detail: v.err.Error()}
			if why, ok := errors.AsType[*Failure](v.err); ok {
				w.Reason, w.Detail = why.Reason, ""
				if why.Err != nil {
					w.Detail = why.Err.Error()
				}
			}
			s.reevaluation.First = append(s.reevaluation.First, w)
		}
	}
}

// summariseDecisions says what became of the decisions of a range. All that are not right are found
// before the file is refused.
func (v *verifier) summariseDecisions() error {
	r := Reevaluation{Gaps: map[Gap]uint64{}}
	if v.cache != nil {
		r = v.cache.reevaluation
	}
	if first := r.First; len(first) > 0 {
		return fail(first[0].Reason, rangeLeaf(first[0].Entry), "%d of %d decisions failed re-evaluation: %s", r.Wrong,
			r.Wrong+r.Judged, first[0].Detail)
	}
	accesses := uint64(0)
	for _, n := range v.counted.outcomes {
		accesses += n
	}
	if accesses == 0 {
		return nil
	}
	rest := accesses - v.counted.stale - r.Judged
	for _, n := range r.Gaps {
		rest -= n
	}
	for gap, n := range map[Gap]uint64{GapStale: v.counted.stale, GapSealed: rest} {
		if n > 0 {
			r.Gaps[gap] += n
		}
	}
	v.stretch.Decisions = &r
	return nil
}
