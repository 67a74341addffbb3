//go:build long && !race

package simulation

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
)

// ownFiles returns a department's configuration, catalogue and rules, and the signed files if withSigned is set.
func (s *simulation) ownFiles(dept string, withSigned bool) map[string][]byte {
	cfg := s.config(dept)
	patterns := []string{s.site(dept).Config, cfg.Catalogue, filepath.Join(cfg.Rules, "*.yaml")}
	if withSigned {
		patterns = append(patterns, filepath.Join(cfg.Rules, "*.signed"), filepath.Join(cfg.Rules, "*.tickets"))
	}
	files := map[string][]byte{}
	for _, pattern := range patterns {
		for _, path := range must(filepath.Glob(pattern)) {
			files[path] = must(os.ReadFile(path))
		}
	}
	return files
}

func (s *simulation) restartWith(dept string, files map[string][]byte) {
	s.epoch++
	s.stop(dept)
	for path, content := range files {
		writeFile(path, content)
	}
	s.start(dept)
	s.awaitReady()
}

// putOlderFilesBack has a department take decisions, and then restart with its files from before them. They come from
// version control, or from a copy, which has the signed files too. The current files then end every hold.
func (s *simulation) putOlderFilesBack(st step) {
	n := s.turn(st)
	hosts := filter(voters(), func(dept string) bool { return dept != s.paired })
	dept := hosts[n%len(hosts)]
	s.repairVoters()
	decide := s.changeClerk
	if dept != requester {
		st.item = filter(itemsOf(registerItem), func(it item) bool { return it.holder == dept })[0]
		s.admitRoles(st.item, handler, reviewer)
		st.clerk = s.permittedClerk(st)
		decide = s.narrowSupply
	}
	older := s.ownFiles(dept, s.rand.IntN(2) == 0)
	s.replaceTokenAt(st, dept)
	try, end := decide(st)
	current := s.ownFiles(dept, true)

	s.restartWith(dept, older)
	s.unrepaired[dept] = true
	s.tryTokens(st)
	try()

	s.restartWith(dept, current)
	delete(s.unrepaired, dept)
	if holds := must(call(s.town, dept, admin.ListRestoreHolds, admin.None{})); len(holds) > 0 {
		s.violate(local, "the current files do not end the holds", holds)
	}
	s.tryTokens(st)
	end()
}

func (s *simulation) admitRoles(it item, roles ...string) {
	s.roles[it] = roles
	s.epoch++
	check(s.publishRules(it.holder, bothAdministrators()))
}

// changeClerk gives a clerk the other role. try signs the roster as for a renewal.
func (s *simulation) changeClerk(st step) (try, end func()) {
	name := oneOf(s.rand, filter(clerks(), func(name string) bool { return !s.operators[name].suspended })...)
	o := s.operators[name]
	o.role = map[string]string{handler: reviewer, reviewer: handler}[o.role]
	s.rosterChanged()
	check(s.publishRoster(requester, bothAdministrators()))
	s.entryChanged(name)
	try = func() {
		next, err := host.NextRoster(gm.Emmansun(), s.config(requester), s.standing(requester), s.Now(),
			s.Now().AddDate(0, 6, 0))
		if err == nil { // otherwise the tickets are older than a suspension
			s.requireUnsigned(requester, &next.Signing)
		}
	}
	return try, func() { s.askNow(st) }
}

// narrowSupply takes a role out of a register's rule, withdraws the register, and changes another item's contract.
func (s *simulation) narrowSupply(st step) (try, end func()) {
	holder := st.item.holder
	classified := filter(itemsOf(classifiedItem), func(it item) bool { return it.holder == holder })[0]
	s.admitRoles(st.item, handler)
	s.exclude(classified, (s.excluded[classified]+1)%classes)
	s.loadContracts(holder)
	b := s.register(st, "duty", shortLife)
	s.submitAs(holder, exchange.OwnerAdmin, "/console/items/withdraw/"+st.item.name, nil)
	try = func() {
		s.tryContract(st, classified)
		if _, err := call(s.town, holder, admin.PublishCatalogue, admin.None{}); err == nil {
			s.violate(revoked, "a catalogue file with a withdrawn item is published", st.item)
		}
		if a, err := s.send(client.NewKey(), s.question(b, b.record, "witness")); err == nil &&
			a.Outcome != exchange.Refused {
			s.violate(revoked, "a withdrawn item is answered", a)
		}
		changes := must(governance.Signings(gm.Emmansun(), exchange.Dept(holder), s.config(holder).Rules,
			s.standing(holder),
			s.Now(), s.Now().AddDate(0, 6, 0)))
		s.requireUnsigned(holder, &changes[0])
	}
	end = func() {
		s.writeExport(st.item, s.exports[st.item]) // if it was uploaded, the node has deleted its copy
		s.publishEntry(st.item.catalogueEntry())
		s.Sync(s.t, s.Running()...)
		s.tryContract(st, classified)
		st.clerk = s.permittedClerk(st)
		s.askNow(st)
	}
	return try, end
}

func (s *simulation) requireUnsigned(dept string, change *governance.Signing) {
	s.prohibited++
	if err := change.Sign(s.keysOf(dept, string(exchange.OwnerAdmin))); !errors.Is(err, governance.ErrRevives) {
		s.violate(revoked, "an older file is signed without a confirmation", err)
	}
}

// confirmReturn ends a hold, if the node has it, because the model has chosen an earlier state on purpose.
func (s *simulation) confirmReturn(dept, hold string) {
	holds := must(call(s.town, dept, admin.ListRestoreHolds, admin.None{}))
	if slices.ContainsFunc(holds, func(h admin.RestoreHold) bool { return h.Name == hold }) {
		must(call(s.town, dept, admin.ConfirmRestoreHold, hold))
	}
}
