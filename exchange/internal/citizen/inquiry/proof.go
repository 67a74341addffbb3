package inquiry

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// maxProof bounds an encoded proof, in bytes.
const maxProof = 32 << 10

// The keys under which an inquiry appears in exchange.Viewing.For.
const (
	viewMethod   = "portal"
	viewLogin    = "login"
	viewOfficers = "officers"
)

// Describe returns the id and method of the login that an audited read records, if it records one.
func Describe(v *exchange.Viewing) (login, method string, ok bool) {
	if v == nil || v.For[viewMethod] == "" {
		return "", "", false
	}
	return v.For[viewLogin], v.For[viewMethod], true
}

// A proof shows every member who has logged in.
type proof struct {
	Challenge challenge                `cbor:"1,keyasint"`
	Method    citizen.Method           `cbor:"2,keyasint"`
	IDToken   string                   `cbor:"3,keyasint,omitempty"`
	Chain     []byte                   `cbor:"4,keyasint,omitempty"`
	Signature gm.Signature             `cbor:"5,keyasint,omitzero"`
	Subject   exchange.Subject         `cbor:"6,keyasint,omitzero"`
	Officers  []decision.OperatorProof `cbor:"7,keyasint,omitempty"`
	// Represented is for whom the person acts, by a register's confirmation.
	Represented  exchange.Subject          `cbor:"8,keyasint,omitzero"`
	Relationship *exchange.RelationshipRef `cbor:"9,keyasint,omitempty"`

	prompted bool // as in citizen.Credentials; it is not sent to the members
}

// verify checks a proof that centre presents. It does so for every request, so a revoked key, a suspended officer or a
// removed issuer ends the login at once.
func (s *Service) verify(ctx context.Context, centre exchange.Dept, p proof) (citizen.Login, error) {
	if p.Challenge.Records != "" {
		return citizen.Login{}, refused("the proof is for a record", nil)
	}
	who, err := s.authenticate(ctx, centre, p)
	if err != nil || p.Relationship == nil {
		return who, err
	}
	return s.represented(ctx, who, p)
}

// authenticate returns the person who has answered a proof's challenge.
func (s *Service) authenticate(ctx context.Context, centre exchange.Dept, p proof) (citizen.Login, error) {
	base, err := s.baselineOf(ctx, centre)
	if err != nil {
		return citizen.Login{}, err
	}
	who := citizen.Login{Method: p.Method, Expires: p.Challenge.expires()}
	now := s.member.Clock()
	switch who.Proof, err = canon.Marshal(p); {
	case err != nil || len(who.Proof) > maxProof:
		err = refused("the proof is malformed or larger than 32 KiB", err)
	case p.Challenge.Origin != s.member.Ledger.Origin() || p.Challenge.Centre != centre:
		err = refused("it is meant for another portal", nil)
	case !now.Before(who.Expires) || p.Challenge.begun().After(now.Add(decision.ClockSkew)):
		err = refusedAt("", "fault.challenge", "it has expired, or is not valid yet", nil)
	case p.Method == citizen.ByOIDC:
		who.Subject, who.Expires, err = s.verifyToken(ctx, base.Portal, p)
	case p.Method == citizen.ByKey:
		who.Subject, err = s.verifyKey(base, p, now)
	case p.Method == citizen.AtCounter:
		who.Subject, err = p.Subject, s.verifyOfficers(ctx, p)
	case p.Method == citizen.InDemo && base.Portal.DemoLogin && s.member.Population == exchange.Synthetic:
		who.Subject = s.person(p.Subject.ID) // only a citizen number shows that a person is synthetic
	default:
		err = refused("this way to log in is not accepted", nil)
	}
	if err != nil {
		return citizen.Login{}, err
	}
	if !identifies(who.Subject, s.member.Population) {
		const why = "it names no valid identity number of this exchange"
		if p.Method == citizen.ByKey {
			return citizen.Login{}, refusedAt("certificates", "fault.untrusted", why, nil)
		}
		return citizen.Login{}, refusedAt("subject", "fault.subject", why, nil)
	}
	return who, nil
}

func identifies(s exchange.Subject, p exchange.Population) bool {
	if s.Document != "" { // Check would also require the birth date
		return s.Kind == exchange.Person && p.Has(s.Key())
	}
	return s.Kind == exchange.Person && s.Check(p) == nil
}

func (s *Service) verifyToken(ctx context.Context, portal policy.Portal, p proof) (exchange.Subject, time.Time, error) {
	token, err := s.issuers.verify(ctx, portal.Issuers, p.IDToken)
	begun := p.Challenge.begun()
	if err == nil && p.Challenge.Records != "" {
		err = s.checkReauthenticated(token, p.Challenge)
	}
	switch {
	case err != nil:
		return exchange.Subject{}, time.Time{}, err
	case token.nonce != p.Challenge.nonce(s.member.Engine):
		return exchange.Subject{}, time.Time{}, refused("the ID token belongs to another login", nil)
	case token.issued.Before(begun.Add(-issuerSkew)):
		// Otherwise the centre could have a person answer a challenge that it uses much later.
		return exchange.Subject{}, time.Time{}, refused("the ID token is older than its challenge: "+
			"check the issuer's clock", nil)
	case p.prompted && token.sessionAge > s.member.Clock().Sub(begun)+decision.ClockSkew:
		return exchange.Subject{}, time.Time{}, refused("the issuer reused an earlier login despite prompt=login", nil)
	}
	if token.expires.After(p.Challenge.expires()) {
		token.expires = p.Challenge.expires()
	}
	return s.person(token.number), token.expires, nil
}

