package correction

import (
	"context"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// Recovery says what a restored node still lacks. *recovery.Service implements it.
type Recovery interface {
	Missing(ctx context.Context) (exchange.Missing, error)
	CheckReturned(ctx context.Context, dept exchange.Dept) error
}

// Revisit has a restored holder look again at the corrections that were filed or ruled on from a ledger index on. It
// is idempotent.
func (s *Service) Revisit(ctx context.Context, first uint64) error {
	for f, err := range s.member.Ledger.After(ctx, ledger.Selection{Type: ledger.FactCorrection}, first) {
		if err != nil {
			return local.LedgerError("broker.Corrections", err)
		}
		name := f.Key
		if len(f.Content) > 0 {
			name = ruledOn(f)
		}
		id, err := ledger.ParseID(name)
		if err != nil || f.Provider != s.member.Self {
			continue
		}
		if err := s.member.DB.Commit(s.unsent.Enqueue(id[:], struct{}{})); err != nil {
			return err
		}
	}
	return nil
}

// reclaim brings back what the ledger shows that this holder has lost of a correction. It fails while the requester
// is away.
func (s *Service) reclaim(ctx context.Context, id ledger.ID, away map[exchange.Dept]bool) error {
	c, known, err := s.corrections.Get(id[:])
	if err != nil || known && (c.Holder != s.member.Self || c.Ruled != nil) {
		return err
	}
	stands, err := s.correctionBetween(ctx, id.String())
	switch corrected := stands.State == exchange.CorrectionDone; {
	case err != nil || stands.Holder != s.member.Self:
		return err
	case known && corrected:
		if err := s.note(id, func(c *correction) { c.adoptRuling(stands.Correction) }); err != nil {
			return err
		}
		return s.reopen(id)
	case !known && (corrected || stands.State == exchange.CorrectionAsked):
		return s.askForRequest(ctx, id, stands.Correction, away)
	}
	return nil
}

// adoptRuling takes a lost ruling from the ledger. The holder cannot tell whom it has notified, so it notifies every
// recipient again, including the requester.
func (c *correction) adoptRuling(stands exchange.Correction) {
	if c.Ruled != nil {
		return
	}
	c.Ruled = &Message{Entry: c.Filed.Entry, Field: c.Filed.Field, State: stands.State, At: stands.Answered.UnixMilli()}
	c.Heard = true // the message to which the ledger commits is lost
	if !c.Own {
		c.Others = []rested{{Entry: c.Filed.Entry, Requester: c.Requester}}
	}
}

// askForRequest asks the requester to send a request again. If it has none, as for a person's own request, nobody can
// look into the request any more, and it is voided.
func (s *Service) askForRequest(ctx context.Context, id ledger.ID, stands exchange.Correction,
	away map[exchange.Dept]bool) error {
	if away[stands.Requester] {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodePeerDown, Msg: "the requester is away"}
	}
	sealed, err := s.Seal(ctx, stands.Requester, Message{Suite: gm.Suite, ID: id, State: exchange.CorrectionVoid})
	if err == nil {
		err = s.peer.SendCorrection(ctx, stands.Requester, sealed)
	}
	switch {
	case exchange.Is(err, exchange.NotFound) && stands.State == exchange.CorrectionAsked:
		_, err = s.Rule(ctx, "node", stands.ID, exchange.CorrectionRuling{State: exchange.CorrectionVoid})
		return err
	case exchange.Is(err, exchange.NotFound), exchange.Is(err, exchange.Invalid): // refused for good, as in tell
		return nil
	}
	away[stands.Requester] = err != nil
	return err
}

// asksForRequest reports whether the message is that of askForRequest. A void ruling names its access.
func (w *Message) asksForRequest() bool {
	return w.State == exchange.CorrectionVoid && w.Entry.IsZero()
}

// resend delivers a request again to the holder that has lost it. It returns NotFound if this department has none.
func (s *Service) resend(holder exchange.Dept, id ledger.ID) error {
	return s.changeCorrection(id, func(c *correction) error {
		if c.Filed == nil || c.Holder != holder {
			return noCorrection()
		}
		c.Heard = false
		return nil
	})
}

// MarkTopic is the topic of the mark for a response that its holder has corrected. The mark's id is the response's. The
// holder says this only once, and no ledger entry names the response, so a restore would otherwise make it valid again.
const MarkTopic = "correct"

// markCorrected marks the response of the access with this body.
func (s *Service) markCorrected(ctx context.Context, body ledger.Body) error {
	q, err := local.ReadUnverified(body.Request)
	if err != nil {
		return err
	}
	return s.member.Mark(ctx, lifecycle.Mark{Topic: MarkTopic, ID: q.ID})
}
