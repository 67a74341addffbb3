package peer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/chunks"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/core/tracing"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
)

// ClientConfig is what a Client needs; every field but Hosts is required.
type ClientConfig struct {
	// Self is this node's department; calls to it go to its other host, or are refused.
	Self exchange.Dept
	// Dial opens a connection whose other end is dept, or fails. It has to bound its
	// time itself.
	Dial func(ctx context.Context, addr string, dept exchange.Dept) (net.Conn, error)
	// Address returns where dept's node listens for its peers, host:port.
	Address func(dept exchange.Dept) (addr string, ok bool)
	Hosts   Hosts
}

// Client asks other nodes, over connections that it keeps for a while. It is
// safe for concurrent use.
//
// Its errors are *exchange.Error, but for Forward. Kind Unavailable means that
// the other node could not be reached, or returned an error of that kind.
// Undetermined means that the call may have been carried out. An error wraps a *net.DNSError if DNS kept the call from
// connecting.
type Client struct {
	cfg       ClientConfig
	transport *http.Transport
	turns     concurrencyLimit
	tenures   tenures
	lookups   lookups
	breaker   *breaker
	recycled  sync.Pool // of *[]byte
}

// maxConns bounds the connections to one node.
const maxConns = 128

// idleTimeout is shorter than the server's 90 seconds, and longer than a witness needs to compare tree heads with 60
// members in turn.
const idleTimeout = 80 * time.Second

// NewClient returns a Client.
func NewClient(cfg ClientConfig) *Client {
	c := &Client{cfg: cfg, tenures: tenures{of: map[exchange.Dept]tenure{}}}
	c.breaker = newBreaker(c.probe)
	c.transport = &http.Transport{
		DialContext:            c.dial,
		DisableCompression:     true,
		MaxIdleConnsPerHost:    maxConns, // a handshake costs as much as a whole exchange
		MaxConnsPerHost:        maxConns,
		IdleConnTimeout:        idleTimeout,
		MaxResponseHeaderBytes: 8 << 10,
	}
	return c
}

// Close ends the probes of silent nodes, and closes idle connections.
func (c *Client) Close() {
	c.breaker.stop()
	c.transport.CloseIdleConnections()
}

// dial is asked for a host that is the department's name: where it listens is
// looked up, and who answers there is proven, when a connection is made. It is
// given up only while it waits for its turn: ctx outlives the call that wanted it,
// and the next one finds the connection there.
func (c *Client) dial(ctx context.Context, _, hostport string) (net.Conn, error) {
	name, _, err := net.SplitHostPort(hostport)
	if err != nil {
		return nil, err
	}
	dept := exchange.Dept(name)
	tenure := c.tenure(dept) // before the address, which it may not outlive
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(tenure, cancel)()
	addr, ok := c.address(dept)
	if !ok {
		return nil, fmt.Errorf("the ledger has no address for %s", dept)
	}
	done, err := c.turns.take(callOf(ctx), dept)
	if err != nil {
		return nil, fmt.Errorf("another connection to %s is being opened: %w", dept, err)
	}
	defer done()
	ctx, dialed := c.lookups.trace(ctx, dept)
	defer dialed()
	conn, err := c.cfg.Dial(ctx, addr, dept)
	if err != nil {
		return nil, err
	}
	release := context.AfterFunc(tenure, func() { _ = conn.Close() })
	return &metered{Conn: conn, release: release, opened: time.Now()}, nil
}

// Ask carries a signed request to the holder's node and its signed answer back.
func (c *Client) Ask(ctx context.Context, holder exchange.Dept, request []byte) ([]byte, error) {
	return c.call(ctx, "peer.Ask", holder, pathAsk, request)
}

// SendCorrection carries a sealed word about a correction to dept's node. nil means that it is kept
// there.
func (c *Client) SendCorrection(ctx context.Context, dept exchange.Dept, word []byte) error {
	_, err := c.call(ctx, "peer.Tell", dept, pathCorrection, word)
	return err
}

// Piece asks the holder's node for a piece of a file that an answer names.
func (c *Client) Piece(ctx context.Context, holder exchange.Dept, asked []byte) ([]byte, error) {
	return c.call(ctx, "peer.Piece", holder, pathPiece, asked)
}

// Recycle takes back the memory of a result of Piece, for a later call. The caller must not use it any more.
func (c *Client) Recycle(chunk []byte) { c.recycled.Put(&chunk) }

