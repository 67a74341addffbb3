package itemdesk

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/node/host"
)

func TestWithdrawalMarksAnEntryThatIsBeingEdited(t *testing.T) {
	const entry = `[{"item": "civil/relief", "holder": "minzheng", "title": "甲"}]`
	for _, mistake := range []string{"", `"typo": 1, `, `, `} {
		dir := t.TempDir()
		t.Chdir(dir) // where the writers' lock is, without a configuration file
		path := filepath.Join(dir, "catalogue.json")
		edited := strings.Replace(entry, `"title"`, mistake+`"title"`, 1)
		if err := os.WriteFile(path, []byte(edited), 0o600); err != nil {
			t.Fatal(err)
		}
		d := &Desk{Config: Config{Host: &host.Host{}, Member: &local.Member{}}}
		d.Member.Self = "minzheng"
		d.Host.Config.Catalogue = path
		if err := (withdrawals{d}).markAsDraft("civil/relief"); err != nil {
			t.Fatal(err)
		}
		marked, err := os.ReadFile(path)
		if err == nil {
			err = os.WriteFile(path, []byte(strings.Replace(string(marked), mistake+`"title"`, `"title"`, 1)), 0o600)
		}
		published, drafts, faults := governance.ReadCatalogue(path, "minzheng")
		if err != nil || faults != nil || len(published) > 0 || len(drafts) != 1 {
			t.Errorf("after %q is repaired: %v, %v\n%s", mistake, err, faults, marked)
		}
	}
}
