package scenario_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// depositsRolledBack puts older files of the wife's leases back. She has none at first.
func depositsRolledBack(t *testing.T, c *nodetest.Cluster) {
	keeper := c.Clients[demodata.Renshe]
	ctx := t.Context()
	vaultFiles := func(pattern string) []string {
		return must(filepath.Glob(filepath.Join(c.Config(t, demodata.Renshe).Vault, "*", pattern)))(t)
	}
	snapshot := func() (revert func()) {
		saved := map[string][]byte{}
		for _, path := range vaultFiles("*.rows") {
			saved[path] = must(os.ReadFile(path))(t)
		}
		return func() {
			for path, content := range saved {
				must(0, os.WriteFile(path, content, 0o600))(t)
			}
		}
	}
	keep := func(key string) string {
		return must(keeper.Deposit(ctx, key, depositsLease(t, keeper, demo.Wife(), depositsScan+key)))(t).ID
	}
	wantFaults := func(files int, ids ...string) {
		t.Helper()
		got := must(admin.CheckVault().Call(ctx, c.Admin(t, demodata.Renshe), admin.None{}))(t)
		slices.Sort(ids)
		slices.Sort(got.Licences.Names)
		if got.Error != "" || got.Files.Count != files || !slices.Equal(got.Licences.Names, ids) {
			t.Fatalf("got %+v, want %d files and %v", got, files, ids)
		}
	}
	repair := func(wantLost int) {
		t.Helper()
		if got := must(admin.RepairVault().Call(ctx, c.Admin(t, demodata.Renshe),
			admin.None{}))(t); got.Count != wantLost {
			t.Fatalf("still lost: got %+v, want %d", got, wantLost)
		}
	}

	first := keep("kept-lease")
	revert := snapshot()
	lost := keep("lost-lease")
	revert()
	wantFaults(1, first, lost)
	third := keep("later-lease")
	wantFaults(1, first, lost, third) // a write does not hide the loss
	must(keeper.WithdrawDeposit(ctx, lost))(t)
	wantFaults(0)

	revert = snapshot()
	must(keeper.WithdrawDeposit(ctx, third))(t)
	revert()
	wantFaults(1, first)
	repair(0)
	wantFaults(0)
	c.Sync(t, demodata.Zhujian)
	if a := depositsReuse(t, c.Clients[demodata.Zhujian]); len(a.Rows) != 1 {
		t.Errorf("after the repair: %+v", a)
	}

	for _, path := range vaultFiles("*.part") {
		must(0, os.Remove(path))(t)
	}
	repair(1)
	wantFaults(0, first)
}
