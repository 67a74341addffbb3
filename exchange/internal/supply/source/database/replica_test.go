//go:build e2e

package database_test

import (
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/testkit/wait"
)

// checkHiddenTotals empties the table behind a view that keeps one row for each person.
func (s staged) checkHiddenTotals() {
	const of = " FROM register.staged h WHERE h.id = p.id)"
	s.Item.Rows = nil
	s.load(hundredHomes()...)
	s.db.exec("CREATE TABLE register.people AS SELECT id FROM register.staged")
	for i, c := range []struct {
		total, want  string
		owners, left int
	}{
		{"(SELECT count(*)" + of, "1", 100, 50},
		{"(SELECT count(*)" + of, "1", 1, 0},
		{"(SELECT max(cert)" + of, "A1", 5, 0},
		{"CASE WHEN EXISTS (SELECT 1" + of + " THEN '有' ELSE '无' END", "有", 2, 0},
		{"CASE WHEN EXISTS (SELECT 1" + of + " THEN 'owner' ELSE 'tenant' END", "owner", 5, 0},
		{"CASE WHEN EXISTS (SELECT 1" + of + " THEN 'owner' ELSE 'tenant' END", "owner", 100, 0},
		{"CASE WHEN EXISTS (SELECT 1" + of + " THEN 'owner' ELSE 'tenant' END", "owner", 90, 40},
	} {
		view := fmt.Sprint("register.total", i)
		s.db.exec("CREATE VIEW " + view + " AS SELECT id AS subject_id, " + c.total + " AS cert, 7 AS area " +
			"FROM register.people p; GRANT SELECT ON " + view + " TO exchange")
		restart := func() { s.query("SELECT * FROM "+view+" WHERE subject_id = ?", "", "") }
		owners := hundredHomes()[100-c.owners:]
		s.Counts = &source.RowCounts{}
		s.load(owners...)
		restart()
		s.Want(IDA, "cert", c.want)
		s.load(owners[:c.left]...)
		s.Want(IDA, "cert", Held)
		restart()
		s.Want(IDA, "cert", Held)
		s.Must(s.Accept(s.T.Context(), Marriage, 100))
		s.Want(IDA, "area", "7")
	}
}

func (s staged) checkSingleRows() {
	s.Item.Rows = nil
	for options, changedWhileHeld := range map[string]string{"": Held, "stored_rows: true": "81"} {
		s.load(hundredHomes()...)
		s.query(allHomes+" WHERE id = ?", allHomes, options)
		s.db.exec("UPDATE register.staged SET area = '0' WHERE cert = 'A1'; " +
			"INSERT INTO register.staged VALUES ('" + IDX + "', 'X1', '5', '')")
		s.Want(IDX, "area", "5")
		s.Want(IDA, "area", "0")
		s.load(HomeRow{Numbered(0), "F1", "80"}, HomeRow{Numbered(1), "F1", "81"})
		s.Want(IDA, "area", Held)
		s.Want(Numbered(0), "area", "80")
		s.Want(Numbered(1), "area", changedWhileHeld)
	}
}

func (s staged) wantFailure(cause string) {
	s.T.Helper()
	if got := s.Ask(IDA, NoHome); s.Err == nil || !strings.Contains(s.Err.Error(), cause) {
		s.T.Errorf("got %s (%v), want an error with %q", got, s.Err, cause)
	}
}

func (r liveRegister) checkRowSecurity(t *testing.T) {
	s := r.staged(t)
	s.db.exec(`CREATE TABLE guarded AS SELECT '` + IDA + `' AS subject_id, 'A1' AS cert, 1 AS area;
		INSERT INTO guarded VALUES ('` + IDX + `', 'X1', 2); CREATE POLICY part ON guarded USING (area = 2);
		CREATE ROLE viewer; CREATE VIEW viewed AS SELECT * FROM guarded; ALTER VIEW viewed OWNER TO viewer;
		GRANT SELECT ON guarded, viewed TO exchange, viewer`)
	for _, all := range []string{"SELECT * FROM guarded", "SELECT * FROM viewed"} {
		s.db.exec("ALTER TABLE guarded DISABLE ROW LEVEL SECURITY")
		s.query(all+" WHERE subject_id = ?", "", "")
		s.WantTotal(IDA, NoHome, "false")
		s.db.exec("ALTER TABLE guarded ENABLE ROW LEVEL SECURITY")
		s.wantFailure("row_security: intended")
		if err := s.Probe(t.Context()); err == nil || errors.Is(err, source.ErrMapping) {
			t.Errorf("the probe must fail, and let the node start: %v", err)
		}
		if _, rows, err := (&database.Config{URLFile: s.url}).Sample(t.Context(), all, 9); err == nil {
			t.Errorf("sampled %v", rows)
		}
		s.query(all+" WHERE subject_id = ?", "", "row_security: intended")
		s.WantTotal(IDA, NoHome, "true")
	}
	const level = "state: SELECT current_setting('transaction_isolation') = 'repeatable read' AS ready"
	s.query("SELECT * FROM guarded WHERE subject_id = ?", "", "row_security: intended, "+level)
	if !s.Reports()[0].Scanned {
		t.Error("the scan has no snapshot")
	}
}

