// Package renewal defines the request with which a department asks for its next certificates, and the reply of the
// sharing authority. Both travel through nodes that nobody has to trust.
//
// The present key signs a request, so that only the department, or a thief of that key, can make one. The authority
// rules out the thief by comparing the request's hash on the telephone. A reply has no signature: it consists of
// certificates, and the department checks each against its request and the CAs that it already trusts.
package renewal

import (
	"bytes"
	"encoding/hex"
	"encoding/pem"
	"maps"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/joinfile"
)

const (
	// MaxAge is how long the authority accepts a request.
	MaxAge = 90 * 24 * time.Hour
	// MaxSize limits a request and a reply, in bytes.
	MaxSize = 64 << 10
	// maxAhead allows for the clock of the authority's offline computer.
	maxAhead = 24 * time.Hour

	requestDomain = "xinqiao/renewal-request/v1"
)

// The documents of a request. A reply also has docDept.
const (
	docOrigin      = "origin"
	docDept        = "department"
	docMade        = "made"
	docSignCSR     = "sign.csr"
	docEncCSR      = "enc.csr"
	docWebKey      = "web.pub"
	docWebHosts    = "web-hosts"
	docPresentSign = "present-sign.pem"
	docPresentWeb  = "present-web.pem"
	docSignature   = "signature"
)

// A Request asks for a department's next certificates. Nothing in it may be believed before Verify has accepted it,
// but its names are safe to print.
type Request struct {
	Dept      exchange.Dept
	Made      time.Time
	Sign, Enc cert.CSR
	// WebKey is the public key for the HTTPS certificate, as PEM. If it is empty, the department gets that certificate
	// from another CA: WebHosts and PresentWeb are then empty too, and the reply has no HTTPS certificate.
	WebKey      []byte
	WebHosts    []string
	PresentSign []byte // the chain whose key has signed the request, DER
	PresentWeb  []byte // the HTTPS certificate in use, DER
	// Hash covers the whole request. The department and the authority compare it by telephone.
	Hash string

	origin    string
	signed    []byte
	signature gm.Signature
}

// A Draft is what a department puts into a request. See Request for the fields.
type Draft struct {
	Origin          string
	Dept            exchange.Dept
	Made            time.Time
	SignCSR, EncCSR []byte // PEM
	WebKey          []byte
	WebHosts        []string
	PresentSign     []byte
	PresentWeb      []byte
}

// Sign returns the request's file. sign uses the key of PresentSign.
func (d Draft) Sign(sign func(domain string, body []byte) (gm.Signature, error)) ([]byte, error) {
	f := joinfile.File{Format: joinfile.RenewalRequest, Documents: map[string]string{
		docOrigin: d.Origin, docDept: string(d.Dept), docMade: d.Made.UTC().Format(time.RFC3339),
		docSignCSR: string(d.SignCSR), docEncCSR: string(d.EncCSR),
		docPresentSign: string(cert.EncodePEM(d.PresentSign))}}
	if len(d.WebKey) > 0 {
		f.Documents[docWebKey] = string(d.WebKey)
		f.Documents[docWebHosts] = strings.Join(d.WebHosts, " ")
		f.Documents[docPresentWeb] = string(cert.EncodePEM(d.PresentWeb))
	}
	body, err := f.Encode()
	if err != nil {
		return nil, err
	}
	signature, err := sign(requestDomain, body)
	if err != nil {
		return nil, err
	}
	f.Documents[docSignature] = hex.EncodeToString(signature[:])
	return f.Encode()
}

// ReadRequest parses a request, and checks that its maker holds the new keys. It does not check who that was.
func ReadRequest(file []byte) (Request, error) {
	f, err := decode(file, joinfile.RenewalRequest, docOrigin, docDept, docMade, docSignCSR, docEncCSR, docWebKey,
		docWebHosts, docPresentSign, docPresentWeb, docSignature)
	if err != nil {
		return Request{}, err
	}
	r := Request{Dept: exchange.Dept(f.Documents[docDept]), origin: f.Documents[docOrigin]}
	for _, read := range []func(joinfile.File) error{r.readSignature, r.readKeys, r.readWeb} {
		if err := read(f); err != nil {
			return Request{}, err
		}
	}
	if r.Made, err = time.Parse(time.RFC3339, f.Documents[docMade]); err != nil {
		return Request{}, damaged(docMade)
	}
	r.Hash, err = f.Fingerprint()
	return r, err
}

// decode reads a file that has no documents but the known ones.
func decode(file []byte, kind joinfile.Kind, known ...string) (joinfile.File, error) {
	if len(file) > MaxSize {
		return joinfile.File{}, exchange.Errorf("the file is too large for the format %s", kind)
	}
	f, err := joinfile.Decode(file, kind)
	if err != nil {
		return f, err
	}
	for name := range f.Documents {
		if !slices.Contains(known, name) {
			return f, exchange.Errorf("the file has the unknown document %.40q", name)
		}
	}
	return f, nil
}

