package maintain

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

// Invitation is what a department was given so that its node can join: the files'
// bytes. Trust, Order and Members may be left out.
type Invitation struct {
	Genesis         []byte
	Sign, Enc       []byte // PEM
	WebCert, WebKey []byte // PEM
	Trust           []byte // what verifiers go by
	Order           []byte // the authority's order that admits the department
	Members         []byte // a governance snapshot, for the addresses of members that have moved since the genesis
}

// Joining is what an invitation amounts to, once all of it was checked.
type Joining struct {
	Origin      string        `json:"origin"`
	Genesis     string        `json:"genesis"`   // SM3 of the file, hexadecimal: the authority says it by telephone
	Authority   string        `json:"authority"` // fingerprint of its signing certificate
	Founding    bool          `json:"founding"`  // the genesis admits the department
	Ordered     bool          `json:"ordered"`   // the order that was given admits it
	Vote        bool          `json:"vote"`      // what was signed about its vote
	Until       time.Time     `json:"until"`     // when the first of its certificates ends
	Reached     []string      `json:"reached"`   // members whose node was reached
	Unreachable []string      `json:"unreachable"`
	Department  exchange.Dept `json:"department"`

	listed governance.Membership // from Invitation.Members
}

// Errors of CheckInvitation.
var (
	// ErrGenesis: the genesis is malformed, or not what its authority has signed.
	ErrGenesis = errors.New("the genesis file is invalid")
	// ErrOtherGenesis: the configuration's genesis is there already and is another.
	ErrOtherGenesis = errors.New("this node already has a different genesis file")
	// ErrGenesisDigest: the genesis is not the one that the authority has told.
	ErrGenesisDigest = errors.New("the genesis file does not have the expected SM3 hash")
	// ErrNotOurs: a certificate is another department's, for another key, or for
	// another use.
	ErrNotOurs = errors.New("a certificate is not for this node")
	// ErrAddress: the authority signed another address than the node advertises.
	ErrAddress = errors.New("the address differs from the one that the authority signed")
	// ErrNotAdmitted: what should admit the department does not.
	ErrNotAdmitted = errors.New("the department is not admitted")
	// ErrUnreached: no member's node answers.
	ErrUnreached = errors.New("cannot reach any member's node")
)

// CheckInvitation checks, before anything is put in its place, that a department's
// node would be its own with it, on the ledger that was meant, where the authority
// says: whoever carried the files may have changed them. digest, if it is not
// empty, is the SM3 of the genesis as the authority has told it.
func CheckInvitation(c host.Config, in Invitation, digest string, now time.Time) (Joining, error) {
	engine := gm.Emmansun()
	sum := engine.Sum(in.Genesis)
	j := Joining{Department: c.Department, Genesis: hex.EncodeToString(sum[:])}
	if digest != "" && digest != j.Genesis {
		return j, fmt.Errorf("%w: its hash is %s", ErrGenesisDigest, j.Genesis)
	}
	if have, err := os.ReadFile(c.Genesis); err == nil && !bytes.Equal(have, in.Genesis) {
		return j, ErrOtherGenesis
	}
	a, err := openGenesis(in.Genesis, now)
	if err != nil {
		return j, err
	}
	j.Origin, j.Authority = a.Origin, verify.Fingerprint(engine, a.AuthoritySignDER)
	certs, err := checkOwn(c, in, a, now)
	if err != nil {
		return j, err
	}
	if j.Until, err = checkWeb(c, in, now); err != nil {
		return j, err
	}
	for _, der := range [][]byte{certs.Sign, certs.Enc} {
		if who, err := cert.Inspect(der); err == nil && who.NotAfter.Before(j.Until) {
			j.Until = who.NotAfter
		}
	}
	if len(in.Trust) > 0 {
		if err := sameTrust(a, in.Trust, j.Authority); err != nil {
			return j, err
		}
	}
	if len(in.Members) > 0 {
		s, err := governance.ReadSnapshot(in.Members)
		if err != nil {
			return j, fmt.Errorf("members.json: %w", err)
		}
		j.listed = a.VerifyMembers(engine, s.Signed, now)
	}
	return j, j.admitted(c, in, a, certs)
}

func openGenesis(raw []byte, now time.Time) (*governance.Anchors, error) {
	g, err := governance.ParseGenesis(raw)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrGenesis, err)
	}
	a, err := g.Verify(now)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrGenesis, err)
	}
	return a, nil
}

