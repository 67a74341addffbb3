package cert

import (
	"cmp"
	"crypto/x509/pkix"
	"encoding/asn1"
	"fmt"
	"math/big"
	"strings"

	tx509 "github.com/tjfoc/gmsm/x509"

	"xinqiao/crypto/gm"
)

// Kinds of SM2 certificates outside the exchange's profile. They do not show that the issuer holds a licence.
const (
	KindLicensedCA Kind = "licensed-ca"
	KindLicensed   Kind = "licensed"
)

// DescribeLicensed describes any certificate (DER) with an SM2 key, without verifying it. Errors are ErrProfile.
func DescribeLicensed(der []byte) (Description, error) {
	c, _, err := readExternal(der)
	if err != nil {
		return Description{}, err
	}
	d := Description{
		Kind: KindLicensedCA, Name: displayName(c.Subject), Issuer: displayName(c.Issuer),
		Serial: fmt.Sprintf("%x", c.SerialNumber), Fingerprint: fmt.Sprintf("%x", gm.Emmansun().Sum(der)),
		NotBefore: c.NotBefore, NotAfter: c.NotAfter,
	}
	for _, host := range hostsOf("", c.DNSNames, c.IPAddresses) {
		d.Hosts = append(d.Hosts, printable(host))
	}
	if !c.IsCA {
		var usages []string
		for _, usage := range []Usage{Signing, Encryption} {
			if permitsUsage(c, usage) {
				usages = append(usages, usage.String())
			}
		}
		d.Kind, d.Usage = KindLicensed, strings.Join(usages, ",")
	}
	return d, nil
}

// InspectLicensedRevocations reads any CRL (DER) for display, without verifying it. Number is 0 if the CRL has no
// number or one of more than 64 bits. Errors are ErrList.
func InspectLicensedRevocations(der []byte) (*Revocations, error) {
	list, err := tx509.ParseDERCRL(der) // unlike crypto/x509, it reads version 1
	if err != nil {
		return nil, fmt.Errorf("%w: malformed", ErrList)
	}
	tbs := list.TBSCertList
	var issuer pkix.Name
	issuer.FillFromRDNSequence(&tbs.Issuer)
	r := &Revocations{Issuer: displayName(issuer), ThisUpdate: tbs.ThisUpdate, NextUpdate: tbs.NextUpdate}
	if n := new(big.Int); readExtension(tbs.Extensions, extCRLNumber, &n) && n.IsUint64() {
		r.Number = n.Uint64()
	}
	for _, e := range tbs.RevokedCertificates {
		entry := Revoked{Serial: fmt.Sprintf("%x", e.SerialNumber), At: e.RevocationTime, Reason: Unspecified}
		if code := asn1.Enumerated(0); readExtension(e.Extensions, extReasonCode, &code) {
			entry.Reason = reasonName(int(code))
		}
		r.List = append(r.List, entry)
	}
	return r, nil
}

// readExtension decodes the extension 2.5.29.n into value, and reports whether it is present and well-formed.
func readExtension(list []pkix.Extension, n int, value any) bool {
	for _, e := range list {
		if number(e.Id) == n {
			_, err := asn1.Unmarshal(e.Value, value)
			return err == nil
		}
	}
	return false
}

// reasonName names a reason code of RFC 5280, including those that the exchange's CA never writes.
func reasonName(code int) Reason {
	for _, reason := range Reasons() {
		if known, _ := reason.code(); known == code {
			return reason
		}
	}
	return cmp.Or(map[int]Reason{6: "certificateHold", 8: "removeFromCRL", 10: "aACompromise"}[code], Unspecified)
}

func displayName(name pkix.Name) string { return printable(cmp.Or(name.CommonName, name.String())) }
