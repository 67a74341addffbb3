package decision

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/memo"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// readRules reads the three layers: the authority's baseline, the holder's
// rules and the requester's own restrictions.
func (rd *Reader) readRules(v *ledger.View, q Request, r *Reading) error {
	rules := v.Fact(ledger.FactRules, string(q.Holder))
	own := v.Fact(ledger.FactRestrictions, string(q.Requester))
	*r.Basis.At(ledger.SlotBaseline) = v.Fact(ledger.FactBaseline, string(exchange.Authority)).Ref()
	*r.Basis.At(ledger.SlotHolderRules), *r.Basis.At(ledger.SlotRequesterRules) = rules.Ref(), own.Ref()
	vocabulary, err := rd.Vocabulary(v)
	if err != nil {
		return err
	}
	r.Facts.Baseline, r.Facts.Age = vocabulary.Baseline, policy.AgeOf(vocabulary.Law, q.Subject, v.Now())
	held, holderErr := rd.layer(v, rules, vocabulary, q.Item, r)
	restricted, requesterErr := rd.layer(v, own, vocabulary, q.Item, r)
	r.Facts.Rules, r.Facts.Restrictions = held.Of(q.Item), restricted.Restrictions
	return errors.Join(holderErr, requesterErr)
}

// Bundle reads a department's rules or restrictions. One that is not in force says
// nothing; one that its administrators have not signed, by the membership in force, is an
// error, and everything that rests on it is denied.
func (rd *Reader) Bundle(v *ledger.View, f *ledger.Fact, vocabulary Vocabulary) (rule.Bundle, error) {
	return rd.layer(v, f, vocabulary, "", &Reading{})
}

// RulesOf returns a holder's rules for one item. Its time does not grow with the holder's other rules.
func (rd *Reader) RulesOf(
	v *ledger.View, holder exchange.Dept, item exchange.Item, vocabulary Vocabulary,
) ([]policy.Rule, error) {
	b, err := rd.layer(v, v.Fact(ledger.FactRules, string(holder)), vocabulary, item, &Reading{})
	return b.Of(item), err
}

// layer is Bundle, which may leave out the rules of other items unless item is empty.
func (rd *Reader) layer(
	v *ledger.View, f *ledger.Fact, vocabulary Vocabulary, item exchange.Item, r *Reading,
) (rule.Bundle, error) {
	if !f.In(v.Now()) {
		return rule.Bundle{}, nil
	}
	h, err := rd.head(v, f)
	if err != nil {
		return rule.Bundle{}, err
	}
	if h.inParts() && vocabulary.Baseline == nil {
		return rule.Bundle{}, fmt.Errorf("%w: there is no baseline", rule.ErrBundle)
	}
	if h.inParts() {
		return rd.rulesInParts(v.PartSource(), rulesKey{exchange.Dept(f.Key), h.root, item})
	}
	whole, err := parse(&rd.mu, &rd.bundles, f, [2]uint64{vocabulary.version}, func([]byte) (rule.Bundle, error) {
		return rule.ParsePublished(exchange.Dept(f.Key), h.files, nil, vocabulary.Vocabulary)
	})
	if err == nil {
		return whole, nil
	}
	if vocabulary.Baseline == nil || !r.isolatesRules(v) {
		return rule.Bundle{}, err
	}
	return parse(&rd.mu, &rd.isolated, f, [2]uint64{}, func([]byte) (rule.Bundle, error) {
		if f.Type == ledger.FactRules {
			return rd.readEach(exchange.Dept(f.Key), h.files), nil
		}
		return readRestrictions(exchange.Dept(f.Key), h.files)
	})
}

// A rulesKey names a holder's rules for an item, or all of them if item is empty.
type rulesKey struct {
	holder exchange.Dept
	root   gm.Digest
	item   exchange.Item
}

