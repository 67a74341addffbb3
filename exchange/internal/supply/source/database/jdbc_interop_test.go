//go:build e2e && !race

package database_test

import (
	"bytes"
	"cmp"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"xinqiao/exchange"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/testkit/wait"
)

const (
	jdbcPassword = `p#ss \密码=`
	jdbcH2       = "driver_jar = /usr/share/java/h2.jar\nurl = jdbc:h2:mem:\n"
	// jdbcMillion has distinct citizen numbers, and does not fit in the heap.
	jdbcMillion = `SELECT '99' || (1000 + x / 1000) || '19880808' || lpad('' || x % 1000, 3, '0') || '1' AS 号码,
		'v' || x AS 值, '' AS a, '' AS b, '' AS c, '' AS d, '' AS e FROM `
)

// exporter runs the JDBC exporter for a holder's item.
type exporter struct {
	*Holder
	jar, files, settings string
	reloads              string   // the setting that covers a table which is being loaded
	wrapper              []string // the command that starts the JVM
}

func TestJDBCExporter(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"h2", "postgresql", "mariadb-java-client"} {
		if _, err := os.Stat("/usr/share/java/" + name + ".jar"); err != nil {
			t.Skip("java is not installed with the drivers of H2, PostgreSQL and MariaDB")
		}
	}
	classes := t.TempDir()
	jar := filepath.Join(classes, "export.jar")
	build := exec.CommandContext(t.Context(), "sh", "../../../../../deploy/java/exporter/build.sh", jar,
		"-J-XX:TieredStopAtLevel=1", "testdata/OldDriver.java", "testdata/RenamedDriver.java")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	s := newServer(t, postgres(t))
	rules := "host all reader 127.0.0.1/32 scram-sha-256\nhost all,replication owner 127.0.0.1/32 trust\n"
	if err := os.WriteFile(s.file("data/pg_hba.conf"), []byte(rules), 0o600); err != nil {
		t.Fatal(err)
	}
	db := s.start()
	if _, err := db.Exec(`CREATE ROLE reader LOGIN PASSWORD '` + jdbcPassword + `'; CREATE SEQUENCE counter;
		CREATE TABLE hidden (a text); ALTER TABLE hidden ENABLE ROW LEVEL SECURITY;
		GRANT ALL ON hidden, counter TO reader`); err != nil {
		t.Fatal(err)
	}
	pg := "driver_jar = /usr/share/java/postgresql.jar\nuser = reader\n" +
		"url = jdbc:postgresql://127.0.0.1:" + s.port + "/postgres?sslmode=disable\n"
	run := func(name, settings string, test func(*exporter)) {
		t.Run(name, func(t *testing.T) {
			test(&exporter{Holder: NewHolder(t), jar: jar, files: t.TempDir(), settings: settings,
				reloads: "never_reloaded = true"})
		})
	}
	run("values from PostgreSQL", pg, (*exporter).testValues)
	run("values from H2", jdbcH2, (*exporter).testValues)
	run("values from an old driver", pg+"driver_class = OldDriver\n", (*exporter).testValues)
	run("MariaDB", "", (*exporter).testMariaDB)
	run("MySQL", "", (*exporter).testMySQL)
	run("a PostgreSQL standby", pg, func(x *exporter) { x.testStandby(s, db) })
	run("reloads", pg, func(x *exporter) { x.testReloads(db) })
	run("other products", "", (*exporter).testOtherProducts)
	run("refusals", pg, (*exporter).testRefusals)
	run("wrong driver", "url = jdbc:h2:mem:\n", (*exporter).testWrongDriver)
	run("no rows", pg+"allow_empty = true\n", (*exporter).testNoRows)
	run("interruptions", pg, func(x *exporter) { x.testInterruptions(db) })
	run("kills at each rename", pg, (*exporter).testRenames)
	run("a million rows", pg, (*exporter).testMillion)
}

