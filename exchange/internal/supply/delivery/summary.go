package delivery

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/misuse"
	"xinqiao/policy/profile"
)

const (
	// lawWithin limits the wait for the ledger's baseline.
	lawWithin = 10 * time.Second
	// reportWithin is how long Report tries a delivery at every call. Afterwards it doubles the pauses.
	reportWithin = time.Minute
)

// ScreenWith shows every identifier of a table to the function that screen returns for the table's operator. Call it
// before the first delivery.
func (l *Log) ScreenWith(screen func(exchange.Operator) func(t *misuse.Table, id string)) {
	l.screen = &screen
}

// collector returns a function that adds a row's identifiers to a set and to its summary.
func (l *Log) collector(people *set, operator exchange.Operator) (func(identifiers []string), error) {
	ctx, cancel := context.WithTimeout(context.Background(), lawWithin)
	defer cancel()
	law, err := l.member.Law(ctx)
	if err != nil {
		return nil, err
	}
	note := func(*misuse.Table, string) {}
	if l.screen != nil {
		note = (*l.screen)(operator)
	}
	isMinor := minorsAt(law, l.member.Clock())
	return func(identifiers []string) {
		people.summary.Rows++
		if slices.ContainsFunc(identifiers, isMinor) {
			people.summary.Children++
		}
		for _, id := range identifiers {
			people.add(id)
			note(&people.summary, id)
		}
	}, nil
}

// minorsAt returns a test of whether an identifier is a minor's. It goes by the date in a citizen number. Of the other
// documents, only a birth certificate implies an age.
func minorsAt(law profile.Profile, now time.Time) func(id string) bool {
	adultYear := strconv.Itoa(now.Year() - law.FullAge - 1) // spares most rows the parsing of a date
	return func(id string) bool {
		if len(id) != 18 {
			return strings.HasPrefix(id, string(exchange.BirthCertificate))
		}
		if id[6:10] < adultYear {
			return false
		}
		born, known := exchange.Subject{Kind: exchange.Person, ID: id}.Born()
		years := exchange.FullYears(born, now)
		return known && years >= 0 && policy.AgeAt(law, years) != policy.Adult
	}
}

func (l *Log) operatorOf(holder exchange.Dept, entry ledger.ID) (exchange.Operator, error) {
	raw, ok, err := l.member.Body(holder, entry)
	if err != nil || !ok {
		return "", err
	}
	body, err := ledger.ReadBody(raw)
	return body.Operator, err
}

// Report passes the summary of each newly indexed delivery to flag, with its ledger index. It does so at least once,
// also across a restart or a takeover.
func (l *Log) Report(ctx context.Context, flag func(index uint64, t misuse.Table) error) error {
	now := l.member.Clock()
	return l.unreported.Fire(ctx, now, lockName, func(t records.Timer) ([]records.Change, error) {
		h, found, err := l.index.headers.Get(t.Key)
		if err != nil || !found {
			return nil, err
		}
		index, committed, err := l.committed(splitKey(t.Key))
		if err != nil {
			return nil, err
		}
		if committed {
			if err := flag(index, h.Summary); !exchange.Is(err, exchange.Unavailable) {
				return nil, err
			}
		}
		// A holder stores the index before its entry, which may come later or never.
		t.At = now.Add(max(time.Second, now.Sub(time.UnixMilli(h.Indexed))-reportWithin))
		return []records.Change{l.unreported.Set(t)}, nil
	})
}
