package approval

import (
	"context"

	"xinqiao/exchange/internal/core/impact"
	"xinqiao/policy/rule"
)

// Broken lists the rules, grants and matters that this department should repair, or ask to have repaired.
func (s *Service) Broken(ctx context.Context) ([]impact.Use, error) {
	uses, err := s.cfg.Uses(ctx, false)
	return impact.Broken(uses, s.cfg.Self), err
}

// Breaks lists what a change that waits for a signature would break.
func (s *Service) Breaks(ctx context.Context, c Change) ([]impact.Use, error) {
	var check impact.Check
	switch c.Kind {
	case rule.KindRules:
		check = impact.Rules(s.cfg.Self, c.bundle.Rules, s.cfg.Clock())
	case rule.KindRestrictions:
		check = impact.Restrictions(*c.bundle.Restrictions)
	case rule.KindRoster:
		check = impact.Roster(s.cfg.Self, c.staffed)
	default:
		return nil, nil // a matter's review finds what it lacks, and nothing depends on it
	}
	uses, err := s.cfg.Uses(ctx, false)
	if err != nil {
		return nil, err
	}
	broken := impact.Breaks(uses, check)
	return broken, s.cfg.CountOpen(ctx, broken)
}
