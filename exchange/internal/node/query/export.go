package query

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

// Export writes an evidence file of all entries of a range, up to the newest there is where its end is 0. With details, those that this department can open are in it. The
// export is recorded first.
func (l *Ledger) Export(ctx context.Context, by admin.Principal, r verify.Range, details bool, w io.Writer) (x admin.Exported, err error) {
	if !l.cluster.CaughtUp() {
		return x, cluster.NotCaughtUp("node.Export")
	}
	l.cluster.Refresh(ctx)
	if size := l.host.Ledger.Size(); r.First >= size || r.Next > size {
		return x, NoEntry(ledger.ErrNotFound)
	}
	var partial verify.Partial
	if details {
		if partial, err = l.lackingDetails(ctx); err != nil {
			return x, err
		}
	}
	var whole ledger.Whole
	var next uint64
	history, err := l.withHistory(ctx, func() (_ []byte, err error) {
		whole, next, err = l.cosignedRange(ctx, r)
		return whole.Note, err
	})
	if err != nil {
		return x, err
	}
	r.Next = next
	x.Range = r
	sel := verify.Selection{}
	key, err := Reader{query: l}.certificates(ctx, &sel)
	if err != nil {
		return x, err
	}
	former, _, err := archived{l}.certificates(ctx)
	if err != nil {
		return x, err
	}
	for _, der := range former {
		if who, err := cert.Inspect(der); err == nil {
			sel.Certificates = append(sel.Certificates, verify.Certificate{Dept: exchange.Dept(who.Dept), DER: der, Key: who.Key})
		}
	}
	entries := fmt.Sprint(r.First)
	if r.Entries() > 1 {
		entries += fmt.Sprintf(" – %d", r.Next-1)
	}
	if err := l.RecordView(ctx, by, "export", int(r.Entries()), map[string]string{"entry": entries}); err != nil {
		return x, err
	}
	detail := func(e ledger.Entry) ([]byte, error) {
		l.host.Priority.Yield(ctx)
		if !details || ctx.Err() != nil {
			return nil, ctx.Err()
		}
		raw, _, err := l.services.Member.Body(e.Author, e.ID)
		return raw, err
	}
	x.Details, err = verify.ExportRange(w, l.host.ID.Engine, key, verify.RangeSelection{Range: r, Exporter: l.host.Config.Department, Created: l.host.Clock(),
		Note: whole.Note, Edge: whole.Edge, Path: whole.Path, Certificates: sel.Certificates, Parts: verify.PartsOf(l.host.Store, r, detail),
		Membership: history, Partial: partial, Rests: l.proving,
		Fact: func(index uint64) (exchange.LedgerProof, error) { return l.host.Ledger.Under(index, whole.Size) }})
	if errors.Is(err, ledger.ErrArchived) {
		err = noArchive(err)
	}
	return x, err
}

// cosignedRange waits for a checkpoint that covers a range, and returns its proof and the range's end.
func (l *Ledger) cosignedRange(ctx context.Context, r verify.Range) (whole ledger.Whole, next uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	if r.Next == 0 {
		err = l.host.Ledger.AwaitCheckpoint(ctx, l.host.Ledger.Size())
	}
	whole, next, wholeErr := l.host.Ledger.Whole(ctx, r.First, r.Next)
	if err = errors.Join(err, wholeErr); err != nil {
		return whole, 0, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "node.Export",
			Err: err, Msg: "not all of these entries are cosigned by a quorum yet",
			Hint: "retry when the other nodes are reachable"}
	}
	return whole, next, nil
}

// proving lists the leaves that show what a decision rested on.
func (l *Ledger) proving(a *ledger.Access, b ledger.Body) ([]uint64, error) {
	return decision.Proving(l.host.ID.Engine, l.host.Ledger, a, b)
}
