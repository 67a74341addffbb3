package stamping

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/rfc3161"
	"xinqiao/crypto/rfc3161/tsatest"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
	"xinqiao/ledger/store"
	"xinqiao/ledger/timestamp"
)

// A world is a node's ledger, store and clock, with a server for the authority.
type world struct {
	*merkle.Tree
	*Stamper
	t        *testing.T
	store    *store.Store
	settings *Authority
	behind   uint64 // how many entries the checkpoint lacks
	hold     error

	elapsed atomic.Int64
	handler atomic.Pointer[http.Handler]
}

type disk struct{ *store.Store }

func (d disk) Update(changes []records.Change) error {
	var list []store.Record
	for _, c := range changes {
		list = append(list, store.Record(c))
	}
	return d.Store.Update(list)
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func start() time.Time { return time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC) }

func newWorld(t *testing.T) *world {
	w := &world{Tree: merkle.New(gm.Emmansun()), t: t,
		store: must(store.Open(filepath.Join(t.TempDir(), "ledger.db"), store.Options{}))}
	t.Cleanup(func() { must(0, w.store.Close()) })
	server := httptest.NewServer(w)
	t.Cleanup(server.Close)
	w.settings = &Authority{URL: server.URL + "/?key=hidden", Root: filepath.Join(t.TempDir(), "root.pem")}
	w.restart()
	return w
}

func (w *world) restart() {
	w.Stamper = New(Config{Authority: w.settings, Ledger: w, DB: records.NewDB(disk{w.store}, nil),
		Engine: gm.Emmansun(), Clock: w.now, Log: slog.New(slog.DiscardHandler),
		CheckHold: func() error { return w.hold }})
}

func (w *world) now() time.Time                      { return start().Add(time.Duration(w.elapsed.Load())) }
func (w *world) serve(h http.Handler)                { w.handler.Store(&h) }
func (w *world) Origin() string                      { return "example.org/ledger" }
func (w *world) Root(size uint64) (gm.Digest, error) { return w.RootAt(size) }
func (w *world) grow()                               { w.Append(gm.Emmansun().Sum(fmt.Append(nil, w.Size()))) }
func (w *world) count() uint64                       { return must(w.stamps.history()).Count }

func (w *world) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	(*w.handler.Load()).ServeHTTP(out, r)
}

func (w *world) head(size uint64) checkpoint.Checkpoint {
	return checkpoint.Checkpoint{Origin: w.Origin(), Size: size, Root: must(w.Root(size))}
}

func (w *world) Checkpoint() (uint64, []byte, error) {
	size := w.Size() - w.behind
	if size == 0 {
		return 0, nil, ledger.ErrNotFound
	}
	cosignatures := []checkpoint.Cosignature{{Name: "gongan", Time: start()}}
	return size, checkpoint.Note{Checkpoint: w.head(size), Cosignatures: cosignatures}.Encode(), nil
}

// trust starts an authority, and makes it the only one that the node trusts.
func (w *world) trust(c tsatest.Config) *tsatest.Authority {
	c.Now = w.now
	a := tsatest.New(c)
	must(0, os.WriteFile(w.settings.Root, a.Root, 0o600))
	w.serve(a)
	return a
}

// after runs the job once after some time, and checks how many stamps there are then.
func (w *world) after(d time.Duration, want uint64, what string) {
	w.t.Helper()
	w.elapsed.Add(int64(d))
	if err := w.stampIfDue(w.t.Context()); err != nil || w.count() != want {
		w.t.Fatalf("%s: %d stamps, want %d: %v", what, w.count(), want, err)
	}
}

func (w *world) date(entry uint64, roots ...[]byte) timestamp.Result {
	file := must(timestamp.Parse(must(w.Timestamp(w.t.Context(), w.Size(), entry))))
	return file.Verify(gm.Emmansun(), w.head(w.Size()), entry, must(rfc3161.ParseRoots(roots...)), w.now())
}

func (w *world) refuses(size, entry uint64, code exchange.Code, text string) {
	w.t.Helper()
	_, err := w.Timestamp(w.t.Context(), size, entry)
	if err == nil || exchange.AsError(err).Code != code || !strings.Contains(err.Error(), text) {
		w.t.Errorf("entry %d of %d: %v, want %s with %q", entry, size, err, code, text)
	}
}

func TestHeldAuthorityIsNotAsked(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.trust(tsatest.Config{})
	w.grow()
	w.hold = errors.New("on hold")
	if err := w.stampIfDue(t.Context()); !errors.Is(err, w.hold) || w.count() != 0 || w.Status().Error != "on hold" {
		t.Errorf("%d stamps, %+v: %v", w.count(), w.Status(), err)
	}
	w.hold = nil
	w.after(retryAfter, 1, "after the confirmation")
}

