package expiry

import (
	"context"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
	"xinqiao/policy/calendar"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/rule"
)

// A snapshot holds the facts in force that concern some departments.
type snapshot struct {
	stamp      stamp
	facts      []*ledger.Fact
	vocabulary decision.Vocabulary
	parts      parts.Source
}

type stamp struct {
	version uint64 // of the newest fact
	hour    int64
}

func (v *Inventory) read(ctx context.Context, now time.Time, depts ...exchange.Dept) (s snapshot, err error) {
	if v.host.Ledger == nil {
		return s, nil
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second) // no scrape waits for a ledger that is behind
	defer cancel()
	err = v.host.Ledger.Read(ctx, func(view *ledger.View) error {
		s = snapshot{stamp: stamp{hour: now.Truncate(time.Hour).Unix()}, parts: v.host.Ledger.PartSource()}
		var facts []*ledger.Fact
		for _, dept := range depts {
			for _, g := range view.GrantsOf(dept) {
				if isMember(view, g.Provider) && isMember(view, g.Grantee) { // otherwise nobody can renew it
					facts = append(facts, g)
				}
			}
			for _, t := range []ledger.FactType{ledger.FactBaseline, ledger.FactCert, ledger.FactMember,
				ledger.FactRules, ledger.FactRestrictions, ledger.FactRoster, ledger.FactMatters} {
				facts = append(facts, view.Fact(t, string(dept)))
			}
		}
		for _, f := range facts {
			if s.stamp.version = max(s.stamp.version, f.Ref().Version); f != nil && f.Active {
				s.facts = append(s.facts, f)
			}
		}
		s.vocabulary, _ = v.reader.Vocabulary(view) // a malformed baseline has no dates
		return nil
	})
	return s, err
}

func isMember(v *ledger.View, dept exchange.Dept) bool {
	f := v.Fact(ledger.FactMember, string(dept))
	return f != nil && f.Active
}

// addFacts ignores content that does not parse: it is not in effect, and was reported when it was published.
func (d dates) addFacts(s snapshot, now time.Time) {
	days := calendar.Shipped()
	if s.vocabulary.Baseline != nil {
		if extended, err := days.With(s.vocabulary.Baseline.Calendar...); err == nil {
			days = extended
		}
	}
	d.add("calendar", "holidays", days.KnownUntil(now))
	for _, f := range s.facts {
		switch f.Type {
		case ledger.FactGrant:
			d.addGrant(f, now)
		case ledger.FactMember:
			member, _ := ledger.DecodeMember(f.Content)
			d.addAdministrators(member.Administrators)
		case ledger.FactRules, ledger.FactRestrictions, ledger.FactRoster, ledger.FactMatters:
			d.addBundle(f, s)
		}
	}
}

// addGrant adds a grant for each item and purpose, so that a later grant for the same use renews it. Grants are meant
// to end, so one that nobody renewed is dropped after the notice period.
func (d dates) addGrant(f *ledger.Fact, now time.Time) {
	g, ok := decision.GrantOf(f)
	if end := time.Unix(g.NotAfter, 0); ok && now.Sub(end) < notice {
		for _, item := range g.Items {
			for _, purpose := range item.Purposes {
				d.extend("grant", fmt.Sprintf("%s %s %s %s", g.Provider, g.Requester, item.Item, purpose), end)
			}
		}
	}
}

// addAdministrators adds each role in which every administrator has an end date.
func (d dates) addAdministrators(list []exchange.Administrator) {
	for _, a := range list {
		if !slices.ContainsFunc(list, func(b exchange.Administrator) bool { return b.Role == a.Role && b.Until == 0 }) {
			d.extend("administrator", string(a.Role), time.Unix(a.Until, 0))
		}
	}
}

// addBundle adds a signed bundle, and the rules or exceptions in it, which have end dates of their own.
func (d dates) addBundle(f *ledger.Fact, s snapshot) {
	signed, err := decision.SignedBundle(s.parts, f)
	if err != nil {
		return
	}
	d.add(f.Type.String(), f.Key, time.Unix(f.NotAfter, 0))
	switch f.Type {
	case ledger.FactRules:
		for name, text := range signed.Files {
			if r, err := rule.ReadRule(name, text); err == nil {
				d.add("rule", r.ID, r.NotAfter)
			}
		}
	case ledger.FactMatters:
		files, _ := matterfile.ParseBundle(exchange.Dept(f.Key), uint32(f.Serial), signed.Files)
		for _, file := range files {
			for _, need := range file.Needs {
				if need.Exception != nil {
					last, _ := time.ParseInLocation(time.DateOnly, need.Exception.Until, exchange.Zone())
					d.add("exception", fmt.Sprintf("%s %s", file.Matter, need.ID), last.AddDate(0, 0, 1))
				}
			}
		}
	}
}
