package source

import (
	"context"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
)

const (
	scanInterval = time.Hour
	scanTimeout  = 10 * time.Minute
)

// scan is what a lookup cannot find out by itself: the irregular identifiers in a table. It holds no values.
type scan struct {
	index     *index
	spellings map[string][]string // stored identifiers that are not canonical, by key
}

// refresh runs the item's scan query if there is one and its last result has expired. After an error the previous
// result stays in use.
func (t *tables) refresh(ctx context.Context, item exchange.Item) error {
	q := t.queries[item]
	if q.Scan == "" || !q.scanning.TryLock() {
		return nil
	}
	defer q.scanning.Unlock()
	now := t.office.Clock()
	if last := q.scanned.Load(); last != nil && now.Sub(last.index.report.AsOf) < scanInterval {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel()
	tx, err := t.begin(ctx, q.item.format.Zone)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // there is nothing to commit
	var columns []string
	for _, f := range q.item.Fields {
		columns = append(columns, string(f.Name))
	}
	index, err := newIndex(q.item, subjectColumn, columns, t.office, false) // rows are looked up in the database
	if err != nil {
		return err
	}
	defer index.endBuild()
	next := &scan{index: index, spellings: map[string][]string{}}
	err = q.each(ctx, tx, q.Scan, nil, func(subject string, values []string) error {
		id, err := index.add(row{line: index.report.Rows + 1, subject: subject, values: values, cells: values})
		if id.State == normalize.Valid && id.Key != subject && !slices.Contains(next.spellings[id.Key], subject) {
			next.spellings[id.Key] = append(next.spellings[id.Key], subject)
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("scan query: %w", err)
	}
	if err := index.finish(ctx); err != nil {
		return err
	}
	index.report.AsOf = now
	q.scanned.Store(next)
	return nil
}

func (t *tables) report(item exchange.Item) Report {
	q := t.queries[item]
	if q.Scan == "" {
		return Report{Warning: "without a scan query, damaged or unusually spelled identifiers are not found"}
	}
	if s := q.scanned.Load(); s != nil {
		return s.index.report
	}
	return Report{}
}

// Sample runs a query without parameters in a read-only transaction. It returns the names of the columns and at most
// limit rows as text.
func (d *Database) Sample(ctx context.Context, query string, limit int) (columns []string, rows [][]string, err error) {
	zone, err := loadZone(defaultZone)
	if err != nil {
		return nil, nil, err
	}
	db, err := d.connect()
	if err != nil {
		return nil, nil, err
	}
	defer db.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // ends the transaction without reading the remaining rows
	tx, err := readOnly(ctx, db)
	if err != nil {
		return nil, nil, err
	}
	result, err := selectText(ctx, tx, zone, query)
	if err != nil {
		return nil, nil, err
	}
	for len(rows) < limit && result.Next() {
		cells, err := result.cells()
		if err != nil {
			return nil, nil, err
		}
		rows = append(rows, cells)
	}
	return result.names, rows, withoutValues(result.Err())
}
