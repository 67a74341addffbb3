package approval

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/rule"
)

// A MatterDraft is the department's matters as its files have them. It lasts for one request.
type MatterDraft struct {
	Files    []matterfile.File
	Removed  []matterfile.File // those in force that have no file; proposing one restores it
	Facts    matterfile.Facts
	Revision string // changes with the files

	// Propose adds or replaces a definition, except for its steps.
	Propose func(matter.Definition) (Change, error)
	Remove  func(exchange.Matter) (Change, error)
}

// bundleKinds lists the bundles that administrators sign in the console.
func bundleKinds() []rule.Kind { return append(governance.BundleKinds(), rule.KindMatters) }

// nextMatters returns the edit's definitions, or else the files', if they need a signature.
func (s *Service) nextMatters(edit *Edit, snapshot governance.Snapshot, now, until time.Time) (*governance.Signing,
	error) {
	texts, err := governance.ReadMatters(s.cfg.RulesDir)
	if err != nil {
		return nil, err
	}
	if edit != nil {
		texts = edit.Rules
	}
	return governance.MatterSigningOf(s.cfg.Engine, s.cfg.Self, s.cfg.RulesDir, texts, snapshot, now, until)
}

// review applies the checks of publication to matters that wait for a signature. It evaluates every need, so a list of
// changes does without it.
func (s *Service) review(ctx context.Context, c *Change) (err error) {
	if c.Kind == rule.KindMatters && (c.Stage == Unsigned || c.Stage == HalfSigned) {
		c.Findings, err = s.cfg.ReviewMatters(ctx, c.Files)
	}
	return err
}

// Refused reports whether a finding prevents publication, so that nobody should sign.
func (c Change) Refused() bool { return matterfile.Refusal(c.Findings) != nil }
