package peer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"runtime/debug"
	"strconv"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/core/tracing"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
)

// Asked answers another department's signed request; exchange/internal/broker does.
type Asked interface {
	// Answer returns the signed answer to request, which came over from's
	// connection. Denials are answers; an error is for what could not be answered.
	Answer(ctx context.Context, from exchange.Dept, request []byte) ([]byte, error)
}

// Corrector hears what another department says about a value that one of the two gave the
// other; exchange/internal/broker does.
type Corrector interface {
	Receive(ctx context.Context, from exchange.Dept, word []byte) error
}

// Files gives out the files that answers name, piece by piece; exchange/internal/broker does.
type Files interface {
	Piece(ctx context.Context, from exchange.Dept, asked []byte) ([]byte, error)
}

// Details gives a restored node the details of its accesses with this department; exchange/internal/broker does.
type Details interface {
	Details(ctx context.Context, from exchange.Dept, request []byte) ([]byte, error)
}

// Emergencies describes an emergency access of this department, without its subject, to a department that reviews it.
type Emergencies interface {
	Emergency(ctx context.Context, from exchange.Dept, request []byte) ([]byte, error)
}

// Joint receives messages about joint cases.
type Joint interface {
	Receive(ctx context.Context, from exchange.Dept, message []byte) error
}

// Watches handles the messages about standing requests: a new one, its cancellation, and the report of a change.
type Watches interface {
	Watch(ctx context.Context, from exchange.Dept, message []byte) ([]byte, error)
}

// Appender takes a frame that another node forwards; ledger/replica does.
type Appender interface {
	// ProposeLocal returns nil once the frame is committed, ledger.ErrNotProposed
	// when it certainly was not handed on, and anything else when that is open.
	ProposeLocal(ctx context.Context, frame []byte) error
}

// Witness cosigns tree heads, takes cosigned checkpoints, and says what it knows to be
// signed; ledger.Ledger does.
type Witness interface {
	Cosign(ctx context.Context, size uint64, root gm.Digest) (checkpoint.Cosignature, error)
	Accept(ctx context.Context, note []byte) error
	Heads() [][]byte
}

// Archive gives out the ledger to nodes that are behind; ledger.Ledger does.
type Archive interface {
	Stretch(from, size uint64, bytes int) (ledger.Stretch, error)
}

