package scenario_test

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/rejudge"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/verify"
)

// Three of six members are no quorum of all, but are one of four named witnesses.
func TestNamedWitnesses(t *testing.T) {
	t.Parallel()
	c := nodetest.NewWorkday(t)
	c.Start(t, c.All()...)
	c.Ready(t)
	ctx, socket := t.Context(), c.Admin(t, demodata.Weijian)
	snapshot := must(admin.Snapshot().Call(ctx, socket, admin.SnapshotQuery{}))(t)
	change := must(snapshot.NameWitnesses([]exchange.Dept{demodata.Gongan, demodata.Minzheng, demodata.Zhujian,
		demodata.Renshe}))(t)
	keys := openKeyring(t, c, "authority")
	order := must(snapshot.Order(gm.Emmansun(), keys, nodetest.Now(), change))(t)
	named := must(admin.SubmitOrder().Call(ctx, socket, order))(t)[0]

	trust := must(verify.ParseTrust(must(os.ReadFile(filepath.Join(c.Dir, "trust.json")))(t)))(t)
	proves := func(at exchange.Dept, index uint64) {
		t.Helper()
		if _, err := verify.Run(must(c.Clients[at].Evidence(ctx, index))(t), trust, rejudge.New()); err != nil {
			t.Errorf("evidence of entry %d from %s, with the founding trust file: %v", index, at, err)
		}
	}
	c.Sync(t)
	proves(demodata.Weijian, named.Index) // waits until the earlier witnesses have approved the change

	people := must(demo.People())(t)
	access := func() uint64 {
		form, q := people.Housing(1)
		q.Authority = must(c.Clients[demodata.Zhujian].Register(ctx, client.NewKey(), form))(t).ID
		answer := must(c.Clients[demodata.Zhujian].Ask(ctx, client.NewKey(), q))(t)
		if answer.Outcome != exchange.Allowed {
			t.Fatalf("%s: %v", answer.Outcome, answer.Reasons)
		}
		return answer.Receipt.Index
	}
	awaitCheckpoint := func(at exchange.Dept, index uint64) {
		socket := c.Admin(t, at)
		wait.Until(t, "a checkpoint at "+string(at), func() bool {
			return must(admin.Status().Call(ctx, socket, admin.None{}))(t).Cosigned > index
		})
	}
	// After a regular round about others, the members that are no witnesses are idle: the leader sends them no
	// checkpoint unless they ask.
	awaitCheckpoint(demodata.Zhujian, access())
	unrelated := access()
	awaitCheckpoint(demodata.Shuiwu, unrelated)
	fresh := access()
	rows, _, err := c.Clients[demodata.Shuiwu].Search(ctx, exchange.LedgerQuery{Kind: "access"})
	if err != nil || len(rows) == 0 || rows[0].Index != fresh {
		t.Errorf("an idle member's search lacks entry %d: %v", fresh, err)
	}
	must(c.Nodes[demodata.Weijian].Components().Query.Export(ctx, admin.Principal{}, verify.Range{First: fresh,
		Next: fresh + 1},
		false, io.Discard))(t)

	c.Stop(t, demodata.Renshe, demodata.Shuiwu, demodata.Weijian)
	proves(demodata.Zhujian, access())
}
