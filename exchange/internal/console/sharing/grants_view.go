package sharing

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/policy/authority"
)

// shareView is a share request or a grant, in the officer's language.
type shareView struct {
	approval.Share
	Title, Titles string // the second lists the items
	Status        authority.ShareState
	Given         bool // this department is the holder
	Period, Until string
	Expiring      bool
	Deadline      time.Time // the last second; zero if the holder owes nothing
	Wanted        []wantedItem

	Use   *grantUse // nil if it was not counted
	Chart *view.Chart
	Do    approval.AnswerKind // whose form is open

	Usable  bool     // the department can put the items into its matters
	Matters []string // that have them
}

type wantedItem struct {
	Item      *exchange.CatalogueItem
	Title     string
	Fields    []wantedField
	Purposes  []string
	LacksRule bool // none of the holder's rules opens it to the requester
}

type wantedField struct {
	Name      exchange.Field
	Title     string
	Views     []exchange.View
	Forbidden bool // the holder has a rule, which does not permit all of Views
	LastUsed  time.Time
	Unused    bool
}

// lastDay returns the last date of a period that ends at t.
func lastDay(t time.Time) string { return web.Date(t.Add(-time.Second)) }

// LastDay is the date of the deadline.
func (v shareView) LastDay() string { return web.Date(v.Deadline) }

// Can reports whether an answer is possible.
func (v shareView) Can(kind approval.AnswerKind) bool { return slices.Contains(v.Answers, kind) }

// Requested reports whether the requester has applied. The sharing authority and the holder can also grant unasked.
func (v shareView) Requested() bool {
	return len(v.Steps) > 0 && v.Steps[0].Kind == authority.StepRequest
}

// Granted reports whether there is or was a grant.
func (v shareView) Granted() bool {
	return !v.Requested() ||
		slices.ContainsFunc(v.Steps, func(s governance.ShareStepInfo) bool { return s.Kind == authority.StepProvide })
}

// LacksRule reports whether requests for one of the items are denied for want of a rule.
func (v shareView) LacksRule() bool {
	return slices.ContainsFunc(v.Wanted, func(i wantedItem) bool { return i.LacksRule })
}

func viewShare(r *web.Request, s approval.Share, index itemIndex) shareView {
	v := shareView{Share: s, Status: shareStatus(r, s.ShareInfo), Given: s.Provider == r.Self,
		Until: lastDay(s.NotAfter), Period: web.Date(s.NotBefore) + " – " + lastDay(s.NotAfter),
		Expiring: s.State == authority.ShareProvided && s.NotAfter.Sub(r.Clock()) <= governance.RenewalWindow}
	if s.Due != nil {
		v.Deadline = s.Due.End.Add(-time.Second)
	}
	var titles []string
	for _, i := range s.Items {
		item := index.get(s.Provider, i.Item)
		wanted := wantedItem{Item: item, Title: itemTitle(r, item), Fields: wantedFields(r, item, i.Views)}
		for _, p := range i.Purposes {
			wanted.Purposes = append(wanted.Purposes, r.Purpose(p))
		}
		v.Wanted, titles = append(v.Wanted, wanted), append(titles, wanted.Title)
	}
	v.Titles = strings.Join(slices.Compact(titles), r.T("comma"))
	if v.Granted() {
		v.Title = r.T("grants.heading", r.Name(s.Provider), r.Name(s.Requester), v.Titles)
	} else {
		v.Title = r.T("approvals.share.title", r.Name(s.Requester), v.Titles)
	}
	return v
}

// wantedFields groups views by field, in the catalogue's order.
func wantedFields(r *web.Request, item *exchange.CatalogueItem, views []exchange.View) (fields []wantedField) {
	position := func(v exchange.View) int {
		return slices.IndexFunc(item.Fields, func(field exchange.CatalogueField) bool { return field.Name == v.Field })
	}
	for _, view := range slices.SortedStableFunc(slices.Values(views), func(a, b exchange.View) int {
		return cmp.Or(position(a)-position(b), cmp.Compare(a.Field, b.Field), cmp.Compare(a.Mode, b.Mode))
	}) {
		if len(fields) == 0 || fields[len(fields)-1].Name != view.Field {
			fields = append(fields, wantedField{Name: view.Field, Title: fieldTitle(r, item, view.Field)})
		}
		last := &fields[len(fields)-1]
		last.Views = append(last.Views, view)
	}
	return fields
}

// addRules marks what an active grant opens and the holder's rules do not.
func (c *pages) addRules(r *web.Request, v *shareView) error {
	if v.State != authority.ShareProvided {
		return nil
	}
	permitted, err := c.Sharing.Permitted(r.Context(), v.ShareInfo)
	for i := range v.Wanted {
		item := &v.Wanted[i]
		views := permitted[item.Item.Item]
		item.LacksRule = len(views) == 0
		for j, field := range item.Fields {
			item.Fields[j].Forbidden = !item.LacksRule && slices.ContainsFunc(field.Views,
				func(want exchange.View) bool {
					return !slices.ContainsFunc(views, func(have exchange.View) bool { return have.Covers(want) })
				})
		}
	}
	return err
}
