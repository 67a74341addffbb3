// Package host opens and closes what a running node and the offline tools share: configuration, keys, store, ledger and
// peer client.
package host

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/channel"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/priority"
	"xinqiao/exchange/internal/node/upgrade"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/internal/peer"
	"xinqiao/exchange/internal/supply/manifest"
	"xinqiao/exchange/internal/supply/vaultdir"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/store"
)

// Options are what a caller may set beside the Config.
type Options struct {
	Clock func() time.Time // time.Now when nil
	Log   *slog.Logger     // required
	// LogDropped, if set, returns how many lines Log has lost, by level: debug, info, warn and error.
	LogDropped func() map[string]uint64
	// Crash is called at named points and may end the process there; tests of
	// crashes set it.
	Crash func(point string)
	// ShardLeaves is store.Options.ShardLeaves; tests set it, for which a real shard is
	// too large.
	ShardLeaves uint64
	// KeepLog is replica.Config.KeepLog; tests set it, for which the real one is too long.
	KeepLog uint64
	// Heartbeat is replica.Config.Heartbeat.
	Heartbeat time.Duration
	// LinkRound is the time between the leader's probes of a member that it cannot reach. Tests shorten it.
	LinkRound time.Duration
	// Link, if set, may replace or refuse each connection that this node has opened to a member. Tests break links so.
	Link func(to exchange.Dept, conn net.Conn) (net.Conn, error)
	// Engine and Second replace the configured engines that have their names. Tests share them among their nodes.
	Engine, Second gm.Engine
	// Root replaces the genesis's root if it is the same certificate. Tests share one, with its verified chains.
	Root *cert.Root
}

// Host holds a node's open resources. Each Open method sets its fields and needs the ones before it: OpenIdentity,
// OpenStore, OpenLedger, OpenPeers. Offline tools stop at the step that they need. Call Close even if a step fails.
type Host struct {
	Options
	Config   Config
	AdminLog *adminlog.Log // nil in offline tools

	ID       *Identity
	Store    *store.Store
	Ledger   *ledger.Ledger
	Upgrade  *upgrade.Mode // set with Ledger
	Endpoint *channel.Endpoint
	Peers    *peer.Client

	Operators   OperatorCache
	Subscribers Subscribers
	Priority    *priority.Gate
	Limits      fair.Monitor // the systems and holders that have reached a limit

	// ReadOnly makes OpenStore and OpenLedger leave the data directory as it is.
	ReadOnly bool
	// Mode is final once Recall has returned.
	Mode Mode
	// DiskChecked is set if this process ruled out a rollback before it changed its role. A deposed host then keeps
	// voting, which the ledger may need to elect the leader that moves its vote.
	DiskChecked bool
	// ReplicateFiles returns once a paired standby has the configuration files as they are now.
	ReplicateFiles func() error
	// RequireStandby is ReplicateFiles, but fails if the department has a standby that has not got all files and keys.
	RequireStandby func() error
	// CredentialFiles is held while the certificates' files are replaced, and by whatever needs them to match.
	CredentialFiles sync.Mutex
	// ChangeVault, if set, makes each change of the vault.
	ChangeVault vaultdir.Interceptor
	// Manifest has the versions of the vault's records; see OpenManifest.
	Manifest *manifest.Manifest

	// Recalled is set once a peer has reported which tree heads this node may have cosigned.
	Recalled atomic.Bool
	// OnRollback is ledger.Config.OnRollback. Set it before the node talks to peers.
	OnRollback func(note []byte)
	// BeforeAppend may refuse an entry of this node before it is sent. Set it before the ledger starts.
	BeforeAppend func(ledger.Entry) error
	// CheckHold fails while a setting must not be used, because it may come from an older file. Set it before the
	// node serves.
	CheckHold func(name string) error
	// RecordsChecked is set once the records have been compared with the ledger.
	RecordsChecked atomic.Bool

	met       atomic.Pointer[governance.Membership]
	authority atomic.Pointer[authorityKey]
	foreign   atomic.Uint64                    // see RolledBack
	shown     atomic.Uint64                    // see LacksLedger
	rejoining bool                             // the Raft directory was marked at the start
	agentDown atomic.Bool                      // the result of the last ProbeKeys
	deleted   atomic.Pointer[exchange.Message] // see WatchData
	addresses addressBook
	fatal     chan error
	cosigned  chan struct{}

	unapplied map[checkpoint.Checkpoint]ledger.Roles // see previewLog

	renewing sync.Mutex // serializes record

	mu    sync.Mutex
	stops []stop // protected by mu
}

