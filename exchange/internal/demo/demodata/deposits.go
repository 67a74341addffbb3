package demodata

import "xinqiao/exchange"

// Lease is the item under which Renshe and Minzheng keep leases that people have handed in.
const Lease exchange.Item = "deposit/lease"

// deposits returns the items under which a department keeps deposits.
func deposits(dept exchange.Dept) []exchange.CatalogueItem {
	approval := map[exchange.Dept]string{Renshe: "人社函〔2026〕21号", Minzheng: "民函〔2026〕22号"}[dept]
	if approval == "" {
		return nil
	}
	provenance := plain(exchange.DepositProvenance, codeType, "材料来源", "Provenance")
	provenance.Values = []string{string(exchange.Submitted), string(exchange.OriginalSeen)}
	c := item(Lease, "留存的房屋租赁合同", "Deposited lease", []exchange.CatalogueField{
		plain(exchange.ECertField, codeType, "留存标识", "Identifier of the deposit"),
		provenance,
		plain(exchange.DepositedOn, dateType, "留存日期", "Date of deposit"),
		plain("address", textType, "房屋地址", "Address"),
		plain("ends_on", dateType, "租期截止日", "End of the lease"),
		plain("scan", exchange.PartType, "合同扫描件", "Scan of the lease"),
	})
	c.Holder = dept
	for _, d := range Departments() {
		if d.Dept == dept {
			c.Provider = d.USCC
		}
	}
	describe(&c)
	c.Format, c.Class, c.Updated, c.Approval = "document", "留存材料 / 租赁合同", "realtime", approval
	c.Conditions = forPurposes("经当事人同意，在住房保障资格核定中复用", StoryPurpose)
	c.Rows = &exchange.RowSpec{Key: exchange.ECertField, Max: 10}
	c.MaterialType, c.Documents = "lease", exchange.Documents()
	return []exchange.CatalogueItem{c}
}
