package maintain

import (
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
)

// baselineNeeds warns of what the baseline expects of this department for people's logins and representatives. The
// sharing authority signs it without the catalogues, so only the holder can find a misspelt register.
func (d *doctor) baselineNeeds(s governance.Snapshot) {
	var book governance.RuleBook
	items, err := host.ReadAllItems(d.cfg)
	if err != nil || book.LoadBaseline(d.cfg.Department, s) != nil {
		return // other findings report both
	}
	base := book.Baseline
	if len(base.Certifiers) > 0 && base.Portal.Centre != "" && d.cfg.PersonCRL == "" {
		d.addMessage("person_crl", FindingWarn, ReasonCRL,
			exchange.Messagef("without person_crl, this node refuses everybody who uses their own key in the portal"))
	}
	for _, r := range base.Relationships {
		if s.Successions.Holder(r.Holder, r.Item) != d.cfg.Department {
			continue
		}
		for _, name := range slices.Concat(r.Fields, []exchange.Field{r.Born}) {
			compares := func(item exchange.CatalogueItem) bool {
				field, _ := item.Field(name)
				return item.Item == r.Item && field.Permits(exchange.View{Field: name, Mode: exchange.Compare})
			}
			if name != "" && !slices.ContainsFunc(items, compares) {
				d.addMessage("relationships", FindingWarn, ReasonBrokenUse, exchange.Messagef(
					"the baseline's relationships compare %s of %s, which the catalogue does not offer", name, r.Item))
			}
		}
	}
}
