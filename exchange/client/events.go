package client

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"xinqiao/exchange"
)

// Events returns the system's events behind p.Cursor, oldest first. The empty cursor is the journal's beginning, and
// "latest" its end. Store the page's Next once its events are handled.
func (c *Client) Events(ctx context.Context, p exchange.Page) (page exchange.EventPage, err error) {
	err = c.get(ctx, call{method: http.MethodGet, path: "/api/v1/events?" + pageQuery(p)}, &page)
	return page, err
}

// streamSilence is how long a stream may stay silent: three of the node's keep-alives.
const streamSilence = 45 * time.Second

// Stream calls handle for each event behind the cursor, in order, and reconnects whenever the stream breaks. It
// returns when ctx ends, when handle fails, or when the node refuses for good, as it does for an expired cursor.
// resume continues behind the last event that was handled.
func (c *Client) Stream(ctx context.Context, cursor string, handle func(exchange.Event) error) (resume string,
	err error) {
	if c.err != nil {
		return cursor, c.err
	}
	for backoff := firstWait; ; backoff = min(2*backoff, c.maxWait) {
		s := eventStream{cursor: cursor, handle: handle}
		a := c.onHost(ctx, func(ctx context.Context, base string) attempt { return s.read(ctx, c, base) })
		if cursor = s.cursor; s.heard {
			backoff = firstWait
		}
		switch {
		case s.failed != nil:
			return cursor, s.failed
		case ctx.Err() != nil:
			return cursor, ctx.Err()
		case !a.again || !c.retry:
			return cursor, a.failure(nil)
		}
		if c.onRetry != nil {
			c.onRetry(*a.err)
		}
		if err := c.wait(ctx, max(a.after, backoff)+rand.N(backoff/4)); err != nil {
			return cursor, err
		}
	}
}

// eventStream is one connection of Stream.
type eventStream struct {
	cursor string
	handle func(exchange.Event) error
	heard  bool  // a frame has arrived
	failed error // of handle
}

func (s *eventStream) read(parent context.Context, c *Client, base string) attempt {
	ctx, cancel := context.WithCancel(parent)
	defer cancel()
	in := call{method: http.MethodGet, path: "/api/v1/events/stream?" + pageQuery(exchange.Page{Cursor: s.cursor})}
	req, err := http.NewRequestWithContext(ctx, in.method, base+in.path, http.NoBody)
	if err != nil {
		return attempt{err: unusable("cannot build the request")}
	}
	req.Header.Set("Accept-Language", c.lang)
	if refused := c.credentials(req, nil); refused != nil {
		return attempt{err: refused}
	}
	endless := *c.http
	endless.Timeout = 0
	res, err := endless.Do(req)
	if err != nil {
		return unreached(parent, in, err)
	}
	defer res.Body.Close()
	silence := time.AfterFunc(streamSilence, cancel)
	defer silence.Stop()
	media := res.Header.Get("Content-Type")
	if res.StatusCode != http.StatusOK {
		body, _ := io.ReadAll(io.LimitReader(res.Body, maxProblem)) // refuse reports a body that is cut short
		a := attempt{response: response{status: res.StatusCode, body: body}, after: retryAfter(res)}
		if a.refuse(in, body, strings.HasPrefix(media, "application/problem+json")); c.sign != nil {
			a.resent(in)
		}
		return a
	}
	if !strings.HasPrefix(media, "text/event-stream") {
		return attempt{err: unreadable(errors.New("the response is not an event stream"))}
	}
	err = readFrames(res.Body, func(id, data string) error {
		silence.Stop() // handle may take its time
		defer silence.Reset(streamSilence)
		return s.frame(id, data)
	})
	a := unreached(parent, in, err)
	// A healthy node ends streams too, and so does handle.
	a.hostDown = !s.heard || errors.Is(context.Cause(parent), errHostReplaced)
	return a
}

func (s *eventStream) frame(id, data string) error {
	if s.heard = true; data != "" {
		var e exchange.Event
		if s.failed = decode([]byte(data), &e); s.failed == nil {
			s.failed = s.handle(e)
		}
	}
	if s.failed == nil && id != "" {
		s.cursor = id
	}
	return s.failed
}

// readFrames calls frame for each complete server-sent event, and returns why the stream ended. The node writes an
// event's data on one line.
func readFrames(r io.Reader, frame func(id, data string) error) error {
	var id, data string
	lines := bufio.NewScanner(r)
	for lines.Scan() {
		switch name, value, _ := strings.Cut(lines.Text(), ":"); {
		case lines.Text() == "":
			if err := frame(id, data); err != nil {
				return err
			}
			id, data = "", ""
		case name == "id":
			id = strings.TrimPrefix(value, " ")
		case name == "data":
			data = strings.TrimPrefix(value, " ")
		}
	}
	return errors.Join(lines.Err(), io.ErrUnexpectedEOF)
}

// DeadLetters returns a page of the events that the system's webhook did not accept.
func (c *Client) DeadLetters(ctx context.Context, p exchange.Page) (page exchange.DeadLetterPage, err error) {
	err = c.get(ctx, call{method: http.MethodGet, path: "/api/v1/events/dead-letters?" + pageQuery(p)}, &page)
	return page, err
}

// Redeliver makes the node send a dead letter once more. It returns nil if the webhook accepted it.
func (c *Client) Redeliver(ctx context.Context, event string) error {
	path := "/api/v1/events/dead-letters/" + url.PathEscape(event) + "/redelivery"
	return c.get(ctx, call{method: http.MethodPost, path: path, writes: true}, &struct{}{})
}

// Discard deletes a dead letter.
func (c *Client) Discard(ctx context.Context, event string) error {
	path := "/api/v1/events/dead-letters/" + url.PathEscape(event)
	return c.get(ctx, call{method: http.MethodDelete, path: path, writes: true}, &struct{}{})
}

// VerifyWebhook reads a webhook request and returns its event, if it was signed with the secret within the last five
// minutes. An event can arrive more than once: skip the ids that you have handled.
func VerifyWebhook(secret string, r *http.Request) (e exchange.Event, err error) {
	verifier, err := standardwebhooks.NewWebhook(strings.TrimSpace(secret))
	if err != nil {
		return e, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "client.VerifyWebhook",
			Msg: "the secret is not whsec_ followed by base64", Hint: "pass one line of the webhook's secret_file"}
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, 64<<10))
	if err == nil {
		err = verifier.Verify(body, r.Header)
	}
	if err == nil {
		err = json.Unmarshal(body, &e)
	}
	if err != nil {
		return exchange.Event{}, &exchange.Error{Kind: exchange.Forged, Code: exchange.CodeSignature, Err: err,
			Op: "client.VerifyWebhook", Msg: "the webhook does not verify", Hint: "check the secret and both clocks"}
	}
	return e, nil
}
