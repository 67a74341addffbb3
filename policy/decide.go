package policy

import (
	"maps"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/policy/profile"
)

// Decide judges one request. It allows only if every guard holds, and otherwise
// names every guard that does not. The order of the reasons is fixed: form,
// parties, item, case, baseline, holder's rule, requester's restrictions, share
// grant, authority record, roll.
func Decide(f Facts) Decision {
	failed := findings{articles: f.articles()}
	f.checkForm(&failed)
	f.checkParties(&failed)
	f.checkBaseline(&failed)
	rule := f.checkRules(&failed)
	f.checkRestrictions(&failed)
	f.checkGrant(&failed)
	f.checkAuthority(&failed)
	f.checkRoll(&failed)

	d := Decision{Reasons: failed.list}
	if rule != nil {
		d.Rule = rule.ID
	}
	if rule == nil || len(failed.list) > 0 {
		return d
	}
	d.Allow = true
	d.Obligations = Obligations{Retain: rule.Retain, Onward: rule.Onward}
	d.permit = Permit{valid: true, holder: f.Holder, requester: f.Requester, item: f.Item, purpose: f.Purpose,
		views: slices.Clone(f.Views), params: maps.Clone(f.Params), rule: rule.ID}
	return d
}

// findings collects the guards that failed, each once.
type findings struct {
	list     []exchange.Reason
	articles map[string]profile.Article // behind each code
}

// articles are the law's. Without a baseline nobody knows which law is in force.
func (f *Facts) articles() map[string]profile.Article {
	if f.Baseline == nil {
		return nil
	}
	return f.Baseline.Law.Denials
}

func (r *findings) add(code exchange.Code, detail string) {
	r.addUnder(code, r.articles[string(code)].ZH, detail)
}

func (r *findings) addUnder(code exchange.Code, article, detail string) {
	reason := exchange.Reason{Code: code, Article: article, Detail: detail}
	if !slices.Contains(r.list, reason) {
		r.list = append(r.list, reason)
	}
}

// unless records the guard unless it holds. The parts of its detail are joined only then.
func (r *findings) unless(holds bool, code exchange.Code, detail ...string) {
	if !holds {
		r.add(code, strings.Join(detail, ""))
	}
}

// unlessShown records the guard about a view unless it holds.
func (r *findings) unlessShown(holds bool, v exchange.View, code exchange.Code) {
	if !holds {
		r.add(code, detail(v))
	}
}

// covers reports whether one of the permitted views covers v.
func covers(permitted []exchange.View, v exchange.View) bool {
	return slices.ContainsFunc(permitted, func(p exchange.View) bool { return p.Covers(v) })
}

// ending is the detail of a reason: of an emergency without an end it is the incident that is over.
func (a *Authority) ending() string {
	if a.Basis == exchange.BasisEmergency && a.NotAfter.IsZero() {
		return "incident"
	}
	return ""
}

// detail names a view in a reason.
func detail(v exchange.View) string {
	d := string(v.Field) + " " + v.Mode.String()
	if v.Predicate != "" {
		d += " " + v.Predicate
	}
	return d
}

// within reports whether list is empty, which selects all, or has v.
func within[T comparable](list []T, v T) bool { return len(list) == 0 || slices.Contains(list, v) }
