package ledger

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/merkle"
)

// State is what the committed entries add up to. It is the same on every node
// because it is a pure function of the batches in their order: it knows no
// clock, no randomness, no signature and no policy. The Ledger that owns it
// guards it.
type State struct {
	engine gm.Engine
	origin string
	time   int64 // of the newest leaf, Unix ms
	// witnessed is the newest time that a quorum or the authority has vouched for,
	// Unix ms; the time of the first leaf before that. See admits.
	witnessed int64
	size      uint64
	facts     factTable // only put adds to them; of the personal ones, those that disk does not have yet
	cache     factCache
	certs     contentCache[Certs]
	prints    *fingerprints
	rooms     rooms
	counters  counters
	grants    heldGrants
	authors   map[exchange.Dept]authorState
	ids       map[authorID]placed // all of them, or those that disk does not have yet
	back      map[tagKey]uint64   // 1 + index of the last access with the tag; as ids
	erased    map[authorID]uint64 // 1 + index of the entry that erased an access's detail; as ids
	disk      recordReader        // where the rest of facts, ids, back and erased is; nil when they are whole
	root      []byte              // the authority's first certificate, from genesis
	broken    error               // disk could not be read while the state was brought forward
	supported []Feature           // by this program; it never changes
	tooOld    error               // names the first enabled feature that is not supported

	earlierStatus map[exchange.Dept]uint64 // see View.EarlierStatusVersion
	newest        map[FactType]uint64      // see View.Newest

	witnessCache atomic.Pointer[[]exchange.Dept] // put clears it; readers fill it while they share Ledger.mu
}

// factTable holds the present version of each fact, by type and key.
type factTable map[FactType]map[string]*Fact

func (t factTable) get(typ FactType, key string) *Fact { return t[typ][key] }

func (t factTable) put(f *Fact) {
	if t[f.Type] == nil {
		t[f.Type] = map[string]*Fact{}
	}
	t[f.Type][f.Key] = f
}

type authorState struct {
	Seq  uint64
	Last gm.Digest
}

type authorID struct {
	author exchange.Dept
	id     ID
}

type placed struct {
	index uint64
	hash  gm.Digest // merkle.LeafHash of the entry
	// requester is who asked in an access, empty for any other entry. It decides who may
	// have the detail erased, on nodes too that do not keep the leaf any more.
	requester exchange.Dept
}

func placedOf(n newLeaf) placed {
	p := placed{index: n.index, hash: n.entryHash}
	if a := n.entry.Access; a != nil {
		p.requester = a.Requester
	}
	return p
}

type tagKey struct {
	holder exchange.Dept
	epoch  string
	tag    Tag
}

func newState(e gm.Engine, origin string, authorityCert []byte) *State {
	return &State{engine: e, origin: origin, root: authorityCert, facts: factTable{}, rooms: rooms{facts: map[room]int{}, written: map[exchange.Dept]int{}, daily: dailyCounts{}},
		authors: map[exchange.Dept]authorState{}, ids: map[authorID]placed{}, back: map[tagKey]uint64{},
		erased: map[authorID]uint64{}, earlierStatus: map[exchange.Dept]uint64{}, prints: &fingerprints{engine: e},
		newest: map[FactType]uint64{}, supported: Features(),
		counters: counters{unflushed: map[string]counterValue{}}, grants: newHeldGrants()}
}

// newLeaf is a leaf that Apply made, with what the ledger needs to go on.
type newLeaf struct {
	index     uint64
	leaf      Leaf
	bytes     []byte
	hash      gm.Digest // merkle.LeafHash of bytes; the ledger sets it
	entry     Entry
	entryHash gm.Digest
	frame     *acceptedFrame // that it begins, or nil
	fact      *Fact          // the version that it made, or nil
	created   bool           // fact had no version before
	struck    []*Fact        // see takeStrikes
	counters  []Record       // that it changed
}

