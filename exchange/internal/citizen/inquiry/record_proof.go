package inquiry

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/privacy/ownrequest"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

const (
	domainRecords = "xinqiao/own-records/v1"
	// recordsLife is how long a challenge that names records is valid.
	recordsLife = 5 * time.Minute
	// maxSessionAge is how long before such a challenge's ID token the issuer may have authenticated the person.
	maxSessionAge = time.Minute
)

// recordLine returns the line of a challenge that permits one legal basis.
func recordLine(requester exchange.Dept, c exchange.Covered, terms *exchange.CertificateTerms) string {
	line := fmt.Sprintf("record: %s, from %s through %s", c.Subject.Key(), c.Provider, requester)
	for i, v := range c.Views {
		if i == 0 || v.Item != c.Views[i-1].Item {
			line += "; " + strings.TrimSpace(string(v.Item)+" "+c.Params[v.Item].String()) + ":"
		}
		line += " " + string(v.View.Field)
	}
	if terms != nil {
		until := time.Unix(terms.Until, 0).In(exchange.Zone()).Format(time.RFC3339)
		line += fmt.Sprintf("; certificate for %q until %s", terms.Purpose, until)
	}
	return line + "\n"
}

func requestLine(r ownrequest.Request) string {
	return recordLine(r.Requester, r.Covered(), r.Own.Certificate)
}

// basisID returns the ID of the only legal basis that a line permits. The ledger records no ID twice.
func (c challenge) basisID(e gm.Engine, line string) ledger.ID {
	sum := gm.Commit(e, domainRecords, c.Random[:], []byte(line))
	return ledger.ID(sum[:len(ledger.ID{})])
}

// RecordChallenge returns a challenge whose proof permits each of the requests once, and opens no session.
func (s *Service) RecordChallenge(ctx context.Context, requests ...ownrequest.Request) (citizen.Challenge, error) {
	var lines string
	for _, r := range requests {
		lines += requestLine(r)
	}
	return s.newChallenge(ctx, lines)
}

// Prove verifies a person's answer to a RecordChallenge, and completes the request with it.
func (s *Service) Prove(ctx context.Context, r *ownrequest.Request, c citizen.Credentials) error {
	p, err := s.newProof(c)
	if err != nil {
		return err
	}
	line := requestLine(*r)
	who, err := s.verifyLine(ctx, p, line, cmp.Or(r.Own.Actor, r.Subject))
	r.ID = p.Challenge.basisID(s.member.Engine, line)
	r.NotAfter = p.Challenge.Expires
	r.Own.Login = policy.Login(p.Method)
	r.Own.Proof = who.Proof
	return err
}

// VerifyRequest is the holder's check of the proof in a person's own request. A login is enough to ask whether one may
// act for somebody, but not to fetch a record.
func (s *Service) VerifyRequest(ctx context.Context, r authority.Record) error {
	var p proof
	own := r.Request
	if err := canon.Unmarshal(own.Proof, &p); err != nil || policy.Login(p.Method) != own.Login {
		return refused("the proof is malformed, or of another method", err)
	}
	if own.AsksRelationship() {
		who, err := s.authenticate(ctx, p.Challenge.Centre, p)
		if err == nil && !who.Subject.Same(own.Actor) {
			return refused("it is another person's", nil)
		}
		return err
	}
	covered := exchange.Covered{Provider: r.Provider, Subject: r.Subject, Views: r.Views, Params: r.Params}
	line := recordLine(r.Grantee, covered, own.Certificate)
	if r.ID != p.Challenge.basisID(s.member.Engine, line) {
		return refused("the legal basis does not have the proof's ID", nil)
	}
	_, err := s.verifyLine(ctx, p, line, cmp.Or(own.Actor, r.Subject))
	return err
}

func (s *Service) verifyLine(ctx context.Context, p proof, line string, by exchange.Subject) (citizen.Login, error) {
	if !slices.Contains(strings.SplitAfter(p.Challenge.Records, "\n"), line) {
		return citizen.Login{}, refused("the proof does not name this record", nil)
	}
	who, err := s.authenticate(ctx, p.Challenge.Centre, p)
	if err == nil && !who.Subject.Same(by) {
		return citizen.Login{}, refused("it is another person's", nil)
	}
	return who, err
}

// checkReauthenticated refuses a token for records unless the issuer has authenticated the person for it. It compares
// two durations, so the issuer's clock does not matter.
func (s *Service) checkReauthenticated(token idToken, c challenge) error {
	tolerance := 2 * time.Second // all four times are in whole seconds
	if c.Centre != s.member.Self {
		tolerance += decision.ClockSkew
	}
	if !token.hasAuthTime {
		return refused("the ID token has no auth_time, which a record needs", nil)
	}
	if token.sessionAge.Abs() > min(s.member.Clock().Sub(c.begun())+tolerance, maxSessionAge) {
		return refused("the issuer reused an earlier login", nil)
	}
	return nil
}
