package cert

import (
	"encoding/asn1"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/crypto/cryptobyte"
	cbasn1 "golang.org/x/crypto/cryptobyte/asn1"

	"xinqiao/crypto/gm"
)

// Person is a person or an organisation whose key a licensed CA has certified.
type Person struct {
	Organisation bool
	ID           string // citizen identification number, unified social credit code or organisation code
	Key          gm.PublicKey
	Root         gm.Digest // SM3 of the CA's root certificate: whose word all this is
}

// Extensions in which a licensed CA says whose key it is: IdentifyCode and OrganizationCode (GM/T 0015,
// GB/T 20518).
var (
	extCitizen      = asn1.ObjectIdentifier{1, 2, 156, 10260, 4, 1, 1}
	extOrganisation = asn1.ObjectIdentifier{1, 2, 156, 10260, 4, 1, 4}
)

// maxPersonLinks is a person's certificate, at most two CAs and the root.
const maxPersonLinks = 4

// DecodePerson returns the certificates of a file (see ToPEM) as VerifyPerson takes them: the
// person's own first, then each one's issuer. Errors are ErrFile.
func DecodePerson(file []byte) (chain []byte, err error) {
	blocks, err := decodeFile(file, maxPersonLinks, pemCertificate)
	var list [][]byte
	for _, b := range blocks {
		list = append(list, b.Bytes)
	}
	return slices.Concat(leafFirst(list)...), err
}

// personLinks takes such a chain apart.
func personLinks(chain []byte) (list [][]byte, err error) {
	for in := cryptobyte.String(chain); !in.Empty() || len(list) == 0; {
		var one cryptobyte.String
		if len(list) == maxPersonLinks || !in.ReadASN1Element(&one, cbasn1.SEQUENCE) {
			return nil, fmt.Errorf("%w: not a person's certificate with those of its CAs", ErrLicensed)
		}
		// Strict X.509 parsers cannot read an ill-typed name, and would refuse what this node had accepted.
		if subject, _ := rawNames(one); string(retypeName([]byte(subject))) != subject {
			return nil, fmt.Errorf("%w: %w: a name has characters that its type does not allow",
				ErrLicensed, ErrProfile)
		}
		list = append(list, one)
	}
	return list, nil
}

// PersonKey returns the key of the first certificate, without trusting it.
func PersonKey(chain []byte) (gm.PublicKey, error) {
	list, err := personLinks(chain)
	if err != nil {
		return gm.PublicKey{}, err
	}
	_, key, err := parseLicensed(list[0], Signing)
	return key, err
}

// VerifyPerson returns whose signing key a chain certifies at a time. The chain ends with the
// root, which the caller has to know by its hash: any CA can make one. Whether a certificate
// was revoked, PersonLists say. Errors are ErrLicensed, those of time ErrExpired as well.
func VerifyPerson(chain []byte, at time.Time) (Person, error) {
	list, err := personLinks(chain)
	if err != nil {
		return Person{}, err
	}
	if len(list) < 2 {
		return Person{}, fmt.Errorf("%w: the certificates of its CAs are missing, the root's last", ErrLicensed)
	}
	root := list[len(list)-1]
	if err := verifyLicensed(root, list[0], slices.Concat(list[1:len(list)-1]...), Signing, at); err != nil {
		return Person{}, err
	}
	leaf, key, err := parseLicensed(list[0], Signing)
	if err != nil {
		return Person{}, err
	}
	p := Person{Key: key, Root: gm.Emmansun().Sum(root)}
	for _, e := range leaf.Extensions {
		citizen, organisation := e.Id.Equal(extCitizen), e.Id.Equal(extOrganisation)
		if !citizen && !organisation {
			continue
		}
		if p.ID != "" {
			return Person{}, fmt.Errorf("%w: it names two holders", ErrLicensed)
		}
		if p.ID, p.Organisation = holderNumber(e.Value), organisation; p.ID == "" {
			return Person{}, fmt.Errorf("%w: its holder's citizen number or organisation code cannot be read", ErrLicensed)
		}
	}
	if p.ID == "" {
		return Person{}, fmt.Errorf("%w: it names no holder: want extension %v for a person or %v for an organisation",
			ErrLicensed, extCitizen, extOrganisation)
	}
	return p, nil
}

// holderNumber returns the number in a holder extension, in upper case, or "" unless there is exactly one.
//
// IdentifyCode has a resident identity card [0], a military officer's card [1] and a passport [2]; only the first
// is a citizen number. CAs write it with implicit or explicit tags, inside a set or sequence, or as a plain string.
func holderNumber(value []byte) string {
	in := cryptobyte.String(value)
	for range 4 {
		var content cryptobyte.String
		var constructed bool
		found := 0
		for !in.Empty() {
			var element cryptobyte.String
			var tag cbasn1.Tag
			if !in.ReadAnyASN1(&element, &tag) {
				return ""
			}
			if otherDocument := tag == tag.ContextSpecific() && tag&0x1f != 0; !otherDocument {
				content, constructed, found = element, tag == tag.Constructed(), found+1
			}
		}
		if found != 1 {
			return ""
		}
		if !constructed {
			return strings.ToUpper(strings.TrimSpace(string(content)))
		}
		in = content
	}
	return ""
}
