package rule

import (
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
)

// Kind says what a signed bundle is for; a bundle of one kind is none of another.
type Kind string

// The kinds.
const (
	KindRules          Kind = "rules"          // what a department gives, and to whom; no file: nothing
	KindRestrictions   Kind = "restrictions"   // what binds its own people
	KindRoster         Kind = "roster"         // who of its people may ask, as package authority writes it
	KindAdministrators Kind = "administrators" // who is to sign from now on
	KindMatters        Kind = "matters"        // the matters that it leads, as package matter reads them
	KindRecall         Kind = "recall"         // responses that it takes back
	KindSystems        Kind = "systems"        // the systems that may call its node
	KindErasure        Kind = "erasure"        // an access whose details it erases early; never on the ledger
)

// The files of these kinds. Each is alone in its bundle.
const (
	RosterFile         = "roster"
	RecallFile         = "recall"
	SystemsFile        = "systems"
	erasureFile        = "erasure"
	AdministratorsFile = "administrators.yaml"
)

// Form is the version of the YAML forms that this program reads. A bundle written in
// another may mean something else, and is refused.
const Form = 1

// DomainBundle separates signatures of bundles from all others.
const DomainBundle = "xinqiao/rule-bundle/v1"

// Manifest is what two administrators sign of a bundle.
type Manifest struct {
	Suite     string               `cbor:"1,keyasint"`
	Origin    string               `cbor:"2,keyasint"` // of the ledger: what was tried out elsewhere does not hold here
	Publisher exchange.Dept        `cbor:"3,keyasint"`
	Kind      Kind                 `cbor:"4,keyasint"`
	Version   uint64               `cbor:"5,keyasint"` // only goes up; of administrators, the version of the membership that they change
	Previous  gm.Digest            `cbor:"6,keyasint"` // SM3 of the manifest that the signers compared it with, or zero
	NotBefore int64                `cbor:"7,keyasint"` // Unix seconds
	NotAfter  int64                `cbor:"8,keyasint"`
	Form      uint32               `cbor:"9,keyasint"`
	Files     map[string]gm.Digest `cbor:"10,keyasint"`          // SM3 of each; none of a bundle in parts
	Root      gm.Digest            `cbor:"11,keyasint,omitzero"` // of a bundle in parts
}

// Signed is a bundle with its manifest and whoever has signed it so far: what stands on
// the ledger, and in the file between the two who sign.
type Signed struct {
	Manifest   []byte            `cbor:"1,keyasint"` // canonical, as signed
	Files      map[string][]byte `cbor:"2,keyasint"`
	Signatures []Signature       `cbor:"3,keyasint"`
}

// Signature is one administrator's over gm.Preimage(DomainBundle, manifest).
type Signature struct {
	Key string       `cbor:"1,keyasint"` // as in exchange.Administrator
	Sig gm.Signature `cbor:"2,keyasint"`
}

// Why a bundle is refused, each with ErrBundle.
var (
	ErrSuite   = errors.New("another cryptographic suite")
	ErrForm    = errors.New("written in another version of the rule form")
	ErrForeign = errors.New("of another department, ledger or kind")
	ErrVersion = errors.New("not the version that the ledger has")
	ErrExpired = errors.New("not valid now")
	ErrFiles   = errors.New("the files are not those that were signed")
	ErrLate    = errors.New("published more than a week after it was signed")
	ErrSigners = errors.New("not signed by an owner and a security administrator of the department")
)

// NewSigned returns the bundle of files that m describes, with nobody's signature. It
// fills in suite, form and the files' hashes.
func NewSigned(e gm.Engine, m Manifest, files map[string][]byte) (Signed, error) {
	if err := m.Kind.check(files); err != nil {
		return Signed{}, err
	}
	m.Suite, m.Form, m.Files = gm.Suite, Form, map[string]gm.Digest{}
	m.Root = gm.Digest{}
	for name, text := range files {
		m.Files[name] = e.Sum(text)
	}
	b, err := canon.Marshal(m)
	return Signed{Manifest: b, Files: files, Signatures: []Signature{}}, err
}

