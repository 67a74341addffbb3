package node

import (
	"context"
	"io"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/node/internal/cluster"
)

// adminServer binds each admin operation to its implementation.
func (n *Node) adminServer() *admin.Server {
	s := admin.NewServer(n.host.Log)
	admin.Standing().Handle(s, anyCaller(n.publisher.Snapshot))
	admin.SubmitOrder().Handle(s, anyCaller(n.cluster.Submit))
	admin.ListFeatures().Handle(s, noInput(n.cluster.Features))
	admin.Status().Handle(s, noInput(n.monitor.Report))
	admin.Renew().Handle(s, anyCaller(n.host.Renew))
	admin.ListSystems().Handle(s, noInput(n.Systems))
	admin.SystemHistory().Handle(s, noInput(n.systemLog.History))
	admin.ReloadSystems().Handle(s, noInput(n.ReloadSystems))
	admin.ListRestoreHolds().Handle(s, noInput(n.restored.holds))
	admin.ConfirmRestoreHold().Handle(s, n.restored.confirm)
	admin.ProbeSources().Handle(s, noInput(n.sources.Probe))
	admin.ReloadSources().Handle(s, noInput(n.publisher.ReloadSources))
	admin.AcceptSource().Handle(s, n.sources.Accept)
	admin.PublishCatalogue().Handle(s, noInput(n.publisher.PublishCatalogue))
	admin.PublishRules().Handle(s, noInput(n.publisher.Publish))
	admin.PublishRoster().Handle(s, noInput(n.publisher.PublishRoster))
	admin.PublishMatters().Handle(s, noInput(n.publisher.PublishMatters))
	admin.ReviewMatters().Handle(s, anyCaller(n.onceOnly.matters.Review))
	admin.ListMatters().Handle(s, caughtUp(n.cluster, noInput(n.onceOnly.matters.Definitions)))
	admin.Suspend().Handle(s, anyCaller(n.publisher.Suspend))
	admin.Share().Handle(s, caughtUp(n.cluster, anyCaller(n.publisher.Share)))
	admin.ReviewEmergency().Handle(s, caughtUp(n.cluster, anyCaller(n.publisher.Review)))
	admin.Replay().Handle(s, caughtUp(n.cluster, anyCaller(n.query.Replay)))
	admin.ListCorrections().Handle(s, caughtUp(n.cluster, noInput(n.service.Corrections)))
	admin.Correct().Handle(s, caughtUp(n.cluster, n.service.Correct))
	admin.License().Handle(s, n.service.License)
	admin.ImportLicences().Handle(s, anyCaller(n.service.LicenseAll))
	admin.ListExpiring().Handle(s,
		func(ctx context.Context, by admin.Principal, _ admin.None) (admin.LapsingList, error) {
			return n.service.Lapsing(ctx, by)
		})
	admin.Attach().Handle(s, anyCaller(n.service.Attach))
	admin.CheckCopy().Handle(s, caughtUp(n.cluster, anyCaller(n.service.CheckCopy)))
	admin.CheckReadable().Handle(s, caughtUp(n.cluster, anyCaller(n.service.CheckReadable)))
	admin.ListOverdue().Handle(s, caughtUp(n.cluster, anyCaller(n.service.Overdue)))
	admin.Dispose().Handle(s, anyCaller(n.service.Dispose))
	admin.ListNotices().Handle(s, anyCaller(n.service.Notices))
	admin.ListInquiries().Handle(s, anyCaller(n.service.Inquiries))
	admin.ListFlags().Handle(s,
		func(ctx context.Context, by admin.Principal, q exchange.FlagQuery) (admin.FlagPage, error) {
			list, next, err := n.oversight.reviews.audited.Flags(ctx, by.Name, q)
			return admin.FlagPage{Flags: append([]exchange.Flag{}, list...), Next: next}, err
		})
	admin.ShowFlag().Handle(s, byName(n.oversight.reviews.audited.Flag))
	admin.ListReviews().Handle(s,
		func(ctx context.Context, by admin.Principal, q exchange.ReviewQuery) (admin.ReviewPage, error) {
			list, next, err := n.oversight.reviews.audited.Reviews(ctx, by.Name, q)
			return admin.ReviewPage{Reviews: append([]exchange.Review{}, list...), Next: next}, err
		})
	admin.ShowReview().Handle(s, byName(n.oversight.reviews.audited.Review))
	n.citizens.bindComplaints(s)
	n.onceOnly.events.bind(s)
	bindRecalls(s, n.cluster, n.onceOnly.recalls)
	admin.Erase().Handle(s,
		func(ctx context.Context, _ admin.Principal, r admin.EraseRequest) ([]admin.Ordered, error) {
			return n.query.Erase(ctx, r.Entry, r.Reason)
		})
	admin.Backup().Handle(s,
		func(ctx context.Context, _ admin.Principal, r admin.BackupRequest, w io.Writer) (admin.Saved, error) {
			return n.Backup(ctx, r, w)
		})
	admin.Export().Handle(s,
		func(ctx context.Context, by admin.Principal, r admin.ExportRequest, w io.Writer) (admin.Exported, error) {
			return n.query.Export(ctx, by, r.Range, r.Details, w)
		})
	admin.BuildSite().Handle(s, n.citizens.site.build)
	admin.Disclose().Handle(s, n.query.Disclose)
	admin.Prune().Handle(s,
		func(ctx context.Context, _ admin.Principal, _ admin.None, _ io.Writer) ([]admin.Pruned, error) {
			return n.query.Prune(ctx, n.host.Clock())
		})
	admin.ArchiveStatus().Handle(s, noInput(n.query.Archived().Standing))
	admin.ArchiveShard().Handle(s, perShard(n.query.Archived().Shard))
	admin.ArchiveEvidence().Handle(s, perShard(n.query.Archived().Evidence))
	admin.ArchiveHashes().Handle(s,
		func(ctx context.Context, _ admin.Principal, r admin.Span, w io.Writer) (admin.None, error) {
			return admin.None{}, n.query.Archived().Hashes(ctx, r.From, r.To, w)
		})
	return s
}