func (r liveRegister) checkTruncation(t *testing.T) {
	s := r.staged(t)
	s.load(HomeRow{IDA, "FIRST", "12,000"}, HomeRow{IDA, "SECOND", "1"})
	s.db.exec("SET GLOBAL group_concat_max_len = 8")
	for _, columns := range []string{"CAST(cert AS char(2)) AS cert, area", "cert, CAST(area AS decimal) AS area"} {
		s.query("SELECT id AS subject_id, "+columns+" FROM register.staged WHERE id = ?", "", "")
		s.wantFailure("truncated")
	}
	s.Item.Rows = nil
	s.Item.Fields[0].Type = "text"
	totals := map[string]string{"group_concat": "FIRST,SECOND"}
	var version string
	if s.Must(s.db.owner.QueryRow("SELECT VERSION()").Scan(&version)); strings.Contains(version, "MariaDB") {
		totals["json_arrayagg"] = `["FIRST","SECOND"]` // only MariaDB limits it
	}
	for total, want := range totals {
		s.query("SELECT id AS subject_id, "+total+"(cert ORDER BY cert) AS cert, 1 AS area FROM register.staged "+
			"WHERE id = ? GROUP BY id", "", "")
		s.Want(IDA, "cert", want)
	}
}

func (r liveRegister) checkStoppedReplica(t *testing.T) {
	s := r.staged(t)
	s.load(hundredHomes()...)
	s.db.exec("REVOKE SLAVE MONITOR ON *.* FROM exchange")
	s.db.exec("CHANGE MASTER TO master_host = '127.0.0.1', master_port = " + s.db.port) // it is never started
	s.query(allHomes+" WHERE id = ?", "", "")
	s.wantCheck("lag unknown all")
	s.wantFailure("SLAVE MONITOR")
	s.db.exec("START SLAVE; STOP SLAVE; RESET SLAVE ALL") // a promotion, which this account cannot see
	s.declare("replica: false", homeByID, "")
	s.WantTotal(IDA, NoHome, "false")
	s.db.exec("CHANGE MASTER TO master_host = '127.0.0.1', master_port = " + s.db.port)
	s.db.exec("GRANT SLAVE MONITOR ON *.* TO exchange")
	s.query(allHomes+" WHERE id = ?", "", oldState)
	s.WantTotal(IDA, NoHome, "false")
	s.db.exec("RESET SLAVE ALL")
	s.query(allHomes+" WHERE id = ?", "", "")
	s.db.exec("CHANGE MASTER TO master_host = '127.0.0.1', master_port = " + s.db.port)
	_ = s.Probe(t.Context())
	s.wantFailure("not replicating")
	s.db.exec("RESET SLAVE ALL")
	s.query(allHomes+" WHERE id = ?", "", "")
	s.WantTotal(IDA, NoHome, "false")
}

// mariadbWithLog is a server that can replicate from itself, which saves a second one.
func mariadbWithLog(t testing.TB) product {
	p := mariadb(t)
	serve := p.serve
	p.serve = func(s *server) []string {
		return append(serve(s), "--log-bin=own", "--server-id=1", "--replicate-same-server-id")
	}
	return p
}

// replicateFromItself uses a link that holds back the end of a largeWrite.
func replicateFromItself(t testing.TB, s *server, db *sql.DB) {
	t.Helper()
	_, err := db.Exec("RESET MASTER; CHANGE MASTER TO master_host = '127.0.0.1', master_user = 'root', " +
		"master_use_gtid = no, master_port = " + limitedLink(t, s.port) + "; START SLAVE")
	if err != nil {
		t.Fatal(err)
	}
	awaitPositions(t, db, true)
}

// awaitPositions waits until a replica has applied all that it has received, or until it has not.
func awaitPositions(t testing.TB, db *sql.DB, equal bool) {
	t.Helper()
	wait.For(t, "the replica's positions", func() error {
		rows, err := db.Query("SHOW REPLICA STATUS")
		if err != nil {
			return err
		}
		defer rows.Close()
		names, _ := rows.Columns()
		var read, executed int
		cells := make([]any, len(names))
		for i, name := range names {
			switch cells[i] = new(any); strings.Replace(name, "Source", "Master", 1) {
			case "Read_Master_Log_Pos":
				cells[i] = &read
			case "Exec_Master_Log_Pos":
				cells[i] = &executed
			}
		}
		if !rows.Next() || rows.Scan(cells...) != nil || read <= 4 || (read == executed) != equal {
			return fmt.Errorf("read %d, executed %d", read, executed)
		}
		return nil
	})
}

