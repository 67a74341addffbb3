package bench

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/store"
)

// SizeOptions are the choices of Size.
type SizeOptions struct {
	Dir      string // empty, and on the disk that is meant
	Entries  int    // at least one
	Progress func(format string, args ...any)
}

// SizeReport is what one node's ledger of many entries costs. Entries come from a
// generator that feeds ApplyBatch; everything else is what a node does.
type SizeReport struct {
	Entries        int     `json:"entries"`
	EntryBytes     int     `json:"entry_bytes"`
	ApplyPerSecond float64 `json:"apply_per_second"` // verified and on disk
	DiskPerEntry   float64 `json:"disk_bytes_per_entry"`
	RestartSeconds float64 `json:"restart_s"` // from opening the store until the newest entry is read and proven
	RestartHeapMiB float64 `json:"restart_heap_mib"`
	ProofsPerSec   float64 `json:"proofs_per_second"` // an entry with its proof, on one goroutine
	ProofBytes     float64 `json:"proof_bytes"`       // mean: leaf, path and checkpoint
	FrameBytes     float64 `json:"frame_bytes"`       // mean: the record of the frame that goes with it
	ManifestBytes  int     `json:"manifest_bytes"`
	ManifestMillis float64 `json:"manifest_ms"` // what a snapshot asks of the ledger
	ScrubSeconds   float64 `json:"scrub_s"`
}

// sizeFrame is how many entries a frame of the generator has, and sizeBatch how many
// frames a command.
const (
	sizeFrame = 20
	sizeBatch = 10
)

// single is one node without consensus.
type single struct {
	realm *realm
	path  string
	store *store.Store
	told  func([]ledger.VerifiedLeaf) // of each entry; may be nil
	*ledger.Ledger
}

func (s *single) config() ledger.Config {
	d := depts()[0]
	p := s.realm.parties[d]
	print := gm.Emmansun().Sum(p.cert)
	return ledger.Config{Origin: origin, Self: d, AuthorityCert: s.realm.parties[exchange.Authority].cert,
		Engine: gm.Emmansun(), Second: gm.Tjfoc(), Storage: s.store,
		Signers: func(cert gm.Digest) (ledger.SigningKey, bool) {
			return ledger.SigningKey{Signer: p.keys, Public: p.keys.SignPublic()}, cert == print
		},
		Identify: s.realm.identify, Clock: time.Now, Log: slog.New(slog.DiscardHandler), Verified: s.told}
}

func (s *single) open() (err error) {
	if s.store, err = store.Open(s.path, store.Options{Origin: origin}); err != nil {
		return err
	}
	if s.Ledger, err = ledger.Open(s.config()); err != nil {
		return errors.Join(err, s.store.Close())
	}
	s.Start(nobody{})
	return nil
}

func (s *single) close() error { return errors.Join(s.Ledger.Close(), s.store.Close()) }

// nobody replicates nothing.
type nobody struct{}

// Propose implements ledger.Replicator.
func (nobody) Propose(context.Context, []byte) error { return ledger.ErrNotProposed }

// Size fills one node's ledger and measures it.
func Size(ctx context.Context, o SizeOptions) (r SizeReport, err error) {
	if o.Progress == nil {
		o.Progress = func(string, ...any) {}
	}
	s, err := fill(ctx, filepath.Join(o.Dir, "ledger.db"), o.Entries, &r, o.Progress)
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, s.close()) }()
	if err := s.measureManifest(&r); err != nil {
		return r, err
	}
	if err := s.measureRestart(ctx, &r); err != nil {
		return r, err
	}
	o.Progress("proofs")
	if err := s.measureProofs(ctx, &r); err != nil {
		return r, err
	}
	o.Progress("scrub: every entry judged again")
	started := time.Now()
	_, err = s.store.Scrub(ctx, s.config())
	r.ScrubSeconds = time.Since(started).Seconds()
	return r, err
}

// fill makes a store of so many entries, founded and cosigned.
func fill(ctx context.Context, path string, entries int, r *SizeReport, progress func(string, ...any)) (*single, error) {
	if entries < 1 {
		return nil, fmt.Errorf("a ledger of %d entries", entries)
	}
	realm, err := newRealm(gm.Emmansun(), time.Now())
	if err != nil {
		return nil, err
	}
	s := &single{realm: realm, path: path}
	if err := s.open(); err != nil {
		return nil, err
	}
	if err := s.feed(ctx, entries, r, progress); err != nil {
		return nil, errors.Join(err, s.close())
	}
	return s, nil
}