func (s *Service) person(number string) exchange.Subject {
	return normalize.Subject(exchange.Subject{Kind: exchange.Person, ID: number}, s.member.Population)
}

func (s *Service) verifyKey(base *policy.Baseline, p proof, now time.Time) (exchange.Subject, error) {
	owner, err := cert.VerifyPerson(p.Chain, now)
	trusted := func(ca policy.Certifier) bool { return ca.Root == hex.EncodeToString(owner.Root[:]) }
	switch {
	case err != nil:
		return exchange.Subject{}, refusedAt("certificates", "fault.untrusted",
			"the certificate is invalid: "+err.Error(), err)
	case !slices.ContainsFunc(base.Certifiers, trusted):
		return exchange.Subject{}, refusedAt("certificates", "fault.untrusted",
			"the baseline does not list the certificate's CA", nil)
	case owner.Organisation:
		return exchange.Subject{}, refusedAt("certificates", "fault.untrusted",
			"the certificate is an organisation's", nil)
	case !s.member.Engine.Verify(owner.Key, p.Challenge.text(exchange.Subject{}), p.Signature):
		return exchange.Subject{}, refusedAt("signature", "fault.mismatch",
			"the signature does not match the challenge and the certificate", nil)
	}
	if err := s.cfg.Revoked(p.Chain, now); err != nil {
		return exchange.Subject{}, refusedAt("certificates", "fault.revoked",
			"the certificate is revoked, or no current revocation list covers it", err)
	}
	return s.person(owner.ID), nil
}

func (s *Service) verifyOfficers(ctx context.Context, p proof) error {
	o := p.Officers
	if len(o) != 2 || o[0].Operator == o[1].Operator || o[0].Key == o[1].Key {
		return refusedAt("officer1", "fault.officers",
			"it needs two officers, each with their own key on the roster", nil)
	}
	for _, officer := range o {
		var serves bool
		if err := s.member.Ledger.Read(ctx, func(v *ledger.View) error {
			serves, _ = s.member.Reader.Serves(v, p.Challenge.Centre, officer.Ticket())
			return nil
		}); err != nil {
			return local.LedgerError("inquiry.Login", err)
		}
		if !serves {
			return refusedAt("officer1", "fault.officers",
				"an officer is not on the service centre's roster, or is suspended", nil)
		}
		key, err := gm.ParsePublicKey(officer.Key[:])
		if err != nil || !s.member.Engine.Verify(key, p.Challenge.text(p.Subject), officer.Signature) {
			return refusedAt("signature1", "fault.officer_signatures",
				"an officer's signature does not match the challenge and the person", err)
		}
	}
	return nil
}

// admit verifies a proof and, the first time that this node sees it, records the inquiry. It does so whether or not
// this department knows the person, so an entry tells nobody that it does.
func (s *Service) admit(ctx context.Context, centre exchange.Dept, raw []byte) (citizen.Login, error) {
	var p proof
	if err := canon.Unmarshal(raw, &p); err != nil {
		return citizen.Login{}, refused("the proof is malformed", err)
	}
	who, err := s.verify(ctx, centre, p)
	if err != nil {
		return citizen.Login{}, err
	}
	id := s.member.Engine.Sum(raw)
	defer s.member.DB.Lock("inquiry" + string(id[:]))()
	if _, known := s.admitted.get(id); known {
		return who, nil
	}
	view := exchange.Viewing{Action: "search", Sight: exchange.BySystem, By: "portal:" + string(centre),
		For: map[string]string{viewMethod: string(p.Method), viewLogin: hex.EncodeToString(id[:8])}}
	if p.Method == citizen.AtCounter {
		first, second := string(p.Officers[0].Operator), string(p.Officers[1].Operator)
		if now := s.member.Clock(); !s.counter.Take(first, now) || !s.counter.Take(second, now) {
			return citizen.Login{}, busy(fmt.Sprintf("an officer has reached the limit of %d a day", counterQuota))
		}
		view.For[viewOfficers] = first + ", " + second
	}
	record := s.cfg.Shared(centre, raw, p.Challenge.begun())
	if who.Represented() {
		act := viewlog.Act{Kind: "portal", At: centre, Login: view.For[viewLogin]}
		err = viewlog.RecordAct(ctx, record, view.By, act, who.Subject, who.Actor)
	} else {
		err = record(ctx, view, who.Subject.Key())
	}
	if err != nil {
		return citizen.Login{}, err
	}
	_, err = s.admitted.add(id, struct{}{}, p.Challenge.expires(), s.member.Clock())
	return who, err
}
