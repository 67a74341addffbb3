package loads

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"strings"

	"xinqiao/exchange"
)

// Confirm puts an export in force that is in doubt, and reports whether it was.
func (r *Recorder) Confirm(ctx context.Context, item exchange.Item, rows int, hash, by string) (was bool, err error) {
	err = r.inTurn(ctx, item, func(s *state) error {
		now, err := r.Sources.Loaded(ctx, item)
		if err := cmp.Or(err, now.Check(rows, hash)); err != nil {
			return err
		}
		if err := r.record(ctx, item, now); err == nil || !s.doubts(now.Data) {
			return err
		}
		last, err := r.latest(ctx, item)
		if err != nil {
			return err
		}
		if err := r.checkContract(item, last, now.Contract); err != nil {
			return err
		}
		if now.Held, err = r.Sources.GoBack(ctx, item, now); err != nil {
			return err
		}
		was = true
		return r.commit(ctx, last, now, newLoad(item, now, exchange.LoadConfirmed, by))
	})
	return was, err
}

// Accept records that somebody accepts an item's data, which must have that many rows and not be in doubt.
func (r *Recorder) Accept(ctx context.Context, item exchange.Item, rows int, by string) error {
	return r.inTurn(ctx, item, func(s *state) error {
		now, err := r.Sources.Loaded(ctx, item)
		if err := cmp.Or(err, now.Check(rows, "")); err != nil {
			return err
		}
		if err := r.record(ctx, item, now); err != nil {
			return err
		}
		last := s.serving.Load().entry
		now.Held = false
		return r.commit(ctx, last, now, sameLoad(item, last, now, exchange.LoadAccepted, by))
	})
}

// Check fails unless the data is what its owner has examined. hash is optional.
func (l Loaded) Check(rows int, hash string) error {
	refusal := &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeSource,
		Hint: "run xinqiao source check, and make sure that the load has finished"}
	switch {
	case rows != l.Rows:
		refusal.Msg = fmt.Sprintf("the node has counted %d rows, not %d", l.Rows, rows)
	case hash != "" && !strings.EqualFold(hash, hex.EncodeToString(l.Hash[:])):
		refusal.Msg = "the node has loaded no export with this hash"
	default:
		return nil
	}
	return refusal
}
