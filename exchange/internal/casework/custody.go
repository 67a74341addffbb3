package casework

import (
	"context"
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/catalogue"
)

// A case belongs to its department. This file keeps it going when its officers, or the holders of its materials, leave.

func (s *Service) postOf(t authority.Ticket, supervising bool) casefile.Post {
	return casefile.Post{Officer: t.Operator, Supervising: supervising, Role: t.Role, Unit: t.Unit,
		Ticket: t.Digest(s.member.Engine)}
}

func notePost(r *casefile.Record, p casefile.Post) {
	if old := r.Post(p.Officer, p.Supervising); old != nil {
		*old = p
	} else {
		r.Posts = append(r.Posts, p)
	}
}

// left reports whether one of the officers is suspended, off the roster, or in another post than when they took on
// their part of the case.
func (s *Service) left(ctx context.Context, r *casefile.Record, by casefile.Staff) (bool, error) {
	for i, officer := range []exchange.Operator{by.Operator, by.Supervisor} {
		supervising := i > 0
		if officer == "" {
			continue
		}
		t, err := s.member.ActiveTicket(ctx, "casework.staff", "", officer, supervising)
		if exchange.Is(err, exchange.Invalid) {
			return true, nil
		} else if err != nil {
			return false, err
		}
		then := r.Post(officer, supervising)
		moved := then != nil && (then.Role != t.Role || then.Unit != t.Unit)
		if moved || !supervising && r.Unit != "" && t.Unit != r.Unit {
			return true, nil
		}
	}
	return false, nil
}

// lockedOut reports whether a calling system may not read a need, because the clerk who handles it is suspended. A
// system names no reader, so it reads for that clerk. A counter checks each reader itself.
func (s *Service) lockedOut(ctx context.Context, r *casefile.Record, n *casefile.Need) (bool, error) {
	clerk := r.StaffFor(n).Operator
	if casefile.IsCounter(r.System) || clerk == "" {
		return false, nil
	}
	_, err := s.member.ActiveTicket(ctx, "casework.staff", "", clerk, false)
	if !exchange.Is(err, exchange.Invalid) {
		return false, err
	}
	listed := slices.ContainsFunc(s.member.Roster(), func(t authority.Ticket) bool { return t.Operator == clerk })
	unknown := errors.Is(err, local.ErrNoRoster) || errors.Is(err, local.ErrNoTickets)
	then := r.Post(clerk, false)
	if listed || unknown || then == nil {
		return listed || unknown, nil
	}
	var struck bool // a later roster without the clerk does not end the suspension
	err = s.member.Ledger.Read(ctx, func(v *ledger.View) error {
		struck = v.StruckAt(v.Fact(ledger.FactRoster, string(r.Self)), then.Ticket) != 0
		return nil
	})
	return struck, local.LedgerError("casework.staff", err)
}

// checkLead refuses a plan whose matter has moved to another department since it was made.
func (s *Service) checkLead(ctx context.Context, r *casefile.Record) error {
	moved, err := s.member.Successions(ctx)
	if err != nil {
		return err
	}
	if lead := moved.Lead(r.Matter.Lead, r.Matter.Matter); lead != r.Matter.Lead {
		return casefile.Conflict("send a new application to that department's node", "this matter has moved to %s",
			lead)
	}
	return nil
}

// Keeps implements consent.Custody.
func (s *Service) Keeps(ctx context.Context, response string) (bool, error) {
	r, n, err := s.needOf(response)
	if n == nil || !n.Readable() {
		return false, err
	}
	locked, err := s.lockedOut(ctx, r, n)
	return err == nil && !locked, err
}

// Orphaned implements consent.Custody.
func (s *Service) Orphaned(ctx context.Context, task string) (bool, error) {
	r, n, err := s.needOf(task)
	if n == nil {
		return false, err
	}
	return s.left(ctx, r, requesterOf(r, n))
}

