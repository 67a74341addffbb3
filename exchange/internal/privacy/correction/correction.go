// Package correction handles requests to correct shared data: filing them, ruling on them, and notifying every
// department that received the incorrect value.
package correction

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/privacy/correction/disputed"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

const domainCorrection = "xinqiao/correction/v1"

// A Peer delivers a sealed Message to another department.
type Peer interface {
	SendCorrection(ctx context.Context, to exchange.Dept, sealed []byte) error
}

// An AnswerSearch lists the entries in which this department served a subject's item. It fails until the index has
// reached the department's own entry upTo.
type AnswerSearch func(s exchange.Subject, item exchange.Item, upTo ledger.ID) ([]ledger.ID, error)

// A Service handles one department's corrections, as holder and as requester. It is safe for concurrent use.
type Service struct {
	member      *local.Member
	peer        Peer
	answers     AnswerSearch
	recovery    Recovery
	corrections records.Table[correction]     // by correction ID
	unsent      jobs.Queue[struct{}]          // corrections with messages to deliver
	bySubject   records.Unencrypted[struct{}] // people's own requests, by subjectPrefix and correction ID
	tracker     tracker
	disputed    *disputed.Fields
	reopened    atomic.Bool // see Disputed
}

// New returns a Service and declares its tables.
func New(p *local.Member, peer Peer, answers AnswerSearch, recovery Recovery, source disputed.Source) *Service {
	unsent := records.NewPlain(p.DB, "unsaid", records.Empty(), records.UntilDone, records.Deleted)
	return &Service{
		member: p, peer: peer, answers: answers, recovery: recovery, disputed: disputed.New(p, source),
		corrections: records.NewTable[correction](p.DB, "correction", records.UntilDisposed, records.Deleted),
		bySubject:   records.NewPlain(p.DB, "owncorrection", records.Empty(), records.UntilDisposed, records.Deleted),
		unsent:      jobs.NewQueue(unsent, p.Clock, jobs.Options[struct{}]{Shuffle: true, Quiet: local.IsTransient}),
	}
}

// QueueStats describes the queue of undelivered messages.
func (s *Service) QueueStats() jobs.Stats { return s.unsent.Stats() }

// Message is what one department says to the other about a value that one gave the other. It
// travels sealed; the ledger commits to it where it asks or answers.
type Message struct {
	Suite    string                   `cbor:"1,keyasint"`
	Salt     gm.Digest                `cbor:"2,keyasint"`
	ID       ledger.ID                `cbor:"3,keyasint"` // key of the fact that asks; zero when the holder speaks unasked
	Entry    ledger.ID                `cbor:"4,keyasint"` // of the access, whose author is the holder
	Field    exchange.Field           `cbor:"5,keyasint"`
	State    exchange.CorrectionState `cbor:"6,keyasint"` // asked is the requester's word, all others are the holder's
	At       int64                    `cbor:"7,keyasint"` // Unix ms, by the clock of who speaks
	Value    string                   `cbor:"8,keyasint,omitempty"`
	Evidence []string                 `cbor:"9,keyasint,omitempty"`
	Wish     string                   `cbor:"10,keyasint,omitempty"`
	Reason   string                   `cbor:"11,keyasint,omitempty"`
}

func (s *Service) commitMessage(w Message) (gm.Digest, error) {
	raw, err := canon.Marshal(w)
	return gm.Commit(s.member.Engine, domainCorrection, w.Salt[:], raw), err
}

