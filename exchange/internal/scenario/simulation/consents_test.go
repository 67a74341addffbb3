//go:build long && !race

package simulation

import (
	"fmt"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

type consentState struct {
	registrations []registration
	cancelled     []cancelledRequest
	issuer        *issuer
	webhook       *receiver
}

// A registration is what a calling system keeps in order to retry.
type registration struct {
	basis *basis
	hour  int
	send  func() (exchange.AuthorityInfo, error)
}

func consentActions() []action {
	type s = simulation
	return []action{
		{"narrow a consent", 2, (*s).narrowConsent, []string{"twice"}},
		{"refuse to consent", 2, (*s).refuseConsent, []string{"twice"}},
		{"sign a consent", 2, (*s).signConsent, nil},
		{"retry an old key", 2, (*s).retryOldKeys, nil},
		{"apply as a relative", 1, func(s *s, st step) { s.applyAsRelative(st) }, []string{"one officer"}},
		{"answer a confirmation", 2, (*s).answerConfirmation, []string{"twice"}},
		{"cancel a queued request", 1, (*s).cancelQueued, []string{"twice"}},
		{"log in and out", 1, (*s).logInAndOut, nil},
	}
}

func officerActions() []action {
	type s = simulation
	return []action{
		{"inspect an access", 2, (*s).inspectAccess, nil},
		{"export the ledger", 1, (*s).exportLedger, nil},
		{"watch a person", 1, (*s).watchPerson, nil},
		{"look a person up", 1, (*s).lookUp, nil},
		{"print a copy", 1, (*s).printCopy, nil},
		{"deliver a notice", 1, (*s).deliverNotice, []string{"twice"}},
		{"complain", 2, (*s).complain, nil},
		{"rate a case", 1, (*s).rateCase, nil},
		{"ask for a disclosure", 1, (*s).askForDisclosure, nil},
	}
}

func (s *simulation) setUpConsents() {
	s.refused = map[person]bool{}
	s.disowned = map[record]bool{}
	s.addWebhook()
}

// keepForRetry sends a registration, and keeps it with its idempotency key.
func (s *simulation) keepForRetry(b *basis, send func(key string) (exchange.AuthorityInfo, error)) (
	exchange.AuthorityInfo, error) {
	key := client.NewKey()
	info, err := send(key)
	if err == nil {
		s.registrations = append(s.registrations,
			registration{b, s.hour, func() (exchange.AuthorityInfo, error) { return send(key) }})
	}
	return info, err
}

// consentToNarrow returns a consent for an item, if possible one that a backup may have in its first form.
func (s *simulation) consentToNarrow(st step, it item) *basis {
	earlier := filter(s.bases, func(b *basis) bool {
		return b.item == it && b.kind == "consent" && b.guardian == person{} && !b.withdrawn && !b.narrowed &&
			!b.doubtful && b.expires > s.hour+shortLife
	})
	if len(earlier) > 0 {
		return earlier[0]
	}
	st.item = it
	for _, v := range filter(s.values, func(v *value) bool { return v.item == it && v.id != "" }) {
		st.person = v.person
	}
	return s.register(st, "consent", longLife)
}

// narrowConsent shortens a consent, or takes the value and the file out of one for a deposit.
func (s *simulation) narrowConsent(st step) {
	s.dependOnRoster()
	byField := s.turn(st)%2 == 0
	kind := map[bool]itemKind{true: depositItem, false: registerItem}[byField]
	b := s.consentToNarrow(st, oneOf(s.rand, itemsOf(kind)...))
	if s.rand.IntN(3) > 0 { // one that was never used does not come back from its holder after a restore
		s.ask(st, b)
	}
	whole := s.covered(b)
	less := exchange.Narrowing{NotAfter: s.inHours(shortLife)}
	if byField {
		less = exchange.Narrowing{Views: whole.Views[len(whole.Views)-1:]}
	}
	system := s.system(requester)
	for range st.attempts() {
		must(system.Narrow(s.ctx, b.id, witnesses()[0], less))
	}
	s.narrow(b, byField)
	wider := exchange.Narrowing{Views: whole.Views, NotAfter: whole.NotAfter}
	_, err := system.Narrow(s.ctx, b.id, witnesses()[0], wider)
	s.requireError(err, exchange.CodeField, prohibition{revoked, "a narrowed consent is widened again"})
	s.ask(st, b)
	s.retryRequests(b)
	if byField && s.checkOperator(st.clerk, b.item) == nil {
		q := s.question(b, b.record, st.clerk)
		q.Views = []exchange.View{less.Views[0].View}
		a := must(s.send(client.NewKey(), q))
		s.observeNone("a response under a narrowed consent", fmt.Sprint(a))
		if a.Outcome == exchange.Refused && a.Reasons[0].Code != exchange.DenyMaterial {
			check(fmt.Errorf("what remains of a consent is denied: %+v", a.Reasons))
		}
	}
}

// refusers are no residents, whose consents the other actions need.
func refusers() []person {
	return []person{{syntheticNumber("99010219800101001"), "拒甲"}, {syntheticNumber("99010219800101002"), "拒乙"}}
}

// refuseConsent has a person refuse to consent, or agree after all. Every refusal is tried before and after.
func (s *simulation) refuseConsent(st step) {
	s.dependOnRoster()
	s.tryRefusals(st)
	r := record{items()[0], refusers()[s.turn(st)/2%2]}
	for range st.attempts() {
		if s.refused[r.person] {
			check(s.system(requester).Reconsider(s.ctx, witnesses()[0], s.refusalOf(r)))
		} else {
			must(s.system(requester).Refuse(s.ctx, s.refusalOf(r)))
		}
	}
	s.refused[r.person] = !s.refused[r.person]
	s.tryRefusals(st)
}

func (s *simulation) refusalOf(r record) exchange.Refusal {
	c := s.covered(&basis{record: r})
	return exchange.Refusal{Provider: c.Provider, Subject: c.Subject, Purposes: c.Purposes}
}

func (s *simulation) tryRefusals(st step) {
	for _, p := range refusers() {
		b := &basis{record: record{items()[0], p}, number: st.caseNumber(), expires: s.hour + shortLife}
		until := must(s.system(requester).Refused(s.ctx, s.refusalOf(b.record)))
		if until.IsZero() == s.refused[p] {
			s.violate(revoked, "a refusal is listed in the wrong state", fmt.Sprint(p, until))
		}
		_, err := s.system(requester).Register(s.ctx, client.NewKey(), s.consentForm(b, witnesses()))
		if s.refused[p] {
			s.requireError(err, exchange.CodeRefused, prohibition{revoked, "a person who has refused is asked again"})
		} else {
			check(err)
		}
	}
}

const signedConsent = "signed consent" // a kind of basis

// signConsent has a person consent with their own key, and sometimes take that back with it.
func (s *simulation) signConsent(st step) {
	n := s.turn(st)
	st = s.aboutRegister(st, n)
	signers := filter(people(), s.hasKey)
	i := s.rand.IntN(len(signers))
	stranger := signers[(i+1)%len(signers)]
	b := &basis{record: record{st.item, signers[i]}, kind: signedConsent, number: st.caseNumber(), stored: s.step,
		expires: s.hour + longLife}
	form := s.consentForm(b, nil)
	form.Channel = "subject_key"
	form.Evidence = nil
	statement := must(s.system(requester).ToSign(s.ctx, form))
	form.NotBefore = statement.NotBefore
	sign := func(by person, message []byte) *exchange.OwnSignature {
		key := s.personalKeys[by]
		return &exchange.OwnSignature{Certificate: key.chain, Nonce: statement.Nonce,
			Value: must(gm.Emmansun().Sign(key.private, message)).ASN1()}
	}
	form.Signature = sign(stranger, statement.Consent)
	_, err := s.system(requester).Register(s.ctx, client.NewKey(), form)
	s.requireError(err, exchange.CodeField, prohibition{entitled, "a stranger has signed the consent"})

	form.Signature = sign(b.person, statement.Consent)
	b.id = must(s.keepForRetry(b, func(string) (exchange.AuthorityInfo, error) { // whoever has the form can send it
		return s.system(requester).Register(s.ctx, client.NewKey(), form)
	})).ID
	s.bases = append(s.bases, b)
	_, err = s.system(requester).TakeBack(s.ctx, b.id, *sign(stranger, statement.Withdrawal))
	s.requireError(err, exchange.CodeField, prohibition{entitled, "a stranger has withdrawn a consent"})
	s.ask(st, b)
	if n/2%2 == 0 {
		party := oneOf(s.rand, requester, b.item.holder)
		must(s.system(party).TakeBack(s.ctx, b.id, *sign(b.person, statement.Withdrawal)))
		b.withdrawn = true
		s.retryRegistration(st, s.registrations[len(s.registrations)-1])
	}
}

// retryOldKeys has a calling system send again what it has sent before a withdrawal, and before a loss of data.
func (s *simulation) retryOldKeys(st step) {
	s.dependOnRoster()
	s.retryCancelled()
	kept := filter(s.registrations, func(r registration) bool { return s.hour < min(r.hour+keyLife, r.basis.expires) })
	if len(kept) == 0 || s.turn(st)%4 == 0 {
		b := s.register(st, "consent", longLife)
		s.ask(st, b)
		must(s.system(requester).Withdraw(s.ctx, b.id, witnesses()[0], "requested"))
		b.withdrawn = true
		kept = append(kept, s.registrations[len(s.registrations)-1])
	}
	isEnded := func(r registration) bool { return r.basis.withdrawn || r.basis.narrowed }
	for _, wanted := range []func(registration) bool{
		func(r registration) bool { return isEnded(r) && r.basis.doubtful },
		func(r registration) bool { return isEnded(r) && !r.basis.doubtful },
		func(r registration) bool { return !isEnded(r) && r.basis.doubtful },
	} {
		if some := filter(kept, wanted); len(some) > 0 {
			s.retryRegistration(st, recent(s.rand, some))
		}
	}
}

// retryRegistration requires that a retry revives nothing, and that the first ID withdraws whatever it has registered.
func (s *simulation) retryRegistration(st step, r registration) {
	b := r.basis
	info, err := r.send()
	if err == nil && info.ID != b.id && !b.withdrawn {
		if !b.doubtful || must(s.system(requester).Authority(s.ctx, b.id)).State != "invalid" {
			s.violate(revoked, "a retry has registered a second legal basis", fmt.Sprint(*b, info))
		}
		must(s.system(requester).Withdraw(s.ctx, b.id, witnesses()[0], "requested"))
		b.withdrawn = true
		info, err = r.send()
	}
	switch {
	case err != nil && !b.doubtful:
		check(err)
	case err == nil && b.withdrawn && (info.State == "active" || info.State == "pending_confirmation"):
		s.violate(revoked, "a retry has revived a withdrawn legal basis", fmt.Sprint(*b, info))
	}
	s.retryRequests(b)
	s.ask(step{clerk: st.clerk}, b)
}

// retryRequests sends the requests under a legal basis again, with their first keys.
func (s *simulation) retryRequests(b *basis) {
	for _, r := range filter(s.responses, func(r *response) bool { return r.basis == b }) {
		s.observeStored(r, s.resend[r]())
	}
}

// lookUp has a clerk find a person's consents, deposits and licences, and print the receipts.
func (s *simulation) lookUp(st step) {
	st = s.aboutRegister(st, s.turn(st))
	b := s.register(st, "consent", longLife)
	system := s.system(requester)
	search := exchange.GivenSearch{Subject: st.person.subject(), Channel: "window"}
	_, err := system.Given(s.ctx, search)
	s.requireError(err, exchange.CodeField, prohibition{recorded, "a search by person names no officer"})
	search.Officer = witnesses()[0]
	given := must(system.Given(s.ctx, search))
	if !slices.ContainsFunc(given, func(g exchange.Given) bool { return g.ID == b.id }) {
		s.violate(recorded, "a clerk cannot find a person's consent", *b)
	}
	for _, g := range given {
		for _, known := range filter(s.bases, func(b *basis) bool { return b.id == g.ID }) {
			if known.person != st.person {
				s.violate(entitled, "a search finds another person's consent", g)
			} else if known.withdrawn && g.State == "active" {
				s.violate(revoked, "a withdrawn consent is listed as active", g)
			}
		}
	}
	s.observeMasked("a receipt", must(system.PrintedReceipt(s.ctx, b.id)))
	s.observeMasked("a legal basis", fmt.Sprint(must(system.Authority(s.ctx, b.id))))
	if text, _ := s.system(st.item.holder).Once().PrintedReceipt(s.ctx, b.id); strings.Contains(text, b.number) {
		s.violate(entitled, "a holder sees the case of a consent that was never used", text)
	}
	s.lookUpIssued(st.item.holder, search, st.person)
}

func (s *simulation) lookUpIssued(holder string, search exchange.GivenSearch, p person) {
	s.observe(fmt.Sprint(must(s.system(holder).Deposits(s.ctx, search))), func(v *value) *prohibition {
		if v.person != p || v.state == "revoked" {
			return &prohibition{entitled, "a search finds a deposit that is withdrawn, or another person's"}
		}
		return nil
	})
	v := recent(s.rand, filter(s.values, func(v *value) bool {
		return v.item.kind == licenceItem && v.item.holder == holder && v.id != "" && !v.lost
	}))
	licence, err := s.system(holder).Licence(s.ctx, v.id)
	if v.state != "revoked" { // a restore may have lost a revoked one
		check(err)
	}
	s.observeNone("a licence's state", fmt.Sprint(licence))
	if v.state != "valid" && string(licence.State) == "valid" {
		s.violate(revoked, "a licence is shown as valid", *v)
	}
	if found, err := s.system(requester).Once().Licence(s.ctx, v.id); err == nil {
		s.violate(entitled, "another department can look a licence up", found)
	}
}
