package admin

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

var alice = Principal{Via: SocketUser, Name: "alice"}

func newServer() *Server { return NewServer(slog.New(slog.DiscardHandler)) }

// listen serves h on an admin socket whose caller is alice.
func listen(t *testing.T, h http.Handler) *Client {
	t.Helper()
	dir := t.TempDir()
	l, err := net.Listen("unix", filepath.Join(dir, SocketName))
	if err != nil {
		t.Fatal(err)
	}
	server := &httptest.Server{Listener: l, Config: &http.Server{Handler: h,
		ConnContext: func(ctx context.Context, _ net.Conn) context.Context { return WithPrincipal(ctx, alice) }}}
	server.Start()
	t.Cleanup(server.Close)
	return NewClient(dir)
}

// post sends a request without the client, which would not send a malformed one.
func post(s *Server, by Principal, target, body string) *httptest.ResponseRecorder {
	w, ctx := httptest.NewRecorder(), WithPrincipal(context.Background(), by)
	s.ServeHTTP(w, httptest.NewRequestWithContext(ctx, http.MethodPost, target, strings.NewReader(body)))
	return w
}

func respond[In, Out any](s *Server, op Operation[In, Out], err error) {
	op.Handle(s, func(context.Context, Principal, In) (out Out, _ error) { return out, err })
}

// checkWire checks the request that the client sends for in, and that the handler receives in and the caller.
func checkWire[In, Out any](t *testing.T, op Operation[In, Out], in In, wantTarget, wantBody string) {
	t.Helper()
	s := newServer()
	op.Handle(s, func(ctx context.Context, by Principal, got In) (out Out, _ error) {
		if _, timed := ctx.Deadline(); by != alice || !reflect.DeepEqual(got, in) || timed == op.route.untimed {
			t.Errorf("%s: caller %v, input %v, deadline %t", op.route.path, by, got, timed)
		}
		return out, nil
	})
	c := listen(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil || r.RequestURI != wantTarget || string(body) != wantBody {
			t.Errorf("got %s %q, %v; want %s %q", r.RequestURI, body, err, wantTarget, wantBody)
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		s.ServeHTTP(w, r)
	}))
	if _, err := op.Call(t.Context(), c, in); err != nil {
		t.Errorf("%s: %v", op.route.path, err)
	}
}

func TestWireFormat(t *testing.T) {
	t.Parallel()
	checkWire(t, PublishCatalogue(), None{}, "/catalogue", "")
	checkWire(t, Renew(), true, "/certificates?forget=true", "")
	checkWire(t, ListNotices(), "a&b", "/notices?cursor=a%26b", "")
	checkWire(t, Snapshot(), SnapshotQuery{Rules: true},
		"/standing?catalogue=false&estates=false&rules=true&shares=false&uses=false", "")
	checkWire(t, Erase(), EraseRequest{"7", ledger.EraseCourt, []byte("signed")}, "/erasures?entry=7&reason=court",
		"signed")
	checkWire(t, SubmitOrder(), []byte("\x00order"), "/orders", "\x00order")
	checkWire(t, License(), LicenceAct{ID: "x"}, "/licence", `{"id":"x"}`)
	checkWire(t, Operation[Span, None](ArchiveHashes()), Span{1, 2}, "/archive/hashes?from=1&to=2", "")
	checkWire(t, Operation[ExportRequest, None](Export()), ExportRequest{verify.Range{First: 1, Next: 2}, true},
		"/export?details=true&first=1&next=2", "")
	checkWire(t, Operation[time.Time, None](Disclose()), time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC),
		"/disclosures?since=2026-01-02T00%3A00%3A00Z", "")
}

func TestErrorKinds(t *testing.T) {
	t.Parallel()
	for kind := exchange.Internal; kind <= exchange.Integrity; kind++ {
		failure := fmt.Errorf("show: %w",
			&exchange.Error{Kind: kind, Code: exchange.CodeField, Msg: "no such licence", Hint: "add the field"})
		s := newServer()
		respond(s, License(), failure)
		_, err := License().Call(t.Context(), listen(t, s), LicenceAct{})
		want := &exchange.Error{Kind: kind, Code: exchange.CodeField, Msg: failure.Error(), Hint: "add the field"}
		if got := exchange.AsError(err); !reflect.DeepEqual(got, want) || err.Error() != failure.Error() {
			t.Errorf("got %#v, want %#v", got, want)
		}
	}
}

func TestPlainTextNode(t *testing.T) {
	t.Parallel()
	const text = "no such licence\nadd the field"
	c := listen(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, text, http.StatusConflict)
	}))
	_, err := License().Call(t.Context(), c, LicenceAct{})
	if !exchange.Is(err, exchange.Internal) || err.Error() != text || exchange.AsError(err).Hint != "" {
		t.Errorf("got %#v", err)
	}
}

func TestStoppedNode(t *testing.T) {
	t.Parallel()
	if _, err := ListSystems().Call(t.Context(), NewClient(t.TempDir()), None{}); !errors.Is(err, ErrUnreachable) {
		t.Errorf("got %v", err)
	}
}

