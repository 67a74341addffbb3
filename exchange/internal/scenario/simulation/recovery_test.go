//go:build long && !race

package simulation

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/maintain"
)

type backup struct {
	step         int
	file, config []byte
}

func (s *simulation) saveBackup(dept string) {
	var file bytes.Buffer
	must(admin.Backup().Call(s.ctx, s.socket(dept), admin.BackupRequest{}, &file))
	s.called["admin.Backup"] = true
	s.backups[dept] = backup{s.step, file.Bytes(), must(os.ReadFile(s.site(dept).Config))}
}

// copyDisk replaces a directory with a copy of another, whose files keep their modes, times and holes.
func (s *simulation) copyDisk(from, to string) {
	check(os.RemoveAll(filepath.Join(s.Dir, to)))
	check(exec.Command("cp", "-a", filepath.Join(s.Dir, from), filepath.Join(s.Dir, to)).Run())
}

func (s *simulation) saveSnapshot(dept string) {
	s.copyDisk(dept, dept+".snapshot")
	s.snapshots[dept] = s.step
}

func (s *simulation) backUp(step) { s.saveBackup(oneOf(s.rand, s.singleHosts()...)) }

// restart stops a host, and may take a snapshot of its disk. Exchanges that do not need it continue meanwhile.
func (s *simulation) restart(st step) {
	dept := oneOf(s.rand, s.singleHosts()...)
	s.epoch++
	s.stop(dept)
	defer s.retryEnded(st)
	defer s.awaitReady()
	defer s.start(dept)
	if s.rand.IntN(2) == 0 {
		s.saveSnapshot(dept)
	}
	if dept != requester {
		st.item = filter(itemsOf(registerItem), func(it item) bool { return it.holder != dept })[0]
		s.ask(st, s.register(st, "consent", longLife))
		s.checkStoppedRegister(st, dept)
	}
}

// takeOver makes the standby active, by a switch or because the active host stops.
func (s *simulation) takeOver(st step) {
	s.needVoters()
	old := s.active[s.paired]
	s.epoch++
	if s.takeovers%2 == 0 {
		s.awaitVote()
		must(call(s.town, s.paired, admin.SwitchHosts, admin.None{}))
	} else {
		s.stop(old)
		s.awaitHost(s.standby)
		s.start(old)
	}
	s.takeovers++
	s.active[s.paired] = s.standby
	s.standby = old
	s.awaitReady()
	s.retryDecisions(st, s.paired)
	s.retryEnded(st)
}

// retryDecisions tries a department's latest erasures and disposals, its contract and a search, after its recovery.
func (s *simulation) retryDecisions(st step, dept string) {
	s.acceptUncompared(dept)
	ended := filter(s.ended, func(r *response) bool { return slices.Contains(r.parties(), dept) })
	for _, r := range ended[max(0, len(ended)-4):] {
		s.tryEnded(r)
	}
	s.tryContracts(st, dept)
	s.trySearch(st, dept)
}

// retryEnded tries what no recovery may bring back: used proofs, and the paper of those who are blocked.
func (s *simulation) retryEnded(st step) {
	if s.absent != centre {
		s.replayProofs()
	}
	for _, b := range s.blocksInForce() {
		s.giveConsent(st, b.pair, true)
	}
}

// forgetSessions notes that the centre has stopped.
func (s *simulation) forgetSessions() {
	clear(s.sessions)
	for _, p := range s.proofs {
		p.doubtful = true
	}
}

// restoreCentre takes the centre back to before its first fetch.
func (s *simulation) restoreCentre(st step) {
	s.forgetSessions()
	s.replaceDisk(centre)
	s.retryEnded(st)
}

// interrupt has a department continue on its standby or, without one, from a fresh backup or after a restart.
func (s *simulation) interrupt(st step, dept string, loseDisk bool) {
	switch {
	case dept == s.paired:
		s.takeOver(st)
	case loseDisk:
		s.saveBackup(dept)
		s.replaceDisk(dept)
	default:
		s.epoch++
		s.stop(dept)
		s.start(dept)
		s.awaitReady()
	}
}

func (s *simulation) restore(st step) {
	s.needVoters()
	dept := oneOf(s.rand, s.singleHosts()...)
	s.replaceDisk(dept)
	s.callUnrepaired(st, dept)
}

// replaceDisk replaces a lost disk from the last backup.
func (s *simulation) replaceDisk(dept string) {
	s.stop(dept)
	s.restoreStopped(dept)
}

