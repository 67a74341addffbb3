//go:build e2e

package source_test

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/nodetest/wait"
	"xinqiao/exchange/source"
)

const allHomes = "SELECT id AS subject_id, cert, area FROM register.staged"

// staged is a staging table on a server that is already running.
type staged struct {
	*homes
	db  *register
	url string
}

func (r liveRegister) staged(t *testing.T) staged {
	db := *r.db
	db.t = t
	return staged{newHomes(t), &db, filepath.Join(r.dir, "url")}
}

// query opens the source. The lookup has ? for the identifier. The owner's declaration is false, so that only the
// node's own comparisons stand between a reload and a wrong answer.
func (s staged) query(lookup, scan, options string) {
	s.t.Helper()
	s.queryUndeclared(lookup, scan, "never_reloaded: true, "+options)
}

func (s staged) queryUndeclared(lookup, scan, options string) {
	s.t.Helper()
	s.open("{within: 10s, database: {url_file: %q, queries: {%s: {about: person, sql: %q, scan: %q, %s}}}}",
		s.url, marriage, strings.ReplaceAll(lookup, "?", s.db.identity), scan, options)
}

func (s staged) load(rows ...homeRow) {
	statement, next := "TRUNCATE register.staged", "; INSERT INTO register.staged VALUES "
	for _, row := range rows {
		statement, next = statement+next+"('"+strings.Join(row[:], "', '")+"')", ", "
	}
	s.db.exec(statement)
}

// await retries as a requester does. No other answer may be signed meanwhile.
func (s staged) await(id, predicate, want string) {
	s.t.Helper()
	wait.For(s.t, "the hold ends", func() error {
		got := s.ask(id, predicate)
		if got != held && got != want {
			s.t.Fatalf("%s: got %s (%v), want %s", predicate, got, s.err, want)
		}
		return s.err
	})
}

// hundredHomes ends with that of idA.
func hundredHomes() (rows []homeRow) {
	for i := range 99 {
		rows = append(rows, homeRow{numbered(i), "F1", "80"})
	}
	return append(rows, homeRow{idA, "A1", "80.5"})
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
	s.counts = &source.RowCounts{}
	restart := func() { s.query(allHomes+" WHERE id = ?", scan, "") }
	restart()
	s.wantTotal(idNone, noHome, "true")
	for _, meanwhile := range []func(){func() {}, restart} {
		for _, loaded := range []int{0, 50} {
			s.load(hundredHomes()[:loaded]...)
			meanwhile()
			for _, id := range []string{idNone, idA, numbered(0)} {
				s.wantTotal(id, noHome, held)
			}
			if r := s.Reports()[0]; !r.Held {
				s.t.Errorf("%+v", r)
			}
		}
		s.load(hundredHomes()...)
		s.await(idA, noHome, "false")
		s.wantTotal(idNone, noHome, "true")
	}
	s.load(hundredHomes()[:50]...)
	s.wantTotal(idA, noHome, held)
	s.must(s.Accept(s.t.Context(), marriage, 50))
	s.wantTotal(idA, noHome, "true")
}

func (s staged) checkChanges() {
	s.query(allHomes+" WHERE id = ? AND cert <> 'F1'", allHomes, "")
	s.wantTotal(numbered(0), noHome, "true") // the lookup is narrower than the scan
	s.query(allHomes+" WHERE id = ?", allHomes, "")
	s.clock.move(time.Minute)
	s.db.exec("INSERT INTO register.staged VALUES ('" + idA + " ', 'A2', '1', '')")
	if got := s.ask(idA, "count(cert)>=2"); s.err != nil || got != "true" && !s.asOf.Equal(now()) {
		s.t.Errorf("a row that is newer than the scan: %s as of %v, %v", got, s.asOf, s.err)
	}
	s.db.exec("DELETE FROM register.staged WHERE cert <> 'F1'")
	if s.await(idA, noHome, "true"); !s.asOf.Equal(s.clock.read()) {
		s.t.Errorf("a deletion is signed as of the scan that had the row")
	}
}

