package query

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/ledger"
	"xinqiao/ledger/index"
	"xinqiao/ledger/verify"
)

// Reader is the node's ledger as people and systems read it. What is read is
// itself recorded: officers are seen as well.
type Reader struct {
	query   *Ledger
	sight   exchange.Sight // how it is known who reads
	partial bool           // every query accepts a partial result
}

// Search returns a page of rows, newest first, and the next page's cursor. One that leads to a
// person is recorded.
func (a Reader) Search(ctx context.Context, who string, q exchange.LedgerQuery) ([]exchange.LedgerRow, string, error) {
	byDetail := q.ByDetail()
	if !byDetail && q.Page.Cursor == "" { // entries with a detail here concern this member, and are never held back
		a.query.cluster.Refresh(ctx)
	}
	if err := a.query.whole("node.Search"); err != nil {
		return nil, "", err
	}
	if byDetail {
		if _, err := a.checkDetails(ctx, "node.Search", q); err != nil {
			return nil, "", err
		}
	}
	finder, err := a.finder(ctx, &q)
	if err != nil {
		return nil, "", err
	}
	rows, next, err := finder.Search(q)
	if err == nil {
		err = a.query.shown(rows)
	}
	if err != nil {
		return nil, "", err
	}
	if byDetail {
		rows = slices.DeleteFunc(rows, func(r exchange.LedgerRow) bool { return !known(r) })
	}
	if q.OfPerson() {
		err = a.query.services.Views.Record(ctx, exchange.Viewing{Action: "search", Entries: len(rows), Sight: a.sight, By: who, For: q.Looked()}, q.Subject)
	}
	if err != nil {
		return nil, "", err
	}
	return rows, next, nil
}

// marked adds to a query for a person how this department's viewings name them.
func (a Reader) marked(q exchange.LedgerQuery) (exchange.LedgerQuery, error) {
	if q.Subject == "" {
		return q, nil
	}
	var err error
	q.Mark, err = a.query.services.Views.Pseudonym(q.Subject)
	return q, err
}

// finder marks an officer's query, and returns the index with the delivered tables that name its subject.
func (a Reader) finder(ctx context.Context, q *exchange.LedgerQuery) (_ index.Finder, err error) {
	if *q, err = a.marked(*q); err != nil {
		return index.Finder{}, err
	}
	var tables []uint64
	if q.Subject != "" {
		tables, err = a.query.services.Deliveries.About(ctx, normalize.MentionKeys(q.Subject))
	}
	return a.query.index.WithTables(tables), err
}

// Unsearched says what no search finds here.
func (a Reader) Unsearched() exchange.Unsearched { return a.query.index.Missing() }

// Count says how many rows match.
func (a Reader) Count(ctx context.Context, q exchange.LedgerQuery) (exchange.LedgerCounts, error) {
	check, err := a.query.guard("node.Count")
	if err != nil {
		return exchange.LedgerCounts{}, err
	}
	var missing exchange.Missing
	if q.ByDetail() {
		if missing, err = a.checkDetails(ctx, "node.Count", q); err != nil {
			return exchange.LedgerCounts{}, err
		}
	}
	finder, err := a.finder(ctx, &q)
	if err != nil {
		return exchange.LedgerCounts{}, err
	}
	counts := finder.Count(q)
	counts.Missing = missing
	if err := check(); err != nil {
		return exchange.LedgerCounts{}, err
	}
	if !a.query.cluster.CaughtUp() {
		counts.Purposes = nil // of details that may have been erased meanwhile
	}
	return counts, nil
}

// detailWithin is how long the feed waits for the detail of an access of this department's
// own: a requester gets it with the answer, when the entry stands already.
const detailWithin = time.Minute

