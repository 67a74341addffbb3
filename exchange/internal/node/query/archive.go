package query

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/citizen/public"
	"xinqiao/ledger"
	"xinqiao/ledger/archive"
	"xinqiao/ledger/verify"
	"xinqiao/policy/profile"
)

// keeps reports whether this node goes on keeping a leaf at a time.
func (l *Ledger) keeps(law profile.Profile, now time.Time, index uint64, raw []byte) (bool, error) {
	leaf, e, err := ledger.DecodeLeaf(raw)
	if err != nil {
		return false, err
	}
	if public.ReadsStatement(e) {
		return true, nil
	}
	switch e.Kind {
	case ledger.KindFact, ledger.KindErase: // decisions rest on them, and what people are shown
		return true, nil
	case ledger.KindView, ledger.KindClock:
		return now.Before(l.host.Config.Retention.LogsUntil(law, leaf.At())) || l.membership.Needs(index), nil
	case ledger.KindAccess:
		if !now.Before(l.host.Config.Retention.RecordsUntil(law, leaf.At())) {
			return l.broker.Holds(e)
		}
	}
	return now.Before(l.host.Config.Retention.RecordsUntil(law, leaf.At())), nil
}

// Prune lets go of entries whose time of retention is over now, where an archive has them: it is
// read and held to what this node has sealed first. It returns the shards that got smaller, also
// with an error.
func (l *Ledger) Prune(ctx context.Context, now time.Time) (done []admin.Pruned, err error) {
	done = []admin.Pruned{}
	if err := l.awaitWhole(ctx, "node.Prune"); err != nil { // the membership history must have seen every entry
		return done, err
	}
	law, err := l.services.Member.Law(ctx)
	if err != nil {
		return done, err
	}
	for _, sh := range l.host.Store.Shards() {
		kept, err := l.host.Store.Prune(ctx, sh.Number, func(index uint64, leaf []byte) (bool, error) {
			return l.keeps(law, now, index, leaf)
		})
		if err != nil {
			return done, fmt.Errorf("prune entries %d to %d: %w", sh.First, sh.Next-1, err)
		}
		if kept < sh.Kept {
			p := admin.Pruned{Sealed: sh, Before: sh.Kept}
			p.Kept = kept
			done = append(done, p)
			l.host.Log.Info("pruned archived entries", "first", sh.First, "next", sh.Next, "kept", kept)
		}
	}
	return done, nil
}

// Archived is the running node's ledger towards whoever archives it.
func (l *Ledger) Archived() archive.Source { return archived{l} }

type archived struct{ query *Ledger }

var _ archive.Source = archived{}

// State implements archive.Source.
func (a archived) State(ctx context.Context) (st archive.State, err error) {
	st.Sealed = a.query.host.Store.Shards()
	if _, st.Note, st.Membership, err = a.query.newestHead(ctx); err != nil {
		return st, err
	}
	certs, _, err := a.certificates(ctx)
	if err != nil {
		return st, err
	}
	st.Certificates = archive.EncodeCertificates(certs)
	if path := a.query.host.Config.CRL; path != "" {
		if st.Revoked, err = os.ReadFile(path); err == nil {
			st.Revoked, err = cert.ToPEM(st.Revoked)
		}
		if err != nil {
			return st, err
		}
	}
	return st, nil
}

// certificates returns every signing certificate that the ledger has ever had, and the entries
// about certificates, withdrawals too.
func (a archived) certificates(ctx context.Context) (certs [][]byte, entries []uint64, err error) {
	if err := a.query.awaitWhole(ctx, "node.Archived"); err != nil {
		return nil, nil, err
	}
	certs = [][]byte{a.query.host.ID.Anchors.AuthoritySignDER}
	for _, kind := range []string{ledger.FactCert.String(), ledger.FactCert.String() + "-withdrawn"} {
		q := exchange.LedgerQuery{Kind: kind}
		for more := true; more; more = q.Page.Cursor != "" {
			var rows []exchange.LedgerRow
			if rows, q.Page.Cursor, err = a.query.index.Search(q); err != nil {
				return nil, nil, err
			}
			for _, row := range rows {
				entries = append(entries, row.Index)
				_, e, err := a.query.leaf(row.Index)
				if err != nil {
					return nil, nil, err
				}
				if e.Fact.Action != ledger.Set {
					continue
				}
				set, err := ledger.DecodeCerts(e.Fact.Content)
				if err != nil {
					return nil, nil, err
				}
				certs = append(certs, set.Sign)
			}
		}
	}
	slices.Sort(entries)
	return distinct(certs), entries, nil
}

