package database

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database/internal/dialect"
	"xinqiao/exchange/internal/supply/source/internal/realtime"
	"xinqiao/exchange/internal/supply/source/quality"
)

// checker keeps what a database has shown about one item's query. The checks that would cost each lookup a round trip
// are repeated only by probes and scans.
type checker struct {
	query Query
	item  *source.Mapping
	rules rules

	noPolicy atomic.Bool // checkPolicies has passed
	dated    atomic.Bool // the state query last gave the time of the data
	mariadb  mariadbMemory

	mu        sync.Mutex // protects what follows
	inspected bool
	found     dialect.Findings
	age       dialect.Finding // of the last transaction
}

func (t *finder) newChecker(q Query, item *source.Mapping) *checker {
	c := &checker{query: q, item: item, rules: newRules(t.config, q)}
	c.found[dialect.Totals] = reloadFinding(q)
	c.found[dialect.Warnings] = noWarnings()
	t.checkers[item.Item] = c
	return c
}

func (c *checker) note(topic dialect.Topic, f dialect.Finding) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.found[topic] = f
}

func (c *checker) noteAge(f dialect.Finding) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.age = f
}

func (c *checker) isInspected() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.inspected
}

// inspect repeats the checks that need the system catalogue. It fails only if the database cannot be reached.
func (t *finder) inspect(parent context.Context, c *checker) error {
	c.noPolicy.Store(false)
	c.mariadb.forget()
	// A slow catalogue must leave the lookup its time. The next scan has longer.
	deadline, _ := parent.Deadline()
	ctx, cancel := context.WithTimeout(parent, realtime.Until(deadline)/2)
	defer cancel()
	var unreachable error
	ask := func(statement string) ([][]string, error) {
		if unreachable != nil {
			return nil, unreachable
		}
		tx, _, err := t.open(ctx, sql.LevelDefault, false) // of its own, because an error may abort it
		if err != nil {
			unreachable = err
			return nil, err
		}
		defer func() { _ = tx.Rollback() }() // there is nothing to commit
		_, rows, err := tx.selectRows(ctx, statement, math.MaxInt)
		return rows, err
	}
	var found dialect.Findings
	if t.isMariaDB() {
		found = c.mariadb.inspect(ask)
	} else {
		found = dialect.Inspect(t.db.Driver(), ask, c.inspectedText(), c.selects()...)
	}
	if unreachable != nil && ctx.Err() == nil || parent.Err() != nil {
		return cmp.Or(unreachable, parent.Err())
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if ctx.Err() != nil && c.inspected {
		return nil
	}
	found[dialect.Totals] = c.found[dialect.Totals]
	if t.isMariaDB() {
		found[dialect.Warnings] = c.found[dialect.Warnings] // of the last scan
	}
	c.found = found
	c.inspected = true
	return nil
}

// inspectedText has the names of all that a response can show. A query may select the fields with an asterisk.
func (c *checker) inspectedText() string {
	text := cmp.Or(c.query.SQL, c.query.Scan) + " " + source.SubjectColumn
	for _, f := range c.item.Fields {
		text += " " + string(f.Name)
	}
	return text
}

// selects returns the item's lookup and scan, as far as it has them.
func (c *checker) selects() []string {
	return slices.DeleteFunc([]string{c.query.SQL, c.query.Scan}, func(s string) bool { return s == "" || s == noScan })
}

// findings returns the current findings, with the owner's declarations applied. A transaction passes its own age,
// because a balancer may send each to another server.
func (c *checker) findings(age dialect.Finding, dated bool) dialect.Findings {
	c.mu.Lock()
	found := c.found
	c.mu.Unlock()
	lag := &found[dialect.Lag]
	if lag.Result == dialect.Fine || age.Certain {
		*lag = age
	}
	if dated && lag.Result != dialect.Fine {
		*lag = dialect.Finding{Result: dialect.Fine, Cause: exchange.Messagef("the state query dates the data")}
	}
	for topic := range found {
		found[topic] = c.rules[topic].settle(found[topic])
	}
	return found
}

func (c *checker) latestFindings() dialect.Findings {
	c.mu.Lock()
	age := c.age
	c.mu.Unlock()
	return c.findings(age, c.dated.Load())
}

// withheld returns ErrHeld if the findings do not allow the responses in a scope.
func (c *checker) withheld(found dialect.Findings, scope dialect.Scope) error {
	for topic, f := range found {
		if r := c.rules[topic]; r.withholds(f) >= scope {
			return source.HeldBecause(r.describe(dialect.Topic(topic), f).Message())
		}
	}
	return nil
}

// report returns the checks for the item's report. probed is the error of its last probe.
func (c *checker) report(probed error) (checks []quality.Check) {
	if !c.isInspected() {
		return nil
	}
	found := c.latestFindings()
	if refusal, ok := errors.AsType[refusedQuery](probed); ok {
		found[refusal.topic] = refusal.finding
	}
	for topic, f := range found {
		if dialect.Topic(topic) != dialect.Totals || f.Result != dialect.Fine { // it is no check of the server
			checks = append(checks, c.rules[topic].describe(dialect.Topic(topic), f))
		}
	}
	return checks
}

// refusedQuery is an error that is also the result of a check.
type refusedQuery struct {
	error
	topic   dialect.Topic
	finding dialect.Finding
}

func (r refusedQuery) Unwrap() error { return r.error }

// reloadFinding says whether an item's settings rule out a total over a table that is half loaded. Comparisons cannot,
// because the load may have stopped before the first scan, or lack only a few rows.
func reloadFinding(q Query) dialect.Finding {
	if q.CoversReloads() {
		return dialect.Finding{Result: dialect.Fine}
	}
	return dialect.Finding{
		Cause: exchange.Messagef("any value may be a total over a table that a job has only partly reloaded"),
		Remedy: exchange.Messagef(`Beside the item's sql or scan, add a state query, or "stored_rows: true" if no ` +
			`value is computed from other rows, or "never_reloaded: true" if its tables are never emptied and loaded ` +
			`again (item add --declare stored-rows or never-reloaded)`)}
}

// CheckTotals notes whether anything would show that the table behind a lookup has been emptied. s is the scan in
// force, if there is one.
func (q *query) checkTotals(s *scan) {
	if q.State != "" || !q.CoversReloads() { // reloadFinding stands
		return
	}
	f := dialect.Finding{Result: dialect.Fine}
	switch {
	case s == nil && q.unscannable():
		f = dialect.Finding{Cause: exchange.Messagef("the item has neither a scan that works nor a state query, " +
			`so an emptied table would give "no record" or a total of zero`)}
	case s != nil && s.slow && (!q.StoredRows || q.filtered || q.limited):
		cause := exchange.Messagef("lookups are so slow that a response cannot " +
			"compare enough other subjects with the last scan, which would show an unfinished reload")
		f = dialect.Finding{Result: dialect.NotFine, Cause: cause, PerLookup: true}
	}
	q.checker.note(dialect.Totals, f)
}

// spellingChecks fails an item whose state query stands in for a scan that cannot be derived. That query shows an
// emptied table, but not a row whose identifier the lookup misses. Any value may be a total that lacks such a row.
func (q *query) spellingChecks() []quality.Check {
	if q.State == "" || q.checker.query.Scan == noScan || q.scanned.Load() != nil || !q.unscannable() {
		return nil
	}
	return []quality.Check{newCheck("identifiers", dialect.Finding{
		Cause: exchange.Messagef("without a scan query, damaged or unusually spelled identifiers are not found"),
		Remedy: exchange.Messagef(`Give the item a scan query or, if every identifier is stored in its standard form, ` +
			`add "scan: none" beside its sql`)}, q.checker.rules[dialect.Totals].affects)}
}

// Checks implements source.Inspector.
func (t *finder) Checks(item exchange.Item, probed error) []quality.Check {
	return t.checkers[item].report(probed)
}

// newCheck turns a finding into what the operator reads.
func newCheck(name string, f dialect.Finding, withholds dialect.Scope) quality.Check {
	c := quality.Check{Name: name, Grant: f.Grant,
		Result:    [...]quality.CheckResult{quality.CheckUnknown, quality.CheckFine, quality.CheckNotFine}[f.Result],
		Withholds: [...]quality.Withholding{"", quality.WithholdsAbsences, quality.WithholdsAll}[withholds]}
	return c.Explained(f.Cause, f.Remedy)
}
