package portal

import (
	"fmt"

	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/lang"
)

// names maps a kind of code, and then a code, to its name. It lets an app show a JSON response as the pages do.
type names map[string]map[string]string

// namesIn returns the names of all departments, and of the other codes in a handler's result.
func (p *portal) namesIn(result any, l lang.Language) names {
	all := names{}
	add := func(kind string, code any, name lang.Text) {
		if name.In(l) == "" {
			return
		}
		if all[kind] == nil {
			all[kind] = map[string]string{}
		}
		all[kind][fmt.Sprint(code)] = name.In(l)
	}
	for dept, name := range p.Departments() {
		add("departments", dept, name)
	}
	collectNames(result, add)
	return all
}

func collectNames(result any, add func(kind string, code any, name lang.Text)) {
	switch v := result.(type) {
	case accessesView:
		for _, a := range v.Accesses {
			collectNames(a, add)
		}
	case citizen.Access:
		add("items", v.Item, v.ItemTitle)
		add("purposes", v.Purpose, v.PurposeName)
		add("matters", v.Matter, v.MatterName)
		for _, f := range v.Fields {
			add("fields", string(v.Item)+"/"+string(f.Name), f.Title)
		}
	case []citizen.Offer:
		for _, o := range v {
			collectNames(citizen.Access{Item: o.Item, ItemTitle: o.ItemTitle, Fields: o.Fields}, add)
		}
	case recordView:
		collectNames([]citizen.Offer{v.Certify.Offer}, add)
	case citizen.CorrectionList:
		for _, c := range v.Corrections {
			collectNames(c, add)
		}
	case citizen.Correction:
		add("items", v.Item, v.ItemTitle)
		add("fields", string(v.Item)+"/"+string(v.Field), v.FieldTitle)
		for _, f := range v.Row {
			add("fields", string(v.Item)+"/"+string(f.Name), f.Title)
		}
	case citizen.ConsentList:
		for _, c := range v.Consents {
			collectNames(c, add)
		}
	case citizen.Consent:
		add("matters", v.Matter, v.MatterName)
		for _, item := range v.Items {
			add("items", item.Item, item.Title)
		}
		for _, purpose := range v.Purposes {
			add("purposes", purpose.Purpose, purpose.Name)
		}
	case citizen.CaseList:
		for _, c := range v.Cases {
			collectNames(caseView{Case: c}, add)
		}
	case caseView:
		add("matters", v.Matter, v.MatterName)
		for _, m := range v.Bring {
			add("materials", string(v.Matter)+"/"+m.ID, m.Title)
		}
		for _, s := range v.Steps {
			add("steps", string(v.Matter)+"/"+s.ID, s.Title)
		}
	case citizen.DepositList:
		for _, d := range v.Deposits {
			add("items", d.Item, d.ItemTitle)
		}
	}
}