func TestSchedule(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	a := w.trust(tsatest.Config{NotAfter: start().AddDate(0, 0, 5)})
	w.after(0, 0, "before the first checkpoint")
	w.grow()
	w.after(0, 1, "the first checkpoint")
	w.grow()
	w.after(59*time.Minute, 1, "within the interval")
	w.refuses(2, 1, exchange.CodeNotStamped, "due at 2027-01-01T09:00:00+08:00")
	w.refuses(2, 2, exchange.CodeField, "does not have entry 2")
	w.refuses(3, 0, exchange.CodeNotFound, "this node's ledger only 2")
	w.after(time.Minute, 2, "after the interval")
	w.after(23*time.Hour, 2, "idle for less than a day")
	w.after(time.Hour, 3, "idle for a day")
	w.after(48*time.Hour, 4, "idle for two more days")
	w.after(time.Hour, 5, "idle in the certificate's last two days")

	w.restart()
	w.behind = 1
	w.after(time.Hour, 5, "a checkpoint older than the newest stamp")
	if s := w.Status(); s.Error != "" || !s.Newest.Equal(w.now().Add(-time.Hour)) ||
		!s.Expires.Equal(start().AddDate(0, 0, 5)) {
		t.Errorf("the status after a restart: %+v", s)
	}
	w.behind = 0
	w.after(0, 6, "the checkpoint has caught up")

	w.settings = nil
	w.restart()
	w.Run(t.Context()) // returns at once
	w.grow()
	w.refuses(3, 2, exchange.CodeNoStamps, "no time-stamping authority")
	if got := w.date(1, a.Root); !got.NoLaterThan.Equal(start().Add(time.Hour)) {
		t.Errorf("an earlier stamp, without an authority: %+v", got)
	}
}

func TestIdleLedgerIsDatedAfterTenYearsAndThreeAuthorities(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.grow()
	var roots [][]byte
	for i, algorithm := range []tsatest.Algorithm{tsatest.ECDSA, tsatest.SM2, tsatest.RSA} {
		roots = append(roots, w.trust(tsatest.Config{Algorithm: algorithm, NotAfter: w.now().AddDate(4, 0, 0)}).Root)
		w.settings.Hash = []string{"", "sm3", "sha512"}[i]
		w.restart()
		w.after(0, w.count()+1, "a new authority")
		for range 7 {
			w.after(175*24*time.Hour, w.count()+1, "a renewal")
		}
	}
	got := w.date(0, roots...)
	if w.now().Year() != 2037 || got.Verdict != timestamp.Valid || !got.NoLaterThan.Equal(start()) ||
		got.Renewals != 2 {
		t.Errorf("at %v: %+v", w.now(), got)
	}
}

func TestFaultyAuthorityStoresNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	a := w.trust(tsatest.Config{})
	reply := func(to func(request []byte) []byte) http.HandlerFunc {
		return func(out http.ResponseWriter, r *http.Request) { out.Write(to(must(io.ReadAll(r.Body)))) }
	}
	changed := func(data []byte, fromEnd int) []byte {
		data[len(data)-fromEnd] ^= 1
		return data
	}
	status := func(code int) http.HandlerFunc {
		return func(out http.ResponseWriter, _ *http.Request) { out.WriteHeader(code) }
	}
	trusted := func(offset, accuracy time.Duration) http.Handler {
		other := tsatest.New(tsatest.Config{Now: func() time.Time { return w.now().Add(offset) }, Accuracy: accuracy,
			Name: fmt.Sprint("TSA ", offset)})
		must(0, os.WriteFile(w.settings.Root, append(must(os.ReadFile(w.settings.Root)), other.Root...), 0o600))
		return other
	}
	for _, c := range []struct {
		name    string
		handler http.Handler
		cause   string
		text    string
	}{
		{"broken connection", reply(func([]byte) []byte { panic(http.ErrAbortHandler) }), "unreachable", "is unavailable"},
		{"server error", status(http.StatusBadGateway), "unreachable", "502"},
		{"wrong password", status(http.StatusUnauthorized), "rejected", "401"},
		{"redirect", http.RedirectHandler("/elsewhere", http.StatusTemporaryRedirect), "rejected", "307"},
		{"rejection", reply(func([]byte) []byte { return tsatest.Rejection("no credit") }), "rejected", "no credit"},
		{"web page", reply(func([]byte) []byte { return []byte("<html>") }), "invalid", "invalid"},
		{"large reply", reply(func([]byte) []byte { return make([]byte, 1<<20) }), "invalid", "larger than"},
		{"imprint", reply(func(r []byte) []byte { return a.Reply(changed(r, 20)) }), "invalid", "other data"},
		{"nonce", reply(func(r []byte) []byte { return a.Reply(changed(r, 4)) }), "invalid", "nonce"},
		{"signature", reply(func(r []byte) []byte { return changed(a.Reply(r), 1) }), "invalid", "signature"},
		{"other signer", tsatest.New(tsatest.Config{Now: w.now}), "untrusted", "no trusted root"},
		{"early", trusted(-2*time.Minute, 0), "clock", "tolerance"},
		{"late", trusted(2*time.Minute, 0), "clock", "tolerance"},
		{"inaccurate", trusted(0, time.Hour), "clock", "tolerance"},
	} {
		w.grow()
		w.serve(c.handler)
		w.elapsed.Add(int64(retryAfter))
		before := w.Status().Failures[c.cause]
		err := w.stampIfDue(t.Context())
		s := w.Status()
		if err == nil || s.Failures[c.cause] != before+1 || !strings.Contains(s.Error, c.text) || w.count() != 0 {
			t.Errorf("%s: %d stamps, %+v, want the cause %s with %q", c.name, w.count(), s, c.cause, c.text)
		}
		if strings.Contains(s.Error, "hidden") {
			t.Errorf("%s: the error quotes the URL: %s", c.name, s.Error)
		}
	}
	w.refuses(1, 0, exchange.CodeNotStamped, "the last attempt failed")
	w.serve(a)
	w.after(retryAfter-time.Second, 0, "before the retry")
	w.after(time.Second, 1, "the retry")
	if s := w.Status(); s.Error != "" {
		t.Errorf("after the retry: %+v", s)
	}
}

