//go:build long && !race

package simulation

import (
	"context"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
)

// pages returns everything in one of the API's lists.
func pages[T any](s *simulation, list func(context.Context, exchange.Page) ([]T, string, error)) (all []T) {
	for p := (exchange.Page{Limit: 200}); ; {
		some, next, err := list(s.ctx, p)
		check(err)
		all = append(all, some...)
		if next == "" {
			return all
		}
		p.Cursor = next
	}
}

// checkNotices reads the requester's due notices, and returns them.
func (s *simulation) checkNotices() []exchange.OwedNotice {
	s.dependOn(requester, "notices")
	due := pages(s, s.system(requester).Once().DueNotices)
	for _, n := range due {
		s.checkNotice(n)
	}
	return due
}

// deliverNotice has the messaging system notify a person of a new access, and an officer look at what is still owed.
func (s *simulation) deliverNotice(st step) {
	r := s.newAccess(st)
	isOwed := func(n exchange.OwedNotice) bool { return n.ID == r.id }
	if !slices.ContainsFunc(s.checkNotices(), isOwed) {
		s.violate(recorded, "an access has no notice", *r)
	}
	s.observeMasked("the officer's notices", fmt.Sprint(must(call(s.town, requester, admin.ListNotices, ""))))
	holder := r.basis.item.holder
	s.checkConfirmations(holder)
	s.observeMasked("the officer's confirmations", fmt.Sprint(must(call(s.town, holder, admin.ListInquiries, ""))))
	s.observeMasked("the expiring licences", fmt.Sprint(must(call(s.town, holder, admin.ListExpiring, admin.None{}))))
	delivery := exchange.Delivery{Channel: "sms", At: s.Now()}
	_, err := s.system(holder).DeliverNotice(s.ctx, r.id, delivery)
	s.requireError(err, exchange.CodeNotFound, prohibition{entitled, "another department has settled a notice"})
	for range st.attempts() {
		s.checkNotice(must(s.system(requester).DeliverNotice(s.ctx, r.id, delivery)))
	}
	if slices.ContainsFunc(s.checkNotices(), isOwed) {
		s.violate(truthful, "a delivered notice is still due", *r)
	}
}

// checkNotice requires that a notice has no value, and goes to the right person.
func (s *simulation) checkNotice(n exchange.OwedNotice) {
	s.observeNone("a notice", fmt.Sprint(n))
	all := slices.Concat(s.responses, s.ended)
	i := slices.IndexFunc(all, func(r *response) bool { return r.id == n.ID })
	if i < 0 {
		return
	}
	b := all[i].basis
	if n.Subject.Kind == exchange.Person && n.Subject != b.person.subject() {
		s.violate(entitled, "a notice goes to another person", n)
	}
	s.checkAddressed(b, n.Guardian, n.Blocked)
}

// checkAddressed requires that a message names the guardian who has consented, unless a block forbids that.
func (s *simulation) checkAddressed(b *basis, named *exchange.Subject, isMarked bool) {
	if b.guardian == (person{}) {
		return
	}
	switch p := s.checkAddressee(b); {
	case p != nil && (named != nil || !isMarked):
		s.violate(p.invariant, p.reason, *b)
	case p == nil && (named == nil || *named != b.guardian.subject() || isMarked):
		s.violate(recorded, "a guardian is not addressed", *b)
	}
}
