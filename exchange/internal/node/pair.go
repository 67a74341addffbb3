package node

import (
	"cmp"
	"context"
	"io"
	"net/http"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/renewal"
	"xinqiao/exchange/internal/node/assemble"
	"xinqiao/exchange/internal/node/expiry"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/exchange/internal/node/renew"
	"xinqiao/exchange/internal/node/standby"
	"xinqiao/exchange/internal/node/status"
	"xinqiao/exchange/internal/server"
	"xinqiao/ledger"
)

// pair is a node's side of its department's two hosts. One of active and passive is set, and is the Role. A passive
// node has only its host, cluster, monitor and metrics.
type pair struct {
	standby.Role
	node    *Node
	active  *standby.Active
	passive *standby.Passive
	start   standby.RoleChange // with which the node was opened
}

// chooseMode makes a host passive that may be one of two and has not just learnt that it is active.
func (p *pair) chooseMode() error {
	h := p.node.host
	if h.Mode != host.Single {
		return nil
	}
	inPair, err := standby.InPair(h)
	p.start.Roles = h.Roles()
	if inPair || p.start.Roles.Active != ledger.FirstHost {
		h.Mode = host.Passive
	}
	return err
}

// open sets the Role. Replication ends after everything that opens later, and so after the last write.
func (p *pair) open(running context.Context) {
	n := p.node
	if n.host.Mode == host.Passive {
		p.passive = standby.NewPassive(n.host, n.cluster)
		p.Role = p.passive
		return
	}
	p.active = standby.NewActive(n.host, p.start, n.published.Load, n.cluster.Health.Report)
	p.Role = p.active
	linked, unlink := context.WithCancel(context.WithoutCancel(running))
	done := make(chan struct{})
	go func() { defer close(done); p.active.Run(running, linked) }()
	n.host.OnClose("standby", func(context.Context) error { unlink(); <-done; return nil })
}

func (p *pair) records() host.Records { return host.NewRecords(p.node.host.Store, p.active.Update) }

// unavailable returns why the node admits no request now, or nil.
func (p *pair) unavailable() *exchange.Error {
	if p.passive != nil {
		return ledger.Fenced("node.Admit")
	}
	return p.active.Unavailable()
}

// readiness returns the check of a host that does not serve.
func (p *pair) readiness() (checks []check) {
	if err := p.unavailable(); err != nil {
		checks = append(checks, check{Name: "active", Why: cmp.Or(p.Status().Problem, err.Msg)})
	}
	return checks
}

// mount adds the operations that both hosts have.
func (p *pair) mount(s *admin.Server) {
	n := p.node
	report := func(ctx context.Context) (admin.PairStatus, error) { return standby.Report(ctx, n.host, p.Role), nil }
	admin.StandbyStatus().Handle(s, assemble.NoInput(report))
	admin.Status().Handle(s, assemble.NoInput(p.promptStatus))
	admin.Backup().Handle(s,
		func(ctx context.Context, _ admin.Principal, r admin.BackupRequest, w io.Writer) (admin.Saved, error) {
			if p.passive != nil && p.Status().State != admin.HostStandby {
				return admin.Saved{}, p.elsewhere()
			}
			return n.Backup(ctx, r, w)
		})
	if p.passive != nil {
		admin.Promote().Handle(s, p.passive.Promote)
		return
	}
	admin.Promote().Handle(s, func(context.Context, admin.Principal, bool) (admin.Promotion, error) {
		return admin.Promotion{}, exchange.Errorf("this host is already active")
	})
	admin.SwitchHosts().Handle(s, assemble.NoInput(func(ctx context.Context) (admin.None, error) {
		return admin.None{}, p.active.Switch(ctx, n.monitor.Report)
	}))
}

func (p *pair) clusterStatus(ctx context.Context) (admin.ClusterStatus, error) {
	n := p.node
	s, err := n.monitor.ReportWithPair(ctx, standby.Report(ctx, n.host, p.Role))
	if p.passive == nil {
		s.Syslog = n.domains.oversight.Syslog.Status()
		stamps := n.domains.stamps.Stamper.Status()
		s.TimestampError = stamps.Error
		s.TimestampHost = stamps.Host
		s.TimestampTime = stamps.Newest
		s.TimestampExpires = stamps.Expires
		s.Limits = limitsReached(n.host)
	}
	if p.passive == nil && s.Fault == "" { // a host with a fault may be unable to read its ledger
		s.Quotas = readQuotas(ctx, n.services.Consents)
	}
	return s, err
}

func (p *pair) elsewhere() error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeStandby, Msg: p.readiness()[0].Why,
		Hint: "run the command on the active host; see xinqiao standby status"}
}

// runPassive opens the listeners of a passive node and starts its work.
func (p *pair) runPassive(ctx context.Context) error {
	n, h := p.node, p.node.host
	n.metrics = metrics.New(h.ID.Engine.Name(), n.sample)
	n.expiries = expiry.New(h, nil, func() []server.System { return nil })
	n.monitor = status.New(h, n.cluster, n.problems, n.expiries)
	mux := http.NewServeMux()
	mux.Handle("/api/", server.Refuse(p.unavailable(), h.Log))
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "本机是备用主机，请使用本部门的共用地址或主用主机的地址。\n"+
			"This host is the standby. Use the department's shared address, or the active host's.",
			http.StatusServiceUnavailable)
	})
	if err := n.listenWeb(mux, mux, h.WebTLS()); err != nil {
		return err
	}
	n.front.Admin = p.passiveAdmin()
	h.Subscribe(host.Subscriber{Entry: n.cluster.RecheckPeers})
	h.SkipStoredEntries()
	h.Ledger.Start(n.cluster.Replica)
	for _, job := range []assemble.Job{n.watch, n.monitor.Run, n.cluster.Run, p.passive.Run, p.passive.WatchExports,
		p.passive.ForwardActs, h.WatchData} {
		n.wg.Go(func() { job(ctx) })
	}
	return n.openAdmin(ctx)
}

// passiveAdmin has the operations that a host needs to become active after an expiry or the loss of a quorum.
func (p *pair) passiveAdmin() *admin.Server {
	c, s := p.node.cluster, newAdminServer(p.node.host)
	p.mount(s)
	s.RefuseOthers(p.elsewhere)
	admin.Renew().Handle(s, func(ctx context.Context, _ admin.Principal, forget bool) (admin.Renewed, error) {
		return p.node.host.Renew(ctx, forget)
	})
	admin.InstallRenewal().Handle(s, func(ctx context.Context, _ admin.Principal, reply []byte) (renewal.Outcome,
		error) {
		return renew.Installer{Host: p.node.host, Cluster: c}.Install(ctx, reply)
	})
	admin.ListFeatures().Handle(s, assemble.NoInput(c.Features))
	admin.SubmitOrder().Handle(s, func(ctx context.Context, _ admin.Principal, order []byte) ([]admin.Ordered, error) {
		return c.Submit(ctx, order)
	})
	admin.Snapshot().Handle(s,
		func(ctx context.Context, _ admin.Principal, q admin.SnapshotQuery) (governance.Snapshot, error) {
			q.Uses = false // they are optional, and only the active host has them
			if q != (admin.SnapshotQuery{}) {
				return governance.Snapshot{}, p.elsewhere()
			}
			return c.Snapshot(ctx)
		})
	return s
}
