// Package review keeps a department's review cases (核查): who asked for a justification, which verdict two
// administrators signed, and whom they suspended. Cases stay on the node; the ledger gets a commitment to each verdict.
package review

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/oversight/staff"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// Flags is the part of misuse detection that cases use.
type Flags interface {
	Flag(ctx context.Context, id string) (exchange.Flag, error)
	SetReview(ctx context.Context, id, reviewID string, closed bool) error
}

// Config connects Cases to its node. Every field is required.
type Config struct {
	Staff  *staff.Directory
	Member *local.Member
	DB     *records.DB
	Flags  Flags
	// Ready fails until the node has caught up with the ledger, and so knows of every erasure.
	Ready func() error
	// Row reads a ledger row without an audit record.
	Row func(index uint64) (exchange.LedgerRow, error)
	// Basis returns a legal basis that this department registered.
	Basis func(ctx context.Context, id string) (authority.Record, bool, error)
	// Append returns once the change is committed and verified.
	Append func(context.Context, *ledger.FactChange) error
	// Suspend takes an operator off the roster, or returns ErrNotServing.
	Suspend func(context.Context, exchange.Operator) error
	// KeptUntil returns when a case expires that was last changed at a time.
	KeptUntil func(profile.Profile, time.Time) time.Time
}

// An Officer is an administrator who is logged in.
type Officer struct {
	ID   string
	Role exchange.AdminRole
}

func (o Officer) investigates() bool {
	return o.Role == exchange.AuditAdmin || o.Role == exchange.SecurityAdmin
}

// Cases holds the review cases of one node. It is safe for concurrent use.
type Cases struct {
	cfg    Config
	member *local.Member
	table  records.Table[record]
	// received has the decisions of requesters, by receivedID. They are erased and expire like cases.
	received *Cases

	mu   sync.Mutex         // protects byID and orders the writes; never held while the ledger is written
	byID map[string]*record // nil until first used; the records are immutable

	erasedMu sync.Mutex
	erased   []uint64 // accesses whose erasure is not applied yet

	committing sync.Mutex
}

// New returns the cases in cfg.DB and declares their tables.
func New(cfg Config) *Cases {
	received := &Cases{cfg: cfg, member: cfg.Member,
		table: records.NewTable[record](cfg.DB, "reviewnotice", records.UntilExpired, records.Emptied)}
	return &Cases{cfg: cfg, member: cfg.Member, received: received,
		table: records.NewTable[record](cfg.DB, "review", records.UntilExpired, records.Emptied)}
}

// locked calls fn with all cases loaded and all known erasures applied.
func (c *Cases) locked(fn func() error) error {
	if err := c.cfg.Ready(); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.load(); err != nil {
		return err
	}
	if err := c.applyErasures(); err != nil {
		return err
	}
	return fn()
}

func (c *Cases) load() error {
	if c.byID != nil {
		return nil
	}
	keys, err := c.table.Keys()
	if err != nil {
		return err
	}
	byID := make(map[string]*record, len(keys))
	for _, key := range keys {
		r, _, err := c.table.Get(key)
		if err != nil {
			return err
		}
		byID[r.ID] = &r
	}
	c.byID = byID
	return nil
}

func (c *Cases) save(r *record) error {
	r.Updated = c.member.Clock().UnixMilli()
	if err := c.table.Put([]byte(r.ID), *r); err != nil {
		return err
	}
	c.byID[r.ID] = r
	return nil
}

// update changes a case, unless it has expired meanwhile.
func (c *Cases) update(id string, change func(*record)) error {
	return c.locked(func() error {
		if c.byID[id] == nil {
			return nil
		}
		r := c.byID[id].clone()
		change(r)
		return c.save(r)
	})
}

// find returns the cases that match, newest first.
func (c *Cases) find(match func(*record) bool) (found []*record, err error) {
	err = c.locked(func() error {
		for _, r := range c.byID {
			if match(r) {
				found = append(found, r)
			}
		}
		return nil
	})
	slices.SortFunc(found, func(a, b *record) int { return cmp.Compare(b.ID, a.ID) }) // IDs begin with the time
	return found, err
}

func errNoCase() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "read a review",
		Msg: "this node has no such review", Hint: "take the ID from the list of reviews; old reviews expire"}
}

func invalidQuery(pointer, msg, hint string) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "list reviews", Pointer: pointer,
		Msg: msg, Hint: hint}
}

// List returns a page of cases, newest first, and the cursor of the next. The caller audits the read.
func (c *Cases) List(q exchange.ReviewQuery) (list []exchange.Review, next string, err error) {
	if q.State != "" && !slices.Contains(exchange.ReviewStates(), q.State) {
		return nil, "", invalidQuery("/state", "unknown state", fmt.Sprintf("use one of %v", exchange.ReviewStates()))
	}
	if q.Page.Cursor != "" && !exchange.ValidID(q.Page.Cursor) {
		return nil, "", invalidQuery("/cursor", "the cursor was not issued by this node", "start again without it")
	}
	found, err := c.find(func(r *record) bool {
		return (q.State == "" || r.State == q.State) && !local.FromMillis(r.Updated).Before(q.Since) &&
			(q.Page.Cursor == "" || r.ID < q.Page.Cursor)
	})
	limit := q.Page.Limit
	if limit <= 0 {
		limit = 50
	}
	if len(found) > limit {
		found, next = found[:limit], found[limit-1].ID
	}
	for _, r := range found {
		list = append(list, r.public())
	}
	return list, next, err
}

// Get returns a case, with its verdict checked against the ledger. The caller audits the read.
func (c *Cases) Get(ctx context.Context, id string) (exchange.Review, error) {
	r, err := c.current(id)
	if err != nil {
		return exchange.Review{}, err
	}
	return c.checked(ctx, r)
}

func (c *Cases) current(id string) (r *record, err error) {
	err = c.locked(func() error {
		if r = c.byID[id]; r == nil {
			return errNoCase()
		}
		return nil
	})
	return r, err
}
