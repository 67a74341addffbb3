package recovery

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/ledger"
)

// Losses is what the ledger shows to be newer than a department's backup.
type Losses struct {
	Peer    exchange.Dept `json:"peer"`    // whose ledger the backup was compared with
	Entries uint64        `json:"entries"` // newer than the backup
	// The node fetches these from the other parties after it starts.
	RecoverableDetails int `json:"recoverableDetails"`
	RecoverableBases   int `json:"recoverableBases"`
	// Of these accesses only the details come back.
	ResponsesReceived int `json:"responsesReceived"`
	ResponsesServed   int `json:"responsesServed"`
	// CaseChanges counts the openings and closings of cases, once for each holder.
	CaseChanges int `json:"caseChanges"`
	// AuditedReads keep their entries, but lose who read what.
	AuditedReads int    `json:"auditedReads"`
	Lost         []Loss `json:"lost"`
}

// A Loss is one local record that no other department holds.
type Loss struct {
	Kind  LossKind      `json:"kind"`
	ID    string        `json:"id"`
	Party exchange.Dept `json:"party,omitempty"` // the other department, if there is one
	Index uint64        `json:"index"`           // of the entry that shows it
	Time  time.Time     `json:"time"`
}

// LossKind says what was lost.
type LossKind string

// The kinds of loss.
const (
	LostBasis          LossKind = "legal-basis"     // registered or narrowed, and in no access detail since
	LostLicence        LossKind = "licence"         // issued after the backup; ID is its material's
	LostLicenceVersion LossKind = "licence-version" // the version that replaced ID
	LostLicenceReason  LossKind = "licence-reason"  // the ledger has the new status, but not its reason
	LostDeposit        LossKind = "deposit"         // kept after the backup
	LostCorrection     LossKind = "correction"      // the text of a request or ruling
	LostFile           LossKind = "file"            // ID is the type of the fact that is newer than the backup's file
)

// A Survey works out the Losses from the entries that follow a backup.
type Survey struct {
	self   exchange.Dept
	engine gm.Engine
	now    time.Time
	db     *records.DB

	losses   Losses
	bases    map[string]*basis
	lastUse  map[ledger.ID]*basis // by access of this department as requester
	statuses map[[16]byte]status  // of licences
	files    map[ledger.FactType]Loss
}

type basis struct {
	Loss
	commitment gm.Digest
	notAfter   int64
	uses       int // accesses under this version whose details are not erased
}

type status struct {
	Loss
	state exchange.LicenceState
}

// NewSurvey returns a Survey for the records that were restored into db.
func NewSurvey(self exchange.Dept, e gm.Engine, db *records.DB, now time.Time) *Survey {
	return &Survey{self: self, engine: e, now: now, db: db, bases: map[string]*basis{}, lastUse: map[ledger.ID]*basis{},
		statuses: map[[16]byte]status{}, files: map[ledger.FactType]Loss{}}
}

// Add takes the next entry.
func (s *Survey) Add(r ledger.Recorded) {
	s.losses.Entries++
	switch e := r.Entry; {
	case r.Leaf.Result != ledger.Committed:
	case e.Access != nil:
		s.addAccess(e)
	case e.Fact != nil:
		s.addFact(e.Author, e.Fact, Loss{ID: e.Fact.Key, Index: r.Index, Time: r.Leaf.At()})
	case e.View != nil && e.Author == s.self, viewlog.IsShared(e): // a portal login is a read at every member
		s.losses.AuditedReads++
	case e.Erase != nil && s.lastUse[e.Erase.Entry] != nil:
		s.lastUse[e.Erase.Entry].uses--
	}
}

func (s *Survey) addAccess(e ledger.Entry) {
	a := e.Access
	if _, ok := otherParty(s.self, e); !ok {
		return
	}
	s.losses.RecoverableDetails++
	ref := a.Basis.At(ledger.SlotAuthority)
	if b := s.bases[ref.Key]; b != nil && ref.Version == b.Index+1 {
		b.uses++
		s.lastUse[e.ID] = b
	}
	switch {
	case a.Outcome == exchange.Refused:
	case a.Holder == s.self:
		s.losses.ResponsesServed++
	default:
		s.losses.ResponsesReceived++
	}
}

