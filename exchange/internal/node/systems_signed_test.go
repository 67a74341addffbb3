package node_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// A systemList is the calling systems of one department, whose operator adds and removes the system "archive".
type systemList struct {
	*network
	t       *testing.T
	dept    exchange.Dept
	base    string // node.yaml without that system
	expires time.Time
}

func signedSystems(t *testing.T, n *network, dept exchange.Dept) {
	l := systemList{n, t, dept, string(mustRead(t, n.Site(dept).Config)), nodetest.Now().AddDate(1, 0, 0)}
	l.sign(exchange.OwnerAdmin, exchange.SecurityAdmin)
	check(t, l.publish())

	l.reload("catalogue")
	l.want(http.StatusUnauthorized, "added alone")
	l.sign(exchange.OwnerAdmin)
	check(t, l.publish())
	l.want(http.StatusUnauthorized, "with one signature")
	l.sign(exchange.SecurityAdmin)
	l.configure("catalogue, duty")
	if err := l.publish(); !strings.Contains(fmt.Sprint(err), "changed since they were signed") {
		t.Fatalf("edited after signing: %v", err)
	}
	if before, _ := governance.DecodeSystems(l.next(l.Now()).Last); len(before) != 1 {
		t.Errorf("signers compare with an unpublished list: %+v", before)
	}
	l.configure("catalogue")
	if l.next(l.Now()) != nil || l.next(l.Now().Add(rule.PublishWithin)) == nil {
		t.Error("an unpublished list must be signed again after a week, and not before")
	}
	check(t, l.publish())
	l.want(http.StatusOK, "signed")

	l.configure("catalog")
	if _, err := n.Nodes[dept].ReloadSystems(t.Context()); !strings.Contains(fmt.Sprint(err), "unknown scope") {
		t.Fatalf("a typo: %v", err)
	}
	l.want(http.StatusOK, "after a typo")
	l.reload("ledger")
	l.reload("catalogue")
	l.confirmHold(t, dept, "system:archive")
	l.want(http.StatusForbidden, "a scope removed and put back")

	l.reload("")
	l.want(http.StatusUnauthorized, "removed")
	l.configure("catalogue")
	snapshot := got(admin.Snapshot().Call(soon(t), n.Admin(t, dept), admin.SnapshotQuery{Rules: true}))(t)
	if !strings.Contains(snapshot.Rules.SystemsError, "resolve its hold") {
		t.Error("a removed system can be signed again without a confirmation")
	}
	check(t, l.publish())
	l.want(http.StatusUnauthorized, "the old signatures published again")
	l.restartWithoutFiles()
	l.confirmHold(t, dept, "system:archive") // that does not replace the signatures
	l.want(http.StatusUnauthorized, "after a restart")
	findings := maintain.Doctor(t.Context(), n.Site(dept).Config, n.Options(dept))
	if !slices.ContainsFunc(findings, func(f maintain.Finding) bool {
		return f.Reason == maintain.ReasonUnsignedSystem && f.Value == "archive"
	}) {
		t.Errorf("doctor: %+v", findings)
	}

	l.sign(exchange.OwnerAdmin)
	l.appendHalfSigned()
	l.reload("catalogue")
	l.want(http.StatusUnauthorized, "one signature, appended with the department's key")
	l.sign(exchange.OwnerAdmin, exchange.SecurityAdmin)
	check(t, l.publish())
	l.want(http.StatusOK, "signed again")
}

// configure lists the system with its scopes, or leaves it out.
func (l systemList) configure(scopes string) {
	text := l.base
	if scopes != "" {
		entry := fmt.Sprintf("- {name: archive, token_sm3: %x, scopes: [%s], expires: %q}\n",
			gm.Emmansun().Sum([]byte("archive-token")), scopes, l.expires.Format(time.RFC3339))
		text = strings.Replace(text, "\nsystems:\n", "\nsystems:\n"+entry, 1)
	}
	check(l.t, os.WriteFile(l.Site(l.dept).Config, []byte(text), 0o600))
}

func (l systemList) reload(scopes string) {
	l.configure(scopes)
	_, err := l.Nodes[l.dept].ReloadSystems(l.t.Context())
	check(l.t, err)
}

func (l systemList) next(now time.Time) *governance.Signing {
	snapshot, err := admin.Snapshot().Call(soon(l.t), l.Admin(l.t, l.dept), admin.SnapshotQuery{Rules: true})
	check(l.t, err)
	next, err := governance.SystemSigning(gm.Emmansun(), l.dept, l.Config(l.t, l.dept).Rules, snapshot, now)
	check(l.t, err)
	return next
}

func (l systemList) sign(roles ...exchange.AdminRole) {
	for _, role := range roles {
		dir := filepath.Join(l.NodeDir(l.dept), string(role))
		passphrase := mustRead(l.t, filepath.Join(dir, "passphrase"))
		keys, err := keyring.Open(filepath.Join(dir, "keys.xq"), passphrase, gm.Emmansun())
		check(l.t, err)
		check(l.t, errors.Join(l.next(l.Now()).Sign(keys), keys.Close()))
	}
}

func (l systemList) publish() error {
	_, err := admin.PublishSystems().Call(soon(l.t), l.Admin(l.t, l.dept), admin.None{})
	return err
}

func (l systemList) restartWithoutFiles() {
	wait.Until(l.t, "the ledger records the removal", func() bool {
		history, err := admin.SystemHistory().Call(soon(l.t), l.Admin(l.t, l.dept), admin.None{})
		return err == nil && history.Pending == 0
	})
	cfg := l.Config(l.t, l.dept)
	l.Stop(l.t, l.dept)
	check(l.t, os.Remove(filepath.Join(cfg.Rules, "systems.signed")))
	check(l.t, os.Remove(filepath.Join(cfg.Data, "systems-pending")))
	l.Start(l.t, l.dept)
	l.Ready(l.t)
}

func (l systemList) appendHalfSigned() {
	content := mustRead(l.t, filepath.Join(l.Config(l.t, l.dept).Rules, "systems.half"))
	_, m, err := rule.DecodeSigned(content)
	check(l.t, err)
	p := node.Party(l.Nodes[l.dept])
	old, err := p.Fact(soon(l.t), ledger.FactSignedSystems, string(l.dept))
	check(l.t, err)
	entry := p.FactEntry(ledger.FactChange{Type: old.Type, Key: old.Key, Action: ledger.Set, Content: content,
		Replaces: old.Version, Serial: m.Version, NotBefore: m.NotBefore, NotAfter: m.NotAfter})
	check(l.t, p.Append(soon(l.t), "test", entry))
	l.Sync(l.t)
}

func (l systemList) want(status int, when string) {
	l.t.Helper()
	got, _ := l.Call(l.t, l.dept, http.MethodGet, "/api/v1/catalogue", "", nil, "Authorization", "Bearer archive-token")
	if got != status {
		l.t.Fatalf("%s: got status %d, want %d", when, got, status)
	}
}
