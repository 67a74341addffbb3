package node

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/api"
	"xinqiao/exchange/console"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// openWeb opens the HTTPS listener for department systems, officers and
// Prometheus, and the local socket for this node's administrator.
func (n *Node) openWeb(ctx context.Context) error {
	systems, err := readSystems(n.host.Config)
	if err != nil {
		return err
	}
	cursorKey, err := n.host.ID.Keys.LocalTag("cursor", nil) // the same after a restart
	if err != nil {
		return err
	}
	n.api, err = api.New(api.Config{Exchanges: answers{n}, Authorities: n.broker, Catalogue: n.broker, Ledger: access{n, exchange.BySystem}, Notices: notices{n}, Corrections: corrections{n}, Disposals: disposals{n}, Licences: licences{n}, Files: files{n},
		Systems: systems, Unit: func(u exchange.Unit) api.Unit { return within{n, u} }, Host: n.reachedAs, Population: n.host.Config.Population, Explain: n.explain, Engine: n.host.ID.Engine, Clock: n.host.Clock, Log: n.host.Log,
		CursorKey: cursorKey, Observe: n.metrics.observeRequest})
	if err != nil {
		return err
	}
	pages, err := console.New(console.Config{Self: n.host.Config.Department, Population: n.host.Config.Population, Ledger: access{n, exchange.ByOfficer}, Login: n.codes, Admits: n.admits,
		Engines: []gm.Engine{n.host.ID.Engine, n.host.ID.Second}, Members: n.memberKeys, Explain: n.explain, Name: n.departmentName, Purpose: n.purposeName,
		Catalogue: n.broker, Clock: n.host.Clock, Log: n.host.Log, Observe: n.metrics.observeRequest})
	if err != nil {
		return err
	}
	docs := api.Docs()
	mux := http.NewServeMux()
	mux.Handle("GET /{$}", http.RedirectHandler("/console/", http.StatusSeeOther))
	mux.Handle("GET /docs", docs)
	mux.Handle("GET /docs.css", docs)
	mux.Handle("GET /metrics", promhttp.HandlerFor(n.metrics.registry, promhttp.HandlerOpts{ErrorLog: slog.NewLogLogger(n.host.Log.Handler(), slog.LevelWarn)}))
	mux.HandleFunc("POST "+loginPath, n.serveLogin)
	mux.HandleFunc("POST "+suspendPath, n.serveSuspension)
	n.health(mux)
	l, err := net.Listen("tcp", n.host.Config.Listen.Web)
	if err != nil {
		return fmt.Errorf("listen.web: %w", err)
	}
	server := n.serve("web", faces(n.api, pages, mux))
	server.TLSConfig = &tls.Config{MinVersion: tls.VersionTLS13, GetConfigForClient: n.webTLS}
	n.host.OnClose("web", server.Shutdown)
	n.wg.Go(func() { n.served("web", server.ServeTLS(l, "", "")) })
	return n.openAdmin(ctx)
}

// webTLS is asked for each connection, so that new certificates need no restart, the node's or its
// systems'. Whose certificate a caller shows is the API's matter, with each request.
func (n *Node) webTLS(*tls.ClientHelloInfo) (*tls.Config, error) {
	c := &tls.Config{MinVersion: tls.VersionTLS13, NextProtos: []string{"h2", "http/1.1"}, Certificates: []tls.Certificate{*n.host.ID.Web.Load()}}
	if c.ClientCAs = n.api.Issuers(); c.ClientCAs != nil {
		c.ClientAuth = tls.RequestClientCert
		c.SessionTicketsDisabled = true // a resumed session goes on with the certificate of then, or without one
	}
	return c, nil
}

// faces hands a request on by the beginning of its path, as it is: a ServeMux in
// front would answer an unclean path with a redirect in HTML, where the API and
// the pages each have an error of their own.
func faces(api, pages, rest http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if len(r.TransferEncoding) > 0 {
			w.Header().Set("Connection", "close") // prevents request smuggling, as in package api
		}
		switch {
		case strings.HasPrefix(r.URL.Path, "/api/"):
			api.ServeHTTP(w, r)
		case strings.HasPrefix(r.URL.Path, "/console/"):
			pages.ServeHTTP(w, r)
		default:
			rest.ServeHTTP(w, r)
		}
	})
}

// explain is policy.Explain by the law in force; while none can be read it names no article.
func (n *Node) explain(code exchange.Code, lang string) (text, article, remedy string) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	law, err := n.broker.Law(ctx)
	if err != nil {
		n.host.Log.Debug("a denial is explained without its article", "err", err)
	}
	return policy.Explain(law, code, lang)
}

// memberKeys returns the signing keys with which members cosign.
func (n *Node) memberKeys(ctx context.Context) (map[string]gm.PublicKey, error) {
	keys := map[string]gm.PublicKey{}
	err := n.host.Ledger.Read(ctx, func(v *ledger.View) error {
		for _, f := range v.All(ledger.FactCert) {
			if m := v.Fact(ledger.FactMember, f.Key); !m.In(v.Now()) || !f.In(v.Now()) {
				continue
			}
			certs, err := ledger.DecodeCerts(f.Content)
			if err != nil {
				return err
			}
			if dept, key, err := n.host.ID.SigningKey(certs.Sign, v.Now()); err == nil && dept == f.Key {
				keys[dept] = key
			}
		}
		return nil
	})
	return keys, err
}

