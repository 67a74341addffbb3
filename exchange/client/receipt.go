package client

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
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
	leaf, entry, err := ledger.DecodeLeaf(p.Leaf)
	if err != nil {
		return err
	}
	hash := merkle.LeafHash(e, p.Leaf)
	if hex.EncodeToString(hash[:]) != r.LeafHash || entry.ID.String() != r.Entry || entry.Author != r.Author || !leaf.At().Equal(r.Time) || leaf.Result != ledger.Committed {
		return errors.New("the entry does not match the receipt")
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
