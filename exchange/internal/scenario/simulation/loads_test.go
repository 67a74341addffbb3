//go:build long && !race

package simulation

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/testkit/wait"
)

// bystanders is the number of further rows in a register, so that its loads can be compared.
const bystanders = 88

func (w *town) exportsDir(host string) string { return filepath.Join(w.outside, host) }

// mountExports gives a host its own directory of exports, which no rollback affects.
func (w *town) mountExports(host string) {
	link := filepath.Join(filepath.Dir(w.Site(exchange.Dept(host)).Config), "exports")
	check(os.RemoveAll(link))
	check(os.Mkdir(w.exportsDir(host), 0o700))
	check(os.Symlink(w.exportsDir(host), link))
}

// copyExport dates the file by the nodes' clock, as an upload is dated: an older export never replaces a newer one.
func (w *town) copyExport(host string, it item, text string) {
	path := filepath.Join(w.exportsDir(host), it.fileName()+".csv")
	draft := filepath.Join(w.outside, "export.csv") // the node may read the file at any moment
	writeFile(draft, []byte(text))
	check(os.Chtimes(draft, w.Now(), w.Now()))
	check(os.Rename(draft, path))
	writeFile(path+".sm3", []byte(hashOf(text)))
}

// writeExport delivers a file to each of the holder's hosts.
func (s *simulation) writeExport(it item, text string) {
	s.exports[it] = text
	s.copyExport(s.active[it.holder], it, text)
	if it.holder == s.paired {
		s.copyExport(s.standby, it, text)
	}
}

// registerText returns the model's records, after so many bystanders. The first eight of those are the west district.
func (s *simulation) registerText(it item, others int) string {
	text := "单位：元\ncitizen_no,name,value,district,income,address\n"
	for i := range others {
		id := syntheticNumber(fmt.Sprintf("99010219800101%03d", i+1))
		district := "东区"
		if i < 8 {
			district = "西区"
		}
		text += fmt.Sprintf("%s,测%c,other-%d,%s,%d,road-%d\n", id, '一'+rune(i), i, district, 50000+i, i)
	}
	for i, p := range residents() {
		for _, v := range s.valuesOf(record{it, p}, "valid") {
			text += fmt.Sprintf("%s,%s,%s,东区,%d,%s\n", p.id, p.name, v.text, 60000+i, street+v.text)
		}
	}
	return text
}

func (s *simulation) writeRegister(it item) { s.writeExport(it, s.registerText(it, bystanders)) }

func (s *simulation) deliver(it item, text string) {
	s.writeExport(it, text)
	must(call(s.town, it.holder, admin.ProbeSources, admin.None{}))
}

// deliverChange delivers the whole register with a new value in a record.
func (s *simulation) deliverChange(r record) {
	s.replaceValue(r)
	s.deliver(r.item, s.registerText(r.item, bystanders))
}

// endWithChange is deliverChange for a defer. If the step has timed out, its own failure would hide the cause.
func (s *simulation) endWithChange(r record) {
	if s.ctx.Err() != nil {
		return
	}
	s.deliverChange(r)
	s.acceptUncompared(r.item.holder)
}

func withoutRows(text, having string) string {
	return strings.Join(filter(strings.SplitAfter(text, "\n"),
		func(line string) bool { return !strings.Contains(line, having) }), "")
}

func rowsOf(register string) int { return strings.Count(register, "\n") - 2 }

func (s *simulation) loads(it item) []exchange.LoadEntry {
	return must(call(s.town, it.holder, admin.ListLoads, exchange.Item(it.name)))
}

// checkLoad requires that a new response names an earlier entry with the export in force.
func (s *simulation) checkLoad(it item, a exchange.Answer) {
	var named uint64
	wait.Until(s.t, "the access is indexed", func() bool {
		row, err := s.system(requester).Row(s.ctx, a.Receipt.Index)
		named = row.Load
		return err == nil && row.Open
	})
	last := s.loads(it)[0]
	if named != last.Load || named >= a.Receipt.Index || last.SM3 != hashOf(s.exports[it]) {
		s.violate(recorded, "the access does not name the load in force", fmt.Sprint(named, last))
	}
}

// checkLastEntry compares the newest entry with the export in force, and returns it.
func (s *simulation) checkLastEntry(it item, kind exchange.LoadKind) exchange.LoadEntry {
	last := s.loads(it)[0]
	if last.Kind != kind || last.SM3 != hashOf(s.exports[it]) || last.Rows != rowsOf(s.exports[it]) {
		s.violate(recorded, "the ledger lacks the "+string(kind), last)
	}
	return last
}

// turn counts the runs of an action, so that a short simulation meets each of its variants.
func (s *simulation) turn(st step) int {
	s.turns[st.name]++
	return s.turns[st.name] - 1
}

// aboutRegister chooses the step's register, and a clerk who may read it if there is one.
func (s *simulation) aboutRegister(st step, n int) step {
	st.item = itemsOf(registerItem)[n%2]
	s.repair(requester)
	s.repair(st.item.holder)
	st.clerk = s.permittedClerk(st)
	return st
}

