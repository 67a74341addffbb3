// Package inquiry lets the service centre ask every member about a person who has logged in. Each member verifies the
// person's proof itself and records the inquiry, so the centre cannot look up anyone at will.
package inquiry

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/priority"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/policy"
)

const (
	// loginLife is how long a challenge, and the login that answers it, is valid.
	loginLife = 30 * time.Minute
	// counterQuota bounds the people whom one officer may look up in a day.
	counterQuota = 100
	// maxRunning bounds the inquiries that a member answers at once, so that they leave CPU time for exchanges.
	maxRunning = 4
	// Interval is the time between two turns of Config.Queue. It is shorter than the portal's, so that a page does not
	// wait twice.
	Interval = 10 * time.Millisecond
)

// Config is what a Service needs. Every field is required.
type Config struct {
	Member  *local.Member
	Members func() []exchange.Dept // the active ones
	Post    func(ctx context.Context, to exchange.Dept, message []byte) ([]byte, error)
	// Revoked fails if a person's certificate chain is revoked, or if no current revocation list covers it.
	Revoked func(chain []byte, at time.Time) error
	// Record records an audited read about a subject.
	Record func(ctx context.Context, v exchange.Viewing, subject string) error
	// Shared returns Record for the reads of one login, whose ledger entries the centre writes for all members.
	Shared func(centre exchange.Dept, proof []byte, begun time.Time) viewlog.RecordFunc
	// Sync waits until this node has verified everything that the leader has applied.
	Sync func(context.Context) error
	// Queue makes the inquiries of another node yield to exchanges. Those of this node have waited in its portal.
	Queue *priority.Queue
	// MayAct asks a register whether its confirmation of a relationship still holds.
	MayAct func(ctx context.Context, subject, actor exchange.Subject, ref *exchange.RelationshipRef) (bool, error)
	// Transport reaches the OpenID Connect issuers.
	Transport http.RoundTripper
}

// A Service implements citizen.Logins and citizen.Network. It is safe for concurrent use.
type Service struct {
	Visits *Visits

	cfg      Config
	member   *local.Member
	handlers map[string]citizen.Handler
	members  map[string]citizen.MemberHandler
	running  chan struct{}
	peers    breaker[[]byte]

	challengeKey []byte // authenticates the challenges of this process
	used         expiring[struct{}]
	admitted     expiring[struct{}] // the proofs whose inquiry is recorded
	prepared     expiring[proof]    // by the hash of their code
	issuers      issuers
	counter      local.DailyQuota // by officer
}

// New returns a Service without operations.
func New(cfg Config) *Service {
	return &Service{cfg: cfg, member: cfg.Member, handlers: map[string]citizen.Handler{},
		members: map[string]citizen.MemberHandler{}, running: make(chan struct{}, maxRunning),
		challengeKey: []byte(rand.Text()),
		issuers:      issuers{clock: cfg.Member.Clock, engine: cfg.Member.Engine, transport: cfg.Transport},
		counter:      local.DailyQuota{Limit: counterQuota},
		Visits:       &Visits{record: cfg.Record, byClerk: map[exchange.Operator]*visit{}}}
}

// Settings implements citizen.Logins.
func (s *Service) Settings(ctx context.Context) (policy.Portal, error) {
	base, err := s.baselineOf(ctx, s.member.Self)
	if err != nil {
		return policy.Portal{}, err
	}
	return base.Portal, nil
}

// baselineOf returns the baseline if it names centre as the service centre.
func (s *Service) baselineOf(ctx context.Context, centre exchange.Dept) (*policy.Baseline, error) {
	base, err := s.member.Baseline(ctx)
	if err != nil {
		return nil, local.LedgerError("inquiry.Settings", err)
	}
	if base == nil || base.Portal.Centre != centre {
		return nil, &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope, Op: "inquiry.Settings",
			Msg:  "the baseline does not name " + string(centre) + " as the service centre",
			Hint: "ask the sharing authority to set portal.centre in the baseline"}
	}
	return base, nil
}

// refused returns the error for a login that is invalid.
func refused(why string, cause error) error {
	return &exchange.Error{Kind: exchange.Unauthenticated, Code: exchange.CodeCredentials, Op: "inquiry.Login",
		Msg: "the login is refused: " + why, Hint: "log in again", Err: cause}
}

// refusedAt is refused with the field of the portal's form that is at fault, and the key of its message.
func refusedAt(field, key, why string, cause error) error {
	refusal := webui.Refuse(exchange.Unauthenticated, field, key)
	if cause != nil {
		refusal = fmt.Errorf("%w: %w", refusal, cause)
	}
	return refused(why, refusal)
}

func busy(why string) error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Op: "inquiry.Login", Msg: why,
		Hint: "retry later"}
}
