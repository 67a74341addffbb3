package service_test

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/internal/supply/source/service"
	"xinqiao/exchange/testkit/loopback"
)

// registry is a department's own HTTPS service.
type registry struct {
	t    *testing.T
	srv  *httptest.Server
	addr string // the same after every start

	mu      sync.Mutex // protects what follows
	records map[string][]map[string]any
	slow    chan struct{} // closed when it answers again; nil while it does
}

func newRegistry(t *testing.T) *registry {
	t.Helper()
	ports, err := loopback.Claim(1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ports.Close() })
	r := &registry{t: t, addr: ports.Addrs[0], records: map[string][]map[string]any{}}
	r.start()
	t.Cleanup(r.stop)
	return r
}

func (r *registry) start() {
	l, err := net.Listen("tcp", r.addr)
	if err != nil {
		r.t.Fatal(err)
	}
	r.srv = &httptest.Server{Listener: l, Config: &http.Server{Handler: http.HandlerFunc(r.marriages), ErrorLog: log.New(io.Discard, "", 0)}}
	r.srv.StartTLS()
}

func (r *registry) stop() {
	r.srv.CloseClientConnections()
	r.srv.Close()
}

// marriages answers as many such services do: a code, and a list in "data".
func (r *registry) marriages(w http.ResponseWriter, req *http.Request) {
	r.mu.Lock()
	slow := r.slow
	found := r.records[strings.TrimPrefix(req.URL.Path, "/api/v1/marriages/")]
	r.mu.Unlock()
	if slow != nil {
		select {
		case <-slow:
		case <-req.Context().Done():
		}
	}
	w.Header().Set("Content-Type", "application/json;charset=UTF-8")
	answer := map[string]any{"code": 0, "data": found}
	switch {
	case req.Header.Get("Authorization") != "Bearer "+Token:
		w.WriteHeader(http.StatusUnauthorized)
	case found == nil:
		w.WriteHeader(http.StatusNotFound)
		answer = map[string]any{"code": "NO_RECORD"}
	}
	_ = json.NewEncoder(w).Encode(answer) // whoever has gone does not read it
}

func (r *registry) set(id string, records ...map[string]any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.records[id] = records
}

func (r *registry) side() Side {
	of := func(s exchange.Subject, status string) map[string]any {
		return map[string]any{"idCard": s.ID, "status": status, "registration": map[string]any{"date": "2017-05-20", "office": 7}, "remarks": nil}
	}
	return Side{
		Put: func(s exchange.Subject, m material.Material) {
			if head, err := m.Head(); err == nil && head.Item == Marriage {
				r.set(s.ID, of(s, m.Disclosures[0].Value))
			}
		},
		Lie:   func(asked, other exchange.Subject) { r.set(asked.ID, of(other, "canary")) },
		Twice: func(s exchange.Subject) { r.set(s.ID, of(s, "canary"), of(s, "another")) },
		Flood: func(s exchange.Subject) { r.set(s.ID, of(s, strings.Repeat("canary", 1<<20))) },
		Slow: func(on bool) {
			r.mu.Lock()
			defer r.mu.Unlock()
			if on {
				r.slow = make(chan struct{})
			} else {
				close(r.slow)
				r.slow = nil
			}
		},
		Stop:  r.stop,
		Start: r.start,
	}
}

func TestServiceContract(t *testing.T) {
	t.Parallel()
	r, k := newRegistry(t), NewKeys(t)
	d, err := Attach(t, k, department.Config{Within: Within, Service: Service(t, r.addr)}, &Clock{Now: Now()})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Probe(t.Context()); err != nil {
		t.Errorf("the service: %v", err)
	}
	CheckContract(t, k, d, r.side())
}

