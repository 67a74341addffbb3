package ownrecord

import (
	"cmp"
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/privacy/ownrequest"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
)

// Offers implements citizen.OwnRecords.
func (s *Service) Offers(ctx context.Context, who citizen.Login) ([]citizen.Offer, error) {
	if err := s.cfg.Member.Reader.PreloadRules(ctx, s.cfg.Member.Ledger); err != nil {
		return nil, err
	}
	offers := []citizen.Offer{}
	for _, holder := range slices.Sorted(slices.Values(s.cfg.Members())) {
		routes, err := s.offered(ctx, who, holder, "")
		if err != nil && !exchange.Is(err, exchange.NotFound) {
			return nil, err
		}
		for _, r := range routes {
			offers = append(offers, offerOf(r, who))
		}
	}
	return offers, nil
}

// Offer implements citizen.OwnRecords.
func (s *Service) Offer(ctx context.Context, who citizen.Login, holder exchange.Dept,
	item exchange.Item) (citizen.Offer, error) {
	route, err := s.route(ctx, who, holder, item)
	if err != nil {
		return citizen.Offer{}, err
	}
	return offerOf(route, who), nil
}

func offerOf(r ownrequest.Route, who citizen.Login) citizen.Offer {
	offer := citizen.Offer{Holder: r.Item.Holder, Item: r.Item.Item, ItemTitle: titleOf(r.Item), Params: r.Item.Params,
		Methods: methodsOf(r, who)}
	for _, v := range r.Request.Views {
		offer.Fields = append(offer.Fields, fieldOf(r.Item, v))
	}
	return offer
}

func (s *Service) route(ctx context.Context, who citizen.Login, holder exchange.Dept,
	item exchange.Item) (ownrequest.Route, error) {
	if !holder.Valid() || !item.Valid() {
		return ownrequest.Route{}, notOffered("the holder or the item is missing or malformed")
	}
	routes, err := s.offered(ctx, who, holder, item)
	if err != nil {
		return ownrequest.Route{}, err
	}
	return routes[0], nil
}

// offered returns the best route to each item: one that accepts the person's login, and then the widest.
func (s *Service) offered(ctx context.Context, who citizen.Login, holder exchange.Dept,
	item exchange.Item) ([]ownrequest.Route, error) {
	if who.Method == citizen.AtCounter {
		return nil, notOffered("no record is shown at a counter")
	}
	routes, err := s.cfg.Requests.Routes(ctx, holder, item, who.Subject.Kind, readable(who))
	rank := func(r ownrequest.Route) int {
		if slices.Contains(methodsOf(r, who), who.Method) {
			return exchange.MaxViews + len(r.Request.Views)
		}
		return len(r.Request.Views)
	}
	slices.SortStableFunc(routes, func(a, b ownrequest.Route) int {
		return cmp.Or(cmp.Compare(a.Item.Item, b.Item.Item), rank(b)-rank(a))
	})
	return slices.CompactFunc(routes, func(a, b ownrequest.Route) bool { return a.Item.Item == b.Item.Item }), err
}

// readable selects the fields that a page can show to the person, in the catalogue's order.
func readable(who citizen.Login) ownrequest.Selector {
	return func(item exchange.CatalogueItem, rule *policy.Rule, open func(exchange.View) bool) (views []exchange.View) {
		for _, f := range item.Fields {
			hidden := who.Represented() && (f.Locates() || !slices.Contains(rule.Representatives, f.Name))
			if hidden || f.Type == exchange.PartType || f.Type == "image" {
				continue
			}
			modes := []exchange.View{{Field: f.Name, Mode: exchange.Value}, {Field: f.Name, Mode: exchange.Mask}}
			if at := slices.IndexFunc(modes, open); at >= 0 {
				views = append(views, modes[at])
			}
		}
		return views
	}
}

func methodsOf(r ownrequest.Route, who citizen.Login) (methods []citizen.Method) {
	var facts policy.OwnRequest
	facts.Classify(r.Item, r.Request.Views)
	for _, login := range r.Rule.AcceptedLogins(facts.Sensitive) {
		if login != policy.LoginDemo || who.Method == citizen.InDemo {
			methods = append(methods, citizen.Method(login))
		}
	}
	return methods
}

func titleOf(item exchange.CatalogueItem) lang.Text {
	return lang.Text{ZH: item.Title, EN: cmp.Or(item.TitleEN, item.Title)}
}

func fieldOf(item exchange.CatalogueItem, v exchange.View) citizen.Field {
	f, _ := item.Field(v.Field)
	title := lang.Text{ZH: f.Label(), EN: cmp.Or(f.LabelEN(), f.Label())}
	return citizen.Field{Name: v.Field, Mode: v.Mode, Title: title}
}

func notOffered(why string) error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem, Msg: why,
		Hint: "choose from the list of records"}
}
