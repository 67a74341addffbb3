package casework

import (
	"context"
	"errors"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/catalogue"
)

// A case belongs to its department. This file keeps it going when its officers, or the holders of its materials, leave.

// A post is the place on the roster in which an officer took on their part of a case.
type post struct {
	Officer     exchange.Operator `cbor:"1,keyasint"`
	Supervising bool              `cbor:"2,keyasint,omitempty"`
	Role        exchange.Role     `cbor:"3,keyasint"`
	Unit        exchange.Unit     `cbor:"4,keyasint,omitempty"`
	Ticket      gm.Digest         `cbor:"5,keyasint"` // which a suspension strikes
}

func (s *Service) postOf(t authority.Ticket, supervising bool) post {
	return post{Officer: t.Operator, Supervising: supervising, Role: t.Role, Unit: t.Unit,
		Ticket: t.Digest(s.party.Engine)}
}

func (r *record) post(officer exchange.Operator, supervising bool) *post {
	return find(r.Posts, func(p *post) bool { return p.Officer == officer && p.Supervising == supervising })
}

func (r *record) notePost(p post) {
	if old := r.post(p.Officer, p.Supervising); old != nil {
		*old = p
	} else {
		r.Posts = append(r.Posts, p)
	}
}

// left reports whether one of the officers is suspended, off the roster, or in another post than when they took on
// their part of the case.
func (s *Service) left(ctx context.Context, r *record, by staff) (bool, error) {
	for i, officer := range []exchange.Operator{by.Operator, by.Supervisor} {
		supervising := i > 0
		if officer == "" {
			continue
		}
		t, err := s.party.ActiveTicket(ctx, "casework.staff", "", officer, supervising)
		if exchange.Is(err, exchange.Invalid) {
			return true, nil
		} else if err != nil {
			return false, err
		}
		then := r.post(officer, supervising)
		moved := then != nil && (then.Role != t.Role || then.Unit != t.Unit)
		if moved || !supervising && r.Unit != "" && t.Unit != r.Unit {
			return true, nil
		}
	}
	return false, nil
}

// lockedOut reports whether a calling system may not read a need, because the clerk who handles it is suspended. A
// system names no reader, so it reads for that clerk. A counter checks each reader itself.
func (s *Service) lockedOut(ctx context.Context, r *record, n *need) (bool, error) {
	clerk := r.staffFor(n).Operator
	if IsCounter(r.System) || clerk == "" {
		return false, nil
	}
	_, err := s.party.ActiveTicket(ctx, "casework.staff", "", clerk, false)
	if !exchange.Is(err, exchange.Invalid) {
		return false, err
	}
	listed := slices.ContainsFunc(s.party.Roster(), func(t authority.Ticket) bool { return t.Operator == clerk })
	unknown := errors.Is(err, party.ErrNoRoster) || errors.Is(err, party.ErrNoTickets)
	then := r.post(clerk, false)
	if listed || unknown || then == nil {
		return listed || unknown, nil
	}
	var struck bool // a later roster without the clerk does not end the suspension
	err = s.party.Ledger.Read(ctx, func(v *ledger.View) error {
		struck = v.StruckAt(v.Fact(ledger.FactRoster, string(r.Self)), then.Ticket) != 0
		return nil
	})
	return struck, party.LedgerError("casework.staff", err)
}

// checkLead refuses a plan whose matter has moved to another department since it was made.
func (s *Service) checkLead(ctx context.Context, r *record) error {
	moved, err := s.party.Successions(ctx)
	if err != nil {
		return err
	}
	if lead := moved.Lead(r.Matter.Lead, r.Matter.Matter); lead != r.Matter.Lead {
		return conflict("send a new application to that department's node", "this matter has moved to %s", lead)
	}
	return nil
}