// command saves the files as Windows does, and gives the JVM the least helpful defaults.
func (x *exporter) command(query, settings string) *exec.Cmd {
	query, err := simplifiedchinese.GB18030.NewEncoder().String("-- 导出; it's daily\n" + query + "; -- end\n")
	x.Must(err)
	settings = "\ufeff" + x.settings + settings + "\n" + x.reloads +
		"\npassword_file = password # 口令\nquery_file = q.sql\noutput = " + filepath.Join(x.Dir, "r.csv")
	for name, text := range map[string]string{"q.sql": query, "password": jdbcPassword + "\n", "conf": settings} {
		x.Must(os.WriteFile(filepath.Join(x.files, name), []byte(strings.ReplaceAll(text, "\n", "\r\n")), 0o600))
	}
	java := "java" // Debian's H2 needs Java 11
	if !strings.Contains(x.settings, "h2.jar") {
		java = cmp.Or(os.Getenv("XINQIAO_TEST_JAVA"), java)
	}
	args := slices.Concat(x.wrapper, []string{java, "-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
		"-Dfile.encoding=GBK", "-Duser.timezone=America/Sao_Paulo", "-Duser.language=th", "-Duser.country=TH",
		"-jar", x.jar, filepath.Join(x.files, "conf")})
	cmd := exec.CommandContext(x.T.Context(), args[0], args[1:]...)
	cmd.Env = append(os.Environ(), "LC_ALL=POSIX")
	return cmd
}

func (x *exporter) deliver(query string) {
	x.T.Helper()
	x.deliverWith(query, "")
}

func (x *exporter) deliverWith(query, settings string, warnings ...string) {
	x.T.Helper()
	out, err := x.command(query, settings).CombinedOutput()
	if err != nil {
		x.T.Fatalf("%v\n%s", err, out)
	}
	x.wantWarnings(query, string(out), warnings)
	x.wantNoLeftovers()
}

// failChecks expects a run that delivers nothing, with a warning for each check that it cannot make.
func (x *exporter) failChecks(query, settings string, warnings ...string) {
	x.T.Helper()
	file := filepath.Join(x.Dir, "r.csv")
	before, _ := filepath.EvalSymlinks(file) // there may be none
	x.wantWarnings(query, x.fail(query, settings, "nothing is delivered"), warnings)
	if after, _ := filepath.EvalSymlinks(file); after != before {
		x.T.Errorf("%s: the export has been replaced", query)
	}
}

// wantWarnings expects one warning for each of the texts, in their order, and no other.
func (x *exporter) wantWarnings(query, output string, warnings []string) {
	x.T.Helper()
	if !slices.EqualFunc(strings.Split(output, "warning: ")[1:], warnings, strings.Contains) {
		x.T.Errorf("%s: got %s, want the warnings %q", query, output, warnings)
	}
}

// fail returns the output of a run that must fail.
func (x *exporter) fail(query, settings, want string) string {
	x.T.Helper()
	out, err := x.command(query, settings).CombinedOutput()
	text := string(out)
	if err == nil || !strings.Contains(text, want) || strings.Contains(text, jdbcPassword) ||
		strings.Contains(text, IDA) {
		x.T.Errorf("%s: got %v: %s, want %s", query, err, text, want)
	}
	return text
}

func (x *exporter) wantNoLeftovers() {
	x.T.Helper()
	if files, _ := os.ReadDir(x.Dir); len(files) != 5 { // three links, the lock and one version
		x.T.Errorf("the directory has %v", files)
	}
}

// wantInForce asks the running node, if any, and a restarted one.
func (x *exporter) wantInForce(value string) {
	x.T.Helper()
	if x.Sources != nil {
		x.Want(IDA, "v", value)
	}
	x.Must(x.AttachExport(exchange.Synthetic, "text", ""))
	x.Want(IDA, "v", value)
	x.Want(IDNone, "v", NoRecord)
}

func selectValue(value string) string { return "SELECT '" + IDA + "' AS 号码, " + value + " AS 值" }

