package client

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
)

// Verify checks, without trust in the node, that the entry of a receipt stands on the ledger: that
// a quorum of the witnesses has signed a tree which has it. members holds the key of each
// witness's signing certificate (all members, unless the sharing authority has named some), from
// the sharing authority and not from the node. An error
// of kind Integrity says that the node gives no proof; any other, that it could not be asked.
func (c *Client) Verify(ctx context.Context, r exchange.Receipt, members map[exchange.Dept]gm.PublicKey) error {
	p, err := c.Proof(ctx, r.Index)
	if err != nil {
		return err
	}
	if err := proven(gm.Emmansun(), r, p, members); err != nil {
		return &exchange.Error{Kind: exchange.Integrity, Code: exchange.CodeBinding, Op: "client.Verify", Msg: "the ledger does not prove the receipt",
			Hint: "keep the response and receipt, and report them to the sharing authority", Err: err}
	}
	return nil
}

func proven(e gm.Engine, r exchange.Receipt, p exchange.LedgerProof, members map[exchange.Dept]gm.PublicKey) error {
	hash := merkle.LeafHash(e, p.Leaf)
	if hex.EncodeToString(hash[:]) != r.LeafHash {
		return errors.New("the entry's hash does not match the receipt")
	}
	if err := checkLeaf(p.Leaf, r); err != nil {
		return err
	}
	note, err := checkpoint.Parse([]byte(p.Checkpoint))
	if err != nil {
		return err
	}
	if note.Origin != r.Origin {
		return fmt.Errorf("the proof is of the ledger %q", note.Origin)
	}
	path := make([]gm.Digest, len(p.Path))
	for i, h := range p.Path {
		if len(h) != gm.HashSize {
			return merkle.ErrProof
		}
		path[i] = gm.Digest(h)
	}
	if err := merkle.VerifyInclusion(e, hash, r.Index, note.Size, path, note.Root); err != nil {
		return err
	}
	keys := map[string]gm.PublicKey{}
	for dept, key := range members {
		keys[string(dept)] = key
	}
	_, err = checkpoint.Verify([]gm.Engine{e}, note, keys, checkpoint.Quorum(len(keys)))
	return err
}

// checkLeaf compares a receipt with the fields of a leaf that it repeats; ledger/FORMAT.md defines their keys. The
// other fields are skipped, so that the library can verify the entries of a newer node.
func checkLeaf(raw []byte, r exchange.Receipt) error {
	const committed = 1
	var leaf struct {
		Entry  []byte `cbor:"1,keyasint"`
		Time   int64  `cbor:"4,keyasint"`
		Result uint8  `cbor:"5,keyasint"`
	}
	if err := canon.UnmarshalKnown(raw, &leaf); err != nil {
		return err
	}
	var entry struct {
		ID     []byte        `cbor:"3,keyasint"`
		Author exchange.Dept `cbor:"4,keyasint"`
	}
	if err := canon.UnmarshalKnown(leaf.Entry, &entry); err != nil {
		return err
	}
	if leaf.Result != committed {
		return errors.New("the entry did not take effect")
	}
	if hex.EncodeToString(entry.ID) != r.Entry || entry.Author != r.Author || !time.UnixMilli(leaf.Time).Equal(r.Time) {
		return errors.New("the entry does not match the receipt")
	}
	return nil
}
