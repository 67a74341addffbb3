package node_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
)

// olderCatalogue restarts a node with catalogue files that publishing would refuse.
func olderCatalogue(t *testing.T, n *network) {
	const dept = demodata.Weijian
	cfg := n.Config(t, dept)
	original, _, err := governance.ReadCatalogue(cfg.Catalogue, dept)
	check(t, err)
	write := func(extra ...exchange.CatalogueItem) {
		check(t, os.WriteFile(cfg.Catalogue, got(json.Marshal(slices.Concat(original, extra)))(t), 0o600))
	}
	publish := func(extra ...exchange.CatalogueItem) error {
		write(extra...)
		_, err := n.Nodes[dept].Components().Publisher.PublishCatalogue(soon(t))
		return err
	}
	entry := func(version uint32, title, unit string) exchange.CatalogueItem {
		c := original[0]
		c.Item = "health/allowance"
		c.Version = version
		c.Title = title
		c.Fields = append(slices.Clone(c.Fields), exchange.CatalogueField{Name: "amount", Title: "金额",
			TitleEN: "Amount", Type: "number", Unit: unit, Modes: []exchange.Mode{exchange.Value}})
		return c
	}
	current := entry(2, "津贴", "元")
	restart := func(file exchange.CatalogueItem) (inForce exchange.CatalogueItem) {
		n.Stop(t, dept)
		write(file)
		n.Start(t, dept)
		n.Ready(t)
		s := got(admin.Snapshot().Call(soon(t), n.Admin(t, dept), admin.SnapshotQuery{Catalogue: true}))(t)
		return s.Catalogue.Entry(dept, file.Item).CatalogueItem
	}

	check(t, publish(current))
	for fault, file := range map[string]exchange.CatalogueItem{"the same version": entry(2, "补贴", "元"),
		"a lower version": entry(1, "津贴", "元"), "another unit": entry(3, "津贴", "万元")} {
		if inForce := restart(file); inForce.Version != current.Version || inForce.Title != current.Title {
			t.Errorf("a start has published %s: %+v", fault, inForce)
		}
	}
	if !slices.ContainsFunc(maintain.Doctor(t.Context(), n.Site(dept).Config, n.Options(dept)),
		func(f maintain.Finding) bool {
			return f.Reason == maintain.ReasonCatalogueRefused
		}) {
		t.Error("doctor does not report the file")
	}
	current = entry(3, "补贴", "元")
	if inForce := restart(current); inForce.Version != current.Version {
		t.Errorf("a start has not published a valid change: %+v", inForce)
	}

	narrower := entry(4, "补贴", "元")
	narrower.Fields = original[0].Fields
	check(t, publish(narrower))
	current = entry(5, "补贴", "元") // the older entry, with a higher version
	if err := publish(current); !strings.Contains(fmt.Sprint(err), "withdrawn: health/allowance:amount") {
		t.Errorf("publishing a removed field gives %v", err)
	}
	if inForce := restart(current); inForce.Version != narrower.Version {
		t.Errorf("a start has published a removed field: %+v", inForce)
	}
	n.confirmHold(t, dept, "withdrawn:health/allowance:amount")
	check(t, publish(current))

	for range 2 { // a confirmation counts once
		check(t, publish())
		if inForce := restart(current); inForce.Item != "" || !exchange.Is(publish(current), exchange.Conflict) {
			t.Fatal("the withdrawn item is offered again")
		}
		n.confirmHold(t, dept, "withdrawn:"+string(current.Item))
		check(t, publish(current))
	}
	check(t, publish())
}

func (n *network) confirmHold(t *testing.T, dept exchange.Dept, name string) {
	t.Helper()
	got(admin.ConfirmRestoreHold().Call(soon(t), n.Admin(t, dept), name))(t)
}

