package matching

import (
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/casework/counter"
	"xinqiao/exchange/internal/console/web"
)

type listView struct {
	Rules   []counter.DutyRule
	Matches []ownMatch
	web.Pager
}

func (r clerk) list() error {
	all, err := r.ownMatches()
	if err != nil {
		return err
	}
	var v listView
	v.Matches, v.Pager = web.Paginate(r.Request, all)
	v.Rules, err = r.rules(exchange.CatalogueItem.IsMatch)
	return r.Render("matches", v, err)
}

// ownMatches returns the clerk's matches, newest first.
func (r clerk) ownMatches() (list []ownMatch, _ error) {
	for _, by := range r.callers() {
		all, err := r.service.List(r.Context(), by)
		if err != nil {
			return nil, err
		}
		for _, m := range all {
			if r.isOfficerOf(m) {
				list = append(list, r.own(by, m))
			}
		}
	}
	slices.SortStableFunc(list, func(a, b ownMatch) int { return b.Created.Compare(a.Created) })
	return list, nil
}

// tasks lists the matches that wait for the clerk's signature.
func (d Deps) tasks(r *web.Request) (tasks []web.Task, _ error) {
	c, err := d.clerkOf(r)
	if err != nil {
		return nil, err
	}
	all, err := c.ownMatches()
	for _, m := range all {
		if m.ToSign {
			tasks = append(tasks, web.Task{Kind: r.T("match.task"), Title: m.Title + " · " + r.T("row.roll", m.People),
				Address: m.Address, Since: m.Created, Due: m.Expires})
		}
	}
	return tasks, err
}
