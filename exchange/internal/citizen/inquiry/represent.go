package inquiry

import (
	"context"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/privacy/consent"
)

// opensToRepresentatives reports whether an operation's response leaves out what locates the person.
func opensToRepresentatives(op string) bool {
	return slices.Contains([]string{"accesses", "consents", citizen.OpWithdraw, "corrections", "correction-check",
		"correction-file"}, op)
}

// Represent returns the login with which a person acts for a subject, and records that on both lists.
func (s *Service) Represent(ctx context.Context, who citizen.Login, subject exchange.Subject,
	ref *exchange.RelationshipRef) (citizen.Login, error) {
	var p proof
	if err := canon.Unmarshal(who.Proof, &p); err != nil {
		return citizen.Login{}, refused("the proof is malformed", err)
	}
	p.Represented = subject
	p.Relationship = ref
	return s.admit(ctx, s.member.Self, canon.MustMarshal(p))
}

// represented turns a person's verified login into the subject's, if the register still confirms the relationship.
func (s *Service) represented(ctx context.Context, who citizen.Login, p proof) (citizen.Login, error) {
	may, err := s.cfg.MayAct(ctx, p.Represented, who.Subject, p.Relationship)
	if err != nil {
		return citizen.Login{}, err
	}
	if !may {
		return citizen.Login{}, consent.NotConfirmed()
	}
	who.Actor = who.Subject
	who.Subject = p.Represented
	who.Relationship = p.Relationship
	return who, nil
}