func (s *single) feed(ctx context.Context, entries int, r *SizeReport, progress func(string, ...any)) error {
	founding, err := s.realm.bootstrapFrames(gm.Emmansun(), map[exchange.Dept]string{})
	if err != nil {
		return err
	}
	at := uint64(1)
	if err := s.apply(at, founding); err != nil {
		return err
	}
	if err := s.AwaitFlushed(ctx, at); err != nil {
		return err
	}
	chains := map[exchange.Dept]*author{}
	for _, d := range depts() {
		a := &author{party: s.realm.parties[d]}
		if a.access, err = newAccess(ctx, s.Ledger, d); err != nil {
			return err
		}
		err := s.Read(ctx, func(v *ledger.View) error { a.seq, a.last = v.Chain(d); return nil })
		if err != nil {
			return err
		}
		chains[d] = a
	}
	started := time.Now()
	for done := 0; done < entries; at++ {
		var frames [][]byte
		for range sizeBatch {
			n := min(sizeFrame, entries-done)
			if n == 0 {
				break
			}
			f, err := chains[depts()[len(frames)%len(depts())]].frame(n)
			if err != nil {
				return err
			}
			frames, done = append(frames, f), done+n
		}
		if err := s.apply(at+1, frames); err != nil {
			return err
		}
		if every := entries / 10; every > 0 && done/every > (done-sizeFrame*sizeBatch)/every {
			progress("%d entries", done)
			if err := s.cosign(ctx); err != nil { // what is cosigned may be sealed
				return err
			}
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	if err := s.AwaitFlushed(ctx, at); err != nil {
		return err
	}
	if late := s.Ledger.Stats().LateFrames; late > 0 {
		return fmt.Errorf("%d frames were left out: filling took longer than the ten minutes for which a ledger goes on without a witness of its time; take fewer entries, or a machine that is not busy", late)
	}
	r.Entries, r.EntryBytes = entries, entrySize
	r.ApplyPerSecond = float64(entries) / time.Since(started).Seconds()
	if err := s.cosign(ctx); err != nil {
		return err
	}
	progress("sealing what is left to seal")
	err = s.store.Seal(ctx)
	r.DiskPerEntry = float64(s.store.Stats().Bytes) / float64(s.Ledger.Size())
	return err
}

func (s *single) apply(at uint64, frames [][]byte) error {
	cmd, err := ledger.EncodeBatch(time.Now(), frames)
	if err != nil {
		return err
	}
	return s.ApplyBatch(at, cmd)
}

// author writes one department's frames.
type author struct {
	*party
	access ledger.Access
	seq    uint64
	last   gm.Digest
}

func (a *author) frame(n int) ([]byte, error) {
	var raw [][]byte
	for range n {
		e := newEntry(a.access)
		b, err := e.Encode()
		if err != nil {
			return nil, err
		}
		raw = append(raw, b)
	}
	e := gm.Emmansun()
	f, err := ledger.NewFrame(e, a.keys, origin, a.dept, e.Sum(a.cert), a.seq+1, a.last, raw)
	if err != nil {
		return nil, err
	}
	var signed ledger.Frame
	if err := canon.Unmarshal(f, &signed); err != nil {
		return nil, err
	}
	a.seq, a.last = a.seq+1, ledger.FrameHash(e, signed.Body, signed.Sig)
	return f, nil
}

// cosign has every department cosign the head.
func (s *single) cosign(ctx context.Context) error {
	head := checkpoint.Checkpoint{Origin: origin, Size: s.Ledger.Size()}
	var err error
	if head.Root, err = s.Root(head.Size); err != nil {
		return err
	}
	note := checkpoint.Note{Checkpoint: head}
	for _, d := range depts() {
		p := s.realm.parties[d]
		c, err := checkpoint.Cosign(p.keys, gm.Emmansun(), string(d), p.keys.SignPublic(), time.Now(), head)
		if err != nil {
			return err
		}
		note.Cosignatures = append(note.Cosignatures, c)
	}
	return s.Accept(ctx, note.Encode())
}

func (s *single) measureManifest(r *SizeReport) error {
	started := time.Now()
	b, err := s.Manifest()
	r.ManifestMillis, r.ManifestBytes = float64(time.Since(started).Microseconds())/1000, len(b)
	return err
}

func (s *single) measureRestart(ctx context.Context, r *SizeReport) error {
	if err := s.close(); err != nil {
		return err
	}
	started := time.Now()
	if err := s.open(); err != nil {
		return err
	}
	if _, err := s.Proof(ctx, s.Ledger.Size()-1); err != nil {
		return err
	}
	r.RestartSeconds, r.RestartHeapMiB = time.Since(started).Seconds(), heap()
	return nil
}

// proofRounds is how many entries are looked up, anywhere in the ledger.
const proofRounds = 20_000

func (s *single) measureProofs(ctx context.Context, r *SizeReport) error {
	size, bytes, frames := s.Ledger.Size(), 0, 0
	started := time.Now()
	for range proofRounds {
		p, err := s.Proof(ctx, rand.Uint64N(size))
		if err != nil {
			return err
		}
		bytes += len(p.Leaf) + len(p.Path)*gm.HashSize + len(p.Checkpoint)
		frames += len(p.Frame)
	}
	r.ProofsPerSec = proofRounds / time.Since(started).Seconds()
	r.ProofBytes, r.FrameBytes = float64(bytes)/proofRounds, float64(frames)/proofRounds
	return nil
}

// Trust is what a store of Fill is checked against.
type Trust struct {
	Root          []byte // DER
	AuthorityCert []byte // DER
}

// Fill makes the store of one node's ledger at path: so many entries, founded and
// cosigned.
func Fill(ctx context.Context, path string, entries int) (Trust, error) {
	var r SizeReport
	s, err := fill(ctx, path, entries, &r, func(string, ...any) {})
	if err != nil {
		return Trust{}, err
	}
	return Trust{s.realm.root, s.realm.parties[exchange.Authority].cert}, s.close()
}

// Check opens a store of Fill and believes nothing of it. The sum is that of
// store.Check.
func Check(ctx context.Context, path string, t Trust) (sum uint64, err error) {
	none := &party{dept: depts()[0]}
	s := &single{path: path, realm: &realm{root: t.Root, parties: map[exchange.Dept]*party{
		exchange.Authority: {dept: exchange.Authority, cert: t.AuthorityCert}, none.dept: none}}}
	if s.store, err = store.Open(path, store.Options{Origin: origin}); err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, s.store.Close()) }()
	if sum, err = s.store.Check(); err != nil {
		return 0, err
	}
	_, err = s.store.Scrub(ctx, s.config())
	return sum, err
}
