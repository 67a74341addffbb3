//go:build e2e

package database_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/testkit/wait"
)

const homeByID = allHomes + " WHERE id = ?"

// oldState dates the data years back, and allows for that age.
const oldState = "state: SELECT '2020-01-01' AS as_of, contract: {max_age_days: 100000}"

// declare opens the source with declarations beside url_file.
func (s staged) declare(declarations, lookup, options string) {
	s.T.Helper()
	s.Open("{within: 10s, database: {url_file: %q, %s, queries: {%s: {about: person, sql: %q, "+
		"never_reloaded: true, %s}}}}",
		s.url, declarations, Marriage, strings.ReplaceAll(lookup, "?", s.db.identity), options)
}

// wantCheck compares the checks that are not fine, each as name, result and what it withholds.
func (s staged) wantCheck(want string) quality.Check {
	s.T.Helper()
	report := s.Reports()[0]
	var got []string
	var last quality.Check
	for _, last = range report.OpenChecks() {
		got = append(got, strings.TrimSpace(fmt.Sprint(last.Name, " ", last.Result, " ", last.Withholds)))
	}
	if strings.Join(got, ", ") != want || len(report.Checks) < 5 {
		s.T.Errorf("got the checks %+v, want %q", report.Checks, want)
	}
	return last
}

// wantAnswers asks for the value of somebody with a row, and about somebody without one.
func (s staged) wantAnswers(value, absence string) {
	s.T.Helper()
	s.Want(IDA, "cert", value)
	s.Want(IDNone, "cert", absence)
}

// checkOrdinaryPrimary needs nothing but SELECT and, in the MySQL family, the right to read the status of
// replication.
func (s staged) checkOrdinaryPrimary() {
	s.Item.Rows = nil
	s.query(homeByID, allHomes, "")
	s.wantCheck("")
	s.wantAnswers("A1", NoRecord)
	if !s.Reports()[0].Reliable() {
		s.T.Errorf("%+v", s.Reports())
	}
}

// checkUnscannedTotal has a query from which no scan can be derived.
func (s staged) checkUnscannedTotal() {
	const total = "SELECT id AS subject_id, cert, (SELECT count(*) FROM register.staged h WHERE h.id = p.id) AS area " +
		"FROM register.owners p WHERE id IN (?)"
	s.db.exec("CREATE TABLE register.owners AS SELECT * FROM register.staged; GRANT SELECT ON register.owners TO exchange")
	s.Item.Rows = nil
	for _, open := range []func(lookup, scan, options string){s.queryUndeclared, s.query} {
		open(total, "", "")
		s.wantCheck("totals unknown all")
		s.Want(IDA, "area", Held)
	}
	const state = "state: SELECT count(*) AS row_count FROM register.staged"
	s.query(total, "", state)
	s.wantCheck("identifiers unknown all")
	s.wantAnswers(Held, Held)
	s.queryUndeclared(total, "", state+", stored_rows: true")
	s.wantCheck("identifiers unknown absences")
	s.wantAnswers("A1", Held)

	// This total never says "no record", and would leave out the second row.
	const sum = "SELECT p.id AS subject_id, 'A1' AS cert, (SELECT count(*) FROM register.misspelt m WHERE m.id = p.id) " +
		"AS area FROM (SELECT upper(?) AS id) p"
	s.db.exec("CREATE TABLE register.misspelt (id varchar(20)); GRANT SELECT ON register.misspelt TO exchange; " +
		"INSERT INTO register.misspelt VALUES ('" + IDA + "'), (' " + IDA + "')")
	s.query(sum, "", state)
	s.Want(IDA, "area", Held)
	s.wantCheck("identifiers unknown all")

	s.query(total, "none", state)
	s.wantCheck("")
	s.wantAnswers("A1", NoRecord)
	s.Want(IDA, "area", "1")
	s.load()
	s.Want(IDA, "area", Held)
}

