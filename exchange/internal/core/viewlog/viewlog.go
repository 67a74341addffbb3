// Package viewlog audits who viewed what. The ledger holds a commitment to each viewing; the viewer and the search
// terms stay on this node until their retention period ends.
package viewlog

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy/profile"
)

// A Recorder keeps one department's viewing log. It is safe for concurrent use.
type Recorder struct {
	Quota local.DailyQuota // viewings, by viewer

	member    *local.Member
	keptUntil func(profile.Profile, time.Time) time.Time
	deleted   func(exchange.Dept, ledger.ID)
	viewings  records.Timed[looked] // by keyOf
	recent    recentViews
}

// New returns a Recorder and declares its table. keptUntil returns when a viewing of a given time expires. deleted,
// if not nil, is called for each viewing that Sweep deletes.
func New(p *local.Member, keptUntil func(profile.Profile, time.Time) time.Time,
	deleted func(exchange.Dept, ledger.ID)) *Recorder {
	return &Recorder{
		Quota: local.DailyQuota{Limit: maxReads}, member: p, keptUntil: keptUntil, deleted: deleted,
		viewings: records.NewTimed[looked](p.DB, "viewing", records.UntilExpired, records.Kept),
	}
}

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
	// other viewings need, so a system that looks for thousands of people would hold these up.
	maxActs = 1000
	// maxReads is how many acts of one system or person a day has room for. Every department keeps each,
	// and indexes it for searches: a single stolen token could otherwise end all nodes.
	maxReads = 1 << 16
	// appendView bounds how long somebody waits for the ledger before they see anything.
	appendView = 5 * time.Second
)

// Record records that somebody looks at the ledger, before they see anything; an error means that
// they must not. subject is the identifier of the person they look for, if any. To go on with the
// same is no new act; each export is one.
func (r *Recorder) Record(ctx context.Context, v exchange.Viewing, subject string) error {
	return r.view(ctx, v, subject, r.countRead)
}

// RecordBounded is Record without the daily limit, for work that has a quota of its own.
func (r *Recorder) RecordBounded(ctx context.Context, v exchange.Viewing, subject string) error {
	return r.view(ctx, v, subject, always)
}

// RecordProvable is Record for an export that contains the proof of its own recording. It returns the entry's id, and
// the bytes that the entry commits to.
func (r *Recorder) RecordProvable(ctx context.Context, v exchange.Viewing, subject string) (ledger.ID, []byte, error) {
	l, err := r.recordOf(v, subject)
	if err := cmp.Or(err, r.countRead(v.By)); err != nil {
		return ledger.ID{}, nil, err
	}
	id, err := r.recordView(ctx, v, &l)
	return id, canon.MustMarshal(l), err
}

// RecordList records that a system is given a list of people to tell or to ask, however often it comes for it.
// Nobody has to be told later because it has looked at too much else.
func (r *Recorder) RecordList(ctx context.Context, system, which string, people int) error {
	if people == 0 {
		return nil
	}
	return r.view(ctx, exchange.Viewing{Action: "search", Entries: people, Sight: exchange.BySystem, By: system, For: map[string]string{"notices": which}}, "", always)
}

// always lets somebody look whose acts are bounded otherwise.
func always(string) error { return nil }

// view is Record, for whoever may look.
func (r *Recorder) view(ctx context.Context, v exchange.Viewing, subject string, may func(who string) error) error {
	l, err := r.recordOf(v, subject)
	if err != nil {
		return err
	}
	act := r.member.Engine.Sum(append([]byte(v.Action), canon.MustMarshal(l)...))
	defer r.member.DB.Lock("viewing" + string(act[:]))()
	if v.Action != "export" && r.recent.contains(act, r.member.Clock()) {
		return nil
	}
	if err := may(v.By); err != nil {
		return err
	}
	if _, err := r.recordView(ctx, v, &l); err != nil {
		return err
	}
	r.recent.add(act, r.member.Clock())
	return nil
}

// recordOf returns the record of a viewing, without its salt.
func (r *Recorder) recordOf(v exchange.Viewing, subject string) (looked, error) {
	l := looked{Sight: v.Sight, By: v.By, For: maps.Clone(v.For)}
	if l.For == nil {
		l.For = map[string]string{}
	}
	if subject != "" {
		mark, err := r.Pseudonym(subject)
		if err != nil {
			return l, err
		}
		l.For[exchange.LookedFor] = mark
	}
	return l, nil
}

// Pseudonym returns what stands for a person in this department's viewings.
func (r *Recorder) Pseudonym(subject string) (string, error) {
	mark, err := r.member.Keys.LocalTag("viewing", []byte(subject))
	return hex.EncodeToString(mark[:8]), err
}

// countRead counts another act of somebody's, or refuses it.
func (r *Recorder) countRead(who string) error {
	if r.Quota.Take(who, r.member.Clock()) {
		return nil
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeViews, Op: "broker.View",
		Msg:  fmt.Sprintf("this system or person has reached today's limit of %d audited reads", maxReads),
		Hint: "find the cause, and check for a stolen token; the limit resets at midnight UTC (08:00 in Beijing)"}
}

