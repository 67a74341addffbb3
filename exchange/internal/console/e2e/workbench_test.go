//go:build e2e

package e2e

import (
	"testing"

	"xinqiao/exchange"
)

// A workbench is one cluster, one console tab and one signer page, shared by the tests of the department's jobs.
type workbench struct {
	world
	b *tab
	s signerTab
}

// as logs the console and the signer page in as an administrator.
func (w workbench) as(dept exchange.Dept, role exchange.AdminRole) {
	w.t.Helper()
	w.switchUser(w.s, w.b, dept, role)
}

// job runs a subtest. Each job can also run alone.
func (w workbench) job(name string, run func(workbench)) {
	parent := w.t
	parent.Run(name, func(t *testing.T) {
		w.t, w.b.t, w.s.t = t, t, t
		defer func() { w.b.t, w.s.t = parent, parent }()
		run(w)
	})
}

func TestWorkbench(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	w := workbench{newWorldAfter(t, world.enrolClerks), b, openSigner(b)}
	w.job("from nothing", shareFromNothing)
	w.job("counter family", counterFamily)
	w.job("counter name", counterName)
	w.job("counter mistyped", counterMistyped)
	w.job("counter heir", counterHeir)
	w.job("counter steps", counterSteps)
	w.job("counter pending", counterPending)
	w.job("counter extension", counterExtension)
	w.job("counter certificate", counterCertificate)
	w.job("counter inquiry", counterInquiry)
	w.job("batch", confirmBatch)
	w.job("ties", declareTies)
	w.job("apply", applyAndWithdraw)
	w.job("rules", editRules)
	w.job("own rule", editOwnRule)
	w.job("match rule", draftMatchRule)
	w.job("breakage", breakAndRepair)
	w.job("roster", editRoster)
	w.job("matters", editMatters)
	w.job("return", returnChanges)
	w.job("items", workbench.items)
	w.job("tenants", correctTenants)
	w.job("item with month sheets", workbench.monthSheets)
	w.job("item refusals", workbench.itemRefusals)
	w.job("item from a database", workbench.databaseItem)
	w.job("item recall", workbench.recallItem)
	w.job("withheld", releaseWithheld)
	w.job("forms", refuseEveryForm)
	w.job("match", matchRoll)
	// This comes last: it moves the clock and stops a node.
	w.job("grants", manageGrant)
}
