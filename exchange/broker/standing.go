package broker

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/internal/party"
	"xinqiao/exchange/material"
	"xinqiao/ledger"
)

// NoStandings is what a department says that has issued no licence yet.
func NoStandings() ([]byte, error) { return material.Standings{}.Encode() }

// maxRecent is of how many licences the newest part says something. It is written anew with
// each change; what it has no room for goes into earlier ones.
const maxRecent = 256

// sayStandings has the ledger say how licences of this department stand.
func (b *Broker) sayStandings(ctx context.Context, list []unsaid) error {
	if err := b.cfg.CatchUp(ctx); err != nil { // a replica that is behind may seem to say so already
		return err
	}
	defer b.db.Lock("standings")()
	for range decideAgain {
		changes, err := b.standingChanges(ctx, list)
		if err != nil {
			return err
		}
		stale := false
		for _, c := range changes {
			entry, err := b.party.FactEntry(c)
			if err == nil {
				err = b.party.Append(ctx, "broker.Licence", entry)
			}
			if stale = exchange.Is(err, exchange.Conflict); stale {
				break // somebody else has written for this department: read again
			}
			if err != nil {
				return err
			}
		}
		if !stale {
			return nil
		}
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeStale, Op: "broker.Licence", Msg: "what this department says of its licences kept changing",
		Hint: "try again in a moment"}
}

// standingChanges returns what has to be written, in this order. Where two are written, the
// first repeats what the second has no room for, so that nothing is unsaid in between.
func (b *Broker) standingChanges(ctx context.Context, list []unsaid) (changes []ledger.FactChange, err error) {
	var head, last *ledger.Fact
	var recent, earlier material.Standings
	var said grounds.Standings
	parts := 0
	err = b.cfg.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		if said, err = b.party.Reader.Standings(v, b.cfg.Self); err != nil {
			return err
		}
		recent, earlier, last = said[0], material.Standings{}, nil
		head, parts = v.Fact(ledger.FactStatus, string(b.cfg.Self)), len(said)-1
		if parts > 0 {
			earlier, last = said[1], v.Fact(ledger.FactEarlierStatus, ledger.CatalogueKey(b.cfg.Self, parts-1))
		}
		return nil
	})
	if errors.Is(err, grounds.ErrStandings) {
		return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "broker.Licence", Err: err,
			Msg: "this department's list of licences is not on the ledger yet", Hint: "try again in a moment"}
	}
	if err != nil {
		return nil, party.LedgerError("broker.Licence", err)
	}
	list = slices.DeleteFunc(slices.Clone(list), func(u unsaid) bool { return final(said.Of(u.Material)) })
	next := recent
	for _, u := range list {
		next = next.Say(u.Material, u.State)
	}
	if next.Len() > maxRecent {
		spilt := earlier.Add(recent)
		if last == nil || spilt.Len() > material.MaxStandings {
			spilt, last = recent, nil
			parts++
		}
		if parts > ledger.MaxCatalogueParts {
			return nil, licenceError("", "the ledger has no room for more changes of this department's licences", "tell the node's operator")
		}
		if changes, err = say(changes, ledger.FactEarlierStatus, ledger.CatalogueKey(b.cfg.Self, parts-1), spilt, last); err != nil {
			return nil, err
		}
		next = material.Standings{}
		for _, u := range list {
			next = next.Say(u.Material, u.State)
		}
	}
	return say(changes, ledger.FactStatus, string(b.cfg.Self), next, head)
}

// say adds what has old say s, unless it does.
func say(changes []ledger.FactChange, t ledger.FactType, key string, s material.Standings, old *ledger.Fact) ([]ledger.FactChange, error) {
	content, err := s.Encode()
	if err != nil || old != nil && bytes.Equal(content, old.Content) {
		return changes, err
	}
	return append(changes, ledger.FactChange{Type: t, Key: key, Action: ledger.Set, Content: content, Replaces: old.Ref().Version}), nil
}

