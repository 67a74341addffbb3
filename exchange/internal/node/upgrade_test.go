package node_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/internal/server"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
)

// An upgrading network runs on a ledger without any feature. Its voter gongan and its member weijian are gone for good.
type upgrading struct {
	*network
	authority *keyring.Keyring
}

// The ledgers that the releases really wrote are upgraded in exchange/internal/scenario/compat.
func TestUpgradeMode(t *testing.T) {
	t.Parallel()
	u := upgrading{network: found(t)}
	u.authority = u.AuthorityKeys(t)
	nodetest.DropFeatures(t, u.Config(t, demodata.Zhujian).Genesis, u.authority, ledger.Features()...)
	u.Start(t, demodata.Minzheng, demodata.Zhujian, demodata.Renshe, demodata.Shuiwu)
	for _, dept := range u.Running() {
		wait.Until(t, "only upgrade mode keeps "+string(dept)+" from being ready", func() bool {
			return slices.Equal(u.failingChecks(t, dept), []string{"upgrade"})
		})
	}
	u.refusesBusiness(t)
	u.keepsWayOut(t)
	u.showsOverview(t)
	var backup bytes.Buffer
	got(admin.Backup().Call(t.Context(), u.Admin(t, demodata.Shuiwu), admin.BackupRequest{}, &backup))(t)
	u.Stop(t, demodata.Shuiwu)
	u.restore(t, demodata.Shuiwu, backup.Bytes())
	u.Start(t, demodata.Shuiwu)
	u.enablesWithoutLostMembers(t)

	u.Ready(t)
	consent := u.consent(t, form(demo.Wife(), "ZJ-UPGRADED", 1))
	if a := u.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-UPGRADED",
		consent.ID)); a.Outcome != exchange.Allowed {
		t.Errorf("after the upgrade: %s for %v", a.Outcome, a.Reasons)
	}
	if status, _ := u.get(t, u.Portal+"/"); status != http.StatusSeeOther {
		t.Errorf("the portal after the upgrade: status %d", status)
	}
	u.wroteNothingElse(t)

	u.Stop(t, demodata.Shuiwu)
	u.restore(t, demodata.Shuiwu, backup.Bytes())
	u.Start(t, demodata.Shuiwu) // below the entries that enabled the features
	u.readyFromBehind(t)
}

func (u upgrading) get(t *testing.T, url string) (status int, body []byte) {
	t.Helper()
	resp := got(u.HTTP.Get(url))(t)
	defer resp.Body.Close()
	return resp.StatusCode, got(io.ReadAll(resp.Body))(t)
}

func (u upgrading) failingChecks(t *testing.T, dept exchange.Dept) (names []string) {
	t.Helper()
	var checks []struct {
		Name string
		OK   bool
	}
	_, body := u.get(t, u.Site(dept).URL+"/readyz")
	check(t, json.Unmarshal(body, &checks))
	for _, c := range checks {
		if !c.OK {
			names = append(names, c.Name)
		}
	}
	return names
}

func (u upgrading) restore(t *testing.T, dept exchange.Dept, backup []byte) {
	t.Helper()
	check(t, os.RemoveAll(u.Config(t, dept).Data))
	request := maintain.RestoreRequest{Config: u.Site(dept).Config, From: bytes.NewReader(backup)}
	got(maintain.Restore(t.Context(), request, u.Options(dept)))(t)
}

