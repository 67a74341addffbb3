package governance

import (
	"bytes"
	"crypto/rand"
	"errors"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

type testKey struct{ *gm.PrivateKey }

func (k testKey) Sign(domain string, body []byte) (gm.Signature, error) {
	return gm.Emmansun().Sign(k.PrivateKey, gm.Preimage(domain, body))
}

// told signs one change as author and returns it as a node would tell of it.
func (k testKey) told(t *testing.T, origin string, author exchange.Dept, c ledger.FactChange) ledger.Signed {
	t.Helper()
	id := ledger.NewID()
	b, err := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindFact, ID: id, Author: author, Origin: 1795426200000, Fact: &c}.Encode()
	if err != nil {
		t.Fatal(err)
	}
	raw, err := ledger.NewFrame(gm.Emmansun(), k, origin, author, gm.Digest{1}, 1, gm.Digest{}, [][]byte{b})
	if err != nil {
		t.Fatal(err)
	}
	var f ledger.Frame
	var body ledger.FrameBody
	if err := canon.Unmarshal(raw, &f); err != nil {
		t.Fatal(err)
	}
	if err := canon.Unmarshal(f.Body, &body); err != nil {
		t.Fatal(err)
	}
	// The root of one leaf is the leaf's hash.
	return ledger.Signed{Record: canon.MustMarshal(ledger.FrameRecord{Body: f.Body, Sig: f.Sig, Leaves: []gm.Digest{body.Root}}), Entry: b}
}

// TestVerifyMembers: of what another node tells, a newcomer takes the authority's signed
// word about members of this ledger, and nothing else: no member makes itself a voter.
func TestVerifyMembers(t *testing.T) {
	t.Parallel()
	var keys [2]testKey
	for i := range keys {
		k, err := gm.GenerateKey(rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		keys[i] = testKey{k}
	}
	authority, liar := keys[0], keys[1]
	const origin = "city.gov.example/ledger"
	a := &Anchors{Genesis: Genesis{Origin: origin}, Authority: cert.Identity{Key: authority.Public()}}
	member := func(dept exchange.Dept) ledger.FactChange {
		return ledger.FactChange{Type: ledger.FactMember, Key: string(dept), Action: ledger.Set,
			Content: canon.MustMarshal(ledger.Member{Name: "n", Voter: true, Raft: "10.1.0.7:1", Peer: "10.1.0.7:2"})}
	}
	own := ledger.FactChange{Type: ledger.FactCert, Key: string(exchange.Authority), Action: ledger.Set, Content: canon.MustMarshal(ledger.Certs{Sign: []byte("liar"), Enc: []byte("liar")})}
	changed := authority.told(t, origin, exchange.Authority, member("gongan"))
	changed.Entry = liar.told(t, origin, exchange.Authority, member("weijian")).Entry
	list := []ledger.Signed{
		authority.told(t, origin, exchange.Authority, member("renshe")),
		liar.told(t, origin, exchange.Authority, member("shuiwu")),                                                                         // in its name
		liar.told(t, origin, exchange.Authority, own),                                                                                      // with a certificate of its own making
		authority.told(t, "other.example/ledger", exchange.Authority, member("zhujian")),                                                   // for another ledger
		authority.told(t, origin, "minzheng", member("minzheng")),                                                                          // not as the authority
		authority.told(t, origin, exchange.Authority, ledger.FactChange{Type: ledger.FactMember, Key: "huanbao", Action: ledger.Withdraw}), // a withdrawal
		changed, {},
	}
	told := a.VerifyMembers(gm.Emmansun(), list, time.UnixMilli(1795426200000))
	if len(told.Members) != 1 || !told.Members["renshe"].Voter || len(told.Certs) != 0 {
		t.Errorf("taken: %+v", told)
	}
}

// A city's genesis has more entries than one frame holds.
func TestGenesisFramesFormAChain(t *testing.T) {
	t.Parallel()
	private, err := gm.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	key, f := testKey{private}, BootstrapConfig{Origin: "city.gov.example/ledger"}
	entries := make([][]byte, 2*ledger.MaxFrameEntries+1)
	for i := range entries {
		entries[i] = key.told(t, f.Origin, exchange.Authority, ledger.Feature06.Enable()).Entry
	}
	frames, err := f.frames(gm.Emmansun(), key, entries)
	if err != nil || len(frames) != 3 {
		t.Fatalf("got %d frames, %v; want 3", len(frames), err)
	}
	var previous gm.Digest
	var all [][]byte
	for i, raw := range frames {
		body, _, err := ledger.OpenFrame(gm.Emmansun(), raw, key.Public())
		var frame ledger.Frame
		if err := errors.Join(err, canon.Unmarshal(raw, &frame)); err != nil {
			t.Fatal(err)
		}
		if body.Seq != uint64(i+1) || body.Prev != previous {
			t.Errorf("frame %d has number %d and follows %x, want %x", i+1, body.Seq, body.Prev, previous)
		}
		previous, all = ledger.FrameHash(gm.Emmansun(), frame.Body, frame.Sig), append(all, frame.Entries...)
	}
	if !slices.EqualFunc(all, entries, bytes.Equal) {
		t.Error("the frames do not hold the entries in order")
	}
}
