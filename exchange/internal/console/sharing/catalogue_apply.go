package sharing

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter/matterfile"
)

// applicationView is the form of a new share request, or of one that the holder asked to be supplemented.
type applicationView struct {
	Item     *exchange.CatalogueItem
	Fields   []applicationField
	Purposes []web.Option
	Matters  []string       // that need the item
	Earlier  approval.Share // that the form starts from; zero if there is none
	Kind     approval.AnswerKind

	defaults url.Values
	index    itemIndex
}

type applicationField struct {
	exchange.CatalogueField
	Choices []viewChoice
}

type viewChoice struct {
	exchange.View
	Value     string
	Suggested string // why: needed or least; empty if it is not
}

// application prepares the form. The parameter from names an earlier request or grant, and without names its fields
// to leave out.
func (c *pages) application(r *web.Request) (v applicationView, err error) {
	if v.Item, v.index, err = c.requestedItem(r); err != nil || v.Item.Holder == r.Self {
		return v, cmp.Or(err, web.NotFound())
	}
	demands, err := c.Sharing.Demands(r.Context(), v.Item.Holder, v.Item.Item)
	if err != nil {
		return v, err
	}
	now, q := r.Clock(), r.URL.Query()
	v.Kind = approval.Request
	v.defaults = url.Values{"first": {web.Date(now)}, "last": {web.Date(now.AddDate(1, 0, -1))}}
	var needed policy.GrantItem
	for _, d := range demands {
		v.Matters = slices.Compact(append(v.Matters, r.Local(d.Matter)))
		needed.Views, needed.Purposes = append(needed.Views, d.Views...), append(needed.Purposes, d.Purpose)
	}
	ticked := needed
	if q.Has("from") {
		if v.Earlier, err = c.Approvals.Share(r.Context(), q.Get("from")); err != nil {
			return v, err
		}
		ticked = v.startFromEarlier(q["without"])
	}
	for _, view := range ticked.Views {
		v.defaults.Add("view", matterfile.ViewText(view))
	}
	for _, p := range ticked.Purposes {
		v.defaults.Add("purpose", string(p))
	}
	for _, field := range v.Item.Fields {
		v.Fields = append(v.Fields, applicationField{field, viewChoices(field, needed.Views, ticked.Views)})
	}
	v.Purposes, err = c.purposesOf(r, v.Item)
	return v, err
}

func (v *applicationView) startFromEarlier(without []string) (ticked policy.GrantItem) {
	for _, i := range v.Earlier.Items {
		if i.Item == v.Item.Item {
			ticked.Views, ticked.Purposes = append(ticked.Views, i.Views...), append(ticked.Purposes, i.Purposes...)
		}
	}
	ticked.Views = slices.DeleteFunc(ticked.Views,
		func(view exchange.View) bool { return slices.Contains(without, string(view.Field)) })
	v.defaults["scenario"], v.defaults["basis"] = []string{v.Earlier.Scenario}, []string{v.Earlier.Basis}
	if slices.Contains(v.Earlier.Answers, approval.Complete) {
		v.Kind = approval.Complete
		v.defaults.Set("first", web.Date(v.Earlier.NotBefore))
		v.defaults.Set("last", lastDay(v.Earlier.NotAfter))
		v.defaults.Set("document", v.Earlier.Steps[0].Document)
	}
	return ticked
}

// viewChoices suggests the views of a field that matters need, or else the least revealing one.
func viewChoices(field exchange.CatalogueField, needed, ticked []exchange.View) (choices []viewChoice) {
	views := offered(field)
	if slices.Contains(field.Modes, exchange.Value) { // it permits the lesser modes, listed or not
		ticked = append(slices.Clip(ticked), exchange.View{Field: field.Name, Mode: exchange.Exists})
	}
	for _, view := range slices.Concat(needed, ticked) {
		if field.Permits(view) && !slices.Contains(views, view) {
			views = append(views, view)
		}
	}
	slices.SortStableFunc(views, func(a, b exchange.View) int { return cmp.Compare(a.Mode, b.Mode) })
	for i, view := range views {
		choice := viewChoice{View: view, Value: matterfile.ViewText(view)}
		if slices.Contains(needed, view) {
			choice.Suggested = "needed"
		} else if i == 0 && !slices.ContainsFunc(needed, field.Permits) {
			choice.Suggested = "least"
		}
		choices = append(choices, choice)
	}
	return choices
}

