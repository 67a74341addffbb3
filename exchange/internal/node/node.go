package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/console"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/adminauth"
	"xinqiao/exchange/internal/node/assemble"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/expiry"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/exchange/internal/node/query"
	"xinqiao/exchange/internal/node/renew"
	"xinqiao/exchange/internal/node/rollback"
	"xinqiao/exchange/internal/node/service"
	"xinqiao/exchange/internal/node/sources"
	"xinqiao/exchange/internal/node/standby"
	"xinqiao/exchange/internal/node/status"
	"xinqiao/exchange/internal/node/systemlog"
	"xinqiao/exchange/internal/server"
	"xinqiao/ledger"
)

// Node is one department's running node.
type Node struct {
	host      *host.Host
	cluster   *cluster.Cluster
	broker    *broker.Broker
	services  broker.Services
	sources   *sources.Set
	query     *query.Ledger
	publisher *publish.Publisher
	systemLog *systemlog.Log
	restored  restored
	pair      pair
	backlog   *backlog
	service   *service.Service
	api       *server.Handler
	front     assemble.Frontends
	metrics   *metrics.Registry
	monitor   *status.Monitor
	breakers  reportBreakers
	expiries  *expiry.Inventory
	codes     *console.Codes
	admins    *adminauth.Authenticator
	domains   domains
	dbs       []*records.DB // all but the broker's
	people    *host.PersonLists
	started   atomic.Bool // all components exist
	published atomic.Bool // all components exist, and the initial facts are on the ledger
	cancel    context.CancelFunc
	wg        sync.WaitGroup

	reloading sync.Mutex // held while the systems change
}

// Start opens everything in its order and returns once the node listens; it
// becomes ready when it has found a leader and its facts are on the ledger. A
// failure on the way takes apart what was opened.
//
// A host of a pair needs Serve.
func Start(ctx context.Context, cfg host.Config, o host.Options) (*Node, error) {
	n, err := start(ctx, cfg, o, standby.RoleChange{})
	if err == nil && n.pair.passive != nil {
		return nil, errors.Join(errors.New("this department has two hosts: run the node with Serve"), n.Stop(ctx))
	}
	return n, err
}

type step struct {
	name string
	do   func() error
}

func runSteps(steps []step) error {
	for _, s := range steps {
		if err := s.do(); err != nil {
			return fmt.Errorf("start %s: %w", s.name, err)
		}
	}
	return nil
}

func start(ctx context.Context, cfg host.Config, o host.Options, role standby.RoleChange) (*Node, error) {
	run, cancel := context.WithCancel(context.WithoutCancel(ctx))
	n := &Node{host: host.New(cfg, o), cancel: cancel}
	n.host.Mode, n.pair = role.Mode, pair{node: n, start: role}
	n.host.DiskChecked = role.DiskChecked
	n.codes = console.NewCodes(n.host.Clock)
	n.systemLog = systemlog.New(n.host)
	n.admins = adminauth.New(n.host, n.blocked, func() *local.Member { return n.services.Member })
	unlock := func() {}
	defer func() { unlock() }()
	err := runSteps([]step{
		{"renewal", func() error { return renew.Resume(ctx, cfg) }},
		{"identity", n.host.OpenIdentity},
		{"lock", func() (err error) { // after the keys, so that a key agent that hangs does not hold up doctor
			unlock, err = host.Lock(ctx, cfg, n.host.Log)
			return err
		}},
		{"store", n.host.OpenStore},
		{"crl", func() error { return n.host.ID.Revocations.KeepNumbers(cfg) }},
		{"ledger", n.host.OpenLedger},
		{"rollback", func() error { return rollback.Prepare(n.host) }},
		{"role", n.pair.chooseMode},
		{"channels", func() error { return n.openChannels(run) }},
		{"audit events", func() error { return openAdminLog(n) }},
	})
	switch {
	case err != nil:
	case n.pair.passive != nil:
		err = runSteps([]step{{"standby", func() error { return n.pair.runPassive(run) }}})
	default:
		err = runSteps([]step{
			{"exchange", func() error { return n.openBroker(run) }},
			{"restore", func() error { return n.restored.open(n) }},
			{"services", n.openDomains},
			{"records", func() error { return n.services.Member.DB.Migrate(ctx, n.host.Log) }},
			{"web", func() error { return n.openWeb(run) }},
			{"portal", n.openPortal},
			{"run", func() error { return n.run(run) }},
		})
	}
	if err != nil {
		return nil, errors.Join(err, n.stopWithin(10*time.Second))
	}
	return n, nil
}

