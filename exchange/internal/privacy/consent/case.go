package consent

import (
	"context"
	"sync"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// Custody tells the broker what belongs to an open case, and so to the department instead of one operator.
type Custody interface {
	// Keeps reports whether a stored response is a material that its case's system may read.
	Keeps(ctx context.Context, response string) (bool, error)
	// Orphaned reports whether a queued request is a case's, and one of its officers has left their post.
	Orphaned(ctx context.Context, task string) (bool, error)
}

// caseRecord is an open case towards one holder. Cases are per pair and per subject, so that the ledger links neither
// what one case asks of several holders, nor its people.
type caseRecord struct {
	Key   string    `cbor:"1,keyasint"`
	Salt  gm.Digest `cbor:"2,keyasint"`
	Entry []byte    `cbor:"3,keyasint"` // that opens it: trying again appends the same
}

// caseNames returns the keys under which a case can be stored, first the one for a new case. A case that was opened
// before the feature cases has one record for all its subjects.
func (m *Manager) caseNames(c exchange.Case, holder exchange.Dept, s exchange.Subject) ([][]byte, error) {
	name := string(c) + "\x00" + string(holder)
	shared, err := m.member.Keys.LocalTag("case", []byte(name))
	if err != nil {
		return nil, err
	}
	own, err := m.member.Keys.LocalTag("case", []byte(name+"\x00"+local.SubjectKey(s)))
	return [][]byte{own[:], shared[:]}, err
}

// OpenCase opens the case about a subject towards holder, once.
func (m *Manager) OpenCase(ctx context.Context, c exchange.Case, holder exchange.Dept, s exchange.Subject) error {
	return m.appendInCase(ctx, "broker.openCase", c, holder, s)
}

// caseOf returns the case that is stored under name. For a new case it also returns the change that stores it. The
// caller holds the lock of that name.
func (m *Manager) caseOf(ctx context.Context, name []byte, c exchange.Case,
	holder exchange.Dept) (caseRecord, []records.Change, error) {
	rec, known, err := m.cases.Get(name)
	if err != nil || known {
		return rec, nil, err
	}
	if err := m.mayRecord(ctx, "broker.openCase"); err != nil {
		return rec, nil, err
	}
	id := ledger.NewID()
	rec = caseRecord{Key: id.String(), Salt: local.Nonce()}
	rec.Entry, err = m.member.EncodedFactEntry(ledger.FactChange{Type: ledger.FactCase, Key: rec.Key,
		Action:   ledger.Set,
		Provider: holder, Grantee: m.member.Self, Commitment: decision.CaseCommitment(m.member.Engine, rec.Salt, c, holder)})
	if err != nil {
		return rec, nil, err
	}
	change, err := m.cases.Set(name, rec)
	return rec, []records.Change{change}, err
}

// appendInCase appends entries. If their case is not open yet, the same frame opens it.
func (m *Manager) appendInCase(ctx context.Context, op string, c exchange.Case, holder exchange.Dept,
	s exchange.Subject, entries ...ledger.Entry) error {
	names, err := m.caseNames(c, holder, s)
	if err != nil {
		return err
	}
	unlock := sync.OnceFunc(m.member.DB.Lock(string(names[0])))
	defer unlock()
	rec, unsaved, err := m.caseOf(ctx, names[0], c, holder)
	if err == nil && unsaved != nil {
		err = m.member.DB.Commit(unsaved...)
	}
	if err != nil {
		return err
	}
	f, err := m.member.Fact(ctx, ledger.FactCase, rec.Key)
	if err != nil {
		return err
	}
	if f != nil {
		unlock()
		return m.member.Append(ctx, op, entries...)
	}
	entry, err := ledger.DecodeEntry(rec.Entry)
	if err != nil {
		return err
	}
	return m.member.Append(ctx, op, append([]ledger.Entry{entry}, entries...)...)
}

// CloseCase withdraws the case about a subject towards holder, if it is open. No response in it can be read again.
func (m *Manager) CloseCase(ctx context.Context, c exchange.Case, holder exchange.Dept, s exchange.Subject) error {
	names, err := m.caseNames(c, holder, s)
	if err != nil {
		return err
	}
	defer m.member.DB.Lock(string(names[0]))()
	rec, known, err := m.cases.Get(names[0])
	if err != nil || !known {
		return err
	}
	return m.WithdrawCase(ctx, rec.Key, holder)
}

// WithdrawCase withdraws a case fact, if it is active.
func (m *Manager) WithdrawCase(ctx context.Context, fact string, holder exchange.Dept) error {
	if f, err := m.member.Fact(ctx, ledger.FactCase, fact); err != nil || f == nil || !f.Active {
		return local.LedgerError("consent.CloseCase", err)
	}
	entry := m.member.FactEntry(ledger.FactChange{Type: ledger.FactCase, Key: fact, Action: ledger.Withdraw,
		Provider: holder, Grantee: m.member.Self})
	return m.member.Append(ctx, "consent.CloseCase", entry)
}

// AttachCase adds the proof of its case to a request, if the case is open. It takes the subject from the attached legal
// basis, so that a request about somebody else is denied for the scope of that basis, and not for its case.
func (m *Manager) AttachCase(r *decision.Request) error {
	basis := authority.Record{Subject: r.Subject}
	if r.Authority != nil {
		if record, err := authority.Decode(r.Authority.Record); err == nil {
			basis = record
		}
	}
	if basis.Sheet != nil && m.CheckInCase != nil {
		if err := m.CheckInCase(basis.Case, ledger.ID(basis.ID).String()); err != nil {
			return err
		}
	}
	subject := basis.Subject
	names, err := m.caseNames(r.Case.Case, r.Holder, subject)
	for i := 0; err == nil && i < len(names); i++ {
		var rec caseRecord
		var known bool
		if rec, known, err = m.cases.Get(names[i]); known {
			r.Case.Key, r.Case.Salt = rec.Key, rec.Salt
			break
		}
	}
	if err != nil || r.Case.Key == "" || m.Admit == nil {
		return err
	}
	open, err := m.Admit(r.Case.Case, r.Holder, subject, r.Case.Key)
	if !open { // the holder denies the request, which records the attempt
		r.Case = decision.CaseProof{Case: r.Case.Case}
	}
	return err
}
