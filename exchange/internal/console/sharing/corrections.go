package sharing

import (
	"context"
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/rowname"
)

// Corrections is the requests of people and departments to correct this department's data.
type Corrections interface {
	// Waiting lists the unanswered ones without their subjects and values. Show has those, and is an audited read.
	Waiting(context.Context) ([]exchange.Correction, error)
	Show(ctx context.Context, officer, id string) (exchange.Correction, error)
	Answer(ctx context.Context, id string, ruling exchange.CorrectionRuling) error
}

const correctionsAddress = "/console/corrections"

type correctionPages struct{ *pages }

// A correctionRow is a request with its title, which names no subject.
type correctionRow struct {
	exchange.Correction
	Title string
}

func (c correctionPages) titled(r *web.Request, x exchange.Correction) correctionRow {
	who := r.Name(x.Requester)
	if x.FiledBy != "" {
		who = r.T("correction.by." + x.FiledBy)
	}
	switch {
	case x.Item == "":
		return correctionRow{x, r.T("correction.about.unknown", who)}
	case x.Field == "":
		return correctionRow{x, r.T("correction.about.missing", who, c.itemName(r, x.Item))}
	}
	return correctionRow{x, r.T("correction.about.field", who, c.itemName(r, x.Item), c.fieldName(r, x.Item, x.Field))}
}

type correctionsView struct {
	Rows  []correctionRow
	Pager web.Pager
}

func (c correctionPages) list(r *web.Request) error {
	var v correctionsView
	waiting, err := c.Corrections.Waiting(r.Context())
	waiting, v.Pager = web.Paginate(r, waiting)
	for _, x := range waiting {
		v.Rows = append(v.Rows, c.titled(r, x))
	}
	return r.Render("corrections", v, err)
}

type correctionView struct {
	correctionRow
	Row       []web.Option // the values that name the row, under their fields' titles
	Withheld  bool
	MayAnswer bool
}

func (c correctionPages) show(r *web.Request) error {
	x, err := c.Corrections.Show(r.Context(), r.Officer, r.PathValue("id"))
	if err != nil {
		return err
	}
	v := correctionView{correctionRow: c.titled(r, x), MayAnswer: r.Is(web.RoleOwner)}
	if x.FiledBy != "" {
		var row rowname.Row
		row, v.Wish = rowname.Cut(x.Wish)
		for _, field := range slices.Sorted(maps.Keys(row)) {
			v.Row = append(v.Row, web.Option{Label: c.fieldName(r, x.Item, field), Value: row[field]})
		}
	}
	withheld, err := c.Withheld.List(r.Context())
	v.Withheld = slices.ContainsFunc(withheld, func(w exchange.Withheld) bool { return w.ID == x.ID })
	return r.Render("correction", v, err)
}

func (c correctionPages) answer(r *web.Request) error {
	ruling := exchange.CorrectionRuling{State: exchange.CorrectionState(r.Form.Get("state")),
		Reason: r.Form.Text("reason")}
	switch {
	case !ruling.State.Rules():
		return web.Invalid("state", "form.required")
	case ruling.Check() != nil:
		return web.Invalid("reason", "correction.bad-reason")
	}
	err := c.Corrections.Answer(r.Context(), r.PathValue("id"), ruling)
	if exchange.Is(err, exchange.Conflict) || exchange.Is(err, exchange.Invalid) {
		return web.Invalid("", "correction.overtaken")
	}
	return r.Done(r.URL.Path, err)
}

func (c correctionPages) tasks(r *web.Request) (tasks []web.Task, err error) {
	waiting, err := c.Corrections.Waiting(r.Context())
	for _, x := range waiting {
		tasks = append(tasks, web.Task{Kind: r.T("correction.kind"), Title: c.titled(r, x).Title,
			Address: correctionsAddress + "/" + x.ID, Since: x.Filed, Due: x.Due})
	}
	return tasks, err
}
