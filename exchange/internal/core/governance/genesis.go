package governance

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// Genesis is what the sharing authority gives to every member before the first
// start: the trust anchors, and its own first frames, which admit the members.
// Whoever holds the same genesis checks the same ledger.
type Genesis struct {
	Format        string   `json:"format"` // "xinqiao-genesis/1"
	Origin        string   `json:"origin"` // names the ledger in every signature
	Root          string   `json:"root"`   // SM2 root certificate, PEM
	AuthoritySign string   `json:"authoritySign"`
	AuthorityEnc  string   `json:"authorityEnc"`
	Frames        [][]byte `json:"frames"` // signed by the authority, base64
}

const genesisFormat = "xinqiao-genesis/1"

// Anchors are the trust anchors and first members of a verified genesis.
type Anchors struct {
	Genesis
	RootDER, AuthoritySignDER, AuthorityEncDER []byte
	Authority                                  cert.Identity
	Members                                    map[exchange.Dept]ledger.Member
	Certs                                      map[exchange.Dept]ledger.Certs
	Size                                       uint64           // number of entries in Frames
	Features                                   []ledger.Feature // that Frames enable

	root *cert.Root
}

// ParsedRoot returns the certificate in RootDER, as Genesis.Verify has checked it.
func (a *Anchors) ParsedRoot() *cert.Root { return a.root }

// ReadGenesis reads and checks a genesis file.
func ReadGenesis(path string) (Genesis, error) {
	g, err := loadGenesis(path)
	if err == nil {
		_, err = g.Verify(time.Now())
	}
	return g, err
}

// ReadAnchors reads a genesis file, and returns the result of Genesis.Verify.
func ReadAnchors(path string, now time.Time) (*Anchors, error) {
	g, err := loadGenesis(path)
	if err != nil {
		return nil, err
	}
	return g.Verify(now)
}

func loadGenesis(path string) (Genesis, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return Genesis{}, fmt.Errorf("read the genesis: %w", err)
	}
	g, err := ParseGenesis(raw)
	if err != nil {
		return Genesis{}, fmt.Errorf("%s: %w", filepath.Base(path), err)
	}
	return g, nil
}

// ParseGenesis decodes a genesis; Genesis.Verify checks it.
func ParseGenesis(raw []byte) (g Genesis, err error) {
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&g); err != nil {
		return Genesis{}, fmt.Errorf("genesis: %w", err)
	}
	return g, nil
}

