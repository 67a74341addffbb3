package loads

import (
	"context"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// A KnownContract is the last contract on the ledger that the node has used, or whose replacement a person has
// confirmed. It tells an edited configuration from one that a restore or rollback has brought back.
type KnownContract struct {
	Contract   gm.Digest `cbor:"1,keyasint"`
	RestoredAt int64     `cbor:"2,keyasint,omitempty"` // the node's last restore before that, Unix ms
}

func knownKey(item exchange.Item) []byte { return []byte("contract-known/" + item) }

// noteContract stores that the node knows the contract of e.
func (r *Recorder) noteContract(e entry) error {
	restoredAt, err := r.RestoredAt()
	if err != nil {
		return err
	}
	next := KnownContract{e.Contract, restoredAt}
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
	if s := r.state(last.Item).serving.Load(); s != nil && s.data.Contract == last.Contract {
		return false, nil // this process has used the ledger's contract, so the other one is an edit
	}
	known, found, err := r.Known.Get(knownKey(last.Item))
	if err != nil || found && known.Contract != last.Contract {
		return true, err
	}
	if err := r.AwaitCheck(); err != nil {
		return true, err
	}
	switch restoredAt, err := r.RestoredAt(); {
	case err != nil, !found && restoredAt != 0:
		return true, err
	case found && known.RestoredAt == restoredAt:
		return false, nil
	}
	// The records are those of an earlier release, or were restored beside a configuration of unknown age.
	return r.hasEntry(last, func(earlier entry) bool { return earlier.Contract == contract })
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

// ConfirmContract lets the configured contract replace the ledger's, as any edit of the configuration does.
func (r *Recorder) ConfirmContract(ctx context.Context, item exchange.Item) error {
	return r.inTurn(ctx, item, func(s *state) error {
		last, err := r.latest(ctx, item)
		if err != nil {
			return err
		}
		s.hold.Store(nil)
		return r.noteContract(last)
	})
}
