package broker

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// An account is the counter of one quota, such as an operator's reads in a day. It is stored encrypted under a keyed
// hash, and deleted when its last use expires. Uses are digests, so that a retry is not counted twice.
type account struct {
	key   gm.Digest
	until time.Time   // when this request's uses expire
	draws []gm.Digest // the uses that this request adds if it is answered
	tries []gm.Digest // those that it adds instead if its subject name is wrong
	uses  []use       // the unexpired uses so far

	earlier []gm.Digest // reads that precede a daily limit; see earlierReads

	request gm.Digest // the digest of this request's id, as a draw
	issued  int64     // when this request was signed, Unix ms
}

// forWrongName returns a copy that charges for the guessed name, and not for the request's other comparisons.
func (a account) forWrongName() *account {
	a.draws, a.tries = a.tries, nil
	return &a
}

// use is one thing that an answer has used up.
type use struct {
	What  gm.Digest `cbor:"1,keyasint"`
	Until int64     `cbor:"2,keyasint"` // Unix ms; then it counts no more
	Entry ledger.ID `cbor:"3,keyasint"` // of the answer
	// Open is until when the entry may still come to stand; 0 once it does. An answer
	// whose entry does not is never released and uses up nothing.
	Open int64 `cbor:"4,keyasint,omitempty"`
}

// entryWithin is how long after a request was issued its answer may still be recorded and
// released: while it lives, and while Answer is at it.
const entryWithin = local.RequestLife + decision.ClockSkew

// accounts are those that a request draws on. None of them has anything to do with
// whether there is a record.
type accounts struct {
	reads, probes *account // nil where nothing is limited
	names         *account // wrong names stated for the subject
	birthDates    *account // wrong birth dates stated beside the subject's document
	inCase        *account // reads about the subject in the case
	unit          *account // reads by the operator's part of the department
	incident      *account // of an emergency: the tags under which it was read on
	matches       *account // admissions of the item for the requester
	signatures    []*account
}

func (a accounts) all() (list []*account) {
	single := []*account{a.reads, a.inCase, a.unit, a.probes, a.names, a.birthDates, a.incident, a.matches}
	for _, one := range append(single, a.signatures...) {
		if one != nil {
			list = append(list, one)
		}
	}
	slices.SortFunc(list, func(x, y *account) int { return bytes.Compare(x.key[:], y.key[:]) })
	return list
}

// hasGuesses reports whether a denial is charged as a wrong guess.
func (a accounts) hasGuesses() bool { return a.probes != nil || a.birthDates != nil }

// accountsOf finds what the request draws on, by the facts of its decision.
func (b *Broker) accountsOf(q decision.Request, f policy.Facts) (a accounts, err error) {
	this := []gm.Digest{b.member.Engine.Sum(q.ID[:])}
	for _, p := range q.People() {
		if !p.Signs() {
			continue
		}
		spent := time.Unix(p.SignedAt, 0).Add(exchange.SignatureLife + entryWithin)
		one, err := b.account(spent, this, "signature", string(q.SignatureUse(p)))
		if err != nil {
			return a, err
		}
		a.signatures = append(a.signatures, one)
	}
	if f.Authority.Basis == exchange.BasisEmergency && f.Baseline != nil {
		if a.incident, err = b.incident(q, f.Baseline.Law.GuessesCount.From(f.At)); err != nil {
			return a, err
		}
	}
	if q.IsAdmission() {
		if a.matches, err = RollsOf(b).account(q, f.At); err != nil {
			return a, err
		}
	}
	limited := func(by func(policy.Limits) uint32) bool {
		return slices.ContainsFunc(f.Rules, func(r policy.Rule) bool { return r.Item == f.Item && by(r.Limits) > 0 })
	}
	if limited(func(l policy.Limits) uint32 { return l.PerCase }) {
		if a.inCase, err = b.account(caseCounts(f), this, "case", string(q.Requester), string(q.Case.Case), local.SubjectKey(q.Subject), string(q.Item)); err != nil {
			return a, err
		}
	}
	ends := dayEnds(f.At)
	if limited(func(l policy.Limits) uint32 { return l.PerOfficerDay }) {
		a.reads, err = b.account(ends, this, "reads", string(q.Requester), string(q.Operator.Operator), string(q.Item), ends.Format(time.DateOnly))
		if err != nil {
			return a, err
		}
	}
	if own := f.Restrictions; own != nil && slices.ContainsFunc(own.Limit, func(l policy.Restriction) bool { return l.PerDay > 0 }) {
		if a.unit, err = b.account(ends, this, "unit", string(q.Requester), string(f.Unit), string(q.Item), ends.Format(time.DateOnly)); err != nil {
			return a, err
		}
	}
	if a.birthDates, err = birthDateAccount(b, q, f); err != nil {
		return a, err
	}
	if f.Named && f.Baseline != nil {
		a.names, err = b.account(f.Baseline.Law.GuessesCount.From(f.At), nil, "names", string(q.Requester),
			local.SubjectKey(q.Subject), string(q.Item))
		if err != nil {
			return a, err
		}
		a.names.tries = this
	}
	if draws := b.guesses(q, ends); len(draws) > 0 && f.Baseline != nil {
		a.probes, err = b.account(f.Baseline.Law.GuessesCount.From(f.At), draws, "probes", string(q.Requester), local.SubjectKey(q.Subject), string(q.Item))
	}
	for _, one := range a.all() {
		one.request, one.issued = this[0], q.Issued
	}
	return a, err
}

