package broker

import (
	"context"
	"encoding/hex"
	"fmt"
	"maps"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/party"
	"xinqiao/exchange/internal/records"
	"xinqiao/ledger"
)

// looked is the part of a viewing that stays here: the entry commits to its bytes.
type looked struct {
	Salt  gm.Digest         `cbor:"1,keyasint"`
	Sight exchange.Sight    `cbor:"2,keyasint"`
	By    string            `cbor:"3,keyasint"`
	For   map[string]string `cbor:"4,keyasint"`
}

const (
	// oneAct is how long somebody who goes on looking at the same does one thing: turns pages,
	// goes back, loads a page again.
	oneAct = 15 * time.Minute
	// maxActs is how many acts are remembered that may go on. All are gone through under a lock that
	// exchanges need as well, so a system that looks for thousands of people would hold these up.
	maxActs = 1000
	// maxLooks is how many acts of one system or person a day has room for. Every department keeps each,
	// and has it in memory for searches: a single stolen token could otherwise end all nodes.
	maxLooks = 1 << 16
	// appendView bounds how long somebody waits for the ledger before they see anything.
	appendView = 5 * time.Second
)

// View records that somebody looks at the ledger, before they see anything; an error means that
// they must not. subject is the identifier of the person they look for, if any. To go on with the
// same is no new act; each export is one.
func (b *Broker) View(ctx context.Context, v exchange.Viewing, subject string) error {
	return b.view(ctx, v, subject, b.mayLook)
}

// Lists records that a system is given a list of people to tell or to ask, however often it comes for it.
// Nobody has to be told later because it has looked at too much else.
func (b *Broker) Lists(ctx context.Context, system, which string, people int) error {
	if people == 0 {
		return nil
	}
	return b.view(ctx, exchange.Viewing{Action: "search", Entries: people, Sight: exchange.BySystem, By: system, For: map[string]string{"notices": which}}, "", always)
}

// always lets somebody look whose acts are bounded otherwise.
func always(string) error { return nil }

// view is View, for whoever may look.
func (b *Broker) view(ctx context.Context, v exchange.Viewing, subject string, may func(who string) error) error {
	l := looked{Sight: v.Sight, By: v.By, For: maps.Clone(v.For)}
	if l.For == nil {
		l.For = map[string]string{}
	}
	if subject != "" {
		mark, err := b.Mark(subject)
		if err != nil {
			return err
		}
		l.For[exchange.LookedFor] = mark
	}
	act := b.cfg.Engine.Sum(append([]byte(v.Action), canon.MustMarshal(l)...))
	defer b.db.Lock("viewing" + string(act[:]))()
	if v.Action != "export" && b.goesOn(act) {
		return nil
	}
	if err := may(v.By); err != nil {
		return err
	}
	if err := b.recordView(ctx, v, l); err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.acts) >= maxActs {
		clear(b.acts) // whatever of it goes on is recorded once more
	}
	b.acts[act] = b.cfg.Clock()
	return nil
}

// Mark returns what stands for a person in this department's viewings.
func (b *Broker) Mark(subject string) (string, error) {
	mark, err := b.cfg.Keys.LocalTag("viewing", []byte(subject))
	return hex.EncodeToString(mark[:8]), err
}

// goesOn reports whether an act that is on the ledger goes on.
func (b *Broker) goesOn(act gm.Digest) bool {
	now := b.cfg.Clock()
	b.mu.Lock()
	defer b.mu.Unlock()
	maps.DeleteFunc(b.acts, func(_ gm.Digest, began time.Time) bool { return now.Sub(began) >= oneAct })
	_, known := b.acts[act]
	return known
}

// mayLook counts another act of somebody's, or refuses it.
func (b *Broker) mayLook(who string) error {
	if b.looks.Take(who, b.cfg.Clock()) {
		return nil
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeViews, Op: "broker.View",
		Msg: fmt.Sprintf("this system or person has looked at %d things today, as many as the ledger has room for", maxLooks), Hint: "find out who looks up so much, and whether their token was stolen; it goes on at midnight UTC, 08:00 in Beijing"}
}

// recordView keeps who and what before it appends the entry that commits to it, so that there is
// no entry of which nobody can say whose it is.
func (b *Broker) recordView(ctx context.Context, v exchange.Viewing, l looked) error {
	id, err := ledger.NewID()
	if err != nil {
		return err
	}
	l.Salt = party.Nonce()
	now := b.cfg.Clock()
	c, err := b.tables.viewings.Set(id[:], now, l)
	if err != nil {
		return err
	}
	if err := b.db.Commit(c); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, appendView)
	defer cancel()
	if _, err = b.cfg.Ledger.Append(ctx, ledger.Entry{Suite: gm.Suite, Kind: ledger.KindView, ID: id, Author: b.cfg.Self, Origin: now.UnixMilli(),
		View: &ledger.Viewing{Action: v.Action, Rows: uint32(v.Entries), Body: gm.Commit(b.cfg.Engine, ledger.DomainView, l.Salt[:], canon.MustMarshal(l))}}); err != nil {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "broker.View",
			Msg: "the viewing cannot be recorded, so nothing is shown", Hint: "try again when the ledger has a quorum", Err: err}
	}
	return nil
}

// Viewed adds to a viewing of this department who looked at what, while that is known.
func (b *Broker) Viewed(entry ledger.ID, v exchange.Viewing) (exchange.Viewing, error) {
	l, ok, err := b.tables.viewings.Get(entry[:])
	if err != nil || !ok {
		return v, err
	}
	v.Sight, v.By, v.For = l.Sight, l.By, l.For
	return v, nil
}

// dropViewings forgets who has looked when logs need not be kept any longer.
func (b *Broker) dropViewings(ctx context.Context) error {
	law, err := b.party.Law(ctx)
	if err != nil {
		return err
	}
	return b.tables.viewings.Each(func(key []byte, at time.Time) error {
		if b.cfg.Clock().Before(b.cfg.LogsKept(law, at)) {
			return records.ErrStop // ids of one author sort by time: those behind it are younger
		}
		id := ledger.ID(key)
		if err := b.tables.viewings.Delete(id[:]); err != nil {
			return err
		}
		if b.cfg.BodyErased != nil {
			b.cfg.BodyErased(b.cfg.Self, id)
		}
		return ctx.Err()
	})
}
