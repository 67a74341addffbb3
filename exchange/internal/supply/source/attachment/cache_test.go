package attachment_test

import (
	"archive/zip"
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/internal/supply/source/service"
)

// archives is a department's own system whose records name files in a directory.
type archives struct {
	t     *testing.T
	dir   string
	name  string // what the wife's record says
	write func(name string)
	admit func(http.ResponseWriter, *http.Request) bool
}

func (a *archives) put(name string, content []byte) {
	a.t.Helper()
	if err := os.WriteFile(filepath.Join(a.dir, name), content, 0o600); err != nil {
		a.t.Fatal(err)
	}
}

// exported has them beside a CSV file.
func (a *archives) exported() department.Config {
	a.write = func(name string) {
		text := "id,scan\r\n" + Wife().ID + "," + name + "\r\n"
		a.put("scans.csv", []byte(text))
		a.put("scans.csv.sm3", fmt.Appendf(nil, "%x", gm.Emmansun().Sum([]byte(text))))
	}
	return department.Config{Tables: &export.Config{Dir: a.dir, Items: map[exchange.Item]export.Table{Scans: {
		About: exchange.Person, File: "scans.csv", Subject: "id", Fields: map[exchange.Field]string{"scan": "scan"}}}}}
}

// served has them behind an HTTPS service.
func (a *archives) served() department.Config {
	cert, key := Certificate(a.t)
	mux := http.NewServeMux()
	mux.HandleFunc("/api/of/", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"id":%q,"scan":%q}`, Wife().ID, a.name)
	})
	mux.Handle("/api/files/", http.StripPrefix("/api/files/", http.FileServer(http.Dir(a.dir))))
	srv := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if a.admit == nil || a.admit(w, r) {
			mux.ServeHTTP(w, r)
		}
	}))
	pair, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		a.t.Fatal(err)
	}
	srv.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
	srv.StartTLS()
	a.t.Cleanup(srv.Close)
	a.write = func(name string) { a.name = "/files/" + name }
	return department.Config{Service: &service.Config{URL: srv.URL + "/api", CA: cert,
		None: map[string]string{"/none": "true"}, Items: map[exchange.Item]service.Item{Scans: {About: exchange.Person,
			Path: "/of/{subject}", Subject: "/id", Fields: map[exchange.Field]string{"scan": "/scan"}}}}}
}

// behindLogin has them behind a service whose tokens work once, and which refuses with status 200.
func (a *archives) behindLogin() department.Config {
	var valid atomic.Int32
	a.admit = func(w http.ResponseWriter, r *http.Request) bool {
		if r.Header.Get("Authorization") == fmt.Sprint("Bearer ", valid.Load()) {
			valid.Add(1)
			return true
		}
		fmt.Fprintf(w, `{"code":1,"t":%d}`, valid.Load())
		return false
	}
	c := a.served()
	c.Service.Login = &service.Login{Path: "/login", Token: "/t", Lifetime: time.Hour,
		Refused: []map[string]source.Literal{{"/code": "1"}}}
	return c
}

// TestFiles: a file that the department's own system has is given out in pieces as the vault's
// are, and what is not what it was, lies elsewhere or could harm somebody is not.
func TestFiles(t *testing.T) {
	t.Parallel()
	for name, kind := range map[string]func(*archives) department.Config{"exported": (*archives).exported,
		"served": (*archives).served, "login": (*archives).behindLogin} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			top := t.TempDir()
			a := &archives{t: t, dir: filepath.Join(top, "own")}
			if err := os.Mkdir(a.dir, 0o700); err != nil {
				t.Fatal(err)
			}
			d, err := Attach(t, NewKeys(t), kind(a), &Clock{Now: Now()})
			if err != nil {
				t.Fatal(err)
			}
			ask := func(name string) (exchange.Part, error) {
				a.write(name)
				m, err := d.Fetch(t.Context(), Permit(t, "minzheng", Scans), Wife())
				if err != nil {
					return exchange.Part{}, err
				}
				p, ok := exchange.ParsePart(m.Disclosures[0].Value)
				if !ok {
					t.Errorf("the record names no file: %q", m.Disclosures[0].Value)
				}
				return p, nil
			}
			scan := append([]byte("%PDF-1.7\n"), bytes.Repeat([]byte("scan "), exchange.PieceSize/2)...)
			for _, begun := range [][]byte{nil, scan} {
				a.put("wife.pdf", begun)
				if _, err := ask("wife.pdf"); !errors.Is(err, source.ErrHeld) {
					t.Errorf("the first %d bytes of a file: %v", len(begun), err)
				}
			}
			scan = append(scan, "\n%%EOF\n"...)
			a.put("wife.pdf", scan)
			p, err := ask("wife.pdf")
			if err != nil {
				t.Fatal(err)
			}
			var whole, hashes []byte
			for n := range p.Count() {
				b, err := d.Piece(Wife(), Scans, p, n)
				if err != nil {
					t.Fatal(err)
				}
				sum := gm.Emmansun().Sum(b)
				whole, hashes = append(whole, b...), append(hashes, sum[:]...)
			}
			if list, err := d.Piece(Wife(), Scans, p, p.Count()); err != nil || !bytes.Equal(whole, scan) ||
				!bytes.Equal(list, hashes) {
				t.Errorf("%d of %d bytes come: %v", len(whole), len(scan), err)
			}
			scan[exchange.PieceSize+5] ^= 1
			a.put("wife.pdf", scan)
			if _, err := d.Piece(Wife(), Scans, p, 1); err == nil {
				t.Error("a piece of what the file is now comes as one of what it was")
			}
			a.put("program.pdf", []byte("MZ\x90"))
			a.put("bomb.ofd", bomb(t))
			if err := errors.Join(os.WriteFile(filepath.Join(top, "secret.pdf"), scan, 0o600), os.Symlink(filepath.Join(top, "secret.pdf"), filepath.Join(a.dir, "link.pdf"))); err != nil {
				t.Fatal(err)
			}
			for _, bad := range []string{"nothing.pdf", "program.pdf", "bomb.ofd", "../secret.pdf", "%2e%2e/secret.pdf", filepath.Join(top, "secret.pdf"), "link.pdf"} {
				if name != "exported" && bad == "link.pdf" {
					continue // the service's own business
				}
				if _, err := ask(bad); !errors.Is(err, source.ErrResponse) || strings.Contains(err.Error(), "secret") {
					t.Errorf("%s: %v", bad, err)
				}
			}
		})
	}
}

// bomb is an archive that leads out of its folder.
func bomb(t *testing.T) []byte {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, name := range []string{"OFD.xml", "../../etc/cron.d/x"} {
		if _, err := z.Create(name); err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// TestFilesOfADatabase: a database has rows, and no files.
func TestFilesOfADatabase(t *testing.T) {
	t.Parallel()
	url := filepath.Join(t.TempDir(), "url")
	if err := os.WriteFile(url, []byte("postgres://a:b@127.0.0.1/d"), 0o600); err != nil {
		t.Fatal(err)
	}
	c := department.Config{Database: &database.Config{URLFile: url,
		Queries: map[exchange.Item]database.Query{Scans: {About: exchange.Person, SQL: "SELECT 1"}}}}
	if _, err := Attach(t, NewKeys(t), c, &Clock{Now: Now()}); !errors.Is(err, source.ErrMapping) {
		t.Errorf("%v", err)
	}
}
