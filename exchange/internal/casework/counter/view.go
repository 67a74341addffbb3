package counter

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/policy"
	"xinqiao/policy/matter"
)

// A View is a case with the names that a clerk needs.
type View struct {
	cases.Case
	People []PersonView
	// Names has the names of the codes in each need's request.
	Names map[cases.Ref]map[string]string
}

// A PersonView is a party with their materials.
type PersonView struct {
	cases.Party
	Title     string // of the role
	Minor     bool
	Lines     map[int]string  // the texts of the sheet's lines
	Items     []exchange.Item // that the sheet can cover
	Materials []MaterialView
	Duties    []string // the titles of the needs that are to be requested on a statutory duty
	ForHeir   []string // and of those on a near relative's application
}

// Withdrawable returns the lines that are agreed to, in order. It has each number once.
func (p PersonView) Withdrawable() []cases.Line {
	lines := slices.DeleteFunc(slices.Clone(p.Sheet.Lines),
		func(l cases.Line) bool { return l.State != casefile.LineAgreed })
	slices.SortStableFunc(lines, func(a, b cases.Line) int { return a.Number - b.Number })
	return slices.CompactFunc(lines, func(a, b cases.Line) bool { return a.Number == b.Number })
}

// A MaterialView is a need with the labels of its response.
type MaterialView struct {
	cases.Need
	Labels    map[exchange.View]string
	Period    string
	Retriable bool
}

// View returns one of the counter's own cases. A referral from another department is none.
func (d Desk) View(ctx context.Context, id string) (View, error) {
	r, err := d.store.Get(d.Caller, id)
	if err != nil {
		return View{}, err
	} else if r.System != d.Caller.System {
		return View{}, casefile.NoCase()
	}
	v := View{Names: map[cases.Ref]map[string]string{}}
	if v.Case, err = d.permitted(ctx, r); err != nil {
		return v, err
	}
	if r.State != cases.Draft {
		if err := d.recordView(ctx, r, v.Needs); err != nil {
			return View{}, err
		}
	}
	law, err := d.member.Law(ctx)
	if err != nil {
		return v, err
	}
	r.Lang = d.Caller.Language // r is not saved
	w, err := d.cfg.Service.SheetWriter(ctx, r)
	if err != nil {
		return v, err
	}
	for i, p := range r.People {
		role := casefile.Find(r.Matter.Parties, func(x *matter.Party) bool { return x.Role == p.Role })
		out := PersonView{Party: v.Parties[i], Title: casefile.Title(role.Title, r.Lang), Lines: map[int]string{},
			Minor: policy.AgeOf(law, p.Subject, v.Created) != policy.Adult}
		for n := 0; p.Sheet != nil && n < len(p.Sheet.Lines); n++ {
			if number := p.Sheet.Number(n); out.Lines[number] == "" || p.Sheet.Lines[n].State == casefile.LineAgreed {
				out.Lines[number] = p.Sheet.LineText(n)
			}
		}
		for _, n := range r.Needs {
			if n.Party == p.Party && r.OnDuty(&n) {
				out.Duties = append(out.Duties, casefile.Title(r.Spec(n.ID).Title, r.Lang))
			}
			if n.Party == p.Party && r.ForHeir(&n) {
				out.ForHeir = append(out.ForHeir, casefile.Title(r.Spec(n.ID).Title, r.Lang))
			}
			if n.Party == p.Party && n.Basis != "" {
				out.Items = casefile.Union(out.Items, r.Spec(n.ID).Item)
			}
		}
		for _, n := range v.Needs {
			if n.Party == p.Party {
				m := MaterialView{Need: n}
				m.Retriable = r.Resumable(r.Need(n.Ref)) && out.NameCheck.State != cases.NameDiffers
				q := r.Content(r.Need(n.Ref))
				m.Labels, m.Period = w.Labels(q)
				out.Materials, v.Names[n.Ref] = append(out.Materials, m), w.Names(q)
				v.Names[n.Ref][p.Subject.Key()] = p.Name
			}
		}
		v.People = append(v.People, out)
	}
	return v, nil
}

// permitted reports a case without the materials that the clerk may not read, or the form values that come from them.
func (d Desk) permitted(ctx context.Context, r *casefile.Record) (cases.Case, error) {
	got, err := d.cfg.Service.Read(ctx, r)
	if err != nil {
		return cases.Case{}, err
	}
	hidden, err := d.withhold(ctx, r, got)
	if err != nil {
		return cases.Case{}, err
	}
	c, err := d.cfg.Service.Describe(ctx, r, got, d.Caller.Language)
	if err != nil {
		return cases.Case{}, err
	}
	for i, n := range c.Needs {
		if slices.Contains(hidden, n.Ref) {
			c.Needs[i] = cases.Need{Ref: n.Ref, Title: n.Title, Origin: n.Origin, Required: n.Required, Step: n.Step,
				Holder: n.Holder, Item: n.Item, Status: withheld}
		}
	}
	c.Form, err = d.permittedFields(ctx, r, got, c.Form)
	return c, err
}

// Filing returns the responses of one of the counter's open cases that the clerk's role may read.
func (d Desk) Filing(ctx context.Context, id string) (casework.Filing, error) {
	r, err := d.store.Get(d.Caller, id)
	if err != nil {
		return casework.Filing{}, err
	} else if r.System != d.Caller.System {
		return casework.Filing{}, casefile.NoCase()
	}
	f, err := d.cfg.Service.FilingFor(ctx, r, func(n *casefile.Need, a *exchange.Answer) (bool, error) {
		return d.mayRead(ctx, r, n,
			a)
	})
	f.Reader = casefile.AuditedRead("export", d.Caller.System, d.Clerk.Operator)
	return f, err
}
