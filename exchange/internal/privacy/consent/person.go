package consent

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// GivenBy returns the newest consents of a person that this department has registered, at most limit. Some may have
// ended, or not be on the ledger. The caller has verified the person and audits the read.
func (m *Manager) GivenBy(ctx context.Context, who exchange.Subject, limit int) (list []authority.Record, err error) {
	if err := m.cfg.AwaitRecovery(ctx, ""); err != nil {
		return nil, err
	}
	key, err := m.givenKey(who)
	if err != nil {
		return nil, err
	}
	known, _, err := m.bySubject.Get(key)
	if err != nil {
		return nil, err
	}
	for _, g := range slices.Backward(known[max(0, len(known)-limit):]) {
		if r, found, err := m.Record(ctx, g.ID.String()); err != nil {
			return nil, err
		} else if found {
			list = append(list, r)
		}
	}
	return list, nil
}

// ReliedOn returns the person's consent on which an access at this department rested. It is not ok if the access is
// erased, had another legal basis, or named a record that the ledger does not commit to.
func (m *Manager) ReliedOn(ctx context.Context, who exchange.Subject, index uint64) (r authority.Record, ok bool,
	err error) {
	_, entry, err := m.member.EntryAt(index)
	if err != nil {
		return r, false, err
	}
	body, gap, err := m.member.BodyOf(entry)
	if err != nil || gap != "" {
		return r, false, err
	}
	q, err := local.ReadUnverified(body.Request)
	if err != nil || q.Authority == nil {
		return r, false, nil
	}
	f, err := m.member.Fact(ctx, ledger.FactAuthority, q.Authority.Key)
	if err != nil || f == nil {
		return r, false, err
	}
	shown := authority.Opening{Record: q.Authority.Record, Salt: q.Authority.Salt}
	if !slices.Contains(append(f.Wider(), f.Commitment), shown.Commitment(m.member.Engine)) {
		return r, false, nil
	}
	r, err = authority.Decode(shown.Record)
	return r, err == nil && ledger.ID(r.ID).String() == f.Key && r.Basis == exchange.BasisConsent &&
		r.Subject.Key() == who.Key(), nil
}
