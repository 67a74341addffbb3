package node_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/verify"
)

// TestByzantineFork: a department signs a second head and shows it to one node. Within
// seconds every other node keeps a file that convicts it, says so, and goes on; the
// department's own node, which hears of it as well, stops.
func TestByzantineFork(t *testing.T) {
	t.Parallel()
	n := grow(t)
	bad := n.turn(t, demodata.Weijian)
	var note checkpoint.Note
	wait.Until(t, "the department's signature is under a checkpoint", func() bool {
		text, err := n.Clients[demodata.Minzheng].Checkpoint(soon(t))
		if err == nil {
			note, err = checkpoint.Parse([]byte(text))
		}
		if err == nil && slices.ContainsFunc(note.Cosignatures, func(c checkpoint.Cosignature) bool { return c.Name == string(bad.dept) }) {
			return true
		}
		// A quorum may have done without it; only another entry brings another checkpoint.
		n.consent(t, form(demo.Wife(), exchange.Case(fmt.Sprintf("ZJ-FORK-%d", time.Now().UnixNano())), 1))
		return false
	})
	lie := checkpoint.Note{Checkpoint: note.Checkpoint}
	lie.Root[0] ^= 1
	c, err := checkpoint.Cosign(bad.keys, gm.Emmansun(), string(bad.dept), bad.keys.SignPublic(), nodetest.Now(),
		lie.Checkpoint)
	if err != nil {
		t.Fatal(err)
	}
	lie.Cosignatures = []checkpoint.Cosignature{c}
	if err := bad.client.Publish(t.Context(), demodata.Minzheng,
		lie.Encode()); exchange.KindOf(err) != exchange.Forged {
		t.Errorf("a head that one department signed: %v", err)
	}
	text, err := os.ReadFile(filepath.Join(n.Dir, "trust.json"))
	if err != nil {
		t.Fatal(err)
	}
	trust, err := verify.ParseTrust(text)
	if err != nil {
		t.Fatal(err)
	}
	for _, dept := range n.All() {
		wait.Until(t, "evidence at "+string(dept), func() bool {
			files, err := filepath.Glob(filepath.Join(n.Config(t, dept).Data, "forks", "*.json"))
			if err != nil || len(files) != 1 {
				return false
			}
			b, err := os.ReadFile(files[0])
			if err != nil {
				return false
			}
			r, err := verify.Run(b, trust, nil)
			return err == nil && slices.Equal(r.Fork.Convicted, []exchange.Dept{bad.dept})
		})
		wait.Until(t, "the figures of "+string(dept), func() bool {
			_, page := n.Call(t, dept, "GET", "/metrics", "", nil)
			says := func(line string) bool { return bytes.Contains(page, []byte("\n"+line+"\n")) }
			halted := "xinqiao_ledger_halted 0"
			if dept == bad.dept {
				halted = "xinqiao_ledger_halted 1"
			}
			return says("xinqiao_ledger_fork_files 1") && says("xinqiao_ledger_convicted_departments 1") && says(halted)
		})
	}
	consent := n.consent(t, form(demo.Wife(), "ZJ-FORK", 5))
	if a := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-FORK", consent.ID)); a.Outcome != exchange.Allowed {
		t.Errorf("the exchange does not go on: %s for %v", a.Outcome, a.Reasons)
	}
	atLiar := `","department":"` + string(bad.dept) + `"`
	n.Log.Expect("two signed heads contradict each other",
		"ledger halted: this node releases and cosigns nothing more"+atLiar,
		"replica stopped: the node must be restarted"+atLiar)
}
