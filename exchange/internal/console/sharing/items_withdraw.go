package sharing

import (
	"cmp"
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/oversight/signing"
)

// itemWithdrawer is an optional part of Items.
type itemWithdrawer interface {
	Breaks(ctx context.Context, item exchange.Item, next ...exchange.CatalogueItem) ([]impact.Use, error)
	Withdraw(ctx context.Context, item exchange.Item, s signing.Signed) error
}

type withdrawalPages struct {
	*pages
	withdrawer itemWithdrawer
}

type withdrawalView struct {
	Item   *exchange.CatalogueItem
	Breaks *breakage
}

func (c withdrawalPages) find(r *web.Request) (v withdrawalView, err error) {
	own, err := c.ownItems(r, cmp.Or(r.PathValue("item"), "-"))
	if err != nil {
		return v, err
	}
	v.Item = own.Item.CatalogueItem
	v.Breaks, err = c.itemBreakage(r, v.Item.Item)
	return v, err
}

func (c withdrawalPages) show(r *web.Request) error {
	v, err := c.find(r)
	return r.Render("items_withdraw", v, err)
}

func (c withdrawalPages) sign(r *web.Request) error {
	v, err := c.find(r)
	if err != nil {
		return err
	}
	r.SetTarget(string(v.Item.Item))
	statement := itemStatement("item-withdraw", v.Item, v.Breaks.statementFields(r)...)
	return r.Sign(statement, func(ctx context.Context, s signing.Signed) (string, error) {
		return "/console/items", c.withdrawer.Withdraw(ctx, v.Item.Item, s)
	})
}
