// Package watch keeps standing requests to be told that a record has changed, as requester and as holder.
//
// That a record has changed is a disclosure. The holder therefore decides on the standing request at each change and
// commits an access before it tells the requester.
package watch

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// Exchange is the broker's decision and recording path, for standing requests.
type Exchange interface {
	// Sign returns the standing request with this id.
	Sign(ctx context.Context, id ledger.ID, q exchange.Question) ([]byte, error)
	// Admit decides a new standing request. It returns a recorded denial, or nil if the request is permitted.
	Admit(ctx context.Context, from exchange.Dept, request []byte) (denial []byte, err error)
	// Release decides the request again, commits an access and returns the reply that reports a change. A denial is
	// an error and leaves no entry.
	Release(ctx context.Context, request []byte, change ledger.ID) (reply []byte, err error)
	// Recorded returns the reply of an earlier Release whose access was committed, or nil.
	Recorded(ctx context.Context, request []byte, change ledger.ID) (reply []byte, err error)
	// Done returns the change that deletes what Release has kept for Recorded.
	Done(requester exchange.Dept, change ledger.ID) records.Change
	// Receive verifies a reply against the ledger and the digest of the request.
	Receive(ctx context.Context, holder exchange.Dept, request gm.Digest, reply []byte) (Received, error)
	// Obstacles returns the reasons for which the facts on the ledger would deny the request now.
	Obstacles(ctx context.Context, request []byte) ([]exchange.Reason, error)
}

// Received is a verified reply.
type Received struct {
	Receipt exchange.Receipt
	Denied  bool
	Reasons []exchange.Reason
	InForce bool             // the facts still permit the access
	Changes []records.Change // store the entry's detail, its notice and its acknowledgement
	Stored  func()           // to be called once Changes are committed
}

// A Peer carries a message to another department's node and returns the answer.
type Peer interface {
	Watch(ctx context.Context, to exchange.Dept, message []byte) ([]byte, error)
}

// message travels between nodes. It has Request, Reply, Check or, to cancel the watch, none of them.
type message struct {
	ID      ledger.ID `cbor:"1,keyasint"`
	Request []byte    `cbor:"2,keyasint,omitempty"` // to the holder
	Reply   []byte    `cbor:"3,keyasint,omitempty"` // to the requester
	// Check is the key prefix of the record that the receiver should have, or begins with checkAll.
	Check string `cbor:"4,keyasint,omitempty"`
}

// Config is what a Service needs.
type Config struct {
	Member   *local.Member
	DB       *records.DB
	Exchange Exchange
	Peer     Peer
	MayAsk   func(system string) bool // whether a calling system still has access
	// MayReport reports whether any calling system can report a change now.
	MayReport func() bool
	// Systems returns the names of the calling systems.
	Systems func() []string
}

// maxWatches bounds the watches of one system at a requester, and of one requester at a holder.
const maxWatches = 100_000

// A Service is safe for concurrent use.
type Service struct {
	cfg    Config
	member *local.Member
	own    records.Table[own]
	held   records.Table[held]
	wake   chan struct{}

	unchecked records.Table[ledger.ID] // by member: the round of checks that it owes since this node's restore

	sweepDue atomic.Bool // a watch may have ended since the last sweep

	mu      sync.Mutex          // protects the fields below
	index   map[string]*summary // by record key
	byTag   map[gm.Digest][]string
	counts  map[string]int // by summary.owner
	pending map[string]bool
	busy    map[exchange.Dept]bool // departments to which messages are being sent
}

// summary is what the background work needs of a record without decrypting it.
type summary struct {
	peer      exchange.Dept
	owner     string // "system NAME" or "department NAME"
	system    string
	number    exchange.Case // at the requester
	basis     basis
	tag       gm.Digest // of subject and item, at the holder
	unsent    bool      // a message or a change is waiting
	deadline  time.Time // when a pending watch is given up, or an ended one deleted
	ended     bool
	pending   bool // the holder has not admitted it yet
	unchecked bool
	pause     time.Duration
	notBefore time.Time // of the next attempt
}

// basis names the facts whose end also ends a watch.
type basis struct {
	Authority string    `cbor:"1,keyasint"`
	Case      string    `cbor:"2,keyasint"`
	Cert      gm.Digest `cbor:"3,keyasint"` // the requester's
}

func basisOf(q decision.Request) basis { return basis{q.Authority.Key, q.Case.Key, q.RequesterCert} }

