package governance

import (
	"encoding/json"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/rule"
)

// Recalls and erasures are single decisions. Each is a bundle with one JSON file, which is named after its kind. It has
// no versions, and is valid for a week.

// newDecision returns the encoded bundle of a form, without signatures.
func newDecision(e gm.Engine, origin string, dept exchange.Dept, kind rule.Kind, form any, now time.Time) (
	[]byte, error) {
	text, err := json.Marshal(form)
	if err != nil {
		return nil, err
	}
	from := now.Add(-time.Hour) // the ledger's clock may be behind
	m := rule.Manifest{Origin: origin, Publisher: dept, Kind: kind, Version: 1, NotBefore: from.Unix(),
		NotAfter: from.Add(rule.PublishWithin).Unix()}
	bundle, err := rule.NewSigned(e, m, map[string][]byte{string(kind): text})
	if err != nil {
		return nil, err
	}
	return bundle.Encode()
}

// readDecision decodes a bundle, and its file into form. It is not ok if the bundle is of another kind or was changed.
func readDecision(e gm.Engine, content []byte, kind rule.Kind, form any) (b rule.Signed, m rule.Manifest, ok bool) {
	b, m, err := rule.DecodeSigned(content)
	text := b.Files[string(kind)]
	return b, m, err == nil && m.Kind == kind && m.Files[string(kind)] == e.Sum(text) &&
		json.Unmarshal(text, form) == nil
}

// signDecision adds the signature of an owner or a security administrator, unless that role has signed already.
func signDecision(b *rule.Signed, by rule.Signer, administrators []exchange.Administrator, now time.Time) error {
	var role exchange.AdminRole
	signed := map[exchange.AdminRole]bool{}
	for _, a := range administrators {
		if a.Key == rule.AdminKey(by.SignPublic()) && a.SignsAt(now) {
			role = a.Role
		}
		signed[a.Role] = signed[a.Role] || b.SignedBy(a.Key)
	}
	if role != exchange.OwnerAdmin && role != exchange.SecurityAdmin {
		return ErrNotSigner
	} else if signed[role] {
		return ErrSignedAlready
	}
	return b.Sign(by)
}
