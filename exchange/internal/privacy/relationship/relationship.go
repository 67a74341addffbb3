// Package relationship finds out who may act for whom. One recorded request gets a register's confirmation. At each
// later use, the node that decides asks the register whether that confirmation still holds.
package relationship

import (
	"cmp"
	"context"
	"crypto/hmac"
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/exchange/internal/privacy/ownrequest"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// Config is what a Service needs. Every field is required.
type Config struct {
	Member   *local.Member
	Requests *ownrequest.Service
	Send     func(ctx context.Context, to exchange.Dept, op string, request []byte) ([]byte, error)
	// StillRelated reads this department's register again, for a confirmation that it has given.
	StillRelated func(ctx context.Context, ref exchange.RelationshipRef, subject, actor exchange.Subject) (bool, error)
	Blocked      func(ctx context.Context, subject, actor exchange.Subject, onPaper bool) (bool, error)
	// Record records an audited read about a subject.
	Record func(ctx context.Context, v exchange.Viewing, subject string) error
}

// A Service implements consent.Registers. It is safe for concurrent use.
type Service struct{ cfg Config }

// New returns a Service.
func New(cfg Config) *Service { return &Service{cfg} }

// A Claim says that Actor may act for Subject. Either a clerk or the actor's login vouches for who the actor is.
type Claim struct {
	Subject, Actor exchange.Subject
	Until          time.Time // the confirmation is needed until then

	Clerk exchange.Operator
	Login policy.Login
	Proof []byte
}

// ConfirmFor implements consent.Registers.
func (s *Service) ConfirmFor(ctx context.Context, clerk exchange.Operator, subject, actor exchange.Subject,
	until time.Time) (*exchange.RelationshipRef, error) {
	if clerk == "" {
		return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/officers",
			Msg:  "without evidence of the relationship, an officer has to ask the register",
			Hint: "name the responsible officer, or send the evidence"}
	}
	if _, err := s.cfg.Member.ActiveTicket(ctx, "relationship.Confirm", "/officers", clerk, false); err != nil {
		return nil, err
	}
	return s.Confirm(ctx, Claim{Subject: subject, Actor: actor, Until: until, Clerk: clerk})
}

// Confirm asks each register that could know the relationship, until one confirms it. If one of them could not be
// asked, that is the error; otherwise it is consent.NotConfirmed.
func (s *Service) Confirm(ctx context.Context, c Claim) (*exchange.RelationshipRef, error) {
	p := s.cfg.Member
	if err := cmp.Or(p.CheckSubject(c.Subject), p.CheckSubject(c.Actor)); err != nil {
		return nil, err
	}
	registers, err := s.registers(ctx, c.Subject, c.Actor)
	for _, register := range registers {
		ref, failure := s.ask(ctx, register, c)
		if failure == nil {
			return ref, nil
		}
		if code := exchange.AsError(failure).Code; code != exchange.DenyRelationship && code != exchange.DenyDocument {
			err = cmp.Or(err, failure)
		}
	}
	return nil, cmp.Or(err, error(consent.NotConfirmed()))
}

// ask makes the recorded request. A department that keeps the register itself takes the first relay that responds.
func (s *Service) ask(ctx context.Context, register policy.Relationship, c Claim) (*exchange.RelationshipRef, error) {
	views, expect := register.Comparisons(c.Subject, c.Actor)
	routes, err := s.cfg.Requests.Routes(ctx, register.Holder, register.Item, c.Subject.Kind, ownrequest.Exactly(views))
	if exchange.Is(err, exchange.NotFound) {
		return nil, &exchange.Error{Kind: exchange.Denied, Code: exchange.DenyNoRule,
			Msg: fmt.Sprintf("cannot compare %s of the register %s: %s", register.Fields, register.Item,
				exchange.AsError(err).Msg),
			Hint: "take paper evidence, or see xinqiao manual privacy/representatives"}
	}
	for _, route := range routes {
		r := route.Request
		r.Expect = expect
		if err := s.complete(ctx, &r, c); err != nil {
			return nil, err
		}
		var answer ownrequest.Answer
		if answer, err = s.cfg.Requests.Ask(ctx, r); err == nil {
			return &exchange.RelationshipRef{Register: r.Holder, Entry: answer.Entry, Secret: r.Own.Secret}, nil
		}
		if exchange.AsError(err).Code != exchange.CodePeerDown {
			break
		}
	}
	return nil, err
}

// complete puts a claim into a request. A relay cannot vouch for this department's clerk, so the department records the
// clerk's read itself, and adds a token that it will recognise as the holder.
func (s *Service) complete(ctx context.Context, r *ownrequest.Request, c Claim) (err error) {
	r.Subject = c.Subject
	r.NotAfter = c.Until.Unix()
	r.Clerk = c.Clerk
	r.Own = authority.OwnRequest{Actor: c.Actor, Secret: local.Nonce(), Login: c.Login, Proof: c.Proof}
	r.ID = ledger.NewID()
	if c.Clerk == "" || r.Requester == s.cfg.Member.Self {
		return nil
	}
	if r.Own.Proof, err = s.token(r.ID, c.Subject, c.Actor); err != nil {
		return err
	}
	return s.cfg.Record(ctx, exchange.Viewing{Action: "search", Sight: exchange.BySystem, By: "node",
		For: map[string]string{exchange.LookedBy: string(c.Clerk), "item": string(r.Item)}}, c.Subject.Key())
}

func (s *Service) token(id ledger.ID, subject, actor exchange.Subject) ([]byte, error) {
	tag, err := s.cfg.Member.Keys.LocalTag("relationship", canon.MustMarshal([]any{id, subject, actor}))
	return tag[:], err
}

// VerifyToken checks the proof of a request that a member relays for one of this department's clerks.
func (s *Service) VerifyToken(r authority.Record) error {
	want, err := s.token(r.ID, r.Subject, r.Request.Actor)
	if err == nil && (!r.Request.AsksRelationship() || !hmac.Equal(want, r.Request.Proof)) {
		return errors.New("this department has not asked for the request")
	}
	return err
}
