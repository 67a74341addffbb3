// Package timestamp dates ledger entries with the time-stamps of an RFC 3161 authority.
//
// A node has a [Statement] stamped at intervals, and keeps the stamps in a [History]. Each statement covers a
// checkpoint and all earlier stamps. From the history it makes a [File] for one piece of evidence, which anyone can
// verify with the authority's root certificate. Section 12 of ../FORMAT.md specifies the bytes.
//
// The package uses no disk, network or clock.
package timestamp

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
)

const (
	domainStatement = "xinqiao/timestamp/v1"
	domainLeaf      = "xinqiao/timestamp-leaf/v1"
)

// A Statement is what an authority stamps. The authority sees only its hash.
type Statement struct {
	Checkpoint checkpoint.Checkpoint
	Number     uint64    // how many stamps came before it
	Earlier    gm.Digest // the root of the tree of those stamps
}

// Encode returns the stamped data.
func (s Statement) Encode() []byte {
	earlier := base64.StdEncoding.EncodeToString(s.Earlier[:])
	return gm.Preimage(domainStatement, fmt.Appendf(s.Checkpoint.Body(), "%d\n%s\n", s.Number, earlier))
}

// ParseStatement reads what Encode writes, and refuses every other spelling.
func ParseStatement(data []byte) (Statement, error) {
	malformed := errors.New("the statement is malformed")
	lines := strings.SplitAfterN(string(bytes.TrimPrefix(data, gm.Preimage(domainStatement, nil))), "\n", 5)
	if len(lines) != 5 {
		return Statement{}, malformed
	}
	head, headErr := checkpoint.ParseBody([]byte(strings.Join(lines[:3], "")))
	number, numberErr := strconv.ParseUint(strings.TrimSpace(lines[3]), 10, 64)
	earlier, earlierErr := base64.StdEncoding.DecodeString(lines[4])
	if errors.Join(headErr, numberErr, earlierErr) != nil || len(earlier) != gm.HashSize {
		return Statement{}, malformed
	}
	s := Statement{Checkpoint: head, Number: number, Earlier: gm.Digest(earlier)}
	if !bytes.Equal(s.Encode(), data) {
		return Statement{}, malformed
	}
	return s, nil
}

// leafHash returns the hash by which later statements cover a stamp.
func leafHash(e gm.Engine, statement, token []byte) gm.Digest {
	leaf := binary.BigEndian.AppendUint32(nil, uint32(len(statement)))
	leaf = append(append(leaf, statement...), token...)
	return merkle.LeafHash(e, gm.Preimage(domainLeaf, leaf))
}
