package maintain

import (
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/policy/matter"
)

func TestDoctorNamesThePartiesThatNoItemCompares(t *testing.T) {
	t.Parallel()
	catalogue := &governance.CatalogueSnapshot{Items: []governance.CatalogueEntry{
		{CatalogueItem: exchange.CatalogueItem{Holder: "gongan", Item: "a/household", NameField: "name"}},
		{CatalogueItem: exchange.CatalogueItem{Holder: "gongan", Item: "a/income"}}}}
	need := func(item exchange.Item, parties ...string) matter.Need {
		return matter.Need{Origin: matter.Exchange, Holders: []exchange.Dept{"gongan"}, Item: item, Parties: parties}
	}
	own := matter.Definition{Matter: "1", Lead: "zhujian", Parties: []matter.Party{{Role: "applicant"}, {Role: "spouse"}},
		Needs: []matter.Need{need("a/household", "applicant"), need("a/income", "applicant", "spouse")}}
	foreign := own
	foreign.Lead = "renshe"
	var d doctor
	d.cfg.Department = "zhujian"
	d.warnOfUncompared([]matter.Definition{own, foreign}, catalogue)
	if len(d.found) != 1 || d.found[0].State != FindingWarn || !strings.Contains(d.found[0].Value, "party spouse") {
		t.Errorf("%+v", d.found)
	}
}
