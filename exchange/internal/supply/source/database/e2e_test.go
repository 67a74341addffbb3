//go:build e2e

package database_test

import (
	"cmp"
	"crypto/x509"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/department"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/testkit/wait"
)

const tables = `
CREATE SCHEMA register;
CREATE TABLE register.marriage (asked text, holder text, status %s, registered date, remarks text);
CREATE TABLE register.household (holder bigint, members int);
INSERT INTO register.household VALUES (990102199403120030, 4);`

// register is a database server with tables and what a test asks it.
type register struct {
	*server
	t     *testing.T
	k     *keyring.Keyring
	at    *Clock
	owner *sql.DB
	// within is the time limit of the sources that are attached next, if it is not the longest.
	within time.Duration
}

// TestDatabases asks real servers: what every source keeps, and what only a database can
// do wrong.
func TestDatabases(t *testing.T) {
	t.Parallel()
	for name, product := range map[string]func(testing.TB) product{
		"PostgreSQL": postgres, "MariaDB": mariadb, "MySQL": mysql8, "openGauss driver": openGaussDriver,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := &register{server: newServer(t, product(t)), t: t, k: NewKeys(t), at: &Clock{Now: Now()}}
			r.owner = r.start()
			r.exec(fmt.Sprintf(tables, r.long))
			r.exec(r.role)
			// An empty table would be held until the next scan.
			r.exec(fmt.Sprintf("INSERT INTO register.marriage VALUES ('%s', '%[1]s', 'his', '2017-05-20', NULL)",
				Husband().ID))
			ask := r.marriages()
			r.within = Within // only the contract waits for a time-out
			d := r.open("exchange", Marriage, ask)
			r.within = 0
			if err := d.Probe(t.Context()); err != nil {
				t.Errorf("the query: %v", err)
			}
			awaitScan(t, d)
			CheckContract(t, r.k, d, r.side())
			r.fields(d)
			r.mappings(ask)
			r.numbers()
			r.impostors(ask)
			r.changedPassword(ask)
			r.underLoad(d)
		})
	}
}

// awaitScan waits for the first scan, which a probe only starts.
func awaitScan(t testing.TB, d *department.Sources) {
	t.Helper()
	wait.Until(t, "the first scan", func() bool { return d.Reports()[0].Scanned })
}

// impostors: a server is asked only if the CA that is named vouches for it, by the name in the URL.
func (r *register) impostors(ask string) {
	r.t.Helper()
	right := r.url("exchange", r.server)
	address, _, _ := strings.Cut(right, "?")
	for name, url := range map[string]string{
		"no known CA vouches for it": address,
		"another CA's":               address + "?sslrootcert=" + Stranger(r.t),
		"of another name":            strings.Replace(right, "127.0.0.1", "localhost", 1),
	} {
		var unknown x509.UnknownAuthorityError
		var misnamed x509.HostnameError
		if err := r.attach(url, Marriage, ask).Probe(r.t.Context()); !errors.As(err, &unknown) &&
			!errors.As(err, &misnamed) {
			r.t.Errorf("%s: %v", name, err)
		}
	}
}

func (r *register) exec(query string) {
	r.t.Helper()
	if _, err := r.owner.ExecContext(r.t.Context(), query); err != nil {
		r.t.Fatalf("%s: %v", query, err)
	}
}

// marriages is a query whose table says apart who was asked about and whose the row is.
func (r *register) marriages() string {
	return "SELECT remarks, status AS marital_status, holder AS subject_id, registered AS registered_on FROM register.marriage WHERE asked = " + r.identity
}

func (r *register) open(role string, item exchange.Item, query string) *department.Sources {
	r.t.Helper()
	return r.attach(r.url(role, r.server), item, query)
}

// chosenSubject confirms the column holder, whose title does not say that it has the subject's number.
func chosenSubject() *source.Options {
	return &source.Options{Contract: &source.Contract{Columns: map[string]source.ColumnContract{
		"subject_id": {Confirmed: true}}}}
}

func (r *register) attach(address string, item exchange.Item, query string) *department.Sources {
	r.t.Helper()
	url := filepath.Join(r.t.TempDir(), "url")
	if err := os.WriteFile(url, []byte(address+"\n"), 0o600); err != nil {
		r.t.Fatal(err)
	}
	limit := cmp.Or(r.within, 10*time.Second)
	d, err := Attach(r.t, r.k, department.Config{Within: limit, Database: &database.Config{URLFile: url,
		Queries: map[exchange.Item]database.Query{
			item: {About: exchange.Person, SQL: query, NeverReloaded: true, Options: chosenSubject()}}}}, r.at)
	if err != nil {
		r.t.Fatal(err)
	}
	return d
}

func (r *register) side() Side {
	insert := func(asked, holder exchange.Subject, status string) {
		r.exec(fmt.Sprintf("INSERT INTO register.marriage VALUES ('%s', '%s', '%s', '2017-05-20', NULL)", asked.ID, holder.ID, status))
	}
	remove := func(s exchange.Subject) { r.exec("DELETE FROM register.marriage WHERE asked = '" + s.ID + "'") }
	var locked *sql.Conn
	return Side{
		Put: func(s exchange.Subject, m material.Material) {
			if head, err := m.Head(); err != nil || head.Item != Marriage {
				return // the contract's other items are not in this database
			}
			remove(s)
			insert(s, s, m.Disclosures[0].Value)
		},
		Lie:   func(asked, other exchange.Subject) { remove(asked); insert(asked, other, "x") },
		Twice: func(s exchange.Subject) { insert(s, s, "another") },
		Flood: func(s exchange.Subject) { remove(s); insert(s, s, strings.Repeat("x", material.MaxValue+1)) },
		Slow: func(on bool) {
			var err error
			if on {
				if locked, err = r.owner.Conn(r.t.Context()); err == nil {
					_, err = locked.ExecContext(r.t.Context(), r.lock[0])
				}
			} else if _, err = locked.ExecContext(r.t.Context(), r.lock[1]); err == nil {
				err = locked.Close()
			}
			if err != nil {
				r.t.Fatal(err)
			}
		},
		Stop:  func() { _ = r.owner.Close(); r.stop(r.fail) },
		Start: func() { r.owner = r.server.start() },
	}
}

