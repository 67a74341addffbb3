package systemlog

import (
	"context"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of what the guard knows. reconcile calls Reconcile, and applies its result.
func (Guard) Owner(reconcile func(context.Context, lifecycle.Restore) error) lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"restore"},
		Restore: lifecycle.Held,
		Name:    lang.Text{EN: "Client systems", ZH: "业务系统"},
		After: lang.Text{
			EN: "A system that lost rights after the backup does not regain them, and is put on hold.",
			ZH: "备份后被收回权限的系统不会重获权限，并会列为暂停项。"},
		Reconcile: func(ctx context.Context, r lifecycle.Restore) ([]string, error) { return nil, reconcile(ctx, r) },
	}
}
