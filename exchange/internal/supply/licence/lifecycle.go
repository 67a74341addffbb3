package licence

import (
	"context"
	"errors"
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the register. A hold is named itemHold followed by its item, or issuingHold.
func (r *Registry) Owner(itemHold, issuingHold string) lifecycle.Owner {
	return lifecycle.Owner{
		Kinds: []string{"licence", "licencename", "unsettled", "end", "askedfor", "file", "upload", "uploaded",
			"refusedrow"},
		Restore: lifecycle.Held,
		Name:    lang.Text{EN: "Licences and their attachments", ZH: "证照及其附件"},
		After: lang.Text{
			EN: "The ledger's status of each licence applies. An item that may lack newer licences is put on hold.",
			ZH: "证照状态以台账为准。可能缺少较新证照的目录项会列为暂停项。"},
		Repeat: lang.Text{EN: "Issue or import the newer ones again.", ZH: "请重新签发或导入较新的证照。"},
		Reconcile: func(ctx context.Context, restore lifecycle.Restore) (holds []string, err error) {
			items, unidentified, err := r.Lost(ctx, restore.Entries, restore.VaultLost)
			for _, item := range items {
				holds = append(holds, itemHold+string(item))
			}
			if unidentified {
				holds = append(holds, issuingHold)
			}
			return holds, errors.Join(err, r.recoverStatusTimes(ctx, restore.Entries))
		},
		Expire:         r.Sweep,
		Every:          time.Minute,
		ExpiresOffline: true,
	}
}
