package host

import (
	"errors"
	"fmt"

	"xinqiao/ledger"
)

// EachVersion visits a fact if it is active, and then its earlier contents with a version above after, newest first.
// Those have only Version, Content and Commitment. It ends at an archived entry, and at an earlier withdrawal, which
// does not name the version before it.
func EachVersion(l *ledger.Ledger, f *ledger.Fact, after uint64, visit func(*ledger.Fact) error) error {
	if f == nil {
		return nil
	}
	version := f.Version
	if !f.Active {
		version = f.Since
	} else if err := visit(f); err != nil {
		return err
	}
	for version > after {
		raw, err := l.Leaf(version - 1)
		if errors.Is(err, ledger.ErrArchived) {
			return nil
		}
		var entry ledger.Entry
		if err == nil {
			_, entry, err = ledger.DecodeLeaf(raw)
		}
		if err != nil {
			return fmt.Errorf("read entry %d: %w", version-1, err)
		}
		c := entry.Fact
		if c.Action == ledger.Set && version != f.Version {
			if err := visit(&ledger.Fact{Version: version, Content: c.Content, Commitment: c.Commitment}); err != nil {
				return err
			}
		}
		version = c.Replaces
	}
	return nil
}