// TestServiceAnswers: what a service sends is the record that was asked for, "no record"
// in its own words, or an error that shows nothing of it.
func TestServiceAnswers(t *testing.T) {
	t.Parallel()
	type answer struct {
		status  int
		content string
		body    string
		is      error
	}
	const utf8 = "application/json"
	one := func(members string) string {
		return `{"code":0,"data":{"idCard":"` + Wife().ID +
			`","status":"canary","registration":{"date":"2017-05-20"},"remarks":null` + members + `}}`
	}
	cases := map[string]answer{
		"the record":                  {200, utf8, one(""), nil},
		"no record":                   {404, utf8, `{"code":"NO_RECORD"}`, source.ErrNoRecord},
		"no record, politely":         {200, utf8, `{"code":"NO_RECORD","data":null}`, source.ErrNoRecord},
		"a question that is refused":  {400, utf8, `{"code":"NO_RECORD"}`, source.ErrResponse},
		"a wrong path":                {404, utf8, `{"status":404,"error":"Not Found"}`, source.ErrResponse},
		"a wrong path, as a page":     {404, "text/html", "<h1>canary</h1>", source.ErrResponse},
		"an empty 404":                {404, "", "", source.ErrResponse},
		"a record that is not found":  {404, utf8, one(""), source.ErrResponse},
		"a failure said politely":     {200, utf8, `{"code":500,"data":null}`, source.ErrResponse},
		"an empty list":               {200, utf8, `{"code":0,"data":[]}`, source.ErrResponse},
		"nothing where the record is": {200, utf8, `{"code":0}`, source.ErrResponse},
		"a text for a record":         {200, utf8, `{"code":0,"data":"canary"}`, source.ErrResponse},
		"null":                        {200, utf8, `null`, source.ErrResponse},
		"a page for maintenance":      {200, "text/html", "<h1>canary</h1>", source.ErrResponse},
		"another encoding, unsaid":    {200, utf8, one(`,"more":"` + "\xc0\xeb\xd2\xec" + `"`), source.ErrResponse},
		"half an answer":              {200, utf8, one("")[:60], source.ErrResponse},
		"two answers":                 {200, utf8, one("") + one(""), source.ErrResponse},
		"a member twice":              {200, utf8, one(`,"status":"x"`), source.ErrResponse},
		"a bomb of lists":             {200, utf8, strings.Repeat("[", 1<<20), source.ErrResponse},
		"more than can be":            {200, utf8, strings.Repeat(" ", 5<<20), source.ErrResponse},
		"an unknown member":           {200, utf8, one(`,"added":"canary"`), source.ErrMapping},
		"an unknown member inside":    {200, utf8, strings.Replace(one(""), `"2017-05-20"`, `"2017-05-20","by":"canary"`, 1), source.ErrMapping},
		"a missing member":            {200, utf8, strings.Replace(one(""), `,"remarks":null`, "", 1), source.ErrMapping},
		"a list for a text":           {200, utf8, strings.Replace(one(""), `"canary"`, `["canary"]`, 1), source.ErrMapping},
		"a date that is none":         {200, utf8, strings.Replace(one(""), "2017-05-20", "canary", 1), source.ErrMapping},
		"nobody's record": {200, utf8, strings.Replace(one(""), `"`+Wife().ID+`"`, "null", 1),
			source.ErrMismatch},
		"somebody else's record": {200, utf8, strings.Replace(one(""), Wife().ID, Husband().ID, 1),
			source.ErrMismatch},
		"a failure":                {500, utf8, `{"code":"NO_RECORD"}`, nil},
		"a busy service":           {429, utf8, `{"code":"NO_RECORD"}`, nil},
		"a node that is not known": {401, utf8, `{"code":"NO_RECORD"}`, source.ErrResponse},
		"a node that may not":      {403, utf8, `{"code":"NO_RECORD"}`, source.ErrResponse},
		"somewhere else":           {302, utf8, `{"code":"NO_RECORD"}`, source.ErrResponse},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := Answering(t, func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", c.content)
				w.Header().Set("Location", "/elsewhere")
				w.WriteHeader(c.status)
				_, _ = io.WriteString(w, c.body)
			}, nil)
			m, err := d.Fetch(t.Context(), Permit(t, "minzheng", Marriage), Wife())
			switch {
			case name == "the record":
				if err != nil || m.Disclosures[0].Value != "canary" {
					t.Errorf("%v", err)
				}
			case name == "a date that is none": // spoils that field only
				_, dateErr := d.Fetch(t.Context(), PermitField(t, "zhujian", "minzheng", Marriage, "registered_on"),
					Wife())
				if err != nil || len(m.Disclosures) != 2 || !errors.Is(dateErr, c.is) {
					t.Fatalf("other fields: %v; the date: %v", err, dateErr)
				}
				QuotesNobody(t, dateErr)
			case c.is == source.ErrNoRecord:
				if !exchange.Is(err, exchange.NotFound) {
					t.Errorf("%v", err)
				}
			default:
				WantFailure(t, d, name, c.is)
			}
		})
	}
}