func (s *Survey) addFact(author exchange.Dept, f *ledger.FactChange, l Loss) {
	switch f.Type {
	case ledger.FactAuthority:
		delete(s.bases, f.Key) // a withdrawn legal basis is no loss
		if f.Grantee == s.self && f.Action == ledger.Set {
			l.Kind, l.Party = LostBasis, f.Provider
			s.bases[f.Key] = &basis{Loss: l, commitment: f.Commitment, notAfter: f.NotAfter}
		}
	case ledger.FactCase:
		if author == s.self {
			s.losses.CaseChanges++
		}
	case ledger.FactCorrection:
		if l.Kind, l.Party = LostCorrection, f.Provider; f.Provider == s.self {
			l.Party = f.Grantee
		}
		if f.Provider == s.self || f.Grantee == s.self {
			s.losses.Lost = append(s.losses.Lost, l)
		}
	case ledger.FactStatus:
		if list, err := material.DecodeStatusList(f.Content); err == nil && author == s.self {
			s.addStatuses(list, l)
		}
	case ledger.FactRules, ledger.FactRestrictions, ledger.FactRoster, ledger.FactCatalogue, ledger.FactMatters,
		ledger.FactSystems:
		if author == s.self || f.Key == string(s.self) {
			l.Kind, l.ID = LostFile, f.Type.String()
			s.files[f.Type] = l
		}
	}
}

func (s *Survey) addStatuses(list material.StatusList, l Loss) {
	for id := range slices.Chunk(slices.Concat(list.Suspended, list.Revoked, list.Replaced, list.Resumed), 16) {
		if state, _ := list.Of([16]byte(id)); s.statuses[[16]byte(id)].state != state {
			s.statuses[[16]byte(id)] = status{l, state}
		}
	}
}

// Losses compares the entries with the restored records. before is the department's licence status list as of the
// backup, and restored reports whether the file behind a type of fact came from the backup.
func (s *Survey) Losses(before []byte, restored func(ledger.FactType) bool) (Losses, error) {
	out := s.losses
	out.Lost = append([]Loss{}, out.Lost...)
	holds := consent.Holds(s.db, s.engine)
	for id, b := range s.bases {
		switch held, err := holds(id, b.commitment); {
		case err != nil:
			return out, err
		case held: // a backup reads its records after its ledger
		case b.uses > 0:
			out.RecoverableBases++
		case b.notAfter == 0 || s.now.Unix() < b.notAfter:
			out.Lost = append(out.Lost, b.Loss)
		}
	}
	licences, err := s.lostLicences(before)
	out.Lost = append(out.Lost, licences...)
	for t, l := range s.files {
		if restored(t) {
			out.Lost = append(out.Lost, l)
		}
	}
	slices.SortFunc(out.Lost, func(a, b Loss) int {
		return cmp.Or(cmp.Compare(a.Index, b.Index), cmp.Compare(a.ID, b.ID))
	})
	return out, err
}

func (s *Survey) lostLicences(before []byte) (lost []Loss, err error) {
	if known, err := material.DecodeStatusList(before); err == nil {
		maps.DeleteFunc(s.statuses, func(id [16]byte, now status) bool {
			state, listed := known.Of(id)
			return listed && state == now.state
		})
	}
	if len(s.statuses) == 0 {
		return nil, nil
	}
	registered, err := licence.Identify(s.db, func(material [16]byte) bool { return s.statuses[material].state != "" })
	for id, now := range s.statuses {
		l, ok := registered[id]
		switch now.ID = l.ID; {
		case !ok && now.state == exchange.LicenceValid: // an issuance marker, or a licence that is valid again
			continue
		case !ok:
			now.Kind, now.ID = LostLicence, ledger.ID(id).String()
		case now.state == exchange.LicenceReplaced:
			now.Kind = LostLicenceVersion
		case l.State != now.state:
			now.Kind = LostLicenceReason
		default:
			continue
		}
		lost = append(lost, now.Loss)
	}
	return lost, err
}
