package broker

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/exchange/internal/privacy/correction"
	"xinqiao/exchange/internal/privacy/disposal"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/internal/supply/delivery"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/internal/supply/match"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// Source reads the department's own records, for a permit. Package source has implementations. An error of kind
// NotFound means that there is no record of the subject.
type Source interface {
	Fetch(ctx context.Context, permit policy.Permit, subject exchange.Subject) (material.Material, error)
}

// Peer carries a signed request to the holder's node and its reply back. An error with CodePeerDown means that the
// request was not sent. After any other error, the holder may have read the data and recorded the access.
type Peer interface {
	Ask(ctx context.Context, holder exchange.Dept, request []byte) ([]byte, error)
	// Tell sends an encrypted message about a correction.
	Tell(ctx context.Context, to exchange.Dept, word []byte) error
	// Piece fetches an encrypted chunk of an attachment. The caller owns the result.
	Piece(ctx context.Context, holder exchange.Dept, asked []byte) ([]byte, error)
}

// Config is what a Broker needs. Every field is required unless it says otherwise.
type Config struct {
	Self       exchange.Dept
	Population exchange.Population
	Engine     gm.Engine
	Ledger     *ledger.Ledger
	Keys       party.Keys
	// Signers returns the key of this department's signing certificate with the
	// fingerprint, if the node has it; Openers all its encryption keys, newest first.
	Signers     func(cert gm.Digest) (ledger.SigningKey, bool)
	Openers     func() []party.Opener
	Authority   envelope.Recipient // the authority's encryption key: it can open every body
	SigningCert party.Identify
	SealingCert party.Identify
	// AuthorityKey, if set, is used instead of Authority, so that the authority can renew its key.
	AuthorityKey func() (envelope.Recipient, error)
	// PersonRevoked fails unless a personal certificate chain is known not to have been revoked when it was relied on.
	PersonRevoked func(chain []byte, relied time.Time) error
	Source        Source
	Vault         licence.Vault
	Stage         licence.Stage
	Peer          Peer
	Store         records.Store
	Roster        func() []authority.Ticket // this department's current operators
	CallBacks     uint8                     // the percentage of used consents that get a follow-up check
	Contact       string                    // where subjects reach this department; may be empty
	Notices       []notice.ConsentNotice    // the department's own consent texts
	Clock         func() time.Time
	Log           *slog.Logger
	Observe       func(permitted bool, decide, record time.Duration)    // metrics of the holder's side
	BodyOpened    func(author exchange.Dept, entry ledger.ID, d Detail) // indexes a detail
	BodyErased    func(author exchange.Dept, entry ledger.ID)           // removes it from the index
	// Answers lists this department's responses about a subject's item. It fails until the index has reached upTo.
	Answers      func(s exchange.Subject, item exchange.Item, upTo ledger.ID) ([]ledger.ID, error)
	Crash        func(point string) // optional; tests stop the node at these named points
	AnswerWithin time.Duration      // how long Ask waits for the entry on its own replica; 10 s when zero
	KeepFiles    time.Duration      // how long a licence's attachments outlast its replacement, revocation or expiry
	// CatchUp waits until this node has verified all that the leader had applied at the call. Party.Sync calls it.
	CatchUp func(ctx context.Context) error
	// ClockAgreed reports whether the other members agree with Clock.
	ClockAgreed func(context.Context) bool
	// Stopping is optional, and closed once the node begins to stop.
	Stopping <-chan struct{}
	// MayAsk reports whether a calling system still has access, for its queued requests.
	MayAsk func(system string) bool
	// LogsKept returns when the record of an audited read expires.
	LogsKept func(law profile.Profile, at time.Time) time.Time
	// Yield is optional. Long work calls it between its steps, to let exchanges go first.
	Yield func(context.Context)
	// SendDisposals is optional. It carries a message to the holder's Disposals.Receive, so that a disposal outlasts a
	// restore even before its certificate is on the ledger.
	SendDisposals func(ctx context.Context, holder exchange.Dept, message []byte) ([]byte, error)
	// ObserveAsk and ObserveAnswer are optional. They measure this department's exchanges as requester and as holder.
	ObserveAsk, ObserveAnswer PeerObserver
	// Limits is optional. It learns which systems and holders reach a limit.
	Limits *fair.Monitor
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
	Request    []byte // the signed request
	Deferred   int64  // until when it is kept from its subject, in Unix ms
	System     string // the calling system; known only when the requester receives the response
}

