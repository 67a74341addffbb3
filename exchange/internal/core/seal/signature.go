package seal

import (
	"archive/zip"
	"bytes"
	"crypto/x509"
	"encoding/base64"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/ofd"
)

// A signature is one entry of a list. Its description (Signature.xml) has the hashes of the files that it covers, and
// its value (SignedValue.dat) signs the description.
type signature struct {
	body  *ofd.Element // DocBody
	list  *list
	index int

	name, valueName    string
	description, value []byte
	info               *ofd.Element // SignedInfo
	seal               signedSeal   // zero if the value has another form
	covered            map[*zip.File]bool
	fault              fault
}

func (v *verifier) readSignature(s *signature) fault {
	v.own[v.File(s.name)] = true
	x, raw, err := v.parse(s.name)
	if err != nil {
		return failure(s.name, err)
	}
	s.description = raw
	s.info = x.Root.First("SignedInfo")
	s.valueName = v.Locate(s.name, x.Root.First("SignedValue").Value())
	v.own[v.File(s.valueName)] = true
	if s.value, err = v.read(s.valueName); err != nil {
		return failure(s.valueName, err)
	}
	if decoded, err := base64.StdEncoding.DecodeString(string(s.value)); err == nil {
		s.value = decoded
	}
	s.seal = parseSeal(s.value)
	// Viewers may draw the picture from this copy of the seal. One that differs must be covered like any other file.
	name := v.Locate(s.name, s.info.First("Seal").First("BaseLoc").Value())
	if separate, err := v.read(name); err == nil && bytes.Contains(s.value, separate) {
		v.own[v.File(name)] = true
	}
	return fault{}
}

// checkSignature checks the files and the value independently, so that a change shows if either is understood.
func (v *verifier) checkSignature(s *signature) fault {
	files, compared := v.checkReferences(s)
	if s.seal.signed == nil {
		return worse(files, v.checkOtherValue(s))
	}
	signed := s.seal.signer.verifies(v.engine, s.seal.signed, s.seal.signature)
	made := s.seal.maker.verifies(v.engine, s.seal.made, s.seal.makerSignature)
	method := v.methodIn(s.seal.hash, s.description)
	_, err := x509.ParseCertificate(s.seal.signer.FullBytes) // it parses RSA and ECDSA, but not SM2
	keyed := s.seal.version == 1 && s.checkMethod() == keyedSM3
	var value fault
	switch {
	case keyed && !compared && !signed: // a vendor's own hash function throughout
		value = fault{reason: otherForm}
	case method == "":
		value = fault{edited, s.name}
	case !s.seal.signer.hasKey() && err != nil: // a change: otherwise damage to the certificate would hide an edit
		value = fault{noSignerKey, s.valueName}
	case !signed && err != nil:
		value = fault{badSignature, s.valueName}
	case !signed || !strong(method) || !s.seal.supported:
		value = fault{reason: otherForm}
	case !s.seal.maker.hasKey():
		value = fault{reason: badCertificate}
	case !made:
		value = fault{reason: makerSignature}
	default:
		value = fault{reason: v.roots.evaluate(v.engine, s.seal)}
	}
	return worse(files, value)
}

// checkOtherValue tells a signature of another form from a destroyed seal. It must contain the description's hash,
// unless it does not claim to be a seal and has a form that carries no hash.
func (v *verifier) checkOtherValue(s *signature) fault {
	const (
		signedDataGM  = "\x06\x0a\x2a\x81\x1c\xcf\x55\x06\x01\x04\x02\x02" // GB/T 35275
		signedData    = "\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02"     // RFC 5652
		messageDigest = "\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x09\x04"
	)
	value := string(s.value)
	indefinite := strings.HasPrefix(value, "\x30\x80") && strings.HasSuffix(value, "\x00\x00")
	whole := parseDER(s.value).IsCompound || indefinite
	bound := whole && v.methodIn(s.value, s.description) != ""
	cms := whole && (strings.Contains(value, signedDataGM) || strings.Contains(value, signedData))
	_, err := gm.ParseClientSignature(s.value)
	bare := err == nil || slices.Contains([]int{128, 256, 384, 512}, len(value)) // SM2 or RSA
	plain := s.list.entries[s.index].Attribute("Type") == "Sign" && s.info.First("Seal") == nil
	switch {
	case plain && (bound || bare || cms && !strings.Contains(value, messageDigest)):
		return fault{reason: noSeal}
	case bound:
		return fault{reason: otherForm}
	case cms:
		return fault{edited, s.name}
	}
	return fault{missing, s.valueName}
}