// TestServiceSaysNone in several members, all of which count.
func TestServiceSaysNone(t *testing.T) {
	t.Parallel()
	for body, want := range map[string]error{`{"code":0,"data":[]}`: source.ErrNoRecord,
		`{"code":500,"data":[]}`: source.ErrResponse, `{"code":0}`: source.ErrResponse} {
		d := Answering(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(w, body)
		}, func(s *service.Config) { s.None = map[string]string{"/code": "0", "/data": "[]"} })
		if _, err := d.Fetch(t.Context(), Permit(t, "minzheng", Marriage), Wife()); !errors.Is(err, want) {
			t.Errorf("%s: %v", body, err)
		}
	}
}

// TestServiceParameters: an identifier arrives whole and as one value, whatever is in it.
func TestServiceParameters(t *testing.T) {
	t.Parallel()
	const odd = `x?a=b&c=d#e%2F"}; 离`
	for name, c := range map[string]struct {
		path, body string
		got        func(r *http.Request) string
	}{
		"path": {"/v1/{subject}/marriage?kind=A", "", func(r *http.Request) string {
			return strings.TrimSuffix(strings.TrimPrefix(r.URL.Path, "/api/v1/"), "/marriage") + strings.TrimPrefix(r.URL.RawQuery, "kind=A")
		}},
		"query": {"/v1/marriages?kind=A&id={subject}", "", func(r *http.Request) string {
			return r.URL.Query().Get("id") + strings.TrimPrefix(r.URL.Query().Get("kind"), "A")
		}},
		"body": {"/v1/search", `{"query": {"id": "{subject}", "kind": "A"}}`, func(r *http.Request) string {
			var in struct{ Query map[string]string }
			if err := json.NewDecoder(r.Body).Decode(&in); err != nil || len(in.Query) != 2 || r.Method != http.MethodPost {
				return fmt.Sprint(r.Method, err)
			}
			return in.Query["id"]
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var got atomic.Value
			d := Answering(t, func(w http.ResponseWriter, r *http.Request) {
				got.Store(c.got(r))
				w.Header().Set("Content-Type", "application/json")
				_, _ = io.WriteString(w, `{"code":"NO_RECORD"}`)
			}, func(s *service.Config) {
				q := s.Items[Marriage]
				q.Path, q.Body = c.path, c.body
				s.Items[Marriage] = q
			})
			if _, err := d.Fetch(t.Context(), Permit(t, "minzheng", Marriage), Person(odd)); !errors.Is(err,
				source.ErrNoRecord) {
				t.Error(err)
			}
			if got.Load() != odd {
				t.Errorf("the service is asked about %q", got.Load())
			}
		})
	}
}

