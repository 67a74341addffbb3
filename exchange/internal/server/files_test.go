package server_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

// letters is a copy of a file, as the broker gives it.
type letters struct {
	err  error
	then func() // while it is on its way
}

func (letters) Size() int64 { return 26 }
func (letters) Tag() string { return "letters" }

func (l letters) WriteFrom(_ context.Context, w io.Writer, from int64) error {
	if l.err != nil {
		_, _ = io.WriteString(w, "ab")
		return l.err
	}
	if l.then != nil {
		l.then()
	}
	_, err := io.WriteString(w, "abcdefghijklmnopqrstuvwxyz"[from:])
	return err
}

func (f *fake) Copy(_ context.Context, system, _ string, field exchange.Field) (server.Copy, error) {
	f.system, f.reason = system, string(field)
	return f.file, f.err
}

func TestFile(t *testing.T) {
	t.Parallel()
	const path = "/api/v1/exchanges/" + someID + "/files/scan"
	for want, c := range map[string]struct {
		asked  string
		status int
		at     string
	}{
		"abcdefghijklmnopqrstuvwxyz": {"", http.StatusOK, ""},
		"xyz":                        {"bytes=23-", http.StatusPartialContent, "bytes 23-25/26"},
	} {
		r := newRig(t)
		w := r.call(t, "GET", path, "", "Range", c.asked)
		if w.Code != c.status || w.Body.String() != want || w.Header().Get("Content-Range") != c.at || r.reason != "scan" || w.Header().Get("ETag") != `"letters"` {
			t.Errorf("%q: %d %s %v", c.asked, w.Code, w.Body, w.Header())
		}
	}
	for _, other := range []string{"bytes=0-3", "bytes=-3", "bytes=3-4,7-", "lines=3-", "bytes=x-", "bytes=--3-"} {
		if w := newRig(t).call(t, "GET", path, "", "Range", other); w.Code != http.StatusOK || w.Body.Len() != 26 {
			t.Errorf("%q: %d %s", other, w.Code, w.Body)
		}
	}
	if w := newRig(t).call(t, "GET", path, "", "Range", "bytes=26-"); w.Code != http.StatusBadRequest {
		t.Errorf("behind the end: %d %s", w.Code, w.Body)
	}
	if w := newRig(t).call(t, "GET", strings.Replace(path, "scan", "..%2f..%2fetc", 1), ""); w.Code != http.StatusBadRequest && w.Code != http.StatusNotFound {
		t.Errorf("another path: %d %s", w.Code, w.Body)
	}
	r := newRig(t)
	r.file.err = &exchange.Error{Kind: exchange.Denied, Code: exchange.DenyWithdrawn}
	if w := r.call(t, "GET", path, ""); w.Body.String() != "ab" || !strings.Contains(r.log.String(), string(exchange.DenyWithdrawn)) {
		t.Errorf("withdrawn on the way: %s, and in the log %s", w.Body, r.log)
	}
}

// TestFilesLeaveRoom: whoever fetches files, and takes them slowly, keeps nobody from asking.
func TestFilesLeaveRoom(t *testing.T) {
	t.Parallel()
	const path = "/api/v1/exchanges/" + someID + "/files/scan"
	r := newRig(t, func(c *server.Config) { c.MaxInFlight = 16 })
	under := 0
	r.file.then = func() {
		under++
		last := under == 2
		if w := r.call(t, "GET", path, ""); last && (w.Code != http.StatusServiceUnavailable || problemOf(t, w).Code != exchange.CodeBusy) {
			t.Errorf("a third file at once: %d", w.Code)
		}
		if w := r.call(t, "POST", "/api/v1/exchanges", question); w.Code != http.StatusOK {
			t.Errorf("a question under %d files: %d %s", under, w.Code, w.Body)
		}
	}
	if w := r.call(t, "GET", path, ""); w.Code != http.StatusOK || under != 2 {
		t.Errorf("%d, and %d files at once", w.Code, under)
	}
	r.file.then = nil
	if w := r.call(t, "GET", path, ""); w.Code != http.StatusOK {
		t.Errorf("afterwards: %d", w.Code)
	}
}

func (f *fake) Upload(_ context.Context, system string, form exchange.FileForm) (exchange.Upload, error) {
	f.system, f.reason = system, form.Hash
	return exchange.Upload{ID: someID, Pieces: form.Pieces()}, f.err
}

func (f *fake) Receive(_ context.Context, system, id string, n int, piece []byte) (exchange.Upload, error) {
	f.system, f.reason = system, string(piece[:min(4, len(piece))])
	return exchange.Upload{ID: id, Pieces: 2, Received: n + 1, Value: "v"}, f.err
}

func TestUpload(t *testing.T) {
	t.Parallel()
	const path, binary = "/api/v1/files/" + someID + "/pieces/1", "application/octet-stream"
	form := `{"subject":{"kind":"person","id":"` + subject + `"},"item":"civil/marriage-record","sm3":"` + strings.Repeat("ab", 32) + `","size":1048577}`
	r := newRig(t)
	if w := r.call(t, "POST", "/api/v1/files", form); w.Code != http.StatusOK || r.reason != strings.Repeat("ab", 32) || r.system != "portal" || !strings.Contains(w.Body.String(), `"pieces":2`) {
		t.Errorf("%d %s", w.Code, w.Body)
	}
	if w := r.call(t, "PUT", path, "%PDF", "Content-Type", binary); w.Code != http.StatusOK || r.reason != "%PDF" || !strings.Contains(w.Body.String(), `"received":2`) {
		t.Errorf("%d %s", w.Code, w.Body)
	}
	if w := r.call(t, "PUT", path, strings.Repeat("x", exchange.PieceSize), "Content-Type", binary); w.Code != http.StatusOK {
		t.Errorf("a whole piece: %d %s", w.Code, w.Body)
	}
	for name, c := range map[string]struct {
		method, path, body, media string
		status                    int
	}{
		"a byte more":         {"PUT", path, strings.Repeat("x", exchange.PieceSize+1), binary, http.StatusRequestEntityTooLarge},
		"a long form":         {"POST", "/api/v1/files", strings.Repeat(" ", 64<<10) + form, "application/json", http.StatusRequestEntityTooLarge},
		"JSON":                {"PUT", path, "{}", "application/json", http.StatusUnsupportedMediaType},
		"before the first":    {"PUT", strings.Replace(path, "/1", "/-1", 1), "x", binary, http.StatusBadRequest},
		"a path":              {"PUT", strings.Replace(path, someID, "..", 1), "x", binary, http.StatusNotFound},
		"longer than allowed": {"POST", "/api/v1/files", strings.Replace(form, "1048577", "536870913", 1), "application/json", http.StatusBadRequest},
		"no hash":             {"POST", "/api/v1/files", strings.Replace(form, "ab", "AB", 1), "application/json", http.StatusBadRequest},
		"nobody":              {"POST", "/api/v1/files", strings.Replace(form, subject, "", 1), "application/json", http.StatusBadRequest},
	} {
		if w := newRig(t).call(t, c.method, c.path, c.body, "Content-Type", c.media); w.Code != c.status {
			t.Errorf("%s: %d %s", name, w.Code, w.Body)
		}
	}
}
