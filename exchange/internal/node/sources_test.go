package node_test

import (
	"bytes"
	"encoding/json"
	"encoding/pem"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/service"
	"xinqiao/exchange/testkit/wait"
)

// ownDatabase is a department's own, with one item.
func ownDatabase(url string, item exchange.Item) map[string]department.Config {
	return map[string]department.Config{"register": {Database: &database.Config{URLFile: url,
		Queries: map[exchange.Item]database.Query{item: {About: exchange.Person, SQL: "SELECT 1"}}}}}
}

// ownSystems has 公安 keep its household records in a database that nobody runs, and 税务
// its income certificates behind an HTTPS service.
func ownSystems(t *testing.T, log io.Writer) func(*host.Config) {
	t.Helper()
	url := filepath.Join(t.TempDir(), "url")
	if err := os.WriteFile(url, []byte("postgres://exchange@127.0.0.1:1/tax?sslmode=disable\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewTLSServer(withTraces(log, certificates(t)))
	t.Cleanup(srv.Close)
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, certificatePEM(srv), 0o600); err != nil {
		t.Fatal(err)
	}
	fields := map[exchange.Field]string{}
	for _, f := range demodata.Catalogue(demodata.Shuiwu)[0].Fields {
		fields[f.Name] = "/" + string(f.Name)
	}
	service := &service.Config{URL: srv.URL, CA: ca, None: map[string]string{"/code": "NO_RECORD"},
		Items: map[exchange.Item]service.Item{demodata.IncomeCertificate: {About: exchange.Person,
			Path: "/income?of={subject}", Subject: "/id_no", Fields: fields}}}
	return func(c *host.Config) {
		switch c.Department {
		case demodata.Gongan:
			c.Sources = ownDatabase(url, demodata.HouseholdRecord)
		case demodata.Shuiwu:
			c.Sources = map[string]department.Config{"income": {Service: service}}
		}
	}
}

func certificatePEM(srv *httptest.Server) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: srv.Certificate().Raw})
}

// serviceYear is what the service says of every certificate, and no vault does.
const serviceYear = "1999"

// certificates answers with what 税务 holds in the demo.
func certificates(t *testing.T) http.HandlerFunc {
	t.Helper()
	people, err := demo.People()
	if err != nil {
		t.Fatal(err)
	}
	answers := map[string][]byte{}
	for _, r := range people.Records(demodata.Shuiwu) {
		fields := map[exchange.Field]string{}
		for _, f := range r.Fields {
			fields[f.Field] = f.Value
		}
		fields["year"] = serviceYear
		if answers[r.Subject.ID], err = json.Marshal(fields); err != nil {
			t.Fatal(err)
		}
	}
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		answer, found := answers[r.URL.Query().Get("of")]
		if !found {
			answer = []byte(`{"code":"NO_RECORD"}`)
		}
		_, _ = io.Copy(w, bytes.NewReader(answer)) // whoever has gone does not read it
	}
}

// databaseOutOfReach: a question that only the database could answer fails, and is
// neither "no record" nor an entry, a read less or a reason for the node not to run.
func databaseOutOfReach(t *testing.T, n *network) {
	f := form(demo.Wife(), "ZJ-DATABASE", 5)
	f.Provider, f.Views = demodata.Gongan, []exchange.ItemView{{Item: demodata.HouseholdRecord, View: value("name")}}
	c := n.consent(t, f)
	q := question(demo.Wife(), "ZJ-DATABASE", c.ID)
	q.Holder, q.Item, q.Views = demodata.Gongan, demodata.HouseholdRecord, []exchange.View{value("name")}
	if status, body := n.Call(t, demodata.Zhujian, "POST", "/api/v1/exchanges", client.NewKey(), inJSON(t, q)); status != 503 || !bytes.Contains(body, []byte(exchange.CodeSource)) {
		t.Errorf("status %d: %s", status, body)
	}
	for dept, want := range map[exchange.Dept]string{demodata.Gongan: "\nxinqiao_source_silent 1\n", demodata.Shuiwu: "\nxinqiao_source_silent 0\n"} {
		wait.Until(t, "the metrics of "+string(dept)+" have"+want, func() bool { // on a busy machine one probe can come late, or fail
			_, page := n.Call(t, dept, "GET", "/metrics", "", nil)
			return strings.Contains(string(page), want)
		})
	}
	asking := n.Clients[demodata.Zhujian]
	open, err := asking.Later().Ask(soon(t), client.NewKey(), q)
	if err != nil || open.Outcome != exchange.Undecided {
		t.Fatalf("left to the node: %+v, %v", open, err)
	}
	var retries atomic.Int32
	count := func(_ exchange.Dept, point string) {
		if point == "requester-before-send" {
			retries.Add(1)
		}
	}
	n.OnCrashPoint.Store(&count)
	defer n.OnCrashPoint.Store(nil)
	wait.Until(t, "the node retries", func() bool { return retries.Load() > 0 })
	if a, err := asking.Later().Answer(soon(t), open.ID); err != nil || a.Outcome != exchange.Undecided {
		t.Errorf("while the database is away: %+v, %v", a, err)
	}
	if err := asking.Cancel(soon(t), open.ID); err != nil {
		t.Error(err)
	}
	if _, err := asking.Later().Answer(soon(t), open.ID); !exchange.Is(err, exchange.NotFound) {
		t.Errorf("taken back: %v", err)
	}
	if info, err := n.Clients[demodata.Gongan].Authority(soon(t), c.ID); err != nil || info.Reads != 0 {
		t.Errorf("%d reads, %v", info.Reads, err)
	}
	if rows := n.accesses(t, demodata.Gongan, q.Case); len(rows) != 0 {
		t.Errorf("%d entries", len(rows))
	}
}

