package sharing

import (
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/policy/authority"
)

// usePeriods are today and the 90 whole days before it. A field without a request in them is unused.
func usePeriods(r *web.Request) audit.Periods { return view.LastDays(r, 91) }

// useOf returns nil if the accesses cannot be counted now. A grant can be suspended all the same.
func (c *pages) useOf(r *web.Request, pair audit.Pair) *audit.Use {
	use, err := c.Traffic.Use(pair, usePeriods(r))
	if err != nil {
		r.Log.WarnContext(r.Context(), "failed to count the use of grants", "err", err)
		return nil
	}
	return &use
}

// grantUse counts the requests for a grant's items between its two departments.
type grantUse struct {
	Days       []audit.Counts
	Total      int
	Unknown    int  // the pair's accesses whose item this node cannot read
	Incomplete bool // see audit.Use
	Unused     int  // fields
	Idle       bool // all fields are unused
}

// addUse fills in the use of a share that has had a grant.
func (v *shareView) addUse(use *audit.Use, p audit.Periods) {
	if use == nil || !v.Granted() {
		return
	}
	pair := audit.Pair{Requester: v.Requester, Holder: v.Provider}
	v.Use = &grantUse{Days: make([]audit.Counts, p.Count), Incomplete: use.Incomplete, Idle: true,
		Unknown: audit.Sum(use.Items[audit.SharedItem{Pair: pair}].Counts).Total()}
	observed := v.State == authority.ShareProvided && !use.Incomplete && !v.NotBefore.After(p.Start) &&
		!slices.ContainsFunc(v.Steps, func(s governance.ShareStepInfo) bool {
			return s.Kind == authority.StepProvide && s.At.After(p.Start)
		})
	counted := map[exchange.Item]bool{} // a grant may list an item once for each purpose
	for _, item := range v.Wanted {
		of := use.Items[audit.SharedItem{Pair: pair, Item: item.Item.Item}]
		if !counted[item.Item.Item] {
			counted[item.Item.Item] = true
			for day, n := range of.Counts {
				v.Use.Days[day] = audit.Sum([]audit.Counts{v.Use.Days[day], n})
			}
		}
		for i := range item.Fields {
			field := &item.Fields[i]
			field.LastUsed = of.LastUsed[field.Name]
			if field.Unused = observed && field.LastUsed.IsZero(); field.Unused {
				v.Use.Unused++
			} else {
				v.Use.Idle = false
			}
		}
	}
	v.Use.Total = audit.Sum(v.Use.Days).Total()
}

// Sparkline returns the points of a line through the weekly counts, in a box of 100 by 24.
func (u grantUse) Sparkline() string {
	var weeks []int
	for days := range slices.Chunk(u.Days, 7) {
		weeks = append(weeks, audit.Sum(days).Total())
	}
	var points strings.Builder
	for i, n := range weeks {
		fmt.Fprintf(&points, "%d,%d ", 100*i/(len(weeks)-1), 22-20*n/max(1, slices.Max(weeks)))
	}
	return points.String()
}

// UnusedFields lists the fields that a narrower grant can do without.
func (v shareView) UnusedFields() (list []web.Option) {
	for _, item := range v.Wanted {
		for _, f := range item.Fields {
			o := web.Option{Value: string(item.Item.Item) + " " + string(f.Name), Label: f.Title}
			if len(v.Wanted) > 1 {
				o.Label = item.Title + " · " + f.Title
			}
			if f.Unused && !slices.Contains(list, o) {
				list = append(list, o)
			}
		}
	}
	return list
}

// narrowing reads the unused fields that the form removes. It returns nil unless all are still unused.
func (v shareView) narrowing(chosen []string) (n *governance.Narrowing, names []string) {
	n = &governance.Narrowing{Remove: map[exchange.Item][]exchange.Field{}}
	for _, o := range v.UnusedFields() {
		if item, field, _ := strings.Cut(o.Value, " "); slices.Contains(chosen, o.Value) {
			n.Remove[exchange.Item(item)] = append(n.Remove[exchange.Item(item)], exchange.Field(field))
			names = append(names, o.Label)
		}
	}
	if len(names) == 0 || len(names) != len(chosen) || len(n.Apply(v.Items)) == 0 {
		return nil, nil
	}
	return n, names
}
