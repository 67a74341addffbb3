package accesslist

import (
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/glossary"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger/verify"
)

// describe adds the names of items, fields, purposes and matters.
func describe(list verify.AccessList, g glossary.Glossary) citizen.AccessList {
	out := citizen.AccessList{Since: list.Since, Until: list.Until, Silent: list.Silent, Omitting: list.Omitting(),
		Accesses: []citizen.Access{}, Inquiries: []citizen.Inquiry{}, Former: list.Former}
	for _, a := range list.Accesses {
		access := citizen.Access{ID: accessID(a.Index), Index: a.Index, Time: a.Time, Requester: a.Requester,
			Holder: a.Holder, Outcome: a.Outcome, Erased: a.Erased, MisuseBy: a.MisuseBy}
		if d := a.Detail; d != nil {
			access.Item, access.ItemTitle = d.Item, g.Title(a.Holder, d.Item)
			access.Purpose, access.PurposeName = d.Purpose, g.Purposes.Of(string(d.Purpose))
			access.Matter, access.MatterName = d.Matter, g.Matters.Of(string(d.Matter))
			access.Case, access.Basis, access.Laws, access.Area = d.Case, d.Basis, d.Laws, d.Area
			access.Roll = int(d.Roll)
			access.Hit = d.Hit
			access.Actor = d.Actor
			access.Check = d.Check
			fields := g.Fields(a.Holder, d.Item)
			for _, v := range d.Views {
				access.Fields = append(access.Fields,
					citizen.Field{Name: v.Field, Mode: v.Mode, Title: fields.Of(string(v.Field))})
			}
		}
		out.Accesses = append(out.Accesses, access)
	}
	for _, q := range list.Inquiries {
		out.Inquiries = append(out.Inquiries,
			citizen.Inquiry{Time: local.FromMillis(q.At), Method: citizen.Method(q.Method)})
	}
	for _, act := range list.Acts {
		out.Acts = append(out.Acts, citizen.RepresentedAct{Time: local.FromMillis(act.At), Department: act.Department,
			Kind: act.Kind, By: act.By, For: act.For})
	}
	return out
}
