//go:build long && !race

package simulation

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/server"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/policy/rule"
)

// This file has the simulated city, and writes the model's state into the files that administrators keep.

const (
	police    = "gongan"
	civil     = "minzheng"
	requester = "zhujian"
	centre    = "renshe" // runs the portal

	area       = "990100" // the requester's
	supervisor = "op-s"
	handler    = "case_handler"
	reviewer   = "reviewer"
)

func voters() []string { return []string{police, civil, requester} }

func items() []item {
	return []item{
		{"register/home", police, registerItem}, // the only one that can check a name
		{"register/job", civil, registerItem},
		{"deposit/deed", police, depositItem},
		{"deposit/will", civil, depositItem},
		{"licence/driver", police, licenceItem},
		{"licence/carer", civil, licenceItem},
		{"table/residents", police, tableItem}, // does not declare its column of people
		{"table/recipients", civil, tableItem},
		{"match/emigrants", police, matchItem},
		{"match/deaths", civil, matchItem},
		{"register/permits", police, classifiedItem},
		{"register/allowances", civil, classifiedItem},
	}
}

func itemsOf(kinds ...itemKind) []item {
	return filter(items(), func(it item) bool { return slices.Contains(kinds, it.kind) })
}

func heldBy(dept string) []item {
	return filter(slices.Concat(items(), parentRegisters(), jointItems()),
		func(it item) bool { return it.holder == dept })
}

// caseItems are the needs in testdata/matter.yaml. The first is a statutory duty, and the others need consent.
func caseItems() []item { return items()[:3] }

func people() (list []person) {
	for i, given := range []rune("甲乙丙丁戊己庚辛壬癸子丑") {
		list = append(list, person{syntheticNumber(fmt.Sprintf("99010219750612%03d", i+1)), "测" + string(given)})
	}
	return list
}

// syntheticNumber adds a wrong check character, so that the number is nobody's.
func syntheticNumber(digits string) string {
	if exchange.CitizenCheck(digits) == 'X' {
		return digits + "1"
	}
	return digits + "X"
}

func (p person) subject() exchange.Subject { return exchange.Subject{Kind: exchange.Person, ID: p.id} }

// clerks are the operators whose rights change. The witnesses' and the supervisor's do not.
func clerks() []string { return []string{"op-a", "op-b", "op-c", "op-d", "op-t"} }

func witnesses() []exchange.Operator { return []exchange.Operator{"witness", "second"} }

func newModel() model {
	m := model{
		operators: map[string]*operator{
			"op-a": {role: handler}, "op-b": {role: handler}, "op-c": {role: handler}, "op-d": {role: reviewer},
			"witness": {role: handler}, "second": {role: handler}, supervisor: {role: "supervisor"},
			"op-t": {role: handler, unit: "town"}, "townwitness": {role: handler, unit: "town"},
		},
		roles: map[item][]string{}, tokens: map[string][]string{}, unrepaired: map[string]bool{},
		signsSystems: map[string]bool{},
		wrongNames:   map[person]int{}, accesses: map[access]bool{}, confirmed: map[uint64]bool{},
		exports: map[item]string{}, grants: map[item]string{}, matched: map[item]int{},
		reviewed: map[uint64]bool{}, needTitle: "Job (edition 0)", deferred: map[uint64]int{},
		families: map[person]*family{}, unconfirmed: map[person]int{}, disputed: map[record]bool{},
		corrected: map[record]bool{}, withheld: map[record]*prohibition{},
		recovering: map[string]bool{}, excluded: map[item]int{}, erased: map[uint64]bool{},
	}
	for i, child := range children() {
		m.families[child] = &family{register: parentRegisters()[i%2], parent: relatives()[i], adult: i == 2}
		m.newValue(record{items()[0], child}, "valid")
	}
	for _, it := range items() {
		m.roles[it] = []string{handler}
	}
	for _, it := range itemsOf(classifiedItem) {
		for _, p := range people() {
			m.newValue(record{it, p}, "valid")
		}
		m.exclude(it, 0)
	}
	for i, p := range people() {
		m.newValue(record{items()[0], p}, "valid")
		m.newValue(record{itemsOf(matchItem)[i%2], p}, "valid")
		if i%4 != 0 {
			m.newValue(record{items()[1], p}, "valid")
		}
	}
	for _, dept := range append(voters(), centre) {
		m.tokens[dept] = []string{"first-token-of-" + dept}
	}
	return m
}

