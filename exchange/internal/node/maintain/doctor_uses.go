package maintain

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/systemlog"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// ReasonBrokenUse means that a rule, grant or matter no longer fits the baseline, a catalogue, the rules or the roster.
const ReasonBrokenUse Reason = "broken-use"

// ReasonNearLimit means that 80 % of a limit on what is published is used.
const ReasonNearLimit Reason = "near-limit"

// published checks what a running node's ledger has of this department.
func (d *doctor) published(ctx context.Context) {
	s, err := admin.Snapshot().Call(ctx, admin.NewClient(d.cfg.Data), admin.SnapshotQuery{Rules: true, Uses: true})
	if err != nil || s.Rules == nil {
		d.uncheckedEndpoints()
		return // other findings report a node that does not serve
	}
	d.outdatedFiles(s)
	d.refusedCatalogue(ctx)
	d.brokenUses(s)
	holdings := d.askHolders(ctx, s)
	d.requestedItems(s, holdings)
	d.endpoints(s, holdings)
	d.baselineNeeds(s)
	d.nearLimits(s)
}

// brokenUses names what no longer works. It fails for a rule or matter of this department that names a retired code,
// because nobody else can repair that. The rest may be a step in a change that several departments make.
func (d *doctor) brokenUses(s governance.Snapshot) {
	broken := impact.Broken(s.Uses, d.cfg.Department)
	texts := s.Describe(broken)
	for i, u := range broken {
		f := Finding{Check: string(u.Kind), State: FindingWarn, Reason: ReasonBrokenUse,
			Value: texts[i].EN, ValueZH: texts[i].ZH}
		if (u.Kind == impact.Rule || u.Kind == impact.Matter) && slices.ContainsFunc(u.Faults, impact.Fault.Retired) {
			f.State = FindingFail
		}
		f.Unpublished = u.Kind == impact.Grant && slices.Contains(u.Faults, impact.Fault{Cause: impact.NoItem})
		d.found = append(d.found, f)
	}
}

// nearLimits warns of what is in force and about to outgrow a limit.
func (d *doctor) nearLimits(s governance.Snapshot) {
	warn := func(check string, warnings []*exchange.Message) {
		for _, w := range warnings {
			d.addMessage(check, FindingWarn, ReasonNearLimit, w)
		}
	}
	baseline, _ := rule.DecodeBundle(s.Rules.Baseline) // other findings report what does not decode
	warn("baseline", governance.NearLimits(baseline))
	for _, kind := range append(governance.BundleKinds(), rule.KindMatters) {
		signed, _, _ := rule.DecodeSigned(s.Rules.Bundles[kind].Content)
		warn(string(kind), governance.NearLimits(signed.Files))
	}
	items, _ := host.ReadAllItems(d.cfg)
	warn("catalogue", governance.ItemsNearLimits(items))
	systems, _ := host.ReadSystems(d.cfg)
	warn("systems", governance.NearSize("systems", systemlog.Size(systems), ledger.MaxContent))
	warn("systems", governance.NearSize("systems.signed", len(s.Rules.Systems), rule.MaxBundle))
}