// The keys of own and of held watches share a record kind, and differ in their first byte.
const (
	ownPrefix  = "o"
	heldPrefix = "h"
)

func idOf(key string) ledger.ID { return ledger.ID([]byte(key[len(ownPrefix):])) }

// Open declares the tables and loads their index.
func Open(cfg Config) (*Service, error) {
	s := &Service{
		cfg: cfg, member: cfg.Member, wake: make(chan struct{}, 1),
		own:       records.NewTable[own](cfg.DB, "standing", records.UntilExpired, records.Kept),
		held:      records.NewTable[held](cfg.DB, "standing", records.UntilDone, records.Kept),
		unchecked: records.NewTable[ledger.ID](cfg.DB, "restore", records.UntilDone, records.Kept),
		index:     map[string]*summary{}, byTag: map[gm.Digest][]string{}, counts: map[string]int{},
		pending: map[string]bool{}, busy: map[exchange.Dept]bool{},
	}
	keys, err := s.own.Keys()
	for i := 0; i < len(keys) && err == nil; i++ {
		if key := keys[i]; bytes.HasPrefix(key, []byte(ownPrefix)) {
			var w own
			w, _, err = s.own.Get(key)
			s.setSummary(string(key), w.summary())
		} else {
			var w held
			w, _, err = s.held.Get(key)
			s.setSummary(string(key), w.summary())
		}
	}
	if err != nil {
		return nil, fmt.Errorf("load the watches: %w", err)
	}
	return s, nil
}

// setSummary updates the index after a write; nil removes the key. The caller holds the record's lock.
func (s *Service) setSummary(key string, next *summary) {
	s.mu.Lock()
	defer s.mu.Unlock()
	old := s.index[key]
	switch {
	case old == nil && next != nil:
		s.counts[next.owner]++
		if next.system == "" {
			s.byTag[next.tag] = append(s.byTag[next.tag], key)
		}
	case old != nil && next == nil:
		s.counts[old.owner]--
		s.byTag[old.tag] = slices.DeleteFunc(s.byTag[old.tag], func(k string) bool { return k == key })
		if len(s.byTag[old.tag]) == 0 {
			delete(s.byTag, old.tag)
		}
	}
	delete(s.index, key)
	delete(s.pending, key)
	if next != nil {
		s.index[key] = next
	}
	if next != nil && (next.unsent || next.unchecked) {
		s.pending[key] = true
		s.signal()
	}
}

func (s *Service) signal() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

func (s *Service) lock(key string) (unlock func()) { return s.cfg.DB.Lock("watch\x00" + key) }

func (s *Service) checkRoom(owner string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.counts[owner] < maxWatches {
		return nil
	}
	return &exchange.Error{Kind: exchange.TooLarge, Code: exchange.CodeTooLarge, Op: "watch.Create",
		Msg: fmt.Sprintf("%s has reached the limit of %d watches", owner, maxWatches), Hint: "cancel unused watches"}
}

// Watch handles a message from another department's node.
func (s *Service) Watch(ctx context.Context, from exchange.Dept, raw []byte) ([]byte, error) {
	var m message
	if err := canon.Unmarshal(raw, &m); err != nil || m.Request != nil && m.Reply != nil {
		return nil, malformed(err)
	}
	switch {
	case strings.HasPrefix(m.Check, checkAll):
		return s.serveCheckAll(ctx, from, m)
	case m.Check != "":
		return nil, s.serveCheck(from, m)
	case m.Request != nil:
		return s.admit(ctx, from, m)
	case m.Reply != nil:
		return nil, s.receive(ctx, from, m)
	}
	if s.serveCheck(from, message{ID: m.ID, Check: heldPrefix}) == nil { // an unknown watch must cost no entry
		defer s.member.Trace(ctx)
	}
	return nil, s.close(ctx, heldKey(from, m.ID))
}

func malformed(cause error) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "watch.Serve",
		Msg: "the watch message is malformed", Err: cause}
}

func (s *Service) send(ctx context.Context, to exchange.Dept, m message) ([]byte, error) {
	return s.cfg.Peer.Watch(ctx, to, canon.MustMarshal(m))
}

// retryLater delays the next attempt at a record's message.
func (s *Service) retryLater(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if w := s.index[key]; w != nil {
		w.pause = jobs.Backoff(w.pause, time.Second, 10*time.Minute)
		w.notBefore = s.member.Clock().Add(w.pause)
	}
}
