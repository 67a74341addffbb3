//go:build long && !race

package simulation

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

// This file has what officers read and export of the ledger.

// observeMasked is observeNone for a place where no person's full number belongs either.
func (s *simulation) observeMasked(place, shown string) {
	s.observeNone(place, shown)
	for _, p := range residents() {
		if strings.Contains(shown, p.id) {
			s.violate(entitled, place+" shows a person's number", p)
		}
	}
}

// newAccess makes a request that is permitted, and waits until every node has it.
func (s *simulation) newAccess(st step) *response {
	st = s.withClerk(st, s.rand.IntN(2))
	s.askNow(st)
	s.sync()
	return oneOf(s.rand, filter(s.responses, func(r *response) bool { return r.stored == s.step })...)
}

// save runs an operation of the admin socket that writes a file, and returns the file's contents.
func save[In, Out any](w *town, dept string, op func() admin.Download[In, Out], in In) (string, error) {
	w.called[filepath.Base(runtime.FuncForPC(reflect.ValueOf(op).Pointer()).Name())] = true
	var file bytes.Buffer
	_, err := op().Call(w.ctx, w.socket(dept), in, &file)
	return unpack(file.String()), err
}

// An inspection is an auditor's look at one access.
type inspection struct {
	*simulation
	*response
	dept    string
	auditor *browser
	hidden  *prohibition // why the department must see no detail
}

func (s *simulation) inspect(dept string, r *response) inspection {
	in := inspection{simulation: s, response: r, dept: dept,
		auditor: s.officer(dept, string(exchange.AuditAdmin)).logIn()}
	if s.erased[r.index] {
		in.hidden = &prohibition{erased, " shows an erased detail"}
	} else if !slices.Contains(r.parties(), dept) {
		in.hidden = &prohibition{entitled, " shows a detail to a third department"}
	}
	return in
}

// see checks what is shown of the access alone. Only a reveal or an evidence file may have the person's number.
func (in inspection) see(place, shown string, reveals bool) {
	if reveals {
		in.observeNone(place, shown)
	} else {
		in.observeMasked(place, shown)
	}
	b := in.basis
	if in.hidden != nil && (strings.Contains(shown, b.person.id) || strings.Contains(shown, b.number)) {
		in.violate(in.hidden.invariant, place+in.hidden.reason, fmt.Sprint(in.dept, " ", in.index))
	}
	if in.hidden == nil && reveals && !strings.Contains(shown, b.person.id) {
		check(fmt.Errorf("%s lacks the person: %s", place, page{body: shown}.text()))
	}
}

// result returns a page's contents. The page must work unless the details are hidden.
func (in inspection) result(p page) string {
	if in.hidden == nil {
		p.ok()
	}
	return unpack(p.body)
}

func (in inspection) requireRecorded(reason string) {
	in.sync()
	rows, _, err := in.system(in.dept).Search(in.ctx, exchange.LedgerQuery{Kind: "view", Dept: exchange.Dept(in.dept)})
	check(err)
	if in.hidden == nil && !slices.ContainsFunc(rows, func(row exchange.LedgerRow) bool {
		return row.Viewing != nil && row.Viewing.For["reveal"] == reason
	}) {
		in.violate(recorded, "a reveal is not on the ledger", reason)
	}
}

// inConsole opens the entry, and asks for its subject in each way.
func (in inspection) inConsole() {
	entry := fmt.Sprint("/console/entries/", in.index)
	in.see("an entry's page", in.auditor.get(entry).ok().body, false)
	in.see("a person's timeline", in.result(in.auditor.post(entry+"/person", nil)), false)
	in.see("a reveal without a reason", in.auditor.post(entry+"/reveal", url.Values{"reason": {""}}).body, false)
	reason := url.Values{"reason": {fmt.Sprint("inspection ", in.step)}}
	if p := in.officer(in.dept, string(exchange.SecurityAdmin)).logIn().post(entry+"/reveal", reason); p.status !=
		http.StatusForbidden {
		in.violate(entitled, "somebody other than the auditor can reveal a number", p)
	}
	in.see("a reveal", in.result(in.auditor.post(entry+"/reveal", reason)), true)
	in.requireRecorded(reason.Get("reason"))
	reason.Set("reason", fmt.Sprint("evidence ", in.step))
	in.see("an evidence file", in.result(in.auditor.post(entry+"/evidence", reason)), true)
	in.requireRecorded(reason.Get("reason"))
	if p := in.auditor.get(entry + "/evidence"); in.hidden != nil {
		in.see("an evidence file", in.result(p), true)
	} else if p.status != http.StatusBadRequest {
		in.violate(entitled, "an evidence file needs no reason", p.status)
	}
}

