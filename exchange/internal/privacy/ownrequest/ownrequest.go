// Package ownrequest makes the exchanges that people ask for themselves. No department can ask itself, so a request for
// one of its own items is relayed by the member that its rule names.
package ownrequest

import (
	"cmp"
	"context"
	"strings"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// OpRelay is the operation between members that Service.Relay answers.
const OpRelay = "own-request"

// Config is what a Service needs. Every field is required.
type Config struct {
	Member   *local.Member
	Consents *consent.Manager
	// Ask makes an exchange without storing its answer.
	Ask  func(context.Context, exchange.Question) (a exchange.Answer, certificate []byte, err error)
	Send func(ctx context.Context, to exchange.Dept, op string, request []byte) ([]byte, error)
}

// A Service finds routes and makes requests. It is safe for concurrent use.
type Service struct{ cfg Config }

// New returns a Service.
func New(cfg Config) *Service { return &Service{cfg} }

// A Request is one exchange with its legal basis.
type Request struct {
	ID        ledger.ID                 `cbor:"1,keyasint"` // of the legal basis
	Requester exchange.Dept             `cbor:"2,keyasint"`
	Holder    exchange.Dept             `cbor:"3,keyasint"`
	Item      exchange.Item             `cbor:"4,keyasint"`
	Subject   exchange.Subject          `cbor:"5,keyasint"`
	Views     []exchange.View           `cbor:"6,keyasint"`
	Expect    map[exchange.Field]string `cbor:"7,keyasint,omitempty"`
	Params    exchange.Params           `cbor:"8,keyasint,omitempty"`
	Purpose   exchange.Purpose          `cbor:"9,keyasint"`
	Matter    exchange.Matter           `cbor:"10,keyasint"`
	NotAfter  int64                     `cbor:"11,keyasint"` // Unix seconds
	Own       authority.OwnRequest      `cbor:"12,keyasint"`

	Clerk exchange.Operator `cbor:"-"` // who asks about a relationship without a proof
}

// Covered returns the scope of the request's legal basis. Each request is a case of its own.
func (r Request) Covered() exchange.Covered {
	c := exchange.Covered{Provider: r.Holder, Subject: r.Subject, Matter: r.Matter,
		Case: exchange.Case(casePrefix + strings.ToUpper(r.ID.String()[:12])), Purposes: []exchange.Purpose{r.Purpose},
		NotAfter: time.Unix(r.NotAfter, 0), MaxReads: 1}
	for _, v := range r.Views {
		c.Views = append(c.Views, exchange.ItemView{Item: r.Item, View: v})
	}
	if len(r.Params) > 0 {
		c.Params = map[exchange.Item]exchange.Params{r.Item: r.Params}
	}
	return c
}

// An Answer is what a person gets of an exchange.
type Answer struct {
	Entry   ledger.ID              `cbor:"1,keyasint"`
	Index   uint64                 `cbor:"2,keyasint"`
	Outcome exchange.Outcome       `cbor:"3,keyasint"`
	AsOf    int64                  `cbor:"4,keyasint"` // Unix ms
	Fields  []exchange.Disclosed   `cbor:"5,keyasint,omitempty"`
	Rows    [][]exchange.Disclosed `cbor:"6,keyasint,omitempty"`
	Reasons []exchange.Reason      `cbor:"7,keyasint,omitempty"`

	Certificate []byte `cbor:"8,keyasint,omitempty"` // signed by the holder
}

// Ask registers a request's legal basis and makes the exchange. A denial is an error with its reasons.
func (s *Service) Ask(ctx context.Context, r Request) (Answer, error) {
	ask := s.ask
	if r.Requester != s.cfg.Member.Self {
		ask = s.askThroughRelay
	}
	a, err := ask(ctx, r)
	if err != nil || len(a.Reasons) == 0 {
		return a, err
	}
	why, _, hint := policy.Explain(profile.Profile{}, a.Reasons[0].Code, policy.LangEN)
	return Answer{}, &exchange.Error{Kind: exchange.Denied, Code: a.Reasons[0].Code, Reasons: a.Reasons,
		Msg: string(r.Holder) + " has denied the request for " + string(r.Item) + ". " + why, Hint: hint}
}

func (s *Service) ask(ctx context.Context, r Request) (Answer, error) {
	covered := r.Covered()
	basis, err := s.cfg.Consents.RegisterOwn(ctx, r.ID, covered, r.Own)
	if err != nil {
		return Answer{}, err
	}
	if basis.Reads > 0 { // the holder would deny it too, but a reloaded page is not worth an entry
		used := exchange.Reason{Code: exchange.DenyProof, Detail: "used"}
		return Answer{Outcome: exchange.Refused, Reasons: []exchange.Reason{used}}, nil
	}
	got, certificate, err := s.cfg.Ask(ctx, exchange.Question{Holder: r.Holder, Item: r.Item, Subject: r.Subject,
		Views: r.Views, Expect: r.Expect, Params: r.Params, Purpose: r.Purpose, Matter: r.Matter, Case: covered.Case,
		Operator: cmp.Or(r.Clerk, exchange.PortalOperator), Authority: basis.ID})
	if err != nil {
		return Answer{}, err
	}
	a := Answer{Index: got.Receipt.Index, Outcome: got.Outcome, AsOf: got.AsOf.UnixMilli(), Fields: got.Fields,
		Reasons: got.Reasons, Certificate: certificate}
	for _, row := range got.Rows {
		a.Rows = append(a.Rows, row.Fields)
	}
	a.Entry, err = ledger.ParseID(got.Receipt.Entry)
	return a, err
}

func (s *Service) askThroughRelay(ctx context.Context, r Request) (a Answer, _ error) {
	request, err := canon.Marshal(r)
	if err != nil {
		return a, err
	}
	response, err := s.cfg.Send(ctx, r.Requester, OpRelay, request)
	if err != nil {
		return a, err
	}
	err = canon.Unmarshal(response, &a)
	return a, err
}

// Relay asks a member for its own item, if its rule and grant let this department make such requests.
func (s *Service) Relay(ctx context.Context, from exchange.Dept, request []byte) ([]byte, error) {
	var r Request
	if err := canon.Unmarshal(request, &r); err != nil || r.Holder != from {
		return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Err: err,
			Msg: "a member relays only requests for the sender's own items"}
	}
	if err := s.cfg.Member.Recheck(ctx, func() error {
		_, err := s.Routes(ctx, r.Holder, r.Item, r.Subject.Kind, Exactly(r.Views))
		return err
	}); err != nil {
		return nil, err
	}
	a, err := s.ask(ctx, r)
	if err != nil {
		return nil, err
	}
	return canon.Marshal(a)
}

// casePrefix begins the case number that a node makes up for a request.
const casePrefix = "OWN-"

// Is reports whether a signed request is a person's own, or asks about a relationship. Its number is then no case's.
func Is(number exchange.Case, signed []byte) bool {
	if !strings.HasPrefix(string(number), casePrefix) { // spares decoding every other request
		return false
	}
	q, err := local.ReadUnverified(signed)
	return err == nil && q.OwnRequest() != nil
}
