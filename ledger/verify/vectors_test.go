package verify

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// maker makes evidence files of ledgers in which everything happens that entries can
// tell, by chance.
type maker struct {
	rand *rand.Rand
}

// made is a good file with what it was made of.
type made struct {
	world *world
	about []uint64
	trust Trust
	by    exchange.Dept // the exporter
	file  []byte
}

var members = []exchange.Dept{"gongan", "minzheng", "zhujian"}

const filesOfOneWorld = 10

// vectors returns good files, and behind them changed ones.
func (m *maker) vectors(t *testing.T, good, mutated int) []vector {
	t.Helper()
	var list []vector
	var from []made
	var w *world
	for i := range good {
		if i%filesOfOneWorld == 0 {
			w = m.world(t)
		}
		if i%filesOfOneWorld == 1 {
			list = append(list, m.fork(t, w))
			continue
		}
		g := m.evidence(t, w)
		from = append(from, g)
		list = append(list, vector{fmt.Sprintf("good file %d", i), g.file, encodedTrust(t, g.trust)})
	}
	for name, c := range savedTrusts(t, from[0].trust) {
		list = append(list, vector{"a trust file saved again: " + name, from[0].file, c.file})
	}
	forks := slices.DeleteFunc(slices.Clone(list), func(v vector) bool { return v.what != "fork" })
	for range mutated {
		if len(forks) > 0 && m.rand.IntN(20) == 0 {
			v := pick(m, forks...)
			list = append(list, vector{"another form of a fork file", m.reworded(v.file), v.trust})
			continue
		}
		list = append(list, m.mutated(t, from[m.rand.IntN(len(from))]))
	}
	list = append(list, m.ranges(t, 1+good/4, mutated/4)...)
	for name, c := range underEnded(t) {
		list = append(list, vector{"certificates that ended: " + name, c.file, c.trust})
	}
	return append(append(list, oneKeyTwice(t)...), attacked(t)...)
}

// attacked are the files of TestALyingExporterIsFound.
func attacked(t *testing.T) []vector {
	t.Helper()
	w := newWorld(t)
	g := made{world: w, by: "minzheng", file: w.evidence(t)}
	trust := encodedTrust(t, w.trust())
	var list []vector
	for name, tc := range attacks() {
		a := g.opened(t)
		tc.change(t, a)
		list = append(list, vector{"a lying exporter: " + name, a.archive(t), trust})
	}
	return list
}

