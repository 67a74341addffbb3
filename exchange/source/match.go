package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/source/internal/diskmap"
	"xinqiao/policy"
)

// A matchable is a finder that can show all rows of an item as they were at one time.
type matchable interface {
	// currentIndex returns an index with the rows' values, and the time of the data. The caller closes the index.
	currentIndex(ctx context.Context, item exchange.Item) (*index, time.Time, error)
}

// Match returns what one snapshot of an item's source says about each person, in their order, and the time of the data.
// people yields canonical citizen numbers with names. A source that cannot certify "no record" fails the whole match,
// with ErrHeld or ErrIncomplete. A lookup's timeout and concurrency limit do not apply.
func (d *Department) Match(ctx context.Context, permit policy.Permit, item exchange.CatalogueItem,
	people iter.Seq2[string, string]) ([]exchange.Presence, time.Time, error) {
	l := d.of(item.Item)
	switch {
	case !permit.Valid() || permit.Item() != item.Item || permit.Holder() != item.Holder || !item.IsMatch():
		return nil, time.Time{}, ErrPermit
	case l == nil:
		return nil, time.Time{}, ErrUnattached
	case !l.items[item.Item].IsMatch():
		return nil, time.Time{}, ErrResting // a new version of the catalogue is being published
	}
	x, asOf, err := l.system.(matchable).currentIndex(ctx, item.Item) // checkMatch has refused the other kinds
	if err != nil {
		return nil, asOf, fmt.Errorf("match %s: %w", item.Item, err)
	}
	defer x.close()
	found, err := x.match(ctx, x.item.checkAge(asOf, l.office.Clock()), people)
	if err != nil {
		return nil, asOf, fmt.Errorf("match %s: %w", item.Item, err)
	}
	return found, asOf, nil
}

// checkMatch checks the source of an item about rolls.
func (m *mapping) checkMatch(c Config) error {
	switch {
	case !m.IsMatch():
	case c.Service != nil:
		return errors.New("a match needs all rows, which a service does not give: use an exported file or a database")
	case len(m.Fields) != 1 || m.NeedsLists():
		return errors.New("a match has only the field name, and no rows or params")
	case c.Database != nil:
		if q := c.Database.Queries[m.Item]; q.SQL != "" || q.Scan == "" || q.Scan == noScan {
			return errors.New("a match has no sql: set scan to a SELECT of subject_id and name for all rows")
		}
	}
	return nil
}

func (x *index) match(
	ctx context.Context, tooOld error, people iter.Seq2[string, string],
) ([]exchange.Presence, error) {
	if err := indexEvidence(cmp.Or(tooOld, x.item.hold(x.size), x.incomplete())).certify(allRows); err != nil {
		return nil, err
	}
	quarantine := x.quarantine.indexed()
	doubtful := x.doubtful.indexed()
	var found []exchange.Presence
	for id, name := range people {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		rows, doubt, err := x.lookupWith(quarantine, doubtful, x.item.keys(id), name)
		switch {
		case errors.Is(err, diskmap.ErrStorage):
			return nil, err
		case errors.Is(doubt, ErrHeld) && doubt != errLostRow: // the reference has changed meanwhile
			return nil, doubt
		case err != nil:
			found = append(found, exchange.PresenceUnsure)
		default:
			found = append(found, x.item.presence(rows, indexEvidence(doubt), name))
		}
	}
	return found, ctx.Err()
}

// presence judges one person's rows as a lookup does, and then compares the name.
func (m *mapping) presence(rows []indexed, e evidence, name string) exchange.Presence {
	records := make([]record, len(rows))
	for i, r := range rows {
		records[i].status = r.status
		if len(r.values) > 0 {
			records[i].values = map[exchange.Field]string{exchange.MatchField: r.values[0]}
		}
	}
	records, err := m.recordsInForce(records)
	if err != nil || len(rows) > maxSubjectRows || e.certify(m.claimOf(records)) != nil {
		return exchange.PresenceUnsure
	}
	if len(records) == 0 {
		return exchange.PresenceAbsent
	}
	result := exchange.PresenceUnsure // a blank cell is the holder's fault, and no sign of an invented name
	for _, r := range records {
		cell, hasColumn := r.values[exchange.MatchField]
		if !hasColumn || normalize.Text(cell) != "" {
			result = exchange.PresenceOtherName
		}
		stored, bad := m.convert(m.Fields[0], cell)
		if same, _ := normalize.Equal("text", stored, name); same && bad == nil { // incomparable is not the same
			return exchange.PresenceFound
		}
	}
	return result
}
