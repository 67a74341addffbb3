package sharing

import (
	"cmp"
	"context"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
)

// Items is the department's own items and their sources. An error that an officer can act on is an *offer.Refusal.
type Items interface {
	Overview(ctx context.Context, officer string, detailed exchange.Item) (offer.Overview, error)
	Accept(ctx context.Context, item exchange.Item, rows int, s signing.Signed) error
	Recall(ctx context.Context, item exchange.Item, f *exchange.RecallForm) (signing.Request, error)

	Begin(ctx context.Context, officer string, receive func(io.Writer) (offer.Origin, error)) (id string, err error)
	Draft(ctx context.Context, officer, id string, answers url.Values) (offer.Draft, error)
	Prepare(ctx context.Context, officer, id string, declarations url.Values) (offer.Change, error)
}

const ownItemAddress, itemDraftAddress = "/console/items/view/", "/console/items/drafts/"

type ownItemsView struct {
	offer.Overview
	Item    offer.Item
	Pager   web.Pager
	Waiting []uploadView // of Item
}

func (c *pages) ownItems(r *web.Request, item string) (v ownItemsView, err error) {
	v.Overview, err = c.Items.Overview(r.Context(), r.Officer, exchange.Item(item))
	if item == "" {
		return v, err
	}
	i := slices.IndexFunc(v.Items, func(own offer.Item) bool { return string(own.Item) == item })
	if i < 0 {
		return v, cmp.Or(err, web.NotFound())
	}
	v.Item = v.Items[i]
	return v, err
}

func (c *pages) ownItemsPage(r *web.Request) error {
	v, err := c.ownItems(r, "")
	v.Items, v.Pager = web.Paginate(r, v.Items)
	return r.Render("items", v, err)
}

func (c *pages) itemTasks(r *web.Request) (tasks []web.Task, err error) {
	v, err := c.ownItems(r, "")
	if err != nil {
		return nil, err
	}
	waiting, err := c.uploads(r)
	const maxSourceTasks = 10 // more would bury the other tasks; the list of items shows all
	for _, item := range v.Items {
		title, address := itemTitle(r, item.CatalogueItem), ownItemAddress+string(item.Item)
		state := item.Report.State
		missing := state == "missing" && item.Sharing != exchange.NotShared && len(tasks) < maxSourceTasks
		if missing || state == "held" || state == "failed" && item.Export {
			tasks = append(tasks, web.Task{Kind: r.T("items.task"), Title: r.T("items.task."+state, title),
				Address: address})
		}
		if due := item.Report.Expires; !due.IsZero() {
			tasks = append(tasks, web.Task{Kind: r.T("items.task"), Title: r.T("items.task.ageing", title),
				Address: address, Due: due})
		}
		revised := slices.ContainsFunc(waiting, func(u uploadView) bool {
			return u.Item == item.Item && u.Revision != nil && u.Stage == "half"
		})
		if item.Unchecked && !revised {
			tasks = append(tasks, web.Task{Kind: r.T("items.task"), Title: r.T("items.task.unchecked", title),
				Address: address})
		}
		open := len(item.Report.Questions) + len(item.Report.Profile.Doubts)
		if open > 0 && !revised { // otherwise the revision is the task
			tasks = append(tasks, web.Task{Kind: r.T("items.contract"), Title: r.T("items.task.questions", title, open),
				Address: address})
		}
		if item.Recall != nil && item.Recall.Signed != r.Role {
			tasks = append(tasks, web.Task{Kind: r.T("recall.kind"), Title: r.T("items.task.recall", title),
				Address: address, Due: item.Recall.Due})
		}
	}
	return tasks, err
}

func (c *pages) ownItemPage(r *web.Request) error {
	v, err := c.ownItems(r, cmp.Or(r.PathValue("item"), "-"))
	if err == nil {
		v.Waiting, err = c.uploads(r)
		v.Waiting = slices.DeleteFunc(v.Waiting, func(u uploadView) bool { return u.Item != v.Item.Item })
	}
	return r.Render("items_view", v, err)
}

