package publish

import (
	"bytes"
	"context"
	"maps"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// heldDocuments keeps the baseline and this department's bundles as a snapshot has them, because joining and verifying
// large ones takes time and most console pages need them.
type heldDocuments struct {
	mu      sync.Mutex
	content map[ledger.FactType]heldDocument
}

type heldDocument struct {
	version, member uint64
	content         []byte
}

// get returns what read returns for this version of a fact and of the department's membership.
func (h *heldDocuments) get(f, member *ledger.Fact, read func() []byte) []byte {
	h.mu.Lock()
	defer h.mu.Unlock()
	d := h.content[f.Type]
	if d.version != f.Version || d.member != member.Ref().Version {
		d = heldDocument{f.Version, member.Ref().Version, read()}
		if h.content == nil {
			h.content = map[ledger.FactType]heldDocument{}
		}
		h.content[f.Type] = d
	}
	return d.content
}

// RuleSnapshot returns what the department's rules go by, and which of them hold.
func (p *Publisher) RuleSnapshot(ctx context.Context) (governance.Snapshot, error) {
	s, err := p.cluster.Snapshot(ctx)
	if err != nil {
		return s, err
	}
	self := p.host.Config.Department
	var baseline, member *ledger.Fact
	var struck []gm.Digest
	var now time.Time
	var vocabulary decision.Vocabulary
	bundles := map[rule.Kind]*ledger.Fact{}
	err = p.host.Ledger.Read(ctx, func(v *ledger.View) error {
		baseline = v.Fact(ledger.FactBaseline, string(exchange.Authority))
		member = v.Fact(ledger.FactMember, string(self))
		struck = v.Struck(self)
		now = v.Now()
		vocabulary, _ = p.services.Member.Reader.Vocabulary(v) // whoever needs it parses it again, and gets the error
		for _, kind := range append(heldKinds(), rule.KindSystems) {
			bundles[kind] = v.Fact(factOf(kind), string(self))
		}
		return nil
	})
	if err != nil {
		return s, err
	}
	s.Rules = &governance.RuleSnapshot{Bundles: map[rule.Kind]governance.HeldBundle{}, Parsed: vocabulary.Baseline}
	if baseline != nil {
		s.Rules.Baseline = p.held.get(baseline, nil, func() []byte {
			// Signers refuse the empty content that an error leaves.
			content, _ := governance.BaselineContent(p.host.Ledger.PartSource(), baseline)
			return content
		})
	}
	maps.DeleteFunc(bundles, func(_ rule.Kind, f *ledger.Fact) bool { return f == nil })
	for kind, f := range bundles {
		held := governance.HeldBundle{Serial: f.Serial}
		if f.In(now) {
			held.Content = p.held.get(f, member, func() []byte { return p.verifiedBundle(f, member, now) })
		}
		if kind != rule.KindSystems { // systemlog.Guard holds those before they can be signed
			if held.Former, err = p.former.of(kind, f); err != nil {
				return s, err
			}
		}
		if kind == rule.KindRoster {
			for i := range struck {
				held.Struck = append(held.Struck, struck[i][:])
			}
		}
		s.Rules.Bundles[kind] = held
	}
	return s, nil
}

// verifiedBundle returns the encoded bundle of a fact with all its files, or nil unless it is properly signed.
func (p *Publisher) verifiedBundle(f, member *ledger.Fact, now time.Time) []byte {
	terms, err := decision.BundleTerms(p.host.Ledger.Origin(), f, member, now)
	if err != nil {
		return nil
	}
	signed, err := decision.SignedBundle(p.host.Ledger.PartSource(), f)
	if err != nil || signed.Check(p.host.ID.Engine, terms) != nil {
		return nil
	}
	content, err := signed.Encode()
	if err != nil {
		return nil
	}
	return content
}

// KeptRules returns the rules of those files that are in force as they are, by file name, for rule.ParseChanges.
func (p *Publisher) KeptRules(s governance.Snapshot, files map[string][]byte) map[string]policy.Rule {
	inForce, _, _ := rule.DecodeSigned(s.Rules.Bundles[rule.KindRules].Content) // empty unless it is valid
	kept := map[string]policy.Rule{}
	for name, text := range inForce.Files {
		if !bytes.Equal(text, files[name]) {
			continue
		}
		if r, ok := p.services.Member.Reader.Rule(text); ok {
			kept[name] = r
		}
	}
	return kept
}
