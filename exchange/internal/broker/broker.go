package broker

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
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
	// SendCorrection sends an encrypted message about a correction.
	SendCorrection(ctx context.Context, to exchange.Dept, word []byte) error
	// Piece fetches an encrypted chunk of an attachment. The caller owns the result.
	Piece(ctx context.Context, holder exchange.Dept, asked []byte) ([]byte, error)
}

// Config is what a Broker needs. Every field is required unless it says otherwise.
type Config struct {
	Member     *local.Member
	Source     Source
	Vault      licence.Vault
	Peer       Peer
	Observe    func(permitted bool, decide, record time.Duration)    // metrics of the holder's side
	BodyOpened func(author exchange.Dept, entry ledger.ID, d Detail) // indexes a detail
	BodyErased func(author exchange.Dept, entry ledger.ID)           // removes it from the index
	// AnswerWithin is how long Ask waits for the entry on its own replica; 10 s when zero.
	AnswerWithin time.Duration
	// Stopping is optional, and closed once the node begins to stop.
	Stopping <-chan struct{}
	// MayAsk reports whether a calling system still has access, for its queued requests.
	MayAsk func(system string) bool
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
	member *local.Member // signs, encrypts and reads as this department
	db     *records.DB
	tables tables
	queues queues

	expiry        *expiry
	retention     *retention
	licenceEvents *licenceEvents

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

// New returns a broker. It depends on services that also depend on it, so it calls connect to get them, before it
// returns. connect must not call the hooks.
func New(cfg Config, connect func(Hooks) Services) *Broker {
	if cfg.AnswerWithin == 0 {
		cfg.AnswerWithin = 10 * time.Second
	}
	p := cfg.Member
	b := &Broker{cfg: cfg, member: p, db: p.DB, tables: newTables(p.DB), erased: make(chan struct{}, 1)}
	b.queues = newQueues(p.DB, b.tables, p.Clock)
	b.expiry = newExpiry(p, b.tables)
	b.revalidator = revalidator{ledger: p.Ledger, reader: p.Reader, engine: p.Engine}
	b.withdrawals = &pastWithdrawals{member: p}
	b.earlierReads = &earlierReads{member: p}
	registerOwners(b)
	b.use(connect(b.hooks()))
	b.retention = newRetention(p, b.tables.retained)
	b.licenceEvents = newLicenceEvents(p, b.tables, b.notices)
	return b
}
