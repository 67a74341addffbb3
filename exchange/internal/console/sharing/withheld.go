package sharing

import (
	"cmp"
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
)

// Withheld is the corrected fields and refused licence rows that withhold this department's responses.
type Withheld interface {
	// List omits the subjects. Show has them, and is an audited read.
	List(context.Context) ([]exchange.Withheld, error)
	Show(ctx context.Context, sight exchange.Sight, by string) ([]exchange.Withheld, error)
	Confirm(ctx context.Context, correction string) error
	Dismiss(ctx context.Context, ids []string) error
}

const withheldAddress = "/console/withheld"

type withheldPages struct{ *pages }

type withheldView struct {
	Rows      []withheldRow
	Pager     web.Pager
	MayDecide bool
}

type withheldRow struct {
	exchange.Withheld
	Title string
}

// withheldTitle says what is withheld, and why. It names no subject.
func (c withheldPages) withheldTitle(r *web.Request, w exchange.Withheld) string {
	item := c.itemName(r, w.Item)
	switch {
	case w.Kind != exchange.WithheldCorrection:
		return r.T("withheld."+string(w.Kind), item)
	case w.Item == "":
		return r.T("withheld.lost")
	case w.Field == "":
		return r.T("withheld.missing", item)
	}
	return r.T("withheld.field", item, c.fieldName(r, w.Item, w.Field))
}

// fieldName returns the title of a field of one of this department's items.
func (c *pages) fieldName(r *web.Request, own exchange.Item, field exchange.Field) (title string) {
	names, _ := c.Directory(r) // without it, the field's name is shown
	for _, item := range names.Catalogue {
		if f, has := item.Field(field); has && item.Item == own && item.Holder == r.Self {
			title = r.Either(f.Title, f.TitleEN)
		}
	}
	return cmp.Or(title, string(field))
}

func (c withheldPages) withheldPage(r *web.Request) error {
	list, err := c.Withheld.Show(r.Context(), exchange.ByOfficer, r.Officer)
	if id := r.Query("id"); id != "" {
		list = slices.DeleteFunc(list, func(w exchange.Withheld) bool { return w.ID != id })
	}
	if item := exchange.Item(r.Query("item")); item != "" {
		list = slices.DeleteFunc(list, func(w exchange.Withheld) bool { return w.Item != item })
	}
	v := withheldView{MayDecide: r.Is(web.RoleOwner)}
	list, v.Pager = web.Paginate(r, list)
	for _, w := range list {
		v.Rows = append(v.Rows, withheldRow{w, c.withheldTitle(r, w)})
	}
	return r.Render("withheld", v, err)
}

func (c withheldPages) confirmValue(r *web.Request) error {
	return r.Done(withheldAddress, c.Withheld.Confirm(r.Context(), r.PathValue("id")))
}

func (c withheldPages) dismissRow(r *web.Request) error {
	return r.Done(withheldAddress, c.Withheld.Dismiss(r.Context(), []string{r.PathValue("id")}))
}

// withheldTasks has a task for each corrected field. An import can refuse thousands of rows, so those of one item and
// kind share a task.
func (c withheldPages) withheldTasks(r *web.Request) (tasks []web.Task, err error) {
	list, err := c.Withheld.List(r.Context())
	listed := map[[2]string]bool{}
	for _, w := range list {
		address := withheldAddress + "?item=" + string(w.Item)
		if w.Kind == exchange.WithheldCorrection {
			address = withheldAddress + "?id=" + w.ID
		}
		if task := [2]string{address, string(w.Kind)}; !listed[task] {
			listed[task] = true
			tasks = append(tasks, web.Task{Kind: r.T("withheld.kind"), Title: c.withheldTitle(r, w), Address: address,
				Since: w.Since})
		}
	}
	return tasks, err
}
