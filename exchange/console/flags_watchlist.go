package console

import (
	"net/http"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/detect"
)

type watchListView struct {
	Subject, Note string // as typed
	Refused       string
	Done          string // "added" or "removed"
	List          []detect.Watched
}

func (c *console) watchListPage(w http.ResponseWriter, r *http.Request) error {
	var view watchListView
	if done := r.URL.Query().Get("done"); done == "added" || done == "removed" {
		view.Done = done
	}
	return c.showWatchList(w, r, http.StatusOK, view)
}

func (c *console) showWatchList(w http.ResponseWriter, r *http.Request, status int, view watchListView) (err error) {
	if view.List, err = c.cfg.Flags.WatchList(r.Context(), visitOf(r).officer); err != nil {
		return err
	}
	return c.page(w, r, status, "flags_watchlist", view)
}

func (c *console) watchSubject(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	view := watchListView{Subject: r.PostForm.Get("subject"), Note: r.PostForm.Get("note")}
	err := c.cfg.Flags.Watch(r.Context(), visitOf(r).officer, view.Subject, view.Note)
	if err == nil {
		http.Redirect(w, r, "/console/watchlist?done=added", http.StatusSeeOther)
		return nil
	}
	switch refusedField(err) {
	case "subject":
		view.Refused = c.text(r, "watch.bad_subject")
	case "note":
		view.Refused = c.text(r, "watch.bad_note", detect.MaxText)
	case "list":
		view.Refused = c.text(r, "watch.full", detect.MaxWatched)
	default:
		return err
	}
	return c.showWatchList(w, r, http.StatusBadRequest, view)
}

func (c *console) unwatchSubject(w http.ResponseWriter, r *http.Request) error {
	err := c.cfg.Flags.Unwatch(r.Context(), visitOf(r).officer, r.PathValue("id"))
	if exchange.Is(err, exchange.NotFound) {
		return c.showWatchList(w, r, http.StatusNotFound, watchListView{Refused: c.text(r, "watch.gone")})
	}
	if err == nil {
		http.Redirect(w, r, "/console/watchlist?done=removed", http.StatusSeeOther)
	}
	return err
}
