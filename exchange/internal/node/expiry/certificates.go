package expiry

import (
	"crypto/x509"
	"encoding/pem"
	"os"
	"strings"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
)

// certs returns a department's certificates from the ledger, or else from this node's files.
func (v *Inventory) certs(dept exchange.Dept) ledger.CertPair {
	h := v.host
	if h.Ledger != nil {
		if held, ok := h.Ledger.AppliedCerts(dept); ok {
			return held.Pairs()[0]
		}
	}
	switch dept {
	case exchange.Authority:
		return ledger.CertPair{Sign: h.ID.Anchors.AuthoritySignDER, Enc: h.ID.Anchors.AuthorityEncDER}
	case h.Config.Department:
		return h.ID.Credentials.Load().Pair
	}
	return ledger.CertPair{}
}

func (v *Inventory) chainsInUse() [][]byte {
	return [][]byte{v.certs(exchange.Authority).Sign, v.certs(v.host.Config.Department).Sign}
}

// addCertificates adds the certificates of a department or the authority, and the CAs above them.
func (v *Inventory) addCertificates(d dates, dept exchange.Dept) {
	kind := "certificate"
	if dept == exchange.Authority {
		kind = "authority"
	}
	pair := v.certs(dept)
	for _, chain := range [][]byte{pair.Sign, pair.Enc} {
		root := cert.Rollovers(chain)
		if len(root) == 0 {
			root = v.host.ID.Anchors.RootDER
		}
		for _, der := range [][]byte{chain, cert.Issuer(chain), root} {
			switch c, _ := cert.Describe(der); c.Kind { // no kind if there is no issuing CA
			case cert.KindDepartment:
				d.add(kind, c.Usage, c.NotAfter)
			case cert.KindIssuingCA:
				d.add("issuing-ca", c.Name, c.NotAfter)
			case cert.KindRoot:
				d.add("root", c.Name, c.NotAfter)
			}
		}
	}
}

// addFiles adds the other TLS certificates and CAs that a configuration names.
func (d dates) addFiles(c host.Config) {
	if c.Syslog != nil {
		d.add("tls-file", "syslog.ca", fileEnd(c.Syslog.CA))
		d.add("tls-file", "syslog.cert", fileEnd(c.Syslog.Cert))
	}
	if c.Timestamps != nil {
		d.add("tls-file", "timestamps.ca", fileEnd(c.Timestamps.CA))
		d.add("tls-file", "timestamps.cert", fileEnd(c.Timestamps.Cert))
	}
	if c.Portal != nil {
		d.add("tls-file", "portal.cert", fileEnd(c.Portal.Cert))
	}
	for _, from := range c.PersonCRLFrom {
		d.add("tls-file", "person_crl_from.ca", fileEnd(from.CA))
	}
	for _, s := range c.Systems {
		if s.Webhook != nil {
			d.add("tls-file", "systems."+s.Name+".webhook.ca", fileEnd(s.Webhook.CA))
		}
	}
	for name, source := range c.Sources {
		for setting, path := range source.Files() {
			if strings.HasSuffix(setting, ".ca") || strings.HasSuffix(setting, ".cert") {
				d.add("tls-file", "sources."+name+"."+setting, fileEnd(*path))
			}
		}
	}
}

// fileEnd returns the expiry of the leaf in a file, or of the last to expire in a bundle of CAs. It is zero if the file
// cannot be read, which its user reports.
func fileEnd(path string) (end time.Time) {
	file, _ := os.ReadFile(path)
	if converted, err := cert.ToPEM(file); err == nil {
		file = converted
	}
	for block, rest := pem.Decode(file); block != nil; block, rest = pem.Decode(rest) {
		switch c, err := x509.ParseCertificate(block.Bytes); {
		case err != nil:
		case !c.IsCA:
			return c.NotAfter
		case c.NotAfter.After(end):
			end = c.NotAfter
		}
	}
	return end
}