type handler[In, Out any] = func(context.Context, admin.Principal, In) (Out, error)

// caughtUp guards an operation that answers from this node's replica.
func caughtUp[In, Out any](c *cluster.Cluster, run handler[In, Out]) handler[In, Out] {
	return func(ctx context.Context, by admin.Principal, in In) (out Out, err error) {
		err = c.Read(ctx, func() (err error) {
			out, err = run(ctx, by, in)
			return err
		})
		return out, err
	}
}

// anyCaller adapts a function that does the same for every permitted caller.
func anyCaller[In, Out any](run func(context.Context, In) (Out, error)) handler[In, Out] {
	return func(ctx context.Context, _ admin.Principal, in In) (Out, error) { return run(ctx, in) }
}

// byName adapts a function that needs only the caller's name.
func byName[In, Out any](run func(context.Context, string, In) (Out, error)) handler[In, Out] {
	return func(ctx context.Context, by admin.Principal, in In) (Out, error) { return run(ctx, by.Name, in) }
}

// noInput is anyCaller for a function without input.
func noInput[Out any](run func(context.Context) (Out, error)) handler[admin.None, Out] {
	return func(ctx context.Context, _ admin.Principal, _ admin.None) (Out, error) { return run(ctx) }
}

// perShard adapts a function that writes a file for one shard.
func perShard(
	write func(context.Context, uint64, io.Writer) error,
) func(context.Context, admin.Principal, admin.Span, io.Writer) (admin.None, error) {
	return func(ctx context.Context, _ admin.Principal, r admin.Span, w io.Writer) (admin.None, error) {
		return admin.None{}, write(ctx, r.From, w)
	}
}
