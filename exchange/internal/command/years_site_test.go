//go:build long

package command

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/gm/gmtest"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/loopback"
	"xinqiao/exchange/testkit/wait"
)

// agingSite is an exchange of three nodes in this process, set up and run with commands alone, on a clock that the test
// moves. Its root was made 13 years ago, and so expires in its eighth year.
type agingSite struct {
	*testing.T
	dir    string
	depts  []string
	addrs  []string // three for each department, and for one more
	nodes  map[string]*node.Node
	skew   atomic.Int64
	log    nodetest.Log
	second gm.Engine
	web    *http.Transport   // verifies the nodes' certificates by the site's clock
	api    string            // the flags with which a command calls the requester
	crls   map[string]string // by the CA's certificate
	serial int               // makes names unique

	shardLeaves uint64 // of the nodes that start afterwards
}

const (
	agingSubject  = "990102198808080037"
	agingBaseline = `baseline: aging-baseline-01
profile: cn
purposes: [{code: housing, zh: 住房, en: Housing}]
matters: [{code: "000000000001", zh: 住房, en: Housing}]
roles: [{code: case_handler, zh: 经办人, en: case handler}]
materials: [{code: proof, zh: 证明, en: Proof}]
bases: [consent]
examples: [{allow: {item: civil/marriage, views: {status: value}}}]
`
	agingSource = `sources:
  register:
    tables:
      dir: exports
      items:
        civil/marriage: {about: person, file: marriages.csv, subject: id, fields: {status: status},
          contract: {max_age_days: 10000}}
`
	agingCatalogue = `[{"item": "civil/marriage", "version": 1, "holder": "holder", "title": "婚姻", "titleEn": "Marriage",
"provider": "11990100MB1A000221", "sourceDepartment": "holder", "about": ["person"],
"fields": [{"name": "status", "title": "状况", "titleEn": "Status", "type": "text", "modes": ["value"]}],
"format": "spreadsheet", "updated": "monthly", "methods": ["interface"], "sharing": "conditional",
"conditions": {"scope": ["住房"], "purposes": ["housing"]}, "class": "人口基础信息 / 婚姻登记", "grade": "general",
"privacyAssessment": {"document": "PIA-1", "sm3": "%064d"},
"noStateSecret": true, "noWorkSecret": true, "approval": "民函1号"}]`
	agingRule = `rule: holder-marriage-01
item: civil/marriage
provider: holder
to: [{dept: requester, matters: ["000000000001"], roles: [case_handler]}]
purposes: [housing]
basis: [consent]
fields: {status: value}
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: %s, to: %[2]s}
examples:
  - allow: {views: {status: value}}
  - allow: {at: %[1]s, views: {status: value}}
  - {deny: {dept: witness, views: {status: value}}, because: no_rule}
  - {deny: {authority: withdrawn, views: {status: value}}, because: withdrawn}
  - {deny: {at: %[2]s, views: {status: value}}, because: rule_expired}
`
	agingMatter = `matter: "000000000001"
lead: requester
title: {zh: 住房, en: Housing}
purpose: housing
parties: [{role: applicant, title: {zh: 申请人, en: Applicant}}]
needs:
  - {id: proof, title: {zh: 证明, en: Proof}, parties: [applicant], type: proof, origin: upload,
     exception: {reason: 档案尚未补录, until: %s}}
`
)

// newAgingSite founds the exchange, starts it, and has the holder share its item.
func newAgingSite(t *testing.T) *agingSite {
	s := foundAgingSite(t)
	s.start(s.depts...)
	s.ready()
	s.renew("holder", "rule")
	s.renew("requester", "grant")
	s.renew("requester", "exception")
	return s
}