// buffer returns memory for the response on a route, or nil.
func (c *Client) buffer(path string) []byte {
	if path != pathPiece {
		return nil
	}
	if chunk, ok := c.recycled.Get().(*[]byte); ok {
		return *chunk
	}
	return nil
}

// Forward hands a frame to the leader's node. nil is the leader's word that it
// is committed, ledger.ErrNotProposed means that the leader certainly did not
// take it over, ledger.ErrUndetermined that this is not known.
func (c *Client) Forward(ctx context.Context, leader exchange.Dept, frame []byte) error {
	_, err := c.call(ctx, "peer.Forward", leader, pathFrame, frame)
	switch {
	case err == nil:
		return nil
	case nothingHappened(exchange.KindOf(err)):
		return fmt.Errorf("%w: %w", ledger.ErrNotProposed, err)
	}
	return fmt.Errorf("%w: %w", ledger.ErrUndetermined, err)
}

// nothingHappened reports whether a frame was refused at the door.
func nothingHappened(k exchange.Kind) bool {
	switch k {
	case exchange.Unavailable, exchange.Invalid, exchange.TooLarge, exchange.Unsupported, exchange.Unauthenticated, exchange.NotFound:
		return true
	}
	return false
}

// Cosign asks dept's node for its cosignature over a head of the ledger. The
// caller verifies it.
func (c *Client) Cosign(ctx context.Context, dept exchange.Dept, size uint64, root gm.Digest) (checkpoint.Cosignature, error) {
	const op = "peer.Cosign"
	var none checkpoint.Cosignature
	b, err := c.call(ctx, op, dept, pathCosign, canon.MustMarshal(head{Size: size, Root: root}))
	if err != nil {
		return none, err
	}
	var s cosigned
	if err := canon.Unmarshal(b, &s); err != nil {
		return none, unreadable(op, err)
	}
	if s.Name != string(dept) {
		return none, unreadable(op, errors.New("the cosignature is from another department"))
	}
	return checkpoint.Cosignature{Name: s.Name, Time: time.Unix(s.Time, 0).UTC(), Sig: s.Sig, KeyHash: s.KeyHash}, nil
}

// RequestRound asks the leader for a checkpoint of at least size leaves, and returns when the leader has one.
func (c *Client) RequestRound(ctx context.Context, leader exchange.Dept, size uint64) error {
	_, err := c.call(ctx, "peer.RequestRound", leader, pathRound, canon.MustMarshal(size))
	return err
}

// Publish hands dept's node a cosigned checkpoint.
func (c *Client) Publish(ctx context.Context, dept exchange.Dept, note []byte) error {
	_, err := c.call(ctx, "peer.Publish", dept, pathCheckpoint, canon.MustMarshal(published{Note: note}))
	return err
}

// Leaves asks dept's node for a part of the ledger. It proves itself to the ledger
// that takes it.
func (c *Client) Leaves(ctx context.Context, dept exchange.Dept, from, size uint64) (s ledger.Stretch, err error) {
	const op = "peer.Leaves"
	b, err := c.call(ctx, op, dept, pathLeaves, canon.MustMarshal(wanted{From: from, Size: size}))
	if err != nil {
		return s, err
	}
	if err := canon.Unmarshal(b, &s); err != nil {
		return s, unreadable(op, err)
	}
	return s, nil
}

// Details asks dept's node for encrypted access details.
func (c *Client) Details(ctx context.Context, dept exchange.Dept, request []byte) ([]byte, error) {
	return c.call(ctx, "peer.Details", dept, pathDetails, request)
}

// Verdict tells a holder of a verdict or suspension.
func (c *Client) Verdict(ctx context.Context, dept exchange.Dept, notice []byte) error {
	_, err := c.call(ctx, "peer.Verdict", dept, pathVerdict, notice)
	return err
}

// Batch tells a holder of a supervisor's confirmation.
func (c *Client) Batch(ctx context.Context, dept exchange.Dept, notice []byte) error {
	_, err := c.call(ctx, "peer.Batch", dept, pathBatch, notice)
	return err
}

// Emergency asks a party to an emergency access for its summary.
func (c *Client) Emergency(ctx context.Context, dept exchange.Dept, request []byte) ([]byte, error) {
	return c.call(ctx, "peer.Emergency", dept, pathEmergency, request)
}

// Joint delivers a sealed message about a joint case.
func (c *Client) Joint(ctx context.Context, dept exchange.Dept, message []byte) error {
	_, err := c.call(ctx, "peer.Joint", dept, pathJoint, message)
	return err
}

