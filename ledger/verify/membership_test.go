package verify

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"slices"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// growing is a world with a genesis, whose members change.
type growing struct {
	*world
	t        testing.TB
	first    Trust
	tracker  *Membership
	told     uint64
	versions map[ledger.Named]uint64
	issued   []Certificate
}

func founders() []exchange.Dept { return []exchange.Dept{"gongan", "minzheng", "zhujian"} }

func newGrowing(t testing.TB) *growing {
	w := newWorld(t)
	g := &growing{world: w, t: t, first: w.trust(), tracker: NewMembership(engine, 1),
		versions: map[ledger.Named]uint64{}}
	genesis := []ledger.FactChange{g.certs(exchange.Authority)}
	for _, d := range founders() {
		genesis = append(genesis, membership(d, ledger.Set), g.certs(d))
	}
	g.commit(exchange.Authority, genesis...)
	return g
}

func membership(d exchange.Dept, a ledger.Action) ledger.FactChange {
	return ledger.FactChange{Type: ledger.FactMember, Key: string(d), Action: a}
}

// certs sets the certificate that d has now.
func (g *growing) certs(d exchange.Dept) ledger.FactChange {
	g.issued = append(g.issued, g.depts[d].Certificate)
	return ledger.FactChange{Type: ledger.FactCert, Key: string(d), Action: ledger.Set,
		Content: canon.MustMarshal(ledger.Certs{Sign: g.depts[d].DER})}
}

func (g *growing) commit(author exchange.Dept, changes ...ledger.FactChange) uint64 {
	var entries []ledger.Entry
	for i, c := range changes {
		name := ledger.Named{Type: c.Type, Key: c.Key}
		if c.Action == ledger.Set {
			c.Replaces = g.versions[name]
		}
		g.versions[name] = g.tree.Size() + uint64(i) + 1
		entries = append(entries, ledger.Entry{Kind: ledger.KindFact, Author: author, Fact: &c})
	}
	return g.record(entries...)
}

func (g *growing) record(entries ...ledger.Entry) uint64 {
	first := g.add(g.t, entries...)
	for ; g.told < g.tree.Size(); g.told++ {
		leaf, entry, err := ledger.DecodeLeaf(g.leaf[g.told])
		if err != nil {
			g.t.Fatal(err)
		}
		g.tracker.Add(ledger.Recorded{Index: g.told, Leaf: leaf, Entry: entry})
	}
	return first
}

func (g *growing) join(d exchange.Dept) uint64 {
	g.depts[d] = g.admit(g.t, d, cert.Signing)
	return g.commit(exchange.Authority, membership(d, ledger.Set), g.certs(d))
}

// renew gives d a new key, by an entry of the author.
func (g *growing) renew(d, author exchange.Dept) uint64 {
	old, next := g.depts[d], g.admit(g.t, d, cert.Signing)
	g.depts[d] = next
	c := g.certs(d)
	g.depts[d] = old
	defer func() { g.depts[d] = next }()
	return g.commit(author, c)
}

// cosign records a checkpoint in a clock entry. by must be sorted.
func (g *growing) cosign(by ...exchange.Dept) {
	clock := &ledger.Clock{Note: g.note(g.t, by...), Certs: make([]uint64, len(by))}
	g.record(ledger.Entry{Kind: ledger.KindClock, Author: by[0], Clock: clock})
}

func (g *growing) Under(index, size uint64) (exchange.LedgerProof, error) {
	return g.proof(g.t, index, ""), nil
}

func (g *growing) Consistency(old, size uint64) ([]gm.Digest, error) {
	return g.tree.Consistency(old, size)
}

// export returns evidence of a new entry by the first cosigner. edit may change the parts of its history.
func (g *growing) export(edit func([]historyPart) []historyPart, cosigners ...exchange.Dept) []byte {
	by := g.depts[cosigners[0]]
	at := g.record(ledger.Entry{Kind: ledger.KindView, Author: by.Dept,
		View: &ledger.Viewing{Action: "search", Body: gm.Digest{4}}})
	history, err := g.tracker.History(g, g.tree.Size())
	if err != nil {
		g.t.Fatal(err)
	}
	if edit != nil {
		history = editHistory(g.t, history, edit)
	}
	file, err := Export(engine, by, Selection{Exporter: by.Dept, Created: g.after(0), Membership: history,
		Proofs:       []exchange.LedgerProof{g.proof(g.t, at, string(g.note(g.t, cosigners...)))},
		Certificates: append([]Certificate{by.Certificate}, g.issued...)})
	if err != nil {
		g.t.Fatal(err)
	}
	return file
}

