//go:build e2e && !race

package node_test

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"encoding/pem"
	"errors"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/exchange/internal/supply/source/service"
	"xinqiao/exchange/testkit/loopback"
)

type javaCommand func(ctx context.Context, args ...string) *exec.Cmd

// buildJava builds the library. XINQIAO_TEST_JAVA names another JVM to run the result, such as Java 8.
func buildJava(t *testing.T) javaCommand {
	t.Helper()
	path := []string{"/usr/share/java/bcprov.jar", "/usr/share/java/gson.jar"}
	for _, jar := range path {
		if _, err := os.Stat(jar); err != nil {
			t.Skip("java is not installed with Bouncy Castle and Gson")
		}
	}
	if _, err := exec.LookPath("javac"); err != nil {
		t.Skip("java is not installed")
	}
	dir := t.TempDir()
	out, err := exec.CommandContext(t.Context(), "make", "-C", "../../..", "java", "JAVA_OUT="+dir).CombinedOutput()
	if err != nil {
		t.Fatalf("make java: %v\n%s", err, out)
	}
	path = append(path, filepath.Join(dir, "xinqiao-client.jar"), filepath.Join(dir, ".classes"))
	options := []string{"-XX:TieredStopAtLevel=1", "-Dfile.encoding=ISO-8859-1", "-cp", strings.Join(path, ":")}
	return func(ctx context.Context, args ...string) *exec.Cmd {
		return exec.CommandContext(ctx, cmp.Or(os.Getenv("XINQIAO_TEST_JAVA"), "java"), slices.Concat(options, args)...)
	}
}

// runInSpring uses the default JVM, because Debian's Jackson needs Java 17.
func runInSpring(t *testing.T, java javaCommand, properties ...string) {
	t.Helper()
	options := java(t.Context()).Args[1:]
	classes := t.TempDir()
	path := options[len(options)-1] + ":" + classes
	for name := range strings.FieldsSeq("jackson-core jackson-databind jackson-annotations servlet-api " +
		"commons-logging spring3-core spring3-beans spring3-context spring3-aop spring3-expression spring3-web " +
		"spring3-web.servlet spring3-test") {
		jar := "/usr/share/java/" + name + ".jar"
		if _, err := os.Stat(jar); err != nil {
			t.Skip("java is not installed with Spring and Jackson")
		}
		path += ":" + jar
	}
	for _, args := range [][]string{
		{"javac", "-J-XX:TieredStopAtLevel=1", "-encoding", "UTF-8", "-cp", path, "-d", classes,
			"testdata/spring/InSpring.java"},
		slices.Concat([]string{"java"}, options, properties, []string{"-cp", path, "InSpring"}),
	} {
		if out, err := exec.CommandContext(t.Context(), args[0], args[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
}

// register starts the example of a department's own register, with what 税务 holds, and
// returns its URL.
func register(t *testing.T, n *network, java javaCommand, token string) string {
	t.Helper()
	people, err := demo.People()
	if err != nil {
		t.Fatal(err)
	}
	records := map[string]map[exchange.Field]string{}
	for _, r := range people.Records(demodata.Shuiwu) {
		fields := map[exchange.Field]string{}
		for _, f := range r.Fields {
			fields[f.Field] = f.Value
		}
		fields["year"] = serviceYear
		records[r.Subject.ID] = fields
	}
	delete(records, demo.Husband().ID)
	all, err := json.Marshal(records)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "records.json")
	if err := os.WriteFile(file, all, 0o600); err != nil {
		t.Fatal(err)
	}
	dir := n.NodeDir(demodata.Shuiwu)
	cmd := java(t.Context(), "Register", "0", filepath.Join(dir, "web.pem"), filepath.Join(dir, "web.key"), token, file)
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

// lossyRelay forwards TLS 1.2 to a node. When the trigger file exists, it deletes the file and breaks the connection
// instead of forwarding the next response.
func lossyRelay(t *testing.T, target, trigger string) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	relay := func(front net.Conn) {
		defer front.Close()
		back, err := net.Dial("tcp", target)
		if err != nil {
			return
		}
		go func() {
			defer back.Close()
			_, _ = io.Copy(back, front)
		}()
		const applicationData = 23
		for header := make([]byte, 5); err == nil; {
			if _, err = io.ReadFull(back, header); err != nil ||
				header[0] == applicationData && os.Remove(trigger) == nil {
				return
			}
			size := int64(len(header)) + int64(binary.BigEndian.Uint16(header[3:]))
			_, err = io.CopyN(front, io.MultiReader(bytes.NewReader(header), back), size)
		}
	}
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go relay(conn)
		}
	}()
	return listener.Addr().String()
}

// faultyGateway fails each attempt as the next word of its Script header says, and expects one attempt for each word.
func faultyGateway(t *testing.T) *httptest.Server {
	var mu sync.Mutex
	attempts := map[string]int{}
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/readyz" { // no attempt: a client with two hosts asks this whenever a call takes a second
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		mu.Lock()
		defer mu.Unlock()
		_, _ = io.Copy(io.Discard, r.Body)
		script := r.Header.Get("Script")
		steps := strings.Fields(script)
		step := steps[min(attempts[script], len(steps)-1)]
		attempts[script]++
		switch step {
		case "drop":
			panic(http.ErrAbortHandler)
		case "cut":
			w.Header().Set("Content-Length", "1000")
		case "429":
			w.Header().Set("Retry-After", "3600")
		case "302":
			w.Header().Set("Location", "/elsewhere")
		}
		if status, err := strconv.Atoi(step); err == nil {
			w.WriteHeader(status)
		}
		_, _ = io.WriteString(w, "<html>gateway</html>")
	}))
	t.Cleanup(func() {
		server.Close()
		for script, got := range attempts {
			if got != len(strings.Fields(script)) {
				t.Errorf("%d attempts for the faults %q", got, script)
			}
		}
	})
	return server
}

