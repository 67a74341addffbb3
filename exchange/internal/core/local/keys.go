package local

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
)

// An Opener is one of this department's encryption keys, with the fingerprint of
// the certificate under which others seal to it.
type Opener struct {
	ID gm.Digest
	envelope.Unwrapper
}

// errNoKey means that nothing can be signed, and so nothing is said, not even a
// denial.
func errNoKey(op string) error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeKeys, Op: op,
		Msg:  "cannot sign: the keyring lacks the key of this department's certificate in the ledger",
		Hint: "tell the node's operator: certificates and keyring do not match the ledger"}
}

// Signer returns the key of this department's certificate in force, and the
// certificate's fingerprint.
func (p *Member) Signer(op string) (cert gm.Digest, key ledger.SigningKey, err error) {
	if err := p.Ledger.CheckSigner(p.Self); err != nil {
		return cert, key, err
	}
	certs, ok := p.Ledger.AppliedCerts(p.Self)
	if ok {
		cert = p.Engine.Sum(certs.Sign)
		key, ok = p.Signers(cert)
	}
	if !ok {
		return cert, key, errNoKey(op)
	}
	return cert, key, nil
}

// ownRecipient is this department as the recipient of what it seals itself.
func (p *Member) ownRecipient() (envelope.Recipient, error) {
	certs, ok := p.Ledger.AppliedCerts(p.Self)
	if !ok {
		return envelope.Recipient{}, errNoKey("broker.seal")
	}
	return p.Recipient(p.Self, certs.Enc)
}

// AuthorityRecipient returns the sharing authority's encryption key.
func (p *Member) AuthorityRecipient() (envelope.Recipient, error) {
	if p.AuthorityKey == nil {
		return p.Authority, nil
	}
	return p.AuthorityKey()
}

// HasCert reports whether materials that were issued under the certificate still
// count: it is this department's in force, or one that was renewed.
func (p *Member) HasCert(cert gm.Digest) bool {
	certs, ok := p.Ledger.AppliedCerts(p.Self)
	return ok && slices.ContainsFunc(certs.Pairs(), func(c ledger.CertPair) bool { return p.Engine.Sum(c.Sign) == cert })
}

// Unseal opens an envelope with the one of this department's encryption keys that
// it is addressed to, be that of a certificate long replaced.
func (p *Member) Unseal(context, sealed []byte) ([]byte, error) {
	return p.unsealWith(func(o Opener) envelope.Unwrapper { return o }, context, sealed)
}

// UnsealInPlace is Unseal that overwrites sealed with the result.
func (p *Member) UnsealInPlace(context, sealed []byte) ([]byte, error) {
	return p.openAsRecipient(func(o Opener) ([]byte, error) {
		return envelope.OpenInPlace(p.Engine, o.ID, o, context, sealed)
	})
}

func (p *Member) unsealWith(key func(Opener) envelope.Unwrapper, context, sealed []byte) ([]byte, error) {
	return p.openAsRecipient(func(o Opener) ([]byte, error) {
		return envelope.Open(p.Engine, o.ID, key(o), context, sealed)
	})
}

func (p *Member) openAsRecipient(open func(Opener) ([]byte, error)) ([]byte, error) {
	for _, o := range p.Openers() {
		if raw, err := open(o); !errors.Is(err, envelope.ErrNotRecipient) {
			return raw, err
		}
	}
	return nil, envelope.ErrNotRecipient
}

// RenewalGrace is how long after a renewal the certificates before it still
// speak: longer than any request and any release lives, so that a renewal drops
// none that is on its way.
const RenewalGrace = 2 * RequestLife

// speaks lists the signing certificates under which the department's word of
// now counts: the one in force, and for a while after a renewal those before it.
func speaks(member decision.Party, now time.Time) [][]byte {
	if len(member.Certs.Sign) == 0 {
		return nil
	}
	list := [][]byte{member.Certs.Sign}
	if member.Cert.Time.Add(RenewalGrace).After(now) {
		for _, pair := range member.Certs.Earlier {
			list = append(list, pair.Sign)
		}
	}
	return list
}

