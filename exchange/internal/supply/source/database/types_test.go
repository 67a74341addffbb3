//go:build e2e

package database_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/database"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

const selectAll = "SELECT id AS subject_id, name, sex, day, at, amount, photo FROM register.reg"

// liveRegister is a real database with a table as departments have it.
type liveRegister struct {
	*Holder
	db *register
}

func newLiveRegister(t *testing.T, p product, columns string) liveRegister {
	return liveRegisterOn(t, newServer(t, p), columns)
}

func liveRegisterOn(t *testing.T, s *server, columns string) liveRegister {
	p := s.product
	r := liveRegister{NewHolder(t), &register{server: s, t: t}}
	r.db.owner = r.db.start()
	r.db.exec("CREATE SCHEMA register; CREATE TABLE register.reg " + columns + "; " + p.role)
	r.db.exec(`INSERT INTO register.reg (id, name, sex, day, at, amount) VALUES
		('` + IDA + `', '测一', 1, '2017-05-20', '2017-05-20 17:30:00', 89.5),
		('99010219900101001x', '测二', 2, '2017-05-20 09:00:00', NULL, 1),
		('990102650303004', '测三', 1, NULL, NULL, 1), ('` + IDOther + `', '', NULL, NULL, NULL, NULL)`)
	r.useURL(strings.Replace(p.url("exchange", r.db.server), "mariadb://", "mysql://", 1))
	r.query(selectAll+" WHERE id = "+p.identity+";", "")
	return r
}

func (r liveRegister) useURL(url string) {
	r.Must(os.WriteFile(filepath.Join(r.Dir, "url"), []byte(url), 0o600))
}

func (r liveRegister) query(sql, scan string) {
	r.T.Helper()
	r.queryWithState(sql, scan, "")
}

func (r liveRegister) queryWithState(sql, scan, state string) {
	r.T.Helper()
	r.Must(r.AttachYAML(fmt.Sprintf(
		"{within: 10s, database: {url_file: %q, queries: {%s: {about: person, sql: %q, scan: %q, state: %q, "+
			"never_reloaded: true}}}}",
		filepath.Join(r.Dir, "url"), Marriage, sql, scan, state), exchange.Synthetic,
		[]exchange.CatalogueField{{Name: "name", Type: "text"}, {Name: "sex", Type: "code"},
			{Name: "day", Title: "登记日期", Type: "date"}, {Name: "at", Title: "登记时间", Type: "text"},
			{Name: "amount", Type: "number"}, {Name: "photo", Type: "image"}}...))
	r.Must(r.Probe(r.T.Context()))
}

// after checks a field of IDA after a statement, on connections that were open before it.
func (r liveRegister) after(statement string, field exchange.Field, want string) {
	r.T.Helper()
	r.db.exec(statement)
	r.Want(IDA, field, want)
}

func (r liveRegister) checkSpellings() {
	r.Want(IDA, "name", "测一")
	r.Want(IDA, "amount", "89.50")
	r.Want(IDX, "name", "测二")
	r.Want(IDX, "day", "2017-05-20")
	r.Want("990102196503030040", "name", "测三")
	r.Want(IDOther, "name", "")
	r.Want(IDNone, "name", NoRecord)
	database := database.Config{URLFile: filepath.Join(r.Dir, "url")}
	columns, rows, err := database.Sample(r.T.Context(), "SELECT name, sex FROM register.reg ORDER BY id", 2)
	if got := fmt.Sprint(columns, rows, err); got != "[name sex] [[测一 1] [测二 2]] <nil>" {
		r.T.Errorf("sample: %s", got)
	}
}

// checkAggregate uses a query that returns a row for every identifier, so that no scan can be derived from it.
func (r liveRegister) checkAggregate() {
	r.queryWithState("SELECT q.id AS subject_id, q.id AS name, '' AS sex, '' AS day, '' AS at, '' AS photo, "+
		"(SELECT count(*) FROM register.reg WHERE reg.id = q.id) AS amount "+
		"FROM (SELECT CAST("+r.db.identity+" AS char(18)) AS id) q", "none",
		"SELECT count(*) AS row_count FROM register.reg")
	for id, count := range map[string]string{IDA: "1", IDX: "1", "990102196503030040": "1", IDNone: "0"} {
		r.Want(id, "amount", count)
	}
	if report := r.Reports()[0]; report.Scanned || report.Warning == "" {
		r.T.Errorf("without a scan: %+v", report)
	}
}

