package host

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"xinqiao/ledger"
)

// TestKindsHaveNames: the ledger pages know each kind of entry that a node lists.
func TestKindsHaveNames(t *testing.T) {
	t.Parallel()
	raw, err := os.ReadFile("../../console/web/i18n/frame/zh-CN.json")
	if err != nil {
		t.Fatal(err)
	}
	words := map[string]string{}
	if err := json.Unmarshal(raw, &words); err != nil {
		t.Fatal(err)
	}
	known := func(e ledger.Entry) {
		if name := strings.TrimSuffix(KindName(e), "-withdrawn"); words["kind."+name] == "" {
			t.Errorf("%s has no name on the ledger pages", name)
		}
	}
	for k := ledger.KindAccess; !strings.HasPrefix(k.String(), "kind("); k++ {
		if k != ledger.KindFact {
			known(ledger.Entry{Kind: k})
		}
	}
	known(ledger.Entry{Kind: ledger.KindAck, Ack: &ledger.Ack{Disposed: "destroyed"}})
	for f := ledger.FactBaseline; !strings.HasPrefix(f.String(), "fact("); f++ {
		for _, a := range []ledger.Action{ledger.Set, ledger.Withdraw} {
			known(ledger.Entry{Kind: ledger.KindFact, Fact: &ledger.FactChange{Type: f, Action: a}})
		}
	}
}
