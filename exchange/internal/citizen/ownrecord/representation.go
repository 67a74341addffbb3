package ownrecord

import (
	"context"
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/inquiry"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/privacy/relationship"
	"xinqiao/policy"
)

// Each attempt is an entry on somebody else's list, so a person has few in a day.
const (
	maxDailyAttempts    = 100
	maxDailyUnconfirmed = 10
)

// Representation implements citizen.Representation. It is safe for concurrent use.
type Representation struct {
	member      *local.Member
	logins      *inquiry.Service
	registers   *relationship.Service
	attempts    local.DailyQuota // by person
	unconfirmed local.DailyQuota
}

// NewRepresentation returns a Representation.
func NewRepresentation(p *local.Member, logins *inquiry.Service, registers *relationship.Service) *Representation {
	return &Representation{member: p, logins: logins, registers: registers,
		attempts: local.DailyQuota{Limit: maxDailyAttempts}, unconfirmed: local.DailyQuota{Limit: maxDailyUnconfirmed}}
}

// ActFor implements citizen.Representation.
func (r *Representation) ActFor(ctx context.Context, who citizen.Login,
	subject exchange.Subject) (citizen.Login, error) {
	person := who.Person()
	now := r.member.Clock()
	if r.unconfirmed.Full(person.Key(), now) || !r.attempts.Take(person.Key(), now) {
		return citizen.Login{}, overQuota(exchange.DenyProbes,
			fmt.Sprintf("%d attempts, or %d that were not confirmed", maxDailyAttempts, maxDailyUnconfirmed))
	}
	ref, err := r.registers.Confirm(ctx, relationship.Claim{Subject: subject, Actor: person, Until: who.Expires,
		Login: policy.Login(who.Method), Proof: who.Proof})
	if exchange.Is(err, exchange.Denied) && exchange.AsError(err).Code != exchange.DenyNoRule { // which asked nobody
		r.unconfirmed.Take(person.Key(), now)
	}
	if err != nil {
		return citizen.Login{}, err
	}
	return r.logins.Represent(ctx, who, subject, ref)
}
