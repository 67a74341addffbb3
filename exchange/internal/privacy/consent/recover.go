package consent

import (
	"context"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

func newAuthorities(db *records.DB) records.Table[authorityRecord] {
	return records.NewTable[authorityRecord](db, "authority", records.Indefinite, records.Kept)
}

// Holds returns a function that reports whether db can open a legal basis's commitment. It needs no running node.
func Holds(db *records.DB, e gm.Engine) func(id string, commitment gm.Digest) (bool, error) {
	authorities := newAuthorities(db)
	return func(id string, commitment gm.Digest) (bool, error) { return holds(authorities, e, id, commitment) }
}

func holds(authorities records.Table[authorityRecord], e gm.Engine, id string, commitment gm.Digest) (bool, error) {
	own, known, err := authorities.Get([]byte(id))
	return known && own.find(e, commitment) >= 0, err
}

// fact returns the ledger's fact about a legal basis, or nil. A node that is behind, as after a restore, catches up
// before it concludes that there is none.
func (m *Manager) fact(ctx context.Context, id string) (*ledger.Fact, error) {
	f, err := m.member.Fact(ctx, ledger.FactAuthority, id)
	if err == nil && f == nil && m.member.CatchUp != nil {
		if err := m.member.CatchUp(ctx); err != nil {
			return nil, err
		}
		f, err = m.member.Fact(ctx, ledger.FactAuthority, id)
	}
	return f, local.LedgerError("broker.Authority", err)
}

// lost reports whether f is a legal basis of this department whose current version this node cannot open. That happens
// after a restore. While the provider may still return it, the error is Unavailable.
func (m *Manager) lost(ctx context.Context, id string, f *ledger.Fact) (bool, error) {
	if f == nil || f.Grantee != m.member.Self {
		return false, nil
	}
	held, err := holds(m.authorities, m.member.Engine, id, f.Commitment)
	if err != nil || held {
		return false, err
	}
	if err := m.cfg.AwaitRecovery(ctx, f.Provider); err != nil {
		return false, err
	}
	held, err = holds(m.authorities, m.member.Engine, id, f.Commitment)
	return !held && err == nil, err
}

// RefuseLost fails for a legal basis that was lost in a restore. Its holder would deny the request without the reason.
func (m *Manager) RefuseLost(ctx context.Context, op, id string) error {
	if id == "" {
		return nil
	}
	f, err := m.member.Fact(ctx, ledger.FactAuthority, id)
	if err == nil && f == nil { // recovery first catches up
		if err := m.cfg.AwaitRecovery(ctx, ""); err != nil {
			return err
		}
		f, err = m.member.Fact(ctx, ledger.FactAuthority, id)
	}
	if err != nil {
		return local.LedgerError(op, err)
	}
	if f != nil && f.Active && f.Grantee == m.member.Self && f.Left() == 0 {
		if err := m.refuseLostResponse(ctx, op, f); err != nil {
			return err
		}
	}
	// A withdrawn one is waited for too, so that the denial gives the right reason.
	if lost, err := m.lost(ctx, id, f); !lost || !f.Active {
		return err
	}
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeLost, Op: op, Pointer: "/authority",
		Msg:  "this legal basis was lost when the node was restored from an older backup",
		Hint: "register it again with a new idempotency key, and then withdraw the lost one"}
}

// refuseLostResponse fails for an exhausted legal basis if a restore has lost one of its responses. The request may be
// a retry for that response, whose idempotency key was lost with it.
func (m *Manager) refuseLostResponse(ctx context.Context, op string, f *ledger.Fact) error {
	if err := m.cfg.AwaitRecovery(ctx, f.Provider); err != nil {
		return err
	}
	if own, _, err := m.authorities.Get([]byte(f.Key)); err != nil || !own.LostResponse {
		return err
	}
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeLost, Op: op, Pointer: "/authority",
		Msg: "a response under this legal basis was lost when the node was restored from an older backup, " +
			"and no reads are left",
		Hint: "register a new legal basis and repeat the request with a new idempotency key"}
}