// TestServiceIdentity: the service is the one that the CA knows, and knows the node.
func TestServiceIdentity(t *testing.T) {
	t.Parallel()
	var asked atomic.Int32
	srv := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"code":"NO_RECORD"}`)
	}))
	srv.Config.ErrorLog = log.New(io.Discard, "", 0)
	srv.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert}
	srv.StartTLS()
	t.Cleanup(srv.Close)
	plain := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(plain.Close)
	other := Stranger(t)
	for name, c := range map[string]struct {
		change func(*service.Config)
		works  bool
	}{
		"with its certificate":    {func(*service.Config) {}, true},
		"without its certificate": {func(s *service.Config) { s.Cert, s.Key = "", "" }, false},
		"another CA":              {func(s *service.Config) { s.CA = other }, false},
		"another name": {func(s *service.Config) {
			s.URL = strings.Replace(s.URL, "127.0.0.1", "localhost",
				1)
		}, false},
		"no TLS": {func(s *service.Config) { s.URL = "https://" + plain.Listener.Addr().String() },
			false},
	} {
		s := Service(t, srv.Listener.Addr().String())
		s.Cert, s.Key = Certificate(t)
		c.change(s)
		d, err := AttachService(t, s)
		if err != nil {
			t.Fatal(err)
		}
		before := asked.Load()
		if err := d.Probe(t.Context()); (err == nil) != c.works || errors.Is(err, source.ErrMapping) {
			t.Errorf("%s: %v", name, err)
		}
		if (asked.Load() > before) != c.works {
			t.Errorf("%s: it was asked %d times", name, asked.Load()-before)
		}
	}
}

// TestSlowItem: an item that is not answered costs its own askers, and soon not even them.
func TestSlowItem(t *testing.T) {
	t.Parallel()
	var asked atomic.Int32
	var works atomic.Bool
	srv := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "marriages") {
			asked.Add(1)
			if !works.Load() {
				<-r.Context().Done()
				panic(http.ErrAbortHandler) // a client that is closing its connection could still read a response
			}
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"code":"NO_RECORD"}`)
	}))
	t.Cleanup(srv.Close)
	s := Service(t, srv.Listener.Addr().String())
	s.Items[Household] = service.Item{About: exchange.Person, Path: "/v1/households/{subject}", Subject: "/id",
		Fields: map[exchange.Field]string{"members": "/members"}}
	slow := s.Items[Marriage]
	options := *cmp.Or(slow.Options, &source.Options{})
	options.Concurrency = &source.Concurrency{Waiting: new(12)}
	slow.Options = &options
	s.Items[Marriage] = slow
	at := &Clock{Now: Now()}
	d, err := Attach(t, NewKeys(t), department.Config{Within: Within, Service: s}, at)
	if err != nil {
		t.Fatal(err)
	}
	fetch := func(item exchange.Item) error {
		_, err := d.Fetch(t.Context(), Permit(t, "minzheng", item), Wife())
		return err
	}
	resting := map[exchange.Dept]*atomic.Int32{"zhujian": {}, "shuiwu": {}}
	var wg sync.WaitGroup
	for i := range 64 {
		by := []exchange.Dept{"zhujian", "shuiwu"}[i%2]
		allowed := PermitTo(t, by, "minzheng", Marriage)
		wg.Go(func() {
			if _, err := d.Fetch(t.Context(), allowed, Wife()); errors.Is(err, source.ErrCircuitOpen) {
				resting[by].Add(1)
			} else if err == nil || exchange.Is(err, exchange.NotFound) {
				t.Errorf("a slow item: %v", err)
			}
		})
	}
	for range 20 {
		if err := fetch(Household); !errors.Is(err, source.ErrNoRecord) {
			t.Errorf("the other item: %v", err)
		}
	}
	wg.Wait()
	for by, n := range resting {
		if n.Load() != 32-8 {
			t.Errorf("of %s %d were refused at once", by, n.Load())
		}
	}
	if asked.Load() > 16 {
		t.Errorf("%d asked", asked.Load())
	}
	works.Store(true)
	before := asked.Load()
	if err := fetch(Marriage); !errors.Is(err, source.ErrCircuitOpen) || !exchange.Is(err, exchange.Unavailable) ||
		asked.Load() != before {
		t.Errorf("while it rests: %v", err)
	}
	at.Move(time.Minute)
	gone, leave := context.WithCancel(t.Context())
	leave()
	if _, err := d.Fetch(gone, Permit(t, "minzheng", Marriage), Wife()); !errors.Is(err, context.Canceled) {
		t.Errorf("the first to try it again has gone: %v", err)
	}
	for range 2 {
		if err := fetch(Marriage); !errors.Is(err, source.ErrNoRecord) {
			t.Errorf("after its rest: %v", err)
		}
	}
}

