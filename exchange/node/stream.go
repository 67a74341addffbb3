package node

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"time"

	"xinqiao/exchange/admin"
)

// stream answers the administrator with a file of any length.
func (n *Node) stream(w http.ResponseWriter, r *http.Request, write func(context.Context, io.Writer) (about any, err error)) {
	w.Header().Set("Trailer", admin.WholeTrailer)
	to := &patient{ResponseWriter: w, ctx: r.Context(), control: http.NewResponseController(w)}
	_ = to.control.SetWriteDeadline(time.Time{}) // before it begins there may be much to do
	defer context.AfterFunc(r.Context(), func() { _ = to.control.SetWriteDeadline(time.Now()) })()
	about, err := write(r.Context(), to)
	switch {
	case err != nil && !to.begun:
		w.Header().Del("Trailer")
		http.Error(w, refusal(err), http.StatusConflict)
	case err != nil:
		n.host.Log.Warn("a file for the administrator was broken off", "path", r.URL.Path, "err", err)
		panic(http.ErrAbortHandler) // the reader must not take it for whole
	default:
		b, err := json.Marshal(about)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		n.host.Log.Info("a file for the administrator was written", "path", r.URL.Path)
		w.Header().Set(admin.WholeTrailer, string(b))
	}
}

// stalledAfter ends a file that nobody takes: a backup would keep the store from using its
// pages again.
const stalledAfter = time.Minute

// patient gives each write its own time instead of all of them one.
type patient struct {
	http.ResponseWriter
	ctx     context.Context
	control *http.ResponseController
	begun   bool
}

func (p *patient) Write(b []byte) (int, error) {
	p.begun = true
	if err := errors.Join(p.ctx.Err(), p.control.SetWriteDeadline(time.Now().Add(stalledAfter))); err != nil {
		return 0, err
	}
	return p.ResponseWriter.Write(b)
}
