// Package maintain backs up, restores, repairs, recovers and diagnoses a node, and checks the files with which a new
// one joins. Only backup and diagnosis work while the node runs.
package maintain

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/replica"
	"xinqiao/ledger/store"
)

// A backup is
//
//	"XQB1" | length (4) | seal | the rest of an envelope
//
// in which the seal, canonical CBOR, holds the envelope's beginning and the
// department's signature over it: whose backup it is. The envelope holds parts, each
//
//	length (4) | part, canonical CBOR | as many bytes as the part says
//
// in this order: head, files, position, frames, records, end, signature. The last is the
// department's over the seal and all parts before it: whoever opens a backup has the key
// under which other parts could be encrypted in their place. Nothing in it depends on how
// a store is laid out.
const (
	backupMagic  = "XQB1"
	backupDomain = "xinqiao/backup/v1"
	partsDomain  = "xinqiao/backup-parts/v1"
	maxPart      = 4 << 20  // encoded
	maxFollowing = 64 << 20 // behind a part
	longStep     = 4 << 20  // of a file that goes on behind the next part
)

// backupSeal says whose backup it is, and proves it.
type backupSeal struct {
	Body []byte       `cbor:"1,keyasint"` // encoded sealed
	Sig  gm.Signature `cbor:"2,keyasint"`
}

type sealed struct {
	Suite  string        `cbor:"1,keyasint"`
	Origin string        `cbor:"2,keyasint"`
	Dept   exchange.Dept `cbor:"3,keyasint"`
	At     int64         `cbor:"4,keyasint"` // the node's clock, Unix ms
	Cert   []byte        `cbor:"5,keyasint"` // that signs, DER
	Begins []byte        `cbor:"6,keyasint"` // the envelope's beginning
}

// part is one piece of a backup; one of its pointers or names is set.
type part struct {
	Head     *backupHead     `cbor:"1,keyasint,omitempty"`
	File     string          `cbor:"2,keyasint,omitempty"` // its content follows
	Position *backupPosition `cbor:"3,keyasint,omitempty"`
	Frame    *ledger.Carried `cbor:"4,keyasint,omitempty"`
	Kind     string          `cbor:"5,keyasint,omitempty"` // of a record, whose value follows
	Key      []byte          `cbor:"6,keyasint,omitempty"`
	End      *backupEnd      `cbor:"7,keyasint,omitempty"`
	Follows  uint64          `cbor:"8,keyasint,omitempty"`  // bytes
	Sig      *gm.Signature   `cbor:"9,keyasint,omitempty"`  // over the SM3 of the seal's body and all that came before
	At       uint64          `cbor:"10,keyasint,omitempty"` // where in a file of the vault its content goes on
}

// backupHead is what has to be known before anything is written.
type backupHead struct {
	Genesis []byte `cbor:"1,keyasint"` // the files
	Config  []byte `cbor:"2,keyasint"`
}

type backupPosition struct {
	Applied    uint64        `cbor:"1,keyasint"`
	Leaves     uint64        `cbor:"2,keyasint"`
	Time       int64         `cbor:"3,keyasint"`
	Witnessed  int64         `cbor:"4,keyasint"`
	Checkpoint []byte        `cbor:"5,keyasint,omitempty"` // the newest that is cosigned
	Disputed   []gm.Digest   `cbor:"6,keyasint,omitempty"`
	Place      replica.Place `cbor:"7,keyasint"`
	First      uint64        `cbor:"8,keyasint,omitempty"` // the first leaf that follows; the ones before it are in an archive
}

type backupEnd struct {
	Cosigned uint64    `cbor:"1,keyasint"` // the largest head that this node has cosigned
	Root     gm.Digest `cbor:"2,keyasint"`
}

// ErrNoLedger: there is nothing to back up.
var ErrNoLedger = errors.New("this node has no ledger yet")

// requireLedger returns ErrNoLedger before a node's first start, and the remedy if its data directory is missing.
func requireLedger(c host.Config) error {
	if hasLedger(c) {
		return nil
	}
	return cmp.Or(host.CheckData(c), ErrNoLedger)
}

// recipient reads a certificate for encryption, or a public key.
func recipient(file []byte) (gm.PublicKey, error) {
	der, err := cert.DecodeChain(file)
	if err != nil {
		return gm.ParsePublicPEM(file)
	}
	who, err := cert.Inspect(der)
	if err == nil && who.Usage != cert.Encryption {
		err = errors.New("the certificate is not an encryption certificate")
	}
	return who.Key, err
}

