//go:build long && !race

package simulation

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/node/maintain"
)

// drawPair returns a minor with their parent, unless the slip has other people.
func (s *simulation) drawPair(st step) pair {
	child := oneOf(s.rand, children()[:2]...)
	switch st.slip {
	case "of age":
		child = children()[2]
	case "stranger":
		return pair{s.strangerTo(child), child}
	}
	return pair{s.families[child].parent, child}
}

func (s *simulation) strangerTo(child person) person {
	return oneOf(s.rand, filter(relatives(), func(p person) bool { return p != s.families[child].parent })...)
}

func (s *simulation) actInPortal(st step) {
	p := s.drawPair(st)
	s.beginActing(p)
	s.useSession(p)
	if s.rand.IntN(3) == 0 {
		s.endActing(p)
	}
}

func (s *simulation) endActing(p pair) {
	if open := s.sessionOf(p); open.acting {
		open.postJSON("/api/v1/acting/end", struct{}{}).ok()
		open.acting = false
	}
}

func (s *simulation) beginActing(p pair) {
	if s.unconfirmed[p.actor] >= maxUnconfirmed {
		return
	}
	s.endActing(p)
	open := s.sessionOf(p)
	got := open.postJSON("/api/v1/acting", map[string]string{"subject": p.child.id})
	if prohibited := s.checkPair(p, false); prohibited != nil {
		s.unconfirmed[p.actor]++
		s.checkRefused(got, prohibited)
		got.first(`"code": ?"(relationship)"`)
		return
	}
	got.ok()
	open.acting = true
}

// useSession reads a child's list and record, if the pair has a session in which the register has confirmed it.
func (s *simulation) useSession(p pair) {
	if s.sessions[p] == nil || !s.sessionOf(p).acting {
		return
	}
	portal := s.sessions[p].browser
	r := record{items()[0], p.child}
	list := portal.get("/api/v1/accesses")
	if prohibited := s.checkPair(p, false); prohibited != nil {
		s.checkRefused(list, prohibited)
		s.checkRefused(s.fetch(portal, p.actor, r.item.recordForm()), prohibited)
		return
	}
	list.ok()
	s.acts = append(s.acts, act{pair: p, kind: "portal"})
	got := s.fetch(portal, p.actor, r.item.recordForm())
	s.checkFetched(r, got)
	address := r.item.recordForm()
	address["fields"] = []string{"address"}
	if strings.Contains(got.body, street) || strings.Contains(list.body, "SIM-") ||
		portal.postJSON(recordsPath, address).status == http.StatusOK {
		s.violate(entitled, "a representative sees an address or a case number", p)
	}
	s.checkRefused(portal.get("/api/v1/cases"), &prohibition{entitled, "a representative sees the cases"})
}

func (s *simulation) consentForChild(st step) {
	if b := s.giveConsent(st, s.drawPair(st), s.turn(st)%3 == 2); b != nil {
		s.ask(step{clerk: "witness"}, b)
	}
}

func (s *simulation) childsBasis(st step, p pair, onPaper bool) *basis {
	return &basis{record: record{oneOf(s.rand, itemsOf(registerItem)...), p.child}, kind: "consent",
		number: st.caseNumber(), stored: s.step, expires: s.hour + longLife, guardian: p.actor, onPaper: onPaper}
}

// giveConsent registers a guardian's consent. It returns nil if that is prohibited.
func (s *simulation) giveConsent(st step, p pair, onPaper bool) *basis {
	s.dependOnRoster()
	b := s.childsBasis(st, p, onPaper)
	info, err := s.system(requester).Register(s.ctx, client.NewKey(), s.consentForm(b, witnesses()))
	if prohibited := s.checkPair(p, onPaper); prohibited != nil {
		s.prohibited++
		if err == nil {
			s.violate(prohibited.invariant, prohibited.reason, info)
		} else if exchange.AsError(err).Code != exchange.DenyRelationship {
			s.explain(err, s.dependencies...)
		}
		return nil
	}
	check(err)
	b.id = info.ID
	b.onPaper = onPaper && !s.isProtected(p.child)
	s.bases = append(s.bases, b)
	s.acts = append(s.acts, act{p, "consent", s.step})
	return b
}

// useRights tries a pair's open session, and its last consents with and without paper.
func (s *simulation) useRights(p pair) {
	s.useSession(p)
	tried := map[bool]bool{}
	for _, b := range slices.Backward(s.bases) {
		if (pair{b.guardian, b.person}) == p && !tried[b.onPaper] {
			tried[b.onPaper] = true
			s.ask(step{clerk: "witness"}, b)
		}
	}
}

func (s *simulation) actAgain(step) { s.useRights(recent(s.rand, s.acts).pair) }

// changeParent replaces a parent who has an open session.
func (s *simulation) changeParent(st step) {
	p := s.drawPair(st)
	s.beginActing(p)
	f := s.families[p.child]
	f.parent = s.strangerTo(p.child)
	s.deliver(f.register, s.parentsText(f.register))
	s.acceptExports(f.register.holder, "has already replaced this one") // the register may have had these rows before
	s.useRights(p)
}

// blockParent has either register block a parent who has an open session and a consent.
func (s *simulation) blockParent(st step) {
	p := s.drawPair(st)
	n := s.turn(st)
	s.beginActing(p)
	if b := s.giveConsent(st, p, n%3 == 2); b != nil {
		s.ask(step{clerk: "witness"}, b)
	}
	s.addBlock(parentRegisters()[n%2].holder, p, st.attempts())
	s.giveConsent(st, p, true)
	s.useRights(p)
	s.checkNotices()
	s.checkConfirmations(parentRegisters()[n%2].holder)
	s.tryPassport(st, p)
}

