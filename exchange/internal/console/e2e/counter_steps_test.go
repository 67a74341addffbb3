//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
)

// The clerks that enrolClerks adds.
const (
	firstClerk  = "counter-1"
	secondClerk = "counter-2"
	chiefClerk  = "counter-chief" // a supervisor
	usherClerk  = "counter-usher" // no rule names the role
	townClerk   = "owner"         // of a township; an administrator has the same ID
	townWitness = "counter-town"
	matchClerk  = "counter-match" // of the same township
)

// enrolClerks puts clerks with keys on the rosters of zhujian and of the service centre, before the nodes start.
func (w world) enrolClerks() {
	for _, dept := range []exchange.Dept{demodata.Zhujian, demodata.Renshe} {
		site, entries := w.Site(dept), "\noperators:\n"
		for _, c := range [][2]string{{firstClerk, "case_handler, name: 王敏"}, {secondClerk, "case_handler, name: 赵磊"},
			{chiefClerk, "supervisor"}, {townClerk, "case_handler, unit: east-town"},
			{townWitness, "reviewer, unit: east-town"}, {"counter-batch", "case_handler"}, {usherClerk, "reviewer"},
			{matchClerk, "case_handler, unit: east-town"}} {
			keys := must(keyring.CreateWithCost(w.clerkKey(dept, c[0]), []byte(passphraseOf(c[0])), gm.Emmansun(),
				keyring.Cost{Time: 1, MemoryKiB: 8 << 10, Threads: 1}))
			must(0, os.WriteFile(w.clerkKey(dept, c[0])+".pem", gm.MarshalPublicPEM(keys.SignPublic()), 0o600))
			entries += fmt.Sprintf("- {id: %s, role: %s, key: %[1]s.xq.pem}\n", c[0], c[1])
		}
		config := strings.Replace(string(must(os.ReadFile(site.Config))), "\noperators:\n", entries, 1)
		must(0, os.WriteFile(site.Config, []byte(config), 0o600))
		must(0, site.SignRoster(nil, governance.Snapshot{Origin: w.Origin, Rules: &governance.RuleSnapshot{}},
			time.Now()))
	}
}

func passphraseOf(clerk string) string { return "窗口 2026 " + clerk }

func (w world) clerkKey(dept exchange.Dept, id string) string {
	return filepath.Join(w.NodeDir(dept), id+".xq")
}

// asClerk logs the console and the signer page in as a clerk.
func (w workbench) asClerk(dept exchange.Dept, id string) {
	w.t.Helper()
	w.b.base = w.Site(dept).URL
	w.s.unlock(w.clerkKey(dept, id), passphraseOf(id), w.b.base)
	w.s.enter(w.b)
}

// signInTurn has clerks sign what the console waits for. The signer page must be unlocked as the first, and stays so
// as the last. Each must be shown the texts.
func (w workbench) signInTurn(dept exchange.Dept, clerks []string, texts ...string) {
	w.t.Helper()
	for _, next := range clerks[1:] {
		w.s.untilShown("#sign:enabled")
		w.s.wants(texts...)
		w.s.press("#sign")
		w.s.untilShown("#outcome.done")
		w.s.unlock(w.clerkKey(dept, next), passphraseOf(next), w.b.base)
	}
	w.s.sign(w.b, texts...)
}

// fillPerson fills in a slot of a new case, such as applicant-1.
func (b *tab) fillPerson(slot, name string, who exchange.Subject) {
	b.t.Helper()
	b.fill("#"+slot+"-name", name)
	b.fill("#"+slot+"-number", who.ID)
}

// fillSheet ticks every line of a party's sheet and chooses its scan.
func (b *tab) fillSheet(party string) {
	b.t.Helper()
	b.require("#" + party + "-scan")
	eval[bool](b, `document.getElementsByName("`+party+`-agreed").forEach(e => e.checked = true), true`)
	b.choose("#"+party+"-scan", writeTemp(b.t, "同意书.pdf", scanOf(party+eval[string](b, "location.pathname"))))
}

func scanOf(what string) []byte { return fmt.Appendf(nil, "%%PDF-1.7\n%% %64s\n%%%%EOF\n", what) }

// openCase takes one person's application at zhujian's counter. It ends on the page of the open case.
func (w workbench) openCase(matter exchange.Matter, number, name string, who exchange.Subject) {
	w.t.Helper()
	w.openCaseAs(firstClerk, secondClerk, matter, number, name, who)
}

func (w workbench) openCaseAs(handler, witness string, matter exchange.Matter, number, name string,
	who exchange.Subject) {
	w.t.Helper()
	w.asClerk(demodata.Zhujian, handler)
	w.b.click(`a[href$="/new/` + string(matter) + `"]`)
	w.b.fillPerson("applicant-1", name, who)
	w.b.fill("#case", number)
	w.b.click("#plan")
	w.b.fillSheet("applicant")
	w.b.fill("#witness", witness)
	w.b.click("#submit")
	w.signInTurn(demodata.Zhujian, []string{handler, witness}, number, name, who.ID)
	w.b.require("#close")
}

func (w workbench) closeCase() {
	w.t.Helper()
	w.b.fill("#result", "withdrawn")
	w.b.confirm("#close")
	w.b.wants("已办结")
}

// citizenSees has a person log in to the portal and find texts on a page.
func (w workbench) citizenSees(who exchange.Subject, page string, texts ...string) {
	w.t.Helper()
	w.b.open(w.Portal + "/login")
	w.b.fill("#subject", who.ID)
	w.b.click("#demo")
	w.b.click(`a[href="` + page + `"]`)
	if page == "/accesses" || page == "/consents" {
		w.b.unfold("details")
	}
	w.b.wants(texts...)
	w.b.click("#logout")
}
