//go:build e2e

package database_test

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/testkit/wait"
)

const allHomes = "SELECT id AS subject_id, cert, area FROM register.staged"

// staged is a staging table on a server that is already running.
type staged struct {
	*Homes
	db  *register
	url string
}

func (r liveRegister) staged(t *testing.T) staged {
	db := *r.db
	db.t = t
	return staged{NewHomes(t), &db, filepath.Join(r.Dir, "url")}
}

// query opens the source. The lookup has ? for the identifier. The owner's declaration is false, so that only the
// node's own comparisons stand between a reload and a wrong answer.
func (s staged) query(lookup, scan, options string) {
	s.T.Helper()
	s.queryUndeclared(lookup, scan, "never_reloaded: true, "+options)
}

func (s staged) queryUndeclared(lookup, scan, options string) {
	s.T.Helper()
	s.Open("{within: 10s, database: {url_file: %q, queries: {%s: {about: person, sql: %q, scan: %q, %s}}}}",
		s.url, Marriage, strings.ReplaceAll(lookup, "?", s.db.identity), scan, options)
}

func (s staged) load(rows ...HomeRow) {
	statement, next := "TRUNCATE register.staged", "; INSERT INTO register.staged VALUES "
	for _, row := range rows {
		statement, next = statement+next+"('"+strings.Join(row[:], "', '")+"')", ", "
	}
	s.db.exec(statement)
}

// await retries as a requester does. No other answer may be signed meanwhile.
func (s staged) await(id, predicate, want string) {
	s.T.Helper()
	wait.For(s.T, "the hold ends", func() error {
		got := s.Ask(id, predicate)
		if got != Held && got != want {
			s.T.Fatalf("%s: got %s (%v), want %s", predicate, got, s.Err, want)
		}
		return s.Err
	})
}

// hundredHomes ends with that of IDA.
func hundredHomes() (rows []HomeRow) {
	for i := range 99 {
		rows = append(rows, HomeRow{Numbered(i), "F1", "80"})
	}
	return append(rows, HomeRow{IDA, "A1", "80.5"})
}

func (r liveRegister) checkWholeData(t *testing.T) {
	r.db.exec("CREATE TABLE register.staged (id varchar(40), cert varchar(40), area varchar(40), co varchar(40)); " +
		"CREATE TABLE register.loads (ready int, as_of varchar(40), row_count int); " +
		"GRANT SELECT ON register.staged TO exchange; GRANT SELECT ON register.loads TO exchange")
	for name, check := range map[string]func(staged){
		"reload":       func(s staged) { s.checkReload(allHomes) },
		"derived scan": func(s staged) { s.checkReload("") },
		"changes":      staged.checkChanges, "state": staged.checkState, "totals in SQL": staged.checkTotalsInSQL,
		"contract":         staged.checkContract,
		"property":         staged.checkProperty,
		"match":            staged.checkMatch,
		"single rows":      staged.checkSingleRows,
		"ordinary primary": staged.checkOrdinaryPrimary,
		"unscanned total":  staged.checkUnscannedTotal,
		"half loaded":      staged.checkHalfLoadedTotal,
	} {
		t.Run(name, func(t *testing.T) {
			s := r.staged(t)
			s.load(hundredHomes()...)
			check(s)
		})
	}
}

func (s staged) checkReload(scan string) {
	s.Counts = &source.RowCounts{}
	restart := func() { s.query(allHomes+" WHERE id = ?", scan, "") }
	restart()
	s.WantTotal(IDNone, NoHome, "true")
	for _, meanwhile := range []func(){func() {}, restart} {
		for _, loaded := range []int{0, 50} {
			s.load(hundredHomes()[:loaded]...)
			meanwhile()
			for _, id := range []string{IDNone, IDA, Numbered(0)} {
				s.WantTotal(id, NoHome, Held)
			}
			if r := s.Reports()[0]; !r.Held {
				s.T.Errorf("%+v", r)
			}
		}
		s.load(hundredHomes()...)
		s.await(IDA, NoHome, "false")
		s.WantTotal(IDNone, NoHome, "true")
	}
	s.load(hundredHomes()[:50]...)
	s.WantTotal(IDA, NoHome, Held)
	s.Must(s.Accept(s.T.Context(), Marriage, 50))
	s.WantTotal(IDA, NoHome, "true")
}

