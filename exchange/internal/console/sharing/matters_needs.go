package sharing

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
)

// useGrants offers the items that the department has been granted, and adds those of the grant in the address.
func (v *matterForm) useGrants(shares []governance.ShareInfo) {
	r := v.r
	for _, s := range shares {
		if s.Requester != r.Self || s.State != authority.ShareProvided {
			continue
		}
		for _, i := range s.Items {
			key := heldItem{s.Provider, i.Item}
			if item := v.items[key]; item == nil || item.Table != nil || item.IsMatch() { // a case is about people
				continue
			}
			source := string(s.Provider) + " " + string(i.Item)
			if v.granted[key] == nil {
				v.Sources = append(v.Sources, web.Option{Value: source, Label: v.sourceName(key)})
			}
			v.granted[key] = append(v.granted[key], i.Views...)
			if s.ID == r.Query("grant") {
				v.startFrom(source, key, i)
			}
		}
	}
	slices.SortFunc(v.Sources, func(a, b web.Option) int { return cmp.Compare(a.Value, b.Value) })
	v.Sources = append(v.Sources, r.Options("matters.origin", "own", "declared", "upload")...)
}

// startFrom adds a granted item to a fresh form, unless the matter has it.
func (v *matterForm) startFrom(source string, key heldItem, i policy.GrantItem) {
	d := &v.Definition
	d.Purpose = cmp.Or(d.Purpose, cmp.Or(i.Purposes...))
	needed := slices.ContainsFunc(d.Needs, func(n matter.Need) bool { return itemOf(n) == key })
	if form := v.r.Form; !needed && !form.Filled && !form.Chosen("added", source) {
		form.Add("added", source)
	}
}

func (v *matterForm) sourceName(key heldItem) string {
	return v.r.Name(key.holder) + " · " + itemTitle(v.r, v.items.get(key.holder, key.item))
}

func itemOf(n matter.Need) heldItem { return heldItem{cmp.Or(n.Holders...), n.Item} }

// newNeed returns the need for one of the sources. It asks for what was granted.
func (v *matterForm) newNeed(source string) matter.Need {
	n := matter.Need{ID: freshID("material", v.Definition.Needs, func(n matter.Need) string { return n.ID }),
		Parties: []string{v.Definition.Parties[0].Role}, Origin: matter.Origin(source)}
	holder, code, requested := strings.Cut(source, " ")
	if !requested {
		return n
	}
	item := v.items.get(exchange.Dept(holder), exchange.Item(code))
	n.Origin = matter.Exchange
	if item.Item.Class() == exchange.DepositClass {
		n.Origin = matter.Deposit
		n.Provenance = []exchange.Provenance{exchange.OriginalSeen}
	}
	n.Title = matter.Text{ZH: item.Title, EN: item.TitleEN}
	n.Type = item.MaterialType
	n.Holders = []exchange.Dept{item.Holder}
	n.Item = item.Item
	n.Basis = exchange.BasisConsent
	for _, field := range wantedFields(v.r, item, v.granted[itemOf(n)]) {
		n.Views = append(n.Views, slices.Compact(field.Views)...)
	}
	return n
}

func (v *matterForm) bindNeeds() {
	r := v.r
	all := v.Definition.Needs
	types := r.Terms(v.facts.Baseline.Materials, nil)
	v.Needs = bindRows(v, "need", &v.Definition.Needs, func(prefix string, n *matter.Need) {
		n.Title = v.bindTitle(prefix, n.Title)
		n.Type = v.bindTerm(prefix, "material-type", types, n.Type)
		n.Optional = !v.field(prefix, "needed", "select",
			r.Options("matters.is", "true", "false")).BindBool(!n.Optional)
		n.Parties = web.Bind(v.field(prefix, "parties", "checkbox*", v.partyOptions()), n.Parties...)
		switch {
		case n.Holders != nil:
			v.bindViews(prefix, n)
			v.bindTerms(prefix, n)
			v.bindBasis(prefix, n)
		case n.Origin == matter.Upload:
			v.bindException(prefix, n)
		}
	})
	for i, n := range all {
		source := r.T("matters.origin." + string(n.Origin))
		if n.Holders != nil {
			source = v.sourceName(itemOf(n))
		}
		v.Needs[i].Title = r.T("form.about", v.Needs[i].Title, source)
	}
	r.Form.Check(v.Definition.Needs != nil, "source", "matters.error.needs")
}

// bindViews offers the views that the need has, and those that a grant covers.
func (v *matterForm) bindViews(prefix string, n *matter.Need) {
	item := v.items.get(n.Holders[0], n.Item)
	granted := v.granted[itemOf(*n)]
	choices := slices.Concat(n.Views, granted)
	for _, field := range item.Fields {
		for _, lesser := range offered(field) {
			if slices.ContainsFunc(granted, func(g exchange.View) bool { return g.Covers(lesser) }) {
				choices = append(choices, lesser)
			}
		}
	}
	f := v.field(prefix, "views", "checkbox*")
	views := map[string]exchange.View{}
	var ticked []string
	for i, choice := range choices {
		value := matterfile.ViewText(choice)
		if views[value] == choice || choice.Mode == exchange.Compare { // a matter has nothing to compare with
			continue
		}
		views[value] = choice
		label := v.r.T("form.about", fieldTitle(v.r, item, choice.Field), v.r.Discloses(item, choice))
		f.Options = append(f.Options, web.Option{Value: value, Label: label})
		if i < len(n.Views) {
			ticked = append(ticked, value)
		}
	}
	n.Views = nil
	for _, value := range web.Bind(f, ticked...) {
		n.Views = append(n.Views, views[value])
	}
	v.r.Form.CheckLast(len(n.Views) <= exchange.MaxViews, "matters.error.views", exchange.MaxViews)
}