// fields returns those that a request asks for.
func (it item) fields() []exchange.Field {
	switch it.kind {
	case depositItem:
		return []exchange.Field{"value", "scan", exchange.DepositProvenance, exchange.DepositedOn}
	case tableItem:
		return []exchange.Field{"value", "division", "citizen_no", "remark"}
	case matchItem:
		return []exchange.Field{"name"}
	case parentItem:
		return []exchange.Field{"parent_no"}
	}
	return []exchange.Field{"value"}
}

func (it item) mode() exchange.Mode {
	switch it.kind {
	case matchItem:
		return exchange.Exists
	case parentItem:
		return exchange.Compare
	}
	return exchange.Value
}

func (it item) views(fields []exchange.Field, separator string) (list []string) {
	for _, f := range fields {
		list = append(list, string(f)+separator+it.mode().String())
	}
	return list
}

func (it item) catalogueEntry() exchange.CatalogueItem {
	c := demodata.Catalogue(exchange.Dept(it.holder))[0] // for the statutory attributes
	c.Item = exchange.Item(it.name)
	c.Title = it.name
	c.TitleEN = it.name
	c.MaterialType = "lease"
	c.NameField = ""
	c.Fields = nil
	names := it.fields()
	switch {
	case it == items()[0]:
		c.NameField = "name"
		names = append(names, c.NameField, "income", "address")
	case it.kind == registerItem:
		names = append(names, "income")
	case it.kind == licenceItem:
		names = append(names, exchange.ECertField)
	case it.kind == depositItem:
		names = append(names, exchange.ECertField)
		c.Rows = &exchange.RowSpec{Key: exchange.ECertField, Max: 10}
	case it.kind == matchItem:
		c.About = []exchange.SubjectKind{exchange.Roll}
		c.Methods = []string{"batch"}
		c.MaterialType = ""
		c.Conditions.Terms = nil
	case it.kind == tableItem:
		c.About = []exchange.SubjectKind{exchange.Area}
		c.Methods = []string{"file"}
		c.MaterialType = ""
		c.Conditions.Terms = nil
		c.Table = &exchange.TableSpec{Area: "division"}
		if it.holder == civil {
			c.Table.Person = "citizen_no"
		}
	}
	types := map[exchange.Field]string{"value": "text", "name": "text", "citizen_no": "text", "remark": "text",
		"scan": exchange.PartType, "division": "code", exchange.ECertField: "code", exchange.DepositProvenance: "code",
		exchange.DepositedOn: "date", "income": "number", "address": "text", "parent_no": "code"}
	for _, f := range names {
		field := exchange.CatalogueField{Name: f, Title: string(f), TitleEN: string(f), Type: types[f],
			Modes: []exchange.Mode{it.mode()}}
		if f == "address" {
			field.Sensitive = true
			field.Category = "whereabouts"
		}
		c.Fields = append(c.Fields, field)
	}
	return c
}

func (it item) fileName() string { return filepath.Base(it.name) }

func writeFile(path string, content []byte) { check(os.WriteFile(path, content, 0o600)) }

func hashOf(text string) string { return fmt.Sprintf("%x", gm.Emmansun().Sum([]byte(text))) }

func (s *simulation) writeRules(dept string) {
	for _, it := range heldBy(dept) {
		if slices.Contains(jointItems(), it) {
			s.writeJointRule(it)
		} else if it.kind != parentItem {
			s.writeRule(it)
		}
		if it.kind == parentItem || slices.Contains(ownItems(), it) {
			s.writeOwnRule(it)
		}
	}
}

func (s *simulation) writeRule(it item) {
	views := it.views(it.fields(), ": ")
	terms := map[itemKind]string{
		registerItem:   "basis: [consent, statutory_duty, emergency, legal_claim, deceased]\nwatch: allowed",
		licenceItem:    "basis: [consent, statutory_duty, legal_claim]",
		depositItem:    "basis: [consent, statutory_duty, legal_claim]",
		classifiedItem: "basis: [consent, statutory_duty]",
		tableItem:      "basis: [statutory_duty]",
		matchItem:      "basis: [statutory_duty]\nlimits: {batch: 100, matches: " + fmt.Sprint(maxMatches) + "}",
	}
	fill := strings.NewReplacer("RULE", it.fileName(), "ITEM", it.name, "HOLDER", it.holder, "TERMS", terms[it.kind],
		"ROLES", strings.Join(s.roles[it], ", "), "VIEWS", strings.Join(views, ", "), "FIRST", views[0],
		"MATTERS", s.otherMatters)
	text := fill.Replace(string(must(os.ReadFile("testdata/rule.yaml"))))
	if it.holder == police { // the other holder's rules stand in one entry
		text += padding(rule.MaxUndivided / 4)
	}
	writeFile(filepath.Join(s.config(it.holder).Rules, it.fileName()+".yaml"), []byte(text))
}