func TestOperationOfNewerVersion(t *testing.T) {
	t.Parallel()
	if _, err := Status().Call(t.Context(), listen(t, newServer()), None{}); !errors.Is(err, ErrUnknownOperation) {
		t.Errorf("got %v", err)
	}
}

func TestAccessAndBadInput(t *testing.T) {
	t.Parallel()
	s := newServer()
	respond(s, Suspend(), nil)
	respond(s, Erase(), nil)
	respond(s, SubmitOrder(), nil)
	signer := Principal{Via: Administrator, Name: "owner-1"}
	for _, c := range []struct {
		by           Principal
		target, body string
		want         int
	}{
		{alice, "/suspensions", "{}", http.StatusOK},
		{signer, "/suspensions", "{}", http.StatusOK},
		{Principal{}, "/suspensions", "{}", http.StatusForbidden},
		{signer, "/orders", "", http.StatusForbidden},
		{alice, "/suspensions", "{", http.StatusBadRequest},
		{alice, "/suspensions", strings.Repeat(" ", maxBody) + "{}", http.StatusBadRequest},
		{alice, "/erasures?entry=1&reason=unknown", "", http.StatusBadRequest},
		{alice, "/orders", strings.Repeat("x", governance.MaxOrder+1), http.StatusRequestEntityTooLarge},
	} {
		if w := post(s, c.by, c.target, c.body); w.Code != c.want {
			t.Errorf("%s by %v: %d %q, want %d", c.target, c.by, w.Code, w.Body, c.want)
		}
	}
}

func TestDownload(t *testing.T) {
	t.Parallel()
	const size = 1 << 20
	download := func(content string, failure error) (Saved, int, error) {
		s := newServer()
		Backup().Handle(s, func(_ context.Context, _ Principal, _ BackupRequest, w io.Writer) (Saved, error) {
			_, err := io.Copy(w, strings.NewReader(content))
			return Saved{Entries: 7}, errors.Join(err, failure)
		})
		var file bytes.Buffer
		saved, err := Backup().Call(t.Context(), listen(t, s), BackupRequest{}, &file)
		return saved, file.Len(), err
	}
	content, failure := strings.Repeat("x", size), &exchange.Error{Kind: exchange.Unavailable, Msg: "no keys"}
	if saved, n, err := download(content, nil); err != nil || n != size || saved.Entries != 7 {
		t.Errorf("success: %+v, %d bytes, %v", saved, n, err)
	}
	if _, n, err := download("", failure); !exchange.Is(err, exchange.Unavailable) || n != 0 {
		t.Errorf("failure before the first byte: %d bytes, %v", n, err)
	}
	for _, cause := range []string{"no keys", "规则\n\x7f", strings.Repeat("<", 2*maxTrailer)} {
		failure.Msg = cause
		for _, sent := range []string{"x", content} {
			_, _, err := download(sent, failure)
			if !exchange.Is(err, exchange.Unavailable) || !strings.Contains(err.Error(), fmt.Sprintf("%.99s", cause)) {
				t.Errorf("failure after %d bytes: %.200v", len(sent), err)
			}
		}
	}
}

func TestDownloadNeverEndsInBareEOF(t *testing.T) {
	t.Parallel()
	for _, sent := range []int{0, 1 << 20} {
		s := newServer()
		Backup().Handle(s, func(_ context.Context, _ Principal, _ BackupRequest, w io.Writer) (Saved, error) {
			_, _ = w.Write(make([]byte, sent))
			panic("damaged page")
		})
		stops := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write(make([]byte, sent))
			panic(http.ErrAbortHandler)
		})
		for want, node := range map[string]http.Handler{"damaged page": s, "the node closed the connection": stops} {
			_, err := Backup().Call(t.Context(), listen(t, node), BackupRequest{}, io.Discard)
			if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "EOF") {
				t.Errorf("after %d bytes: got %v, want %q", sent, err, want)
			}
		}
	}
}

// A client that reads no trailers, such as curl, must not take half a file for the whole.
func TestFailedDownloadIsAbortedForPlainClients(t *testing.T) {
	t.Parallel()
	s := newServer()
	Backup().Handle(s, func(_ context.Context, _ Principal, _ BackupRequest, w io.Writer) (Saved, error) {
		_, err := w.Write(make([]byte, 1<<20))
		return Saved{}, errors.Join(err, errors.New("failure"))
	})
	c := listen(t, s)
	for _, accept := range []string{"*/*", jsonType} {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://node/backup", strings.NewReader("{}"))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Accept", accept)
		resp, err := c.http.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := readBody(resp); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("with Accept: %s: got %v", accept, err)
		}
	}
}

// FuzzAttachment checks that no file content is mistaken for part of the form in front of it.
func FuzzAttachment(f *testing.F) {
	for _, seed := range []string{"", "\n {}", strings.Repeat("%PDF", 1000)} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		var got Attachment
		c := attachmentBody()
		body, err := c.encode(Attachment{Content: bytes.NewReader(content)}, nil)
		if err := errors.Join(err, c.decode(&got, nil, body)); err != nil {
			t.Fatal(err)
		}
		if read, err := io.ReadAll(got.Content); err != nil || !bytes.Equal(read, content) {
			t.Errorf("got %q, %v", read, err)
		}
	})
}
