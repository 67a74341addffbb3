// Package disposal makes the disposal of a response outlast a restore of the requester's node.
//
// A disposal reaches the ledger as a certificate, but only after a random delay of up to a day, so that the ledger
// does not show which accesses belong to one case. For that time the holder, which knows the case anyway, keeps a note
// of the disposal. A restored requester reads its certificates from the ledger, and asks each holder for the notes.
package disposal

import (
	"context"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// CertifyWithin is the longest delay of a certificate.
const CertifyWithin = 24 * time.Hour

// Recorded is the label of a pending disposal whose certificate is already on the ledger.
const Recorded = "recorded"

// Config connects a Log to the stored responses. A key is a local.BodyKey.
type Config struct {
	// Pending has the disposals that await their certificates: when it is due, and the method of disposal.
	Pending records.Unencrypted[records.Stamp]
	// Kept reports whether a response has not been disposed of, as far as this node knows.
	Kept func(key []byte) (bool, error)
	// Discard deletes this node's copy of a response.
	Discard func(key []byte) error
	// Withdraw returns the changes by which the holder stops sending a response again.
	Withdraw func(access ledger.Entry) []records.Change
	// Send carries a message to a holder's Receive. If it is nil, disposals are recovered from the ledger alone.
	Send func(ctx context.Context, holder exchange.Dept, message []byte) ([]byte, error)
}

// A Log follows disposals until they are certified, for both parties. It is safe for concurrent use.
type Log struct {
	member  *local.Member
	cfg     Config
	notes   records.Unencrypted[[]byte] // at the holder: sealed by the requester, by noteKey
	awaited records.Unencrypted[uint64] // at a restored requester: the ledger's size at the restore, by awaitedKey
	asked   chan struct{}               // closed once every awaited holder has been asked

	mu     sync.Mutex
	untold map[exchange.Dept]bool // holders that may lack a note; protected by mu
}

// New returns a Log and declares its tables. They use a kind that a standby of every version accepts.
func New(p *local.Member, cfg Config) *Log {
	return &Log{member: p, cfg: cfg, asked: make(chan struct{}), untold: map[exchange.Dept]bool{},
		notes:   records.NewPlain(p.DB, "restore", records.Bytes[[]byte](), records.UntilDone, records.Kept),
		awaited: records.NewPlain(p.DB, "restore", records.Numbers[uint64](), records.UntilDone, records.Kept)}
}

// Schedule returns the change that has a disposal certified at a random time.
func (l *Log) Schedule(key []byte, how exchange.Disposal) records.Change {
	when := l.member.Clock().Add(jobs.Jitter(CertifyWithin))
	return l.cfg.Pending.Set(key, records.Stamp{At: when, Label: string(how)})
}

// Finish deletes a response that has a pending disposal, if a restore has brought it back.
func (l *Log) Finish(key []byte) error {
	if kept, err := l.cfg.Kept(key); err != nil || !kept {
		return err
	}
	return l.cfg.Discard(key)
}

// CertifiedHere learns of a verified certificate of this department. If a restore has brought the response back, its
// disposal is pending again. It waits for no lock, so a ledger subscriber may call it.
func (l *Log) CertifiedHere(holder exchange.Dept, entries []ledger.ID) error {
	for _, id := range entries {
		key := local.BodyKey(holder, id)
		kept, err := l.cfg.Kept(key)
		if kept {
			err = l.member.DB.Commit(l.cfg.Pending.Set(key, records.Stamp{At: l.member.Clock(), Label: Recorded}))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// CertifiedBy learns of a requester's verified certificate, and deletes the notes that it replaces.
func (l *Log) CertifiedBy(requester exchange.Dept, entries []ledger.ID) error {
	for _, id := range entries {
		key := noteKey(requester, id[:])
		_, noted, err := l.notes.Get(key)
		if noted {
			err = l.member.DB.Commit(l.notes.Unset(key))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Run fetches the notes after a restore, and sends those that a holder has missed, until ctx ends.
func (l *Log) Run(ctx context.Context) {
	var running sync.WaitGroup
	running.Go(func() { l.recover(ctx) })
	var repeated time.Time
	jobs.Every(ctx, l.member.Log, retellEvery, "failed to read the pending disposals", func(ctx context.Context) error {
		if time.Since(repeated) >= repeatEvery {
			repeated = time.Now()
			l.markUntold(l.member.Ledger.Members()...)
		}
		return l.retell(ctx)
	})
	running.Wait()
}
