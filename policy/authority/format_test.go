package authority_test

import (
	"bytes"
	"encoding/hex"
	"slices"
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// fullRecord has every part that a record can have, but for deputy and incident: a duty has
// neither, and nothing else has a statute.
func fullRecord() authority.Record {
	r := consent()
	r.Basis, r.Statute = exchange.BasisStatutoryDuty, []exchange.Statute{{Act: "an act", Article: "7", Duty: "to verify"}}
	r.Collection.Assurance = policy.Statutory
	r.Views = []exchange.ItemView{{Item: "civil/marriage-record",
		View: exchange.View{Field: "birth_date", Mode: exchange.Predicate, Predicate: "age>=18"}}}
	return r
}

// TestFormat pins records, grants, rosters and tickets.
func TestFormat(t *testing.T) {
	t.Parallel()
	g := grant()
	g.Items[0].Views, g.Request = fullViews(), authority.ID{1}
	roster, tickets := oldRoster(t)
	whole, guarded, deputed, urgent := fullRecord(), guardians(), agents(), emergency()
	signed := ownConsent()
	everybody := *deputed.Collection.Deputy
	everybody.MinorsView = "agrees"
	incident := *urgent.Incident
	incident.Officer.Unit, incident.Second.Unit = town, town
	whole.Collection.Deputy, whole.Incident, whole.Collection.Own, whole.Kin = &everybody, &incident, signed.Collection.Own, bereaved().Kin
	passport := exchange.Subject{Kind: exchange.Person, ID: "X1234567", Document: exchange.Passport, Country: "FRA",
		BirthDate: "1990-01-02"}
	whole.Subject, everybody.Subject = passport, passport
	whole.Params = map[exchange.Item]exchange.Params{"tax/annual-income": {"year": "2025"}}
	block := authority.Block{Salt: gm.Digest{1}, Text: "a line",
		Terms: &authority.Terms{Subject: passport, Provider: "minzheng",
			Grantee: "zhujian", Matter: "000725001000", Case: "1", Purposes: whole.Purposes, Views: whole.Views,
			Params:    whole.Params,
			NotBefore: 2, NotAfter: 3, MaxReads: 4, Sensitive: true}}
	whole.Sheet = &authority.Excerpt{Size: 5, Choices: []gm.Digest{{6}},
		Blocks: []authority.Proven{{Block: block, Index: 1, Path: []gm.Digest{{7}}}}}
	golden.Value(t, "record-whole", whole)
	everybody.Ward = true
	everybody.Relationship = &exchange.RelationshipRef{Register: "weijian", Entry: [16]byte{1}, Secret: [32]byte{2}}
	whole.Request = &authority.OwnRequest{Login: policy.LoginKey, Proof: []byte{3}, Actor: passport, Secret: [32]byte{4},
		Relationship: everybody.Relationship, Certificate: &exchange.CertificateTerms{Purpose: "租房", Until: 5}}
	whole.Order = &authority.CourtOrder{Number: "执1号", Document: gm.Digest{6}, Officers: authority.Signers{
		{Ticket: incident.Officer, Signature: gm.Signature{7}}, {Ticket: incident.Second, Signature: gm.Signature{8}}}}
	golden.Whole(t, "record-whole-represented", whole)
	golden.Value(t, "record", fullRecord())
	golden.Value(t, "record-guardian", guarded)
	golden.Value(t, "record-agent", deputed)
	golden.Value(t, "record-emergency", urgent)
	golden.Value(t, "record-own-key", signed)
	golden.Value(t, "record-deceased", bereaved())
	golden.Whole(t, "review", review(authority.Unjustified))
	golden.Whole(t, "ruling", answerTo(exchange.CorrectionDone))
	golden.Whole(t, "grant", g)
	golden.Whole(t, "step", authority.Step{Suite: gm.Suite, Request: authority.ID{1}, Kind: authority.StepSettle, Wanted: &g, Of: gm.Digest{2}, Text: "reason",
		Article: "Art. 28", Document: "No. 7", Days: 3, Grant: authority.ID{4}, Reopens: true})
	golden.Whole(t, "roster", roster)
	golden.Value(t, "ticket", tickets[0])
	_, tickets = oldRoster(t, townspeople(t)...)
	golden.Whole(t, "ticket-unit", tickets[2])
	held := map[string][]byte{}
	for name, encode := range map[string]func() ([]byte, error){"record": fullRecord().Encode, "record-guardian": guarded.Encode, "record-agent": deputed.Encode, "record-emergency": urgent.Encode, "record-own-key": signed.Encode, "record-deceased": bereaved().Encode, "grant": g.Encode, "roster": roster.Encode} {
		b, err := encode()
		if held[name] = golden.Bytes(t, name, func() []byte { return b }); err != nil || !bytes.Equal(b, held[name]) {
			t.Errorf("%s is not encoded as it is pinned: %v", name, err)
		}
	}
	for _, name := range []string{"record", "record-guardian", "record-agent", "record-emergency", "record-own-key", "record-deceased"} {
		if _, err := authority.Decode(held[name]); err != nil {
			t.Error(err)
		}
	}
	if _, err := authority.DecodeGrant(held["grant"]); err != nil {
		t.Error(err)
	}
	r, err := authority.DecodeRoster(held["roster"])
	if err != nil || !r.Holds(gm.Emmansun(), tickets[0]) || !r.Holds(gm.Emmansun(), tickets[1]) {
		t.Errorf("the roster does not hold its tickets: %v", err)
	}
}

func fullViews() []exchange.View {
	return []exchange.View{{Field: "birth_date", Mode: exchange.Predicate, Predicate: "age>=18"}}
}

// signer is the public key of the scalar 1, the curve's base point (GB/T 32918.5).
var signer = authority.Key(append([]byte{4}, unhex("32c4ae2c1f1981195f9904466a39c9948fe30bbff2660be1715a4589334c74c7"+
	"bc3736a2f4f6779c59bdcee36b692153d0a9877cc62a474002df32e52139f0a0")...))

func unhex(s string) []byte {
	b, err := hex.DecodeString(s)
	if err != nil {
		panic(err)
	}
	return b
}

const town exchange.Unit = "城关镇便民服务中心"

func townspeople(t *testing.T) []authority.Operator {
	t.Helper()
	key, err := gm.NewPrivateKey(append(make([]byte, 31), 2))
	if err != nil {
		t.Fatal(err)
	}
	return []authority.Operator{{ID: "op-3", Role: "case_handler", Key: key.Public(), Unit: town}, {ID: "op-4", Role: "case_handler", Unit: town}}
}

func oldRoster(t *testing.T, more ...authority.Operator) (authority.Roster, []authority.Ticket) {
	t.Helper()
	salts := slices.Concat(bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{2}, 32), bytes.Repeat([]byte{3}, 32), bytes.Repeat([]byte{4}, 32))
	key, err := gm.ParsePublicKey(signer[:])
	if err != nil {
		t.Fatal(err)
	}
	roster, tickets, err := authority.NewRoster(gm.Emmansun(), bytes.NewReader(salts),
		append([]authority.Operator{{ID: "op-1", Role: "case_handler", Key: key}, {ID: "op-2", Role: "case_handler"}}, more...))
	if err != nil {
		t.Fatal(err)
	}
	return roster, tickets
}

