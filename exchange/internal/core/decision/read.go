package decision

import (
	"cmp"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/memo"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/catalogue"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// Reader reads facts, and keeps what it has parsed of the newest versions. It is safe
// for concurrent use.
type Reader struct {
	engine gm.Engine
	origin string // of the ledger
	log    *slog.Logger

	mu          sync.Mutex // protects the caches
	heads       cache[head]
	bundles     cache[rule.Bundle] // that compile as a whole
	isolated    cache[rule.Bundle] // the others
	rosters     cache[authority.Roster]
	catalogues  cache[[]Listed]
	statusLists cache[material.StatusList]
	earlier     map[exchange.Dept]*earlierStatus
	holds       map[exchange.Dept]*Holdings

	rules       memo.Table[gm.Digest, policy.Rule] // by the digest of their text
	selections  memo.Table[rulesKey, rule.Bundle]
	rosterParts memo.Table[gm.Digest, parts.Part]

	signed signedConsents
}

// NewReader returns a reader of the ledger with this origin.
func NewReader(e gm.Engine, origin string, log *slog.Logger) *Reader {
	return &Reader{engine: e, origin: origin, log: log, holds: map[exchange.Dept]*Holdings{},
		earlier: map[exchange.Dept]*earlierStatus{}}
}

// Reading is everything that one decision rests on, read from one view of the
// ledger, and the versions it was read at.
type Reading struct {
	Facts     policy.Facts
	Basis     ledger.Basis
	Licences  StatusList // the holder's
	EncCert   []byte     // the requester's encryption certificate
	Gate      ledger.Gate
	NameField exchange.Field // of the item
	Own       *OwnConsent    // where it rests on one
	Beside    []ledger.Named // versions read at that have no slot in the basis; see ledger.Body

	Fields []exchange.CatalogueField // of the item
	Item   exchange.CatalogueItem    // zero if the holder has none in force

	Emergencies ledger.Seen      // of the requester, with their reviews, where it rests on one
	Record      authority.Record // the legal basis, if Facts.Authority is present
}

func (r *Reading) beside(f *ledger.Fact) {
	if f != nil {
		r.name(ledger.NamedOf(f))
	}
}

func (r *Reading) name(n ledger.Named) {
	r.Beside = append(r.Beside, n)
	slices.SortFunc(r.Beside, func(a, b ledger.Named) int {
		return cmp.Or(cmp.Compare(a.Type, b.Type), cmp.Compare(a.Version, b.Version))
	})
	r.Beside = slices.Compact(r.Beside)
}

// law is what the baseline among the facts says that the law sets.
func (r *Reading) law() profile.Profile {
	if r.Facts.Baseline == nil {
		return profile.Profile{}
	}
	return r.Facts.Baseline.Law
}

// Party is what the ledger says of a department.
type Party struct {
	Member, Cert *ledger.Fact
	Certs        ledger.Certs
}

// Active reports whether it is a member with a certificate in force.
func (p Party) Active(now time.Time) bool { return p.Member.In(now) && p.Cert.In(now) }

// Area returns the division code in the member's unified social credit code, or "" if it has none.
func (p Party) Area() string {
	if p.Member == nil {
		return ""
	}
	m, err := ledger.DecodeMember(p.Member.Content)
	if err != nil {
		return ""
	}
	return authority.Forum(m.USCC, m.USCC)
}

// ReadParty reads what the view says of a department.
func ReadParty(v *ledger.View, dept exchange.Dept) (Party, error) {
	p := Party{Member: v.Fact(ledger.FactMember, string(dept)), Cert: v.Fact(ledger.FactCert, string(dept))}
	if p.Cert == nil || !p.Cert.Active {
		return p, nil
	}
	var err error
	p.Certs, err = v.Certs(p.Cert)
	return p, err
}

// Read gathers the facts of a request. What is missing stays zero, and policy
// denies by it; only what cannot be read at all is an error. What limits have counted
// stands on no ledger: those facts are the caller's to add.
func (rd *Reader) Read(v *ledger.View, q Request) (r Reading, err error) {
	holder, err := ReadParty(v, q.Holder)
	if err != nil {
		return r, err
	}
	requester, err := ReadParty(v, q.Requester)
	if err != nil {
		return r, err
	}
	r.EncCert = requester.Certs.Enc
	r.Facts = policy.Facts{At: v.Now(), Holder: q.Holder, Requester: q.Requester,
		HolderActive: holder.Active(v.Now()), RequesterActive: requester.Active(v.Now()),
		Item: q.Item, Views: slices.Clone(q.Views), Params: q.Params, Purpose: q.Purpose, Matter: q.Matter,
		Supervised: q.Supervisor != nil, Named: q.SubjectName != ""}
	*r.Basis.At(ledger.SlotHolderMember), *r.Basis.At(ledger.SlotHolderCert) = holder.Member.Ref(), holder.Cert.Ref()
	*r.Basis.At(ledger.SlotRequesterMember), *r.Basis.At(ledger.SlotRequesterCert) = requester.Member.Ref(), requester.Cert.Ref()
	r.Facts.Watch = q.Watch
	r.Facts.Roll = uint32(q.Subject.RollSize())
	rd.readGrant(v, q, &r)
	err = errors.Join(rd.readCaseAndOperator(v, q, &r), rd.readRules(v, q, &r), rd.readAuthority(v, q, &r),
		rd.readStatus(v, q, &r), rd.readEmergency(v, q, &r), rd.readCourtOrder(v, q, &r))
	r.readOwnRequest(q)
	if q.Subject.Kind == exchange.Area && q.Subject.ID != requester.Area() {
		r.Facts.Authority.SubjectMatches = false // no duty covers another area than the requester's own
	}
	return r, err
}

// readAuthority opens the commitment of the authority fact that the request
// names. One that does not open it is no authority. It comes behind readRules, by whose law
// the record is judged.
func (rd *Reader) readAuthority(v *ledger.View, q Request, r *Reading) error {
	if q.Authority == nil {
		return nil
	}
	f := v.Fact(ledger.FactAuthority, q.Authority.Key)
	record, err := authority.Decode(q.Authority.Record)
	if f == nil || err != nil || ledger.ID(record.ID).String() != f.Key {
		// What is not a record on the ledger is no authority, and policy denies by
		// that. Nor is one under another key: it would be read twice as often.
		return nil
	}
	facts := record.Facts(rd.engine, r.law(), q.Authority.Salt[:], AuthorityStatus(v, f), q.Subject, q.Case.Case)
	if facts.State != policy.StateSuperseded && !record.Narrowed(rd.engine, q.Authority.Wider, f.Wider()) {
		return nil // the person has agreed to less
	}
	r.Facts.Authority = facts
	if facts.Present {
		r.Record = record
	}
	*r.Basis.At(ledger.SlotAuthority) = f.Ref()
	rd.readOwnKey(record, f, r)
	if said := v.Fact(ledger.FactConfirmation, f.Key); said != nil && !said.Time.After(v.Now()) {
		r.beside(said)
	}
	return nil
}

// AuthorityStatus is what the ledger says of an authority record.
func AuthorityStatus(v *ledger.View, f *ledger.Fact) authority.Status {
	said := Confirmation(v, f.Key)
	s := authority.Status{Commitment: f.Commitment, Wider: f.Wider(), Provider: f.Provider, Grantee: f.Grantee, State: policy.StateActive,
		NotBefore: f.NotBefore, NotAfter: f.NotAfter, Registered: f.Time.Unix(), MaxReads: f.MaxReads, Reads: f.Reads, Confirmed: said == exchange.Confirmed}
	switch {
	case said == exchange.Disowned:
		s.State = policy.StateInvalid
	case !f.Active:
		s.State = policy.StateWithdrawn
	}
	return s
}

func (rd *Reader) readCaseAndOperator(v *ledger.View, q Request, r *Reading) error {
	if f := v.Fact(ledger.FactCase, q.Case.Key); q.Case.Key != "" && f != nil {
		r.Facts.CaseOpen = f.In(v.Now()) && f.Provider == q.Holder && f.Grantee == q.Requester &&
			f.Commitment == CaseCommitment(rd.engine, q.Case.Salt, q.Case.Case, q.Holder)
		*r.Basis.At(ledger.SlotCase) = f.Ref()
	}
	*r.Basis.At(ledger.SlotRoster) = v.Fact(ledger.FactRoster, string(q.Requester)).Ref()
	var people []authority.Ticket
	for _, p := range q.People() {
		people = append(people, p.Ticket())
	}
	roster, err := rd.roster(v, q.Requester, r, people...)
	if err != nil && !errors.Is(err, errNoRoster) {
		return err
	}
	r.Facts.Rostered = err == nil
	if roster.Holds(rd.engine, q.Operator.Ticket()) {
		r.Facts.Role, r.Facts.Unit = q.Operator.Role, q.Operator.Unit
	}
	if q.Supervisor == nil {
		return nil
	}
	operator, approves := q.Operator.Ticket(), q.Supervisor.Ticket()
	over := approves.Unit == "" || approves.Unit == operator.Unit // one of the unit's own, or above all units
	if over && !operator.SamePerson(approves) && roster.Holds(rd.engine, approves) {
		r.Facts.Supervisor = q.Supervisor.Role
	}
	return nil
}

func (rd *Reader) readStatus(v *ledger.View, q Request, r *Reading) error {
	r.Facts.Windowed = true // of an item that nobody knows, that is what denies
	holds := rd.Holdings(v, q.Holder)
	r.beside(holds.part(q.Item))
	*r.Basis.At(ledger.SlotReview) = holds.review.Ref()
	item, known := holds.Item(q.Item)
	if known && r.acceptsPurposes(v, item) {
		r.Facts.ItemKnown, r.Gate = catalogue.Offers(item, q.Subject.Kind, q.Purpose, q.Views), gateOf(item, q.Views)
		r.NameField, r.Fields, r.Item = item.NameField, item.Fields, item
		if item.CheckParams(q.Params) != nil {
			r.Facts.ItemKnown = false
		}
		if r.Facts.Named && item.NameField == "" {
			r.Facts.ItemKnown = false // an answer would say that the name is right
		}
		r.Facts.Windowed = catalogue.Windowed(item, q.Views)
	}
	*r.Basis.At(ledger.SlotStatus) = v.Fact(ledger.FactStatus, string(q.Holder)).Ref()
	said, err := rd.StatusList(v, q.Holder)
	if errors.Is(err, ErrStatusList) { // and policy denies
		r.beside(rd.earlierStatus(v, q.Holder).notInForce(v.Now()))
		return nil
	}
	r.Licences, r.Facts.MaterialsCurrent = said, err == nil
	return err
}

// gateOf holds back an answer that may give away the value of a field which the
// holder's catalogue calls sensitive until a quorum of departments has cosigned
// its record; a lying leader alone must not get at those.
func gateOf(item exchange.CatalogueItem, views []exchange.View) ledger.Gate {
	if item.IsMatch() { // being on record is itself the information, and about many people
		return ledger.Cosigned
	}
	for _, v := range views {
		named := slices.ContainsFunc(item.Fields, func(f exchange.CatalogueField) bool { return f.Name == v.Field && !f.Sensitive })
		if v.Mode == exchange.Value && !named {
			return ledger.Cosigned
		}
	}
	return ledger.OwnNode
}
