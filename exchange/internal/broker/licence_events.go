package broker

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/ledger"
)

// licenceEvents reports the licences in stored responses that stop being valid. It checks a licence when its response
// is stored, when its validity ends, and when a changed part of its issuer's status list names it.
type licenceEvents struct {
	member  *local.Member
	tables  tables
	notices *notice.Tracker // its lock of a request also guards the deletion of the response

	checks  *records.Timers             // by heldKey
	cursors records.Unencrypted[uint64] // by issuer: the version of its status list that was read last
}

// fromEarlierVersion marks the check of a licence that may have lapsed before the journal began.
const fromEarlierVersion = "earlier"

func newLicenceEvents(p *local.Member, t tables, notices *notice.Tracker) *licenceEvents {
	return &licenceEvents{member: p, tables: t, notices: notices,
		cursors: records.NewPlain(p.DB, "eventcursor", records.Numbers[uint64](), records.Indefinite, records.Kept),
		checks: records.NewTimers("lapse", t.held, func(key, raw []byte) ([]records.Timer, error) {
			var h held
			if canon.Unmarshal(raw, &h) != nil {
				return nil, nil
			}
			timers := licenceChecks(key, h.ValidTo)
			for i := range timers {
				timers[i].Value = []byte(fromEarlierVersion)
			}
			return timers, nil
		})}
}

// licenceChecks returns a check that is due at once, and one at the end of the licence's validity if it has one.
func licenceChecks(key []byte, validTo int64) []records.Timer {
	if validTo == 0 {
		return []records.Timer{{Key: key}}
	}
	return []records.Timer{{Key: key}, {At: time.Unix(validTo, 0), Key: key}}
}

// hold returns the changes that note a licence in the response to a request.
func (l *licenceEvents) hold(issuer exchange.Dept, shown licence.Ref, request ledger.ID) []records.Change {
	key := heldKey(&shown, request)
	changes := []records.Change{l.tables.held.Set(key, canon.MustMarshal(held{Holder: issuer, ValidTo: shown.ValidTo}))}
	for _, t := range licenceChecks(key, shown.ValidTo) {
		changes = append(changes, l.checks.Set(t))
	}
	return changes
}

// drop is the reverse of hold.
func (l *licenceEvents) drop(shown licence.Ref, request ledger.ID) []records.Change {
	key := heldKey(&shown, request)
	changes := []records.Change{l.tables.held.Unset(key)}
	for _, t := range licenceChecks(key, shown.ValidTo) {
		changes = append(changes, l.checks.Unset(t))
	}
	return changes
}

// step journals the events that are due.
func (l *licenceEvents) step(ctx context.Context, j *event.Journal) error {
	if n, err := l.tables.held.Count(); err != nil || n == 0 {
		return err
	}
	var now time.Time
	var lists []*ledger.Fact
	if err := l.member.Ledger.Read(ctx, func(v *ledger.View) error {
		now, lists = v.Now(), v.All(ledger.FactStatus)
		return nil
	}); err != nil {
		return err
	}
	// Checks come first, so that those of an earlier version's records are not replaced by ordinary ones.
	errs := []error{l.check(ctx, j, now)}
	for _, list := range lists {
		errs = append(errs, l.follow(ctx, list))
	}
	return errors.Join(append(errs, l.check(ctx, j, now))...)
}

// follow schedules a check of each held licence that an issuer's status list names in a part that has changed.
func (l *licenceEvents) follow(ctx context.Context, list *ledger.Fact) error {
	issuer, cursor := exchange.Dept(list.Key), []byte("status "+list.Key)
	read, _, err := l.cursors.Get(cursor)
	if err != nil || read >= list.Version {
		return err
	}
	var changed []*ledger.Fact
	err = l.member.Ledger.Read(ctx, func(v *ledger.View) error {
		if changed = nil; v.EarlierStatusVersion(issuer) > read {
			changed = slices.DeleteFunc(v.Parts(ledger.FactEarlierStatus, issuer),
				func(f *ledger.Fact) bool { return f.Version <= read })
		}
		changed = append(changed, v.Fact(ledger.FactStatus, list.Key))
		_, err := l.member.Reader.StatusList(v, issuer)
		return err
	})
	if errors.Is(err, decision.ErrStatusList) {
		return nil
	} else if err != nil {
		return err
	}
	var changes []records.Change
	for _, f := range changed {
		part, _ := material.DecodeStatusList(f.Content) // Standings has accepted it
		for id := range slices.Chunk(slices.Concat(part.Suspended, part.Revoked, part.Replaced, part.Resumed), 16) {
			err = errors.Join(err, l.tables.held.EachFrom(id, func(key, _ []byte) error {
				if !bytes.HasPrefix(key, id) {
					return records.ErrStop
				}
				changes = append(changes, l.checks.Set(records.Timer{Key: key}))
				return nil
			}))
		}
	}
	if err != nil {
		return err
	}
	return l.member.DB.Commit(append(changes, l.cursors.Set(cursor, list.Version))...)
}

func (l *licenceEvents) check(ctx context.Context, j *event.Journal, now time.Time) error {
	// Only this goroutine reads the timers, so they need no lock of their own.
	return l.checks.Fire(ctx, now, func([]byte) string { return "\x00lapses" },
		func(t records.Timer) ([]records.Change, error) { return nil, l.announce(ctx, j, t) })
}

// announce journals an event if a held licence is in another state than was last reported, and is not valid.
func (l *licenceEvents) announce(ctx context.Context, j *event.Journal, t records.Timer) error {
	if len(t.Key) != 2*len(ledger.ID{}) {
		return nil
	}
	request := ledger.ID(t.Key[len(ledger.ID{}):])
	defer l.notices.Lock(request)()
	var h held
	if raw, found, err := l.tables.held.Get(t.Key); err != nil || !found || canon.Unmarshal(raw, &h) != nil {
		return err
	}
	shown := licence.Ref{Material: [16]byte(t.Key), ValidTo: h.ValidTo}
	var state, listed exchange.LicenceState
	var list *ledger.Fact
	err := l.member.Ledger.Read(ctx, func(v *ledger.View) error {
		parts, err := l.member.Reader.StatusList(v, h.Holder)
		state, listed = shown.State(parts, v.Now()), parts.Of(shown.Material)
		list = v.Fact(ledger.FactStatus, string(h.Holder))
		return err
	})
	if errors.Is(err, decision.ErrStatusList) {
		return records.ErrLater
	}
	if state == exchange.LicenceValid {
		state = ""
	}
	if err != nil || state == h.Reported {
		return err
	}
	h.Reported = state
	reported := l.tables.held.Set(t.Key, canon.MustMarshal(h))
	d := event.Draft{Type: exchange.EventLicenceLapsed, Ref: request.String(),
		Key: hex.EncodeToString(t.Key) + " " + string(state)}
	since := list.Time // or earlier
	if listed == exchange.LicenceValid {
		since = time.Unix(h.ValidTo, 0)
	} else if state == exchange.LicenceSuspended { // the only state that a licence can enter twice
		d.Key = fmt.Sprint(d.Key, " ", list.Version)
	}
	if state == "" || string(t.Value) == fromEarlierVersion && !since.After(j.Horizon()) {
		return j.Commit(nil, reported)
	}
	if d.Audience, err = l.tables.asker(request); err != nil {
		return err
	}
	return j.Commit([]event.Draft{d}, reported)
}