// acceptedFrame is a frame that brought leaves, with the certificate that was
// in force for its author when it came: what the verifier checks it against.
type acceptedFrame struct {
	*parsedFrame
	cert  []byte      // DER of the signing certificate
	clock *clockProof // of a committed clock entry
}

// parseBatch decodes a command of the replicated log. What does not parse must
// halt the node: an honest leader never proposes it, and skipping it could let
// two versions of the program differ.
// What it returns refers to cmd.
// known, which may be nil, gives frames that this node has parsed before.
func parseBatch(e gm.Engine, cmd []byte, known func([]byte) *parsedFrame) (Batch, []*parsedFrame, error) {
	b, ok := usualBatch(cmd)
	if !ok {
		b = Batch{}
		if err := canon.Unmarshal(cmd, &b); err != nil {
			return b, nil, fmt.Errorf("%w: batch: %w", ErrFormat, err)
		}
	}
	if b.Version != 1 {
		return b, nil, fmt.Errorf("%w: batch of version %d", ErrFormat, b.Version)
	}
	frames := make([]*parsedFrame, len(b.Frames))
	for i, raw := range b.Frames {
		if known != nil {
			if frames[i] = known(raw); frames[i] != nil {
				continue
			}
		}
		f, err := parseFrame(e, raw)
		if err != nil {
			return b, nil, err
		}
		frames[i] = f
	}
	return b, frames, nil
}

// apply brings the state forward by one batch. Frames that do not follow their
// author's last one, are by nobody who may write, or come later than anybody has
// witnessed leave no trace: their author learns it from its own replica and sends
// the entries again. late is the number of the last.
func (s *State) apply(b Batch, frames []*parsedFrame) (leaves []newLeaf, late int) {
	for _, f := range frames {
		cert, fresh := s.accepts(f)
		if len(fresh) == 0 {
			continue
		}
		at := max(s.time, b.Time)
		var first Entry
		if fresh[0] == 0 {
			first = f.entries[0]
		}
		if !s.admits(first, at) {
			if !s.renews(f) {
				late++
				continue
			}
			// Expired members cannot witness the time, so their renewals get the last time that was witnessed.
			at = max(s.time, s.witnessed, s.witness(first))
		}
		s.time = at
		from := len(leaves)
		leaves = slices.Grow(leaves, len(fresh))
		links := s.storedBackLinks(f)
		for _, pos := range fresh {
			if _, twice := s.ids[authorID{f.Dept, f.entries[pos].ID}]; !twice {
				leaves = append(leaves, s.place(f, pos, links[pos]))
			}
		}
		s.authors[f.Dept] = authorState{Seq: f.Seq, Last: f.hash}
		leaves[from].frame = &acceptedFrame{parsedFrame: f, cert: cert, clock: s.proofOf(leaves[from])}
	}
	return leaves, late
}

// follows reports whether f continues its author's chain in this ledger under
// the certificate in force, which it returns.
func (s *State) follows(f *parsedFrame) (cert []byte, ok bool) {
	last := s.authors[f.Dept]
	if f.Origin != s.origin || f.Seq != last.Seq+1 || f.Prev != last.Last {
		return nil, false
	}
	cert = s.signCert(f.Dept)
	return cert, cert != nil && s.prints.of(cert) == f.Cert
}

// accepts returns the places of what f carries that is new; none when it does not
// follow.
func (s *State) accepts(f *parsedFrame) (cert []byte, fresh []int) {
	cert, ok := s.follows(f)
	if !ok {
		return nil, nil
	}
	return cert, s.newEntries(f)
}

// signCert returns the signing certificate in force for dept, or nil.
func (s *State) signCert(dept exchange.Dept) []byte {
	fact := s.facts.get(FactCert, string(dept))
	if fact == nil {
		if dept == exchange.Authority {
			return s.root
		}
		return nil
	}
	if !fact.Active {
		return nil
	}
	certs, err := decodeCached(&s.certs, fact, DecodeCerts)
	if err != nil {
		return nil
	}
	return certs.Sign
}

