package growth

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/store"
)

// cosigners returns a quorum of the members in order of name.
func cosigners() []exchange.Dept {
	return []exchange.Dept{demodata.Renshe, demodata.Shuiwu, demodata.Weijian, requester}
}

// mirror writes one ledger to the stores of several nodes. It leaves their positions in the Raft log unchanged, so
// that the nodes continue with the logs that they have.
type mirror struct {
	*store.Store // the holder's
	all          map[exchange.Dept]*store.Store
}

// each calls fn for all stores in parallel.
func (m mirror) each(fn func(*store.Store) error) (err error) {
	results := make(chan error)
	for _, s := range m.all {
		go func() { results <- fn(s) }()
	}
	for range m.all {
		err = errors.Join(err, <-results)
	}
	return err
}

// Flush implements ledger.Storage.
func (m mirror) Flush(f ledger.Flush) error {
	return m.each(func(s *store.Store) error {
		at, err := s.Position()
		if err != nil {
			return err
		}
		own := f
		own.Applied = at.Applied
		return s.Flush(own)
	})
}

// PutCheckpoint implements ledger.Storage. A cosigner also remembers the head, or it would take its own cosignature
// for proof of a rollback.
func (m mirror) PutCheckpoint(size uint64, note []byte, absent ...string) error {
	head, err := checkpoint.Parse(note)
	for _, dept := range cosigners() {
		if s := m.all[dept]; s != nil && err == nil {
			err = s.PutCosigned(size, head.Root)
		}
	}
	return errors.Join(err, m.each(func(s *store.Store) error { return s.PutCheckpoint(size, note, absent...) }))
}

// noRaft is the replicator of a ledger that gets all its frames from ApplyBatch.
type noRaft struct{}

// Propose implements ledger.Replicator.
func (noRaft) Propose(context.Context, []byte) error { return ledger.ErrNotProposed }

// writer appends to the ledger of a stopped network, with every member's keys and without Raft.
type writer struct {
	engine  gm.Engine
	anchors *governance.Anchors
	keys    map[exchange.Dept]*keyring.Keyring
	chains  map[exchange.Dept]chain
	stores  mirror
	ledger  *ledger.Ledger
	closers []func() error

	identities sync.Map // cert.Identity by certificate
}

// chain identifies a department's last frame.
type chain struct {
	seq  uint64
	last gm.Digest
}

// frame is the unsigned content of a ledger frame.
type frame struct {
	author  exchange.Dept
	entries [][]byte
}

