//go:build long && !race

package simulation

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// padding is a comment by which a few files together stand in parts.
func padding(size int) string { return strings.Repeat("# "+strings.Repeat("-", 97)+"\n", size/100) }

// retireMatter adds a matter to the baseline and to a holder's rules, and then takes it out of the baseline alone.
func (s *simulation) retireMatter(st step) {
	holder := st.item.holder
	s.repair(holder)
	s.epoch++
	without := must(rule.DecodeBundle(s.standing(centre).Rules.Baseline))[rule.BaselineFile]
	if len(without) <= rule.MaxUndivided {
		without = append(without, padding(rule.MaxUndivided)...)
	}
	code := fmt.Sprintf("0009%08d", st.number)
	s.setBaseline(bytes.Replace(without, []byte("\nmatters:\n"),
		[]byte("\nmatters:\n  - {code: \""+code+"\", zh: 临时事项, en: Temporary}\n"), 1))
	s.otherMatters = ", " + code
	defer func() {
		s.otherMatters = ""
		s.epoch++
		check(s.publishRules(holder, bothAdministrators()))
		if named := s.brokenUses(holder, code); len(named) > 0 {
			s.violate(local, "doctor names a rule that is repaired", named)
		}
	}()
	check(s.publishRules(holder, bothAdministrators()))
	s.sync()

	var want, warned []string
	for _, it := range filter(items(), func(it item) bool { return it.holder == holder }) {
		want = append(want, it.fileName())
	}
	next := must(rule.ParseBundle(map[string][]byte{rule.BaselineFile: without}, rule.Vocabulary{Published: true}))
	uses := must(call(s.town, centre, admin.Snapshot, admin.SnapshotQuery{Uses: true})).Uses
	for _, u := range impact.Breaks(uses, impact.Baseline(*next.Baseline)) {
		warned = append(warned, u.ID)
	}
	if !slices.Equal(slices.Sorted(slices.Values(warned)), slices.Sorted(slices.Values(want))) {
		s.violate(local, "the preview lists other rules than those with the matter", warned)
	}

	s.setBaseline(without)
	if s.rand.IntN(3) == 0 {
		s.interrupt(st, holder, false)
	}
	if named := s.brokenUses(holder, code); len(named) != len(want) {
		s.violate(local, "doctor does not name each rule with the retired matter", named)
	}
	s.ask(st, s.register(st, "consent", longLife))
}

func (s *simulation) setBaseline(text []byte) {
	snapshot := s.standing(centre)
	s.submitOrder(snapshot, must(snapshot.NewBaseline(text)))
}

// submitOrder has the authority sign changes, and waits until every node has them.
func (s *simulation) submitOrder(snapshot governance.Snapshot, changes ...ledger.FactChange) {
	keys := s.keysOf("authority", "")
	check(snapshot.Proven(gm.Emmansun(), keys.SignKeys(), changes))
	order := must(snapshot.Order(gm.Emmansun(), keys, s.Now(), changes...))
	entries := asBureau[[]admin.Ordered](s, "changes", order)
	if again := must(call(s.town, centre, admin.SubmitOrder, order)); !slices.Equal(again, entries) {
		s.violate(recorded, "a change that is submitted twice has two results", again)
	}
	for _, entry := range entries {
		if entry.Result != "committed" {
			check(fmt.Errorf("the authority's change is %+v", entry))
		}
	}
	s.sync()
}

// brokenUses returns what doctor says about a code.
func (s *simulation) brokenUses(dept, code string) []string {
	return filter(s.findings(dept, maintain.ReasonBrokenUse), func(text string) bool {
		return strings.Contains(text, code)
	})
}

func (s *simulation) findings(dept string, reason maintain.Reason) (texts []string) {
	for _, f := range maintain.Doctor(s.ctx, s.site(dept).Config, s.Options(s.site(dept).Dept)) {
		if f.Reason == reason {
			texts = append(texts, f.Value)
		}
	}
	return texts
}