// checkOwn checks that the two certificates are the department's, of this exchange,
// and for the keys in its keyring.
func checkOwn(c host.Config, in Invitation, a *governance.Anchors, now time.Time) (ledger.Certs, error) {
	var certs ledger.Certs
	var keys [2]gm.PublicKey
	for i, f := range []struct {
		pem   []byte
		der   *[]byte
		usage cert.Usage
	}{{in.Sign, &certs.Sign, cert.Signing}, {in.Enc, &certs.Enc, cert.Encryption}} {
		der, err := cert.DecodeChain(f.pem)
		if err != nil {
			return certs, fmt.Errorf("%s certificate: %w", f.usage, err)
		}
		who, err := a.ParsedRoot().Verify(der, now)
		switch {
		case err != nil:
			return certs, fmt.Errorf("verify the %s certificate against the genesis root: %w", f.usage, err)
		case who.Dept != string(c.Department) || who.Usage != f.usage:
			return certs, fmt.Errorf("%w: want %s's %s certificate, got %s's %s certificate",
				ErrNotOurs, c.Department, f.usage, who.Dept, who.Usage)
		}
		*f.der, keys[i] = der, who.Key
	}
	ring, err := host.OpenKeyring(c, gm.Emmansun())
	if err != nil {
		return certs, fmt.Errorf("open the keyring: %w", err)
	}
	defer ring.Close()
	if err := ring.Use(keys[0], keys[1]); err != nil {
		return certs, fmt.Errorf("%w: the certificates do not match the keys in the keyring: %w", ErrNotOurs, err)
	}
	return certs, nil
}

// checkWeb checks the certificate of HTTPS and returns when it ends.
func checkWeb(c host.Config, in Invitation, now time.Time) (time.Time, error) {
	pair, err := cert.WebKeyPair(in.WebCert, in.WebKey)
	if err != nil {
		return time.Time{}, fmt.Errorf("web certificate and key: %w", err)
	}
	leaf, err := x509.ParseCertificate(pair.Certificate[0])
	if err != nil {
		return time.Time{}, fmt.Errorf("web certificate: %w", err)
	}
	if err := checkWebHost(c, leaf); err != nil {
		return time.Time{}, fmt.Errorf("%w: advertise.web or listen.web: %w", ErrNotOurs, err)
	}
	if now.After(leaf.NotAfter) {
		return time.Time{}, fmt.Errorf("%w: the web certificate expired at %s", ErrNotOurs, leaf.NotAfter)
	}
	return leaf.NotAfter, nil
}

// checkWebHost checks that an HTTPS certificate is for the node's address, unless that is a wildcard.
func checkWebHost(c host.Config, leaf *x509.Certificate) error {
	if name, _, err := net.SplitHostPort(host.Advertised(c).Web); err == nil {
		return leaf.VerifyHostname(name)
	}
	return nil
}

// sameTrust holds a verifier's file to the genesis.
func sameTrust(a *governance.Anchors, b []byte, authority string) error {
	t, err := verify.ParseTrust(b)
	if err != nil {
		return fmt.Errorf("trust file: %w", err)
	}
	if t.Origin != a.Origin || !bytes.Equal(t.Root, a.RootDER) || t.Authority != authority {
		return fmt.Errorf("%w: the trust file and the genesis belong to different ledgers or authorities",
			ErrNotAdmitted)
	}
	return nil
}

// admitted compares what the authority has signed about the department with its
// configuration: in the order if there is one, else in the genesis. Neither need be
// there, when the order went to the ledger without this department.
func (j *Joining) admitted(c host.Config, in Invitation, a *governance.Anchors, certs ledger.Certs) error {
	member, founding := a.Members[c.Department]
	signed := a.Certs[c.Department]
	if j.Founding = founding; len(in.Order) > 0 {
		var err error
		if member, signed, err = readAdmission(a, in.Order, c.Department); err != nil {
			return err
		}
		j.Ordered = true
	} else if listed, ok := j.listed.Certs[c.Department]; ok && !founding && !hasLedger(c) {
		member, signed, j.Ordered = j.listed.Members[c.Department], listed, true
	}
	if !j.Founding && !j.Ordered || host.HasLocal(c) && len(in.Order) == 0 { // a standby is signed after the admission
		return nil
	}
	j.Vote = member.Voter
	// A department that has renewed since the founding has newer ones than the genesis.
	if (j.Ordered || !hasLedger(c)) && (!bytes.Equal(signed.Sign, certs.Sign) || !bytes.Equal(signed.Enc, certs.Enc)) {
		return fmt.Errorf("%w: the authority signed different certificates for it", ErrNotAdmitted)
	}
	if err := host.CheckAdvertised(c, member); err != nil && (j.Ordered || !hasLedger(c)) {
		return fmt.Errorf("%w: %w", ErrAddress, err)
	}
	return nil
}