// caseCounts returns until when a read counts in its case. No case ends on the ledger, so it is
// for as long as the law has the read on record. Without a baseline nothing is answered.
func caseCounts(f policy.Facts) time.Time {
	if f.Baseline == nil {
		return f.At
	}
	return f.Baseline.Law.UseKept.From(f.At)
}

// incident is one person's in one incident, by its number. An honest node has one tag for it,
// by which everybody sees when its hours are over; with a second they would begin anew.
func (b *Broker) incident(q decision.Request, until time.Time) (*account, error) {
	record, err := authority.Decode(q.Authority.Record)
	if err != nil {
		return nil, err
	}
	return b.account(until, []gm.Digest{record.Tag(b.member.Engine)}, "incident", string(q.Requester), string(record.Incident.Number), local.SubjectKey(q.Subject))
}

// dayEnds returns when the day of Beijing time (UTC+8) ends that a time lies in.
func dayEnds(at time.Time) time.Time {
	const day, east = 24 * time.Hour, 8 * time.Hour
	return at.UTC().Add(east).Truncate(day).Add(day - east)
}

func (b *Broker) account(until time.Time, draws []gm.Digest, name ...string) (*account, error) {
	key, err := b.member.Keys.LocalTag("use", canon.MustMarshal(name))
	return &account{key: key, until: until, draws: draws}, err
}

// guess is what makes one guess about a record the same as another. In the same case the
// same guess is free; the answer to a predicate such as an age changes by itself, so that
// asking until it does would tell the day.
type guess struct {
	Case   exchange.Case   `cbor:"1,keyasint"`
	View   exchange.View   `cbor:"2,keyasint"`
	Expect string          `cbor:"3,keyasint,omitempty"`
	Day    int64           `cbor:"4,keyasint,omitempty"`
	Params exchange.Params `cbor:"5,keyasint,omitempty"` // each period is another guess
}

func (b *Broker) guesses(q decision.Request, day time.Time) (list []gm.Digest) {
	for _, v := range q.Views {
		if !policy.Probes(v) {
			continue
		}
		g := guess{Case: q.Case.Case, View: v, Params: q.Params}
		if v.Mode == exchange.Compare {
			g.Expect = q.Expect[v.Field]
		} else {
			g.Day = day.Unix()
		}
		list = append(list, b.member.Engine.Sum(canon.MustMarshal(g)))
	}
	return list
}

// count reads the accounts and puts what they say into the facts.
func (b *Broker) count(a accounts, f *policy.Facts) error {
	for _, one := range a.all() {
		if err := b.readUses(one); err != nil {
			return fmt.Errorf("read the request's quota counters: %w", err)
		}
	}
	if a.reads != nil {
		f.OfficerReads = policy.Count{Known: true, N: a.reads.withDraws() - 1} // without this one
	}
	if a.inCase != nil {
		f.CaseReads = policy.Count{Known: true, N: a.inCase.withDraws() - 1}
	}
	if a.unit != nil {
		f.UnitReads = policy.Count{Known: true, N: a.unit.withDraws() - 1}
	}
	if a.matches != nil {
		f.Matches = policy.Count{Known: true, N: a.matches.withDraws() - 1}
	}
	if a.probes != nil {
		f.Probes = policy.Count{Known: true, N: a.probes.withDraws()}
	}
	if a.names != nil { // the rule's one limit applies to each of the two counters
		f.Probes = policy.Count{Known: true, N: max(f.Probes.N, a.names.withDraws())}
	}
	if a.incident != nil && a.incident.withDraws() > 1 {
		b.member.Log.Warn("an emergency has a second subject tag: the requester may be concealing its expiry",
			"requester", f.Requester)
		f.Authority.NotAfter = time.Time{}
	}
	for _, one := range a.signatures {
		if one.withDraws() > 1 {
			f.Signing = policy.Misigned // another request was answered on it
		}
	}
	return nil
}