// blocked returns why systems and administrators are refused now, or nil.
func (n *Node) blocked() *exchange.Error {
	if err := n.pair.unavailable(); err != nil {
		return err
	}
	if err := n.host.Upgrade.Refusal(); err != nil {
		return err
	}
	return n.restored.refusal()
}

// Fatal yields the reason when the node must stop: a ledger that does not
// verify, a failed write. Going on would risk what was promised.
func (n *Node) Fatal() <-chan error { return n.host.Fatal() }

// Stop tells what goes on in the background to end and takes the node apart in
// the reverse order: listeners first, so that nothing new arrives, then, once the
// background is quiet, replication and the store. A leader first hands the leadership over, because the other nodes
// send it their entries through those listeners.
func (n *Node) Stop(ctx context.Context) error {
	n.cancel()
	if n.cluster != nil && n.cluster.Replica != nil { // nil after a start that failed early
		n.cluster.Replica.Retire(ctx)
	}
	return n.host.Close(ctx)
}

// run starts what goes on in the background.
func (n *Node) run(ctx context.Context) error {
	initial, err := publish.ReadInitial(n.host.Config)
	if err != nil {
		return err
	}
	work := []assemble.Job{n.watch, n.host.WatchData, n.monitor.Run, n.backlog.countNotices,
		afterUpgrade(n.host, n.backlog.watchDeadlines), n.restored.tracer.Run, n.restored.advance, n.restored.expire,
		n.restored.markSettings}
	for _, part := range n.domains.parts {
		n.host.Subscribe(part.Subscribers...)
		work = append(work, part.AllJobs(n.restored.await, n.cluster.Clock.Agreed)...)
	}
	n.host.Ledger.Start(n.cluster.Replica)
	n.started.Store(true)
	n.wg.Go(func() {
		runUpgradeMode(ctx, n.host, n.cluster) // the jobs and the other nodes' requests wait for the next two steps
		n.restored.run(ctx)
		if n.publisher.PublishInitial(ctx, initial) {
			n.sources.ProbeSoon() // records the loads
			n.systemLog.Run(ctx, func() { n.published.Store(true) })
		}
	})
	for _, job := range work {
		n.wg.Go(func() { job(ctx) })
	}
	return nil
}

// watch ends the node when something below it may not go on, and keeps the
// index's idea of what is cosigned.
func (n *Node) watch(ctx context.Context) {
	for sealing := true; ; {
		if size, _, err := n.host.Ledger.Checkpoint(); err == nil && n.query != nil {
			n.query.Index().SetCosigned(size)
		}
		if err := n.host.Store.SealErr(); (err == nil) != sealing {
			if sealing = err == nil; !sealing {
				n.host.Log.Warn("failed to write a shard; older entries stay in the database, which keeps growing",
					"err", err)
			}
		}
		select {
		case <-ctx.Done():
			return
		case err := <-n.cluster.Replica.Fatal():
			n.host.Fail(fmt.Errorf("replica: %w", err))
			return
		case <-n.host.Ledger.Fatal():
			// A ledger that was forked or rots stays up to be looked at; it releases,
			// applies and cosigns nothing. A failed write is the store's and ends the process.
			if err := n.host.Store.Err(); err != nil {
				n.host.Fail(err)
			} else if err := n.host.Ledger.Halted(); errors.Is(err, ledger.ErrTooOld) { // there is nothing to look at
				n.host.Fail(err)
			}
			return
		case <-n.host.Cosigned():
		case <-jobs.Tick(time.Second):
		}
	}
}
