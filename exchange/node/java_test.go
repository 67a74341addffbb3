//go:build e2e && !race

package node_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/demo"
	"xinqiao/exchange/node"
	"xinqiao/exchange/source"
)

// java runs an example with the libraries that Debian packages.
func java(t *testing.T, example string, args ...string) *exec.Cmd {
	t.Helper()
	jars := []string{"/usr/share/java/bcprov.jar", "/usr/share/java/gson.jar"}
	for _, jar := range jars {
		if _, err := os.Stat(jar); err != nil {
			t.Skip("java is not installed with Bouncy Castle and Gson")
		}
	}
	program, err := exec.LookPath("java")
	if err != nil {
		t.Skip("java is not installed")
	}
	file := filepath.Join("..", "..", "deploy", "examples", example)
	options := []string{"-XX:TieredStopAtLevel=1", "-Dstdout.encoding=UTF-8", "-cp", strings.Join(jars, ":"), file}
	return exec.CommandContext(t.Context(), program, append(options, args...)...)
}

// register starts the example of a department's own register, with what 税务 holds, and
// returns its URL.
func register(t *testing.T, n *network, token string) string {
	t.Helper()
	people, err := demo.People()
	if err != nil {
		t.Fatal(err)
	}
	records := map[string]map[exchange.Field]string{}
	for _, r := range people.Records(demo.Shuiwu) {
		fields := map[exchange.Field]string{}
		for _, f := range r.Fields {
			fields[f.Field] = f.Value
		}
		fields["year"] = serviceYear
		records[r.Subject.ID] = fields
	}
	all, err := json.Marshal(records)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "records.json")
	if err := os.WriteFile(file, all, 0o600); err != nil {
		t.Fatal(err)
	}
	dir := n.NodeDir(demo.Shuiwu)
	cmd := java(t, "Register.java", "0", filepath.Join(dir, "web.pem"), filepath.Join(dir, "web.key"), token, file)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	var errs bytes.Buffer
	cmd.Stderr = &errs
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := errors.Join(cmd.Process.Kill(), cmd.Wait()); err != nil && !errors.As(err, new(*exec.ExitError)) {
			t.Error(err)
		}
	})
	line, err := bufio.NewReader(out).ReadString('\n')
	port, ok := strings.CutPrefix(strings.TrimSpace(line), "listening on ")
	if !ok {
		t.Fatalf("%v: %s\n%s", err, line, errs.String())
	}
	return "https://127.0.0.1:" + port
}

// TestJavaOnBothSides: a system in Java asks, and checks the ledger for itself; a register in
// Java has the record.
func TestJavaOnBothSides(t *testing.T) {
	t.Parallel()
	n := found(t)
	giveKeys(t, n)
	token, ca := filepath.Join(t.TempDir(), "token"), filepath.Join(t.TempDir(), "ca.pem")
	if err := errors.Join(os.WriteFile(token, []byte("the register's own\n"), 0o600), os.WriteFile(ca, n.WebCA, 0o600)); err != nil {
		t.Fatal(err)
	}
	fields := map[exchange.Field]string{}
	for _, f := range demo.Catalogue(demo.Shuiwu)[0].Fields {
		fields[f.Name] = "/" + string(f.Name)
	}
	service := &source.Service{URL: register(t, n, token), CA: ca, TokenFile: token, None: map[string]string{"/code": "NO_RECORD"}, Found: map[string]string{"/code": "OK"},
		Items: map[exchange.Item]source.Question{demo.IncomeCertificate: {About: exchange.Person, Path: "/search", Body: `{"id": "{subject}"}`,
			Record: "/record", Subject: "/id_no", Fields: fields}}}
	n.Configure = func(c *node.Config) {
		if c.Department == demo.Shuiwu {
			c.Sources = map[string]source.Config{"income": {Service: service}}
		}
	}
	n.Start(t, n.All()...)
	n.Ready(t)
	members, _ := memberFiles(t, n)
	f := form(demo.Wife(), "ZJ-JAVA", 5)
	f.Provider, f.Views = demo.Shuiwu, []exchange.ItemView{{Item: demo.IncomeCertificate, View: value("year")}}
	q := question(demo.Wife(), "ZJ-JAVA", n.consent(t, f).ID)
	q.Holder, q.Item, q.Views = demo.Shuiwu, demo.IncomeCertificate, []exchange.View{value("year")}
	denied := q
	denied.Authority = ""
	for name, c := range map[string]struct {
		question exchange.Question
		members  string
		exit     int
		answer   string
	}{
		"answered":          {q, members, 0, `"` + serviceYear + `"`},
		"denied":            {denied, members, 4, string(exchange.DenyNoAuthority)},
		"nobody is trusted": {q, t.TempDir(), 3, ""},
	} {
		file := filepath.Join(t.TempDir(), "question.json")
		if err := os.WriteFile(file, inJSON(t, c.question), 0o600); err != nil {
			t.Fatal(err)
		}
		ask := java(t, "Ask.java", "--node", n.Site(demo.Zhujian).URL, "--system", "counter", "--key", filepath.Join(n.NodeDir(demo.Zhujian), "counter.key"),
			"--ca", ca, "--members", c.members, file)
		var errs bytes.Buffer
		ask.Stderr = &errs
		out, err := ask.Output()
		if ask.ProcessState == nil || ask.ProcessState.ExitCode() != c.exit || !bytes.Contains(out, []byte(c.answer)) {
			t.Errorf("%s: %v, want exit code %d: %s\n%s", name, err, c.exit, out, errs.String())
		}
	}
}
