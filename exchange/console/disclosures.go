package console

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strconv"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen/disclosure"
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

const (
	disclosuresAddress = "/console/disclosures"
	disclosureRoles    = roleOwner | roleSecurity
)

func (c *console) disclosuresArea() area {
	if c.cfg.Disclosures == nil || c.cfg.Topics == nil {
		return area{}
	}
	return area{
		routes: []route{
			{"GET /console/disclosures", disclosureRoles, c.disclosureList},
			{"GET /console/disclosures/new", disclosureRoles, c.draftEditor},
			{"POST /console/disclosures/new", disclosureRoles, c.saveDraft},
			{"GET /console/disclosures/items/{id}", disclosureRoles, c.disclosurePage},
			{"POST /console/disclosures/items/{id}", disclosureRoles, c.takeDown},
			{"GET /console/disclosures/edit/{id}", disclosureRoles, c.draftEditor},
			{"POST /console/disclosures/edit/{id}", disclosureRoles, c.saveDraft},
			{"GET /console/disclosures/drafts/{id}", disclosureRoles, c.draftPage},
			{"POST /console/disclosures/drafts/{id}", disclosureRoles, c.reviewDraft},
			{"GET /console/disclosures/topics", disclosureRoles, c.topicList},
			{"GET /console/disclosures/topics/{id}", disclosureRoles, c.topicPage},
			{"POST /console/disclosures/topics/{id}", disclosureRoles, c.handleTopic},
		},
		menu:  []menuItem{{"menu.disclosures", disclosuresAddress, disclosureRoles}},
		tasks: c.disclosureTasks,
	}
}

// A formPage shows a page with a status and, after a refused form, the reason.
type formPage func(w http.ResponseWriter, r *http.Request, status int, refused string) error

// finishForm continues at next, or shows the form again if err is a disclosure.Refusal.
func (c *console) finishForm(w http.ResponseWriter, r *http.Request, err error, next string, again formPage) error {
	refusal, ok := errors.AsType[disclosure.Refusal](err)
	if !ok {
		if err == nil {
			http.Redirect(w, r, next, http.StatusSeeOther)
		}
		return err
	}
	status, key := http.StatusConflict, "disclosure.refused."+string(refusal.Cause)
	text := c.text(r, key)
	if refusal.Limit > 0 {
		text = c.text(r, key, refusal.Limit)
	}
	if refusal.Field != "" {
		status, text = http.StatusBadRequest, c.text(r, "disclosure.refused", c.text(r, "disclosure."+refusal.Field),
			text)
	}
	return again(w, r, status, text)
}

func unknownAction() error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Msg: "the form names no action"}
}

type disclosureRow struct {
	disclosure.Item
	Title string
	State string // current, stale or down
}

func (c *console) disclosureRows(r *http.Request, items []disclosure.Item) (rows []disclosureRow, err error) {
	for _, item := range items {
		title, err := c.cfg.Disclosures.Title(item)
		if err != nil {
			return nil, err
		}
		row := disclosureRow{item, cmp.Or(title, c.text(r, "disclosure.untitled")), "current"}
		if !item.Live() {
			row.State = "down"
		} else if item.Stale(c.cfg.Clock()) {
			row.State = "stale"
		}
		rows = append(rows, row)
	}
	return rows, nil
}

func (c *console) disclosureList(w http.ResponseWriter, r *http.Request) (err error) {
	var v struct {
		Centre bool
		Drafts []disclosure.Draft
		Rows   []disclosureRow
		Pager  listPager
	}
	if v.Centre, err = c.cfg.Topics.IsCentre(r.Context()); err != nil {
		return err
	}
	if v.Drafts, err = c.cfg.Disclosures.Drafts(); err != nil {
		return err
	}
	items, err := c.cfg.Disclosures.Items()
	if err != nil {
		return err
	}
	items, v.Pager = listPage(r, items)
	if v.Rows, err = c.disclosureRows(r, items); err != nil {
		return err
	}
	return c.page(w, r, http.StatusOK, "disclosures", v)
}

func (c *console) disclosurePage(w http.ResponseWriter, r *http.Request) error {
	return c.showDisclosure(w, r, http.StatusOK, "")
}

func (c *console) showDisclosure(w http.ResponseWriter, r *http.Request, status int, refused string) error {
	item, err := c.cfg.Disclosures.Item(r.PathValue("id"))
	if err != nil {
		return err
	}
	number, err := strconv.Atoi(cmp.Or(r.URL.Query().Get("version"), strconv.Itoa(len(item.Versions))))
	if err != nil || number < 1 || number > len(item.Versions) {
		return c.nowhere(w, r)
	}
	v := struct {
		disclosureRow
		Version disclosure.Version
		Text    *disclosure.Text
		Own     bool
		Refused string
	}{Version: item.Versions[number-1], Own: item.Department == c.cfg.Self && item.Live(), Refused: refused}
	if text, err := c.cfg.Disclosures.Text(r.Context(), item, v.Version); err == nil {
		v.Text = &text
	} else if !errors.Is(err, disclosure.ErrNoText) {
		return err
	}
	rows, err := c.disclosureRows(r, []disclosure.Item{item})
	if err != nil {
		return err
	}
	v.disclosureRow = rows[0]
	return c.page(w, r, status, "disclosure", v)
}

