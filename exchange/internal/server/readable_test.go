package server_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

type readableFunc func() ([]byte, error)

func (f readableFunc) ReadableCopy(context.Context, string, string, exchange.Field) ([]byte, error) {
	return f()
}

func TestReadableFile(t *testing.T) {
	t.Parallel()
	const path = "/api/v1/exchanges/" + someID + "/files/scan/readable"
	with := func(f readableFunc) *rig { return newRig(t, func(c *server.Config) { c.ReadableCopies = f }) }
	if w := newRig(t).call(t, "GET", path, ""); w.Code != http.StatusNotFound {
		t.Errorf("without a backend: %d", w.Code)
	}
	w := with(func() ([]byte, error) {
		return nil, &exchange.Error{Kind: exchange.Unsupported, Code: exchange.CodeDocument, Msg: "damaged"}
	}).call(t, "GET", path, "")
	if w.Code != http.StatusUnsupportedMediaType || problemOf(t, w).Detail != "damaged" {
		t.Errorf("a damaged document: %d %s", w.Code, w.Body)
	}

	var r *rig
	atOnce := 0
	r = with(func() ([]byte, error) {
		atOnce++
		if w := r.call(t, "GET", path, ""); w.Code != http.StatusOK && problemOf(t, w).Code != exchange.CodeBusy {
			t.Errorf("beside %d others: %d %s", atOnce, w.Code, w.Body)
		}
		return []byte("archive"), nil
	})
	for range 2 { // the first round frees its places
		atOnce = 0
		w = r.call(t, "GET", path, "", "Range", "bytes=3-")
		if w.Code != http.StatusOK || w.Body.String() != "archive" || atOnce != 2 {
			t.Errorf("%d %q, with %d at once", w.Code, w.Body, atOnce)
		}
	}
	if !strings.Contains(r.log.String(), `"status":200`) {
		t.Errorf("the log lacks the status of a download: %s", r.log)
	}
}
