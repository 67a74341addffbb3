package signing

import (
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/matches"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

func sampleMatch() matches.Match {
	return matches.Match{Ledger: "city", Requester: "renshe", Roll: exchange.RollSubject(500, [32]byte{7}).ID,
		Authority: "duty-1", Form: matches.Form{Holder: "minzheng", Item: "civil/deaths-match", Purpose: "pension",
			Matter: "002014", Case: "A-1", Operator: "op-1", Supervisor: "op-2"}}
}

func TestMatchIsShownInFull(t *testing.T) {
	t.Parallel()
	m := sampleMatch()
	g := Glossary{Vocabulary: rule.Vocabulary{Depts: []policy.Term{{Code: "minzheng", EN: "Civil affairs"}}}}
	text := must(view(g.MatchPayload(m, "op-2", time.Now()), ""))
	for _, want := range []string{"Match of a roll", "learns the number and name of everybody on the roll (500 in all)",
		"〖Civil affairs〗 (minzheng)", "civil/deaths-match", "pension", "002014", "A-1", "op-1", "op-2", m.Roll,
		"duty-1", "renshe", "city"} {
		if !strings.Contains(text, want) {
			t.Errorf("the view lacks %q:\n%s", want, text)
		}
	}
	for name, change := range map[string]func(*exchange.Question){
		"a person":    func(q *exchange.Question) { q.Subject = sampleQuestion().Subject },
		"no size":     func(q *exchange.Question) { q.Subject.ID = "many" },
		"a value":     func(q *exchange.Question) { q.Views = sampleQuestion().Views },
		"a parameter": func(q *exchange.Question) { q.Params = sampleQuestion().Params },
	} {
		q := m.Question()
		change(&q)
		body := q.Statement(m.Ledger, m.Requester, "op-1", time.Now())
		if _, err := view(Payload{Domain: exchange.DomainStatement, Body: body}, ""); err == nil {
			t.Errorf("a request with %s can be signed", name)
		}
	}
}
