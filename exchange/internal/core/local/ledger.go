package local

import (
	"context"
	"errors"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
)

// FactEntry returns a new entry by which this department changes a fact.
func (p *Member) FactEntry(c ledger.FactChange) ledger.Entry {
	return ledger.Entry{Suite: gm.Suite, Kind: ledger.KindFact, ID: ledger.NewID(), Author: p.Self,
		Origin: p.Clock().UnixMilli(), Fact: &c}
}

// EncodedFactEntry is FactEntry for a caller that stores the entry first, so that a retry appends the same one.
func (p *Member) EncodedFactEntry(c ledger.FactChange) ([]byte, error) {
	return p.FactEntry(c).Encode()
}

// Append has the entries committed in one frame, and says why when the ledger refuses one.
func (p *Member) Append(ctx context.Context, op string, entries ...ledger.Entry) error {
	all, err := p.Ledger.AppendAll(ctx, entries...)
	if err != nil {
		return LedgerError(op, err)
	}
	for i, placed := range all {
		if placed.Result != ledger.Committed {
			return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeStale, Op: op,
				Msg:  "the ledger refused the change: " + p.Ledger.Refusal(entries[i], placed),
				Hint: "read the current state and retry"}
		}
	}
	return nil
}

// LedgerError says what an append's failure means to a caller.
func LedgerError(op string, err error) error {
	cause, named := errors.AsType[*exchange.Error](err)
	switch {
	case named && !errors.Is(err, ledger.ErrUndetermined) &&
		(cause.Code == exchange.CodeKeys || cause.Code == exchange.CodeStandby ||
			cause.Code == exchange.CodeNoQuorum && errors.Is(err, ledger.ErrBusy)):
		return cause
	case errors.Is(err, ledger.ErrHalted):
		return &exchange.Error{Kind: exchange.Integrity, Code: exchange.CodeLedgerBroken, Op: op,
			Msg:  "this node's ledger has halted because a write failed or it does not verify, so it releases nothing",
			Hint: "tell the node's operator", Err: err}
	case errors.Is(err, ledger.ErrBusy):
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Op: op,
			Msg:  "too many exchanges are waiting to be recorded",
			Hint: "retry shortly with the same idempotency key", Err: err}
	case errors.Is(err, ledger.ErrNotProposed):
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: op,
			Msg:  "the ledger has no quorum, so nothing can be recorded and nothing was released",
			Hint: "retry with the same idempotency key when the other nodes are reachable", Err: err}
	case errors.Is(err, ledger.ErrUndetermined), errors.Is(err, ledger.ErrClosed), errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return &exchange.Error{Kind: exchange.Undetermined, Code: exchange.CodeUnknownResult, Op: op,
			Msg:  "it is not known yet whether the exchange was recorded; nothing was released",
			Hint: "retry with the same idempotency key", Err: err}
	}
	return err
}

// RequireBootstrapped refuses to say anything of a ledger that this node has not been given yet, as in the
// first seconds after its start: it would say that there are no departments.
func (p *Member) RequireBootstrapped(op string, v *ledger.View) error {
	if v.Fact(ledger.FactMember, string(p.Self)) != nil {
		return nil
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: op,
		Msg:  "this node has not received the ledger yet",
		Hint: "retry with the same idempotency key; xinqiao doctor shows what the node is waiting for"}
}

// IsTransient reports whether an error is one that goes away by itself.
func IsTransient(err error) bool {
	return exchange.Is(err, exchange.Unavailable) || exchange.Is(err, exchange.Undetermined)
}

// Member reads what the ledger says of a department now.
func (p *Member) Member(ctx context.Context, dept exchange.Dept) (member decision.Party, err error) {
	err = p.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		member, err = decision.ReadParty(v, dept)
		return err
	})
	return member, err
}

// Fact returns the current version of a fact, or nil.
func (p *Member) Fact(ctx context.Context, t ledger.FactType, key string) (f *ledger.Fact, err error) {
	err = p.Ledger.Read(ctx, func(v *ledger.View) error { f = v.Fact(t, key); return nil })
	return f, err
}

