package broker

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"sync"
	"time"

	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/internal/records"
	"xinqiao/exchange/material"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// Source opens the department's own records, with a permit in hand; package
// source has implementations. It returns ErrNoRecord's kind, NotFound, when the
// source has no record of the subject.
type Source interface {
	Fetch(ctx context.Context, permit policy.Permit, subject exchange.Subject) (material.Material, error)
}

// Peer carries a signed request to the holder's node and its reply back. An
// error of kind Unavailable means that the request was not delivered; any other
// leaves it open.
type Peer interface {
	Ask(ctx context.Context, holder exchange.Dept, request []byte) ([]byte, error)
	// Tell carries a sealed word about a correction.
	Tell(ctx context.Context, to exchange.Dept, word []byte) error
	// Piece asks a holder's node for a piece of a file, sealed.
	Piece(ctx context.Context, holder exchange.Dept, asked []byte) ([]byte, error)
}

// Identify returns whose certificate der is and its key, or an error when it
// does not chain to the exchange's root or is not valid at the time.
type Identify func(der []byte, at time.Time) (dept string, key gm.PublicKey, err error)

// Config is what a Broker needs. Every field is required unless it says otherwise.
type Config struct {
	Self       exchange.Dept
	Population exchange.Population
	Engine     gm.Engine
	Ledger     *ledger.Ledger
	Keys       Keys
	// Signers returns the key of this department's signing certificate with the
	// fingerprint, if the node has it; Openers all its encryption keys, newest first.
	Signers     func(cert gm.Digest) (ledger.SigningKey, bool)
	Openers     func() []Opener
	Authority   envelope.Recipient // the authority's encryption key: it can open every body
	SigningCert Identify
	SealingCert Identify
	// PersonRevoked returns an error unless it is known that none of the certificates that say
	// whose own key it is was revoked by the time at which somebody relied on them.
	PersonRevoked func(chain []byte, relied time.Time) error
	Source        Source
	Vault         Vault
	Stage         Stage
	Peer          Peer
	Store         Store
	Roster        func() []authority.Ticket // this department's operators now
	CallBacks     uint8                     // percent of the consents relied upon about which people are asked afterwards
	Contact       string                    // where people reach this department about their data; may be empty
	Notices       []ConsentNotice           // texts of the department's own that people are shown before they consent
	Clock         func() time.Time
	Log           *slog.Logger
	Observe       func(outcome string, decide, record time.Duration)    // metrics of the holder's side
	BodyOpened    func(author exchange.Dept, entry ledger.ID, d Detail) // what a party may search by
	BodyErased    func(author exchange.Dept, entry ledger.ID)           // and no longer, also of a viewing
	// Answers lists the entries by which this department has answered about a subject's item.
	// It is an error while not everything in front of its own entry upTo was searched.
	Answers      func(s exchange.Subject, item exchange.Item, upTo ledger.ID) ([]ledger.ID, error)
	Crash        func(point string)
	AnswerWithin time.Duration // how long Ask waits for its own replica; 10 s when zero
	KeepFiles    time.Duration // of a licence, once it was replaced or revoked, or has expired
	// CatchUp returns once this node has verified what the leader had applied at the call, or says that
	// it cannot. What appends nothing has no other way to know of a withdrawal elsewhere.
	CatchUp func(ctx context.Context) error
	// MayAsk reports whether a system still may, for which this node goes on asking.
	MayAsk func(system string) bool
	// LogsKept returns until when this department keeps who has looked at the ledger at a time.
	LogsKept func(law profile.Profile, at time.Time) time.Time
}

// Detail is what this node may read of an access that it is a party to.
type Detail struct {
	Item       exchange.Item
	Views      []exchange.View
	Purpose    exchange.Purpose
	Case       exchange.Case
	Operator   exchange.Operator
	Unit       exchange.Unit       // the operator's
	Supervisor exchange.Operator   // who approved it, where anybody had to
	Authority  string              // id of the record that it rested on
	Signed     []exchange.Operator // those of the two with whose signature the request came
	Subject    exchange.Subject
	Rule       string // of the holder
	Reasons    []exchange.Reason
}

