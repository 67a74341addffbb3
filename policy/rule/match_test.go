package rule_test

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/catalogue"
	"xinqiao/policy/rule"
)

// withRolls turns a world's rules into rules for matches, and some of its requests into matches near their limits.
func withRolls(t *rapid.T, w world) world {
	l := w.layers
	l.Rules = slices.Clone(l.Rules)
	for i := range l.Rules {
		l.Rules[i].Limits = policy.Limits{Batch: 5, Matches: pick(t, []uint32{2, 2, 2, 0})}
		l.Rules[i].Basis = []exchange.BasisKind{exchange.BasisStatutoryDuty, exchange.BasisConsent}
		l.Rules[i].Statute = []string{"act"}
	}
	if l.Restrictions != nil {
		l.Restrictions = &policy.Restrictions{Dept: "bb", Rolls: pick(t, [][]exchange.Item{someItems, someItems[:1]})}
	}
	facts := slices.Clone(w.facts[:len(w.facts)/8])
	for i := range facts {
		f := &facts[i]
		f.Rules = l.Rules
		f.Restrictions = l.Restrictions
		f.Roll = pick(t, []uint32{5, 1, 5, 6, 0})
		f.Matches = policy.Count{Known: often(t), N: pick(t, []uint32{1, 0, 1, 2})}
		if often(t) {
			f.Signing = policy.Signed
			f.Supervisor = policy.Supervisor
			f.Authority.Basis = exchange.BasisStatutoryDuty
			f.Authority.Statutes = []string{"act"}
		}
	}
	return world{layers: l, facts: facts}
}

func TestMatchRules(t *testing.T) {
	t.Parallel()
	read := func(name string) []byte {
		text, err := os.ReadFile("../../deploy/examples/match/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	var item exchange.CatalogueItem
	if err := json.Unmarshal(read("item.json"), &item); err != nil || !catalogue.Open(item) {
		t.Fatal(item, err)
	}
	v, _ := demoVocabulary(t)
	v.Items = append(slices.Clone(v.Items), item)
	for want, change := range map[string][2]string{
		"<nil>":                    {"", ""},
		"add limits":               {"batch: 500000, matches: 12", "batch: 1"},
		"from 1 to 12":             {"matches: 12", "matches: 13"},
		"from 1 to 1000000":        {"500000", "1000001"},
		"exactly the limits":       {"batch: 500000", "per_case: 1"},
		"statutory_duty alone":     {"[statutory_duty]", "[statutory_duty, consent]"},
		"beyond the catalogue":     {"name: exists", "name: value"},
		"only an item about rolls": {"civil/deaths-match", "civil/marriage-record"},
	} {
		text := strings.Replace(string(read("rule.yaml")), change[0], change[1], 1)
		if _, err := rule.ParseRule("rule.yaml", []byte(text), v); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", change[1], err, want)
		}
	}
	own := []byte("restrictions: own\ndept: zhujian\nrolls: [civil/marriage-record]\n")
	_, err := rule.ParseRestrictions("own.yaml", own, v)
	if !strings.Contains(fmt.Sprint(err), "not an item about rolls") {
		t.Errorf("rolls for a lookup: %v", err)
	}
}
