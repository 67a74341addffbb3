package consent

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
)

// refusal is a person's no to a department, for one purpose and holder. It lies under a tag
// of those and of the person, whom it does not name.
type refusal struct {
	Until  int64  `cbor:"1,keyasint"` // Unix ms: nobody asks them again before
	System string `cbor:"2,keyasint"` // that said so
}

// refusalKeys returns the names under which a person's no to a department is kept, one for
// each purpose.
func (m *Manager) refusalKeys(by exchange.Dept, of exchange.Refusal) (keys [][]byte, err error) {
	for _, p := range of.Purposes {
		d, err := m.member.Keys.LocalTag("refusal", []byte(string(by)+"\x00"+string(of.Provider)+"\x00"+string(p)+"\x00"+local.SubjectKey(of.Subject)))
		if err != nil {
			return nil, err
		}
		keys = append(keys, d[:])
	}
	return keys, nil
}

// Refuse records that a person has refused this department a consent, and returns until when
// it may not ask them again for any of these purposes.
func (m *Manager) Refuse(ctx context.Context, system string, f exchange.Refusal) (time.Time, error) {
	keys, err := m.refusalKeys(m.member.Self, f)
	if err == nil {
		err = m.silenced(ctx, system, f)
	}
	if err != nil {
		return time.Time{}, err
	}
	return m.keepRefusal(ctx, keys, system)
}

func (m *Manager) keepRefusal(ctx context.Context, keys [][]byte, system string) (time.Time, error) {
	law, err := m.member.Law(ctx)
	if err != nil {
		return time.Time{}, err
	}
	until := law.RefusalRests.From(m.member.Clock())
	if err := m.markRefusals(ctx, keys, until.UnixMilli()); err != nil {
		return time.Time{}, err
	}
	var kept []records.Change
	for _, key := range keys {
		c, err := m.refusals.Set(key, refusal{Until: until.UnixMilli(), System: system})
		if err != nil {
			return time.Time{}, err
		}
		kept = append(kept, c, m.refusals.Unset(markedKey(key)))
	}
	return until, m.member.DB.Commit(kept...)
}

// Refused returns until when this department may not ask the person for one of the purposes;
// the zero time when it may.
func (m *Manager) Refused(ctx context.Context, system string, f exchange.Refusal) (until time.Time, err error) {
	keys, err := m.refusalKeys(m.member.Self, f)
	if err == nil {
		until, err = m.refusedUnder(keys)
	}
	if err == nil && !until.IsZero() {
		err = m.silenced(ctx, system, f)
	}
	if err != nil {
		return time.Time{}, err
	}
	return until, nil
}

// silenced records that a system says or learns of somebody that they have refused, before it does:
// a no in another's name keeps them from what they need for a month.
func (m *Manager) silenced(ctx context.Context, system string, f exchange.Refusal) error {
	return m.cfg.Views.Record(ctx, exchange.Viewing{Action: "search", Entries: 1, Sight: exchange.BySystem, By: system,
		For: map[string]string{"refusals": string(f.Provider)}}, f.Subject.Key())
}

// Reconsider ends a refusal, because the person has come to an officer of this department and said
// that they agree after all. Nobody is asked for that: who has said no is left in peace, and whoever
// claims this stands on record.
func (m *Manager) Reconsider(ctx context.Context, system string, officer exchange.Operator, f exchange.Refusal) error {
	if err := m.member.RequireOfficer(ctx, "broker.Reconsider", officer); err != nil {
		return err
	}
	keys, err := m.refusalKeys(m.member.Self, f)
	if err != nil {
		return err
	}
	said := map[string]string{"agrees": string(f.Provider), exchange.LookedBy: string(officer)}
	if err := m.cfg.Views.Record(ctx, exchange.Viewing{Action: "search", Entries: 1, Sight: exchange.BySystem,
		By: system, For: said}, f.Subject.Key()); err != nil {
		return err
	}
	if err := m.markRefusals(ctx, keys, 0); err != nil {
		return err
	}
	var gone []records.Change
	for _, key := range keys {
		gone = append(gone, m.refusals.Unset(key), m.refusals.Unset(markedKey(key)))
	}
	return m.member.DB.Commit(gone...)
}

func (m *Manager) refusedUnder(keys [][]byte) (until time.Time, err error) {
	for _, key := range keys {
		r, marked, err := m.refusals.Get(markedKey(key))
		if err == nil && !marked {
			r, _, err = m.refusals.Get(key)
		}
		if err != nil {
			return time.Time{}, err
		}
		if at := local.FromMillis(r.Until); at.After(m.member.Clock()) && at.After(until) {
			until = at
		}
	}
	return until, nil
}

// mayAsk refuses a consent that the person was asked for although they had said no.
func (m *Manager) mayAsk(ctx context.Context, system string, c exchange.Covered) error {
	until, err := m.Refused(ctx, system, exchange.Refusal{Provider: c.Provider, Subject: c.Subject, Purposes: c.Purposes})
	if err != nil || until.IsZero() {
		return err
	}
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeRefused, Op: "broker.Register",
		Msg: "the person has refused this, and may be asked again from " + until.Format(time.RFC3339),
		Hint: "check POST /api/v1/refusals/search before asking; if the person agrees unprompted, " +
			"call POST /api/v1/refusals/end first"}
}
