// Package query indexes, searches, exports and archives the ledger of a running node, and erases details.
package query

import (
	"context"
	"encoding/hex"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/index"
	"xinqiao/ledger/verify"
)

// Ledger is the ledger with its search index and the details that this department can open.
type Ledger struct {
	host       *host.Host
	cluster    *cluster.Cluster
	broker     *broker.Broker
	services   broker.Services
	index      *index.Index
	membership *verify.Membership
	ordered    chan struct{} // wakes ApproveMembership after an entry of the authority
	indexed    atomic.Uint64 // the number of entries in the index, details included
	progress   progress
	unfinished unfinished

	// These two are used only by subscribers.
	declared map[string][2]exchange.Dept // provider and grantee by emergency
	followed uint64                      // behind the latest entry that membership has
}

// Open returns a Ledger over the stored index, which its ledger subscribers continue. Call it before the ledger
// starts.
func Open(h *host.Host, c *cluster.Cluster, b *broker.Broker, s broker.Services) (*Ledger, error) {
	l := &Ledger{host: h, cluster: c, broker: b, services: s, declared: map[string][2]exchange.Dept{},
		membership: verify.NewMembership(h.ID.Engine, len(h.ID.Anchors.Frames)), ordered: make(chan struct{}, 1)}
	if err := l.loadIndex(); err != nil {
		return nil, fmt.Errorf("open the search index: %w", err)
	}
	h.Subscribe(host.Subscriber{Entry: l.followMembership, Keep: l.inMembership},
		host.Subscriber{Entry: l.indexRow, Keep: declaresEmergency}, // before those that look up rows
		host.Subscriber{Entry: l.applyErasure}, host.Subscriber{Entry: l.applyDisposal},
		host.Subscriber{Batch: l.indexDetails, Pending: l.pending})
	return l, nil
}

// Index returns the search index.
func (l *Ledger) Index() *index.Index { return l.index }

// Reader returns the ledger for callers who are identified as sight says.
func (l *Ledger) Reader(sight exchange.Sight) Reader { return Reader{query: l, sight: sight} }

// IndexLag returns how many entries the search index has yet to take of those that it should
// have. It is more than none only after a start, and while the index is rebuilt.
func (l *Ledger) IndexLag() (lag, of uint64) {
	of = l.host.Ledger.Verified() // first: the index is told of an entry before this counts it
	if l.index.Damaged() != nil {
		return of, of
	}
	return of - min(of, l.indexed.Load()), of
}

// reopen hands the details of accesses and viewings to the search index, on all cores: in a rebuild there
// are many, and to unseal one takes longer than all else that the index needs of it.
func (l *Ledger) reopen(own []ledger.Entry) {
	var others sync.WaitGroup
	cores := min(runtime.GOMAXPROCS(0), len(own))
	part := func(core int) {
		for i := core; i < len(own); i += cores {
			if own[i].View != nil {
				l.reopenViewing(own[i])
				continue
			}
			l.broker.Reopen(own[i].Author, own[i].ID)
		}
	}
	for core := 1; core < cores; core++ {
		others.Go(func() { part(core) })
	}
	part(0) // by itself when there is one, as usual
	others.Wait()
}

// whole refuses a search while the index lacks entries: nobody could see that they are left out.
func (l *Ledger) whole(op string) error {
	lag, of := l.IndexLag()
	if lag == 0 {
		return nil
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeIndexing, Op: op,
		Msg:  fmt.Sprintf("the search index is being built: %d of %d entries are indexed", of-lag, of),
		Hint: "retry shortly"}
}

// awaitWhole waits until the index has all entries.
func (l *Ledger) awaitWhole(ctx context.Context, op string) error {
	for {
		err := l.whole(op)
		if err == nil || ctx.Err() != nil {
			return err
		}
		host.Sleep(ctx, 20*time.Millisecond)
	}
}

// guard is whole for a read of the index that returns no error. Call the result after that read.
func (l *Ledger) guard(op string) (check func() error, err error) {
	return l.index.Guard(), l.whole(op)
}

func declaresEmergency(t ledger.VerifiedLeaf) bool {
	return t.Entry.Fact != nil && t.Entry.Fact.Type == ledger.FactEmergency && t.Leaf.Result == ledger.Committed
}

// indexRow is a ledger subscriber that adds the public part of an entry to the index.
func (l *Ledger) indexRow(t ledger.VerifiedLeaf) {
	leaf, e := t.Leaf, t.Entry
	row := exchange.LedgerRow{Index: t.Index, Entry: e.ID.String(), Kind: host.KindName(e),
		Result: leaf.Result.String(), Time: leaf.At(), Author: e.Author, Leaf: hex.EncodeToString(t.Hash[:]),
		Viewing: viewing(e)}
	if a := e.Access; a != nil {
		row.Holder, row.Requester, row.Class, row.Outcome = a.Holder, a.Requester, a.Class, a.Outcome
		if key := a.Basis.At(ledger.SlotAuthority).Key; l.declared[key] == [2]exchange.Dept{a.Holder, a.Requester} {
			row.Emergency = key
		}
	}
	if a := e.Ack; a != nil && a.Disposed != "" {
		row.Holder, row.Requester = a.Holder, e.Author
	}
	if s := e.Denied; s != nil {
		row.Holder, row.Requester, row.Outcome = e.Author, s.Requester, exchange.Refused
	}
	if f := e.Fact; f != nil {
		row.Holder, row.Requester = f.Provider, f.Grantee
		if declaresEmergency(t) {
			row.Emergency, l.declared[f.Key] = f.Key, [2]exchange.Dept{f.Provider, f.Grantee}
		}
	}
	if x := e.Erase; x != nil {
		of, _ := l.index.LookupHeader(x.Holder, x.Entry.String())
		row.Holder, row.Requester, row.Class = x.Holder, of.Requester, of.Class
	}
	l.index.Add(row)
}

