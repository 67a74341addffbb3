package publish

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/casework/definition"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/policy"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// Matters returns the registry of published definitions.
func (p *Publisher) Matters() *definition.Registry { return p.matters }

// PublishMatters publishes the signed matter definitions, unless the review refuses them.
func (p *Publisher) PublishMatters(ctx context.Context) ([]admin.Published, error) {
	change, version, err := p.signedChange(ctx, rule.KindMatters)
	if err != nil || version == 0 {
		return nil, err
	}
	if change != nil {
		if err := p.publishMatters(ctx, change); err != nil {
			return nil, err
		}
		p.host.Log.Info("signed bundle in force", "kind", string(rule.KindMatters), "version", version)
	}
	return []admin.Published{{Kind: rule.KindMatters, Version: version, Changed: change != nil}}, nil
}

// publishMattersAtStart only logs a refusal: the node runs with the definitions that the ledger has.
func (p *Publisher) publishMattersAtStart(ctx context.Context) error {
	_, err := p.PublishMatters(ctx)
	var refusal *rule.Error
	if errors.As(err, &refusal) || errors.Is(err, rule.ErrBundle) || errors.Is(err, ErrOlder) ||
		errors.Is(err, profile.ErrUnknown) {
		p.host.Log.Warn("failed to publish the signed matters", "err", err)
		return nil
	}
	return err
}

func (p *Publisher) publishMatters(ctx context.Context, change *publication) error {
	findings, err := p.matters.Review(ctx, change.signed.Files)
	if err == nil {
		err = matterfile.Refusal(findings)
	}
	if err != nil {
		return err
	}
	return p.record(ctx, change)
}

// heldKinds lists the signed bundles that a department may have on the ledger.
func heldKinds() []rule.Kind { return append(governance.BundleKinds(), rule.KindMatters) }

// checkMaterialTypes refuses an item whose material type the baseline does not list. The guard would overlook it.
func checkMaterialTypes(base *policy.Baseline, items []exchange.CatalogueItem) error {
	for _, c := range items {
		listed := slices.ContainsFunc(base.Materials, func(t policy.Term) bool { return t.Code == c.MaterialType })
		if c.MaterialType != "" && !listed {
			return fmt.Errorf("%s: materialType: the baseline has no material type %q: correct it, or ask the "+
				"sharing authority to add it", c.Item, c.MaterialType)
		}
	}
	return nil
}
