package correction

import (
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// A notification takes a moment to arrive, or longer if a node is down. So the holder also records a statement for each
// corrected response, which a recipient looks up before it relies on that response. The statement's id derives from the
// exchange's, which only the two parties know.
const (
	typeCorrected   = "corrected"
	domainCorrected = "xinqiao/corrected/v1"

	// indexWithin is how long a ruling waits for the search index to reach its entry.
	indexWithin = 5 * time.Second
)

func correctedDigest(e gm.Engine, exchangeID ledger.ID) gm.Digest {
	return e.Sum(gm.Preimage(domainCorrected, exchangeID[:]))
}

// Corrected reports whether this node's ledger shows that a holder has corrected its response in an exchange.
func Corrected(p *local.Member, holder exchange.Dept, exchangeID ledger.ID) (bool, error) {
	digest := correctedDigest(p.Engine, exchangeID)
	_, found, err := p.Ledger.Lookup(holder, ledger.ID(digest[:]))
	return found, local.LedgerError("correction.Corrected", err)
}

// Affect reports whether a holder has corrected its response in an exchange with this department. Corrections that
// release 0.4.0 or earlier has made are on no ledger, so the stored messages about the requested fields count too.
func (s *Service) Affect(ctx context.Context, access ledger.Entry, exchangeID ledger.ID, views []exchange.View) (
	bool, error) {
	if published, err := Corrected(s.member, access.Author, exchangeID); published || err != nil {
		return published, err
	}
	corrects := func(w *Message) bool { return w != nil && w.State == exchange.CorrectionDone }
	missingRecord := exchange.View{}
	for _, v := range append(slices.Clip(views), missingRecord) {
		filed, free, err := s.correctionIDs(ctx, access.Author, access.ID, v.Field)
		if err != nil {
			return false, err
		}
		for _, id := range append(filed, free) {
			c, _, err := s.corrections.Get(id[:])
			if err != nil || corrects(c.Ruled) || corrects(c.Told) {
				return err == nil, err
			}
		}
	}
	return false, nil
}

// publishRuling puts the responses that a ruling has corrected on the ledger, before the ruling is acknowledged.
func (s *Service) publishRuling(ctx context.Context, id ledger.ID) error {
	c, _, err := s.corrections.Get(id[:])
	if err != nil || !c.spreads(s.member.Self) || c.settled(s.member.Self) {
		return err
	}
	responses, err := s.awaitRestedOn(ctx, c)
	if err != nil {
		return err
	}
	if !c.Own { // no case uses a person's own fetch
		responses = append(responses, rested{Entry: c.Filed.Entry})
	}
	return s.publish(ctx, responses)
}

// awaitRestedOn is restedOn once the search index has reached the ruling.
func (s *Service) awaitRestedOn(ctx context.Context, c correction) ([]rested, error) {
	ctx, cancel := context.WithTimeout(ctx, indexWithin)
	defer cancel()
	for {
		others, err := s.restedOn(ctx, c)
		if !local.IsTransient(err) {
			return others, err
		}
		select {
		case <-time.After(10 * time.Millisecond):
		case <-ctx.Done():
			return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeIndexing, Op: "correction.Rule",
				Msg:  "the ruling is recorded, but the node has not yet found who received the wrong value",
				Hint: "the node notifies them by itself; repeat the request to see when it is done", Err: err}
		}
	}
}

// publish records a statement for each response whose recipient has not been notified. It is idempotent.
func (s *Service) publish(ctx context.Context, responses []rested) error {
	for _, o := range responses {
		if o.Heard {
			continue
		}
		if err := s.publishResponse(ctx, o.Entry); err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) publishResponse(ctx context.Context, access ledger.ID) error {
	_, e, err := s.member.Access(s.member.Self, access)
	if err != nil {
		return err
	}
	body, gap, err := s.member.BodyOf(e)
	if err != nil || gap != "" {
		return err
	}
	q, err := local.ReadUnverified(body.Request)
	if err != nil {
		return err
	}
	if done, err := Corrected(s.member, s.member.Self, q.ID); done || err != nil {
		return err
	}
	digest := correctedDigest(s.member.Engine, q.ID)
	_, err = s.member.Ledger.Append(ctx, ledger.Entry{Suite: gm.Suite, Kind: ledger.KindStatement,
		ID: ledger.ID(digest[:]), Author: s.member.Self, Origin: s.member.Clock().UnixMilli(),
		Statement: &ledger.Statement{Type: typeCorrected, Commitment: digest}})
	if errors.Is(err, ledger.ErrConflict) { // another attempt was faster
		return nil
	}
	return local.LedgerError("correction.Rule", err)
}
