// Package local acts as this department on the ledger: it signs, seals, appends, and reads facts and past accesses.
// The broker and its feature packages share one Member.
package local

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// Keys uses this department's secrets that nobody else has a counterpart of;
// crypto/keyring is one.
type Keys interface {
	Tag(epoch, data string) ([16]byte, error)
	SealLocal(purpose string, aad, plaintext []byte) ([]byte, error)
	OpenLocal(purpose string, aad, sealed []byte) ([]byte, error)
	LocalTag(purpose string, data []byte) (gm.Digest, error)
}

// Identify returns whose certificate der is and its key, or an error when it
// does not chain to the exchange's root or is not valid at the time.
type Identify func(der []byte, at time.Time) (dept string, key gm.PublicKey, err error)

// Config identifies the department and gives access to its node. Every field is required.
type Config struct {
	Self        exchange.Dept
	Population  exchange.Population
	Engine      gm.Engine
	Ledger      *ledger.Ledger
	DB          *records.DB
	Keys        Keys
	Signers     func(cert gm.Digest) (ledger.SigningKey, bool) // by certificate fingerprint
	Openers     func() []Opener                                // newest first
	Authority   envelope.Recipient                             // the sharing authority, which can open every body
	SigningCert Identify
	SealingCert Identify
	Roster      func() []authority.Ticket
	CatchUp     func(context.Context) error // waits until the replica has caught up with the leader
	Clock       func() time.Time
	// ClockAgreed reports whether the other members agree with Clock. Nothing is deleted by a clock that they do not.
	ClockAgreed func(context.Context) bool
	Log         *slog.Logger
	Crash       func(point string) // fault injection

	AuthorityKey func() (envelope.Recipient, error) // optional: replaces Authority
}

// A Member is the department that runs this node. It is safe for concurrent use. Its exported fields are read-only.
type Member struct {
	Config
	Reader *decision.Reader
	Bodies records.Plain[[]byte] // sealed bodies, by BodyKey
	// Journal commits changes together with their events. A node replaces it before it serves requests; until then
	// events are dropped.
	Journal event.Committer
	// Asker returns the audience of events about a response. It is replaced together with Journal.
	Asker func(request ledger.ID) (event.Audience, error)
	// Trace leaves a mark on the ledger after a stored change that has no entry, and that a rollback must not undo
	// unnoticed. A node replaces it before it serves requests.
	Trace func(context.Context)
	// Mark records a decision on the ledger, so that a restore hands it back. It is replaced together with Trace.
	Mark func(context.Context, lifecycle.Mark) error
	// Lifecycle has the owners of the department's records. They are added before the node serves requests.
	Lifecycle lifecycle.Registry

	tickets      ticketIndex
	responseKeys responseKeys
	bodyKeys     bodyKeys
	escrowed     records.Table[[]byte] // see escrow

	mu      sync.Mutex // protects the caches below
	listing listing
	sealers map[string]*envelope.Sealer // of bodies, by requester, its certificate and epoch
}

// New returns a Member and declares its tables.
func New(cfg Config) *Member {
	return &Member{
		Config:   cfg,
		Reader:   decision.NewReader(cfg.Engine, cfg.Ledger.Origin(), cfg.Log),
		Bodies:   records.NewPlain(cfg.DB, "body", records.Bytes[[]byte](), records.Indefinite, records.Emptied),
		Journal:  event.Discard{DB: cfg.DB},
		Asker:    func(ledger.ID) (event.Audience, error) { return event.Audience{}, nil },
		Trace:    func(context.Context) {},
		Mark:     func(context.Context, lifecycle.Mark) error { return nil },
		sealers:  map[string]*envelope.Sealer{},
		escrowed: records.NewTable[[]byte](cfg.DB, "bodykey", records.Indefinite, records.Kept),
	}
}
