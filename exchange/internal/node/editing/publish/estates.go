package publish

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/rule"
)

// estateSnapshot is Snapshot with what successions need: every department's catalogue, grants and estate, including
// those of withdrawn members.
func (p *Publisher) estateSnapshot(ctx context.Context) (governance.Snapshot, error) {
	s, err := p.catalogueSnapshot(ctx)
	if err != nil {
		return s, err
	}
	shares, err := p.Shares(ctx)
	if err != nil {
		return s, err
	}
	s.Shares = &shares
	own, err := p.RuleSnapshot(ctx) // for the baseline, by which rules are drafted
	if err != nil {
		return s, err
	}
	s.Rules = own.Rules
	for kind, held := range s.Rules.Bundles { // they are for this department's signers only
		held.Former = nil
		s.Rules.Bundles[kind] = held
	}
	inForce, err := p.matters.Definitions(ctx)
	if err != nil {
		return s, err
	}
	s.Estates = map[exchange.Dept]governance.Estate{}
	for _, m := range s.Members {
		e, withdrawn, err := p.estate(ctx, m)
		if err != nil {
			return s, err
		}
		if e.MatterFiles == nil {
			e.Matters = slices.DeleteFunc(slices.Clone(inForce),
				func(d matter.Definition) bool { return d.Lead != m.Department })
		}
		for _, l := range withdrawn {
			s.Catalogue.Items = append(s.Catalogue.Items, catalogueEntry(l, s.Successions))
		}
		s.Estates[m.Department] = e
	}
	return s, nil
}

// estate also returns the items of a withdrawn member, which no catalogue lists any more.
func (p *Publisher) estate(ctx context.Context, m governance.SnapshotMember) (
	e governance.Estate, withdrawn []decision.Listed, err error) {
	if err := p.host.Ledger.Read(ctx, func(v *ledger.View) error {
		if f := v.Fact(ledger.FactSuccession, string(m.Department)); f != nil {
			e = governance.Estate{Version: f.Version, Serial: f.Serial, Moved: f.Time}
		}
		if !m.Active {
			withdrawn = p.services.Member.Reader.Holdings(v, m.Department).Items
		}
		return nil
	}); err != nil || m.Active && e.Version == 0 && m.Department != p.host.Config.Department {
		return e, nil, err
	}
	if e.RuleFiles, err = p.publishedTexts(ctx, m.Department, rule.KindRules); err != nil {
		return e, nil, err
	}
	if e.MatterFiles, err = p.publishedTexts(ctx, m.Department, rule.KindMatters); err != nil {
		return e, nil, err
	}
	// A file that does not parse was never in force.
	for name, text := range e.RuleFiles {
		if r, err := rule.ReadRule(name, text); err == nil {
			e.Ruled = append(e.Ruled, r.Item)
		}
	}
	files, _ := matterfile.ParseBundle(m.Department, 0, e.MatterFiles)
	for _, f := range files {
		e.Matters = append(e.Matters, f.Definition)
	}
	return e, withdrawn, nil
}

// publishedTexts returns the files of a department's last bundle of rules or matters, even if that has expired or the
// department is withdrawn. It returns none unless two of its administrators have signed them.
func (p *Publisher) publishedTexts(ctx context.Context, dept exchange.Dept, kind rule.Kind) (map[string][]byte, error) {
	var f, member *ledger.Fact
	if err := p.host.Ledger.Read(ctx, func(v *ledger.View) error {
		f = v.Fact(factOf(kind), string(dept))
		member = v.Fact(ledger.FactMember, string(dept))
		return nil
	}); err != nil || f == nil || !f.Active {
		return nil, err
	}
	member, err := p.host.Ledger.MemberFor(member, f.Time)
	if err != nil {
		return nil, err
	}
	terms, err := decision.BundleTerms(p.host.Ledger.Origin(), f, member, time.Unix(f.NotBefore, 0))
	if err != nil {
		return nil, err
	}
	signed, err := decision.SignedBundle(p.host.Ledger.PartSource(), f)
	if err == nil {
		err = signed.Check(p.host.ID.Engine, terms)
	}
	if err != nil {
		p.host.Log.Warn("ignoring a department's bundle", "department", string(dept), "kind", string(kind), "err", err)
		return nil, nil
	}
	return signed.Files, nil
}
