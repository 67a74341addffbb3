package relationship

import (
	"context"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/policy"
)

// OpStatus is the operation between members that Service.Status answers.
const OpStatus = "relationship"

// mayAct is the response for a confirmation that still holds. Any other means that it does not.
const mayAct = "may act"

type statusRequest struct {
	Ref     exchange.RelationshipRef `cbor:"1,keyasint"`
	Subject exchange.Subject         `cbor:"2,keyasint"`
	Actor   exchange.Subject         `cbor:"3,keyasint"`
}

// registers lists the registers that could confirm a relationship now, each with its current holder.
func (s *Service) registers(ctx context.Context, subject, actor exchange.Subject) ([]policy.Relationship, error) {
	base, err := s.cfg.Member.Baseline(ctx)
	if err != nil || base == nil {
		return nil, err
	}
	moved, err := s.cfg.Member.Successions(ctx)
	if err != nil {
		return nil, err
	}
	var list []policy.Relationship
	for _, r := range base.Relationships {
		if r.Applies(base.Law, subject, actor, s.cfg.Member.Clock()) {
			r.Holder = moved.Holder(r.Holder, r.Item)
			list = append(list, r)
		}
	}
	return list, nil
}

// Unblocked is the consent manager's CheckBlocks.
func (s *Service) Unblocked(ctx context.Context, subject, actor exchange.Subject, onPaper bool) (bool, error) {
	blocked, err := s.cfg.Blocked(ctx, subject, actor, onPaper)
	return err == nil && !blocked, err
}

// MayAct implements consent.Registers. A register checks the blocks before it says yes.
func (s *Service) MayAct(ctx context.Context, subject, actor exchange.Subject,
	ref *exchange.RelationshipRef) (bool, error) {
	if ref == nil {
		return s.Unblocked(ctx, subject, actor, false)
	}
	registers, err := s.registers(ctx, subject, actor)
	if !slices.ContainsFunc(registers, func(r policy.Relationship) bool { return r.Holder == ref.Register }) {
		return false, err
	}
	response, err := s.cfg.Send(ctx, ref.Register, OpStatus, canon.MustMarshal(statusRequest{*ref, subject, actor}))
	if err != nil {
		return false, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource, Err: err,
			Msg:  "cannot check the relationship at " + string(ref.Register) + ": " + exchange.AsError(err).Msg,
			Hint: "retry later with the same idempotency key"}
	}
	return string(response) == mayAct, nil
}

// Status tells a member whether one of this department's confirmations still holds.
func (s *Service) Status(ctx context.Context, _ exchange.Dept, request []byte) ([]byte, error) {
	var q statusRequest
	if err := canon.Unmarshal(request, &q); err != nil {
		return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Err: err,
			Msg: "the request is malformed"}
	}
	if err := s.cfg.Member.Sync(ctx); err != nil {
		return nil, err
	}
	if related, err := s.cfg.StillRelated(ctx, q.Ref, q.Subject, q.Actor); err != nil || !related {
		return nil, err
	}
	return []byte(mayAct), nil
}