// checkMariaDBReplica has a replica that is idle at first, and then behind a slow link.
func (r liveRegister) checkMariaDBReplica(t *testing.T) {
	s := r.staged(t)
	s.load(hundredHomes()...)
	replicateFromItself(t, s.db.server, s.db.owner)
	s.query(homeByID, "", "")
	s.wantCheck("")
	const silence = time.Minute // slave_net_timeout
	s.WantTotal(IDA, NoHome, "false")
	if age := s.Clock.Read().Sub(s.AsOf); age < silence || age > 3*silence {
		t.Errorf("the data of an idle replica is %v old", age)
	}

	written := time.Now()
	s.db.exec(largeWrite("register"))
	awaitPositions(t, s.db.owner, false)
	least := silence + time.Since(written)
	if s.WantTotal(IDA, NoHome, "false"); s.AsOf.IsZero() || s.Clock.Read().Sub(s.AsOf) < least {
		t.Errorf("as of %v, which is after the last rest", s.AsOf)
	}
	s.declare("replica: no", homeByID, "")
	s.WantTotal(IDA, NoHome, Held)
	if check := s.wantCheck("lag unknown all"); check.Grant != "" || !strings.Contains(check.Detail, "how late") {
		t.Errorf("%+v", check)
	}
	s.query(homeByID, "", "state: SELECT '"+s.Clock.Read().AddDate(0, 0, -1).Format(time.DateOnly)+"' AS as_of")
	s.WantTotal(IDA, NoHome, "false")
}

func (r liveRegister) checkStandby(t *testing.T) {
	s := r.staged(t)
	s.load(hundredHomes()...)
	p := r.db.product
	backup := strings.TrimSuffix(p.prepare(r.db.server)[0], "initdb") + "pg_basebackup"
	p.prepare = func(to *server) []string {
		return []string{backup, "-RN", "-c", "fast", "-h", r.db.dir, "-p", r.db.port, "-U", "owner",
			"-D", to.file("data")}
	}
	standby := &register{server: newServer(t, p), t: t}
	standby.owner = standby.start()
	defer standby.stop(syscall.SIGQUIT)
	await := func(condition string) {
		wait.For(t, condition, func() error {
			return standby.owner.QueryRow("SELECT 1 WHERE " + condition).Scan(new(int))
		})
	}
	await("pg_last_wal_replay_lsn() >= pg_last_wal_receive_lsn() AND EXISTS (SELECT FROM pg_stat_wal_receiver)")
	r.useURL(p.url("exchange", standby.server))
	s.query(allHomes+" WHERE id = ?", "", "")
	s.WantTotal(IDA, NoHome, "false") // it is idle, and has replayed no transaction
	s.wantCheck("")

	// That it has replayed all that it received does not make it current: more may be on its way.
	s.db.exec("UPDATE register.staged SET co = 'first'")
	await("EXISTS (SELECT FROM register.staged WHERE co = 'first')")
	committed := time.Now()
	standby.exec("ALTER SYSTEM SET wal_receiver_timeout = '2s'")
	standby.exec("SELECT pg_reload_conf()")
	await("clock_timestamp() - pg_last_xact_replay_timestamp() > '2.5s' " +
		"AND pg_last_wal_replay_lsn() >= pg_last_wal_receive_lsn()")
	idle := time.Since(committed)
	if s.WantTotal(IDA, NoHome, "false"); s.Clock.Read().Sub(s.AsOf) < idle {
		t.Errorf("as of %v, which is after the last commit", s.AsOf)
	}

	s.db.exec("UPDATE register.staged SET co = 'replayed'")
	await("EXISTS (SELECT FROM register.staged WHERE co = 'replayed')")
	standby.exec("SELECT pg_wal_replay_pause()")
	await("pg_get_wal_replay_pause_state() = 'paused'")
	bought := time.Now()
	s.db.exec("INSERT INTO register.staged VALUES ('" + IDX + "', 'X1', '5', '')")
	s.query(allHomes+" WHERE id = ?", "", "")
	lag := time.Since(bought)
	s.WantTotal(IDX, NoHome, "true")
	if s.AsOf.IsZero() || s.AsOf.After(s.Clock.Read().Add(-lag)) {
		t.Errorf("as of %v, which is after the purchase", s.AsOf)
	}
}
