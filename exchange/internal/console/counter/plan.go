package counter

import (
	"crypto/rand"
	"fmt"
	"net/url"
	"slices"

	"golang.org/x/text/width"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/lang"
	"xinqiao/policy/matter"
)

type planView struct {
	matter.Definition
	Slots    []partySlot
	Optional []web.Option // steps
	Corrects string       // the id of the case that the new one replaces, if any
}

// A partySlot is the fields for one person.
type partySlot struct {
	matter.Party
	Prefix   string
	Label    lang.Text
	Required bool
	Further  bool // it is offered once the slot before it is in use
	Deposits []matter.Need
}

func (r counter) newCase() error {
	all, err := r.matters()
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(d matter.Definition) bool { return string(d.Matter) == r.PathValue("matter") })
	if i < 0 {
		return web.NotFound()
	}
	v := newPlanView(r.Request, all[i])
	v.Corrects = r.Query("corrects")
	if v.Corrects != "" && !r.Posted() {
		if err := r.prefill(v); err != nil {
			return err
		}
	}
	if r.Form.Get("case") == "" {
		r.Form.Default(url.Values{"case": {web.Date(r.Clock()) + "-" + rand.Text()[:6]}})
	}
	if r.Posted() {
		r.endInquiry()
		if err = r.Read(r.Context(), func() error { return r.plan(v) }); err == nil {
			return nil
		}
	}
	return r.Render("counter_new", v, err)
}

func newPlanView(r *web.Request, d matter.Definition) planView {
	v := planView{Definition: d}
	for _, role := range d.Parties {
		deposits := slices.DeleteFunc(slices.Clone(d.Needs), func(n matter.Need) bool {
			return n.Origin != matter.Deposit || !slices.Contains(n.Parties, role.Role)
		})
		for i := range role.Max {
			slot := partySlot{role, fmt.Sprintf("%s-%d-", role.Role, i+1), lang.Text(role.Title), i < role.Min,
				i > 0, deposits}
			if role.Max > 1 {
				slot.Label.ZH += fmt.Sprint(" ", i+1)
				slot.Label.EN += fmt.Sprint(" ", i+1)
			}
			v.Slots = append(v.Slots, slot)
		}
	}
	for _, step := range d.Steps {
		if step.Optional {
			v.Optional = append(v.Optional, web.Option{Value: step.ID, Label: r.Local(step.Title)})
		}
	}
	return v
}

func (r counter) plan(v planView) error {
	p := cases.Plan{Matter: v.Matter, Case: exchange.Case(width.Fold.String(r.Form.Text("case"))),
		Lang:     r.Form.Text("lang"),
		NotAfter: r.Form.EndOfDay("ends"), Without: r.Form.Values["without"]}
	if p.NotAfter.IsZero() && r.Form.Text("ends") != "" {
		return web.Invalid("ends", "counter.error.notAfter")
	}
	var places []place
	count := map[string]int{}
	for _, slot := range v.Slots {
		name, party := r.Form.Text(slot.Prefix+"name"), slot.Role
		if !slot.Required && name+r.Form.Text(slot.Prefix+"number") == "" {
			continue
		}
		subject, err := r.subject(slot.Prefix, slot.Label)
		r.Form.Refuse(err)
		places = append(places, place{slot.Label, slot.Prefix})
		p.Parties = append(p.Parties, cases.Person{Role: slot.Role, Name: name, Subject: subject})
		if count[slot.Role]++; slot.Max > 1 {
			party += fmt.Sprint("-", count[slot.Role])
		}
		for _, n := range slot.Deposits {
			if at := exchange.Dept(r.Form.Text(slot.Prefix + "deposit-" + n.ID)); at != "" {
				p.Deposits = append(p.Deposits, cases.Deposited{Ref: cases.Ref{Party: party, Need: n.ID}, Holder: at})
			}
		}
	}
	if err := r.Form.Refused(); err != nil {
		return err
	}
	draft, err := r.draft(v, p)
	if exchange.Is(err, exchange.Conflict) {
		return web.Invalid("case", "counter.cannot-plan")
	}
	return r.Done(caseAddress(draft.ID), r.explain(err, places...))
}

func (r counter) draft(v planView, p cases.Plan) (cases.Case, error) {
	if v.Corrects != "" {
		return r.desk.Correct(r.Context(), v.Corrects, p)
	}
	return r.desk.Plan(r.Context(), r.desk.Caller, p)
}
