package casework

import (
	"context"
	"math"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/lang"
	"xinqiao/exchange/normalize"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// counterSystem, followed by a unit, is the calling system of that unit's counter. No configured name has a colon.
const counterSystem = "counter:"

const counterPage = 30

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
	by := cases.Caller{System: counterSystem + string(t.Unit), Unit: t.Unit, Duties: s.cfg.CounterDuties, Language: l}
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

// A Listed is a case in a counter's list.
type Listed struct {
	cases.Summary
	Applicant string
	Operator  exchange.Operator
}

// List returns a page of the counter's cases, newest first, and the cursor of the next. With a search, it returns the
// submitted cases that have this case number or a party with this identifier. A search is an audited read.
func (d Desk) List(search, cursor string) (list []Listed, next string, err error) {
	var ids []ledger.ID
	if search != "" {
		if ids, err = d.search(context.Background(), search); err != nil { // Audit has its own timeout
			return nil, "", err
		}
	} else {
		from := counterKey(d.Caller.System, nil)
		if id, err := ledger.ParseID(cursor); err == nil {
			from = counterKey(d.Caller.System, id[:])
		}
		if ids, err = d.scan(counterKey(d.Caller.System, nil), from, counterPage+1); len(ids) > counterPage {
			ids, next = ids[:counterPage], ids[counterPage].String()
		}
	}
	for _, id := range ids {
		if r, err := d.owned(d.Caller, id); err == nil {
			list = append(list, Listed{r.summary(d.Caller.Language), r.applicant().Name, r.Staff.Operator})
		} else if !exchange.Is(err, exchange.NotFound) {
			return nil, "", err
		}
	}
	return list, next, err
}

func (d Desk) search(ctx context.Context, text string) ([]ledger.ID, error) {
	key, err := d.numberKey(exchange.Case(text))
	if err != nil {
		return nil, err
	}
	id, found, err := d.lookUp(key)
	if err != nil {
		return nil, err
	}
	read := viewing("search", d.Caller.System, d.Clerk.Operator)
	if found {
		read.For["case"] = text
		return []ledger.ID{id}, d.cfg.Audit(ctx, read, "")
	}
	who := normalize.ParseSubject(text, d.party.Population)
	if key, err = d.personKey(who); err != nil {
		return nil, err
	}
	ids, err := d.scan(key, key, math.MaxInt)
	if err != nil {
		return nil, err
	}
	slices.Reverse(ids)
	read.Entries = len(ids)
	return ids, d.cfg.Audit(ctx, read, who.Key())
}

// Check returns the error that submitting a draft would give, so that nobody is asked to sign in vain.
func (d Desk) Check(ctx context.Context, a cases.Application) error {
	r, err := d.get(d.Caller, a.Plan)
	if err != nil {
		return err
	}
	if _, err := d.unusedNumber(r.Number); err != nil {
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
