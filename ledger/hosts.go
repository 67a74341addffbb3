package ledger

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// A department may run on two hosts, of which only the active one signs frames and cosigns. A takeover is an entry in
// the department's own frame chain. So a frame that the old host signs before it has applied the takeover cannot
// commit after it, and once it has applied it, fence refuses to sign.

// Host numbers a department's hosts.
type Host uint8

// The hosts. The first is active until a FactHost says otherwise.
const (
	FirstHost  Host = 1
	SecondHost Host = 2
)

// Other returns the other host of the pair.
func (h Host) Other() Host { return FirstHost + SecondHost - h }

// Addresses are where other nodes reach a host, as host:port.
type Addresses struct {
	Raft string `cbor:"1,keyasint" json:"raft"`
	Peer string `cbor:"2,keyasint" json:"peer"`
}

// Addresses returns those of one of the member's hosts. They are empty if it has no such host.
func (m Member) Addresses(h Host) Addresses {
	if h == SecondHost {
		return m.Standby
	}
	return Addresses{m.Raft, m.Peer}
}

// Roles is the content of a FactHost.
type Roles struct {
	Active Host `cbor:"1,keyasint"`
	// Session names the replication session in which the standby receives every write. It is 0 while there is none.
	Session uint64 `cbor:"2,keyasint,omitempty"`

	Version uint64 `cbor:"-"` // of the fact; 0 if there is none
	Since   uint64 `cbor:"-"` // the first of the consecutive versions with this active host
}

// Paired reports whether the standby has every acknowledged write.
func (r Roles) Paired() bool { return r.Session != 0 }

// DecodeRoles reads the content of a FactHost.
func DecodeRoles(content []byte) (r Roles, err error) {
	if err := canon.Unmarshal(content, &r); err != nil || r.Active != FirstHost && r.Active != SecondHost {
		return Roles{}, fmt.Errorf("%w: fact: the active host must be 1 or 2", ErrFormat)
	}
	return r, nil
}

// Replace returns the change that replaces these roles of a department.
func (r Roles) Replace(dept exchange.Dept, next Roles) *FactChange {
	return &FactChange{Type: FactHost, Key: string(dept), Action: Set, Replaces: r.Version,
		Content: canon.MustMarshal(next)}
}

func (c *FactChange) checkRoles() error {
	next, err := DecodeRoles(c.Content)
	if err == nil && !reflect.DeepEqual(c, Roles{Version: c.Replaces}.Replace(c.owner(), next)) {
		return fmt.Errorf("%w: fact: a host fact is set, and has only content", ErrFormat)
	}
	return err
}

// keepsActive reports whether c is a host fact that leaves the same host active.
func (s *State) keepsActive(c *FactChange) bool {
	if c.Type != FactHost {
		return false
	}
	next, _ := DecodeRoles(c.Content) // an entry with malformed content does not decode
	old := s.roles(c.owner())
	return old.Version > 0 && old.Active == next.Active
}

func (e Entry) setsRoles() bool { return e.Fact != nil && e.Fact.Type == FactHost }

func (s *State) roles(dept exchange.Dept) Roles {
	f := s.facts.get(FactHost, string(dept))
	if f == nil {
		return Roles{Active: FirstHost}
	}
	r, _ := DecodeRoles(f.Content) // as in keepsActive
	r.Version, r.Since = f.Version, f.Since
	return r
}

// AppliedRoles returns the roles of a department's hosts in the applied state.
func (l *Ledger) AppliedRoles(dept exchange.Dept) Roles {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.state.roles(dept)
}

// ErrFenced means that the department's other host is active, or has changed the roles first.
var ErrFenced = errors.New("this host is not the department's active host")

// Fenced returns ErrFenced as callers see it.
func Fenced(op string) *exchange.Error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeStandby, Op: op, Msg: ErrFenced.Error(),
		Hint: "retry with the same idempotency key; a calling system uses the department's other address",
		Err:  fmt.Errorf("%w: %w", ErrNotProposed, ErrFenced)}
}

func (l *Ledger) host() Host { return cmp.Or(l.cfg.Host, FirstHost) }

// fenced reports whether the other host is active. The caller holds mu.
func (l *Ledger) fenced() bool { return l.state.roles(l.cfg.Self).Active != l.host() }

// sharesKey reports whether the other host may have given this department's cosignature over size leaves.
func (l *Ledger) sharesKey(size uint64) bool {
	roles := l.AppliedRoles(l.cfg.Self)
	return roles.Active != l.host() || size < roles.Since || l.cfg.Passive != nil && l.cfg.Passive()
}

// fence fails the entries of a frame that this host must not sign. The caller holds mu until it has read the frame's
// predecessor.
func (l *Ledger) fence(frame []*appending) []*appending {
	fenced := l.fenced()
	return slices.DeleteFunc(frame, func(a *appending) bool {
		refused := fenced
		if a.roles != nil {
			takeover := a.roles.Active == l.host() && !a.roles.Paired()
			refused = a.roles.Version != l.state.roles(l.cfg.Self).Version || fenced && !takeover
		}
		if refused {
			giveUp([]*appending{a}, Fenced("ledger.Append"))
		}
		return refused
	})
}

// SetRoles replaces the roles of this department's hosts, and returns them once they are applied here. It returns
// ErrFenced if a rival change came first. If ctx ends, the change may still commit.
//
// The change has a frame of its own, skips the queue and does not wait for the watermark: all of those may be waiting
// for a standby that this change gives up.
func SetRoles(ctx context.Context, l *Ledger, old, next Roles) (Roles, error) {
	id := NewID()
	a, err := l.newAppending(Entry{Suite: gm.Suite, Kind: KindFact, ID: id, Author: l.cfg.Self,
		Origin: l.cfg.Clock().UnixMilli(), Fact: old.Replace(l.cfg.Self, next)})
	if err != nil {
		return old, err
	}
	next.Version = old.Version
	for ; ctx.Err() == nil && l.AppliedRoles(l.cfg.Self).Version == old.Version; pause(ctx.Done(), retryPause) {
		err = l.appendFirst(ctx, &appending{id: a.id, raw: a.raw, hash: a.hash, roles: &next,
			there: make(chan struct{}, 1), fail: make(chan error, 1)})
		if err == nil || errors.Is(err, ErrFenced) {
			break
		}
	}
	now := l.AppliedRoles(l.cfg.Self)
	switch placed, found, unread := l.find(a); {
	case found && placed.Index+1 == now.Version:
		return now, nil
	case now.Version != old.Version:
		return now, cmp.Or(unread, ErrFenced)
	case found:
		return now, fmt.Errorf("the change of roles was %s by %s", placed.Result, placed.Slot)
	}
	return now, cmp.Or(l.CheckSigner(l.cfg.Self), err, ctx.Err())
}
