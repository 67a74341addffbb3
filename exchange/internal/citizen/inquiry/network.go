package inquiry

import (
	"context"
	"crypto/rand"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/local"
)

const (
	domainRequest  = "xinqiao/citizen-request/v1"
	domainResponse = "xinqiao/citizen-response/v1"
	// callTimeout bounds how long a silent member delays the first page.
	callTimeout = 12 * time.Second
)

// A message is a request or its response. Both are signed by the sender and sealed to the receiver.
type message struct {
	To    exchange.Dept `cbor:"1,keyasint"`
	Nonce gm.Digest     `cbor:"2,keyasint"` // a response repeats it
	Op    string        `cbor:"3,keyasint,omitempty"`
	Proof []byte        `cbor:"4,keyasint,omitempty"`
	Body  []byte        `cbor:"5,keyasint,omitempty"`
}

// Handle implements citizen.Network.
func (s *Service) Handle(op string, h citizen.Handler) { s.handlers[op] = h }

// HandleMember implements citizen.Network.
func (s *Service) HandleMember(op string, h citizen.MemberHandler) { s.members[op] = h }

// Send implements citizen.Network.
func (s *Service) Send(ctx context.Context, dept exchange.Dept, op string, request []byte) ([]byte, error) {
	return s.Call(ctx, dept, citizen.Login{}, op, request)
}

// CallAll implements citizen.Network. A login that is no longer valid here fails as a whole.
func (s *Service) CallAll(ctx context.Context, who citizen.Login, op string, request []byte) ([]citizen.Reply, error) {
	s.recordFirst(ctx, who)
	members := slices.Sorted(slices.Values(s.cfg.Members()))
	replies := make([]citizen.Reply, len(members))
	var wg sync.WaitGroup
	for i, dept := range members {
		wg.Go(func() {
			replies[i].Department = dept
			replies[i].Body, replies[i].Err = s.Call(ctx, dept, who, op, request)
		})
	}
	wg.Wait()
	for _, r := range replies {
		invalid := exchange.Is(r.Err, exchange.Unauthenticated) || r.Err != nil && who.Represented()
		if r.Department == s.member.Self && invalid {
			return nil, r.Err
		}
		if r.Err != nil {
			s.member.Log.Debug("an inquiry failed", "member", string(r.Department), "op", op, "err", r.Err)
		}
	}
	return replies, nil
}

// recordFirst records a new login here before the other members hear of it, so that they can share this node's entry.
// If it fails, they write their own, and the call to this node reports the cause.
func (s *Service) recordFirst(ctx context.Context, who citizen.Login) {
	if _, known := s.admitted.get(s.member.Engine.Sum(who.Proof)); known {
		return
	}
	if _, err := s.admit(ctx, s.member.Self, who.Proof); err != nil {
		s.member.Log.Debug("failed to record an inquiry for all members", "err", err)
	}
}

// Call implements citizen.Network.
func (s *Service) Call(
	ctx context.Context, dept exchange.Dept, who citizen.Login, op string, request []byte,
) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	m := message{To: dept, Nonce: local.Nonce(), Op: op, Proof: who.Proof, Body: request}
	if dept == s.member.Self {
		return s.dispatch(ctx, dept, m)
	}
	sealed, err := s.seal(ctx, domainRequest, m)
	if err != nil {
		return nil, err
	}
	reply, err := s.peers.call(ctx, string(dept), callTimeout, func(ctx context.Context) ([]byte, error) {
		return s.cfg.Post(ctx, dept, sealed)
	})
	if err != nil {
		return nil, err
	}
	response, err := s.open(ctx, domainResponse, dept, reply)
	if err == nil && response.Nonce != m.Nonce {
		return nil, forged(nil)
	}
	return response.Body, err
}

// Serve answers a request that came over the connection of from.
func (s *Service) Serve(ctx context.Context, from exchange.Dept, sealed []byte) ([]byte, error) {
	m, err := s.open(ctx, domainRequest, from, sealed)
	if err != nil {
		return nil, err
	}
	body, err := s.dispatch(ctx, from, m)
	if err != nil {
		return nil, err
	}
	return s.seal(ctx, domainResponse, message{To: from, Nonce: m.Nonce, Body: body})
}

func (s *Service) dispatch(ctx context.Context, from exchange.Dept, m message) ([]byte, error) {
	if h, ok := s.members[m.Op]; ok {
		return h(ctx, from, m.Body)
	}
	h, ok := s.handlers[m.Op]
	if !ok {
		return nil, &exchange.Error{Kind: exchange.Unsupported, Code: exchange.CodeMethod, Op: "inquiry.Serve",
			Msg: "this node does not know the operation"}
	}
	if from != s.member.Self && m.Op != citizen.OpWithdraw {
		done, err := s.cfg.Queue.Admit(ctx)
		if err != nil {
			return nil, busy("too many inquiries are waiting")
		}
		defer done()
	}
	select {
	case s.running <- struct{}{}:
		defer func() { <-s.running }()
	case <-ctx.Done():
		return nil, busy("too many inquiries are running")
	}
	if err := s.cfg.Sync(ctx); err != nil {
		return nil, err
	}
	who, err := s.admit(ctx, from, m.Proof)
	if err != nil {
		return nil, err
	}
	if who.Represented() && !opensToRepresentatives(m.Op) {
		return nil, &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope, Op: "inquiry.Serve",
			Msg: "only the person can see this, not a representative"}
	}
	return h(ctx, who, m.Body)
}

func sealContext(domain string, from, to exchange.Dept) []byte {
	return gm.Preimage(domain, canon.MustMarshal([]exchange.Dept{from, to}))
}

func (s *Service) seal(ctx context.Context, domain string, m message) ([]byte, error) {
	const op = "inquiry.Call"
	recipient, err := s.member.ActiveRecipient(ctx, op, m.To)
	if err != nil {
		return nil, err
	}
	_, key, err := s.member.Signer(op)
	if err != nil {
		return nil, err
	}
	signed, err := local.Sign(key, domain, m)
	if err != nil {
		return nil, err
	}
	return envelope.Seal(s.member.Engine, rand.Reader, sealContext(domain, s.member.Self, m.To), signed, recipient)
}

func (s *Service) open(ctx context.Context, domain string, from exchange.Dept, sealed []byte) (message, error) {
	member, err := s.member.Member(ctx, from)
	if err != nil {
		return message{}, local.LedgerError("inquiry.Serve", err)
	}
	signed, err := s.member.Unseal(sealContext(domain, from, s.member.Self), sealed)
	if err != nil {
		return message{}, forged(err)
	}
	var m message
	now := s.member.Clock()
	if _, err := s.member.VerifyMessage(member, from, domain, signed, &m, now); err != nil {
		return message{}, forged(err)
	}
	if !member.Active(now) || m.To != s.member.Self {
		return message{}, forged(nil)
	}
	return m, nil
}

func forged(cause error) error {
	return &exchange.Error{Kind: exchange.Forged, Code: exchange.CodeSignature, Op: "inquiry.Serve", Err: cause,
		Msg: "the message is not signed by an active member for this request"}
}
