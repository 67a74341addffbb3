package assemble

import (
	"context"
	"path/filepath"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/internal/node/expiry"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/exchange/internal/node/sources"
	"xinqiao/exchange/internal/node/survey"
	"xinqiao/ledger"
)

// Overview is the survey of all members.
type Overview struct {
	Part
	Surveyor *survey.Surveyor
}

// NewOverview wires this node's report about itself, and the survey of the others. notReady names the readiness checks
// that fail. Neither it nor expiries is called before the node runs.
func NewOverview(b Base, src *sources.Set, oversight Oversight, calls *metrics.Day, notReady func() []string,
	expiries func() *expiry.Inventory) Overview {
	h := b.Host
	if err := calls.Open(filepath.Join(h.Config.Data, "calls-last-day"), h.Clock); err != nil {
		h.Log.Warn("failed to read the counts of the last day's calls; counting starts anew", "err", err)
	}
	saveCalls := func(ctx context.Context) {
		const warning = "failed to save the counts of the last day's calls"
		jobs.Every(ctx, h.Log, time.Minute, warning, func(context.Context) error { return calls.Save() })
		if err := calls.Save(); err != nil {
			h.Log.Warn(warning, "err", err)
		}
	}
	noteDecision := func(t ledger.VerifiedLeaf) {
		if a := t.Entry.Access; a != nil && a.Requester == h.Config.Department && t.Leaf.Result == ledger.Committed {
			calls.NoteDecision(t.Index, t.Leaf.At(), a.Outcome == exchange.Refused)
		}
	}
	reporter := survey.NewReporter(survey.ReporterConfig{Host: h, Member: b.Member, Publisher: b.Publisher,
		Sources: src, Consents: b.Consents, Reviews: oversight.Reviews, Expiries: expiries, NotReady: notReady,
		Calls: calls.Calls})
	surveyor := survey.New(survey.Config{Engine: h.ID.Engine, Root: h.ID.Anchors.ParsedRoot(),
		Origin: h.Ledger.Origin(), Clock: h.Clock, Members: h.Members, Ledger: reporter.Ledger,
		Ask: func(ctx context.Context, dept exchange.Dept, challenge []byte) ([]byte, error) {
			if dept == h.Config.Department {
				return reporter.Answer(ctx, dept, challenge)
			}
			return h.Peers.Report(ctx, dept, challenge)
		}})
	holdings := func(ctx context.Context, q admin.HoldingsQuery) (overview.Holdings, error) {
		if q.Wait {
			return surveyor.AwaitHoldings(ctx, q.Holders), nil
		}
		return surveyor.Holdings(ctx, q.Holders), nil
	}
	return Overview{Surveyor: surveyor, Part: Part{
		Early: []Early{{surveyor.Run, "it only reads, and is needed most when the node is isolated or upgrading"},
			{saveCalls, "it writes a file that is not among the records"}},
		Subscribers: []host.Subscriber{{Entry: noteDecision}},
		Metrics:     surveyor.Sample,
		Mount: func(f *Frontends) {
			f.Peer.Report = reporter.Answer
			f.API.Overview = surveyor.Collect
			admin.Overview().Handle(f.Admin, anyCaller(surveyor.Collect))
			admin.Holdings().Handle(f.Admin, anyCaller(holdings))
			f.Console.Reports = surveyor
		},
	}}
}
