package nodetest

import (
	"os"
	"path/filepath"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
)

// Admin returns a client of dept's admin socket.
func (c *Cluster) Admin(t testing.TB, dept exchange.Dept) *admin.Client {
	t.Helper()
	return admin.NewClient(c.Config(t, dept).Data)
}

// WriteMatter adds or replaces a definition in dept's directory, where the demo's definitions already are.
func (c *Cluster) WriteMatter(t testing.TB, dept exchange.Dept, name, text string) {
	t.Helper()
	dir := governance.MattersDir(c.Config(t, dept).Rules)
	check(t, os.MkdirAll(dir, 0o755))
	check(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
}

// SignMatters has the administrators of dept, whose node must be ready, sign the definitions in its directory.
func (c *Cluster) SignMatters(t testing.TB, dept exchange.Dept) {
	t.Helper()
	snapshot, err := c.Nodes[dept].Components().Publisher.RuleSnapshot(t.Context())
	check(t, err)
	check(t, c.Site(dept).SignMatters(snapshot, c.Now()))
}

// PublishMatters signs and publishes the definitions of the leads, and waits until all running nodes have them.
func (c *Cluster) PublishMatters(t testing.TB, leads ...exchange.Dept) {
	t.Helper()
	for _, dept := range leads {
		c.SignMatters(t, dept)
		_, err := admin.PublishMatters().Call(t.Context(), c.Admin(t, dept), admin.None{})
		check(t, err)
	}
	c.Sync(t, c.Running()...)
}
