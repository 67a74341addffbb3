package sharing

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/offer"
)

// loadLister is an optional part of Items.
type loadLister interface {
	Loads(context.Context, exchange.Item) ([]exchange.LoadEntry, error)
}

func (c *pages) loads(r *web.Request, item exchange.Item) ([]exchange.LoadEntry, error) {
	if lister, ok := c.Items.(loadLister); ok {
		return lister.Loads(r.Context(), item)
	}
	return nil, nil
}

type loadsView struct {
	Title     string // of the item; empty in the list of all items
	Entries   []exchange.LoadEntry
	Titles    map[exchange.Item]string
	Pager     web.Pager
	MayRecall bool
	Unused    int // uploads that never came into force
}

func (c *pages) loadsPage(r *web.Request) error {
	item := exchange.Item(r.Query("item"))
	list, err := c.loads(r, item)
	v := loadsView{Titles: map[exchange.Item]string{}, MayRecall: item != "" && r.Is(web.Approvers)}
	v.Entries, v.Pager = web.Paginate(r, list)
	names, _ := c.Directory(r) // without it, codes are shown
	for _, e := range v.Entries {
		v.Titles[e.Item] = names.Names(r, "item", string(e.Item))
	}
	v.Title = v.Titles[item]
	unused, unusedErr := c.unusedUploads(r)
	v.Unused = len(unused)
	return r.Render("loads", v, cmp.Or(err, unusedErr))
}

// unusedUploadLister is an optional part of Items.
type unusedUploadLister interface {
	UnusedUploads(context.Context) ([]offer.UnusedUpload, error)
}

func (c *pages) unusedUploads(r *web.Request) ([]offer.UnusedUpload, error) {
	if lister, ok := c.Items.(unusedUploadLister); ok {
		return lister.UnusedUploads(r.Context())
	}
	return nil, nil
}

type unusedUploadsView struct {
	Uploads []offer.UnusedUpload
	Pager   web.Pager
}

func (c *pages) unusedUploadsPage(r *web.Request) error {
	list, err := c.unusedUploads(r)
	var v unusedUploadsView
	v.Uploads, v.Pager = web.Paginate(r, list)
	return r.Render("loads_unused", v, err)
}

// recallOfLoad reads the form's load, which takes the place of a period.
func (c *pages) recallOfLoad(r *web.Request, item exchange.Item) (exchange.RecallForm, error) {
	history, err := c.loads(r, item)
	index, _ := strconv.ParseUint(r.Form.Text("load"), 10, 64) // no load has the index 0
	form, found := governance.RecallOfLoad(history, index, r.Clock())
	if !found {
		return form, cmp.Or(err, offer.Invalid("load"))
	}
	form.Reason = strings.TrimSpace(r.Form.Get("reason"))
	return form, nil
}