// open opens the keys, the stores of the replicas and the ledger. Call close even if it fails.
func (w *writer) open(n *network, replicas []exchange.Dept) (err error) {
	if w.anchors, err = governance.ReadAnchors(filepath.Join(n.Dir, "genesis.json"), n.now()); err != nil {
		return err
	}
	w.engine, w.keys, w.chains = gm.Emmansun(), map[exchange.Dept]*keyring.Keyring{}, map[exchange.Dept]chain{}
	stores := map[exchange.Dept]*store.Store{}
	for _, site := range n.Sites {
		cfg, err := n.config(site.Dept)
		if err != nil {
			return err
		}
		passphrase, err := cfg.Passphrase()
		if err != nil {
			return err
		}
		keys, err := keyring.Open(cfg.Keyring, passphrase, w.engine)
		if err != nil {
			return err
		}
		w.keys[site.Dept], w.closers = keys, append(w.closers, keys.Close)
		if !slices.Contains(replicas, site.Dept) {
			continue
		}
		s, err := store.Open(filepath.Join(cfg.Data, "ledger.db"), store.Options{Origin: n.Origin})
		if err != nil {
			return err
		}
		stores[site.Dept], w.closers = s, append(w.closers, s.Close)
	}
	w.stores = mirror{stores[holder], stores}
	w.ledger, err = ledger.Open(ledger.Config{Origin: n.Origin, Self: holder, Storage: w.stores,
		AuthorityCert: w.anchors.AuthoritySignDER, Engine: w.engine, Second: gm.Tjfoc(), Identify: w.identify,
		Signers: func(gm.Digest) (ledger.SigningKey, bool) { return ledger.SigningKey{}, false },
		Clock:   time.Now, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	w.ledger.Start(noRaft{})
	w.closers = append(w.closers, w.ledger.Close)
	return w.ledger.Read(context.Background(), func(v *ledger.View) error {
		for dept := range w.keys {
			seq, last := v.Chain(dept)
			w.chains[dept] = chain{seq, last}
		}
		return nil
	})
}

func (w *writer) close() (err error) {
	for _, release := range slices.Backward(w.closers) {
		err = errors.Join(err, release())
	}
	return err
}

func (w *writer) identify(der []byte, at time.Time) (string, gm.PublicKey, error) {
	if who, ok := w.identities.Load(string(der)); ok { // the certificates outlast every history
		return who.(cert.Identity).Dept, who.(cert.Identity).Key, nil
	}
	who, err := cert.Verify(w.anchors.RootDER, der, at)
	if err == nil {
		w.identities.Store(string(der), who)
	}
	return who.Dept, who.Key, err
}

// apply signs frames and applies them at a ledger time. It fails unless every entry is committed.
func (w *writer) apply(ctx context.Context, at time.Time, frames ...frame) error {
	from := w.ledger.Size()
	end := from
	var signed [][]byte
	for _, f := range frames {
		c := w.chains[f.author]
		raw, err := ledger.NewFrame(w.engine, w.keys[f.author], w.ledger.Origin(), f.author,
			w.engine.Sum(w.anchors.Certs[f.author].Sign), c.seq+1, c.last, f.entries)
		if err != nil {
			return err
		}
		var decoded ledger.Frame
		if err := canon.Unmarshal(raw, &decoded); err != nil {
			return err
		}
		w.chains[f.author] = chain{c.seq + 1, ledger.FrameHash(w.engine, decoded.Body, decoded.Sig)}
		signed, end = append(signed, raw), end+uint64(len(f.entries))
	}
	batch, err := ledger.EncodeBatch(at, signed)
	if err != nil {
		return err
	}
	if err := w.ledger.ApplyBatch(w.ledger.AppliedIndex()+1, batch); err != nil {
		return err
	}
	for index := from; index < end; index++ {
		raw, err := w.ledger.Leaf(index)
		if err != nil {
			return fmt.Errorf("read entry %d back: %w", index, err)
		}
		var leaf ledger.Leaf
		if err := canon.Unmarshal(raw, &leaf); err != nil {
			return err
		}
		if leaf.Result != ledger.Committed {
			return fmt.Errorf("entry %d is %s in slot %s", index, leaf.Result, leaf.Slot)
		}
	}
	return ctx.Err()
}

// cosign returns the present tree head, cosigned at a time.
func (w *writer) cosign(at time.Time) ([]byte, error) {
	note := checkpoint.Note{Checkpoint: checkpoint.Checkpoint{Origin: w.ledger.Origin(), Size: w.ledger.Size()}}
	var err error
	if note.Root, err = w.ledger.Root(note.Size); err != nil {
		return nil, err
	}
	for _, dept := range cosigners() {
		keys := w.keys[dept]
		c, err := checkpoint.Cosign(keys, w.engine, string(dept), keys.SignPublic(), at, note.Checkpoint)
		if err != nil {
			return nil, err
		}
		note.Cosignatures = append(note.Cosignatures, c)
	}
	return note.Encode(), nil
}

// witness appends, at ledger time at, a clock entry that moves the witnessed time to until.
func (w *writer) witness(ctx context.Context, at, until time.Time) error {
	note, err := w.cosign(until)
	if err != nil {
		return err
	}
	clock := &ledger.Clock{Note: note}
	err = w.ledger.Read(ctx, func(v *ledger.View) error {
		for _, dept := range cosigners() {
			clock.Certs = append(clock.Certs, v.Fact(ledger.FactCert, string(dept)).Ref().Version)
		}
		return nil
	})
	if err != nil {
		return err
	}
	id := ledger.NewID()
	entry, err := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindClock, ID: id, Author: requester,
		Origin: at.UnixMilli(), Clock: clock}.Encode()
	if err != nil {
		return err
	}
	return w.apply(ctx, at, frame{requester, [][]byte{entry}})
}

// finish stores everything with a checkpoint, and moves full ranges into shards as a running node does.
func (w *writer) finish(ctx context.Context) error {
	if err := w.ledger.AwaitFlushed(ctx, w.ledger.AppliedIndex()); err != nil {
		return err
	}
	note, err := w.cosign(time.Now())
	if err != nil {
		return err
	}
	if err := w.ledger.Accept(ctx, note); err != nil {
		return fmt.Errorf("accept the last checkpoint: %w", err)
	}
	return w.stores.each(func(s *store.Store) error { return s.Seal(ctx) })
}