// departmentName is what people call a department, as the authority admitted it.
func (n *Node) departmentName(dept exchange.Dept, lang string) string {
	m, ok := n.host.Members()[dept]
	switch {
	case dept == exchange.Authority && lang == policy.LangEN:
		return "Sharing authority"
	case dept == exchange.Authority:
		return "政务数据共享主管部门"
	case !ok:
		return string(dept)
	case lang == policy.LangEN:
		return m.NameEN
	}
	return m.Name
}

// purposeName is what people call a purpose, as the authority's baseline has it.
func (n *Node) purposeName(p exchange.Purpose, lang string) string {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	base, err := n.broker.Baseline(ctx)
	if err != nil || base == nil {
		return string(p) // its code says it as well
	}
	i := slices.IndexFunc(base.Purposes, func(t policy.Term) bool { return t.Code == string(p) })
	switch {
	case i < 0: // dropped since
		return string(p)
	case lang == policy.LangEN:
		return base.Purposes[i].EN
	}
	return base.Purposes[i].ZH
}

func (n *Node) serve(name string, h http.Handler) *http.Server {
	return &http.Server{Handler: h, ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 20 * time.Second, WriteTimeout: 60 * time.Second,
		IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 32 << 10, ErrorLog: slog.NewLogLogger(n.host.Log.With("server", name).Handler(), slog.LevelDebug)}
}

func (n *Node) served(name string, err error) {
	if !errors.Is(err, http.ErrServerClosed) {
		n.host.Fail(fmt.Errorf("%s: %w", name, err))
	}
}

// openAdmin opens the local socket. It takes new certificates and signed rules, carries between the ledger and the authority, and gives out backups.
func (n *Node) openAdmin(ctx context.Context) error {
	path := filepath.Join(n.host.Config.Data, admin.SocketName)
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if len(path) > admin.MaxSocketPath {
		return fmt.Errorf("admin socket: the path of the data directory is too long by %d bytes: choose a shorter one", len(path)-admin.MaxSocketPath)
	}
	l, err := net.Listen("unix", path)
	if err != nil {
		return fmt.Errorf("admin socket: %w", err)
	}
	if err := os.Chmod(path, 0o600); err != nil {
		return errors.Join(err, l.Close())
	}
	mux := http.NewServeMux()
	n.serveFiles(mux)
	serveSources(mux, n)
	mux.HandleFunc("POST /disclosures", func(w http.ResponseWriter, r *http.Request) {
		since, err := time.Parse(time.RFC3339, r.URL.Query().Get("since"))
		if err != nil {
			http.Error(w, "since is no time in the form of RFC 3339", http.StatusBadRequest)
			return
		}
		n.stream(w, r, func(ctx context.Context, to io.Writer) (any, error) { return n.Disclose(ctx, since, to) })
	})
	mux.HandleFunc("POST /certificates", func(w http.ResponseWriter, r *http.Request) {
		administered(w, r, func(ctx context.Context) (admin.Renewed, error) {
			return n.host.Renew(ctx, r.URL.Query().Get("forget") == "true")
		})
	})
	mux.HandleFunc("POST /standing", func(w http.ResponseWriter, r *http.Request) {
		with := r.URL.Query()
		switch {
		case with.Get("shares") == "true":
			administered(w, r, n.wholeStanding)
		case with.Get("catalogue") == "true":
			administered(w, r, n.catalogueStanding)
		case with.Get("rules") == "true":
			administered(w, r, n.RuleStanding)
		default:
			administered(w, r, n.cluster.Standing)
		}
	})
	mux.HandleFunc("POST /orders", func(w http.ResponseWriter, r *http.Request) {
		order, err := io.ReadAll(http.MaxBytesReader(w, r.Body, ledger.MaxFrame))
		if err != nil {
			http.Error(w, "the order is longer than a frame may be, or was cut short", http.StatusRequestEntityTooLarge)
			return
		}
		administered(w, r, func(ctx context.Context) ([]admin.Ordered, error) { return n.cluster.Submit(ctx, order) })
	})
	mux.HandleFunc("POST /shares", acted("this is no step of a share request", n.Share))
	mux.HandleFunc("POST /emergencies", acted("this is no review of an emergency", n.Review))
	mux.HandleFunc("POST /corrections", func(w http.ResponseWriter, r *http.Request) { administered(w, r, n.Corrections) })
	mux.HandleFunc("POST /correction", acted("this is nothing to do about a correction", n.Correct))
	mux.HandleFunc("POST /part", n.servePart)
	mux.HandleFunc("POST /copy", acted("this is no annotated copy", n.CheckCopy))
	mux.HandleFunc("POST /licence", acted("this is nothing to do about a licence", n.License))
	mux.HandleFunc("POST /lapsing", func(w http.ResponseWriter, r *http.Request) { administered(w, r, n.Lapsing) })
	mux.HandleFunc("POST /licences", acted("this is no list of licences", n.LicenseAll))
	mux.HandleFunc("POST /disposals", func(w http.ResponseWriter, r *http.Request) {
		administered(w, r, func(ctx context.Context) (admin.OverduePage, error) {
			return n.Overdue(ctx, r.URL.Query().Get("cursor"))
		})
	})
	mux.HandleFunc("POST /disposal", acted("this certifies no disposal", n.Dispose))
	mux.HandleFunc("POST /notices", func(w http.ResponseWriter, r *http.Request) {
		administered(w, r, func(ctx context.Context) (admin.NoticePage, error) {
			return n.Notices(ctx, r.URL.Query().Get("cursor"))
		})
	})
	mux.HandleFunc("POST /inquiries", func(w http.ResponseWriter, r *http.Request) {
		administered(w, r, func(ctx context.Context) (admin.InquiryPage, error) {
			return n.Inquiries(ctx, r.URL.Query().Get("cursor"))
		})
	})
	mux.HandleFunc("POST /erasures", func(w http.ResponseWriter, r *http.Request) {
		q := r.URL.Query()
		reason, err := ledger.ParseEraseReason(q.Get("reason"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		administered(w, r, func(ctx context.Context) ([]admin.Ordered, error) { return n.Erase(ctx, q.Get("entry"), reason) })
	})
	mux.HandleFunc("POST /systems", func(w http.ResponseWriter, r *http.Request) { administered(w, r, n.Systems) })
	mux.HandleFunc("POST /systems/reload", func(w http.ResponseWriter, r *http.Request) { administered(w, r, n.ReloadSystems) })
	mux.HandleFunc("POST /roster", func(w http.ResponseWriter, r *http.Request) { administered(w, r, n.PublishRoster) })
	mux.HandleFunc("POST "+suspendPath, acted("this names nobody to suspend", n.Suspend))
	mux.HandleFunc("POST /catalogue", withoutTimeout(n.PublishCatalogue))
	mux.HandleFunc("POST /rules", func(w http.ResponseWriter, r *http.Request) { administered(w, r, n.Publish) })
	mux.HandleFunc("POST /replays", func(w http.ResponseWriter, r *http.Request) {
		var req admin.ReplayRequest
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 4*rule.MaxBundle)).Decode(&req); err != nil {
			http.Error(w, "not a request for a replay: "+err.Error(), http.StatusBadRequest)
			return
		}
		administered(w, r, func(ctx context.Context) (admin.Replayed, error) { return n.Replay(ctx, req) })
	})
	server := n.serve("admin", mux)
	server.BaseContext = func(net.Listener) context.Context { return ctx } // nobody's backup keeps the node from stopping
	server.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		return context.WithValue(ctx, userKey{}, userOf(c))
	}
	n.host.OnClose("admin", server.Shutdown)
	n.wg.Go(func() { n.served("admin", server.Serve(l)) })
	return nil
}