type stop struct {
	name string
	fn   func(context.Context) error
}

// New returns a host with nothing open.
func New(c Config, o Options) *Host {
	if o.Clock == nil {
		o.Clock = time.Now
	}
	if o.Crash == nil {
		o.Crash = func(string) {}
	}
	if o.LogDropped == nil {
		o.LogDropped = func() map[string]uint64 { return nil }
	}
	return &Host{Options: o, Config: c, OnRollback: func([]byte) {}, fatal: make(chan error, 4),
		cosigned: make(chan struct{}, 1), Priority: priority.NewGate(), ReplicateFiles: func() error { return nil },
		RequireStandby: func() error { return ledger.ErrFenced },
		BeforeAppend:   func(ledger.Entry) error { return nil }, CheckHold: func(string) error { return nil }}
}

// Close releases everything that OnClose registered, last first.
func (h *Host) Close(ctx context.Context) error {
	h.mu.Lock()
	stops := h.stops
	h.stops = nil
	h.mu.Unlock()
	var err error
	for i := len(stops) - 1; i >= 0; i-- {
		if e := stops[i].fn(ctx); e != nil {
			err = errors.Join(err, fmt.Errorf("stop %s: %w", stops[i].name, e))
		}
	}
	return err
}

// OnClose registers fn to run in Close.
func (h *Host) OnClose(name string, fn func(context.Context) error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.stops = append(h.stops, stop{name, fn})
}

// Fail reports that the node must stop. It never blocks.
func (h *Host) Fail(err error) {
	select {
	case h.fatal <- err:
	default:
	}
}

// Fatal yields the errors passed to Fail.
func (h *Host) Fatal() <-chan error { return h.fatal }

// Cosigned is ready, for one receiver, after the ledger has accepted a checkpoint.
func (h *Host) Cosigned() <-chan struct{} { return h.cosigned }

func (h *Host) noteCheckpoint() {
	select {
	case h.cosigned <- struct{}{}:
	default:
	}
}

// ErrHalfRestored: a restore began in this data directory and did not end.
var ErrHalfRestored = errors.New("a restore of the data directory was interrupted: run xinqiao restore again")

// OpenIdentity opens the keyring, certificates and genesis, and sets ID.
func (h *Host) OpenIdentity() (err error) {
	if h.ID, err = loadIdentity(h.Config, h.Clock(), h.Options); err != nil {
		return err
	}
	h.OnClose("keyring", func(context.Context) error { return h.ID.Keys.Close() })
	return nil
}

// OpenStore sets Store. It refuses a data directory that is missing, half restored or of another genesis.
func (h *Host) OpenStore() (err error) {
	if _, err := os.Stat(RestoringMarker(h.Config)); err == nil {
		return ErrHalfRestored
	}
	if err := CheckData(h.Config); err != nil {
		return err
	}
	if exists(newStandbyMarker(h.Config)) && !h.ReadOnly {
		if err := AllowNewLedger(h.Config); err != nil {
			return err
		}
	}
	// The store would take an empty file for a new one. A node that has a Raft directory has had a ledger.
	if info, err := os.Stat(LedgerFile(h.Config)); err == nil && info.Size() == 0 {
		if _, err := os.Stat(RaftDir(h.Config)); err == nil {
			return fmt.Errorf("open store %s: %w: the file is empty", LedgerFile(h.Config), store.ErrCorrupt)
		}
	}
	if err := h.OpenStoreUnchecked(); err != nil {
		return err
	}
	if err := h.CheckGenesis(); err != nil || h.ReadOnly {
		return err
	}
	return endFirstStart(h.Config)
}

