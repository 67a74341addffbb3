package node

import (
	"context"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/broker"
	"xinqiao/exchange/governance"
)

// ReplayRequest holds a draft of rules against a part of the past, one page at a time.
type ReplayRequest struct {
	Rules        map[string][]byte `json:"rules,omitempty"` // files by name; see ReadDraft
	Restrictions map[string][]byte `json:"restrictions"`
	From         time.Time         `json:"from"`
	Cursor       string            `json:"cursor,omitempty"` // Replayed.Next of the page before
}

// ReadDraft reads the rules in dir, signed or not.
func ReadDraft(dir string) (r ReplayRequest, err error) {
	r.Rules, r.Restrictions, err = governance.ReadRules(dir)
	return r, err
}

// Replayed is what a draft makes of past decisions to which the department is a party.
type Replayed struct {
	Decisions uint64                `json:"decisions"` // judged again
	Flips     []Flip                `json:"flips"`     // those that come out otherwise, newest first
	Unjudged  map[broker.Gap]uint64 `json:"unjudged"`  // could not be judged, by why
	Next      string                `json:"next,omitempty"`
}

// Flip is a decision that a draft would change. Without a code it is allowed.
type Flip struct {
	Index     uint64          `json:"index"`
	Entry     string          `json:"entry"`
	Time      time.Time       `json:"time"`
	Holder    exchange.Dept   `json:"holder"`
	Requester exchange.Dept   `json:"requester"`
	Item      exchange.Item   `json:"item"`
	Was       []exchange.Code `json:"was"`
	Now       []exchange.Code `json:"now"`
}

// Add puts the next page behind r, which may be zero.
func (r *Replayed) Add(next Replayed) {
	next.Decisions += r.Decisions
	next.Flips = slices.Insert(next.Flips, 0, r.Flips...)
	for gap, n := range r.Unjudged {
		next.Unjudged[gap] += n
	}
	*r = next
}

// replayPage is how many entries one page looks at; an exchange waits for none of it.
const replayPage = 200

// Replay judges a page of past decisions again: the department's own by the draft's rules,
// those on its people's requests by the draft's restrictions. A draft that does not read,
// or about which the judges disagree, is an error.
func (n *Node) Replay(ctx context.Context, req ReplayRequest) (page Replayed, err error) {
	if !n.current.Load() {
		return page, notCurrent("node.Replay")
	}
	if err := n.awaitWhole(ctx, "node.Replay"); err != nil {
		return page, err
	}
	var book governance.RuleBook
	if book.Words, err = n.broker.Words(ctx); err != nil {
		return page, err
	}
	if err := book.Parse(n.cfg.Department, req.Rules, req.Restrictions); err != nil {
		return page, err
	}
	draft := n.broker.Draft(book.Rules, book.Restrictions)
	rows, next, err := n.index.Search(exchange.LedgerQuery{Dept: n.cfg.Department, From: req.From, Page: exchange.Page{Cursor: req.Cursor, Limit: replayPage}})
	page = Replayed{Flips: []Flip{}, Unjudged: map[broker.Gap]uint64{}, Next: next}
	for _, row := range rows {
		if err := ctx.Err(); err != nil {
			return page, err
		}
		r, err := draft.Rejudge(row.Index)
		if err != nil {
			return page, fmt.Errorf("entry %d: %w", row.Index, err)
		}
		if r.Gap != "" {
			page.Unjudged[r.Gap] += r.Decisions
			continue
		}
		page.Decisions += r.Decisions
		if r.Flips() {
			page.Flips = append(page.Flips, Flip{Index: row.Index, Entry: row.Entry, Time: row.Time, Holder: row.Holder, Requester: row.Requester,
				Item: r.Item, Was: r.Was, Now: r.Now})
		}
	}
	return page, err
}
