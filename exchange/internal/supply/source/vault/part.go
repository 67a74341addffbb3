package vault

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/chunks"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/attachment"
)

const (
	purposePart = "xinqiao/vault-part/v1"
	suffixPart  = ".part"
	maxSealed   = exchange.PieceSize + 4096 // a sealed piece
)

// piece is the additional data of a sealed piece: whose record the file belongs to, which
// file, and where in it the piece stands.
type piece struct {
	Format uint8     `cbor:"1,keyasint"`
	Tag    gm.Digest `cbor:"2,keyasint"`
	Number uint32    `cbor:"3,keyasint"`
}

// partPlace returns where a file of a subject's record lies, and the tag of that. Whoever says
// anything else of the file than what it was held to finds none.
func (v *Vault) partPlace(s exchange.Subject, item exchange.Item, p exchange.Part) (name string, tag gm.Digest, err error) {
	where := canon.MustMarshal(location{Format: 1, Kind: s.Kind, Subject: s.Key(), Item: item})
	tag, err = v.keys.LocalTag(purposePart, append(where, p.String()...))
	return v.dir.Path(hex.EncodeToString(tag[:]) + suffixPart), tag, err
}

// PlacePart stores a file that belongs to the subject's record of an item, as it comes: the
// vault has it when PlacePart returns nil, and otherwise nothing of it. What r gives has to
// be what p says. The pieces are sealed each for itself, so no file is ever in memory.
func (v *Vault) PlacePart(s exchange.Subject, item exchange.Item, p exchange.Part, r io.Reader) (err error) {
	if known, ok := exchange.ParsePart(p.String()); !ok || known != p || p.Type == exchange.TableType {
		return attachment.Invalidf("the file's description is malformed")
	}
	name, tag, err := v.partPlace(s, item, p)
	if err != nil {
		return err
	}
	f, err := v.dir.CreateTemp()
	if err != nil {
		return fmt.Errorf("place a file: %w", err)
	}
	defer func() {
		if err = errors.Join(err, f.Close()); err != nil {
			err = errors.Join(err, os.Remove(f.Name()))
		}
	}()
	if err := v.sealPieces(f, tag, p, r); err != nil {
		return err
	}
	if p.Type == "application/ofd" {
		file := chunks.NewReader(p.Size, func(n int) ([]byte, error) { return v.pieceOf(f, tag, p, n) })
		if err := attachment.CheckArchive(file, p.Size); err != nil {
			return err
		}
	}
	if err := f.Sync(); err != nil {
		return fmt.Errorf("place a file: %w", err)
	}
	if err := v.dir.Rename(f.Name(), name); err != nil {
		return fmt.Errorf("place a file: %w", err)
	}
	return v.dir.Sync()
}

// sealPieces writes the pieces and behind them the list of their hashes, and compares all of it
// with what p says.
func (v *Vault) sealPieces(w *os.File, tag gm.Digest, p exchange.Part, r io.Reader) error {
	if s, ok := r.(*staged); ok && s.digest != nil && s.digest.Part() == p {
		return v.resealPieces(w, tag, s)
	}
	d := attachment.NewDigest(v.engine)
	buf := make([]byte, exchange.PieceSize)
	for n := range p.Count() {
		b := buf[:p.Length(n)]
		if _, err := io.ReadFull(r, b); attachment.EndedEarly(err) {
			return attachment.Invalidf("the file ends before its size is reached")
		} else if err != nil {
			return err
		}
		d.Add(b)
		if d.Media != p.Type {
			return attachment.Invalidf("the file does not begin as %s does", p.Type)
		}
		if err := v.writePiece(w, tag, n, b); err != nil {
			return err
		}
	}
	if _, err := io.ReadFull(r, buf[:1]); !errors.Is(err, io.EOF) {
		return attachment.Invalidf("the file goes on behind its size")
	}
	if d.Part() != p {
		return attachment.Invalidf("the file has another hash than is said")
	}
	return v.writePiece(w, tag, p.Count(), d.Hashes)
}

