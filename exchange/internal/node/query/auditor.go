package query

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strconv"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/ledger/index"
	"xinqiao/policy"
)

// An Auditor reads accesses for the console. Methods that take an officer record the read first.
type Auditor struct {
	reader   Reader
	notices  notice.Library
	past     *decision.Reader // caches replaced facts apart from those that exchanges need
	aliasKey gm.Digest
}

// NewAuditor returns an Auditor.
func NewAuditor(l *Ledger, notices notice.Library) (Auditor, error) {
	key, err := l.host.ID.Keys.LocalTag("alias", nil)
	past := decision.NewReader(l.host.ID.Engine, l.host.Ledger.Origin(), l.host.Log)
	return Auditor{l.Console(), notices, past, key}, err
}

func (a Auditor) record(ctx context.Context, officer, action string, entries int, about map[string]string,
	subject string) error {
	read := exchange.Viewing{Action: action, Entries: entries, Sight: a.reader.sight, By: officer, For: about}
	return a.reader.query.services.Views.Record(ctx, read, subject)
}

// Names lists the departments and purposes.
func (a Auditor) Names(ctx context.Context) (audit.Names, error) {
	vocabulary, err := a.reader.query.services.Member.RuleVocabulary(ctx)
	names := audit.Names{Purposes: vocabulary.Purposes}
	for dept, m := range a.reader.query.host.Members() {
		names.Departments = append(names.Departments, policy.Term{Code: string(dept), ZH: m.Name, EN: m.NameEN})
	}
	slices.SortFunc(names.Departments, func(a, b policy.Term) int { return cmp.Compare(a.Code, b.Code) })
	return names, err
}

// Rows returns the entries at the indices, except those that the index lacks. about describes the read.
func (a Auditor) Rows(ctx context.Context, officer string, indices []uint64,
	about map[string]string) ([]exchange.LedgerRow, error) {
	rows, err := a.rowsAt(indices)
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	if err := a.record(ctx, officer, "search", len(rows), about, ""); err != nil {
		return nil, err
	}
	return rows, nil
}

func (a Auditor) rowsAt(indices []uint64) ([]exchange.LedgerRow, error) {
	l := a.reader.query
	check, err := l.guard("node.Rows")
	if err != nil {
		return nil, err
	}
	var rows []exchange.LedgerRow
	for _, at := range indices {
		if row, ok := l.index.Row(at); ok {
			rows = append(rows, row)
		}
	}
	if err := cmp.Or(check(), l.shown(rows)); err != nil {
		return nil, err
	}
	return rows, nil
}

// Export returns the newest rows that match q, at most limit.
func (a Auditor) Export(ctx context.Context, officer string, q exchange.LedgerQuery,
	limit int) (rows []exchange.LedgerRow, err error) {
	l := a.reader.query
	finder, err := a.prepare(ctx, &q, true)
	if err != nil {
		return nil, err
	}
	for q.Page = (exchange.Page{Limit: 200}); len(rows) < limit; {
		page, next, err := finder.Search(q)
		if err = cmp.Or(err, l.shown(page), ctx.Err()); err != nil {
			return nil, err
		}
		if q.ByDetail() {
			page = slices.DeleteFunc(page, func(r exchange.LedgerRow) bool { return !known(r) })
		}
		if rows, q.Page.Cursor = append(rows, page...), next; next == "" {
			break
		}
	}
	rows = rows[:min(len(rows), limit)]
	if err := a.record(ctx, officer, "export", len(rows), q.Looked(), q.Subject); err != nil {
		return nil, err
	}
	return rows, nil
}

// prepare checks that the index can answer q in full.
func (a Auditor) prepare(ctx context.Context, q *exchange.LedgerQuery, details bool) (index.Finder, error) {
	if err := a.reader.query.whole("node.Audit"); err != nil {
		return index.Finder{}, err
	}
	if details || q.ByDetail() {
		if _, err := a.reader.checkDetails(ctx, "node.Audit", *q); err != nil {
			return index.Finder{}, err
		}
	}
	return a.reader.finder(ctx, q)
}

// scan passes the rows that match q to read. After an error, read may have got only some of them.
func (a Auditor) scan(q exchange.LedgerQuery, details bool, read func(iter.Seq[index.Match]) error) error {
	return a.find(q, details, func(f index.Finder, q exchange.LedgerQuery) error { return read(f.Matches(q)) })
}