// Feed returns cosigned rows after a ledger index, oldest first. It leaves none out: where entries
// come next that this node cannot read, it fails.
func (a Reader) Feed(_ context.Context, after int64, limit int) ([]exchange.LedgerRow, error) {
	check, err := a.query.guard("node.Feed")
	if err != nil {
		return nil, err
	}
	if !a.query.cluster.CaughtUp() {
		return nil, cluster.NotCaughtUp("node.Feed")
	}
	rows, gap := a.query.index.After(after, limit)
	if err := check(); err != nil {
		return nil, err
	}
	if gap {
		return nil, a.query.gapAfter(after)
	}
	if i := slices.IndexFunc(rows, a.query.AwaitsCopy); i >= 0 {
		rows = rows[:i]
	}
	if err := a.query.shown(rows); err != nil {
		return nil, err
	}
	for i, row := range rows {
		own := row.Holder == a.query.host.Config.Department || row.Requester == a.query.host.Config.Department
		if own && row.Kind == ledger.KindAccess.String() && !row.Open && row.Erasure == nil && a.query.host.Clock().Sub(row.Time) < detailWithin {
			return rows[:i], nil
		}
	}
	return rows, nil
}

// Row returns one entry. That somebody opens its detail is recorded.
func (a Reader) Row(ctx context.Context, who string, at uint64) (exchange.LedgerRow, error) {
	row, err := a.Peek(at)
	if err == nil && row.Open {
		err = a.query.services.Views.Record(ctx, exchange.Viewing{Action: "show", Entries: 1, Sight: a.sight, By: who, For: map[string]string{"entry": fmt.Sprint(at)}}, "")
	}
	if err != nil {
		return exchange.LedgerRow{}, err
	}
	body, _, err := a.body(row)
	row.Load = body.Load
	return row, err
}

// Peek is Row without the audit record. Use it for access checks only, and never show its result.
func (a Reader) Peek(at uint64) (exchange.LedgerRow, error) {
	check := a.query.index.Guard()
	if at >= a.query.indexed.Load() { // its row may be there, without the detail
		return exchange.LedgerRow{}, cmp.Or(a.query.whole("node.ledger"), NoEntry(nil))
	}
	row, ok := a.query.index.Row(at)
	if err := check(); err != nil {
		return exchange.LedgerRow{}, err
	}
	if !ok {
		return row, noArchive(nil)
	}
	one := []exchange.LedgerRow{row}
	err := a.query.shown(one)
	return one[0], err
}

// NoEntry returns the error for an entry that does not exist or that the caller may not see.
func NoEntry(err error) error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "node.ledger",
		Msg: "the ledger has no such entry", Hint: "search the ledger for the entry's index", Err: err}
}

// Proof returns what proves an entry to an outsider.
func (a Reader) Proof(ctx context.Context, at uint64) (exchange.LedgerProof, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	p, err := a.query.host.Ledger.Proof(ctx, at)
	switch {
	case errors.Is(err, ledger.ErrNotFound):
		return p, NoEntry(err)
	case errors.Is(err, ledger.ErrArchived):
		return p, noArchive(err)
	case errors.Is(err, context.DeadlineExceeded):
		return p, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "node.Proof",
			Msg:  "no checkpoint with a quorum of cosignatures covers the entry yet",
			Hint: "retry when the other nodes are reachable", Err: err}
	}
	return p, err
}

// Checkpoint returns the newest cosigned checkpoint.
func (a Reader) Checkpoint(context.Context) (string, error) {
	_, note, err := a.query.host.Ledger.Checkpoint()
	if errors.Is(err, ledger.ErrNotFound) {
		return "", &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "node.Checkpoint",
			Msg: "there is no cosigned checkpoint yet", Hint: "retry shortly"}
	}
	return string(note), err
}

