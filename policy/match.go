package policy

import (
	"slices"

	"xinqiao/exchange"
)

// IsMatch reports whether the rule permits matches of rolls. It then permits no other request.
func (r *Rule) IsMatch() bool { return r.Limits.Matches > 0 }

// checkRoll has the guards that no rule relaxes: two officers sign a match, and only a statutory duty covers it.
func (f *Facts) checkRoll(r *findings) {
	if f.Roll == 0 {
		return
	}
	r.unless(f.Supervisor == Supervisor, exchange.DenySupervisor, string(f.Supervisor))
	r.unless(f.Signing == Signed, exchange.DenyUnsigned, "")
	r.unless(!f.Authority.Present || f.Authority.Basis == exchange.BasisStatutoryDuty, exchange.DenyBasis, string(f.Authority.Basis))
	// The roll is the requester's own data, so its administrators have to let it out.
	r.unless(f.Restrictions != nil && slices.Contains(f.Restrictions.Rolls, f.Item), exchange.DenyRollUnlisted, "")
}

// checkBatch holds the number of people in a request, and the requester's recent matches, to a rule's limits.
func (f *Facts) checkBatch(rule *Rule, r *findings) {
	if f.Roll == 0 {
		r.unless(rule.Limits.Batch <= 1 && !rule.IsMatch(), exchange.DenyUndetermined, "batch")
		return
	}
	r.unless(f.Roll <= rule.Limits.Batch, exchange.DenyRollSize, "")
	r.unless(f.Matches.Known, exchange.DenyUndetermined, "matches")
	r.unless(f.Matches.N < rule.Limits.Matches, exchange.DenyMatches, "")
}
