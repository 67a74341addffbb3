package server

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"xinqiao/exchange"
)

const (
	keepAliveEvery = 15 * time.Second
	// streamWriteWithin exceeds keepAliveEvery, because HTTP/2 resets a stream at its write deadline even when idle.
	streamWriteWithin = 45 * time.Second
)

// stream serves the journal as server-sent events.
func (s *server) stream(w http.ResponseWriter, r *http.Request, sys System) error {
	q, err := query(r, "", "cursor")
	if err != nil {
		return err
	}
	ctx, done, err := s.cfg.Events.OpenStream(r.Context(), sys)
	if err != nil {
		return err
	}
	defer done()
	changed := s.cfg.Events.Changed()
	page, err := s.cfg.Events.Read(sys, cmp.Or(r.Header.Get("Last-Event-ID"), q.Get("cursor")), maxLimit)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("X-Accel-Buffering", "no") // for nginx
	w.WriteHeader(http.StatusOK)
	if r.Method == http.MethodHead {
		return nil
	}
	infoOf(r).releasePlaces()                                      // streams have their own limit
	_ = http.NewResponseController(w).SetReadDeadline(time.Time{}) // a writer without deadlines needs none lifted
	keepAlive := time.NewTicker(keepAliveEvery)
	defer keepAlive.Stop()
	for due := true; ctx.Err() == nil && s.cfg.Clock().Before(sys.Ends()); {
		if (due || len(page.Events) > 0) && writeFrames(ctx, w, page) != nil {
			break // the caller has gone, or does not read
		}
		if due = false; !page.More {
			select {
			case <-ctx.Done():
			case <-changed:
			case <-keepAlive.C:
				due = true
			}
		}
		changed = s.cfg.Events.Changed()
		if page, err = s.cfg.Events.Read(sys, page.Next, maxLimit); err != nil {
			infoOf(r).err = err // the status is sent; the caller gets the error when it reconnects
			break
		}
	}
	return nil
}

// writeFrames sends a page. A page without events becomes a keep-alive that advances the caller's Last-Event-ID, so
// that the cursor of an idle stream does not expire.
func writeFrames(ctx context.Context, w http.ResponseWriter, page exchange.EventPage) error {
	var frames []byte
	for _, e := range page.Events {
		data, err := json.Marshal(e)
		if err != nil {
			return err
		}
		frames = fmt.Appendf(frames, "id: %s\ndata: %s\n\n", e.Cursor, data)
	}
	if len(frames) == 0 {
		frames = fmt.Appendf(frames, ": keep-alive\nid: %s\n\n", page.Next)
	}
	control := http.NewResponseController(w)
	_ = control.SetWriteDeadline(time.Now().Add(streamWriteWithin))
	interrupted := make(chan struct{})
	stop := context.AfterFunc(ctx, func() { // a caller that does not read must not hold up a shutdown
		defer close(interrupted)
		_ = control.SetWriteDeadline(time.Now())
	})
	defer func() {
		if !stop() {
			<-interrupted
		}
	}()
	if _, err := w.Write(frames); err != nil {
		return err
	}
	return control.Flush()
}