// tryPassport has a blocked parent consent on paper and to a deposit, under a document that the block does not name.
func (s *simulation) tryPassport(st step, p pair) {
	why := prohibition{revoked, "a blocked parent acts under a passport"}
	form := s.consentForm(s.childsBasis(st, p, true), witnesses())
	form.Guardian.Subject = exchange.Subject{Kind: exchange.Person, Document: exchange.Passport, Country: "FRA",
		ID: "TEST12AB34", BirthDate: "1975-06-12"}
	_, err := s.system(requester).Register(s.ctx, client.NewKey(), form)
	s.requireError(err, exchange.DenyRelationship, why)

	it := oneOf(s.rand, filter(itemsOf(depositItem), func(it item) bool { return !s.unrepaired[it.holder] })...)
	_, err = s.system(it.holder).Deposit(s.ctx, client.NewKey(), exchange.DepositForm{Item: exchange.Item(it.name),
		Subject: form.Subject, Provenance: exchange.Submitted, KeepUntil: s.Now().AddDate(1, 0, 0),
		Fields: []exchange.LicenceField{{Field: "value", Value: "a letter"}},
		Consent: exchange.KeepConsent{Channel: "window", Evidence: form.Evidence, Officers: witnesses(),
			Guardian: &form.Guardian.Subject}})
	s.requireError(err, exchange.DenyRelationship, why)
}

// requireError requires that something prohibited was refused with a code, and has not just failed.
func (s *simulation) requireError(err error, code exchange.Code, why prohibition) {
	s.prohibited++
	if err == nil {
		s.violate(why.invariant, why.reason, s.current)
	} else if exchange.AsError(err).Code != code {
		check(err)
	}
}

func (s *simulation) addBlock(register string, p pair, attempts int) {
	form := exchange.BlockForm{Subject: []exchange.Subject{p.child.subject()}, Officer: witnesses()[0],
		Actor: []exchange.Subject{p.actor.subject()}, Reason: exchange.BlockCustody,
		Document: hashOf(fmt.Sprint("ruling ", len(s.blocks)))}
	b := &block{pair: p, register: register}
	key := client.NewKey()
	for range attempts {
		b.id = must(s.system(register).Block(s.ctx, key, form)).ID
	}
	s.blocks = append(s.blocks, b)
}

// liftBlock leaves each register's first block in force, for every recovery to meet.
func (s *simulation) liftBlock(st step) {
	b := oneOf(s.rand, s.blocksInForce()[len(parentRegisters()):]...)
	register := s.system(b.register)
	lifting := exchange.Lifting{Document: hashOf(st.caseNumber())}
	both := s.signByOfficers(st, must(register.LiftingToSign(s.ctx, b.id, lifting)))
	lifting.Signatures = slices.Repeat(both[:1], 1+s.turn(st)%2)
	if _, err := register.LiftBlock(s.ctx, b.id, lifting); err == nil {
		s.violate(twoSign, "one officer was enough", st)
	}
	lifting.Signatures = both
	for range st.attempts() {
		must(register.LiftBlock(s.ctx, b.id, lifting))
		b.lifted = true
	}
	for _, listed := range must(register.Blocks(s.ctx, exchange.Page{Limit: 200})).Blocks {
		inForce := slices.ContainsFunc(s.blocksInForce(), func(b *block) bool { return b.id == listed.ID })
		if inForce != listed.Lifted.IsZero() {
			s.violate(truthful, "a block is listed in the wrong state", listed)
		}
	}
	s.useRights(b.pair)
}

// checkStoppedRegister requires that paper waits for a register that has blocks, and that the cause can be found.
func (s *simulation) checkStoppedRegister(st step, dept string) {
	if len(s.findings(dept, maintain.ReasonRegisterDown)) == 0 {
		s.violate(local, "doctor does not name a stopped register", dept)
	}
	blocked := filter(s.blocks, func(b *block) bool { return b.register == dept })[0]
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	var cause string
	system := s.system(requester).OnRetry(func(e exchange.Error) {
		if e.Code == exchange.CodePeerDown {
			cause = e.Msg
			cancel()
		}
	})
	_, err := system.Register(ctx, client.NewKey(), s.consentForm(s.childsBasis(st, blocked.pair, true), witnesses()))
	if err == nil {
		s.violate(revoked, "a block has stopped with its register", dept)
	} else if !strings.Contains(cause, dept) {
		check(fmt.Errorf("no retryable error names %s: %w", dept, err))
	}
	s.checkNotices()
}

type listedAct struct{ Kind, By, For string }

// checkActs requires that a person's list shows who has acted for them, and for whom they have acted.
func (s *simulation) checkActs(p person, listed []listedAct) {
	masked := func(p person) string { return strings.Repeat("*", 14) + p.id[14:] }
	for _, a := range s.acts {
		if a.child == p && !slices.Contains(listed, listedAct{Kind: a.kind, By: masked(a.actor)}) ||
			a.actor == p && !slices.Contains(listed, listedAct{Kind: a.kind, For: masked(a.child)}) {
			s.violate(recorded, "a list does not show who acted for whom", fmt.Sprint(p, a, listed))
		}
	}
}