// checkHalfLoadedTotal has a yearly income, whose table a job loads month by month.
func (s staged) checkHalfLoadedTotal() {
	const (
		income = "SELECT * FROM (SELECT id AS subject_id, 'A1' AS cert, sum(amount) AS area FROM register.months, " +
			"register.staged GROUP BY id) q"
		lookup = income + " WHERE subject_id = ?"
	)
	load := func(months int) {
		s.db.exec("DELETE FROM register.months; INSERT INTO register.months VALUES (1061)" +
			strings.Repeat(", (1061)", months-1))
	}
	s.db.exec("CREATE TABLE register.months (amount int); GRANT SELECT ON register.months TO exchange")
	s.Item.Rows = nil
	s.Counts = &source.RowCounts{}
	load(12)
	s.queryUndeclared(lookup, income, "")
	if c := s.wantCheck("totals unknown all"); !strings.Contains(c.Detail, "never_reloaded: true") {
		s.T.Error(c.Detail)
	}
	s.wantAnswers(Held, Held)
	s.queryUndeclared(lookup, income, "state: SELECT count(*) = 12 AS ready FROM register.months")
	s.Want(IDA, "area", "12732")
	load(7)
	s.Want(IDA, "area", Held)

	// The owner's declaration does not count against totals that fall together.
	for _, months := range []int{7, 11} {
		load(12)
		s.query(lookup, income, "")
		s.Want(IDA, "area", "12732")
		load(months)
		s.Want(IDA, "area", Held)
		s.query(lookup, income, "")
		s.Want(IDA, "area", Held)
	}
	load(13)
	s.query(lookup, income, "")
	s.Want(IDA, "area", "13793")
	load(1)
	s.query(lookup, income, "")
	s.Must(s.Accept(s.T.Context(), Marriage, 100))
	s.Want(IDA, "area", "1061")
}

// checkHiddenReplication has a server that accepts writes and shows no sign of replication, as a replica does that has
// stopped and restarted.
func (r liveRegister) checkHiddenReplication(t *testing.T, privilege string) {
	s := r.staged(t)
	s.Item.Rows = nil
	s.load(hundredHomes()...)
	s.db.exec("REVOKE " + privilege + " ON *.* FROM exchange")
	s.query(homeByID, "", "")
	s.wantAnswers(Held, Held)
	check := s.wantCheck("lag unknown all")
	s.declare("replica: no", homeByID, "")
	s.wantAnswers("A1", NoRecord)
	s.db.exec(check.Grant)
	s.query(homeByID, "", "")
	s.wantAnswers("A1", NoRecord)
}

// checkMaterialisedViews has a view whose refresh job has stopped.
func (r liveRegister) checkMaterialisedViews(t *testing.T) {
	s := r.staged(t)
	s.Item.Rows = nil
	s.load(hundredHomes()...)
	s.db.exec(`CREATE SCHEMA report; CREATE MATERIALIZED VIEW report.staged AS ` + allHomes + `;
		CREATE MATERIALIZED VIEW area AS SELECT 1; CREATE VIEW above AS SELECT * FROM report.staged;
		CREATE FUNCTION reported() RETURNS SETOF above LANGUAGE plpgsql AS 'BEGIN RETURN QUERY TABLE above; END';
		CREATE FOREIGN DATA WRAPPER far; CREATE SERVER far FOREIGN DATA WRAPPER far;
		CREATE FOREIGN TABLE remote (id text) SERVER far;
		GRANT USAGE ON SCHEMA report TO exchange; GRANT SELECT ON report.staged, above TO exchange`)
	defer s.db.exec("DROP SCHEMA report CASCADE")
	s.query(homeByID+";", allHomes, "") // its table and a column only have the names of materialised views
	s.wantCheck("")
	s.wantAnswers("A1", NoRecord)
	s.db.exec("DROP MATERIALIZED VIEW area")
	for _, c := range [][2]string{
		{"SELECT * FROM report.staged WHERE subject_id = ?", ""},
		{"SELECT * FROM above WHERE subject_id = ?", ""},
		{"SELECT * FROM reported() WHERE subject_id = ?", ""},
		{"SELECT a.* FROM register.staged JOIN above a ON id = subject_id WHERE id = ?", ""},
		{homeByID + " AND id IN (SELECT subject_id FROM above)", ""},
		{homeByID, "SELECT * FROM above"},
	} {
		s.declare("replica: no", c[0], fmt.Sprintf("scan: %q", c[1]))
		if check := s.wantCheck("lag unknown all"); !strings.Contains(check.Detail, "staged is a materialised view") {
			t.Errorf("%s: %s", c, check.Detail)
		}
		s.wantAnswers(Held, Held)
	}
	s.query("SELECT * FROM above WHERE subject_id = ?", "", oldState)
	s.wantAnswers("A1", NoRecord)
	s.Item.Rows = NewHomes(t).Item.Rows
	s.query("SELECT * FROM above WHERE subject_id = ?", "", oldState)
	s.WantTotal(IDNone, NoHome, "true")
	if s.AsOf.IsZero() || s.AsOf.Year() > 2020 {
		t.Errorf("as of %v", s.AsOf)
	}
	s.query(homeByID+" /* remote */", "", "") // a name is enough, and this table cannot be read
	s.wantCheck("lag unknown all, row_security unknown absences, masking unknown all")
}

