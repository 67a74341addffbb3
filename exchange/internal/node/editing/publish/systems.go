package publish

import (
	"bytes"
	"context"
	"errors"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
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
	draft, err := p.SystemsDraft()
	if err == nil && !bytes.Equal(draft, signed.Files[rule.SystemsFile]) {
		return errors.New("the configured systems have changed since they were signed")
	}
	return err
}

// signerSnapshot is RuleSnapshot with the systems to be signed. A fault in those keeps nobody from signing rules.
func (p *Publisher) signerSnapshot(ctx context.Context) (governance.Snapshot, error) {
	s, err := p.RuleSnapshot(ctx)
	if err != nil {
		return s, err
	}
	if s.Rules.Systems, err = p.SystemsDraft(); err != nil {
		s.Rules.SystemsError = err.Error()
	}
	return s, nil
}
