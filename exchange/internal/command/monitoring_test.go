//go:build e2e

package command

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/buildinfo"
)

// TestMonitoring kills a node under two Prometheus servers with the shipped rules: one scrapes every node, the other
// only its department's. While the alerts are pending, it runs the query of every dashboard panel, and
// breaks a source.
func TestMonitoring(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("prometheus"); err != nil {
		t.Skip("prometheus is not installed")
	}
	n := nodetest.BootstrapTLS13(t)
	export := attachIncomeExport(t, n)
	c := nodetest.StartProcesses(t, n, bin(t, "xinqiao"))
	const victim = demodata.Gongan
	central, own := startPrometheus(t, c, c.Sites...), startPrometheus(t, c, c.Site(demodata.Renshe))
	central.await(fmt.Sprintf(`count(xinqiao_build_info{version=%q, commit!="", go!="", engine!=""}) == %d`,
		buildinfo.Version, len(c.Sites)))
	own.await(fmt.Sprintf("sum(xinqiao_member_up) == %d", len(c.Sites)-1))
	// A rate needs a series that has been scraped before it grows.
	q := subsidy(t, c, 1)
	askUntil(t.Context(), t, c, "question-first", q)
	central.await(`xinqiao_api_requests_total{route="/api/v1/exchanges"}`)
	if a := askUntil(t.Context(), t, c, "question-second", q); a.Outcome != exchange.Allowed {
		t.Fatalf("%+v", a)
	}
	other := subsidy(t, c, 9)
	for i := 2; i < 20; i++ { // a holder reports the times of its decisions 20 at once
		askUntil(t.Context(), t, c, fmt.Sprint("question-", i), []exchange.Question{q, other}[i/demo.ReadsPerConsent])
	}

	central.awaitPanel("exchange/Data sources", `node="shuiwu"`, "up")
	own.awaitPanel("ledger/Cosigning", `member="gongan"`, "ok")

	if err := c.Kill(t.Context(), victim); err != nil {
		t.Fatal(err)
	}
	killed := time.Now()
	for _, p := range shippedPanels(t) {
		central.await(p.query())
	}
	own.awaitPanel("ledger/Cosigning", `member="gongan"`, "DOWN")
	central.awaitPanel("ledger/Integrity", `node="gongan"`, "NO DATA")
	checkSourceFaults(t, c, central, export)
	for server, want := range map[prometheus]string{
		central: "XinqiaoNodeDown " + strings.TrimPrefix(c.Site(victim).URL, "https://"),
		own:     "XinqiaoMemberUnreachable " + string(victim),
	} {
		var firing []string
		// At night, the requests above raise a flag.
		for _, s := range server.await(`ALERTS{alertstate="firing", rule!="off-hours"}`) {
			firing = append(firing, s.Metric["alertname"]+" "+s.Metric["instance"])
		}
		if !slices.Equal(firing, []string{want}) {
			t.Errorf("firing: got %q, want only %q", firing, want)
		}
	}
	// The shipped intervals can add 15 seconds each to the scrape and to the evaluation.
	if took := time.Since(killed) + 30*time.Second; took > 2*time.Minute {
		t.Errorf("the alerts may take %v", took)
	}
}

// checkSourceFaults has the export of shuiwu become unreadable, empty and whole again, while renshe asks for it.
func checkSourceFaults(t *testing.T, c nodetest.Processes, central prometheus, export string) {
	t.Helper()
	const item = `node="shuiwu", item="` + string(demodata.IncomeCertificate) + `"`
	config, err := host.Load(c.Site(demodata.Shuiwu).Config)
	if err != nil {
		t.Fatal(err)
	}
	holder := admin.NewClient(config.Data)
	q := subsidy(t, c, 2)
	rows, err := os.ReadFile(export)
	if err != nil {
		t.Fatal(err)
	}
	load := func(rows string) {
		t.Helper()
		writeExport(t, export, rows)
		if _, err := admin.ProbeSources().Call(t.Context(), holder, admin.None{}); err != nil { // due once a minute
			t.Fatal(err)
		}
	}
	load("no,such,columns\n1,2,3\n")
	answered := make(chan error, 1)
	go func() { // the client retries until the source works again
		_, err := c.Client(demodata.Renshe).Ask(t.Context(), "question-third", q)
		answered <- err
	}()
	central.awaitPanel("exchange/Data sources", `node="shuiwu"`, "DOWN")
	central.awaitPanel("exchange/Held or failing items", item, "FAILING")
	central.awaitPanel("exchange/Failures by item", item, "")
	central.awaitPanel("exchange/Failures by peer", `node="shuiwu", role="holder", peer="renshe"`, "")
	central.awaitPanel("exchange/Failures by peer", `node="renshe", role="requester", peer="shuiwu"`, "")
	central.awaitPanel("exchange/Burn rate", `node="shuiwu", role="holder"`, "")

	load(incomeHeader + "\n")
	central.awaitPanel("exchange/Data sources", `node="shuiwu"`, "HELD")
	central.awaitPanel("exchange/Held or failing items", item, "HELD")
	central.await(`ALERTS{alertname="XinqiaoSourceHeld", item="` + string(demodata.IncomeCertificate) + `"}`)

	load(string(rows))
	if err := <-answered; err != nil {
		t.Errorf("after the repair: %v", err)
	}
	central.awaitPanel("exchange/Held or failing items", `node="shuiwu"`, "none")
}

