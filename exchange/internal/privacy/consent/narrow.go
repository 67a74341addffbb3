package consent

import (
	"bytes"
	"context"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// A consent that covers less than before keeps its number: whoever comes with it, by whatever
// receipt, reaches what is in force.

// standsAs returns what opens an authority record of this department as the ledger has it, and
// after that what it has superseded, newest first. There is nothing for one of another.
func (m *Manager) standsAs(ctx context.Context, id string) ([]authority.Opening, error) {
	own, known, err := m.authorities.Get([]byte(id))
	if err != nil || !known {
		return nil, err
	}
	if len(own.Narrower) == 0 {
		return []authority.Opening{own.Opening}, nil
	}
	f, err := m.member.Fact(ctx, ledger.FactAuthority, id)
	if err != nil || f == nil {
		return nil, local.LedgerError("broker.Authority", err)
	}
	var list []authority.Opening
	for _, c := range append([]gm.Digest{f.Commitment}, f.Wider()...) {
		if i := own.find(m.member.Engine, c); i >= 0 {
			list = append(list, own.all()[i])
		}
	}
	return list, nil
}

func (r authorityRecord) all() []authority.Opening {
	return append([]authority.Opening{r.Opening}, r.Narrower...)
}

// find returns which of all opens a commitment, or -1.
func (r authorityRecord) find(e gm.Engine, commitment gm.Digest) int {
	return slices.IndexFunc(r.all(), func(o authority.Opening) bool { return o.Commitment(e) == commitment })
}

// Narrow has a consent cover less from now on. Once it returns, no node commits or releases
// another access that rests on what it covered before. To say the same again is no error.
func (m *Manager) Narrow(ctx context.Context, system, id string, from exchange.Heard, to exchange.Narrowing) (exchange.AuthorityInfo, error) {
	const op = "broker.Narrow"
	if err := m.RefuseLost(ctx, op, id); err != nil { // before the lock, which recovery takes
		return exchange.AuthorityInfo{}, err
	}
	defer m.member.DB.Lock("withdraw\x00" + id)()
	info, err := m.ledgerStatus(ctx, id)
	if err != nil {
		return info, err
	}
	record, known, err := m.Record(ctx, id)
	switch {
	case err != nil:
		return info, err
	case !known || record.Basis != exchange.BasisConsent:
		return info, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: op,
			Msg: "this department has registered no such consent",
			Hint: "only the registering department can narrow a consent; " +
				"other legal bases must be withdrawn and registered again"}
	case record.Collection.Own != nil:
		return info, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeStale, Op: op,
			Msg:  "a consent that the person signed digitally cannot be narrowed",
			Hint: "have them sign a narrower consent, and withdraw this one"}
	case ended(info):
		return info, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeStale, Op: op,
			Msg: "the consent was withdrawn", Hint: "further access needs a new consent"}
	}
	law, err := m.member.Law(ctx)
	if err != nil {
		return info, err
	}
	next, err := record.Narrow(to, law, m.member.Clock())
	if err != nil {
		return info, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Msg: err.Error(),
			Hint: "a consent cannot be widened: ask the person and register a new one", Err: err}
	}
	raw, err := next.Encode()
	if err != nil {
		return info, err
	}
	if before, err := record.Encode(); err != nil || bytes.Equal(raw, before) {
		return info, err
	}
	change, err := m.supersede(ctx, id, raw, func() error { return m.cfg.Views.RecordStatement(ctx, system, from, "narrowed", info) })
	if err != nil {
		return info, err
	}
	change.NotAfter, change.MaxReads = next.NotAfter, next.Use.MaxReads
	entry := m.member.FactEntry(change)
	m.member.Crash("narrow-before-append")
	if err := m.member.Append(ctx, op, entry); err != nil {
		return info, err
	}
	m.member.Log.Info("consent narrowed", "system", system, "authority", id)
	return m.ledgerStatus(ctx, id)
}

// narrowerOpening derives the salt from this department's keys, so that a restored node can make the same opening.
func (m *Manager) narrowerOpening(record []byte) (authority.Opening, error) {
	salt, err := m.member.Keys.LocalTag("narrowing-salt", record)
	return authority.Opening{Record: record, Salt: salt}, err
}

// supersede keeps the record that is to take the place of the present one, and returns the
// change that says so. It is kept before, and for good: an entry that was given up may still
// come, and without the record nobody could use the consent. first is called once there is room
// for another, and before any is taken.
func (m *Manager) supersede(ctx context.Context, id string, record []byte, first func() error) (c ledger.FactChange, err error) {
	own, _, err := m.authorities.Get([]byte(id))
	if err != nil {
		return c, err
	}
	present, err := m.member.Fact(ctx, ledger.FactAuthority, id)
	if err != nil {
		return c, local.LedgerError("broker.Narrow", err)
	}
	if len(present.Wider()) >= ledger.MaxNarrowings || len(own.Narrower) >= 4*ledger.MaxNarrowings {
		return c, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeStale, Op: "broker.Narrow",
			Msg: "the consent was narrowed too often", Hint: "withdraw it, and have the person sign another"}
	}
	if err := first(); err != nil {
		return c, err
	}
	at := slices.IndexFunc(own.Narrower, func(o authority.Opening) bool { return bytes.Equal(o.Record, record) })
	if at < 0 {
		opening, err := m.narrowerOpening(record)
		if err != nil {
			return c, err
		}
		at = len(own.Narrower)
		own.Narrower = append(own.Narrower, opening)
		if err := m.authorities.Put([]byte(id), own); err != nil {
			return c, err
		}
	}
	return present.Narrowing(own.Narrower[at].Commitment(m.member.Engine)), nil
}
