package assemble

import (
	"context"
	"io"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
)

// NewLedger wires the ledger's membership, search and archives.
func NewLedger(b Base) Part {
	return Part{
		Early: []Early{{b.Cluster.Run, "the reconciliation needs the leader"},
			{b.Query.MaintainIndex, "the index follows from the ledger"},
			{b.Query.ApproveMembership, "the ledger may not advance without it"}},
		Subscribers: []host.Subscriber{{Entry: b.Cluster.RecheckPeers}},
		Metrics: func(s metrics.Scrape) {
			replaced := b.Cluster.ReplacedSigners()
			for dept := range b.Host.Members() {
				s.Gauge("member_signers_replaced_timestamp_seconds",
					"When the member got both a new owner and a new security administrator, "+
						"Unix time; 0 after 30 days.",
					metrics.Unix(replaced[dept]), "member", string(dept))
			}
		},
		Mount: func(f *Frontends) {
			admin.SubmitOrder().Handle(f.Admin, anyCaller(b.Cluster.Submit))
			admin.ListFeatures().Handle(f.Admin, NoInput(b.Cluster.Features))
			admin.Renew().Handle(f.Admin, anyCaller(b.Host.Renew))
			admin.Export().Handle(f.Admin,
				func(ctx context.Context, by admin.Principal, r admin.ExportRequest, w io.Writer) (
					admin.Exported, error) {
					return b.Query.Export(ctx, by, r.Range, r.Details, w)
				})
			local := b.Query.Local()
			admin.SearchLedger().Handle(f.Admin, byName(local.Page))
			admin.LocateEntry().Handle(f.Admin, anyCaller(local.Locate))
			admin.ShowEntry().Handle(f.Admin, byName(local.Row))
			admin.ProveEntry().Handle(f.Admin, anyCaller(local.Proof))
			admin.ExportEntries().Handle(f.Admin, local.WriteEvidence)
			admin.Disclose().Handle(f.Admin, b.Query.Disclose)
			admin.Prune().Handle(f.Admin,
				func(ctx context.Context, _ admin.Principal, _ admin.None, _ io.Writer) ([]admin.Pruned, error) {
					return b.Query.Prune(ctx, b.Host.Clock())
				})
			admin.ArchiveStatus().Handle(f.Admin, NoInput(b.Query.Archived().State))
			admin.ArchiveShard().Handle(f.Admin, perShard(b.Query.Archived().Shard))
			admin.ArchiveEvidence().Handle(f.Admin, perShard(b.Query.Archived().Evidence))
			admin.ArchiveHashes().Handle(f.Admin,
				func(ctx context.Context, _ admin.Principal, r admin.Span, w io.Writer) (admin.None, error) {
					return admin.None{}, b.Query.Archived().Hashes(ctx, r.From, r.To, w)
				})
		},
	}
}
