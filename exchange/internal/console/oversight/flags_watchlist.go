package oversight

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/detect"
)

type watchListView struct {
	Done string // "added" or "removed"
	List []detect.Watched
}

func (c *pages) watchListPage(r *web.Request) (err error) {
	var v watchListView
	if done := r.Query("done"); (done == "added" || done == "removed") && r.Form.Refused() == nil {
		v.Done = done
	}
	v.List, err = c.Flags.WatchList(r.Context(), r.Officer)
	return r.Render("flags_watchlist", v, err)
}

func (c *pages) watchSubject(r *web.Request) error {
	err := c.Flags.Watch(r.Context(), r.Officer, r.Form.Get("subject"), r.Form.Get("note"))
	return r.Done("/console/watchlist?done=added", flagRefusal(err))
}

func (c *pages) unwatchSubject(r *web.Request) error {
	r.Form.Uses("remove")
	err := c.Flags.Unwatch(r.Context(), r.Officer, r.PathValue("id"))
	if exchange.Is(err, exchange.NotFound) {
		return webui.Refuse(exchange.NotFound, "", "watch.gone")
	}
	return r.Done("/console/watchlist?done=removed", err)
}
