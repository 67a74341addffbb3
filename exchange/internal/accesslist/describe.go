package accesslist

import (
	"cmp"
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/party"
	"xinqiao/exchange/lang"
	"xinqiao/ledger/verify"
	"xinqiao/policy"
)

// describe adds the titles of items, fields, purposes and matters. A code that is no longer listed stands for itself.
func (s *Service) describe(ctx context.Context, list verify.AccessList) (citizen.AccessList, error) {
	base, err := s.party.Baseline(ctx)
	if err != nil {
		return citizen.AccessList{}, err
	}
	base = cmp.Or(base, &policy.Baseline{})
	catalogue, err := s.party.Catalogue(ctx)
	if err != nil {
		return citizen.AccessList{}, err
	}
	items := map[itemName]exchange.CatalogueItem{}
	for _, item := range catalogue {
		items[itemName{item.Holder, item.Item}] = item
	}
	out := citizen.AccessList{Since: list.Since, Until: list.Until, Silent: list.Silent, Omitting: list.Omitting(),
		Accesses: []citizen.Access{}, Inquiries: []citizen.Inquiry{}}
	for _, a := range list.Accesses {
		access := citizen.Access{ID: accessID(a.Index), Index: a.Index, Time: a.Time, Requester: a.Requester,
			Holder: a.Holder, Outcome: a.Outcome, Erased: a.Erased}
		if d := a.Detail; d != nil {
			item := items[itemName{a.Holder, d.Item}]
			access.Item, access.ItemTitle = d.Item, title(string(d.Item), item.Title, item.TitleEN)
			access.Purpose, access.PurposeName = d.Purpose, termName(base.Purposes, string(d.Purpose))
			access.Matter, access.MatterName = d.Matter, termName(base.Matters, string(d.Matter))
			access.Case, access.Basis, access.Fields = d.Case, d.Basis, fields(item, d.Views)
		}
		out.Accesses = append(out.Accesses, access)
	}
	for _, q := range list.Inquiries {
		out.Inquiries = append(out.Inquiries, citizen.Inquiry{Time: party.FromMillis(q.At), Method: citizen.Method(q.Method)})
	}
	return out, nil
}

type itemName struct {
	holder exchange.Dept
	item   exchange.Item
}

func fields(item exchange.CatalogueItem, views []exchange.View) (out []citizen.Field) {
	for _, v := range views {
		var listed exchange.CatalogueField
		if at := slices.IndexFunc(item.Fields, func(f exchange.CatalogueField) bool { return f.Name == v.Field }); at >= 0 {
			listed = item.Fields[at]
		}
		out = append(out, citizen.Field{Name: v.Field, Mode: v.Mode,
			Title: title(string(v.Field), listed.Title, listed.TitleEN)})
	}
	return out
}

func termName(terms []policy.Term, code string) lang.Text {
	var term policy.Term
	if at := slices.IndexFunc(terms, func(t policy.Term) bool { return t.Code == code }); at >= 0 {
		term = terms[at]
	}
	return title(code, term.ZH, term.EN)
}

func title(code, zh, en string) lang.Text {
	return lang.Text{ZH: cmp.Or(zh, code), EN: cmp.Or(en, zh, code)}
}
