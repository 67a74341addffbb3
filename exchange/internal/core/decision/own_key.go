package decision

import (
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// A consent that its subject has signed with a key of their own is nobody else's word. Whoever
// decides verifies it: the requester may have made it up.

// OwnConsent is such a consent, as a decision relies on it.
type OwnConsent struct {
	Chain      []byte    // says whose key it is; see exchange.OwnSignature
	Registered time.Time // when it came onto the ledger
}

// signedConsents remembers which consents were found to be signed by their subjects, under which
// version of the baseline: each is looked at once, however often it is read.
type signedConsents struct {
	mu    sync.Mutex
	found map[signedConsent]bool // mu protects it
}

type signedConsent struct {
	commitment gm.Digest
	baseline   uint64
	registered int64 // Unix seconds, by which certificates count
}

// maxSigned bounds how many are remembered.
const maxSigned = 4096

func (s *signedConsents) holds(of signedConsent, verify func() bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	holds, known := s.found[of]
	if !known {
		if holds = verify(); len(s.found) >= maxSigned || s.found == nil {
			s.found = map[signedConsent]bool{}
		}
		s.found[of] = holds
	}
	return holds
}

// readOwnKey completes the facts of a consent at level C1: whether its subject has signed it, by
// the ledger alone. What CAs have revoked since stands on none: that is the caller's to add.
func (rd *Reader) readOwnKey(record authority.Record, f *ledger.Fact, r *Reading) {
	a := &r.Facts.Authority
	if !a.Present || a.Assurance != policy.C1 {
		return
	}
	r.Own = &OwnConsent{record.Collection.Own.Chain, f.Time}
	if !f.Active { // its time is that of its end now, and nothing rests on it any more
		r.Own.Registered = a.NotBefore
	}
	holds := func() bool {
		err := rd.OwnSigned(r.Facts.Baseline, record, r.Own.Registered)
		if err != nil {
			rd.log.Info("a consent is not signed by its subject", "requester", string(record.Grantee), "authority", f.Key, "err", err)
		}
		return err == nil
	}
	if a.State == policy.StateSuperseded { // the commitment is that of the record in its place
		a.OwnKey = holds()
		return
	}
	a.OwnKey = rd.signed.holds(signedConsent{f.Commitment, r.Basis.At(ledger.SlotBaseline).Version, r.Own.Registered.Unix()}, holds)
}

// OwnSigned returns nil if the subject has signed the consent with a key that a CA of the
// baseline has certified as theirs, and it came onto the ledger in time.
func (rd *Reader) OwnSigned(base *policy.Baseline, r authority.Record, registered time.Time) error {
	who, err := cert.VerifyPerson(r.Collection.Own.Chain, registered)
	named := func(ca policy.Certifier) bool { return ca.Root == hex.EncodeToString(who.Root[:]) }
	switch {
	case err != nil:
		return err
	case base == nil || !slices.ContainsFunc(base.Certifiers, named):
		return errors.New("the sharing authority names no such CA in its baseline")
	case !certifies(who, r.Subject):
		return errors.New("the certificate is somebody else's")
	case !r.SignedBy(rd.engine, who.Key, rd.origin, registered):
		return errors.New("the signature is of something else, or of more than a day ago")
	}
	return nil
}

// certifies reports whether a certificate's holder is the subject. The OrganizationCode of GM/T 0015 may be the
// 9-character code inside the credit code, with a hyphen before its check character.
func certifies(holder cert.Person, subject exchange.Subject) bool {
	if holder.Organisation {
		return subject.Kind == exchange.Organisation &&
			slices.Contains(normalize.Keys(subject), strings.ReplaceAll(holder.ID, "-", ""))
	}
	return subject == exchange.Subject{Kind: exchange.Person, ID: holder.ID}
}

// OwnID returns the key with which a subject has signed, without trusting it, and the id of the
// consent that it gives or takes back.
func (rd *Reader) OwnID(s exchange.OwnSignature) (ledger.ID, gm.PublicKey, error) {
	nonce, err := authority.ParseNonce(s.Nonce)
	if err != nil {
		return ledger.ID{}, gm.PublicKey{}, err
	}
	key, err := cert.PersonKey(s.Certificate)
	if err != nil {
		return ledger.ID{}, key, err
	}
	return authority.OwnID(rd.engine, key, nonce), key, nil
}
