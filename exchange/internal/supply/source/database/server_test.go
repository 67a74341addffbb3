//go:build e2e

package database_test

import (
	"database/sql"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/testkit/loopback"
	"xinqiao/exchange/testkit/wait"
)

// product is a database server as Debian packages it.
type product struct {
	driver   string
	identity string                              // how a query names the subject's identifier
	prepare  func(s *server) []string            // the command that makes its files
	serve    func(s *server) []string            // the command that runs it
	url      func(role string, s *server) string // for the source
	owner    func(s *server) string              // for the driver, as who may do everything
	long     string                              // type of a text of any length
	role     string                              // SQL that lets the role exchange read the tables
	lock     [2]string                           // SQL that keeps everybody from the marriages, and ends that
	key      string                              // the file with the key of its certificate
	fail     syscall.Signal                      // ends it as a failing machine does
	close    syscall.Signal                      // ends it as for maintenance
}

// server is a database server of this test's own.
type server struct {
	product
	t    testing.TB
	dir  string
	port string
	run  *syscall.SysProcAttr // as whom: these servers refuse root
	proc *exec.Cmd
}

// postgres runs with TLS, as departments should.
func postgres(t testing.TB) product {
	t.Helper()
	find := func(name string) string {
		if found, err := filepath.Glob("/usr/lib/postgresql/*/bin/" + name); err == nil && len(found) > 0 {
			return found[len(found)-1] // Debian keeps them out of the PATH
		}
		found, err := exec.LookPath(name)
		if err != nil {
			t.Skip("postgresql is not installed")
		}
		return found
	}
	initdb, program := find("initdb"), find("postgres")
	cert, key := Certificate(t)
	url := func(role string, s *server) string {
		return fmt.Sprintf("postgres://%s@127.0.0.1:%s/postgres?sslrootcert=%s", role, s.port, cert)
	}
	return product{driver: "pgx", identity: "$1", url: url, owner: func(s *server) string { return url("owner", s) + "&sslmode=verify-full" },
		prepare: func(s *server) []string {
			return []string{initdb, "--no-sync", "--auth=trust", "--username=owner", "--encoding=UTF8", "--locale=C", "-D", s.file("data")}
		},
		serve: func(s *server) []string {
			return []string{program, "-D", s.file("data"), "-h", "127.0.0.1", "-p", s.port, "-k", s.dir, "-F",
				"-c", "ssl=on", "-c", "ssl_cert_file=" + cert, "-c", "ssl_key_file=" + key,
				"-c", "autovacuum=off"} // its commits would change the age of a standby's data
		},
		long: "text",
		role: "CREATE ROLE exchange LOGIN; GRANT USAGE ON SCHEMA register TO exchange; GRANT SELECT ON ALL TABLES IN SCHEMA register TO exchange",
		lock: [2]string{"BEGIN; LOCK TABLE register.marriage", "COMMIT"},
		key:  key, fail: syscall.SIGQUIT, close: syscall.SIGINT}
}

// mariadb does so, too.
func mariadb(t testing.TB) product {
	t.Helper()
	program, err := exec.LookPath("mariadbd")
	if err != nil {
		t.Skip("mariadb is not installed")
	}
	cert, key := Certificate(t)
	return product{driver: "mysql", identity: "?",
		url: func(role string, s *server) string {
			return fmt.Sprintf("mariadb://%s:secret@127.0.0.1:%s/register?sslrootcert=%s", role, s.port, cert)
		},
		owner: func(s *server) string { return fmt.Sprintf("root@unix(%s)/?multiStatements=true", s.file("sock")) },
		prepare: func(s *server) []string {
			return []string{"mariadb-install-db", "--no-defaults", "--datadir=" + s.file("data"), "--auth-root-authentication-method=normal", "--skip-test-db"}
		},
		serve: func(s *server) []string {
			return []string{program, "--no-defaults", "--datadir=" + s.file("data"), "--bind-address=127.0.0.1", "--port=" + s.port,
				"--socket=" + s.file("sock"), "--ssl-cert=" + cert, "--ssl-key=" + key, "--character-set-server=utf8mb4", "--innodb-flush-log-at-trx-commit=0"}
		},
		long: "longtext",
		role: "CREATE USER exchange IDENTIFIED BY 'secret' REQUIRE SSL; GRANT SELECT ON register.* TO exchange; " +
			"GRANT SLAVE MONITOR ON *.* TO exchange; " +
			"CREATE USER owner IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO owner",
		lock: [2]string{"LOCK TABLES register.marriage WRITE", "UNLOCK TABLES"},
		key:  key, fail: syscall.SIGKILL, close: syscall.SIGTERM}
}

