package rule_test

import (
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/policy/rule"
)

func TestFlowBackHasNoExtraConditions(t *testing.T) {
	t.Parallel()
	const dir = "../../deploy/examples/flow-back/"
	var item exchange.CatalogueItem
	entry, errItem := os.ReadFile(dir + "item.json")
	text, errRule := os.ReadFile(dir + "rule.yaml")
	if err := errors.Join(errItem, errRule, json.Unmarshal(entry, &item)); err != nil {
		t.Fatal(err)
	}
	v, _ := demoVocabulary(t)
	v.Items = append(v.Items, item)
	parse := func(old, replacement string) error {
		_, err := rule.ParseRule("r.yaml", []byte(strings.Replace(string(text), old, replacement, 1)), v)
		return err
	}
	if err := parse("", ""); err != nil {
		t.Fatal(err)
	}
	for want, edit := range map[string][2]string{
		"remove limits":        {"retain:", "limits: {per_case: 1}\nretain:"},
		"remove signed":        {"[case_handler]", "[case_handler], signed: true"},
		"permit since":         {", since: value}\nretain", "}\nretain"},
		"statutory_duty alone": {"[statutory_duty]", "[statutory_duty, consent]"},
		"cannot be watched":    {"retain:", "watch: allowed\nretain:"},
	} {
		if err := parse(edit[0], edit[1]); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
	item.Table.Area = "" // reference data may have limits
	if err := parse("retain:", "limits: {per_case: 1}\nretain:"); err != nil {
		t.Error(err)
	}
}
