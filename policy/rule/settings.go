package rule

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// A SettingChange is one setting that differs between two versions of a rule or of the restrictions.
type SettingChange struct {
	Source  string `json:"source"`  // "rule ID" or "restrictions"
	Setting string `json:"setting"` // such as "limits.per_case"
	Before  string `json:"before"`  // empty if not set
	After   string `json:"after"`   // empty if not set
}

// SettingChanges compares the rules and restrictions of two bundles, including rules that are not in force today.
// Rules are matched by ID, and the order of lists is ignored. The result is sorted by source and setting.
func SettingChanges(before, after Bundle) []SettingChange {
	old, next := settingsOf(before), settingsOf(after)
	changes := []SettingChange{}
	for key, value := range old {
		if next[key] != value {
			changes = append(changes, SettingChange{key.source, key.name, value, next[key]})
		}
	}
	for key, value := range next {
		if _, existed := old[key]; !existed && value != "" {
			changes = append(changes, SettingChange{key.source, key.name, "", value})
		}
	}
	slices.SortFunc(changes, func(a, b SettingChange) int {
		return cmp.Or(cmp.Compare(a.Source, b.Source), cmp.Compare(a.Setting, b.Setting))
	})
	return changes
}

// Provisions yields each setting of a rule with its value, which is empty if it is not set. For a list of what the rule
// permits, such as a field's views or a recipient's roles, it yields each element, so a shorter list has nothing new.
func Provisions(r policy.Rule) iter.Seq2[string, string] {
	return settingsOf(Bundle{Rules: []policy.Rule{r}}).provisions()
}

// RestrictionProvisions is Provisions for one of a department's restrictions.
func RestrictionProvisions(l policy.Restriction) iter.Seq2[string, string] {
	s := settings{}
	s.addRestriction("", l)
	return s.provisions()
}

func (s settings) provisions() iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		for key, value := range s {
			values := []string{value}
			if isPermissionList(key.name) {
				values = strings.Split(value, ", ")
			}
			for _, v := range values {
				if !yield(key.name, v) {
					return
				}
			}
		}
	}
}

func isPermissionList(setting string) bool {
	return slices.Contains([]string{"purposes", "basis", "roles", "units"}, setting) ||
		strings.HasPrefix(setting, "fields.") || strings.HasSuffix(setting, ".matters") ||
		strings.HasSuffix(setting, ".roles")
}

type settingKey struct{ source, name string }

// settings maps each setting to its canonical text, which is empty if it is not set.
type settings map[settingKey]string

func (s settings) add(source, prefix string, values map[string]string) {
	for name, value := range values {
		s[settingKey{source, prefix + name}] = value
	}
}

func settingsOf(b Bundle) settings {
	s := settings{}
	for _, r := range b.Rules {
		s.addRule(r)
	}
	if b.Restrictions != nil {
		s.addRestrictions(*b.Restrictions)
	}
	return s
}

func (s settings) addRule(r policy.Rule) {
	source := "rule " + r.ID
	s.add(source, "", map[string]string{
		"item":                   string(r.Item),
		"provider":               string(r.Provider),
		"purposes":               formatSet(r.Purposes),
		"basis":                  formatSet(r.Basis),
		"statute":                formatSet(r.Statute),
		"limits.per_case":        formatNonZero(r.Limits.PerCase),
		"limits.per_officer_day": formatNonZero(r.Limits.PerOfficerDay),
		"limits.batch":           formatNonZero(r.Limits.Batch),
		"limits.matches":         formatNonZero(r.Limits.Matches),
		"limits.probes":          formatNonZero(r.Limits.Probes),
		"minor.guardian":         formatNonZero(r.GuardianOfYouth),
		"assurance":              formatSet(r.Assurance),
		"confirm":                formatNonZero(r.Confirm),
		"watch":                  formatNonZero(r.Watch),
		"logins":                 formatSet(r.Logins),
		"representatives":        formatSet(r.Representatives),
		"retain":                 r.Retain,
		"onward":                 r.Onward,
		"valid.from":             r.NotBefore.In(exchange.Zone()).Format(time.RFC3339),
		"valid.to":               r.NotAfter.In(exchange.Zone()).Format(time.RFC3339),
	})
	for _, to := range r.To {
		s.add(source, "to."+string(to.Dept)+".", map[string]string{
			"matters": formatSet(to.Matters),
			"roles":   formatSet(to.Roles),
			"signed":  formatNonZero(to.Signed),
		})
	}
	for name, limit := range r.Params {
		s.add(source, "params."+name+".", map[string]string{
			"max_months":     formatNonZero(limit.MaxMonths),
			"max_years_back": fmt.Sprint(limit.MaxYearsBack),
		})
	}
	for field, views := range r.Fields {
		var modes []string
		for _, v := range views {
			modes = append(modes, strings.TrimSpace(v.Mode.String()+" "+v.Predicate))
		}
		s.add(source, "fields.", map[string]string{string(field): formatSet(modes)})
	}
}

func (s settings) addRestrictions(r policy.Restrictions) {
	s.add("restrictions", "", map[string]string{"id": r.ID, "dept": string(r.Dept), "rolls": formatSet(r.Rolls)})
	for _, l := range r.Limit {
		s.addRestriction("limit."+l.ID+".", l)
	}
}

func (s settings) addRestriction(prefix string, l policy.Restriction) {
	s.add("restrictions", prefix, map[string]string{
		"item":     string(l.Item),
		"unit":     string(l.Unit),
		"units":    formatSet(l.Units),
		"per_day":  formatNonZero(l.PerDay),
		"roles":    formatSet(l.Roles),
		"purposes": formatSet(l.Purposes),
		"never":    formatSet(l.Never),
		"hours":    formatHours(l.Hours),
		"signed":   formatNonZero(l.Signed),
	})
}

func formatNonZero[T comparable](v T) string {
	var zero T
	if v == zero {
		return ""
	}
	return fmt.Sprint(v)
}

// formatSet joins the sorted elements. It quotes those that could be mistaken for several, such as a citation.
func formatSet[T ~string](list []T) string {
	var texts []string
	for _, element := range slices.Compact(slices.Sorted(slices.Values(list))) {
		text := string(element)
		if strings.ContainsAny(text, `,"`) {
			text = strconv.Quote(text)
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, ", ")
}

func formatHours(h *policy.Hours) string {
	if h == nil {
		return ""
	}
	zone := time.Unix(0, 0).In(time.FixedZone("", h.Offset*60)).Format("-07:00")
	return fmt.Sprintf("%02d:%02d-%02d:%02d %s", h.From/60, h.From%60, h.To/60, h.To%60, zone)
}