// checkConditionWarnings has conditions that drop the row of IDX with a warning.
func (r liveRegister) checkConditionWarnings(t *testing.T) {
	const valid = "SELECT id AS subject_id, cert, area FROM register.dated WHERE DATE(valid_to) >= '2020-01-01'"
	s := r.staged(t)
	s.Item.Rows = nil
	s.db.exec("CREATE TABLE register.dated (id char(18) PRIMARY KEY, cert text, area int, valid_to varchar(20)); " +
		"INSERT INTO register.dated VALUES ('" + IDA + "', 'A1', 1, '2999/05/20'), ('" + IDX +
		"', 'X1', 2, '2999-01-01')")
	s.query(valid+" AND id = ?", valid, "")
	s.wantCheck("") // MySQL warns of the slashes
	s.wantAnswers("A1", NoRecord)
	for _, stored := range []string{"长期", "9999-99-99"} {
		s.db.exec("UPDATE register.dated SET valid_to = '" + stored + "' WHERE cert = 'X1'")
		for _, options := range []string{"", "warnings: harmless"} {
			s.query(valid+" AND id = ?", valid, options)
			check := s.wantCheck("warnings not_fine absences")
			if s.Reports()[0].Reliable() || strings.Contains(check.Detail, stored) {
				t.Errorf("%+v", s.Reports())
			}
			s.wantAnswers("A1", Held)
			if got := s.Get(IDX, "cert"); got == NoRecord || got == "X1" {
				t.Errorf("%s: the dropped row gives %s", stored, got)
			}
		}
	}

	// A blank date may mean that there is no end. Only the owner knows.
	s.db.exec("UPDATE register.dated SET valid_to = '2999-01-01' WHERE cert = 'X1'")
	s.query(valid+" AND id = ?", valid, "")
	s.db.exec("INSERT INTO register.dated VALUES ('" + IDOther + "', 'B1', 3, '')")
	s.Want(IDOther, "cert", Held) // the scan has not seen it
	s.query(valid+" AND id = ?", valid, "")
	s.wantCheck("warnings unknown absences")
	s.query(valid+" AND id = ?", valid, "warnings: harmless")
	s.Want(IDOther, "cert", NoRecord)

	// A warning about a selected value concerns only its own row.
	const converted = "SELECT id AS subject_id, cert, CAST(valid_to AS decimal) AS area FROM register.dated"
	s.query(converted+" WHERE id = ?", converted, "")
	s.wantCheck("warnings not_fine")
	s.Want(IDNone, "cert", NoRecord)

	s.db.exec("UPDATE register.dated SET valid_to = '长期' WHERE cert = 'B1'; SET GLOBAL max_error_count = 0")
	defer s.db.exec("SET GLOBAL max_error_count = DEFAULT")
	s.query(valid+" AND id = ?", valid, "")
	if open := s.Reports()[0].OpenChecks(); len(open) != 1 || open[0].Withholds != quality.WithholdsAbsences {
		t.Errorf("%+v", open) // MariaDB lets the scan raise the limit, and MySQL does not
	}
	s.Want(IDOther, "cert", Held)

	database := database.Config{URLFile: s.url}
	s.db.exec("SET GLOBAL max_error_count = DEFAULT")
	if _, _, err := database.Sample(t.Context(), valid+" AND cert = 'B1'", 9); !errors.Is(err, source.ErrResponse) {
		t.Errorf("a sample whose only row was dropped: %v", err)
	}
	s.Item = MatchItem()
	s.Open("database: {url_file: %q, queries: {%s: {about: roll, scan: %q, stored_rows: true}}}", s.url, Marriage,
		strings.Replace(valid, "cert, area", "cert AS name", 1))
	s.WantMatchError(source.ErrHeld)
}

