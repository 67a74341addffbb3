package query

import (
	"iter"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/ledger"
	"xinqiao/ledger/index"
)

func accessesDuring(q exchange.LedgerQuery, p audit.Periods) exchange.LedgerQuery {
	q.Kind, q.From, q.To = ledger.KindAccess.String(), p.Start, p.At(p.Count)
	return q
}

// Flows counts the answered requests between all members.
func (a Auditor) Flows(p audit.Periods) (flows map[audit.Pair]int, err error) {
	err = a.scan(accessesDuring(exchange.LedgerQuery{}, p), false, func(rows iter.Seq[index.Match]) error {
		flows = audit.Flows(rows)
		return nil
	})
	return flows, err
}

// Use counts a pair's accesses by item, or for the zero pair all of this department's. The counts lead to no person,
// so the read is not recorded.
func (a Auditor) Use(pair audit.Pair, p audit.Periods) (use audit.Use, err error) {
	q := exchange.LedgerQuery{Requester: pair.Requester, Holder: pair.Holder,
		Party: a.reader.query.host.Config.Department}
	err = a.scan(accessesDuring(q, p), true, func(rows iter.Seq[index.Match]) error {
		use = audit.UseOf(rows, p)
		return nil
	})
	use.Incomplete = p.Start.Before(a.reader.query.index.Missing().Before)
	return use, err
}
