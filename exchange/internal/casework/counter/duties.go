package counter

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// A DutyRule is a holder's rule in force that lets a clerk's role request an item on a statutory duty.
type DutyRule struct {
	Item exchange.CatalogueItem
	Rule policy.Rule
	To   policy.Recipient // this department
}

// DutyRules lists the clerk's rules for some items. Grants and restrictions may still deny a request.
func (d Desk) DutyRules(ctx context.Context, items []exchange.CatalogueItem) (list []DutyRule, err error) {
	if !d.Caller.Duties {
		return nil, nil
	}
	err = d.member.Ledger.Read(ctx, func(v *ledger.View) error {
		vocabulary, err := d.member.Reader.Vocabulary(v)
		for _, item := range items {
			held, _ := d.member.Reader.RulesOf(v, item.Holder, item.Item, vocabulary) // a broken bundle permits nothing
			for _, r := range held {
				to := casefile.Find(r.To, func(to *policy.Recipient) bool { return to.Dept == d.member.Self })
				inForce := !v.Now().Before(r.NotBefore) && v.Now().Before(r.NotAfter)
				if inForce && to != nil && slices.Contains(to.Roles, d.Clerk.Role) &&
					slices.Contains(r.Basis, exchange.BasisStatutoryDuty) {
					list = append(list, DutyRule{item, r, *to})
				}
			}
		}
		return err
	})
	return list, err
}

// Vocabulary returns the catalogue and the names of departments and terms.
func (d Desk) Vocabulary(ctx context.Context) (rule.Vocabulary, error) {
	return d.member.RuleVocabulary(ctx)
}

// Counters returns the calling systems, by unit, in whose work the clerk can have a part. A supervisor of the
// department itself supervises every unit.
func (d Desk) Counters() map[exchange.Unit]string {
	systems := map[exchange.Unit]string{d.Caller.Unit: d.Caller.System}
	if own := d.member.OperatorProof(d.Clerk.Operator, true); own.Role == policy.Supervisor && own.Unit == "" {
		for _, t := range d.member.Roster() {
			systems[t.Unit] = casefile.CounterSystem + string(t.Unit)
		}
	}
	return systems
}
