//go:build e2e

package database_test

import (
	"strings"
	"sync"
	"testing"

	"xinqiao/exchange/internal/supply/source"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/testkit/wait"
)

// slowRegister is a PostgreSQL view of owners and tenants, whose lookups take as long as the test says.
type slowRegister struct {
	staged
	schema string
}

// checkSlowLookups runs its parts side by side, because they mostly wait for the server.
func (r liveRegister) checkSlowLookups(t *testing.T) {
	var parts sync.WaitGroup
	for name, check := range map[string]func(slowRegister){
		"slow_total": slowRegister.checkSlowTotal, "slow_change": slowRegister.checkSlowChange,
		"slow_scan": slowRegister.checkSlowScan, "slow_state": slowRegister.checkSlowScanWithState,
		"slow_sample": slowRegister.checkSlowSample, "slow_return": slowRegister.checkSlowReturn,
	} {
		parts.Go(func() { t.Run(name, func(t *testing.T) { check(r.slowRegister(t, name)) }) })
	}
	parts.Wait()
}

// slowRegister has 100 people. The last five, who include IDA, are owners.
func (r liveRegister) slowRegister(t *testing.T, schema string) slowRegister {
	s := slowRegister{r.staged(t), schema}
	s.Item.Rows = nil
	s.Counts = &source.RowCounts{}
	var people []string
	for _, row := range hundredHomes() {
		people = append(people, "('"+row[0]+"')")
	}
	s.exec(`CREATE SCHEMA @; CREATE TABLE @.delay AS SELECT 0.0 AS seconds;
		CREATE TABLE @.people (id) AS VALUES ` + strings.Join(people, ", ") + `;
		CREATE TABLE @.homes (id) AS VALUES ` + strings.Join(people[95:], ", ") + `;
		CREATE VIEW @.tenure AS SELECT id AS subject_id, 7 AS area,
			CASE WHEN id IN (SELECT id FROM @.homes) THEN 'owner' ELSE 'tenant' END AS cert FROM @.people;
		GRANT USAGE ON SCHEMA @ TO exchange; GRANT SELECT ON @.tenure, @.delay TO exchange`)
	return s
}

func (s slowRegister) exec(statement string) { s.db.exec(strings.ReplaceAll(statement, "@", s.schema)) }

func (s slowRegister) delay(seconds string) { s.exec("UPDATE @.delay SET seconds = " + seconds) }

// start opens the source, and waits for its scan.
func (s slowRegister) start(condition, options string) {
	s.T.Helper()
	s.query(strings.ReplaceAll("SELECT t.* FROM pg_sleep((SELECT seconds FROM @.delay)), @.tenure t "+
		"WHERE subject_id = ?"+condition, "@", s.schema), "SELECT * FROM "+s.schema+".tenure", options)
	awaitScan(s.T, s.Sources)
}

// checkSlowTotal has a server that is busy with the very reload that empties the table behind a total.
func (s slowRegister) checkSlowTotal() {
	s.start("", "")
	s.wantCheck("")
	s.Want(IDA, "cert", "owner")
	s.exec("DELETE FROM @.homes")
	s.delay("0.13")
	s.Want(IDA, "cert", Held)
}

// checkSlowChange leaves no time to find out that only one subject has changed.
func (s slowRegister) checkSlowChange() {
	s.start("", "")
	s.exec("DELETE FROM @.homes WHERE id = '" + IDA + "'")
	s.delay("0.7")
	s.Want(IDA, "cert", Held)
}

// checkSlowScan has a database that is already too slow when it is scanned.
func (s slowRegister) checkSlowScan() {
	s.delay("0.4")
	s.start("", "")
	if c := s.wantCheck("totals not_fine"); !strings.Contains(c.Detail, "Add an index") {
		s.T.Error(c.Detail)
	}
	s.Want(IDA, "cert", "owner")
	s.exec("DELETE FROM @.homes WHERE id = '" + IDA + "'")
	s.Want(IDA, "cert", Held)
	s.delay("0")
	s.start("", "")
	s.wantCheck("")
	s.Want(IDA, "cert", "tenant")
}

// checkSlowScanWithState compares as many subjects as there is time for.
func (s slowRegister) checkSlowScanWithState() {
	s.exec("INSERT INTO @.homes VALUES ('" + Numbered(0) + "')") // so the first two controls are owners
	s.delay("0.4")
	s.start("", "state: SELECT true AS ready")
	s.wantCheck("")
	s.exec("DELETE FROM @.homes WHERE id = '" + IDA + "'")
	s.Want(IDA, "cert", "tenant")
	s.exec("DELETE FROM @.homes")
	s.Want(Numbered(98), "cert", Held)
}

// checkSlowSample has a lookup that leaves out rows of the scan, so that only the sample can show a loss.
func (s slowRegister) checkSlowSample() {
	s.start(" AND area > 0", "")
	s.exec("DELETE FROM @.people WHERE id = '" + IDA + "'")
	s.delay("0.7") // too slow for the subjects that are needed
	s.Want(IDA, "cert", Held)
}

// checkSlowReturn has all of the missing subjects back, but no time to see that.
func (s slowRegister) checkSlowReturn() {
	s.start("", "")
	s.exec("CREATE TABLE @.kept AS TABLE @.people; DELETE FROM @.people")
	s.Want(IDNone, "cert", Held)
	wait.Until(s.T, "the scan of the empty table", func() bool { return s.Reports()[0].Rows == 0 })
	s.exec("INSERT INTO @.people TABLE @.kept")
	s.delay("0.4")
	s.Want(IDNone, "cert", Held)
}
