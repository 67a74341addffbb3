package query

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"sort"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/ledger"
	"xinqiao/ledger/audit"
	"xinqiao/ledger/verify"
)

// Disclose writes the ledger since a time, up to the newest cosigned tree head, with the
// details that this department holds, sealed to the authority. That it was done is recorded
// first, where everybody sees it. The entry before the time and that record are in it: they
// show that nothing between them is missing.
func (l *Ledger) Disclose(ctx context.Context, by admin.Principal, since time.Time, w io.Writer) (d admin.Disclosed, err error) {
	if !l.cluster.CaughtUp() {
		return d, cluster.NotCaughtUp("node.Disclose")
	}
	d = admin.Disclosed{Department: l.host.Config.Department, Next: l.host.Ledger.Size()}
	d.First = uint64(sort.Search(int(d.Next), func(i int) bool {
		leaf, _, readErr := l.leaf(uint64(i))
		if readErr != nil {
			err = readErr
		}
		return !leaf.At().Before(since)
	}))
	if err != nil {
		return d, err
	}
	d.First -= min(d.First, 1)
	if err := l.eachDetail(ctx, &d, nil, func(ledger.Entry, audit.Disclosed) error { return nil }); err != nil {
		return d, err
	}
	if err := l.RecordView(ctx, by, "export", d.Details, map[string]string{"disclosed": since.UTC().Format(time.RFC3339)}); err != nil {
		return d, err
	}
	var h audit.Head
	if d.Next, h, err = l.disclosureHead(ctx, d.First); err != nil {
		return d, err
	}
	var sel verify.Selection
	key, err := Reader{query: l}.certificates(ctx, &sel)
	if err != nil {
		return d, err
	}
	h.Signer = l.host.ID.Engine.Sum(sel.Certificates[0].DER)
	for _, c := range sel.Certificates {
		h.Certificates = append(h.Certificates, c.DER)
	}
	to, err := l.host.AuthorityKey()
	if err != nil {
		return d, err
	}
	sealer, err := envelope.NewSealer(l.host.ID.Engine, rand.Reader, to)
	if err != nil {
		return d, err
	}
	out, err := audit.NewWriter(l.host.ID.Engine, w, h)
	if err == nil {
		err = l.eachDetail(ctx, &d, sealer, func(e ledger.Entry, x audit.Disclosed) error {
			return l.putWithTable(out, sealer, e, x)
		})
	}
	if err == nil {
		err = out.Sign(key)
	}
	return d, err
}

// putWithTable writes a leaf and, if it has delivered a table, this department's index of the table.
func (l *Ledger) putWithTable(out *audit.Writer, to *envelope.Sealer, e ledger.Entry, x audit.Disclosed) error {
	if len(x.Detail) == 0 {
		return out.Put(x)
	}
	parts, err := l.services.Deliveries.Disclose(e.Author, e.ID)
	if err != nil {
		return err
	}
	x.TableParts = uint32(len(parts))
	if err := out.Put(x); err != nil {
		return err
	}
	for _, part := range parts {
		sealed, err := to.Seal(ledger.BodyContext(e.ID), canon.MustMarshal(part))
		if err != nil {
			return err
		}
		if err := out.PutTablePart(sealed); err != nil {
			return err
		}
	}
	return nil
}

// disclosureHead returns a cosigned tree head that has all that is recorded by now.
func (l *Ledger) disclosureHead(ctx context.Context, first uint64) (size uint64, h audit.Head, err error) {
	wait, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	if err := l.host.Ledger.AwaitCheckpoint(wait, l.host.Ledger.Size()); err != nil {
		return 0, h, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "node.Disclose", Err: err,
			Msg:  "the latest entries are not cosigned by a quorum yet; nothing was disclosed",
			Hint: "retry when the other nodes are reachable"}
	}
	h = audit.Head{Dept: l.host.Config.Department, First: first, Created: l.host.Clock().Unix()}
	if size, h.Note, h.Membership, err = l.newestHead(ctx); err != nil {
		return 0, h, err
	}
	h.Edge, err = l.host.Ledger.Edge(first)
	return size, h, err
}

// eachDetail goes through the entries that are disclosed, and counts the details. With a
// sealer they are sealed by it: the authority's key may be another than when they were made,
// and the one who made them may have sealed them to nobody.
func (l *Ledger) eachDetail(ctx context.Context, d *admin.Disclosed, to *envelope.Sealer,
	do func(ledger.Entry, audit.Disclosed) error) error {
	d.Details = 0
	for at := d.First; at < d.Next; at++ {
		raw, err := l.host.Ledger.Leaf(at)
		if err != nil {
			return err
		}
		_, e, err := ledger.DecodeLeaf(raw)
		if err != nil {
			return err
		}
		x := audit.Disclosed{Leaf: raw}
		if e.Access != nil {
			if x.Detail, err = l.detail(e, to); err != nil {
				return err
			}
			by, _, err := l.host.Ledger.Erased(e.Author, e.ID)
			if err != nil {
				return err
			}
			if len(x.Detail) == 0 && by >= d.Next {
				x.Erased = by
			}
		}
		if len(x.Detail) > 0 {
			d.Details++
		}
		if err := errors.Join(ctx.Err(), do(e, x)); err != nil {
			return err
		}
	}
	return nil
}

// detail returns the sealed detail of an access, nil when it is not here or was erased.
func (l *Ledger) detail(e ledger.Entry, to *envelope.Sealer) ([]byte, error) {
	sealed, ok, err := l.services.Member.SealedBody(e.Author, e.ID)
	if err != nil || !ok {
		return nil, err
	}
	if to == nil {
		return sealed, nil
	}
	raw, ok, err := l.services.Member.Body(e.Author, e.ID)
	switch {
	case exchange.Is(err, exchange.Unavailable): // the keys are away
		return nil, err
	case err != nil:
		l.host.Log.Warn("failed to decrypt a detail; it is disclosed unchecked", "entry", e.ID.String(), "err", err)
		return sealed, nil
	case !ok: // erased a moment ago
		return nil, nil
	}
	return to.Seal(ledger.BodyContext(e.ID), raw)
}

// NewAudit begins an audit of what departments disclose to the authority.
func NewAudit(t verify.Trust, e gm.Engine, open audit.Opener) *audit.Audit {
	started := audit.New(t, e, open, func(a *ledger.Access, d ledger.Body, by audit.Signed) error {
		return decision.Asked(e, t.Origin, a, d, by)
	})
	started.Identifiers = normalize.MentionKeys
	return started
}
