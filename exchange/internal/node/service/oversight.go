package service

import (
	"context"
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/oversight/review"
)

// Ready fails until the node has caught up with the ledger and has indexed it.
func (s *Service) Ready(op string) error {
	if lag, of := s.query.IndexLag(); lag > 0 {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeIndexing, Op: op, Hint: "retry shortly",
			Msg: fmt.Sprintf("the search index is being built: %d of %d entries are indexed", of-lag, of)}
	}
	if !s.cluster.CaughtUp() {
		return cluster.NotCaughtUp(op)
	}
	return nil
}

// Flags reads misuse flags without an audit record.
type Flags interface {
	Flags(context.Context, exchange.FlagQuery) ([]exchange.Flag, string, error)
	Flag(ctx context.Context, id string) (exchange.Flag, error)
}

// Oversight reads flags and review cases for the API and the admin socket, and audits each read.
type Oversight struct {
	service *Service
	flags   Flags
	cases   *review.Cases
	sight   exchange.Sight
}

// Oversight returns the reader for users of the admin socket.
func (s *Service) Oversight(flags Flags, cases *review.Cases) Oversight {
	return Oversight{s, flags, cases, exchange.ByUser}
}

// By returns the reader for another kind of caller.
func (o Oversight) By(sight exchange.Sight) Oversight {
	o.sight = sight
	return o
}

// everything stands for the ID in the audit record of a list. The record leaves out the list's conditions, so that
// a platform that polls adds one entry in 15 minutes and not one for each call.
const everything = "*"

func (o Oversight) audit(ctx context.Context, who, what, id string, shown int) error {
	if shown == 0 {
		return nil
	}
	v := exchange.Viewing{Action: "show", Entries: shown, Sight: o.sight, By: who, For: map[string]string{what: id}}
	if id == everything {
		v.Action = "search"
	}
	return o.service.services.Views.Record(ctx, v, "")
}

// Flags returns a page of flags and the cursor of the next.
func (o Oversight) Flags(ctx context.Context, who string, q exchange.FlagQuery) ([]exchange.Flag, string, error) {
	list, next, err := o.flags.Flags(ctx, q)
	if err == nil {
		err = o.audit(ctx, who, "flag", everything, len(list))
	}
	if err != nil {
		return nil, "", err
	}
	return list, next, nil
}

// Flag returns one flag.
func (o Oversight) Flag(ctx context.Context, who, id string) (exchange.Flag, error) {
	f, err := o.flags.Flag(ctx, id)
	if err == nil {
		err = o.audit(ctx, who, "flag", id, 1)
	}
	if err != nil {
		return exchange.Flag{}, err
	}
	return f, nil
}

// Reviews returns a page of cases and the cursor of the next.
func (o Oversight) Reviews(ctx context.Context, who string, q exchange.ReviewQuery) ([]exchange.Review, string, error) {
	list, next, err := o.cases.List(q)
	if err == nil {
		err = o.audit(ctx, who, "review", everything, len(list))
	}
	if err != nil {
		return nil, "", err
	}
	return list, next, nil
}

// Review returns one case.
func (o Oversight) Review(ctx context.Context, who, id string) (exchange.Review, error) {
	r, err := o.cases.Get(ctx, id)
	if err == nil {
		err = o.audit(ctx, who, "review", id, 1)
	}
	if err != nil {
		return exchange.Review{}, err
	}
	return r, nil
}
