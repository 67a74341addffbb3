package standby

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger/store"
)

const (
	pollEvery = 2 * time.Second // for changes of files that no write announces
	// readWithin bounds the requests of a copy for which no write waits.
	readWithin = 30 * time.Second
	// stallWithin is how long a commit may take before this host counts as stalled.
	stallWithin = 10 * time.Second
)

// A session is an unbroken stream of writes to one run of the standby. Its first failure ends it, so nothing is ever
// retried or reordered.
type session struct {
	id       uint64
	host     *host.Host
	ctx      context.Context
	end      context.CancelCauseFunc
	released chan struct{} // closed when the standby can no longer take over, or resigned is set
	resigned *atomic.Bool

	complete   atomic.Bool               // the copy has finished
	paired     atomic.Bool               // the ledger may name this session
	unfit      atomic.Bool               // the standby, at the last heartbeat
	confirmed  atomic.Pointer[time.Time] // when the last acknowledged heartbeat was sent
	committing atomic.Pointer[time.Time] // when the local commit in progress began

	queueMu  sync.Mutex
	queue    []*write
	turn     sync.Mutex // held while records change on both hosts; protects position
	position position

	paths   [256]sync.Mutex // one is held while a file changes on both hosts
	uploads chan struct{}   // bounds the connections for files
	config  sentConfig
}

func (a *Active) beginSession(ctx context.Context) (*session, error) {
	h := a.host
	s := &session{id: rand.Uint64() | 1, host: h, released: make(chan struct{}), resigned: &a.resigned,
		uploads: make(chan struct{}, 2)}
	s.confirmed.Store(new(time.Now()))
	_, err := call(ctx, h, respondWithin, request{Session: s.id, Begin: &begin{h.Roles().Version, thisRelease()}})
	if err != nil {
		return nil, err
	}
	a.gate.Lock()
	defer a.gate.Unlock()
	if s.position, err = readPosition(h); err != nil {
		return nil, err
	}
	s.position = s.position.next(h) // with a position, this host starts passive
	if err := h.Store.Update([]store.Record{s.position.record()}); err != nil {
		return nil, err
	}
	s.ctx, s.end = context.WithCancelCause(ctx)
	a.session.Store(s)
	return s, nil
}

func (s *session) call(within time.Duration, req request) (response, error) {
	if s.ctx.Err() != nil {
		return response{}, context.Cause(s.ctx)
	}
	req.Session = s.id
	resp, err := call(s.ctx, s.host, within, req)
	if err != nil {
		s.end(err)
	}
	return resp, err
}

func (s *session) send(req request) error {
	_, err := s.call(respondWithin, req)
	return err
}

// settle takes the result of sending a write, and returns nil when the write may commit here: at once if the standby
// has it, and otherwise when the ledger has recorded that the hosts are not paired.
func (s *session) settle(sent error) error {
	if sent == nil {
		return nil
	}
	s.end(sent)
	if <-s.released; s.resigned.Load() {
		return errResigned()
	}
	return nil
}

func (s *session) leaseExpired() bool {
	return s.paired.Load() && time.Since(*s.confirmed.Load()) > leaseFor
}

func (s *session) heartbeat() (standby condition, err error) {
	sent, head := time.Now(), treeHead{Size: s.host.Ledger.Verified()}
	if head.Root, err = s.host.Ledger.Root(head.Size); err != nil {
		return standby, err
	}
	resp, err := s.call(respondWithin, request{Heartbeat: &head})
	if err == nil {
		s.confirmed.Store(&sent)
		s.unfit.Store(resp.Condition.Unfit)
	}
	return resp.Condition, err
}

// copyAndFollow brings the standby up to date and closes copied. It then sends what changes without a write.
func (s *session) copyAndFollow(copied chan<- struct{}) error {
	var index sentIndex
	// The vault goes before the records, so that an interrupted copy leaves no record without its file.
	for _, step := range []func() error{s.sendConfig, func() error { return s.copyDir(vaultArea, ".") }, s.copyRecords,
		func() error { return index.update(s) }} {
		if err := step(); err != nil {
			return err
		}
	}
	s.complete.Store(true)
	if err := s.update(nil); err != nil {
		return err
	}
	close(copied)
	for size := uint64(0); s.ctx.Err() == nil; host.Sleep(s.ctx, pollEvery) {
		err := errors.Join(s.pollConfig(), index.update(s))
		if now := s.host.Ledger.Size(); err == nil && now != size { // a recent position makes a list of losses exact
			size, err = now, s.update(nil)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
