package server

import (
	"context"
	"errors"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/overview"
)

// ScopeBureau lets the data bureau read the overview, fetch its inbox and submit what it has signed. A system with this
// scope has no other, and cannot use the routes that are open to all scopes.
const ScopeBureau Scope = "bureau"

// An Overview asks every member for a report that is signed together with the challenge.
type Overview func(ctx context.Context, challenge string) (overview.Collected, error)

// Bureau carries documents to and from the sharing authority. Only the program xinqiao reads its results.
type Bureau interface {
	// Inbox returns everything that waits for the authority.
	Inbox(ctx context.Context) (any, error)
	// Submit records a signed change. Submitting it again is no error.
	Submit(ctx context.Context, order []byte) (any, error)
	// Deliver takes the reply to a renewal request to its department. Delivering it again is no error.
	Deliver(ctx context.Context, reply []byte) (any, error)
}

const (
	bureauChanges = "/api/v1/bureau/changes"
	maxChangeBody = governance.MaxOrder*4/3 + maxBody // in Base64
	// bureauTimeout ends a call that waits for a leader, or for another member's node.
	bureauTimeout = 30 * time.Second
)

func bureauRoutes() []route {
	available := func(c *Config, _ System) bool { return c.Overview != nil && c.Bureau != nil }
	return optional("this node does not serve the data bureau", available, []route{
		{"GET", "/api/v1/bureau/overview", ScopeBureau, true, jsonRoute((*server).overview)},
		{"GET", "/api/v1/bureau/inbox", ScopeBureau, false, jsonRoute((*server).inbox)},
		{"POST", bureauChanges, ScopeBureau, false, carry(Bureau.Submit)},
		{"POST", "/api/v1/bureau/replies", ScopeBureau, false, carry(Bureau.Deliver)},
	})
}

func (s *server) overview(r call) (any, error) {
	q, err := query(r.Request, "", "challenge")
	if err != nil {
		return nil, err
	}
	return s.cfg.Overview(r.Context(), q.Get("challenge"))
}

func (s *server) inbox(r call) (any, error) { return s.cfg.Bureau.Inbox(r.Context()) }

// A bureauFile is the body of a request that carries one of the authority's documents.
type bureauFile struct {
	File []byte `json:"file"`
}

// carry returns the handler of a route that passes one document to the bureau's service.
func carry(to func(Bureau, context.Context, []byte) (any, error)) handler {
	return withBody(func(s *server, r call, in bureauFile) (any, error) {
		ctx, cancel := context.WithTimeout(r.Context(), bureauTimeout)
		defer cancel()
		result, err := to(s.cfg.Bureau, ctx, in.File)
		return result, bureauRefusal(ctx, err)
	})
}

// bureauRefusal keeps the words of an error that has no code. The API would otherwise report it as an internal fault,
// but the signer needs to know what is wrong with the document.
func bureauRefusal(ctx context.Context, err error) error {
	known, _ := errors.AsType[*exchange.Error](err)
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return &exchange.Error{Kind: exchange.Undetermined, Code: exchange.CodeUnknownResult,
			Msg: "this node cannot confirm the result", Hint: "submit the same file again, at any node", Err: err}
	case known != nil && known.Code != "":
		return known
	case known != nil && known.Kind != exchange.Internal:
		return invalid(exchange.CodeField, "", "%s", strings.TrimSuffix(known.Msg+"; "+known.Hint, "; "))
	case errors.Is(err, governance.ErrOrder):
		return invalid(exchange.CodeField, "/file", "%s", err)
	}
	return err
}