func (s *simulation) permittedClerk(st step) string {
	for _, name := range slices.Backward(clerks()) {
		if s.checkOperator(name, st.item) == nil {
			return name
		}
	}
	return st.clerk
}

func (s *simulation) askNow(st step) { s.ask(st, s.register(st, "duty", shortLife)) }

// askOnce accepts a failure, but no wrong response.
func (s *simulation) askOnce(st step) {
	b := s.register(st, "duty", shortLife)
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	system := s.system(requester).OnRetry(func(exchange.Error) { cancel() })
	a, err := system.Ask(ctx, client.NewKey(), s.question(b, b.record, st.clerk))
	if err == nil && a.Outcome != exchange.Refused {
		s.checkTrue(b.record, fmt.Sprint(a))
	}
}

// damagedExport returns a register that must be held. It may first deliver others that lead up to it.
func (s *simulation) damagedExport(it item, n int) string {
	switch n % 4 {
	case 1: // small losses that add up
		for lost := 6; lost < 24; lost += 6 {
			s.deliver(it, s.registerText(it, bystanders-lost))
		}
		return s.registerText(it, bystanders-24)
	case 2:
		return withoutRows(s.exports[it], "西区")
	case 3:
		return strings.Replace(s.exports[it], "单位：元", "单位：万元", 1)
	}
	return s.registerText(it, bystanders/2)
}

// deliverBadExport delivers a damaged register that lacks a person. Their absence is true only once it is accepted.
func (s *simulation) deliverBadExport(st step) {
	n := s.turn(st)
	st = s.aboutRegister(st, n+n/4)
	s.deliverChange(st.record())
	defer s.endWithChange(st.record())
	text := withoutRows(s.damagedExport(st.item, n), st.person.id)
	s.tryUpload(st.item, text)
	s.deliver(st.item, text)
	s.askOnce(st)
	if last := s.checkLastEntry(st.item, exchange.LoadDelivered); !last.Held {
		s.violate(truthful, "a damaged export is not held", last)
	}
	switch n % 4 {
	case 0:
		must(call(s.town, st.item.holder, admin.AcceptSource,
			admin.SourceAcceptance{Item: exchange.Item(st.item.name), Rows: rowsOf(text)}))
	case 1:
		s.submitAs(st.item.holder, exchange.OwnerAdmin, "/console/items/view/"+st.item.name,
			url.Values{"accept": {fmt.Sprint(rowsOf(text))}})
	default:
		return
	}
	s.valuesOf(st.record(), "valid")[0].state = "replaced"
	s.checkLastEntry(st.item, exchange.LoadAccepted)
	s.askNow(st)
}

// tryUpload has the owner discard a damaged export twice: before signing it, and after signing it and seeing its hold.
func (s *simulation) tryUpload(it item, text string) {
	owner, draft := s.checkUpload(it, text)
	owner.post(draft.path, url.Values{"discard": {""}}).ok()
	address := s.submitUpload(it, text)
	owner = s.officer(it.holder, string(exchange.OwnerAdmin)).logIn()
	if shown := owner.get(address).ok(); !strings.Contains(shown.text(), "While it is held") {
		s.violate(truthful, "as an upload, its signers would see no hold", shown)
	}
	owner.post(address, url.Values{"step": {"discard"}}).ok()
	unused := s.officer(it.holder, string(exchange.AuditAdmin)).logIn().get("/console/loads/unused").ok()
	if !strings.Contains(unused.body, hashOf(text)) {
		s.violate(recorded, "the auditor does not see a discarded upload", unused)
	}
}

// checkUpload has the owner upload an export, and returns the draft's page.
func (s *simulation) checkUpload(it item, text string) (*browser, page) {
	owner := s.officer(it.holder, string(exchange.OwnerAdmin)).logIn()
	asOf := url.Values{"as-of": {s.Now().In(exchange.Zone()).Format("2006-01-02T15:04")}}
	draft := owner.upload("/console/items/new?replaces="+it.name, asOf, "file", text).ok()
	if strings.Contains(draft.text(), "subjects are gone") || strings.Contains(draft.text(), "Subjects removed") {
		s.violate(recorded, "an unsigned upload is compared with the subjects in force", draft)
	}
	return owner, draft
}

// submitUpload gives an export the owner's signature, and returns the address at which the second signer finds it.
func (s *simulation) submitUpload(it item, text string) string {
	owner, draft := s.checkUpload(it, text)
	waiting, done := owner.collect(owner.post(draft.path+"/sign", nil))
	if !done {
		check(waiting)
	}
	if _, done := owner.collect(owner.post(waiting.path, url.Values{"step": {"sign"}})); done {
		s.violate(twoSign, "one administrator has signed an upload twice", it)
	}
	return owner.get("/console/approvals").first(`href="(` + waiting.path + `)"`)
}