func (c *pages) maintainItem(r *web.Request) error {
	v, err := c.ownItems(r, cmp.Or(r.PathValue("item"), "-"))
	switch {
	case err != nil:
		return err
	case r.Form.Has("rename"):
		return c.setKeywords(r, v.Item.Item)
	case r.Form.Has("revise"):
		return revisionPages{c}.begin(r, v.Item.Item)
	case r.Form.Has("answer"):
		return revisionPages{c}.answer(r, v.Item)
	case r.Form.Has("accept"):
		return c.acceptItem(r, v.Item)
	}
	return c.recallItem(r, v.Item.Item)
}

// keywordEditor is an optional part of Items.
type keywordEditor interface {
	Keywords(ctx context.Context, item exchange.Item, typed string) (offer.Change, error)
}

func (c *pages) setKeywords(r *web.Request, item exchange.Item) error {
	editor, ok := c.Items.(keywordEditor)
	if !ok {
		return web.NotFound()
	}
	change, err := editor.Keywords(r.Context(), item, r.Form.Get("keywords"))
	if err != nil {
		return err
	}
	r.Form.Uses("rename", "keywords")
	words := cmp.Or(strings.Join(change.Entry.Keywords, r.T("comma")), "—")
	s := itemStatement("item-keywords", &change.Entry, "keywords", words)
	return r.Sign(s, func(ctx context.Context, s signing.Signed) (string, error) {
		return r.URL.Path, change.Apply(ctx, s)
	})
}

// acceptItem asks for a signature of the number of rows and the difference that the officer saw.
func (c *pages) acceptItem(r *web.Request, item offer.Item) error {
	rows, err := strconv.Atoi(r.Form.Get("accept"))
	if err != nil {
		return web.Malformed("no number of rows")
	}
	r.Form.Uses("accept", "difference")
	difference := cmp.Or(r.Form.Get("difference"), item.Report.Hold.In(r.Lang))
	s := itemStatement("source-accept", item.CatalogueItem, "rows", strconv.Itoa(rows), "difference", difference)
	return r.Sign(s, func(ctx context.Context, s signing.Signed) (string, error) {
		return ownItemAddress + string(item.Item), c.Items.Accept(ctx, item.Item, rows, s)
	})
}

// itemStatement takes pairs of a name and a value, and leaves out the empty ones.
func itemStatement(kind string, item *exchange.CatalogueItem, pairs ...string) signing.Statement {
	s := signing.Statement{Kind: kind, Fields: []signing.Field{{Name: "item", Value: item.Title}}}
	for pair := range slices.Chunk(append(pairs, "item-code", string(item.Item)), 2) {
		if pair[1] != "" {
			s.Fields = append(s.Fields, signing.Field{Name: pair[0], Value: pair[1]})
		}
	}
	return s
}

func (c *pages) recallItem(r *web.Request, item exchange.Item) error {
	now := r.Clock()
	recall := &exchange.RecallForm{Item: item, From: r.Form.Time("from", web.InputTime), To: now,
		Reason: strings.TrimSpace(r.Form.Get("reason"))}
	if r.Form.Get("to") != "" {
		recall.To = r.Form.Time("to", web.InputTime)
	}
	r.Form.Uses("recall", "load", "from", "to", "reason")
	switch {
	case r.Form.Has("second"):
		r.Form.Uses("second")
		recall = nil
	case r.Form.Get("load") != "" && r.Form.Get("from")+r.Form.Get("to") == "":
		form, err := c.recallOfLoad(r, item)
		if err != nil {
			return err
		}
		recall = &form
	case recall.From.Unix() <= 0 || recall.From.After(now):
		return offer.Invalid("from")
	case recall.To.After(now) || !recall.From.Before(recall.To):
		return offer.Invalid("to")
	case r.Form.Get("load") != "": // beside a period
		return offer.Invalid("load")
	}
	request, err := c.Items.Recall(r.Context(), item, recall)
	if err != nil {
		return err
	}
	return r.Await(signing.Request{Payload: request.Payload,
		Run: func(ctx context.Context, by exchange.Administrator, sig gm.Signature) (string, error) {
			id, err := request.Run(ctx, by, sig)
			if id != "" {
				return recallsAddress + id, err
			}
			return ownItemAddress + string(item), err
		}})
}