// foundAgingSite writes the files of the exchange, and starts no node.
func foundAgingSite(t *testing.T) *agingSite {
	s := &agingSite{T: t, depts: []string{"holder", "requester", "witness"}, nodes: map[string]*node.Node{},
		crls: map[string]string{}, second: gmtest.Memoize(gm.Tjfoc())}
	ports, err := loopback.Claim(12)
	s.check(err)
	s.addrs = ports.Addrs
	s.dir, err = os.MkdirTemp("", "xq") // t.TempDir can be too long for the admin socket
	s.check(err)
	t.Cleanup(func() {
		for dept := range s.nodes {
			s.stop(dept)
		}
		s.log.Discard(func(line []byte) bool { return bytes.Contains(line, []byte("from=raft")) })
		if log := s.log.Bytes(); t.Failed() {
			t.Logf("at %s, the log ends:\n%s", s.now(), log[max(0, len(log)-8000):])
		}
		s.check(ports.Close())
		s.check(os.RemoveAll(s.dir))
	})
	s.write("passphrase", "one for everybody")
	s.write("baseline.yaml", agingBaseline)
	s.moveTo(time.Now().AddDate(-13, 0, 0))
	s.run("pki init --dir root --name 'City root'")
	s.skew.Store(0)
	s.run("pki init --under root --dir issuing --name 'City issuing CA'")
	s.check(os.CopyFS(s.path("first-ca"), os.DirFS(s.path("issuing"))))
	s.check(os.Chmod(s.path("first-ca/keys.xq"), 0o600))
	for i, dept := range s.depts {
		s.initNode(i, dept)
	}
	s.run("pki issue --ca root --dept authority --keyring authority/keys.xq --out authority")
	s.run("genesis --origin aging --baseline baseline.yaml --ca issuing --out . --keyring authority/keys.xq " +
		"holder/holder.request requester/requester.request witness/witness.request")
	s.renew("holder", "crl")
	for _, dept := range s.depts {
		s.join(dept)
	}
	s.write("holder/node.yaml", s.read("holder/node.yaml")+agingSource)
	s.write("holder/exports/marriages.csv", "id,status\n"+agingSubject+",已婚\n")
	s.write("holder/exports/marriages.csv.sm3", s.run("sm hash holder/exports/marriages.csv"))
	s.write("holder/catalogue.json", fmt.Sprintf(agingCatalogue, 1))
	s.openProxy()
	return s
}

func (s *agingSite) initNode(i int, dept string) {
	a, uscc := s.addrs[3*i:], []string{"221", "330", "110", "440"}[i]
	for _, role := range []string{"owner", "security", "audit"} {
		s.write("people/"+dept+"/"+role+".passphrase", s.read("passphrase"))
	}
	s.run("init --synthetic --dir %[1]s --dept %[1]s --name %[1]s --name-en %[1]s --uscc 11990100MB1A000%[2]s "+
		"--raft %s --peer %s --web %s --admin-keys people/%[1]s", dept, uscc, a[0], a[1], a[2])
}

func (s *agingSite) join(dept string) {
	s.run("join --config %[1]s/node.yaml --from %[1]s.reply --admin-keys people/%[1]s", dept)
	s.write(dept+"/node.yaml", s.read(dept+"/node.yaml")+"crl: "+s.path("crl.pem")+"\n")
}

// openProxy lets commands, whose TLS goes by the real time, reach the requester.
func (s *agingSite) openProxy() {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(s.read("first-ca/web-ca.pem")))
	s.web = &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: roots, Time: s.now}}
	proxy := httptest.NewTLSServer(&httputil.ReverseProxy{Transport: s.web, Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "https", Host: s.addrs[5]})
	}})
	s.Cleanup(proxy.Close)
	s.write("proxy.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: proxy.Certificate().Raw})))
	s.api = "--node " + proxy.URL + " --ca proxy.pem --token-file requester/trial.token"
}

func (s *agingSite) check(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *agingSite) now() time.Time          { return time.Now().Add(time.Duration(s.skew.Load())) }
func (s *agingSite) moveTo(at time.Time)     { s.skew.Store(int64(time.Until(at))) }
func (s *agingSite) path(name string) string { return filepath.Join(s.dir, name) }

func (s *agingSite) read(name string) string {
	s.Helper()
	b, err := os.ReadFile(s.path(name))
	s.check(err)
	return string(b)
}

func (s *agingSite) write(name, text string) {
	s.Helper()
	s.check(os.MkdirAll(filepath.Dir(s.path(name)), 0o700))
	s.check(os.WriteFile(s.path(name), []byte(text), 0o600))
}

var (
	shellWord = regexp.MustCompile(`'[^']*'|\S+`)
	fileName  = regexp.MustCompile(`^[\w/-]+\.[a-z]+$`)
)

// try runs a command line in the site's directory, with the site's clock and passphrase.
func (s *agingSite) try(format string, values ...any) (string, error) {
	line, output, redirected := strings.Cut(fmt.Sprintf(format, values...), " > ")
	args := shellWord.FindAllString(line, -1)
	directories := strings.Fields("--dir --under --replaces --ca --web-ca --out --csr --admin-keys")
	for i, arg := range args {
		args[i] = strings.Trim(arg, "'")
		if fileName.MatchString(arg) || i > 0 && slices.Contains(directories, args[i-1]) {
			args[i] = s.path(arg)
		}
	}
	root := newRoot()
	cmd, _, _ := root.Find(args)
	for _, flag := range []string{"passphrase-file", "ca-passphrase-file"} {
		firstRoot := flag == "ca-passphrase-file" && strings.HasPrefix(line, "pki init")
		if cmd.Flags().Lookup(flag) != nil && !firstRoot {
			args = append(args, "--"+flag, s.path("passphrase"))
		}
	}
	var out, told bytes.Buffer
	root.SetIn(strings.NewReader(agingSubject))
	root.SetOut(&out)
	root.SetErr(&told)
	root.SetArgs(args)
	ctx, cancel := context.WithTimeout(context.WithValue(s.Context(), keystore.CostKey{}, lowestCost), time.Minute)
	defer cancel()
	if err := root.ExecuteContext(context.WithValue(ctx, cli.ClockKey{}, s.now)); err != nil {
		return out.String(), fmt.Errorf("xinqiao %s: %w\n%s%s", line, err, &out, &told)
	}
	if redirected {
		s.write(output, out.String())
	}
	return out.String(), nil
}

