package overview

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
)

const domainReport = "xinqiao/member-report/v1"

// maxAge is how far a report's time may be from the verifier's clock.
const maxAge = 5 * time.Minute

// Collected is what a node has gathered about all members. Nothing in it can be trusted before [Verify].
type Collected struct {
	Members []Gathered `json:"members"`
	// Authority has the sharing authority's own dates on the collecting node's ledger.
	Authority Deadlines `json:"authority"`
}

// Gathered is what a node has gathered about one member.
type Gathered struct {
	Department exchange.Dept `json:"department"`
	Name       string        `json:"name"`
	NameEN     string        `json:"nameEn"`
	Ledger     Deadlines     `json:"ledger"` // as the collecting node's ledger has them
	Report     *Signed       `json:"report,omitempty"`
	Missing    Reason        `json:"missing,omitempty"` // why there is no report
}

func (g Gathered) name() lang.Text { return lang.Text{ZH: g.Name, EN: g.NameEN} }

// Signed is a report with its member's signature.
type Signed struct {
	Report      []byte `json:"report"`      // JSON, exactly as signed
	Certificate []byte `json:"certificate"` // the chain of the member's signing key, DER
	Signature   []byte `json:"signature"`
}

// A Reason says why a member is unknown.
type Reason string

// The reasons that a collecting node gives.
const (
	Unreachable Reason = "unreachable"
	TimedOut    Reason = "timed-out"
	OldRelease  Reason = "old-release" // the member's node does not know the route
	Declined    Reason = "declined"    // the member's node has responded with an error
)

// The reasons that verification finds.
const (
	Withheld       Reason = "withheld" // the collecting node has left the member out
	Malformed      Reason = "malformed"
	BadCertificate Reason = "bad-certificate" // it is invalid, or another department's
	ReplacedKey    Reason = "replaced-key"    // the other members know another certificate
	Altered        Reason = "altered"
	Replayed       Reason = "replayed" // it was made for another challenge, ledger or department
	WrongTime      Reason = "wrong-time"
)

// NewChallenge returns a random challenge.
func NewChallenge() string {
	var b [16]byte
	rand.Read(b[:])
	return hex.EncodeToString(b[:])
}

// CheckChallenge returns an error unless a challenge consists of 16 to 64 hexadecimal bytes.
func CheckChallenge(challenge string) error {
	b, err := hex.DecodeString(challenge)
	if err != nil || len(b) < 16 || len(b) > 64 {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "overview.Collect",
			Msg: "the challenge is not 32 to 128 hexadecimal digits", Hint: "send 16 random bytes in hexadecimal"}
	}
	return nil
}

// Sign signs a report with the key of a certificate chain.
func Sign(r Report, key ledger.Signer, chain []byte) (Signed, error) {
	body, err := json.Marshal(r)
	if err != nil {
		return Signed{}, fmt.Errorf("encode the report: %w", err)
	}
	signature, err := key.Sign(domainReport, body)
	return Signed{Report: body, Certificate: chain, Signature: signature[:]}, err
}

// A Check is what reports are verified against.
type Check struct {
	Engine    gm.Engine
	Root      *cert.Root
	Origin    string
	Challenge string
	Now       time.Time
	// Trusted lists the departments in the verifier's trust file, or on its own ledger.
	Trusted []exchange.Dept
}

// Open returns dept's report, or the reason why s is not its response to the challenge.
func (c Check) Open(dept exchange.Dept, s Signed) (Report, Reason) {
	id, err := c.Root.Verify(s.Certificate, c.Now)
	if err != nil || id.Dept != string(dept) || id.Usage != cert.Signing {
		return Report{}, BadCertificate
	}
	if len(s.Signature) != gm.SignatureSize ||
		!c.Engine.Verify(id.Key, gm.Preimage(domainReport, s.Report), gm.Signature(s.Signature)) {
		return Report{}, Altered
	}
	r, ok := decodeReport(s.Report)
	switch {
	case !ok:
		return Report{}, Malformed
	case r.Challenge != c.Challenge || r.Origin != c.Origin || r.Department != dept:
		return Report{}, Replayed
	case c.Now.Sub(r.At).Abs() > maxAge:
		return Report{}, WrongTime
	}
	return r, ""
}