// ServerConfig is what a Server needs. A route whose backend is nil answers that
// it is not served; without PeerOf every caller is nobody and is refused.
type ServerConfig struct {
	Asked     Asked
	Corrector Corrector
	Files     Files
	Details   Details
	Appender  Appender
	Witness   Witness
	Archive   Archive

	Emergencies Emergencies
	Joint       Joint
	Watches     Watches
	// Verdict receives what a requester has decided about its accesses to this department.
	Verdict func(ctx context.Context, from exchange.Dept, notice []byte) error
	// Batch receives a supervisor's confirmation of accesses to this department.
	Batch func(ctx context.Context, from exchange.Dept, notice []byte) error
	// Citizen answers a request of the citizen portal or the public site.
	Citizen func(ctx context.Context, from exchange.Dept, message []byte) ([]byte, error)
	// Roll receives an encrypted chunk of a roll that this department has admitted.
	Roll func(ctx context.Context, from exchange.Dept, chunk []byte) ([]byte, error)
	// Disposals stores or returns a requester's notes of the responses that it has disposed of.
	Disposals func(ctx context.Context, from exchange.Dept, message []byte) ([]byte, error)
	// JointCall answers a call about a joint case.
	JointCall func(ctx context.Context, from exchange.Dept, call []byte) error
	// Services, if set, supplies Asked, Corrector, Files, Details, Emergencies, Joint, Watches, Verdict, Batch,
	// Citizen, Roll, Disposals and JointCall for each call, or the reason why they are not ready. So a node can
	// replicate the ledger while it starts.
	Services func() (*ServerConfig, error)
	// Report returns this node's signed report about itself.
	Report func(ctx context.Context, from exchange.Dept, message []byte) ([]byte, error)
	// Renewal returns this department's renewal request, or receives the reply to it.
	Renewal func(ctx context.Context, from exchange.Dept, message []byte) ([]byte, error)
	// Started, if set, supplies Report and Renewal as Services does the others. They also work in upgrade mode.
	Started func() (*ServerConfig, error)
	// Standby answers a replication message. Only the department Self may send one.
	Standby func(ctx context.Context, message []byte) ([]byte, error)
	Self    exchange.Dept
	// Health answers a health check.
	Health func(ctx context.Context, from exchange.Dept, message []byte) ([]byte, error)
	// Round blocks until this node has a checkpoint of at least size leaves.
	Round func(ctx context.Context, from exchange.Dept, size uint64) error
	// Notes returns the checkpoints that dept should know of: the newest one, and the
	// newest that dept itself has cosigned.
	Notes func(dept exchange.Dept) [][]byte
	// Members returns the authority's entries about the members in force.
	Members func(ctx context.Context) ([]ledger.Signed, error)
	// MembersSince is like Members, for the members that changed after the ledger's first size entries.
	MembersSince func(ctx context.Context, size uint64) ([]ledger.Signed, error)
	Status       func() Status
	// PeerOf returns whose connection the listener has authenticated.
	PeerOf func(net.Conn) (exchange.Dept, bool)
	Clock  func() time.Time // for the rate of frames; time.Now when nil
	Log    *slog.Logger     // discarded when nil

	// PerDept bounds the calls of one department that run at once, for each
	// route; 64 when zero.
	PerDept int
	// FramesPerSecond bounds the frames that one department forwards; 2000 when
	// zero, with bursts of a second's worth.
	FramesPerSecond int
	// ReadTimeout bounds how long a caller may take to send a request's head,
	// again its body, and to take the answer; 10 s when zero.
	ReadTimeout time.Duration
}

// Server answers other nodes.
type Server struct {
	cfg    ServerConfig
	http   *http.Server
	quota  *quota
	pieces concurrencyLimit
}

// piecesAtOnce bounds how much of files is in memory for one department: a piece of 1 MiB,
// sealed and on its way, takes about three.
const piecesAtOnce = 4

type peerKey struct{}

// NewServer returns a Server that is not serving yet.
func NewServer(cfg ServerConfig) *Server {
	if cfg.Clock == nil {
		cfg.Clock = time.Now
	}
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	if cfg.PerDept == 0 {
		cfg.PerDept = 64
	}
	if cfg.FramesPerSecond == 0 {
		cfg.FramesPerSecond = 2000
	}
	if cfg.ReadTimeout == 0 {
		cfg.ReadTimeout = 10 * time.Second
	}
	s := &Server{cfg: cfg, quota: newQuota(cfg.PerDept, float64(cfg.FramesPerSecond), cfg.Clock), pieces: concurrencyLimit{atOnce: piecesAtOnce}}
	s.http = &http.Server{
		Handler:           http.HandlerFunc(s.serve),
		ReadHeaderTimeout: cfg.ReadTimeout,
		IdleTimeout:       90 * time.Second,
		MaxHeaderBytes:    8 << 10,
		ErrorLog:          slog.NewLogLogger(cfg.Log.Handler(), slog.LevelDebug),
		ConnContext: func(ctx context.Context, c net.Conn) context.Context {
			if cfg.PeerOf == nil {
				return ctx
			}
			if dept, ok := cfg.PeerOf(c); ok && dept.Valid() {
				ctx = context.WithValue(ctx, peerKey{}, dept)
			}
			return ctx
		},
	}
	return s
}

// Serve answers on l, which it owns from now on, until Shutdown.
func (s *Server) Serve(l net.Listener) error {
	if err := s.http.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve other nodes: %w", err)
	}
	return nil
}

// Shutdown lets running calls end until ctx does, then closes every connection.
func (s *Server) Shutdown(ctx context.Context) error {
	if err := s.http.Shutdown(ctx); err != nil {
		return errors.Join(err, s.http.Close())
	}
	return nil
}

