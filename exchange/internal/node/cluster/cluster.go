// Package cluster connects a running node to the other members: it runs Raft, cosigns checkpoints, submits the sharing
// authority's orders and knows whether the node has caught up.
package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/channel"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/peer"
	"xinqiao/ledger"
	"xinqiao/ledger/buildinfo"
	"xinqiao/ledger/replica"
)

// Cluster is one node's part in replication.
type Cluster struct {
	Replica *replica.Replica   // set by Open
	Health  *health.Monitor    // set by Open
	Clock   *health.ClockCheck // set by Open

	host    *host.Host
	recheck chan struct{} // signals that a peer's admission may have changed
	current atomic.Bool   // see AwaitCurrent
	lacking atomic.Uint64 // the ledger size that this node cannot reach without an archive
	rounds  atomic.Uint64 // iterations of the loop that publishes checkpoints

	replaced atomic.Pointer[map[exchange.Dept]time.Time] // see ReplacedSigners

	rollbackMu sync.Mutex  // serializes checkRollback
	rolledBack atomic.Bool // this node must stop; see checkRollback
	opened     atomic.Bool // Replica is set
	candidates sync.Map    // the departments that have requested a vote; see beforeVote
}

// New returns the cluster of a host whose ledger is open.
func New(h *host.Host) *Cluster {
	c := &Cluster{host: h, recheck: make(chan struct{}, 1)}
	h.OnRollback = func(note []byte) { _ = c.checkRollback(note) } // an error has already stopped the node
	return c
}

// Open connects to the peers and starts Raft. Closing the host stops Raft and the ledger.
func (c *Cluster) Open(ctx context.Context) error {
	if err := c.host.OpenPeers(); err != nil {
		return err
	}
	raftListener, err := c.host.Endpoint.Listen(c.host.Config.Listen.Raft)
	if err != nil {
		return fmt.Errorf("listen.raft: %w", err)
	}
	c.host.OnClose("raft listener", func(context.Context) error { return ignoreClosed(raftListener.Close()) })
	cfg := c.replicaConfig()
	cfg.Forgotten = c.host.Recall(ctx)
	cfg.BeforeVote, cfg.Passive = c.beforeVote, c.host.Mode == host.Passive
	if c.Replica, err = replica.Open(cfg, c.host.Ledger, c.host.Peers, raftListener, c.host.Dial); err != nil {
		return ForgottenError(err)
	}
	c.Health = c.newHealthMonitor()
	c.Clock = newClockCheck(c.host)
	c.opened.Store(true)
	c.host.OnClose("replica", c.Replica.Shutdown)
	if err := c.unmark(); err != nil {
		return err // a replica goes on; the mark in its raft directory says until when without a vote
	}
	c.host.OnClose("ledger", func(context.Context) error { return c.host.Ledger.Close() })
	return nil
}

// unmark removes the proof of a rollback, after Raft has stored it. On a passive host Raft does not.
func (c *Cluster) unmark() error {
	if c.host.Mode == host.Passive {
		return nil
	}
	return os.RemoveAll(host.ForgottenMarker(c.host.Config))
}

// PeerConfig returns the peer server's configuration, without the handlers for exchanges.
func (c *Cluster) PeerConfig() peer.ServerConfig {
	h := c.host
	return peer.ServerConfig{Appender: c.Replica, Witness: witness{c}, Archive: h.Ledger, Notes: h.Ledger.Notes,
		Round: c.round, Status: c.status, Members: h.SignedMembers, MembersSince: h.SignedMembersSince,
		Health: c.Health.Answer, Self: h.Config.Department, PeerOf: peerOf, Clock: h.Clock, Log: h.Log}
}

// Run publishes and compares checkpoints, follows the membership and checks this node's health, until ctx ends.
func (c *Cluster) Run(ctx context.Context) {
	h := c.host
	mayPublish := func() bool {
		c.rounds.Add(1)
		return c.Replica.IsLeader() && c.signedVoters() == nil
	}
	var wg sync.WaitGroup
	wg.Go(func() { c.Health.Run(ctx) })
	wg.Go(func() { h.Ledger.PublishLoop(ctx, cosigners{h.Peers, c.Replica}, mayPublish) })
	wg.Go(func() { h.Ledger.RequestLoop(ctx, c.requestRound) })
	wg.Go(func() { h.Ledger.CompareLoop(ctx, h.Peers) })
	updateTimeout := func(context.Context) error { return c.Replica.UpdateTimeout() }
	wg.Go(func() { jobs.Every(ctx, h.Log, time.Second, "failed to change Raft's timeout", updateTimeout) })
	wg.Go(func() { c.recheckLoop(ctx) })
	wg.Go(func() { jobs.Every(ctx, h.Log, meetEvery, "failed to discover members", c.discover) })
	wg.Go(func() { jobs.Every(ctx, h.Log, meetEvery, "failed to renew the expired certificates", c.renewExpired) })
	wg.Wait()
}

// NeedsArchive reports whether this node lacks entries that only an unreadable archive holds.
func (c *Cluster) NeedsArchive() bool { return c.host.Ledger.Size() < c.lacking.Load() }

