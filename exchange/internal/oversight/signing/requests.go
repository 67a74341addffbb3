package signing

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/rule"
)

const (
	// Lifetime is how long a request can be signed.
	Lifetime = 15 * time.Minute
	// MaxWait is how long VerbWait blocks. It is shorter than the usual timeouts of proxies.
	MaxWait = 15 * time.Second

	actionTimeout = 45 * time.Second
)

// A Request asks one officer for one signature.
type Request struct {
	Payload
	Back string // the console address for an officer who does not sign
	// Run is called once the signature is verified, and returns the console address of the result. After an error of
	// kind exchange.Unavailable the officer can sign again; otherwise Run is called at most once.
	Run func(ctx context.Context, by exchange.Administrator, sig gm.Signature) (next string, err error)
	// Signer is the officer who signs, if that is a colleague of the one who made the request.
	Signer string
	// Then, if set, takes this request's place once Run has succeeded. It inherits Back.
	Then *Request
}

// NewStatementRequest returns the request to sign s and then run an action.
func NewStatementRequest(s Statement, back string, run Action) Request {
	body := s.Encode()
	return Request{Payload: s.Payload(gm.Emmansun()), Back: back,
		Run: func(ctx context.Context, by exchange.Administrator, sig gm.Signature) (string, error) {
			return run(ctx, Signed{Statement: body, Signer: by.ID, Role: by.Role, Key: by.Key, Signature: sig[:]})
		}}
}

// State is where a request stands.
type State string

// The states.
const (
	Waiting  State = "waiting"
	Running  State = "running" // signed; the action has not returned
	Done     State = "done"
	Failed   State = "failed" // signed, but the action returned an error
	Declined State = "declined"
	Expired  State = "expired"
	Unknown  State = "unknown" // replaced by a later request, lost in a restart, or another officer's
)

// Status is a request with its outcome so far.
type Status struct {
	Request
	ID    string
	State State
	Until time.Time
	Next  string // of Done
	Err   error  // of Failed

	turn string // the ID at the signer page, which changes with each Then
}

// Requests holds each officer's latest request, in memory. It is safe for concurrent use.
type Requests struct {
	engine gm.Engine
	origin string
	clock  func() time.Time

	mu      sync.Mutex
	latest  map[string]*Status // by officer
	changed chan struct{}      // closed and replaced at each change
}

// NewRequests returns an empty set of requests for a node of the ledger origin.
func NewRequests(e gm.Engine, origin string, clock func() time.Time) *Requests {
	return &Requests{engine: e, origin: origin, clock: clock, latest: map[string]*Status{},
		changed: make(chan struct{})}
}

// Origin returns the ledger's origin, for statements.
func (q *Requests) Origin() string { return q.origin }

// Add replaces the officer's request, and returns the ID of the new one.
func (q *Requests) Add(officer string, r Request) string {
	q.mu.Lock()
	defer q.mu.Unlock()
	s := &Status{Request: r, ID: rand.Text(), Until: q.clock().Add(Lifetime)}
	q.latest[officer], s.turn = s, s.ID
	q.set(s, Waiting)
	return s.ID
}

// Status returns the officer's request with this ID.
func (q *Requests) Status(officer, id string) Status {
	q.mu.Lock()
	defer q.mu.Unlock()
	return *q.find(officer, id)
}

// Asking returns the colleagues whose requests wait for the officer's signature, in order.
func (q *Requests) Asking(officer string) (colleagues []exchange.Operator) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for owner, s := range q.latest {
		if s.Signer == officer && owner != officer && q.find(owner, s.ID).State == Waiting {
			colleagues = append(colleagues, OperatorOf(owner))
		}
	}
	slices.Sort(colleagues)
	return colleagues
}

// Decline ends a waiting request without a signature, and returns the request's state.
func (q *Requests) Decline(officer, id string) State {
	q.mu.Lock()
	defer q.mu.Unlock()
	s := q.find(officer, id)
	if s.State == Unknown {
		s = q.findTurn(officer, id)
	}
	if s.State == Waiting {
		q.set(s, Declined)
	}
	return s.State
}

// errCommand reports a command that is malformed or whose signature does not match the request.
var errCommand = errors.New("unknown verb, or the signature does not match the request")

