package maintain

import (
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/quality"
)

// upgradeFindings warns of what will change when the node restarts with this release. loaded are the reports of the
// running node, and next are those of this program on the same data.
func upgradeFindings(loaded, next []quality.Report) (found []Finding) {
	for _, r := range next {
		var now quality.Report
		if at := slices.IndexFunc(loaded, func(l quality.Report) bool { return l.Item == r.Item }); at >= 0 {
			now = loaded[at]
			loaded[at].Profile = r.Profile // which has the open questions
			loaded[at].Expires = r.Expires
			loaded[at].AsOf = r.AsOf
			loaded[at].Checks = slices.DeleteFunc(slices.Clone(now.Checks), isOnlyNoted)
		}
		found = append(found, upgradeWarnings(r, slices.Concat(itemEffects(now, r), rowEffects(now, r)))...)
	}
	return found
}

// isOnlyNoted reports whether a node of an earlier release keeps responding although it cannot make a check.
func isOnlyNoted(c quality.Check) bool { return c.Result == quality.CheckUnknown && c.Withholds == "" }

func upgradeWarnings(r quality.Report, effects []*exchange.Message) (found []Finding) {
	for _, effect := range effects {
		message := exchange.Messagef("%s: %v", r.Item, effect)
		found = append(found, Finding{Check: "source " + r.Source, State: FindingWarn, Reason: ReasonUpgradeData,
			Value: message.Error(), ValueKey: message})
	}
	return found
}

// itemEffects describes the changes that concern all requests for an item.
func itemEffects(now, next quality.Report) (effects []*exchange.Message) {
	if next.Error != "" && now.Error == "" {
		effects = append(effects, exchange.Messagef("after the upgrade it cannot be read: %s", next.Error))
	}
	if next.Held && !now.Held {
		effects = append(effects, exchange.Messagef(
			`after the upgrade it is held, and gives no "no record", list, total, table or match: %v`,
			translatable(next.Incomplete, next.IncompleteKey)))
	} else if next.Incomplete != "" && now.Incomplete == "" {
		effects = append(effects, exchange.Messagef(`after the upgrade it gives no "no record": %v`,
			translatable(next.Incomplete, next.IncompleteKey)))
	}
	for _, c := range next.OpenChecks() {
		unchanged := slices.ContainsFunc(now.OpenChecks(), func(before quality.Check) bool {
			return before.Name == c.Name && before.Result == c.Result && before.Withholds == c.Withholds
		})
		if !unchanged {
			effects = append(effects, exchange.Messagef("after the upgrade: %v", c.Message()))
		}
	}
	if next.Warning != "" && now.Warning == "" && next.Error == "" {
		effects = append(effects, exchange.Messagef("after the upgrade: %v",
			translatable(next.Warning, next.WarningKey)))
	}
	if len(now.Uncovered) == 0 {
		for _, text := range next.Uncovered {
			effects = append(effects, exchange.Messagef("after the upgrade: %v", text))
		}
	}
	if now.Scanned && next.Scanned && now.Rows == next.Rows && now.NotInForce != next.NotInForce {
		effects = append(effects, exchange.Messagef("after the upgrade, not_in_force leaves out %d rows instead of %d",
			next.NotInForce, now.NotInForce))
	}
	return effects
}

// rowEffects describes the kinds of row that cause more denials than now, with the first such row in each column. It
// compares counts, because a running node does not send its findings.
func rowEffects(now, next quality.Report) (effects []*exchange.Message) {
	type group struct {
		kind   quality.FindingKind
		column string
	}
	counts := map[group]int{}
	for _, f := range next.Findings {
		counts[group{f.Kind, f.Column}]++
	}
	for _, f := range next.Findings {
		rows := counts[group{f.Kind, f.Column}]
		delete(counts, group{f.Kind, f.Column})
		if rows == 0 || f.Kind == quality.Repaired || next.Count(f.Kind) <= now.Count(f.Kind) {
			continue
		}
		place := exchange.Messagef("line %d", f.Line)
		if f.Column != "" {
			place = exchange.Messagef("line %d, column %s", f.Line, f.Column)
		}
		effects = append(effects, exchange.Messagef(
			"after the upgrade, rows that cause denials: %d, first at %v: %v; %v",
			rows, place, translatable(f.Cause, f.CauseKey), translatable(f.Remedy, nil)))
	}
	return effects
}

// translatable returns the key of a report's text. A fixed text is its own key.
func translatable(text string, key *exchange.Message) error {
	if key != nil {
		return key
	}
	return errors.New(text)
}