// serve is one call: whose it is, whether it may run now, its body, its answer.
func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	from, known := r.Context().Value(peerKey{}).(exchange.Dept)
	limit, found := limitsOf(r.URL.Path)
	found = found && (r.URL.Path != pathStandby || from == s.cfg.Self)
	if e := checkCaller(r, known, found); e != nil {
		s.refuse(w, r, from, e)
		return
	}
	release, ok := s.quota.enter(from, r.URL.Path)
	if !ok {
		s.refuse(w, r, from, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy,
			Msg: "too many concurrent calls from this department", Hint: "retry shortly"})
		return
	}
	defer release()
	body, err := s.read(w, r, limit.in)
	if err != nil {
		s.refuse(w, r, from, err)
		return
	}
	if r.URL.Path == pathAsk {
		r = r.WithContext(tracing.With(r.Context(), tracing.Continue(r.Header.Values(tracing.Header))))
	}
	if r.Header.Get(withinShareHeader) != "" {
		r = r.WithContext(fair.WithinShare(r.Context()))
	}
	ctx, cancel := context.WithTimeout(r.Context(), limit.within)
	defer cancel()
	if r.URL.Path == pathPiece {
		done, err := s.pieces.take(ctx, from)
		if err != nil {
			s.refuse(w, r, from, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy,
				Msg: "too many concurrent downloads by this department", Hint: "retry shortly", Err: err})
			return
		}
		defer done() // once the piece is with its reader
	}
	answer, err := s.answer(ctx, from, r.URL.Path, body)
	if err != nil {
		s.refuse(w, r, from, err)
		return
	}
	s.write(w, http.StatusOK, answer)
}

// checkCaller refuses what is no call of a department to a route of this version.
func checkCaller(r *http.Request, known, found bool) *exchange.Error {
	switch {
	case !known:
		return &exchange.Error{Kind: exchange.Unauthenticated, Code: exchange.CodeCredentials, Msg: "the connection belongs to no department"}
	case !found:
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "no such route", Hint: "the nodes' versions may differ"}
	case r.Method != http.MethodPost:
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeMethod, Msg: "only POST is supported"}
	case r.Header.Get("Content-Type") != contentType:
		return &exchange.Error{Kind: exchange.Unsupported, Code: exchange.CodeContentType, Msg: "the content type is not " + contentType}
	}
	return nil
}

// read takes a whole body within the time for it: a caller that dribbles holds
// one of its own department's places, and not for long.
func (s *Server) read(w http.ResponseWriter, r *http.Request, limit int64) ([]byte, error) {
	c := http.NewResponseController(w)
	if err := c.SetReadDeadline(time.Now().Add(s.cfg.ReadTimeout)); err != nil {
		return nil, fmt.Errorf("set the read deadline: %w", err)
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
	var tooLarge *http.MaxBytesError
	switch {
	case errors.As(err, &tooLarge):
		return nil, &exchange.Error{Kind: exchange.TooLarge, Code: exchange.CodeTooLarge, Msg: fmt.Sprintf("the message is over the limit of %d bytes", limit)}
	case err != nil:
		return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField,
			Msg: "the message was truncated or timed out", Err: err}
	}
	return body, nil // net/http lifts the deadline at the body's end
}

