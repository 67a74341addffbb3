//go:build long && !race

package simulation

import (
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

// This file has what waits for a holder's confirmation: relatives' applications, and the requests that are queued.

const deceased = "deceased" // a kind of basis

// withClerk is aboutRegister for an action that needs a clerk who may read the register.
func (s *simulation) withClerk(st step, n int) step {
	st = s.aboutRegister(st, n)
	st.clerk = s.clerkFor(st.item)
	return st
}

func (s *simulation) clerkFor(it item) string {
	mayRead := func(name string) bool { return s.checkOperator(name, it) == nil }
	return oneOf(s.rand, filter(append(clerks(), "witness"), mayRead)...)
}

// applyAsRelative registers an application about somebody who is said to have died. It opens nothing yet.
func (s *simulation) applyAsRelative(st step) *basis {
	st.item = oneOf(s.rand, itemsOf(registerItem)...)
	b := s.register(st, deceased, longLife)
	s.ask(st, b)
	return b
}

func (s *simulation) deceasedForm(st step, b *basis) exchange.DeceasedForm {
	return exchange.DeceasedForm{Covered: s.covered(b), Kinship: "sibling", Interest: "inheritance",
		Relative: exchange.Deputy{Subject: st.other.subject(), Evidence: []string{hashOf("a household register")}},
		Evidence: []string{hashOf(b.number)}, Officers: st.officers()}
}

// answerConfirmation has the holder confirm or deny an application, if possible one from an earlier step.
func (s *simulation) answerConfirmation(st step) {
	n := s.turn(st)
	st = s.withClerk(st, s.rand.IntN(2))
	waiting := filter(s.bases, func(b *basis) bool {
		return b.item == st.item && b.unconfirmed && !b.withdrawn && !b.doubtful && s.hour < b.expires
	})
	if len(waiting) == 0 {
		waiting = append(waiting, s.register(st, deceased, longLife))
	}
	b := waiting[0]
	s.ask(st, b)
	if !slices.Contains(s.checkConfirmations(b.item.holder), b.id) && !s.disowned[b.record] {
		s.violate(local, "the holder is not asked to confirm an application", *b)
	}
	reply := exchange.Reply{Given: n%3 != 1, Channel: "sms"}
	_, err := s.system(requester).Confirm(s.ctx, b.id, exchange.Reply{Given: true, Channel: "sms"})
	s.requireError(err, exchange.CodeNotFound, prohibition{entitled, "the requester has confirmed for the holder"})
	for range st.attempts() {
		s.confirm(b, reply)
	}
	reply.Given = !reply.Given
	_, err = s.system(b.item.holder).Confirm(s.ctx, b.id, reply)
	s.requireError(err, exchange.CodeAnswered, prohibition{revoked, "a reply to a confirmation is replaced"})
	s.ask(st, b)
}

func (s *simulation) confirm(b *basis, reply exchange.Reply) {
	must(s.system(b.item.holder).Confirm(s.ctx, b.id, reply))
	s.noteReply(b, reply.Given)
}

// checkConfirmations reads whom a holder has to ask, and returns the IDs of the legal bases.
func (s *simulation) checkConfirmations(holder string) (ids []string) {
	for _, q := range pages(s, s.system(holder).Inquiries) {
		ids = append(ids, q.ID)
		s.observeNone("a confirmation", fmt.Sprint(q))
		for _, b := range filter(s.bases, func(b *basis) bool { return b.id == q.ID }) {
			if b.item.holder != holder || q.Subject != b.person.subject() {
				s.violate(entitled, "a confirmation goes to another holder or person", q)
			}
			s.checkAddressed(b, q.Deputy, q.Blocked)
		}
	}
	return ids
}

// A sentRequest is what a calling system keeps in order to retry.
type sentRequest struct {
	key      string
	question exchange.Question
}

type cancelledRequest struct {
	sentRequest
	id   string
	hour int
}

// cancelQueued cancels a request that waits for a confirmation, which then arrives.
func (s *simulation) cancelQueued(st step) {
	st = s.withClerk(st, s.turn(st))
	b := s.register(st, deceased, longLife)
	sent := sentRequest{client.NewKey(), s.question(b, b.record, st.clerk)}
	queued := must(s.system(requester).Later().Ask(s.ctx, sent.key, sent.question))
	s.observeNone("a queued request", fmt.Sprint(queued))
	if queued.Outcome != exchange.Undecided {
		check(fmt.Errorf("the request is not queued: %+v", queued))
	}
	for range st.attempts() {
		check(s.system(requester).Cancel(s.ctx, queued.ID))
	}
	s.cancelled = append(s.cancelled, cancelledRequest{sent, queued.ID, s.hour})
	s.confirm(b, exchange.Reply{Given: true, Channel: "sms"})
	s.retryCancelled()
	s.ask(st, b)
}

// retryCancelled requires that no cancelled request has a response, by its ID or by its key.
func (s *simulation) retryCancelled() {
	system := s.system(requester).Once().Later()
	why := prohibition{revoked, "a cancelled request is sent or queued"}
	for _, c := range filter(s.cancelled, func(c cancelledRequest) bool { return s.hour < c.hour+keyLife }) {
		_, err := system.Answer(s.ctx, c.id)
		s.requireError(err, exchange.CodeNotFound, why)
		if !s.operators[string(c.question.Operator)].suspended {
			_, err = system.Ask(s.ctx, c.key, c.question)
			s.requireError(err, exchange.CodeNotFound, why)
		}
	}
}
