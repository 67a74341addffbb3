// Package rulefile writes a rule's YAML file, for the console and the commands.
package rulefile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

const emptyRule = `# Whatever this rule does not list is denied. See xinqiao manual govern/rules.
rule: %s
item: %s
provider: %s
to: []
purposes: []
basis: []
statute: []
fields:%s
params: {}
limits: {}
retain: ""
onward: deny
valid: {from: "", to: ""}
examples: []
`

// Default returns a rule with the default limits, which permits nothing yet.
func Default(item exchange.CatalogueItem, from, to time.Time) policy.Rule {
	r := policy.Rule{Item: item.Item, Provider: item.Holder, Retain: "P30D", NotBefore: from, NotAfter: to,
		Fields: map[exchange.Field][]exchange.View{}, Params: map[string]policy.ParamLimit{}}
	if item.IsMatch() {
		r.Limits = policy.Limits{Batch: exchange.MaxRoll, Matches: exchange.MaxMatches}
	} else if item.Table == nil {
		r.Limits.PerCase = 10
	}
	for _, p := range item.Params {
		limit := policy.ParamLimit{MaxYearsBack: 3}
		if p.Type == exchange.ParamMonths {
			limit.MaxMonths = 24
		}
		r.Params[p.Name] = limit
	}
	return r
}

// Rewrite makes the text of the rule was say r instead, and touches only the settings that differ. Without a text, it
// writes a new file, in which the fields have the given order.
func Rewrite(text []byte, was, r policy.Rule, vocabulary rule.Vocabulary, order ...exchange.Field) (_ []byte,
	err error) {
	if text == nil {
		var fields string
		for _, name := range order {
			fields += "\n  " + fileedit.Scalar(string(name)) + ": never"
		}
		text = fmt.Appendf(nil, emptyRule, r.ID, r.Item, fileedit.Scalar(string(r.Provider)), cmp.Or(fields, " {}"))
	}
	before, after := settings(was), settings(r)
	all := maps.Clone(before)
	maps.Copy(all, after)
	for _, key := range slices.Backward(slices.Sorted(maps.Keys(all))) { // Set adds a key at the top
		if err == nil && !reflect.DeepEqual(before[key], after[key]) {
			text, err = fileedit.Set(text, strings.Fields(key), after[key])
		}
	}
	if err != nil {
		return nil, err
	}
	for _, unused := range []string{"statute: []\n", "params: {}\n", "limits: {}\n"} {
		text = bytes.Replace(text, []byte(fileedit.MatchLineEndings(unused, string(text))), nil, 1)
	}
	if text, err = rewriteRecipients(text, was.To, r.To); err != nil {
		return nil, err
	}
	return repairExamples(text, r, vocabulary)
}

// settings returns a rule's values in YAML, by their paths. It omits those that the rule does not have.
func settings(r policy.Rule) map[string]any {
	s := map[string]any{"purposes": fileedit.Sorted(r.Purposes), "basis": fileedit.Sorted(r.Basis),
		"statute": fileedit.Sorted(r.Statute), "limits batch": r.Limits.Batch, "limits matches": r.Limits.Matches,
		"limits per_case": r.Limits.PerCase, "limits per_officer_day": r.Limits.PerOfficerDay, "retain": r.Retain,
		"valid from": day(r.NotBefore), "valid to": day(r.NotAfter), "logins": fileedit.Sorted(r.Logins),
		"representatives": fileedit.Sorted(r.Representatives)}
	if slices.Contains(r.Basis, exchange.BasisConsent) { // never edited, but removed together with that basis
		s["assurance"], s["confirm"], s["minor"] = r.Assurance, r.Confirm, r.GuardianOfYouth
	}
	for field, views := range r.Fields {
		s["fields "+string(field)] = Modes(views)
	}
	for name, limit := range r.Params {
		s["params "+name+" max_months"] = limit.MaxMonths
		s["params "+name+" max_years_back"] = fileedit.Encoded(fmt.Sprint(limit.MaxYearsBack))
	}
	maps.DeleteFunc(s, func(_ string, value any) bool { return reflect.ValueOf(value).IsZero() })
	return s
}

func day(t time.Time) fileedit.Encoded {
	return fileedit.Encoded(t.In(exchange.Zone()).Format(time.DateOnly))
}