// AcceptsCert reports whether the fingerprint is of a certificate under which the
// department speaks now.
func (p *Member) AcceptsCert(member decision.Party, cert gm.Digest, now time.Time) bool {
	return slices.ContainsFunc(speaks(member, now), func(der []byte) bool { return p.Engine.Sum(der) == cert })
}

// VerifyMessage checks that msg is signed by the member, opens it into v and
// returns the fingerprint of the certificate that it was signed with.
func (p *Member) VerifyMessage(member decision.Party, dept exchange.Dept, domain string, msg []byte, v any, now time.Time) (gm.Digest, error) {
	err := ErrCertificate
	for _, der := range speaks(member, now) {
		who, key, certErr := p.SigningCert(der, now)
		if certErr != nil || who != string(dept) {
			continue
		}
		if err = OpenSigned(p.Engine, key, domain, msg, v); err == nil {
			return p.Engine.Sum(der), nil
		}
		if !errors.Is(err, ErrSignature) {
			break // it is not encoded as it should be, whoever signed it
		}
	}
	return gm.Digest{}, err
}

// ErrCertificate means that the sender has no valid signing certificate.
var ErrCertificate = errors.New("the certificate is invalid")

// ErrSignature means that a signature is invalid.
var ErrSignature = errors.New("the signature is invalid")

// Nonce returns random bytes.
func Nonce() gm.Digest {
	var d gm.Digest
	// crypto/rand.Read does not fail.
	_, _ = rand.Read(d[:])
	return d
}

// Sign encodes v and signs it in a domain.
func Sign(k ledger.Signer, domain string, v any) ([]byte, error) {
	b, err := canon.Marshal(v)
	if err != nil {
		return nil, err
	}
	sig, err := k.Sign(domain, b)
	if err != nil {
		return nil, fmt.Errorf("sign: %w", err)
	}
	return canon.Marshal(decision.Signed{Body: b, Sig: sig})
}

// OpenSigned checks key's signature over msg and decodes its body into v.
func OpenSigned(e gm.Engine, key gm.PublicKey, domain string, msg []byte, v any) error {
	var s decision.Signed
	if err := canon.Unmarshal(msg, &s); err != nil {
		return err
	}
	if !e.Verify(key, gm.Preimage(domain, s.Body), s.Sig) {
		return ErrSignature
	}
	return canon.Unmarshal(s.Body, v)
}

// ReadUnverified decodes a request: one that this node signed itself, or another's
// of which nothing is believed.
func ReadUnverified(msg []byte) (q decision.Request, err error) {
	_, err = decision.ReadSigned(msg, &q)
	return q, err
}

// SubjectKey is the text under which a department tags a subject.
func SubjectKey(s exchange.Subject) string { return string(s.Kind) + "\x00" + s.Key() }

// Recipient verifies a department's encryption certificate and returns its key.
func (p *Member) Recipient(dept exchange.Dept, der []byte) (envelope.Recipient, error) {
	owner, key, err := p.SealingCert(der, p.Clock())
	if err == nil && owner != string(dept) {
		err = fmt.Errorf("it names %s", owner)
	}
	if err != nil {
		return envelope.Recipient{}, fmt.Errorf("encryption certificate of %s: %w", dept, err)
	}
	return envelope.Recipient{ID: p.Engine.Sum(der), Key: key}, nil
}

// ActiveRecipient returns the encryption key of an active member. op names the operation in errors.
func (p *Member) ActiveRecipient(ctx context.Context, op string, dept exchange.Dept) (envelope.Recipient, error) {
	member, err := p.Member(ctx, dept)
	if err != nil {
		return envelope.Recipient{}, LedgerError(op, err)
	}
	if !member.Active(p.Clock()) {
		return envelope.Recipient{}, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodePeerDown, Op: op,
			Msg: string(dept) + " is not an active member"}
	}
	return p.Recipient(dept, member.Certs.Enc)
}