// recordView salts l, and records it under a new entry.
func (r *Recorder) recordView(ctx context.Context, v exchange.Viewing, l *looked) (ledger.ID, error) {
	id := ledger.NewID()
	l.Salt = local.Nonce()
	return id, r.write(ctx, id, r.commitTo(v, *l), *l)
}

func (r *Recorder) store(author exchange.Dept, id ledger.ID, l looked) error {
	c, err := r.viewings.Set(r.keyOf(author, id), r.member.Clock(), l)
	if err != nil {
		return err
	}
	return r.member.DB.Commit(c)
}

// write keeps who and what before it appends the entry that commits to it, so that there is
// no entry of which nobody can say whose it is.
func (r *Recorder) write(ctx context.Context, id ledger.ID, public ledger.Viewing, l looked) error {
	if err := r.store(r.member.Self, id, l); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, appendView)
	defer cancel()
	entry := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindView, ID: id, Author: r.member.Self,
		Origin: r.member.Clock().UnixMilli(), View: &public}
	if _, err := r.member.Ledger.Append(ctx, entry); err != nil {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "broker.View",
			Msg:  "cannot record this read, so nothing is shown",
			Hint: "try again when the ledger has a quorum", Err: err}
	}
	return nil
}

// Describe adds to a viewing of this department who looked at what, while that is known.
func (r *Recorder) Describe(entry ledger.ID, v exchange.Viewing) (exchange.Viewing, error) {
	return r.DescribeEntry(r.member.Self, entry, v)
}

// DescribeEntry is Describe for the entry of any member. This department knows only those of others that it shares.
func (r *Recorder) DescribeEntry(author exchange.Dept, entry ledger.ID, v exchange.Viewing) (exchange.Viewing, error) {
	l, ok, err := r.viewings.Get(r.keyOf(author, entry))
	if err != nil || !ok {
		return v, err
	}
	v.Sight, v.By, v.For = l.Sight, l.By, l.For
	return v, nil
}

// Sweep forgets who has looked when logs need not be kept any longer.
func (r *Recorder) Sweep(ctx context.Context) error {
	return r.viewings.Each(func(key []byte, at time.Time) error {
		law, err := r.member.Law(ctx)
		if err != nil {
			return err
		}
		if r.member.Clock().Before(r.keptUntil(law, at)) {
			return records.ErrStop // those behind it are younger
		}
		id := ledger.ID(key)
		if r.deleted != nil { // first, so that a crash cannot leave the record's words in the index
			r.deleted(cmp.Or(exchange.Dept(key[len(id):]), r.member.Self), id)
		}
		if err := r.viewings.Delete(key); err != nil {
			return err
		}
		return ctx.Err()
	})
}

// RecordStatement records who has taken a person's word about what they gave this department or let another
// have, before that word counts. Nothing here may keep a person from withdrawing: no day has too many, and
// a department that nobody's roster names takes the officer's name as its system says it.
func (r *Recorder) RecordStatement(ctx context.Context, system string, from exchange.Heard, done string, info exchange.AuthorityInfo) error {
	const op = "broker.heard"
	theirs := info.Basis != string(exchange.BasisStatutoryDuty) && info.Basis != string(exchange.BasisLegalClaim) && info.Basis != string(exchange.BasisEmergency)
	if from.By == "" {
		if from.LoggedIn || !theirs {
			return nil
		}
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Pointer: "/officer",
			Msg:  "officer is missing: name the officer who served the person at the counter",
			Hint: "use an ID from this department's roster; a self-service system needs the scope portal instead"}
	}
	yes := done == exchange.Confirmed // opens data, and can wait until a roster that has ended is signed again
	switch err := r.member.RequireOfficer(ctx, op, from.By); {
	case errors.Is(err, local.ErrNoRoster) && (!yes || len(r.member.Roster()) == 0):
	case errors.Is(err, local.ErrNoTickets) && !yes:
	case err != nil:
		return err
	}
	// Without the person's mark: beside the consent, it would say whom an access was about after its erasure.
	return r.view(ctx, exchange.Viewing{Action: "show", Entries: 1, Sight: exchange.BySystem, By: system,
		For: map[string]string{"authority": info.ID, "done": done, exchange.LookedBy: string(from.By)}}, "", always)
}

// recentViews remembers recorded viewings, so that repeating one adds no ledger entry.
type recentViews struct {
	mu    sync.Mutex
	began map[gm.Digest]time.Time
}

func (v *recentViews) contains(act gm.Digest, now time.Time) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	maps.DeleteFunc(v.began, func(_ gm.Digest, began time.Time) bool { return now.Sub(began) >= oneAct })
	_, known := v.began[act]
	return known
}

func (v *recentViews) add(act gm.Digest, now time.Time) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.began == nil || len(v.began) >= maxActs {
		v.began = map[gm.Digest]time.Time{} // a viewing that continues is recorded once more
	}
	v.began[act] = now
}