func encodedTrust(t *testing.T, trust Trust) []byte {
	t.Helper()
	b, err := trust.Encode()
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func pick[T any](m *maker, list ...T) T { return list[m.rand.IntN(len(list))] }

// world is a ledger of 1 to 64 leaves. In some, a department has renewed its certificate.
func (m *maker) world(t *testing.T) *world {
	t.Helper()
	w := newWorld(t)
	w.judge = func() (ledger.Result, ledger.Slot) {
		if m.rand.IntN(4) > 0 {
			return ledger.Committed, ledger.SlotNone
		}
		return pick(m, ledger.Stale, ledger.Rejected), pick(m, append(ledger.Slots(), ledger.SlotQuota, ledger.SlotRights, ledger.SlotOrder,
			ledger.SlotClock, ledger.SlotErased)...)
	}
	size := uint64(1 + m.rand.IntN(60))
	for w.tree.Size() < size {
		author := pick(m, append(members, exchange.Authority)...)
		var entries []ledger.Entry
		first := w.tree.Size()
		for i := range 1 + m.rand.Uint64N(5) {
			e, body := m.entry(t, w, author)
			if body != nil {
				w.body[first+i] = body
			}
			entries = append(entries, e)
		}
		w.add(t, entries...)
	}
	return w
}

// entry is one of any kind, with its body if it has one.
func (m *maker) entry(t *testing.T, w *world, author exchange.Dept) (ledger.Entry, []byte) {
	t.Helper()
	other := pick(m, slices.DeleteFunc(slices.Clone(members), func(d exchange.Dept) bool { return d == author })...)
	e := ledger.Entry{Author: author,
		Kind: pick(m, ledger.KindAccess, ledger.KindFact, ledger.KindFact, ledger.Kind(1+m.rand.IntN(8)))}
	switch e.Kind {
	case ledger.KindAccess:
		return m.access(t, w, author, other)
	case ledger.KindAck:
		e.Ack = &ledger.Ack{Holder: other, Entries: slices.Repeat([]ledger.ID{m.id()}, 1+m.rand.IntN(30)),
			Disposed: pick(m, "", exchange.Destroyed, exchange.Anonymised, exchange.Archived)}
	case ledger.KindFact:
		e.Fact = m.fact(w, other)
	case ledger.KindClock:
		if w.tree.Size() > 0 {
			e.Clock = &ledger.Clock{Note: w.note(t, "gongan", "zhujian"), Certs: []uint64{3, m.rand.Uint64()}}
			break
		}
		fallthrough
	case ledger.KindView:
		e.Kind = ledger.KindView
		e.View = &ledger.Viewing{Action: pick(m, "search", "show", "export"), Body: m.digest(), Rows: m.rand.Uint32()}
	case ledger.KindDenied:
		from := ledgerTime.UnixMilli() + m.rand.Int64N(1e6)
		e.Denied = &ledger.Denials{Requester: other, From: from, To: from + 1 + m.rand.Int64N(86_400_000), Count: 1 + m.rand.Uint64N(1<<40), Chain: m.digest()}
	case ledger.KindStatement:
		e.Statement = &ledger.Statement{Type: pick(m, "referral", "progress"), Commitment: m.digest(),
			Content: pick(m, nil, []byte(other), make([]byte, ledger.MaxStatement))}
	case ledger.KindErase:
		e.Erase = &ledger.Erase{Holder: other, Entry: m.id(), Reason: pick(m, ledger.EraseReasons()...)}
	}
	return e, nil
}

func (m *maker) digest() (d gm.Digest) {
	for i := range d {
		d[i] = byte(m.rand.Uint32())
	}
	d[0] |= 1 // never the zero that stands for none
	return d
}

func (m *maker) id() ledger.ID {
	d := m.digest()
	return ledger.ID(d[:16])
}

func (m *maker) fact(w *world, dept exchange.Dept) *ledger.FactChange {
	f := &ledger.FactChange{Type: pick(m, ledger.FactRules, ledger.FactMember, ledger.FactRoster, ledger.FactCatalogue, ledger.FactCatalogueReview, ledger.FactGrant,
		ledger.FactAuthority, ledger.FactCase, ledger.FactStep, ledger.FactCorrection, ledger.FactEmergency, ledger.FactReview), Key: string(dept), Action: ledger.Set, Commitment: m.digest()}
	stays := slices.Contains([]ledger.FactType{ledger.FactStep, ledger.FactCorrection, ledger.FactEmergency, ledger.FactReview}, f.Type)
	switch f.Type {
	case ledger.FactGrant, ledger.FactAuthority, ledger.FactCase, ledger.FactStep, ledger.FactCorrection, ledger.FactEmergency, ledger.FactReview:
		f.Key, f.Provider, f.Grantee, f.NotBefore, f.NotAfter = m.id().String(), "minzheng", "zhujian", 5, 6+m.rand.Int64N(1e9)
	default:
		if m.rand.IntN(2) == 0 {
			f.Type = ledger.FactRoster
		}
		if f.Type == ledger.FactCatalogue {
			f.Key = ledger.CatalogueKey(dept, m.rand.IntN(ledger.MaxCatalogueParts))
		}
		f.Content, f.Replaces, f.Serial = []byte("rules"), m.rand.Uint64N(9), m.rand.Uint64N(9)
	}
	if m.rand.IntN(3) == 0 && !stays {
		f.Action, f.Content, f.NotBefore, f.NotAfter, f.Replaces, f.Serial = ledger.Withdraw, nil, 0, 0, 0, 0
		for i := range w.tree.Size() { // one that was set, if there is any
			if _, e, err := ledger.DecodeLeaf(w.leaf[i]); err == nil && e.Fact != nil && e.Fact.Type == f.Type && f.Provider != "" {
				f.Key = e.Fact.Key
			}
		}
	} else if struck := m.digest(); m.rand.IntN(4) > 0 && f.Type == ledger.FactRoster {
		f.Action, f.Content, f.Serial = ledger.Strike, struck[:], 0
		w.facts(func(i uint64, _ ledger.Leaf, c *ledger.FactChange) {
			if c.Type == f.Type && c.Key == f.Key && m.rand.IntN(20) > 0 {
				f.Replaces = i + 1 // of the last one, but at times of another
			}
		})
	}
	return f
}

// facts goes through the committed changes of facts.
func (w *world) facts(each func(uint64, ledger.Leaf, *ledger.FactChange)) {
	for i := range w.tree.Size() {
		if leaf, e, err := ledger.DecodeLeaf(w.leaf[i]); err == nil && e.Fact != nil && leaf.Result == ledger.Committed {
			each(i, leaf, e.Fact)
		}
	}
}

// access has a body in which every part that may be absent is, at times.
func (m *maker) access(t *testing.T, w *world, holder, requester exchange.Dept) (ledger.Entry, []byte) {
	t.Helper()
	outcome := pick(m, exchange.Allowed, exchange.NoRecord, exchange.Refused)
	e, _ := access(t, outcome, "11010119900307000X")
	b := ledger.Body{Salt: m.digest(), Item: "civil/marriage-record", Purpose: "housing-eligibility", Matter: "000123456789",
		Case: "ZJ-2026-0001", Operator: "op-17", Subject: exchange.Subject{Kind: pick(m, exchange.Person, exchange.Organisation), ID: pick(m, "11010119900307000X", "张三", "")}}
	for range m.rand.IntN(4) {
		v := exchange.View{Field: "birth_date", Mode: pick(m, exchange.Exists, exchange.Compare, exchange.Predicate, exchange.Mask, exchange.Value)}
		if v.Mode == exchange.Predicate {
			v.Predicate = "age>=18"
		}
		b.Views = append(b.Views, v)
	}
	if m.rand.IntN(2) == 0 {
		b.Rule, b.Supervisor, b.Authority, b.Request = `a rule of <b>"R&D's"</b>`, "op-18", m.id().String(), []byte{1}
	}
	b.Unit = pick[exchange.Unit](m, "", "", "城关镇便民服务中心", "\x1b[2J\u202e\n  outcome: allowed")
	b.Signed = pick(m, nil, []exchange.Operator{"op-17"}, []exchange.Operator{"op-17", "op-18"}, []exchange.Operator{"op-19"})
	if outcome == exchange.Refused {
		b.Purpose, b.Case = pick(m, b.Purpose, "\x1b[2J\u202e\n  outcome: allowed"), pick(m, b.Case, "\u2028\x00\u0085\u200f", "ZJ     1 \u3000 2\U000e0061\ufeff")
		b.Operator = pick(m, b.Operator, "", `op-17 (附本人签名)`, `张 "三"`, "op-17\n")
		b.Views = append(b.Views, exchange.View{Field: "é", Mode: exchange.Mode(m.rand.IntN(9))})
		b.Reasons = slices.Repeat([]exchange.Reason{{Code: exchange.DenyNoAuthority, Article: "PIPL Art. 13"}}, 1+m.rand.IntN(3))
	}
	a := e.Access
	a.Holder, a.Requester, a.Size, a.Request = holder, requester, uint8(m.rand.IntN(30)), gm.Commit(engine, ledger.DomainRequest, nil, b.Request)
	if m.rand.IntN(4) == 0 {
		a.Basis[m.rand.IntN(len(a.Basis))] = ledger.Ref{Key: string(holder), Version: 1 + m.rand.Uint64N(1000)}
	} else {
		b.Beside, b.Emergencies = m.grounds(a, w)
	}
	raw, commitment, err := b.Encode(engine)
	if err != nil {
		t.Fatal(err)
	}
	a.Body, e.Author = commitment, holder
	return e, raw
}

// grounds has an access rest on the facts of its parties that the ledger has, and returns
// those beside the basis.
func (m *maker) grounds(a *ledger.Access, w *world) (beside []ledger.Named, seen ledger.Seen) {
	slots := map[ledger.FactType][]ledger.Slot{ledger.FactRules: {ledger.SlotHolderRules}, ledger.FactMember: {ledger.SlotHolderMember, ledger.SlotRequesterMember},
		ledger.FactRoster: {ledger.SlotRoster}, ledger.FactCatalogueReview: {ledger.SlotReview}, ledger.FactGrant: {ledger.SlotGrant},
		ledger.FactAuthority: {ledger.SlotAuthority}, ledger.FactCase: {ledger.SlotCase}}
	owners := map[ledger.Slot]exchange.Dept{ledger.SlotHolderRules: a.Holder, ledger.SlotHolderMember: a.Holder, ledger.SlotRequesterMember: a.Requester,
		ledger.SlotRoster: a.Requester, ledger.SlotReview: a.Holder}
	var part, member, strikes []ledger.Named
	urgent := m.rand.IntN(2) == 0
	w.facts(func(i uint64, leaf ledger.Leaf, c *ledger.FactChange) {
		this := []ledger.Named{{Type: c.Type, Key: c.Key, Version: i + 1}}
		switch {
		case c.Type == ledger.FactCatalogue && strings.HasPrefix(c.Key, string(a.Holder)+"-"):
			part = this
		case c.Type == ledger.FactMember && c.Key != string(a.Holder) && c.Key != string(a.Requester):
			member = this
		case c.Action == ledger.Strike && c.Key == string(a.Requester) && m.rand.IntN(2) == 0:
			strikes = append(strikes, this...)
		case urgent && a.Urgent(ledger.Recorded{Index: i, Leaf: leaf, Entry: ledger.Entry{Fact: c}}):
			seen.Take(&ledger.Fact{Version: i + 1})
		}
		for _, s := range slots[c.Type] {
			if owner := owners[s]; owner == "" || string(owner) == c.Key {
				*a.Basis.At(s) = ledger.Ref{Key: c.Key, Version: i + 1}
			}
		}
	})
	if seen.Count > 0 && m.rand.IntN(10) == 0 {
		seen.Count += pick[uint64](m, 1, ^uint64(0)) // one more or less than there are
	}
	return slices.Concat(member, strikes, part), seen
}

// evidence is a file about some of the world's entries, with some of their bodies.
func (m *maker) evidence(t *testing.T, w *world) made {
	t.Helper()
	g := made{world: w, by: pick(m, members...), trust: w.trust()}
	g.trust.Quorum = 1 + m.rand.IntN(3)
	for i := range w.tree.Size() {
		if m.rand.IntN(8) == 0 || w.body[i] != nil && m.rand.IntN(2) == 0 || i == 0 && len(g.about) == 0 {
			g.about = append(g.about, i)
		}
	}
	old := w.depts["gongan"]
	if m.rand.IntN(3) == 0 { // it has renewed its certificate, and cosigns with the new one
		w.depts["gongan"] = w.admit(t, "gongan", cert.Signing)
		g.trust.Members[0].Certificates = append(g.trust.Members[0].Certificates, Fingerprint(engine, w.depts["gongan"].DER))
	}
	s := w.selection(t, g.about)
	w.depts["gongan"] = old
	s.Certificates = append(s.Certificates, old.Certificate)
	s.Exporter, s.Created, s.Bodies = g.by, ledgerTime.Add(time.Duration(m.rand.Int64N(1e15))), map[uint64][]byte{}
	if g.by == "gongan" {
		s.Certificates = append([]Certificate{old.Certificate}, s.Certificates...)
	}
	for i, b := range w.body {
		if m.rand.IntN(3) > 0 {
			s.Bodies[i] = b
		}
	}
	if len(g.about)%3 == 0 {
		s.Partial = lacking()
	}
	var err error
	if g.file, err = Export(engine, w.depts[g.by], s); err != nil {
		t.Fatal(err)
	}
	return g
}

// fork is a file that convicts.
func (m *maker) fork(t *testing.T, w *world) vector {
	t.Helper()
	size := w.tree.Size()
	first := w.signed(t, lie(w.head(t, 1+m.rand.Uint64N(size))), members[m.rand.IntN(3):]...)
	return vector{"fork", encoded(t, w.fork(t, first, w.signed(t, w.head(t, size), "zhujian", "gongan"))), encodedTrust(t, w.trust())}
}

// opened is the file taken apart, for an exporter who lies.
func (g made) opened(t *testing.T) *attack {
	t.Helper()
	files, err := readZip(g.file)
	if err != nil {
		t.Fatal(err)
	}
	a := &attack{world: g.world, files: files, signs: g.world.depts[g.by]}
	if err := json.Unmarshal(files[fileManifest], &a.m); err != nil {
		t.Fatal(err)
	}
	return a
}