// OpenStoreUnchecked opens the store without the checks of OpenStore, so that a restore can fill it.
func (h *Host) OpenStoreUnchecked() (err error) {
	options := store.Options{Origin: h.ID.Anchors.Origin, ShardLeaves: h.ShardLeaves, Archives: h.Config.Archives,
		Yield: h.Priority.Yield, ReadOnly: h.ReadOnly}
	options.OnFailure = func(err error) { h.Fail(fmt.Errorf("%s: %w", LedgerFile(h.Config), err)) }
	if h.Store, err = store.Open(LedgerFile(h.Config), options); err == nil {
		h.OnClose("store", func(context.Context) error { return h.Store.Close() })
	}
	return err
}

// OpenLedger sets Ledger. A caller that starts the ledger must also close it.
func (h *Host) OpenLedger() (err error) {
	var forks ledger.Evidence
	if !h.ReadOnly {
		if forks, err = store.OpenEvidence(ForksDir(h.Config)); err != nil {
			return err
		}
	}
	h.Subscribe(Subscriber{Entry: h.learn, Keep: isFact(ledger.FactCert)},
		Subscriber{Entry: h.logRecovery, Keep: isFact(ledger.FactRecovery)}, Subscriber{Entry: h.followTakeover})
	if h.Ledger, err = ledger.Open(h.LedgerConfig(forks)); err != nil {
		_ = h.markTooOld(err) // the stored ledger gives the same error again
		return err
	}
	h.Upgrade = upgrade.New(h.Ledger, h.ID.Anchors.Features)
	h.Subscribe(Subscriber{Batch: prioritize(h.Priority, h.Ledger.Verified)})
	h.OnClose("feature marker", func(context.Context) error { return h.markTooOld(h.Ledger.Halted()) })
	return nil
}

// LedgerConfig returns the ledger's configuration. Tools that record no fork evidence pass nil.
func (h *Host) LedgerConfig(forks ledger.Evidence) ledger.Config {
	return ledger.Config{Origin: h.ID.Anchors.Origin, Self: h.Config.Department, AuthorityCert: h.ID.Anchors.AuthoritySignDER,
		Engine: h.ID.Engine, Second: h.ID.Second, Signers: h.ID.Own.Signer, Storage: h.Store,
		Identify: h.ID.SigningKey, Clock: h.Clock, Log: h.Log, Crash: h.Crash, Evidence: forks,
		Verified: h.Subscribers.deliver, Resume: h.Subscribers.resume, CheckEntries: h.checkEntries,
		OnRollback: func(note []byte) { h.OnRollback(note) }, OnCheckpoint: h.noteCheckpoint,
		Host: Number(h.Config), Passive: func() bool { return h.Mode == Passive },
		BeforeAppend: h.checkOwnEntry}
}

// checkOwnEntry is ledger.Config.BeforeAppend.
func (h *Host) checkOwnEntry(e ledger.Entry) error {
	if err := h.Upgrade.CheckEntry(e); err != nil {
		return err
	}
	return h.BeforeAppend(e)
}

// ErrForeignData reports a data directory that holds the ledger of another
// genesis. An origin alone does not tell two foundings apart, and a node that
// began with the one and went on with the other would cosign a fork.
var ErrForeignData = errors.New(
	"the data directory belongs to another genesis: use another directory, or restore the matching genesis file")

// CheckGenesis compares the first leaf with the genesis's first frame.
func (h *Host) CheckGenesis() error {
	b, err := h.Store.Leaf(0)
	if errors.Is(err, ledger.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	leaf, _, err := ledger.DecodeLeaf(b)
	if err != nil {
		return err
	}
	var first ledger.Frame
	if err := canon.Unmarshal(h.ID.Anchors.Frames[0], &first); err != nil {
		return fmt.Errorf("genesis: frame: %w", err)
	}
	if leaf.Frame != ledger.FrameHash(h.ID.Engine, first.Body, first.Sig) {
		return ErrForeignData
	}
	return nil
}