// Successions returns what has moved between departments.
func (p *Member) Successions(ctx context.Context) (moved ledger.Successions, err error) {
	err = p.Ledger.Read(ctx, func(v *ledger.View) error {
		moved = v.Successions()
		return nil
	})
	return moved, LedgerError("party.Successions", err)
}

// EntryAt returns the entry at a ledger index, with its leaf.
func (p *Member) EntryAt(index uint64) (ledger.Leaf, ledger.Entry, error) {
	raw, err := p.Ledger.Leaf(index)
	if err != nil {
		return ledger.Leaf{}, ledger.Entry{}, err
	}
	return ledger.DecodeLeaf(raw)
}

// EachOwnEntry calls fn for each committed entry of this department from a ledger index on, unless it is archived.
func (p *Member) EachOwnEntry(ctx context.Context, from uint64, fn func(ledger.Leaf, ledger.Entry) error) error {
	for index := from; index < p.Ledger.Verified() && ctx.Err() == nil; index++ {
		leaf, e, err := p.EntryAt(index)
		if err == nil && e.Author == p.Self && leaf.Result == ledger.Committed {
			err = fn(leaf, e)
		}
		if err != nil && !errors.Is(err, ledger.ErrArchived) {
			return err
		}
	}
	return ctx.Err()
}

// Access returns an access as the ledger has it.
func (p *Member) Access(holder exchange.Dept, id ledger.ID) (leaf ledger.Leaf, entry ledger.Entry, err error) {
	index, ok, err := p.Ledger.Lookup(holder, id)
	if err == nil && !ok {
		err = ledger.ErrNotFound
	}
	if err != nil {
		return leaf, entry, err
	}
	leaf, entry, err = p.EntryAt(index)
	if err == nil && entry.Access == nil {
		err = ledger.ErrNotFound
	}
	return leaf, entry, err
}

// RefuseErased refuses to go on with an exchange whose detail was erased.
func (p *Member) RefuseErased(op string, holder exchange.Dept, entry ledger.ID) error {
	_, gone, err := p.Ledger.Erased(holder, entry)
	if err != nil || !gone {
		return err
	}
	return ErasedError(op)
}

// ErasedError returns the error for an exchange whose detail was erased.
func ErasedError(op string) error {
	return &exchange.Error{Kind: exchange.Expired, Code: exchange.CodeErased, Op: op,
		Msg: "this exchange's detail and response were erased", Hint: "send a new request with a new idempotency key"}
}

// EntryStatus reports whether this department's entry is on the ledger, and whether it was
// committed there: one that had become stale let nothing out.
func (p *Member) EntryStatus(id ledger.ID) (placed, committed bool, err error) {
	index, placed, err := p.Ledger.Lookup(p.Self, id)
	if err != nil || !placed {
		return false, false, err
	}
	leaf, _, err := p.EntryAt(index)
	return true, err == nil && leaf.Result == ledger.Committed, err
}

// Receipt names an entry that this node has verified, or is about to.
func (p *Member) Receipt(ctx context.Context, author exchange.Dept, id ledger.ID) (exchange.Receipt, ledger.Entry, error) {
	index, leaf, entry, err := p.Ledger.Await(ctx, author, id)
	if err != nil {
		return exchange.Receipt{}, entry, LedgerError("broker.receipt", err)
	}
	hash, err := p.Ledger.LeafHash(index)
	return ledger.PublicReceipt(p.Ledger.Origin(), author, id, index, hash, leaf.At()), entry, err
}

// Sync waits until this replica has what the leader has. Call it before concluding that the ledger lacks something.
func (p *Member) Sync(ctx context.Context) error {
	if p.CatchUp == nil {
		return nil
	}
	return p.CatchUp(ctx)
}

// Recheck runs a check against this replica. A final refusal counts only if it is repeated after Sync.
func (p *Member) Recheck(ctx context.Context, check func() error) error {
	err := check()
	if !exchange.Is(err, exchange.NotFound) && !exchange.Is(err, exchange.Invalid) {
		return err
	}
	if err := p.Sync(ctx); err != nil {
		return err
	}
	return check()
}