// CreateData creates the data directory of a node that has never had one; see host.CreateData.
func CreateData(ctx context.Context, c host.Config, o host.Options) error {
	unlock, err := host.Lock(ctx, c, o.Log)
	if err != nil {
		return err
	}
	defer unlock()
	return host.CreateData(c)
}

// hasLedger reports whether this node has ever had a ledger: what was signed at the
// founding may have changed on it since.
func hasLedger(c host.Config) bool {
	_, err := os.Stat(host.LedgerFile(c))
	return err == nil
}

// readAdmission returns what an order of the authority of the genesis says of a department.
func readAdmission(a *governance.Anchors, raw []byte, dept exchange.Dept) (m ledger.Member, certs ledger.Certs, err error) {
	engine := gm.Emmansun()
	body, entries, err := ledger.OpenFrame(engine, raw, a.Authority.Key)
	switch {
	case errors.Is(err, ledger.ErrSignature):
		return m, certs, fmt.Errorf("%w: the change is not signed with the authority's key in the genesis; "+
			"if that key was renewed, omit the file", ErrNotAdmitted)
	case err != nil:
		return m, certs, fmt.Errorf("%w: %w", governance.ErrOrder, err)
	case body.Origin != a.Origin || body.Dept != exchange.Authority:
		return m, certs, fmt.Errorf("%w: the change is for the ledger %s", ErrNotAdmitted, body.Origin)
	}
	for _, e := range entries {
		if e.Fact == nil || e.Fact.Key != string(dept) || e.Fact.Action != ledger.Set {
			continue
		}
		switch e.Fact.Type {
		case ledger.FactMember:
			m, err = ledger.DecodeMember(e.Fact.Content)
		case ledger.FactCert:
			certs, err = ledger.DecodeCerts(e.Fact.Content)
		}
		if err != nil {
			return m, certs, err
		}
	}
	if m.Peer == "" || certs.Sign == nil {
		return m, certs, fmt.Errorf("%w: the change does not admit %s with these certificates", ErrNotAdmitted, dept)
	}
	return m, certs, nil
}

// reachWithin bounds one attempt to reach a member.
const reachWithin = 2 * time.Second

// listening reports whether anything accepts connections at addr, which may be empty.
func listening(ctx context.Context, addr string) bool {
	conn, err := (&net.Dialer{Timeout: reachWithin}).DialContext(ctx, "tcp", addr)
	if err == nil {
		_ = conn.Close() // nothing was sent
	}
	return err == nil
}

// Reach fills in which members of the genesis answer at their addresses, and fails if
// this node's own addresses cannot be listened on, or when nobody answers a
// department that joins a running ledger. The leader comes to a new node by itself;
// that some member answers shows that the network between is open.
func (j *Joining) Reach(ctx context.Context, c host.Config, genesis []byte, now time.Time) error {
	a, err := openGenesis(genesis, now)
	if err != nil {
		return err
	}
	for _, p := range [][2]string{{"listen.raft", c.Listen.Raft}, {"listen.peer", c.Listen.Peer}, {"listen.web", c.Listen.Web}} {
		l, err := net.Listen("tcp", p[1])
		if err != nil {
			return fmt.Errorf("%s: %w", p[0], err)
		}
		if err := l.Close(); err != nil {
			return fmt.Errorf("%s: %w", p[0], err)
		}
	}
	maps.Copy(a.Members, j.listed.Members)
	for dept, m := range a.Members {
		if dept == c.Department {
			continue
		}
		if listening(ctx, m.Raft) && listening(ctx, m.Peer) ||
			listening(ctx, m.Standby.Raft) && listening(ctx, m.Standby.Peer) {
			j.Reached = append(j.Reached, string(dept))
		} else {
			j.Unreachable = append(j.Unreachable, string(dept))
		}
	}
	slices.Sort(j.Reached)
	slices.Sort(j.Unreachable)
	if len(j.Reached) == 0 && !j.Founding {
		return ErrUnreached
	}
	return nil
}
