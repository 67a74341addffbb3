package console

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"golang.org/x/text/width"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/policy/matter"
)

type planView struct {
	matter.Definition
	Slots    []partySlot
	Optional []option // steps
}

// A partySlot is the fields for one person.
type partySlot struct {
	matter.Party
	Prefix, Label string
	Required      bool
	Further       bool // it is offered once the slot before it is in use
	Deposits      []matter.Need
}

func (c counter) newCase() error {
	all, err := c.matters()
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(d matter.Definition) bool { return string(d.Matter) == c.r.PathValue("matter") })
	if i < 0 {
		return c.nowhere(c.w, c.r)
	}
	v := newPlanView(c.frame(c.r), all[i])
	values := url.Values{"case": {when(c.cfg.Clock()).Date() + "-" + rand.Text()[:6]}}
	if c.r.Method == http.MethodPost {
		c.endInquiry(c.r)
		values = c.r.PostForm
		if err = c.cfg.Read(c.r.Context(), func() error { return c.plan(v) }); err == nil {
			return nil
		}
	}
	return c.formPage(c.w, c.r, "counter_new", v, values, err)
}

func newPlanView(f frame, d matter.Definition) planView {
	v := planView{Definition: d}
	for _, role := range d.Parties {
		deposits := slices.DeleteFunc(slices.Clone(d.Needs), func(n matter.Need) bool {
			return n.Origin != matter.Deposit || !slices.Contains(n.Parties, role.Role)
		})
		for i := range role.Max {
			slot := partySlot{role, fmt.Sprintf("%s-%d-", role.Role, i+1), f.Local(role.Title), i < role.Min,
				i > 0, deposits}
			if role.Max > 1 {
				slot.Label += fmt.Sprint(" ", i+1)
			}
			v.Slots = append(v.Slots, slot)
		}
	}
	for _, step := range d.Steps {
		if step.Optional {
			v.Optional = append(v.Optional, option{step.ID, f.Local(step.Title)})
		}
	}
	return v
}

// day returns the start of the day that is some days after a date field's, or zero if the field has no date.
func (c counter) day(name string, after int) time.Time {
	t, err := time.ParseInLocation(time.DateOnly, c.typed(name), exchange.Zone())
	if err != nil {
		return time.Time{}
	}
	return t.AddDate(0, 0, after)
}

func (c counter) plan(v planView) error {
	p := cases.Plan{Matter: v.Matter, Case: exchange.Case(width.Fold.String(c.typed("case"))), Lang: c.typed("lang"),
		NotAfter: c.day("ends", 1), Without: c.r.PostForm["without"]}
	if p.NotAfter.IsZero() && c.typed("ends") != "" {
		return c.refuse(c.r, "counter.error.notAfter")
	}
	var labels []string
	count := map[string]int{}
	for _, slot := range v.Slots {
		name, party := c.typed(slot.Prefix+"name"), slot.Role
		if !slot.Required && name+c.typed(slot.Prefix+"number") == "" {
			continue
		}
		subject, err := c.subject(slot.Prefix, slot.Label)
		if err != nil {
			return err
		}
		labels = append(labels, slot.Label)
		p.Parties = append(p.Parties, cases.Person{Role: slot.Role, Name: name, Subject: subject})
		if count[slot.Role]++; slot.Max > 1 {
			party += fmt.Sprint("-", count[slot.Role])
		}
		for _, n := range slot.Deposits {
			if at := exchange.Dept(c.typed(slot.Prefix + "deposit-" + n.ID)); at != "" {
				p.Deposits = append(p.Deposits, cases.Deposited{Ref: cases.Ref{Party: party, Need: n.ID}, Holder: at})
			}
		}
	}
	draft, err := c.desk.Plan(c.r.Context(), c.desk.Caller, p)
	if exchange.Is(err, exchange.Conflict) {
		return c.refuse(c.r, "counter.cannot-plan")
	} else if err == nil {
		redirect(c.w, c.r, caseAddress(draft.ID))
	}
	return c.explain(err, labels...)
}
