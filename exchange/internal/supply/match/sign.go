package match

import (
	"context"
	"fmt"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/matches"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// checkOfficers fails unless two people on the roster can sign the match. The holder checks this again.
func (s *Service) checkOfficers(ctx context.Context, r *record) error {
	if r.Form.Supervisor == "" {
		return invalid("/supervisor", "a match needs a supervisor, who signs it with the operator")
	}
	operator, err := s.member.ActiveTicket(ctx, "match", "/operator", r.Form.Operator, false)
	if err != nil {
		return err
	}
	supervisor, err := s.member.ActiveTicket(ctx, "match", "/supervisor", r.Form.Supervisor, true)
	switch {
	case err != nil:
		return err
	case r.Unit != "" && operator.Unit != r.Unit:
		return invalid("/operator", "%s belongs to another unit", operator.Operator)
	case supervisor.Role != policy.Supervisor || supervisor.SamePerson(operator),
		supervisor.Unit != "" && supervisor.Unit != operator.Unit:
		return invalid("/supervisor", "%s is not a supervisor of this operator", supervisor.Operator)
	case operator.Key == authority.Key{}:
		return invalid("/operator", "the roster has no key for %s, who has to sign the match", operator.Operator)
	case supervisor.Key == authority.Key{}:
		return invalid("/supervisor", "the roster has no key for %s, who has to sign the match", supervisor.Operator)
	}
	return nil
}

// Sign adds officers' signatures, and starts the match once it has both. A match that has started needs none, and
// retries at once if it was waiting.
func (s *Service) Sign(ctx context.Context, by matches.Caller, id string, signatures ...exchange.Signature) (
	matches.Match, error) {
	return s.update(ctx, by, id, func(r *record) error {
		if r.State != matches.Prepared {
			r.Pause = 0
			return nil
		}
		if err := s.checkOfficers(ctx, r); err != nil {
			return err
		}
		for i, added := range signatures {
			if err := s.verify(r, added); err != nil {
				return invalid(fmt.Sprintf("/signatures/%d", i), "the signature of %s is invalid: %w", added.By, err)
			}
			r.Signatures = slices.DeleteFunc(r.Signatures, func(s exchange.Signature) bool { return s.By == added.By })
			r.Signatures = append(r.Signatures, added)
		}
		r.Signatures = slices.DeleteFunc(r.Signatures, s.expired)
		if len(r.Signatures) == 2 {
			r.State = matches.Admitting
			r.Problem = nil
		}
		return nil
	})
}

func (s *Service) verify(r *record, signature exchange.Signature) (err error) {
	if signature.By != r.Form.Operator && signature.By != r.Form.Supervisor {
		return exchange.Errorf("only the match's operator and supervisor sign it")
	}
	proof := s.member.OperatorProof(signature.By, signature.By == r.Form.Supervisor)
	proof.SignedAt = signature.At.Unix()
	if proof.Signature, err = gm.ParseSignature(signature.Value); err != nil {
		return exchange.Errorf("it is not an SM2 signature")
	}
	signed := gm.Preimage(exchange.DomainStatement, r.Statement(signature.By, signature.At))
	switch {
	case s.expired(signature):
		return exchange.Errorf("it is over an hour old: sign again")
	case proof.Fault(s.member.Engine, signed, s.member.Clock()) != "":
		return exchange.Errorf("it is for another match, from another key than the roster's, or dated in the future")
	}
	return nil
}

func (s *Service) expired(signature exchange.Signature) bool {
	return s.member.Clock().Sub(signature.At) >= exchange.SignatureLife
}
