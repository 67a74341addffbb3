package webhook

import (
	"context"
	"encoding/base64"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/records"
)

var secret = "whsec_" + base64.StdEncoding.EncodeToString([]byte(strings.Repeat("k", 32)))

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func load(t *testing.T, url string) *Target {
	file := filepath.Join(t.TempDir(), "secret")
	check(t, os.WriteFile(file, []byte(secret+"\r\n"), 0o600))
	target, err := Config{URL: url, SecretFile: file}.Load()
	check(t, err)
	return target
}

func TestConfig(t *testing.T) {
	t.Parallel()
	for url, want := range map[string]string{
		"https://cases.example/hook?token=hidden": "", "http://127.0.0.1:8080/": "", "http://[::1]/": "",
		"http://cases.example/?token=hidden": "must use https", "https://a:hidden@cases.example/": "user name",
		"cases.example/hidden": "form", "ftp://cases.example/": "form", "": "form",
	} {
		err := Config{URL: url, SecretFile: "file"}.Check()
		if (err == nil) != (want == "") || err != nil && (!strings.Contains(err.Error(), want) ||
			strings.Contains(err.Error(), "hidden")) {
			t.Errorf("%q: got %v, want %q", url, err, want)
		}
	}
}

func FuzzSecrets(f *testing.F) {
	for _, seed := range []string{"", secret, secret + "\n" + secret, strings.Repeat(secret+" ", 3),
		secret[6:], "whsec_AAAA"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, file string) {
		signers, err := parseSecrets([]byte(file))
		if err == nil && (len(signers) != strings.Count(file, "whsec_") || len(signers) > 2 || len(file) < 38) {
			t.Errorf("accepted %d secrets in %q", len(signers), file)
		}
		if err != nil && strings.Contains(err.Error(), secret[6:]) {
			t.Errorf("the error quotes the secret: %v", err)
		}
	})
}

func TestRedirectIsAFailure(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/moved" {
			http.Redirect(w, r, "/moved", http.StatusTemporaryRedirect)
		}
	}))
	defer server.Close()
	err := load(t, server.URL).post(t.Context(), exchange.Event{}, time.Now())
	if err != (statusError{status: http.StatusTemporaryRedirect}) {
		t.Errorf("got %v", err)
	}
}

// memory is a store without goroutines or files, for the fake clock of synctest.
type memory struct {
	records.Store
	mu   sync.Mutex
	rows map[string][]byte
}

func (m *memory) Update(changes []records.Change) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, c := range changes {
		if m.rows[c.Kind+"/"+string(c.Key)] = c.Value; c.Delete {
			delete(m.rows, c.Kind+"/"+string(c.Key))
		}
	}
	return nil
}

func (m *memory) Delete(kind string, key []byte) error {
	return m.Update([]records.Change{{Kind: kind, Key: key, Delete: true}})
}

func (m *memory) Get(kind string, key []byte) ([]byte, bool, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	value, ok := m.rows[kind+"/"+string(key)]
	return value, ok, nil
}

func (m *memory) Each(kind string, fn func(key, value []byte) error) error {
	m.mu.Lock()
	rows := maps.Clone(m.rows)
	m.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		if key, ok := strings.CutPrefix(name, kind+"/"); ok {
			if err := fn([]byte(key), rows[name]); err != nil {
				return err
			}
		}
	}
	return nil
}

// scripted answers every request with one status, and notes the attempts.
type scripted struct {
	mu         sync.Mutex
	status     int
	retryAfter string
	attempts   []string // event ids
}

func (s *scripted) RoundTrip(r *http.Request) (*http.Response, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.attempts = append(s.attempts, r.Header.Get("Webhook-Id"))
	return &http.Response{StatusCode: s.status, Header: http.Header{"Retry-After": {s.retryAfter}},
		Body: io.NopCloser(strings.NewReader(""))}, nil
}

// during answers with a status for a time, and returns the attempts in it.
func (s *scripted) during(d time.Duration, status int, retryAfter string, start func()) []string {
	s.mu.Lock()
	s.status, s.retryAfter, s.attempts = status, retryAfter, nil
	s.mu.Unlock()
	start()
	time.Sleep(d) // on the fake clock
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.attempts
}