// JointCall asks a department to act at once in a joint case.
func (c *Client) JointCall(ctx context.Context, dept exchange.Dept, call []byte) error {
	_, err := c.call(ctx, "peer.JointCall", dept, pathJointCall, call)
	return err
}

// Citizen sends a request of the citizen portal or the public site.
func (c *Client) Citizen(ctx context.Context, dept exchange.Dept, message []byte) ([]byte, error) {
	return c.call(ctx, "peer.Citizen", dept, pathCitizen, message)
}

// Watch sends a message about a standing request.
func (c *Client) Watch(ctx context.Context, dept exchange.Dept, message []byte) ([]byte, error) {
	return c.call(ctx, "peer.Watch", dept, pathWatch, message)
}

// Disposals brings a holder notes of disposals, or asks for them.
func (c *Client) Disposals(ctx context.Context, holder exchange.Dept, message []byte) ([]byte, error) {
	return c.call(ctx, "peer.Disposals", holder, pathDisposals, message)
}

// Roll sends an encrypted chunk of an admitted roll.
func (c *Client) Roll(ctx context.Context, holder exchange.Dept, chunk []byte) ([]byte, error) {
	return c.call(ctx, "peer.Roll", holder, pathRoll, chunk)
}

// Heads asks dept's node for the tree heads that it knows to be signed, as notes. The
// caller believes none of them.
func (c *Client) Heads(ctx context.Context, dept exchange.Dept) ([][]byte, error) {
	const op = "peer.Heads"
	b, err := c.call(ctx, op, dept, pathHeads, nil)
	if err != nil {
		return nil, err
	}
	var k known
	if err := canon.Unmarshal(b, &k); err != nil {
		return nil, unreadable(op, err)
	}
	return k.Notes, nil
}

// Notes asks dept's node for the newest checkpoint that it holds, and for the newest
// that this node has cosigned. The caller verifies them.
func (c *Client) Notes(ctx context.Context, dept exchange.Dept) ([][]byte, error) {
	const op = "peer.Notes"
	b, err := c.call(ctx, op, dept, pathNotes, nil)
	if err != nil {
		return nil, err
	}
	var n notes
	if err := canon.Unmarshal(b, &n); err != nil {
		return nil, unreadable(op, err)
	}
	return n.Notes, nil
}

// Members asks dept's node for the authority's entries about the members. The caller
// verifies them: the node may leave some out, or give old ones.
func (c *Client) Members(ctx context.Context, dept exchange.Dept) ([]ledger.Signed, error) {
	return c.members(ctx, dept, nil)
}

// MembersSince is like Members, but leaves out the members that have not changed after the ledger's first size
// entries.
func (c *Client) MembersSince(ctx context.Context, dept exchange.Dept, size uint64) ([]ledger.Signed, error) {
	return c.members(ctx, dept, canon.MustMarshal(size))
}

func (c *Client) members(ctx context.Context, dept exchange.Dept, request []byte) ([]ledger.Signed, error) {
	const op = "peer.Members"
	b, err := c.call(ctx, op, dept, pathMembers, request)
	if err != nil {
		return nil, err
	}
	var m members
	if err := canon.Unmarshal(b, &m); err != nil {
		return nil, unreadable(op, err)
	}
	return m.Entries, nil
}

// Status asks dept's node about itself.
func (c *Client) Status(ctx context.Context, dept exchange.Dept) (Status, error) {
	const op = "peer.Status"
	b, err := c.call(ctx, op, dept, pathStatus, nil)
	if err != nil {
		return Status{}, err
	}
	var s Status
	if err := canon.Unmarshal(b, &s); err != nil {
		return Status{}, unreadable(op, err)
	}
	if s.Dept != dept {
		return Status{}, unreadable(op, errors.New("the status is from another node"))
	}
	return s, nil
}

// Features returns the ledger features that dept's node supports.
func (c *Client) Features(ctx context.Context, dept exchange.Dept) ([]ledger.Feature, error) {
	const op = "peer.Features"
	b, err := c.call(ctx, op, dept, pathFeatures, nil)
	if err != nil {
		return nil, err
	}
	var s supported
	if err := canon.Unmarshal(b, &s); err != nil {
		return nil, unreadable(op, err)
	}
	return s.Features, nil
}