// olderSignedFiles puts a rule and an operator back two versions after their removal, beside current signed files.
func olderSignedFiles(t *testing.T, n *network) {
	const dept = demodata.Minzheng
	cfg, site := n.Config(t, dept), n.Site(dept)
	path := filepath.Join(cfg.Rules, "civil-marriage-record.yaml")
	original := string(mustRead(t, path))
	snapshot := func() governance.Snapshot { return got(n.Nodes[dept].Components().Publisher.RuleSnapshot(soon(t)))(t) }
	withRetention := func(period string) string { return strings.Replace(original, "P30D", period, 1) }
	withOperators := func(ids ...exchange.Operator) host.Config {
		c := cfg
		c.Operators = slices.Clone(cfg.Operators)
		for _, id := range ids {
			c.Operators = append(c.Operators, host.Operator{ID: id, Role: "case_handler"})
		}
		return c
	}
	publish := func(text string, c host.Config) {
		check(t, os.WriteFile(path, []byte(text), 0o600))
		check(t, errors.Join(site.SignRules(snapshot(), n.Now()), site.SignRoster(c.Operators, snapshot(), n.Now())))
		got(n.Nodes[dept].Components().Publisher.Publish(soon(t)))(t)
		got(n.Nodes[dept].Components().Publisher.PublishRoster(soon(t)))(t)
	}
	publish(withRetention("P29D"), withOperators("leaver"))
	older := t.TempDir()
	check(t, os.CopyFS(older, os.DirFS(cfg.Rules)))
	publish(withRetention("P28D"), withOperators("first"))
	publish(withRetention("P27D"), withOperators("first", "second"))
	n.Stop(t, dept)
	n.Start(t, dept)
	n.Ready(t)

	keys := n.ownerKeys(t, dept)
	wantRevived := func(next *governance.Signing, want ...string) {
		t.Helper()
		named := func(r governance.Revival, s string) bool { return strings.TrimSpace(r.Subject+" "+r.Setting) == s }
		if !slices.EqualFunc(next.Revived, want, named) {
			t.Errorf("the change brings back %+v, want %q", next.Revived, want)
		}
		if len(want) > 0 && !errors.Is(next.Sign(keys), governance.ErrRevives) {
			t.Error("it is signed without a confirmation")
		}
	}
	rules := func(s governance.Snapshot, text string) *governance.Signing {
		check(t, os.WriteFile(path, []byte(text), 0o600))
		return &got(governance.Signings(gm.Emmansun(), dept, cfg.Rules, s, n.Now(), n.Now().AddDate(1, 0, 0)))(t)[0]
	}
	roster := func(s governance.Snapshot, ids ...exchange.Operator) *governance.Signing {
		next := got(host.NextRoster(gm.Emmansun(), withOperators(ids...), s, n.Now(), n.Now().AddDate(1, 0, 0)))(t)
		return &next.Signing
	}
	s := snapshot()
	wantRevived(rules(s, withRetention("P29D")+"# and a later edit\n"), "minzheng-marriage-01 retain")
	wantRevived(rules(s, withRetention("P26D")))
	wantRevived(roster(s, "first", "leaver", "third"), "leaver")
	wantRevived(roster(s, "third"))

	stopped := got(governance.GenesisSnapshot(cfg.Genesis))(t) // it cannot tell what is new
	wantRevived(rules(stopped, withRetention("P29D")), "minzheng-marriage-01 retain")
	wantRevived(roster(stopped, "first", "leaver"), "leaver")

	// Signed often enough without the ledger, an older copy passes the ledger's version.
	check(t, errors.Join(os.RemoveAll(cfg.Rules), os.CopyFS(cfg.Rules, os.DirFS(older))))
	for _, id := range []exchange.Operator{"third", "fourth", "fifth"} {
		check(t, os.WriteFile(path, []byte(withRetention("P29D")+"# "+string(id)+"\n"), 0o600))
		check(t, site.SignRules(stopped, n.Now()))
		check(t, site.SignRoster(withOperators("leaver", id).Operators, stopped, n.Now()))
	}
	_, errRules := n.Nodes[dept].Components().Publisher.Publish(soon(t))
	_, errRoster := n.Nodes[dept].Components().Publisher.PublishRoster(soon(t))
	if !errors.Is(errRules, governance.ErrForked) || !errors.Is(errRoster, governance.ErrForked) {
		t.Errorf("publishing the rules gives %v, and the roster %v", errRules, errRoster)
	}
	wantRevived(rules(snapshot(), withRetention("P29D")), "minzheng-marriage-01 retain")
	wantRevived(roster(snapshot(), "leaver"), "leaver")
	publish(original, cfg)
}

func (n *network) ownerKeys(t *testing.T, dept exchange.Dept) *keyring.Keyring {
	dir := filepath.Join(n.NodeDir(dept), "owner")
	passphrase := mustRead(t, filepath.Join(dir, "passphrase"))
	keys := got(keyring.Open(filepath.Join(dir, "keys.xq"), passphrase, gm.Emmansun()))(t)
	t.Cleanup(func() { check(t, keys.Close()) })
	return keys
}