// Backup is WriteBackup for the stopped node of a configuration.
func Backup(ctx context.Context, c host.Config, r admin.BackupRequest, w io.Writer, o host.Options) (s admin.Saved, err error) {
	unlock, err := host.Lock(ctx, c, o.Log)
	if err != nil {
		return s, err
	}
	defer unlock()
	if err := requireLedger(c); err != nil {
		return s, err
	}
	h := host.New(c, o)
	if err = h.OpenIdentity(); err == nil {
		err = h.OpenStore()
	}
	if err == nil {
		err = beginStoppedBackup(h)
	}
	if err == nil {
		s, err = WriteBackup(ctx, h, r, w, func(at uint64) (replica.Place, error) { return replica.PlaceOf(host.RaftDir(c), at) })
	}
	if errors.Is(err, store.ErrLocked) || errors.Is(err, replica.ErrLocked) {
		err = fmt.Errorf("%w: %w", ErrRuns, err)
	}
	return s, errors.Join(err, h.Close(context.WithoutCancel(ctx)))
}

// WriteBackup writes a backup to w; place finds a position in the Raft log. It takes one moment of the ledger and a
// later one of the local records, as a crash leaves them: the last entries then come from other nodes, and every record
// that belongs to the earlier ones is there. Half a backup, after an error, does not open.
func WriteBackup(ctx context.Context, h *host.Host, r admin.BackupRequest, w io.Writer, place func(uint64) (replica.Place, error)) (s admin.Saved, err error) {
	at, err := choosePosition(ctx, h)
	if err != nil {
		return s, err
	}
	if at.Place, err = place(at.Applied); err != nil {
		return s, err
	}
	genesis, err := os.ReadFile(h.Config.Genesis)
	if err != nil {
		return s, err
	}
	files, err := listBackupFiles(h.Config) // first, so that one error names every missing file
	if err != nil {
		return s, err
	}
	creds := h.ID.Credentials.Load() // one for both signatures, though the keys may rotate
	sealer, seal, err := sealBackup(h, creds, r.To, w)
	if err != nil {
		return s, err
	}
	written := h.ID.Engine.NewHash()
	written.Write(seal)
	p := partWriter{ctx, io.MultiWriter(sealer, written)}
	if err := p.put(part{Head: &backupHead{Genesis: genesis, Config: r.Config}}, nil); err != nil {
		return s, err
	}
	if err := p.putFiles(files); err != nil {
		return s, err
	}
	if err := p.put(part{Position: &at}, nil); err != nil {
		return s, err
	}
	if err := ledger.EachFrame(h.Store, at.First, at.Leaves, func(c ledger.Carried) error {
		h.Priority.Yield(ctx) // not in Snapshot, whose transaction can block writers
		return p.put(part{Frame: &c}, nil)
	}); err != nil {
		return s, err
	}
	if err := h.Store.Snapshot(func(r store.Record) error { return p.put(part{Kind: r.Kind, Key: r.Key}, r.Value) }); err != nil {
		return s, err
	}
	end := backupEnd{}
	if end.Cosigned, end.Root, err = h.Store.Cosigned(); err != nil {
		return s, err
	}
	if err := p.put(part{End: &end}, nil); err != nil {
		return s, err
	}
	sig, err := creds.SignKey.Sign(partsDomain, written.Sum(nil))
	if err != nil {
		return s, fmt.Errorf("sign the backup: %w", err)
	}
	if err := p.put(part{Sig: &sig}, nil); err != nil {
		return s, err
	}
	s = admin.Saved{Department: h.Config.Department, Entries: at.Leaves, Until: time.UnixMilli(at.Time).UTC()}
	s.Cosigned, _, err = h.Store.Checkpoint()
	s.Cosigned = min(s.Cosigned, s.Entries)
	return s, errors.Join(err, sealer.Close())
}

// A backup of a running node waits this long for a checkpoint over the newest entries, and then for the disk. It goes
// on without either: a node that has no quorum or has halted must still be saved.
const (
	cosignedWithin = time.Second
	flushedWithin  = 3 * time.Second
)

