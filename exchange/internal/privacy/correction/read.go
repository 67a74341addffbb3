package correction

import (
	"context"
	"errors"
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// OnLedger lists all corrections that departments have asked each other for,
// oldest first.
func (s *Service) OnLedger(ctx context.Context) ([]authority.Correction, error) {
	return s.followCorrections(ctx, func(v *ledger.View) []*ledger.Fact { return v.All(ledger.FactCorrection) })
}

// correctionBetween returns one correction as the ledger has it, with neither state nor
// parties when it has none. What others have between them costs nothing here.
func (s *Service) correctionBetween(ctx context.Context, name string) (stands authority.Correction, err error) {
	list, err := s.followCorrections(ctx, func(v *ledger.View) []*ledger.Fact {
		if f := v.Fact(ledger.FactCorrection, name); f != nil {
			return v.Pair(ledger.FactCorrection, f.Provider, f.Grantee)
		}
		return nil
	})
	if i := slices.IndexFunc(list, func(c authority.Correction) bool { return c.ID == name }); i >= 0 {
		stands = list[i]
	}
	return stands, err
}

// followCorrections tells what came of the corrections among some facts.
func (s *Service) followCorrections(ctx context.Context, which func(*ledger.View) []*ledger.Fact) ([]authority.Correction, error) {
	var facts []*ledger.Fact
	var base *policy.Baseline
	now := s.party.Clock()
	err := s.party.Ledger.Read(ctx, func(v *ledger.View) error {
		facts, now = which(v), v.Now()
		words, err := s.party.Reader.Words(v)
		base = words.Baseline
		return err
	})
	if err != nil {
		return nil, party.LedgerError("broker.Corrections", err)
	}
	if len(facts) == 0 { // the scan for overdue corrections runs every second; it need not parse the calendar
		return []authority.Correction{}, nil
	}
	if base == nil {
		base = &policy.Baseline{}
	}
	slices.SortFunc(facts, func(a, b *ledger.Fact) int { return int(a.Version) - int(b.Version) })
	list, rulings := []authority.Correction{}, []authority.Ruled{}
	for _, f := range facts {
		if len(f.Content) == 0 {
			list = append(list, authority.Correction{Detail: f.Commitment,
				Correction: exchange.Correction{ID: f.Key, Holder: f.Provider, Requester: f.Grantee, Filed: f.Time}})
		} else if r, err := authority.DecodeRuling(f.Content); err == nil { // its author may have written anything
			rulings = append(rulings, authority.Ruled{Ruling: r, By: f.Author, At: f.Time, Detail: f.Commitment})
		}
	}
	return authority.FollowCorrections(list, rulings, *base, now)
}

// ownCorrection returns a correction that the ledger has between this department and
// another.
func (s *Service) ownCorrection(ctx context.Context, name string) (id ledger.ID, stands authority.Correction, err error) {
	if id, err = ledger.ParseID(name); err != nil {
		return id, stands, noCorrection()
	}
	stands, err = s.correctionBetween(ctx, name)
	if err == nil && stands.Holder != s.party.Self && stands.Requester != s.party.Self {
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
	all, err := s.OnLedger(ctx)
	if err != nil {
		return nil, "", err
	}
	stand := map[string]authority.Correction{}
	for _, c := range all {
		if c.Holder == s.party.Self || c.Requester == s.party.Self {
			stand[c.ID] = c
		}
	}
	err = s.corrections.Raw().Each(func(key, _ []byte) error {
		name := ledger.ID(key).String()
		if _, known := stand[name]; !known {
			stand[name] = authority.Correction{}
		}
		return nil
	})
	if err != nil {
		return nil, "", err
	}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(stand)), func(name string) bool { return name <= p.Cursor })
	if p.Limit == 0 {
		p.Limit = 50
	}
	if len(names) > p.Limit {
		names = names[:p.Limit]
		next = names[p.Limit-1]
	}
	for _, name := range names {
		id, err := ledger.ParseID(name)
		if err != nil {
			return nil, "", err
		}
		c, err := s.publicCorrection(ctx, id, stand[name])
		if err != nil {
			return nil, "", err
		}
		list = append(list, c)
	}
	return list, next, nil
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
			out.State, out.Filed = w.State, party.FromMillis(w.At)
		}
	}
	if w := c.Told; w != nil && c.Filed == nil { // to what was asked the ledger has the answer
		out.State, out.Answered = w.State, party.FromMillis(w.At)
	}
	if w := c.Ruled; w != nil {
		out.Reason = w.Reason
	}
	for _, o := range c.Others {
		if out.Others++; !o.Heard {
			out.Untold++
		}
	}
	access, field := c.about()
	if access.IsZero() {
		return out, nil
	}
	receipt, entry, err := s.party.Receipt(ctx, c.Holder, access)
	if err != nil {
		return out, err
	}
	body, gap, err := s.party.BodyOf(entry)
	if err != nil {
		return out, err
	}
	if gap != "" { // erased a moment ago
		return out.Bare(), nil
	}
	out.Access, out.Item, out.Field, out.Subject, out.Case = receipt.Index, body.Item, field, &body.Subject, body.Case
	q, err := party.ReadUnverified(body.Request)
	out.Exchange = q.ID.String()
	return out, err
}

// dropCorrection forgets a correction.
func (s *Service) dropCorrection(id ledger.ID) error {
	return s.party.DB.Commit(s.corrections.Unset(id[:]), s.unsent.Done(id[:]))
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
	defer s.party.DB.Lock(correctionLock(id))()
	c, known, err := s.corrections.Get(id[:])
	if entry, _ := c.about(); err != nil || !known || c.Holder != holder || entry != access {
		return err
	}
	return s.dropCorrection(id)
}
