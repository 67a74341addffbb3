package ledger

import (
	"bytes"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
)

func run(first byte) (d gm.Digest) {
	for i := range d {
		d[i] = first + byte(i)
	}
	return d
}

func oldEntry(kind Kind) Entry {
	return Entry{Suite: gm.Suite, Kind: kind, ID: ID{1, 15: byte(kind)}, Author: "minzheng", Origin: 1795426200123}
}

func oldAccess() *Access {
	a := &Access{Holder: "minzheng", Requester: "zhujian", Class: "civil", Outcome: exchange.Allowed, Request: run(1), Response: run(2),
		Body: run(3), HolderTag: Tag{1, 15: 2}, RequesterTag: Tag{3, 15: 4}, Size: 12, Epoch: "2026-11", Corrects: ID{5, 15: 6}}
	for i := range a.Basis {
		a.Basis[i] = Ref{Key: "key-" + string(rune('a'+i)), Version: uint64(100 + i)}
	}
	return a
}

// TestFormatEntries pins one entry of each kind, with every part filled.
func TestFormatEntries(t *testing.T) {
	t.Parallel()
	access, ack, fact, view := oldEntry(KindAccess), oldEntry(KindAck), oldEntry(KindFact), oldEntry(KindView)
	access.Access = oldAccess()
	ack.Ack = &Ack{Holder: "zhujian", Entries: []ID{{7, 15: 8}, {9, 15: 10}}}
	disposal := ack
	disposal.Ack = &Ack{Holder: "zhujian", Entries: ack.Ack.Entries, Disposed: exchange.Destroyed}
	fact.Fact = &FactChange{Type: FactGrant, Key: label("old").String(), Action: Set, Provider: "minzheng", Grantee: "zhujian",
		NotBefore: 1795426200, NotAfter: 1795426201, MaxReads: 3, Content: []byte("content"), Commitment: run(4), Replaces: 17, Serial: 19}
	view.View = &Viewing{Action: "export", Body: run(5), Rows: 20}
	clock := oldEntry(KindClock)
	clock.Clock = &Clock{Note: noteBy(checkpoint.Checkpoint{Origin: "city.gov.example/ledger", Size: 7, Root: run(6)}, "minzheng", "zhujian"),
		Certs: []uint64{4, 9}}
	denials := oldEntry(KindDenied)
	denials.Denied = &Denials{Requester: "zhujian", From: 1795426200000, To: 1795426800000, Count: 9900, Chain: run(7)}
	erase := oldEntry(KindErase)
	erase.Erase = &Erase{Holder: "zhujian", Entry: ID{7, 15: 8}, Reason: EraseCourt}
	statement := oldEntry(KindStatement)
	statement.Statement = &Statement{Type: "referral", Commitment: run(8), Content: []byte("zhujian")}
	status, everyField := oldEntry(KindFact), *fact.Fact
	status.Fact = &FactChange{Type: FactStatus, Key: "minzheng", Action: Set, Replaces: 7, Continues: true}
	everyField.Continues = status.Fact.Continues
	for name, content := range map[string]any{"access": access.Access, "ack": disposal.Ack, "fact": &everyField,
		"view":  view.View,
		"clock": clock.Clock, "denials": denials.Denied, "erase": erase.Erase, "statement": statement.Statement} {
		golden.Filled(t, name, content)
	}
	for name, e := range map[string]Entry{"entry-access": access, "entry-ack": ack, "entry-disposal": disposal, "entry-fact": fact, "entry-view": view,
		"entry-clock": clock, "entry-denials": denials, "entry-erase": erase, "entry-statement": statement,
		"entry-status": status} {
		golden.Value(t, name, e)
		b, err := e.Encode()
		if err != nil || !bytes.Equal(b, golden.Bytes(t, name, func() []byte { return b })) {
			t.Errorf("%s is not encoded as it is pinned: %v", name, err)
		}
		if _, err := DecodeEntry(b); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestFormat pins what entries travel and lie in.
func TestFormat(t *testing.T) {
	t.Parallel()
	body := FrameBody{Suite: gm.Suite, Origin: "city.gov.example/ledger", Dept: "minzheng", Cert: run(1), Seq: 2, Prev: run(2), Root: run(3), Count: 4}
	frame := Frame{Body: []byte("a body"), Sig: gm.Signature{1, 63: 2}, Entries: [][]byte{[]byte("one"), []byte("two")}}
	record := FrameRecord{Body: []byte("a body"), Sig: gm.Signature{1, 63: 2}, Leaves: []gm.Digest{run(4), run(5)}}
	leaf := Leaf{Entry: []byte("an entry"), Frame: run(1), Pos: 3, Time: 1795426200123, Result: Stale, Slot: SlotQuota, Back: 9}
	batch := Batch{Version: 1, Time: 1795426200123, Frames: [][]byte{[]byte("a frame")}}
	detail := Body{Salt: run(1), Item: "civil/marriage-record", Subject: exchange.Subject{Kind: exchange.Person, ID: "990102199403120029"},
		Views:   []exchange.View{{Field: "birth_date", Mode: exchange.Predicate, Predicate: "age>=18"}},
		Purpose: "housing-eligibility", Matter: "000700001000", Case: "1", Operator: "2", Authority: label("old").String(), Rule: "a-rule",
		Reasons: []exchange.Reason{{Code: exchange.DenyCase, Article: "7", Detail: "a detail"}}, Request: []byte("a request"), Supervisor: "3", Signed: []exchange.Operator{"2", "3"},
		Beside: []Named{{Type: FactCatalogue, Key: "minzheng-0003", Version: 7}}, Emergencies: Seen{Count: 2, Newest: 9}, Unit: "a unit"}
	member := Member{Name: "民政局", NameEN: "Civil affairs", USCC: "11990100MB1X00000A", Voter: true, Raft: "a:1", Peer: "b:2",
		Administrators: []exchange.Administrator{{ID: "owner-1", Role: exchange.OwnerAdmin, Key: "04ab", Until: 1795426200}}}
	certs := Certs{Sign: []byte("one"), Enc: []byte("two"), Earlier: []CertPair{{Sign: []byte("three"), Enc: []byte("four")}}}
	recovery := Recovery{Node: "minzheng", Size: 3, Root: run(6), Term: 7, Index: 9, Lost: []exchange.Dept{"gongan", "zhujian"}, Reason: "a reason"}
	whole := detail
	whole.Subject = exchange.Subject{Kind: exchange.Person, ID: "X1234567", Document: exchange.Passport, Country: "FRA",
		BirthDate: "1990-01-02"}
	whole.Watch = true
	golden.Value(t, "body-whole", whole)
	whole.Deferred = 1811808000000
	golden.Value(t, "body-deferred", whole)
	whole.Load = 41
	golden.Value(t, "body-load", whole)
	pending := certs
	pending.Pending = true
	golden.Value(t, "certs-pending", pending)
	twoHosts := member
	twoHosts.Standby = Addresses{"c:3", "d:4"}
	golden.Value(t, "member-standby", twoHosts)
	twoHosts.RetiredHash = "0a1b"
	golden.Value(t, "member-retired", twoHosts)
	golden.Whole(t, "succession", Succession{Items: map[exchange.Item]exchange.Dept{"civil/marriage-record": "renshe"},
		Matters: map[exchange.Matter]exchange.Dept{"000700001000": "renshe"}, Document: "1"})
	golden.Value(t, "roles", Roles{Active: SecondHost, Session: 7})
	for name, v := range map[string]any{"recovery": recovery, "frame-body": body, "frame": frame,
		"frame-record": record, "leaf": leaf, "batch": batch, "body": whole,
		"member": twoHosts, "certs": pending} {
		golden.Filled(t, name, v)
	}
	golden.Value(t, "frame-body", body)
	golden.Value(t, "frame", frame)
	golden.Value(t, "frame-record", record)
	golden.Value(t, "leaf", leaf)
	golden.Value(t, "batch", batch)
	golden.Value(t, "body", detail)
	golden.Value(t, "member", member)
	golden.Value(t, "certs", certs)
	golden.Value(t, "recovery", recovery)
	made, err := EncodeBatch(time.UnixMilli(batch.Time), batch.Frames)
	if err != nil || !bytes.Equal(made, canon.MustMarshal(batch)) {
		t.Errorf("EncodeBatch makes %x, %v", made, err)
	}
}

// TestFormatDigests pins hashes and commitments by domain and preimage.
func TestFormatDigests(t *testing.T) {
	t.Parallel()
	e, body, sig := gm.Emmansun(), []byte("a body"), gm.Signature{1, 63: 2}
	if got, want := FrameHash(e, body, sig), e.Sum([]byte("SM-1\x00xinqiao/frame/v1\x00a body"), sig[:]); got != want {
		t.Errorf("hash of a frame: %x, want %x", got, want)
	}
	d := Body{Salt: run(1)}
	raw, got, err := d.Encode(e)
	if want := e.Sum([]byte("SM-1\x00xinqiao/body/v1\x00"), d.Salt[:], raw); err != nil || got != want {
		t.Errorf("commitment to a body: %x, %v, want %x", got, err, want)
	}
	one, two := []byte("one"), []byte("two")
	hash := func(parts ...[]byte) []byte { d := e.Sum(parts...); return d[:] }
	want := e.Sum([]byte{1}, hash([]byte{0}, one), hash([]byte{0}, two))
	if got := merkle.Root(e, entryHashes(e, [][]byte{one, two})); got != want {
		t.Errorf("root of a frame: %x, want %x", got, want)
	}
	if DomainRequest != "xinqiao/request/v1" || DomainView != "xinqiao/view/v1" {
		t.Error("a domain has changed")
	}
}
