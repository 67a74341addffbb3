//go:build long

package node_test

import (
	"bytes"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

// TestEmptyVoterWaits starts a founding voter beside a ledger that has none of its cosignatures. It might as well have
// lost everything, so it gives the one other voter no majority.
func TestEmptyVoterWaits(t *testing.T) {
	t.Parallel()
	c := nodetest.NewTLS13(t)
	c.Start(t, slices.DeleteFunc(c.All(), func(d exchange.Dept) bool { return d == demodata.Gongan })...)
	c.Ready(t)
	wait.Until(t, "there is a checkpoint", func() bool {
		_, _, err := node.Party(c.Nodes[demodata.Zhujian]).Ledger.Checkpoint()
		return err == nil
	})
	c.Stop(t, demodata.Minzheng, demodata.Zhujian)
	c.Start(t, demodata.Zhujian, demodata.Gongan)
	for _, dept := range []exchange.Dept{demodata.Zhujian, demodata.Gongan} {
		wait.Until(t, "doctor names the waiting voter at "+string(dept), func() bool {
			found := maintain.Doctor(t.Context(), c.Site(dept).Config, c.Options(dept))
			return slices.ContainsFunc(found, func(f maintain.Finding) bool {
				return f.Reason == maintain.ReasonVotersWaiting && f.Value == "gongan"
			})
		})
	}
	wait.Until(t, "gongan refuses its vote", func() bool {
		return bytes.Contains(c.Log.Bytes(), []byte("started without the ledger"))
	})
	c.Start(t, demodata.Minzheng)
	c.Ready(t)
	c.Stop(t, demodata.Minzheng)
	c.Ready(t) // with gongan's vote
}
