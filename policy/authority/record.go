package authority

import (
	"bytes"
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

// domain separates commitments to records from everything else that is hashed.
const domain = "xinqiao/authority/v1"

// Schema names the form of a record.
const Schema = "xinqiao.authority/1"

// MaxSize bounds an encoded record or grant, and a roster that stands in one ledger entry, in bytes.
const MaxSize = 64 << 10

// MinSalt is the least length of the salt of a commitment, in bytes. A shorter
// one would let identity numbers be guessed from the ledger.
const MinSalt = 16

// Errors of this package.
var (
	ErrRecord = errors.New("unacceptable authority record")
	ErrGrant  = errors.New("unacceptable share grant")
	ErrRoster = errors.New("unacceptable roster")
	errSalt   = errors.New("the salt of a commitment is too short")
)

// Record is one authority record (授权记录). Times are Unix seconds.
type Record struct {
	Suite      string              `cbor:"1,keyasint"`
	Schema     string              `cbor:"2,keyasint"`
	ID         [16]byte            `cbor:"3,keyasint"`
	Basis      exchange.BasisKind  `cbor:"4,keyasint"`
	Statute    []exchange.Statute  `cbor:"5,keyasint,omitempty"` // of a statutory duty
	Subject    exchange.Subject    `cbor:"6,keyasint"`
	Provider   exchange.Dept       `cbor:"7,keyasint"`
	Grantee    exchange.Dept       `cbor:"8,keyasint"`
	Matter     exchange.Matter     `cbor:"9,keyasint"`
	Case       exchange.Case       `cbor:"10,keyasint"`
	Purposes   []exchange.Purpose  `cbor:"11,keyasint"`
	Views      []exchange.ItemView `cbor:"12,keyasint"`
	Use        Use                 `cbor:"13,keyasint"`
	NotBefore  int64               `cbor:"14,keyasint"`
	NotAfter   int64               `cbor:"15,keyasint"`           // it ends at this second
	Retain     string              `cbor:"16,keyasint,omitempty"` // of earlier records; it bound nobody, as the provider's rule says how long data are kept
	Notice     exchange.Notice     `cbor:"17,keyasint"`
	Collection Collection          `cbor:"18,keyasint"`
	Withdraw   []string            `cbor:"19,keyasint"`           // the ways to withdraw that the subject was told
	Incident   *Incident           `cbor:"20,keyasint,omitempty"` // exactly of an emergency
	Kin        *Kin                `cbor:"21,keyasint,omitempty"` // exactly of somebody who has died

	// Params has the periods that the record covers, for the items that take parameters.
	Params map[exchange.Item]exchange.Params `cbor:"22,keyasint,omitempty"`
	Sheet  *Excerpt                          `cbor:"23,keyasint,omitempty"` // of a consent that was given on a sheet

	Request *OwnRequest `cbor:"24,keyasint,omitempty"` // exactly of a subject_request
	Order   *CourtOrder `cbor:"25,keyasint,omitempty"` // exactly of a legal_claim
}

// Use says how the record may be used.
type Use struct {
	Fetch    string `cbor:"1,keyasint"` // "once": within one case; "periodic"
	MaxReads uint32 `cbor:"2,keyasint"` // 1 to 1000
	Onward   string `cbor:"3,keyasint"` // "deny"
}

// UseOf returns the use that a form asks for.
func UseOf(c exchange.Covered) Use {
	if c.Periodic {
		return Use{Fetch: "periodic", MaxReads: c.MaxReads, Onward: "deny"}
	}
	return Use{Fetch: "once", MaxReads: c.MaxReads, Onward: "deny"}
}

// Periodic reports whether the record permits watches.
func (u Use) Periodic() bool { return u.Fetch == "periodic" }

// Collection is how the authority was obtained, with its evidence.
type Collection struct {
	Channel   string            `cbor:"1,keyasint"` // "window", "authenticated", "subject_key", "none"
	Assurance policy.Assurance  `cbor:"2,keyasint"`
	Evidence  []gm.Digest       `cbor:"3,keyasint,omitempty"` // SM3 of the signed form or assertion
	Officer   exchange.Operator `cbor:"4,keyasint,omitempty"`
	Second    exchange.Operator `cbor:"5,keyasint,omitempty"`
	Deputy    *Deputy           `cbor:"6,keyasint,omitempty"` // exactly at levels C4, C5, C6 and D
	Own       *OwnKey           `cbor:"7,keyasint,omitempty"` // exactly at level C1
}

// Encode returns the canonical bytes: what is sealed, stored and committed to.
func (r Record) Encode() ([]byte, error) {
	if err := r.form(); err != nil {
		return nil, err
	}
	return encode(r, ErrRecord)
}

// Decode reads what Encode wrote and refuses everything else.
func Decode(b []byte) (Record, error) {
	var r Record
	if err := decode(b, &r, ErrRecord); err != nil {
		return Record{}, err
	}
	if err := r.form(); err != nil {
		return Record{}, err
	}
	return r, nil
}

// DecodeWithBasis returns the record if it is well formed and has the given basis. It rejects most others without
// decoding them, because the encoding contains the basis's name.
func DecodeWithBasis(b []byte, basis exchange.BasisKind) (Record, bool) {
	if !bytes.Contains(b, []byte(basis)) {
		return Record{}, false
	}
	r, err := Decode(b)
	if err != nil || r.Basis != basis {
		return Record{}, false
	}
	return r, true
}

// Commitment returns what the ledger holds of the record. The salt is at least
// MinSalt bytes long, random, and stays with the record; destroying both makes
// the commitment meaningless (PIPL Art. 47).
func (r Record) Commitment(e gm.Engine, salt []byte) (gm.Digest, error) {
	if len(salt) < MinSalt {
		return gm.Digest{}, errSalt
	}
	b, err := r.Encode()
	if err != nil {
		return gm.Digest{}, err
	}
	return gm.Commit(e, domain, salt, b), nil
}

// Check reports why the record cannot be registered at the given time, or nil:
// its form, what the law sets, and that it has not ended.
func (r Record) Check(law profile.Profile, at time.Time) error {
	if err := r.form(); err != nil {
		return err
	}
	if err := r.lawful(law); err != nil {
		return err
	}
	if at.Unix() >= r.NotAfter {
		return fmt.Errorf("%w: it has expired", ErrRecord)
	}
	return nil
}

const maxViews = 256

// lawful holds the record to the law: how long one of its kind lasts, and who may give it. What
// its subject has signed lasts as long as they say.
func (r *Record) lawful(law profile.Profile) error {
	if r.Collection.Assurance == policy.C1 && law.FullAge > 0 {
		return nil
	}
	longest := law.ConsentLasts
	switch {
	case r.Basis == exchange.BasisStatutoryDuty, r.Basis == exchange.BasisLegalClaim:
		longest = law.DutyLasts
	case r.Basis == exchange.BasisEmergency:
		longest = law.EmergencyLasts
	case r.Collection.Channel == "window":
		longest = law.WindowConsentLasts
	}
	if time.Unix(r.NotAfter, 0).After(longest.From(time.Unix(r.NotBefore, 0).UTC())) {
		return fmt.Errorf("%w: one of its kind lasts at most %s", ErrRecord, longest)
	}
	return r.given(law)
}

// form holds what every record satisfies at any time, whatever the law.
func (r *Record) form() error {
	bad := func(what string) error { return fmt.Errorf("%w: %s", ErrRecord, what) }
	group := r.Subject.Kind.IsGroup()
	switch {
	case r.Suite != gm.Suite:
		return bad("unknown suite")
	case r.Schema != Schema:
		return bad("unknown schema")
	case r.ID == [16]byte{}:
		return bad("it has no id")
	case group && r.Basis != exchange.BasisStatutoryDuty:
		return bad("only a statutory duty covers an area or a roll")
	case group && r.Subject.CheckAskable(exchange.Real) != nil, !group && !named(r.Subject):
		return bad("the subject is malformed")
	case !r.Provider.Valid() || !r.Grantee.Valid() || r.Provider == r.Grantee:
		return bad("provider and grantee must be two departments")
	case !r.Matter.Valid() || !r.Case.Valid():
		return bad("matter or case is malformed")
	case r.Use.Fetch != "once" && r.Use.Fetch != "periodic":
		return bad(`use.fetch is neither "once" nor "periodic"`)
	case r.Use.MaxReads < 1 || r.Use.MaxReads > 1000:
		return bad("use.max_reads is not between 1 and 1000")
	case r.Use.Onward != "deny":
		return bad(`use.onward must be "deny"`)
	case r.NotBefore <= 0 || r.NotAfter <= r.NotBefore:
		return bad("it expires before it starts, or has no start time")
	case (r.Incident != nil) != (r.Basis == exchange.BasisEmergency):
		return bad("incident is required for an emergency, and not allowed otherwise")
	case (r.Kin != nil) != (r.Basis == exchange.BasisDeceased):
		return bad("kinship is required for a near relative, and not allowed otherwise")
	case (r.Order != nil) != (r.Basis == exchange.BasisLegalClaim):
		return bad("a court order is required for legal_claim, and not allowed otherwise")
	case (r.Request != nil) != (r.Basis == exchange.BasisSubjectRequest):
		return bad("a person's own request is required for subject_request, and not allowed otherwise")
	}
	if err := r.scope(); err != nil {
		return err
	}
	if err := r.ownKeyed(); err != nil {
		return err
	}
	if err := r.assurance(); err != nil {
		return err
	}
	return r.deputised()
}

func named(s exchange.Subject) bool {
	if s.Document != "" {
		return s.Check(exchange.Real) == nil || s.Check(exchange.Synthetic) == nil
	}
	return (s.Kind == exchange.Person || s.Kind == exchange.Organisation) && len(s.ID) == 18
}

// scope checks what the record covers: something, each thing once.
func (r *Record) scope() error {
	bad := func(what string) error { return fmt.Errorf("%w: %s", ErrRecord, what) }
	if len(r.Purposes) == 0 || len(r.Purposes) > 16 || !distinct(r.Purposes) {
		return bad("it names no purpose, too many, or one twice")
	}
	for _, p := range r.Purposes {
		if !p.Valid() {
			return bad("a purpose is malformed")
		}
	}
	if len(r.Views) == 0 || len(r.Views) > maxViews || !distinct(r.Views) {
		return bad("it lists no field, too many, or one twice")
	}
	for _, v := range r.Views {
		if !v.Item.Valid() || !v.View.Valid() {
			return bad("a field is malformed or discloses nothing")
		}
	}
	for item, params := range r.Params {
		if !item.Valid() || len(params) == 0 {
			return bad("params names a malformed item, or no parameter of one")
		}
		if err := params.Check(); err != nil {
			return bad(err.Msg + ": " + err.Hint)
		}
	}
	return nil
}

// assurance holds the limits that the way of collection sets.
func (r *Record) assurance() error {
	bad := func(what string) error { return fmt.Errorf("%w: %s", ErrRecord, what) }
	c := &r.Collection
	switch r.Basis {
	case exchange.BasisStatutoryDuty:
		switch {
		case c.Assurance != policy.Statutory:
			return bad("a statutory duty has assurance S")
		case len(r.Statute) == 0:
			return bad("a statutory duty cites act, article and duty")
		}
		for _, s := range r.Statute {
			if s.Act == "" || s.Article == "" || s.Duty == "" || !policy.Printable(s.Act+s.Article+s.Duty) {
				return bad("a statutory duty cites act, article and duty")
			}
		}
		return nil
	case exchange.BasisEmergency:
		return r.emergency()
	case exchange.BasisDeceased:
		return r.deceased()
	case exchange.BasisLegalClaim:
		return r.checkCourtOrder()
	case exchange.BasisSubjectRequest:
		return r.checkOwnRequest()
	case exchange.BasisConsent:
	default:
		return bad("this kind of basis is not supported")
	}
	window := func() error {
		switch {
		case r.Use.Fetch != "once":
			return bad("a consent at a service counter must be for one case")
		case !c.Officer.Valid() || !c.Second.Valid() || c.Officer == c.Second:
			return bad("a consent at a service counter needs two different officers as witnesses")
		}
		return nil
	}
	switch {
	case len(r.Statute) > 0:
		return bad("a consent cites no statute")
	case r.Notice.Template == "" || r.Notice.Version == 0 || r.Notice.Hash == "" || r.Notice.Lang == "":
		return bad("the notice that the subject was shown is not identified")
	case len(r.Withdraw) == 0:
		return bad("it names no way to withdraw")
	case c.Own == nil && !proven(c.Evidence):
		return bad("it has no evidence")
	}
	deputy := c.Assurance == policy.C4 || c.Assurance == policy.C5 || c.Assurance == policy.C6
	switch {
	case c.Own != nil:
		return nil
	case (c.Assurance == policy.C2 || deputy) && c.Channel == "authenticated":
		return nil
	case (c.Assurance == policy.C3 || deputy) && c.Channel == "window":
		return window()
	}
	return bad("the assurance level does not match the channel")
}

// proven reports whether the evidence is any.
func proven(evidence []gm.Digest) bool {
	return len(evidence) > 0 && distinct(evidence) && evidence[0] != gm.Digest{}
}

func distinct[T comparable](list []T) bool {
	seen := make(map[T]bool, len(list))
	for _, v := range list {
		if seen[v] {
			return false
		}
		seen[v] = true
	}
	return true
}

func encode(v any, kind error) ([]byte, error) {
	b, err := canon.Marshal(v)
	if err != nil {
		return nil, fmt.Errorf("%w: encode: %w", kind, err)
	}
	if len(b) > MaxSize {
		return nil, fmt.Errorf("%w: %d bytes are over the limit of %d", kind, len(b), MaxSize)
	}
	return b, nil
}

func decode(b []byte, v any, kind error) error {
	if len(b) > MaxSize {
		return fmt.Errorf("%w: %d bytes are over the limit of %d", kind, len(b), MaxSize)
	}
	if err := canon.Unmarshal(b, v); err != nil {
		return fmt.Errorf("%w: decode: %w", kind, err)
	}
	return nil
}
