package nodetest

import (
	"os"
	"path/filepath"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/governance"
)

// SignRecall returns a recall with the signatures of these administrators of a holder, whether or not they may sign.
func (c *Cluster) SignRecall(
	t testing.TB, holder exchange.Dept, f exchange.RecallForm, by ...exchange.AdminRole,
) []byte {
	t.Helper()
	standing, err := c.Nodes[holder].RuleStanding(t.Context())
	check(t, err)
	r, err := governance.NewRecall(gm.Emmansun(), standing.Origin, holder, f, c.Now())
	check(t, err)
	for _, role := range by {
		dir := filepath.Join(c.NodeDir(holder), string(role))
		passphrase, err := os.ReadFile(filepath.Join(dir, "passphrase"))
		check(t, err)
		keys, err := keyring.Open(filepath.Join(dir, "keys.xq"), passphrase, gm.Emmansun())
		check(t, err)
		check(t, r.Bundle.Sign(keys))
		check(t, keys.Close())
	}
	content, err := r.Bundle.Encode()
	check(t, err)
	return content
}
