//go:build long && !race

package simulation

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/inherit"
	"xinqiao/exchange/internal/node/maintain"
)

// reorganise has one holder offer a new item, which the authority then moves to the other. The consent for the old
// holder stays in the model, so later steps try it again, also after restores and takeovers.
func (s *simulation) reorganise(st step) {
	holders := oneOf(s.rand, []string{police, civil}, []string{civil, police})
	for _, dept := range voters() {
		s.repair(dept)
	}
	old := item{fmt.Sprint("licence/moved-", st.number), holders[0], licenceItem}
	moved := item{old.name, holders[1], licenceItem}
	s.epoch++

	s.roles[old] = []string{handler}
	s.publishEntry(old.catalogueEntry())
	s.writeRule(old)
	check(s.publishRules(old.holder, bothAdministrators()))
	s.sync()
	s.grant(old)
	consent := s.readLicence(st, old)

	s.signSuccession(old, moved.holder)
	delete(s.roles, old)
	s.epoch++
	if _, err := s.send(client.NewKey(), s.question(consent, consent.record, "witness")); err == nil ||
		!strings.Contains(err.Error(), "has moved to "+moved.holder) {
		s.violate(revoked, "the requester is not sent to the successor", err)
	}
	if !slices.Contains(s.findings(moved.holder, maintain.ReasonSuccession), "publish the item "+moved.name) {
		s.violate(local, "doctor does not name the successor's task", moved)
	}

	s.roles[moved] = []string{handler}
	s.inherit(moved)
	s.epoch++
	if a, _ := s.send(client.NewKey(), s.question(consent, record{moved, st.person}, "witness")); a.Outcome ==
		exchange.Allowed {
		s.violate(entitled, "a consent has moved with its item", a)
	}
	s.readLicence(st, moved).doubtful = true // the model does not repair this item after a loss of data
	for _, task := range s.findings(moved.holder, maintain.ReasonSuccession) {
		if strings.Contains(task+" ", moved.name+" ") {
			s.violate(local, "doctor names a task that is done", task)
		}
	}
}

// publishEntry adds an entry to its holder's catalogue, in place of a draft if there is one.
func (s *simulation) publishEntry(entry exchange.CatalogueItem) {
	path := s.config(string(entry.Holder)).Catalogue
	items, _, err := governance.ReadCatalogue(path, entry.Holder)
	check(err)
	writeFile(path, must(json.Marshal(append(items, entry))))
	s.confirmReturn(string(entry.Holder), "withdrawn:"+string(entry.Item))
	must(call(s.town, string(entry.Holder), admin.PublishCatalogue, admin.None{}))
}

// readLicence issues a licence and reads it under a new consent. Its value stays out of the model.
func (s *simulation) readLicence(st step, it item) *basis {
	st.item = it
	st.clerk = "witness"
	s.store(&value{record: st.record(), text: fmt.Sprintf("OLD9%04dX", st.number)}, 1) // its digits are its serial
	b := s.register(st, "consent", longLife)
	before := len(s.responses)
	s.ask(st, b)
	if len(s.responses) == before {
		check(errors.New("the licence was not released"))
	}
	return b
}

func (s *simulation) signSuccession(it item, to string) {
	snapshot := must(call(s.town, centre, admin.Snapshot, admin.SnapshotQuery{Estates: true}))
	changes := must(snapshot.Succeed(governance.Move{From: exchange.Dept(it.holder), To: exchange.Dept(to),
		Items: []exchange.Item{exchange.Item(it.name)}, Document: "1"}))
	s.submitOrder(snapshot, changes...)
}

// inherit does what the manual asks of a successor and its requester.
func (s *simulation) inherit(it item) {
	cfg := s.config(it.holder)
	// A loss of data may have taken an earlier inheritance out of the file. It is drafted again once the ledger agrees.
	must(call(s.town, it.holder, admin.PublishCatalogue, admin.None{}))
	snapshot := must(call(s.town, it.holder, admin.Snapshot, admin.SnapshotQuery{Estates: true}))
	requests := s.t.TempDir()
	paths := must(inherit.Draft(cfg, snapshot, requests, s.Now()))
	_, drafts, err := governance.ReadCatalogue(cfg.Catalogue, cfg.Department)
	check(err)
	if !slices.ContainsFunc(drafts, func(c exchange.CatalogueItem) bool { return string(c.Item) == it.name }) {
		s.violate(twoSign, "the successor's entry is not a draft", paths)
	}
	for _, entry := range drafts { // also of earlier successions, if a loss of data has undone them
		entry.Approval = "1"
		s.publishEntry(entry)
	}
	check(s.publishRules(it.holder, bothAdministrators()))
	s.sync()
	for _, path := range must(filepath.Glob(filepath.Join(requests, "*"))) {
		wanted := must(governance.ReadShareRequest(path, requester))
		id := must(call(s.town, requester, admin.Share,
			governance.ShareAct{Kind: "request", Wanted: wanted, Document: "1"})).ID
		s.sync()
		must(call(s.town, it.holder, admin.Share, governance.ShareAct{Kind: "agree", Request: id, Document: "2"}))
		must(call(s.town, it.holder, admin.Share, governance.ShareAct{Kind: "provide", Request: id}))
	}
	s.sync()
}
