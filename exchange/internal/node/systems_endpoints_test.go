package node_test

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/replica"
)

// An endpointList is a department whose operator edits the endpoints of the system "legacy".
type endpointList struct{ systemList }

func newEndpointList(t *testing.T, n *network, dept exchange.Dept) endpointList {
	return endpointList{systemList{n, t, dept, string(mustRead(t, n.Site(dept).Config)), nodetest.Now().AddDate(1, 0,
		0)}}
}

func marriageEndpoint(name, field string) string {
	return fmt.Sprintf("{name: %s, holder: minzheng, item: civil/marriage-record, fields: [{field: %s, mode: value}], "+
		"purpose: housing-eligibility, matter: 000725001000, basis: consent}", name, field)
}

// systemEndpoints needs a signed list at zhujian.
func systemEndpoints(t *testing.T, n *network) {
	signed := newEndpointList(t, n, demodata.Zhujian)
	unsigned := newEndpointList(t, n, demodata.Renshe)
	a := marriageEndpoint("aa", "marital_status")
	b := marriageEndpoint("bb", "spouse_name")

	signed.configure("exchange")
	signed.signAndPublish()
	unsigned.reload("exchange")
	unsigned.reload("exchange", a)
	wait.Until(t, "the endpoint is recorded", func() bool {
		return slices.Equal(unsigned.lastChange().Fields, []string{"endpoints"})
	})
	unsigned.want("[aa] []")
	unsigned.wantDoctor("fail endpoint-rule", "fail endpoint-grant")

	signed.followsTheList(a, b)
	signed.diagnoses(a)
	unsigned.holdsAfterRestore(a, b)
}

func (l endpointList) followsTheList(a, b string) {
	l.reload("exchange", a, b)
	l.want("[] [aa bb]")
	l.signAndPublish()
	l.want("[aa bb] []")
	l.wantDoctor("ok ", "ok ")
	l.wantBrokenAtHolder("legacy/aa", "legacy/bb")

	changed := marriageEndpoint("bb", "registered_on")
	l.configure("exchange", a, changed)
	l.wantDoctor("ok ", "warn endpoint-unchecked")
	if c := l.reload("exchange", a, changed); fmt.Sprint(c.Withheld) != "[{legacy bb unsigned}]" {
		l.t.Errorf("reload: %+v", c)
	}
	l.want("[aa] [bb]")
	l.signAndPublish()
	l.want("[aa bb] []")

	l.reload("exchange", a)
	l.want("[aa] []")
	l.wantBrokenAtHolder("legacy/aa")
	l.reload("exchange", a, changed)
	l.confirmHold(l.t, l.dept, "system:legacy")
	l.want("[aa] [bb]")
	l.restartWithoutFiles()
	l.want("[aa] [bb]")
	l.signAndPublish()
	l.want("[aa bb] []")
}

func (l endpointList) diagnoses(a string) {
	duty := strings.Replace(marriageEndpoint("cc", "photo"), "consent",
		"statutory_duty, statutes: [{act: 民法典, article: 第一条, duty: 审核}]", 1)
	l.reload("exchange", a, duty, marriageEndpoint("dd", "typo"))
	l.wantDoctor("ok ", "fail endpoint-scope", "fail system-unsigned", "fail endpoint-item", "fail endpoint-rule",
		"fail endpoint-staff", "fail endpoint-grant", "fail system-unsigned", "fail endpoint-item")

	l.configure("exchange", strings.Replace(a, "consent", "whim", 1))
	_, err := l.Nodes[l.dept].ReloadSystems(l.t.Context())
	if !strings.Contains(fmt.Sprint(err), `system legacy: endpoint "aa"`) {
		l.t.Errorf("an invalid endpoint: %v", err)
	}
	l.wantDoctor("fail config")
	l.reload("catalogue", a) // a scope can be removed although an endpoint needs it
	l.wantDoctor("fail endpoint-scope")
}

