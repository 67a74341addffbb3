package seal

import (
	"bytes"
	"crypto/sha256"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/ofd"
)

// A certificate is read without a profile, because any SM2 key shows whether a seal is intact.
type certificate struct{ der }

// The positions of a certificate's fields after its version.
const (
	issuerField = iota + 2
	validityField
	subjectField
	keyField
)

const maxCertificate = 64 << 10

// parseCertificate also reads PEM and base64.
func parseCertificate(b []byte) certificate {
	if len(b) > maxCertificate {
		return certificate{}
	}
	if blocks, err := cert.DecodeAll(b); err == nil && len(blocks) > 0 {
		b = blocks[0].Bytes
	}
	return certificate{parseDER(b)}
}

func (c certificate) field(i int) der {
	if c.at(0).at(0).Class == asn1.ClassContextSpecific {
		i++
	}
	return c.at(0).at(i)
}

// commonName also reads UTF-8 or GBK text in a string whose type does not allow it.
func (c certificate) commonName() (name string) {
	const oidCommonName = "\x55\x04\x03"
	for set := range c.field(subjectField).children() {
		for attribute := range set.children() {
			if string(attribute.at(0).Bytes) != oidCommonName {
				continue
			}
			value := attribute.at(1)
			if _, err := asn1.Unmarshal(value.FullBytes, &name); err != nil {
				name = string(value.Bytes)
			}
		}
	}
	return ofd.DecodeName(name)
}

func (c certificate) key() (gm.PublicKey, error) {
	return gm.ParsePublicPEM(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: c.field(keyField).FullBytes}))
}

func (c certificate) hasKey() bool {
	_, err := c.key()
	return err == nil
}

func (c certificate) issuedBy(ca certificate) bool {
	return bytes.Equal(c.field(issuerField).FullBytes, ca.field(subjectField).FullBytes)
}

func (c certificate) validAt(t time.Time) bool {
	return within(t, c.field(validityField).at(0).time(), c.field(validityField).at(1).time())
}

func within(t, from, until time.Time) bool {
	return !from.IsZero() && !t.Before(from) && !t.After(until)
}

// verifies accepts r and s as 64 bytes, or as two integers with or without padding.
func (c certificate) verifies(e gm.Engine, message, signature []byte) bool {
	key, err := c.key()
	if err != nil {
		return false
	}
	sig, err := gm.ParseClientSignature(signature)
	if err != nil {
		const size = gm.SignatureSize / 2
		for i := range 2 {
			number := bytes.TrimLeft(parseDER(signature).at(i).Bytes, "\x00")
			if len(number) > size {
				return false
			}
			copy(sig[(i+1)*size-len(number):], number)
		}
	}
	return e.Verify(key, message, sig)
}

// Roots are the CAs that certify the makers and signers of trusted seals. The zero value trusts none.
type Roots struct{ cas []certificate }

// ParseRoots reads a file of root certificates and the intermediate CAs below them, which seals do not carry.
func ParseRoots(file []byte) (r Roots, err error) {
	blocks, err := cert.DecodeAll(file)
	if err != nil {
		return Roots{}, err
	}
	for _, block := range blocks {
		b, err := cert.DecodeBundle(pem.EncodeToMemory(block))
		if err != nil {
			return Roots{}, err
		}
		if len(b.Roots)+len(b.Intermediates) == 0 {
			return Roots{}, exchange.Errorf("the file may contain only the certificates of CAs")
		}
		r.cas = append(r.cas, certificate{parseDER(block.Bytes)})
	}
	if !slices.ContainsFunc(r.cas, func(c certificate) bool { return c.issuedBy(c) }) {
		return Roots{}, exchange.Errorf("the file contains no root certificate")
	}
	return r, nil
}

// evaluate decides the trust in a seal whose two signatures are valid.
func (r Roots) evaluate(e gm.Engine, s signedSeal) reason {
	_, _, signerErr := cert.InspectLicensed(s.signer.FullBytes, cert.Signing)
	_, _, makerErr := cert.InspectLicensed(s.maker.FullBytes, cert.Signing)
	unusable := errors.Join(signerErr, makerErr)
	switch at := s.signedAt; {
	case errors.Is(unusable, cert.ErrProfile):
		return badCertificate
	case !s.listsSigner(e):
		return signerUnlisted
	case !within(at, s.from, s.until) || !s.signer.validAt(at) || !s.maker.validAt(at):
		return outOfDate
	case unusable != nil:
		return notForSigning
	case !r.complete(at, s.signer) || !r.complete(at, s.maker):
		return noChain
	}
	return sound
}

func (s signedSeal) listsSigner(e gm.Engine) bool {
	sm3 := e.Sum(s.signer.FullBytes)
	sha := sha256.Sum256(s.signer.FullBytes)
	for entry := range s.signers.children() {
		digest := entry.at(1).Bytes
		if bytes.Equal(entry.Bytes, s.signer.FullBytes) || bytes.Equal(digest, sm3[:]) || bytes.Equal(digest, sha[:]) {
			return true
		}
	}
	return false
}

// complete reports whether a chain, leaf first, can be continued to a root and is then valid.
func (r Roots) complete(at time.Time, chain ...certificate) bool {
	const maxIntermediates = 2
	var between []byte
	for _, c := range chain[1:] {
		between = append(between, c.FullBytes...)
	}
	return slices.ContainsFunc(r.cas, func(ca certificate) bool {
		if !chain[len(chain)-1].issuedBy(ca) {
			return false
		}
		if !ca.issuedBy(ca) {
			return len(chain) <= maxIntermediates && r.complete(at, append(slices.Clip(chain), ca)...)
		}
		_, _, err := cert.VerifyLicensed(ca.FullBytes, chain[0].FullBytes, between, cert.Signing, at)
		return err == nil
	})
}