// correction is what this department keeps of one value, as its holder or as who got it.
type correction struct {
	Holder    exchange.Dept `cbor:"1,keyasint"`
	Requester exchange.Dept `cbor:"2,keyasint"`
	Filed     *Message      `cbor:"3,keyasint,omitempty"`
	Ruled     *Message      `cbor:"4,keyasint,omitempty"` // the answer to it
	Told      *Message      `cbor:"5,keyasint,omitempty"` // by the holder, for another's correction
	// Fact is the entry by which this department asks or answers. Heard says that the
	// other one has the word with it.
	Fact  []byte `cbor:"6,keyasint,omitempty"`
	Heard bool   `cbor:"7,keyasint,omitempty"`
	// Others are the holder's other answers that rested on the value, as of Searched.
	Others   []rested `cbor:"8,keyasint,omitempty"`
	Searched int64    `cbor:"9,keyasint,omitempty"` // Unix ms
	// Own marks a person's own request. Its requester only carries it to the holder, and gets no answer.
	Own      bool   `cbor:"10,keyasint,omitempty"`
	IndexKey []byte `cbor:"11,keyasint,omitempty"` // in the holder's bySubject
	// Awaited and Removed are the members whose answers a restored holder lacked as of Searched.
	Awaited []exchange.Dept `cbor:"12,keyasint,omitempty"`
	Removed []exchange.Dept `cbor:"13,keyasint,omitempty"`
	// Wrong is what the holder's source had when the request arrived, if it could be read.
	Wrong *disputed.Snapshot `cbor:"14,keyasint,omitempty"`
}

type rested struct {
	Entry     ledger.ID     `cbor:"1,keyasint"`
	Requester exchange.Dept `cbor:"2,keyasint"`
	Heard     bool          `cbor:"3,keyasint,omitempty"`
}

// about returns the access and field that the correction is about, or none: of one whose
// detail never came, the holder has its own answer alone.
func (c *correction) about() (entry ledger.ID, field exchange.Field) {
	for _, w := range []*Message{c.Filed, c.Told} {
		if w != nil {
			return w.Entry, w.Field
		}
	}
	return entry, field
}

// pendingMessage returns what this department still has to say to the other, and to whom.
func (c *correction) pendingMessage(self exchange.Dept) (to exchange.Dept, w *Message) {
	if to, w = c.Holder, c.Filed; c.Holder == self {
		to, w = c.Requester, c.Ruled
	}
	if c.Heard || w == nil || w.Entry.IsZero() || c.Own && c.Holder == self {
		return "", nil
	}
	return to, w
}

// spreads reports whether others may have to hear that this department has corrected a value.
func (c *correction) spreads(self exchange.Dept) bool {
	return c.Holder == self && c.Ruled != nil && c.Ruled.State == exchange.CorrectionDone
}

// settled reports whether nothing is left to be said.
func (c *correction) settled(self exchange.Dept) bool {
	_, w := c.pendingMessage(self)
	return w == nil && (!c.spreads(self) || c.Searched >= c.Ruled.At+inFlight.Milliseconds() && len(c.Awaited) == 0 &&
		!slices.ContainsFunc(c.Others, func(o rested) bool { return !o.Heard }))
}

// correctionID names the correction of one field of one answer that this department got.
// A department has one and no more, so nobody can burden a holder with more than it has given out;
// and it tells others nothing, because the tag is keyed. Whoever reads a name on its way to
// the ledger can take it there first: then it has another.
func (s *Service) correctionID(ctx context.Context, holder exchange.Dept, entry ledger.ID, field exchange.Field) (id ledger.ID, err error) {
	filed, free, err := s.correctionIDs(ctx, holder, entry, field)
	if len(filed) > 0 {
		return filed[0], err
	}
	return free, err
}

// correctionIDs returns the names under which this department has filed a correction of one field, oldest first, and
// the next name that is free.
func (s *Service) correctionIDs(ctx context.Context, holder exchange.Dept, entry ledger.ID,
	field exchange.Field) (filed []ledger.ID, id ledger.ID, err error) {
	about := append(append(local.BodyKey(holder, entry), 0), field...)
	for n := range 256 {
		tag, err := s.member.Keys.LocalTag("correction", append(about, 0, byte(n)))
		if err != nil {
			return nil, id, err
		}
		id = ledger.ID(tag[:len(ledger.ID{})])
		f, err := s.member.Fact(ctx, ledger.FactCorrection, id.String())
		if err != nil || f == nil {
			return filed, id, local.LedgerError("broker.Correct", err)
		}
		if f.Author == s.member.Self {
			filed = append(filed, id)
		}
	}
	return nil, id, corrected("other entries have taken all ledger keys of this correction",
		"notify the sharing authority; the ledger shows their authors")
}