func (u upgrading) refusesBusiness(t *testing.T) {
	request := inJSON(t, question(demo.Wife(), "ZJ-UPGRADING", ""))
	for _, route := range []string{"POST /api/v1/exchanges", "POST /api/v1/duties", "GET /api/v1/catalogue",
		"GET /api/v1/exchanges/0198a000-0000-7000-8000-000000000000", "GET /api/v1/events"} {
		method, path, _ := strings.Cut(route, " ")
		status, body := u.Call(t, demodata.Zhujian, method, path, "upgrading-0000000001", request, "Accept-Language",
			"en")
		var p api.Problem
		check(t, json.Unmarshal(body, &p))
		if status != http.StatusServiceUnavailable || p.Code != exchange.CodeUpgrade || !p.Retryable ||
			!strings.Contains(p.Hint, "xinqiao feature enable") {
			t.Errorf("%s: status %d: %s", route, status, body)
		}
	}
	status, body := u.Call(t, demodata.Zhujian, http.MethodPost, "/api/v1/endpoints/counter/any", "", request)
	if status != http.StatusServiceUnavailable || !bytes.Contains(body, []byte(exchange.CodeUpgrade)) {
		t.Errorf("an endpoint: status %d: %s", status, body)
	}
	for url, want := range map[string]string{
		u.Site(demodata.Zhujian).URL + "/console/": "being upgraded",
		u.Portal + "/":                "being upgraded",
		u.Portal + "/api/v1/accesses": string(exchange.CodeUpgrade),
	} {
		status, body := u.get(t, url)
		if status != http.StatusServiceUnavailable || !bytes.Contains(body, []byte(want)) {
			t.Errorf("%s: status %d: %s", url, status, body)
		}
	}
	ctx, socket := t.Context(), u.Admin(t, demodata.Minzheng)
	_, catalogue := admin.PublishCatalogue().Call(ctx, socket, admin.None{})
	_, notices := admin.ListNotices().Call(ctx, socket, "")
	_, export := admin.Export().Call(ctx, socket, admin.ExportRequest{Details: true}, io.Discard)
	_, login := u.Site(demodata.Minzheng).LogIn(ctx, u.HTTP, exchange.AuditAdmin)
	refused := map[string]error{"catalogue": catalogue, "notices": notices, "export": export, "login": login}
	for what, err := range refused {
		if err == nil || exchange.AsError(err).Code != exchange.CodeUpgrade {
			t.Errorf("%s: got %v, want a refusal", what, err)
		}
	}
}

func (u upgrading) keepsWayOut(t *testing.T) {
	ctx, socket := t.Context(), u.Admin(t, demodata.Minzheng)
	if s := got(admin.Status().Call(ctx, socket, admin.None{}))(t); s.Ready || s.ProblemKeys[0] == nil {
		t.Errorf("status: ready is %t, with the problems %q", s.Ready, s.Problems)
	}
	if report := got(admin.ListFeatures().Call(ctx, socket, admin.None{}))(t); !report.UpgradeMode {
		t.Errorf("features: %+v", report)
	}
	findings := maintain.Doctor(ctx, u.Site(demodata.Minzheng).Config, u.Options(demodata.Minzheng))
	if !slices.ContainsFunc(findings, func(f maintain.Finding) bool {
		return f.Reason == maintain.ReasonUpgradeMode && f.State == maintain.FindingFail
	}) {
		t.Errorf("doctor does not report upgrade mode: %+v", findings)
	}
	got(admin.Renew().Call(ctx, socket, false))(t)
	got(admin.ArchiveStatus().Call(ctx, socket, admin.None{}))(t)
	got(admin.PublishRoster().Call(ctx, socket, admin.None{}))(t)
	u.replacesDormantRule(t)
}

// replacesDormantRule has a rule that the features would put into effect named by doctor, and then removed.
func (u upgrading) replacesDormantRule(t *testing.T) {
	site, holder := u.Site(demodata.Minzheng), u.Nodes[demodata.Minzheng]
	dormant := func() bool {
		return slices.ContainsFunc(maintain.Doctor(t.Context(), site.Config, u.Options(demodata.Minzheng)),
			func(f maintain.Finding) bool { return strings.Contains(f.Value, "subject_request takes effect") })
	}
	if !dormant() {
		t.Fatal("doctor names no rule for people's own requests")
	}
	got(admin.PublishRules().Call(t.Context(), u.Admin(t, demodata.Minzheng), admin.None{}))(t)
	for _, file := range got(filepath.Glob(filepath.Join(u.NodeDir(demodata.Minzheng), "rules", "*.yaml")))(t) {
		if bytes.Contains(mustRead(t, file), []byte("subject_request")) {
			check(t, os.Remove(file))
		}
	}
	check(t, site.SignRules(got(holder.Components().Publisher.RuleSnapshot(t.Context()))(t), u.Now()))
	published := got(admin.PublishRules().Call(t.Context(), u.Admin(t, demodata.Minzheng), admin.None{}))(t)
	if !published[0].Changed || dormant() {
		t.Errorf("the rules were not replaced: %+v", published)
	}
}

// order submits a change of the sharing authority through the admin socket.
func (u upgrading) order(t *testing.T, changes ...ledger.FactChange) error {
	t.Helper()
	socket := u.Admin(t, demodata.Zhujian)
	s := got(admin.Snapshot().Call(t.Context(), socket, admin.SnapshotQuery{}))(t)
	order := got(s.Order(gm.Emmansun(), u.authority, u.Now(), changes...))(t)
	_, err := admin.SubmitOrder().Call(t.Context(), socket, order)
	return err
}