// Write writes the genesis file, readable by all: it holds nothing secret.
func (g Genesis) Write(path string) error {
	b, err := json.MarshalIndent(g, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(path, append(b, '\n'), 0o644)
}

// Verify checks the authority's certificate and signatures, and returns the trust anchors. The certificate may have
// expired by now: the ledger judges the signatures at the time of its first entries.
func (g Genesis) Verify(now time.Time) (*Anchors, error) {
	if g.Format != genesisFormat {
		return nil, fmt.Errorf("genesis: format is not %q", genesisFormat)
	}
	var err error
	a := &Anchors{Genesis: g, Members: map[exchange.Dept]ledger.Member{}, Certs: map[exchange.Dept]ledger.Certs{}}
	for text, der := range map[string]*[]byte{g.Root: &a.RootDER, g.AuthoritySign: &a.AuthoritySignDER, g.AuthorityEnc: &a.AuthorityEncDER} {
		if *der, err = cert.DecodePEM([]byte(text)); err != nil {
			return nil, fmt.Errorf("genesis: %w", err)
		}
	}
	a.root, err = cert.ParseRoot(a.RootDER)
	if err == nil {
		a.Authority, err = a.root.VerifyIssued(a.AuthoritySignDER, now)
	}
	if err != nil {
		return nil, fmt.Errorf("genesis: the authority's certificate: %w", err)
	}
	if a.Authority.Dept != string(exchange.Authority) || a.Authority.Usage != cert.Signing {
		return nil, errors.New("genesis: the authority's certificate is not the authority's signing certificate")
	}
	return a, a.readMembers()
}

// readMembers takes the first members out of the authority's frames: what a
// node trusts until it has the ledger itself.
func (a *Anchors) readMembers() error {
	for _, raw := range a.Frames {
		body, entries, err := ledger.OpenFrame(gm.Emmansun(), raw, a.Authority.Key)
		if err != nil {
			return fmt.Errorf("genesis: %w", err)
		}
		if body.Origin != a.Origin || body.Dept != exchange.Authority {
			return errors.New("genesis: a frame belongs to another ledger or is not signed by the authority")
		}
		a.Size += uint64(len(entries))
		for _, e := range entries {
			if e.Fact == nil {
				continue
			}
			switch dept := exchange.Dept(e.Fact.Key); e.Fact.Type {
			case ledger.FactMember:
				a.Members[dept], err = ledger.DecodeMember(e.Fact.Content)
			case ledger.FactCert:
				a.Certs[dept], err = ledger.DecodeCerts(e.Fact.Content)
			case ledger.FactFeature:
				a.Features = append(a.Features, ledger.FeatureOf(e.Fact.Key))
			}
			if err != nil {
				return fmt.Errorf("genesis: %w", err)
			}
		}
	}
	if len(a.Members) == 0 {
		return errors.New("genesis: it admits no member")
	}
	return nil
}

// Admission is one department as the authority admits it.
type Admission struct {
	Dept   exchange.Dept
	Member ledger.Member
	Certs  ledger.Certs
}

// BootstrapConfig is what the sharing authority decides before the first start.
type BootstrapConfig struct {
	Origin    string
	Root      []byte // DER
	Sign      []byte // the authority's own certificates, DER
	Enc       []byte
	Members   []Admission
	Witnesses []exchange.Dept // the members that cosign checkpoints; none means all
	Baseline  []byte          // content of the baseline fact
	Grants    []authority.Grant
	At        time.Time
}

// Bootstrap signs the genesis of a new ledger as the authority.
func Bootstrap(e gm.Engine, s ledger.Signer, f BootstrapConfig) (Genesis, error) {
	pemOf := func(der []byte) string { return string(cert.EncodePEM(der)) }
	g := Genesis{Format: genesisFormat, Origin: f.Origin, Root: pemOf(f.Root), AuthoritySign: pemOf(f.Sign), AuthorityEnc: pemOf(f.Enc)}
	changes := []ledger.FactChange{
		{Type: ledger.FactCert, Key: string(exchange.Authority), Action: ledger.Set, Content: canon.MustMarshal(ledger.Certs{Sign: f.Sign, Enc: f.Enc})},
	}
	baseline, parts := splitBaseline(e,
		ledger.FactChange{Type: ledger.FactBaseline, Key: string(exchange.Authority), Action: ledger.Set,
			Content: f.Baseline})
	for _, part := range parts {
		changes = append(changes, ledger.SetPart(e, part))
	}
	changes = append(changes, baseline)
	for _, m := range f.Members {
		changes = append(changes,
			ledger.FactChange{Type: ledger.FactMember, Key: string(m.Dept), Action: ledger.Set, Serial: 1, Content: canon.MustMarshal(m.Member)},
			ledger.FactChange{Type: ledger.FactCert, Key: string(m.Dept), Action: ledger.Set, Content: canon.MustMarshal(m.Certs)})
	}
	for _, grant := range f.Grants {
		change, err := grantChange(grant)
		if err != nil {
			return g, err
		}
		changes = append(changes, change)
	}
	for _, feature := range ledger.Features() {
		changes = append(changes, feature.Enable())
	}
	if len(f.Witnesses) > 0 {
		changes = append(changes, ledger.NameWitnesses(f.Witnesses, 0))
	}
	entries := make([][]byte, 0, len(changes))
	for i := range changes {
		id := ledger.NewID()
		b, err := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindFact, ID: id, Author: exchange.Authority,
			Origin: f.At.UnixMilli(), Fact: &changes[i]}.Encode()
		if err != nil {
			return g, err
		}
		entries = append(entries, b)
	}
	var err error
	if g.Frames, err = f.frames(e, s, entries); err != nil {
		return g, err
	}
	if _, err = g.Verify(f.At); err != nil {
		return g, err
	}
	if _, err = cert.Verify(f.Root, f.Sign, f.At); err != nil {
		err = fmt.Errorf("genesis: the authority's certificate: %w", err)
	}
	return g, err
}

