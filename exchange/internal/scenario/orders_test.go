package scenario_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/ledger"
)

// openKeyring opens the keyring of "authority" or "ca".
func openKeyring(t *testing.T, c *nodetest.Cluster, owner string) *keyring.Keyring {
	t.Helper()
	passphrase := must(os.ReadFile(filepath.Join(c.Dir, owner, "passphrase")))(t)
	return must(keyring.Open(filepath.Join(c.Dir, owner, "keys.xq"), passphrase, gm.Emmansun()))(t)
}

// signRenewal signs a change that gives the authority new certificates for its present keys.
func signRenewal(t *testing.T, c *nodetest.Cluster, snapshot governance.Snapshot) []byte {
	t.Helper()
	root := must(cert.DecodePEM(must(os.ReadFile(filepath.Join(c.Dir, "ca", "root.pem")))(t)))(t)
	ca := must(cert.OpenCA(root, openKeyring(t, c, "ca").TLSSigner()))(t)
	issue := func(usage cert.Usage, key gm.PublicKey) []byte {
		request := cert.Request{Dept: string(exchange.Authority), Usage: usage, Key: key, Lifetime: 365 * 24 * time.Hour}
		return must(ca.Issue(request, c.Now()))(t)
	}
	keys := openKeyring(t, c, "authority")
	next := ledger.CertPair{Sign: issue(cert.Signing, keys.SignPublic()), Enc: issue(cert.Encryption, keys.EncPublic())}
	changes := must(snapshot.RenewAuthority(gm.Emmansun(), []gm.PublicKey{keys.SignPublic()}, next, c.Now()))(t)
	return must(snapshot.Order(gm.Emmansun(), keys, c.Now(), changes...))(t)
}

// resubmitRenewal commits a renewal and submits it again at a stalled node, as happens when the leader's response is
// lost. The leader rejects the copy, because its certificate has been replaced. Call check after the stall.
func resubmitRenewal(t *testing.T, c *nodetest.Cluster, stalled exchange.Dept) (check func()) {
	t.Helper()
	current := c.Nodes[demodata.Zhujian]
	order := signRenewal(t, c, must(current.Components().Cluster.Snapshot(t.Context()))(t))
	want := must(current.Components().Cluster.Submit(t.Context(), order))(t)

	behind := c.Nodes[stalled]
	result := make(chan error, 1)
	go func() {
		got, err := behind.Components().Cluster.Submit(t.Context(), order)
		if err == nil && !slices.Equal(got, want) {
			err = fmt.Errorf("got %v, want %v", got, want)
		}
		result <- err
	}()

	impatient, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if _, err := behind.Components().Cluster.Submit(impatient, order); !strings.Contains(fmt.Sprint(err),
		"submit the same file again") {
		t.Errorf("a submission that times out at a stalled node: %v", err)
	}
	return func() {
		if err := <-result; err != nil {
			t.Errorf("a committed change at a node that was behind: %v", err)
		}
	}
}

// outdatedOrders submits changes from outdated snapshots at the leader and at each follower.
func (c counter) outdatedOrders(t *testing.T) {
	c.Sync(t)
	replaced := must(c.Nodes[demodata.Zhujian].Components().Cluster.Snapshot(t.Context()))(t)
	must(c.Nodes[demodata.Zhujian].Components().Cluster.Submit(t.Context(), signRenewal(t, c.Cluster, replaced)))(t)
	overtaken := must(c.Nodes[demodata.Zhujian].Components().Cluster.Snapshot(t.Context()))(t)
	overtaken.Seq--
	for cause, snapshot := range map[string]governance.Snapshot{
		"not signed by a member": replaced,
		"an outdated snapshot":   overtaken,
	} {
		order := signRenewal(t, c.Cluster, snapshot)
		for _, dept := range c.Running() {
			_, err := admin.SubmitOrder().Call(t.Context(), c.Admin(t, dept), order)
			if text := fmt.Sprint(err); !strings.Contains(text, "sign again") || !strings.Contains(text, cause) ||
				strings.Contains(text, "ledger.") {
				t.Fatalf("%s: got %v, want a rejection with %q", dept, err, cause)
			}
		}
	}
}