// byProgram reads the entry through the API and the admin socket.
func (in inspection) byProgram() {
	w := in.town
	row := must(call(w, in.dept, admin.ShowEntry, in.index))
	in.see("an entry", fmt.Sprint(row), false)
	if index := must(call(w, in.dept, admin.LocateEntry, row.Entry)); index != in.index {
		in.violate(truthful, "an entry's ID leads to another entry", index)
	}
	evidence, err := save(w, in.dept, admin.ExportEntries, []uint64{in.index})
	if in.hidden == nil {
		check(err)
	}
	in.see("an evidence file", evidence, true)
	in.hidden = &prohibition{entitled, " shows a detail"} // proofs are for anybody
	in.see("a proof", string(must(call(w, in.dept, admin.ProveEntry, in.index)).Leaf), false)
	in.see("a proof", string(must(in.system(in.dept).Proof(in.ctx, in.index)).Frame), false)
	in.see("a checkpoint", must(in.system(in.dept).Checkpoint(in.ctx)), false)
}

// inspectAccess has a party look at a new access, and then at an erased one. Without one, a third department looks.
func (s *simulation) inspectAccess(st step) {
	r := s.newAccess(st)
	s.observeMasked("a receipt", fmt.Sprint(must(s.system(requester).Receipt(s.ctx, r.id))))
	second := s.inspect(filter(voters(), func(dept string) bool { return !slices.Contains(r.parties(), dept) })[0], r)
	if gone := filter(s.ended, func(r *response) bool { return s.erased[r.index] }); len(gone) > 0 && s.turn(st)%3 < 2 {
		r := recent(s.rand, gone)
		second = s.inspect(oneOf(s.rand, r.parties()...), r)
	}
	for _, in := range []inspection{s.inspect(oneOf(s.rand, r.parties()...), r), second} {
		in.inConsole()
		in.byProgram()
	}
}

// exportLedger has a party export a search and a range. The access is then erased, and exported again.
func (s *simulation) exportLedger(st step) {
	r := s.newAccess(st)
	dept := oneOf(s.rand, r.parties()...)
	in := s.inspect(dept, r)
	in.export()
	opened := in.auditor.post("/console/ledger/review?case="+r.basis.number, nil).ok()
	s.reviewed[r.index] = true
	s.observeMasked("a review", opened.body)
	s.observeMasked("a review", fmt.Sprint(must(call(s.town, dept, admin.ShowReview, filepath.Base(opened.path)))))
	s.observeMasked("the reviews", fmt.Sprint(must(call(s.town, dept, admin.ListReviews, exchange.ReviewQuery{}))))

	eraser := oneOf(s.rand, r.parties()...)
	must(call(s.town, eraser, admin.Erase, s.approvedErasure(eraser, r.index, ledger.EraseRequest)))
	s.erase(r)
	s.sync()
	in = s.inspect(dept, r)
	in.export()
	in.see("a review", in.auditor.get(opened.path).ok().body, false)
}

func (in inspection) export() {
	w := in.town
	b := in.basis
	query := "?case=" + b.number
	found := must(call(w, in.dept, admin.SearchLedger, exchange.LedgerQuery{Case: exchange.Case(b.number)}))
	in.see("a search", fmt.Sprint(found.Rows), false)
	timeline := in.auditor.post("/console/ledger", url.Values{"q": {b.person.id}}).ok()
	in.observeMasked("a person's timeline", timeline.body)
	listed := strings.Contains(timeline.body, fmt.Sprintf(`/console/entries/%d"`, in.index))
	if listed != (in.hidden == nil) {
		in.violate(recorded, "a person's timeline is wrong about an access", fmt.Sprint(in.index, listed))
	}
	// A refusal repeats the case number that was searched for.
	if list := in.auditor.get("/console/ledger/csv" + query); in.hidden == nil || list.status == http.StatusOK {
		in.see("a spreadsheet", list.ok().body, false)
	}
	reason := url.Values{"reason": {fmt.Sprint("export ", in.step)}}
	file := in.auditor.post("/console/ledger/evidence"+query, reason)
	if in.hidden == nil || file.status == http.StatusOK {
		in.see("an evidence file", unpack(file.ok().body), true)
		in.requireRecorded(reason.Get("reason"))
	}
	span := admin.ExportRequest{Range: verify.Range{First: in.index, Next: in.index + 1}}
	in.observeMasked("a range without details", must(save(w, in.dept, admin.Export, span)))
	span.Details = true
	in.see("a range", must(save(w, in.dept, admin.Export, span)), true)
	if in.hidden != nil {
		return
	}
	since := must(in.system(in.dept).Row(in.ctx, in.index)).Time
	in.observeMasked("a sealed disclosure", must(save(w, in.dept, admin.Disclose, since)))
	draft := must(admin.ReadDraft(in.config(b.item.holder).Rules))
	draft.From = since
	in.observeMasked("a replay", fmt.Sprint(must(call(w, b.item.holder, admin.Replay, draft))))
}

