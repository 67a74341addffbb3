package ledger

import (
	"bytes"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// FactType says what a fact is about. The numbers are on the ledger and are
// never changed.
type FactType uint8

// The types of fact, with the key of each and who may set and withdraw it.
const (
	FactBaseline     FactType = 1  // key "authority"; set by the authority
	FactRules        FactType = 2  // key department; its own
	FactRestrictions FactType = 3  // key department; its own
	FactMember       FactType = 4  // key department; set by the authority
	FactCert         FactType = 5  // key department; set by the authority or renewed by the department, withdrawn by either
	FactGrant        FactType = 6  // key an id; set by the authority or the provider, withdrawn also by the grantee
	FactAuthority    FactType = 7  // key an id; set by the grantee, withdrawn by either party or the authority
	FactCase         FactType = 8  // key an id; set and withdrawn by the grantee
	FactRoster       FactType = 9  // key department; its own
	FactStatus       FactType = 10 // key department; its own
	FactCatalogue    FactType = 11 // key CatalogueKey; its department's own
	FactRecovery     FactType = 12 // key "authority"; set by the authority, never withdrawn
	FactStep         FactType = 13 // key an id; set by either party or the authority, never withdrawn
	FactEmergency    FactType = 14 // key that of an authority fact; set by the grantee, never withdrawn
	FactReview       FactType = 15 // key an id; set by anybody but the grantee, never withdrawn
	FactConfirmation FactType = 16 // key that of an authority fact; set by its provider, never withdrawn
	FactCorrection   FactType = 18 // key an id; asked for by the grantee and answered by the provider, never withdrawn

	FactCatalogueReview FactType = 17 // key department; set by the authority
	FactEarlierStatus   FactType = 19 // key CatalogueKey; its department's own: what FactStatus has no room for any more
	FactFeature         FactType = 20 // key a Feature; set once by the authority, never withdrawn
	FactSystems         FactType = 21 // key department; its own, never withdrawn: the systems that may call its node
	FactVerdict         FactType = 22 // key department; its own, never withdrawn: each version commits to one verdict
	FactMatters         FactType = 23 // key department; its own: the signed definitions of the matters that it leads
	FactWitnesses       FactType = 24 // key "authority"; set by the authority: the members that cosign checkpoints
	FactRecall          FactType = 25 // key an id; the provider's, to the authority, or a grantee's confirmation
	FactHost            FactType = 26 // key department; its own, never withdrawn: which of its two hosts is active
	FactLoad            FactType = 27 // key CatalogueKey; its department's own, never withdrawn: the data in force
	FactPart            FactType = 28 // key PartKey; set once by anybody: a part of a baseline or a bundle
	FactSuccession      FactType = 29 // key department; by the authority, never withdrawn: what has moved away
	FactBlockKey        FactType = 30 // key department; its own, never withdrawn: it has blocked relationships
	FactBlock           FactType = 31 // key a tag under a register's key; set once by anybody: a part of a block
	FactSignedSystems   FactType = 32 // key department; its own, never withdrawn: the systems that two have signed for
)

// Given is the content of a FactConfirmation when the person has said to the provider that
// the consent is theirs. Any other is a no.
const Given = "\x01"

var factNames = map[FactType]string{
	FactBaseline: "baseline", FactRules: "rules", FactRestrictions: "restrictions", FactMember: "member", FactCert: "cert",
	FactGrant: "grant", FactAuthority: "authority", FactCase: "case", FactRoster: "roster", FactStatus: "status",
	FactCatalogue: "catalogue", FactRecovery: "recovery", FactStep: "share-step", FactEmergency: "emergency", FactReview: "emergency-review",
	FactConfirmation: "confirmation", FactCatalogueReview: "catalogue-review", FactCorrection: "correction",
	FactEarlierStatus: "earlier-status", FactFeature: "feature", FactSystems: "systems", FactVerdict: "verdict",
	FactMatters: "matters", FactWitnesses: "witnesses", FactRecall: "recall", FactHost: "host", FactLoad: "load",
	FactPart: "part", FactSuccession: "succession", FactBlockKey: "block-key", FactBlock: "block",
	FactSignedSystems: "signed-systems",
}

// String returns the type's name.
func (t FactType) String() string {
	if n, ok := factNames[t]; ok {
		return n
	}
	return fmt.Sprintf("fact(%d)", uint8(t))
}

// pair reports whether facts of the type lie between a provider and a grantee.
// Those are withdrawn once and for all; their keys are never used again. See narrows.
func (t FactType) pair() bool {
	return t == FactGrant || t == FactAuthority || t == FactCase || t == FactStep || t == FactEmergency || t == FactReview ||
		t == FactConfirmation || t == FactCorrection || t == FactRecall
}

// happened reports whether facts of the type say what has happened, which nobody takes back.
func (t FactType) happened() bool {
	return t == FactRecovery || t == FactStep || t == FactEmergency || t == FactReview || t == FactConfirmation ||
		t == FactCorrection || t == FactSystems || t == FactVerdict || t == FactRecall || t == FactLoad ||
		t == FactSuccession || t == FactBlockKey || t == FactSignedSystems
}

// Action is what happens to a fact.
type Action uint8

// The actions.
const (
	Set      Action = 1
	Withdraw Action = 2
	// Strike takes digests out of a roster, which its content lists. What is left stays in
	// force, and no later roster brings back what was struck.
	Strike Action = 3
)

// String returns the action's name.
func (a Action) String() string {
	switch a {
	case Set:
		return "set"
	case Withdraw:
		return "withdraw"
	case Strike:
		return "strike"
	}
	return fmt.Sprintf("action(%d)", uint8(a))
}

// MaxStruck bounds the digests of one strike and, without FeatureLiveLimits, of all strikes of a department.
const MaxStruck = maxContent / gm.HashSize

// Limits of keys and of content, in bytes. Content stays in every node's memory for as
// long as its fact.
const (
	maxKey     = 40
	maxContent = 96 << 10
	maxShared  = 8 << 10 // a share grant, or a step of a request for one
	maxReview  = 4 << 10
	maxAnswer  = 128 // to a correction: what is said beside it stays between the two
	maxLoad    = 1 << 10
	maxWider   = MaxNarrowings * gm.HashSize
)

// MaxContent is the most content that any fact may have, in bytes.
const MaxContent = maxContent

// MaxCatalogueParts bounds in how many facts a department's catalogue may stand, and, without
// FeatureStatusParts, its earlier statuses.
const MaxCatalogueParts = 128

// MaxLoadFacts bounds the items of one department that have a FactLoad at the same time.
const MaxLoadFacts = 10_000

// CatalogueKey is the key of one part of a department's catalogue, or of its earlier
// statuses, counted from 0: its name, a hyphen and at least four digits. The last hyphen
// ends the name, so that no part is another department's.
func CatalogueKey(dept exchange.Dept, part int) string {
	digits := strconv.Itoa(part)
	return string(dept) + "-" + "0000"[min(len(digits), 4):] + digits
}

// cutCatalogueKey is the inverse of CatalogueKey. The department is empty if the key is malformed.
func cutCatalogueKey(key string) (dept exchange.Dept, part int) {
	at := strings.LastIndexByte(key, '-')
	part, err := strconv.Atoi(key[at+1:])
	if at < 0 || err != nil || CatalogueKey(exchange.Dept(key[:at]), part) != key {
		return "", 0
	}
	return exchange.Dept(key[:at]), part
}

// owner returns the department that the key names, which is malformed otherwise.
func (c *FactChange) owner() exchange.Dept {
	if c.Type != FactCatalogue && c.Type != FactEarlierStatus && c.Type != FactLoad {
		return exchange.Dept(c.Key)
	}
	dept, part := cutCatalogueKey(c.Key)
	if c.Type == FactCatalogue && part >= MaxCatalogueParts || c.Type == FactLoad && part >= MaxLoadFacts {
		return ""
	}
	return dept
}

// extendsStatus reports whether the change is of an earlier status beyond the first MaxCatalogueParts.
func (c *FactChange) extendsStatus() bool {
	if c.Type != FactEarlierStatus {
		return false
	}
	_, part := cutCatalogueKey(c.Key)
	return part >= MaxCatalogueParts
}

// maxSerialStep bounds how far a serial goes up at once. Otherwise one entry could use up
// all numbers that there are.
const maxSerialStep = 1 << 20

// lastSecond is the end of the year 9999: later times have no text form (RFC 3339).
const lastSecond = 253402300799

// room returns how much content a fact of the type may have, in bytes. Of cases,
// authority records, emergencies and verdicts the ledger has commitments alone.
func (t FactType) room() int {
	switch t {
	case FactCase, FactEmergency, FactVerdict:
		return 0
	case FactAuthority:
		return maxWider
	case FactGrant, FactStep:
		return maxShared
	case FactReview, FactRecall:
		return maxReview
	case FactConfirmation:
		return len(Given)
	case FactCorrection:
		return maxAnswer
	case FactLoad:
		return maxLoad
	case FactBlockKey:
		return maxBlock
	}
	return maxContent
}

// FactChange sets or withdraws one fact.
type FactChange struct {
	Type       FactType      `cbor:"1,keyasint"`
	Key        string        `cbor:"2,keyasint"`
	Action     Action        `cbor:"3,keyasint"`
	Provider   exchange.Dept `cbor:"4,keyasint,omitempty"` // of pair facts
	Grantee    exchange.Dept `cbor:"5,keyasint,omitempty"`
	NotBefore  int64         `cbor:"6,keyasint,omitempty"`  // Unix seconds; 0 is unbounded
	NotAfter   int64         `cbor:"7,keyasint,omitempty"`  //
	MaxReads   uint32        `cbor:"8,keyasint,omitempty"`  // of authority records; 0 is unbounded
	Content    []byte        `cbor:"9,keyasint,omitempty"`  // public: rules, certificates, grants
	Commitment gm.Digest     `cbor:"10,keyasint"`           // to what stays between the parties, or zero
	Replaces   uint64        `cbor:"11,keyasint,omitempty"` // the version that a Set replaces; 0 sets a new fact
	// Serial numbers the contents of a fact as their author counts them. It only goes up,
	// so that an old content never comes back; 0 is for facts that are not numbered.
	Serial uint64 `cbor:"12,keyasint,omitempty"`
	// Continues, in a set of a status list, lets accesses commit that name the versions before it. Such a change
	// goes last in its frame. See AppendAccess.
	Continues bool `cbor:"13,keyasint,omitempty"`
}

var partKeyForm = regexp.MustCompile(`^[0-9a-f]{64}$`)

// validKey reports whether key has 2 to maxKey lower-case letters, digits and hyphens.
func validKey(key string) bool {
	return len(key) >= 2 && len(key) <= maxKey && strings.Trim(key, "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}

func (c *FactChange) check() error {
	bad := func(what string) error { return fmt.Errorf("%w: fact: %s", ErrFormat, what) }
	_, known := factNames[c.Type]
	switch {
	case !known:
		return bad("unknown type")
	case c.Type == FactPart:
		return c.checkPart()
	case c.Type == FactBlock:
		return c.checkBlock()
	case c.Action != Set && c.Action != Withdraw && (c.Action != Strike || c.Type != FactRoster):
		return bad("unknown action")
	case c.Continues && (c.Type != FactStatus || c.Action != Set):
		return bad("only a set of a status list can continue the previous version")
	case !validKey(c.Key):
		return bad("malformed key")
	case c.Type == FactFeature && !reflect.DeepEqual(*c, Feature(c.Key).Enable()):
		return bad("a feature is set, and has only a name")
	case c.Type == FactVerdict &&
		(c.Commitment == gm.Digest{} || c.NotBefore != 0 || c.NotAfter != 0 || c.MaxReads != 0 || c.Serial != 0):
		return bad("a verdict has a commitment and nothing else")
	case c.Type.pair() && !exchange.ValidID(c.Key):
		return bad("the key of a pair fact is an id")
	case !c.Type.pair() && !c.owner().Valid():
		return bad("the key is not a department, or of its catalogue")
	case (c.Type == FactBaseline || c.Type == FactRecovery) && c.Key != string(exchange.Authority):
		return bad("the key of a baseline or recovery fact must name the authority")
	case c.Type == FactWitnesses && (c.Key != string(exchange.Authority) || c.NotBefore != 0 || c.NotAfter != 0):
		return bad("the witnesses have the authority's key and no validity period")
	case c.Type.happened() && c.Action != Set:
		return bad("this type of fact cannot be withdrawn")
	case (c.Type == FactMember || c.Type == FactCatalogueReview || c.Type == FactSuccession) &&
		c.Key == string(exchange.Authority):
		return bad("the authority is not a member")
	case len(c.Content) > c.Type.room():
		return bad("content is over the limit")
	case c.NotBefore < 0 || c.NotAfter < 0 || c.NotAfter > lastSecond:
		return bad("the validity period is out of range")
	case c.NotAfter != 0 && c.NotAfter <= c.NotBefore:
		return bad("validity ends before it begins")
	case c.Action == Withdraw && (len(c.Content) > 0 || c.NotBefore != 0 || c.NotAfter != 0 || c.MaxReads != 0 || c.Replaces != 0 || c.Serial != 0):
		return bad("a withdrawal may have only the fact's type and key")
	case c.Action == Strike && (len(c.Content) == 0 || len(c.Content)%gm.HashSize != 0 || c.NotBefore != 0 || c.NotAfter != 0 || c.MaxReads != 0 || c.Serial != 0):
		return bad("of a roster digests are struck, and nothing else is said")
	case c.Type.pair() != (c.Provider != "") || c.Type.pair() != (c.Grantee != ""):
		return bad("provider and grantee are named exactly for facts of a pair")
	case c.Type.pair() && (!c.Provider.Valid() || !c.Grantee.Valid() || c.Provider == c.Grantee):
		return bad("the pair is malformed")
	}
	if c.Type == FactCert && c.Action == Set {
		// A department whose certificates do not decode could never write again;
		// for the authority nobody could mend that.
		certs, err := DecodeCerts(c.Content)
		if err != nil || len(certs.Sign) == 0 || len(certs.Earlier) > maxEarlierCerts {
			return bad("the content is not a department's certificates")
		}
	}
	if c.Type == FactWitnesses && c.Action == Set {
		if _, err := DecodeWitnesses(c.Content); err != nil {
			return err
		}
	}
	if c.Type == FactSuccession {
		_, err := DecodeSuccession(c.owner(), c.Content)
		return err
	}
	if c.Type == FactHost {
		return c.checkRoles()
	}
	if c.Type == FactRecovery {
		if _, err := DecodeRecovery(c.Content); err != nil {
			return err
		}
	}
	return nil
}

// mayWrite reports whether author may make the change, old being the fact as it
// stands, if any.
func (c *FactChange) mayWrite(author exchange.Dept, old *Fact) bool {
	own := author == c.owner()
	withdraw := c.Action == Withdraw
	if old != nil && c.Type.pair() && (old.Provider != c.Provider || old.Grantee != c.Grantee) {
		return false
	}
	switch c.Type {
	case FactBaseline, FactMember, FactRecovery, FactCatalogueReview, FactFeature, FactWitnesses, FactSuccession:
		return author == exchange.Authority
	case FactCert:
		// A department renews under the certificate that it has: once withdrawn, only
		// the authority sets another. The certificate itself is the authority's word.
		return author == exchange.Authority || own && (withdraw || old != nil)
	case FactRules, FactRestrictions, FactRoster, FactStatus, FactCatalogue, FactEarlierStatus, FactSystems,
		FactVerdict, FactMatters, FactHost, FactLoad, FactBlockKey, FactSignedSystems:
		return own
	case FactGrant:
		return author == exchange.Authority || author == c.Provider || withdraw && author == c.Grantee
	case FactCorrection:
		return author == c.Grantee && len(c.Content) == 0 || author == c.Provider && len(c.Content) > 0
	case FactRecall:
		return author == c.Grantee || author == c.Provider && c.Grantee == exchange.Authority
	case FactStep:
		return author == exchange.Authority || author == c.Provider || author == c.Grantee
	case FactAuthority:
		return author == c.Grantee || withdraw && (author == c.Provider || author == exchange.Authority)
	case FactCase, FactEmergency:
		return author == c.Grantee
	case FactReview:
		return author != c.Grantee
	case FactConfirmation:
		return author == c.Provider
	case FactPart, FactBlock:
		return true
	}
	return false
}

// A Fact is the present state of one fact. It is never changed in place; a new
// version is a new Fact.
type Fact struct {
	Type       FactType      `cbor:"1,keyasint"`
	Key        string        `cbor:"2,keyasint"`
	Version    uint64        `cbor:"3,keyasint"` // 1 + index of the leaf that set or withdrew it
	Since      uint64        `cbor:"4,keyasint"` // the oldest version that this one continues, often itself; of a withdrawal what it withdrew
	Active     bool          `cbor:"5,keyasint"` // false once withdrawn
	Provider   exchange.Dept `cbor:"6,keyasint,omitempty"`
	Grantee    exchange.Dept `cbor:"7,keyasint,omitempty"`
	NotBefore  int64         `cbor:"8,keyasint,omitempty"` // Unix seconds, 0 unbounded
	NotAfter   int64         `cbor:"9,keyasint,omitempty"`
	MaxReads   uint32        `cbor:"10,keyasint,omitempty"`
	Reads      uint32        `cbor:"11,keyasint,omitempty"` // committed accesses that rested on it
	Content    []byte        `cbor:"12,keyasint,omitempty"`
	Commitment gm.Digest     `cbor:"13,keyasint"`
	Time       time.Time     `cbor:"-"`           // of the change, ledger time; a strike leaves it
	Entry      ID            `cbor:"14,keyasint"` // of the change
	Author     exchange.Dept `cbor:"15,keyasint"`
	Serial     uint64        `cbor:"16,keyasint,omitempty"` // of the last content that was set
	Struck     []Struck      `cbor:"17,keyasint,omitempty"` // of a roster, whatever was set since; see View.StruckAt
	Made       int64         `cbor:"18,keyasint,omitempty"` // 1 + the day on which an authority record or case was first set that has changed since
}

// day returns the day on which an authority record or a case was first set.
func (f *Fact) day() int64 {
	if f.Made != 0 {
		return f.Made - 1
	}
	return dayOf(f.Time.UnixMilli())
}

// Struck is a digest that counts on no roster any more.
type Struck struct {
	Digest  gm.Digest `cbor:"1,keyasint"`
	Version uint64    `cbor:"2,keyasint"` // that it was struck with
}

// In reports whether the fact is in force at t: active and within its validity.
func (f *Fact) In(t time.Time) bool {
	return f != nil && f.Active && (f.NotBefore == 0 || t.Unix() >= f.NotBefore) && (f.NotAfter == 0 || t.Unix() < f.NotAfter)
}

// continues reports whether what rested on an earlier version still holds by
// this one: it is the same, or certificates that were renewed since, or a status list that was continued.
func (f *Fact) continues(version uint64) bool {
	return version >= f.Since && version <= f.Version && version > 0
}

// precedes reports whether a content with the serial may come after f, whether f is in
// force, withdrawn or nil.
func (f *Fact) precedes(serial uint64) bool {
	last := uint64(0)
	if f != nil {
		last = f.Serial
	}
	return (last == 0 || serial > last) && serial-last <= maxSerialStep
}

// Left returns how many reads are left, or -1 when they are not bounded.
func (f *Fact) Left() int {
	if f.MaxReads == 0 {
		return -1
	}
	return max(0, int(f.MaxReads)-int(f.Reads)) // a narrower one may have fewer than were used
}

// Member is the content of a FactMember: one admitted department.
type Member struct {
	Name   string `cbor:"1,keyasint" json:"name"`
	NameEN string `cbor:"2,keyasint" json:"nameEn"`
	USCC   string `cbor:"3,keyasint" json:"uscc"`
	Voter  bool   `cbor:"4,keyasint" json:"voter"`
	Raft   string `cbor:"5,keyasint" json:"raft"` // host:port
	Peer   string `cbor:"6,keyasint" json:"peer"` // host:port
	// Administrators are those whose signatures count for the department.
	Administrators []exchange.Administrator `cbor:"7,keyasint,omitempty" json:"administrators,omitempty"`
	// Standby has the addresses of the second host, if there is one. It needs FeatureStandby.
	Standby Addresses `cbor:"8,keyasint,omitzero" json:"standby,omitzero"`
	// RetiredHash commits to the former administrators who are no longer listed, in hexadecimal. Earlier versions of
	// the fact have them. It needs FeatureLiveLimits.
	RetiredHash string `cbor:"9,keyasint,omitempty" json:"retiredHash,omitempty"`
}

// Certs is the content of a FactCert: a department's two certificates, DER.
type Certs struct {
	Sign []byte `cbor:"1,keyasint"`
	Enc  []byte `cbor:"2,keyasint"`
	// Earlier are the pairs that these renew, newest first. New frames need Sign;
	// what was signed under an earlier pair stays good until a set leaves it out, as
	// one does whose key was lost.
	Earlier []CertPair `cbor:"3,keyasint,omitempty"`
	// Pending marks a new member whose node has not run yet, and so is no witness. The authority sets it, and the node
	// clears it when it has caught up.
	Pending bool `cbor:"4,keyasint,omitempty"`
}

// CertPair is a department's two certificates as they once were, DER.
type CertPair struct {
	Sign []byte `cbor:"1,keyasint"`
	Enc  []byte `cbor:"2,keyasint"`
}

// maxEarlierCerts bounds Certs.Earlier.
const maxEarlierCerts = 16

// Renew returns the certificates that follow c without a break. The oldest pair
// goes when there are too many, and with it whatever still rests on it.
func (c Certs) Renew(next CertPair) Certs {
	earlier := c.Pairs()
	return Certs{Sign: next.Sign, Enc: next.Enc, Earlier: earlier[:min(len(earlier), maxEarlierCerts)]}
}

// Pairs lists the pair in force and those before it, newest first.
func (c Certs) Pairs() []CertPair {
	return append([]CertPair{{Sign: c.Sign, Enc: c.Enc}}, c.Earlier...)
}

// renews reports whether c follows old without a break: nothing was left out.
func (c Certs) renews(old Certs) bool {
	want := old.Renew(CertPair{Sign: c.Sign, Enc: c.Enc})
	return len(want.Earlier) == len(old.Earlier)+1 && slices.EqualFunc(c.Earlier, want.Earlier, CertPair.equal)
}

func (p CertPair) equal(q CertPair) bool {
	return bytes.Equal(p.Sign, q.Sign) && bytes.Equal(p.Enc, q.Enc)
}

// DecodeMember reads a member fact's content.
func DecodeMember(b []byte) (m Member, err error) { return m, canon.Unmarshal(b, &m) }

// DecodeCerts reads a certificate fact's content.
func DecodeCerts(b []byte) (c Certs, err error) { return c, canon.Unmarshal(b, &c) }

// MaxStep bounds the content of a FactStep, in bytes.
const MaxStep = maxShared