func (s *simulation) writeConfig(dept string) {
	var c host.Config // node.Load would make its paths absolute
	check(yaml.Unmarshal(must(os.ReadFile(s.site(dept).Config)), &c))
	partner := c.Systems[0]
	partner.Name = "partner"
	partner.Token = hashOf(s.tokens[dept][len(s.tokens[dept])-1])
	partner.Endpoints = nil
	c.Systems = []host.System{c.Systems[0], partner}
	if dept == centre {
		c.Systems = append(c.Systems, host.System{Name: "bureau", Token: hashOf(bureauToken),
			Expires: partner.Expires, Scopes: []server.Scope{server.ScopeBureau}})
	}
	if dept == requester {
		c.Systems[0].Endpoints = s.endpoints()
	}
	if dept == requester || dept == centre {
		c.Operators = nil
		for _, name := range slices.Sorted(maps.Keys(s.operators)) {
			o := s.operators[name]
			if o.removed {
				continue
			}
			c.Operators = append(c.Operators, host.Operator{ID: exchange.Operator(name), Role: exchange.Role(o.role),
				Unit: exchange.Unit(o.unit), Key: filepath.Join(s.outside, name+".pub")})
		}
		for i := 0; dept == requester && i < rule.MaxUndivided/gm.HashSize; i++ { // so that the roster stands in parts
			c.Operators = append(c.Operators, host.Operator{ID: exchange.Operator(fmt.Sprint("zz-", i)),
				Role: reviewer})
		}
	} else {
		c.Operators = nil
		for _, name := range witnesses() {
			c.Operators = append(c.Operators,
				host.Operator{ID: name, Role: handler, Key: filepath.Join(s.outside, string(name)+".pub")})
		}
		tables := &export.Config{Dir: "exports", Items: s.tables(dept)}
		c.Sources = map[string]department.Config{"exports": {Tables: tables}}
	}
	draft := filepath.Join(s.Dir, "node.yaml") // a standby may copy the file at any moment
	writeFile(draft, must(yaml.Marshal(c)))
	check(os.Rename(draft, s.site(dept).Config))
}

func (s *simulation) tables(dept string) map[exchange.Item]export.Table {
	tables := map[exchange.Item]export.Table{}
	about := map[itemKind]exchange.SubjectKind{registerItem: exchange.Person, tableItem: exchange.Area,
		matchItem: exchange.Roll, parentItem: exchange.Person, classifiedItem: exchange.Person}
	for _, it := range filter(heldBy(dept), func(it item) bool { return about[it.kind] != "" }) {
		t := export.Table{About: about[it.kind], File: it.fileName() + ".csv", Fields: map[exchange.Field]string{}}
		if it.kind != tableItem {
			t.Subject = "citizen_no"
		} else { // or a remark would withhold its row
			never := source.ColumnContract{InForce: []source.Literal{"*"}, Confirmed: true}
			t.Options = &source.Options{Contract: &source.Contract{
				Columns: map[string]source.ColumnContract{"remark": never}}}
		}
		if it.kind == classifiedItem {
			t.Options = &source.Options{Contract: s.contract(it)}
		}
		for _, f := range s.fieldsOffered(it) {
			t.Fields[f.Name] = string(f.Name)
		}
		tables[exchange.Item(it.name)] = t
	}
	return tables
}