// choosePosition chooses the moment: the newest checkpoint has to be covered, or it would
// prove nothing. A node that was killed may have its last leaves in the raft log alone.
func choosePosition(ctx context.Context, h *host.Host) (at backupPosition, err error) {
	if h.Ledger != nil {
		wait, cancel := context.WithTimeout(ctx, cosignedWithin)
		_ = h.Ledger.AwaitCheckpoint(wait, h.Ledger.Size())
		cancel()
	}
	_, note, err := h.Store.Checkpoint()
	if err != nil {
		return at, err
	}
	if h.Ledger != nil {
		wait, cancel := context.WithTimeout(ctx, flushedWithin)
		_ = h.Ledger.AwaitFlushed(wait, h.Ledger.AppliedIndex())
		cancel()
	}
	p, err := h.Store.Position()
	if err == nil && p.Leaves == 0 {
		err = ErrNoLedger
	}
	if err != nil {
		return at, err
	}
	at = backupPosition{First: min(firstWhole(h), p.Leaves), Applied: p.Applied, Leaves: p.Leaves, Time: p.Time, Witnessed: p.Witnessed, Checkpoint: note}
	return at, h.Store.Records(ledger.TableDisputed, func(key, _ []byte) error {
		at.Disputed = append(at.Disputed, gm.Digest(key))
		return nil
	})
}

// firstWhole returns the leaf from which on this node has left nothing to an archive. A backup
// begins there: a restore takes from the archive what comes before.
func firstWhole(h *host.Host) (first uint64) {
	for _, sh := range h.Store.Shards() {
		if sh.Kept < sh.Next-sh.First {
			first = sh.Next
		}
	}
	return first
}

// sealBackup begins a backup: what is written to the result comes out of w encrypted,
// behind the signed body of the seal.
func sealBackup(h *host.Host, creds *host.Credentials, to [][]byte, w io.Writer) (parts *envelope.Writer, body []byte, err error) {
	engine := h.ID.Engine
	var recipients []envelope.Recipient
	for i, file := range to {
		key, err := recipient(file)
		if err != nil {
			return nil, nil, fmt.Errorf("recipient %d: %w", i+1, err)
		}
		recipients = append(recipients, envelope.Recipient{ID: envelope.KeyID(engine, key), Key: key})
	}
	if len(to) == 0 {
		recipients = []envelope.Recipient{{ID: envelope.KeyID(engine, creds.Enc.Key), Key: creds.Enc.Key}}
	}
	s, err := envelope.NewSealer(engine, rand.Reader, recipients...)
	if err != nil {
		return nil, nil, err
	}
	var begins bytes.Buffer
	out := &redirected{&begins} // until it is signed
	if parts, err = s.NewWriter(out, []byte(backupDomain)); err != nil {
		return nil, nil, err
	}
	seal := backupSeal{Body: canon.MustMarshal(sealed{Suite: gm.Suite, Origin: h.ID.Anchors.Origin, Dept: h.Config.Department,
		At: h.Clock().UnixMilli(), Cert: creds.Pair.Sign, Begins: begins.Bytes()})}
	if seal.Sig, err = creds.SignKey.Sign(backupDomain, seal.Body); err != nil {
		return nil, nil, fmt.Errorf("sign the backup: %w", err)
	}
	out.Writer = w
	if _, err := w.Write([]byte(backupMagic)); err != nil {
		return nil, nil, err
	}
	return parts, seal.Body, writeFramed(w, canon.MustMarshal(seal))
}

// redirected is a writer whose destination changes.
type redirected struct{ io.Writer }

func writeFramed(w io.Writer, b []byte) error {
	_, err := w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(b))), b...))
	return err
}

// partWriter writes parts until ctx ends.
type partWriter struct {
	ctx context.Context
	to  io.Writer
}

func (w partWriter) put(p part, following []byte) error {
	if err := w.ctx.Err(); err != nil {
		return err
	}
	p.Follows = uint64(len(following))
	b, err := canon.Marshal(p)
	if err != nil {
		return err
	}
	if len(b) > maxPart || len(following) > maxFollowing {
		return fmt.Errorf("back up %s%s: %d bytes is over the limit", p.File, p.Kind, len(b)+len(following))
	}
	if err := writeFramed(w.to, b); err != nil {
		return err
	}
	_, err = w.to.Write(following)
	return err
}

// putLong copies a file that may be longer than what can follow a part, and than memory.
func (w partWriter) putLong(name, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("back up %s: %w", name, err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return fmt.Errorf("back up %s: %w", name, err)
	}
	buf := make([]byte, min(info.Size()+1, longStep)) // most files are short, and one read finds their end
	for at := uint64(0); ; {
		n, err := io.ReadFull(f, buf)
		ends := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
		if err != nil && !ends {
			return fmt.Errorf("back up %s: %w", name, err)
		}
		if n > 0 || at == 0 {
			if err := w.put(part{File: name, At: at}, buf[:n]); err != nil {
				return err
			}
		}
		if at += uint64(n); ends {
			return nil
		}
	}
}