func (x *exporter) testValues() {
	const zoned = "TIMESTAMP WITH TIME ZONE "
	long := "TEXT"
	if x.settings == jdbcH2 {
		long = "CLOB"
	}
	cases := []struct{ sql, fieldType, want string }{
		{"CAST(NULL AS INT)", "number", ""}, {"CAST(NULL AS BOOLEAN)", "text", ""}, {"CAST(NULL AS DATE)", "date", ""},
		{"CAST(NULL AS REAL)", "number", ""}, {"TRUE", "text", "true"},
		{"CAST(" + IDA + " AS NUMERIC(18))", "text", IDA}, {"CAST(" + IDA + " AS DOUBLE PRECISION)", "text", BadValue},
		{"CAST(0.00000001 AS NUMERIC(12, 10))", "text", "0.0000000100"}, {"CAST(89.1 AS REAL)", "text", "89.1"},
		{"CAST(12500000 AS DOUBLE PRECISION)", "text", "12500000"}, {"CAST(1234567.25 AS REAL)", "text", "1234567.25"},
		{"DATE '1988-04-17'", "date", "1988-04-17"}, {"DATE '9999-12-31'", "date", "9999-12-31"},
		{"TIMESTAMP '1988-04-17 02:30:00.123456'", "text", "1988-04-17 02:30:00.123456"}, // China skipped this hour
		{zoned + "'2017-05-19 16:00:00+00'", "text", "2017-05-20T00:00:00+08:00"},
		{zoned + "'1988-07-01 00:00:00+09'", "date", "1988-07-01"},
		{"CAST(" + zoned + "'2017-05-19 16:00:00+00' AS DATE)", "date", "2017-05-20"},
		{"TIME '09:30:00'", "text", "09:30:00"}, {"CAST('007' AS CHAR(9))", "text", "007"},
		{"CAST(repeat('长', 300) AS " + long + ")", "text", strings.Repeat("长", 300)},
		{`'陈𬱖; "a", ''b'' \'`, "text", `陈𬱖; "a", 'b' \`},
		{"'户主\n" + IDA + ",本人\n共9条'", "text", "户主\n" + IDA + ",本人\n共9条"},
	}
	query := selectValue("1")
	var fields []exchange.CatalogueField
	var mapping []string
	for i, c := range cases {
		name := fmt.Sprint("f", i)
		query += fmt.Sprintf(",\n%s AS %s", c.sql, name)
		fields = append(fields, exchange.CatalogueField{Name: exchange.Field(name), Type: c.fieldType})
		mapping = append(mapping, name+": "+name)
	}
	settings := ""
	if strings.Contains(x.settings, "OldDriver") {
		x.failChecks(query, "", "cannot check all of the server's warnings", "cannot check for a limit")
		settings = "warnings = harmless\nrow_limit = absent"
	}
	x.deliverWith(query, settings)
	x.Must(x.AttachYAML(fmt.Sprintf(
		"tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 号码, fields: {%s}}}}",
		x.Dir, Marriage, strings.Join(mapping, ", ")), exchange.Synthetic, fields...))
	for i, c := range cases {
		x.Want(IDA, fields[i].Name, c.want)
	}
}

func (x *exporter) testRefusals() {
	x.deliver(selectValue("'old'") + " UNION ALL SELECT NULL, NULL")
	for query, want := range map[string]string{
		selectValue("'a'::bytea"):                "column 值 is binary",
		`SELECT 1 AS a, 2 AS "A"`:                "column 2 (A) has no unique name",
		"SELECT 1 WHERE false":                   "no rows",
		"SELECT nextval('counter')":              "read-only",
		"SELECT 1; COMMIT; DELETE FROM hidden":   "one statement",
		"SELECT * FROM hidden":                   "row-level security",
		"SELECT '" + IDA + "'::date":             "SQLSTATE 22",
		`SELECT "` + jdbcPassword + `"`:          "[password]",
		selectValue("repeat('a', 16 * 1048576)"): "larger than 16 MiB",
	} {
		x.fail(query, "", want)
	}
	x.fail("SELECT * FROM hidden", "row_security = absent", "row-level security")
	x.fail("SELECT 1", "password = "+jdbcPassword, "line 4")
	x.fail("SELECT pg_sleep(600)", "timeout_seconds = 1", "timed out")
	x.wrapper = []string{"prlimit", "--fsize=100000"} // writes fail, as on a full disk
	x.fail(jdbcMillion+"generate_series(0, 9999) x", "", "IOException")
	x.wantInForce("old")
	x.wantNoLeftovers()
}

func (x *exporter) testWrongDriver() {
	for class, want := range map[string]string{"": "no driver in driver_jar",
		"driver_class = a.B": "no JDBC driver a.B", "driver_class = java.lang.String": "no JDBC driver java"} {
		cmd := x.command("SELECT 1", "driver_jar = /usr/share/java/postgresql.jar\n"+class)
		if out, err := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != 2 || !strings.Contains(string(out), want) {
			x.T.Errorf("got %v: %s, want exit code 2: %s", err, out, want)
		}
	}
}

func (x *exporter) testNoRows() {
	x.deliver(selectValue("1") + " WHERE false")
	x.Must(x.AttachExport(exchange.Synthetic, "text", "allow_empty: true"))
	x.Want(IDA, "v", NoRecord)
}

func (x *exporter) testInterruptions(db *sql.DB) {
	x.deliver(selectValue("'old'"))
	x.wantInForce("old")
	for _, kill := range []bool{true, false} {
		marker := fmt.Sprint("kill_", kill)
		cmd := x.command(jdbcMillion+"generate_series(0, 9999) x WHERE x < 9000 OR "+
			"pg_sleep(x)::text = '"+marker+"'", "")
		x.Must(cmd.Start())
		var backend int
		wait.For(x.T, "the export is midway", func() error {
			return db.QueryRow("SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND query ~ $1",
				marker).Scan(&backend)
		})
		x.fail(selectValue("'second'"), "", "another run")
		if kill {
			x.Must(cmd.Process.Kill())
		}
		_, err := db.Exec("SELECT pg_terminate_backend($1)", backend)
		x.Must(err)
		if cmd.Wait() == nil {
			x.T.Error("an interrupted run succeeded")
		}
		x.wantInForce("old")
	}
	x.wantNoLeftovers()
}

// testRenames starts from plain files, which takes the most steps. Only a rename changes what the node sees.
func (x *exporter) testRenames() {
	if err := exec.Command("strace", "true").Run(); err != nil {
		x.T.Skip("ptrace: strace is missing, or may not trace")
	}
	x.Export("号码,值\n" + IDA + ",old\n")
	for step := 1; step <= 4; step++ {
		x.wrapper = []string{"strace", "-f", "-e", "trace=/^rename",
			"-e", fmt.Sprintf("inject=/^rename:signal=KILL:when=%d", step)}
		x.fail(selectValue("'new'"), "", "killed by SIGKILL")
		x.wantInForce("old")
	}
	x.wrapper = nil
	began := time.Now()
	x.deliver(selectValue(`to_char(now() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')`))
	snapshot, err := time.Parse(time.RFC3339, x.Get(IDA, "v"))
	x.Must(err)
	load, err := x.Load(x.T.Context(), Marriage)
	x.Must(err)
	if asOf := load.Report.AsOf; asOf.Before(began.Truncate(time.Second)) || asOf.After(snapshot) {
		x.T.Errorf("as of %v, want a time from %v to %v", asOf, began, snapshot)
	}
	text, err := os.ReadFile(filepath.Join(x.Dir, "r.csv"))
	x.Must(err)
	x.Export(string(bytes.Replace(text, []byte("共1条"), []byte("共2条"), 1)))
	x.Want(IDNone, "v", Held)
}

func (x *exporter) testMillion() {
	x.deliver(jdbcMillion + "generate_series(0, 999999) x")
	x.Must(x.AttachExport(exchange.Synthetic, "text", ""))
	wait.For(x.T, "the export is indexed", func() error {
		load, err := x.Load(x.T.Context(), Marriage)
		if err == nil && (load.Report.Rows != 1_000_000 || load.Report.Held) {
			x.T.Errorf("got %+v", load.Report)
		}
		return err
	})
	x.Want("991999198808089991", "v", "v999999")
}
