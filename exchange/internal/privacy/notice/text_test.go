package notice

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/policy"
)

const (
	holder   exchange.Dept    = "minzheng"
	asker    exchange.Dept    = "zhujian"
	other    exchange.Dept    = "gongan"
	marriage exchange.Item    = "civil/marriage-record"
	purpose  exchange.Purpose = "housing-eligibility"
	testCase exchange.Case    = "ZJ-2026-0417"
)

// TestNoticeTemplates: every word that a notice may need is there, in both languages,
// nothing in braces is left, and a shipped version stays what it was.
func TestNoticeTemplates(t *testing.T) {
	t.Parallel()
	list := shippedTexts(nil)["cn"].notices
	if got := fmt.Sprintf("%x", list[0].hash); got != "cf1eab05c5deb27ff741a6299dbceb9be080d0fb2f24d95c3c0dccf210b5022b" {
		t.Errorf("version 1 has another text, with hash %s: once released, a change is a new version", got)
	}
	left := regexp.MustCompile(`[{}]`)
	s := Renderer{self: asker, items: []exchange.CatalogueItem{{Item: marriage, Holder: other, Title: "登录 example.com"}}}
	for _, tpl := range list {
		for _, basis := range exchange.Bases() {
			for _, outcome := range []exchange.Outcome{exchange.Allowed, exchange.NoRecord} {
				n := notice{Author: holder, Item: marriage, Outcome: outcome, Basis: basis, Retain: "P1Y6M", Purpose: purpose, Case: testCase,
					Statutes: []exchange.Statute{{Act: "社会救助暂行办法", Article: "第五十八条", Duty: "核对"}}}
				for m := exchange.Exists; m <= exchange.Value; m++ {
					n.Views = append(n.Views, exchange.View{Field: exchange.Field("f-" + m.String()), Mode: m})
				}
				n.MinorsView = exchange.MinorsViews()[len(n.Views)%3]
				zh, en := tpl.texts(n, s)
				for _, text := range []string{zh, en} {
					if left.MatchString(text) || strings.Contains(text, "example.com") || (basis == exchange.BasisStatutoryDuty) != strings.Contains(text, "第五十八条") {
						t.Errorf("%s, %v:\n%s", basis, outcome, text)
					}
					for _, v := range n.Views {
						if !strings.Contains(text, string(v.Field)) {
							t.Errorf("%s is not in:\n%s", v.Field, text)
						}
					}
				}
				if !strings.Contains(zh, "1年、6个月") || !strings.Contains(en, "1 year, 6 months") {
					t.Errorf("how long it is kept:\n%s\n%s", zh, en)
				}
			}
		}
		for _, odd := range []string{"", "P", "请汇款至 {contact}", "P1X"} {
			if got := tpl.ZH.span(odd); got != tpl.ZH.Unstated {
				t.Errorf("kept for %q: %q", odd, got)
			}
		}
	}
}

func TestEveryConsentStateHasAText(t *testing.T) {
	t.Parallel()
	for lang, words := range shippedTexts(nil)["cn"].consents {
		for _, state := range []policy.AuthorityState{policy.StateActive, policy.StatePending, policy.StateWithdrawn, policy.StateInvalid, policy.StateExpired, policy.StateExhausted} {
			if words.States[state] == "" {
				t.Errorf("%s has no word for %s", lang, state)
			}
		}
	}
}
