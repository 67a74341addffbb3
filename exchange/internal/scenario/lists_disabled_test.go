package scenario_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/demo"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/scenario/heirtest"
	"xinqiao/exchange/nodetest"
	"xinqiao/ledger"
)

// bootstrapWithout signs the genesis again without a feature, like that of a network which has been upgraded.
func bootstrapWithout(t *testing.T, c *nodetest.Cluster, feature ledger.Feature) {
	t.Helper()
	e, dir := gm.Emmansun(), filepath.Join(c.Dir, "authority")
	passphrase := must(os.ReadFile(filepath.Join(dir, "passphrase")))(t)
	keys := must(keyring.Open(filepath.Join(dir, "keys.xq"), passphrase, e))(t)
	defer keys.Close()
	path := c.Config(t, demo.Shuiwu).Genesis
	genesis := must(governance.ReadGenesis(path))(t)
	_, entries, err := ledger.OpenFrame(e, genesis.Frames[0], keys.SignPublic())
	var kept [][]byte
	for _, entry := range must(entries, err)(t) {
		if entry.Fact.Type != ledger.FactFeature || entry.Fact.Key != string(feature) {
			kept = append(kept, must(entry.Encode())(t))
		}
	}
	cert := e.Sum(must(genesis.Verify(nodetest.Now()))(t).AuthoritySignDER)
	genesis.Frames[0] = must(ledger.NewFrame(e, keys, c.Origin, exchange.Authority, cert, 1, gm.Digest{}, kept))(t)
	must(0, os.Remove(path))(t)
	must(0, genesis.Write(path))(t)
}

func TestListsAreRefusedWhileDisabled(t *testing.T) {
	t.Parallel()
	c := nodetest.NewWorkday(t)
	bootstrapWithout(t, c, ledger.FeatureLists)
	bootstrapWithout(t, c, ledger.FeatureRepresentatives)
	c.Start(t, demo.Gongan, demo.Minzheng, demo.Zhujian, demo.Shuiwu)
	c.Ready(t)
	c.WriteMatter(t, demo.Zhujian, heirtest.File, heirtest.Definition)
	c.SignMatters(t, demo.Zhujian)
	_, err := admin.PublishMatters().Call(t.Context(), c.Admin(t, demo.Zhujian), admin.None{})
	if err == nil || !strings.Contains(err.Error(), "deceased needs the feature representatives") {
		t.Errorf("an heir's matter: %v", err)
	}
	_, catalogue := admin.PublishCatalogue().Call(t.Context(), c.Admin(t, demo.Shuiwu), admin.None{})
	_, rules := admin.PublishRules().Call(t.Context(), c.Admin(t, demo.Shuiwu), admin.None{})
	const refusal = " needs the feature lists, which the sharing authority enables with xinqiao feature enable"
	for what, err := range map[string]error{": rows or params": catalogue, ": params": rules} {
		if err == nil || !strings.Contains(err.Error(), what+refusal) {
			t.Errorf("got the error %v, want %q", err, what+refusal)
		}
	}
}