// needOf returns the need of an open case that has a response or a task, or nil.
func (s *Service) needOf(ref string) (*casefile.Record, *casefile.Need, error) {
	r, err := s.openCaseWith(ref)
	if r == nil {
		return nil, nil, err
	}
	return r, casefile.Find(r.Needs, func(n *casefile.Need) bool { return n.Exchange == ref || n.Task == ref }), nil
}

// openCaseWith returns the open case that has a response, a task or a legal basis, or nil. It takes no lock, since the
// broker calls it while the case is locked.
func (s *Service) openCaseWith(ref string) (*casefile.Record, error) {
	id, used, err := s.store.ByRef(ref)
	if err != nil || !used {
		return nil, err
	}
	r, known, err := s.store.Cases.Get(id[:])
	if err != nil || !known || r.State != cases.Open {
		return nil, err
	}
	return &r, nil
}

// survey marks the needs that cannot be requested any more, because their item or their officers have gone. It changes
// only r.
func (s *Service) survey(ctx context.Context, r *casefile.Record) error {
	for i := range r.Needs {
		n := &r.Needs[i]
		refused := n.Cause == casefile.Cause(exchange.DenyUnknownItem) || n.Cause == casefile.Cause(exchange.DenyMember)
		if r.State != cases.Open || r.Obtainer(n.ID) != r.Self || !sendable(r, n) && !refused {
			continue
		}
		items, err := s.member.Catalogue(ctx)
		if err != nil {
			return err
		}
		q := r.Content(n)
		item := catalogueItem(items, q.Holder, q.Item)
		if item == nil || !catalogue.Offers(*item, q.Subject.Kind, q.Purpose, q.Views) {
			n.Set(cases.MustBring, casefile.NotProvided)
		} else if left, err := s.left(ctx, r, requesterOf(r, n)); err != nil {
			return err
		} else if left && !refused {
			n.Attempt++ // the key of this attempt is bound to its officers
			n.Cause = casefile.NoClerk
		}
	}
	return nil
}

// stopUnsendable is survey for a locked case. It also ends the broker's retries for the needs that it has marked.
func (s *Service) stopUnsendable(ctx context.Context, r *casefile.Record) error {
	before := slices.Clone(r.Needs)
	err := s.survey(ctx, r)
	for i := range r.Needs {
		n := &r.Needs[i]
		if n.Cause != before[i].Cause {
			r.Emit(exchange.EventCaseChanged)
		}
		if n.Cause == casefile.NoClerk || n.Cause == casefile.NotProvided {
			err = errors.Join(err, s.cancelTask(ctx, r, n))
		}
	}
	return err
}

// staffsOf returns the officers of the case and of each step that this department has accepted.
func staffsOf(r *casefile.Record) []*casefile.Staff {
	list := []*casefile.Staff{&r.Staff}
	for i := range r.Steps {
		list = append(list, &r.Steps[i].Staff)
	}
	return slices.DeleteFunc(list, func(st *casefile.Staff) bool { return st.Operator == "" })
}

func handledBy(r *casefile.Record, o exchange.Operator) bool {
	return slices.ContainsFunc(staffsOf(r), func(st *casefile.Staff) bool { return st.Operator == o })
}

// vacancies returns those of staffs that have an officer who has left.
func (s *Service) vacancies(ctx context.Context, r *casefile.Record) (vacant []*casefile.Staff, err error) {
	for _, st := range staffsOf(r) {
		if left, err := s.left(ctx, r, *st); err != nil {
			return nil, err
		} else if left {
			vacant = append(vacant, st)
		}
	}
	return vacant, nil
}

// takeOver fills the vacancies, and resumes the needs that have waited for a clerk.
func takeOver(r *casefile.Record, vacant []*casefile.Staff, by cases.Staff) {
	for _, st := range vacant {
		*st = casefile.Staff(by)
		r.Emit(exchange.EventCaseChanged)
	}
	for i := range r.Needs {
		if n := &r.Needs[i]; n.Cause == casefile.NoClerk {
			n.Cause = casefile.HolderUnavailable
		}
	}
}