// frames signs the entries of a genesis, in as many frames as they need.
func (f BootstrapConfig) frames(e gm.Engine, s ledger.Signer, entries [][]byte) (frames [][]byte, err error) {
	var prev gm.Digest
	for len(entries) > 0 {
		n := 0
		for size := 0; n < min(len(entries), ledger.MaxFrameEntries) && size < ledger.MaxFrame/2; n++ {
			size += len(entries[n])
		}
		seq := uint64(len(frames) + 1)
		raw, err := ledger.NewFrame(e, s, f.Origin, exchange.Authority, e.Sum(f.Sign), seq, prev, entries[:n])
		if err != nil {
			return nil, err
		}
		var frame ledger.Frame
		if err := canon.Unmarshal(raw, &frame); err != nil {
			return nil, err
		}
		frames, entries, prev = append(frames, raw), entries[n:], ledger.FrameHash(e, frame.Body, frame.Sig)
	}
	return frames, nil
}

// Membership is who belongs to the ledger by the authority's signed word, as others have
// told a node whose own ledger does not know it yet: a department that joins when
// those of the genesis do not lead any more, or a node that was away for long. A lying
// member can leave out or repeat what once held. It decides only with whom this node
// talks until its own ledger says so; what they say is verified as ever.
type Membership struct {
	Members map[exchange.Dept]ledger.Member
	Certs   map[exchange.Dept]ledger.Certs
	Serials map[exchange.Dept]uint64 // of Members; the higher one was signed later
}

// Merge adds the departments of other, unless m has a newer membership for them.
func (m *Membership) Merge(other Membership) {
	if m.Members == nil {
		*m = newMembership()
	}
	for dept, member := range other.Members {
		if other.Serials[dept] >= m.Serials[dept] {
			m.Members[dept], m.Serials[dept] = member, other.Serials[dept]
		}
	}
	maps.Copy(m.Certs, other.Certs)
}

func newMembership() Membership {
	return Membership{Members: map[exchange.Dept]ledger.Member{}, Certs: map[exchange.Dept]ledger.Certs{},
		Serials: map[exchange.Dept]uint64{}}
}

// VerifyMembers takes what the authority has signed out of what a node has told.
func (a *Anchors) VerifyMembers(engine gm.Engine, list []ledger.Signed, now time.Time) Membership {
	told := newMembership()
	keys := []gm.PublicKey{a.Authority.Key}
	if certs, _ := authorityCerts(list); certs.Sign != nil && !bytes.Equal(certs.Sign, a.AuthoritySignDER) {
		keys = append(keys, AuthorityKeys(a.RootDER, list, now)...)
	}
	for _, s := range list {
		for _, key := range keys {
			body, e, err := s.Open(engine, key)
			if err != nil || body.Origin != a.Origin || body.Dept != exchange.Authority || e.Fact == nil || e.Fact.Action != ledger.Set {
				continue
			}
			switch dept := exchange.Dept(e.Fact.Key); e.Fact.Type {
			case ledger.FactMember:
				if m, err := ledger.DecodeMember(e.Fact.Content); err == nil {
					told.Members[dept], told.Serials[dept] = m, e.Fact.Serial
				}
			case ledger.FactCert:
				if c, err := ledger.DecodeCerts(e.Fact.Content); err == nil {
					told.Certs[dept] = c
				}
			}
			break
		}
	}
	return told
}
