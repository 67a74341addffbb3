package demodata

import (
	"encoding/hex"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// describe states of an item what its department has to (Government Data Sharing
// Regulation, Art. 13). The documents it names are as synthetic as the people.
func describe(c *exchange.CatalogueItem) {
	c.Source, c.About = c.Holder, []exchange.SubjectKind{exchange.Person}
	c.Format, c.Methods, c.Grade = "database", []string{"interface"}, "general"
	c.NoStateSecret, c.NoWorkSecret = true, true
	c.Sharing = exchange.Conditional
	switch c.Item {
	case MarriageRecord, MarriageHistory:
		c.Class, c.Updated, c.Approval = "人口基础信息 / 婚姻登记", "realtime", "民函〔2026〕3号"
		c.Conditions = forPurposes("依法办理需要核实婚姻状况的政务服务事项", "housing-eligibility", "social-subsidy", "birth-registration")
	case AssistanceCertificate:
		c.Class, c.Updated, c.Approval = "社会救助 / 最低生活保障", "realtime", "民函〔2026〕9号"
		c.Conditions = forPurposes("住房保障资格核定", "housing-eligibility")
	case HouseholdRecord:
		c.Class, c.Updated, c.Approval = "人口基础信息 / 户籍", "daily", "公函〔2026〕11号"
		c.Conditions = forPurposes("依法办理需要核实户籍和共同居住成员的政务服务事项，以及紧急救治", "housing-eligibility", "social-subsidy", "birth-registration", "emergency-care")
	case InsuranceRecord, Contributions:
		c.Class, c.Updated, c.Approval = "社会保障 / 社会保险", "monthly", "人社函〔2026〕8号"
		c.Conditions = forPurposes("住房保障、社会救助和社保补贴的资格核定", "housing-eligibility", "social-subsidy")
	case IncomeCertificate, AnnualIncome:
		c.Class, c.Updated, c.Approval = "财税 / 个人所得税", "yearly", "税函〔2026〕5号"
		c.Conditions = forPurposes("住房保障、社会救助和社保补贴的资格核定", "housing-eligibility", "social-subsidy")
		c.Conditions.Terms = []exchange.Term{{Text: "对纳税人的情况保密，不得向其他单位和个人提供", Basis: exchange.LegalBasis{Kind: "law",
			Title: "中华人民共和国税收征收管理法", Number: "中华人民共和国主席令第四十九号", Article: "第八条"}}}
	case PropertyRecord, Properties:
		c.Class, c.Updated, c.Approval = "城乡建设 / 不动产", "daily", "住建函〔2026〕12号"
		c.Conditions = forPurposes("住房保障、社会救助和社保补贴的资格核定", "housing-eligibility", "social-subsidy")
	case BirthCertificate:
		c.Class, c.Updated, c.Approval = "卫生健康 / 出生医学证明", "daily", "卫函〔2026〕6号"
		c.Conditions = forPurposes("办理出生登记", "birth-registration")
	case PractisingLicence:
		c.Class, c.Updated, c.Approval = "卫生健康 / 执业资格", "weekly", "卫函〔2026〕7号"
		c.Sharing = exchange.Unconditional // whether a physician may practise is public
	}
	for _, f := range c.Fields {
		if f.Name == "name" || f.Name == "holder_name" {
			c.NameField = f.Name // the subject's own
		}
	}
	report := gm.Emmansun().Sum([]byte("个人信息保护影响评估报告（示例）" + string(c.Item)))
	c.Privacy = &exchange.Assessment{Number: "PIA-2026-" + string(c.Item), Hash: hex.EncodeToString(report[:])}
}

func forPurposes(scope string, purposes ...exchange.Purpose) *exchange.Conditions {
	return &exchange.Conditions{Scope: []string{scope}, Purposes: purposes}
}

// forOwnRequests adds the purpose of people's own requests to the items that they fetch or that prove a relationship.
func forOwnRequests(c *exchange.CatalogueItem) {
	switch c.Item {
	case MarriageRecord, HouseholdRecord, Properties, Contributions, BirthCertificate:
		c.Conditions.Purposes = append(c.Conditions.Purposes, "own-record")
	}
}

// forMatters adds the material types, purposes and deposits that the demo's matters need to a department's items.
func forMatters(items []exchange.CatalogueItem) []exchange.CatalogueItem {
	for i := range items {
		c := &items[i]
		switch c.Item {
		case HouseholdRecord:
			c.MaterialType, c.Conditions.Purposes = "household-register", append(c.Conditions.Purposes, "retirement")
		case MarriageRecord, MarriageHistory:
			c.MaterialType = "marriage-certificate"
		case InsuranceRecord:
			c.MaterialType, c.Conditions.Purposes = "insurance-record", append(c.Conditions.Purposes, "retirement")
			c.Conditions.Scope = append(c.Conditions.Scope, "办理退休")
		case Contributions:
			c.MaterialType = "insurance-record"
		case IncomeCertificate, AnnualIncome:
			c.MaterialType = "income-certificate"
		case PropertyRecord, Properties:
			c.MaterialType = "property-certificate"
		case BirthCertificate:
			c.MaterialType, c.Conditions.Purposes = "birth-certificate", append(c.Conditions.Purposes, "birth-services")
			c.Conditions.Scope = append(c.Conditions.Scope, "出生联办服务")
			c.Documents = []exchange.Document{exchange.BirthCertificate}
		}
	}
	if len(items) == 0 {
		return nil
	}
	return append(items, deposits(items[0].Holder)...)
}
