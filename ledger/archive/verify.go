package archive

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/merkle"
	"xinqiao/ledger/store"
	"xinqiao/ledger/verify"
)

// Report is what an archive has been proven to hold.
type Report struct {
	Origin  string    `json:"origin"`
	Size    uint64    `json:"size"`    // of the tree whose head a quorum has cosigned
	Shards  []uint64  `json:"shards"`  // that are there and hold
	Entries uint64    `json:"entries"` // in them
	From    time.Time `json:"from,omitzero"`
	To      time.Time `json:"to,omitzero"`
	Missing []uint64  `json:"missing,omitempty"` // shards between the first and the last
	Revoked int       `json:"revoked"`           // certificates that the CAs' lists name
}

// ErrDamaged: a part of an archive is not what was written, or never held.
var ErrDamaged = errors.New("the archive is invalid")

// Verify reads a whole archive and believes nothing but the trust file: every hash leads to a
// tree head that a quorum has cosigned, every entry has its hash there, every frame is signed
// under a certificate that was valid then, and every evidence file is proven. Memory does not grow
// with the entries. progress, which may be nil, is told from time to time how many are checked.
func Verify(ctx context.Context, dir string, trust verify.Trust, progress func(done, total uint64)) (r Report, err error) {
	get := Dir(dir)
	tree, err := Open(get, trust)
	if err != nil {
		return r, damaged(err)
	}
	r.Origin, r.Size = tree.Origin, tree.Size
	if err := tree.check(); err != nil {
		return r, damaged(err)
	}
	shards, numbers, err := store.OpenArchive(dir)
	if err != nil {
		return r, damaged(err)
	}
	defer shards.Close()
	for i, number := range numbers {
		for next := numbers[max(i, 1)-1] + 1; next < number; next++ {
			r.Missing = append(r.Missing, next)
		}
		c := checker{tree: tree, shards: shards, signers: tree.signers, used: map[gm.Digest]*used{}}
		if progress != nil {
			c.progress = func(done, width uint64) { progress(uint64(i)*width+done, uint64(len(numbers))*width) }
		}
		if err := c.shard(ctx, number, &r); err != nil {
			return r, damaged(fmt.Errorf("shard %d: %w", number, err))
		}
		file, err := get(evidenceName(number))
		if err == nil {
			err = c.evidence(file, trust)
		}
		if err != nil {
			return r, damaged(fmt.Errorf("%s: %w", evidenceName(number), err))
		}
		r.Shards = append(r.Shards, number)
	}
	if r.Revoked, err = revoked(get, trust, tree.at); err != nil {
		return r, damaged(fmt.Errorf("%s: %w", fileRevoked, err))
	}
	return r, nil
}

func damaged(err error) error { return fmt.Errorf("%w: %w", ErrDamaged, err) }

// signersOf reads the certificates of an archive. The trust file says which count.
func signersOf(get Get, trust verify.Trust) (verify.Signers, error) {
	file, err := get(fileCertificates)
	if err != nil {
		return verify.Signers{}, err
	}
	var list [][]byte
	for one := range bytes.SplitSeq(file, []byte("\n\n")) {
		der, err := cert.DecodePEM(one)
		if err != nil {
			return verify.Signers{}, fmt.Errorf("%s: %w", fileCertificates, err)
		}
		list = append(list, der)
	}
	return verify.NewSigners(trust, list)
}

// EncodeCertificates returns certificates.pem: each certificate with the CA's that issued it, and
// an empty line between them.
func EncodeCertificates(list [][]byte) []byte {
	files := make([][]byte, len(list))
	for i, der := range list {
		files[i] = cert.EncodePEM(der)
	}
	return bytes.Join(files, []byte("\n"))
}

// check holds every tile to those below it, and the lowest to the tree head.
func (t *Tree) check() error {
	b, err := resume(t.engine, nil, func(path string, tile []byte) error { return same(t.get, path, tile) })
	for index := uint64(0); err == nil && b.size < t.Size; index++ {
		var row []byte
		if row, err = t.read(0, index); err == nil {
			err = hashes(bytes.NewReader(row), b.add)
		}
	}
	if err == nil {
		err = b.finish()
	}
	if err == nil {
		_, err = openTree(t.get, t.Checkpoint)
	}
	return err
}

// checker looks at one shard.
type checker struct {
	tree     *Tree
	shards   *store.Archive
	signers  verify.Signers
	used     map[gm.Digest]*used // certificates, by fingerprint
	last     uint64              // leaf
	progress func(done, width uint64)
}

// used is a certificate under which frames were signed.
type used struct {
	dept exchange.Dept
	key  gm.PublicKey
	last time.Time
}

