package assemble

import (
	"xinqiao/exchange/admin"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/node/internal/metrics"
)

// Casework is matters, cases and joint cases.
type Casework struct {
	Part
	Cases *casework.Service
}

// NewCasework wires the casework domain.
func NewCasework(b Base, core Core, privacy Privacy) Casework {
	p, matters := b.Broker.Party(), b.Publisher.Matters()
	service := casework.New(casework.Config{Party: p, DB: p.DB, Consents: b.Broker.Consents(), Matters: matters,
		Exchanges: b.Service.WithBackends(api.Config{}).Exchanges, Journal: core.Events.Journal,
		Send: b.Host.Peers.Joint, KeptUntil: b.Host.Config.Retention.RecordsUntil, Recalled: privacy.Recalls.Recalled})
	return Casework{Cases: service, Part: Part{
		Jobs:    []Job{service.Run},
		Metrics: func(s metrics.Scrape) { s.Queues(service.QueueStats()) },
		Mount: func(f *Frontends) {
			f.API.Matters, f.API.Cases = matters, service
			f.Peer.Joint = service
			admin.PublishMatters().Handle(f.Admin, NoInput(b.Publisher.PublishMatters))
			admin.ReviewMatters().Handle(f.Admin, anyCaller(matters.Review))
			admin.ListMatters().Handle(f.Admin, caughtUp(b, NoInput(matters.Definitions)))
		},
	}}
}
