// Package assemble wires each domain into a node.
//
// A domain has one file here, with one function that builds its components from explicit dependencies and describes
// them as a [Part]. The node calls these functions in the order of their dependencies.
package assemble

import (
	"context"
	"net/http"
	"time"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/citizen/portal"
	"xinqiao/exchange/internal/console"
	"xinqiao/exchange/internal/core/agreed"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/exchange/internal/node/query"
	"xinqiao/exchange/internal/node/service"
	"xinqiao/exchange/internal/peer"
	"xinqiao/exchange/internal/server"
)

// Base is the running node that every domain builds on.
type Base struct {
	broker.Services
	Host      *host.Host
	Cluster   *cluster.Cluster
	Broker    *broker.Broker
	Query     *query.Ledger
	Publisher *publish.Publisher
	Service   *service.Service
}

// A Part is what one domain adds to a node. Only Mount is required.
type Part struct {
	Mount       func(*Frontends)  // adds routes, pages, admin operations and peer calls
	Owners      []lifecycle.Owner // of the records that the domain's components store
	Jobs        []Job             // each gets a goroutine once the records agree with the ledger
	Early       []Early           // the jobs that cannot wait for that
	Subscribers []host.Subscriber // called after the index has the entry and its detail
	Metrics     func(metrics.Scrape)
}

// Frontends are the node's interfaces to its callers, before they start serving.
type Frontends struct {
	API     server.Config     // calling systems
	Console console.Config    // security officers
	Portal  portal.Config     // citizens
	Peer    peer.ServerConfig // other nodes
	Admin   *admin.Server     // the command line
	Routes  *http.ServeMux    // the rest of the HTTPS listener
}

// A Job runs in the background until ctx ends.
type Job func(ctx context.Context)

// An Early job starts with the node, when its records may still be those of a backup.
type Early struct {
	Run     Job
	Because string // why that is needed and safe; without a reason, the job waits like the others
}

// AllJobs returns the part's jobs. reconciled waits until the records agree with the ledger, and returns false if ctx
// ends first. The jobs that wait for that also skip their turns while clockAgreed is false, because they end and delete
// things by the clock.
func (p Part) AllJobs(reconciled, clockAgreed func(context.Context) bool) (all []Job) {
	waiting := func(job Job) Job {
		return func(ctx context.Context) {
			if reconciled(ctx) {
				job(agreed.With(ctx, clockAgreed))
			}
		}
	}
	for _, job := range p.Jobs {
		all = append(all, waiting(job))
	}
	for _, early := range p.Early {
		if early.Because == "" {
			early.Run = waiting(early.Run)
		}
		all = append(all, early.Run)
	}
	return all
}

func (b Base) hourly(warning string, work func(context.Context) error) Job {
	return func(ctx context.Context) { jobs.EveryBy(ctx, b.Host.Log, b.Host.Clock, time.Hour, warning, work) }
}