func (r *register) fields(d *department.Sources) {
	r.t.Helper()
	got, err := d.Fetch(r.t.Context(), Permit(r.t, "minzheng", Marriage), Husband())
	if err != nil {
		r.t.Fatal(err)
	}
	for i, want := range []string{"his", "2017-05-20", ""} {
		if got.Disclosures[i].Value != want {
			r.t.Errorf("%s is %q, want %q", got.Disclosures[i].Field, got.Disclosures[i].Value, want)
		}
	}
}

// mappings that do not give the fields are found before anybody asks.
func (r *register) mappings(ask string) {
	r.t.Helper()
	for name, query := range map[string]string{
		"a column too few":  strings.Replace(ask, "remarks,", "", 1),
		"a column too many": strings.Replace(ask, "SELECT", "SELECT asked,", 1),
		"a column twice":    strings.Replace(ask, "remarks,", "remarks, remarks,", 1),
		"nobody's row":      strings.Replace(ask, "holder AS subject_id,", "", 1),
	} {
		if err := r.open("exchange", Marriage, query).Probe(r.t.Context()); !errors.Is(err, source.ErrMapping) {
			r.t.Errorf("%s: %v", name, err)
		}
	}
	dated := strings.Replace(ask, "SELECT", "SELECT registered AS birthday,", 1)
	if err := r.open("exchange", Marriage, dated).Probe(r.t.Context()); err != nil {
		r.t.Errorf("a column with the birth date: %v", err)
	}
	deletes := "DELETE FROM register.household WHERE holder <> " + r.identity + " RETURNING holder AS subject_id, members"
	if err := r.open("owner", Household, deletes).Probe(r.t.Context()); err == nil {
		r.t.Error("a query that deletes is run")
	}
}

// numbers: a register that keeps identifiers as numbers gives nobody another's record.
func (r *register) numbers() {
	r.t.Helper()
	d := r.open("exchange", Household, "SELECT holder AS subject_id, members FROM register.household WHERE holder = "+
		r.identity)
	_ = d.Probe(r.t.Context()) // it starts the scan
	awaitScan(r.t, d)
	fetch := func(id string) error {
		_, err := d.Fetch(r.t.Context(), Permit(r.t, "minzheng", Household), Person(id))
		return err
	}
	if err := fetch("990102199403120030"); err != nil {
		r.t.Errorf("the holder's own: %v", err)
	}
	for _, id := range []string{"990102199403120029", "99010219940312003X"} {
		if err := fetch(id); err == nil || strings.Contains(err.Error(), id) {
			r.t.Errorf("another's: %v", err)
		}
	}
}

// changedPassword counts the refusals in the server's log over two days of probes and requests, then corrects the file.
func (r *register) changedPassword(ask string) {
	t := r.t
	if r.driver == "mysql" {
		r.exec("CREATE USER changed IDENTIFIED BY 'new'; GRANT SELECT ON register.* TO changed")
	} else {
		r.exec("SET password_encryption = md5; CREATE ROLE changed LOGIN PASSWORD 'new' IN ROLE exchange")
		rules := "host all changed 127.0.0.1/32 md5\nhost all all 127.0.0.1/32 trust\n"
		if err := os.WriteFile(r.file("data/pg_hba.conf"), []byte(rules), 0o600); err != nil {
			t.Fatal(err)
		}
		_ = r.owner.Close()
		r.stop(r.close)
		r.owner = r.start()
	}
	file := filepath.Join(t.TempDir(), "url")
	save := func(password string) {
		address := regexp.MustCompile(`//.*@`).ReplaceAllString(r.url("x", r.server), "//changed:"+password+"@")
		if err := os.WriteFile(file, []byte(address), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	save("old")
	d, err := Attach(t, r.k, department.Config{Database: &database.Config{URLFile: file,
		Queries: map[exchange.Item]database.Query{
			Marriage: {About: exchange.Person, SQL: ask, Options: chosenSubject()}, Household: {
				About: exchange.Person, Options: chosenSubject(),
				SQL: "SELECT holder AS subject_id, members FROM register.household " +
					"WHERE holder = " + r.identity}}}}, r.at)
	if err != nil {
		t.Fatal(err)
	}
	for range 48 {
		_, fetchErr := d.Fetch(t.Context(), Permit(t, "minzheng", Marriage), Wife())
		if err := d.Probe(t.Context()); fetchErr == nil || err == nil || !strings.Contains(err.Error(), "url_file") {
			t.Fatalf("with the old password: %v; %v", fetchErr, err)
		}
		r.at.Move(time.Hour)
	}
	log, err := os.ReadFile(r.file("log"))
	if n := len(regexp.MustCompile(`(failed|denied) for user .changed`).FindAll(log, -1)); n != 5 {
		t.Errorf("the server refused %d logins, want 5: %v", n, err)
	}
	save("new")
	if err := d.Probe(t.Context()); err != nil {
		t.Errorf("with the new password: %v", err)
	}
}