func damaged(document string) error {
	return exchange.Errorf("the document %s in the file is missing or damaged", document)
}

func (r *Request) readSignature(f joinfile.File) (err error) {
	signature, err := hex.DecodeString(f.Documents[docSignature])
	// Another spelling would give the same request a second hash.
	if err != nil || len(signature) != gm.SignatureSize || hex.EncodeToString(signature) != f.Documents[docSignature] {
		return damaged(docSignature)
	}
	r.signature = gm.Signature(signature)
	if r.PresentSign, err = cert.DecodePEM([]byte(f.Documents[docPresentSign])); err != nil {
		return damaged(docPresentSign)
	}
	f.Documents = maps.Clone(f.Documents)
	delete(f.Documents, docSignature)
	r.signed, err = f.Encode()
	return err
}

func (r *Request) readKeys(f joinfile.File) (err error) {
	if r.Sign, err = readCSR(f, docSignCSR, gm.PublicKey{}); err != nil {
		return err
	}
	if r.Enc, err = readCSR(f, docEncCSR, r.Sign.Key); err != nil {
		return err
	}
	if r.Sign.Dept != string(r.Dept) || r.Enc.Dept != string(r.Dept) {
		return exchange.Errorf("the request asks for certificates of another department")
	}
	if r.Sign.Usage != cert.Signing || r.Enc.Usage != cert.Encryption || r.Sign.Key == r.Enc.Key {
		return exchange.Errorf("the request must name one signing key and one encryption key")
	}
	return nil
}

// readCSR also accepts a request for an encryption key that signKey has signed, because a device signs with no other.
func readCSR(f joinfile.File, name string, signKey gm.PublicKey) (cert.CSR, error) {
	der, err := cert.DecodeCSR([]byte(f.Documents[name]))
	if err != nil {
		return cert.CSR{}, damaged(name)
	}
	csr, err := cert.ParsePairedCSR(der, signKey)
	if err != nil {
		return cert.CSR{}, damaged(name) // err may quote the sender's text
	}
	return csr, nil
}

func (r *Request) readWeb(f joinfile.File) error {
	key := f.Documents[docWebKey]
	if key+f.Documents[docWebHosts]+f.Documents[docPresentWeb] == "" {
		return nil
	}
	if block, _ := pem.Decode([]byte(key)); block == nil {
		return damaged(docWebKey)
	}
	r.WebKey = []byte(key)
	present, err := parseWeb(f.Documents[docPresentWeb])
	if err != nil || CheckHosts(HostsOf(present)) != nil {
		return damaged(docPresentWeb)
	}
	r.PresentWeb = present.Raw
	r.WebHosts = strings.Fields(f.Documents[docWebHosts])
	if len(r.WebHosts) == 0 {
		return damaged(docWebHosts)
	}
	return CheckHosts(r.WebHosts)
}

// CheckHosts refuses what cannot be a name in an HTTPS certificate.
func CheckHosts(hosts []string) error {
	form := regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{0,252}$`)
	for _, h := range hosts {
		if net.ParseIP(h) == nil && !form.MatchString(h) {
			return exchange.Errorf("%.60q is neither an IP address nor a host name in lower case", h)
		}
	}
	return nil
}

// Verify checks that the department made the request, for the ledger of origin and not too long ago. inForce is the
// department's signing chain on that ledger (DER), which may have expired. Once the renewal is recorded, that is
// another chain, so a request cannot be used again. The caller checks that inForce is not revoked.
func (r Request) Verify(origin string, inForce []byte, now time.Time) error {
	present, err := cert.Inspect(inForce)
	if err != nil || present.Dept != string(r.Dept) || present.Usage != cert.Signing {
		return exchange.Errorf("the ledger has no valid signing certificate of %s", r.Dept)
	}
	message := gm.Preimage(requestDomain, r.signed)
	switch {
	case r.origin != origin:
		return exchange.Errorf("the request is for another exchange")
	case !bytes.Equal(r.PresentSign, inForce):
		return exchange.Errorf("the request was not made with the certificate that the ledger has for %s now", r.Dept)
	case gm.VerifyBoth(gm.Emmansun(), gm.Tjfoc(), present.Key, message, r.signature) != gm.AgreeValid:
		return exchange.Errorf("the request is not signed by %s, or was altered", r.Dept)
	case r.Sign.Key == present.Key || r.Enc.Key == present.Key:
		return exchange.Errorf("the request asks for a certificate of the present key")
	case r.Made.Sub(now) > maxAhead:
		return exchange.Errorf("the request is dated %s, which is in the future: check the clocks",
			r.Made.Format(time.DateOnly))
	case r.TooOld(now):
		return exchange.Errorf("the request is older than 90 days: %s must run xinqiao renew --request again", r.Dept)
	}
	return nil
}

// TooOld reports whether the authority no longer accepts the request.
func (r Request) TooOld(now time.Time) bool { return now.Sub(r.Made) > MaxAge }