// Modes returns the views of one field, as rules and matters state them.
func Modes(views []exchange.View) fileedit.Encoded {
	var list, predicates []string
	for _, v := range views {
		if v.Mode == exchange.Predicate {
			predicates = append(predicates, v.Predicate)
		} else {
			list = append(list, v.Mode.String())
		}
	}
	if predicates != nil {
		list = append(list, "{predicate: "+fileedit.Sequence(fileedit.Sorted(predicates))+"}")
	}
	if list = fileedit.Sorted(list); len(list) > 1 {
		return fileedit.Encoded("[" + strings.Join(list, ", ") + "]")
	}
	return fileedit.Encoded(cmp.Or(append(list, "never")...))
}

func rewriteRecipients(text []byte, was, now []policy.Recipient) ([]byte, error) {
	entry := func(to policy.Recipient) fileedit.Mapping {
		m := fileedit.Mapping{{Key: "dept", Value: string(to.Dept)},
			{Key: "matters", Value: fileedit.Sorted(to.Matters)}}
		if len(to.Roles) > 0 {
			m = append(m, fileedit.Pair{Key: "roles", Value: fileedit.Sorted(to.Roles)})
		}
		if to.Signed {
			m = append(m, fileedit.Pair{Key: "signed", Value: true})
		}
		return m
	}
	lacks := func(list []policy.Recipient, to policy.Recipient) bool {
		return !slices.ContainsFunc(list,
			func(o policy.Recipient) bool { return o.Dept == to.Dept && entry(o).Flow() == entry(to).Flow() })
	}
	var added []fileedit.Mapping
	for _, to := range now {
		if lacks(was, to) {
			added = append(added, entry(to))
		}
	}
	if added == nil && len(was) == len(now) {
		return text, nil
	}
	return fileedit.EditList(text, "to", func(e fileedit.Entry) bool { return lacks(now, was[e.Index]) }, added...)
}

// repairExamples removes the examples that a rule contradicts, and adds the standard ones if too few are left.
func repairExamples(text []byte, r policy.Rule, vocabulary rule.Vocabulary) ([]byte, error) {
	for spare := examples(r, vocabulary); ; {
		// The parser miscounts the lines after a comment that ends in CRLF.
		_, invalid := rule.ParseRule(r.ID, bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), vocabulary)
		first, ok := errors.AsType[*rule.Error](invalid)
		if !ok {
			return text, invalid
		}
		removed := false
		next, err := fileedit.EditList(text, "examples", func(e fileedit.Entry) bool {
			wrong := e.FirstLine <= first.Line && first.Line <= e.LastLine && !strings.HasPrefix(first.Msg, "too few")
			removed = removed || wrong
			return wrong
		})
		if !removed && spare == nil {
			return nil, invalid
		} else if !removed {
			next, err = fileedit.EditList(text, "examples", nil, spare...)
			spare = nil
		}
		if text = next; err != nil {
			return nil, err
		}
	}
}

// examples returns the two permitted and three denied requests that every rule needs, and one each for a department
// and a field that the rule leaves out.
func examples(r policy.Rule, vocabulary rule.Vocabulary) (list []fileedit.Mapping) {
	var views, closed fileedit.Mapping
	for _, field := range slices.Sorted(maps.Keys(r.Fields)) {
		if len(r.Fields[field]) > 0 {
			views = fileedit.Mapping{{Key: string(field), Value: Modes(r.Fields[field][:1])}}
		} else {
			closed = fileedit.Mapping{{Key: string(field), Value: "value"}}
		}
	}
	add := func(verdict, key string, value any, because string) {
		facts := fileedit.Mapping{{Key: key, Value: value}, {Key: "views", Value: views}}
		list = append(list, fileedit.Mapping{{Key: verdict, Value: facts}}.With("because", because))
	}
	add("allow", "at", day(r.NotBefore), "")
	add("allow", "at", day(r.NotAfter.AddDate(0, 0, -1)), "")
	add("deny", "at", day(r.NotAfter), "rule_expired")
	add("deny", "authority", "withdrawn", "withdrawn")
	add("deny", "grant", "missing", "no_grant")
	for _, dept := range vocabulary.Depts {
		named := func(to policy.Recipient) bool { return string(to.Dept) == dept.Code }
		if dept.Code != string(r.Provider) && !slices.ContainsFunc(r.To, named) {
			add("deny", "dept", dept.Code, "no_rule")
			break
		}
	}
	if closed != nil {
		views = closed
		add("deny", "at", day(r.NotBefore), "field")
	}
	return list
}