// Broker conducts exchanges for one department, as requester and as holder. It
// is safe for concurrent use.
type Broker struct {
	cfg    Config
	party  *party.Party // signs, encrypts and reads as this department; a grounds.Party is any member on the ledger
	db     *records.DB
	tables tables
	queues queues

	expiry    *expiry
	retention *retention
	lapses    *lapseEvents

	corrections *correction.Service
	views       *viewlog.Recorder
	licences    *licence.Registry
	notices     *notice.Tracker
	consents    *consent.Manager
	recovery    *recovery.Service
	deliveries  *delivery.Log
	disposals   *disposal.Log
	rolls       *match.Holder

	revalidator  revalidator
	withdrawals  *pastWithdrawals
	earlierReads *earlierReads

	holders      holderPools
	denialShares fair.Denials

	erased    chan struct{} // wakes EraseLoop
	downloads atomic.Int32  // the calls of Copy.WriteFrom in progress

	mu       sync.Mutex // protects the fields below
	denials  DenialStats
	erasures []erasure // to be carried out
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
	p := party.New(party.Config{
		Self: cfg.Self, Population: cfg.Population, Engine: cfg.Engine, Ledger: cfg.Ledger, DB: db, Keys: cfg.Keys,
		Signers: cfg.Signers, Openers: cfg.Openers, Authority: cfg.Authority, AuthorityKey: cfg.AuthorityKey,
		SigningCert: cfg.SigningCert,
		SealingCert: cfg.SealingCert, Roster: cfg.Roster, CatchUp: cfg.CatchUp, Clock: cfg.Clock, Log: cfg.Log,
		Crash: cfg.Crash, ClockAgreed: cfg.ClockAgreed,
	})
	b := &Broker{cfg: cfg, party: p, db: db, tables: newTables(db), erased: make(chan struct{}, 1)}
	b.queues = newQueues(db, b.tables, cfg.Clock)
	b.expiry = newExpiry(p, b.tables)
	b.disposals = disposal.New(p, disposal.Config{Pending: b.tables.disposed, Kept: b.isRetained,
		Discard: deleter{b}.discardAgain, Withdraw: b.expiry.disposed, Send: cfg.SendDisposals})
	b.deliveries = delivery.New(p)
	b.rolls = match.NewHolder(match.HolderConfig{Party: p, Index: b.deliveries, Permitted: RollsOf(b).mayReceive,
		Yield: cfg.Yield})
	b.views = viewlog.New(p, cfg.LogsKept, cfg.BodyErased)
	b.licences = licence.New(p, cfg.Vault, cfg.Stage, cfg.KeepFiles,
		func() error { return b.recovery.CheckHold(recovery.HoldIssuing) })
	b.notices = notice.New(p, cfg.Contact, cfg.Notices)
	b.retention, b.lapses = newRetention(p, b.tables.retained), newLapseEvents(p, b.tables, b.notices)
	b.consents = consent.New(p, consent.Config{
		Notices: b.notices, Views: b.views, FollowUpPercent: cfg.CallBacks, PersonRevoked: cfg.PersonRevoked,
		Denials: &b.denialShares,
		AwaitRecovery: func(ctx context.Context, provider exchange.Dept) error {
			return b.recovery.Await(ctx, provider)
		},
	})
	b.recovery = recovery.New(p, recovery.Config{Adopt: b.consents.Adopt, Stored: b.detailRecovered,
		Revisit: func(ctx context.Context, first uint64) error { return b.corrections.Revisit(ctx, first) },
		Tables:  b.deliveries})
	b.corrections = correction.New(p, cfg.Peer, cfg.Answers, b.recovery, inspector{b}.rows)
	b.notices.CheckHold = b.recovery.CheckHold
	b.notices.Unblocked = b.consents.Unblocked
	b.revalidator = revalidator{ledger: cfg.Ledger, reader: p.Reader, engine: cfg.Engine}
	b.withdrawals = &pastWithdrawals{party: p}
	b.earlierReads = &earlierReads{party: p}
	registerOwners(b)
	return b
}
