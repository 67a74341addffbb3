package loads

import (
	"context"
	"errors"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// A KnownContract is the last contract on the ledger that the node has used, or whose replacement a person has
// confirmed. It tells an edited configuration from one that a restore or rollback has brought back.
type KnownContract struct {
	Contract   gm.Digest `cbor:"1,keyasint"`
	RestoredAt int64     `cbor:"2,keyasint,omitempty"` // the node's last restore before that, Unix ms
	Confirmed  gm.Digest `cbor:"3,keyasint,omitzero"`  // the contract that a person has allowed to replace it
}

func knownKey(item exchange.Item) []byte { return []byte("contract-known/" + item) }

// noteContract stores that the node knows the contract of e, and which one may replace it even if it is older.
func (r *Recorder) noteContract(e entry, confirmed gm.Digest) error {
	restoredAt, err := r.RestoredAt()
	if err != nil {
		return err
	}
	next := KnownContract{e.Contract, restoredAt, confirmed}
	if known, _, err := r.Known.Get(knownKey(e.Item)); err == nil && known == next {
		return nil
	}
	return r.Known.Put(knownKey(e.Item), next)
}

// mayBeOlder reports whether a configured contract may be older than that of last.
func (r *Recorder) mayBeOlder(last entry, contract gm.Digest) (bool, error) {
	if last.version == 0 || last.Contract == contract {
		return false, nil
	}
	known, found, err := r.Known.Get(knownKey(last.Item))
	if err != nil {
		return true, err
	}
	state := r.state(last.Item)
	if s := state.serving.Load(); s == nil || s.data.Contract != last.Contract { // the records may be older too
		if found && known.Contract != last.Contract {
			return true, nil
		}
		if err := r.AwaitCheck(); err != nil {
			return true, err
		}
		restoredAt, err := r.RestoredAt()
		if err != nil || !found && restoredAt != 0 {
			return true, err
		}
		if known.RestoredAt != restoredAt {
			known.Confirmed = gm.Digest{} // the contract may have been used and replaced again since the backup
		}
	}
	if known.Confirmed == contract || state.signers.Load() != nil {
		return false, nil
	}
	if settings, err := r.BringsBack(last.Item, contract); err != nil || len(settings) > 0 {
		return true, err
	}
	older, err := r.hasEntry(last, func(earlier entry) bool { return earlier.Contract == contract })
	if errors.Is(err, ledger.ErrArchived) { // or no contract could change once the ledger is pruned
		return false, nil
	}
	return older, err
}

// checkContract fails if an item is on hold. The caller has the item's turn.
func (r *Recorder) checkContract(item exchange.Item, last entry, contract gm.Digest) error {
	older, err := r.mayBeOlder(last, contract)
	if err != nil {
		return err
	}
	if !older {
		r.state(item).hold.Store(nil)
		return nil
	}
	cause := exchange.Messagef("the item's contract is not the one on the ledger (entry %d), and may be older: "+
		"configure the current contract, or have the owner check this one and run xinqiao hold confirm contract:%s",
		last.version-1, item)
	if settings, _ := r.BringsBack(item, contract); len(settings) > 0 { // the hold stands without them
		cause = exchange.Messagef("the item's contract may be an older copy, because it undoes a change of %s: "+
			"configure the current contract, or have the owner check this one and run xinqiao hold confirm contract:%s",
			strings.Join(settings, ", "), item)
	}
	if r.state(item).hold.Swap(cause) == nil {
		r.Log.Warn("an item is on hold", "item", item, "cause", cause.Error())
	}
	return cause
}

// Hold returns why the last attempt to record an item has refused its contract, or nil.
func (r *Recorder) Hold(item exchange.Item) *exchange.Message { return r.state(item).hold.Load() }

// IsHeld reports whether a configured contract needs a confirmation. It does not read the item's source.
func (r *Recorder) IsHeld(ctx context.Context, item exchange.Item, contract gm.Digest) (bool, error) {
	last, err := r.inForce(ctx, item)
	if err != nil {
		return true, err
	}
	return r.mayBeOlder(last, contract)
}

// ConfirmContract lets a contract replace the ledger's.
func (r *Recorder) ConfirmContract(ctx context.Context, item exchange.Item, contract gm.Digest) error {
	return r.inTurn(ctx, item, func(s *state) error {
		last, err := r.latest(ctx, item)
		if err != nil {
			return err
		}
		s.hold.Store(nil)
		return r.noteContract(last, contract)
	})
}
