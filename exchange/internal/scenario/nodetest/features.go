package nodetest

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
)

// AuthorityKeys opens the sharing authority's keyring until the test ends.
func (c *Cluster) AuthorityKeys(t testing.TB) *keyring.Keyring {
	t.Helper()
	dir := filepath.Join(c.Dir, "authority")
	passphrase, err := os.ReadFile(filepath.Join(dir, "passphrase"))
	check(t, err)
	keys, err := keyring.Open(filepath.Join(dir, "keys.xq"), passphrase, gm.Emmansun())
	check(t, err)
	t.Cleanup(func() { check(t, keys.Close()) })
	return keys
}

// DropFeatures signs a genesis file again without some features, as an earlier release would have written it.
func DropFeatures(t testing.TB, path string, authority *keyring.Keyring, features ...ledger.Feature) {
	t.Helper()
	genesis, err := governance.ReadGenesis(path)
	check(t, err)
	body, entries, err := ledger.OpenFrame(gm.Emmansun(), genesis.Frames[0], authority.SignPublic())
	check(t, err)
	var kept [][]byte
	for _, e := range entries {
		if e.Fact.Type != ledger.FactFeature || !slices.Contains(features, ledger.FeatureOf(e.Fact.Key)) {
			raw, err := e.Encode()
			check(t, err)
			kept = append(kept, raw)
		}
	}
	genesis.Frames[0], err = ledger.NewFrame(gm.Emmansun(), authority, genesis.Origin, exchange.Authority, body.Cert, 1,
		gm.Digest{}, kept)
	check(t, err)
	check(t, genesis.Write(path))
}
