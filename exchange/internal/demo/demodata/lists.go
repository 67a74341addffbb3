package demodata

import "xinqiao/exchange"

// The items with several rows per subject.
const (
	MarriageHistory exchange.Item = "civil/marriage-history"
	Contributions   exchange.Item = "social/contributions"
	AnnualIncome    exchange.Item = "tax/annual-income" // one record per year
	Properties      exchange.Item = "housing/properties"
)

// ListItems returns a department's items that are lists or have parameters.
func ListItems(dept exchange.Dept) []exchange.CatalogueItem {
	var c exchange.CatalogueItem
	switch dept {
	case Minzheng:
		c = item(MarriageHistory, "婚姻登记历史", "Marriage history", []exchange.CatalogueField{
			plain("registered_on", dateType, "登记日期", "Date of registration"),
			plain("event", codeType, "登记事项", "Event"),
			plain("spouse_name", textType, "配偶姓名", "Spouse's name"),
			plain("registry", textType, "登记机关", "Registry"),
		})
		c.Rows = &exchange.RowSpec{Key: "registered_on", Max: 20}
	case Renshe:
		c = item(Contributions, "社会保险逐月缴费记录", "Monthly social insurance contributions", []exchange.CatalogueField{
			plain("month", codeType, "缴费月份", "Month", "count(month)>=12", "count(month)>=24"),
			plain("employer_name", textType, "参保单位名称", "Employer"),
			sensitive("amount", numberType, "个人缴费额", "Amount paid", "sum(amount)>=6000", "sum(amount)>=12000"),
		})
		c.Rows = &exchange.RowSpec{Key: "month", Max: 24}
		c.Params = []exchange.Param{{Name: "months", Type: exchange.ParamMonths, Field: "month", Title: "缴费月份",
			TitleEN: "Months"}}
	case Shuiwu:
		c = item(AnnualIncome, "年度应纳税所得额", "Annual taxable income", []exchange.CatalogueField{
			plain("year", numberType, "纳税年度", "Tax year"),
			sensitive("taxable_income", numberType, "应纳税所得额", "Taxable income", "taxable_income<=60000",
				"taxable_income<=120000"),
		})
		c.Fields[1].Modes = []exchange.Mode{exchange.Predicate}
		c.Params = []exchange.Param{{Name: "year", Type: exchange.ParamYear, Field: "year", Title: "纳税年度",
			TitleEN: "Tax year"}}
	case Zhujian:
		c = item(Properties, "名下房产", "Homes owned", []exchange.CatalogueField{
			plain("property_no", codeType, "不动产单元号", "Property number", "count(property_no)<=0"),
			plain("area_sqm", numberType, "建筑面积(平方米)", "Floor area in square metres", "sum(area_sqm)<=60"),
			plain("registered_on", dateType, "登记日期", "Date of registration"),
		})
		c.Rows = &exchange.RowSpec{Key: "property_no", Max: 20}
	default:
		return nil
	}
	return []exchange.CatalogueItem{c}
}
