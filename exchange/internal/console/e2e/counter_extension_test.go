//go:build e2e

package e2e

import (
	"crypto/rand"
	"encoding/hex"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/ledger"
)

// counterExtension has a colleague extend a case that is about to end, and read it while a holder's rules
// are not in force.
func counterExtension(w workbench) {
	b := w.b
	w.PublishMatters(w.t, demodata.Zhujian)
	w.asClerk(demodata.Zhujian, firstClerk)
	b.click(`a[href$="/new/` + string(demo.StoryMatter) + `"]`)
	b.fillPerson("applicant-1", demo.HusbandName, demo.Husband())
	b.fill("#case", "ZJ-LONG-1")
	lastDay := w.Now().In(exchange.Zone()).AddDate(0, 0, 3)
	b.fill("#ends", lastDay.Format(time.DateOnly))
	b.click("#plan")
	address := eval[string](b, "location.pathname")
	b.findsCase(address, "zj-long-1", demo.Husband().ID)
	sign := func(clerk, witness string) {
		b.fillSheet("applicant")
		b.fill("#witness", witness)
		b.click("#submit")
		w.signInTurn(demodata.Zhujian, []string{clerk, witness}, "ZJ-LONG-1", demo.HusbandName)
	}
	sign(firstClerk, secondClerk)
	b.require("#ending")
	b.wants("上年度收入（" + demo.HusbandName + "）")
	b.findsCase(address, "zj-long-1")
	b.inspectBoth("counter-ending")
	w.citizenSees(demo.Husband(), "/consents", "有效期至\n"+lastDay.Format("2006年1月2日"))

	w.asClerk(demodata.Zhujian, secondClerk)
	b.wants("需要续期")
	b.inspect("counter-ending-list")
	b.open(address)
	b.click("#extend")
	b.wants("用于为在办办件续期")
	b.inspectBoth("counter-extension")
	sign(secondClerk, firstClerk)
	if got := eval[string](b, "location.pathname"); got != address {
		w.t.Errorf("the extension ends at %s, want %s", got, address)
	}
	b.lacks("需要续期")
	b.require("#need-applicant-marriage[data-status=fetched]")
	restore := w.replaceAdministrators(demodata.Minzheng)
	b.open(address)
	b.require("#need-applicant-marriage[data-status=fetched]")
	w.asClerk(demodata.Zhujian, usherClerk)
	b.open(address)
	b.require("#need-applicant-marriage[data-status=withheld]")
	restore()
	w.closeCase()
	row := eval[string](b, `document.querySelector('tr:has([href="`+address+`"])').innerText`)
	if !strings.Contains(row, "申请人撤回") {
		w.t.Errorf("the list does not say how the case ended: %s", row)
	}
	b.inspectBoth("counter-closed-list")
}

// findsCase requires that each search finds a case, and ends on its page.
func (b *tab) findsCase(address string, searches ...string) {
	b.t.Helper()
	for _, search := range searches {
		b.open("/console/counter")
		b.fill("#search", search)
		b.click("#find")
		b.click(`a[href="` + address + `"]`)
	}
}

// replaceAdministrators gives a department's administrators new keys, so that its rules no longer open.
func (w workbench) replaceAdministrators(dept exchange.Dept) (restore func()) {
	ctx, at := w.t.Context(), w.Nodes[demodata.Zhujian]
	passphrase := must(os.ReadFile(filepath.Join(w.Dir, "authority", "passphrase")))
	keys := must(keyring.Open(filepath.Join(w.Dir, "authority", "keys.xq"), passphrase, gm.Emmansun()))
	set := func(m ledger.Member) {
		snapshot := must(at.Components().Cluster.Snapshot(ctx))
		must(at.Components().Cluster.Submit(ctx, must(snapshot.Order(gm.Emmansun(), keys, w.Now(),
			snapshot.Member(dept).Become(m)))))
		w.Sync(w.t, w.Running()...)
	}
	before := must(at.Components().Cluster.Snapshot(ctx)).ActiveMembers()[dept]
	next := before
	next.Administrators = slices.Clone(before.Administrators)
	for i := range next.Administrators {
		next.Administrators[i].Key = hex.EncodeToString(must(gm.GenerateKey(rand.Reader)).Public().Bytes())
	}
	set(next)
	return func() { set(before) }
}