// answer runs the route's backend; a panic there is an internal error of this
// call alone.
func (s *Server) answer(ctx context.Context, from exchange.Dept, path string, body []byte) (b []byte, err error) {
	defer func() {
		if p := recover(); p != nil {
			s.cfg.Log.Error("panic while serving a peer", "path", path, "from", string(from),
				"stack", string(debug.Stack()))
			b, err = nil, exchange.AsError(fmt.Errorf("panic of type %T", p)) // its text may hold personal information
		}
	}()
	switch {
	case path == pathFrame && s.cfg.Appender != nil:
		return nil, s.frame(ctx, from, body)
	case path == pathCosign && s.cfg.Witness != nil:
		return s.cosign(ctx, body)
	case path == pathCheckpoint && s.cfg.Witness != nil:
		var p published
		if err := canon.Unmarshal(body, &p); err != nil {
			return nil, malformed(err)
		}
		return nil, s.cfg.Witness.Accept(ctx, p.Note)
	case path == pathRound && s.cfg.Round != nil:
		var size uint64
		if err := canon.Unmarshal(body, &size); err != nil {
			return nil, malformed(err)
		}
		return nil, s.cfg.Round(ctx, from, size)
	case path == pathHeads && s.cfg.Witness != nil:
		return canon.Marshal(known{Notes: s.cfg.Witness.Heads()})
	case path == pathMembers && s.cfg.Members != nil && s.cfg.MembersSince != nil:
		list, err := s.members(ctx, body)
		if err != nil {
			return nil, err
		}
		return canon.Marshal(members{Entries: list})
	case path == pathNotes && s.cfg.Notes != nil:
		return canon.Marshal(notes{Notes: s.cfg.Notes(from)})
	case path == pathStatus && s.cfg.Status != nil:
		return canon.Marshal(s.cfg.Status())
	case path == pathStandby && s.cfg.Standby != nil:
		return s.cfg.Standby(ctx, body)
	case path == pathHealth && s.cfg.Health != nil:
		return s.cfg.Health(ctx, from, body)
	case path == pathFeatures:
		return canon.Marshal(supported{Features: ledger.Features()})
	case path == pathLeaves && s.cfg.Archive != nil:
		return s.leaves(body)
	}
	services, supply := &s.cfg, s.cfg.Services
	if path == pathReport || path == pathRenewal {
		supply = s.cfg.Started
	}
	if supply != nil {
		if services, err = supply(); err != nil {
			return nil, err
		}
	}
	return services.call(ctx, from, path, body)
}

// call runs a route that is not part of the ledger's replication.
func (c *ServerConfig) call(ctx context.Context, from exchange.Dept, path string, body []byte) ([]byte, error) {
	switch {
	case path == pathAsk && c.Asked != nil:
		return c.Asked.Answer(ctx, from, body)
	case path == pathCorrection && c.Corrector != nil:
		return nil, c.Corrector.Receive(ctx, from, body)
	case path == pathPiece && c.Files != nil:
		return c.Files.Piece(ctx, from, body)
	case path == pathDetails && c.Details != nil:
		return c.Details.Details(ctx, from, body)
	case path == pathJoint && c.Joint != nil:
		return nil, c.Joint.Receive(ctx, from, body)
	case path == pathJointCall && c.JointCall != nil:
		return nil, c.JointCall(ctx, from, body)
	case path == pathVerdict && c.Verdict != nil:
		return nil, c.Verdict(ctx, from, body)
	case path == pathBatch && c.Batch != nil:
		return nil, c.Batch(ctx, from, body)
	case path == pathEmergency && c.Emergencies != nil:
		return c.Emergencies.Emergency(ctx, from, body)
	case path == pathCitizen && c.Citizen != nil:
		return c.Citizen(ctx, from, body)
	case path == pathRoll && c.Roll != nil:
		return c.Roll(ctx, from, body)
	case path == pathDisposals && c.Disposals != nil:
		return c.Disposals(ctx, from, body)
	case path == pathWatch && c.Watches != nil:
		return c.Watches.Watch(ctx, from, body)
	case path == pathReport && c.Report != nil:
		return c.Report(ctx, from, body)
	case path == pathRenewal && c.Renewal != nil:
		return c.Renewal(ctx, from, body)
	}
	return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Msg: "this node does not serve the route now"}
}

