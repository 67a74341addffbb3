//go:build long && !race

package simulation

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/testkit/wait"
)

func (s *simulation) signSystems(st step) {
	dept := oneOf(s.rand, voters()...)
	s.repair(dept)
	if s.publish(st, dept, func() error { return s.publishSystems(dept, st.signers()) }) && !s.signsSystems[dept] {
		s.signsSystems[dept] = true
		s.replaceTokenAt(st, dept)
	}
}

func (s *simulation) publishSystems(dept string, signers []exchange.AdminRole) error {
	snapshot := s.standing(dept)
	for _, role := range signers {
		change := must(governance.SystemSigning(gm.Emmansun(), exchange.Dept(dept), s.config(dept).Rules, snapshot,
			s.Now()))
		if change != nil {
			checkSigned(change.Sign(s.keysOf(dept, string(role))))
		}
	}
	_, err := call(s.town, dept, admin.PublishSystems, admin.None{})
	s.awaitSystemsRecorded(dept)
	return err
}

// awaitSystemsRecorded waits until a change would outlast a loss of data.
func (s *simulation) awaitSystemsRecorded(dept string) {
	wait.Until(s.t, "the ledger has the change", func() bool {
		return must(call(s.town, dept, admin.SystemHistory, admin.None{})).Pending == 0
	})
}

// admitAlone has the operator of a signed list try the token that was just replaced, and then its successor.
func (s *simulation) admitAlone(dept string) {
	tokens := s.tokens[dept]
	system := s.browse(s.site(dept).URL)
	for _, n := range []int{len(tokens) - 1, len(tokens)} {
		s.tokens[dept] = tokens[:n]
		s.writeConfig(dept)
		must(call(s.town, dept, admin.ReloadSystems, admin.None{}))
		system.token = tokens[n-1]
		if system.get("/api/v1/matters").status != http.StatusUnauthorized {
			s.violate(twoSign, "the operator alone has admitted a token", system.token)
		}
	}
	if got := must(call(s.town, dept, admin.SignedSystems, admin.None{})); !slices.Contains(got.Unsigned, "partner") {
		check(fmt.Errorf("the refused system is not reported: %+v", got))
	}
}

func (s *simulation) vaultRecords(dept string) map[string][]byte {
	files := map[string][]byte{}
	for _, path := range must(filepath.Glob(filepath.Join(s.config(dept).Vault, "*", "*.r*"))) {
		files[path] = must(os.ReadFile(path))
	}
	return files
}

// revertRecord takes a file of the vault back to before a new licence or deposit, and repairs it as the manual says.
func (s *simulation) revertRecord(st step) {
	st.item = oneOf(s.rand, itemsOf(licenceItem, depositItem)...)
	dept := st.item.holder
	before := s.vaultRecords(dept)
	v := s.issueOf(st, st.record())
	b := s.register(st, "duty", shortLife)
	for path, content := range s.vaultRecords(dept) {
		if before[path] == nil {
			check(os.Remove(path))
		} else if !bytes.Equal(before[path], content) {
			writeFile(path, before[path])
		}
	}
	a, err := s.system(requester).Once().Ask(s.ctx, client.NewKey(), s.question(b, b.record, st.clerk))
	if err == nil {
		s.accesses[access{b.record, b.number, a.Receipt.Index}] = true
	}
	if err == nil && a.Outcome != exchange.Refused {
		s.violate(truthful, "a record that was rolled back or deleted is served", a)
	}
	if symptoms := s.symptoms(dept); !strings.Contains(fmt.Sprint(symptoms), v.id) {
		s.violate(local, "doctor does not name a lost licence", symptoms)
	}
	if st.item.kind == licenceItem {
		s.store(v, 1)
	}
	must(call(s.town, dept, admin.RepairVault, admin.None{}))
	if report := must(call(s.town, dept, admin.CheckVault, admin.None{})); report.Faulty() {
		check(fmt.Errorf("the vault is not repaired: %+v", report))
	}
	s.ask(st, b)
}
