package broker

import (
	"cmp"
	"context"
	"errors"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy"
)

const opRolls = "broker.Rolls"

// Rolls applies the guards of an exchange to the two files of a match: the roll, and the result.
type Rolls struct{ b *Broker }

// RollsOf returns the Rolls of a broker.
func RollsOf(b *Broker) Rolls { return Rolls{b} }

// Answered is Broker.Answered for either response of a match. A refusal has the reasons that would deny the match now.
func (r Rolls) Answered(ctx context.Context, system, id string) (exchange.Answer, error) {
	a, refusal := r.b.Answered(ctx, system, id)
	if !exchange.Is(refusal, exchange.Denied) {
		return a, refusal
	}
	key, _ := ledger.ParseID(id) // Answered has found it
	stored, _, err := r.b.tables.answers.Get(key[:])
	if err != nil {
		return a, err
	}
	_, entry, err := r.b.member.Access(stored.Author, stored.Entry)
	if err != nil {
		return a, err
	}
	q, err := sentRequest(r.b.member, entry)
	return a, cmp.Or(err, r.explain(ctx, q, refusal))
}

// explain gives a refusal the reasons of a new decision. The first fact that has changed need not be the cause.
func (r Rolls) explain(ctx context.Context, q decision.Request, refusal error) error {
	e := *exchange.AsError(refusal)
	e.Hint = "start a new match"
	in, err := r.b.readInputs(ctx, q)
	if reasons := policy.Decide(uncounted(in.Facts)).Reasons; err == nil && len(reasons) > 0 {
		e.Msg = "the match is no longer permitted"
		e.Code = reasons[0].Code
		e.Reasons = reasons
	}
	return &e
}

// MaySend is the requester's gate for a chunk of a roll. The admission must be cosigned, so that no leader can have
// shown it to this node alone, and everything that it depends on must still be in force.
func (r Rolls) MaySend(ctx context.Context, system, admission string) error {
	a, err := r.Answered(ctx, system, admission)
	if err != nil {
		return err
	}
	if err := r.b.member.Ledger.AwaitCheckpoint(ctx, a.Receipt.Index+1); err != nil {
		return local.LedgerError(opRolls, err)
	}
	entry, err := ledger.ParseID(a.Receipt.Entry)
	if err != nil {
		return err
	}
	return r.checkAdmitted(ctx, a.Holder, entry)
}

// mayReceive is the holder's gate.
func (r Rolls) mayReceive(ctx context.Context, admission ledger.ID) error {
	return r.checkAdmitted(ctx, r.b.member.Self, admission)
}

// checkAdmitted fails unless an entry has admitted a roll, and the present facts would do so too.
func (r Rolls) checkAdmitted(ctx context.Context, holder exchange.Dept, admission ledger.ID) error {
	_, leaf, entry, err := r.b.member.Ledger.Await(ctx, holder, admission)
	if err != nil {
		return local.LedgerError(opRolls, err)
	}
	if err := r.b.member.RefuseErased(opRolls, holder, admission); err != nil {
		return err
	}
	q, err := sentRequest(r.b.member, entry)
	if err != nil {
		return err
	}
	if leaf.Result != ledger.Committed || entry.Access.Outcome != exchange.Allowed || !q.IsAdmission() {
		return withdrawnError(exchange.DenyRollUnknown, "admission")
	}
	slot, current, err := r.b.revalidator.current(ctx, *entry.Access, q, responseTerms{})
	if err != nil {
		return err
	}
	if !current {
		return r.explain(ctx, q, withdrawnError(exchange.DenyWithdrawn, slot.String()))
	}
	return r.b.checkStillOffered(ctx, q)
}

// Download returns the file of a match's result, as Broker.Copy checks and indexes it.
func (r Rolls) Download(ctx context.Context, system, result string) ([]byte, error) {
	c, err := r.b.Copy(ctx, system, result, exchange.TableField)
	if err != nil {
		return nil, err
	}
	table := make([]byte, 0, c.file.Size)
	for n := range c.file.Count() {
		piece, err := c.verifiedPiece(ctx, n)
		if err != nil {
			return nil, err
		}
		table = append(table, piece...)
	}
	return table, nil
}

// admissionOf returns the first access of a match for the request of its result, and nil for any other request.
func (r Rolls) admissionOf(q exchange.Question) (*decision.Admission, error) {
	if q.Admission == "" {
		return nil, nil
	}
	id, err := ledger.ParseID(q.Admission)
	if err != nil {
		return nil, err
	}
	raw, kept, err := r.b.member.Body(q.Holder, id)
	if err != nil || !kept {
		return nil, cmp.Or(err, local.ErasedError(opAsk))
	}
	body, err := ledger.ReadBody(raw)
	return &decision.Admission{Entry: id, Request: body.Request}, err
}

// erase deletes the files of an access. The holder keeps a result under its admission, which the request then names.
func (r Rolls) erase(a lifecycle.Access) error {
	entry := a.Entry
	err := r.b.rolls.Erase(entry.Author, entry.ID)
	if q, _ := local.ReadUnverified(a.Request); q.Admission != nil && entry.Access.Outcome == exchange.Allowed {
		err = errors.Join(err, r.b.rolls.Erase(entry.Author, q.Admission.Entry))
	}
	return err
}

// account returns the counter of a requester's admissions for an item, with the use that q adds at a time.
func (r Rolls) account(q decision.Request, at time.Time) (*account, error) {
	return r.b.account(at.Add(exchange.MatchPeriod), []gm.Digest{r.b.member.Engine.Sum(q.ID[:])}, "matches",
		string(q.Requester), string(q.Item))
}