// withDraws counts the different things that are used up at most if the request is answered.
func (a *account) withDraws() uint32 {
	seen := map[gm.Digest]bool{}
	for _, d := range slices.Concat(a.draws, a.tries, a.earlier) {
		seen[d] = true
	}
	for _, u := range a.uses {
		seen[u.What] = true
	}
	return uint32(len(seen))
}

// readUses takes in what counts now: uses that have not lapsed, of answers that are on the
// ledger or may still come to be.
func (b *Broker) readUses(a *account) error {
	a.uses = nil
	all, ok, err := b.tables.uses.Get(a.key[:])
	if err != nil || !ok {
		return err
	}
	now := b.member.Clock().UnixMilli()
	for _, u := range all {
		if u.Until <= now {
			continue
		}
		if u.Open != 0 {
			placed, stands, err := b.member.EntryStatus(u.Entry)
			pending := err == nil && !placed && u.Open > now
			if pending { // unless the response was discarded
				_, pending, err = b.member.Bodies.Get(local.BodyKey(b.member.Self, u.Entry))
			}
			if err != nil {
				return err
			}
			if !stands && !pending {
				continue
			}
			if stands {
				u.Open = 0
			}
		}
		if u.What == a.request {
			if reused, err := precedes(b.member, u.Entry, a.issued); err != nil {
				return err
			} else if reused {
				u.What = b.member.Engine.Sum(append(u.What[:], u.Entry[:]...))
			}
		}
		a.uses = append(a.uses, u)
	}
	return nil
}

// precedes reports whether an access of this holder is too old to answer a request signed at issued. The outbox refuses
// a request's id only until it expires; a requester that uses the id again after that must not read for free.
func precedes(p *local.Member, access ledger.ID, issued int64) (bool, error) {
	_, entry, err := p.Access(p.Self, access)
	switch {
	case errors.Is(err, ledger.ErrArchived):
		return true, nil
	case errors.Is(err, ledger.ErrNotFound):
		return false, nil
	}
	return entry.Origin < issued-decision.ClockSkew.Milliseconds(), err
}

// charge returns the changes that count a response against its quotas, and locks those until done is called. It repeats
// the decision with their current values, so that only one of two concurrent requests gets the last read.
func (x *incoming) charge(quotas accounts, d evaluation, answer ledger.ID) (changes []records.Change, done func(),
	err error) {
	var unlock []func()
	done = func() {
		for _, fn := range unlock {
			fn()
		}
	}
	list := quotas.all()
	if len(list) == 0 {
		return nil, done, nil
	}
	for _, a := range list {
		unlock = append(unlock, x.db.Lock(string(a.key[:])))
	}
	if err := x.count(quotas, &d.inputs.Facts); err != nil {
		return nil, done, err
	}
	if again := policy.Decide(d.inputs.Facts); !again.Allow || again.Rule != d.Rule {
		return nil, done, errStale
	}
	if d.hasNoBirthDateGuess(quotas) {
		return nil, done, errStale
	}
	open := local.FromMillis(x.req.Issued).Add(entryWithin).UnixMilli()
	for _, a := range list {
		for _, what := range a.draws {
			if !slices.ContainsFunc(a.uses, func(u use) bool { return u.What == what && u.Open == 0 }) {
				a.uses = append(a.uses, use{What: what, Until: a.until.UnixMilli(), Entry: answer, Open: open})
			}
		}
		if len(a.uses) == 0 {
			continue // the name was right, and nothing else was guessed
		}
		c, err := a.stored(x.tables)
		if err != nil {
			return nil, done, err
		}
		changes = append(changes, c)
	}
	return changes, done, nil
}

// stored returns the change that keeps the account's uses until the last of them expires.
func (a *account) stored(t tables) (records.Change, error) {
	last := slices.MaxFunc(a.uses, func(u, v use) int { return int(u.Until - v.Until) })
	return t.uses.Set(a.key[:], local.FromMillis(last.Until), a.uses)
}