// refusal is what an administrator is told: what is wrong, and what to do about it.
func refusal(err error) string {
	var e *exchange.Error
	if errors.As(err, &e) && e.Hint != "" {
		return err.Error() + "\n" + e.Hint
	}
	return err.Error()
}

// maxAct is more than anything takes that an administrator has done, in bytes: a licence with
// a photograph.
const maxAct = 4 << 20

// acted has do do what the administrator sends, or says what that is not.
func acted[In, Out any](not string, do func(context.Context, In) (Out, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var in In
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxAct)).Decode(&in); err != nil {
			http.Error(w, not, http.StatusBadRequest)
			return
		}
		administered(w, r, func(ctx context.Context) (Out, error) { return do(ctx, in) })
	}
}

// administered answers the administrator with what do returns.
func administered[T any](w http.ResponseWriter, r *http.Request, do func(context.Context) (T, error)) {
	ctx, cancel := context.WithTimeout(r.Context(), admin.Timeout)
	defer cancel()
	done, err := do(ctx)
	if err != nil {
		http.Error(w, refusal(err), http.StatusConflict)
		return
	}
	b, err := json.Marshal(done)
	if err != nil {
		http.Error(w, refusal(err), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(b) // the client is gone if it fails
}

// reachedAs reports whether the web certificate stands for host: callers reach
// this node under no other.
func (n *Node) reachedAs(host string) bool {
	return n.host.ID.Web.Load().Leaf.VerifyHostname(host) == nil
}

// serveBackup streams a backup to the administrator.
func (n *Node) serveBackup(w http.ResponseWriter, r *http.Request) {
	var req admin.BackupRequest
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxPart)).Decode(&req); err != nil {
		http.Error(w, "not a request for a backup: "+err.Error(), http.StatusBadRequest)
		return
	}
	n.stream(w, r, func(ctx context.Context, to io.Writer) (any, error) { return n.Backup(ctx, req, to) })
}
