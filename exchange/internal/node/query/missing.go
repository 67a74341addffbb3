package query

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

// Console returns the reader for the console, whose pages show a partial result and name the members that it lacks.
func (l *Ledger) Console() Reader { return Reader{query: l, sight: exchange.ByOfficer, partial: true} }

// Missing names the members whose accesses a search for q may lack. Call it before the search.
func (a Reader) Missing(ctx context.Context, q exchange.LedgerQuery) (exchange.Missing, error) {
	if !q.ByDetail() {
		return exchange.Missing{}, nil
	}
	return a.query.missing(ctx, q)
}

// missing names the members that have not returned, since a restore, details of accesses that may match q.
func (l *Ledger) missing(ctx context.Context, q exchange.LedgerQuery) (exchange.Missing, error) {
	m, err := l.services.Recovery.Missing(ctx)
	excluded := func(member exchange.Dept) bool {
		return q.Kind == ledger.KindView.String() ||
			slices.ContainsFunc([]exchange.Dept{q.Dept, q.Requester, q.Holder, q.Party}, func(list exchange.Dept) bool {
				named := strings.Split(string(list), ",")
				return list != "" && !slices.Contains(named, string(member)) &&
					!slices.Contains(named, string(l.host.Config.Department))
			})
	}
	m.Awaited = slices.DeleteFunc(m.Awaited, excluded)
	m.Removed = slices.DeleteFunc(m.Removed, excluded)
	return m, err
}

// lackingDetails names, for an evidence file, the members that have not returned their details since a restore.
func (l *Ledger) lackingDetails(ctx context.Context) (verify.Partial, error) {
	m, err := l.services.Recovery.Missing(ctx)
	return verify.Partial{Awaited: m.Awaited, Removed: m.Removed}, err
}

// checkDetails refuses a read of access details while they are unreliable. A node that is behind may have some that
// have been erased, and a restored node lacks the newer ones until the other parties have returned them.
func (a Reader) checkDetails(ctx context.Context, op string, q exchange.LedgerQuery) (exchange.Missing, error) {
	m, err := a.query.missing(ctx, q)
	switch {
	case err != nil:
		return m, err
	case !a.query.cluster.CaughtUp():
		return m, cluster.NotCaughtUp(op)
	case len(m.Awaited) > 0 && q.ByDetail() && !q.Partial && !a.partial:
		return m, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeIndexing, Op: op,
			Msg: fmt.Sprintf("the result would be incomplete: this node was restored, "+
				"and is waiting for the details of newer accesses from %v", m.Awaited),
			Hint: "retry when their nodes are running, or ask for a partial result (partial, or --partial)"}
	}
	return m, nil
}