func (s *simulation) writeFiles() {
	for _, dept := range voters() {
		s.mountExports(dept)
	}
	for name := range s.operators {
		keys := must(keyring.CreateFrom(filepath.Join(s.outside, name+".xq"), []byte("a test's passphrase"),
			gm.Emmansun(), keyring.First{At: s.Now(), Cost: keyring.Cost{Time: 1, MemoryKiB: 8, Threads: 1}}))
		s.keys[name] = keys
		writeFile(filepath.Join(s.outside, name+".pub"), gm.MarshalPublicPEM(keys.SignPublic()))
	}
	for _, it := range itemsOf(registerItem, matchItem) {
		s.writeRegister(it)
	}
	s.writeJointFiles()
	for _, it := range itemsOf(classifiedItem) {
		s.writeExport(it, s.classifiedText(it))
	}
	for _, it := range parentRegisters() {
		s.writeExport(it, s.parentsText(it))
	}
	for _, it := range itemsOf(tableItem) {
		s.writeTable(it, people()[0], people()[1], "")
	}
	for _, dept := range append(voters(), centre) {
		s.writeConfig(dept)
		catalogue := demodata.Catalogue(exchange.Dept(dept))
		for _, it := range heldBy(dept) {
			catalogue = append(catalogue, it.catalogueEntry())
		}
		writeFile(s.config(dept).Catalogue, must(json.Marshal(catalogue)))
	}
	s.WriteMatter(s.t, requester, "public-rental-housing.yaml",
		string(must(os.ReadFile("testdata/matter.yaml")))+padding(rule.MaxUndivided))
}

// setUp starts the city. One voter gets a standby; the other two get a backup and a disk snapshot.
func (s *simulation) setUp(paired string) {
	s.writeFiles()
	root := s.certifyPeople()
	for dept := range s.active {
		s.start(dept)
	}
	s.awaitReady()
	s.extendBaseline(root)
	s.listJointMatters()
	check(s.publishRules(police, bothAdministrators()))
	check(s.publishRules(civil, bothAdministrators()))
	s.allowRolls()
	for _, dept := range append(voters(), centre) {
		check(s.publishRoster(dept, bothAdministrators()))
	}
	for _, it := range append(ownItems(), parentRegisters()...) {
		s.share(it, centre, ownPurpose, it.ownFields())
	}
	for _, it := range parentRegisters() {
		s.share(it, requester, ownPurpose, it.fields())
	}
	for _, it := range items() {
		s.grant(it)
	}
	s.grantJointUses()
	for _, it := range itemsOf(licenceItem) { // an item has no source until its first licence
		s.store(s.newValue(record{it, people()[0]}, "valid"), 1)
	}
	check(s.site(requester).SignMatters(s.standing(requester), s.Now()))
	must(call(s.town, requester, admin.PublishMatters, admin.None{}))
	s.setUpConsents()
	s.addStandby(paired)
	for _, dept := range s.singleHosts() {
		s.saveBackup(dept)
		s.stop(dept)
		s.saveSnapshot(dept)
		s.start(dept)
		s.awaitReady()
	}
	s.saveBackup(centre)
	for _, it := range parentRegisters() { // newer than the backups
		s.addBlock(it.holder, pair{people()[len(relatives())+len(s.blocks)], children()[0]}, 1)
	}
}

// allowRolls lists the match items in the requester's restrictions.
func (s *simulation) allowRolls() {
	path := filepath.Join(s.config(requester).Rules, "restrictions.yaml")
	text := append(must(os.ReadFile(path)), "rolls:\n"...)
	for _, it := range itemsOf(matchItem) {
		text = fmt.Appendf(text, "  - %s\n", it.name)
	}
	writeFile(path, text)
	check(s.publishRules(requester, bothAdministrators()))
}

func (s *simulation) grant(it item) {
	s.grants[it] = s.share(it, requester, demodata.StoryPurpose, it.fields())
}

func (s *simulation) share(it item, to string, purpose exchange.Purpose, fields []exchange.Field) string {
	wanted := &governance.CharterGrant{Provider: exchange.Dept(it.holder), Requester: exchange.Dept(to),
		Item: exchange.Item(it.name), Views: it.views(fields, ":"), Purposes: []exchange.Purpose{purpose},
		Scenario: "资格核定", Basis: "政务数据共享条例 第二十条", From: s.Now().Add(-time.Hour), To: s.Now().AddDate(1, 0, 0)}
	id := must(call(s.town, to, admin.Share, governance.ShareAct{Kind: "request", Wanted: wanted,
		Document: "1"})).ID
	s.sync()
	must(call(s.town, it.holder, admin.Share, governance.ShareAct{Kind: "agree", Request: id, Document: "2"}))
	must(call(s.town, it.holder, admin.Share, governance.ShareAct{Kind: "provide", Request: id}))
	s.sync()
	return id
}