func (s staged) checkChanges() {
	s.query(allHomes+" WHERE id = ? AND cert <> 'F1'", allHomes, "")
	s.WantTotal(Numbered(0), NoHome, "true") // the lookup is narrower than the scan
	s.query(allHomes+" WHERE id = ?", allHomes, "")
	s.Clock.Move(time.Minute)
	s.db.exec("INSERT INTO register.staged VALUES ('" + IDA + " ', 'A2', '1', '')")
	if got := s.Ask(IDA, "count(cert)>=2"); s.Err != nil || got != "true" && !s.AsOf.Equal(Now()) {
		s.T.Errorf("a row that is newer than the scan: %s as of %v, %v", got, s.AsOf, s.Err)
	}
	s.db.exec("DELETE FROM register.staged WHERE cert <> 'F1'")
	if s.await(IDA, NoHome, "true"); !s.AsOf.Equal(s.Clock.Read()) {
		s.T.Errorf("a deletion is signed as of the scan that had the row")
	}
}

func (s staged) checkState() {
	state := func(ready int, at time.Time, rows int) {
		s.db.exec(fmt.Sprintf("DELETE FROM register.loads; INSERT INTO register.loads VALUES (%d, '%s', %d)",
			ready, at.Format(time.RFC3339), rows))
	}
	lastNight := Now().Add(-9 * time.Hour)
	for _, scan := range []string{"none", allHomes} {
		state(1, lastNight.AddDate(0, 0, -1), 100)
		s.query(allHomes+" WHERE id = ?", scan, "state: SELECT * FROM register.loads")
		for _, change := range []func(){
			func() { state(0, lastNight, 100) }, func() { state(1, Now().AddDate(0, 0, 1), 100) },
			func() { s.db.exec("DELETE FROM register.loads") }, func() { state(1, lastNight, 50) },
		} {
			change()
			s.WantTotal(IDNone, NoHome, Held)
		}
		state(1, lastNight, 100)
		if s.await(IDA, NoHome, "false"); !s.AsOf.Equal(lastNight) || s.Reports()[0].Held {
			s.T.Errorf("scan %q: as of %v, %+v", scan, s.AsOf, s.Reports())
		}
	}
}

func (s staged) checkTotalsInSQL() {
	const counts = "SELECT * FROM (SELECT id AS subject_id, '' AS cert, count(*) AS area FROM register.staged " +
		"GROUP BY id) q"
	s.Item.Rows = nil
	s.load(HomeRow{"990102880808003", "OLD-1"}, HomeRow{IDA, "NEW-1"}, HomeRow{IDX, "NEW-2"})
	s.query(counts+" WHERE subject_id = ?", counts, "")
	s.Want(IDA, "area", Ambiguous)
	s.Want(IDX, "area", "1")
	s.query("SELECT p.id AS subject_id, '' AS cert, count(h.id) AS area FROM (SELECT '"+IDX+"' AS id) p "+
		"LEFT JOIN register.staged h ON h.id = p.id WHERE p.id = ? GROUP BY p.id", "", "")
	s.Want(IDX, "area", "1")
	s.load()
	s.Want(IDX, "area", Held)
}

func (s staged) checkProperty() {
	const scan = "SELECT id AS subject_id, cert, area, co FROM register.staged"
	CheckTruthOrError(s.Homes, 3, func(d *DrawnRegister) func(int) {
		lookup := scan + " WHERE id = ? OR co = ?"
		if s.load(d.Rows...); d.Undeclared {
			lookup = allHomes + " WHERE id = ?"
		}
		s.query(lookup, scan, d.Options("co"))
		return func(n int) { s.load(d.Rows[:n]...) }
	})
}

func (r liveRegister) checkDatabaseEncoding(t *testing.T) {
	r.db.exec("CREATE DATABASE euc ENCODING 'EUC_CN' LOCALE 'C' TEMPLATE template0")
	s, url := r.staged(t), strings.Replace(r.db.url("owner", r.db.server), "/postgres?", "/euc?", 1)
	var err error
	s.db.owner, err = sql.Open("pgx", url+"&client_encoding=UTF8")
	s.Must(err)
	defer s.db.owner.Close()
	s.db.exec("CREATE TABLE people AS SELECT '" + IDA + "' AS subject_id, '女' AS cert, 0 AS area; " +
		"GRANT SELECT ON people TO exchange")
	r.useURL(strings.Replace(url, "//owner@", "//exchange@", 1))
	s.Item.Rows = nil
	s.query("SELECT * FROM people WHERE subject_id = ?", "", "")
	s.Want(IDA, "cert", "女")
}

