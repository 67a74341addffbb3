package demo

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// In the directory "citizens" lie the certificate and the key with which the wife signs
// consents herself, as she would on a mobile shield, and her CA's revocation list.
const citizens = "citizens"

// makeCitizens plays a licensed CA that certifies people's own keys.
func (f *bootstrapper) makeCitizens() error {
	caKey, err := gm.GenerateKey(rand.Reader)
	if err != nil {
		return err
	}
	ca, root, err := cert.NewCA("Xinqiao demo citizens", gm.NewSigner(f.engine, caKey), f.now, 10*year)
	if err != nil {
		return err
	}
	key, err := gm.GenerateKey(rand.Reader)
	if err != nil {
		return err
	}
	chain, err := ca.IssuePerson(cert.Person{ID: Wife().ID, Key: key.Public()}, f.now, year)
	if err != nil {
		return err
	}
	list, err := ca.IssueRevocations(nil, 1, f.now, f.now.Add(year))
	if err != nil {
		return err
	}
	f.certifier = f.engine.Sum(root)
	if err := os.MkdirAll(f.path(citizens), 0o700); err != nil {
		return err
	}
	return writeAll(map[string]file{f.path(citizens, "wife.pem"): {cert.EncodePEM(chain), 0o644},
		f.path(citizens, "wife.key"): {gm.MarshalPrivatePEM(key), 0o600}, f.path(citizens, "crl.pem"): {cert.EncodeRevocations(list), 0o644}})
}

// certifiers is the part of the baseline that names the CA.
func (f *bootstrapper) certifiers() string {
	return fmt.Sprintf("certifiers:\n  - {code: demo-citizens, zh: 演示公民证书, en: Demo citizens' CA, root: %x}\n", f.certifier)
}

// SignOwn signs with the wife's own key what a node has given her to sign.
func (n *Network) SignOwn(nonce string, statement []byte) (s exchange.OwnSignature, err error) {
	dir := filepath.Join(n.Dir, citizens)
	file, err := os.ReadFile(filepath.Join(dir, "wife.key"))
	if err != nil {
		return s, err
	}
	key, err := gm.ParsePrivatePEM(file)
	if err != nil {
		return s, err
	}
	sig, err := gm.Emmansun().Sign(key, statement)
	if err != nil {
		return s, err
	}
	if file, err = os.ReadFile(filepath.Join(dir, "wife.pem")); err != nil {
		return s, err
	}
	chain, err := cert.DecodePerson(file)
	return exchange.OwnSignature{Certificate: chain, Nonce: nonce, Value: sig.ASN1()}, err
}
