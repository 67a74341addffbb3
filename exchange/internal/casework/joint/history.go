package joint

import (
	"context"
	"encoding/hex"
	"errors"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/ledger/merkle"
)

const (
	domainLink   = "xinqiao/progress/v1"
	typeProgress = "progress"
	// maxLinks bounds the history of a case, far above what reports of real work amount to.
	maxLinks = 2000
)

// A link is one change in the history of a joint case. The lead signs it.
type link struct {
	Previous gm.Digest     `cbor:"1,keyasint"` // SM3 of the signed link before it; random in the first
	At       int64         `cbor:"2,keyasint"` // Unix ms
	Step     string        `cbor:"3,keyasint,omitempty"`
	State    string        `cbor:"4,keyasint"`
	Result   string        `cbor:"5,keyasint,omitempty"`
	Reason   string        `cbor:"6,keyasint,omitempty"`
	By       exchange.Dept `cbor:"7,keyasint"`
	Report   []byte        `cbor:"8,keyasint,omitempty"` // the message that By signed, if By is not the lead
	Case     exchange.Case `cbor:"9,keyasint"`
}

func (j *Coordinator) appendLink(r *casefile.Record, l link) error {
	if reported := l.Reason != "" || l.State == string(cases.Accepted); reported && len(r.History) >= maxLinks {
		return casefile.Invalid("", "close the case", "the history has reached its limit of %d entries", maxLinks)
	}
	l.Previous, l.At, l.Case = local.Nonce(), j.member.Clock().UnixMilli(), r.Number
	if len(r.History) > 0 {
		l.Previous = j.head(r)
	}
	signed, err := j.sign(domainLink, l)
	if err != nil {
		return err
	}
	r.History, r.Pending.Linked = append(r.History, signed), true
	r.Emit(exchange.EventCaseProgress)
	return nil
}

func (j *Coordinator) head(r *casefile.Record) gm.Digest {
	return j.member.Engine.Sum(r.History[len(r.History)-1])
}

// ReportHistory returns the history of a case for the API, with its proof if it has one.
func (j *Coordinator) ReportHistory(r *casefile.Record) (list []cases.Link, proof *cases.Anchor, err error) {
	for _, signed := range r.History {
		var l link
		if _, err := decision.ReadSigned(signed, &l); err != nil {
			return nil, nil, err
		}
		hash := j.member.Engine.Sum(signed)
		list = append(list, cases.Link{At: local.FromMillis(l.At), Step: l.Step, State: l.State, Result: l.Result,
			Reason: l.Reason, By: l.By, Hash: hex.EncodeToString(hash[:]), Signed: signed})
	}
	if a := r.Anchor; a != nil {
		proof = &cases.Anchor{Links: a.Links, Index: a.Index, Position: a.Position, Size: a.Size, Path: []string{}}
		for _, node := range a.Path {
			proof.Path = append(proof.Path, hex.EncodeToString(node[:]))
		}
	}
	return list, proof, nil
}

// Anchor records one statement that commits to every history that changed before today. After that, the lead cannot
// rewrite or backdate those links unnoticed.
func (j *Coordinator) Anchor(ctx context.Context) error {
	var ids []ledger.ID
	today := casefile.Midnight(j.member.Clock())
	err := j.unanchored.EachSince(time.Time{}, func(key []byte, since time.Time) error {
		if !since.Before(today) {
			return records.ErrStop
		}
		if len(key) == len(ledger.ID{}) {
			ids = append(ids, ledger.ID(key))
		}
		return nil
	})
	if err != nil || len(ids) == 0 {
		return err
	}
	tree, lengths := merkle.New(j.member.Engine), make([]int, len(ids))
	for i, id := range ids {
		r, err := j.store.Load(id)
		if err != nil {
			return err
		}
		head := j.head(r)
		tree.Append(merkle.LeafHash(j.member.Engine, head[:]))
		lengths[i] = len(r.History)
	}
	root, err := tree.RootAt(tree.Size())
	if err != nil {
		return err
	}
	index, err := j.recordProgress(ctx, root)
	if err != nil {
		return err
	}
	var errs []error
	for i, id := range ids {
		a := casefile.Anchor{Links: lengths[i], Index: index, Position: uint64(i), Size: tree.Size()}
		if a.Path, err = tree.Inclusion(a.Position, a.Size); err == nil {
			err = j.keepAnchor(id, a)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

func (j *Coordinator) recordProgress(ctx context.Context, root gm.Digest) (index uint64, err error) {
	id := ledger.NewID()
	err = j.member.Append(ctx, "casework.Anchor", ledger.Entry{Suite: gm.Suite, Kind: ledger.KindStatement, ID: id,
		Author: j.member.Self, Origin: j.member.Clock().UnixMilli(),
		Statement: &ledger.Statement{Type: typeProgress, Commitment: root}})
	if err != nil {
		return 0, err
	}
	receipt, _, err := j.member.Receipt(ctx, j.member.Self, id)
	return receipt.Index, err
}

func (j *Coordinator) keepAnchor(id ledger.ID, a casefile.Anchor) error {
	defer j.store.Lock(id)()
	r, err := j.store.Load(id)
	if err != nil {
		return err
	}
	r.Anchor = &a
	if len(r.History) > a.Links {
		return j.store.Commit(r, j.unanchored.Set(id[:], j.member.Clock()))
	}
	return j.store.Commit(r, j.unanchored.Unset(id[:]))
}