func (l endpointList) holdsAfterRestore(a, b string) {
	t := l.t
	l.reload("exchange", a, b)
	var file bytes.Buffer
	got(l.Nodes[l.dept].Backup(t.Context(), admin.BackupRequest{}, &file))(t)
	l.reload("exchange", a)
	l.lastChange()
	l.Stop(t, l.dept)
	l.configure("exchange", a, b)
	l.wantDoctor("warn endpoint-unchecked", "warn endpoint-unchecked")
	data := l.Config(t, l.dept).Data
	check(t, os.RemoveAll(data))
	restore := maintain.RestoreRequest{Config: l.Site(l.dept).Config, From: bytes.NewReader(file.Bytes())}
	got(maintain.Restore(t.Context(), restore, l.Options(l.dept)))(t)
	l.Start(t, l.dept)
	l.readyFromBehind(t)
	l.want("[aa] [bb]")
	if c := l.reload("exchange", a, b); fmt.Sprint(c.Withheld) != "[{legacy bb on-hold}]" {
		t.Errorf("reload: %+v", c)
	}
	l.confirmHold(t, l.dept, "system:legacy")
	l.want("[aa bb] []")
	wait.Until(t, "the restored node votes", func() bool { return !replica.Rejoining(filepath.Join(data, "raft")) })
}

func (l endpointList) configure(scope string, endpoints ...string) {
	entry := fmt.Sprintf("- {name: legacy, token_sm3: %x, scopes: [%s], expires: %q, endpoints: [%s]}\n",
		gm.Emmansun().Sum([]byte("legacy-token")), scope, l.expires.Format(time.RFC3339), strings.Join(endpoints, ", "))
	text := strings.Replace(l.base, "\nsystems:\n", "\nsystems:\n"+entry, 1)
	check(l.t, os.WriteFile(l.Site(l.dept).Config, []byte(text), 0o600))
}

func (l endpointList) reload(scope string, endpoints ...string) admin.SystemsChange {
	l.configure(scope, endpoints...)
	return got(l.Nodes[l.dept].ReloadSystems(l.t.Context()))(l.t)
}

func (l endpointList) signAndPublish() {
	l.sign(exchange.OwnerAdmin, exchange.SecurityAdmin)
	check(l.t, l.publish())
}

func (l endpointList) lastChange() admin.SystemChange {
	var history admin.SystemChanges
	wait.Until(l.t, "the ledger records the systems", func() bool {
		history = got(admin.SystemHistory().Call(soon(l.t), l.Admin(l.t, l.dept), admin.None{}))(l.t)
		return history.Pending == 0
	})
	return history.Changes[len(history.Changes)-1]
}

// want takes the names of the endpoints that are served, and of those that are withheld.
func (l endpointList) want(names string) {
	l.t.Helper()
	systems := got(l.Nodes[l.dept].Systems(l.t.Context()))(l.t)
	i := slices.IndexFunc(systems, func(s admin.Caller) bool { return s.Name == "legacy" })
	if i < 0 || fmt.Sprint(systems[i].Endpoints, systems[i].WithheldEndpoints) != names {
		l.t.Fatalf("got %+v, want %s", systems, names)
	}
	for _, name := range slices.Concat(systems[i].Endpoints, systems[i].WithheldEndpoints) {
		// Only an endpoint that is served goes on to find that the call has no subject.
		status, body := l.Call(l.t, l.dept, http.MethodPost, "/api/v1/endpoints/legacy/"+name, "application/json",
			[]byte("{}"), "Authorization", "Bearer legacy-token")
		if (status == http.StatusBadRequest) != slices.Contains(systems[i].Endpoints, name) {
			l.t.Errorf("%s of %s: got %d %s", name, names, status, body)
		}
	}
}

func (l endpointList) wantDoctor(want ...string) {
	l.t.Helper()
	var found []string
	for _, f := range maintain.Doctor(l.t.Context(), l.Site(l.dept).Config, l.Options(l.dept)) {
		if f.Check == "endpoint" {
			found = append(found, f.State+" "+string(f.Reason))
		}
	}
	if !slices.Equal(found, want) {
		l.t.Errorf("doctor: got %q, want %q", found, want)
	}
}

// wantBrokenAtHolder takes the endpoints that the holder would be warned of before it removes its rules.
func (l endpointList) wantBrokenAtHolder(want ...string) {
	l.t.Helper()
	wait.Until(l.t, fmt.Sprint("the holder is warned of ", want), func() bool {
		query := admin.SnapshotQuery{Rules: true, Uses: true}
		s := got(admin.Snapshot().Call(soon(l.t), l.Admin(l.t, demodata.Minzheng), query))(l.t)
		broken := impact.Breaks(s.Endpoints, impact.Rules(demodata.Minzheng, nil, l.Now()))
		return slices.EqualFunc(broken, want, func(u impact.Use, id string) bool { return u.ID == id })
	})
}
