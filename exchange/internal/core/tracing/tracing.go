// Package tracing carries the ids by which one request is found in the logs of the calling system, both nodes and the
// source: the trace id of W3C Trace Context, and the exchange's id.
//
// Only the trace id passes from one hop to the next. The caller's parent id, flags and tracestate could hold any data,
// and would take it to another department without a signature or a ledger entry.
package tracing

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"log/slog"
	"slices"
	"strings"
	"sync"

	"xinqiao/exchange"
)

// Header is the name of the HTTP header, in the lower case that the recommendation asks senders to use.
const Header = "traceparent"

// Trace holds the ids of one request. It is safe for concurrent use. A nil Trace has no ids and ignores changes.
type Trace struct {
	mu        sync.Mutex
	id        string
	received  bool     // somebody else chose id
	exchanges []string // a request about a case can start several
}

// New starts a trace with a random id.
func New() *Trace { return &Trace{id: newID()} }

// Continue returns the trace that a request's values of Header name. It starts a new one if there are none, if they are
// invalid or disagree, or if the id looks like a citizen number: a request can fail before its subject is known.
func Continue(values []string) *Trace {
	id := ""
	for _, value := range values {
		next, ok := parse(value)
		if !ok || id != "" && next != id {
			return New()
		}
		id = next
	}
	if id == "" || hasCitizenNumber(id) {
		return New()
	}
	return &Trace{id: id, received: true}
}

// parse returns the trace id of a header: version, trace id, parent id and flags. Later versions may add fields.
func parse(value string) (id string, ok bool) {
	fields := strings.SplitN(strings.Trim(value, " \t"), "-", 5)
	if len(fields) < 4 || fields[0] == "ff" || fields[0] == "00" && len(fields) > 4 {
		return "", false
	}
	for i, length := range [...]int{2, 32, 16, 2} {
		if len(fields[i]) != length || strings.Trim(fields[i], "0123456789abcdef") != "" {
			return "", false
		}
	}
	return fields[1], strings.Trim(fields[1], "0") != "" && strings.Trim(fields[2], "0") != ""
}

func newID() string {
	for {
		if id := randomHex(16); !hasCitizenNumber(id) { // or the next node would replace it
			return id
		}
	}
}

func randomHex(bytes int) string {
	b := make([]byte, bytes)
	rand.Read(b) // never fails
	return hex.EncodeToString(b)
}

type contextKey struct{}

// With returns a context that carries t.
func With(ctx context.Context, t *Trace) context.Context {
	return context.WithValue(ctx, contextKey{}, t)
}

// From returns the context's trace, or nil.
func From(ctx context.Context) *Trace {
	t, _ := ctx.Value(contextKey{}).(*Trace)
	return t
}

// ID returns the trace id.
func (t *Trace) ID() string {
	if t == nil {
		return ""
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.id
}

// Traceparent returns the header's value for one outgoing call. The flag "sampled" is set, because a node logs every
// request. t must not be nil.
func (t *Trace) Traceparent() string { return "00-" + t.ID() + "-" + randomHex(8) + "-01" }

// Hide replaces the trace id if it contains the subject's number. Call it before the id is logged or sent on.
func (t *Trace) Hide(subject exchange.Subject) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.received && Reveals(t.id, subject) {
		t.id = newID()
		t.received = false
	}
}

// AddExchange notes the id of an exchange that belongs to the request.
func (t *Trace) AddExchange(id string) {
	if t == nil || id == "" {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if !slices.Contains(t.exchanges, id) {
		t.exchanges = append(t.exchanges, id)
	}
}

// Exchange returns the exchange's id, or "" if there is none yet. Several ids are separated by commas.
func (t *Trace) Exchange() string {
	if t == nil {
		return ""
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.Join(t.exchanges, ",")
}

// Attr returns trace_id and exchange_id for a log line, as far as they are known.
func (t *Trace) Attr() slog.Attr {
	if t == nil {
		return slog.Attr{}
	}
	ids := []slog.Attr{slog.String("trace_id", t.ID())}
	if id := t.Exchange(); id != "" {
		ids = append(ids, slog.String("exchange_id", id))
	}
	return slog.Attr{Value: slog.GroupValue(ids...)} // handlers write a group without a name as plain fields
}