// serviceOfTheDepartment: what the department's own system says is signed, shown and
// recorded like a record of the vault.
func serviceOfTheDepartment(t *testing.T, n *network) {
	f := form(demo.Wife(), "ZJ-SERVICE", 5)
	views := []exchange.View{value("year"), {Field: "taxable_income", Mode: exchange.Predicate, Predicate: "taxable_income<=120000"}}
	f.Provider, f.Views = demodata.Shuiwu, []exchange.ItemView{{Item: demodata.IncomeCertificate, View: views[0]}, {Item: demodata.IncomeCertificate, View: views[1]}}
	c := n.consent(t, f)
	q := question(demo.Wife(), "ZJ-SERVICE", c.ID)
	q.Holder, q.Item, q.Views = demodata.Shuiwu, demodata.IncomeCertificate, views
	status, body := n.Call(t, demodata.Zhujian, "POST", "/api/v1/exchanges", client.NewKey(), inJSON(t, q))
	if status != 200 || !strings.Contains(string(body), `"`+serviceYear+`"`) {
		t.Errorf("status %d: %s", status, body)
	}
	if rows := n.accesses(t, demodata.Shuiwu, q.Case); len(rows) != 1 || rows[0].Outcome != exchange.Allowed {
		t.Errorf("entries: %+v", rows)
	}
}

// TestShippedSources: every example of deploy/docs/integrate/sources.md is one that the node takes.
func TestShippedSources(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(filepath.Join("..", "..", "..", "deploy", "docs", "integrate", "sources.md"))
	if err != nil {
		t.Fatal(err)
	}
	example, err := os.ReadFile(filepath.Join("..", "..", "..", "deploy", "config", "node.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var items []exchange.CatalogueItem
	for _, d := range demodata.Departments() {
		items = append(items, demodata.Catalogue(d.Dept)...)
	}
	srv := httptest.NewTLSServer(nil)
	defer srv.Close()
	files := map[string]string{"database.url_file": "mariadb://a:b@c/d", "service.token_file": "token",
		"service.ca": string(certificatePEM(srv))}
	blocks := strings.Split(string(text), "```yaml\n")[1:]
	if len(blocks) != 3 {
		t.Errorf("%d examples", len(blocks))
	}
	for _, block := range blocks {
		block, _, _ = strings.Cut(block, "```")
		path := filepath.Join(t.TempDir(), "node.yaml")
		if err := os.WriteFile(path, append(example, block...), 0o600); err != nil {
			t.Fatal(err)
		}
		cfg, err := host.Load(path)
		if err != nil {
			t.Fatal(err)
		}
		for name, own := range cfg.Sources {
			for key, file := range own.Files() {
				if *file == "" {
					continue
				}
				if filepath.Dir(*file) != filepath.Dir(path) {
					t.Errorf("%s is not beside the configuration: %s", key, *file)
				}
				if err := os.WriteFile(*file, []byte(files[key]), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			var d department.Sources
			if err := errors.Join(d.Attach(name, own, source.Office{Items: items}), d.Close()); err != nil {
				t.Error(err)
			}
		}
	}
}
