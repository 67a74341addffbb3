//go:build long

package node_test

import (
	"bytes"
	"sync/atomic"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/verify"
)

// TestRotationUnderLoad gives the holder, the requester and the leader of Raft
// new signing and encryption keys while exchanges run. None fails; evidence of
// what was recorded before, between and after is proven; and everything comes up
// again from disk.
func TestRotationUnderLoad(t *testing.T) {
	t.Parallel()
	n := foundGMTLS(t)
	n.Start(t, n.All()...)
	n.Ready(t)
	var stop atomic.Bool
	wait := n.load(t, &stop)
	var renewed [][]byte
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian, demodata.Gongan, demodata.Minzheng} {
		renewed = append(renewed, n.rotate(t, dept))
		if got := n.renew(t, dept, false); !got.Changed {
			t.Errorf("%s: nothing has changed", dept)
		}
	}
	if got := n.renew(t, demodata.Minzheng, false); got.Changed {
		t.Error("a second call changes something")
	}
	stop.Store(true)
	answers := wait()
	if t.Failed() || len(answers) < 6 {
		t.Fatalf("%d answers", len(answers))
	}
	trust := n.trusts(t, renewed...)
	for _, a := range []exchange.Answer{answers[0], answers[len(answers)/2], answers[len(answers)-1]} {
		for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Weijian} {
			file, err := n.Clients[dept].Evidence(soon(t), a.Receipt.Index)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := verify.Run(file, trust, nil); err != nil {
				t.Errorf("evidence from %s: %v", dept, err)
			}
		}
		if again, err := n.Clients[demodata.Zhujian].Answer(soon(t), a.ID); err != nil || len(again.Fields) != 2 {
			t.Errorf("an answer from before, again: %v", err)
		}
		n.certified(t, demodata.Zhujian, a, demo.HusbandName) // with the trust file from before the renewals
	}
	n.Stop(t, n.All()...)
	n.Start(t, n.All()...)
	n.Ready(t)
	for _, a := range []exchange.Answer{answers[0], answers[len(answers)-1]} {
		if row, err := n.Clients[demodata.Minzheng].Row(soon(t), a.Receipt.Index); err != nil || !row.Open || row.Case == "" {
			t.Errorf("a party cannot read its entry after the restart: %v", err)
		}
	}
	c := n.consent(t, form(demo.Wife(), "ZJ-AFTER-1", 5))
	if a := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-AFTER-1", c.ID)); a.Outcome != exchange.Allowed {
		t.Errorf("after the restart: %s for %v", a.Outcome, a.Reasons)
	}
}

// TestRotationOfALostKey: a department whose key was lost drops it. What rested
// on it is not handed out again, and its materials have to be issued anew.
func TestRotationOfALostKey(t *testing.T) {
	t.Parallel()
	n := grow(t)
	c := n.consent(t, form(demo.Wife(), "ZJ-LOST-1", 5))
	before := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-LOST-1", c.ID))
	if before.Outcome != exchange.Allowed {
		t.Fatalf("%s for %v", before.Outcome, before.Reasons)
	}
	filed := forger{network: n, page: n.certified(t, demodata.Zhujian, before)}
	made := n.rotate(t, demodata.Minzheng)
	n.renew(t, demodata.Minzheng, true)
	n.reaches(t, demodata.Weijian, before.Receipt.Index)
	wait.Until(t, "evidence of what was signed before says that the key was forgotten since", func() bool {
		file, err := n.Clients[demodata.Weijian].Evidence(soon(t), before.Receipt.Index)
		if err != nil {
			t.Fatal(err)
		}
		r, err := verify.Run(file, n.trusts(t, made), nil)
		if err != nil {
			t.Fatal(err)
		}
		return len(r.Entries) == 3 && r.Entries[2].Fact == "set cert minzheng" && r.Entries[2].Index > before.Receipt.Index
	})
	wait.Until(t, "the requester's node does not hand the answer out again", func() bool {
		_, err := n.Clients[demodata.Zhujian].Answer(soon(t), before.ID)
		return exchange.Is(err, exchange.Denied)
	})
	n.noCertificate(t, demodata.Zhujian, before)
	filed.wantRefused(t, filed.download(t, demodata.Zhujian, func(*verify.StatedResponse) {}), "was revoked before")
	a := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-LOST-1", c.ID))
	if a.Outcome != exchange.Refused || !has(a.Reasons, exchange.DenyMaterial) {
		t.Errorf("material under the lost key: %s for %v", a.Outcome, a.Reasons)
	}
	said := false
	n.Log.Discard(func(line []byte) bool {
		said = said || bytes.Contains(line, []byte("issue it again"))
		return bytes.Contains(line, []byte("issue it again"))
	})
	if !said {
		t.Error("the log does not say what to do about the material")
	}
}