// uploadExport replaces a register in the console. Sometimes a host is lost between the signatures, or after them.
func (s *simulation) uploadExport(st step) {
	n := s.turn(st)
	st = s.aboutRegister(st, n)
	holder := st.item.holder
	s.deliverChange(st.record())
	before := s.exports[st.item]
	old := s.valuesOf(st.record(), "valid")[0]
	next := s.newValue(st.record(), "replaced")             // until both have signed
	text := strings.ReplaceAll(before, old.text, next.text) // the address has it too
	address := s.submitUpload(st.item, text)
	if n%7 == 1 {
		s.interrupt(st, holder, false)
	}
	s.askNow(st)
	if s.loads(st.item)[0].SM3 != hashOf(before) {
		s.violate(twoSign, "one signature has put an upload in force", st)
	}
	if n%8 >= 4 && n%8 < 6 {
		s.submitAs(holder, exchange.SecurityAdmin, address, url.Values{"step": {"return"}, "reason": {"wrong month"}})
		second := s.officer(holder, string(exchange.SecurityAdmin)).logIn()
		if _, done := second.collect(second.post(address, url.Values{"step": {"sign"}})); done {
			s.violate(twoSign, "a returned upload was signed", st)
		}
		s.officer(holder, string(exchange.OwnerAdmin)).logIn().post(address, url.Values{"step": {"discard"}}).ok()
		return
	}

	s.submitAs(holder, exchange.SecurityAdmin, address, url.Values{"step": {"sign"}})
	old.state = "replaced"
	next.state = "valid"
	s.exports[st.item] = text
	entry := s.checkLastEntry(st.item, exchange.LoadUploaded)
	if len(slices.Compact(entry.By)) != 2 {
		s.violate(twoSign, "the upload's entry does not name two people", entry)
	}
	s.officer(holder, string(exchange.AuditAdmin)).logIn().get("/console/loads").first("(" + entry.SM3 + ")")
	if n%8 == 2 || n%8 == 3 {
		s.continueWith(st, before)
	}
	must(call(s.town, holder, admin.ReloadSources, admin.None{}))
	s.askNow(st)
	if last := s.loads(st.item)[0]; last.Index != entry.Index {
		s.violate(recorded, "the same export is recorded again", last)
	}
}

// continueWith loses the holder's active host. The standby, or the restored host, has just been given an older export.
func (s *simulation) continueWith(st step, older string) {
	dept := st.item.holder
	if dept == s.paired {
		s.copyExport(s.standby, st.item, older)
		s.takeovers |= 1 // a switch could be refused
		s.takeOver(st)
		return
	}
	s.saveBackup(dept)
	s.stop(dept)
	s.copyExport(dept, st.item, older)
	s.restoreStopped(dept)
}

// putExportBack has a host continue with a replaced export, which is then confirmed or replaced again.
func (s *simulation) putExportBack(st step) {
	n := s.turn(st)
	if n%4 >= 2 { // it takes seconds
		panic(nothingToDo{})
	}
	st = s.aboutRegister(st, n)
	s.deliverChange(st.record())
	older := s.exports[st.item]
	old := s.valuesOf(st.record(), "valid")[0]
	s.deliverChange(st.record())
	defer s.endWithChange(st.record())
	s.continueWith(st, older)
	s.askOnce(st)
	if symptoms := s.symptoms(st.item.holder); !strings.Contains(fmt.Sprint(symptoms), hashOf(older)) {
		s.violate(local, "doctor does not name the replaced export", symptoms)
	}
	confirmation := admin.SourceAcceptance{Item: exchange.Item(st.item.name), Rows: rowsOf(older)}
	if _, err := call(s.town, st.item.holder, admin.AcceptSource, confirmation); err == nil {
		s.violate(truthful, "a row count has confirmed a replaced export", st)
	}
	if n%3 == 1 {
		return
	}
	confirmation.SM3 = hashOf(older)
	must(call(s.town, st.item.holder, admin.AcceptSource, confirmation))
	s.valuesOf(st.record(), "valid")[0].state = "replaced"
	old.state = "valid"
	s.exports[st.item] = older
	s.askNow(st)
}

// acceptUncompared follows doctor's advice for each export that a host cannot compare with the previous one, because it
// has taken over before it had copied the record of that export's rows.
func (s *simulation) acceptUncompared(dept string) {
	if dept != s.paired {
		return
	}
	must(call(s.town, dept, admin.ProbeSources, admin.None{}))
	s.acceptExports(dept, "previous export are no longer known")
}

// acceptExports runs the command that doctor advises for each export that is held with this cause.
func (s *simulation) acceptExports(dept, cause string) {
	advice := regexp.MustCompile(cause + `.*source accept (\S+) --rows (\d+)`)
	for _, symptom := range s.symptoms(dept) {
		if m := advice.FindStringSubmatch(symptom); m != nil {
			must(call(s.town, dept, admin.AcceptSource,
				admin.SourceAcceptance{Item: exchange.Item(m[1]), Rows: must(strconv.Atoi(m[2]))}))
		}
	}
}
