package broker

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// earlierReads recovers from the ledger the reads that this holder served today before a daily limit was published.
//
// Accounts exist only while a limit does: keeping one for every operator and unit would serialise their requests.
// The ledger commits an access only under the current rules and restrictions, so every read after their publication
// is in an account, and every other read precedes them on the ledger.
type earlierReads struct {
	member *local.Member

	mu       sync.Mutex // protects the fields below
	dayStart time.Time
	scanned  uint64                       // the day's leaves below this index are in reads
	reads    map[dailyCounter][]gm.Digest // digests of request ids, as in account.draws
}

// dailyCounter identifies the reads of an item by an operator or, if operator is empty, by a unit.
type dailyCounter struct {
	requester exchange.Dept
	item      exchange.Item
	operator  exchange.Operator
	unit      exchange.Unit
}

// addTo adds to a daily account the reads that precede bundle, the fact that sets its limit. The account may be nil.
func (e *earlierReads) addTo(a *account, counter dailyCounter, bundle *ledger.Fact) error {
	if a == nil {
		return nil
	}
	dayStart := a.until.Add(-24 * time.Hour)
	if bundle.Time.Before(dayStart) {
		return nil
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.dayStart.Equal(dayStart) {
		e.dayStart, e.scanned, e.reads = dayStart, 0, map[dailyCounter][]gm.Digest{}
	}
	if err := e.scan(bundle.Version); err != nil {
		return fmt.Errorf("count today's earlier reads: %w", err)
	}
	a.earlier = e.reads[counter]
	return nil
}

// scan reads the day's unscanned leaves below end, newest first. The caller holds mu.
func (e *earlierReads) scan(end uint64) error {
	for i := end; i > e.scanned; i-- {
		leaf, entry, err := e.member.EntryAt(i - 1)
		if errors.Is(err, ledger.ErrArchived) {
			break
		} else if err != nil {
			return err
		}
		if leaf.At().Before(e.dayStart) {
			break
		}
		a := entry.Access
		if a == nil || a.Holder != e.member.Self || a.Outcome == exchange.Refused || leaf.Result != ledger.Committed {
			continue
		}
		if err := e.record(entry); err != nil {
			return err
		}
	}
	e.scanned = max(e.scanned, end)
	return nil
}

// record files an access under its operator and its unit. Without its body, as after an erasure, both are unknown.
func (e *earlierReads) record(entry ledger.Entry) error {
	body, gap, err := e.member.BodyOf(entry)
	if err != nil || gap != "" {
		return err
	}
	q, err := local.ReadUnverified(body.Request)
	if err != nil {
		return err
	}
	for _, counter := range []dailyCounter{operatorCounter(q), unitCounter(q)} {
		e.reads[counter] = append(e.reads[counter], e.member.Engine.Sum(q.ID[:]))
	}
	return nil
}

func operatorCounter(q decision.Request) dailyCounter {
	return dailyCounter{requester: q.Requester, item: q.Item, operator: q.Operator.Operator}
}

func unitCounter(q decision.Request) dailyCounter {
	return dailyCounter{requester: q.Requester, item: q.Item, unit: q.Operator.Unit}
}
