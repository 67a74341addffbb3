package expiry

import (
	"context"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/overview"
)

// memberDates are the parsed dates of one department.
type memberDates struct {
	stamp stamp
	dates dates
}

// OnLedger returns, for the overview, what the ledger says about the expiries of any member or the authority.
func (v *Inventory) OnLedger(ctx context.Context, dept exchange.Dept) ([]overview.Dated, error) {
	now := v.host.Clock()
	all, err := v.datesOf(ctx, dept, now)
	if err != nil {
		return nil, err
	}
	return all.summarise(dept, nil, now), nil
}

// Reported returns the entries of List for this node's report. It fails if the ledger cannot be read.
func (v *Inventory) Reported(ctx context.Context) ([]overview.Dated, error) {
	now, self := v.host.Clock(), v.host.Config.Department
	authority, err := v.datesOf(ctx, exchange.Authority, now)
	if err != nil {
		return nil, err
	}
	all := dates{}
	for _, e := range v.List(ctx) {
		all.add(e.Kind, e.Name, e.Expires)
	}
	return all.summarise(self, authority, now), nil
}

// datesOf parses a department's facts again after they have changed, and once an hour. The result is shared.
func (v *Inventory) datesOf(ctx context.Context, dept exchange.Dept, now time.Time) (dates, error) {
	s, err := v.read(ctx, now, dept)
	if err != nil {
		return nil, err
	}
	if known, ok := v.members.Load(dept); ok && known.(memberDates).stamp == s.stamp {
		return known.(memberDates).dates, nil
	}
	parsed := dates{}
	v.addCertificates(parsed, dept)
	parsed.addFacts(s, now)
	if dept != exchange.Authority {
		delete(parsed, key{"calendar", "holidays"}) // it changes with the baseline, which is not in this stamp
	}
	v.members.Store(dept, memberDates{s.stamp, parsed})
	return parsed, nil
}

// summarise groups the entries of dept. Those that are also in authority are the sharing authority's.
func (d dates) summarise(dept exchange.Dept, authority dates, now time.Time) []overview.Dated {
	var list []overview.Dated
	for k, end := range d {
		if end.Sub(now) > overview.MaxPeriod {
			continue
		}
		e := overview.Dated{Kind: k.kind, At: end, Count: 1, Authority: dept == exchange.Authority ||
			authority[k].Equal(end) || slices.Contains([]string{"root", "issuing-ca", "crl"}, k.kind)}
		switch k.kind {
		case "grant":
			parties := strings.SplitN(k.name, " ", 3) // see addGrant
			if parties[1] != string(dept) {           // the requester has to renew it
				continue
			}
			e.Names = parties[2:]
		case "rule", "system", "administrator", "exception", "tls-file":
			e.Names = []string{k.name}
		case "certificate", "authority":
			e.Count = 0 // the signing and the encryption certificate count as one
		}
		list = append(list, e)
	}
	return overview.ByDay(list)
}
