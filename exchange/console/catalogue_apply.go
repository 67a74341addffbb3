package console

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter"
)

// applicationView is the form of a new share request, or of one that the holder asked to be supplemented.
type applicationView struct {
	Item     *exchange.CatalogueItem
	Fields   []applicationField
	Purposes []option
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

// Chosen reports whether the form has a value ticked.
func (f frame) Chosen(name, value string) bool { return slices.Contains(f.Form[name], value) }

// application prepares the form. The parameter from names an earlier request or grant, and without names its fields
// to leave out.
func (c *console) application(r *http.Request) (v applicationView, err error) {
	if v.Item, v.index, err = c.requestedItem(r); err != nil || v.Item.Holder == c.cfg.Self {
		return v, cmp.Or(err, c.nowhere(nil, r))
	}
	demands, err := c.cfg.Sharing.Demands(r.Context(), v.Item.Holder, v.Item.Item)
	if err != nil {
		return v, err
	}
	now, q := c.cfg.Clock(), r.URL.Query()
	v.Kind = approval.Request
	v.defaults = url.Values{"first": {chinaDate(now)}, "last": {chinaDate(now.AddDate(1, 0, -1))}}
	var needed policy.GrantItem
	for _, d := range demands {
		v.Matters = slices.Compact(append(v.Matters, lang.Text(d.Matter).In(visitOf(r).lang)))
		needed.Views, needed.Purposes = append(needed.Views, d.Views...), append(needed.Purposes, d.Purpose)
	}
	ticked := needed
	if q.Has("from") {
		if v.Earlier, err = c.cfg.Approvals.Share(r.Context(), q.Get("from")); err != nil {
			return v, err
		}
		ticked = v.startFromEarlier(q["without"])
	}
	for _, view := range ticked.Views {
		v.defaults.Add("view", matter.ViewText(view))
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
		v.defaults.Set("first", chinaDate(v.Earlier.NotBefore))
		v.defaults.Set("last", lastDay(v.Earlier.NotAfter))
		v.defaults.Set("document", v.Earlier.Steps[0].Document)
	}
	return ticked
}

// viewChoices suggests the views of a field that matters need, or else the least revealing one.
func viewChoices(field exchange.CatalogueField, needed, ticked []exchange.View) (choices []viewChoice) {
	views := frame{}.Offered(field)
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
		choice := viewChoice{View: view, Value: matter.ViewText(view)}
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
func (c *console) purposesOf(r *http.Request, item *exchange.CatalogueItem) (list []option, err error) {
	d, err := c.directory(r)
	for _, p := range d.purposes {
		if item.Conditions == nil || slices.Contains(item.Conditions.Purposes, exchange.Purpose(p.Code)) {
			list = append(list, option{p.Code, termName(p, visitOf(r).lang)})
		}
	}
	return list, err
}

func (c *console) applicationPage(w http.ResponseWriter, r *http.Request) error {
	v, err := c.application(r)
	if typed := c.typedForm(r, r.URL.RequestURI()); typed != nil {
		v.defaults = typed
	}
	return c.formPage(w, r, "catalogue_apply", v, v.defaults, err)
}

// readApplication returns the grant that the form asks for, and the document number of its approval.
func (c *console) readApplication(r *http.Request, v applicationView) (g governance.ShareInfo, document string,
	err error) {
	f, item := r.PostForm, policy.GrantItem{Item: v.Item.Item}
	for _, field := range v.Fields {
		for _, choice := range field.Choices {
			if slices.Contains(f["view"], choice.Value) {
				item.Views = append(item.Views, choice.View)
			}
		}
	}
	for _, p := range v.Purposes {
		if slices.Contains(f["purpose"], p.Value) {
			item.Purposes = append(item.Purposes, exchange.Purpose(p.Value))
		}
	}
	first, firstErr := time.ParseInLocation(time.DateOnly, f.Get("first"), exchange.Zone())
	last, lastErr := time.ParseInLocation(time.DateOnly, f.Get("last"), exchange.Zone())
	switch {
	case len(item.Views) != len(f["view"]) || len(item.Purposes) != len(f["purpose"]) ||
		f.Get("revision") != v.Earlier.Revision:
		err = textError("approvals.error.changed")
	case len(item.Views) == 0:
		err = textError("apply.error.views")
	case len(item.Purposes) == 0:
		err = textError("apply.error.purposes")
	case firstErr != nil || lastErr != nil || last.Before(first) || !last.Add(audit.Day).After(c.cfg.Clock()):
		err = textError("apply.error.period")
	}
	read := func(name string) string {
		text, fault := ledgerText(f.Get(name))
		if fault != "" && err == nil {
			err = c.refuse(r, "approvals.share.field", c.text(r, "apply."+name), c.text(r, faultKey(fault)))
		}
		return text
	}
	g = governance.ShareInfo{Provider: v.Item.Holder, Requester: c.cfg.Self, Items: []policy.GrantItem{item},
		Scenario: read("scenario"), Basis: read("basis"), NotBefore: first, NotAfter: last.Add(audit.Day)}
	document = read("document")
	return g, document, err
}

func (c *console) apply(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	v, err := c.application(r)
	if err != nil {
		return err
	}
	g, document, err := c.readApplication(r, v)
	if err != nil {
		return c.formPage(w, r, "catalogue_apply", v, r.PostForm, err)
	}
	answer := approval.Answer{Kind: v.Kind, Document: document, Wanted: &governance.CharterGrant{Provider: g.Provider,
		Requester: g.Requester, Item: v.Item.Item, Views: r.PostForm["view"], Purposes: g.Items[0].Purposes,
		Scenario: g.Scenario, Basis: g.Basis, From: g.NotBefore, To: g.NotAfter}}
	run := func(ctx context.Context, signed signing.Signed) (string, error) {
		id, err := c.cfg.Sharing.Apply(ctx, answer, signed)
		return grantAddress(id), explainApproval(err)
	}
	if v.Kind == approval.Complete {
		g.ID, g.Steps = v.Earlier.ID, v.Earlier.Steps
		run, err = c.answerAction(v.Earlier, answer, grantAddress(g.ID)), c.cfg.Approvals.CheckAnswer(v.Earlier, answer)
	} else {
		err = c.cfg.Sharing.CheckApplication(r.Context(), answer)
	}
	if errors.Is(err, authority.ErrStep) || errors.Is(err, authority.ErrGrant) {
		err = c.refuse(r, "apply.error.refused", err.Error())
	}
	if err != nil {
		return c.formPage(w, r, "catalogue_apply", v, r.PostForm, explainApproval(err))
	}
	statement := c.answerStatement(r, c.viewShare(r, approval.Share{ShareInfo: g}, v.index), v.Kind,
		[]signing.Field{{Name: "document", Value: document}})
	return c.requestSignature(w, r, statement, r.URL.RequestURI(), run)
}