// Status returns the state of a legal basis that this department is a party to. One that was lost in a restore is
// invalid here, although it can still be withdrawn.
func (m *Manager) Status(ctx context.Context, id string) (exchange.AuthorityInfo, error) {
	f, err := m.fact(ctx, id)
	lost := false
	if err == nil && f != nil && f.Active {
		lost, err = m.lost(ctx, id, f)
	}
	if err != nil {
		return exchange.AuthorityInfo{}, err
	}
	info, err := m.ledgerStatus(ctx, id)
	if lost && (info.State == string(policy.StateActive) || info.State == string(policy.StatePending)) {
		info.State = string(policy.StateInvalid)
	}
	return info, err
}

// Adopt restores what the detail of an access shows of this department's records: as requester the legal basis and
// the case, as holder a pending confirmation.
func (m *Manager) Adopt(ctx context.Context, access ledger.Entry, body ledger.Body) error {
	q, err := local.ReadUnverified(body.Request)
	if err != nil || q.Authority == nil {
		return nil // the holder recorded a malformed request, or one without a legal basis
	}
	if access.Author == m.member.Self {
		if slices.Equal(policy.Codes(body.Reasons), []exchange.Code{exchange.DenyUnconfirmed}) {
			return m.RequestConfirmation(q, access.ID)
		}
		return nil
	}
	// The holder wrote the detail, so only this department's own signature vouches for the request in it.
	key, ok := m.member.Signers(q.RequesterCert)
	if !ok || local.OpenSigned(m.member.Engine, key.Public, decision.DomainRequest, body.Request, &q) != nil {
		q.Operator.Unit = ""
	} else if err := m.cfg.Notices.Recover(ctx, q, access); err != nil {
		return err
	}
	if err := m.adoptCase(ctx, q); err != nil {
		return err
	}
	return m.adoptBasis(ctx, q, access.Access.Outcome != exchange.Refused)
}

func (m *Manager) adoptCase(ctx context.Context, q decision.Request) error {
	f, err := m.member.Fact(ctx, ledger.FactCase, q.Case.Key)
	if err != nil || f == nil || f.Grantee != m.member.Self ||
		f.Commitment != decision.CaseCommitment(m.member.Engine, q.Case.Salt, q.Case.Case, q.Holder) {
		return err
	}
	names, err := m.caseNames(q.Case.Case, q.Holder, q.Subject)
	if err != nil {
		return err
	}
	name := names[0]
	defer m.member.DB.Lock(string(name))()
	if _, known, err := m.cases.Get(name); known || err != nil {
		return err
	}
	return m.cases.Put(name, caseRecord{Key: q.Case.Key, Salt: q.Case.Salt})
}

func (m *Manager) adoptBasis(ctx context.Context, q decision.Request, responded bool) error {
	id := q.Authority.Key
	f, err := m.member.Fact(ctx, ledger.FactAuthority, id)
	if err != nil || f == nil || f.Grantee != m.member.Self {
		return err
	}
	defer m.member.DB.Lock("withdraw\x00" + id)()
	own, known, err := m.authorities.Get([]byte(id))
	if err != nil {
		return err
	}
	var missing []authority.Opening // oldest first
	versions := append(f.Wider(), f.Commitment)
	opened := append([]authority.Opening{{Record: q.Authority.Record, Salt: q.Authority.Salt}}, q.Authority.Wider...)
	for _, o := range slices.Backward(opened) {
		c := o.Commitment(m.member.Engine)
		if slices.Contains(versions, c) && (!known || own.find(m.member.Engine, c) < 0) {
			missing = append(missing, o)
		}
	}
	if len(missing) == 0 && (!known || !responded || own.LostResponse) {
		return nil
	}
	own.LostResponse = own.LostResponse || responded
	if !known {
		own.Opening, missing = missing[0], missing[1:]
		if err := m.index(id, own.Record, q.Operator.Unit); err != nil {
			return err
		}
	}
	own.Narrower = append(own.Narrower, missing...)
	m.member.Log.Info("recovered a legal basis from its provider", "authority", id, "provider", string(f.Provider))
	return m.authorities.Put([]byte(id), own)
}

// index makes a recovered legal basis findable by its subject, and assigns it to the unit that used it.
func (m *Manager) index(id string, raw []byte, unit exchange.Unit) error {
	record, err := authority.Decode(raw)
	if err != nil {
		return err
	}
	if err := m.assign(id, unit); err != nil || record.Basis != exchange.BasisConsent {
		return err
	}
	return m.keepGiven(ledger.ID(record.ID), record)
}
