package governance

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// lastDay is how close to its certificate's expiry the authority expects a renewal to be submitted after it.
const lastDay = 24 * time.Hour

// authorityCerts finds the entry that sets the authority's certificates. It verifies nothing.
func authorityCerts(list []ledger.Signed) (ledger.Certs, ledger.Signed) {
	for _, s := range list {
		e, err := ledger.DecodeEntry(s.Entry)
		if err == nil && e.Fact != nil && e.Fact.Type == ledger.FactCert && e.Fact.Key == string(exchange.Authority) {
			certs, _ := ledger.DecodeCerts(e.Fact.Content) // a withdrawal has none
			return certs, s
		}
	}
	return ledger.Certs{}, ledger.Signed{}
}

// AuthorityKeys returns the keys of those certificates of the authority in the list that the root (DER) has issued.
// Expired keys count, for what they signed in their time.
func AuthorityKeys(rootDER []byte, list []ledger.Signed, now time.Time) (keys []gm.PublicKey) {
	certs, _ := authorityCerts(list)
	root, err := cert.ParseRoot(rootDER)
	if err != nil {
		return nil
	}
	for _, pair := range certs.Pairs() {
		who, err := root.VerifyIssued(pair.Sign, now)
		if err == nil && who.Dept == string(exchange.Authority) && who.Usage == cert.Signing {
			keys = append(keys, who.Key)
		}
	}
	return keys
}

// Authority returns the authority's signing certificate in force. ok is false if the snapshot lacks it.
func (s Snapshot) Authority() (id cert.Identity, ok bool) {
	certs, _ := authorityCerts(s.Signed)
	id, err := cert.Inspect(certs.Sign)
	return id, err == nil && hex.EncodeToString(id.Fingerprint[:]) == s.Cert
}

// RenewAuthority returns the changes that put the authority's next certificates in force. keys are all its signing
// keys. The changes enable ledger.FeatureRenewals if the renewal is late or moves to a new root.
func (s Snapshot) RenewAuthority(e gm.Engine, keys []gm.PublicKey, next ledger.CertPair,
	now time.Time) (changes []ledger.FactChange, err error) {
	held, proof := authorityCerts(s.Signed)
	current, ok := s.Authority()
	if !ok || !slices.ContainsFunc(keys, func(key gm.PublicKey) bool {
		body, _, err := proof.Open(e, key)
		return err == nil && body.Origin == s.Origin
	}) {
		return nil, fmt.Errorf("%w: %s", ErrUnproven, exchange.Authority)
	}
	if slices.ContainsFunc(held.Pairs(), func(p ledger.CertPair) bool { return bytes.Equal(p.Sign, next.Sign) }) {
		return nil, errors.New("the ledger already has these certificates: issue new ones with xinqiao pki issue")
	}
	newRoot := !bytes.Equal(cert.Rollovers(held.Sign), cert.Rollovers(next.Sign))
	if (newRoot || current.NotAfter.Sub(now) < lastDay) && !slices.Contains(s.Features, ledger.FeatureRenewals) {
		changes = append(changes, ledger.FeatureRenewals.Enable())
	}
	own := SnapshotMember{Department: exchange.Authority, CertVersion: s.CertVersion}
	return append(changes, own.Certify(held.Renew(next))), nil
}

// AfterRenewal returns the snapshot as it will be after a signed renewal of the authority, which it does not verify.
func (s Snapshot) AfterRenewal(e gm.Engine, order []byte) (Snapshot, error) {
	var frame ledger.Frame
	if err := canon.Unmarshal(order, &frame); err != nil {
		return s, fmt.Errorf("%w: %w", ErrOrder, err)
	}
	return s.afterFrame(e, frame), nil
}

// RecoveryAfterRenewal joins two orders into a recovery file. See ledger.RecoveryFrames.
func RecoveryAfterRenewal(renewal, recovery []byte) []byte {
	return canon.MustMarshal([][]byte{renewal, recovery})
}
