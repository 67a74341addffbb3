package definition

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter/matterfile"
)

// A survey is what every member has published. It takes too long to read for each page, so the last one is kept. It is
// read in steps, to let the ledger apply entries in between.
type survey struct {
	stamp  stamp
	facts  matterfile.Facts
	grants []authority.Grant // not withdrawn
	// unitRoles has the roles in which anybody serves at each unit of this department.
	unitRoles map[exchange.Unit][]exchange.Role
}

// A stamp changes with every fact in a survey, also when one expires.
type stamp struct {
	newest  uint64
	inForce int
	tickets *authority.Ticket // the first: the node replaces the whole list
}

type lastSurvey struct {
	mu sync.Mutex // held while a survey is read, so that it is read once
	survey
	own ownUses
}

// Facts returns what the ledger has that this department's definitions depend on. Its maps and lists are shared.
func (r *Registry) Facts(ctx context.Context) (matterfile.Facts, error) {
	s, err := r.survey(ctx)
	return s.facts, err
}

func (r *Registry) survey(ctx context.Context) (survey, error) {
	r.last.mu.Lock()
	defer r.last.mu.Unlock()
	tickets := r.member.Roster()
	var current stamp
	var now time.Time
	err := r.member.Ledger.Read(ctx, func(v *ledger.View) error {
		current = stampOf(v, tickets)
		now = v.Now()
		return nil
	})
	if err != nil {
		return survey{}, err
	}
	if r.last.stamp != current || r.last.facts.Rules == nil {
		s := survey{stamp: current}
		if err := r.readSurvey(ctx, &s, tickets); err != nil {
			return survey{}, err
		}
		r.last.survey = s
	}
	s := r.last.survey
	s.facts.At = now
	return s, nil
}

func stampOf(v *ledger.View, tickets []authority.Ticket) (s stamp) {
	bundles := []ledger.FactType{ledger.FactMember, ledger.FactRules, ledger.FactRestrictions, ledger.FactRoster,
		ledger.FactMatters}
	for _, t := range bundles {
		for _, f := range v.All(t) {
			if f.In(v.Now()) {
				s.inForce++
			}
		}
	}
	s.newest = v.Newest(append(bundles, ledger.FactBaseline, ledger.FactCatalogue, ledger.FactCatalogueReview,
		ledger.FactGrant, ledger.FactFeature, ledger.FactSuccession)...)
	if len(tickets) > 0 {
		s.tickets = &tickets[0]
	}
	return s
}

func (r *Registry) readSurvey(ctx context.Context, s *survey, tickets []authority.Ticket) (err error) {
	if s.facts.Published, err = r.Definitions(ctx); err != nil {
		return err
	}
	if s.facts.Catalogue, err = r.member.Catalogue(ctx); err != nil {
		return err
	}
	if err := r.readStaff(ctx, s, tickets); err != nil {
		return err
	}
	if err := r.readGrants(ctx, s); err != nil {
		return err
	}
	if err := r.member.Reader.PreloadRules(ctx, r.member.Ledger); err != nil {
		return err
	}
	return r.member.Ledger.Read(ctx, func(v *ledger.View) error { return r.readRules(v, &s.facts) })
}

func (r *Registry) readRules(v *ledger.View, facts *matterfile.Facts) error {
	vocabulary, err := r.member.Reader.Vocabulary(v)
	if err != nil || vocabulary.Baseline == nil {
		return errors.Join(errors.New("cannot read the baseline: run xinqiao doctor"), err)
	}
	facts.Baseline = *vocabulary.Baseline
	facts.Holder = v.Successions().Holder
	facts.Members = nil
	facts.Rules = map[exchange.Dept][]policy.Rule{}
	facts.Restrictions = map[exchange.Dept]*policy.Restrictions{}
	for _, m := range v.All(ledger.FactMember) {
		if !m.In(v.Now()) {
			continue
		}
		dept := exchange.Dept(m.Key)
		// A bundle that does not open permits nothing, which the review reports as a gap.
		rules, _ := r.member.Reader.Bundle(v, v.Fact(ledger.FactRules, m.Key), vocabulary)
		own, _ := r.member.Reader.Bundle(v, v.Fact(ledger.FactRestrictions, m.Key), vocabulary)
		facts.Members = append(facts.Members, dept)
		facts.Rules[dept] = rules.Rules
		facts.Restrictions[dept] = own.Restrictions
	}
	return nil
}

func (r *Registry) readGrants(ctx context.Context, s *survey) error {
	var all []*ledger.Fact
	err := r.member.Ledger.Read(ctx, func(v *ledger.View) error {
		all = v.AllGrants()
		return nil
	})
	s.facts.Grants = map[matterfile.Pair][]policy.Grant{}
	for _, f := range all {
		g, ok := decision.GrantOf(f)
		if !ok {
			continue
		}
		pair := matterfile.Pair{Holder: f.Provider, Requester: f.Grantee}
		s.facts.Grants[pair] = append(s.facts.Grants[pair], g.Facts(f.Active, f.Provider, f.Grantee))
		if f.Active {
			s.grants = append(s.grants, g)
		}
	}
	return err
}

// ticketsAtOnce is how many tickets are checked in one view of the ledger.
const ticketsAtOnce = 256

// readStaff reads the roles of those who serve.
func (r *Registry) readStaff(ctx context.Context, s *survey, tickets []authority.Ticket) error {
	s.facts.Staff = map[exchange.Operator][]exchange.Role{}
	s.unitRoles = map[exchange.Unit][]exchange.Role{}
	for batch := range slices.Chunk(tickets, ticketsAtOnce) {
		var serving []authority.Ticket
		err := r.member.Ledger.Read(ctx, func(v *ledger.View) error {
			serving = slices.DeleteFunc(slices.Clone(batch), func(t authority.Ticket) bool {
				serves, _ := r.member.Reader.Serves(v, r.member.Self, t)
				return !serves
			})
			return nil
		})
		if err != nil {
			return err
		}
		for _, t := range serving {
			s.facts.Staff[t.Operator] = append(s.facts.Staff[t.Operator], t.Role)
			s.unitRoles[t.Unit] = append(s.unitRoles[t.Unit], t.Role)
		}
	}
	return nil
}