// Broker conducts exchanges for one department, as requester and as holder. It
// is safe for concurrent use.
type Broker struct {
	cfg      Config
	reader   *grounds.Reader
	db       *records.DB
	tables   tables
	queues   queues
	texts    map[string]texts // by the name of the law's profile
	bodyKeys bodyKeys

	revalidator  revalidator
	earlierReads *earlierReads

	mu sync.Mutex
	// mu protects the caches and figures.
	listing  listing
	sealers  map[string]*envelope.Sealer // of bodies, by requester, its certificate and epoch
	denials  DenialStats
	erasures []erasure               // to be carried out
	units    today[exchange.Unit]    // records that they have registered
	looks    today[string]           // acts of looking, by who has looked
	acts     map[gm.Digest]time.Time // of looking at the ledger, when they began

}

// New returns a broker.
func New(cfg Config) *Broker {
	if cfg.Crash == nil {
		cfg.Crash = func(string) {}
	}
	if cfg.AnswerWithin == 0 {
		cfg.AnswerWithin = 10 * time.Second
	}
	db := records.NewDB(cfg.Store, cfg.Keys)
	b := &Broker{cfg: cfg, reader: grounds.NewReader(cfg.Engine, cfg.Ledger.Origin(), cfg.Log), db: db, tables: newTables(db),
		texts: shippedTexts(cfg.Engine, cfg.Notices), sealers: map[string]*envelope.Sealer{}, acts: map[gm.Digest]time.Time{}}
	b.queues = newQueues(db, b.tables, cfg.Clock)
	b.revalidator = revalidator{ledger: cfg.Ledger, reader: b.reader, engine: cfg.Engine}
	b.earlierReads = &earlierReads{ledger: cfg.Ledger, engine: cfg.Engine, holder: cfg.Self, openBody: b.bodyOf}
	return b
}

func nonce() gm.Digest {
	var d gm.Digest
	// crypto/rand.Read does not fail (Go 1.24 and later).
	_, _ = rand.Read(d[:])
	return d
}

// founded refuses to say anything of a ledger that this node has not been given yet, as in the
// first seconds after its start: it would say that there are no departments.
func (b *Broker) founded(op string, v *ledger.View) error {
	if v.Fact(ledger.FactMember, string(b.cfg.Self)) != nil {
		return nil
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: op,
		Msg: "this node has not been given the ledger yet", Hint: "try again with the same key; xinqiao doctor says what it waits for"}
}

var errSignature = errors.New("the signature does not hold")

// appendError says what an append's failure means to a caller.
func appendError(op string, err error) error {
	switch {
	case errors.Is(err, ledger.ErrHalted):
		return &exchange.Error{Kind: exchange.Integrity, Code: exchange.CodeLedgerBroken, Op: op,
			Msg: "this node's ledger does not verify, so it releases nothing", Hint: "tell the node's operator", Err: err}
	case errors.Is(err, ledger.ErrBusy):
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Op: op,
			Msg: "too many exchanges wait to be recorded", Hint: "try again in a moment with the same key", Err: err}
	case errors.Is(err, ledger.ErrNotProposed):
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: op,
			Msg: "the ledger has no quorum, so nothing can be recorded and nothing was released", Hint: "try again with the same key when the other departments' nodes can be reached", Err: err}
	case errors.Is(err, ledger.ErrUndetermined), errors.Is(err, ledger.ErrClosed), errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return &exchange.Error{Kind: exchange.Undetermined, Code: exchange.CodeUnknownResult, Op: op,
			Msg: "it is not known yet whether the exchange was recorded; nothing was released", Hint: "ask again with the same key", Err: err}
	}
	return err
}
