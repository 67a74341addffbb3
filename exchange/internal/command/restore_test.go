//go:build e2e

package command

import (
	"bytes"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
)

// noErr returns a function that passes a value on and ends the test on an error.
func noErr[T any](t *testing.T) func(T, error) T {
	return func(v T, err error) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// TestRestoreAndSystemChanges runs its scenarios on one cluster of processes.
func TestRestoreAndSystemChanges(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	dir := t.TempDir()
	t.Run("requester", func(t *testing.T) { restoreRequester(t, c, &people{t, c, dir}) })
	t.Run("issuer", func(t *testing.T) { restoreIssuer(t, c, &people{t, c, dir}) })
	t.Run("systems", func(t *testing.T) { changeSystems(t, c, &people{t, c, dir}) })
	t.Run("revoked systems", func(t *testing.T) { restoreSystems(t, c, &people{t, c, dir}) })
}

// restore replaces a node's data with its backup, and returns the result with the losses as "kind id".
func (p *people) restore(dept exchange.Dept) (r maintain.Restored, lost []string) {
	p.t.Helper()
	p.c.Sync(p.t, demodata.Gongan)
	if err := p.c.Kill(p.t.Context(), dept); err != nil {
		p.t.Fatal(err)
	}
	p.lose(dept)
	out := p.must("restore", "--config", p.config(dept), "--in", string(dept)+".xqb", "-o", "json")
	if err := json.Unmarshal([]byte(out), &r); err != nil || r.Losses == nil {
		p.t.Fatalf("%v: %s", err, out)
	}
	for _, l := range r.Losses.Lost {
		lost = append(lost, fmt.Sprint(l.Kind, " ", l.ID))
	}
	return r, lost
}

func (p *people) start(depts ...exchange.Dept) {
	p.t.Helper()
	for _, dept := range depts {
		if err := p.c.Start(dept); err != nil {
			p.t.Fatal(err)
		}
	}
	p.c.Ready(p.t)
}

// backUpAndLosePortalCertificate leaves a configuration that starts only if the backup has the portal's files.
func (p *people) backUpAndLosePortalCertificate() {
	config := p.config(demodata.Renshe)
	web := noErr[host.Config](p.t)(host.Load(config)).Web
	read := func(path string) string { return string(noErr[[]byte](p.t)(os.ReadFile(path))) }
	dir := filepath.Join(filepath.Dir(config), "portal")
	if err := os.Mkdir(dir, 0o700); err != nil {
		p.t.Fatal(err)
	}
	writeFile(p.t, filepath.Join(dir, "cert.pem"), read(web.Cert))
	writeFile(p.t, filepath.Join(dir, "key.pem"), read(web.Key))
	writeFile(p.t, config, read(config)+"\nportal: {cert: portal/cert.pem, key: portal/key.pem}\n")
	p.must("backup", "--config", config, "--out", "renshe.xqb")
	if err := os.RemoveAll(dir); err != nil {
		p.t.Fatal(err)
	}
}

func restoreRequester(t *testing.T, c nodetest.Processes, p *people) {
	ctx, renshe, info := t.Context(), c.Client(demodata.Renshe), noErr[exchange.AuthorityInfo](t)
	ask := func(q exchange.Question, want exchange.Outcome) exchange.Answer {
		t.Helper()
		a, err := renshe.Ask(ctx, client.NewKey(), q)
		if err != nil || a.Outcome != want {
			t.Fatalf("case %s: %s %v, %v; want %s", q.Case, a.Outcome, a.Reasons, err, want)
		}
		return a
	}
	narrow := func(q exchange.Question) {
		info(renshe.Narrow(ctx, q.Authority, q.Operator, exchange.Narrowing{MaxReads: demo.ReadsPerConsent - 1}))
	}
	narrowedUnused := subsidy(t, c, 0)
	p.backUpAndLosePortalCertificate()
	p.must("backup", "--config", p.config(demodata.Shuiwu), "--out", "shuiwu.xqb")
	usedForm, used := noErr[*demo.Population](t)(demo.People()).Subsidy(1)
	used.Authority = info(renshe.Register(ctx, "used-consent", usedForm)).ID
	narrowed, withdrawn := subsidy(t, c, 2), subsidy(t, c, 3)
	form, unused := noErr[*demo.Population](t)(demo.People()).Subsidy(4)
	unused.Authority = info(renshe.Register(ctx, "unused-consent", form)).ID
	first := ask(used, exchange.Allowed)
	narrow(narrowed)
	ask(narrowed, exchange.Allowed)
	ask(withdrawn, exchange.Allowed)
	info(renshe.Withdraw(ctx, withdrawn.Authority, withdrawn.Operator, "changed-mind"))
	narrow(narrowedUnused)
	cursor := noErr[exchange.EventPage](t)(renshe.Events(ctx, exchange.Page{Cursor: "latest"})).Next

	r, lost := p.restore(demodata.Renshe)
	want := []string{"legal-basis " + unused.Authority, "legal-basis " + narrowedUnused.Authority}
	if l := r.Losses; !slices.Equal(lost, want) || l.RecoverableBases != 2 ||
		l.RecoverableDetails != 3 || l.ResponsesReceived != 3 || l.CaseChanges != 4 {
		t.Errorf("lost %v, want %v; %+v", lost, want, l)
	}
	table := p.must("restore", "--config", p.config(demodata.Renshe), "--in", "renshe.xqb", "--try")
	if !strings.Contains(table, unused.Authority) {
		t.Errorf("the table lacks the lost consent:\n%s", table)
	}

	// While the provider is down, a consent is neither denied nor called lost.
	if err := c.Kill(ctx, demodata.Shuiwu); err != nil {
		t.Fatal(err)
	}
	p.start(demodata.Renshe)
	if _, err := renshe.Once().Authority(ctx, used.Authority); !exchange.Is(err, exchange.Unavailable) {
		t.Errorf("before recovery: got %v, want Unavailable", err)
	}
	p.start(demodata.Shuiwu)
	wait.For(t, "the consent is recovered", func() error {
		_, err := renshe.Once().Authority(ctx, used.Authority)
		return err
	})

	p.wantHolds(demodata.Renshe, "[]")
	events := noErr[exchange.EventPage](t)(renshe.Events(ctx, exchange.Page{Cursor: cursor})).Events
	if !slices.ContainsFunc(events, func(e exchange.Event) bool { return e.Type == exchange.EventNodeRestored }) {
		t.Errorf("a consumer is not told of the restore: %v", events)
	}
	_, noAnswer := renshe.Answer(ctx, first.ID)
	_, noCase := renshe.Case(ctx, first.ID)
	for _, err := range []error{noAnswer, noCase} {
		if !exchange.Is(err, exchange.NotFound) || !strings.Contains(err.Error(), r.At.Format(time.RFC3339)) {
			t.Errorf("a lost record does not name the backup: %v", err)
		}
	}
	if retried := info(renshe.Register(ctx, "used-consent", usedForm)); retried.ID != used.Authority {
		t.Errorf("a retry has registered the recovered consent a second time: %+v", retried)
	}
	ask(used, exchange.Allowed)
	ask(narrowed, exchange.Allowed)
	if a := ask(withdrawn, exchange.Refused); a.Reasons[0].Code != exchange.DenyWithdrawn {
		t.Errorf("the withdrawn consent is denied for %v", a.Reasons)
	}
	listed, err := renshe.Given(ctx,
		exchange.GivenSearch{Subject: used.Subject, Channel: "window", Officer: used.Operator})
	if err != nil || len(listed) != 1 || listed[0].ID != used.Authority || listed[0].State != "active" {
		t.Errorf("listed consents: %+v, %v", listed, err)
	}
	for _, q := range []exchange.Question{unused, narrowedUnused} {
		if _, err := renshe.Ask(ctx, client.NewKey(),
			q); err == nil || exchange.AsError(err).Code != exchange.CodeLost {
			t.Errorf("a request on a lost consent: %v", err)
		}
		if got := info(renshe.Authority(ctx, q.Authority)).State; got != "invalid" {
			t.Errorf("a lost consent is %s", got)
		}
		if got := info(renshe.Withdraw(ctx, q.Authority, q.Operator, "lost")).State; got != "withdrawn" {
			t.Errorf("after its withdrawal it is %s", got)
		}
	}
	if retried := info(renshe.Register(ctx, "unused-consent", form)); retried.ID != unused.Authority {
		t.Errorf("its old idempotency key has registered the withdrawn consent again: %+v", retried)
	}
	ask(subsidy(t, c, 4), exchange.Allowed) // under a new key

	// The provider gets the details back that the requester has just recovered from it.
	if r, lost = p.restore(demodata.Shuiwu); len(lost) > 0 || r.Losses.ResponsesServed != 6 {
		t.Errorf("the provider lost %v; %+v", lost, r.Losses)
	}
	p.start(demodata.Shuiwu)
	wait.For(t, "the provider has the detail", func() error {
		row, err := c.Client(demodata.Shuiwu).Row(ctx, first.Receipt.Index)
		if err == nil && row.Case != used.Case {
			err = fmt.Errorf("the row is %+v", row)
		}
		return err
	})
	ask(used, exchange.Allowed)
	ask(withdrawn, exchange.Refused)
}

func restoreIssuer(t *testing.T, c nodetest.Processes, p *people) {
	ctx, issuer, licence := t.Context(), c.Client(demodata.Minzheng), noErr[exchange.Licence](t)
	departments := demodata.Departments()
	at := slices.IndexFunc(departments, func(d demodata.Department) bool { return d.Dept == demodata.Minzheng })
	uscc := departments[at].USCC
	try := func(subject exchange.Subject, serial, replaces string) (exchange.Licence, error) {
		return issuer.IssueLicence(ctx, exchange.LicenceForm{Item: demodata.AssistanceCertificate, Subject: subject,
			Type: uscc + "001", Serial: serial, Replaces: replaces, Fields: []exchange.LicenceField{
				{Field: "name", Value: demo.ElderName}, {Field: "household_size", Value: "2"},
				{Field: "monthly_amount", Value: "1450"}}})
	}
	issue := func(subject exchange.Subject, serial, replaces string) exchange.Licence {
		return licence(try(subject, serial, replaces))
	}
	revoke := func(l exchange.Licence) {
		licence(issuer.ChangeLicence(ctx,
			exchange.LicenceChange{ID: l.ID, State: exchange.LicenceRevoked, Reason: "court-order"}))
	}
	revoked, replaced := issue(demo.Elder(), "2026000001", ""), issue(demo.Widow(), "2026000002", "")
	revoke(issue(demo.Wife(), "2026000003", ""))
	p.must("backup", "--config", p.config(demodata.Minzheng), "--out", "minzheng.xqb")
	revoke(revoked)
	lostVersion := issue(demo.Widow(), "2026000002", replaced.ID)
	newer := issue(demo.Husband(), "2026000004", "")
	revoke(newer)

	_, lost := p.restore(demodata.Minzheng)
	want := []string{"licence-reason " + revoked.ID, "licence-version " + replaced.ID, "licence " + newer.Material}
	if diff := cmp.Diff(want, lost); diff != "" {
		t.Errorf("losses (-want +got):\n%s", diff)
	}
	p.start(demodata.Minzheng)
	for id, want := range map[string]exchange.LicenceState{revoked.ID: exchange.LicenceRevoked,
		replaced.ID: exchange.LicenceReplaced} {
		if got := licence(issuer.Licence(ctx, id)).State; got != want {
			t.Errorf("licence %s is %s, want %s", id, got, want)
		}
	}
	if l, err := try(demo.Husband(), "2026000004", ""); !exchange.Is(err, exchange.Conflict) {
		t.Errorf("the revoked identifier is issued as %q: %v", l.State, err)
	}
	change := exchange.LicenceChange{ID: lostVersion.ID, State: exchange.LicenceRevoked, Reason: "court-order"}
	if got := licence(issuer.ChangeLicence(ctx, change)); got.Material != lostVersion.Material {
		t.Errorf("revoked %+v, want %+v", got, lostVersion)
	}
	unissued, _ := exchange.ParseECertID(lostVersion.ID)
	unissued.Version++
	change.ID = unissued.String()
	if _, err := issuer.ChangeLicence(ctx, change); !exchange.Is(err, exchange.Conflict) {
		t.Errorf("a version that was never issued: %v", err)
	}
	hold := "item:" + string(demodata.AssistanceCertificate)
	p.wantHolds(demodata.Minzheng, "[{"+hold+" item}]")
	p.must("hold", "confirm", hold, "--config", p.config(demodata.Minzheng))
	p.wantHolds(demodata.Minzheng, "[]")
}

func (p *people) wantHolds(dept exchange.Dept, want string) {
	p.t.Helper()
	var holds []struct{ Name, Reason string }
	err := json.Unmarshal([]byte(p.must("hold", "list", "--config", p.config(dept), "-o", "json")), &holds)
	if err != nil || fmt.Sprint(holds) != want {
		p.t.Errorf("holds: %v, %v; want %s", holds, err, want)
	}
}

// restoreSystems restores a configuration whose systems were replaced, removed and narrowed after the backup.
func restoreSystems(t *testing.T, c nodetest.Processes, p *people) {
	const dept = demodata.Weijian
	config, pool := p.config(dept), x509.NewCertPool()
	pool.AppendCertsFromPEM(c.WebCA)
	original := string(noErr[[]byte](t)(os.ReadFile(config)))
	token := func(word string) string { return strings.Repeat(word, 8) }
	system := func(name, word, scopes string) string {
		return fmt.Sprintf("- {name: %s, scopes: [%s], expires: '2999-01-01T00:00:00Z', token_sm3: '%x'}\n",
			name, scopes, gm.Emmansun().Sum([]byte(token(word))))
	}
	configure := func(systems string) {
		writeFile(t, config, strings.Replace(original, "systems:\n", "systems:\n"+systems, 1))
		p.must("system", "reload", "--config", config)
		wait.Until(t, "the change is recorded", func() bool {
			return strings.Contains(p.must("system", "history", "--config", config, "-o", "json"), `"pending": 0`)
		})
	}
	wantAccepted := func(want ...string) {
		t.Helper()
		for _, word := range []string{"leaked", "removed", "narrowed", "unchanged", "replacement"} {
			_, err := client.New(c.Site(dept).URL, pool, token(word)).Catalogue(t.Context(), "")
			if (err == nil) != slices.Contains(want, word) {
				t.Errorf("the %s token: %v; want only %v accepted", word, err, want)
			}
		}
	}
	wide, kept := system("sc", "narrowed", "catalogue, exchange"), system("sd", "unchanged", "catalogue")
	before := system("sa", "leaked", "catalogue") + system("sb", "removed", "catalogue") + wide + kept
	configure(before)
	p.must("backup", "--config", config, "--out", "weijian.xqb")
	configure(system("sa", "replacement", "catalogue") + system("sc", "narrowed", "exchange") + kept)
	writeFile(t, config, strings.Replace(original, "systems:\n", "systems:\n"+before, 1))

	if _, lost := p.restore(dept); !slices.Equal(lost, []string{"file systems"}) {
		t.Errorf("lost %v", lost)
	}
	p.start(dept)
	wantAccepted("unchanged")
	p.wantHolds(dept, "[{system:sa replaced} {system:sb removed} {system:sc narrowed}]")
	if _, code := p.run("hold", "confirm", "system:sa", "--config", config); code == 0 {
		t.Error("a replaced token can be confirmed")
	}
	if out, _ := p.run("doctor", "--config", config); !strings.Contains(out, "system:sa") {
		t.Errorf("doctor lacks the hold:\n%s", out)
	}
	configure(before)
	wantAccepted("unchanged")
	stop(t, c, dept)
	p.start(dept)
	wantAccepted("unchanged")
	p.must("backup", "--config", config, "--out", "weijian.xqb")
	p.restore(dept)
	p.start(dept)
	wantAccepted("unchanged")

	configure(system("sa", "replacement", "catalogue") + system("renamed", "leaked", "catalogue") + wide + kept)
	p.must("hold", "confirm", "system:sc", "--config", config)
	wantAccepted("unchanged", "replacement", "narrowed")

	// The ledger can vouch neither for a system that it never recorded nor for restored CRLs.
	stop(t, c, dept)
	writeFile(t, config, strings.Replace(original, "systems:\n", "systems:\n"+system("se", "unchanged", "catalogue"), 1))
	if err := os.Remove(noErr[host.Config](t)(host.Load(config)).PersonCRL); err != nil {
		t.Fatal(err)
	}
	p.lose(dept)
	p.must("restore", "--config", config, "--in", "weijian.xqb", "--verify")
	p.start(dept)
	wantAccepted()
	p.wantHolds(dept, "[{system:se unrecorded} {person_crl person_crl}]")
	p.must("hold", "confirm", "system:se", "--config", config)
	wantAccepted("unchanged")
}

// restoreRotated loses a node's machine after a key rotation, and restores the backup from before it.
func (h *handmade) restoreRotated(dept exchange.Dept) {
	h.kill(dept)
	dir, files := filepath.Join(h.dir, string(dept)), []string{"keys.xq", "sign.pem", "enc.pem"}
	for _, name := range append(files, "data") {
		if err := os.Rename(filepath.Join(dir, name), filepath.Join(h.dir, "lost-"+name)); err != nil {
			h.t.Fatal(err)
		}
	}
	restore := []string{"restore", "--config", filepath.Join(dir, "node.yaml"), "--in", string(dept) + ".xqb"}
	_, err := h.try(append(restore, "--keyring", "older.xq")...)
	if err == nil || !strings.Contains(err.Error(), "the keyring lacks the keys") {
		h.t.Fatalf("a restore with the older keys: %v", err)
	}
	h.run(append(restore, "--keyring", "lost-keys.xq")...)
	for _, name := range files {
		read := noErr[[]byte](h.t)
		if !bytes.Equal(read(os.ReadFile(filepath.Join(dir, name))),
			read(os.ReadFile(filepath.Join(h.dir, "lost-"+name)))) {
			h.t.Errorf("%s is not the newer file", name)
		}
	}
	h.serve(dept)
	h.ready(dept)
}

// changeSystems changes a node's systems while it has no quorum, by reloads and by a restart.
func changeSystems(t *testing.T, c nodetest.Processes, p *people) {
	config, token := p.config(demodata.Renshe), strings.Repeat("a5", 32)
	original := string(noErr[[]byte](t)(os.ReadFile(config)))
	configure := func(name, token string) {
		system := fmt.Sprintf("- {name: %s, scopes: [catalogue], expires: '2999-01-01T00:00:00Z', token_sm3: %s}\n",
			name, token)
		writeFile(t, config, strings.Replace(original, "systems:\n", "systems:\n"+system, 1))
	}
	history := func() (h admin.SystemChanges) {
		if err := json.Unmarshal([]byte(p.must("system", "history", "--config", config, "-o",
			"json")), &h); err != nil {
			t.Fatal(err)
		}
		return h
	}
	recorded := len(history().Changes)
	if recorded == 0 {
		t.Error("the systems of the first start are not recorded")
	}
	voters := []exchange.Dept{demodata.Gongan, demodata.Minzheng}
	for _, dept := range voters {
		if err := c.Kill(t.Context(), dept); err != nil {
			t.Fatal(err)
		}
	}
	for _, token := range []string{token, token, strings.Repeat("b6", 32)} {
		configure("portal-2", token)
		p.must("system", "reload", "--config", config)
	}
	if h := history(); h.Pending != 2 || len(h.Changes) != recorded {
		t.Errorf("without a quorum: %+v", h)
	}
	if err := c.Kill(t.Context(), demodata.Renshe); err != nil {
		t.Fatal(err)
	}
	configure("portal-3", strings.Repeat("c7", 32))
	p.start(append(voters, demodata.Renshe)...)

	var got []string
	changes := history().Changes[recorded:]
	for _, change := range changes {
		got = append(got, fmt.Sprint(change.System, " ", change.Change, change.Fields))
	}
	want := []string{"portal-2 added[]", "portal-2 changed[credentials]", "portal-3 added[]", "portal-2 removed[]"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Fatalf("changes (-want +got):\n%s", diff)
	}
	t.Log(p.must("system", "history", "--config", config))
	rows, _, err := c.Client(demodata.Gongan).Search(t.Context(), exchange.LedgerQuery{Kind: "systems",
		Dept: demodata.Renshe})
	// If an entry sent before the kill is committed late, the node's second attempt is recorded as stale.
	rows = slices.DeleteFunc(rows, func(r exchange.LedgerRow) bool { return r.Result == ledger.Stale.String() })
	if err != nil || len(rows) != 4 {
		t.Errorf("another member finds %d entries: %v", len(rows), err)
	}
	leaf := noErr[exchange.LedgerProof](t)(c.Client(demodata.Gongan).Proof(t.Context(), changes[0].Index)).Leaf
	if !strings.Contains(string(leaf), "portal-2") || strings.Contains(string(leaf), "\xa5\xa5\xa5\xa5") {
		t.Errorf("the entry lacks the system's name, or has its token's hash: %q", leaf)
	}
}
