package audit

import (
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/index"
)

// Restrict saves memory if only one subject will be searched for, or none if it is empty. Call it before Add.
func (a *Audit) Restrict(subject string) { a.only = &subject }

func (a *Audit) names(p index.TablePart, subject string) bool {
	return subject != "" && p.Has(a.engine, a.Identifiers(subject)...)
}

// readTable reads the index that follows an access in a department's disclosure. Only a party's index counts.
func (a *Audit) readTable(d reader, by exchange.Dept, x *access, parts uint32) error {
	x.indexed = parts > 0
	for range parts {
		var sealed []byte
		if err := d.next(&sealed); err != nil {
			return err
		}
		var part index.TablePart
		raw, err := a.open(x.id, sealed)
		if err != nil || canon.Unmarshal(raw, &part) != nil || by != x.Holder && by != x.Requester {
			x.indexed = false
			continue
		}
		x.indexed = x.indexed && !part.Partial
		if a.only == nil || a.names(part, *a.only) {
			x.table = append(x.table, part)
		}
	}
	return nil
}

func (x *access) deliveredTable() bool {
	return x.detail != nil && x.detail.Subject.Kind.IsGroup() && x.Outcome == exchange.Allowed &&
		x.row.Result == ledger.Committed.String()
}

// tablesWith returns the deliveries in which either party has indexed a subject.
func (a *Audit) tablesWith(subject string) (indices []uint64) {
	names := func(p index.TablePart) bool { return a.names(p, subject) }
	for at, x := range a.accesses {
		if x.deliveredTable() && slices.ContainsFunc(x.table, names) {
			indices = append(indices, at)
		}
	}
	return indices
}

// ReportFor is Report for the period of a search. For a search by subject it also sets Unindexed.
func (a *Audit) ReportFor(q exchange.LedgerQuery) Report {
	r := a.Report(Period{From: q.From, To: q.To})
	for at, x := range a.accesses {
		if q.Subject != "" && r.Period.has(x.row.Time) && x.deliveredTable() && !x.indexed {
			r.Unindexed = append(r.Unindexed, at)
		}
	}
	slices.Sort(r.Unindexed)
	return r
}