func (r liveRegister) checkOldMariaDBData(t *testing.T) {
	s := r.staged(t)
	s.Item.Rows, s.Item.Fields[1].Type = nil, "date"
	s.db.exec("CREATE TABLE register.old (subject_id char(18), cert varchar(30), area timestamp NULL) " +
		"CHARSET latin1; INSERT INTO register.old VALUES ('" + IDA + "', _latin1'已婚', FROM_UNIXTIME(586969200))")
	for _, zone := range []string{"+00:00", "+08:00"} {
		s.db.exec("SET GLOBAL time_zone = '" + zone + "'")
		s.query("SELECT * FROM register.old WHERE subject_id = ?", "", "")
		s.Want(IDA, "cert", BadValue)
		s.Want(IDA, "area", "1988-08-08") // midnight in summer time
	}
}

func (s staged) checkContract() {
	const all = "SELECT id AS subject_id, cert, area, co AS op FROM register.staged"
	rows := append(hundredHomes(), HomeRow{IDX + "、" + IDOther, "B1", "80"})
	rows[99][3] = "D"
	s.load(rows...)
	s.query(all+" WHERE id = ?", all, `contract: {columns: {op: {confirmed: true, in_force: [""], not_in_force: [D]}}}`)
	s.WantTotal(IDA, NoHome, "true")
	s.WantTotal(IDX, NoHome, "false")
	s.WantTotal(IDOther, NoHome, "false")
	s.db.exec("UPDATE register.staged SET co = 'X' WHERE cert = 'A1'")
	s.WantTotal(IDA, NoHome, Incomplete)
	s.db.exec("UPDATE register.staged SET co = 'D' WHERE cert = 'F1'")
	s.WantTotal(Numbered(1), NoHome, Held)

	// Only the scan sees that two rows are one household.
	const remarked = "SELECT id AS subject_id, cert, area, co AS remark"
	household := fmt.Sprintf("CASE WHEN id IN ('%s', '%s') THEN 'H1' ELSE 'H2' END", IDA, Numbered(0))
	s.load(hundredHomes()...)
	s.db.exec("UPDATE register.staged SET co = 'moved' WHERE cert = 'A1'")
	s.query(remarked+" FROM register.staged WHERE id = ?",
		remarked+", "+household+" AS household_id FROM register.staged",
		"contract: {columns: {remark: {confirmed: true, not_in_force: [moved], household_not_in_force: [moved]}}}")
	s.WantTotal(IDA, NoHome, "true")
	s.WantTotal(Numbered(0), NoHome, Incomplete)
	s.WantTotal(Numbered(1), NoHome, "false")
}

func (s staged) checkMatch() {
	lastNight := Now().Add(-9 * time.Hour)
	s.db.exec("DELETE FROM register.loads; INSERT INTO register.loads VALUES (1, '" +
		lastNight.Format(time.RFC3339) + "', 0)")
	s.Item = MatchItem()
	s.Open("database: {url_file: %q, queries: {%s: {about: roll, scan: %q, state: %q, contract: %s}}}", s.url, Marriage,
		"SELECT id AS subject_id, cert AS name, co FROM register.staged", "SELECT ready, as_of FROM register.loads",
		"{columns: {co: {confirmed: true, not_in_force: [gone]}}}")
	s.WantPresence(IDX, "X1", exchange.PresenceAbsent)
	s.load(append(hundredHomes(), HomeRow{strings.ToLower(IDX), "X1"}, HomeRow{IDX, "X2"},
		HomeRow{IDOther, "B1", "", "gone"}, HomeRow{"9.90305E+17", "C1"})...)
	s.WantPresence(IDX, "X1", exchange.PresenceFound)
	s.WantPresence(IDA, "X1", exchange.PresenceOtherName)
	s.WantPresence(IDOther, "B1", exchange.PresenceAbsent)
	s.WantPresence(IDNone, "C1", exchange.PresenceUnsure)

	s.db.exec("UPDATE register.loads SET ready = 0")
	s.WantMatchError(source.ErrHeld)
	s.db.exec("UPDATE register.loads SET ready = 1")
	s.load(hundredHomes()[:50]...)
	s.WantMatchError(source.ErrHeld)
	s.Must(s.Accept(s.T.Context(), Marriage, 50))
	if asOf := s.WantPresence(IDA, "A1", exchange.PresenceAbsent); !asOf.Equal(lastNight) ||
		!s.Reports()[0].Reliable() {
		s.T.Errorf("as of %v, %+v", asOf, s.Reports())
	}
}