// check holds file names and number against the kind.
func (k Kind) check(files map[string][]byte) error {
	only := map[Kind]string{KindRestrictions: RestrictionsFile, KindAdministrators: AdministratorsFile,
		KindRoster: RosterFile, KindRecall: RecallFile, KindSystems: SystemsFile, KindErasure: erasureFile}[k]
	_, alone := files[only]
	switch {
	case (k == KindRules || k == KindMatters) && len(files) == 0:
		return nil
	case k == KindMatters:
		return checkFiles(files)
	case k != KindRules && (!alone || len(files) != 1):
		return fmt.Errorf("%w: %w: a bundle of kind %q", ErrBundle, ErrForeign, k)
	case k == KindRoster, k == KindRecall, k == KindSystems, k == KindErasure: // not written by hand
		return nil
	case k == KindRules && (files[BaselineFile] != nil || files[RestrictionsFile] != nil):
		return fmt.Errorf("%w: %w: among rules", ErrBundle, ErrForeign)
	}
	return checkFiles(files)
}

// Signer signs in a domain; the keyring of a person is one.
type Signer interface {
	Sign(domain string, body []byte) (gm.Signature, error)
	SignPublic() gm.PublicKey
}

// AdminKey is a public key as exchange.Administrator has it.
func AdminKey(k gm.PublicKey) string { return hex.EncodeToString(k.Bytes()) }

// SignedBy reports whether a signature of the key is there. It does not verify it.
func (s Signed) SignedBy(key string) bool {
	return slices.ContainsFunc(s.Signatures, func(have Signature) bool { return have.Key == key })
}

// Sign adds a signature.
func (s *Signed) Sign(by Signer) error {
	sig, err := by.Sign(DomainBundle, s.Manifest)
	if err == nil {
		s.Signatures = append(slices.Clip(s.Signatures), Signature{AdminKey(by.SignPublic()), sig})
	}
	return err
}

// Encode returns the canonical bytes.
func (s Signed) Encode() ([]byte, error) {
	b, err := canon.Marshal(s)
	if err != nil {
		return nil, err
	}
	var m Manifest
	_ = canon.Unmarshal(s.Manifest, &m) // a malformed one gets the lower limit
	return b, m.checkSize(len(b))
}

// DecodeSigned reads what Encode wrote, with its manifest, whoever has signed it: see
// Signed.Check.
func DecodeSigned(b []byte) (s Signed, m Manifest, err error) {
	if err := errors.Join(canon.Unmarshal(b, &s), canon.Unmarshal(s.Manifest, &m)); err != nil {
		return s, m, fmt.Errorf("%w: decode: %w", ErrBundle, err)
	}
	return s, m, m.checkSize(len(b))
}

// checkSize bounds the encoding of the manifest's bundle.
func (m Manifest) checkSize(size int) error {
	limit := MaxBundle
	if m.InParts() {
		limit = MaxWhole
	}
	if size > limit {
		return fmt.Errorf("%w: %d bytes are over the limit of %d", ErrBundle, size, limit)
	}
	return nil
}

// Terms are what the ledger says, against which a signed bundle is held.
type Terms struct {
	Origin         string
	Publisher      exchange.Dept
	Kind           Kind
	Version        uint64    // the serial of its entry
	NotBefore      int64     // of its entry, Unix seconds
	NotAfter       int64     //
	Published      time.Time // ledger time of its entry: who had left by then does not count
	Now            time.Time // ledger time
	Administrators []exchange.Administrator
}

// PublishWithin is how long after the beginning of its validity a bundle can be published.
// Whoever runs the node could otherwise keep one back, and put it in the place of stricter
// rules that were signed since.
const PublishWithin = 7 * 24 * time.Hour

// Check refuses a bundle unless it is what the terms say, whole and unchanged, and an
// owner and a security administrator of the department have signed it.
func (s Signed) Check(e gm.Engine, t Terms) error {
	return s.checkPublished(e, t, func(m Manifest) bool { return m.Covers(e, s.Files) })
}

func (s Signed) checkPublished(e gm.Engine, t Terms, covered func(Manifest) bool) error {
	if t.Published.Sub(time.Unix(t.NotBefore, 0)) > PublishWithin {
		return fmt.Errorf("%w: %w", ErrBundle, ErrLate)
	}
	return s.check(e, t, covered, func(a, b exchange.AdminRole) bool {
		return a == exchange.OwnerAdmin && b == exchange.SecurityAdmin || a == exchange.SecurityAdmin && b == exchange.OwnerAdmin
	})
}

