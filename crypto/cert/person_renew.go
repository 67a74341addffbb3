package cert

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"time"

	"golang.org/x/crypto/cryptobyte"
	cbasn1 "golang.org/x/crypto/cryptobyte/asn1"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/internal/armor"
)

// RenewPersonLists returns a file of revocation lists, as ReadPersonLists takes it, in which a list
// that was just fetched stands in the place of the one before it, of the same CA and for the same
// part of its certificates. Where that is there already the file comes back as it is.
//
// The list is DER, as CAs publish it, PEM or base64, and ca the certificate of who has to have signed
// it: whoever is on the way to the CA could send anything. It has to be current at now, and never goes
// back behind the one that is there (ErrListOlder). Errors are those of ReadPersonLists besides.
func RenewPersonLists(file, list, ca []byte, now time.Time) ([]byte, error) {
	if _, isDER := splitSigned(list); !isDER {
		if block, _ := pem.Decode(armor.Text(list)); block != nil && block.Type == pemCRL {
			list = block.Bytes
		} else {
			list, _ = armor.Decode(list)
		}
	}
	blocks, err := decodeFile(ca, 1, pemCertificate)
	if err != nil {
		return nil, err
	}
	issuer, key, err := parseExternal(blocks[0].Bytes)
	if err != nil {
		return nil, err
	}
	// First of all: read whole, a list takes ten times its size in memory.
	if !listSigned(list, key) {
		return nil, fmt.Errorf("%w: %q has not signed it", ErrList, printable(issuer.Subject.CommonName))
	}
	next, err := x509.ParseRevocationList(list)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrList, err)
	}
	switch {
	case !bytes.Equal(next.RawIssuer, issuer.RawSubject):
		return nil, fmt.Errorf("%w: it is not by %q", ErrList, printable(issuer.Subject.CommonName))
	case now.Before(next.ThisUpdate) || !now.Before(next.NextUpdate):
		return nil, fmt.Errorf("%w: from %s until %s", ErrListExpired, next.ThisUpdate.UTC().Format(time.RFC3339), next.NextUpdate.UTC().Format(time.RFC3339))
	}
	if _, err := partOf(next); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrList, err)
	}
	var kept []byte
	if len(bytes.TrimSpace(file)) > 0 {
		if blocks, err = decodeFile(file, maxLists, pemCRL); err != nil {
			return nil, err
		}
		for _, b := range blocks {
			have, err := x509.ParseRevocationList(b.Bytes)
			if err != nil {
				return nil, fmt.Errorf("%w: %w", ErrList, err)
			}
			if !bytes.Equal(have.RawIssuer, next.RawIssuer) || !bytes.Equal(distribution(have), distribution(next)) || !bothAccept(key, have.RawTBSRevocationList, have.Signature) {
				kept = append(kept, pem.EncodeToMemory(b)...)
				continue
			}
			if bytes.Equal(have.Raw, next.Raw) {
				return file, nil
			}
			if older(next, have) {
				return nil, fmt.Errorf("%w: from %s", ErrListOlder, next.ThisUpdate.UTC().Format(time.RFC3339))
			}
		}
	}
	kept = append(kept, pem.EncodeToMemory(&pem.Block{Type: pemCRL, Bytes: next.Raw})...)
	_, err = ReadPersonLists(kept)
	return kept, err
}

// listSigned reports whether a key has signed a list (RFC 5280, 5.1.1), of which nothing else is read.
func listSigned(list []byte, key gm.PublicKey) bool {
	in := cryptobyte.String(list)
	var outer, signed cryptobyte.String
	var signature []byte
	return in.ReadASN1(&outer, cbasn1.SEQUENCE) && outer.ReadASN1Element(&signed, cbasn1.SEQUENCE) && outer.SkipASN1(cbasn1.SEQUENCE) &&
		outer.ReadASN1BitStringAsBytes(&signature) && bothAccept(key, signed, signature)
}

// older reports whether a list comes before another of the same CA: by their numbers where both have
// one (RFC 5280, 5.2.3), and by the time that they are from.
func older(list, than *x509.RevocationList) bool {
	return list.Number != nil && than.Number != nil && list.Number.Cmp(than.Number) < 0 || list.ThisUpdate.Before(than.ThisUpdate)
}

// distribution returns the extension that says for which certificates a list is.
func distribution(r *x509.RevocationList) []byte {
	for _, e := range r.Extensions {
		if e.Id.Equal(extDistribution) {
			return e.Value
		}
	}
	return nil
}
