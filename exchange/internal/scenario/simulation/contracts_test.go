//go:build long && !race

package simulation

import (
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/supply/source"
)

func classNames() (names []source.Literal) {
	for class := range classes {
		names = append(names, source.Literal(fmt.Sprint("class-", class)))
	}
	return names
}

// classifiedText returns the export of an item with a contract. It never changes, and has the rows of all classes.
func (s *simulation) classifiedText(it item) string {
	text := "citizen_no,value,class\n"
	for _, v := range filter(s.values, func(v *value) bool { return v.item == it }) {
		text += fmt.Sprintf("%s,%s,%s\n", v.person.id, v.text, classNames()[classOf(v.person)])
	}
	return text
}

func (s *simulation) contract(it item) *source.Contract {
	excluded := classNames()[s.excluded[it]]
	terms := source.ColumnContract{NotInForce: []source.Literal{excluded}, Confirmed: true,
		InForce: filter(classNames(), func(name source.Literal) bool { return name != excluded })}
	return &source.Contract{Columns: map[string]source.ColumnContract{"class": terms}}
}

// changeContract has an owner declare that another class of rows does not count.
func (s *simulation) changeContract(st step) {
	it := oneOf(s.rand, filter(itemsOf(classifiedItem), func(it item) bool { return it.holder != s.absent })...)
	s.repair(it.holder)
	s.exclude(it, (s.excluded[it]+1+s.rand.IntN(classes-1))%classes)
	s.epoch++
	s.loadContracts(it.holder)
	s.tryContract(st, it)
}

// loadContracts puts the model's contracts in force, and waits until the ledger has them.
func (s *simulation) loadContracts(dept string) {
	s.writeConfig(dept)
	must(call(s.town, dept, admin.ReloadSources, admin.None{}))
	for _, it := range filter(itemsOf(classifiedItem), func(it item) bool { return it.holder == dept }) {
		s.confirmReturn(dept, it.contractHold())
	}
	must(call(s.town, dept, admin.ProbeSources, admin.None{}))
}

func (it item) contractHold() string { return "contract:" + it.name }

func (s *simulation) holdsContract(it item) bool {
	holds, _ := call(s.town, it.holder, admin.ListRestoreHolds, admin.None{}) // it fails until the node has caught up
	return slices.ContainsFunc(holds, func(h admin.RestoreHold) bool { return h.Name == it.contractHold() })
}

// tryContracts follows a recovery, which may have brought back a replaced contract. The owner sometimes confirms that.
func (s *simulation) tryContracts(st step, dept string) {
	for _, it := range filter(itemsOf(classifiedItem), func(it item) bool { return it.holder == dept }) {
		held := s.holdsContract(it)
		if held && dept == s.paired { // the standby had not copied the last change
			s.unrepaired[dept] = true
			defer s.repair(dept)
		}
		s.tryContract(st, it)
		if held && s.rand.IntN(2) == 0 {
			must(call(s.town, dept, admin.ConfirmRestoreHold, it.contractHold()))
			s.exclude(it, s.configuredClass(it))
			s.tryContract(st, it)
		}
	}
}

// configuredClass returns the class that the contract in the holder's configuration excludes.
func (s *simulation) configuredClass(it item) int {
	table := s.config(it.holder).Sources["exports"].Tables.Items[exchange.Item(it.name)]
	return slices.Index(classNames(), table.Options.Contract.Columns["class"].NotInForce[0])
}

// tryContract requests a row that does not count, and one that does. Only an item with a hold may fail.
func (s *simulation) tryContract(st step, it item) {
	if s.absent == requester || s.unrepaired[requester] {
		return
	}
	for _, state := range []string{"excluded", "valid"} {
		v := oneOf(s.rand, filter(s.values, func(v *value) bool { return v.item == it && v.state == state })...)
		b := s.register(step{number: st.number, person: v.person, item: it}, "duty", shortLife)
		a, err := s.send(client.NewKey(), s.question(b, b.record, "witness"))
		if err != nil {
			s.explain(err, dependency{it.holder, it.contractHold()})
			return
		}
		s.accesses[access{b.record, b.number, a.Receipt.Index}] = true
		if a.Outcome != exchange.Refused {
			s.checkTrue(b.record, fmt.Sprint(a))
		} else if slices.Contains(s.roles[it], handler) {
			s.explain(fmt.Errorf("denied: %+v", a.Reasons))
		}
	}
}
