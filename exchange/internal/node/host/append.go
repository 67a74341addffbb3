package host

import (
	"context"
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/ledger"
)

// AppendFact has one change recorded, after the files that it comes from have reached the standby.
func (h *Host) AppendFact(ctx context.Context, c *ledger.FactChange) error {
	if err := h.ReplicateFiles(); err != nil {
		return err
	}
	_, err := h.appendChange(ctx, c)
	return err
}

// appendChange returns the ledger's result, with an error unless that is Committed.
func (h *Host) appendChange(ctx context.Context, c *ledger.FactChange) (ledger.Result, error) {
	id := ledger.NewID()
	entry := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindFact, ID: id, Author: h.Config.Department,
		Origin: h.Clock().UnixMilli(), Fact: c}
	placed, err := h.Append(ctx, entry)
	if err == nil && placed.Result != ledger.Committed {
		err = fmt.Errorf("%s: %s by %s", c.Type, placed.Result, h.Ledger.Refusal(entry, placed))
	}
	return placed.Result, err
}

// Append puts an entry of this department on the ledger and returns once this node has
// verified it. While the outcome is open it appends the same entry again: another
// would be recorded beside the first.
func (h *Host) Append(ctx context.Context, e ledger.Entry) (ledger.Placed, error) {
	for ctx.Err() == nil {
		within, cancel := context.WithTimeout(ctx, 5*time.Second)
		placed, err := h.Ledger.Append(within, e)
		cancel()
		switch {
		case errors.Is(err, ledger.ErrFenced):
			return placed, err
		case errors.Is(err, ledger.ErrNotProposed), errors.Is(err, ledger.ErrUndetermined), errors.Is(err, ledger.ErrBusy):
			h.Log.Debug("own entry waits", "kind", KindName(e), "err", err)
			Sleep(ctx, 200*time.Millisecond)
			continue
		case err != nil:
			return placed, err
		}
		// Decisions, pages and searches read behind the watermark: before it has
		// passed the entry, this node does not yet go by what it has published.
		return placed, h.Ledger.AwaitVerified(ctx, placed.Index+1)
	}
	return ledger.Placed{}, ctx.Err()
}

// Sleep waits for d, or until ctx ends.
func Sleep(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
	case <-t.C:
	}
}

// KindName tells an officer what an entry is: its kind, and for facts which.
func KindName(e ledger.Entry) string {
	if e.Fact == nil {
		return e.Name()
	}
	switch {
	case e.Fact.Action == ledger.Withdraw:
		return e.Fact.Type.String() + "-withdrawn"
	case e.Fact.Type == ledger.FactConfirmation && string(e.Fact.Content) != ledger.Given:
		return e.Fact.Type.String() + "-denied"
	}
	return e.Fact.Type.String()
}