// Keeps implements consent.Custody.
func (s *Service) Keeps(ctx context.Context, response string) (bool, error) {
	r, n, err := s.needOf(response)
	if n == nil || !n.readable() {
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
	return s.left(ctx, r, r.requester(n))
}

// needOf returns the need of an open case that has a response or a task, or nil.
func (s *Service) needOf(ref string) (*record, *need, error) {
	r, err := s.openCaseWith(ref)
	if r == nil {
		return nil, nil, err
	}
	return r, find(r.Needs, func(n *need) bool { return n.Exchange == ref || n.Task == ref }), nil
}

// openCaseWith returns the open case that has a response, a task or a legal basis, or nil. It takes no lock, since the
// broker calls it while the case is locked.
func (s *Service) openCaseWith(ref string) (*record, error) {
	id, used, err := s.store.byRef(ref)
	if err != nil || !used {
		return nil, err
	}
	r, known, err := s.store.cases.Get(id[:])
	if err != nil || !known || r.State != cases.Open {
		return nil, err
	}
	return &r, nil
}

// survey marks the needs that cannot be requested any more, because their item or their officers have gone. It changes
// only r.
func (s *Service) survey(ctx context.Context, r *record) error {
	for i := range r.Needs {
		n := &r.Needs[i]
		refused := n.Cause == cause(exchange.DenyUnknownItem) || n.Cause == cause(exchange.DenyMember)
		if r.State != cases.Open || r.obtainer(n.ID) != r.Self || !r.sendable(n) && !refused {
			continue
		}
		items, err := s.party.Catalogue(ctx)
		if err != nil {
			return err
		}
		q := r.content(n)
		item := catalogueItem(items, q.Holder, q.Item)
		if item == nil || !catalogue.Offers(*item, q.Subject.Kind, q.Purpose, q.Views) {
			n.set(cases.MustBring, notProvided)
		} else if left, err := s.left(ctx, r, r.requester(n)); err != nil {
			return err
		} else if left && !refused {
			n.Attempt++ // the key of this attempt is bound to its officers
			n.Cause = noClerk
		}
	}
	return nil
}

// stopUnsendable is survey for a locked case. It also ends the broker's retries for the needs that it has marked.
func (s *Service) stopUnsendable(ctx context.Context, r *record) error {
	before := slices.Clone(r.Needs)
	err := s.survey(ctx, r)
	for i := range r.Needs {
		n := &r.Needs[i]
		if n.Cause != before[i].Cause {
			r.emit(exchange.EventCaseChanged)
		}
		if n.Cause == noClerk || n.Cause == notProvided {
			err = errors.Join(err, s.cancelTask(ctx, r, n))
		}
	}
	return err
}

// resumable reports whether an update that names an operator can send a request for a need.
func (r *record) resumable(n *need) bool {
	return r.retriable(n) || n.Cause == noClerk && !r.stepEnded(n)
}

// staffs returns the officers of the case and of each step that this department has accepted.
func (r *record) staffs() []*staff {
	list := []*staff{&r.Staff}
	for i := range r.Steps {
		list = append(list, &r.Steps[i].Staff)
	}
	return slices.DeleteFunc(list, func(st *staff) bool { return st.Operator == "" })
}

func (r *record) handledBy(o exchange.Operator) bool {
	return slices.ContainsFunc(r.staffs(), func(st *staff) bool { return st.Operator == o })
}

// vacancies returns those of staffs that have an officer who has left.
func (s *Service) vacancies(ctx context.Context, r *record) (vacant []*staff, err error) {
	for _, st := range r.staffs() {
		if left, err := s.left(ctx, r, *st); err != nil {
			return nil, err
		} else if left {
			vacant = append(vacant, st)
		}
	}
	return vacant, nil
}

// takeOver fills the vacancies, and resumes the needs that have waited for a clerk.
func (r *record) takeOver(vacant []*staff, by cases.Staff) {
	for _, st := range vacant {
		*st = staff(by)
		r.emit(exchange.EventCaseChanged)
	}
	for i := range r.Needs {
		if n := &r.Needs[i]; n.Cause == noClerk {
			n.Cause = holderUnavailable
		}
	}
}