// checkFloats compares a lookup and a delivered table with what is stored.
func (r liveRegister) checkFloats(t *testing.T) {
	s := r.staged(t)
	s.Item.Rows = nil
	for i, c := range []struct{ columnType, value string }{
		{"float(12,2)", "1234567.25"}, {"float(12,2)", "89.3"}, {"float(12,2)", "1234567.12"}, {"float", "123456.75"},
		{"float", "1234567.25"}, {"float", "0.1"}, {"double(20,2)", "12345678901234.56"}, {"double(20,10)", "1234567890.1"},
	} {
		table := fmt.Sprint("register.float", i)
		s.db.exec("CREATE TABLE " + table + " (id char(18), amount " + c.columnType + "); " +
			"INSERT INTO " + table + " VALUES ('" + IDA + "', " + c.value + ")")
		s.query("SELECT id AS subject_id, 'A1' AS cert, amount AS area FROM "+table+" WHERE id = ?", "", "")
		s.Want(IDA, "area", c.value)
		r.AttachList(r.Config("database: {url_file: %q, queries: {%s: {about: area, scan: %q, stored_rows: true}}}",
			s.url, Marriage, "SELECT 990102 AS division, id, 'A' AS name, amount FROM "+table), AreaTable())
		r.WantTable(AreaTable(), "990100", FileHeader+"990102,"+IDA+",A,"+c.value+",\n1 0 0")
	}
}

func (r liveRegister) checkRowLimit(t *testing.T) {
	s := r.staged(t)
	s.load(hundredHomes()...)
	s.db.exec("SET GLOBAL sql_select_limit = 3")
	defer s.db.exec("SET GLOBAL sql_select_limit = DEFAULT")
	s.query(homeByID, allHomes, "")
	if s.wantCheck(""); s.Reports()[0].Rows != 100 {
		t.Errorf("%+v", s.Reports())
	}
}

// checkReadOnlyServer has a primary that looks like a replica.
func (r liveRegister) checkReadOnlyServer(t *testing.T) {
	s := r.staged(t)
	s.Item.Rows = nil
	s.load(hundredHomes()...)
	s.query(homeByID, "", "")
	s.wantAnswers("A1", NoRecord)
	s.db.exec("SET GLOBAL read_only = 1")
	defer s.db.exec("SET GLOBAL read_only = 0")
	s.wantAnswers(Held, Held) // without a probe
	s.wantCheck("lag unknown all")
	s.query(homeByID, "", "")
	s.wantAnswers(Held, Held)
	s.declare("replica: no", homeByID, "")
	s.wantCheck("")
	s.wantAnswers("A1", NoRecord)
}

