package publish

import (
	"context"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares what a restore does to the catalogue, and to the record of what the department has published.
func (p *Publisher) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"restore"},
		Restore: lifecycle.Held,
		Name:    lang.Text{EN: "Catalogue", ZH: "目录"},
		After: lang.Text{
			EN: "The ledger's catalogue applies. An item that was withdrawn after the backup is put on hold, so that " +
				"publishing the restored file cannot offer it again.",
			ZH: "以台账中的目录为准。备份后撤回的目录项会列为暂停项，以免发布恢复出的文件时重新提供。"},
		Reconcile: func(ctx context.Context, _ lifecycle.Restore) ([]string, error) {
			_, err := p.Withdrawals.update(ctx, "")
			return nil, err
		},
	}
}