// Evidence packs the entries, with the bodies that this department holds and what the
// decisions about those rested on, into a file that xqverify checks without this node. The
// export is recorded. The node cannot tell whether a search has chosen the entries, so it marks every file as partial
// while its searches are.
func (a Reader) Evidence(ctx context.Context, who string, indices []uint64) ([]byte, error) {
	if !a.query.cluster.CaughtUp() {
		return nil, cluster.NotCaughtUp("node.Evidence")
	}
	partial, err := a.query.lackingDetails(ctx) // first, because a member may return its details meanwhile
	if err != nil {
		return nil, err
	}
	if u := a.Unsearched(); u.Entries > 0 {
		partial.UnsearchedBefore = u.Before
	}
	sel, err := a.selection(ctx, indices)
	if err != nil {
		return nil, err
	}
	sel.Partial = partial
	if err := a.facts(ctx, &sel); err != nil {
		return nil, err
	}
	file, err := a.packWithEndings(ctx, sel, a.query.newestHead)
	if err != nil {
		return nil, err
	}
	entries := strings.Join(strings.Fields(strings.Trim(fmt.Sprint(indices), "[]")), ", ")
	v := exchange.Viewing{Action: "export", Entries: len(indices), Sight: a.sight, By: who,
		For: map[string]string{"entry": entries}}
	if err := a.query.services.Views.Record(ctx, v, ""); err != nil {
		return nil, err
	}
	return file, nil
}

// selection returns the proofs of entries, with the bodies that this department holds.
func (a Reader) selection(ctx context.Context, indices []uint64) (verify.Selection, error) {
	sel := verify.Selection{Exporter: a.query.host.Config.Department, Created: a.query.host.Clock(),
		Bodies: map[uint64][]byte{}}
	for _, at := range indices {
		p, err := a.Proof(ctx, at)
		if err != nil {
			return sel, err
		}
		sel.Proofs = append(sel.Proofs, p)
		_, e, err := ledger.DecodeLeaf(p.Leaf)
		if err != nil {
			return sel, err
		}
		raw, ok, err := a.query.services.Member.Body(e.Author, e.ID)
		if err != nil {
			return sel, err
		}
		if ok {
			sel.Bodies[at] = raw
		}
	}
	return sel, nil
}

// packWithEndings is pack with the entries that have revoked the selection's certificates.
func (a Reader) packWithEndings(ctx context.Context, sel verify.Selection, head headSource) ([]byte, error) {
	former, about, err := archived{a.query}.certificates(ctx)
	if err != nil {
		return nil, err
	}
	if err := a.endings(ctx, &sel, about); err != nil {
		return nil, err
	}
	return a.pack(ctx, sel, former, head)
}

// pack makes an evidence file. Signing certificates that are in force no more, and were not
// renewed, are the caller's to give.
func (a Reader) pack(ctx context.Context, sel verify.Selection, former [][]byte, head headSource) ([]byte, error) {
	size, note, history, err := head(ctx)
	if err != nil {
		return nil, err
	}
	if err := sel.ToHead(size, string(note), a.query.host.Ledger.Under); err != nil {
		return nil, err
	}
	sel.Membership = history
	key, err := a.certificates(ctx, &sel)
	if err != nil {
		return nil, err
	}
	for _, der := range former {
		if who, err := cert.Inspect(der); err == nil {
			sel.Certificates = append(sel.Certificates, verify.Certificate{Dept: exchange.Dept(who.Dept), DER: der, Key: who.Key})
		}
	}
	return verify.Export(a.query.host.ID.Engine, key, sel)
}

// facts adds the leaves that show what the disclosed decisions rested on.
func (a Reader) facts(ctx context.Context, sel *verify.Selection) error {
	wanted := map[uint64]bool{}
	for _, p := range sel.Proofs {
		raw, disclosed := sel.Bodies[p.Index]
		if !disclosed {
			continue
		}
		_, e, err := ledger.DecodeLeaf(p.Leaf)
		if err != nil {
			return err
		}
		body, _, err := ledger.DecodeBody(a.query.host.ID.Engine, raw)
		if err != nil {
			return err
		}
		proving, err := a.query.proving(e.Access, body)
		if err != nil {
			a.query.host.Log.Warn("failed to add a decision's inputs to the evidence", "entry", e.ID.String(),
				"err", err)
		}
		for _, at := range proving {
			wanted[at] = true
		}
	}
	for _, at := range slices.Sorted(maps.Keys(wanted)) {
		p, err := a.Proof(ctx, at)
		if errors.Is(err, ledger.ErrArchived) {
			a.query.host.Log.Warn("failed to add a decision's inputs to the evidence", "index", at, "err", err)
			continue
		}
		if err != nil {
			return err
		}
		sel.Facts = append(sel.Facts, p)
	}
	return nil
}