// renewal reports whether c sets certificates that follow old without a break.
func renewal(old *Fact, c *FactChange) bool {
	if c.Type != FactCert || old == nil || !old.Active {
		return false
	}
	before, err := DecodeCerts(old.Content)
	if err != nil {
		return false
	}
	next, err := DecodeCerts(c.Content)
	return err == nil && next.renews(before)
}

func (s *State) place(f *parsedFrame, pos int, storedBack uint64) newLeaf {
	e := f.entries[pos]
	leaf := Leaf{Entry: f.raw[pos], Frame: f.hash, Pos: uint32(pos), Time: s.time}
	leaf.Result, leaf.Slot = s.evaluate(e)
	if a := e.Access; a != nil {
		leaf.Back = max(storedBack, s.back[tagKey{e.Author, a.Epoch, a.HolderTag}])
	}
	n := newLeaf{index: s.size, leaf: leaf, bytes: canon.MustMarshal(leaf), entry: e, entryHash: f.record.Leaves[pos]}
	s.take(&n)
	return n
}

// backOf returns the back-link of an entry that is about to be placed.
func (s *State) backOf(e Entry) uint64 {
	if e.Kind != KindAccess {
		return 0
	}
	last, err := s.last(tagKey{e.Author, e.Access.Epoch, e.Access.HolderTag})
	s.broken = errors.Join(s.broken, err)
	return last
}

// take records a judged leaf: the one way in which state changes, for new
// batches and for what is read back from disk.
func (s *State) take(n *newLeaf) {
	if n.leaf.Pos == 0 {
		s.witnessed = max(s.witnessed, s.witness(n.entry))
	}
	if n.index == 0 {
		s.witnessed = max(s.witnessed, n.leaf.Time)
	}
	s.size = n.index + 1
	s.time = n.leaf.Time
	if a := n.entry.Access; a != nil {
		s.back[tagKey{n.entry.Author, a.Epoch, a.HolderTag}] = s.size
	}
	s.ids[authorID{n.entry.Author, n.entry.ID}] = placedOf(*n)
	if n.leaf.Result != Committed {
		return
	}
	switch n.entry.Kind {
	case KindAccess:
		n.fact = s.countRead(n.entry.Access)
	case KindFact:
		n.fact = s.takeFact(n)
	case KindErase:
		s.erased[n.entry.Erase.of()] = s.size
	}
	if n.fact != nil {
		n.created = s.put(n.fact)
		s.newest[n.fact.Type] = n.fact.Version
		n.counters = s.keepLists(*n)
	}
}

func (s *State) countRead(a *Access) *Fact {
	fact := s.fact(FactAuthority, a.Basis.At(SlotAuthority).Key)
	if fact == nil || a.Outcome == exchange.Refused {
		return nil
	}
	next := *fact
	next.Reads++
	return &next
}

func (s *State) takeFact(n *newLeaf) *Fact {
	c, next := n.entry.Fact, factOf(n.index, n.leaf, n.entry)
	old := s.fact(c.Type, c.Key)
	if c.Action != Set { // it names the fact, or a part of it, alone
		next.withdraws(old)
	} else if renewal(old, c) || c.Continues && old != nil && old.Active || s.keepsActive(c) {
		next.Since = old.Since
	} else if old != nil && c.Type == FactAuthority {
		next.Reads = old.Reads // what was used of the wider one stays used
	}
	if old != nil {
		next.strikes(old, slices.Clip(old.Struck), c) // a View may have old
		if s.strikesOnDisk(c) {
			next.Struck = old.Struck
			s.takeStrikes(n)
		}
		if c.Type.perDay() {
			next.Made = 1 + old.day()
		}
	}
	return next
}