// checkMySQLReplica runs a second server that replicates the first.
func (r liveRegister) checkMySQLReplica(t *testing.T, replica *server) {
	s := r.staged(t)
	s.Item.Rows = nil
	s.load(hundredHomes()...)
	copied := &register{server: replica, t: t, owner: replica.start()}
	copied.exec("SET GLOBAL server_id = 2; CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_USER = 'root', " +
		"SOURCE_PORT = " + r.db.port + ", GET_SOURCE_PUBLIC_KEY = 1; START REPLICA")
	awaitRow := func(query string) {
		wait.For(t, query, func() error { return copied.owner.QueryRow(query).Scan(new(any)) })
	}
	s.db.exec("CREATE TABLE register.replicated AS SELECT 1")
	awaitRow("SELECT * FROM register.replicated")
	r.useURL(replica.url("exchange", replica))
	copied.exec("REVOKE REPLICATION CLIENT ON *.* FROM exchange")

	// While it replicates, any account can tell. Once it has stopped, nothing tells it from a primary.
	s.declare("replica: no", homeByID, "")
	s.wantCheck("lag unknown all")
	copied.exec("STOP REPLICA")
	s.query(homeByID, "", "")
	s.wantCheck("lag unknown all")
	s.wantAnswers(Held, Held)

	copied.exec("SET GLOBAL read_only = 1")
	s.db.exec("INSERT INTO register.staged VALUES ('" + IDNone + "', 'N1', '5', '')")
	s.query(homeByID, "", "")
	s.wantAnswers(Held, Held)
	check := s.wantCheck("lag unknown all")
	if want := "GRANT REPLICATION CLIENT ON *.* TO 'exchange'@'%';"; check.Grant != want {
		t.Fatalf("the grant is %q", check.Grant)
	}
	s.query(homeByID, "", oldState)
	s.wantCheck("")
	s.wantAnswers("A1", NoRecord)

	copied.exec(check.Grant + " START REPLICA")
	awaitRow("SELECT 1 FROM register.staged WHERE cert = 'N1'")
	s.Item.Rows = NewHomes(t).Item.Rows
	wantLag := func(least time.Duration) {
		t.Helper()
		s.query(homeByID, "", "")
		s.wantCheck("")
		if s.WantTotal(IDA, NoHome, "false"); s.AsOf.IsZero() || s.Clock.Read().Sub(s.AsOf) < least {
			t.Errorf("as of %v at %v", s.AsOf, s.Clock.Read())
		}
	}
	awaitPositions(t, copied.owner, true)
	wantLag(time.Minute) // replica_net_timeout; an idle replica needs no other grant

	// A replica that is never at rest needs the second grant.
	copied.exec("STOP REPLICA SQL_THREAD; CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 3600; START REPLICA")
	s.db.exec("UPDATE register.staged SET co = 'delayed' WHERE cert = 'A1'")
	awaitPositions(t, copied.owner, false)
	s.declare("replica: no", homeByID, "")
	s.WantTotal(IDA, NoHome, Held)
	copied.exec(s.wantCheck("lag unknown all").Grant)
	wantLag(time.Minute)

	// The replica reports no lag for a transaction that reached it an hour late.
	copied.exec("STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_HEARTBEAT_PERIOD = 0, SOURCE_DELAY = 0; " +
		"START REPLICA")
	s.db.exec("SET original_commit_timestamp = (UNIX_TIMESTAMP() - 3600) * 1000000; " +
		"UPDATE register.staged SET co = 'late' WHERE cert = 'A1'")
	awaitRow("SELECT 1 FROM register.staged WHERE co = 'late'")
	wantLag(time.Hour)

	s.declare("replica: no", homeByID, "")
	copied.exec("STOP REPLICA")
	s.wantFailure("not replicating")
	s.wantCheck("lag not_fine all")
}

