package review

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/ledger"
)

// An Opening is what a commitment on the ledger covers.
type Opening struct {
	Salt   gm.Digest        `cbor:"1,keyasint"`
	Signed []signing.Signed `cbor:"2,keyasint"`
}

// Commitment returns the digest for the ledger.
func (o Opening) Commitment(e gm.Engine) gm.Digest {
	return gm.Commit(e, ledger.DomainVerdict, o.Salt[:], canon.MustMarshal(o.Signed))
}

// Proves reports whether the opening matches a commitment and has only valid signatures of the statement, made with
// the keys that the ledger lists for this department's administrators.
func (o Opening) Proves(ctx context.Context, p *local.Member, commitment gm.Digest, s signing.Statement) (bool, error) {
	known, err := administrators(ctx, p, p.Self)
	if err != nil {
		return false, err
	}
	for _, signed := range o.Signed {
		listed := slices.ContainsFunc(known, func(a exchange.Administrator) bool {
			return a.ID == signed.Signer && a.Key == signed.Key
		})
		if !listed || !bytes.Equal(signed.Statement, s.Encode()) || signed.Verify(p.Engine) != nil {
			return false, nil
		}
	}
	return len(o.Signed) > 0 && o.Commitment(p.Engine) == commitment, nil
}

// administrators returns those whom the ledger lists for a department, former ones included.
func administrators(ctx context.Context, p *local.Member, dept exchange.Dept) ([]exchange.Administrator, error) {
	fact, err := p.Fact(ctx, ledger.FactMember, string(dept))
	if err != nil || fact == nil {
		return nil, err
	}
	return p.Ledger.Administrators(fact)
}

// checked returns a case with the opening of its commitment, compared with the ledger entry if that is possible.
func (c *Cases) checked(ctx context.Context, r *record) (exchange.Review, error) {
	out := r.public()
	opening, kept := r.opening()
	if !kept {
		return out, nil
	}
	out.Commitment.Salt, out.Commitment.Signed = opening.Salt[:], canon.MustMarshal(opening.Signed)
	if r.Version == 0 {
		return out, nil
	}
	leaf, entry, err := c.member.EntryAt(r.Version - 1)
	if errors.Is(err, ledger.ErrArchived) {
		return out, nil
	} else if err != nil && !errors.Is(err, ledger.ErrNotFound) {
		return out, err
	}
	out.Commitment.State = exchange.CommitmentMismatch
	if f := entry.Fact; f == nil || f.Type != ledger.FactVerdict || entry.Author != c.member.Self ||
		leaf.Result != ledger.Committed {
		return out, nil
	}
	ok, err := opening.Proves(ctx, c.member, entry.Fact.Commitment, c.verdictStatement(r))
	if ok {
		out.Commitment.State = exchange.CommitmentVerified
	}
	return out, err
}

// commitVerdicts appends the pending commitments.
func (c *Cases) commitVerdicts(ctx context.Context) error {
	if !c.committing.TryLock() {
		return nil
	}
	defer c.committing.Unlock()
	for {
		pending, err := c.find((*record).awaitsCommit)
		if err != nil || len(pending) == 0 {
			return err
		}
		head, err := c.member.Fact(ctx, ledger.FactVerdict, string(c.member.Self))
		if err != nil {
			return err
		}
		// Recognising the newest commitment on the ledger also covers a crash just after its append.
		i := slices.IndexFunc(pending, func(r *record) bool { return head != nil && r.Commitment == head.Commitment })
		if i >= 0 {
			err = c.update(pending[i].ID, func(r *record) { r.Version = head.Version })
		} else {
			err = c.cfg.Append(ctx, &ledger.FactChange{Type: ledger.FactVerdict, Key: string(c.member.Self),
				Action: ledger.Set, Commitment: pending[len(pending)-1].Commitment, Replaces: head.Ref().Version})
		}
		if err != nil {
			return err
		}
	}
}
