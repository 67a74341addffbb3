package node

import (
	"context"
	"crypto/rand"
	"fmt"
	"runtime"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/ledger"
	"xinqiao/ledger/index"
)

// indexLag returns how many entries the search index has yet to take of those that it should
// have. It is more than none only after a start, until the stored ones are read again.
func (n *Node) indexLag() (lag, of uint64) {
	of = n.host.Ledger.Verified() // first: the index is told of an entry before this counts it
	return of - min(of, n.indexed.Load()), of
}

// reopen hands the details of accesses and viewings to the search index, on all cores: after a start there
// are many, and to unseal one takes longer than all else that the index needs of it.
func (n *Node) reopen(own []ledger.Entry) {
	var others sync.WaitGroup
	cores := min(runtime.GOMAXPROCS(0), len(own))
	part := func(core int) {
		for i := core; i < len(own); i += cores {
			if own[i].View != nil {
				n.reopenViewing(own[i])
				continue
			}
			n.broker.Reopen(own[i].Author, own[i].ID)
		}
	}
	for core := 1; core < cores; core++ {
		others.Go(func() { part(core) })
	}
	part(0) // by itself when there is one, as usual
	others.Wait()
}

// whole refuses a search while the index lacks entries: nobody could see that they are left out.
func (n *Node) whole(op string) error {
	lag, of := n.indexLag()
	if lag == 0 {
		return nil
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeIndexing, Op: op,
		Msg: fmt.Sprintf("%d of %d entries are indexed since this node started", of-lag, of), Hint: "try again in a moment"}
}

// awaitWhole waits until the index has all entries.
func (n *Node) awaitWhole(ctx context.Context, op string) error {
	for {
		err := n.whole(op)
		if err == nil || ctx.Err() != nil {
			return err
		}
		host.Sleep(ctx, 20*time.Millisecond)
	}
}

// logIndexing says now and then how far the index is, until it has all entries.
func (n *Node) logIndexing(ctx context.Context) {
	began, told := time.Now(), false
	for next := began.Add(5 * time.Second); ctx.Err() == nil; host.Sleep(ctx, 100*time.Millisecond) {
		lag, of := n.indexLag()
		switch {
		case lag == 0 && told:
			n.host.Log.Info("the search index has all entries", "entries", of, "seconds", int(time.Since(began).Seconds()))
			return
		case lag == 0:
			return
		case time.Now().After(next):
			next, told = time.Now().Add(5*time.Second), true
			n.host.Log.Info("the search index is read from the ledger; searches wait for it", "indexed", of-lag, "entries", of)
		}
	}
}

// newIndex returns an empty search index. It lives in this process only, and so does the key of its subject tags.
func newIndex(engine gm.Engine) *index.Index {
	key := make([]byte, gm.HashSize)
	_, _ = rand.Read(key) // never fails
	return index.New(func(subject string) index.Tag {
		d := gm.HMAC(engine, key, []byte(subject))
		return index.Tag(d[:16])
	})
}
