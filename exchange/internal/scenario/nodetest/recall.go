package nodetest

import (
	"os"
	"path/filepath"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/policy/rule"
)

// SignRecall returns a recall with the signatures of these administrators of a holder, whether or not they may sign.
func (c *Cluster) SignRecall(
	t testing.TB, holder exchange.Dept, f exchange.RecallForm, by ...exchange.AdminRole,
) []byte {
	t.Helper()
	snapshot, err := c.Nodes[holder].Components().Publisher.RuleSnapshot(t.Context())
	check(t, err)
	r, err := governance.NewRecall(gm.Emmansun(), snapshot.Origin, holder, f, c.Now())
	check(t, err)
	return signBundle(t, c.Site(holder), r.Bundle, by...)
}

func signBundle(t testing.TB, site demo.Site, bundle rule.Signed, by ...exchange.AdminRole) []byte {
	t.Helper()
	for _, role := range by {
		dir := filepath.Join(filepath.Dir(site.Config), string(role))
		passphrase, err := os.ReadFile(filepath.Join(dir, "passphrase"))
		check(t, err)
		keys, err := keyring.Open(filepath.Join(dir, "keys.xq"), passphrase, gm.Emmansun())
		check(t, err)
		check(t, bundle.Sign(keys))
		check(t, keys.Close())
	}
	content, err := bundle.Encode()
	check(t, err)
	return content
}