// find is scan for a read that searches the index itself.
func (a Auditor) find(q exchange.LedgerQuery, details bool, read func(index.Finder, exchange.LedgerQuery) error) error {
	check := a.reader.query.index.Guard()
	finder, err := a.prepare(context.Background(), &q, details)
	if err != nil {
		return err
	}
	return cmp.Or(read(finder, q), check())
}

// Span returns the times of the first and last row that match q, or zero times.
func (a Auditor) Span(q exchange.LedgerQuery) (first, last time.Time, err error) {
	err = a.find(q, false, func(f index.Finder, q exchange.LedgerQuery) error {
		first, last = f.Span(q)
		return nil
	})
	return first, last, err
}

// Histogram counts the rows that match q in each period.
func (a Auditor) Histogram(q exchange.LedgerQuery, p audit.Periods) (counts []audit.Counts, err error) {
	err = a.find(q, false, func(f index.Finder, q exchange.LedgerQuery) error {
		counts = audit.Histogram(f, q, p)
		return nil
	})
	return counts, err
}

// Breakdown counts the accesses that match q by holder, item and operator.
func (a Auditor) Breakdown(q exchange.LedgerQuery) (b index.Breakdown, err error) {
	err = a.find(q, true, func(f index.Finder, q exchange.LedgerQuery) error {
		b = f.Breakdown(q)
		return nil
	})
	return b, err
}

// Sorted returns a page of the rows that match q. Like a search, it is recorded if it leads to a person.
func (a Auditor) Sorted(ctx context.Context, officer string, q exchange.LedgerQuery,
	order audit.Order) ([]exchange.LedgerRow, error) {
	var indices []uint64
	details := order.By == audit.ByOperator || order.By == audit.ByItem
	err := a.scan(q, details, func(rows iter.Seq[index.Match]) error {
		indices = audit.Sort(rows, order)
		return nil
	})
	if err != nil {
		return nil, err
	}
	rows, err := a.rowsAt(indices)
	if err != nil {
		return nil, err
	}
	if q.ByDetail() {
		rows = slices.DeleteFunc(rows, func(r exchange.LedgerRow) bool { return !known(r) })
	}
	if q.OfPerson() {
		if err := a.record(ctx, officer, "search", len(rows), q.Looked(), q.Subject); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

// Usage counts the accesses that match q by party, item, reason and operator. about describes the read.
func (a Auditor) Usage(ctx context.Context, officer string, q exchange.LedgerQuery,
	about map[string]string) (usage audit.Usage, err error) {
	missing, err := a.reader.query.missing(ctx, q)
	if err != nil {
		return usage, err
	}
	err = a.scan(q, true, func(rows iter.Seq[index.Match]) error {
		if err := a.record(ctx, officer, "search", 0, about, ""); err != nil {
			return err
		}
		usage = audit.Tally(rows)
		usage.Missing = missing
		return nil
	})
	return usage, err
}

// Subject returns the subject of an access, so that the console can search for them. It must not be shown.
func (a Auditor) Subject(at uint64) (string, error) {
	body, err := a.reader.Detail(at)
	return body.Subject.Key(), err
}

// RecordReveals records that an officer is about to get the subjects of rows, as in an evidence file.
func (a Auditor) RecordReveals(ctx context.Context, officer string, rows []exchange.LedgerRow, reason string) error {
	subjects := map[string]bool{}
	for _, row := range rows {
		body, ok, err := a.reader.body(row)
		if err != nil {
			return err
		}
		if ok {
			subjects[body.Subject.Key()] = true
		}
	}
	if len(subjects) == 0 {
		return nil
	}
	about := map[string]string{"reveal": reason, "entry": strconv.FormatUint(rows[0].Index, 10)}
	if len(rows) > 1 {
		about["entry"] += " … " + strconv.FormatUint(rows[len(rows)-1].Index, 10)
	}
	return a.record(ctx, officer, "show", len(subjects), about, "")
}

// Reveal returns the subject of an access. The record names the entry and not the subject, so that it does not
// outlast an erasure.
func (a Auditor) Reveal(ctx context.Context, officer string, at uint64, reason string) (string, error) {
	id, err := a.Subject(at)
	if err == nil {
		about := map[string]string{"entry": strconv.FormatUint(at, 10), "reveal": reason}
		err = a.record(ctx, officer, "show", 1, about, "")
	}
	if err != nil {
		return "", err
	}
	return id, nil
}
