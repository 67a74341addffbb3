package publish

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
)

// withdrawnHold is followed by an item that the restored catalogue file has, and the ledger no longer offers.
const withdrawnHold = "withdrawn:"

// Owner declares what a restore does to the catalogue. Its holds are the only records.
func (p *Publisher) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"restore"},
		Restore: lifecycle.Held,
		Name:    lang.Text{EN: "Catalogue", ZH: "目录"},
		After: lang.Text{
			EN: "The ledger's catalogue applies. An item that was withdrawn after the backup is put on hold, so that " +
				"publishing the restored file cannot offer it again.",
			ZH: "以台账中的目录为准。备份后撤回的目录项会列为暂停项，以免发布恢复出的文件时重新提供。"},
		Reconcile: withdrawals{p}.hold,
	}
}

// withdrawals keeps a restored catalogue file from undoing the withdrawal of an item.
type withdrawals struct{ *Publisher }

func (w withdrawals) hold(ctx context.Context, restore lifecycle.Restore) (holds []string, err error) {
	if changed, err := w.changedSince(ctx, restore.Entries); err != nil || !changed {
		return nil, err
	}
	parts, err := w.catalogueParts(ctx)
	if err != nil {
		return nil, err
	}
	offered := map[exchange.Item]bool{}
	for _, item := range slices.Concat(parts...) {
		offered[item.Item] = true
	}
	w.catalogues.Lock()
	defer w.catalogues.Unlock()
	for _, item := range w.inForce { // still those of the file
		if !offered[item.Item] {
			holds = append(holds, withdrawnHold+string(item.Item))
		}
	}
	return holds, nil
}

func (w withdrawals) changedSince(ctx context.Context, size uint64) (changed bool, err error) {
	err = w.broker.Party().EachOwnEntry(ctx, size, func(_ ledger.Leaf, e ledger.Entry) error {
		changed = changed || e.Fact != nil && e.Fact.Type == ledger.FactCatalogue
		return nil
	})
	return changed, err
}

// refuse fails if one of the items that are about to be added is on hold.
func (w withdrawals) refuse(added []exchange.Item) error {
	state, err := w.broker.Recovery().State()
	for _, item := range added {
		if hold := withdrawnHold + string(item); slices.Contains(state.Holds, hold) {
			return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeRestored, Op: "node.PublishCatalogue",
				Msg:  fmt.Sprintf("%s was withdrawn after the backup, but the catalogue file still has it", item),
				Hint: "delete it from the file; or, to offer it again, run xinqiao hold confirm " + hold}
		}
	}
	return err
}

// release ends the holds, once a catalogue without those items has been published.
func (w withdrawals) release() error {
	held := func(name string) bool { return strings.HasPrefix(name, withdrawnHold) }
	state, err := w.broker.Recovery().State()
	if err != nil || !slices.ContainsFunc(state.Holds, held) {
		return err
	}
	return w.broker.Recovery().Update(func(s *recovery.State) { s.Holds = slices.DeleteFunc(s.Holds, held) })
}
