//go:build e2e && !race

package database_test

import (
	"database/sql"
	"os"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/exchange/testkit/wait"
)

// startMySQLFamily starts a server whose own limits would cut a result short, for an account with only SELECT.
func (x *exporter) startMySQLFamily(p product) (*server, *sql.DB, func(string)) {
	s := newServer(x.T, p)
	db := s.start()
	run := func(statements string) {
		x.T.Helper()
		_, err := db.Exec(statements)
		x.Must(err)
	}
	run(`SET sql_mode = ''; CREATE DATABASE d;
		CREATE USER reader IDENTIFIED BY '` + strings.ReplaceAll(jdbcPassword, `\`, `\\`) + `';
		GRANT SELECT ON d.* TO reader;
		CREATE TABLE d.t (a TINYINT(1), b YEAR, c BIT(9), d INT(6) ZEROFILL, e DATE, f DATETIME(6), g DATE, h DATETIME,
			i TIME, j TIME(2), plain FLOAT, fixed FLOAT(12, 2), wide DOUBLE(20, 2));
		INSERT d.t VALUES (2, 2020, 300, 417, '0000-00-00', '1988-04-17 02:30:00.5', '1990-05-00', '1990-00-00',
			'09:30:00', '09:30:00.5', 123456.75, 1234567.25, 1234567890123.45);
		CREATE TABLE d.days (n INT, day VARCHAR(10));
		INSERT d.days VALUES (1, '2017/05/20'), (2, '2017/05/21'), (3, '2017/05/22'), (4, '2017/05/23'), (5, 'none');
		SET GLOBAL sql_select_limit = 3, GLOBAL group_concat_max_len = 4, GLOBAL max_error_count = 4`)
	x.settings = "driver_jar = /usr/share/java/mariadb-java-client.jar\nuser = reader\n" +
		"url = jdbc:mariadb://127.0.0.1:" + s.port + "/d?allowPublicKeyRetrieval=true\n"
	return s, db, run
}

func (x *exporter) wantText(parts ...string) {
	x.T.Helper()
	text, err := os.ReadFile(filepath.Join(x.Dir, "r.csv"))
	x.Must(err)
	for _, part := range parts {
		if !strings.Contains(string(text), part) {
			x.T.Errorf("got %s, want %s", text, part)
		}
	}
}

// exportTime returns what the node reports as AsOf.
func (x *exporter) exportTime() time.Time {
	info, err := os.Stat(filepath.Join(x.Dir, "r.csv"))
	x.Must(err)
	return info.ModTime()
}

// wantStoredValues reads a FLOAT by the given expression. The bare column makes the exporter use the binary protocol.
func (x *exporter) wantStoredValues(float, settings string) {
	x.T.Helper()
	x.deliverWith("SELECT a, b, c, d, e, f, i, j, "+float+" AS p, fixed, wide, "+
		"(SELECT GROUP_CONCAT(n ORDER BY n) FROM days) AS list FROM t, days", settings)
	x.wantText(`"2","2020","300","000417","","1988-04-17 02:30:00.5","09:30:00","09:30:00.50",`+
		`"123456.75","1234567.25","1234567890123.45","1,2,3,4,5"`, "共5条")
}

func (x *exporter) testMariaDB() {
	s, db, run := x.startMySQLFamily(mariadbWithLog(x.T))
	run("GRANT SLAVE MONITOR ON *.* TO reader")
	own := x.settings
	x.settings = strings.Replace(own, "=true", "=true&tinyInt1isBit=true", 1)
	x.wantStoredValues("plain", "")
	x.settings = strings.NewReplacer("url = ", "url = OceanBase|", "?", "?passwordCharacterEncoding=UTF-8&").Replace(own)
	x.wantStoredValues("CAST(plain AS DECIMAL(20, 2))", "driver_class = RenamedDriver")
	x.settings = own
	x.fail("WITH w AS (SELECT plain FROM t) SELECT * FROM w", "", "select CAST(plain AS DECIMAL") // not prepared
	x.fail("SELECT g FROM t", "", "cannot read column g")
	x.fail("SELECT h, plain FROM t", "", "cannot read column h")
	x.fail("SELECT CAST('abc' AS CHAR(1))", "", "truncated")
	x.fail("SELECT STR_TO_DATE(day, '%Y/%m/%d') AS d FROM days", "", "warning 1411")

	run("REVOKE SLAVE MONITOR ON *.* FROM reader") // a replica that has stopped looks the same to this account
	x.failChecks("SELECT 1", "", "GRANT SLAVE MONITOR ON *.* TO 'reader'@'%'")
	run("SET GLOBAL read_only = 1")
	x.deliverWith("SELECT 1", "replica = no")
	run("GRANT SLAVE MONITOR ON *.* TO reader")
	replicateFromItself(x.T, s, db)
	x.wantReplicaExport()
	run(largeWrite("d"))
	awaitPositions(x.T, db, false)
	x.fail("SELECT 1", "replica = no", "export at a quieter time, or query the primary")
}

func (x *exporter) wantReplicaExport() {
	x.T.Helper()
	x.deliver("SELECT 1")
	if age := time.Since(x.exportTime()); age < time.Minute || age > 5*time.Minute {
		x.T.Errorf("the export is %v old, want replica_net_timeout and a little more", age)
	}
}

func (x *exporter) testMySQL() {
	p := mysql8(x.T)
	serve := p.serve
	p.serve = func(s *server) []string { // these let it replicate from itself, which saves a second server
		return append(serve(s), "--replicate-same-server-id", "--log-replica-updates=OFF")
	}
	s, db, run := x.startMySQLFamily(p)
	run("GRANT REPLICATION CLIENT ON *.* TO reader")
	x.wantStoredValues("plain", "")
	x.fail("SELECT n FROM days WHERE n > 3 AND DATE(day) > '2020-01-01'", "allow_empty = true\nwarnings = harmless",
		"warning 1292")
	// The list has room only for the four harmless warnings about the delimiter.
	const dates = "SELECT DATE(day) AS d FROM days"
	x.failChecks(dates, "", "cannot check 1 warnings")
	x.failChecks(dates, "strict = false", "strict is ignored", "cannot check 1 warnings")
	x.deliverWith(dates, "warnings = harmless")
	x.wantText(`"2017-05-20"`)

	run("REVOKE REPLICATION CLIENT ON *.* FROM reader")
	const grant = "GRANT REPLICATION CLIENT ON *.* TO 'reader'@'%'"
	x.failChecks("SELECT 1", "", "run "+grant)
	run(grant + `; CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_USER = 'root',
		GET_SOURCE_PUBLIC_KEY = 1, SOURCE_PORT = ` + s.port)
	x.fail("SELECT 1", "replica = no", "not replicating")
	run("RESET BINARY LOGS AND GTIDS; START REPLICA")
	wait.For(x.T, "replication runs", func() error {
		return db.QueryRow("SELECT 1 FROM performance_schema.threads " +
			"WHERE processlist_state = 'Waiting for source to send event'").Scan(new(int))
	})
	x.wantReplicaExport()
	run("STOP REPLICA SQL_THREAD; CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 3600; START REPLICA; DELETE FROM d.t")
	awaitPositions(x.T, db, false)
	const received = "GRANT SELECT ON performance_schema.replication_connection_status TO 'reader'@'%'"
	x.fail("SELECT 1", "replica = no", received)
	run(received + "; STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_HEARTBEAT_PERIOD = 0.1; START REPLICA")
	wait.For(x.T, "a heartbeat arrives", func() error {
		return db.QueryRow("SELECT 1 FROM performance_schema.replication_connection_status " +
			"WHERE count_received_heartbeats > 0").Scan(new(int))
	})
	x.wantReplicaExport()
}

func (x *exporter) testStandby(primary *server, db *sql.DB) {
	p := postgres(x.T)
	tools := filepath.Dir(p.prepare(primary)[0])
	p.prepare = func(s *server) []string {
		return []string{filepath.Join(tools, "pg_basebackup"), "-h", "127.0.0.1", "-p", primary.port, "-U", "owner",
			"--no-sync", "--checkpoint=fast", "--write-recovery-conf", "-D", s.file("data")}
	}
	s := newServer(x.T, p)
	standby := s.start()
	x.settings = strings.Replace(x.settings, primary.port, s.port, 1)
	_, err := db.Exec("CREATE TABLE replayed (); CREATE MATERIALIZED VIEW daily AS SELECT 1 AS n; " +
		"CREATE VIEW above AS TABLE daily; GRANT SELECT ON replayed, above TO reader")
	x.Must(err)
	wait.For(x.T, "the standby has the table", func() error {
		_, err := standby.Exec("SELECT FROM replayed")
		return err
	})
	_, err = standby.Exec("SELECT pg_wal_replay_pause()")
	x.Must(err)
	paused := time.Now()
	x.fail("SELECT n FROM above", "replica = no", "daily is a materialised view")
	x.deliver("SELECT count(*) AS daily FROM replayed")
	if asOf := x.exportTime(); asOf.After(paused) || asOf.Before(paused.Add(-time.Minute)) {
		x.T.Errorf("as of %v, want a time just before %v", asOf, paused)
	}
}

// testOtherProducts renames H2, which refuses every check of another product.
func (x *exporter) testOtherProducts() {
	const query = `SELECT x AS "salary" FROM system_range(1, 5) t`
	as := func(product string) string {
		return "driver_jar = /usr/share/java/h2.jar\ndriver_class = RenamedDriver\nuser = reader\n" +
			"url = " + product + "|jdbc:h2:mem:\n"
	}
	x.settings = as("Oracle")
	x.failChecks(query, "", "replica = no", "GRANT SELECT ON SYS.DBA_POLICIES TO reader", "SYS.REDACTION_POLICIES",
		"ALL_OBJECTS")
	const declared = "replica = no\nrow_security = absent\nmasking = absent"
	const daily = ";INIT=CREATE VIEW all_objects AS SELECT 'DAILY' object_name, 'MATERIALIZED VIEW' object_type\n"
	x.settings = strings.TrimSpace(as("DM DBMS")) + daily
	x.fail("SELECT * FROM (SELECT 1 AS n) daily", declared, "DAILY is a materialised view")
	x.deliverWith("SELECT 1 AS daily_total", declared)
	x.settings = as("Informix Dynamic Server")
	x.failChecks(query, "replica = no", "row_security = absent", "masking = absent")
	x.settings = as("Microsoft SQL Server")
	x.fail(query, "", "column salary is masked: leave it out, or run GRANT UNMASK TO reader")
	x.deliverWith(query, "strict = true\nreplica = no\nrow_security = absent\nmasking = absent")
	x.wantText("共5条")
}

// testReloads exports a total while a job loads its table again.
func (x *exporter) testReloads(db *sql.DB) {
	_, err := db.Exec("CREATE TABLE pay AS SELECT 7427 AS n; CREATE TABLE job AS SELECT false AS done; " +
		"GRANT SELECT ON pay, job TO reader")
	x.Must(err)
	total := selectValue("(SELECT sum(n) FROM pay)")
	state := func(query string) {
		x.Must(os.WriteFile(filepath.Join(x.files, "state.sql"), []byte(query), 0o600))
		x.reloads = "state_file = state.sql"
	}
	x.reloads = "stored_rows = false"
	x.failChecks(total, "", "never_reloaded = true")
	for query, want := range map[string]string{
		"SELECT done AS ready FROM job":                  "has not finished",
		"SELECT true AS ready WHERE false":               "one row with the column ready",
		"SELECT true AS ready, clock_timestamp() AS job": "loaded again",
	} {
		state(query)
		x.fail(total, "", want)
	}
	_, err = db.Exec("INSERT INTO pay VALUES (5305); UPDATE job SET done = true")
	x.Must(err)
	state("SELECT done AS ready, 7 AS batch FROM job")
	x.deliver(total)
	x.wantText(`"12732"`)
	x.reloads = "stored_rows = true"
	x.deliver("SELECT n FROM pay")
}