// endings adds the entries by which certificates were withdrawn or forgotten under which something here
// was signed, and those that had set them, again too: whoever reads the file then learns it. About are all entries about certificates.
func (a Reader) endings(ctx context.Context, sel *verify.Selection, about []uint64) error {
	var said []ledger.Recorded
	for _, at := range about {
		leaf, e, err := a.query.leaf(at)
		if err != nil {
			return err
		}
		said = append(said, ledger.Recorded{Index: at, Leaf: leaf, Entry: e})
	}
	all, size := verify.EndingsOf(a.query.host.ID.Engine, said), sel.Proofs[0].Size
	there := map[uint64]bool{}
	for _, p := range sel.Proofs {
		there[p.Index] = true
	}
	signed := slices.Concat(sel.Proofs, sel.Facts)
	for i := 0; i < len(signed); i++ {
		_, frame, err := ledger.DecodeFrameRecord(signed[i].Frame)
		if err != nil {
			return err
		}
		leaf, _, err := ledger.DecodeLeaf(signed[i].Leaf)
		if err != nil {
			return err
		}
		for _, at := range all.Telling(frame.Dept, frame.Cert, signed[i].Index-uint64(leaf.Pos), size) {
			if there[at] {
				continue
			}
			there[at] = true
			p, err := a.Proof(ctx, at)
			if err != nil {
				return err
			}
			sel.Proofs, signed = append(sel.Proofs, p), append(signed, p)
		}
	}
	return nil
}

// certificates gathers everyone's, those that were renewed too: an entry is
// proven under the certificate that it was signed with. It returns the key of this
// department's in force, which comes first.
func (a Reader) certificates(ctx context.Context, sel *verify.Selection) (ledger.SigningKey, error) {
	add := func(dept exchange.Dept, certs ledger.Certs) {
		for _, pair := range certs.Pairs() {
			if who, err := cert.Inspect(pair.Sign); err == nil {
				sel.Certificates = append(sel.Certificates, verify.Certificate{Dept: dept, DER: pair.Sign, Key: who.Key})
			}
		}
	}
	var own ledger.Certs
	err := a.query.host.Ledger.Read(ctx, func(v *ledger.View) error {
		sel.Certificates = nil
		self := v.Fact(ledger.FactCert, string(a.query.host.Config.Department))
		if self == nil {
			return nil
		}
		var err error
		if own, err = ledger.DecodeCerts(self.Content); err != nil {
			return err
		}
		add(a.query.host.Config.Department, own)
		add(exchange.Authority, ledger.Certs{Sign: a.query.host.ID.Anchors.AuthoritySignDER})
		for _, f := range v.All(ledger.FactCert) {
			certs, err := ledger.DecodeCerts(f.Content)
			if err != nil {
				return err
			}
			if f.Key != string(a.query.host.Config.Department) {
				add(exchange.Dept(f.Key), certs)
			}
		}
		return nil
	})
	if err = cmp.Or(err, a.query.host.Ledger.CheckSigner(a.query.host.Config.Department)); err != nil {
		return ledger.SigningKey{}, err
	}
	key, ok := a.query.host.ID.Own.Signer(a.query.host.ID.Engine.Sum(own.Sign))
	if !ok {
		return key, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeKeys, Op: "node.Evidence",
			Msg:  "cannot sign evidence: the keyring lacks the key of this department's certificate in the ledger",
			Hint: "compare the node's certificates and keyring with the ledger's"}
	}
	return key, nil
}
