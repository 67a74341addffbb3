package query

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/ledger"
)

// Erase has the detail of an access erased at both parties, and returns what became of
// the entries that say so, once this node itself has deleted what it holds. The request
// names the access by index or id. What was decided on the same request before, and
// was stale, says the same and is erased with it. So are the other accesses of a match.
// To repeat it is no error.
func (l *Ledger) Erase(ctx context.Context, r admin.EraseRequest) ([]admin.Ordered, error) {
	index, err := l.find(ctx, r.Entry)
	if err != nil {
		return nil, err
	}
	p, err := l.permit(ctx, index, r)
	if err != nil {
		return nil, err
	}
	leaf, e, err := l.erasable(ctx, index, p)
	if err != nil {
		return nil, err
	}
	others, err := l.restOfMatch(ctx, index, leaf, e)
	if err != nil {
		return nil, err
	}
	var list []admin.Ordered
	for _, at := range append(others, index) { // the named one last: a repetition finds the others by its detail
		done, err := l.eraseRequest(ctx, at, p)
		list = append(done, list...)
		if err != nil {
			return list, err
		}
	}
	return list, nil
}

// erasable returns an access, unless its detail may not be erased with the permit.
func (l *Ledger) erasable(ctx context.Context, index uint64, p permit) (leaf ledger.Leaf, e ledger.Entry, err error) {
	if leaf, e, err = l.leaf(index); err != nil {
		return leaf, e, err
	}
	if e.Access == nil {
		return leaf, e, fmt.Errorf("entry %d is of kind %s, not an access, so it has no detail", index, e.Kind)
	}
	if err := l.checkShared(index, e, p.reason); err != nil {
		return leaf, e, err
	}
	return leaf, e, l.checkRetention(ctx, index, leaf, p)
}

// eraseRequest erases an access and the stale ones that it has replaced.
func (l *Ledger) eraseRequest(ctx context.Context, index uint64, p permit) (list []admin.Ordered, _ error) {
	for {
		_, e, err := l.erasable(ctx, index, p)
		if err != nil {
			return list, err
		}
		done, err := l.eraseOne(ctx, e, p)
		if err != nil {
			return list, err
		}
		list = append(list, done)
		if e.Access.Corrects.IsZero() || done.Result == ledger.Rejected.String() {
			return list, nil
		}
		before, ok, err := l.host.Ledger.Lookup(e.Author, e.Access.Corrects)
		if err != nil || !ok || before >= index {
			return list, err
		}
		index = before
	}
}

// checkShared refuses one person's request to erase a match, which would take it off everybody else's list too.
func (l *Ledger) checkShared(index uint64, access ledger.Entry, reason ledger.EraseReason) error {
	if reason != ledger.EraseRequest {
		return nil
	}
	body, _, err := l.services.Member.BodyOf(access)
	if err == nil && body.Subject.RollSize() > 1 {
		return fmt.Errorf("entry %d is part of a match of %d people, and cannot be erased at one person's request",
			index, body.Subject.RollSize())
	}
	return err
}

func (l *Ledger) eraseOne(ctx context.Context, access ledger.Entry, p permit) (admin.Ordered, error) {
	id := ledger.NewID()
	placed, err := l.host.Append(ctx, ledger.Entry{Suite: gm.Suite, Kind: ledger.KindErase, ID: id, Author: l.host.Config.Department, Origin: l.host.Clock().UnixMilli(),
		Erase: &ledger.Erase{Holder: access.Author, Entry: access.ID, Reason: p.reason}})
	if err != nil {
		return admin.Ordered{}, fmt.Errorf("failed to record the erasure; nothing was erased: %w", err)
	}
	done := admin.Ordered{Entry: id.String(), Index: placed.Index, Result: placed.Result.String()}
	if placed.Result != ledger.Committed {
		done.Slot = placed.Slot.String()
	}
	if placed.Result == ledger.Rejected {
		return done, nil
	}
	l.host.Log.Info("detail erased", "access", access.ID.String(), "reason", p.reason.String(), "signers", p.signers,
		"result", done.Result)
	return done, l.broker.Forget(access.Author, access.ID)
}

// find returns the index of the entry that a person has named by index or by id.
func (l *Ledger) find(ctx context.Context, name string) (uint64, error) {
	if index, err := strconv.ParseUint(name, 10, 64); err == nil {
		return index, nil
	}
	id, err := ledger.ParseID(name)
	if err != nil {
		return 0, fmt.Errorf("%q is neither an entry index nor an ID", name)
	}
	var members []*ledger.Fact // former ones too
	err = l.host.Ledger.Read(ctx, func(v *ledger.View) error { members = v.All(ledger.FactMember); return nil })
	if err != nil {
		return 0, err
	}
	// Ids are unique to their author; that two authors have drawn the same is no accident.
	var found []uint64
	for _, f := range members {
		index, ok, err := l.host.Ledger.Lookup(exchange.Dept(f.Key), id)
		if err != nil {
			return 0, err
		}
		if ok {
			found = append(found, index)
		}
	}
	if len(found) == 0 {
		return 0, errUnknownID
	}
	if len(found) > 1 {
		return 0, fmt.Errorf("%d entries have the ID %s: use an index instead", len(found), id)
	}
	return found[0], nil
}

var errUnknownID = errors.New("no entry has this ID: use an index instead")

// leaf returns an entry as the ledger has it here.
func (l *Ledger) leaf(index uint64) (leaf ledger.Leaf, e ledger.Entry, err error) {
	raw, err := l.host.Ledger.Leaf(index)
	if errors.Is(err, ledger.ErrNotFound) {
		return leaf, e, NoEntry(err)
	}
	if errors.Is(err, ledger.ErrArchived) {
		return leaf, e, noArchive(err)
	}
	if err != nil {
		return leaf, e, err
	}
	return ledger.DecodeLeaf(raw)
}

// erasure says what an entry of kind erase has done.
func (l *Ledger) erasure(at uint64) (*exchange.Erasure, error) {
	leaf, e, err := l.leaf(at)
	if err != nil || e.Erase == nil {
		return nil, err
	}
	of, _, err := l.host.Ledger.Lookup(e.Erase.Holder, e.Erase.Entry)
	return &exchange.Erasure{Access: of, Entry: at, By: e.Author, Reason: e.Erase.Reason.String(), Time: leaf.At()}, err
}

// shown makes rows what a person may see now: without the detail while this node may not know
// yet that it was erased, and once it was.
func (l *Ledger) shown(rows []exchange.LedgerRow) error {
	erased, err := l.host.Ledger.Erasures(rows)
	if err != nil {
		return err
	}
	for i := range rows {
		row := &rows[i]
		if row.Viewing != nil {
			if *row, err = l.viewed(*row); err != nil {
				return err
			}
			continue
		}
		at, gone := erased[row.Index]
		if row.Kind == ledger.KindErase.String() && row.Result == ledger.Committed.String() {
			at, gone = row.Index, true
		}
		if gone || !l.cluster.CaughtUp() {
			row.Open, row.Item, row.Views, row.Purpose, row.Case, row.Operator, row.Unit, row.Supervisor, row.Authority, row.Signed, row.Rule, row.Reasons = false, "", nil, "", "", "", "", "", "", nil, "", nil
			row.DeferredUntil = time.Time{}
		}
		if gone {
			if row.Erasure, err = l.erasure(at); err != nil {
				return err
			}
		}
	}
	return nil
}
