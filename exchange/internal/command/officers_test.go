//go:build e2e

package command

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// twoOfficersCommands has the demo's register of parents block one, lift the block, and act as a court.
func twoOfficersCommands(t *testing.T, c nodetest.Processes, keys map[exchange.Operator]string) {
	site := c.Site(demodata.Weijian)
	file := func(text string) string {
		path := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	run := func(args ...string) string {
		t.Helper()
		out, _, err := runHere(t, "", args...)
		if err != nil {
			t.Fatalf("%v: %v", args[:2], err)
		}
		return strings.TrimSpace(out)
	}
	call := func(args ...string) string {
		t.Helper()
		return run(append(args, "--node", site.URL, "--ca", filepath.Join(c.Dir, "web-ca.pem"),
			"--token-file", filepath.Join(filepath.Dir(site.Config), "token"))...)
	}
	signTwice := func(command []string, flags ...string) (signed string) {
		for officer, key := range keys {
			signed = file(call(slices.Concat(command, flags, []string{"--officer", string(officer), "--private-key", key})...))
			flags = []string{"--form", signed}
		}
		return signed
	}
	ruling := file("a ruling")
	id := call("block", "add", "--person-file", file(demo.Child().ID), "--actor-file", file(demo.Wife().ID),
		"--actor-file", file("passport:FRA:TEST12AB34 1990-01-31"), "--reason", "custody", "--document", ruling,
		"--officer", "op-0417", "--get", "id")
	call("block", "lift", id, "--form", signTwice([]string{"block", "sign", id}, "--document", ruling))
	if list := call("block", "list"); !strings.Contains(list, "op-0502") {
		t.Errorf("the list lacks who has lifted the block:\n%s", list)
	}

	baseline, err := os.ReadFile("../demo/rules/baseline.yaml")
	if err != nil {
		t.Fatal(err)
	}
	order := filepath.Join(t.TempDir(), "order.xq")
	run("policy", "baseline", file(string(baseline)+"courts: [weijian]\n"), "--out", order,
		"--standing", file(run("member", "list", "--config", site.Config, "-o", "json")),
		"--keyring", filepath.Join(c.Dir, "authority", "keys.xq"),
		"--passphrase-file", filepath.Join(c.Dir, "authority", "passphrase"))
	run("member", "submit", "--config", site.Config, order)
	signed := signTwice([]string{"court-order", "sign"},
		"--provider", "minzheng", "--subject-file", file(demo.Wife().ID),
		"--matter", "000725001000", "--case", "ZX-1", "--purpose", "enforcement", "--number", "(2027)京0105执1号",
		"--view", "civil/marriage-record:marital_status", "--document", ruling)
	if basis := call("court-order", "register", "--form", signed, "--get", "basis"); basis != "legal_claim" {
		t.Errorf("registered as %s", basis)
	}
}
