package rule_test

import (
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// TestAccessesAreWhatIsPermitted: the shipped rules permit what they name, but for
// what the baseline forbids, and nothing of another field or mode.
func TestAccessesAreWhatIsPermitted(t *testing.T) {
	t.Parallel()
	v, base := demoVocabulary(t)
	rules, _ := demoBundles(t, "minzheng", v)
	rules.Rules = slices.DeleteFunc(rules.Rules, func(r policy.Rule) bool { return r.To[0].Dept != "zhujian" })
	at := time.Date(2026, 12, 1, 10, 0, 0, 0, time.UTC)
	can, err := rule.Accesses(rules.Rules, base, at)
	if err != nil {
		t.Fatal(err)
	}
	story := rule.Access{Item: "civil/marriage-record", View: exchange.View{Field: "marital_status", Mode: exchange.Value}, Shown: "marital_status value",
		Requester: "zhujian", Role: "case_handler", Matter: "000725001000", Purpose: "housing-eligibility", Basis: exchange.BasisConsent, GuardianUnder: 14}
	if !slices.Contains(can, story) {
		t.Errorf("the demo's own access is not among %d", len(can))
	}
	for _, a := range can {
		if a.Requester != "zhujian" || a.Basis != exchange.BasisConsent && a.Basis != exchange.BasisStatutoryDuty || a.View.Field == "photo" {
			t.Errorf("permitted: %+v", a)
		}
	}
	forbidden := base
	forbidden.Forbid = append(slices.Clone(base.Forbid), policy.Prohibition{ID: "none", Fields: []exchange.Field{"marital_status"}, Above: exchange.Never, Article: "x"})
	less, err := rule.Accesses(rules.Rules, forbidden, at)
	if err != nil {
		t.Fatal(err)
	}
	gained, lost := rule.Changes(can, less)
	if len(gained) != 0 || len(lost) != 2 || !slices.Contains(lost, story) {
		t.Errorf("a prohibition takes %v and gives %v", lost, gained)
	}
	if gained, lost := rule.Changes(less, can); len(gained) != 2 || len(lost) != 0 {
		t.Errorf("without it: %v, %v", gained, lost)
	}
	if late, err := rule.Accesses(rules.Rules, base, at.AddDate(200, 0, 0)); err != nil || len(late) != 0 {
		t.Errorf("%d accesses after the rules have ended, %v", len(late), err)
	}
}