// licenceShown is what this department keeps of a licence that an answer showed.
type licenceShown struct {
	Material  [16]byte `cbor:"1,keyasint"`
	ValidFrom int64    `cbor:"2,keyasint,omitempty"` // Unix seconds, 0 unbounded
	ValidTo   int64    `cbor:"3,keyasint,omitempty"`
}

// held is what leads from a licence to the answer that showed it. It lies in the clear under
// the ids of both, so that to find what has lapsed costs no key.
type held struct {
	Holder  exchange.Dept `cbor:"1,keyasint"`
	ValidTo int64         `cbor:"2,keyasint,omitempty"`
}

func (l *licenceShown) held(issuer exchange.Dept) held {
	return held{Holder: issuer, ValidTo: l.ValidTo}
}

// state returns how the licence stands by what its issuer says.
func (h held) state(said grounds.Standings, id [16]byte, now time.Time) exchange.LicenceState {
	state := said.Of(id)
	if state == exchange.LicenceValid && h.ValidTo != 0 && now.Unix() >= h.ValidTo {
		return exchange.LicenceExpired
	}
	return state
}

func (l *licenceShown) heldKey(request ledger.ID) []byte {
	return append(append([]byte(nil), l.Material[:]...), request[:]...)
}

// licenceNow returns how what an answer has shown stands by this node's own ledger, and the
// index of the entry up to which that is known. What is no licence is valid; the state is
// empty while the issuer says nothing at all.
func (b *Broker) licenceNow(ctx context.Context, issuer exchange.Dept, l *licenceShown) (state exchange.LicenceState, at uint64, err error) {
	at = max(b.cfg.Ledger.Size(), 1) - 1
	err = b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		said, err := b.party.Reader.Standings(v, issuer)
		if state = ""; errors.Is(err, grounds.ErrStandings) {
			return nil
		}
		if state = exchange.LicenceValid; l != nil && err == nil {
			state = l.held(issuer).state(said, l.Material, v.Now())
		}
		return err
	})
	return state, at, err
}

// Lapsed returns a page of the answers that showed a system a licence which is not valid any
// more, and the cursor of the next page, empty at the end.
func (b *Broker) Lapsed(ctx context.Context, system string, p exchange.Page) (list []exchange.Lapsed, next string, err error) {
	if p.Limit == 0 {
		p.Limit = 50
	}
	issuers := map[exchange.Dept]grounds.Standings{}
	var now time.Time
	if err := b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		now = v.Now()
		for _, f := range v.All(ledger.FactStatus) {
			// Of a department that does not say, nothing is known to have lapsed.
			if said, err := b.party.Reader.Standings(v, exchange.Dept(f.Key)); err == nil {
				issuers[exchange.Dept(f.Key)] = said
			}
		}
		return nil
	}); err != nil {
		return nil, "", party.LedgerError("broker.Lapsed", err)
	}
	type found struct {
		key   []byte
		state exchange.LicenceState
	}
	var all []found
	err = b.tables.held.Each(func(key, value []byte) error {
		var h held
		if hex.EncodeToString(key) <= p.Cursor || len(key) != 2*len(ledger.ID{}) || canon.Unmarshal(value, &h) != nil {
			return nil
		}
		if state := h.state(issuers[h.Holder], [16]byte(key), now); state != exchange.LicenceValid {
			all = append(all, found{bytes.Clone(key), state})
		}
		return nil
	})
	for _, f := range all {
		if len(list) == p.Limit {
			return list, next, nil
		}
		id := ledger.ID(f.key[len(ledger.ID{}):])
		a, known, err := b.tables.answers.Get(id[:])
		if err != nil {
			return nil, "", err
		}
		if next = hex.EncodeToString(f.key); !known || a.System != system {
			continue
		}
		q, _, err := b.tables.requests.Get(a.Key) // empty when it was erased a moment ago
		if err != nil {
			return nil, "", err
		}
		r, _ := party.ReadUnverified(q.Request)
		list = append(list, exchange.Lapsed{Exchange: id.String(), Holder: a.Answer.Holder, Item: a.Answer.Item, Case: r.Case.Case, State: f.state})
	}
	return list, "", err
}