func (r liveRegister) checkScan() {
	r.db.exec(`INSERT INTO register.reg (id, name) VALUES
		(' 990405197303030033', '测四'), ('9.90505E+17', '测五'), ('990102880808003', '测六')`)
	r.query(selectAll+" WHERE id = "+r.db.identity, selectAll)
	r.Want("990405197303030033", "name", "测四")
	r.Want("990505197303030033", "name", Quarantined)
	r.Want(IDA, "name", Ambiguous)
	r.Want(IDNone, "name", NoRecord)
	if s := r.Reports()[0]; s.Rows != 7 || s.Repaired != 4 || s.Quarantined != 1 || s.Duplicates != 1 {
		r.T.Errorf("scan: %+v", s)
	}
	r.db.exec("DELETE FROM register.reg")
	r.Clock.Move(time.Hour)
	r.Must(r.Probe(r.T.Context()))
	r.Want(IDA, "name", Held)
}

const postgresColumns = "(id char(20), name char(10), sex smallint, day timestamp, at timestamp, " +
	"amount numeric(12,2), photo bytea)"

func TestPostgreSQLTypes(t *testing.T) {
	t.Parallel()
	r := newLiveRegister(t, postgres(t), postgresColumns)
	checkPostgreSQLTypes(r)
	r.checkWholeData(t)
	r.checkRowSecurity(t)
	r.checkPostgreSQLCatalogue(t)
	r.checkMaterialisedViews(t)
	checkOtherCatalogues(t, r.db.owner)
	r.checkSlowLookups(t)
	r.checkStandby(t)
	r.checkDatabaseEncoding(t)
}

func TestOpenGaussDriverTypes(t *testing.T) {
	t.Parallel()
	r := newLiveRegister(t, openGaussDriver(t), postgresColumns)
	checkPostgreSQLTypes(r)
	r.checkRowSecurity(t)
}

func checkPostgreSQLTypes(r liveRegister) {
	r.checkSpellings()
	r.Want(IDA, "at", "2017-05-20T17:30:00+08:00")
	const alter = "ALTER TABLE register.reg ALTER "
	r.after(alter+"at TYPE timestamptz USING '2017-05-20 08:00+08'", "at", "2017-05-20T08:00:00+08:00")
	r.after(alter+"day TYPE timestamptz USING '2017-05-20 00:00+08'", "day", "2017-05-20")
	r.after("UPDATE register.reg SET day = '1988-08-08 00:00 Asia/Shanghai'", "day", "1988-08-08")
	r.after("UPDATE register.reg SET day = 'infinity'", "day", "9999-12-31")
	r.after(alter+"amount TYPE numeric(40,20)", "amount", "89.5")
	r.after(alter+"amount TYPE double precision USING 0.1::float8 + 0.2", "amount", "0.3")
	r.after(alter+"amount TYPE real USING 89.3", "amount", "89.3")
	r.after("UPDATE register.reg SET amount = 'NaN'", "amount", "")
	r.after(alter+"sex TYPE bit(1) USING B'1'", "sex", "1")
	r.after(`UPDATE register.reg SET photo = '\xffd8ffe000'`, "photo", "data:image/jpeg;base64,/9j/4AA=")
	r.after(`UPDATE register.reg SET photo = '\xfe01'`, "photo", BadValue)
	r.query(`SELECT id AS "SUBJECT_ID", name AS "NAME", sex, day, at, amount, photo
		FROM register.reg WHERE id = $1`, "")
	r.Want(IDA, "name", "测一")
	r.checkAggregate()
	r.checkScan()
	r.checkList()
	r.checkTable()
}

const mariadbColumns = "(id char(20), name char(10), sex tinyint, day date, at datetime, amount decimal(12,2), " +
	"photo blob) CHARSET gbk"

func TestMariaDBTypes(t *testing.T) {
	t.Parallel()
	r := newLiveRegister(t, mariadbWithLog(t), mariadbColumns)
	checkMariaDBTypes(t, r)
	r.checkHiddenReplication(t, "SLAVE MONITOR")
	r.checkWithoutReadOnly(t)
	r.checkStoppedReplica(t)
	r.checkMariaDBReplica(t)
}

func TestMySQLTypes(t *testing.T) {
	t.Parallel()
	p := mysql8(t)
	primary := newServer(t, p)
	p.prepare = func(to *server) []string { // which is quicker than making the files again
		return []string{"sh", "-c", `cp -r "$0" "$1" && rm "$1/auto.cnf"`, primary.file("data"), to.file("data")}
	}
	replica := newServer(t, p)
	r := liveRegisterOn(t, primary, mariadbColumns)
	checkMariaDBTypes(t, r)
	r.checkHiddenReplication(t, "REPLICATION CLIENT")
	r.checkMySQLReplica(t, replica)
}

