package licence

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/licence/refused"
)

// Imports records what bulk imports have left unissued.
type Imports struct {
	*refused.Rows
	registry *Registry
}

// ImportsOf returns the imports of a registry.
func ImportsOf(r *Registry) Imports { return Imports{r.refused, r} }

// Record stores rows that were not issued, or an import that begins. It decides whose each row is, and ignores those
// of an item that has no licences.
func (i Imports) Record(ctx context.Context, rows ...refused.Row) error {
	p := i.registry.member
	var kept []refused.Row
	items := map[exchange.Item]bool{}
	for _, row := range rows {
		item, err := p.Item(ctx, p.Self, row.Form.Item)
		if err != nil {
			return err
		}
		if !IsItem(item) || refuseDeposit(item.Item) != nil {
			continue
		}
		attributed, err := i.attribute(item, row)
		if err != nil {
			return err
		}
		kept = append(kept, attributed...)
		items[item.Item] = true
	}
	if kept == nil {
		return nil
	}
	if err := i.Add(kept...); err != nil {
		return err
	}
	for item := range items { // a restore that loses the rows then puts the item on hold
		if err := i.registry.markIssued(ctx, item); err != nil {
			return err
		}
	}
	p.Trace(ctx)
	return nil
}

// attribute returns the row once for each subject that it concerns: the one with its number, and the one whose licence
// it would replace. Without either, it could be anybody's.
func (i Imports) attribute(item exchange.CatalogueItem, row refused.Row) (rows []refused.Row, _ error) {
	if row.Kind == exchange.WithheldImport {
		return []refused.Row{row}, nil
	}
	row.Kind = exchange.WithheldRow
	named := row.Form.Subject
	if i.registry.member.CheckSubject(named) == nil && slices.Contains(item.About, named.Kind) {
		rows = append(rows, row)
	}
	if _, bad := exchange.ParseECertID(row.Form.Replaces); bad == nil {
		_, old, err := i.registry.findLicence(row.Form.Replaces)
		if err != nil && !exchange.Is(err, exchange.NotFound) {
			return nil, err
		}
		if old.Item == item.Item && !old.Subject.Same(named) {
			row.Form.Subject = old.Subject
			rows = append(rows, row)
		}
	}
	if rows == nil {
		row.Kind = exchange.WithheldUnidentified
		rows = append(rows, row)
	}
	return rows, nil
}
