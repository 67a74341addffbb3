package assemble

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/policy/rule"
)

// NewExchange wires the broker, and the publication of the catalogue, rules, roster and grants that it decides by.
func NewExchange(b Base) Part {
	return Part{
		Owners: []lifecycle.Owner{b.Publisher.Owner()},
		Jobs:   []Job{b.Broker.AcknowledgeLoop, b.Broker.SummariseLoop, b.Broker.TaskLoop},
		Mount: func(f *Frontends) {
			f.Peer.Asked, f.Peer.Files = holder{b}, b.Broker
			admin.PublishCatalogue().Handle(f.Admin, NoInput(b.Publisher.PublishCatalogue))
			admin.PublishRules().Handle(f.Admin, NoInput(b.Publisher.Publish))
			admin.PublishRoster().Handle(f.Admin, NoInput(b.Publisher.PublishRoster))
			admin.Suspend().Handle(f.Admin, anyCaller(b.Publisher.Suspend))
			admin.Share().Handle(f.Admin, caughtUp(b, anyCaller(b.Publisher.Share)))
			admin.Replay().Handle(f.Admin, caughtUp(b, anyCaller(b.Query.Replay)))
		},
		Metrics: func(s metrics.Scrape) {
			s.Queues(append(b.Broker.QueueStats(), b.Corrections.QueueStats(), b.Licences.QueueStats()))
			denials, rulesEnd := b.Broker.Denials(), b.Publisher.RulesEnd()
			s.Counter("exchange_denials_counted_total",
				"Denials beyond a requester's quota, counted instead of recorded one by one.", float64(denials.Counted))
			s.Counter("exchange_denials_summarised_total", "Denials that this node has recorded in a summary entry.",
				float64(denials.Summarised))
			for _, kind := range append(governance.BundleKinds(), rule.KindMatters) {
				s.Gauge("rules_not_after_timestamp_seconds",
					"Expiry of this department's signed rules, Unix time; 0 if none are in effect.",
					float64(rulesEnd[kind]), "kind", string(kind))
			}
			s.Gauge("calendar_not_after_timestamp_seconds",
				"Start of the first year without a holiday calendar, Unix time.",
				metrics.Unix(b.Publisher.CalendarEnd()))
		},
	}
}

// holder makes background work yield from the start of an exchange, before its entry exists.
type holder struct{ base Base }

// Answer implements peer.Asked.
func (h holder) Answer(ctx context.Context, from exchange.Dept, request []byte) ([]byte, error) {
	h.base.Host.Priority.NoteExchange()
	return h.base.Broker.Answer(ctx, from, request)
}
