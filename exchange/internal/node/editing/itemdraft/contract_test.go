package itemdraft

import (
	"errors"
	"maps"
	"os"
	"testing"
)

func paymentsRequest(t *testing.T, status string) Request {
	r := newRequest(t, "单位：元\n身份证号,月份,险种,金额,状态\n990102198808080037,一月,养老,1.5,正常\n"+
		"990102198808080037,一月,医疗,2.5,正常\n990102198808080037,二月,养老,3.5,"+status+"\n")
	maps.Copy(r.Answers, map[string][]string{"field": {"month=月份,kind=险种,金额"}, "codes": nil,
		"allow": {"sum(amount)>=4"}, "sensitive": {"none"}, "rows": {"month+kind:20"}})
	return r
}

func TestCleanRegisterNeedsNoContractQuestion(t *testing.T) {
	r := paymentsRequest(t, "正常")
	r.Prompt = func(question string) (string, error) { return "", errors.New(question) }
	result, err := r.Add(t.Context())
	check(t, err)
	if f := result.Entry.Fields; f[2].Title != "金额" || f[2].Unit != "元" || !f[1].KeyPart || !result.Report.Reliable() {
		t.Errorf("%+v", result)
	}
}

func TestContractIsAskedForAndKept(t *testing.T) {
	r := paymentsRequest(t, "作废")
	add := func(doubtful, notInForce int) {
		t.Helper()
		result, err := r.Add(t.Context())
		check(t, err)
		if got := result.Report; got.Doubtful != doubtful || got.NotInForce != notInForce ||
			len(got.Profile.Questions()) != doubtful {
			t.Errorf("%+v\n%s", got, snapshot(t, r)["node.yaml"])
		}
		reload(t, &r)
		r.Replace = true
		r.Prompt = nil
		r.Confirm = nil
	}
	add(1, 0)
	check(t, os.WriteFile(r.Config.Rules+"/restrictions.yaml", []byte("restrictions: own-01\ndept: minzheng\n"), 0o600))
	terminal(t, &r, "1", "作废", "1", "")
	add(0, 1)
	add(0, 1)
	r.Answers["in-force"] = []string{"状态：作废"}
	add(0, 0)
}

func TestKeyOfSeveralColumnsIsProposed(t *testing.T) {
	r := paymentsRequest(t, "正常")
	r.Answers["rows"] = []string{"month:20"}
	result, err := r.Add(t.Context())
	if err != nil || result.ProposedRows != "month+kind:20" {
		t.Errorf("%q, %v", result.ProposedRows, err)
	}
}
