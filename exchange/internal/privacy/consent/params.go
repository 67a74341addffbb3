package consent

import (
	"context"
	"maps"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// checkParams refuses a legal basis whose parameters are not those that the provider's items declare: it would cover
// no request.
func (m *Manager) checkParams(ctx context.Context, op string, c exchange.Covered) error {
	items := slices.Sorted(maps.Keys(c.Params))
	for _, v := range c.Views {
		items = append(items, v.Item)
	}
	var bad *exchange.Error
	if err := m.member.Ledger.Read(ctx, func(v *ledger.View) error {
		held := m.member.Reader.Holdings(v, c.Provider)
		for _, name := range items {
			item, _ := held.Item(name)
			item.Item = name
			if bad = item.CheckParams(c.Params[name]); bad != nil {
				member := "/params/" + strings.ReplaceAll(string(name), "/", "~1")
				bad.Op, bad.Pointer = op, member+strings.TrimPrefix(bad.Pointer, "/params")
				break
			}
		}
		return nil
	}); err != nil {
		return local.LedgerError(op, err)
	}
	if bad != nil {
		return bad
	}
	return nil
}