// bindTerms binds the periods that a need asks about, and which responses meet it.
func (v *matterForm) bindTerms(prefix string, n *matter.Need) {
	r := v.r
	for _, p := range v.items.get(n.Holders[0], n.Item).Params {
		periods := r.Options("matters.period", "last-year", "this-year")
		if p.Type == exchange.ParamMonths {
			periods = nil
			for _, months := range []int{1, 3, 6, 12, 24, 36, 60} {
				periods = append(periods,
					web.Option{Value: fmt.Sprintf("last-%d-months", months),
						Label: r.T("matters.period.months", months)})
			}
		}
		old := n.Params[p.Name]
		if old != "" && !slices.ContainsFunc(periods, func(o web.Option) bool { return o.Value == old }) {
			periods = append(periods, web.Option{Value: old, Label: r.T("rules.retain.same")})
		}
		if n.Params == nil {
			n.Params = exchange.Params{}
		}
		f := v.field(prefix, "period-"+p.Name, "select*", r.Blank("matters.choose"), periods)
		n.Params[p.Name] = f.Labelled(r.Either(p.Title, p.TitleEN)).BindText(old)
	}
	if n.Origin == matter.Deposit {
		kinds := r.Options("counter.provenance", "original_seen", "submitted")
		n.Provenance = web.Bind(v.field(prefix, "provenance", "checkbox*", kinds), n.Provenance...)
		return
	}
	f := v.field(prefix, "must-exist", "select*", r.Blank("matters.choose"),
		r.Options("matters.must-exist", "true", "false"))
	var initial string // neither is a safe default: a household record must exist, and a marriage need not
	if slices.ContainsFunc(v.saved, func(old matter.Need) bool { return old.ID == n.ID }) {
		initial = strconv.FormatBool(n.MustExist)
	}
	n.MustExist = f.BindText(initial) == "true"
	r.Form.CheckLast(!n.MustExist || slices.ContainsFunc(n.Views, func(v exchange.View) bool { return !v.IsTotal() }),
		"matters.error.totals")
}

// bindBasis edits the first statute of a duty, and keeps any others.
func (v *matterForm) bindBasis(prefix string, n *matter.Need) {
	bases := v.r.Options("basis", string(exchange.BasisConsent), string(exchange.BasisStatutoryDuty))
	if n.Basis == exchange.BasisDeceased || slices.Contains(v.facts.Baseline.Bases, exchange.BasisDeceased) {
		bases = append(bases, v.r.Options("basis", string(exchange.BasisDeceased))...)
	}
	n.Basis = exchange.BasisKind(v.field(prefix, "basis", "select*", bases).BindText(string(n.Basis)))
	if n.Statute == nil {
		n.Statute = []exchange.Statute{{}}
	}
	bind := func(name string, text *string) {
		*text = v.bindLine(v.field(prefix, name, "text"), *text)
		v.r.Form.CheckLast(*text != "" || n.Basis != exchange.BasisStatutoryDuty, "matters.error.statute")
	}
	bind("act", &n.Statute[0].Act)
	bind("article", &n.Statute[0].Article)
	bind("duty", &n.Statute[0].Duty)
	if n.Basis != exchange.BasisStatutoryDuty {
		n.Statute = nil
	}
}

func (v *matterForm) bindException(prefix string, n *matter.Need) {
	e := *cmp.Or(n.Exception, &matter.Exception{})
	e.Reason = v.bindLine(v.field(prefix, "exception", "text"), e.Reason)
	e.Until = v.field(prefix, "until", "date").BindText(e.Until)
	n.Exception = nil
	if e != (matter.Exception{}) {
		n.Exception = &e
		v.r.Form.Check(e.Reason != "", prefix+"exception", "form.required")
		v.r.Form.CheckLast(v.r.Form.Time(prefix+"until", time.DateOnly).Year() >= 2000, "form.date")
	}
}

// valuesOf lists the fields of a need that can fill the application form.
func (v *matterForm) valuesOf(n matter.Need) (fields []web.Option) {
	for _, wanted := range n.Views {
		if wanted.Mode == exchange.Value {
			title := fieldTitle(v.r, v.items.get(n.Holders[0], n.Item), wanted.Field)
			fields = append(fields, web.Option{Value: string(wanted.Field), Label: title})
		}
	}
	for _, f := range v.Definition.Form {
		if n.Origin == matter.Own && f.Need == n.ID { // only the department's own system knows its fields
			fields = append(fields, web.Option{Value: string(f.From), Label: v.r.Local(f.Title)})
		}
	}
	return fields
}
