package client_test

import (
	"encoding/hex"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/ledger"
	"xinqiao/ledger/merkle"
)

func wantUnproven(t *testing.T, c *client.Client, r exchange.Receipt, cause string) {
	t.Helper()
	err := c.Verify(soon(t), r, memberKeys())
	if !exchange.Is(err, exchange.Integrity) || !strings.Contains(exchange.AsError(err).Err.Error(), cause) {
		t.Errorf("got the error %v, want one of kind Integrity because %q", err, cause)
	}
}

func TestVerifyRefusesChangedReceipts(t *testing.T) {
	t.Parallel()
	c := client.New(housingNode())
	receipt := callEndpoint(t, c, "", "marriage", callAbout(demo.Wife()), exchange.Allowed).Receipt
	for _, test := range []struct {
		name   string
		change func(*exchange.Receipt)
		cause  string
	}{
		{"entry", func(r *exchange.Receipt) { r.Entry = someID }, "entry does not match"},
		{"author", func(r *exchange.Receipt) { r.Author = demodata.Gongan }, "entry does not match"},
		{"time", func(r *exchange.Receipt) { r.Time = r.Time.Add(time.Millisecond) }, "entry does not match"},
		{"hash", func(r *exchange.Receipt) { r.LeafHash = leaf }, "hash does not match"},
	} {
		t.Run(test.name, func(t *testing.T) {
			changed := receipt
			test.change(&changed)
			wantUnproven(t, c, changed, test.cause)
		})
	}
}

// The ledger also keeps entries that did not take effect. The test encodes them with the ledger's own type, so it
// fails if the library reads another field or value than the ledger writes.
func TestVerifyRefusesEntriesWithoutEffect(t *testing.T) {
	t.Parallel()
	c := client.New(housingNode())
	receipt := callEndpoint(t, c, "", "marriage", callAbout(demo.Wife()), exchange.Allowed).Receipt
	proof := must(c.Proof(soon(t), receipt.Index))
	recorded, _, err := ledger.DecodeLeaf(proof.Leaf)
	check(err)
	for _, result := range []ledger.Result{0, ledger.Stale, ledger.Rejected} {
		recorded.Result = result
		proof.Leaf = canon.MustMarshal(recorded)
		hash := merkle.LeafHash(gm.Emmansun(), proof.Leaf)
		receipt.LeafHash = hex.EncodeToString(hash[:])
		node := reply(http.StatusOK, "application/json", string(must(json.Marshal(proof))))
		wantUnproven(t, dialHandler(t, node, token), receipt, "did not take effect")
	}
}
