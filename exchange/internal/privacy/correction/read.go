package correction

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// ownCorrection returns a correction that the ledger has between this department and
// another.
func (s *Service) ownCorrection(ctx context.Context, name string) (id ledger.ID, stands authority.Correction, err error) {
	if id, err = ledger.ParseID(name); err != nil {
		return id, stands, noCorrection()
	}
	stands, err = s.correctionBetween(ctx, name)
	if err == nil && stands.Holder != s.member.Self && stands.Requester != s.member.Self {
		return id, authority.Correction{}, noCorrection()
	}
	return id, stands, err
}

// Get returns one correction to which this department is a party.
func (s *Service) Get(ctx context.Context, name string) (exchange.Correction, error) {
	id, stands, err := s.ownCorrection(ctx, name)
	if err != nil && !exchange.Is(err, exchange.NotFound) {
		return exchange.Correction{}, err
	}
	if _, known, loadErr := s.corrections.Get(id[:]); loadErr != nil || !known && err != nil {
		return exchange.Correction{}, errors.Join(loadErr, err)
	}
	return s.publicCorrection(ctx, id, stands)
}

// List returns a page of the corrections to which this department is a party, in
// order of their ids, and the cursor of the next, empty at the end. Those that it was told
// of are among them.
func (s *Service) List(ctx context.Context, p exchange.Page) (list []exchange.Correction, next string, err error) {
	limit := cmp.Or(p.Limit, 50)
	names, err := s.names(ctx, p.Cursor, limit+1)
	if err != nil {
		return nil, "", err
	}
	if len(names) > limit {
		names = names[:limit]
		next = names[limit-1]
	}
	for _, name := range names {
		id, err := ledger.ParseID(name)
		if err != nil {
			return nil, "", err
		}
		_, stands, err := s.ownCorrection(ctx, name)
		if err != nil && !exchange.Is(err, exchange.NotFound) {
			return nil, "", err
		}
		c, err := s.publicCorrection(ctx, id, stands)
		if err != nil {
			return nil, "", err
		}
		list = append(list, c)
	}
	return list, next, nil
}

// Waiting returns the requests that this department has yet to answer, oldest first, without subjects and values.
func (s *Service) Waiting(ctx context.Context) (list []exchange.Correction, _ error) {
	all, err := s.unanswered(ctx)
	if err != nil {
		return nil, err
	}
	for _, stands := range all {
		id, err := ledger.ParseID(stands.ID)
		if err != nil || stands.Holder != s.member.Self { // another member may have written any key
			continue
		}
		c, err := s.publicCorrection(ctx, id, stands)
		if err != nil {
			return nil, err
		}
		list = append(list, c.Bare())
	}
	return list, nil
}

// names returns the first ids after a cursor, of the corrections that this department has stored or is a party to.
func (s *Service) names(ctx context.Context, cursor string, limit int) (names []string, err error) {
	add := func(name string) {
		if i, known := slices.BinarySearch(names, name); !known && name > cursor && i < limit {
			names = slices.Insert(names[:min(len(names), limit-1)], i, name)
		}
	}
	var members []*ledger.Fact
	err = s.member.Ledger.Read(ctx, func(v *ledger.View) error { members = v.All(ledger.FactMember); return nil })
	if err != nil {
		return nil, local.LedgerError("broker.Corrections", err)
	}
	own := []ledger.Selection{{Type: ledger.FactCorrection, Grantee: s.member.Self},
		{Type: ledger.FactCorrection, Provider: s.member.Self, Grantee: exchange.Authority}}
	for _, m := range members {
		own = append(own, ledger.Selection{Type: ledger.FactCorrection, Provider: s.member.Self,
			Grantee: exchange.Dept(m.Key)})
	}
	for _, sel := range own {
		for f, err := range s.member.Ledger.After(ctx, sel, 0) {
			if err != nil {
				return nil, local.LedgerError("broker.Corrections", err)
			}
			if len(f.Content) == 0 {
				add(f.Key)
			}
		}
	}
	err = s.corrections.Raw().Each(func(key, _ []byte) error {
		add(ledger.ID(key).String())
		return nil
	})
	return names, err
}

// publicCorrection puts together what the ledger has of a correction and what the two
// departments have said to each other.
func (s *Service) publicCorrection(ctx context.Context, id ledger.ID, stands authority.Correction) (exchange.Correction, error) {
	out := stands.Correction
	c, known, err := s.corrections.Get(id[:])
	if err != nil || !known {
		return out, err
	}
	out.ID, out.Holder, out.Requester = id.String(), c.Holder, c.Requester
	if w := c.Filed; w != nil {
		out.Value, out.Evidence, out.Wish = w.Value, w.Evidence, w.Wish
		if out.State == "" { // on its way to the ledger
			out.State, out.Filed = w.State, local.FromMillis(w.At)
		}
	}
	if c.Own && c.Holder != s.member.Self { // not delivered yet
		return out.Bare(), nil
	}
	if w := c.Told; w != nil && c.Filed == nil { // to what was asked the ledger has the answer
		out.State, out.Answered = w.State, local.FromMillis(w.At)
	}
	if w := c.Ruled; w != nil {
		out.Reason = w.Reason
	}
	for _, o := range c.Others {
		if out.Others++; !o.Heard {
			out.Untold++
		}
	}
	out.Missing = exchange.Missing{Awaited: c.Awaited, Removed: c.Removed}
	if c.spreads(s.member.Self) && c.Searched == 0 {
		if out.Missing, err = s.recovery.Missing(ctx); err != nil {
			return out, err
		}
	}
	access, field := c.about()
	if access.IsZero() {
		return out, nil
	}
	receipt, entry, err := s.member.Receipt(ctx, c.Holder, access)
	if err != nil {
		return out, err
	}
	body, gap, err := s.member.BodyOf(entry)
	if err != nil {
		return out, err
	}
	if gap != "" { // erased a moment ago
		return out.Bare(), nil
	}
	out.Access, out.Item, out.Field, out.Subject, out.Case = receipt.Index, body.Item, field, &body.Subject, body.Case
	out.FiledBy = filedBy(body)
	q, err := local.ReadUnverified(body.Request)
	out.Exchange = q.ID.String()
	return out, err
}

// dropCorrection forgets a correction.
func (s *Service) dropCorrection(id ledger.ID, c correction) error {
	changes := []records.Change{s.corrections.Unset(id[:]), s.unsent.Done(id[:])}
	if c.IndexKey != nil {
		changes = append(changes, s.bySubject.Unset(c.IndexKey))
	}
	return s.member.DB.Commit(changes...)
}

// Erase deletes what was said about the values of an access whose detail was
// erased, or whose answer was disposed of.
func (s *Service) Erase(holder exchange.Dept, access ledger.ID) error {
	keys, err := s.corrections.Keys()
	if err != nil {
		return err
	}
	for _, key := range keys {
		if err := s.forgetCorrection(ledger.ID(key), holder, access); err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) forgetCorrection(id ledger.ID, holder exchange.Dept, access ledger.ID) error {
	defer s.member.DB.Lock(correctionLock(id))()
	c, known, err := s.corrections.Get(id[:])
	if entry, _ := c.about(); err != nil || !known || c.Holder != holder || entry != access {
		return err
	}
	return s.dropCorrection(id, c)
}