func (s *simulation) restoreStopped(dept string) {
	cfg := s.config(dept)
	saved := s.backups[dept]
	for _, dir := range []string{cfg.Data, cfg.Vault, cfg.Rules} {
		check(os.RemoveAll(dir))
	}
	writeFile(s.site(dept).Config, saved.config)
	must(maintain.Restore(s.ctx, maintain.RestoreRequest{Config: s.site(dept).Config,
		From: bytes.NewReader(saved.file)},
		s.Options(exchange.Dept(dept))))
	s.resume(dept, saved.step)
}

func (s *simulation) rollBack(st step) {
	s.needVoters()
	dept := oneOf(s.rand, s.singleHosts()...)
	s.revertToSnapshot(dept)
	s.callUnrepaired(st, dept)
}

// revertToSnapshot takes a host back, keeps its current keys, and runs rejoin as the manual says.
func (s *simulation) revertToSnapshot(dept string) {
	s.stop(dept)
	for _, name := range credentials() { // they may have been renewed since
		writeFile(filepath.Join(s.Dir, dept+".snapshot", name), must(os.ReadFile(filepath.Join(s.Dir, dept, name))))
	}
	s.copyDisk(dept+".snapshot", dept)
	must(maintain.Rejoin(s.config(dept)))
	s.resume(dept, s.snapshots[dept])
}

// resume starts a node that has gone back to a step.
func (s *simulation) resume(dept string, step int) {
	s.loseSince(dept, step)
	if dept != centre {
		s.rejoining = len(s.Log.Bytes())
	}
	s.start(dept)
	s.awaitReady()
}

// callUnrepaired calls a department that has lost data. Callers do not wait for its administrator.
func (s *simulation) callUnrepaired(st step, dept string) {
	s.tryTokens(st)
	s.retryDecisions(st, dept)
	s.retryEnded(st)
	v := recent(s.rand, filter(s.values, func(v *value) bool { return v.item.holder == dept && v.id != "" }))
	st.item = v.item
	st.person = v.person
	s.ask(st, s.register(st, "duty", shortLife))
}

func (s *simulation) repairAll(step) {
	s.repair(oneOf(s.rand, filter(voters(), func(dept string) bool { return s.unrepaired[dept] })...))
}

// repair does what the manual asks of an administrator after a loss of data. Afterwards, everything must work.
func (s *simulation) repair(dept string) {
	if !s.unrepaired[dept] {
		return
	}
	delete(s.unrepaired, dept)
	s.writeConfig(dept)
	must(call(s.town, dept, admin.ReloadSystems, admin.None{}))
	if dept == requester {
		s.repairRoster()
	} else {
		s.loadContracts(dept)
		s.repairCatalogue(dept)
		check(s.publishRules(dept, bothAdministrators()))
	}
	for _, v := range s.values {
		if v.lost && v.item.holder == dept && v.state != "revoked" {
			s.store(v, 1)
		}
	}
	for _, hold := range must(call(s.town, dept, admin.ListRestoreHolds, admin.None{})) {
		must(call(s.town, dept, admin.ConfirmRestoreHold, hold.Name))
	}
	if s.signsSystems[dept] {
		check(s.publishSystems(dept, bothAdministrators()))
	}
	if symptoms := s.symptoms(dept); len(symptoms) > 0 {
		check(fmt.Errorf("doctor still finds %+v", symptoms))
	}
}

// repairCatalogue repeats in the catalogue file the revisions that a loss of data has undone.
func (s *simulation) repairCatalogue(dept string) {
	path := s.config(dept).Catalogue
	items, _, err := governance.ReadCatalogue(path, exchange.Dept(dept))
	check(err)
	for _, published := range must(s.system(dept).Catalogue(s.ctx, "")) {
		i := slices.IndexFunc(items, func(c exchange.CatalogueItem) bool {
			return c.Holder == published.Holder && c.Item == published.Item && c.Version < published.Version
		})
		if i >= 0 {
			items[i] = published
			writeFile(path, must(json.Marshal(items)))
		}
	}
}

// repairRoster signs the roster again without thinking of suspensions, and follows the advice if that is refused.
func (s *simulation) repairRoster() {
	s.rosterChanged()
	err := s.publishRoster(requester, bothAdministrators())
	var vouched []exchange.Operator
	for name, o := range s.operators {
		o.removed = o.suspended
		if err != nil && !o.suspended && strings.Contains(err.Error(), name) {
			vouched = append(vouched, exchange.Operator(name))
		}
	}
	if err != nil {
		check(s.publishRoster(requester, bothAdministrators(), vouched...))
	}
}
