package assemble

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/adminauth"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/editing/policydraft"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/detect"
	"xinqiao/exchange/internal/oversight/review"
	"xinqiao/exchange/internal/oversight/review/emergency"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/internal/oversight/staff"
	"xinqiao/exchange/internal/oversight/syslog"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/calendar"
	"xinqiao/policy/misuse"
)

// Oversight is misuse flags, reviews and the administrators' approvals.
type Oversight struct {
	Part
	DB      *records.DB
	Flags   *detect.Detector
	Reviews *review.Cases
	Staff   *staff.Directory
	Syslog  *syslog.Forwarder
}

// NewOversight wires the oversight domain, which keeps its tables in db.
func NewOversight(b Base, db *records.DB, admins *adminauth.Authenticator, casework Casework) (Oversight, error) {
	h := b.Host
	editor := &policydraft.Editor{Host: h, Member: b.Member, Publisher: b.Publisher, Query: b.Query}
	people, err := staff.New(b.Member, db, editor.Ties)
	if err != nil {
		return Oversight{}, fmt.Errorf("load the links between operators and administrators: %w", err)
	}
	cfg, err := DetectorConfig(b, db, people, casework)
	if err != nil {
		return Oversight{}, err
	}
	flags, err := detect.New(cfg)
	if err != nil {
		return Oversight{}, err
	}
	b.Deliveries.ScreenWith(flags.Screen)
	flagTables := func(ctx context.Context) {
		jobs.Every(ctx, h.Log, time.Second, "failed to flag delivered tables", func(ctx context.Context) error {
			return b.Deliveries.Report(ctx, flags.FlagTable)
		})
	}
	reviews, emergencies := review.New(ReviewConfig(b, db, flags, people)), emergency.New(EmergencyConfig(b, db))
	audited := b.Service.Oversight(flags, reviews)
	signatures := signing.NewRequests(h.ID.Engine, h.Ledger.Origin(), h.Clock)
	approvals := approval.New(approval.Config{Self: h.Config.Department, Engine: h.ID.Engine, Clock: h.Clock,
		Log: h.Log, Records: db, Publisher: b.Publisher, RulesDir: h.Config.Rules, Drafts: host.Drafts{Host: h},
		ReviewMatters: b.Publisher.Matters().Review, ParseMatters: b.Publisher.Matters().Parse,
		Uses: b.Publisher.Matters().Uses, CountOpen: casework.Cases.CountOpen,
		Matters: b.Publisher.Matters().Definitions, Replicate: h.ReplicateFiles,
		Catalogue: b.Member.Catalogue, OperatorName: editor.Name, Restore: editor.Restore})
	editor.Approvals = approvals
	auditEvents := adminlog.Owner(func(ctx context.Context) error {
		law, err := b.Member.Law(ctx)
		if err != nil {
			return err
		}
		return h.AdminLog.Expire(func(at time.Time) time.Time { return h.Config.Retention.LogsUntil(law, at) })
	})
	stopping, stop := context.WithCancel(context.Background())
	forwarder := syslog.New(syslog.Config{Collector: h.Config.Syslog, Self: h.Config.Department, DB: db,
		Acts: h.AdminLog, Index: b.Query.Index(), IndexLag: b.Query.IndexLag,
		Viewed: b.Views.DescribeEntry, Awaited: b.Query.AwaitsCopy,
		Restore: b.Recovery.State, Yield: h.Priority.Yield, Clock: h.Clock, Log: h.Log,
		Flags: flags.Summaries, Held: func() error { return h.CheckHold(host.SyslogHold) }})
	return Oversight{DB: db, Flags: flags, Reviews: reviews, Staff: people, Syslog: forwarder, Part: Part{
		Owners: append(flags.Owners(), reviews.Owner(), people.Owner(), approvals.Owner(), auditEvents,
			forwarder.Owner()),
		Jobs: []Job{reviews.Run, flagTables, func(ctx context.Context) { reviews.NotifyHolders(ctx, h.Peers.Verdict) }},
		Early: []Early{{flags.Run, "it follows the ledger while the node catches up"},
			{forwarder.Run, "an isolated node still has audit events"},
			{func(ctx context.Context) { <-ctx.Done(); stop() }, "it only waits for the node to stop"}},
		Subscribers: []host.Subscriber{
			{Name: "misuse rules", Batch: flags.Entries, Save: flags.Snapshot, Restore: flags.Restore},
			{Name: "review cases", Save: func() ([]byte, error) { return nil, reviews.ApplyErasures() }},
		},
		Mount: func(f *Frontends) {
			f.API.Oversight = audited.By(exchange.BySystem)
			f.Console.Flags, f.Console.Reviews, f.Console.Emergencies = flags, reviews, emergencies
			f.Console.Signatures, f.Console.Approvals, f.Console.Sharing = signatures, approvals, approvals
			f.Console.Rules, f.Console.Roster, f.Console.AdminLog = editor, editor, h.AdminLog
			f.Peer.Emergencies, f.Peer.Verdict, f.Console.Decisions = emergencies, reviews.Receive, reviews
			f.Console.Staff, f.Console.Batches, f.Peer.Batch = people, flags, flags.ReceiveConfirmation
			admin.TagSubjects().Handle(f.Admin, anyCaller(people.Tags))
			f.Routes.Handle("POST "+signing.CommandPath, admins.SignerEndpoint(stopping, signatures))
			admin.ReviewEmergency().Handle(f.Admin, caughtUp(b, anyCaller(b.Publisher.Review)))
			admin.ShowFlag().Handle(f.Admin, byName(audited.Flag))
			admin.ShowReview().Handle(f.Admin, byName(audited.Review))
			admin.ListFlags().Handle(f.Admin,
				func(ctx context.Context, by admin.Principal, q exchange.FlagQuery) (admin.FlagPage, error) {
					list, next, err := audited.Flags(ctx, by.Name, q)
					return admin.FlagPage{Flags: append([]exchange.Flag{}, list...), Next: next}, err
				})
			admin.ListReviews().Handle(f.Admin,
				func(ctx context.Context, by admin.Principal, q exchange.ReviewQuery) (admin.ReviewPage, error) {
					list, next, err := audited.Reviews(ctx, by.Name, q)
					return admin.ReviewPage{Reviews: append([]exchange.Review{}, list...), Next: next}, err
				})
		},
		Metrics: func(s metrics.Scrape) {
			now, oldest := h.Clock(), cmp.Or(forwarder.Status(), &audit.SyslogStatus{}).OldestPending
			s.Gauge("syslog_oldest_seconds", "Age of the oldest audit event that syslog has not received.",
				now.Sub(cmp.Or(oldest, now)).Seconds())
			open := flags.Open()
			for _, r := range misuse.Rules() {
				s.Gauge("review_flags_open",
					"Misuse flags that are neither muted, in review nor closed, by leading rule.",
					float64(open[r]), "rule", string(r))
			}
		},
	}}, nil
}

