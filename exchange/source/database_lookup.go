package source

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"xinqiao/exchange"
)

func (t *tables) find(ctx context.Context, item exchange.CatalogueItem, id string) (found record, err error) {
	q := t.queries[item.Item]
	doubt, err := t.lookup(ctx, q, id, func(tx *sql.Tx, spellings []string) (err error) {
		found, err = q.findAny(ctx, tx, spellings)
		return err
	})
	if errors.Is(err, ErrNoRecord) && doubt != nil {
		err = doubt
	}
	return found, err
}

func (t *tables) findAll(ctx context.Context, item exchange.CatalogueItem, id string) (found recordSet, err error) {
	q := t.queries[item.Item]
	doubt, err := t.lookup(ctx, q, id, func(tx *sql.Tx, spellings []string) (err error) {
		found.records, err = q.findRows(ctx, tx, spellings)
		return err
	})
	found.doubt = doubt
	return found, err
}

// lookup calls run with each spelling under which the subject may be stored. The item's query is not rewritten, so it
// keeps using its index. doubt is as in recordSet.
func (t *tables) lookup(ctx context.Context, q *query, id string,
	run func(*sql.Tx, []string) error) (doubt, err error) {
	keys, scan := q.item.keys(id), q.scanned.Load()
	spellings := commonSpellings(q.item.about, keys)
	if scan != nil {
		if err := scan.index.quarantine.check(keys); err != nil {
			return nil, err
		}
		for _, key := range keys {
			spellings = append(spellings, scan.spellings[key]...)
		}
	}
	probe := id == nobody(q.item.about)
	if probe {
		spellings = spellings[:1]
	}
	tx, err := t.begin(ctx, q.item.format.Zone)
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback() }() // there is nothing to commit
	err = run(tx, spellings)
	switch {
	case probe || q.Scan == "":
		return nil, err
	case scan == nil:
		return nil, errors.New("the scan query has not completed yet")
	}
	return certain(scan.index.absent(keys)), err
}

// findRows returns the rows under all spellings. A row that an earlier spelling has found counts once, as in findAny.
func (q *query) findRows(ctx context.Context, tx *sql.Tx, spellings []string) (found []record, err error) {
	for _, spelling := range spellings {
		earlier := found
		err := q.each(ctx, tx, q.SQL, []any{spelling}, func(subject string, values []string) error {
			if r := q.record(subject, values); !slices.ContainsFunc(earlier, r.sameValues) {
				found = append(found, r)
			}
			if len(found) > maxSubjectRows {
				return ErrTooManyRows
			}
			return nil
		})
		if errors.Is(err, ErrMapping) && len(earlier) > 0 && len(found) == len(earlier) {
			break // the query takes only the long form, and has found the subject under it
		}
		if err != nil {
			return nil, withhold(err, spelling)
		}
	}
	return found, nil
}

func (q *query) record(subject string, values []string) record {
	r := record{subject: subject, values: map[exchange.Field]string{}}
	for i, f := range q.item.Fields {
		r.values[f.Name] = values[i]
	}
	return r
}

// commonSpellings returns the canonical identifier first, then the other forms that registers often store.
func commonSpellings(kind exchange.SubjectKind, keys []string) (all []string) {
	if kind == exchange.Organisation && len(keys) > 1 {
		keys = []string{keys[0], keys[1], keys[1][:8] + "-" + keys[1][8:]}
	}
	for _, key := range keys {
		all = append(all, key, strings.ToLower(key))
	}
	return slices.Compact(all)
}

// findAny returns the one record that the spellings lead to. Results with equal values count as one, because a
// case-insensitive comparison finds the same row twice.
func (q *query) findAny(ctx context.Context, tx *sql.Tx, spellings []string) (record, error) {
	var found []record
	for _, spelling := range spellings {
		r, err := q.findOne(ctx, tx, spelling)
		if errors.Is(err, ErrMapping) && len(found) == 1 {
			break // the query takes only the long form, and has found the subject under it
		}
		if err != nil && !errors.Is(err, ErrNoRecord) {
			return record{}, err
		}
		if err == nil && !slices.ContainsFunc(found, r.sameValues) {
			found = append(found, r)
		}
	}
	if len(found) > 1 {
		// A query with an aggregate or an outer join returns a default row for every spelling that is not stored.
		if empty, err := q.findOne(ctx, tx, nobody(q.item.about)); err == nil {
			found = slices.DeleteFunc(found, empty.sameValues)
		} else if !errors.Is(err, ErrNoRecord) {
			return record{}, err
		}
	}
	switch len(found) {
	case 0:
		return record{}, ErrNoRecord
	case 1:
		return found[0], nil
	}
	return record{}, ErrAmbiguous
}

// sameValues compares two records, except for fields that only repeat the identifier.
func (r record) sameValues(other record) bool {
	return maps.EqualFunc(r.values, other.values, func(a, b string) bool {
		return a == b || a == r.subject && b == other.subject
	})
}

func (q *query) findOne(ctx context.Context, tx *sql.Tx, spelling string) (found record, err error) {
	rows := 0
	err = q.each(ctx, tx, q.SQL, []any{spelling}, func(subject string, values []string) error {
		if rows++; rows > 1 {
			return ErrAmbiguous
		}
		found = q.record(subject, values)
		return nil
	})
	switch {
	case err != nil:
		return record{}, withhold(err, spelling)
	case rows == 0:
		return record{}, ErrNoRecord
	}
	return found, nil
}

// each runs a statement and calls visit with each row's identifier and values, in the catalogue's order. The slice
// is reused.
func (q *query) each(
	ctx context.Context, tx *sql.Tx, statement string, args []any, visit func(string, []string) error,
) error {
	result, err := selectText(ctx, tx, q.item.format.Zone, statement, args...)
	if err != nil {
		return err
	}
	defer result.Close()
	for i, name := range result.names {
		result.names[i] = strings.ToLower(name) // Oracle returns unquoted names in upper case
	}
	if err := checkColumns(q.item.CatalogueItem, result.names); err != nil {
		return err
	}
	values := make([]string, len(q.item.Fields))
	for result.Next() {
		cells, err := result.cells()
		if err != nil {
			return err
		}
		for i, f := range q.item.Fields {
			if values[i] = cells[slices.Index(result.names, string(f.Name))]; f.Type == "image" {
				values[i] = imageURL(values[i])
			}
		}
		if err := visit(cells[slices.Index(result.names, subjectColumn)], values); err != nil {
			return err
		}
	}
	return withoutValues(result.Err())
}

// checkColumns verifies that a result has exactly the columns that the item needs.
func checkColumns(item exchange.CatalogueItem, columns []string) error {
	missing := map[string]bool{subjectColumn: true}
	for _, f := range item.Fields {
		missing[string(f.Name)] = true
	}
	for _, name := range columns {
		if !missing[name] {
			return fmt.Errorf("%w: column %q is none of them, or stands twice", ErrMapping, name)
		}
		delete(missing, name)
	}
	for name := range missing {
		return fmt.Errorf("%w: there is no column %q", ErrMapping, name)
	}
	return nil
}
