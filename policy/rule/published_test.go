package rule_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/policy/rule"
)

// TestRulesWithinCatalogue: a rule cannot go beyond what the catalogue offers. Once it is
// published, no catalogue and no member that is missing has it refused: decisions hold it to the one of their time.
func TestRulesWithinCatalogue(t *testing.T) {
	t.Parallel()
	src := readFile(t, "minzheng", "civil-marriage-record.yaml")
	for name, narrow := range map[string]func(c *exchange.CatalogueItem){
		"a mode": func(c *exchange.CatalogueItem) {
			for i := range c.Fields {
				c.Fields[i].Modes = []exchange.Mode{exchange.Exists}
			}
		},
		"a purpose": func(c *exchange.CatalogueItem) {
			c.Conditions = &exchange.Conditions{Purposes: []exchange.Purpose{"birth-registration"}}
		},
	} {
		vocabulary, _ := demoVocabulary(t)
		whole, err := rule.ParseRule("r.yaml", src, vocabulary)
		if err != nil {
			t.Fatal(err)
		}
		narrow(&vocabulary.Items[slices.IndexFunc(vocabulary.Items, func(c exchange.CatalogueItem) bool { return c.Item == whole.Item })])
		var where *rule.Error
		if _, err := rule.ParseRule("r.yaml", src, vocabulary); !errors.As(err, &where) || where.Line < 2 {
			t.Errorf("%s beyond the catalogue: %v", name, err)
		}
		vocabulary.Published, vocabulary.Items, vocabulary.Depts = true, nil, nil
		if left, err := rule.ParseRule("r.yaml", src, vocabulary); err != nil || !cmp.Equal(left, whole) {
			t.Errorf("published, it reads otherwise: %v\n%s", err, cmp.Diff(whole, left))
		}
	}
}

// TestPublishedTextOutlivesCatalogues: the authority's baseline speaks of other
// departments' items. One that drops an item from its catalogue must not stop
// everybody's decisions, and a new text must still name only what there is.
func TestPublishedTextOutlivesCatalogues(t *testing.T) {
	t.Parallel()
	src, err := os.ReadFile(filepath.Join(demoRules, rule.BaselineFile))
	if err != nil {
		t.Fatal(err)
	}
	vocabulary, whole := demoVocabulary(t)
	vocabulary.Items = slices.DeleteFunc(slices.Clone(vocabulary.Items), func(c exchange.CatalogueItem) bool { return c.Holder == "weijian" || c.Holder == "shuiwu" })
	if _, err := rule.ParseBaseline(rule.BaselineFile, src, vocabulary); err == nil {
		t.Error("a new baseline about items that nobody lists was accepted")
	}
	vocabulary.Published = true
	left, err := rule.ParseBaseline(rule.BaselineFile, src, vocabulary)
	if err != nil {
		t.Fatalf("the published baseline: %v", err)
	}
	if len(left.Forbid) != len(whole.Forbid) {
		t.Errorf("%d of %d prohibitions are left", len(left.Forbid), len(whole.Forbid))
	}
}

// A department's rule for an item that it has withdrawn must not be judged by another's entry of the same name.
func TestPublishedRuleIgnoresAnothersEntry(t *testing.T) {
	t.Parallel()
	src := readFile(t, "minzheng", "civil-marriage-record.yaml")
	vocabulary, _ := demoVocabulary(t)
	want, err := rule.ParseRule("r.yaml", src, vocabulary)
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(vocabulary.Items, func(c exchange.CatalogueItem) bool { return c.Item == want.Item })
	vocabulary.Items[i].Holder = "gongan"
	if _, err := rule.ParseRule("r.yaml", src, vocabulary); err == nil {
		t.Error("a new rule for another department's item was accepted")
	}
	vocabulary.Published = true
	if got, err := rule.ParseRule("r.yaml", src, vocabulary); err != nil || !cmp.Equal(got, want) {
		t.Errorf("published, it reads otherwise: %v\n%s", err, cmp.Diff(want, got))
	}
}
