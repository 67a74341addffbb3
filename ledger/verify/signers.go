package verify

import (
	"encoding/hex"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/checkpoint"
)

// Signers judges signatures by a trust file and the certificates that somebody gives with
// them, each with both engines. What does not hold is a *Failure.
type Signers struct{ v *verifier }

// NewSigners takes certificates in DER; none is believed for being there.
func NewSigners(t Trust, certificates [][]byte) (Signers, error) {
	v := &verifier{engines: [2]gm.Engine{gm.Emmansun(), gm.Tjfoc()}, trust: t, used: map[string]bool{}}
	if err := v.checkTrust(); err != nil {
		return Signers{}, err
	}
	return Signers{v}, v.takeCertificates("certificates", certificates)
}

// Head returns the tree head of a signed note if a quorum has cosigned it.
func (s Signers) Head(note []byte) (checkpoint.Checkpoint, error) {
	return s.HeadAfter(nil, note)
}

// HeadAfter is Head with the membership history of that head, which may be empty. Afterwards the certificates in the
// history are trusted too.
func (s Signers) HeadAfter(history, note []byte) (checkpoint.Checkpoint, error) {
	s.v.approved, s.v.learned = false, nil
	if len(history) > 0 {
		if err := s.v.followMembership(note, history); err != nil {
			return checkpoint.Checkpoint{}, err
		}
	}
	err := s.v.takeHead(note)
	return s.v.head.Checkpoint, err
}

// Follow refuses a head that Head has returned, and what else was signed at a time, when one of the signatures is said to be
// older than the last leaf that they are for.
func (s Signers) Follow(last, signed time.Time) error {
	for _, c := range s.v.head.Cosignatures {
		if c.Time.Before(signed) {
			signed = c.Time
		}
	}
	if tooEarly(signed, last) {
		return fail(ReasonCertificate, fileCheckpoint, "a signature is dated %s, before the last entry (%s)",
			signed.UTC(), last.UTC())
	}
	return nil
}

// Key returns the key of a department's signing certificate with this fingerprint, if the trust
// file pins it and it was valid at the time.
func (s Signers) Key(dept exchange.Dept, fingerprint gm.Digest, at time.Time) (gm.PublicKey, error) {
	return s.v.key(dept, hex.EncodeToString(fingerprint[:]), at)
}

// Signed reports whether the department has signed body in the domain, under the certificate
// with this fingerprint, which was valid at the time.
func (s Signers) Signed(dept exchange.Dept, fingerprint gm.Digest, at time.Time, domain string, body []byte, sig gm.Signature) error {
	key, err := s.Key(dept, fingerprint, at)
	if err != nil {
		return err
	}
	return s.v.signed(ReasonManifestSig, "", key, domain, body, sig)
}
