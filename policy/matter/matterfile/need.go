package matterfile

import (
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/matter"
	"xinqiao/policy/rule"
)

// originKeys lists the keys of a need that only some origins have. One that ends in "!" is required.
func originKeys(o matter.Origin) []string {
	request := []string{"item!", "views!", "params", "basis!", "statute", "max_age_days"}
	switch o {
	case matter.Exchange:
		return append(request, "holder!", "must_exist")
	case matter.Deposit:
		return append(request, "holders!", "provenance!")
	case matter.Upload:
		return []string{"exception"}
	}
	return nil
}

func (p *parser) need(n rule.Node) {
	var origin matter.Origin
	n.Pairs(func(key string, value rule.Node) {
		if key == "origin" {
			origin = matter.Origin(value.Word("origin", "exchange", "own", "deposit", "declared", "upload"))
		}
	})
	if !slices.Contains([]matter.Origin{matter.Exchange, matter.Own, matter.Deposit, matter.Declared, matter.Upload}, origin) {
		if origin == "" {
			n.Fail("the need has no origin: add origin: exchange, own, deposit, declared or upload")
		}
		return
	}
	o := n.Object(append([]string{"id!", "title!", "parties!", "type!", "origin!", "optional", "step"},
		originKeys(origin)...)...)
	need := matter.Need{ID: newID(o["id"], p.needIDs()), Title: title(o["title"]), Origin: origin, Type: identifier(o["type"]),
		Parties: references(o["parties"], "party", p.roles()), Optional: o["optional"].Bool(),
		Step: o["step"].Word("step", p.stepIDs()...)}
	switch origin {
	case matter.Exchange:
		need.Holders = []exchange.Dept{p.holder(o["holder"], need)}
		need.MustExist = o["must_exist"].Bool()
		readRequest(&need, o)
	case matter.Deposit:
		for _, e := range o["holders"].List() {
			need.Holders = append(need.Holders, p.holder(e, need))
		}
		for _, word := range references(o["provenance"], "provenance",
			[]string{string(exchange.Submitted), string(exchange.OriginalSeen)}) {
			need.Provenance = append(need.Provenance, exchange.Provenance(word))
		}
		readRequest(&need, o)
		need.Views = withDepositViews(need.Views)
	case matter.Upload:
		if o["exception"].Present() {
			e := o["exception"].Object("reason!", "until!")
			need.Exception = &matter.Exception{Reason: e["reason"].Text(), Until: e["until"].Date().Format(time.DateOnly)}
		}
	}
	if need.MustExist && !slices.ContainsFunc(need.Views, func(v exchange.View) bool { return !v.IsTotal() }) {
		o["must_exist"].Fail("totals do not show whether a record exists: add a field of the rows to views")
	}
	if len(need.Views) > exchange.MaxViews {
		o["views"].Fail("%d views are over the limit of %d: split the need", len(need.Views), exchange.MaxViews)
	}
	p.Lines[need.ID] = n.Line()
	p.Needs = append(p.Needs, need)
}

func (p *parser) holder(n rule.Node, need matter.Need) exchange.Dept {
	holder := department(n)
	switch obtainer, _ := p.Obtainer(need); {
	case holder == "":
	case holder == obtainer:
		n.Fail("%s would ask itself: use origin: own for a department's own records", holder)
	case slices.Contains(need.Holders, holder):
		n.Fail("%q appears twice: remove one", holder)
	}
	return holder
}

// readRequest reads what a need asks of its holder.
func readRequest(need *matter.Need, o map[string]rule.Node) {
	need.Item = code[exchange.Item](o["item"], `an item of the form "class/name": see xinqiao catalogue list`)
	if need.Item.Valid() && (need.Item.Class() == exchange.DepositClass) != (need.Origin == matter.Deposit) {
		o["item"].Fail("the items deposit/NAME, and only these, have origin: deposit; change the origin or the item")
	}
	o["views"].Pairs(func(name string, modes rule.Node) {
		field := exchange.Field(name)
		if !field.Valid() {
			modes.Fail("%q is not the name of a field: see xinqiao catalogue show", name)
		}
		for _, v := range modes.Views(field) {
			if v.Mode == exchange.Compare {
				modes.Fail("a matter has no value to compare %s with: use another mode", name)
			}
			need.Views = append(need.Views, v)
		}
	})
	if len(need.Views) == 0 && o["views"].Present() && o["views"].Err() == nil {
		o["views"].Fail("the need asks for nothing: name a field and its mode, as in {name: value}")
	}
	o["params"].Pairs(func(name string, value rule.Node) {
		if need.Params == nil {
			need.Params = exchange.Params{}
		}
		need.Params[name] = value.Text()
		if _, ok := matter.ResolveParam(need.Params[name], time.Time{}); !ok {
			value.Fail("%q is no period: want 2025, 2024-01/2025-12, this-year, last-year, last-month or "+
				"last-N-months, N up to %d", need.Params[name], matter.MaxMonths)
		}
	})
	need.Basis = exchange.BasisKind(o["basis"].Word("basis", string(exchange.BasisConsent), string(exchange.BasisStatutoryDuty),
		string(exchange.BasisDeceased)))
	for _, e := range o["statute"].List() {
		s := e.Object("act!", "article!", "duty!")
		need.Statute = append(need.Statute,
			exchange.Statute{Act: s["act"].Text(), Article: s["article"].Text(), Duty: s["duty"].Text()})
	}
	if (need.Basis == exchange.BasisStatutoryDuty) != o["statute"].Present() && o["basis"].Present() {
		o["basis"].Fail("statutory_duty, and no other basis, cites a statute: add or remove statute")
	}
	need.MaxAgeDays = number(o["max_age_days"], 1, maxAgeDays, 0)
}

// withDepositViews adds the two values without which nobody can tell whether a deposit is acceptable.
func withDepositViews(views []exchange.View) []exchange.View {
	for _, f := range []exchange.Field{exchange.DepositProvenance, exchange.DepositedOn} {
		if v := (exchange.View{Field: f, Mode: exchange.Value}); !slices.Contains(views, v) {
			views = append(views, v)
		}
	}
	return views
}
