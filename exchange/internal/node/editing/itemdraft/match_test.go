package itemdraft

import (
	"maps"
	"os"
	"strings"
	"testing"

	"xinqiao/policy"
	"xinqiao/policy/rule"
)

func newMatchRequest(t *testing.T, nameTitle string) Request {
	r := newRequest(t, "身份证号,"+nameTitle+",状态\n99010219900101001X,测一,有效\n99010219900101001X,测一,有效\n"+
		"990102198808080037,测二,已注销\n")
	r.Match = true
	r.Book.Baseline.Roles = append(r.Book.Baseline.Roles, policy.Term{Code: string(policy.Supervisor)})
	for _, flag := range []string{"field", "codes", "allow", "basis"} {
		delete(r.Answers, flag)
	}
	r.Answers["statute"] = []string{"社会保险经办条例 第二十六条"}
	r.Answers["sensitive"] = []string{"none"}
	return r
}

func TestAddMatch(t *testing.T) {
	r := newMatchRequest(t, "姓名")
	r.Answers["matches"] = []string{"4"}
	result, err := r.Add(t.Context())
	check(t, err)
	if !result.Entry.IsMatch() || result.NamesUnchecked || result.Report.Duplicates != 0 ||
		result.Report.Doubtful != 1 {
		t.Errorf("%+v", result)
	}
	checkRule := func() {
		reload(t, &r)
		drafted, err := rule.ParseRule("", []byte(snapshot(t, r)["civil-marriage-01.yaml"]), r.Book.Vocabulary)
		if err != nil || drafted.Limits != (policy.Limits{Batch: 1_000_000, Matches: 4}) {
			t.Errorf("%+v, %v", drafted, err)
		}
		r.Book.Rules = []policy.Rule{drafted}
		if can, err := rule.Accesses(r.Book.Rules, r.Book.Baseline, r.Clock()); err != nil || len(can) != 1 {
			t.Errorf("the rule permits %+v, %v", can, err)
		}
	}
	checkRule()

	check(t, os.WriteFile(r.Config.Rules+"/restrictions.yaml", []byte("restrictions: own-01\ndept: minzheng\n"), 0o600))
	r.Replace = true // keeps the kind of item and its limits
	r.Match = false
	delete(r.Answers, "matches")
	r.Answers["not-in-force"] = []string{"状态:已注销"}
	r.Answers["sensitive"] = []string{"name:other"}
	result, err = r.Add(t.Context())
	if err != nil || !result.Report.Reliable() || result.Report.NotInForce != 1 {
		t.Errorf("%+v, %v", result.Report, err)
	}
	checkRule()
}

func TestAddMatchAsksForTheName(t *testing.T) {
	r := newMatchRequest(t, "经办人姓名")
	if _, err := r.Add(t.Context()); err == nil || !strings.Contains(err.Error(), "--name-column") {
		t.Fatal(err)
	}
	r.Prompt = func(question string) (string, error) {
		if strings.HasPrefix(question, "--name-column") {
			return "2", nil
		}
		return "later", nil
	}
	if result, err := r.Add(t.Context()); err != nil || result.NameColumn != "经办人姓名" {
		t.Errorf("%+v, %v", result, err)
	}
}

func TestAddMatchRefusesWrongAnswers(t *testing.T) {
	r := newMatchRequest(t, "姓名")
	good := r.Answers
	for flag, answer := range map[string]string{"field": "状态", "basis": "consent", "batch": "0", "matches": "13",
		"name-column": "身份证号", "statute": ""} {
		r.Answers = maps.Clone(good)
		r.Answers[flag] = strings.Fields(answer)
		if _, err := r.Add(t.Context()); err == nil || !strings.Contains(err.Error(), "--"+flag) {
			t.Errorf("%s: %v", flag, err)
		}
	}
}
