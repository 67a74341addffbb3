package node_test

import (
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// disposes: 住建 certifies that it needs an answer no more, and a day later the holder sees that.
func (n *network) disposes(t *testing.T, a exchange.Answer) {
	t.Helper()
	form := exchange.DisposalForm{Accesses: []uint64{a.Receipt.Index}, How: exchange.Destroyed}
	if _, err := n.Clients[demodata.Renshe].Dispose(soon(t), form); !exchange.Is(err, exchange.NotFound) {
		t.Errorf("人社 certifies what it never got: %v", err)
	}
	certified, err := n.Clients[demodata.Zhujian].Dispose(soon(t), form)
	if err != nil || certified.By.IsZero() {
		t.Fatalf("%+v %v", certified, err)
	}
	n.Skew.Add(int64(25 * time.Hour))
	var at uint64
	wait.Until(t, "the holder has the certificate", func() bool {
		rows := n.rows(t, demodata.Minzheng, func(r exchange.LedgerRow) bool { return r.Kind == "disposal" })
		if len(rows) == 1 && rows[0].Holder == demodata.Minzheng && rows[0].Requester == demodata.Zhujian {
			at = rows[0].Index
		}
		return at != 0
	})
	for _, dept := range []exchange.Dept{demodata.Zhujian, demodata.Minzheng} {
		wait.Until(t, string(dept)+" reads what became of the data, beside what it was used for", func() bool {
			row, err := n.Clients[dept].Row(soon(t), a.Receipt.Index)
			return err == nil && row.Disposed != nil && row.Disposed.How == exchange.Destroyed && row.Disposed.Entry == at && row.Purpose != "" && row.Case != ""
		})
	}
	if _, err := n.Clients[demodata.Zhujian].Answer(soon(t), a.ID); !exchange.Is(err, exchange.NotFound) {
		t.Errorf("the node gives the answer again: %v", err)
	}
	n.noCertificate(t, demodata.Zhujian, a)
}