func TestHangingAuthority(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	a := w.trust(tsatest.Config{})
	w.grow()
	w.after(0, 1, "the first checkpoint")
	hanging := make(chan struct{}, 2)
	w.serve(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		must(io.ReadAll(r.Body))
		hanging <- struct{}{}
		<-r.Context().Done()
	}))

	w.restart()
	w.timeout = time.Hour
	ctx, stop := context.WithCancel(t.Context())
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		w.Run(ctx)
	}()
	<-hanging
	if got := w.date(0, a.Root); got.Verdict != timestamp.Valid || !w.Status().Newest.Equal(start()) {
		t.Errorf("while the authority hangs: %+v, %+v", got, w.Status())
	}
	stop()
	<-stopped

	w.restart()
	w.timeout = time.Millisecond
	if err := w.stampIfDue(t.Context()); err == nil || w.Status().Failures["unreachable"] != 1 || w.count() != 1 {
		t.Errorf("after the timeout: %d stamps, %+v", w.count(), w.Status())
	}
}

func TestRequestHasOnlyCredentialsAndAHash(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	a := w.trust(tsatest.Config{})
	w.grow()
	type request struct {
		authorization string
		body          []byte
	}
	requests := make(chan request, 1)
	server := httptest.NewTLSServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		body := must(io.ReadAll(r.Body))
		requests <- request{r.Header.Get("Authorization"), body}
		out.Write(a.Reply(body))
	}))
	defer server.Close()
	ca := filepath.Join(t.TempDir(), "ca.pem")
	must(0, os.WriteFile(ca, server.Certificate().Raw, 0o600))
	secret := filepath.Join(t.TempDir(), "secret")
	must(0, os.WriteFile(secret, []byte("secret\r\n"), 0o600))
	for want, settings := range map[string]*Authority{
		"Basic dXNlcjpzZWNyZXQ=": {URL: server.URL, Root: w.settings.Root, CA: ca, User: "user", PasswordFile: secret},
		"Bearer secret":          {URL: server.URL, Root: w.settings.Root, CA: ca, TokenFile: secret},
	} {
		w.settings = settings
		w.restart()
		w.after(0, w.count()+1, want)
		got := <-requests
		hash := sha256.Sum256(must(w.stamps.read(w.count() - 1)).Statement)
		const framing = 38 // version, algorithm, nonce and the flag that asks for the certificate
		if got.authorization != want || !bytes.Contains(got.body, hash[:]) || len(got.body) > len(hash)+framing {
			t.Errorf("got %q with %x, want %q with the hash %x", got.authorization, got.body, want, hash)
		}
	}
}

func TestSettings(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*Authority){
		"":                          func(*Authority) {},
		"timestamps.url: want":      func(a *Authority) { a.URL = "tsa.example" },
		"contains a user name":      func(a *Authority) { a.URL = "https://user:secret@tsa.example" },
		"root is missing":           func(a *Authority) { a.Root = "" },
		"want 1s to 24h":            func(a *Authority) { a.Interval = 25 * time.Hour },
		"go together":               func(a *Authority) { a.Cert = "cert.pem" },
		"either user or token_file": func(a *Authority) { a.User = "user"; a.PasswordFile = "password" },
		"need an https url":         func(a *Authority) { a.URL = "http://tsa.example" },
		"unknown hash function":     func(a *Authority) { a.Hash = "sha1" },
		"not an object identifier":  func(a *Authority) { a.Policy = "gold" },
	} {
		a := Authority{URL: "https://tsa.example", Root: "root.pem", TokenFile: "token"}
		change(&a)
		if err := a.Check(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %q", a, err, want)
		}
	}
}