func (s staged) checkState() {
	state := func(ready int, at time.Time, rows int) {
		s.db.exec(fmt.Sprintf("DELETE FROM register.loads; INSERT INTO register.loads VALUES (%d, '%s', %d)",
			ready, at.Format(time.RFC3339), rows))
	}
	lastNight := now().Add(-9 * time.Hour)
	for _, scan := range []string{"none", allHomes} {
		state(1, lastNight.AddDate(0, 0, -1), 100)
		s.query(allHomes+" WHERE id = ?", scan, "state: SELECT * FROM register.loads")
		for _, change := range []func(){
			func() { state(0, lastNight, 100) }, func() { state(1, now().AddDate(0, 0, 1), 100) },
			func() { s.db.exec("DELETE FROM register.loads") }, func() { state(1, lastNight, 50) },
		} {
			change()
			s.wantTotal(idNone, noHome, held)
		}
		state(1, lastNight, 100)
		if s.await(idA, noHome, "false"); !s.asOf.Equal(lastNight) || s.Reports()[0].Held {
			s.t.Errorf("scan %q: as of %v, %+v", scan, s.asOf, s.Reports())
		}
	}
}

func (s staged) checkTotalsInSQL() {
	const counts = "SELECT * FROM (SELECT id AS subject_id, '' AS cert, count(*) AS area FROM register.staged " +
		"GROUP BY id) q"
	s.item.Rows = nil
	s.load(homeRow{"990102880808003", "OLD-1"}, homeRow{idA, "NEW-1"}, homeRow{idX, "NEW-2"})
	s.query(counts+" WHERE subject_id = ?", counts, "")
	s.want(idA, "area", ambiguous)
	s.want(idX, "area", "1")
	s.query("SELECT p.id AS subject_id, '' AS cert, count(h.id) AS area FROM (SELECT '"+idX+"' AS id) p "+
		"LEFT JOIN register.staged h ON h.id = p.id WHERE p.id = ? GROUP BY p.id", "", "")
	s.want(idX, "area", "1")
	s.load()
	s.want(idX, "area", held)
}

func (s staged) checkProperty() {
	const scan = "SELECT id AS subject_id, cert, area, co FROM register.staged"
	checkTruthOrError(s.homes, 3, func(d *drawnRegister) func(int) {
		lookup := scan + " WHERE id = ? OR co = ?"
		if s.load(d.rows...); d.undeclared {
			lookup = allHomes + " WHERE id = ?"
		}
		s.query(lookup, scan, d.options("co"))
		return func(n int) { s.load(d.rows[:n]...) }
	})
}

func (r liveRegister) checkDatabaseEncoding(t *testing.T) {
	r.db.exec("CREATE DATABASE euc ENCODING 'EUC_CN' LOCALE 'C' TEMPLATE template0")
	s, url := r.staged(t), strings.Replace(r.db.url("owner", r.db.server), "/postgres?", "/euc?", 1)
	var err error
	s.db.owner, err = sql.Open("pgx", url+"&client_encoding=UTF8")
	s.must(err)
	defer s.db.owner.Close()
	s.db.exec("CREATE TABLE people AS SELECT '" + idA + "' AS subject_id, '女' AS cert, 0 AS area; " +
		"GRANT SELECT ON people TO exchange")
	r.useURL(strings.Replace(url, "//owner@", "//exchange@", 1))
	s.item.Rows = nil
	s.query("SELECT * FROM people WHERE subject_id = ?", "", "")
	s.want(idA, "cert", "女")
}

func (r liveRegister) checkOldMariaDBData(t *testing.T) {
	s := r.staged(t)
	s.item.Rows, s.item.Fields[1].Type = nil, "date"
	s.db.exec("CREATE TABLE register.old (subject_id char(18), cert varchar(30), area timestamp NULL) " +
		"CHARSET latin1; INSERT INTO register.old VALUES ('" + idA + "', _latin1'已婚', FROM_UNIXTIME(586969200))")
	for _, zone := range []string{"+00:00", "+08:00"} {
		s.db.exec("SET GLOBAL time_zone = '" + zone + "'")
		s.query("SELECT * FROM register.old WHERE subject_id = ?", "", "")
		s.want(idA, "cert", badValue)
		s.want(idA, "area", "1988-08-08") // midnight in summer time
	}
}

