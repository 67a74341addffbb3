package assemble

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/exchange/internal/node/service"
	"xinqiao/exchange/internal/node/sources"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/internal/supply/deposit"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/internal/supply/manifest"
	"xinqiao/exchange/internal/supply/match"
	"xinqiao/exchange/internal/supply/watch"
)

// Supply is the department's sources, licences, deposits, matches and watches.
type Supply struct {
	Part
	Deposits *deposit.Keeper
	Matches  *match.Service
	Watches  *watch.Service
	Vault    *sources.VaultCheck
}

// NewSupply wires the supply domain. mayAsk reports whether a calling system still has access, and mayReport
// whether any can report a change. systems returns their names.
func NewSupply(b Base, core Core, privacy Privacy, src *sources.Set, mayAsk func(system string) bool,
	mayReport func() bool, systems func() []string) (Supply, error) {
	p := b.Member
	watches, err := watch.Open(watch.Config{Member: p, DB: p.DB, Exchange: b.Broker.Watches(), Peer: b.Host.Peers,
		MayAsk: mayAsk, MayReport: mayReport, Systems: systems})
	if err != nil {
		return Supply{}, err
	}
	licence.TrustSeals(b.Licences, b.Host.SealRoots)
	deposits := deposit.New(deposit.Config{Member: p, DB: p.DB, Licences: b.Licences, Audit: b.Views.Record,
		KeptUntil: b.Host.Config.Retention.RecordsUntil, AdmitGuardian: b.Consents.AdmitGuardian,
		Scans: b.Consents,
		Restored: func() (bool, error) {
			state, err := b.Recovery.State()
			return state.RestoredAt != 0, err
		},
		CheckHold: func(item exchange.Item) error {
			return b.Recovery.CheckHold(recovery.HoldItem + string(item))
		}})
	b.Service.OnCopy(deposits.NoteFetched)
	matches := match.New(match.Config{Member: p, Index: b.Deliveries, Exchange: b.Broker, Duties: b.Consents,
		Gate: broker.RollsOf(b.Broker), Send: b.Host.Peers.Roll, Recalled: privacy.Recalls.Recalled, MayAsk: mayAsk,
		Yield: b.Host.Priority.Yield})
	vault := sources.NewVaultCheck(b.Host, b.Licences, deposits)
	return Supply{Deposits: deposits, Matches: matches, Watches: watches, Vault: vault, Part: Part{
		Owners: []lifecycle.Owner{manifest.Owner(), deposits.Owner(), watches.Owner(), matches.Owner()},
		Jobs:   []Job{b.Licences.CommitLoop, watches.Run, b.Rolls.Run, matches.Run},
		Early: []Early{{src.Watch, "doctor shows the sources of an isolated node; loads check the ledger themselves"},
			{vault.Run, "it only reads, and doctor shows its result"}},
		Subscribers: []host.Subscriber{{Entry: watches.Entry}},
		Metrics: func(s metrics.Scrape) {
			reports := src.Reports()
			s.Sources(reports, src.Silent())
			s.Items(reports, src.Failures.Counts())
			s.Queues([]jobs.Stats{matches.QueueStats()})
		},
		Mount: func(f *Frontends) {
			f.API.Deposits, f.API.Events = deposits, core.Events.API(watches)
			f.Peer.Watches = watches
			f.Peer.Roll = b.Rolls.Receive
			f.API.Matches = matches
			admin.ProbeSources().Handle(f.Admin, NoInput(src.Probe))
			admin.CheckVault().Handle(f.Admin, NoInput(vault.Report))
			admin.RepairVault().Handle(f.Admin, caughtUp(b, NoInput(vault.Repair)))
			admin.ReloadSources().Handle(f.Admin, NoInput(b.Publisher.ReloadSources))
			admin.AcceptSource().Handle(f.Admin, src.Accept)
			admin.ListLoads().Handle(f.Admin, caughtUp(b, anyCaller(src.Loads.List)))
			admin.License().Handle(f.Admin, b.Service.License)
			admin.ImportLicences().Handle(f.Admin, anyCaller(b.Service.LicenseAll))
			mountWithheld(b, f)
			admin.Attach().Handle(f.Admin, anyCaller(b.Service.Attach))
			admin.ListExpiring().Handle(f.Admin,
				func(ctx context.Context, by admin.Principal, _ admin.None) (admin.ExpiringList, error) {
					return b.Service.Expiring(ctx, by)
				})
		},
	}}, nil
}

// mountWithheld adds the front ends of the corrected fields and refused licence rows.
func mountWithheld(b Base, f *Frontends) {
	withheld := service.Withheld{Services: b.Services}
	f.Console.Withheld = withheld
	admin.ListWithheld().Handle(f.Admin, NoInput(withheld.List))
	admin.ShowWithheld().Handle(f.Admin, caughtUp(b,
		func(ctx context.Context, by admin.Principal, _ admin.None) ([]exchange.Withheld, error) {
			return withheld.Show(ctx, exchange.ByUser, by.Name)
		}))
	admin.ConfirmValue().Handle(f.Admin, caughtUp(b, noOutput(withheld.Confirm)))
	admin.DismissRows().Handle(f.Admin, noOutput(withheld.Dismiss))
	admin.ReportImport().Handle(f.Admin, noOutput(withheld.ReportImport))
}
