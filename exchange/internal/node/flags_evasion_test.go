package node_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/policy/misuse"
)

func accomplice(i int) exchange.Operator { return exchange.Operator(fmt.Sprint("op-100", i%5)) }

// editOperators replaces a text in zhujian's configuration.
func (n *network) editOperators(t *testing.T, old, text string) {
	t.Helper()
	path := n.Site(demodata.Zhujian).Config
	config, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, []byte(strings.Replace(string(config), old, text, 1)), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// enrolAccomplices puts five more operators on zhujian's roster, before the nodes start.
func (n *network) enrolAccomplices(t *testing.T) {
	for i := range 5 {
		n.editOperators(t, "\noperators:\n",
			fmt.Sprintf("\noperators:\n- {id: %s, role: case_handler}\n", accomplice(i)))
	}
	snapshot := governance.Snapshot{Origin: n.Origin, Rules: &governance.RuleSnapshot{}}
	if err := n.Site(demodata.Zhujian).SignRoster(nil, snapshot, nodetest.Now()); err != nil {
		t.Fatal(err)
	}
}

// awaitRule waits for a flag of a rule that lists all the entries.
func (n *network) awaitRule(t *testing.T, dept exchange.Dept, rule misuse.Rule, entries ...uint64) (f exchange.Flag) {
	t.Helper()
	wait.For(t, string(dept)+" flags "+string(rule), func() error {
		list, _, err := node.Detector(n.Nodes[dept]).Flags(t.Context(), exchange.FlagQuery{Rule: string(rule)})
		for _, f = range list {
			if !slices.ContainsFunc(entries, func(e uint64) bool { return !slices.Contains(f.Entries, e) }) {
				return nil
			}
		}
		return fmt.Errorf("got %+v and error %v, want the entries %v", list, err, entries)
	})
	return f
}

func (n *network) spreadReads(t *testing.T, strangers []exchange.Subject) {
	var inCase, inSystem []uint64
	for i, subject := range strangers[:10] {
		number := []exchange.Case{"ZJ-2026-0077", "zj〔2026〕77"}[i%2]
		inCase = append(inCase, n.readOnDuty(t, subject, number, accomplice(i), ""))
	}
	for i, subject := range strangers[10:35] {
		inSystem = append(inSystem, n.readOnDuty(t, subject, exchange.Case(fmt.Sprint("ZJ-", i)), accomplice(i), ""))
	}
	for dept, scope := range map[exchange.Dept]string{demodata.Zhujian: "system", demodata.Minzheng: "department"} {
		g := n.awaitRule(t, dept, misuse.CaseSubjects, inCase...).Group
		if g == nil || g.Scope != "case" || g.Name != "ZJ-2026-0077" || len(g.Operators) != 5 {
			t.Errorf("%s, one case: %+v", dept, g)
		}
		if g := n.awaitRule(t, dept, misuse.BulkReads, inSystem...).Group; g == nil || g.Scope != scope {
			t.Errorf("%s, many cases: %+v, want the scope %s", dept, g, scope)
		}
	}
}

func (n *network) readOwnFamily(t *testing.T, self, relative exchange.Subject) {
	socket := n.Admin(t, demodata.Zhujian)
	if _, err := admin.TagSubjects().Call(t.Context(), socket, []string{self.ID, "12345"}); err == nil ||
		!strings.Contains(err.Error(), "line 2") {
		t.Errorf("a mistyped number: %v", err)
	}
	tags, err := admin.TagSubjects().Call(t.Context(), socket, []string{" " + self.ID, "", relative.ID})
	if err != nil {
		t.Fatal(err)
	}
	ties := fmt.Sprintf("op-1000, administrator: audit, self: %s, relatives: [%s],", tags[0], tags[1])
	n.editOperators(t, "op-1000,", ties)
	own := n.awaitRule(t, demodata.Zhujian, misuse.OwnRecord, n.readOnDuty(t, self, "ZJ-SELF", accomplice(0), ""),
		n.readOnDuty(t, relative, "ZJ-KIN", accomplice(0), ""))
	borrowed := n.awaitRule(t, demodata.Zhujian, misuse.OwnRecord, n.readOnDuty(t, relative, "ZJ-KIN", accomplice(1),
		""))
	if own.Reasons[0].Variant != "" || borrowed.Reasons[0].Variant != string(misuse.OfColleague) {
		t.Errorf("own: %+v; borrowed: %+v", own, borrowed)
	}

	cfg, _ := node.ReviewConfigs(n.Nodes[demodata.Zhujian])
	if err := cfg.Staff.Remember(t.Context()); err != nil {
		t.Fatal(err)
	}
	n.editOperators(t, ties, "op-1000, self: 0000-"+strings.Repeat("a", 32)+", administrator: nobody,")
	if err := fmt.Sprint(cfg.Staff.Remember(t.Context())); !strings.Contains(err, "another node's tag") ||
		!strings.Contains(err, `"nobody"`) {
		t.Errorf("declarations that match nothing: %v", err)
	}
	d := node.Detector(n.Nodes[demodata.Zhujian])
	flags, _, err := d.Flags(t.Context(), exchange.FlagQuery{Operator: accomplice(0)})
	if err != nil || len(flags) < 3 {
		t.Fatalf("want the operator's own flag and those of two groups: %+v, %v", flags, err)
	}
	for _, f := range flags {
		err := d.Mute(t.Context(), "audit", f.ID, "fine", n.Now().Add(time.Hour))
		if !exchange.Is(err, exchange.Denied) {
			t.Errorf("the same person mutes %s after removing the link: %v", f.Rule, err)
		}
	}
	n.editOperators(t, "nobody,", "nobody, relatives: ['"+relative.ID+"'],")
	if _, err := host.Load(n.Site(demodata.Zhujian).Config); err == nil || strings.Contains(err.Error(), relative.ID) {
		t.Errorf("a number instead of a tag: %v", err)
	}
}

func (n *network) readDaily(t *testing.T, victim exchange.Subject) {
	var entries []uint64
	for day := range 6 {
		n.Skew.Add(int64(24 * time.Hour))
		n.Ready(t)
		entries = append(entries,
			n.readOnDuty(t, victim, exchange.Case(fmt.Sprint("ZJ-DAY-", day)), accomplice(day), ""))
	}
	n.awaitRule(t, demodata.Zhujian, misuse.Rereads, entries...)
	n.awaitRule(t, demodata.Minzheng, misuse.Rereads, entries...)
}
