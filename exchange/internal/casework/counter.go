package casework

import (
	"context"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// counterSystem, followed by a unit, is the calling system of that unit's counter. No configured name has a colon.
const counterSystem = "counter:"

// IsCounter reports whether a calling system is one of the console's counters.
func IsCounter(system string) bool { return strings.HasPrefix(system, counterSystem) }

// counterKey sorts a counter's newest case first.
func counterKey(system string, id []byte) []byte {
	key := []byte(counterPrefix + system + "\x00")
	for _, b := range id {
		key = append(key, ^b)
	}
	return key
}

func witnessKey(id ledger.ID) []byte { return append([]byte(witnessPrefix), id[:]...) }

// A Desk is the service as one clerk uses it. All clerks of a unit are the same Caller.
type Desk struct {
	*Service
	Caller cases.Caller
	Clerk  authority.Ticket
}

// Desk returns the desk of an operator who is serving.
func (s *Service) Desk(ctx context.Context, o exchange.Operator, l lang.Language) (Desk, error) {
	t, err := s.party.ActiveTicket(ctx, "casework.Desk", "/operator", o, false)
	by := cases.Caller{System: counterSystem + string(t.Unit), Unit: t.Unit, Duties: s.cfg.CounterDuties(), Language: l}
	return Desk{s, by, t}, err
}

// Colleagues lists who can sign as the clerk's witness, or else as their supervisor.
func (d Desk) Colleagues(ctx context.Context, supervising bool) (list []authority.Ticket, err error) {
	err = d.party.Ledger.Read(ctx, func(v *ledger.View) error {
		seen := map[exchange.Operator]bool{d.Clerk.Operator: true}
		list = slices.DeleteFunc(slices.Clone(d.party.Roster()), func(t authority.Ticket) bool {
			fits := t.Unit == d.Clerk.Unit
			if supervising {
				fits = t.Role == policy.Supervisor && (fits || t.Unit == "")
			}
			if !fits || seen[t.Operator] || t.Key == (authority.Key{}) || t.SamePerson(d.Clerk) {
				return true
			}
			seen[t.Operator], _ = d.party.Reader.Serves(v, d.party.Self, t)
			return !seen[t.Operator]
		})
		return nil
	})
	return list, err
}

// Subject returns the canonical form of a typed identifier, and whether it is valid.
func (d Desk) Subject(typed exchange.Subject) (exchange.Subject, bool) {
	s := normalize.Subject(typed, d.party.Population)
	return s, s.Check(d.party.PopulationOf(s)) == nil
}

// Check returns the error that submitting a draft would give, so that nobody is asked to sign in vain.
func (d Desk) Check(ctx context.Context, a cases.Application) error {
	_, err := d.change(ctx, d.Caller, a.Plan, func(r *record) (cases.Case, error) {
		return cases.Case{}, d.check(ctx, r, a)
	})
	return err
}

func (d Desk) check(ctx context.Context, r *record, a cases.Application) (err error) {
	if r.Extends == nil {
		_, err = d.unusedNumber(r.Number)
	} else if c, missing := d.owned(d.Caller, r.Extends.ID); missing != nil {
		err = missing
	} else {
		err = d.checkUnchanged(ctx, c, r)
	}
	if err != nil {
		return err
	}
	law, err := d.party.Law(ctx)
	if err != nil {
		return err
	}
	if err := d.apply(ctx, r, law, a); err != nil {
		return err
	}
	if err := r.checkDuties(d.Caller, ""); err != nil {
		return err
	}
	return d.checkScans(r, a.Sheets)
}

// KeepWitness stores the signed statement of a draft's witness for as long as the case.
func (d Desk) KeepWitness(ctx context.Context, id string, statement []byte) error {
	_, err := d.change(ctx, d.Caller, id, func(r *record) (cases.Case, error) {
		sealed, err := d.party.Keys.SealLocal("witness", r.ID[:], statement)
		if err == nil && r.State == cases.Draft {
			err = d.cfg.DB.Commit(d.index.Set(witnessKey(r.ID), sealed))
		}
		return cases.Case{}, err
	})
	return err
}