// frame tells the caller no more than what its ledger must know: nothing
// happened, or that is open. Any member may carry a frame; the frame's own
// signature says whose it is.
func (s *Server) frame(ctx context.Context, from exchange.Dept, frame []byte) error {
	if !s.quota.spend(from) {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy,
			Msg: "too many frames from this department", Hint: "retry shortly"}
	}
	err := s.cfg.Appender.ProposeLocal(ctx, frame)
	switch cause, named := errors.AsType[*exchange.Error](err); {
	case err == nil:
		return nil
	case named && errors.Is(err, ledger.ErrNotProposed) &&
		(cause.Kind == exchange.Invalid || cause.Kind == exchange.Forged):
		// Invalid tells nodes of every version that nothing happened.
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Msg: cause.Msg, Hint: cause.Hint,
			Err: err}
	case errors.Is(err, ledger.ErrNotProposed):
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Msg: "the frame was not proposed", Hint: "try again", Err: err}
	}
	return &exchange.Error{Kind: exchange.Undetermined, Code: exchange.CodeUnknownResult,
		Msg: "whether the frame is committed is not known", Hint: "look it up by entry id", Err: err}
}

func (s *Server) cosign(ctx context.Context, body []byte) ([]byte, error) {
	var h head
	if err := canon.Unmarshal(body, &h); err != nil {
		return nil, malformed(err)
	}
	c, err := s.cfg.Witness.Cosign(ctx, h.Size, h.Root)
	if err != nil {
		return nil, err
	}
	return canon.Marshal(cosigned{Name: c.Name, Time: c.Time.Unix(), Sig: c.Sig, KeyHash: c.KeyHash})
}

func (s *Server) leaves(body []byte) ([]byte, error) {
	var w wanted
	if err := canon.Unmarshal(body, &w); err != nil {
		return nil, malformed(err)
	}
	stretch, err := s.cfg.Archive.Stretch(w.From, w.Size, stretchBytes)
	if errors.Is(err, ledger.ErrNotFound) {
		return nil, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
			Msg: "this node does not have these entries", Hint: "ask another node", Err: err}
	}
	if err != nil {
		return nil, err
	}
	return canon.Marshal(stretch)
}

func malformed(err error) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField,
		Msg: "the request body is invalid for this route", Err: err}
}

// refuse sends err and, this being the end of its way, logs it.
func (s *Server) refuse(w http.ResponseWriter, r *http.Request, from exchange.Dept, err error) {
	e := exchange.AsError(err)
	level := slog.LevelDebug
	if e.Kind == exchange.Internal || e.Kind == exchange.Integrity {
		level = slog.LevelWarn
	}
	var ids slog.Attr
	if trace := tracing.From(r.Context()); trace.Exchange() != "" { // until then, the id may contain the subject
		ids = trace.Attr()
	}
	s.cfg.Log.Log(r.Context(), level, "a peer's call failed", "path", r.URL.Path, "from", string(from),
		"kind", e.Kind.String(), "err", err, ids)
	body, encodeErr := canon.Marshal(failureOf(e))
	if encodeErr != nil || len(body) > maxFailure {
		body = canon.MustMarshal(failure{Kind: e.Kind, Code: e.Code, Msg: "the error message is too long to send"})
	}
	s.write(w, httpStatus(e.Kind), body)
}

func (s *Server) write(w http.ResponseWriter, status int, body []byte) {
	c := http.NewResponseController(w)
	if err := c.SetWriteDeadline(time.Now().Add(s.cfg.ReadTimeout)); err != nil {
		s.cfg.Log.Debug("failed to set the write deadline", "err", err)
	}
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Length", strconv.Itoa(len(body))) // or a long one goes in chunks, whose end is a message of its own
	w.WriteHeader(status)
	if _, err := w.Write(body); err != nil {
		s.cfg.Log.Debug("answer not delivered", "err", err) // the peer asks again
	}
}

// members returns the member entries. The body is empty, or the size of the caller's ledger.
func (s *Server) members(ctx context.Context, body []byte) ([]ledger.Signed, error) {
	if len(body) == 0 {
		return s.cfg.Members(ctx)
	}
	var size uint64
	if err := canon.Unmarshal(body, &size); err != nil {
		return nil, malformed(err)
	}
	return s.cfg.MembersSince(ctx, size)
}
