//go:build e2e

package command

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// standing takes the ledger's snapshot from a node into the file that the
// authority is given.
func (h *handmade) standing() governance.Snapshot {
	h.t.Helper()
	out := h.run("member", "list", "--config", "minzheng/node.yaml", "-o", "json")
	if err := os.WriteFile(filepath.Join(h.dir, "standing.json"), []byte(out), 0o600); err != nil {
		h.t.Fatal(err)
	}
	s, err := governance.ReadSnapshot([]byte(out))
	if err != nil {
		h.t.Fatal(err)
	}
	return s
}

// sign has the authority discard its last order, and sign one on the snapshot that it was given last.
func (h *handmade) sign(verb string, dept exchange.Dept, args ...string) error {
	h.t.Helper()
	if err := os.RemoveAll(filepath.Join(h.dir, "order.xq")); err != nil {
		return err
	}
	_, err := h.try(append([]string{"member", verb, string(dept), "--standing", "standing.json", "--keyring", "authority/keys.xq", "--out", "order.xq"}, args...)...)
	return err
}

// order signs on the newest standing and submits.
func (h *handmade) order(verb string, dept exchange.Dept, args ...string) {
	h.t.Helper()
	h.standing()
	if err := h.sign(verb, dept, args...); err != nil {
		h.t.Fatal(err)
	}
	h.run("member", "submit", "--config", "minzheng/node.yaml", "order.xq")
}

func (h *handmade) untilVote(dept exchange.Dept, want governance.Vote) {
	h.t.Helper()
	wait.For(h.t, fmt.Sprint(dept, " ", want), func() error {
		if got := h.standing().Member(dept).Vote; got != want {
			return fmt.Errorf("its vote is %q", got)
		}
		return nil
	})
}

// TestMembersByHand has a fourth department join a running ledger, gives it a vote,
// and takes a dead voter's; then the dead one leaves for good.
func TestMembersByHand(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	raft, peer := h.certify(demodata.Renshe)
	h.standing()
	if h.sign("set", demodata.Renshe, "--vote") == nil {
		t.Error("a stranger is signed without a name and certificates")
	}
	if h.sign("set", demodata.Gongan, "--vote=false") == nil || h.sign("withdraw", demodata.Gongan) == nil {
		t.Error("an order that leaves two voters is signed")
	}
	if h.sign("set", demodata.Renshe, "--sign-cert", "gongan/sign.pem", "--enc-cert", "gongan/enc.pem") == nil {
		t.Error("another department's certificates are signed")
	}
	h.order("set", demodata.Renshe, "--name", "人社局", "--name-en", "Human Resources", "--uscc", "11330100MB1234567X", "--raft", raft, "--peer", peer,
		"--sign-cert", "renshe/sign.pem", "--enc-cert", "renshe/enc.pem", "--administrators", "renshe/administrators.yaml")
	h.run("member", "submit", "--config", "zhujian/node.yaml", "order.xq") // again, elsewhere: it is found
	h.join(demodata.Renshe)
	h.serve(demodata.Renshe)
	h.ready(demodata.Renshe)
	h.untilVote(demodata.Renshe, governance.Replicates)

	before := h.standing()
	h.order("set", demodata.Renshe, "--vote")
	h.untilVote(demodata.Renshe, governance.Votes)
	h.kill(demodata.Gongan)
	h.order("set", demodata.Gongan, "--vote=false")
	h.untilVote(demodata.Gongan, governance.Replicates)
	h.order("withdraw", demodata.Gongan)
	h.untilVote(demodata.Gongan, governance.Absent)

	now := h.standing()
	if m := now.Member(demodata.Gongan); m.Active {
		t.Errorf("gongan is still a member: %+v", m)
	}
	if now.Seq != before.Seq+3 {
		t.Errorf("the authority has written %d frames, want 3", now.Seq-before.Seq)
	}
	if err := os.WriteFile(filepath.Join(h.dir, "standing.json"), mustJSON(t, before), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := h.sign("withdraw", demodata.Zhujian, "--certificates"); err != nil {
		t.Fatal(err)
	}
	if out, err := h.try("member", "submit", "--config", "minzheng/node.yaml", "order.xq"); err == nil {
		t.Errorf("an order on an old standing takes effect: %s", out)
	}
	now = h.standing()
	if m := now.Member(demodata.Zhujian); !m.CertActive {
		t.Error("and did")
	}

	// That gongan was withdrawn the authority has to know by itself.
	was := before.Member(demodata.Gongan)
	anew := []string{"--name", was.Name, "--name-en", was.NameEN, "--uscc", was.USCC, "--raft", was.Raft, "--peer", was.Peer, "--administrators", "gongan/administrators.yaml"}
	if h.sign("set", demodata.Gongan, anew...) == nil {
		t.Error("a list that nobody applied for is signed on a node's word")
	}
	if h.sign("set", demodata.Zhujian, append(anew, "--readmit")...) == nil {
		t.Error("a member in force is admitted anew")
	}
	h.order("set", demodata.Gongan, append(anew, "--readmit")...)
	if m := h.standing().Member(demodata.Gongan); !m.Active || m.Voter ||
		m.Serial != now.Member(demodata.Gongan).Serial+1 {
		t.Errorf("admitted anew as %+v", m)
	}
}