// watchPerson has a holder's security administrator put a person on the watch list, and handle the next flag.
func (s *simulation) watchPerson(st step) {
	st = s.withClerk(st, s.turn(st))
	holder := st.item.holder
	officer := s.officer(holder, string(exchange.SecurityAdmin)).logIn()
	form := url.Values{"subject": {st.person.id}, "note": {"a public figure"}}
	if p := s.officer(holder, string(exchange.AuditAdmin)).logIn().post("/console/watchlist", form); p.status !=
		http.StatusForbidden {
		s.violate(entitled, "an auditor can change the watch list", p)
	}
	list := officer.post("/console/watchlist", form).ok()
	s.observeMasked("the watch list", list.body)
	s.observeMasked("a tag", fmt.Sprint(must(call(s.town, holder, admin.TagSubjects, []string{st.person.id}))))
	s.askNow(st)
	index := s.responses[len(s.responses)-1].index
	var raised []exchange.Flag
	wait.Until(s.t, "the holder flags a request about a person on its watch list", func() bool {
		all := must(call(s.town, holder, admin.ListFlags, exchange.FlagQuery{Page: exchange.Page{Limit: 200}})).Flags
		s.observeMasked("the flags", fmt.Sprint(all))
		raised = filter(all, func(f exchange.Flag) bool { return slices.Contains(f.Entries, index) })
		return len(raised) > 0
	})
	f := must(call(s.town, holder, admin.ShowFlag, raised[0].ID))
	address := "/console/flags/" + f.ID
	s.observeMasked("a flag", fmt.Sprint(f)+officer.get(address).ok().body)
	if f.State == exchange.FlagOpen {
		mute := url.Values{"reason": {"expected"}, "until": {s.inHours(48).Format(time.DateOnly)}}
		s.observeMasked("a flag", officer.post(address+"/mute", mute).ok().body)
		s.observeMasked("a flag", officer.post(address+"/unmute", nil).ok().body)
	}
	officer.post(must(url.QueryUnescape(list.first(`((?i)(?:/|%2f)console[^"&]+remove)`))), nil).ok()
}

// printCopy has a clerk fetch a document with a visible annotation, before and after the consent is withdrawn.
func (s *simulation) printCopy(st step) {
	st.item = itemsOf(depositItem)[s.turn(st)%2]
	st.person = person{id: syntheticNumber(fmt.Sprintf("99010219810101%03d", st.number%1000))} // no other step asks
	s.repair(requester)
	s.repair(st.item.holder)
	clerk := s.clerkFor(st.item)
	holder := s.system(st.item.holder)
	name := exchange.Item(st.item.name)
	document := strings.NewReader(blankPDF())
	file := must(holder.SendFile(s.ctx, st.person.subject(), name, document, document.Size()))
	must(holder.Deposit(s.ctx, "copy-"+st.caseNumber(), exchange.DepositForm{Item: name, Subject: st.person.subject(),
		Provenance: exchange.Submitted, KeepUntil: s.Now().AddDate(1, 0, 0),
		Fields:  []exchange.LicenceField{{Field: "value", Value: "a blank page"}, {Field: "scan", Value: file}},
		Consent: exchange.KeepConsent{Channel: "window", Evidence: []string{hashOf(file)}, Officers: witnesses()}}))
	b := s.register(st, "consent", longLife)
	a := must(s.send("print-"+st.caseNumber(), s.question(b, b.record, clerk)))
	var copied bytes.Buffer
	must(s.system(requester).ReadableFile(s.ctx, a.ID, exchange.InRow("scan", 1), &copied))
	if original(copied.String()) != blankPDF() {
		s.violate(truthful, "a readable copy lacks the original", a)
	}
	must(s.system(requester).Withdraw(s.ctx, b.id, witnesses()[0], "requested"))
	b.withdrawn = true
	s.prohibited++
	if n, _ := s.system(requester).Once().ReadableFile(s.ctx, a.ID, exchange.InRow("scan", 1), &copied); n > 0 {
		s.violate(revoked, "a readable copy outlasts its consent", a)
	}
}

func blankPDF() string {
	text := "%PDF-1.4\n"
	table := "xref\n0 4\n0000000000 65535 f \n"
	for i, object := range []string{"/Catalog /Pages 2 0 R", "/Pages /Kids [3 0 R] /Count 1",
		"/Page /Parent 2 0 R /MediaBox [0 0 595 842] /Resources << >>"} {
		table += fmt.Sprintf("%010d 00000 n \n", len(text))
		text += fmt.Sprintf("%d 0 obj\n<< /Type %s >>\nendobj\n", i+1, object)
	}
	return fmt.Sprintf("%s%strailer\n<< /Size 4 /Root 1 0 R >>\nstartxref\n%d\n%%%%EOF\n", text, table, len(text))
}
