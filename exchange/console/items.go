package console

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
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

func (c *console) itemsArea() area {
	if c.cfg.Items == nil || c.cfg.Signatures == nil {
		return area{}
	}
	a := area{menu: []menuItem{{"items.heading", "/console/items", approvers}}, tasks: c.itemTasks,
		routes: []route{{"GET /console/items", approvers, c.ownItemsPage}}}
	for _, method := range []string{"GET ", "POST "} {
		a.routes = append(a.routes, route{method + ownItemAddress + "{item...}", approvers, c.ownItemPage},
			route{method + "/console/items/new", approvers, c.newItemPage},
			route{method + itemDraftAddress + "{id}", approvers, c.itemDraftPage},
			route{method + itemDraftAddress + "{id}/sign", approvers, c.declareItemPage})
	}
	return a
}

// explainItem replaces a refusal with its text.
func (f frame) explainItem(err error) error {
	refusal, ok := errors.AsType[*offer.Refusal](err)
	if !ok {
		return err
	} else if field := f.Field("items."+refusal.Field, ""); refusal.Field != "" {
		return textError(f.T("items.error.field", field.Label, field.Hint))
	}
	return textError(strings.Replace(f.T("items.error."+refusal.Reason), "%s", refusal.Detail.In(f.Lang), 1))
}

type ownItemsView struct {
	offer.Overview
	Item  offer.Item
	Pager listPager
}

func (c *console) ownItems(r *http.Request, item string) (v ownItemsView, err error) {
	if v.Overview, err = c.cfg.Items.Overview(r.Context(), visitOf(r).officer, exchange.Item(item)); item == "" {
		return v, err
	}
	i := slices.IndexFunc(v.Items, func(own offer.Item) bool { return string(own.Item) == item })
	if i < 0 {
		return v, cmp.Or[error](err, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound})
	}
	v.Item = v.Items[i]
	return v, err
}

func (c *console) ownItemsPage(w http.ResponseWriter, r *http.Request) error {
	return c.listOwnItems(w, r, nil)
}

func (c *console) listOwnItems(w http.ResponseWriter, r *http.Request, refused error) error {
	v, err := c.ownItems(r, "")
	v.Items, v.Pager = listPage(r, v.Items)
	return c.formPage(w, r, "items", v, nil, cmp.Or(err, c.frame(r).explainItem(refused)))
}

func (c *console) itemTasks(r *http.Request) (tasks []task, err error) {
	f := c.frame(r)
	if !approvers.has(f.Role) {
		return nil, nil
	}
	v, err := c.ownItems(r, "")
	const maxSourceTasks = 10 // more would bury the other tasks; the list of items shows all
	for _, item := range v.Items {
		title, address := f.ItemTitle(item.CatalogueItem), ownItemAddress+string(item.Item)
		state := item.Report.State
		missing := state == "missing" && item.Sharing != exchange.NotShared && len(tasks) < maxSourceTasks
		if missing || state == "held" || state == "failed" && item.Export {
			tasks = append(tasks, task{Kind: f.T("items.task"), Title: f.T("items.task."+state, title),
				Address: address})
		}
		if item.Recall != nil && item.Recall.Signed != f.Role {
			tasks = append(tasks, task{Kind: f.T("recall.kind"), Title: f.T("items.task.recall", title),
				Address: address, Due: item.Recall.Due})
		}
	}
	return tasks, err
}

func (c *console) ownItemPage(w http.ResponseWriter, r *http.Request) error {
	v, err := c.ownItems(r, cmp.Or(r.PathValue("item"), "-"))
	if err = cmp.Or(err, form(w, r)); err == nil && r.PostForm.Has("accept") {
		return c.acceptItem(w, r, v.Item)
	} else if err == nil && r.Method == http.MethodPost {
		if err = c.recallItem(w, r, v.Item.Item); err == nil {
			return nil
		}
	}
	return c.formPage(w, r, "items_view", v, c.typedForm(r, r.URL.Path), c.frame(r).explainItem(err))
}

// acceptItem asks for a signature of the number of rows that the officer saw.
func (c *console) acceptItem(w http.ResponseWriter, r *http.Request, item offer.Item) error {
	rows, err := strconv.Atoi(r.PostForm.Get("accept"))
	if err != nil {
		return unreadableForm(err)
	}
	s := itemStatement("source-accept", item.CatalogueItem, "rows", strconv.Itoa(rows))
	return c.requestSignature(w, r, s, r.URL.Path, func(ctx context.Context, s signing.Signed) (string, error) {
		return ownItemAddress + string(item.Item), c.cfg.Items.Accept(ctx, item.Item, rows, s)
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

// postedTime returns the zero time for an invalid field.
func postedTime(r *http.Request, name string) time.Time {
	t, _ := time.ParseInLocation(inputTime, r.PostForm.Get(name), exchange.Zone())
	return t
}

func (c *console) recallItem(w http.ResponseWriter, r *http.Request, item exchange.Item) error {
	f, now := c.frame(r), c.cfg.Clock()
	recall := &exchange.RecallForm{Item: item, From: postedTime(r, "from"), To: now,
		Reason: strings.TrimSpace(r.PostForm.Get("reason"))}
	if r.PostForm.Get("to") != "" {
		recall.To = postedTime(r, "to")
	}
	switch {
	case r.PostForm.Has("second"):
		recall = nil
	case recall.From.Unix() <= 0 || recall.From.After(now):
		return offer.Invalid("from")
	case recall.To.After(now) || !recall.From.Before(recall.To):
		return offer.Invalid("to")
	}
	request, err := c.cfg.Items.Recall(r.Context(), item, recall)
	if err == nil {
		c.awaitSignature(w, r, signing.Request{Payload: request.Payload, Back: r.URL.Path,
			Run: func(ctx context.Context, by exchange.Administrator, sig gm.Signature) (string, error) {
				id, err := request.Run(ctx, by, sig)
				if id != "" {
					return recallsAddress + id, err
				}
				return ownItemAddress + string(item), f.explainItem(err)
			}})
	}
	return err
}