func (c *console) takeDown(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	if r.PostForm.Get("confirm") == "" {
		return unknownAction()
	}
	err := c.cfg.Disclosures.TakeDown(r.Context(), visitOf(r).officer, r.PathValue("id"))
	return c.finishForm(w, r, err, disclosuresAddress+"/items/"+r.PathValue("id"), c.showDisclosure)
}

type editorView struct {
	disclosure.Draft
	Refused string
}

// draftEditor starts from the item's draft, or else from its current version.
func (c *console) draftEditor(w http.ResponseWriter, r *http.Request) error {
	id := r.PathValue("id")
	if id == "" {
		until := c.cfg.Clock().In(exchange.Zone()).AddDate(1, 0, 0).Format(time.DateOnly)
		return c.page(w, r, http.StatusOK, "disclosure_edit",
			editorView{Draft: disclosure.Draft{Fields: disclosure.Fields{Until: until}}})
	}
	draft, err := c.cfg.Disclosures.Draft(id)
	if exchange.Is(err, exchange.NotFound) {
		var item disclosure.Item
		if item, err = c.cfg.Disclosures.Item(id); err != nil {
			return err
		}
		if item.Department != c.cfg.Self || item.Topic || !item.Live() {
			return c.nowhere(w, r)
		}
		var text disclosure.Text
		if text, err = c.cfg.Disclosures.Text(r.Context(), item, item.Latest()); errors.Is(err, disclosure.ErrNoText) {
			err = nil
		}
		draft.Fields = text.Fields
	}
	if err != nil {
		return err
	}
	return c.page(w, r, http.StatusOK, "disclosure_edit", editorView{Draft: draft})
}

func (c *console) saveDraft(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	get := r.PostForm.Get
	typed := disclosure.Draft{Revision: get("revision"), Fields: disclosure.Fields{Title: get("title"),
		Audience: get("audience"), Form: get("form"), Content: get("content"), Until: get("until"),
		Feedback: get("feedback")}}
	id, err := c.cfg.Disclosures.Save(visitOf(r).officer, r.PathValue("id"), typed.Revision, typed.Fields)
	return c.finishForm(w, r, err, disclosuresAddress+"/drafts/"+id,
		func(w http.ResponseWriter, r *http.Request, status int, refused string) error {
			return c.page(w, r, status, "disclosure_edit", editorView{typed, refused})
		})
}

func (c *console) draftPage(w http.ResponseWriter, r *http.Request) error {
	return c.showDraft(w, r, http.StatusOK, "")
}

func (c *console) showDraft(w http.ResponseWriter, r *http.Request, status int, refused string) error {
	draft, err := c.cfg.Disclosures.Draft(r.PathValue("id"))
	if err != nil {
		return err
	}
	return c.page(w, r, status, "disclosure_draft", struct {
		disclosure.Draft
		Refused, Opinion string
	}{draft, refused, r.PostForm.Get("review")})
}

func (c *console) reviewDraft(w http.ResponseWriter, r *http.Request) error {
	err := form(w, r)
	if err != nil {
		return err
	}
	id, revision, opinion := r.PathValue("id"), r.PostForm.Get("revision"), r.PostForm.Get("review")
	next := disclosuresAddress
	switch r.PostForm.Get("action") {
	case "approve":
		err, next = c.cfg.Disclosures.Approve(r.Context(), visitOf(r).officer, id, revision, opinion), next+"/items/"+id
	case "return":
		err = c.cfg.Disclosures.Return(id, revision, opinion)
	case "discard":
		err = c.cfg.Disclosures.Discard(id, revision)
	default:
		return unknownAction()
	}
	return c.finishForm(w, r, err, next, c.showDraft)
}

func (c *console) disclosureTasks(r *http.Request) ([]task, error) {
	if !disclosureRoles.has(visitOf(r).role) {
		return nil, nil
	}
	tasks, topicsErr := c.topicTasks(r)
	drafts, draftsErr := c.cfg.Disclosures.Drafts()
	for _, d := range drafts {
		t := task{Kind: c.text(r, "disclosure.kind"), Address: disclosuresAddress + "/drafts/" + d.ID, Since: d.Time()}
		if own := d.Author == visitOf(r).officer; own && d.Returned != "" {
			t.Title = c.text(r, "disclosure.task.returned", d.Fields.Title)
		} else if !own && d.Returned == "" {
			t.Title = c.text(r, "disclosure.task.review", d.Fields.Title)
		} else {
			continue
		}
		tasks = append(tasks, t)
	}
	items, itemsErr := c.cfg.Disclosures.Items()
	var stale []disclosure.Item
	for _, item := range items {
		if item.Department == c.cfg.Self && item.Stale(c.cfg.Clock()) {
			stale = append(stale, item)
		}
	}
	rows, err := c.disclosureRows(r, stale)
	for _, row := range rows {
		tasks = append(tasks, task{Kind: c.text(r, "disclosure.kind"), Address: disclosuresAddress + "/items/" + row.ID,
			Title: c.text(r, "disclosure.task.stale", row.Title), Due: row.Latest().End})
	}
	return tasks, errors.Join(topicsErr, draftsErr, itemsErr, err)
}
