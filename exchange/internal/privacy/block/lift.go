package block

import (
	"context"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// LiftingToSign returns the bytes that two officers sign to lift a block.
func (s *Service) LiftingToSign(ctx context.Context, id string, l exchange.Lifting) ([]byte, error) {
	_, message, err := s.prepareLifting(ctx, id, l)
	return message, err
}

// Lift ends a block on two serving officers' signatures. Other blocks of the same people stay in force. Lifting a
// block again changes nothing.
func (s *Service) Lift(ctx context.Context, id string, l exchange.Lifting) (exchange.Block, error) {
	defer s.member.DB.Lock(writeLock)()
	f, message, err := s.prepareLifting(ctx, id, l)
	if err != nil {
		return exchange.Block{}, err
	}
	officers, err := s.member.TwoSigners(ctx, op, message, l.Signatures)
	if err != nil {
		return exchange.Block{}, err
	}
	key, lifted, err := f.find(ctx, liftingName(id))
	if err == nil && lifted == nil {
		err = f.appendSealed(ctx, key, gm.Digest{}, lifting{Document: l.Document, Officers: officers})
	}
	if err == nil {
		err = s.people.Delete([]byte(id))
	}
	if err != nil {
		return exchange.Block{}, err
	}
	return s.describe(ctx, f, id)
}

// prepareLifting returns the facts that have the block, and the bytes to sign.
func (s *Service) prepareLifting(ctx context.Context, id string, l exchange.Lifting) (facts, []byte, error) {
	if err := checkDocument(l.Document); err != nil {
		return facts{}, nil, err
	}
	kept, err := s.kept(ctx)
	if err != nil {
		return facts{}, nil, err
	}
	for _, f := range kept {
		if block, err := f.block(ctx, id); block != nil || err != nil {
			return f, gm.Preimage(exchange.DomainLifting, l.Statement(s.member.Ledger.Origin(), s.member.Self, id)), err
		}
	}
	return facts{}, nil, noBlock()
}

func noBlock() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: op,
		Msg: "this department keeps no such block", Hint: "see GET /api/v1/blocks"}
}
