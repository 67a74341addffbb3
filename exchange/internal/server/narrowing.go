package server

import (
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

func (s *server) narrow(r call, in api.Narrowing) (any, error) {
	if err := checkNarrowing(&in); err != nil {
		return nil, err
	}
	from, err := r.sys.witness(in.Officer)
	if err != nil {
		return nil, err
	}
	a, err := s.cfg.Authorities.Narrow(r.Context(), r.sys.Name, r.id, from,
		exchange.Narrowing{Purposes: in.Purposes, Views: api.Covered{Views: in.Views}.Domain().Views, NotAfter: in.NotAfter, MaxReads: in.MaxReads})
	return toAuthority(a), err
}

func checkNarrowing(n *api.Narrowing) error {
	if n.Purposes == nil && n.Views == nil && n.NotAfter.IsZero() && n.MaxReads == 0 {
		return bad("", "the request does not specify the consent's new scope")
	}
	if n.Purposes != nil {
		if err := purposes(n.Purposes); err != nil {
			return err
		}
	}
	if n.Views != nil {
		return views(n.Views)
	}
	return nil
}

func views(list []api.ConsentView) error {
	if len(list) == 0 || len(list) > exchange.MaxViews {
		return bad("/views", "views must list 1 to %d fields, each with item, field and mode", exchange.MaxViews)
	}
	for i, v := range list {
		at := fmt.Sprintf("/views/%d", i)
		if !v.Item.Valid() {
			return bad(at+"/item", `%s/item must name an item, in the form "class/name"`, at)
		}
		if err := v.View.Check(at); err != nil {
			return err
		}
	}
	return nil
}
