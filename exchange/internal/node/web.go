package node

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/console"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/node/assemble"
	"xinqiao/exchange/internal/node/expiry"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/proxy"
	"xinqiao/exchange/internal/node/query"
	"xinqiao/exchange/internal/node/status"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/exchange/internal/server"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// configureFrontends sets up the API, the console and the admin operations, and mounts the domains on them.
func (n *Node) configureFrontends() error {
	h := n.host
	cursorKey, err := h.ID.Keys.LocalTag("cursor", nil) // the same after a restart
	if err != nil {
		return err
	}
	notices, err := host.ReadNotices(h.ID.Engine, h.Config.Notices)
	if err != nil {
		return err
	}
	library := notice.NewLibrary(h.Config.Department, h.Config.Contact, notices)
	auditor, err := query.NewAuditor(n.query, library)
	if err != nil {
		return err
	}
	state := func() audit.NodeState {
		cosigned, _, _ := h.Ledger.Checkpoint() // 0 before the first
		return audit.NodeState{Problems: n.problems(), Entries: h.Ledger.Size(), Cosigned: cosigned}
	}
	n.expiries = expiry.New(h, n.people, func() []server.System { return n.api.Systems() })
	n.monitor = status.New(h, n.cluster, n.problems, n.expiries)
	n.front = assemble.Frontends{Admin: n.adminServer(), Routes: http.NewServeMux(),
		API: n.service.WithBackends(server.Config{Host: h.ReachedAs, Explain: n.explain, Population: h.Config.Population,
			Engine: h.ID.Engine, Clock: h.Clock, Log: h.Log, CursorKey: cursorKey, Observe: n.metrics.ObserveRequest,
			Unavailable: apiRefusal(n), Remark: n.restored.remark, DepartmentName: n.departmentName,
			AcceptedBases: n.services.Member.AcceptedBases, StorageErr: h.Store.Err}),
		Console: console.Config{Self: h.Config.Department, Population: h.Config.Population,
			Ledger: n.query.Console(), Audit: auditor, State: state, Login: n.codes,
			Role: n.admins.Role, Read: n.cluster.Read, Engines: []gm.Engine{h.ID.Engine, h.ID.Second},
			Members: n.witnessKeys, Explain: n.explain, Name: n.departmentName, Purpose: n.purposeName,
			Traffic: auditor, Health: n.monitor,
			Catalogue: n.services.Member, Clock: h.Clock, Log: h.Log, Observe: n.metrics.ObserveRequest}}
	for _, part := range n.domains.parts {
		part.Mount(&n.front)
	}
	return nil
}

// openWeb opens the HTTPS listener for department systems, officers and
// Prometheus, and the local socket for this node's administrator.
func (n *Node) openWeb(ctx context.Context) (err error) {
	h := n.host
	if err := n.configureFrontends(); err != nil {
		return err
	}
	if n.api, err = server.New(n.front.API); err != nil {
		return err
	}
	if _, err := n.applySystems(h.Config, ""); err != nil { // nothing can reload yet
		return err
	}
	pages, err := console.New(n.front.Console)
	if err != nil {
		return err
	}
	guarded := closedForUpgrade(h, pages)
	docs, mux := server.Docs(), n.front.Routes
	mux.Handle("GET /{$}", http.RedirectHandler("/console/", http.StatusSeeOther))
	mux.Handle("GET /docs", docs)
	mux.Handle("GET /docs.css", docs)
	mux.HandleFunc("POST "+signing.LoginPath, n.serveLogin)
	mux.HandleFunc("POST "+suspendPath, n.serveSuspension)
	secure := h.WebTLS()
	secure.GetConfigForClient = n.webTLS
	if err := n.listenWeb(faces(n.api, guarded, mux), mux, secure); err != nil {
		return err
	}
	return n.openAdmin(ctx)
}

// listenWeb adds metrics and health to mux, and serves handler, which leads to it.
func (n *Node) listenWeb(handler http.Handler, mux *http.ServeMux, secure *tls.Config) error {
	h := n.host
	mux.Handle("GET /metrics", n.metrics.Handler(h.Log))
	n.health(mux)
	l, err := net.Listen("tcp", h.Config.Listen.Web)
	if err != nil {
		return fmt.Errorf("listen.web: %w", err)
	}
	server := n.serve("web", n.restored.behindProxies(handler, func(s *heldSettings) proxy.Trust { return s.web }))
	server.TLSConfig = secure
	h.OnClose("web", shutdown(server))
	n.wg.Go(func() { n.served("web", server.ServeTLS(l, "", "")) })
	return nil
}

// webTLS is asked for each connection, so that new certificates need no restart, the node's or its
// systems'. Whose certificate a caller shows is the API's matter, with each request.
func (n *Node) webTLS(*tls.ClientHelloInfo) (*tls.Config, error) {
	c := n.host.WebTLS()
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
func (n *Node) explain(code exchange.Code, tag string) (text, article, remedy string) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	law, err := n.services.Member.Law(ctx)
	if err != nil {
		n.host.Log.Debug("failed to read the legal profile; the denial cites no article", "err", err)
	}
	return policy.Explain(law, code, tag)
}

// witnessKeys returns the signing keys of the witnesses.
func (n *Node) witnessKeys(ctx context.Context) (map[string]gm.PublicKey, error) {
	keys := map[string]gm.PublicKey{}
	err := n.host.Ledger.Read(ctx, func(v *ledger.View) error {
		for _, witness := range v.Witnesses() {
			f := v.Fact(ledger.FactCert, string(witness))
			if m := v.Fact(ledger.FactMember, string(witness)); !m.In(v.Now()) || !f.In(v.Now()) {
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
func (n *Node) departmentName(dept exchange.Dept, tag string) string {
	if dept == exchange.Authority {
		return lang.Text{ZH: "政务数据共享主管部门", EN: "Sharing authority"}.In(lang.Of(tag))
	}
	m, serial := n.host.Ledger.AppliedMember(dept)
	if m.Name == "" && serial > 0 { // the fact of a removed member keeps its content
		m, _ = ledger.DecodeMember(n.host.Ledger.AppliedFact(ledger.FactMember, dept).Content)
	}
	if m.Name == "" { // also before the ledger has its members
		m = n.host.Members()[dept]
	}
	if m.Name != "" {
		return lang.Text{ZH: m.Name, EN: m.NameEN}.In(lang.Of(tag))
	}
	return string(dept)
}

// purposeName is what people call a purpose, as the authority's baseline has it.
func (n *Node) purposeName(p exchange.Purpose, tag string) string {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	base, err := n.services.Member.Baseline(ctx)
	if err != nil || base == nil {
		return string(p) // its code says it as well
	}
	for _, t := range base.Purposes {
		if t.Code == string(p) {
			return lang.Text{ZH: t.ZH, EN: t.EN}.In(lang.Of(tag))
		}
	}
	return string(p) // dropped since
}

func (n *Node) serve(name string, h http.Handler) *http.Server {
	return &http.Server{Handler: h, ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 20 * time.Second, WriteTimeout: 60 * time.Second,
		IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 32 << 10, ErrorLog: slog.NewLogLogger(n.host.Log.With("server", name).Handler(), slog.LevelDebug)}
}

// shutdown lets requests finish until ctx ends, and then closes their connections.
func shutdown(server *http.Server) func(context.Context) error {
	return func(ctx context.Context) error {
		defer server.Close()
		return server.Shutdown(ctx)
	}
}

func (n *Node) served(name string, err error) {
	if !errors.Is(err, http.ErrServerClosed) {
		n.host.Fail(fmt.Errorf("%s: %w", name, err))
	}
}