// factOf returns the version of a fact that a committed entry at index has made, by
// that entry alone.
func factOf(index uint64, leaf Leaf, e Entry) *Fact {
	c := e.Fact
	return &Fact{Type: c.Type, Key: c.Key, Version: index + 1, Since: index + 1, Active: c.Action == Set, Provider: c.Provider, Grantee: c.Grantee,
		NotBefore: c.NotBefore, NotAfter: c.NotAfter, MaxReads: c.MaxReads, Content: c.Content, Commitment: c.Commitment, Serial: c.Serial,
		Time: leaf.At(), Entry: e.ID, Author: e.Author}
}

// restore takes a leaf that somebody has stored, with the record of its frame.
// It is not believed: the leaf is judged again, and what comes out otherwise is
// refused.
func (s *State) restore(index uint64, b []byte, r FrameRecord) (newLeaf, error) {
	bad := func(what string) error { return fmt.Errorf("%w: leaf %d: %s", ErrFormat, index, what) }
	leaf, entry, err := DecodeLeaf(b)
	if err != nil {
		return newLeaf{}, fmt.Errorf("leaf %d: %w", index, err)
	}
	switch {
	case index != s.size || s.known(entry.Author, entry.ID):
		return newLeaf{}, bad("it does not continue the leaves before it")
	case int(leaf.Pos) >= len(r.Leaves) || FrameHash(s.engine, r.Body, r.Sig) != leaf.Frame ||
		merkle.LeafHash(s.engine, leaf.Entry) != r.Leaves[leaf.Pos]:
		return newLeaf{}, bad("it does not match its frame")
	case leaf.Time < s.time:
		return newLeaf{}, bad("its time is before the one in front")
	case entry.Kind == KindClock && len(r.Leaves) > 1:
		return newLeaf{}, bad("a clock entry is not alone in its frame")
	}
	var first Entry
	if leaf.Pos == 0 {
		first = entry
	}
	if !s.admits(first, leaf.Time) {
		return newLeaf{}, bad("its time is not witnessed")
	}
	var accepted *acceptedFrame
	if s.authors[entry.Author].Last != leaf.Frame {
		if accepted, err = s.restoreFrame(leaf.Frame, r); err != nil {
			return newLeaf{}, fmt.Errorf("leaf %d: %w", index, err)
		}
		if accepted.Dept != entry.Author {
			return newLeaf{}, bad("its frame is signed by a different department")
		}
		s.authors[entry.Author] = authorState{Seq: accepted.Seq, Last: leaf.Frame}
	}
	s.time = leaf.Time
	if result, slot := s.evaluate(entry); result != leaf.Result || slot != leaf.Slot || s.backOf(entry) != leaf.Back {
		return newLeaf{}, bad("the leaves before it give it another result")
	}
	n := newLeaf{index: index, leaf: leaf, bytes: b, entry: entry, entryHash: r.Leaves[leaf.Pos], frame: accepted}
	s.take(&n)
	if accepted != nil {
		accepted.clock = s.proofOf(n)
	}
	return n, s.failure()
}

// restoreFrame checks a stored frame record as apply checked the frame: its
// body must cover its leaves and follow its author's chain.
func (s *State) restoreFrame(hash gm.Digest, r FrameRecord) (*acceptedFrame, error) {
	f := &parsedFrame{hash: hash, record: r}
	if err := canon.Unmarshal(r.Body, &f.FrameBody); err != nil {
		return nil, fmt.Errorf("%w: frame body: %w", ErrFormat, err)
	}
	if f.Suite != gm.Suite || int(f.Count) != len(r.Leaves) || merkle.Root(s.engine, r.Leaves) != f.Root {
		return nil, fmt.Errorf("%w: frame %d of %s does not cover its leaves", ErrFormat, f.Seq, f.Dept)
	}
	cert, ok := s.follows(f)
	if !ok {
		return nil, fmt.Errorf("%w: frame %d of %s does not follow the one before", ErrFormat, f.Seq, f.Dept)
	}
	return &acceptedFrame{parsedFrame: f, cert: cert}, nil
}