// resealPieces is sealPieces for chunks that were hashed when they were staged. Their encryption authenticates them, so
// they are not hashed again, and several are converted at once.
func (v *Vault) resealPieces(w *os.File, tag gm.Digest, s *staged) error {
	reseal := func(_ context.Context, n int) ([]byte, error) {
		plain, err := s.piece(n)
		if err != nil {
			return nil, err
		}
		return v.sealPiece(tag, n, plain)
	}
	for sealed, err := range chunks.ReadAhead(context.Background(), 0, s.pieces, reseal) {
		if err != nil {
			return err
		}
		if err := writeSealed(w, sealed); err != nil {
			return err
		}
		if err := w.Sync(); err != nil { // while the next ones are converted
			return fmt.Errorf("place a file: %w", err)
		}
	}
	return v.writePiece(w, tag, s.pieces, s.digest.Hashes)
}

func (v *Vault) writePiece(w io.Writer, tag gm.Digest, n int, b []byte) error {
	sealed, err := v.sealPiece(tag, n, b)
	if err != nil {
		return err
	}
	return writeSealed(w, sealed)
}

func (v *Vault) sealPiece(tag gm.Digest, n int, b []byte) ([]byte, error) {
	sealed, err := v.keys.SealLocal(purposePart, canon.MustMarshal(piece{Format: 1, Tag: tag, Number: uint32(n)}), b)
	if err != nil {
		return nil, fmt.Errorf("place a file: %w", err)
	}
	return sealed, nil
}

// writeSealed writes a sealed piece after its length.
func writeSealed(w io.Writer, sealed []byte) error {
	err := binary.Write(w, binary.BigEndian, uint32(len(sealed)))
	if err == nil {
		_, err = w.Write(sealed)
	}
	if err != nil {
		return fmt.Errorf("place a file: %w", err)
	}
	return nil
}

// Piece returns one piece of a file of the subject's record of an item; the one behind the last
// is the list of the others' hashes.
func (v *Vault) Piece(s exchange.Subject, item exchange.Item, p exchange.Part, n int) ([]byte, error) {
	name, tag, err := v.partPlace(s, item, p)
	if err != nil {
		return nil, err
	}
	f, err := os.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: the vault has no such file", source.ErrNoRecord)
	}
	if err != nil {
		return nil, fmt.Errorf("read a file: %w", err)
	}
	defer f.Close()
	return v.pieceOf(f, tag, p, n)
}

// DropPart deletes a file of the subject's record of an item, if it is there.
func (v *Vault) DropPart(s exchange.Subject, item exchange.Item, p exchange.Part) error {
	name, _, err := v.partPlace(s, item, p)
	if err != nil {
		return err
	}
	if err := v.dir.Remove(name); err != nil {
		return fmt.Errorf("delete a file: %w", err)
	}
	return nil
}

// pieceOf finds a piece by the lengths of those before it.
func (v *Vault) pieceOf(f io.ReaderAt, tag gm.Digest, p exchange.Part, n int) ([]byte, error) {
	if n < 0 || n > p.Count() {
		return nil, attachment.Invalidf("the file has no piece %d", n)
	}
	var length [4]byte
	for at, i := int64(0), 0; ; i++ {
		if _, err := f.ReadAt(length[:], at); err != nil {
			return nil, fmt.Errorf("read a file: %w: %w", lookup.ErrDamaged, err)
		}
		size := binary.BigEndian.Uint32(length[:])
		if size > maxSealed {
			return nil, fmt.Errorf("read a file: %w", lookup.ErrDamaged)
		}
		if at += int64(len(length)); i < n {
			at += int64(size)
			continue
		}
		sealed := make([]byte, size)
		if _, err := f.ReadAt(sealed, at); err != nil {
			return nil, fmt.Errorf("read a file: %w: %w", lookup.ErrDamaged, err)
		}
		plain, err := v.keys.OpenLocal(purposePart, canon.MustMarshal(piece{Format: 1, Tag: tag, Number: uint32(n)}), sealed)
		if err != nil && !exchange.Is(err, exchange.Unavailable) {
			err = fmt.Errorf("%w: %w", lookup.ErrDamaged, err)
		}
		return plain, err
	}
}