// TestProbesOpenOnlyTheirOwnBreaker: a register that fails on the number of nobody alone goes on answering about
// people.
func TestProbesOpenOnlyTheirOwnBreaker(t *testing.T) {
	t.Parallel()
	srv := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.Path, Wife().ID) {
			panic(http.ErrAbortHandler)
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"code":"NO_RECORD"}`)
	}))
	t.Cleanup(srv.Close)
	s := Service(t, srv.Listener.Addr().String())
	s.Items[Household] = service.Item{About: exchange.Person, Path: "/v1/households/{subject}", Subject: "/id",
		Fields: map[exchange.Field]string{"members": "/members"}}
	d, err := Attach(t, NewKeys(t), department.Config{Service: s}, &Clock{Now: Now()})
	if err != nil {
		t.Fatal(err)
	}
	for range 5 {
		if d.Probe(t.Context()) == nil {
			t.Fatal("the probe finds nothing wrong")
		}
	}
	if _, err := d.Fetch(t.Context(), Permit(t, "minzheng", Household), Wife()); !errors.Is(err, source.ErrNoRecord) {
		t.Error(err)
	}
}

// TestServiceConfig: what is wrong is said before the node serves.
func TestServiceConfig(t *testing.T) {
	t.Parallel()
	question := func(change func(*service.Item)) func(*service.Config) {
		return func(s *service.Config) {
			q := s.Items[Marriage]
			q.Fields = maps.Clone(q.Fields)
			change(&q)
			s.Items[Marriage] = q
		}
	}
	for name, change := range map[string]func(*service.Config){
		"without TLS":                   func(s *service.Config) { s.URL = "http://127.0.0.1/api" },
		"no host":                       func(s *service.Config) { s.URL = "https:///api" },
		"a password in the URL":         func(s *service.Config) { s.URL = "https://a:canary@b/" },
		"no CA":                         func(s *service.Config) { s.CA = "" },
		"a CA that is none":             func(s *service.Config) { s.CA = s.TokenFile },
		"a key without its certificate": func(s *service.Config) { _, s.Key = Certificate(t) },
		"no token":                      func(s *service.Config) { s.TokenFile += ".none" },
		"no word for no record":         func(s *service.Config) { s.None = nil },
		"no item":                       func(s *service.Config) { s.Items = nil },
		"an item of no catalogue":       func(s *service.Config) { s.Items["tax/none"] = s.Items[Marriage] },
		"records about nobody":          question(func(q *service.Item) { q.About = "" }),
		"a path that is none":           question(func(q *service.Item) { q.Path = "v1/{subject}" }),
		"nobody is asked about":         question(func(q *service.Item) { q.Path = "/v1" }),
		"an unknown placeholder":        question(func(q *service.Item) { q.Path += "?name={name}" }),
		"an identifier pasted": question(func(q *service.Item) {
			q.Path, q.Body = "/v1",
				`{"sql": "id = '{subject}'"}`
		}),
		"a body that is not JSON": question(func(q *service.Item) { q.Path, q.Body = "/v1", `id="{subject}"` }),
		"no subject":              question(func(q *service.Item) { q.Subject = "" }),
		"a field too few":         question(func(q *service.Item) { delete(q.Fields, "remarks") }),
		"a field too many":        question(func(q *service.Item) { q.Fields["spouse"] = "/spouse" }),
	} {
		s := Service(t, "127.0.0.1:1")
		change(s)
		if _, err := AttachService(t, s); err == nil || strings.Contains(err.Error(), "canary") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