// TestFormatCommitments pins domains and preimages.
func TestFormatCommitments(t *testing.T) {
	t.Parallel()
	e, salt := gm.Emmansun(), bytes.Repeat([]byte{3}, 32)
	r := fullRecord()
	b, err := r.Encode()
	if err != nil {
		t.Fatal(err)
	}
	want := e.Sum([]byte("SM-1\x00xinqiao/authority/v1\x00"), salt, b)
	if got, err := r.Commitment(e, salt); err != nil || got != want {
		t.Errorf("commitment to a record: %x, %v, want %x", got, err, want)
	}
	urgent := emergency()
	tag := e.Sum([]byte("SM-1\x00xinqiao/incident/v1\x00"), urgent.Incident.Salt[:], []byte("120-1\x00person\x00"+nobody))
	if got := urgent.Tag(e); got != tag {
		t.Errorf("tag of an incident: %x, want %x", got, tag)
	}
	roster, tickets := oldRoster(t, townspeople(t)...)
	for i, ticket := range tickets {
		after := ""
		if i%2 == 0 {
			after = "\x00" + string(ticket.Key[:])
		}
		if i >= 2 {
			after += "\x00" + string(town)
		}
		digest := e.Sum([]byte("SM-1\x00xinqiao/roster/v1\x00"), ticket.Salt[:], []byte(string(ticket.Operator)+"\x00"+string(ticket.Role)+after))
		if !slices.Contains(roster.Digests, digest) {
			t.Errorf("the digest of %s is not on the roster", ticket.Operator)
		}
	}
}