func checkMariaDBTypes(t *testing.T, r liveRegister) {
	r.checkSpellings()
	r.Want(IDA, "at", "2017-05-20 17:30:00")
	const set, modify = "SET sql_mode = ''; UPDATE register.reg SET ", "ALTER TABLE register.reg MODIFY "
	r.after(set+"day = '0000-00-00'", "day", "")
	r.after(set+"at = '0000-00-00 00:00:00'", "at", "")
	r.after(set+"day = NULL; "+modify+"day timestamp NULL; "+set+"day = FROM_UNIXTIME(1495209600)", "day", "2017-05-20")
	r.after(modify+"amount double", "amount", "89.5")
	r.after(modify+"amount float; "+set+"amount = 89.3", "amount", "89.3")
	r.after(set+"sex = 1; "+modify+"sex bit(1)", "sex", "1")
	r.after(modify+"sex int(6) zerofill; "+set+"sex = 417", "sex", "000417")
	r.after(set+"name = _gbk x'B2E2FE9F' WHERE id = '"+IDA+"'", "name", BadValue) // the server sends 测?
	r.Want(IDA, "amount", "89.3")
	r.checkAggregate()
	r.checkScan()
	r.checkList()
	r.checkTable()
	r.checkWholeData(t)
	r.checkOldMariaDBData(t)
	r.staged(t).checkHiddenTotals()
	r.checkTruncation(t)
	r.checkConditionWarnings(t)
	r.checkFloats(t)
	r.checkRowLimit(t)
	r.checkReadOnlyServer(t)
}

func TestPgBouncerInTransactionMode(t *testing.T) {
	t.Parallel()
	program, err := exec.LookPath("pgbouncer")
	if err != nil {
		if program, err = exec.LookPath("/usr/sbin/pgbouncer"); err != nil {
			t.Skip("pgbouncer is not installed")
		}
	}
	r := newLiveRegister(t, postgres(t), postgresColumns)
	url := func(s *server) string { return "postgres://exchange@127.0.0.1:" + s.port + "/postgres?sslmode=disable" }
	pooler := newServer(t, product{driver: "pgx", owner: url, key: r.db.key, fail: syscall.SIGKILL,
		prepare: func(*server) []string { return []string{program, "--version"} },
		serve:   func(s *server) []string { return []string{program, s.file("pgbouncer.ini")} }})
	r.Must(os.WriteFile(pooler.file("pgbouncer.ini"), fmt.Appendf(nil, `[databases]
postgres = host=127.0.0.1 port=%s user=exchange
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = %s
unix_socket_dir =
auth_type = any
pool_mode = transaction
default_pool_size = 2
`, r.db.port, pooler.port), 0o644))
	pooler.start()
	r.useURL(url(pooler))
	r.query(selectAll+" WHERE id = $1", selectAll)
	var callers sync.WaitGroup
	for range 4 {
		callers.Go(func() {
			for range 25 {
				r.Want(IDX, "name", "测二")
			}
		})
	}
	callers.Wait()
	r.checkRowSecurity(t)
}

func (r liveRegister) checkTable() {
	r.db.exec("CREATE TABLE register.areas (d int, id char(20), name char(10), amount decimal(8,1)); " +
		"GRANT SELECT ON register.areas TO exchange; " +
		"INSERT INTO register.areas VALUES (990102, '" + IDA + "', 'A', 1.5), (990200, '" + IDX + "', 'B', NULL)")
	item := AreaTable()
	r.AttachList(r.Config("database: {url_file: %q, queries: {%s: {about: area, stored_rows: true, "+
		"scan: 'SELECT amount, name, id, d AS \"DIVISION\" FROM register.areas'}}}", filepath.Join(r.Dir, "url"),
		Marriage), item)
	r.WantTable(item, "990100", FileHeader+"990102,"+IDA+",A,1.5,\n1 0 0")
	r.db.exec("DELETE FROM register.areas WHERE d = 990102")
	r.Clock.Move(11 * time.Minute)
	r.WantTable(item, "990100", FileHeader+"0 0 0")
}

// checkList is part of each database's test of types, which has the server running.
func (r liveRegister) checkList() {
	r.db.exec("CREATE TABLE register.paid (id char(20), period varchar(20), amount varchar(9)); " +
		"GRANT SELECT ON register.paid TO exchange")
	for _, row := range PaymentRows() {
		r.db.exec("INSERT INTO register.paid VALUES ('" + strings.Join(row, "', '") + "')")
	}
	const scan = "SELECT id AS subject_id, period AS month, amount FROM register.paid"
	c := r.Config("{within: 10s, database: {url_file: %q, queries: {%s: {about: person, sql: %q, scan: %q, "+
		"never_reloaded: true}}}}",
		filepath.Join(r.Dir, "url"), Marriage, scan+" WHERE id = "+r.db.identity, scan)
	r.AttachList(c, Payments())
	r.CheckPayments()
	r.db.exec("INSERT INTO register.paid VALUES (NULL, '2025-01', '1')")
	r.AttachList(c, Payments())
	r.WantRows(Payments(), IDA, FirstQuarter, Incomplete)

	r.db.exec("DELETE FROM register.paid")
	for row := range strings.FieldsSeq(PaidIn(12, "2026-06", "2026-07")) {
		r.db.exec("INSERT INTO register.paid VALUES ('" + strings.ReplaceAll(row, ",", "', '") + "')")
	}
	r.AttachList(c, Payments())
	r.CheckCoverage()
}
