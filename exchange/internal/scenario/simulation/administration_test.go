//go:build long && !race

package simulation

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
)

func bothAdministrators() []exchange.AdminRole {
	return []exchange.AdminRole{exchange.OwnerAdmin, exchange.SecurityAdmin}
}

// signers returns the administrators who sign the step's change. It is always the same one who forgets, so that two
// slips cannot add up to a valid change.
func (st step) signers() []exchange.AdminRole {
	if st.slip == "one officer" {
		return bothAdministrators()[:1]
	}
	return bothAdministrators()
}

func (s *simulation) standing(dept string) governance.Snapshot {
	return must(call(s.town, dept, admin.Snapshot, admin.SnapshotQuery{Rules: true}))
}

// checkSigned accepts that an administrator has signed the same change in an earlier step.
func checkSigned(err error) {
	if !errors.Is(err, governance.ErrSignedAlready) {
		check(err)
	}
}

// publish reports whether a change takes effect, and checks that one signature puts nothing on the ledger.
func (s *simulation) publish(st step, dept string, change func() error) bool {
	before := s.standing(dept).Rules.Bundles
	err := change()
	if st.slip == "" {
		check(err)
	} else if !maps.EqualFunc(before, s.standing(dept).Rules.Bundles, sameBundle) {
		s.violate(twoSign, "one administrator was enough", st)
	}
	return st.slip == ""
}

// sameBundle ignores the order of suspensions, which is not defined.
func sameBundle(a, b governance.HeldBundle) bool {
	return a.Serial == b.Serial && bytes.Equal(a.Content, b.Content) && maps.Equal(a.Suspended(), b.Suspended())
}

func (s *simulation) publishRules(dept string, signers []exchange.AdminRole) error {
	s.writeRules(dept)
	snapshot := s.standing(dept)
	for _, role := range signers {
		for _, change := range must(governance.Signings(gm.Emmansun(), exchange.Dept(dept), s.config(dept).Rules,
			snapshot,
			s.Now(), s.Now().AddDate(0, 6, 0))) {
			change.ConfirmRevived()
			checkSigned(change.Sign(s.keysOf(dept, string(role))))
		}
	}
	_, err := call(s.town, dept, admin.PublishRules, admin.None{})
	return err
}

// publishRoster signs the model's operators, and reinstates those whom only the node takes for suspended.
func (s *simulation) publishRoster(dept string, signers []exchange.AdminRole, reinstate ...exchange.Operator) error {
	s.writeConfig(dept)
	snapshot := s.standing(dept)
	for _, t := range must(governance.ReadStaff(gm.Emmansun(), s.config(dept).Rules, snapshot)).Suspended {
		if !s.operators[string(t.Operator)].suspended {
			reinstate = append(reinstate, t.Operator)
		}
	}
	for _, role := range signers {
		change, err := host.NextRoster(gm.Emmansun(), s.config(dept), snapshot, s.Now(),
			s.Now().AddDate(0, 6, 0), reinstate...)
		if err != nil {
			return err
		}
		if change != nil {
			change.ConfirmRevived()
			checkSigned(change.Sign(s.keysOf(dept, string(role))))
		}
	}
	_, err := call(s.town, dept, admin.PublishRoster, admin.None{})
	return err
}

// changeRule admits other roles to an item. A change with one signature stays in the directory.
func (s *simulation) changeRule(st step) {
	it := oneOf(s.rand, append(items(), caseItems()...)...)
	s.repair(it.holder)
	before := s.roles[it]
	s.roles[it] = oneOf(s.rand, filter([][]string{{handler}, {handler, reviewer}, {reviewer, handler}, {reviewer}},
		func(roles []string) bool { return !slices.Equal(roles, before) })...)
	s.epoch++
	if !s.publish(st, it.holder, func() error { return s.publishRules(it.holder, st.signers()) }) {
		s.roles[it] = before
		return
	}
	for _, x := range filter(s.matches, func(x *match) bool { return x.duty.item == it && x.hits != nil }) {
		// The role of a doubtful match's clerk may have changed since its request.
		if !x.duty.doubtful && !slices.Contains(s.roles[it], s.operators[x.clerk].role) {
			x.ruledOut = true
		}
	}
}

// changeRoster reinstates a suspended clerk, or gives a clerk the other role.
func (s *simulation) changeRoster(st step) {
	s.repair(requester)
	name := oneOf(s.rand, append(filter(clerks(), func(name string) bool {
		return s.operators[name].suspended || s.operators[name].role != handler
	}), st.clerk)...)
	o := s.operators[name]
	before := *o
	if o.suspended {
		st.slip = "" // the next roster's second signature would complete a reinstatement
		o.suspended = false
		o.removed = false
	} else {
		o.role = map[string]string{handler: reviewer, reviewer: handler}[o.role]
	}
	s.rosterChanged()
	if !s.publish(st, requester, func() error { return s.publishRoster(requester, st.signers()) }) {
		*o = before
		return
	}
	s.entryChanged(name)
}

// entryChanged notes that a clerk's finished matches rest on a roster entry that has been replaced.
func (s *simulation) entryChanged(clerk string) {
	for _, x := range filter(s.matches, func(x *match) bool { return x.clerk == clerk && x.hits != nil }) {
		x.duty.doubtful = true
	}
}

func (s *simulation) rosterChanged() {
	s.epoch++
	for _, b := range filter(s.bases, func(b *basis) bool { return b.kind == "emergency" }) {
		b.doubtful = true // it has to be declared again
	}
}

func (s *simulation) suspend(st step) {
	if s.operators[st.clerk].suspended {
		panic(nothingToDo{})
	}
	s.dependOnRoster()
	must(call(s.town, requester, admin.Suspend,
		admin.Suspension{Operators: []exchange.Operator{exchange.Operator(st.clerk)}}))
	s.operators[st.clerk].suspended = true
	s.rosterChanged()
}

func (s *simulation) replaceToken(st step) { s.replaceTokenAt(st, oneOf(s.rand, voters()...)) }

func (s *simulation) replaceTokenAt(st step, dept string) {
	s.tokens[dept] = append(s.tokens[dept], fmt.Sprint("token-of-step-", st.number))
	s.writeConfig(dept)
	must(call(s.town, dept, admin.ReloadSystems, admin.None{}))
	if s.signsSystems[dept] {
		s.admitAlone(dept)
		check(s.publishSystems(dept, bothAdministrators()))
	}
	s.awaitSystemsRecorded(dept)
}

// tryTokens calls each node with every token that its partner system has ever had, and the removed endpoints.
func (s *simulation) tryTokens(step) {
	s.tryRemovedEndpoints()
	for _, dept := range voters() {
		system := s.browse(s.site(dept).URL)
		for i, token := range s.tokens[dept] {
			system.token = token
			p := system.get("/api/v1/matters")
			switch current := i == len(s.tokens[dept])-1; {
			case !current && p.status != http.StatusUnauthorized:
				s.violate(revoked, "a replaced token is accepted", dept)
			case current && p.status != http.StatusOK:
				s.explain(p, dependency{dept, "system:partner"})
			}
		}
	}
}