// call sends one request. The error tells whether it may have arrived: it did not
// as long as nothing of it went into a connection. A kept connection that turns
// out to be dead before that is no reason to fail.
func (c *Client) call(ctx context.Context, op string, dept exchange.Dept, path string, body []byte) ([]byte, error) {
	limit, ok := limitsOf(path)
	if !ok || !c.callable(dept) {
		return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeUnknownDept, Op: op,
			Msg: "not the ID of another department"}
	}
	if int64(len(body)) > limit.in {
		return nil, &exchange.Error{Kind: exchange.TooLarge, Code: exchange.CodeTooLarge, Op: op, Msg: fmt.Sprintf("the message is over the limit of %d bytes", limit.in)}
	}
	if isGuarded(path) {
		end, err := c.breaker.begin(dept)
		if err != nil {
			return nil, unanswered(op, false, err)
		}
		defer end()
	}
	ctx, cancel := context.WithTimeout(ctx, limit.within)
	defer cancel()
	defer context.AfterFunc(c.tenure(dept), cancel)()
	for {
		resp, sent, kept, err := c.send(ctx, "http://"+string(dept)+path, body)
		if err == nil {
			defer resp.Body.Close()
			c.breaker.responded(dept)
			return c.receive(op, dept, path, resp, limit.out)
		}
		if !sent {
			err = c.lookups.explain(dept, err)
		}
		if sent || !kept || ctx.Err() != nil {
			return nil, unanswered(op, sent, err)
		}
	}
}

// send makes one attempt. On failure it says whether something may have been sent,
// and whether the connection was one that had been kept.
func (c *Client) send(ctx context.Context, url string, body []byte) (resp *http.Response, sent, kept bool, err error) {
	var used []*metered // more than one when net/http itself tries again
	traced := httptrace.WithClientTrace(withCall(ctx), &httptrace.ClientTrace{GotConn: func(info httptrace.GotConnInfo) {
		conn := info.Conn.(*metered)
		conn.begin()
		used, kept = append(used, conn), info.Reused
	}})
	req, err := http.NewRequestWithContext(traced, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return nil, false, false, err
	}
	req.Header.Set("Content-Type", contentType)
	req.Header.Set("User-Agent", "") // tells the other node nothing that it needs
	// Only an exchange has checked the id for its subject's number.
	if trace := tracing.From(ctx); trace != nil && req.URL.Path == pathAsk {
		req.Header.Set(tracing.Header, trace.Traceparent())
	}
	if fair.IsWithinShare(ctx) {
		req.Header.Set(withinShareHeader, "1")
	}
	// Not through http.Client: nodes do not redirect each other.
	if resp, err = c.transport.RoundTrip(req); err == nil {
		return resp, true, kept, nil
	}
	for _, conn := range used {
		sent = !conn.untouched() || sent
	}
	return nil, sent, kept, err
}

// receive reads an answer or the error in its place.
func (c *Client) receive(op string, dept exchange.Dept, path string, resp *http.Response, limit int64) ([]byte, error) {
	if resp.StatusCode != http.StatusOK {
		limit = maxFailure
	}
	b, err := chunks.ReadInto(c.buffer(path), io.LimitReader(resp.Body, limit+1), resp.ContentLength)
	switch {
	case err != nil:
		return nil, unanswered(op, true, err)
	case int64(len(b)) > limit:
		return nil, unreadable(op, fmt.Errorf("the response is over the limit of %d bytes", limit))
	case resp.Header.Get("Content-Type") != contentType:
		return nil, unreadable(op, errors.New("the response has the wrong content type"))
	case resp.StatusCode == http.StatusOK:
		return b, nil
	}
	var f failure
	if err := canon.Unmarshal(b, &f); err != nil {
		return nil, unreadable(op, err)
	}
	return nil, attribute(f.err(op), dept, path)
}

func unanswered(op string, sent bool, err error) error {
	if !sent {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodePeerDown, Op: op,
			Msg:  "the other department's node cannot be reached; no request was sent",
			Hint: "retry later with the same idempotency key; if this persists, contact that department's operator",
			Err:  err}
	}
	return &exchange.Error{Kind: exchange.Undetermined, Code: exchange.CodeUnknownResult, Op: op,
		Msg:  "the other department's node did not respond; it may have processed the request",
		Hint: "retry with the same idempotency key", Err: err}
}

// unreadable is for answers of what is no node of this exchange, or one of a
// version that this node does not understand.
func unreadable(op string, err error) error {
	return &exchange.Error{Kind: exchange.Undetermined, Code: exchange.CodeUnknownResult, Op: op,
		Msg:  "cannot decode the response of the other department's node",
		Hint: "compare the versions of the two nodes", Err: err}
}
