package demo

import (
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
)

// MaxNodes is the largest network that SetupCity creates.
const MaxNodes = 99

// SetupCity is SetupFor with more members, up to MaxNodes. Those beyond the demo's six hold no data: their nodes only
// replicate and verify the ledger. If there are more members than witnesses, the first are named as witnesses.
func SetupCity(dir, engine string, now time.Time, people *Population, nodes, witnesses int) (*Network, error) {
	depts := demodata.Departments()
	if nodes < len(depts) || nodes > MaxNodes {
		return nil, fmt.Errorf("%d nodes: want %d to %d", nodes, len(depts), MaxNodes)
	}
	for i := len(depts) + 1; i <= nodes; i++ {
		depts = append(depts, demodata.Department{Dept: exchange.Dept(fmt.Sprintf("dept-%02d", i)),
			Name: fmt.Sprintf("部门%02d", i), NameEN: fmt.Sprintf("Department %02d", i),
			USCC: demodata.SyntheticUSCC(fmt.Sprintf("11990100MB1A001%02d", i))})
	}
	f := bootstrapper{now: now, people: people, depts: depts}
	for i := 0; witnesses < nodes && i < witnesses; i++ {
		f.witnesses = append(f.witnesses, depts[i].Dept)
	}
	return setup(dir, engine, f)
}

// bystanderRules returns the rule files of a department that holds no data.
func bystanderRules(dept exchange.Dept) map[string][]byte {
	return map[string][]byte{"restrictions.yaml": fmt.Appendf(nil, `restrictions: %[1]s-own-01
dept: %[1]s
limit:
  - {id: no-photo, never: [photo]}
examples:
  - allow: {item: civil/marriage-record, views: {marital_status: value}}
  - deny: {item: civil/marriage-record, views: {photo: value}}
    because: requester
`, dept)}
}
