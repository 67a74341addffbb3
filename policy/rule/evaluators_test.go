package rule_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// perWorld is how many requests are judged by one draw of rules, baseline and restrictions.
const perWorld = 200

// reached counts what the random requests came to, so that a generator which no longer
// reaches a guard fails the comparison in place of emptying it.
type reached struct {
	requests, allowed int
	codes             map[exchange.Code]int // denials with the code
	ways              map[string]int        // of being allowed
}

func (r *reached) add(f policy.Facts, d policy.Decision) {
	r.requests++
	for _, c := range policy.Codes(d.Reasons) {
		r.codes[c]++
	}
	if !d.Allow {
		return
	}
	r.allowed++
	for way, taken := range ways(f, d) {
		n := r.ways[way] // one that nobody takes has to be known too
		if taken {
			n++
		}
		r.ways[way] = n
	}
}

// ways says which conditions an allowed request has met that not every request has to.
func ways(f policy.Facts, d policy.Decision) map[string]bool {
	r := f.Rules[slices.IndexFunc(f.Rules, func(r policy.Rule) bool { return r.ID == d.Rule })]
	to := r.To[slices.IndexFunc(r.To, func(to policy.Recipient) bool { return to.Dept == f.Requester })]
	a, consent := f.Authority, f.Authority.Basis == exchange.BasisConsent
	out := map[string]bool{
		"child": f.Age == policy.Child, "youth": f.Age == policy.Youth, "adult": f.Age == policy.Adult,
		"adult, supervised":             f.Age == policy.Adult && f.Supervised,
		"consent of a child's":          consent && a.Guardian && a.Given == policy.Child,
		"consent of a youth's":          consent && a.Guardian && a.Given == policy.Youth,
		"consent of a youth":            consent && !a.Guardian && a.Given == policy.Youth,
		"consent in a way demanded":     consent && len(r.Assurance) > 0,
		"consent by the own key":        consent && a.Assurance == policy.C1,
		"consent confirmed on demand":   consent && r.Confirm,
		"signed on the holder's demand": to.Signed,
		"signed on the own demand":      slices.ContainsFunc(f.Restrictions.Limit, func(l policy.Restriction) bool { return l.Signed }),
		"only asserted":                 f.Signing == policy.Asserted,
		"guess":                         slices.ContainsFunc(f.Views, policy.Probes),
		"a name stated":                 f.Named,
		"reads of a case limited":       r.Limits.PerCase > 0,
		"reads of a day limited":        r.Limits.PerOfficerDay > 0,
		"reads of a unit limited":       slices.ContainsFunc(f.Restrictions.Limit, func(l policy.Restriction) bool { return l.PerDay > 0 }),
		"a unit's own":                  f.Unit != "" && slices.ContainsFunc(f.Restrictions.Limit, func(l policy.Restriction) bool { return l.Unit == f.Unit }),
		"a unit among those that may":   slices.ContainsFunc(f.Restrictions.Limit, func(l policy.Restriction) bool { return slices.Contains(l.Units, f.Unit) }),
		"within hours":                  slices.ContainsFunc(f.Restrictions.Limit, func(l policy.Restriction) bool { return l.Hours != nil }),
		"beside a prohibition":          len(f.Baseline.Forbid) > 0,
		"a period":                      len(f.Params) > 0,
		"consent of a ward's":           consent && a.Ward && f.Age == policy.Adult,
		"own, without a role":           f.Own.Present && f.Role == "",
		"own, by a login of the rule's": f.Own.Present && !f.Own.Relationship && len(r.Logins) > 0,
		"own, by a representative":      f.Own.Present && f.Own.Represented,
		"a relationship":                f.Own.Present && f.Own.Relationship,
		"a match":                       f.Roll > 0,
		"several views":                 len(f.Views) > 1,
		"several rules":                 len(f.Rules) > 1,
	}
	for _, b := range exchange.Bases() {
		out["on "+string(b)] = a.Basis == b
	}
	return out
}

// TestJudgesAgree: compiled Cedar and plain Go come to the same decision with the same
// codes. It judges 20 000 random requests; `make suite NAME=decisions` judges more.
func TestJudgesAgree(t *testing.T) {
	t.Parallel()
	seen := reached{codes: map[exchange.Code]int{}, ways: map[string]int{}}
	compare := func(t *rapid.T, w world) {
		c, err := rule.CompileCedar(w.layers)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range w.facts {
			d := policy.Decide(f)
			if d.Allow == (len(d.Reasons) > 0) {
				t.Fatalf("allow is %t with reasons %v", d.Allow, d.Reasons)
			}
			if !c.Agree(f, d) {
				allow, failed, err := c.Decide(f)
				t.Fatalf("plain: %t %v\ncedar: %t %v %v\nfacts: %+v\n%s", d.Allow, d.Reasons, allow, failed, err, f, c.Text())
			}
			seen.add(f, d)
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		w := worlds(perWorld).Draw(t, "world")
		compare(t, w)
		compare(t, withRolls(t, w))
		compare(t, withPersons(t, w))
	})
	t.Logf("%d requests, %d allowed\ndenied with: %v\nallowed: %v", seen.requests, seen.allowed, seen.codes, seen.ways)
	source, err := os.ReadFile("../../exchange/codes.go")
	if err != nil {
		t.Fatal(err)
	}
	codes := regexp.MustCompile(`"XQ-DENY-[A-Z-]+"`).FindAllString(string(source), -1)
	if len(codes) < 20 || len(seen.ways) < 20 {
		t.Fatalf("only %d codes and %d ways are known", len(codes), len(seen.ways))
	}
	for _, quoted := range codes {
		c := exchange.Code(quoted[1 : len(quoted)-1])
		if c == exchange.DenyJudges || c == exchange.DenyIdentity || strings.HasPrefix(string(c), "XQ-DENY-DATA-") { // what disagreement is called, and what only the register shows
			continue
		}
		if c == exchange.DenyRollNames || c == exchange.DenyRollUnknown { // only the roll shows these
			continue
		}
		if n := seen.codes[c]; n < seen.requests/1000 {
			t.Errorf("only %d of %d requests are denied with %s: the generator has to reach its guards", n, seen.requests, c)
		}
	}
	for way, n := range seen.ways {
		if n < seen.allowed/200 {
			t.Errorf("only %d of %d are allowed: %s", n, seen.allowed, way)
		}
	}
}