func (u upgrading) enablesWithoutLostMembers(t *testing.T) {
	var enable []ledger.FactChange
	for _, f := range ledger.RequiredFeatures() {
		enable = append(enable, f.Enable())
	}
	wait.Until(t, "the restored node follows the ledger", func() bool {
		return slices.Equal(u.failingChecks(t, demodata.Shuiwu), []string{"upgrade"})
	})
	err := u.order(t, enable...)
	if err == nil || !strings.Contains(err.Error(), "gongan is unreachable; weijian is unreachable") ||
		!strings.Contains(exchange.AsError(err).Hint, "xinqiao member withdraw") {
		t.Fatalf("with lost members: %v", err)
	}
	check(t, u.order(t, ledger.FactChange{Type: ledger.FactMember, Key: string(demodata.Weijian),
		Action: ledger.Withdraw},
		ledger.FactChange{Type: ledger.FactCert, Key: string(demodata.Gongan), Action: ledger.Withdraw}))
	last := len(enable) - 1
	check(t, u.order(t, enable[:last]...))
	if failing := u.failingChecks(t, demodata.Zhujian); !slices.Contains(failing, "upgrade") {
		t.Errorf("with one feature missing, only these checks fail: %v", failing)
	}
	u.enablesAsBureau(t, enable[last])
}

// enablesAsBureau adds the data bureau's system in upgrade mode, and enables a feature through the API.
func (u upgrading) enablesAsBureau(t *testing.T, feature ledger.FactChange) {
	const token = "the-token-of-the-data-bureau-0123456789"
	var cfg host.Config // host.Load would make its paths absolute
	check(t, yaml.Unmarshal(mustRead(t, u.Site(demodata.Zhujian).Config), &cfg))
	cfg.Systems = append(cfg.Systems, host.System{Name: "bureau", Expires: cfg.Systems[0].Expires,
		Token: fmt.Sprintf("%x", gm.Emmansun().Sum([]byte(token))), Scopes: []server.Scope{server.ScopeBureau}})
	check(t, os.WriteFile(u.Site(demodata.Zhujian).Config, got(yaml.Marshal(cfg))(t), 0o600))
	got(admin.ReloadSystems().Call(t.Context(), u.Admin(t, demodata.Zhujian), admin.None{}))(t)
	call := func(method, route string, body []byte, result any) {
		t.Helper()
		status, response := u.Call(t, demodata.Zhujian, method, "/api/v1/bureau/"+route, "", body,
			"Authorization", "Bearer "+token)
		if status != http.StatusOK {
			t.Fatalf("%s: status %d: %s", route, status, response)
		}
		check(t, json.Unmarshal(response, result))
	}
	var in admin.Inbox
	call(http.MethodGet, "inbox", nil, &in)
	if !in.Versions.UpgradeMode || len(in.Catalogue.Reviews) == 0 || slices.Contains(in.Silent, demodata.Minzheng) {
		t.Errorf("the inbox has the versions %+v, and lacks the members %v", in.Versions, in.Silent)
	}
	order := got(in.Order(gm.Emmansun(), u.authority, u.Now(), feature))(t)
	var entries []admin.Ordered
	call(http.MethodPost, "changes", got(json.Marshal(map[string][]byte{"file": order}))(t), &entries)
	if len(entries) != 1 || entries[0].Result != ledger.Committed.String() {
		t.Errorf("the feature was not enabled: %+v", entries)
	}
}

// wroteNothingElse checks that the members appended only what they were told to before the last feature was enabled.
func (u upgrading) wroteNothingElse(t *testing.T) {
	rows := u.rows(t, demodata.Zhujian, func(exchange.LedgerRow) bool { return true })
	enabled := slices.IndexFunc(rows, func(r exchange.LedgerRow) bool { return r.Kind == "feature" }) // newest first
	before := rows[enabled:]
	if !slices.ContainsFunc(before, func(r exchange.LedgerRow) bool { return r.Kind == "rules" }) {
		t.Fatal("the rules that were published in upgrade mode are not before the last feature")
	}
	for _, r := range before {
		told := r.Author == demodata.Minzheng &&
			slices.Contains([]string{"rules", "restrictions", "roster", "part"}, r.Kind)
		if r.Author != exchange.Authority && r.Kind != "clock" && !told {
			t.Errorf("%s appended entry %d (%s) in upgrade mode", r.Author, r.Index, r.Kind)
		}
	}
}