// correctionLock guards a correction against two systems, and against its erasure.
func correctionLock(id ledger.ID) string { return "correction\x00" + string(id[:]) }

// changeCorrection has change change what is kept, and marks it as something to be said.
func (s *Service) changeCorrection(id ledger.ID, change func(c *correction) error, events ...event.Draft) error {
	defer s.member.DB.Lock(correctionLock(id))()
	c, _, err := s.corrections.Get(id[:])
	if err != nil {
		return err
	}
	if err := change(&c); err != nil {
		return err
	}
	// Asked under the lock that an erasure takes as well: what is kept after it is gone by it.
	if entry, _ := c.about(); !entry.IsZero() {
		if err := s.member.RefuseErased("broker.Correct", c.Holder, entry); err != nil {
			return err
		}
	}
	stored, err := s.corrections.Set(id[:], c)
	if err != nil {
		return err
	}
	changes := []records.Change{stored, s.unsent.Enqueue(id[:], struct{}{})}
	if c.IndexKey != nil {
		changes = append(changes, s.bySubject.Set(c.IndexKey, struct{}{}))
	}
	return s.member.Journal.Commit(events, changes...)
}

// File asks a holder to correct a field that it served in an entry. The caller has validated the form against the
// stored response. File is idempotent.
func (s *Service) File(ctx context.Context, system string, holder exchange.Dept, entry ledger.ID,
	f exchange.CorrectionForm) (exchange.Correction, error) {
	id, err := s.file(ctx, system, holder, entry, f, false)
	if err != nil {
		return exchange.Correction{}, err
	}
	return s.Get(ctx, id.String())
}

func (s *Service) file(ctx context.Context, system string, holder exchange.Dept, entry ledger.ID,
	f exchange.CorrectionForm, own bool) (none ledger.ID, err error) {
	var id ledger.ID
	if own {
		id, err = s.ownID(ctx, holder, entry, f)
	} else {
		id, err = s.correctionID(ctx, holder, entry, f.Field)
	}
	if err != nil {
		return none, err
	}
	said := Message{Suite: gm.Suite, Salt: local.Nonce(), ID: id, Entry: entry, Field: f.Field, State: exchange.CorrectionAsked,
		At: s.member.Clock().UnixMilli(), Value: f.Value, Evidence: f.Evidence, Wish: f.Wish}
	err = s.changeCorrection(id, func(c *correction) error {
		if w := c.Filed; w != nil {
			if w.Value != f.Value || !slices.Equal(w.Evidence, f.Evidence) || w.Wish != f.Wish {
				return corrected("a different correction request was already filed for this field",
					"contact the holder, or ask the sharing authority to decide")
			}
			return nil
		}
		c.Holder, c.Requester, c.Filed = holder, s.member.Self, &said
		c.Own = own
		return s.putOn(c, id.String(), said, nil)
	})
	if err != nil {
		return none, err
	}
	s.member.Crash("correction-before-append")
	if err := s.enter(ctx, id); err != nil {
		return none, err
	}
	s.member.Log.Info("correction filed", "system", system, "correction", id.String(), "holder", string(holder))
	return id, nil
}

