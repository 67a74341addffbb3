package rule

import (
	"slices"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// checkTable checks the rule of an item that is a table. Flow-back returns an area's data complete and without extra
// conditions (Government Data Sharing Regulation, Art. 24).
func checkTable(o map[string]node, r policy.Rule, item exchange.CatalogueItem) {
	if item.Table == nil {
		return
	}
	if !slices.Equal(r.Basis, []exchange.BasisKind{exchange.BasisStatutoryDuty}) {
		o["basis"].fail("a table is delivered on statutory_duty alone")
	}
	if r.Watch {
		o["watch"].fail("a table cannot be watched")
	}
	if item.Table.Area == "" {
		return
	}
	const refused = "flow-back may not have extra conditions (Art. 24): "
	for _, key := range []string{"limits", "minor"} {
		if o[key].at != nil {
			o[key].fail(refused+"remove %s", key)
		}
	}
	if slices.ContainsFunc(r.To, func(to policy.Recipient) bool { return to.Signed }) {
		o["to"].fail(refused + "remove signed")
	}
	for _, f := range item.Fields {
		if !slices.Contains(r.Fields[f.Name], exchange.View{Field: f.Name, Mode: exchange.Value}) {
			o["fields"].fail(refused+"permit %s in mode value", f.Name)
		}
	}
}
