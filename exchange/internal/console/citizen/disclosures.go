package citizen

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen/disclosure"
	"xinqiao/exchange/internal/console/web"
)

// Disclosures is the disclosure register. *disclosure.Register implements it.
type Disclosures interface {
	Items() ([]disclosure.Item, error)
	Item(id string) (disclosure.Item, error)
	Title(disclosure.Item) (string, error)
	Text(context.Context, disclosure.Item, disclosure.Version) (disclosure.Text, error)
	TakeDown(ctx context.Context, officer, id string) error

	Drafts() ([]disclosure.Draft, error)
	Draft(id string) (disclosure.Draft, error)
	Save(officer, id, revision string, f disclosure.Fields) (string, error)
	Approve(ctx context.Context, officer, id, revision, opinion string) error
	Return(id, revision, opinion string) error
	Discard(id, revision string) error
}

const disclosuresAddress = "/console/disclosures"

type disclosureRow struct {
	disclosure.Item
	Title string
	State string // current, stale or down
}

func (c *pages) disclosureRows(r *web.Request, items []disclosure.Item) (rows []disclosureRow, err error) {
	for _, item := range items {
		title, err := c.Disclosures.Title(item)
		if err != nil {
			return nil, err
		}
		row := disclosureRow{item, cmp.Or(title, r.T("disclosure.untitled")), "current"}
		if !item.Live() {
			row.State = "down"
		} else if item.Stale(r.Clock()) {
			row.State = "stale"
		}
		rows = append(rows, row)
	}
	return rows, nil
}

func (c *pages) disclosureList(r *web.Request) (err error) {
	var v struct {
		Centre bool
		Drafts []disclosure.Draft
		Rows   []disclosureRow
		Pager  web.Pager
	}
	if v.Centre, err = c.Topics.IsCentre(r.Context()); err != nil {
		return err
	}
	if v.Drafts, err = c.Disclosures.Drafts(); err != nil {
		return err
	}
	items, err := c.Disclosures.Items()
	if err != nil {
		return err
	}
	items, v.Pager = web.Paginate(r, items)
	v.Rows, err = c.disclosureRows(r, items)
	return r.Render("disclosures", v, err)
}

func (c *pages) disclosurePage(r *web.Request) error {
	item, err := c.Disclosures.Item(r.PathValue("id"))
	if err != nil {
		return err
	}
	number, err := strconv.Atoi(cmp.Or(r.Query("version"), strconv.Itoa(len(item.Versions))))
	if err != nil || number < 1 || number > len(item.Versions) {
		return web.NotFound()
	}
	v := struct {
		disclosureRow
		Version disclosure.Version
		Text    *disclosure.Text
		Own     bool
	}{Version: item.Versions[number-1], Own: item.Department == r.Self && item.Live()}
	if text, err := c.Disclosures.Text(r.Context(), item, v.Version); err == nil {
		v.Text = &text
	} else if !errors.Is(err, disclosure.ErrNoText) {
		return err
	}
	rows, err := c.disclosureRows(r, []disclosure.Item{item})
	if err != nil {
		return err
	}
	v.disclosureRow = rows[0]
	return r.Render("disclosure", v, nil)
}

func (c *pages) takeDown(r *web.Request) error {
	if r.Form.Get("confirm") == "" {
		return web.Malformed("the form names no action")
	}
	return r.Done(r.URL.Path, c.Disclosures.TakeDown(r.Context(), r.Officer, r.PathValue("id")))
}

// draftEditor starts from the item's draft, or else from its current version.
func (c *pages) draftEditor(r *web.Request) error {
	id := r.PathValue("id")
	if id == "" || r.Form.Refused() != nil {
		until := r.Clock().In(exchange.Zone()).AddDate(1, 0, 0).Format(time.DateOnly)
		return r.Render("disclosure_edit", disclosure.Draft{Fields: disclosure.Fields{Until: until}}, nil)
	}
	draft, err := c.Disclosures.Draft(id)
	if exchange.Is(err, exchange.NotFound) {
		var item disclosure.Item
		if item, err = c.Disclosures.Item(id); err != nil {
			return err
		}
		if item.Department != r.Self || item.Topic || !item.Live() {
			return web.NotFound()
		}
		var text disclosure.Text
		if text, err = c.Disclosures.Text(r.Context(), item, item.Latest()); errors.Is(err, disclosure.ErrNoText) {
			err = nil
		}
		draft.Fields = text.Fields
	}
	return r.Render("disclosure_edit", draft, err)
}

func (c *pages) saveDraft(r *web.Request) error {
	get := r.Form.Get
	fields := disclosure.Fields{Title: get("title"), Audience: get("audience"), Form: get("form"),
		Content: get("content"), Until: get("until"), Feedback: get("feedback")}
	id, err := c.Disclosures.Save(r.Officer, r.PathValue("id"), get("revision"), fields)
	return r.Done(disclosuresAddress+"/drafts/"+id, err)
}

func (c *pages) draftPage(r *web.Request) error {
	draft, err := c.Disclosures.Draft(r.PathValue("id"))
	return r.Render("disclosure_draft", draft, err)
}

func (c *pages) reviewDraft(r *web.Request) error {
	var err error
	id, revision, opinion := r.PathValue("id"), r.Form.Get("revision"), r.Form.Get("review")
	next := disclosuresAddress
	switch r.Form.Get("action") {
	case "approve":
		err, next = c.Disclosures.Approve(r.Context(), r.Officer, id, revision, opinion), next+"/items/"+id
	case "return":
		err = c.Disclosures.Return(id, revision, opinion)
	case "discard":
		err = c.Disclosures.Discard(id, revision)
	default:
		return web.Malformed("the form names no action")
	}
	return r.Done(next, err)
}

func (c *pages) disclosureTasks(r *web.Request) ([]web.Task, error) {
	var tasks []web.Task
	drafts, draftsErr := c.Disclosures.Drafts()
	for _, d := range drafts {
		t := web.Task{Kind: r.T("disclosure.kind"), Address: disclosuresAddress + "/drafts/" + d.ID, Since: d.Time()}
		if own := d.Author == r.Officer; own && d.Returned != "" {
			t.Title = r.T("disclosure.task.returned", d.Fields.Title)
		} else if !own && d.Returned == "" {
			t.Title = r.T("disclosure.task.review", d.Fields.Title)
		} else {
			continue
		}
		tasks = append(tasks, t)
	}
	items, itemsErr := c.Disclosures.Items()
	var stale []disclosure.Item
	for _, item := range items {
		if item.Department == r.Self && item.Stale(r.Clock()) {
			stale = append(stale, item)
		}
	}
	rows, err := c.disclosureRows(r, stale)
	for _, row := range rows {
		tasks = append(tasks, web.Task{Kind: r.T("disclosure.kind"), Address: disclosuresAddress + "/items/" + row.ID,
			Title: r.T("disclosure.task.stale", row.Title), Due: row.Latest().End})
	}
	return tasks, errors.Join(draftsErr, itemsErr, err)
}