// purposesOf lists the purposes for which an item can be requested.
func (c *pages) purposesOf(r *web.Request, item *exchange.CatalogueItem) (list []web.Option, err error) {
	d, err := c.Directory(r)
	return r.Terms(d.Purposes, func(code string) bool {
		return item.Conditions == nil || slices.Contains(item.Conditions.Purposes, exchange.Purpose(code))
	}), err
}

func (c *pages) applicationPage(r *web.Request) error {
	v, err := c.application(r)
	r.Form.Default(v.defaults)
	return r.Render("catalogue_apply", v, err)
}

// readApplication returns the grant that the form asks for, and checks it.
func readApplication(r *web.Request, v applicationView) governance.ShareInfo {
	f := r.Form
	item := policy.GrantItem{Item: v.Item.Item}
	for _, field := range v.Fields {
		for _, choice := range field.Choices {
			if f.Chosen("view", choice.Value) {
				item.Views = append(item.Views, choice.View)
			}
		}
	}
	for _, p := range v.Purposes {
		if f.Chosen("purpose", p.Value) {
			item.Purposes = append(item.Purposes, exchange.Purpose(p.Value))
		}
	}
	f.Check(len(item.Views) == len(f.Values["view"]) && len(item.Purposes) == len(f.Values["purpose"]) &&
		f.Get("revision") == v.Earlier.Revision, "", "approvals.error.changed")
	f.Check(item.Views != nil, "view", "apply.error.views")
	f.Check(item.Purposes != nil, "purpose", "apply.error.purposes")
	g := governance.ShareInfo{Provider: v.Item.Holder, Requester: r.Self, Items: []policy.GrantItem{item},
		Scenario: ledgerText(f, "scenario"), Basis: ledgerText(f, "basis"), NotBefore: f.Time("first", time.DateOnly),
		NotAfter: f.EndOfDay("last")}
	f.Check(!g.NotBefore.IsZero(), "first", "apply.error.period")
	f.Check(g.NotAfter.After(g.NotBefore) && g.NotAfter.After(r.Clock()), "last", "apply.error.period")
	return g
}

func (c *pages) apply(r *web.Request) error {
	v, err := c.application(r)
	if err != nil {
		return err
	}
	g := readApplication(r, v)
	document := ledgerText(r.Form, "document")
	if err := r.Form.Refused(); err != nil {
		return err
	}
	answer := approval.Answer{Kind: v.Kind, Document: document, Wanted: &governance.CharterGrant{Provider: g.Provider,
		Requester: g.Requester, Item: v.Item.Item, Views: r.Form.Values["view"], Purposes: g.Items[0].Purposes,
		Scenario: g.Scenario, Basis: g.Basis, From: g.NotBefore, To: g.NotAfter}}
	run := func(ctx context.Context, signed signing.Signed) (string, error) {
		id, err := c.Sharing.Apply(ctx, answer, signed)
		return grantAddress(id), err
	}
	if v.Kind == approval.Complete {
		g.ID, g.Steps = v.Earlier.ID, v.Earlier.Steps
		run, err = c.answerAction(v.Earlier, answer, grantAddress(g.ID)), c.Approvals.CheckAnswer(v.Earlier, answer)
	} else {
		err = c.Sharing.CheckApplication(r.Context(), answer)
	}
	if errors.Is(err, authority.ErrStep) || errors.Is(err, authority.ErrGrant) {
		return r.Untranslated("apply.error.refused", err)
	}
	if err != nil {
		return err
	}
	statement := answerStatement(r, viewShare(r, approval.Share{ShareInfo: g}, v.index), v.Kind,
		[]signing.Field{{Name: "document", Value: document}})
	return r.Sign(statement, run)
}
