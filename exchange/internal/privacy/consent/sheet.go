package consent

import (
	"context"
	"errors"
	"math"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// An Offer is what a provider's rules currently allow under a planned legal basis.
type Offer struct {
	Items    map[exchange.Item]bool // those that have a rule for the grantee
	Retain   string                 // the longest retention period, as an ISO 8601 duration
	MaxReads uint32                 // the most reads that every rule accepts in one legal basis
}

// Offer looks up the rules for the parties, purposes and views of r. It decides nothing.
func (m *Manager) Offer(ctx context.Context, r authority.Record) (Offer, error) {
	o := Offer{Items: map[exchange.Item]bool{}, MaxReads: math.MaxUint32}
	err := m.member.Ledger.Read(ctx, func(v *ledger.View) error {
		vocabulary, err := m.member.Reader.Vocabulary(v)
		if err != nil {
			return err
		}
		for _, rule := range m.rulesUnder(v, vocabulary, r) {
			o.Items[rule.Item] = true
			if rule.Limits.PerCase > 0 {
				o.MaxReads = min(o.MaxReads, rule.Limits.PerCase)
			}
		}
		return nil
	})
	if err != nil {
		return o, local.LedgerError("consent.Offer", err)
	}
	o.Retain, err = m.keptFor(ctx, r)
	return o, err
}

// CheckSheet reports why the holder would not accept a consent that comes from a sheet. The caller checks the
// witnesses, who may be another department's officers.
func (m *Manager) CheckSheet(ctx context.Context, r authority.Record) error {
	law, err := m.member.Law(ctx)
	if err != nil {
		return err
	}
	if err = r.Check(law, m.member.Clock()); err == nil {
		err = r.CheckSheet(m.member.Engine)
	}
	if err != nil {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "consent.CheckSheet",
			Msg:  err.Error(),
			Hint: "plan the case again and have the new sheet signed", Err: err}
	}
	if r.Collection.Own != nil {
		return m.checkOwn(ctx, r)
	}
	return m.checkDeputy(ctx, r)
}

// RegisterSheet records a basis that has passed CheckSheet or CheckDeceased, and opens its case. It is idempotent.
func (m *Manager) RegisterSheet(ctx context.Context, system string, unit exchange.Unit, r authority.Record) error {
	id := ledger.ID(r.ID)
	c := exchange.Covered{Provider: r.Provider, Subject: r.Subject, Case: r.Case, Purposes: r.Purposes, Unit: unit}
	if own := r.Collection.Own; own != nil {
		defer m.member.DB.Lock(ownLock(ledger.ID(own.Nonce).String()))()
	}
	if err := m.regainSheet(ctx, r); err != nil {
		return err
	}
	_, err := m.register(ctx, "consent.RegisterSheet",
		"sheet\x00"+id.String(), r, c, func(ledger.ID) (registered, error) {
			if err := m.notTakenBack(id.String()); err != nil {
				return registered{}, err
			}
			if fact, err := m.member.Fact(ctx, ledger.FactAuthority, id.String()); fact != nil || err != nil {
				return registered{Key: id.String()}, err // its registration has expired; the record must stay as it is
			}
			if err := m.mayAsk(ctx, system, c); err != nil {
				return registered{}, err
			}
			return m.prepareGiven(ctx, system, r)
		})
	return err
}

// sheetSalt derives a consent's salt from this department's keys, so that the consent alone restores its record.
func (m *Manager) sheetSalt(id ledger.ID) (gm.Digest, error) {
	return m.member.Keys.LocalTag("sheet-salt", id[:])
}

// regainSheet stores a consent again that is on the ledger, and whose record a restore has lost. It opens a new
// case fact, because the old one was lost too.
func (m *Manager) regainSheet(ctx context.Context, r authority.Record) error {
	id := ledger.ID(r.ID)
	key := []byte(id.String())
	f, err := m.member.Fact(ctx, ledger.FactAuthority, id.String())
	if err != nil || f == nil || !f.Active {
		return local.LedgerError("consent.RegisterSheet", err)
	}
	defer m.member.DB.Lock("withdraw\x00" + id.String())()
	_, known, errStored := m.authorities.Get(key)
	raw, errRecord := r.Encode()
	salt, errSalt := m.sheetSalt(id)
	if err := errors.Join(errStored, errRecord, errSalt); err != nil || known {
		return err
	}
	own := authorityRecord{Opening: authority.Opening{Record: raw, Salt: salt}}
	if err := m.addMainLine(&own, f.Commitment); err != nil || own.find(m.member.Engine, f.Commitment) < 0 {
		return err
	}
	if err := m.OpenCase(ctx, r.Case, r.Provider, r.Subject); err != nil {
		return err
	}
	stored, err := m.authorities.Set(key, own)
	if err != nil {
		return err
	}
	return m.keepGiven(id, r, stored)
}

// regainNarrowings stores again what is left of each consent whose sensitive line was withdrawn, from a ledger index
// on.
func (m *Manager) regainNarrowings(ctx context.Context, from uint64) error {
	return m.member.EachOwnEntry(ctx, from, func(_ ledger.Leaf, e ledger.Entry) error {
		f := e.Fact
		if f == nil || f.Type != ledger.FactAuthority || f.Action != ledger.Set || f.Replaces == 0 {
			return nil
		}
		defer m.member.DB.Lock("withdraw\x00" + f.Key)()
		own, known, err := m.authorities.Get([]byte(f.Key))
		if err != nil || !known || own.find(m.member.Engine, f.Commitment) >= 0 {
			return err
		}
		if err := m.addMainLine(&own, f.Commitment); err != nil {
			return err
		}
		return m.authorities.Put([]byte(f.Key), own)
	})
}

// addMainLine adds the version of a consent that has only its sheet's main line, if that version has the commitment.
func (m *Manager) addMainLine(own *authorityRecord, commitment gm.Digest) error {
	r, err := authority.Decode(own.Record)
	if err != nil || r.Sheet == nil {
		return err
	}
	r.Views = r.Sheet.Blocks[1].Block.Terms.Views
	if len(r.Views) == 0 {
		return nil
	}
	raw, err := r.Encode()
	if err != nil {
		return err
	}
	opening, err := m.narrowerOpening(raw)
	if err == nil && opening.Commitment(m.member.Engine) == commitment {
		own.Narrower = append(own.Narrower, opening)
	}
	return err
}