// TestJavaOnBothSides runs testdata/Interop.java, which uses the Java library through nginx with TLS 1.2 on both
// sides. One holder's source system is in Java too.
func TestJavaOnBothSides(t *testing.T) {
	t.Parallel()
	java, faulty := buildJava(t), faultyGateway(t)
	n := foundOnRealClock(t)
	giveKeys(t, n)
	var rolls matching
	rolls.configure(t, &flowBack{centre: &centre{Cluster: n.Cluster}, exports: t.TempDir(),
		tables: map[exchange.Item]export.Table{}})
	file := func(name string) string { return filepath.Join(n.NodeDir(demodata.Zhujian), name) }
	token, ca := file("register.token"), file("ca.pem")
	faultyCA := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: faulty.Certificate().Raw})
	secrets := "whsec_" + strings.Repeat("old1", 10) + "\nwhsec_" + strings.Repeat("new2", 10) + "\n"
	ports, err := loopback.Claim(1)
	if err := errors.Join(err, os.WriteFile(token, []byte("the register's own\n"), 0o600),
		os.WriteFile(ca, slices.Concat(n.WebCA, faultyCA), 0o600), os.WriteFile(file("faulty.pem"), faultyCA, 0o600),
		os.WriteFile(file("hook.secret"), []byte(secrets), 0o600)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ports.Close() })
	webhook := &webhook.Config{URL: "http://" + ports.Addrs[0], SecretFile: file("hook.secret")}
	relay := lossyRelay(t, strings.TrimPrefix(n.Site(demodata.Zhujian).URL, "https://"), file("lose"))
	gateway, _ := e2etest.Nginx{Web: relay, Cert: file("web.pem"), Key: file("web.key"), WebCA: ca}.Start(t)
	fields := map[exchange.Field]string{}
	for _, f := range demodata.Catalogue(demodata.Shuiwu)[0].Fields {
		fields[f.Name] = "/" + string(f.Name)
	}
	service := &service.Config{URL: register(t, n, java, token), CA: ca, TokenFile: token,
		None: map[string]string{"/code": "NO_RECORD"}, Found: map[string]string{"/code": "OK"},
		Items: map[exchange.Item]service.Item{demodata.IncomeCertificate: {About: exchange.Person, Path: "/search",
			Body:   `{"id": "{subject}"}`,
			Record: "/record", Subject: "/id_no", Fields: fields}}}
	n.Configure = func(c *host.Config) {
		if c.Department == demodata.Zhujian {
			c.TrustedProxies, c.Web.MinTLS, c.Systems[1].Webhook = []string{"127.0.0.1"}, "1.2", webhook
		}
		if c.Department == demodata.Minzheng {
			c.Sources = map[string]department.Config{
				"exports": {Tables: &export.Config{Dir: rolls.exports, Items: rolls.tables}}}
		}
		if c.Department == demodata.Shuiwu {
			c.Sources = map[string]department.Config{"income": {Service: service}}
		}
	}
	n.Start(t, n.All()...)
	n.Ready(t)
	members, _ := memberFiles(t, n)
	n.PublishMatters(t, demodata.Zhujian)
	rolls.share(t)
	// The bad lines make the file larger than any other body that nginx lets through.
	roll := rollOf(0, 2) + strings.Repeat("9.80001E+17,"+strings.Repeat("名", 1000)+"\n", 1500)
	check(t, os.WriteFile(file("roll.csv"), []byte(roll), 0o600))

	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	out, err := java(ctx, "-Ddir="+file(""), "-Dgateway="+gateway, "-Dfaulty="+faulty.URL, "-Dwebhook="+webhook.URL,
		"-Dmembers="+members, "-Dknown="+demo.Wife().ID, "-Dunknown="+demo.Husband().ID, "-Dyear="+serviceYear,
		"-Ddenial="+string(exchange.DenyNoAuthority), "Interop").CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("case: closed")) {
		t.Fatalf("%v\n%s", err, out)
	}
	runInSpring(t, java, "-Ddir="+file(""), "-Dgateway="+gateway, "-Dknown="+demo.Wife().ID)
	n.Sync(t, demodata.Zhujian)
	rows, _, err := n.Clients[demodata.Zhujian].Search(soon(t), exchange.LedgerQuery{Kind: "access"})
	accesses := map[exchange.Case]int{}
	for _, row := range rows {
		if row.Result == "committed" && row.Outcome != exchange.Refused {
			accesses[row.Case]++
		}
	}
	want := map[exchange.Case]int{"ZJ-JAVA-known": 1, "ZJ-JAVA-unknown": 1, "ZJ-JAVA-TOKEN": 4, "ZJ-JAVA-SIGNED": 4,
		"ZJ-JAVA-SPRING": 4, "比对〔1〕号": 3}
	if err != nil || !maps.Equal(accesses, want) {
		t.Errorf("accesses after lost responses: %v, want %v: %v", accesses, want, err)
	}
}