// CheckApplication is Check for a change of the administrators themselves. Besides an owner
// or a security administrator one in any other role may sign it, or the loss of one key
// would end it all. Those who sign no rules cannot make themselves the ones who do.
func (s Signed) CheckApplication(e gm.Engine, t Terms) error {
	signs := func(r exchange.AdminRole) bool { return r == exchange.OwnerAdmin || r == exchange.SecurityAdmin }
	covered := func(m Manifest) bool { return m.Covers(e, s.Files) }
	return s.check(e, t, covered, func(a, b exchange.AdminRole) bool { return a != b && (signs(a) || signs(b)) })
}

func (s Signed) check(e gm.Engine, t Terms, covered func(Manifest) bool, may func(a, b exchange.AdminRole) bool) error {
	refuse := func(why error) error { return fmt.Errorf("%w: %w", ErrBundle, why) }
	var m Manifest
	if err := canon.Unmarshal(s.Manifest, &m); err != nil {
		return refuse(err)
	}
	switch {
	case m.Suite != gm.Suite:
		return refuse(ErrSuite)
	case m.Form != Form:
		return refuse(ErrForm)
	case m.Origin != t.Origin || m.Publisher != t.Publisher || m.Kind != t.Kind:
		return refuse(ErrForeign)
	case m.Version == 0 || m.Version != t.Version || m.NotBefore != t.NotBefore || m.NotAfter != t.NotAfter:
		return refuse(ErrVersion)
	case t.Now.Unix() < m.NotBefore || t.Now.Unix() >= m.NotAfter:
		return refuse(ErrExpired)
	case !covered(m):
		return refuse(ErrFiles)
	}
	if err := m.checkUndivided(s.Files); err != nil {
		return err
	}
	if err := exchange.CheckAdministrators(t.Administrators, t.Published); err != nil {
		return refuse(err)
	}
	if len(s.Signatures) != 2 {
		return refuse(ErrSigners)
	}
	var roles [2]exchange.AdminRole
	for i, sig := range s.Signatures {
		at := slices.IndexFunc(t.Administrators, func(a exchange.Administrator) bool { return a.Key == sig.Key && a.SignsAt(t.Published) })
		if at < 0 || !verifies(e, sig, s.Manifest) {
			return refuse(ErrSigners)
		}
		roles[i] = t.Administrators[at].Role
	}
	if !may(roles[0], roles[1]) {
		return refuse(ErrSigners)
	}
	return nil
}

// checkUndivided applies the limits of a bundle in one entry.
func (m Manifest) checkUndivided(files map[string][]byte) error {
	if m.InParts() {
		return nil
	}
	if !FitsOneEntry(files) {
		return fmt.Errorf("%w: a bundle of this size stands in parts", ErrBundle)
	}
	return m.Kind.check(files)
}

// ReadAdminKey reads what AdminKey wrote.
func ReadAdminKey(text string) (gm.PublicKey, error) {
	point, err := hex.DecodeString(text)
	if err != nil {
		return gm.PublicKey{}, fmt.Errorf("%w: %w", gm.ErrKey, err)
	}
	return gm.ParsePublicKey(point)
}

func verifies(e gm.Engine, s Signature, manifest []byte) bool {
	key, err := ReadAdminKey(s.Key)
	return err == nil && e.Verify(key, gm.Preimage(DomainBundle, manifest), s.Sig)
}

// OpenFiles returns the files of a signed bundle from the ledger: its content, held against
// the terms.
func OpenFiles(e gm.Engine, content []byte, t Terms) (map[string][]byte, error) {
	s, _, err := DecodeSigned(content)
	if err != nil {
		return nil, err
	}
	return s.Files, s.Check(e, t)
}

// Open reads a signed bundle of rules or restrictions from the ledger: its content, held
// against the terms. Nothing of it holds unless all of it does.
func Open(e gm.Engine, content []byte, t Terms, v Vocabulary) (Bundle, error) {
	files, err := OpenFiles(e, content, t)
	if err != nil {
		return Bundle{}, err
	}
	return ParsePublished(t.Publisher, files, nil, v)
}

// ParsePublished is parseChanges for a department's signed files, of which there may be none.
func ParsePublished(publisher exchange.Dept, files map[string][]byte, kept map[string]policy.Rule,
	v Vocabulary) (Bundle, error) {
	if len(files) == 0 {
		return Bundle{}, nil
	}
	b, err := parseChanges(files, kept, v)
	if err == nil && b.Owner() != publisher {
		err = fmt.Errorf("%w: it speaks for %s", ErrForeign, b.Owner())
	}
	if err != nil {
		return Bundle{}, fmt.Errorf("%w: %w", ErrBundle, err)
	}
	return b, nil
}
