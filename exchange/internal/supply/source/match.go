package source

import (
	"cmp"
	"context"
	"errors"
	"iter"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source/internal/diskmap"
)

// checkMatch checks the source of an item about rolls.
func (m *Mapping) checkMatch(spec ItemSpec) error {
	switch {
	case !m.IsMatch():
	case spec.Access == CallsService:
		return errors.New("a match needs all rows, which a service does not give: use an exported file or a database")
	case len(m.Fields) != 1 || m.NeedsLists():
		return errors.New("a match has only the field name, and no rows or params")
	case spec.Access == RunsQuery && !spec.ScansOnly:
		return errors.New("a match has no sql: set scan to a SELECT of subject_id and name for all rows")
	}
	return nil
}

// Match returns what the rows say about each person. tooOld is the result of Mapping.CheckAge.
func (x *Index) Match(
	ctx context.Context, tooOld error, people iter.Seq2[string, string],
) ([]exchange.Presence, error) {
	if err := IndexEvidence(cmp.Or(tooOld, x.Mapping.Hold(x.Size), x.incomplete())).Certify(AllRows); err != nil {
		return nil, err
	}
	quarantine := x.quarantine.indexed()
	doubtful := x.doubtful.indexed()
	var found []exchange.Presence
	for id, name := range people {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		rows, doubt, err := x.lookupWith(quarantine, doubtful, x.Mapping.Keys(id), name)
		switch {
		case errors.Is(err, diskmap.ErrStorage):
			return nil, err
		case errors.Is(doubt, ErrHeld) && doubt != errLostRow: // the reference has changed meanwhile
			return nil, doubt
		case err != nil:
			found = append(found, exchange.PresenceUnsure)
		default:
			found = append(found, x.Mapping.presence(rows, IndexEvidence(doubt), name))
		}
	}
	return found, ctx.Err()
}

// presence judges one person's rows as a lookup does, and then compares the name.
func (m *Mapping) presence(rows []IndexedRow, e Evidence, name string) exchange.Presence {
	records := make([]Record, len(rows))
	for i, r := range rows {
		records[i].Status = r.Status
		if len(r.Values) > 0 {
			records[i].Values = map[exchange.Field]string{exchange.MatchField: r.Values[0]}
		}
	}
	records, err := m.RecordsInForce(records)
	if err != nil || len(rows) > MaxSubjectRows || e.Certify(m.ClaimOf(records)) != nil {
		return exchange.PresenceUnsure
	}
	if len(records) == 0 {
		return exchange.PresenceAbsent
	}
	result := exchange.PresenceUnsure // a blank cell is the holder's fault, and no sign of an invented name
	for _, r := range records {
		cell, hasColumn := r.Values[exchange.MatchField]
		if !hasColumn || normalize.Text(cell) != "" {
			result = exchange.PresenceOtherName
		}
		stored, bad := m.Convert(m.Fields[0], cell)
		if same, _ := normalize.Equal("text", stored, name); same && bad == nil { // incomparable is not the same
			return exchange.PresenceFound
		}
	}
	return result
}
