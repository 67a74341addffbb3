package timestamp

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/ledger/checkpoint"
)

// The limits of a stamp file.
const (
	MaxFileSize = 4 << 20 // bytes
	maxStamps   = 256

	maxProof = 65 // hashes, for any tree whose size has 64 bits
)

const format = "xinqiao-timestamp/1"

// ErrFormat reports bytes that are not a stamp file.
var ErrFormat = errors.New("not a stamp file")

// A File dates the entries of one checkpoint, as far as its first stamp covers them.
type File struct {
	Checkpoint checkpoint.Checkpoint // of the evidence
	Stamps     []Stamp               // the one that dates the evidence, then its renewals
}

// A Stamp is a statement with the authority's token for it.
type Stamp struct {
	Statement Statement
	Token     []byte // a TimeStampToken of RFC 3161, DER
	// Proof links the stamp to what comes before it in the file. In the first stamp it is the consistency proof between
	// the two checkpoints. In a renewal it is the inclusion proof of the previous stamp.
	Proof []gm.Digest
}

type fileJSON struct {
	Format     string      `json:"format"`
	Checkpoint string      `json:"checkpoint"`
	Stamps     []stampJSON `json:"stamps"`
}

type stampJSON struct {
	Statement []byte `json:"statement"`
	Token     []byte `json:"token"`
	Proof     []byte `json:"proof"` // the hashes, concatenated
}

func (f *File) toJSON() fileJSON {
	out := fileJSON{Format: format, Checkpoint: string(f.Checkpoint.Body())}
	for _, s := range f.Stamps {
		proof := []byte{}
		for _, hash := range s.Proof {
			proof = append(proof, hash[:]...)
		}
		out.Stamps = append(out.Stamps, stampJSON{Statement: s.Statement.Encode(), Token: s.Token, Proof: proof})
	}
	return out
}

// Encode returns the bytes of the file.
func (f *File) Encode() []byte {
	data, _ := json.MarshalIndent(f.toJSON(), "", "  ") // texts and bytes always encode
	return append(data, '\n')
}

// Parse reads a stamp file, and verifies nothing. Its errors wrap ErrFormat.
func Parse(data []byte) (*File, error) {
	f, err := parse(data)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFormat, err)
	}
	return f, nil
}

func parse(data []byte) (*File, error) {
	if len(data) > MaxFileSize {
		return nil, fmt.Errorf("it is larger than %d MiB", MaxFileSize>>20)
	}
	data = bytes.TrimPrefix(data, []byte("\ufeff"))
	var in fileJSON
	if err := json.Unmarshal(data, &in); err != nil {
		return nil, fmt.Errorf("read its JSON: %w", err)
	}
	if in.Format != format {
		return nil, fmt.Errorf("its format is %.40q, and this version reads %q", in.Format, format)
	}
	if len(in.Stamps) == 0 || len(in.Stamps) > maxStamps {
		return nil, fmt.Errorf("it has %d stamps, want 1 to %d", len(in.Stamps), maxStamps)
	}
	head, err := checkpoint.ParseBody([]byte(in.Checkpoint))
	if err != nil {
		return nil, err
	}
	f := &File{Checkpoint: head}
	for i, s := range in.Stamps {
		stamp, err := s.parse()
		if err != nil {
			return nil, fmt.Errorf("stamp %d: %w", i+1, err)
		}
		f.Stamps = append(f.Stamps, stamp)
	}
	if !sameJSON(data, f.Encode()) {
		return nil, errors.New("a field is unknown, repeated, missing or out of order")
	}
	return f, nil
}

func (in stampJSON) parse() (Stamp, error) {
	statement, err := ParseStatement(in.Statement)
	if err != nil {
		return Stamp{}, err
	}
	if len(in.Token) == 0 {
		return Stamp{}, errors.New("the token is missing")
	}
	if len(in.Proof)%gm.HashSize != 0 || len(in.Proof) > maxProof*gm.HashSize {
		return Stamp{}, fmt.Errorf("the proof is not a list of at most %d hashes", maxProof)
	}
	s := Stamp{Statement: statement, Token: in.Token}
	for hash := range slices.Chunk(in.Proof, gm.HashSize) {
		s.Proof = append(s.Proof, gm.Digest(hash))
	}
	return s, nil
}

// sameJSON compares two documents token by token, so that a file still counts after a tool has indented it or changed
// its escapes. Other tools must not be able to read other values from a file than the verifier does.
func sameJSON(a, b []byte) bool {
	left := json.NewDecoder(bytes.NewReader(a))
	right := json.NewDecoder(bytes.NewReader(b))
	for {
		x, leftErr := left.Token()
		y, rightErr := right.Token()
		if x != y || leftErr != nil || rightErr != nil {
			return leftErr == io.EOF && rightErr == io.EOF
		}
	}
}
