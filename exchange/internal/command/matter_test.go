package command

import (
	"encoding/pem"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/deploy"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/seal/sealtest"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// TestMattersAndDepositsByHand follows the manual's pages as the staff of renshe would.
func TestMattersAndDepositsByHand(t *testing.T) {
	t.Parallel()
	c := nodetest.New(t)
	c.Start(t, demodata.Gongan, demodata.Minzheng, demodata.Renshe, demodata.Shuiwu)
	c.Ready(t)
	in := func(name ...string) string {
		return filepath.Join(append([]string{c.NodeDir(demodata.Renshe)}, name...)...)
	}
	run := func(code int, want string, args ...string) string {
		t.Helper()
		stdout, stderr, err := runHere(t, "", append(args, "--lang", "en")...)
		if err != nil {
			stderr += err.Error()
		}
		if cli.ExitCode(err) != code || !regexp.MustCompile(want).MatchString(stdout+stderr) {
			t.Fatalf("%v: want exit code %d and %q, got %d:\n%s%s", args, code, want, cli.ExitCode(err), stdout, stderr)
		}
		return strings.TrimSpace(stdout)
	}
	matter := func(code int, want string, args ...string) {
		t.Helper()
		run(code, want, slices.Concat([]string{"matter"}, args, []string{"--config", in("node.yaml")})...)
	}
	page, err := fs.ReadFile(deploy.Manual(), "docs/govern/matters.md")
	if err != nil {
		t.Fatal(err)
	}
	_, example, _ := strings.Cut(string(page), "```yaml\n")
	example, _, _ = strings.Cut(example, "```")
	file := in("rules", "matters", "subsidy.yaml")

	writeFile(t, file, strings.Replace(example, "marriage.marital_status", "income.taxable_income", 1))
	run(cli.ExitFailed, `subsidy.yaml:27:\d+: .*never fills a field`, "matter", "check", file)
	writeFile(t, file, example)
	run(0, "The form is valid", "matter", "check", file)
	// The only grant between the two is for people's own requests.
	matter(cli.ExitDenied, `(?s)subsidy.yaml:17: gap: need marriage.*XQ-DENY-GRANT-SCOPE.*XQ-DENY-NO-RULE`,
		"check", "--drafts", in("requests"))
	run(0, "minzheng", "share", "request", in("requests", "000714003000-marriage-minzheng.yaml"),
		"--document", "人社函〔2026〕30号", "--config", in("node.yaml"))
	for _, role := range []string{"owner", "security"} {
		matter(cli.ExitFailed, "nothing to publish", "publish")
		matter(0, "Signed matters version 1", "sign", "--keyring", in(role, "keys.xq"),
			"--passphrase-file", in(role, "passphrase"))
	}
	matter(0, "matters version 1: in force now", "publish")
	matter(0, "Nothing to sign", "sign")
	matter(0, `000714003000 +renshe +1 +2 +0 +0 +Social insurance subsidy`, "list")
	matter(0, `award +weijian +pension +10 +Award.* \(optional\)`, "show", string(demo.RetirementMatter))

	deposit := func(code int, want string, args ...string) string {
		t.Helper()
		return run(code, want, slices.Concat([]string{"deposit"}, args, []string{"--node", c.Site(demodata.Renshe).URL,
			"--ca", filepath.Join(c.Dir, "web-ca.pem"), "--token-file", in("token")})...)
	}
	writeFile(t, in("who"), "\ufeffpassport:FRA:TEST12AB34567 1990-01-31\r\n")
	writeFile(t, in("lease.pdf"), "%PDF-1.7\n%%EOF\n")
	add := []string{"add", "--item", "deposit/lease", "--subject-file", in("who"), "--field", "address=示例路1号",
		"--field", "ends_on=2027-12-31", "--file", "scan=" + in("lease.pdf"), "--evidence", in("lease.pdf"),
		"--officer", "op-0417", "--officer", "op-0502"}
	deposit(cli.ExitFailed, "check the value of --until", add...)
	until := nodetest.Now().AddDate(1, 0, 0).Format(time.RFC3339)
	keyed := slices.Concat(add, []string{"--until", until, "--get", "id", "--idempotency-key", "first-lease"})
	id := deposit(0, "^[0-9a-f]{32}\n$", keyed...)
	deposit(0, "^"+id+"\n$", keyed...)
	deposit(0, `(?s)`+id+`.*示例路1号`, "list", "--subject-file", in("who"), "--officer", "op-0417")
	deposit(0, "state +revoked", "withdraw", id)
	deposit(cli.ExitFailed, "XQ-REQ-NOT-FOUND", "withdraw", strings.Repeat("1", 32))
	writeFile(t, in("lease.pdf"), string(sealtest.Document().Zip()))
	deposit(0, `keepUntil .*\nseal +scan: no seal\n.* --idempotency-key \S+\n`, append(add, "--until", "365d")...)
}

func TestDepositListNamesAHoldAtOnce(t *testing.T) {
	t.Parallel()
	var calls atomic.Int32
	held := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if calls.Add(1) > 1 {
			w.WriteHeader(http.StatusBadRequest) // ends the retries
			return
		}
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusServiceUnavailable)
		fmt.Fprint(w, `{"status": 503, "code": "XQ-NODE-RESTORED", "detail": "item:deposit/lease is on hold"}`)
	}))
	defer held.Close()
	dir := t.TempDir()
	ca, token, who := filepath.Join(dir, "ca.pem"), filepath.Join(dir, "token"), filepath.Join(dir, "who")
	writeFile(t, ca, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: held.Certificate().Raw})))
	writeFile(t, token, "token")
	writeFile(t, who, demo.Wife().ID)
	_, _, err := runHere(t, "", "deposit", "list", "--subject-file", who, "--officer", "op-0417",
		"--node", held.URL, "--ca", ca, "--token-file", token)
	if err == nil || !strings.Contains(err.Error(), "item:deposit/lease is on hold") || calls.Load() != 1 {
		t.Errorf("after %d calls: %v", calls.Load(), err)
	}
}