// shard reads a shard twice at once: that it is whole in itself, and that its entries are the
// tree's and their authors'.
func (c *checker) shard(ctx context.Context, number uint64, r *Report) error {
	sh, err := c.shards.Describe(number)
	if err != nil {
		return err
	}
	if sh.Next > c.tree.Size {
		return fmt.Errorf("%w: it goes beyond the tree head", errTile)
	}
	going, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var work sync.WaitGroup
	do := func(f func() error) {
		work.Go(func() {
			if err := f(); err != nil {
				stop(err)
			}
		})
	}
	do(func() error { return c.shards.Verify(going, number) })
	frames := make(chan framed, 4*runtime.GOMAXPROCS(0))
	for range runtime.GOMAXPROCS(0) {
		do(func() error {
			for f := range frames {
				if err := f.check(c.tree.engine); err != nil {
					return err
				}
			}
			return nil
		})
	}
	err = c.frames(going, sh, r, frames)
	close(frames)
	if err != nil {
		stop(err)
	}
	work.Wait()
	if err := context.Cause(going); err != nil {
		return err
	}
	c.last = sh.Next - 1
	r.Entries += sh.Next - sh.First
	// Valid when first and when last used is valid between.
	for _, fingerprint := range slices.SortedFunc(maps.Keys(c.used), func(a, b gm.Digest) int { return bytes.Compare(a[:], b[:]) }) {
		u := c.used[fingerprint]
		if _, err := c.signers.Key(u.dept, fingerprint, u.last); err != nil {
			return err
		}
	}
	return nil
}

// framed is what one frame brought, with what it has to be.
type framed struct {
	ledger.FrameRecord
	key    gm.PublicKey
	first  uint64
	leaves [][]byte
	hashes []gm.Digest // of the leaves, in the tree
}

// check holds leaves to be the tree's, and their frame to its author's signature.
func (f framed) check(e gm.Engine) error {
	for i, b := range f.leaves {
		if merkle.LeafHash(e, b) != f.hashes[i] {
			return fmt.Errorf("%w: leaf %d", errTile, f.first+uint64(i))
		}
	}
	if !e.Verify(f.key, gm.Preimage(ledger.DomainFrame, f.Body), f.Sig) {
		return fmt.Errorf("the frame of leaf %d is not signed by its author", f.first)
	}
	return nil
}

// frames hands out all that a shard has, in order.
func (c *checker) frames(ctx context.Context, sh store.Sealed, r *Report, to chan<- framed) error {
	at, row := sh.First, []byte(nil)
	return ledger.EachFrame(c.shards, sh.First, sh.Next, func(carried ledger.Carried) (err error) {
		f := framed{first: at, leaves: carried.Leaves}
		for range f.leaves {
			if at%merkle.TileWidth == 0 {
				if row, err = c.tree.read(0, at/merkle.TileWidth); err != nil {
					return err
				}
				if c.progress != nil {
					c.progress(at-sh.First, sh.Next-sh.First)
				}
			}
			f.hashes = append(f.hashes, gm.Digest(row[at%merkle.TileWidth*gm.HashSize:][:gm.HashSize]))
			at++
		}
		leaf, first, err := ledger.DecodeLeaf(f.leaves[0])
		if err != nil {
			return err
		}
		if r.From.IsZero() {
			r.From = leaf.At()
		}
		r.To = leaf.At()
		if f.FrameRecord, f.key, err = c.signer(carried, leaf.At(), first.IsRenewal()); err != nil {
			return fmt.Errorf("frame of leaf %d: %w", f.first, err)
		}
		select {
		case to <- f:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	})
}

// signer returns the key of who has to have signed a frame.
// renewal is whether its first entry is one.
func (c *checker) signer(f ledger.Carried, at time.Time, renewal bool) (r ledger.FrameRecord, key gm.PublicKey,
	err error) {
	r, body, err := ledger.DecodeFrameRecord(f.Record)
	if err != nil {
		return r, key, err
	}
	other := func(leaf []byte) bool { _, e, err := ledger.DecodeLeaf(leaf); return err != nil || !e.IsRenewal() }
	if renewal && !slices.ContainsFunc(f.Leaves, other) {
		_, err := c.signers.Key(body.Dept, body.Cert, at)
		if end, expired := ledger.LastValid(err); expired {
			at = end
		}
	}
	u := c.used[body.Cert]
	if u == nil {
		if key, err = c.signers.Key(body.Dept, body.Cert, at); err != nil {
			return r, key, err
		}
		u = &used{dept: body.Dept, key: key}
		c.used[body.Cert] = u
	}
	if at.After(u.last) {
		u.last = at
	}
	if u.dept != body.Dept || body.Origin != c.tree.Origin {
		err = fmt.Errorf("it names %s, of %s", body.Dept, body.Origin)
	}
	return r, u.key, err
}

// evidence holds an evidence file to be proven, and to be about this shard: its last entry is the one that is here.
func (c *checker) evidence(file []byte, trust verify.Trust) error {
	r, err := verify.Run(file, trust, nil)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(r.Entries, func(f verify.Finding) bool { return f.Index == c.last })
	if i < 0 {
		return errors.New("it is not about the last entry of its shard")
	}
	leaf, err := hex.DecodeString(r.Entries[i].LeafHash)
	if err != nil {
		return err
	}
	return c.tree.Includes(c.last, gm.Digest(leaf))
}

// revoked returns how many certificates the archive's revocation lists name, each list signed
// by its CA. A node without lists has archived none.
func revoked(get Get, trust verify.Trust, at time.Time) (n int, err error) {
	file, err := get(fileRevoked)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	root, err := cert.ParseRoot(trust.Root)
	if err != nil {
		return 0, err
	}
	ders, err := cert.DecodeRevocations(file)
	if err != nil {
		return 0, err
	}
	for _, der := range ders {
		list, err := cert.ParseRevocations(root, der, at)
		if err != nil && !errors.Is(err, cert.ErrListExpired) {
			return n, err
		}
		n += len(list.List)
	}
	return n, nil
}