func (s *agingSite) run(format string, values ...any) string {
	s.Helper()
	out, err := s.try(format, values...)
	s.check(err)
	return out
}

// refused runs a command that must fail and name the cause.
func (s *agingSite) refused(cause, line string) {
	s.Helper()
	if _, err := s.try("%s", line); err == nil || !strings.Contains(err.Error(), cause) {
		s.Fatalf("%s: got %v, want an error with %q", line, err, cause)
	}
}

func (s *agingSite) start(depts ...string) {
	s.Helper()
	for _, dept := range depts {
		cfg, err := host.Load(s.path(dept + "/node.yaml"))
		s.check(err)
		n, err := node.Start(s.Context(), cfg, host.Options{Clock: s.now, Second: s.second,
			ShardLeaves: s.shardLeaves, Log: slog.New(slog.NewTextHandler(&s.log, nil)).With("node", dept)})
		s.check(err)
		s.nodes[dept] = n
	}
}

func (s *agingSite) stop(depts ...string) {
	s.Helper()
	for _, dept := range depts {
		s.check(s.nodes[dept].Stop(context.Background()))
		delete(s.nodes, dept)
	}
}

func (s *agingSite) status(dept string) admin.ClusterStatus {
	s.Helper()
	status, err := admin.Status().Call(s.Context(), admin.NewClient(s.path(dept+"/data")), admin.None{})
	s.check(err)
	return status
}

// ready waits until every running node is ready and has verified what the others have.
func (s *agingSite) ready() {
	s.Helper()
	for dept := range s.nodes {
		wait.For(s, dept+" is ready", func() error {
			status := s.status(dept)
			behind := func(m admin.MemberStatus) bool {
				return s.nodes[string(m.Department)] != nil && (m.Lag == nil || *m.Lag > 0)
			}
			if !status.Ready || slices.ContainsFunc(status.Members, behind) {
				return fmt.Errorf("%q %s", status.Problems, mustJSON(s.T, status.Members))
			}
			return nil
		})
	}
}

// call sends a request to a node as the requester's system.
func (s *agingSite) call(dept, method, path, body string) (int, string) {
	s.Helper()
	address := s.addrs[3*slices.Index(s.depts, dept)+2]
	req, err := http.NewRequestWithContext(s.Context(), method, "https://"+address+path, strings.NewReader(body))
	s.check(err)
	s.serial++
	req.Header.Set("Authorization", "Bearer "+strings.TrimSpace(s.read("requester/trial.token")))
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Accept-Language", "en")
	req.Header.Set("Idempotency-Key", fmt.Sprintf("aging-site-%08d", s.serial))
	resp, err := s.web.RoundTrip(req)
	s.check(err)
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	s.check(err)
	return resp.StatusCode, string(b)
}

// request registers a consent, and writes the request that it permits.
func (s *agingSite) request() string {
	s.Helper()
	s.serial++
	consent := s.run("consent register --provider holder --subject-file - --matter 000000000001 --purpose housing "+
		"--view civil/marriage:status --case A-%d --officer op-1 --officer op-2 --evidence baseline.yaml --get id "+
		"--until %s %s", s.serial, s.now().AddDate(0, 0, 7).Format(time.RFC3339), s.api)
	s.write("request.json", fmt.Sprintf(`{"holder": "holder", "item": "civil/marriage", "purpose": "housing",
"subject": {"kind": "person", "id": %q}, "fields": [{"field": "status", "mode": "value"}], "matter": "000000000001",
"case": "A-%d", "operator": "op-1", "authority": %q}`, agingSubject, s.serial, strings.TrimSpace(consent)))
	return s.read("request.json")
}

// exchange makes one exchange, and returns the name of its evidence file.
func (s *agingSite) exchange() string {
	s.Helper()
	s.request()
	var answer struct{ Outcome string }
	out := s.run("ask request.json %s > answer.json", s.api)
	if s.check(json.Unmarshal([]byte(out), &answer)); answer.Outcome != "allowed" || !strings.Contains(out, "已婚") {
		s.Fatalf("the response is %s", out)
	}
	name := fmt.Sprintf("evidence-%d.zip", s.serial)
	s.run("ledger export --of answer.json --out %s %s", name, s.api)
	return name
}