// checkPostgreSQLCatalogue has what the server does not refuse by itself.
func (r liveRegister) checkPostgreSQLCatalogue(t *testing.T) {
	s := r.staged(t)
	s.Item.Rows = nil
	s.load(hundredHomes()...)
	s.db.exec(`CREATE VIEW "Inner homes" AS ` + allHomes + `;
		CREATE FUNCTION homes() RETURNS SETOF "Inner homes" LANGUAGE plpgsql
			AS 'BEGIN RETURN QUERY SELECT * FROM "Inner homes"; END';
		CREATE VIEW outer_homes AS SELECT * FROM homes(); GRANT SELECT ON "Inner homes", outer_homes TO exchange;
		CREATE SUBSCRIPTION copied CONNECTION 'dbname=none' PUBLICATION homes WITH (connect = false, slot_name = NONE)`)
	const deep = "SELECT * FROM Outer_Homes WHERE subject_id = ?"
	s.query(deep, "", "")
	s.wantCheck("") // the subscription fills no table of the item

	s.db.exec("INSERT INTO pg_subscription_rel SELECT oid, 'register.staged'::regclass, 'r' FROM pg_subscription")
	s.query(deep, "", "")
	s.wantCheck("lag unknown all")
	s.wantAnswers(Held, Held)
	s.declare("replica: no", deep, "")
	s.wantAnswers(Held, Held)
	s.query(deep, "", oldState)
	s.wantAnswers("A1", NoRecord)
	s.db.exec("DROP SUBSCRIPTION copied")

	// This is how the extension anon marks a role.
	s.db.exec("INSERT INTO pg_shseclabel VALUES ('exchange'::regrole, 'pg_authid'::regclass, 'anon', 'MASKED')")
	defer s.db.exec("DELETE FROM pg_shseclabel")
	s.query(deep, "", "")
	s.wantCheck("masking unknown all")
	s.wantAnswers(Held, Held)
	s.query(deep, "", "masking: intended")
	s.wantAnswers("A1", NoRecord)

	item := AreaTable()
	r.AttachList(r.Config("database: {url_file: %q, queries: {%s: {about: area, scan: %q, stored_rows: true}}}", s.url,
		Marriage, "SELECT 990102 AS division, id, cert AS name, area AS amount FROM register.staged"), item)
	r.WantTable(item, "990100", string(exchange.CodeSource))
	s.db.exec("DELETE FROM pg_shseclabel")
	if r.Must(r.Poll(t.Context())); len(r.Reports()[0].OpenChecks()) > 0 { // which reads no row
		t.Errorf("%+v", r.Reports())
	}

	s.db.exec("REVOKE SELECT ON pg_shseclabel FROM public")
	defer s.db.exec("GRANT SELECT ON pg_shseclabel TO public")
	s.query(deep, "", "")
	if check := s.wantCheck("masking unknown all"); !strings.Contains(check.Detail, "permission denied") {
		t.Error(check.Detail)
	}
	s.declare("masking: absent", deep, "")
	s.wantAnswers("A1", NoRecord)
}

// checkWithoutReadOnly has a relay that refuses read-only transactions, as TiDB does.
func (r liveRegister) checkWithoutReadOnly(t *testing.T) {
	s := r.staged(t)
	s.Item.Rows = nil
	s.load(hundredHomes()...)
	s.db.exec("CREATE USER plain IDENTIFIED BY 'secret'; GRANT SELECT ON register.* TO plain; " +
		"GRANT SLAVE MONITOR ON *.* TO plain")
	address := rewriteQueries(t, "127.0.0.1:"+r.db.port, strings.NewReplacer(
		"START TRANSACTION READ ONLY", "SIGNAL SQLSTATE '42000' SET MYSQL_ERRNO = 1235",
		"sql_select_limit = 18446744073709551615", "sql_select_limit = 50"))
	s.url += "-relayed"
	s.Must(writeURL(s.url, "mysql://plain:secret@"+address+"/register?sslmode=disable"))
	s.query(homeByID, "", "")
	s.wantCheck("row_limit not_fine absences") // the relay also keeps a limit
	s.wantAnswers("A1", Held)
}

func TestDeclarationsAreChecked(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	for _, settings := range [][2]string{{"replica: yes", ""}, {"row_security: intended", ""}, {"masking: none", ""},
		{"row_limit: 5", ""}, {"", "masking: absent"}, {"", "warnings: none"}} {
		err := h.AttachYAML(fmt.Sprintf("database: {url_file: none, queries: {%s: {about: person, sql: x, %s}}, %s}",
			Marriage, settings[1], settings[0]), exchange.Synthetic)
		if !errors.Is(err, source.ErrMapping) || !strings.Contains(err.Error(), "can only be") {
			t.Errorf("%v: %v", settings, err)
		}
	}
}
