package host

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/envelope"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// authorityKey is the sharing authority's encryption key in one version of its certificates.
type authorityKey struct {
	version uint64
	envelope.Recipient
}

// AuthorityKey returns the sharing authority's newest encryption key, even if its certificate has expired: a late
// renewal must neither stop exchanges nor hide them from the authority.
func (h *Host) AuthorityKey() (envelope.Recipient, error) {
	var fact *ledger.Fact
	err := h.Ledger.Read(context.Background(), func(v *ledger.View) error {
		fact = v.Fact(ledger.FactCert, string(exchange.Authority))
		return nil
	})
	if err != nil {
		return envelope.Recipient{}, err
	}
	if key := h.authority.Load(); key != nil && key.version == fact.Ref().Version {
		return key.Recipient, nil
	}
	certs := ledger.Certs{Enc: h.ID.Anchors.AuthorityEncDER}
	if fact != nil {
		certs, _ = ledger.DecodeCerts(fact.Content) // the ledger has checked the content
	}
	who, err := h.ID.root.VerifyIssued(certs.Enc, h.Clock())
	if err == nil && (who.Dept != string(exchange.Authority) || who.Usage != cert.Encryption) {
		err = fmt.Errorf("it is the %s certificate of %s", who.Usage, who.Dept)
	}
	if err != nil {
		return envelope.Recipient{}, fmt.Errorf("the authority's encryption certificate: %w", err)
	}
	key := &authorityKey{fact.Ref().Version, envelope.Recipient{ID: who.Fingerprint, Key: who.Key}}
	h.authority.Store(key)
	return key.Recipient, nil
}

// currentRoot identifies the root in force, which is that of the authority's certificates.
func (h *Host) currentRoot() []byte {
	certs, _ := h.Ledger.AppliedCerts(exchange.Authority)
	return cert.Rollovers(certs.Sign)
}

// checkEntries is the leader's check of the certificates and hosts that a frame sets.
func (h *Host) checkEntries(entries []ledger.Entry) error {
	enabling := false
	for _, e := range entries {
		switch f := e.Fact; {
		case f == nil || f.Action != ledger.Set:
		case f.Type == ledger.FactFeature:
			enabling = enabling || e.IsRenewal()
		case f.Type == ledger.FactMember, f.Type == ledger.FactHost:
			if err := h.checkHosts(f); err != nil {
				return err
			}
		case f.Type == ledger.FactCert && h.Ledger.Size() >= h.ID.Anchors.Size:
			if err := h.checkCerts(e.Author, f, enabling); err != nil {
				return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "node.CheckFrame",
					Msg: err.Error(), Hint: "see xinqiao manual operate/renewal"}
			}
		}
	}
	return nil
}

// checkCerts refuses a change of certificates that a revoked key signs, that is under another root than the one in
// force, or that needs ledger.FeatureRenewals. enabling is whether the same frame enables that feature.
func (h *Host) checkCerts(author exchange.Dept, c *ledger.FactChange, enabling bool) error {
	next, err := ledger.DecodeCerts(c.Content)
	if err != nil {
		return err
	}
	signer, _ := h.Ledger.AppliedCerts(author)
	if err := h.ID.Revocations.Check(cert.Identity{Chain: string(signer.Sign)}, h.Clock()); err != nil {
		return fmt.Errorf("%s cannot sign a renewal: %w", author, err)
	}
	if c.Key == string(exchange.Authority) { // every exchange needs this one
		if dept, _, err := h.ID.SealingKey(next.Enc, h.Clock()); err != nil || dept != c.Key {
			return errors.New("the new encryption certificate is not the authority's, or not valid now")
		}
	}
	root, current := cert.Rollovers(next.Sign), h.currentRoot()
	needsFeature := h.Ledger.CheckSigner(author) != nil
	switch {
	case !bytes.Equal(root, cert.Rollovers(next.Enc)):
		return errors.New("the signing and encryption certificates are under different roots")
	case bytes.Equal(root, current), bytes.Equal(next.Sign, signer.Sign):
	case !bytes.HasSuffix(root, current):
		return errors.New("the certificates are under a root that was replaced: get them from the new CA")
	case c.Key != string(exchange.Authority):
		return errors.New("the certificates are under a new root: the authority must first run xinqiao authority renew")
	default:
		needsFeature = true
	}
	if needsFeature && !enabling && !h.Ledger.Enabled(ledger.FeatureRenewals) {
		return errors.New("this renewal needs the feature renewals: the authority must first run " +
			"xinqiao feature enable renewals, or xinqiao authority renew if its own certificate has expired")
	}
	return nil
}