// mysql8 is MySQL's own server, which Debian lacks. .ci/run installs conda-forge's in /opt/mysql.
func mysql8(t testing.TB) product {
	t.Helper()
	const program = "/opt/mysql/bin/mysqld"
	if _, err := os.Stat(program); err != nil {
		t.Skip("mysql is not installed in /opt/mysql")
	}
	p := mariadb(t)
	p.role = strings.Replace(p.role, "SLAVE MONITOR", "REPLICATION CLIENT", 1)
	like := p.serve
	p.prepare = func(s *server) []string {
		return []string{program, "--no-defaults", "--initialize-insecure", "--datadir=" + s.file("data"),
			"--innodb-redo-log-capacity=8M", "--innodb-doublewrite=OFF", "--innodb-flush-method=nosync"}
	}
	p.serve = func(s *server) []string {
		return append(append([]string{program}, like(s)[1:]...), "--mysqlx=OFF", "--sync-binlog=0",
			"--log-error-verbosity=3", // with refused logins

			"--innodb-redo-log-capacity=8M", "--innodb-doublewrite=OFF", "--innodb-flush-method=nosync")
	}
	return p
}

func (s *server) file(name string) string { return filepath.Join(s.dir, name) }

func (s *server) command(args []string) *exec.Cmd {
	cmd := exec.Command(args[0], args[1:]...)
	cmd.SysProcAttr, cmd.Dir = s.run, s.dir
	return cmd
}

func newServer(t testing.TB, p product) *server {
	t.Helper()
	s := &server{product: p, t: t}
	var err error
	if s.dir, err = os.MkdirTemp("", "xqdb"); err != nil { // a socket's path is short
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(s.dir) })
	if err := os.Chmod(s.key, 0o600); err != nil { // PostgreSQL takes no key that others can read
		t.Fatal(err)
	}
	if os.Geteuid() == 0 {
		nobody, err := user.Lookup("nobody")
		if err != nil {
			t.Fatal(err)
		}
		uid, _ := strconv.ParseUint(nobody.Uid, 10, 32)
		gid, _ := strconv.ParseUint(nobody.Gid, 10, 32)
		s.run = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}
		if err := errors.Join(os.Chown(s.dir, int(uid), int(gid)), os.Chown(s.key, int(uid), int(gid))); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := s.command(p.prepare(s)).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	ports, err := loopback.Claim(1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ports.Close() })
	if _, s.port, err = net.SplitHostPort(ports.Addrs[0]); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.stop(s.fail) })
	return s
}

// start runs the server and waits until it takes queries.
func (s *server) start() *sql.DB {
	s.t.Helper()
	log, err := os.Create(s.file("log"))
	if err != nil {
		s.t.Fatal(err)
	}
	defer log.Close()
	s.proc = s.command(s.serve(s))
	s.proc.Stdout, s.proc.Stderr = log, log
	if err := s.proc.Start(); err != nil {
		s.t.Fatal(err)
	}
	db, err := sql.Open(s.driver, s.owner(s))
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = db.Close() })
	wait.For(s.t, "the database has started", func() error {
		if err := db.PingContext(s.t.Context()); err != nil {
			text, _ := os.ReadFile(s.file("log"))
			return fmt.Errorf("%w\n%s", err, text)
		}
		return nil
	})
	return db
}

// stop ends the server and returns when it is gone.
func (s *server) stop(how syscall.Signal) {
	if s.proc == nil {
		return
	}
	_ = s.proc.Process.Signal(how)
	var ended *exec.ExitError
	if err := s.proc.Wait(); err != nil && !errors.As(err, &ended) {
		s.t.Error(err)
	}
	s.proc = nil
}
