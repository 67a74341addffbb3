package cluster

import (
	"context"
	"time"

	"xinqiao/ledger"
)

// meetEvery is the pause between two attempts of a node that knows no leader to hear
// from the others who may lead.
const meetEvery = 2 * time.Second

// discover asks the peers for the membership while no leader is known, and forgets it once the ledger names the leader.
func (c *Cluster) discover(ctx context.Context) error {
	if leader := c.Replica.Leader(); leader == "" {
		c.host.DiscoverMembers(ctx)
	} else if member, _ := c.host.Ledger.AppliedMember(leader); member.Voter {
		c.host.ForgetDiscovered()
	}
	return nil
}

// RecheckPeers is a ledger subscriber. It has open channels admitted anew when a membership or certificate changes.
func (c *Cluster) RecheckPeers(t ledger.VerifiedLeaf) {
	if f := t.Entry.Fact; f != nil && (f.Type == ledger.FactMember || f.Type == ledger.FactCert) {
		select {
		case c.recheck <- struct{}{}:
		default:
		}
	}
}

// recheckEvery is how long a channel may outlive what admitted it where no entry of
// the ledger says so: a certificate that ends, a revocation list that comes.
const recheckEvery = time.Minute

// recheckLoop cuts the channels of peers that are not admitted any more, and reports replaced signers.
func (c *Cluster) recheckLoop(ctx context.Context) {
	tick := time.NewTicker(recheckEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-c.recheck:
		case <-tick.C:
		}
		c.host.Endpoint.Recheck()
		c.watchSigners(ctx)
	}
}

// renewExpired records the configured certificates when the ledger's have expired. Startup cannot do that, because it
// first waits for a checkpoint, which needs valid certificates.
func (c *Cluster) renewExpired(ctx context.Context) error {
	h := c.host
	held, _ := h.Ledger.AppliedCerts(h.Config.Department)
	if c.Replica.Leader() == "" || held.Sign == nil || h.Ledger.CheckSigner(h.Config.Department) == nil {
		return nil
	}
	return c.RecordCertificates(ctx)
}

// RecordCertificates catches up with the leader, and puts the configured certificates in force unless they are.
func (c *Cluster) RecordCertificates(ctx context.Context) error {
	if err := c.SyncWithLeader(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	_, err := c.host.RecordRenewal(ctx, false)
	return err
}
