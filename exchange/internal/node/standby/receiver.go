package standby

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/node/host"
)

// A receiver is the standby's end of a session.
type receiver struct {
	host *host.Host

	mu     sync.RWMutex // requests hold it for reading, so none outlives its session
	closed bool

	// session is only in memory. A standby that restarts is incomplete, because its disk may be an old copy.
	session  atomic.Uint64
	begun    atomic.Bool // there has been a session
	received atomic.Pointer[time.Time]
	yielded  atomic.Pointer[health.Fault] // set if the active host has resigned in this session

	headsMu        sync.Mutex
	oldest, newest treeHead // of those that the ledger here has not reached
}

func (r *receiver) begin(session uint64, b begin) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.host.Config
	switch roles := r.host.Roles(); {
	case r.closed || roles.Version != b.Epoch || roles.Paired() || roles.Active == host.Number(c):
		return errors.New("its ledger has other roles for the hosts")
	case !thisRelease().reads(b.Release):
		return fmt.Errorf("its version %s is older than the active host's %s: upgrade it", thisRelease().Version,
			b.Release.Version)
	}
	r.received.Store(new(time.Now()))
	r.yielded.Store(nil)
	r.session.Store(session)
	r.begun.Store(true)
	return errors.Join(clearIncoming(c), host.HoldCatalogue(c), host.ClearRecordsLost(c),
		removeFile(host.ForgottenMarker(c)))
}

// close returns when the requests in progress have ended, and refuses all others.
func (r *receiver) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closed = true
}

func (r *receiver) silence() time.Duration { return time.Since(*r.received.Load()) }

func (r *receiver) handle(req request) (resp response, err error) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if r.closed || req.Session != r.session.Load() {
		return resp, errors.New("it has restarted, failed or taken over")
	}
	switch h := r.host; {
	case req.Heartbeat != nil:
		r.received.Store(new(time.Now()))
		err = r.compareHeads(req.Heartbeat)
	case req.Yield != "":
		r.yielded.Store(&req.Yield)
	case req.Range != nil:
		resp.Differs, err = req.Range.receive(h)
	case req.Files != nil:
		resp, err = req.Files.answer(h)
	case req.Chunk != nil:
		err = req.Chunk.receive(h.Config)
	case req.Config != nil:
		err = req.Config.receive(h)
	default:
		err = h.Store.Update(req.Write)
	}
	if err != nil {
		r.session.Store(0)
	}
	return resp, err
}

// compareHeads stops this host if the active one was shown another ledger. After a takeover, the department's key
// would otherwise be on both histories.
func (r *receiver) compareHeads(next *treeHead) error {
	r.headsMu.Lock()
	defer r.headsMu.Unlock()
	if next != nil {
		r.newest = *next
	}
	for _, head := range []treeHead{r.oldest, r.newest} {
		if head.Size > r.host.Ledger.Verified() {
			return nil
		}
		if root, err := r.host.Ledger.Root(head.Size); head.Size > 0 && (err != nil || root != head.Root) {
			err = errors.Join(fmt.Errorf("the two hosts' ledgers differ at size %d", head.Size), err)
			r.host.Fail(err)
			return err
		}
		r.oldest = r.newest
	}
	return nil
}