// applyErasure is a ledger subscriber that deletes this department's copy of an erased detail.
func (l *Ledger) applyErasure(t ledger.VerifiedLeaf) {
	if x := t.Entry.Erase; x != nil && t.Leaf.Result == ledger.Committed {
		if erased, _ := l.index.LookupHeader(x.Holder, x.Entry.String()); l.isParty(x.Holder, erased.Requester) {
			l.index.Erase(x.Holder, x.Entry.String())
			l.unfinished.done(awaitDetail, entryName{x.Holder, x.Entry})
			l.unfinished.add(awaitDeletion, entryName{x.Holder, x.Entry}, t.Index)
			l.progress.erased.Store(t.Index + 1)
			l.services.Member.Lifecycle.NoteErasure(erased.Index, erased.Time)
			l.broker.Erase(x.Holder, x.Entry)
		}
	}
}

// applyDisposal is a ledger subscriber that records a certificate of disposal in the index and in the broker.
func (l *Ledger) applyDisposal(t ledger.VerifiedLeaf) {
	e, ack := t.Entry, t.Entry.Ack
	if ack == nil || ack.Disposed == "" || t.Leaf.Result != ledger.Committed || !l.isParty(ack.Holder, e.Author) {
		return
	}
	disposed := exchange.Disposed{How: ack.Disposed, Entry: t.Index, Time: t.Leaf.At()}
	for _, id := range ack.Entries {
		l.index.Dispose(e.Author, ack.Holder, id.String(), disposed)
	}
	var err error
	if ack.Holder == l.host.Config.Department {
		err = l.broker.Disposed(e.Author, ack.Entries)
	} else {
		err = l.services.Disposals.CertifiedHere(ack.Holder, ack.Entries)
	}
	if err != nil {
		l.host.Log.Warn("failed to note a disposal certificate; retrying at the next start",
			"entry", e.ID.String(), "err", err)
		l.unfinished.add(awaitRestart, entryName{e.Author, e.ID}, t.Index)
	}
}

// indexDetails is a ledger subscriber that indexes the details of this department's accesses and audited reads, and
// then marks the batch as searchable.
func (l *Ledger) indexDetails(batch []ledger.VerifiedLeaf) {
	var own []ledger.Entry
	for _, t := range batch {
		e := t.Entry
		if e.View != nil && l.isParty(e.Author) || e.Access != nil && l.isParty(e.Access.Holder, e.Access.Requester) {
			own = append(own, e)
			if t.Leaf.Result == ledger.Committed || l.isParty(e.Author) { // others never send the detail of the rest
				l.unfinished.add(awaitDetail, entryName{e.Author, e.ID}, t.Index)
			}
		} else if viewlog.IsShared(e) {
			own = append(own, e)
			if l.acceptsCopy(t.Leaf.At()) {
				l.unfinished.add(awaitCopy, entryName{e.Author, e.ID}, t.Index)
			}
		}
	}
	if len(batch) > 1 {
		l.host.Crash("rows-alone")
	}
	l.reopen(own)
	l.skipErased(own)
	l.indexed.Store(batch[len(batch)-1].Index + 1)
}

func (l *Ledger) isParty(parties ...exchange.Dept) bool {
	return slices.Contains(parties, l.host.Config.Department)
}

// AnswersAbout lists the entries by which this department has answered about a subject's
// item. The search index knows them once it has read as far as upTo.
func (l *Ledger) AnswersAbout(s exchange.Subject, item exchange.Item, upTo ledger.ID) (ids []ledger.ID, err error) {
	if row, ok := l.index.Lookup(l.host.Config.Department, upTo.String()); !ok || row.Index >= l.indexed.Load() || !l.cluster.CaughtUp() {
		return nil, cluster.NotCaughtUp("node.answersAbout")
	}
	if err := l.whole("node.answersAbout"); err != nil {
		return nil, err
	}
	q := exchange.LedgerQuery{Subject: s.Key(), Item: item, Kind: ledger.KindAccess.String()}
	for first := true; first || q.Page.Cursor != ""; first = false {
		rows, next, err := l.index.Search(q)
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			if row.Author != l.host.Config.Department {
				continue // it asked, and another department holds its own
			}
			if row.Outcome == exchange.Refused {
				continue
			}
			id, err := ledger.ParseID(row.Entry)
			if err != nil {
				return nil, err
			}
			ids = append(ids, id)
		}
		q.Page.Cursor = next
	}
	return ids, nil
}
