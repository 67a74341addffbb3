package growth

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
)

// The roles. All three are Raft voters, so any two can append.
const (
	holder    = demodata.Minzheng
	requester = demodata.Zhujian
	bystander = demodata.Gongan
)

// stepTimeout bounds a step whose duration does not depend on the history.
const stepTimeout = 2 * time.Minute

// network is a demo network whose nodes can run in this process, on a shifted clock.
type network struct {
	*demo.Cluster
	people *demo.Population
	http   *http.Client  // for metrics; without compression, whose buffers would stay on the node's heap
	shift  time.Duration // added to the nodes' clocks; changes only while they are stopped
	nodes  []*node.Node

	depts []exchange.Dept // whose nodes run starts: at least the three roles and a fourth cosigner
}

// newNetwork bootstraps a network whose holder has records for the given number of real exchanges.
func newNetwork(dir, program string, exchanges int, shift time.Duration) (*network, error) {
	return newNetworkOf(dir, program, exchanges, shift, len(demodata.Departments()))
}

// newNetworkOf is newNetwork with more members. The demo's six are the witnesses.
func newNetworkOf(dir, program string, exchanges int, shift time.Duration, members int) (*network, error) {
	people, err := demo.People()
	if err != nil {
		return nil, err
	}
	var subjects []exchange.Subject
	for i := range min(exchanges, len(people.Records(holder))) {
		form, _ := people.Housing(i)
		subjects = append(subjects, form.Subject)
	}
	files, err := demo.SetupCity(dir, "auto", time.Now().Add(shift), people.Only(subjects...), members,
		len(demodata.Departments()))
	if err != nil {
		return nil, err
	}
	cluster, err := demo.NewCluster(files, program)
	if err != nil {
		return nil, errors.Join(err, files.Close())
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(files.WebCA) // NewCluster has checked it
	transport := &http.Transport{DisableCompression: true,
		TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS13, RootCAs: roots}}
	return &network{Cluster: cluster, people: people, http: &http.Client{Transport: transport}, shift: shift,
		depts: []exchange.Dept{bystander, holder, requester, demodata.Renshe}}, nil
}

func (n *network) now() time.Time { return time.Now().Add(n.shift) }

func (n *network) config(dept exchange.Dept) (host.Config, error) {
	return host.Load(n.Site(dept).Config)
}

// run starts nodes in this process, calls fn when they are ready, and stops them.
func (n *network) run(ctx context.Context, fn func() error) (err error) {
	defer func() { err = errors.Join(err, n.stopNodes(ctx)) }()
	starting, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	for _, dept := range n.depts {
		cfg, err := n.config(dept)
		if err != nil {
			return err
		}
		started, err := node.Start(starting, cfg, host.Options{Clock: n.now, Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			return fmt.Errorf("start %s: %w", dept, err)
		}
		n.nodes = append(n.nodes, started)
	}
	for i, started := range n.nodes {
		if err := started.WaitReady(starting); err != nil {
			return fmt.Errorf("wait for %s: %w", n.depts[i], err)
		}
	}
	return fn()
}

func (n *network) stopNodes(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stepTimeout)
	defer cancel()
	errs := make([]error, len(n.nodes))
	var wg sync.WaitGroup
	for i, running := range n.nodes {
		wg.Go(func() { errs[i] = running.Stop(ctx) })
	}
	wg.Wait()
	n.nodes = nil
	return errors.Join(errs...)
}

// exchanges makes real exchanges one after the other, so that only their acknowledgements share frames. It returns
// when every role has the last of those.
func (n *network) exchanges(ctx context.Context, from, to int) (err error) {
	var index uint64
	for i := from; i < to; i++ {
		if index, err = n.exchange(ctx, i); err != nil {
			return err
		}
	}
	return n.awaitAck(ctx, index)
}

// exchange makes the i-th real exchange, and returns the index of its access.
func (n *network) exchange(ctx context.Context, i int) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	form, question := n.people.Housing(i)
	form.NotAfter = form.NotAfter.Add(n.shift)
	consent, err := n.Client(requester).Register(ctx, client.NewKey(), form)
	if err != nil {
		return 0, fmt.Errorf("register a consent: %w", err)
	}
	question.Authority = consent.ID
	answer, err := n.Client(requester).Ask(ctx, client.NewKey(), question)
	if err != nil {
		return 0, fmt.Errorf("request a record: %w", err)
	}
	if answer.Outcome != exchange.Allowed {
		return 0, fmt.Errorf("request a record: outcome %s: %v", answer.Outcome, answer.Reasons)
	}
	return answer.Receipt.Index, nil
}

// awaitAck waits until every node has an acknowledgement that follows the access at an index.
func (n *network) awaitAck(ctx context.Context, access uint64) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	// A system sees only its own department's rows, so the other nodes are compared by ledger size.
	newestAck := exchange.LedgerQuery{Kind: ledger.KindAck.String(), Page: exchange.Page{Limit: 1}}
	var size float64
	err := poll(ctx, 40*time.Millisecond, func() (bool, error) {
		rows, _, err := n.Client(requester).Search(ctx, newestAck)
		if err != nil || len(rows) == 0 {
			return false, err
		}
		size = float64(rows[0].Index + 1)
		return rows[0].Index > access, nil
	})
	if err != nil {
		return fmt.Errorf("wait for the acknowledgement: %w", err)
	}
	for _, dept := range n.depts {
		err := poll(ctx, 10*time.Millisecond, func() (bool, error) {
			m, err := n.metrics(ctx, dept, verifiedMetric)
			return m[verifiedMetric] >= size, err
		})
		if err != nil {
			return fmt.Errorf("wait for the acknowledgement at %s: %w", dept, err)
		}
	}
	return nil
}

// poll calls done, with a pause between calls, until it returns true or an error.
func poll(ctx context.Context, pause time.Duration, done func() (bool, error)) error {
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
		}
	}
}