func editHistory(t testing.TB, history []byte, edit func([]historyPart) []historyPart) []byte {
	var parts []historyPart
	for in := newPartsIn(bytes.NewReader(history)); ; {
		var p historyPart
		if err := in.next(&p); err == io.EOF {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		parts = append(parts, p)
	}
	var out bytes.Buffer
	for _, p := range edit(parts) {
		if err := writePart(&out, p); err != nil {
			t.Fatal(err)
		}
	}
	return out.Bytes()
}

func withoutLeaves(indices ...uint64) func([]historyPart) []historyPart {
	return func(parts []historyPart) []historyPart {
		return slices.DeleteFunc(parts,
			func(p historyPart) bool { return p.Note == nil && slices.Contains(indices, p.Index) })
	}
}

// replaced is a ledger on which no founder is a member any more.
type replaced struct {
	*growing
	joined, renewed, withdrawn uint64 // the first of each
}

func replaceFounders(t testing.TB) replaced {
	r := replaced{growing: newGrowing(t)}
	r.joined = r.join("a1")
	r.cosign("a1", "gongan", "minzheng")
	r.renewed = r.renew("gongan", "gongan")
	r.renew("gongan", "gongan")
	r.renew("minzheng", "minzheng")
	r.commit(exchange.Authority, ledger.FactChange{Type: ledger.FactBaseline, Key: "authority", Action: ledger.Set})
	r.join("a2")
	r.cosign("a1", "a2", "gongan", "minzheng")
	r.join("a3")
	r.cosign("a1", "a2", "gongan", "zhujian")
	r.renew("a1", exchange.Authority)
	r.cosign("a2", "a3", "gongan", "zhujian")
	r.withdrawn = r.commit(exchange.Authority, membership("gongan", ledger.Withdraw))
	r.cosign("a1", "a2", "a3", "zhujian")
	r.commit(exchange.Authority, membership("minzheng", ledger.Withdraw))
	r.cosign("a1", "a2", "a3", "zhujian")
	r.commit(exchange.Authority, membership("zhujian", ledger.Withdraw))
	r.cosign("a1", "a2", "a3")
	return r
}

// membershipVectors returns evidence files with valid and forged histories, and the verdict on each.
func membershipVectors(t *testing.T) (vectors []vector, want []string) {
	expect := func(verdict Reason, what string, trust Trust, file []byte) {
		raw, err := trust.Encode()
		if err != nil {
			t.Fatal(err)
		}
		vectors = append(vectors, vector{what, file, raw})
		if want = append(want, "proven"); verdict != "" {
			want[len(want)-1] = "not proven: " + string(verdict)
		}
	}

	r := replaceFounders(t)
	if index, waiting := r.tracker.Unapproved(); waiting {
		t.Errorf("entry %d is not approved", index)
	}
	expect("", "every founder was replaced", r.first, r.export(nil, "a3", "a1"))
	expect(ReasonMembership, "no quorum of the new members", r.first, r.export(nil, "a3"))
	expect(ReasonMembership, "a withdrawn member completes the quorum", r.first, r.export(nil, "a3", "zhujian"))
	for what, edit := range map[string]func([]historyPart) []historyPart{
		"a join is omitted":        withoutLeaves(r.joined, r.joined+1),
		"half a join is omitted":   withoutLeaves(r.joined + 1),
		"a renewal is omitted":     withoutLeaves(r.renewed),
		"a withdrawal is omitted":  withoutLeaves(r.withdrawn),
		"a checkpoint is omitted":  func(p []historyPart) []historyPart { return p[:len(p)-1] },
		"the genesis is omitted":   func(p []historyPart) []historyPart { return p[r.joined:] },
		"changes are reordered":    func(p []historyPart) []historyPart { p[9], p[10] = p[10], p[9]; return p },
		"checkpoints are reversed": func(p []historyPart) []historyPart { slices.Reverse(p[len(p)-7:]); return p },
		"a change is renumbered":   func(p []historyPart) []historyPart { p[9].Index--; return p },
	} {
		expect(ReasonMembership, what, r.first, r.export(edit, "a3", "a1"))
	}
	expect(ReasonMember, "no history", r.first, r.export(func([]historyPart) []historyPart { return nil }, "a3", "a1"))

	// The authority is also the CA. It signs a ledger of its own, with the real genesis.
	g := newGrowing(t)
	invented := []exchange.Dept{"x1", "x2", "x3", "x4", "x5", "x6"}
	for _, d := range invented {
		g.join(d)
	}
	g.cosign(invented...)
	expect(ReasonMembership, "the authority invents cosigners", g.first, g.export(nil, invented...))
	expect(ReasonMembership, "and one founder helps", g.first, g.export(nil, append(invented, "gongan")...))
	g = newGrowing(t)
	for _, d := range founders() {
		g.renew(d, exchange.Authority)
		g.renew(d, d)
	}
	expect(ReasonMembership, "the authority replaces the founders' keys", g.first, g.export(nil, founders()...))

	g = newGrowing(t)
	for _, d := range founders() {
		g.renew(d, d)
	}
	expect("", "all members renew at once", g.first, g.export(nil, founders()...))
	g.join("a1")
	expect("", "the head approves the last change", g.first, g.export(nil, "a1", "gongan", "zhujian"))

	// A newer trust file omits stolen keys. A history that ends before their replacement does not bring them back.
	g = newGrowing(t)
	g.join("a1")
	g.cosign(founders()...)
	stolen := maps.Clone(g.depts)
	for _, d := range founders()[:2] {
		g.depts[d] = g.admit(t, d, cert.Signing)
	}
	newer := g.trust()
	g.depts = stolen
	expect(ReasonMembership, "keys that a newer trust file omits", newer, g.export(nil, "gongan", "minzheng", "a1"))

	// Five members, of whom two become the witnesses.
	narrowed := func(approvers ...exchange.Dept) *growing {
		g := newGrowing(t)
		g.join("a1")
		g.join("a2")
		g.cosign(founders()...)
		g.commit(exchange.Authority, ledger.NameWitnesses([]exchange.Dept{"a1", "a2"}, 0))
		g.cosign(approvers...)
		return g
	}
	g = narrowed("a1", "a2")
	expect(ReasonMembership, "witnesses approve themselves", g.first, g.export(nil, "a1", "a2"))
	g = narrowed("a1", "a2", "gongan", "zhujian")
	expect("", "the named witnesses cosign", g.first, g.export(nil, "a1", "a2"))
	expect(ReasonMembership, "another member completes their quorum", g.first, g.export(nil, "a1", "gongan"))
	g.commit(exchange.Authority, ledger.FactChange{Type: ledger.FactWitnesses, Key: "authority", Action: ledger.Withdraw})
	g.cosign("a1", "a2")
	expect(ReasonMembership, "all members are witnesses again", g.first, g.export(nil, "a1", "a2", "gongan"))

	// Version 0.1.0 exports no history.
	g = newGrowing(t)
	g.join("a1")
	added, _, err := g.first.Add(g.depts["a1"].DER, ledgerTime)
	if err != nil {
		t.Fatal(err)
	}
	none := func([]historyPart) []historyPart { return nil }
	expect("", "a new member is added to the trust file", added, g.export(none, "a1", "gongan", "zhujian"))
	expect(ReasonQuorum, "and does not count towards its quorum", added, g.export(none, "a1", "gongan"))
	return vectors, want
}

func TestMembershipHistory(t *testing.T) {
	t.Parallel()
	vectors, want := membershipVectors(t)
	for i, v := range vectors {
		if got := judged(v); got != want[i] {
			t.Errorf("%s: %s, want %s", v.what, got, want[i])
		}
	}
}

// FuzzMembershipHistory checks that no history makes an invented member's head valid.
func FuzzMembershipHistory(f *testing.F) {
	g := newGrowing(f)
	g.join("x1")
	g.join("x2")
	history, err := g.tracker.History(g, g.tree.Size())
	if err != nil {
		f.Fatal(err)
	}
	f.Add(history)
	note := g.note(f, "x1", "x2", "gongan")
	f.Fuzz(func(t *testing.T, history []byte) {
		signers, err := NewSigners(g.first, [][]byte{g.depts["x1"].DER, g.depts["x2"].DER, g.depts["gongan"].DER})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := signers.HeadAfter(history, note); err == nil {
			t.Fatal("the head is accepted")
		}
	})
}

// vector is a file with the trust file to judge it by, and what was done to it.
type vector struct {
	what        string
	file, trust []byte
}

// judged is this package's verdict, as verify.py writes it.
func judged(v vector) string {
	trust, err := ParseTrust(v.trust)
	if err == nil {
		_, err = rerun(v.file, trust, nil)
	}
	switch {
	case err == nil:
		return "proven"
	case errors.Is(err, ErrNotZip):
		return "error"
	}
	return "not proven: " + string(reason(err))
}
