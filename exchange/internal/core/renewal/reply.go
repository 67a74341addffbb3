package renewal

import (
	"crypto/x509"
	"encoding/hex"
	"slices"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/joinfile"
)

// The documents of a reply, besides docDept.
const (
	docRequest = "request-sm3"
	docSign    = "sign.pem"
	docEnc     = "enc.pem"
	docWeb     = "web.pem"
)

// An Outcome says what a department's node has done with a reply. The zero value is unknown.
type Outcome string

// The outcomes.
const (
	Installed         Outcome = "installed"
	AlreadyInstalled  Outcome = "already-installed"
	WaitingForStandby Outcome = "waiting-for-standby" // the node keeps the reply, and installs it by itself
)

// A Reply has the certificates for one request. Nothing in it may be believed before Check has accepted it.
type Reply struct {
	Dept      exchange.Dept
	Hash      string            // of the request
	Sign, Enc []byte            // chains, DER
	Web       *x509.Certificate // nil if the request has no WebKey
}

// Reply returns the file that answers the request. sign and enc are chains (DER). web is PEM, and empty if the request
// has no WebKey.
func (r Request) Reply(sign, enc, web []byte) ([]byte, error) {
	f := joinfile.File{Format: joinfile.RenewalReply, Documents: map[string]string{docDept: string(r.Dept),
		docRequest: r.Hash, docSign: string(cert.EncodePEM(sign)), docEnc: string(cert.EncodePEM(enc))}}
	if len(web) > 0 {
		f.Documents[docWeb] = string(web)
	}
	return f.Encode()
}

// ReadReply parses a reply.
func ReadReply(file []byte) (Reply, error) {
	f, err := decode(file, joinfile.RenewalReply, docDept, docRequest, docSign, docEnc, docWeb)
	if err != nil {
		return Reply{}, err
	}
	r := Reply{Dept: exchange.Dept(f.Documents[docDept]), Hash: f.Documents[docRequest]}
	if hash, err := hex.DecodeString(r.Hash); err != nil || len(hash) != gm.HashSize {
		return Reply{}, damaged(docRequest)
	}
	if r.Sign, err = readChain(f, docSign, r.Dept); err != nil {
		return Reply{}, err
	}
	if r.Enc, err = readChain(f, docEnc, r.Dept); err != nil {
		return Reply{}, err
	}
	if text, ok := f.Documents[docWeb]; ok {
		if r.Web, err = parseWeb(text); err != nil {
			return Reply{}, damaged(docWeb)
		}
	}
	return r, nil
}

func readChain(f joinfile.File, name string, dept exchange.Dept) ([]byte, error) {
	chain, err := cert.DecodePEM([]byte(f.Documents[name]))
	if err != nil {
		return nil, damaged(name)
	}
	id, err := cert.Inspect(chain)
	if err != nil {
		return nil, damaged(name)
	}
	if id.Dept != string(dept) {
		return nil, exchange.Errorf("the reply has a certificate of another department")
	}
	return chain, nil
}

// Trust is what a department checks a reply against.
type Trust struct {
	Now     time.Time
	Root    *cert.Root
	Revoked func(cert.Identity, time.Time) error
	WebCA   []byte            // the file web-ca.pem
	Web     *x509.Certificate // the HTTPS certificate in use
}

// Check accepts a reply only if it has the certificates that the department's own request asked for.
func (r Reply) Check(req Request, t Trust) error {
	if r.Dept != req.Dept || r.Hash != req.Hash {
		return exchange.Errorf("the reply is for another request than the one that is open at %s", req.Dept)
	}
	if err := checkChain(r.Sign, req.Sign, t); err != nil {
		return exchange.Errorf("the new signing certificate: %w", err)
	}
	if err := checkChain(r.Enc, req.Enc, t); err != nil {
		return exchange.Errorf("the new encryption certificate: %w", err)
	}
	return r.checkWeb(req, t)
}

func checkChain(chain []byte, asked cert.CSR, t Trust) error {
	id, err := t.Root.Verify(chain, t.Now)
	if err != nil {
		return err
	}
	if id.Dept != asked.Dept || id.Usage != asked.Usage || id.Key != asked.Key {
		return exchange.Errorf("it is not for the requested key and use")
	}
	if err := t.Revoked(id, t.Now); err != nil {
		return err
	}
	described, err := cert.Describe(chain)
	if err != nil {
		return err
	}
	return keepsHosts(described.Hosts, asked.Hosts)
}

func keepsHosts(have, want []string) error {
	for _, host := range want {
		if !slices.Contains(have, host) {
			return exchange.Errorf("the new certificate lacks the name %s", host)
		}
	}
	return nil
}