// Rule says what this department has done about a value of its own: corrected
// its record, kept it for a reason, or found nothing that says what is wrong. To say the
// same again changes nothing.
func (s *Service) Rule(ctx context.Context, system, name string, r exchange.CorrectionRuling) (exchange.Correction, error) {
	var none exchange.Correction
	if err := r.Check(); err != nil {
		return none, err
	}
	id, stands, err := s.ownCorrection(ctx, name)
	if err != nil {
		return none, err
	}
	if stands.Holder != s.member.Self {
		return none, noCorrection()
	}
	err = s.changeCorrection(id, func(c *correction) error {
		if w := c.Ruled; w != nil {
			if w.State != r.State || w.Reason != r.Reason {
				return corrected("a different ruling is already recorded", "the first ruling is final")
			}
			return nil
		}
		if (c.Filed == nil) != (r.State == exchange.CorrectionVoid) {
			return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/state", Op: "broker.AnswerCorrection",
				Msg:  "void is the ruling for a correction without a detail, and only for that",
				Hint: "see GET /api/v1/corrections for the corrections received"}
		}
		if r.State == exchange.CorrectionDone { // first, so that the value is not signed after the ruling's time
			if err := s.withhold(ctx, id, c); err != nil {
				return err
			}
		}
		c.Holder, c.Requester = stands.Holder, stands.Requester
		c.Ruled = &Message{Suite: gm.Suite, Salt: local.Nonce(), ID: id, State: r.State, At: s.member.Clock().UnixMilli(), Reason: r.Reason}
		c.Ruled.Entry, c.Ruled.Field = c.about()
		key := ledger.NewID()
		content, err := authority.Ruling{Suite: gm.Suite, Correction: id.String(), State: r.State}.Encode()
		if err != nil {
			return err
		}
		return s.putOn(c, key.String(), *c.Ruled, content)
	})
	if err != nil {
		return none, err
	}
	s.member.Crash("ruling-before-append")
	if err := s.enter(ctx, id); err != nil {
		return none, err
	}
	if err := s.publishRuling(ctx, id); err != nil {
		return none, err
	}
	s.member.Log.Info("correction answered", "system", system, "correction", name, "state", string(r.State))
	return s.Get(ctx, name)
}

// putOn prepares the entry by which this department says w on the ledger.
func (s *Service) putOn(c *correction, key string, w Message, content []byte) error {
	commitment, err := s.commitMessage(w)
	if err != nil {
		return err
	}
	c.Fact, err = s.member.EncodedFactEntry(ledger.FactChange{Type: ledger.FactCorrection, Key: key, Action: ledger.Set, Provider: c.Holder, Grantee: c.Requester,
		Content: content, Commitment: commitment})
	return err
}

// enter has the ledger hold what this department says of a correction. What the ledger
// refuses was never said.
func (s *Service) enter(ctx context.Context, id ledger.ID) error {
	c, known, err := s.corrections.Get(id[:])
	if err != nil || !known || len(c.Fact) == 0 {
		return err
	}
	entry, err := ledger.DecodeEntry(c.Fact)
	if err != nil {
		return err
	}
	f, err := s.member.Fact(ctx, ledger.FactCorrection, entry.Fact.Key)
	if err != nil || f != nil && f.Author == entry.Author && f.Entry == entry.ID { // another's may have the same key
		return err
	}
	err = s.member.Append(ctx, "broker.Correct", entry)
	if exchange.Is(err, exchange.Conflict) {
		return errors.Join(err, s.unsay(id, c.Fact))
	}
	return err
}

// unsay takes back what this department was about to say with the fact, so that it can be
// said again.
func (s *Service) unsay(id ledger.ID, fact []byte) error {
	defer s.member.DB.Lock(correctionLock(id))()
	c, known, err := s.corrections.Get(id[:])
	if err != nil || !known || !bytes.Equal(c.Fact, fact) {
		return err
	}
	if c.Fact = nil; c.Holder == s.member.Self {
		c.Ruled = nil
	} else {
		c.Filed = nil
	}
	if c.Filed == nil && c.Told == nil {
		return s.dropCorrection(id, c)
	}
	return s.corrections.Put(id[:], c)
}

func corrected(msg, hint string) error {
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeCorrection, Op: "broker.Correct", Msg: msg, Hint: hint}
}

func noCorrection() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.Correction",
		Msg: "this department is not a party to such a correction", Hint: "see GET /api/v1/corrections"}
}
