// Package holdings lists the consents, cases and deposits that the members keep for a person, and withdraws a consent.
// The service centre merges the members' responses and stores none of them.
package holdings

import (
	"context"
	"encoding/json"
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/exchange/internal/supply/deposit"
	"xinqiao/ledger"
)

// The operations between members. Responses are JSON.
const (
	opConsents = "consents"
	// the request is the consent's id
	opCases    = "cases"
	opDeposits = "deposits"
	opOnHold   = "deposits-on-hold" // is about no person
)

// Config is what a Service needs. Every field is required.
type Config struct {
	Member   *local.Member
	Network  citizen.Network
	Consents *consent.Manager
	Cases    *casework.Service
	Deposits *deposit.Keeper
	// About returns up to limit rows about a subject, newest first, once size entries are indexed.
	About func(ctx context.Context, subject string, kind ledger.Kind, size uint64,
		limit int) ([]exchange.LedgerRow, error)
}

// A Service responds to the centre as a member, and implements citizen.Records at the centre.
type Service struct{ cfg Config }

// New returns a Service and registers its operations.
func New(cfg Config) *Service {
	s := &Service{cfg}
	handle(cfg.Network, opConsents, s.ownConsents)
	handle(cfg.Network, citizen.OpWithdraw, s.withdrawOwn)
	handle(cfg.Network, opCases, func(ctx context.Context, who citizen.Login, _ string) ([]casework.PartyCase, error) {
		return cfg.Cases.OfPerson(ctx, who.Subject, citizen.MaxRecords)
	})
	handle(cfg.Network, opDeposits, s.ownDeposits)
	cfg.Network.HandleMember(opOnHold, s.ownHolds)
	return s
}

func handle[T any](n citizen.Network, op string, fn func(context.Context, citizen.Login, string) (T, error)) {
	n.Handle(op, func(ctx context.Context, who citizen.Login, request []byte) ([]byte, error) {
		v, err := fn(ctx, who, string(request))
		if err != nil {
			return nil, err
		}
		return json.Marshal(v)
	})
}

func call[T any](ctx context.Context, n citizen.Network, dept exchange.Dept, who citizen.Login,
	op, request string) (v T, err error) {
	body, err := n.Call(ctx, dept, who, op, []byte(request))
	if err != nil {
		return v, err
	}
	if err := json.Unmarshal(body, &v); err != nil {
		return v, fmt.Errorf("decode the response of %s: %w", dept, err)
	}
	return v, nil
}

// collect calls add for each record of each member, and returns the members that gave no valid list.
func collect[T any](ctx context.Context, n citizen.Network, who citizen.Login, op string,
	add func(exchange.Dept, T)) ([]exchange.Dept, error) {
	replies, err := n.CallAll(ctx, who, op, nil)
	return merge(replies, add), err
}

// merge is collect for replies that have arrived.
func merge[T any](replies []citizen.Reply, add func(exchange.Dept, T)) []exchange.Dept {
	silent := []exchange.Dept{}
	for _, reply := range replies {
		var list []T
		if reply.Err != nil || json.Unmarshal(reply.Body, &list) != nil {
			silent = append(silent, reply.Department)
			continue
		}
		for _, v := range list {
			add(reply.Department, v)
		}
	}
	return silent
}

func notFound(what string) error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "there is no such " + what,
		Hint: "choose one from your own list"}
}
