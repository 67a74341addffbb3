package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"runtime/debug"
	"time"

	"xinqiao/exchange"
)

// Server is an http.Handler for the operations bound to it. It denies requests whose context has no principal.
type Server struct {
	mux http.ServeMux
	log *slog.Logger
	// Around, if set, is called in place of each operation, which it runs with run. in points to the input.
	Around func(by Principal, path string, in any, run func() error) error
}

func (s *Server) run(by Principal, op *route, in any, run func() (any, error)) (out any, err error) {
	if s.Around == nil {
		return run()
	}
	err = s.Around(by, op.path, in, func() error { out, err = run(); return err })
	return out, err
}

// NewServer returns a server without operations.
func NewServer(log *slog.Logger) *Server { return &Server{log: log} }

// ServeHTTP runs the requested operation.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.mux.ServeHTTP(w, r) }

// RefuseOthers makes every operation that is not bound fail with the result of cause.
func (s *Server) RefuseOthers(cause func() error) {
	s.mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		writeError(w, http.StatusConflict, cause())
	})
}

type principalKey struct{}

// WithPrincipal returns the context for requests of a caller whom a listener has authenticated.
func WithPrincipal(ctx context.Context, p Principal) context.Context {
	return context.WithValue(ctx, principalKey{}, p)
}

// Handle binds the operation to run. An error from run has status 409, whatever its kind.
func (op Operation[In, Out]) Handle(s *Server, run func(context.Context, Principal, In) (Out, error)) {
	op.route.handle(s, func(ctx context.Context, by Principal, in any) (any, error) { return run(ctx, by, *in.(*In)) })
}

func (op *route) handle(s *Server, run func(context.Context, Principal, any) (any, error)) {
	op.register(s, func(w http.ResponseWriter, r *http.Request, by Principal, in any) {
		ctx := r.Context()
		if op.untimed {
			control := http.NewResponseController(w)
			_ = control.SetReadDeadline(time.Time{}) // these fail only if the client has gone
			_ = control.SetWriteDeadline(time.Time{})
		} else {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, Timeout)
			defer cancel()
		}
		out, err := s.run(by, op, in, func() (any, error) { return run(ctx, by, in) })
		if err != nil {
			writeError(w, http.StatusConflict, err)
			return
		}
		body, err := json.Marshal(out)
		if err != nil {
			writeError(w, http.StatusInternalServerError, err)
			return
		}
		w.Header().Set("Content-Type", jsonType)
		_, _ = w.Write(body) // fails only if the client has gone
	})
}

// Handle binds the download to write. An error after the first byte is sent in a trailer to a client that accepts
// JSON. Other clients would take the file for complete, so their connection is aborted.
func (d Download[In, Out]) Handle(s *Server, write func(context.Context, Principal, In, io.Writer) (Out, error)) {
	d.route.register(s, func(w http.ResponseWriter, r *http.Request, by Principal, in any) {
		s.stream(w, r, func(ctx context.Context, to io.Writer) (any, error) {
			return s.run(by, d.route, in, func() (any, error) { return write(ctx, by, *in.(*In), to) })
		})
	})
}

// register puts serve behind the access check and the decoding of the input.
func (op *route) register(s *Server, serve func(http.ResponseWriter, *http.Request, Principal, any)) {
	s.mux.HandleFunc("POST "+op.path, func(w http.ResponseWriter, r *http.Request) {
		by, _ := r.Context().Value(principalKey{}).(Principal)
		if by.Via&op.allow == 0 {
			writeError(w, http.StatusForbidden,
				&exchange.Error{Kind: exchange.Denied, Msg: "this caller may not use " + op.path})
			return
		}
		in, err := op.decode(r.URL.Query(), http.MaxBytesReader(w, r.Body, op.limit))
		if err != nil {
			status, kind := http.StatusBadRequest, exchange.Invalid
			if errors.Is(err, errTooLarge) {
				status, kind = http.StatusRequestEntityTooLarge, exchange.TooLarge
			}
			writeError(w, status, &exchange.Error{Kind: kind, Msg: "decode " + op.path + " request", Err: err})
			return
		}
		serve(w, r, by, in)
	})
}

// stream answers the administrator with a file of any length.
func (s *Server) stream(w http.ResponseWriter, r *http.Request, write func(context.Context, io.Writer) (about any, err error)) {
	w.Header().Set("Trailer", wholeTrailer+", "+errorTrailer)
	to := &patient{ResponseWriter: w, ctx: r.Context(), control: http.NewResponseController(w)}
	_ = to.control.SetWriteDeadline(time.Time{}) // before it begins there may be much to do
	defer context.AfterFunc(r.Context(), func() { _ = to.control.SetWriteDeadline(time.Now()) })()
	about, err := func() (about any, err error) {
		defer func() {
			if p := recover(); p != nil { // bbolt panics at a damaged page
				s.log.Error("admin download panicked", "path", r.URL.Path, "panic", p, "stack", string(debug.Stack()))
				err = fmt.Errorf("internal error: %v", p)
			}
		}()
		return write(r.Context(), to)
	}()
	switch {
	case err != nil && !to.begun:
		w.Header().Del("Trailer")
		writeError(w, http.StatusConflict, err)
	case err != nil:
		s.log.Warn("admin download aborted", "path", r.URL.Path, "err", err)
		if !readsTrailers(r) || r.Context().Err() != nil {
			panic(http.ErrAbortHandler)
		}
		_ = to.control.SetWriteDeadline(time.Now().Add(stalledAfter)) // fails only if the client has gone
		w.Header().Set(errorTrailer, trailerValue(err))
	default:
		b, err := json.Marshal(about)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		s.log.Info("admin download completed", "path", r.URL.Path)
		w.Header().Set(wholeTrailer, string(b))
	}
}

// readsTrailers reports whether the client has declared that it reads trailers. Any other client, such as curl, would
// take a file that ends with an error trailer for a whole one.
func readsTrailers(r *http.Request) bool { return r.Header.Get("TE") == "trailers" }

// stalledAfter ends a file that nobody takes: a backup would keep the store from using its
// pages again.
const stalledAfter = time.Minute

// patient gives each write its own time instead of all of them one.
type patient struct {
	http.ResponseWriter
	ctx     context.Context
	control *http.ResponseController
	begun   bool
}

func (p *patient) Write(b []byte) (int, error) {
	p.begun = true
	if err := errors.Join(p.ctx.Err(), p.control.SetWriteDeadline(time.Now().Add(stalledAfter))); err != nil {
		return 0, err
	}
	return p.ResponseWriter.Write(b)
}
