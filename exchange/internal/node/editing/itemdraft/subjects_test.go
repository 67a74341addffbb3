package itemdraft

import (
	"fmt"
	"strings"
	"testing"
)

func TestSeveralIdentifierColumns(t *testing.T) {
	const declared = "other_subjects: [女方] not_subjects: [备注]"
	for name, c := range map[string]struct {
		subject, notSubject string
		prompt              func(string) (string, error)
		doubtful            int
	}{
		"flags": {"男方,女方", "备注", nil, 0}, "undeclared": {"男方", "", nil, 3}, // two columns, and the remark
		"prompts": {"男方", "", func(question string) (string, error) {
			return map[bool]string{true: "yes", false: "no"}[strings.HasPrefix(question, "女方")], nil
		}, 0},
	} {
		r := newRequest(t, "男方,女方,姓名,备注\n99010219900101001X,990102198808080037,测一,代办人990102197001010017\n")
		for flag, answer := range map[string]string{"subject": c.subject, "not-subject": c.notSubject, "codes": "",
			"field": "姓名", "allow": "name", "sensitive": "none"} {
			r.Answers[flag] = strings.Fields(answer)
		}
		r.Prompt = c.prompt
		result, err := r.Add(t.Context())
		check(t, err)
		config := strings.Join(strings.Fields(snapshot(t, r)["node.yaml"]), " ")
		if result.Report.Doubtful != c.doubtful || strings.Contains(config, declared) != (c.doubtful == 0) {
			t.Errorf("%s: %+v\n%s", name, result.Report, config)
		}
	}
}

func TestQueryWithSeveralSubjects(t *testing.T) {
	c := newColumns([]string{"m", "f", "agent", "remark"})
	q := query{sql: "T", syntax: syntaxOf("mariadb:")}
	got := fmt.Sprint(q.mapping(&draft{columns: c, subjectColumns: subjectColumns{c[0], c[1:2], c[2:3]}}))
	const want = "[{sql SELECT m AS subject_id, f AS _f FROM (T) AS q WHERE q.m = ? OR q.f = ?} " +
		"{scan SELECT m AS subject_id, f AS _f, agent AS _agent, remark AS _remark FROM (T) AS q} " +
		"{other_subjects [_f]} {not_subjects [_agent]}]"
	if strings.ReplaceAll(got, "`", "") != want {
		t.Error(got)
	}
}
