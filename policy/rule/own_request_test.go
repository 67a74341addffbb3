package rule_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xinqiao/policy"
	"xinqiao/policy/rule"
)

func TestRuleForOwnRequests(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../deploy/docs/privacy/own-records.md")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.ReplaceAll(string(regexp.MustCompile("(?s)```yaml(.*?)```").FindSubmatch(page)[1]), "\n   ", "\n")
	v, base := demoVocabulary(t)
	r, err := rule.ParseRule("own.yaml", []byte(text), v)
	if err != nil {
		t.Fatal(err)
	}
	accesses, err := rule.Accesses([]policy.Rule{r}, base, r.NotBefore)
	var got []string
	for _, a := range accesses {
		got = append(got, fmt.Sprint(a.Role, " ", a.View.Field))
	}
	want := []string{"representative birth_date", "representative name", "subject address", "subject birth_date", "subject name"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("who sees what: %q, %v", got, err)
	}
	for _, c := range []struct{ old, with, cause string }{
		{"logins: [key]", "logins: [counter]", "counter"},
		{"[name, birth_date]", "[name, sex]", `does not permit the field "sex"`},
		{"[subject_request]", "[consent]", "add subject_request"},
		{"[subject_request]", "[subject_request, consent]", "roles"},
	} {
		_, err := rule.ParseRule("own.yaml", []byte(strings.Replace(text, c.old, c.with, 1)), v)
		if !strings.Contains(fmt.Sprint(err), c.cause) {
			t.Errorf("%s: got %v, want %q", c.with, err, c.cause)
		}
	}
}
