package node_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/testkit/wait"
)

var (
	documented = regexp.MustCompile("(?m)^\\| `(xinqiao_[a-z_]+)` \\| ([a-z]+) \\|")
	served     = regexp.MustCompile(`(?m)^# TYPE (xinqiao_[a-z_]+) ([a-z]+)$`)
)

// metricsAsDocumented compares what a node serves with deploy/docs/reference/metrics.md, both
// ways, and has promtool check its form.
func metricsAsDocumented(t *testing.T, n *network) {
	n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-METRICS", "")) // so that every route has been used
	n.Call(t, demodata.Minzheng, "GET", "/api/v1/catalogue", "", nil)
	doc, err := os.ReadFile(filepath.Join("..", "..", "..", "deploy", "docs", "reference", "metrics.md"))
	if err != nil {
		t.Fatal(err)
	}
	doc = regexp.MustCompile("(?m)^. `xinqiao_standby_.*").ReplaceAll(doc, nil) // TestTrialTakeover has a standby
	table := func(re *regexp.Regexp, text []byte) map[string]string {
		found := map[string]string{}
		for _, m := range re.FindAllSubmatch(text, -1) {
			found[string(m[1])] = string(m[2])
		}
		return found
	}
	for _, dept := range []exchange.Dept{demodata.Zhujian, demodata.Minzheng} {
		_, page := n.Call(t, dept, "GET", "/metrics", "", nil)
		if diff := cmp.Diff(table(documented, doc), table(served, page)); diff != "" {
			t.Errorf("deploy/docs/reference/metrics.md and %s (-documented +served):\n%s", dept, diff)
		}
		for line := range strings.Lines(string(page)) {
			for _, secret := range []string{demo.Wife().ID, "ZJ-", string(handler), "counter"} { // "counter" is the system's name
				if !strings.HasPrefix(line, "#") && strings.Contains(line, secret) {
					t.Errorf("%s has a metric that names a person, a case, an operator or a system: %s", dept, line)
				}
			}
		}
	}
	e2etest.Run(t, "promtool", func(t *testing.T) {
		_, page := n.Call(t, demodata.Minzheng, "GET", "/metrics", "", nil)
		cmd := exec.CommandContext(t.Context(), "promtool", "check", "metrics")
		cmd.Stdin = bytes.NewReader(page)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("promtool check metrics: %v\n%s", err, out)
		}
	}, "promtool")
}

// forwarder hands requests on to another address, as host.
type forwarder struct {
	http.RoundTripper
	to, host string
}

func (f forwarder) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.URL.Host, r.Host = f.to, f.host
	return f.RoundTripper.RoundTrip(r)
}

// loginCode has the audit administrator log in, after others have tried:
// another department's, and a page that hands the signature on.
func (n *network) loginCode(t *testing.T) string {
	t.Helper()
	site, other := n.Site(demodata.Minzheng), n.Site(demodata.Zhujian)
	host := strings.TrimPrefix(site.URL, "https://")
	other.URL = site.URL
	if link, err := other.LogIn(soon(t), n.HTTP, exchange.AuditAdmin); err == nil {
		t.Errorf("another department's audit administrator reads the ledger: %s", link)
	}
	for _, as := range []string{host, "evil.example"} {
		lured := site
		lured.URL = "https://evil.example"
		if link, err := lured.LogIn(soon(t), &http.Client{Transport: forwarder{n.HTTP.Transport, host, as}}, exchange.AuditAdmin); err == nil {
			t.Errorf("a signature for another address, handed on as %s, is taken: %s", as, link)
		}
	}
	link, err := site.LogIn(soon(t), n.HTTP, exchange.AuditAdmin)
	if err != nil {
		t.Fatal(err)
	}
	_, code, _ := strings.Cut(link, "?code=")
	return code
}

// ledgerPages goes the officer's way over plain HTTP: log in, the denied entry's page with
// its code.
func ledgerPages(t *testing.T, n *network) {
	denied := n.ask(t, demodata.Zhujian, question(demo.Husband(), "ZJ-PAGES", ""))
	if denied.Outcome != exchange.Refused {
		t.Fatalf("outcome %s", denied.Outcome)
	}
	once := n.loginCode(t)
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	officer := &http.Client{Jar: jar, Transport: n.HTTP.Transport}
	pageOf := func(index uint64) string {
		return fmt.Sprintf("%s/console/entries/%d", n.Site(demodata.Minzheng).URL, index)
	}
	page := pageOf(denied.Receipt.Index)
	open := func(c *http.Client) (string, string) {
		resp, err := c.Get(page)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		b, err := io.ReadAll(resp.Body)
		if err != nil {
			t.Fatal(err)
		}
		return resp.Request.URL.Path, string(b)
	}
	if at, body := open(officer); at != "/console/login" || strings.Contains(body, "XQ-DENY") {
		t.Errorf("without a session: %s", at)
	}
	login := func(c *http.Client) int {
		resp, err := c.PostForm(n.Site(demodata.Minzheng).URL+"/console/login", url.Values{"code": {once}})
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		return resp.StatusCode
	}
	if status := login(officer); status != http.StatusOK {
		t.Fatalf("log in: %d", status)
	}
	at, body := open(officer)
	if !strings.HasSuffix(page, at) || !strings.Contains(body, string(exchange.DenyNoAuthority)) || !strings.Contains(body, denied.Receipt.LeafHash) {
		t.Errorf("the denied entry's page, at %s, shows neither its code nor its leaf", at)
	}
	if !strings.Contains(body, "住房保障资格核定") {
		t.Error("the page calls the purpose by its code alone")
	}
	body = strings.Replace(body, `<script type="module" src="/console/static/console.`, "", 1)
	if strings.Contains(body, demo.Husband().ID) || strings.Contains(body, "<script") {
		t.Error("the page shows an identity number, or runs another script than the keyboard's")
	}
	var opened []exchange.LedgerRow
	wait.Until(t, "the officer is on record", func() bool {
		opened = n.views(t, demodata.Minzheng, demodata.Minzheng, func(v exchange.Viewing) bool {
			return v.Sight == exchange.ByOfficer && v.By == string(exchange.AuditAdmin) && v.For["entry"] == fmt.Sprint(denied.Receipt.Index)
		})
		return len(opened) == 1
	})
	page = pageOf(opened[0].Index)
	if _, body := open(officer); !strings.Contains(body, "<dd>"+string(exchange.AuditAdmin)+" <small>") {
		t.Error("the officer's colleagues cannot see who has opened the entry")
	}
	if status := login(&http.Client{Transport: n.HTTP.Transport}); status != http.StatusForbidden {
		t.Errorf("the code a second time: %d", status)
	}
	if slices.ContainsFunc(strings.Split(string(n.Log.Bytes()), "\n"), func(line string) bool { return strings.Contains(line, once) }) {
		t.Error("the log holds the login code")
	}
	if _, err := n.Clients[demodata.Zhujian].Ask(soon(t), client.NewKey(), question(demo.Husband(), "ZJ-PAGES", "")); err != nil {
		t.Error(err)
	}
}
