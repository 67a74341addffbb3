package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/node/internal/cluster"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

// ExportAs writes an evidence file of all entries of a range, up to the newest there is where its end is 0. With details, those that this department can open are in it. The
// export is recorded first.
func (n *Node) ExportAs(ctx context.Context, by admin.Principal, r verify.Range, details bool, w io.Writer) (x admin.Exported, err error) {
	if !n.cluster.Current() {
		return x, cluster.NotCurrent("node.Export")
	}
	if size := n.host.Ledger.Size(); r.First >= size || r.Next > size {
		return x, noEntry(ledger.ErrNotFound)
	}
	wait, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	if r.Next == 0 {
		err = n.host.Ledger.AwaitCheckpoint(wait, n.host.Ledger.Size())
	}
	whole, next, wholeErr := n.host.Ledger.Whole(wait, r.First, r.Next)
	if err = errors.Join(err, wholeErr); err != nil {
		return x, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "node.Export", Err: err,
			Msg: "no quorum of departments has cosigned a ledger with all of these entries", Hint: "try again when the other departments' nodes can be reached"}
	}
	r.Next = next
	x.Range = r
	sel := verify.Selection{}
	key, err := access{n: n}.certificates(ctx, &sel)
	if err != nil {
		return x, err
	}
	former, _, err := archived{n}.certificates(ctx)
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
	if err := n.view(ctx, by, "export", int(r.Entries()), map[string]string{"entry": entries}); err != nil {
		return x, err
	}
	detail := func(e ledger.Entry) ([]byte, error) {
		if !details || ctx.Err() != nil {
			return nil, ctx.Err()
		}
		raw, _, err := n.broker.Body(e.Author, e.ID)
		return raw, err
	}
	x.Details, err = verify.ExportRange(w, n.host.ID.Engine, key, verify.RangeSelection{Range: r, Exporter: n.host.Config.Department, Created: n.host.Clock(),
		Note: whole.Note, Edge: whole.Edge, Path: whole.Path, Certificates: sel.Certificates, Parts: verify.PartsOf(n.host.Store, r, detail),
		Rests: n.host.Ledger.Proving, Fact: func(index uint64) (exchange.LedgerProof, error) { return n.host.Ledger.Under(index, whole.Size) }})
	if errors.Is(err, ledger.ErrArchived) {
		err = noArchive(err)
	}
	return x, err
}
