package assemble

import (
	"context"
	"io"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/casework"
	casecounter "xinqiao/exchange/internal/casework/counter"
	"xinqiao/exchange/internal/casework/definition"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/node/editing/itemdesk"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/exchange/internal/server"
	"xinqiao/exchange/internal/supply/match"
	"xinqiao/exchange/lang"
)

// Casework is matters, cases and joint cases.
type Casework struct {
	Part
	Cases   *casework.Service
	Counter *casecounter.Counter
}

// NewCasework wires the casework domain.
func NewCasework(b Base, core Core, supply Supply, privacy Privacy, mayAsk func(system string) bool,
	counterDuties func() bool) Casework {
	p, matters := b.Member, b.Publisher.Matters()
	relied := func(ctx context.Context, id string) (exchange.Answer, error) { return broker.Relied(ctx, b.Broker, id) }
	requestOf := func(ctx context.Context, id string) (decision.Request, error) {
		return broker.RequestOf(ctx, b.Broker, id)
	}
	exchanges := b.Service.WithBackends(server.Config{}).Exchanges
	service := casework.New(casework.Config{Member: p, DB: p.DB, Consents: b.Consents, Matters: matters,
		Exchanges: exchanges, Journal: core.Events.Journal, Audit: b.Views.Record,
		Send: b.Host.Peers.Joint, KeptUntil: b.Host.Config.Retention.RecordsUntil, Recalled: privacy.Recalls.Recalled,
		Call: b.Host.Peers.JointCall, Relied: relied, MayAsk: mayAsk,
		RequestOf: requestOf, CancelWatches: supply.Watches.CancelAbout})
	b.Service.OnCorrection(service.CheckResponse)
	b.Consents.Admit = service.Admit
	b.Consents.CheckInCase = service.CheckInCase
	b.Consents.Custody = service
	b.Consents.HasStep = matters.HasStep
	certificates := newCertificates(b, privacy, service)
	desks := casecounter.New(casecounter.Config{Service: service, Member: p, Answered: exchanges.Answered,
		Audit: b.Views.Record, Duties: counterDuties})
	return Casework{Cases: service, Counter: desks, Part: Part{
		Owners:  []lifecycle.Owner{service.Owner()},
		Jobs:    []Job{service.Run},
		Metrics: func(s metrics.Scrape) { s.Queues(service.QueueStats()) },
		Mount: func(f *Frontends) {
			f.API.Matters, f.API.Cases = matters, service
			f.API.CaseNames = service
			f.API.Certificates = certificates
			f.Console.Counter = counter{desks, matters, f.API.Files, supply.Matches, certificates}
			f.Peer.Joint = service.Joint()
			f.Peer.JointCall = service.Joint().HandleCall
			admin.ListPendingWithdrawals().Handle(f.Admin, NoInput(service.Joint().PendingWithdrawals))
			admin.PublishMatters().Handle(f.Admin, NoInput(b.Publisher.PublishMatters))
			admin.ReviewMatters().Handle(f.Admin, anyCaller(matters.Review))
			admin.ListMatters().Handle(f.Admin, caughtUp(b, NoInput(matters.Definitions)))
		},
	}}
}

// counter gives the console the backends of the API.
type counter struct {
	*casecounter.Counter
	*definition.Registry
	files        server.Files
	matches      *match.Service
	certificates certificates
}

// Certificate gives the console the certificate of a case.
func (c counter) Certificate(ctx context.Context, f casework.Filing, l lang.Language) ([]byte, error) {
	return c.certificates.OfFiling(ctx, f, l)
}

// Matches gives the console its pages for matches.
func (c counter) Matches() *match.Service { return c.matches }

// Translate words an error about an uploaded roll.
func (counter) Translate(err error) lang.Text { return itemdesk.TranslateError(err) }

// WriteCopy implements console.Counter.
func (c counter) WriteCopy(ctx context.Context, system, id string, field exchange.Field,
	open func(size int64) io.Writer) error {
	file, err := c.files.Copy(ctx, system, id, field)
	if err != nil {
		return err
	}
	return file.WriteFrom(ctx, open(file.Size()), 0)
}