// peerOf returns whose connection the channel has authenticated.
func peerOf(c net.Conn) (exchange.Dept, bool) {
	conn, ok := c.(*channel.Conn)
	if !ok {
		return "", false
	}
	return exchange.Dept(conn.Peer().Dept), true
}

func ignoreClosed(err error) error {
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

func (c *Cluster) replicaConfig() replica.Config {
	self := replica.ServerID(c.host.Config.Department, host.Number(c.host.Config))
	cfg := replica.Config{Self: self, Dir: host.RaftDir(c.host.Config), Locate: c.raftAddress,
		Members: c.raftMembers, Met: c.host.DiscoveredVoters, Recovered: c.recovered, CaughtUp: c.host.Ledger.CaughtUp, CatchUp: c.catchUp, Genesis: c.host.ID.Anchors.Frames, Check: c.host.Ledger.CheckFrame, PeerOf: peerOf, Clock: c.host.Clock, Log: c.host.Log, KeepLog: c.host.KeepLog,
		Heartbeat: c.host.Heartbeat, Bystander: c.host.Ledger.Bystander, Observer: c.host.Ledger.Observer}
	cfg.HighWater = host.HighWaterFile(c.host.Config)
	for dept, m := range c.host.ID.Anchors.Members {
		if m.Voter {
			cfg.Voters = append(cfg.Voters, replica.Peer{Dept: dept, Addr: m.Raft, Voter: true})
		}
	}
	sortPeers(cfg.Voters)
	return cfg
}

// catchUp fetches the ledger up to a snapshot: from the leader, or from whichever
// other member has it.
func (c *Cluster) catchUp(ctx context.Context, leader exchange.Dept, manifest []byte) error {
	c.host.DiscoverMembers(ctx) // members may have moved since this node's last entry
	others := slices.Sorted(maps.Keys(c.host.Members()))
	others = slices.DeleteFunc(others, func(d exchange.Dept) bool { return d == leader || d == c.host.Config.Department })
	err := c.host.Ledger.CatchUp(ctx, manifest, c.host, append([]exchange.Dept{leader}, others...)...)
	if m, wrong := ledger.DecodeManifest(manifest); errors.Is(err, ledger.ErrArchived) && wrong == nil {
		c.lacking.Store(m.Leaves)
	}
	return err
}

func (c *Cluster) raftAddress(server exchange.Dept) (string, bool) {
	dept, number := replica.SplitServerID(server)
	m, ok := c.host.Locate(dept)
	return m.Addresses(number).Raft, ok
}

func (c *Cluster) raftMembers() []replica.Peer {
	var list []replica.Peer
	for dept, m := range c.host.Ledger.AppliedMembers() {
		second := m.Standby.Raft != "" && c.host.ActiveHost(dept) == ledger.SecondHost
		list = append(list, replica.Peer{Dept: dept, Addr: m.Raft, Voter: m.Voter && !second})
		if m.Standby.Raft != "" {
			list = append(list, replica.Peer{Dept: replica.ServerID(dept, ledger.SecondHost), Addr: m.Standby.Raft,
				Voter: m.Voter && second})
		}
	}
	sortPeers(list)
	return list
}

func sortPeers(list []replica.Peer) {
	slices.SortFunc(list, func(a, b replica.Peer) int { return strings.Compare(string(a.Dept), string(b.Dept)) })
}

// ForgottenError says who may go on and how.
func ForgottenError(err error) error {
	if !errors.Is(err, replica.ErrForgotten) && !errors.Is(err, replica.ErrLogBehind) && !errors.Is(err, replica.ErrVotes) {
		return err
	}
	return &exchange.Error{Kind: exchange.Integrity, Code: exchange.CodeLedgerBroken, Op: "node.Start", Err: err,
		Msg: "this node's data directory was rolled back or emptied, so it must not vote",
		Hint: "is the volume with the data directory mounted? If it is not, mount it and start the node. If it is, " +
			"find the cause, and restore a backup (xinqiao manual operate/backup). Without a newer backup, " +
			"run xinqiao rejoin --config FILE and start the node; it votes again after catching up"}
}

// statusWithin is how long a leader's status waits for committed entries to be applied.
const statusWithin = 250 * time.Millisecond

// status is what this node tells another about itself. Others take a leader's size for all there is, so it names itself
// as the leader only under its lease.
func (c *Cluster) status() peer.Status {
	ctx, cancel := context.WithTimeout(context.Background(), statusWithin)
	defer cancel()
	leader := c.Replica.Leader()
	if leader == c.host.Config.Department && c.Replica.AwaitLease(ctx) != nil {
		leader = ""
	}
	s := c.host.Ledger.Stats()
	return peer.Status{Dept: c.host.Config.Department, Version: buildinfo.Version, Origin: c.host.ID.Anchors.Origin,
		Size: s.Size, Verified: s.Verified, Cosigned: s.CosignedSize,
		Leader: leader, Time: c.host.Clock().UnixMilli(), Halted: s.Halted,
		NoKey: c.host.CheckKeys() != nil}
}
