package publish

import (
	"bytes"
	"context"
	"errors"

	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// PublishSystems publishes the signed list of calling systems. The caller puts it into effect.
func (p *Publisher) PublishSystems(ctx context.Context) ([]admin.Published, error) {
	return p.publishBundles(ctx, rule.KindSystems)
}

// checkSystems refuses a list that the configuration no longer gives: it could undo a removal that its signers did not
// know of.
func (p *Publisher) checkSystems(signed rule.Signed) error {
	if _, err := governance.DecodeSystems(signed.Files); err != nil { // once published, it would admit no system
		return err
	}
	draft, err := p.draftSystems()
	if err == nil && !bytes.Equal(draft, signed.Files[rule.SystemsFile]) {
		return errors.New("the configured systems have changed since they were signed")
	}
	return err
}

func (p *Publisher) draftSystems() ([]byte, error) {
	// Removals are recorded with the first feature.
	for _, f := range []ledger.Feature{ledger.FeatureSystems, ledger.FeatureSignedSystems} {
		if !p.host.Ledger.Enabled(f) {
			return nil, disabled("signing the list of systems", f)
		}
	}
	return p.SystemsDraft()
}

// signerStanding is RuleStanding with the systems to be signed. A fault in those keeps nobody from signing rules.
func (p *Publisher) signerStanding(ctx context.Context) (governance.Standing, error) {
	s, err := p.RuleStanding(ctx)
	if err != nil {
		return s, err
	}
	if s.Rules.Systems, err = p.draftSystems(); err != nil {
		s.Rules.SystemsError = err.Error()
	}
	return s, nil
}
