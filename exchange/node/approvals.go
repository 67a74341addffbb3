package node

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"xinqiao/exchange/console"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/node/internal/host"
)

// approving assembles signing requests and approvals.
type approving struct {
	node     *Node
	requests *signing.Requests
	stopping context.Context // done when the node stops
}

func (a *approving) open(n *Node) (extension, error) {
	h := n.host
	var stop context.CancelFunc
	a.stopping, stop = context.WithCancel(context.Background())
	a.node, a.requests = n, signing.NewRequests(h.ID.Engine, h.Ledger.Origin(), h.Clock)
	approvals := approval.New(approval.Config{Self: h.Config.Department, Engine: h.ID.Engine, Clock: h.Clock,
		Log: h.Log, Records: n.oversight.records, Publisher: n.publisher, RulesDir: h.Config.Rules, Drafts: drafts{h}})
	return extension{
		run:     func(ctx context.Context) { <-ctx.Done(); stop() },
		console: func(c *console.Config) { c.Signatures, c.Approvals = a.requests, approvals },
		routes:  func(mux *http.ServeMux) { mux.HandleFunc("POST "+signing.CommandPath, a.serveCommand) },
	}, nil
}

// serveCommand is the signer page's endpoint for fetching, signing and declining requests.
func (a *approving) serveCommand(w http.ResponseWriter, r *http.Request) {
	allowSignerPage(w)
	by, about, ok := a.node.heard(w, r, signing.CommandDomain)
	if !ok {
		return
	}
	var command signing.Command
	if err := json.Unmarshal(about, &command); err != nil {
		http.Error(w, "decode signing command: "+err.Error(), http.StatusBadRequest)
		return
	}
	// A page that waits for requests must not delay the node's shutdown.
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(a.stopping, cancel)()
	reply, err := a.requests.Handle(ctx, by, command)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if receipt, ok := reply.(signing.Receipt); ok {
		a.node.host.Log.Info("signing request answered", "officer", by.ID, "verb", command.Verb, "state", receipt.State)
	}
	answerWord(w, reply)
}

// drafts reads the department's unsigned rules and roster from the node's files.
type drafts struct{ host *host.Host }

func (d drafts) RuleBook(s governance.Standing) (governance.RuleBook, error) {
	return host.ReadRuleBook(d.host.Config, "", s)
}

// Roster rereads the configuration file, because operators are edited without a restart.
func (d drafts) Roster(s governance.Standing, now, until time.Time) (*governance.RosterSigning, error) {
	cfg := d.host.Config
	if file := host.ConfigFile(cfg); file != "" {
		edited, err := host.Load(file)
		if err != nil {
			return nil, err
		}
		cfg.Operators = edited.Operators
	}
	return host.NextRoster(d.host.ID.Engine, cfg, s, now, until)
}