// Handle carries out the command of an authenticated officer. It returns an Inbox or a Receipt.
func (q *Requests) Handle(ctx context.Context, by exchange.Administrator, c Command) (any, error) {
	switch c.Verb {
	case VerbFetch:
		inbox, _ := q.inbox(by)
		return inbox, nil
	case VerbWait:
		return q.wait(ctx, by, c.ID), nil
	case VerbSign:
		state, err := q.sign(ctx, by, c.ID, c.Signature)
		return Receipt{state}, err
	case VerbDecline:
		return Receipt{q.Decline(by.ID, c.ID)}, nil
	}
	return nil, errCommand
}

// inbox returns the oldest request that awaits an officer, and a channel that is closed at the next change.
func (q *Requests) inbox(of exchange.Administrator) (Inbox, <-chan struct{}) {
	q.mu.Lock()
	defer q.mu.Unlock()
	inbox := Inbox{Officer: of.ID, Role: of.Role}
	var oldest time.Time
	for owner, s := range q.latest {
		if cmp.Or(s.Signer, owner) != of.ID || inbox.ID != "" &&
			cmp.Or(s.Until.Compare(oldest), cmp.Compare(s.turn, inbox.ID)) > 0 {
			continue
		}
		if state := q.find(owner, s.ID).State; state == Waiting || state == Running {
			inbox.ID, inbox.Payload, oldest = s.turn, s.Payload, s.Until
			inbox.From = ""
			if owner != of.ID {
				inbox.From = OperatorOf(owner)
			}
		}
	}
	return inbox, q.changed
}

func (q *Requests) wait(ctx context.Context, of exchange.Administrator, shown string) Inbox {
	ctx, cancel := context.WithTimeout(ctx, MaxWait)
	defer cancel()
	for {
		inbox, changed := q.inbox(of)
		if inbox.ID != shown || ctx.Err() != nil {
			return inbox
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

func (q *Requests) sign(ctx context.Context, by exchange.Administrator, id string, sig []byte) (State, error) {
	s, state, err := q.start(by, id, sig)
	if s == nil {
		return state, err
	}
	// Closing the signer page must not interrupt the action.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), actionTimeout)
	defer cancel()
	next, err := s.Run(ctx, by, gm.Signature(sig))
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case err == nil && s.Then != nil:
		s.Then.Back = s.Back
		s.Request, s.turn = *s.Then, rand.Text()
		q.set(s, Waiting)
		return Done, nil
	case err == nil:
		s.Next = next
		q.set(s, Done)
	case exchange.AsError(err).Kind == exchange.Unavailable:
		q.set(s, Waiting)
	default:
		s.Err = err
		q.set(s, Failed)
	}
	return s.State, nil
}

// start verifies the signature of a waiting request and returns the request as Running. Otherwise it returns nil.
func (q *Requests) start(by exchange.Administrator, id string, sig []byte) (*Status, State, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	s := q.findTurn(by.ID, id)
	if s.State != Waiting {
		return nil, s.State, nil
	}
	key, err := rule.ReadAdminKey(by.Key)
	if err != nil || len(sig) != gm.SignatureSize ||
		!q.engine.Verify(key, gm.Preimage(s.Domain, s.Body), gm.Signature(sig)) {
		return nil, s.State, errCommand
	}
	q.set(s, Running)
	return s, s.State, nil
}

// find returns a request, after expiring it if it is due. The caller holds q.mu.
func (q *Requests) find(officer, id string) *Status {
	s := q.latest[officer]
	if s == nil || s.ID != id {
		return &Status{State: Unknown}
	}
	if s.State == Waiting && !q.clock().Before(s.Until) {
		q.set(s, Expired)
	}
	return s
}

// findTurn is find for the officer whose signature a request awaits.
func (q *Requests) findTurn(signer, turn string) *Status {
	for owner, s := range q.latest {
		if s.turn == turn && cmp.Or(s.Signer, owner) == signer {
			return q.find(owner, s.ID)
		}
	}
	return &Status{State: Unknown}
}

// set changes a state and wakes those who wait. The caller holds q.mu.
func (q *Requests) set(s *Status, state State) {
	s.State = state
	close(q.changed)
	q.changed = make(chan struct{})
}
