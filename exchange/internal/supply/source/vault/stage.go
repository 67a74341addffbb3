package vault

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/attachment"
)

const (
	purposeStage = "xinqiao/vault-stage/v1"
	suffixStage  = ".stage.tmp" // as what no backup has
)

// stagePlace returns where a piece of a file lies that is not whole yet, and its additional data.
func (v *Vault) stagePlace(id [16]byte, n int) (name string, aad []byte, err error) {
	tag, err := v.keys.LocalTag(purposeStage, id[:])
	return v.dir.Path(fmt.Sprintf("%s-%d%s", hex.EncodeToString(tag[:]), n, suffixStage)), canon.MustMarshal(piece{Format: 1, Tag: tag, Number: uint32(n)}), err
}

// Stage keeps a piece of a file until it is whole, sealed as everything here. A file of which no
// type is taken is ErrInvalid with its first piece.
func (v *Vault) Stage(id [16]byte, n int, b []byte) error {
	if n == 0 && attachment.TypeOf(b) == "" {
		return attachment.Invalidf("the file is no PDF, OFD, PNG or JPEG file")
	}
	name, aad, err := v.stagePlace(id, n)
	if err != nil {
		return err
	}
	digest := v.uploads.take(id)
	if n == 0 {
		digest = &stagedDigest{digest: attachment.NewDigest(v.engine)}
	}
	if !digest.extendsWith(n, b) {
		return v.writeStaged(name, aad, b)
	}
	digest.addLater(b)
	if err := v.writeStaged(name, aad, b); err != nil {
		return err
	}
	v.uploads.put(id, digest, name)
	return nil
}

func (v *Vault) writeStaged(name string, aad, b []byte) error {
	sealed, err := v.keys.SealLocal(purposeStage, aad, b)
	if err == nil {
		err = v.dir.Replace(name, sealed)
	}
	if err != nil {
		return fmt.Errorf("keep a piece: %w", err)
	}
	return nil
}

// Staged reads the pieces one behind the other.
func (v *Vault) Staged(id [16]byte, pieces int) io.Reader {
	s := &staged{v: v, id: id, pieces: pieces}
	if digest := v.uploads.get(id); digest.covers(pieces) {
		s.digest = digest.result()
	}
	return s
}

// Describe says what a file is.
func (v *Vault) Describe(r io.Reader) (exchange.Part, error) {
	if s, ok := r.(*staged); ok && s.digest != nil {
		return s.digest.Part(), nil
	}
	return attachment.Describe(v.engine, r)
}

// Unstage deletes the pieces that are there.
func (v *Vault) Unstage(id [16]byte, pieces int) error {
	v.uploads.take(id)
	for n := range pieces {
		name, _, err := v.stagePlace(id, n)
		if err == nil {
			err = v.dir.Remove(name)
		}
		if err != nil {
			return fmt.Errorf("delete a piece: %w", err)
		}
	}
	return nil
}

// staged has one piece in memory at a time.
type staged struct {
	v      *Vault
	id     [16]byte
	pieces int
	digest *attachment.Digest // of all pieces, if it is known and nothing has been read
	next   int
	now    bytes.Reader
}

func (s *staged) Read(b []byte) (int, error) {
	s.digest = nil
	for s.now.Len() == 0 {
		if s.next == s.pieces {
			return 0, io.EOF
		}
		plain, err := s.piece(s.next)
		if err != nil {
			return 0, err
		}
		s.now.Reset(plain)
		s.next++
	}
	return s.now.Read(b)
}

func (s *staged) piece(n int) ([]byte, error) {
	name, aad, err := s.v.stagePlace(s.id, n)
	if err != nil {
		return nil, err
	}
	sealed, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) { // after a restore
		return nil, attachment.Invalidf("piece %d is gone: send all of it again", n)
	}
	if err != nil {
		return nil, fmt.Errorf("read a piece: %w", err)
	}
	plain, err := s.v.keys.OpenLocal(purposeStage, aad, sealed)
	if err != nil {
		return nil, fmt.Errorf("read a piece: %w", asDamage(err))
	}
	return plain, nil
}