// rulesInParts reads each rule alone: a decision sees only those of its item.
func (rd *Reader) rulesInParts(src parts.Source, key rulesKey) (rule.Bundle, error) {
	return memo.Get(&rd.selections, key, func() (b rule.Bundle, size int, err error) {
		var data []byte
		if key.item == "" {
			data, err = src.Join(key.root)
		} else {
			data, err = src.Find(key.root, rule.ItemKey(rd.engine, key.item))
		}
		if err != nil {
			return b, 0, err
		}
		files, err := rule.KindRules.FilesIn(data)
		return rd.readEach(key.holder, files), len(data), err
	})
}

// readEach reads rules independently of each other and of the baseline. One that does not parse permits nothing.
func (rd *Reader) readEach(holder exchange.Dept, files map[string][]byte) rule.Bundle {
	var rules []policy.Rule
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if r, ok := rd.Rule(files[name]); ok {
			rules = append(rules, r)
		}
	}
	return rule.Isolated(holder, rules)
}

// Rule is rule.ReadRule, but does not parse a text again that it has seen lately. The rule is shared.
func (rd *Reader) Rule(text []byte) (r policy.Rule, ok bool) {
	r, _ = memo.Get(&rd.rules, rd.engine.Sum(text), func() (policy.Rule, int, error) {
		r, _ := rule.ReadRule("", text)
		return r, len(text), nil
	})
	return r, r.ID != ""
}

// PreloadRules parses every department's rules in parts. Bundle would do that while it keeps the ledger from applying
// entries, which takes seconds for a city.
func (rd *Reader) PreloadRules(ctx context.Context, l *ledger.Ledger) error {
	var all []*ledger.Fact
	err := l.Read(ctx, func(v *ledger.View) error {
		all = v.All(ledger.FactRules)
		return nil
	})
	for _, f := range all {
		if f.Active && f.Commitment != (gm.Digest{}) {
			key := rulesKey{holder: exchange.Dept(f.Key), root: f.Commitment}
			_, _ = rd.rulesInParts(l.PartSource(), key) // Bundle reports it
		}
	}
	return err
}

// readRestrictions reads restrictions independently of the baseline, so that one with a retired code keeps forbidding.
// If they do not parse at all, every request of the department is denied.
func readRestrictions(dept exchange.Dept, files map[string][]byte) (rule.Bundle, error) {
	r, err := rule.ReadRestrictions(rule.RestrictionsFile, files[rule.RestrictionsFile])
	if err == nil && r.Dept != dept {
		err = fmt.Errorf("%w: it speaks for %s", rule.ErrForeign, r.Dept)
	}
	if err != nil {
		return rule.Bundle{}, fmt.Errorf("%w: %w", rule.ErrBundle, err)
	}
	return rule.Bundle{Restrictions: &r}, nil
}

// Vocabulary are what published text is read by: the code lists of the authority's baseline,
// which is nil when there is none. No member and no catalogue has a part in them, so none
// can have a rule refused; what a rule opens is held to the holder's catalogue with each
// decision.
type Vocabulary struct {
	rule.Vocabulary
	Baseline *policy.Baseline
	version  uint64 // of the baseline
}

// Vocabulary returns the words of the view.
func (rd *Reader) Vocabulary(v *ledger.View) (Vocabulary, error) {
	f := v.Fact(ledger.FactBaseline, string(exchange.Authority))
	w := Vocabulary{Vocabulary: rule.Vocabulary{Published: true}, version: f.Ref().Version}
	base, err := parse(&rd.mu, &rd.bundles, f, [2]uint64{}, func([]byte) (rule.Bundle, error) {
		files, err := BaselineFiles(v.PartSource(), f)
		if err != nil {
			return rule.Bundle{}, err
		}
		return rule.ParseBundle(files, w.Vocabulary)
	})
	if w.Baseline = base.Baseline; w.Baseline != nil {
		w.Vocabulary = w.WithBaseline(*w.Baseline)
	}
	return w, err
}