const incomeHeader = "name,id_no,year,taxable_income,tax_paid,certificate_no,issued_on"

// attachIncomeExport has shuiwu read its income certificates from an export, and returns that file.
func attachIncomeExport(t *testing.T, n *demo.Network) string {
	t.Helper()
	people, err := demo.People()
	if err != nil {
		t.Fatal(err)
	}
	columns := strings.Split(incomeHeader, ",")
	rows := incomeHeader + "\n"
	for _, r := range people.Records(demodata.Shuiwu)[:3] {
		var cells []string
		for _, column := range columns {
			cells = append(cells, r.Value(exchange.Field(column)))
		}
		rows += strings.Join(cells, ",") + "\n"
	}
	export := filepath.Join(t.TempDir(), "income.csv")
	writeExport(t, export, rows)
	var fields []string
	for _, column := range columns {
		fields = append(fields, column+": "+column)
	}
	config, err := os.ReadFile(n.Site(demodata.Shuiwu).Config)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, n.Site(demodata.Shuiwu).Config, fmt.Sprintf("%s\nsources: {exports: {tables: {dir: %q, items: "+
		"{%s: {about: person, file: income.csv, subject: id_no, fields: {%s}}}}}}\n",
		config, filepath.Dir(export), demodata.IncomeCertificate, strings.Join(fields, ", ")))
	return export
}

func writeExport(t *testing.T, path, rows string) {
	t.Helper()
	writeFile(t, path, rows)
	writeFile(t, path+".sm3", mustSM(t, "hash", path)[:64])
}

// awaitPanel waits until a panel shows text for the series with these labels. Without a text, it waits for a value
// above zero.
func (p prometheus) awaitPanel(title, labels, text string) {
	p.t.Helper()
	panel, found := shippedPanels(p.t)[title]
	if !found {
		p.t.Fatalf("there is no panel %s", title)
	}
	condition := "> 0"
	for _, mapping := range panel.FieldConfig.Defaults.Mappings {
		for value, shown := range mapping.Options {
			if shown.Text == text {
				condition = "== " + value
			}
		}
	}
	if text != "" && condition == "> 0" {
		p.t.Fatalf("%s never shows %s", title, text)
	}
	wait.For(p.t, fmt.Sprintf("%s shows %q for %s", title, text, labels), func() error {
		result := p.await(fmt.Sprintf("(%s) %s", panel.query(), condition))
		if !slices.ContainsFunc(result, func(s series) bool { return s.has(labels) }) {
			return fmt.Errorf("%+v", result)
		}
		return nil
	})
}

// has reports whether a series has all the labels in a list such as `a="b", c="d"`.
func (s series) has(labels string) bool {
	for label := range strings.SplitSeq(labels, ", ") {
		name, value, _ := strings.Cut(label, "=")
		if strconv.Quote(s.Metric[name]) != value {
			return false
		}
	}
	return true
}

// prometheus is a running Prometheus server.
type prometheus struct {
	t    *testing.T
	addr string
}

// startPrometheus runs the shipped configuration and rules, with other targets and shorter intervals.
func startPrometheus(t *testing.T, c nodetest.Processes, sites ...demo.Site) prometheus {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../../deploy/prometheus")); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(filepath.Join(c.Dir, "web-ca.pem"), filepath.Join(dir, "web-ca.pem")); err != nil {
		t.Fatal(err)
	}
	shipped, err := os.ReadFile(filepath.Join(dir, "prometheus.yml"))
	if err != nil {
		t.Fatal(err)
	}
	example := regexp.MustCompile(`(?ms)^ {6}- targets:.*`).FindString(string(shipped))
	config := strings.ReplaceAll(strings.TrimSuffix(string(shipped), example), "interval: 15s", "interval: 3s")
	for _, s := range sites {
		config += strings.NewReplacer("node.minzheng.example:8443", strings.TrimPrefix(s.URL, "https://"),
			"minzheng", string(s.Dept)).Replace(example)
	}
	writeFile(t, filepath.Join(dir, "prometheus.yml"), config)

	p, log := prometheus{t, free(t)}, new(nodetest.Log)
	cmd := exec.CommandContext(t.Context(), "prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb",
		"--web.listen-address="+p.addr)
	cmd.Dir, cmd.Stderr = dir, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if _ = cmd.Wait(); t.Failed() { // the context has killed it
			t.Logf("prometheus:\n%s", log.Bytes())
		}
	})
	return p
}

type series struct {
	Metric map[string]string
	Value  [2]any // time and value
}

// await returns the result of a query once it has a value that a panel can draw.
func (p prometheus) await(query string) []series {
	p.t.Helper()
	var response struct {
		Error string
		Data  struct{ Result []series }
	}
	wait.For(p.t, query+" has data", func() error {
		resp, err := http.PostForm("http://"+p.addr+"/api/v1/query", url.Values{"query": {query}})
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		response.Data.Result = nil
		if err := json.NewDecoder(resp.Body).Decode(&response); err != nil {
			return err
		}
		for _, s := range response.Data.Result {
			if v, err := strconv.ParseFloat(fmt.Sprint(s.Value[1]), 64); err == nil && !math.IsNaN(v) {
				return nil
			}
		}
		return fmt.Errorf("%+v", response)
	})
	return response.Data.Result
}
