package demo

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
)

// The departments of the demo.
const (
	Gongan   = demodata.Gongan
	Minzheng = demodata.Minzheng
	Renshe   = demodata.Renshe
	Zhujian  = demodata.Zhujian
	Shuiwu   = demodata.Shuiwu
	Weijian  = demodata.Weijian
)

// The items that they hold.
const (
	MarriageRecord        = demodata.MarriageRecord
	HouseholdRecord       = demodata.HouseholdRecord
	InsuranceRecord       = demodata.InsuranceRecord
	IncomeCertificate     = demodata.IncomeCertificate
	PropertyRecord        = demodata.PropertyRecord
	BirthCertificate      = demodata.BirthCertificate
	PractisingLicence     = demodata.PractisingLicence
	AssistanceCertificate = demodata.AssistanceCertificate
	MarriageHistory       = demodata.MarriageHistory
	Contributions         = demodata.Contributions
	AnnualIncome          = demodata.AnnualIncome
	Properties            = demodata.Properties
	Lease                 = demodata.Lease
)

// Department is one member of the demo's exchange.
type Department = demodata.Department

// Departments returns the six departments in a fixed order, voters first.
func Departments() []Department { return demodata.Departments() }

// Catalogue returns a department's items, or nil if the department is not part of the demo.
func Catalogue(dept exchange.Dept) []exchange.CatalogueItem { return demodata.Catalogue(dept) }