func (s staged) checkContract() {
	const all = "SELECT id AS subject_id, cert, area, co AS op FROM register.staged"
	rows := append(hundredHomes(), homeRow{idX + "、" + idOther, "B1", "80"})
	rows[99][3] = "D"
	s.load(rows...)
	s.query(all+" WHERE id = ?", all, `contract: {columns: {op: {confirmed: true, in_force: [""], not_in_force: [D]}}}`)
	s.wantTotal(idA, noHome, "true")
	s.wantTotal(idX, noHome, "false")
	s.wantTotal(idOther, noHome, "false")
	s.db.exec("UPDATE register.staged SET co = 'X' WHERE cert = 'A1'")
	s.wantTotal(idA, noHome, incomplete)
	s.db.exec("UPDATE register.staged SET co = 'D' WHERE cert = 'F1'")
	s.wantTotal(numbered(1), noHome, held)

	// Only the scan sees that two rows are one household.
	const remarked = "SELECT id AS subject_id, cert, area, co AS remark"
	household := fmt.Sprintf("CASE WHEN id IN ('%s', '%s') THEN 'H1' ELSE 'H2' END", idA, numbered(0))
	s.load(hundredHomes()...)
	s.db.exec("UPDATE register.staged SET co = 'moved' WHERE cert = 'A1'")
	s.query(remarked+" FROM register.staged WHERE id = ?",
		remarked+", "+household+" AS household_id FROM register.staged",
		"contract: {columns: {remark: {confirmed: true, not_in_force: [moved], household_not_in_force: [moved]}}}")
	s.wantTotal(idA, noHome, "true")
	s.wantTotal(numbered(0), noHome, incomplete)
	s.wantTotal(numbered(1), noHome, "false")
}

func (s staged) checkMatch() {
	lastNight := now().Add(-9 * time.Hour)
	s.db.exec("DELETE FROM register.loads; INSERT INTO register.loads VALUES (1, '" +
		lastNight.Format(time.RFC3339) + "', 0)")
	s.item = matchItem()
	s.open("database: {url_file: %q, queries: {%s: {about: roll, scan: %q, state: %q, contract: %s}}}", s.url, marriage,
		"SELECT id AS subject_id, cert AS name, co FROM register.staged", "SELECT ready, as_of FROM register.loads",
		"{columns: {co: {confirmed: true, not_in_force: [gone]}}}")
	s.wantPresence(idX, "X1", exchange.PresenceAbsent)
	s.load(append(hundredHomes(), homeRow{strings.ToLower(idX), "X1"}, homeRow{idX, "X2"},
		homeRow{idOther, "B1", "", "gone"}, homeRow{"9.90305E+17", "C1"})...)
	s.wantPresence(idX, "X1", exchange.PresenceFound)
	s.wantPresence(idA, "X1", exchange.PresenceOtherName)
	s.wantPresence(idOther, "B1", exchange.PresenceAbsent)
	s.wantPresence(idNone, "C1", exchange.PresenceUnsure)

	s.db.exec("UPDATE register.loads SET ready = 0")
	s.wantMatchError(source.ErrHeld)
	s.db.exec("UPDATE register.loads SET ready = 1")
	s.load(hundredHomes()[:50]...)
	s.wantMatchError(source.ErrHeld)
	s.must(s.Accept(s.t.Context(), marriage, 50))
	if asOf := s.wantPresence(idA, "A1", exchange.PresenceAbsent); !asOf.Equal(lastNight) ||
		!s.Reports()[0].Reliable() {
		s.t.Errorf("as of %v, %+v", asOf, s.Reports())
	}
}
