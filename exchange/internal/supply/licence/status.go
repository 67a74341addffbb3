package licence

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/ledger"
)

// EmptyStatusList is what a department says that has issued no licence yet.
func EmptyStatusList() ([]byte, error) { return material.StatusList{}.Encode() }

// maxRecent is of how many licences the newest part says something. It is written anew with
// each change; what it has no room for goes into earlier ones.
const maxRecent = 256

// publishAttempts bounds the retries after a concurrent change of the status list.
const publishAttempts = 4

// PublishStatus has the ledger say how licences of this department stand.
func (r *Registry) PublishStatus(ctx context.Context, list []StatusChange) error {
	if err := r.member.CatchUp(ctx); err != nil { // a replica that is behind may seem to say so already
		return err
	}
	return r.statuses.publish(ctx, list)
}

// writeStatus appends the entries for one batch of changes.
func (r *Registry) writeStatus(ctx context.Context, list []StatusChange) error {
	for range publishAttempts {
		changes, err := r.statusChanges(ctx, list)
		if err != nil {
			return err
		}
		stale := false
		for _, c := range changes {
			c.Continues = c.Type == ledger.FactStatus
			err := r.member.Append(ctx, "broker.Licence", r.member.FactEntry(c))
			if stale = exchange.Is(err, exchange.Conflict); stale {
				break // somebody else has written for this department: read again
			}
			if err != nil {
				return err
			}
		}
		if !stale { // the batcher times this call, and verification is most of the cost
			return local.LedgerError("broker.Licence", r.member.Ledger.AwaitVerified(ctx, r.member.Ledger.Size()))
		}
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeStale, Op: "broker.Licence",
		Msg:  "this department's licence status list kept changing",
		Hint: "retry shortly"}
}

// statusChanges returns what has to be written, in this order. Where two are written, the
// first repeats what the second has no room for, so that nothing is unsaid in between.
func (r *Registry) statusChanges(ctx context.Context, list []StatusChange) (changes []ledger.FactChange, err error) {
	var head, last *ledger.Fact
	var recent, earlier material.StatusList
	var said decision.StatusList
	parts, room := 0, false
	err = r.member.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		if said, err = r.member.Reader.StatusList(v, r.member.Self); err != nil {
			return err
		}
		recent, earlier, last = said[0], material.StatusList{}, nil
		if head = v.Fact(ledger.FactStatus, string(r.member.Self)); recent.Len()+len(list) <= maxRecent {
			return nil
		}
		all := v.Parts(ledger.FactEarlierStatus, r.member.Self)
		if parts, room = len(all), v.HasStatusRoom(r.member.Self, len(all)); parts > 0 {
			earlier, last = said[1], all[parts-1]
		}
		return nil
	})
	if errors.Is(err, decision.ErrStatusList) {
		return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "broker.Licence", Err: err,
			Msg: "this department's list of licences is not on the ledger yet", Hint: "retry shortly"}
	}
	if err != nil {
		return nil, local.LedgerError("broker.Licence", err)
	}
	list = slices.DeleteFunc(slices.Clone(list), func(u StatusChange) bool { return final(said.Of(u.Material)) })
	next := recent
	for _, u := range list {
		next = next.With(u.Material, u.State)
	}
	if next.Len() > maxRecent {
		spilt := earlier.Add(recent)
		if last == nil || spilt.Len() > material.MaxStatuses {
			if !room {
				return nil, errNoStatusRoom()
			}
			spilt, last = recent, nil
			parts++
		}
		if changes, err = addStatus(changes, ledger.FactEarlierStatus, ledger.CatalogueKey(r.member.Self, parts-1), spilt, last); err != nil {
			return nil, err
		}
		next = material.StatusList{}
		for _, u := range list {
			next = next.With(u.Material, u.State)
		}
	}
	return addStatus(changes, ledger.FactStatus, string(r.member.Self), next, head)
}

// errNoStatusRoom refuses another part of the status list, as the ledger would. The change stays queued.
func errNoStatusRoom() error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeRecords, Op: "broker.Licence",
		Msg:  "this department has reached the limit of licence status changes in seven days",
		Hint: "find the system that causes this; the node records the change when there is room"}
}

// addStatus adds what has old say s, unless it does.
func addStatus(changes []ledger.FactChange, t ledger.FactType, key string, s material.StatusList, old *ledger.Fact) ([]ledger.FactChange, error) {
	content, err := s.Encode()
	if err != nil || old != nil && bytes.Equal(content, old.Content) {
		return changes, err
	}
	return append(changes, ledger.FactChange{Type: t, Key: key, Action: ledger.Set, Content: content, Replaces: old.Ref().Version}), nil
}

// Ref is what this department keeps of a licence that an answer showed.
type Ref struct {
	Material  [16]byte `cbor:"1,keyasint"`
	ValidFrom int64    `cbor:"2,keyasint,omitempty"` // Unix seconds, 0 unbounded
	ValidTo   int64    `cbor:"3,keyasint,omitempty"`
}

// State returns the status of the licence according to its issuer's status list.
func (l *Ref) State(list decision.StatusList, now time.Time) exchange.LicenceState {
	state := list.Of(l.Material)
	if state == exchange.LicenceValid && l.ValidTo != 0 && now.Unix() >= l.ValidTo {
		return exchange.LicenceExpired
	}
	return state
}

// Status returns how what an answer has shown stands by this node's own ledger, and the
// index of the entry up to which that is known. What is no licence is valid; the state is
// empty while the issuer says nothing at all.
func (r *Registry) Status(ctx context.Context, issuer exchange.Dept, l *Ref) (state exchange.LicenceState, at uint64, err error) {
	if l == nil {
		return r.StatusOfAll(ctx, issuer, nil)
	}
	return r.StatusOfAll(ctx, issuer, []Ref{*l})
}

// StatusOfAll is Status for several licences. It returns the state of the first one that is not valid.
func (r *Registry) StatusOfAll(ctx context.Context, issuer exchange.Dept, all []Ref) (state exchange.LicenceState,
	at uint64, err error) {
	at = max(r.member.Ledger.Size(), 1) - 1
	err = r.member.Ledger.Read(ctx, func(v *ledger.View) error {
		said, err := r.member.Reader.StatusList(v, issuer)
		if state = ""; errors.Is(err, decision.ErrStatusList) {
			return nil
		}
		state = exchange.LicenceValid
		for i := 0; i < len(all) && err == nil && state == exchange.LicenceValid; i++ {
			state = all[i].State(said, v.Now())
		}
		return err
	})
	return state, at, err
}
