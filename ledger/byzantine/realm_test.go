package byzantine

import (
	"errors"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/gm/gmtest"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/verify"
)

const origin = "byzantine.xinqiao/sm"

// The members. minzheng answers zhujian; gongan leads and lies. Of four members one
// may lie, and three make a quorum.
const (
	holder    exchange.Dept = "minzheng"
	requester exchange.Dept = "zhujian"
	bystander exchange.Dept = "renshe"
	liar      exchange.Dept = "gongan"
)

func depts() []exchange.Dept { return []exchange.Dept{liar, holder, bystander, requester} }

// honest are the members but the liar.
func honest() []exchange.Dept { return []exchange.Dept{holder, bystander, requester} }

// party is one department's key and certificate.
type party struct {
	dept exchange.Dept
	keys *keyring.Keyring
	cert []byte
	seq  uint64    // of the frames that the test has signed with it
	last gm.Digest // of them
}

// realm is the identities of a test.
type realm struct {
	root    *cert.Root
	second  gm.Engine // shared by the nodes
	parties map[exchange.Dept]*party
}

func newRealm(t *testing.T) *realm {
	t.Helper()
	fatal := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	caKeys, err := keyring.Generate(gm.Emmansun())
	fatal(err)
	ca, root, err := cert.NewCA("test root", caKeys.TLSSigner(), time.Now(), 1000*time.Hour)
	fatal(err)
	r := &realm{second: gmtest.Memoize(gm.Tjfoc()), parties: map[exchange.Dept]*party{}}
	if r.root, err = cert.ParseRoot(root); err != nil {
		t.Fatal(err)
	}
	for _, d := range append(depts(), exchange.Authority) {
		keys, err := keyring.Generate(gm.Emmansun())
		fatal(err)
		der, err := ca.Issue(cert.Request{Dept: string(d), Usage: cert.Signing, Key: keys.SignPublic(), Lifetime: 500 * time.Hour}, time.Now())
		fatal(err)
		r.parties[d] = &party{dept: d, keys: keys, cert: der}
	}
	return r
}

func (r *realm) identify(der []byte, at time.Time) (string, gm.PublicKey, error) {
	who, err := r.root.Verify(der, at)
	if err == nil && who.Usage != cert.Signing {
		err = errors.New("not a signing certificate")
	}
	return who.Dept, who.Key, err
}

// trust is what an outsider takes as given.
func (r *realm) trust() verify.Trust {
	e := gm.Emmansun()
	t := verify.Trust{Format: verify.FormatTrust, Origin: origin, Root: r.root.DER(), Quorum: checkpoint.Quorum(len(depts())),
		Authority: verify.Fingerprint(e, r.parties[exchange.Authority].cert)}
	for _, d := range depts() {
		t.Members = append(t.Members, verify.Member{Dept: d, Name: string(d), Certificates: []string{verify.Fingerprint(e, r.parties[d].cert)}})
	}
	return t
}

// note is a head with the signatures of by, whatever their nodes think of it.
func (r *realm) note(t *testing.T, head checkpoint.Checkpoint, by ...exchange.Dept) checkpoint.Note {
	t.Helper()
	n := checkpoint.Note{Checkpoint: head}
	for _, d := range by {
		p := r.parties[d]
		c, err := checkpoint.Cosign(p.keys, gm.Emmansun(), string(d), p.keys.SignPublic(), time.Now(), head)
		if err != nil {
			t.Fatal(err)
		}
		n.Cosignatures = append(n.Cosignatures, c)
	}
	return n
}

// frame signs entries as the party's next frame, after those that the test has
// signed; names is whose it says that it is.
func (p *party) frame(t *testing.T, names *party, entries ...ledger.Entry) []byte {
	t.Helper()
	var raw [][]byte
	for _, e := range entries {
		b, err := e.Encode()
		if err != nil {
			t.Fatal(err)
		}
		raw = append(raw, b)
	}
	f, err := ledger.NewFrame(gm.Emmansun(), p.keys, origin, names.dept, gm.Emmansun().Sum(names.cert), names.seq+1, names.last, raw)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// sign is frame in the party's own name, which counts.
func (p *party) sign(t *testing.T, entries ...ledger.Entry) []byte {
	t.Helper()
	b := p.frame(t, p, entries...)
	var f ledger.Frame
	if err := canon.Unmarshal(b, &f); err != nil {
		t.Fatal(err)
	}
	p.seq, p.last = p.seq+1, ledger.FrameHash(gm.Emmansun(), f.Body, f.Sig)
	return b
}

func id(name string) ledger.ID {
	d := gm.Emmansun().Sum([]byte(name))
	return ledger.ID(d[:16])
}

func responseOf(name string) gm.Digest { return gm.Emmansun().Sum([]byte("response"), []byte(name)) }

func set(author exchange.Dept, name string, c ledger.FactChange) ledger.Entry {
	c.Action = ledger.Set
	return ledger.Entry{Suite: gm.Suite, Kind: ledger.KindFact, ID: id(name), Author: author, Fact: &c}
}

func ack(author exchange.Dept, name string) ledger.Entry {
	return ledger.Entry{Suite: gm.Suite, Kind: ledger.KindAck, ID: id(name), Author: author, Origin: time.Now().UnixMilli(),
		Ack: &ledger.Ack{Holder: holder, Entries: []ledger.ID{id("any")}}}
}

// founding returns the frames of a ledger in which holder may answer requester, under
// a consent that ends at the time.
func (r *realm) founding(t *testing.T, consentEnds time.Time) (frames [][]byte) {
	t.Helper()
	serial := byte(0)
	fact := func(author exchange.Dept, c ledger.FactChange) ledger.Entry {
		serial++
		return set(author, "founding "+string(rune(serial)), c)
	}
	authority := []ledger.Entry{fact(exchange.Authority, ledger.FactChange{Type: ledger.FactBaseline, Key: string(exchange.Authority), Content: []byte("baseline")})}
	for _, d := range depts() {
		authority = append(authority,
			fact(exchange.Authority, ledger.FactChange{Type: ledger.FactMember, Key: string(d), Content: canon.MustMarshal(ledger.Member{Name: string(d), Voter: true})}),
			fact(exchange.Authority, ledger.FactChange{Type: ledger.FactCert, Key: string(d), Content: canon.MustMarshal(ledger.Certs{Sign: r.parties[d].cert})}))
	}
	authority = append(authority, fact(exchange.Authority, ledger.FactChange{Type: ledger.FactGrant, Key: id("grant").String(), Provider: holder, Grantee: requester}))
	authority = append(authority, fact(exchange.Authority, ledger.FeatureFrameChains.Enable()))
	frames = append(frames, r.parties[exchange.Authority].sign(t, authority...))
	for _, d := range depts() {
		var own []ledger.Entry
		for _, f := range []ledger.FactType{ledger.FactRules, ledger.FactRestrictions, ledger.FactRoster, ledger.FactStatus} {
			own = append(own, fact(d, ledger.FactChange{Type: f, Key: string(d), Content: []byte{byte(f)}}))
		}
		if d == requester {
			own = append(own,
				fact(d, ledger.FactChange{Type: ledger.FactAuthority, Key: id("consent").String(), Provider: holder, Grantee: requester, NotAfter: consentEnds.Unix()}),
				fact(d, ledger.FactChange{Type: ledger.FactCase, Key: id("case").String(), Provider: holder, Grantee: requester}))
		}
		frames = append(frames, r.parties[d].sign(t, own...))
	}
	return frames
}
