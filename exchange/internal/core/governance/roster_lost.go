package governance

import (
	"errors"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// The ledger has only salted digests of a roster. A restore or a rollback loses the tickets that were made since, and
// with them the names behind those digests.

// missingTickets returns the digests on a bundle's roster that none of the tickets has.
func missingTickets(e gm.Engine, bundle rule.Signed, tickets []authority.Ticket) []gm.Digest {
	known := map[gm.Digest]bool{}
	for _, t := range tickets {
		known[t.Digest(e)] = true
	}
	r, _ := authority.DecodeRoster(bundle.Files[rule.RosterFile]) // a malformed roster has no digests
	return slices.DeleteFunc(r.Digests, func(digest gm.Digest) bool { return known[digest] })
}

// Outdated reports whether dir has a signed file of a kind that is older than the ledger's version, or that can no
// longer be published because a signer has left or it is Forked.
func Outdated(dir string, kind rule.Kind, s Snapshot, now time.Time) bool {
	if errors.Is(CheckNotReturned(dir, kind), ErrReturned) { // it has overwritten the version in force
		return true
	}
	b, m, err := ReadSigned(dir, kind)
	return err == nil && s.Rules != nil && m.Version > 0 &&
		(m.Version < s.Rules.Bundles[kind].Serial || s.disowns(b, m, now) || Forked(dir, kind, s))
}

// unaccounted returns the people who could be behind an unidentified suspension.
func (s Staff) unaccounted(people []authority.Operator) (ids []exchange.Operator) {
	if !s.unidentified {
		return nil
	}
	seen := map[exchange.Operator]bool{}
	for _, t := range s.Serving {
		seen[t.Operator] = true
	}
	for _, p := range people {
		if !seen[p.ID] && !s.IsSuspended(p) {
			ids = append(ids, p.ID)
		}
		seen[p.ID] = true
	}
	return ids
}

// requireVouching refuses a roster unless the signer has named everybody on it who may be suspended.
func requireVouching(unaccounted, reinstate []exchange.Operator) error {
	var names []string
	for _, id := range unaccounted {
		if !slices.Contains(reinstate, id) {
			names = append(names, string(id))
		}
	}
	if len(names) == 0 {
		return nil
	}
	return exchange.Errorf("roster.tickets is older than a suspension, which may concern %s: put the newest file back, "+
		"or remove the operators who are suspended or have left, and name the others in xinqiao roster sign --reinstate",
		strings.Join(names, ", "))
}
