package holdings

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/glossary"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// Consents merges the lists of grantees and providers.
func (s *Service) Consents(ctx context.Context, who citizen.Login) (citizen.ConsentList, error) {
	g, err := glossary.Read(ctx, s.cfg.Member)
	if err != nil {
		return citizen.ConsentList{}, err
	}
	byID := map[string]citizen.Consent{}
	silent, err := collect(ctx, s.cfg.Network, who, opConsents, func(from exchange.Dept, c citizen.Consent) {
		// The grantee's version wins: the provider may not have seen a narrowing.
		if _, listed := byID[c.ID]; exchange.ValidID(c.ID) && (from == c.Grantee || from == c.Provider && !listed) {
			byID[c.ID] = describe(c, g)
		}
	})
	list := slices.AppendSeq([]citizen.Consent{}, maps.Values(byID))
	rank := map[citizen.ConsentState]int{citizen.ConsentActive: -1}
	slices.SortFunc(list, func(a, b citizen.Consent) int {
		return cmp.Or(rank[a.State]-rank[b.State], b.From.Compare(a.From), cmp.Compare(b.ID, a.ID))
	})
	return citizen.ConsentList{Consents: list, Silent: silent}, err
}

func describe(c citizen.Consent, g glossary.Glossary) citizen.Consent {
	c.MatterName = g.Matters.Of(string(c.Matter))
	for i := range c.Items {
		c.Items[i].Title = g.Title(c.Provider, c.Items[i].Item)
	}
	for i := range c.Purposes {
		c.Purposes[i].Name = g.Purposes.Of(string(c.Purposes[i].Purpose))
	}
	return c
}

// Withdraw asks the grantee and, if that fails, the provider. Each first checks that the consent is the person's.
func (s *Service) Withdraw(ctx context.Context, who citizen.Login, id string) (citizen.Consent, error) {
	if err := s.cfg.Member.CatchUp(ctx); err != nil {
		return citizen.Consent{}, err
	}
	g, err := glossary.Read(ctx, s.cfg.Member)
	if err != nil {
		return citizen.Consent{}, err
	}
	f, err := s.cfg.Member.Fact(ctx, ledger.FactAuthority, id)
	if err != nil || f == nil {
		return citizen.Consent{}, cmp.Or(err, notFound("consent"))
	}
	c, granteeErr := call[citizen.Consent](ctx, s.cfg.Network, f.Grantee, who, citizen.OpWithdraw, id)
	if err = granteeErr; err != nil {
		c, err = call[citizen.Consent](ctx, s.cfg.Network, f.Provider, who, citizen.OpWithdraw, id)
	}
	switch {
	case err == nil:
		return describe(c, g), nil
	case exchange.Is(err, exchange.Unauthenticated), exchange.AsError(err).Code == exchange.DenyRelationship:
		return citizen.Consent{}, err
	case exchange.Is(granteeErr, exchange.NotFound):
		return citizen.Consent{}, notFound("consent")
	}
	return citizen.Consent{}, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodePeerDown,
		Msg: "no department has confirmed the withdrawal", Hint: "try again later", Err: granteeErr}
}

// ownRecords returns the person's consents that this department has registered, and those that it has seen as provider.
func (s *Service) ownRecords(ctx context.Context, who exchange.Subject) ([]authority.Record, error) {
	list, err := s.cfg.Consents.GivenBy(ctx, who, citizen.MaxRecords)
	if err != nil {
		return nil, err
	}
	p := s.cfg.Member
	rows, err := s.cfg.About(ctx, who.Key(), ledger.KindAccess, p.Ledger.Size(), citizen.MaxRecords)
	if err != nil {
		return nil, err
	}
	seen := map[string]bool{"": true}
	for _, row := range rows {
		// Listing a consent only because of a deferred access would reveal that access.
		if seen[row.Authority] || row.Holder != p.Self || p.Clock().Before(row.DeferredUntil) {
			continue
		}
		if r, ok, err := s.cfg.Consents.ReliedOn(ctx, who, row.Index); err != nil {
			return nil, err
		} else if ok {
			list, seen[row.Authority] = append(list, r), true
		}
	}
	return list, nil
}

func (s *Service) ownConsents(ctx context.Context, who citizen.Login, _ string) (list []citizen.Consent, err error) {
	records, err := s.ownRecords(ctx, who.Subject)
	if err != nil {
		return nil, err
	}
	for _, r := range records {
		info, err := s.cfg.Consents.Status(ctx, ledger.ID(r.ID).String())
		if exchange.Is(err, exchange.NotFound) { // its registration did not reach the ledger
			continue
		}
		if err != nil {
			return nil, err
		}
		name, err := s.cfg.Cases.NameIn(r.Matter, r.Case, who.Subject)
		if err != nil {
			return nil, err
		}
		c := consentOf(who, r, info)
		c.NameCheck = citizen.NameCheck(name)
		list = append(list, c)
	}
	return list, nil
}

func (s *Service) withdrawOwn(ctx context.Context, who citizen.Login, id string) (citizen.Consent, error) {
	records, err := s.ownRecords(ctx, who.Subject)
	i := slices.IndexFunc(records, func(r authority.Record) bool { return ledger.ID(r.ID).String() == id })
	if err != nil || i < 0 {
		return citizen.Consent{}, cmp.Or(err, notFound("consent"))
	}
	info, err := s.cfg.Consents.Withdraw(ctx, "citizen-portal", id, exchange.Heard{LoggedIn: true},
		"login:"+string(who.Method))
	return consentOf(who, records[i], info), err
}

// consentOf leaves out how often a consent was used, and whether it is used up: that would reveal an access whose
// notice is deferred.
func consentOf(who citizen.Login, r authority.Record, info exchange.AuthorityInfo) citizen.Consent {
	c := citizen.Consent{ID: info.ID, State: citizen.ConsentActive, Provider: info.Provider, Grantee: info.Grantee,
		Matter: r.Matter, Case: r.Case, From: local.FromSeconds(r.NotBefore), Until: local.FromSeconds(r.NotAfter)}
	if who.Represented() {
		c.Case = citizen.Withheld
	}
	switch policy.AuthorityState(info.State) {
	case policy.StateWithdrawn, policy.StateInvalid:
		c.State = citizen.ConsentEnded
	case policy.StateExpired:
		c.State = citizen.ConsentExpired
	}
	for _, v := range r.Views {
		if item := (citizen.Item{Item: v.Item}); !slices.Contains(c.Items, item) {
			c.Items = append(c.Items, item)
		}
	}
	for _, p := range r.Purposes {
		c.Purposes = append(c.Purposes, citizen.Purpose{Purpose: p})
	}
	return c
}
