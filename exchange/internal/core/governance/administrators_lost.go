package governance

import (
	"slices"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// certificateAge is how long a certificate that the authority has replaced cannot vouch for new signers. Otherwise the
// authority could certify a key of its own, and at once sign both halves.
const certificateAge = 30 * 24 * time.Hour

// Signers returns the IDs of the owners and security administrators in office at a time.
func Signers(list []exchange.Administrator, at time.Time) (ids []string) {
	for _, a := range list {
		if a.SignsAt(at) && (a.Role == exchange.OwnerAdmin || a.Role == exchange.SecurityAdmin) {
			ids = append(ids, a.ID)
		}
	}
	return ids
}

// AppointLost is SnapshotMember.Appoint for a department that has lost its signers. The application is signed with the
// key of its signing certificate in force, which must chain to root (DER). It must replace every signer: that is what
// the other members notice on the ledger.
func (s Snapshot) AppointLost(
	e gm.Engine, dept exchange.Dept, root, application []byte, now time.Time,
) ([]exchange.Administrator, error) {
	m := s.Member(dept)
	key, err := s.departmentKey(m, root, now)
	if err != nil {
		return nil, err
	}
	a, err := ReadApplication(e, application)
	if err != nil {
		return nil, err
	}
	_, manifest, err := rule.DecodeSigned(application)
	if err != nil {
		return nil, err
	}
	stays := func(id string) bool { return slices.Contains(Signers(a.List, now), id) }
	switch {
	case manifest.Origin != s.Origin || manifest.Publisher != dept || manifest.Version != m.Version:
		return nil, exchange.Errorf("the application is for another ledger, department or version of the membership")
	case now.Unix() < manifest.NotBefore || now.Unix() >= manifest.NotAfter:
		return nil, exchange.Errorf("the application has expired, or is not valid yet")
	case len(a.Signatures) != 1 || !e.Verify(key, gm.Preimage(rule.DomainBundle, a.Manifest), a.Signatures[0].Sig):
		return nil, exchange.Errorf("the application is not signed with the key of the department's certificate")
	case slices.ContainsFunc(Signers(m.Administrators, now), stays):
		return nil, exchange.Errorf("the application must end every present owner and security administrator")
	}
	return a.List, m.checkNext(a.List, now)
}

// departmentKey returns the key that may apply for a member's new signers.
func (s Snapshot) departmentKey(m SnapshotMember, root []byte, now time.Time) (gm.PublicKey, error) {
	id, err := cert.Verify(root, m.SignCert, now)
	if err != nil || !m.Active || !m.CertActive || id.Dept != string(m.Department) || id.Usage != cert.Signing {
		return gm.PublicKey{}, exchange.Errorf("the snapshot has no valid signing certificate of %s under this root",
			m.Department)
	}
	for _, proof := range s.Signed {
		entry, _ := ledger.DecodeEntry(proof.Entry) // one that does not decode has no fact
		f := entry.Fact
		replaced := f != nil && f.Type == ledger.FactCert && f.Key == string(m.Department) && f.Replaces != 0
		if replaced && now.Sub(time.UnixMilli(entry.Origin)) < certificateAge {
			return gm.PublicKey{}, exchange.Errorf("the authority has replaced the certificates of %s within the last "+
				"30 days, so their key does not show that the department agrees", m.Department)
		}
	}
	return id.Key, nil
}