// DetectorConfig connects misuse detection to a node.
func DetectorConfig(b Base, db *records.DB, people *staff.Directory, casework Casework) (detect.Config, error) {
	shipped := calendar.Shipped()
	h := b.Host
	key, err := h.ID.Keys.LocalTag("flags", []byte("subject tags"))
	if err != nil {
		return detect.Config{}, fmt.Errorf("derive the key of the watch list: %w", err)
	}
	return detect.Config{
		Self: h.Config.Department, Population: h.Config.Population, Thresholds: h.Config.Flags,
		Engine: h.ID.Engine, TagKey: key, DB: db, Index: b.Query.Index(), Ledger: h.Ledger,
		Viewed: b.Views.Describe, CatchUp: b.Cluster.SyncWithLeader, Clock: h.Clock, Log: h.Log,
		Staff: people, Role: casework.Cases.Role, Send: h.Peers.Batch, Detail: b.Query.Reader(exchange.ByOfficer).Detail,
		Origin: h.Ledger.Origin(),
		Ticket: func(ctx context.Context, o exchange.Operator) (authority.Ticket, error) {
			return b.Member.ActiveTicket(ctx, "confirm a batch", "", o, true)
		},
		Serves: func(ctx context.Context, dept exchange.Dept, t authority.Ticket) (serves bool, err error) {
			err = h.Ledger.Read(ctx, func(v *ledger.View) error {
				serves, _ = b.Member.Reader.Serves(v, dept, t)
				return nil
			})
			return serves, err
		},
		Record: func(ctx context.Context, v exchange.Viewing) error { return b.Views.Record(ctx, v, "") },
		Calendar: func(ctx context.Context) (calendar.Calendar, error) {
			base, err := b.Member.Baseline(ctx)
			if err != nil || base == nil {
				return shipped, err
			}
			return shipped.With(base.Calendar...)
		},
		KeptUntil: func(ctx context.Context, changed time.Time) (time.Time, error) {
			law, err := b.Member.Law(ctx)
			return h.Config.Retention.LogsUntil(law, changed), err
		},
		Ready: func() error {
			if lag, of := b.Query.IndexLag(); lag > 0 {
				return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeIndexing, Op: "node.Flags",
					Msg:  fmt.Sprintf("the search index is being built: %d of %d entries are indexed", of-lag, of),
					Hint: "retry shortly"}
			}
			if !b.Cluster.CaughtUp() {
				return cluster.NotCaughtUp("node.Flags")
			}
			return nil
		},
	}, nil
}

// ReviewConfig connects review cases to a node.
func ReviewConfig(b Base, db *records.DB, flags *detect.Detector, people *staff.Directory) review.Config {
	return review.Config{
		Member: b.Member, DB: db, Flags: flags, Staff: people,
		Ready: func() error { return b.Service.Ready("node.Reviews") },
		Row:   b.Query.Reader(exchange.ByOfficer).Peek, Basis: b.Consents.Record,
		Append: b.Host.AppendFact, KeptUntil: b.Host.Config.Retention.RecordsUntil,
		Suspend: func(ctx context.Context, o exchange.Operator) error {
			_, err := b.Publisher.Suspend(ctx, admin.Suspension{Operators: []exchange.Operator{o}})
			if errors.Is(err, publish.ErrNobody) {
				return review.ErrNotServing
			}
			return err
		},
	}
}

// EmergencyConfig connects the review of emergencies to a node.
func EmergencyConfig(b Base, db *records.DB) emergency.Config {
	return emergency.Config{
		Member: b.Member, Consents: b.Consents, DB: db,
		Row: b.Query.Reader(exchange.ByOfficer).Peek, Ask: b.Host.Peers.Emergency,
		Search: func(ctx context.Context, sight exchange.Sight, by string,
			q exchange.LedgerQuery) ([]exchange.LedgerRow, string, error) {
			return b.Query.Reader(sight).Search(ctx, by, q)
		},
		Audit: func(ctx context.Context, v exchange.Viewing) error { return b.Views.Record(ctx, v, "") },
		Publish: func(ctx context.Context, a emergency.Act, commitment gm.Digest) error {
			_, err := b.Publisher.ReviewSigned(ctx, governance.ReviewAct(a), commitment)
			return err
		},
	}
}