// distinct drops what stands twice; the first stays.
func distinct(certs [][]byte) (out [][]byte) {
	seen := map[string]bool{}
	for _, der := range certs {
		if !seen[string(der)] {
			seen[string(der)] = true
			out = append(out, der)
		}
	}
	return out
}

// Shard implements archive.Source.
func (a archived) Shard(ctx context.Context, number uint64, w io.Writer) error {
	return a.query.host.Store.CopyShard(ctx, number, w)
}

// Evidence implements archive.Source. No detail is in it.
func (a archived) Evidence(ctx context.Context, number uint64, w io.Writer) error {
	all := a.query.host.Store.Shards()
	if number >= uint64(len(all)) {
		return fmt.Errorf("there is no shard %d", number)
	}
	sh := all[number]
	certs, entries, err := a.certificates(ctx)
	if err != nil {
		return err
	}
	entries = slices.DeleteFunc(entries, func(i uint64) bool { return i >= sh.Next })
	entries = append(entries, sh.Next-1)
	at, signed := sh.First, map[gm.Digest]bool{}
	err = ledger.EachFrame(a.query.host.Store, sh.First, sh.Next, func(f ledger.Carried) error {
		_, body, err := ledger.DecodeFrameRecord(f.Record)
		if err == nil && !signed[body.Cert] {
			signed[body.Cert] = true
			entries = append(entries, at)
		}
		at += uint64(len(f.Leaves))
		a.query.host.Priority.Yield(ctx)
		return errors.Join(err, ctx.Err())
	})
	if err != nil {
		return err
	}
	slices.Sort(entries)
	sel := verify.Selection{Exporter: a.query.host.Config.Department, Created: a.query.host.Clock()}
	for _, at := range slices.Compact(entries) {
		p, err := Reader{query: a.query}.Proof(ctx, at)
		if err != nil {
			return err
		}
		sel.Proofs = append(sel.Proofs, p)
	}
	file, err := Reader{query: a.query}.pack(ctx, sel, certs, a.query.newestHead)
	if err == nil {
		_, err = w.Write(file)
	}
	return err
}

// Hashes implements archive.Source.
func (a archived) Hashes(ctx context.Context, from, to uint64, w io.Writer) error {
	out := bufio.NewWriterSize(w, 1<<16)
	err := a.query.host.Ledger.LeafHashes(from, to, func(h gm.Digest) error {
		_, err := out.Write(h[:])
		return errors.Join(err, ctx.Err())
	})
	return errors.Join(err, out.Flush())
}

// noArchive tells a caller that an entry is out of reach.
func noArchive(err error) error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeArchived, Op: "node.ledger",
		Msg:  "the entry is in an archive that this node cannot read",
		Hint: "have the node's administrator mount the configured archive and restart the node", Err: err}
}

// gapAfter tells a log platform what it would miss, and how to go on without it.
func (l *Ledger) gapAfter(index int64) error {
	away := l.index.Missing()
	where := "in an archive, and none is configured"
	if dirs := l.host.Config.Archives; len(dirs) > 0 {
		where = "in the archive " + strings.Join(dirs, " or ") + ", which this node could not read when it started"
	}
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeArchived, Op: "node.Feed",
		Msg: fmt.Sprintf("%d entries between %d and %d are %s; to skip them, start after %d",
			away.Entries, index+1, away.Last, where, away.Last),
		Hint: "have the node's administrator mount the archive and restart the node"}
}