func TestRetrySchedule(t *testing.T) {
	t.Parallel()
	keys, err := keyring.Generate(gm.Emmansun())
	check(t, err)
	target, script := load(t, "https://cases.example/"), &scripted{}
	target.client.Transport = script // no socket is opened
	synctest.Test(t, func(t *testing.T) {
		var logged strings.Builder
		db, log := records.NewDB(&memory{rows: map[string][]byte{}}, keys), slog.New(slog.NewTextHandler(&logged, nil))
		journal, err := event.Open(event.Config{DB: db, Engine: gm.Emmansun(), Clock: time.Now, Log: log})
		check(t, err)
		d, err := Open(journal, db, time.Now, log)
		check(t, err)
		emit := func() { check(t, journal.Commit([]event.Draft{{Audience: event.Asker("a")}})) }
		subscribe := func() {
			check(t, d.Subscribe([]Subscriber{{event.Reader{System: "a", Scopes: []string{"exchange"}}, target,
				time.Now().Add(4 * 24 * time.Hour)}}))
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go d.Run(ctx)
		want := func(what string, attempts []string, least, most, backlog, dead int) {
			t.Helper()
			if s := d.Stats()["a"]; len(attempts) < least || len(attempts) > most || s.Backlog != backlog ||
				s.DeadLetters != dead {
				t.Errorf("%s: %d attempts, %+v", what, len(attempts), s)
			}
		}

		want("before the webhook", script.during(time.Hour, 200, "", func() { emit(); subscribe() }), 0, 0, 0, 0)
		attempts := script.during(time.Hour, 503, "", func() { emit(); emit() })
		want("backoff", attempts, 12, 16, 2, 0)
		if len(slices.Compact(attempts)) != 1 {
			t.Error("the second event overtook the first")
		}
		want("Retry-After", script.during(90*time.Minute, 429, "3600", subscribe), 2, 2, 2, 0)
		want("gone", script.during(24*time.Hour, 410, "", subscribe), 1, 1, 2, 0)
		want("given up", script.during(48*time.Hour, 500, "", subscribe), 200, 300, 0, 2)
		want("recovered", script.during(time.Second, 204, "", emit), 1, 1, 0, 2)
		time.Sleep(deadLetterLife)
		want("expired access", script.during(time.Hour, 200,
			"", func() { check(t, d.Expire(ctx)); emit() }), 0, 0, 1, 0)
		want("gone for good", script.during(73*time.Hour, 410, "", func() { subscribe(); emit() }), 1, 1, 0, 2)
		want("still gone", script.during(73*time.Hour, 200, "", emit), 0, 0, 0, 3)

		emit()
		cancel()
		time.Sleep(2 * event.Retention)
		want("expiry before the workers start", script.during(time.Second, 200, "", func() {
			subscribe()
			check(t, journal.ExpireFor(t.Context(), d.Consumers()...))
			go d.Run(t.Context())
		}), 1, 1, 0, 3)

		script.during(time.Second, 410, "", emit)
		check(t, d.Subscribe(nil))
		if !strings.Contains(logged.String(), `they will expire" system=a events=1`) {
			t.Error("removing a webhook with a backlog is not logged")
		}
	})
}

// slowCommit shows a change to readers before its commit returns, as bbolt does during its last sync.
type slowCommit struct {
	*memory
	written, synced chan struct{}
}

func (s slowCommit) Update(changes []records.Change) error {
	err := s.memory.Update(changes)
	close(s.written)
	<-s.synced
	return err
}

func TestListedDeadLetterIsCounted(t *testing.T) {
	t.Parallel()
	keys, err := keyring.Generate(gm.Emmansun())
	check(t, err)
	store := slowCommit{&memory{rows: map[string][]byte{}}, make(chan struct{}), make(chan struct{})}
	d, err := Open(nil, records.NewDB(store, keys), time.Now, slog.New(slog.DiscardHandler))
	check(t, err)
	buried := make(chan error, 1)
	go func() { buried <- d.bury("a", exchange.Event{ID: "1", Cursor: "1"}, errAccessEnded) }()
	<-store.written
	if got := d.Stats()["a"].DeadLetters; got != 0 { // and a scrape does not wait for the disk
		t.Errorf("%d dead letters are counted before the commit has returned", got)
	}

	// A correct listing waits for the commit. The timer only releases it; a slow machine cannot fail the test.
	time.AfterFunc(20*time.Millisecond, func() { close(store.synced) })
	page, err := d.DeadLetters("a", exchange.Page{})
	check(t, err)
	if listed, counted := len(page.DeadLetters), d.Stats()["a"].DeadLetters; listed != 1 || counted != 1 {
		t.Errorf("%d dead letters are listed and %d counted, want 1 and 1", listed, counted)
	}
	check(t, <-buried)
}
