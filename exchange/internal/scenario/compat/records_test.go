//go:build compat

package compat

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/testkit/wait"
)

// records is what a release since 0.2.0 writes on top of its demo.
type records struct {
	snapshot
	offline    []string // commands that read the files that the release has exported
	probes     []func() // checks of what the nodes do because of the records
	unfinished []func() // work that the release has begun and the current version must finish
}

// housing is the flags that all of zhujian's requests about the applicant share.
const housing = "--subject-file wife.txt --matter 000725001000 --purpose housing-eligibility"

func writeRecords(c demoCluster) *records {
	r := &records{snapshot: snapshot{demoCluster: c, citizen: &citizen{cluster: c.cluster}}}
	c.shell(c.installed).write("wife.txt", demo.Wife().ID)
	if c.release.since("0.4.0") {
		r.amendBaseline()
		r.writeRegisters()
		r.writeMatches()
		r.writeCourtOrders()
		r.writeBlocks()
		r.writeSuccession()
		r.writeSignedSystems()
	}
	r.writeDelivery()
	r.writeDeposit()
	r.withdrawDeposit()
	r.writeDeadLetter(r.writeWatch)
	if c.release.since("0.3.0") {
		r.writeRecalls()
		r.writeHalfSigned()
	}
	r.writeDisclosure()
	r.writeJointCase()
	r.writeUncheckedCase()
	r.writeCases()
	r.writeReview()
	r.writeComplaints()

	r.recordAPI("zhujian", "/events?limit=200", "", "case.referred", "watch.changed")
	r.ignore(".next")
	r.recordAPI(centre, "/events?limit=200", "", "complaint.", "followup.")
	r.ignore(".next")
	search := func(filter string) string {
		return r.recordAPI("zhujian", "/ledger/entries/search", `{"kind": "access", `+filter+`}`, `"index"`)
	}
	search(`"case": "OPEN-1"`)
	search(`"operator": "op-0733"`)
	search(fmt.Sprintf(`"outcome": "denied", "to": %q`, time.Now().Format(time.RFC3339Nano))) // later checks add more
	tables := search(`"item": "assistance/recipients"`)
	bySubject := search(fmt.Sprintf(`"subject": %q`, demo.Wife().ID))
	if !c.release.since("0.4.0") {
		r.expectTables(bySubject, tables)
	}
	return r
}

// probe runs a check against the release, and keeps it for requireSame. It must not change what a query returns.
func (r *records) probe(run func()) {
	run()
	r.probes = append(r.probes, run)
}

// requireSame repeats every query and every probe.
func (r *records) requireSame(after string) {
	r.t.Helper()
	r.snapshot.requireSame(after)
	r.t.Logf("after %s: %d probes", after, len(r.probes))
	for _, run := range r.probes {
		run()
	}
}

// expectTables corrects the last query, a search by subject. Up to 0.3.0 it missed the tables that name the subject,
// so it must now give the rows of both of the release's responses, newest first.
func (r *records) expectTables(bySubject, tables string) {
	page := decode[map[string]any](r.t, r.reworded(bySubject))
	rows := append(page["rows"].([]any), decode[struct{ Rows []any }](r.t, tables).Rows...)
	index := func(row any) int { return int(row.(map[string]any)["index"].(float64)) }
	slices.SortFunc(rows, func(a, b any) int { return index(b) - index(a) })
	page["rows"] = slices.CompactFunc(rows, func(a, b any) bool { return index(a) == index(b) })
	want, err := json.Marshal(page)
	check(r.t, err)
	r.queries[len(r.queries)-1].released = jsonValues(r.t, string(want))
}

func (r *records) writeDeposit() {
	sh := r.system(r.installed, centre)
	sh.write("lease.pdf", readFile(r.t, r.release.path(files(r.t, r.release, ".pdf")[0])))
	id := sh.run(`xinqiao deposit add --item deposit/lease --subject-file wife.txt --provenance original_seen
		--until 365d --field address=示例路1号 --field ends_on=%s --file scan=lease.pdf --evidence lease.pdf
		--officer op-0417 --officer op-0502 --get id`, time.Now().AddDate(1, 0, 0).Format(time.DateOnly))
	r.recordAPI(centre, "/deposits/search", fmt.Sprintf(`{"subject": {"kind": "person", "id": %q},
		"channel": "window", "officer": "op-0417"}`, demo.Wife().ID), id)
}

// withdrawDeposit has the release withdraw a deposit, whose signed form the current version must refuse.
func (r *records) withdrawDeposit() {
	sh := r.system(r.installed, centre)
	sh.write("elder.txt", demo.Elder().ID)
	sh.write("withdrawn.form", "a signed form")
	add := fmt.Sprintf(`xinqiao deposit add --item deposit/lease --subject-file elder.txt --provenance submitted
		--until 365d --field address=示例路2号 --field ends_on=%s --file scan=lease.pdf --evidence withdrawn.form
		--officer op-0417 --officer op-0502 --get id`, time.Now().AddDate(1, 0, 0).Format(time.DateOnly))
	sh.run("xinqiao deposit withdraw %s", sh.run("%s", add))
	r.unfinished = append(r.unfinished, func() {
		if _, err := sh.try("%s", add); !strings.Contains(fmt.Sprint(err), "has withdrawn") {
			r.t.Errorf("a new deposit on the withdrawn form: %v", err)
		}
	})
}

func (r *records) writeWatch() {
	const watched = "--item social/insurance-record --field status"
	sh := r.system(r.installed, "zhujian")
	duty := sh.run(`xinqiao duty --provider renshe --periodic yes --reads 5 --view social/insurance-record:status %s
		--case WATCH-1 --statute 公共租赁住房管理办法:第七条:复核参保状态 --get id`, housing)
	sh.run("xinqiao watch create --holder renshe %s %s --case WATCH-1 --operator op-0417 --authority %s",
		watched, housing, duty)
	report := func(changes int) {
		r.system(r.installed, centre).run("xinqiao watch report %s --subject-file wife.txt", watched)
		wait.Until(r.t, "the watch reports a change", func() bool {
			page, _ := r.client("zhujian").Events(r.t.Context(), exchange.Page{Limit: 200})
			other := func(e exchange.Event) bool { return e.Type != "watch.changed" }
			return len(slices.DeleteFunc(page.Events, other)) >= changes
		})
	}
	report(1)
	r.recordAPI("zhujian", "/watches", "", `"active"`)
	r.unfinished = append(r.unfinished, func() { report(2) })
}

// writeDeadLetter gives zhujian's system a webhook that rejects the first event.
func (r *records) writeDeadLetter(causeEvent func()) {
	var calls atomic.Int64
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if calls.Add(1) == 1 {
			w.WriteHeader(http.StatusUnprocessableEntity)
		}
	}))
	r.t.Cleanup(receiver.Close)
	const config, system = "zhujian/node.yaml", "- name: counter\n"
	sh := r.shell(r.installed)
	sh.run("xinqiao event secret zhujian/webhook.secret")
	r.edit(config, system, fmt.Sprintf("%s  webhook: {url: %q, secret_file: webhook.secret}\n", system, receiver.URL))
	sh.run("xinqiao system reload --config %s", config)
	causeEvent()
	r.recordAPI("zhujian", "/events/dead-letters", "", `"counter"`, "422")
	r.unfinished = append(r.unfinished, func() {
		r.shell(r.current).run("xinqiao event redeliver counter --config %s", config)
	})
}

// writeDisclosure publishes one item of the disclosure register, and leaves another as a draft.
func (r *records) writeDisclosure() {
	owner, security := r.officer("zhujian", "owner"), r.officer("zhujian", "security")
	draft := func(content string) string {
		return owner.submit("/console/disclosures/new", url.Values{"title": {"公租房"}, "audience": {"社会公众"},
			"form": {"政府网站"}, "content": {content}, "feedback": {"12345 热线"},
			"until": {time.Now().AddDate(0, 1, 0).Format(time.DateOnly)}}).path
	}
	approve := func(address string) page {
		revision := revisionField.FindStringSubmatch(security.open(address).text)
		return security.submit(address, url.Values{"action": {"approve"}, "review": {"同意公开"}, "revision": revision[1:]})
	}
	published, waiting := approve(draft("房源数量")).path, draft("申请方式")
	r.unfinished = append(r.unfinished, func() {
		security.logIn()
		security.requireText(security.open(published), "房源数量", "同意公开")
		security.requireText(approve(waiting), "申请方式", "同意公开")
	})
}

// writeReview closes a review of the demo's snooper, and mutes a flag of the watch list.
func (r *records) writeReview() {
	o := &oversight{cluster: r.cluster}
	security, auditor := r.officer("zhujian", "security"), r.officer("zhujian", "audit")
	security.submit("/console/watchlist", url.Values{"subject": {demo.Widow().ID}, "note": {"a witness"}})
	entry := o.read(bystander, "WATCH-2", demo.Widow()).Receipt.Index
	listed := o.awaitFlag("zhujian", entry) // so the node has evaluated every earlier access
	security.mute(listed.ID)
	flags := o.flags("zhujian")
	snooping := flags[slices.IndexFunc(flags, func(f exchange.Flag) bool { return f.Operator == "op-0733" })]
	address := judge(security, auditor, snooping.ID).path

	r.recordAPI("zhujian", "/reviews/"+path.Base(address), "", `"misuse"`, `"verified"`)
	r.recordAPI("zhujian", "/reviews", "", path.Base(address))
	r.ignore(".asOf")
	r.recordAPI("zhujian", "/flags/"+snooping.ID, "", "case-subjects", path.Base(address))
	r.recordAPI("zhujian", "/flags?state=muted", "", listed.ID, "watch-listed")
	r.ignore(".asOf")
	r.unfinished = append(r.unfinished, func() {
		security.logIn()
		security.requireText(security.open("/console/watchlist"), masked(demo.Widow()), "a witness")
	})
}

// writeComplaints files an answered, an open and a sealed complaint, a bad rating and a topic request.
func (r *records) writeComplaints() {
	r.citizen.logIn()
	list := r.recordPortal("/accesses", "assistance/recipients", "deposit/lease")
	r.ignore(".data.inquiries", ".data.since", ".data.until") // these follow the login
	byRequester := map[string][]string{}
	for _, a := range decode[[]struct{ ID, Requester string }](r.t, field(r.t, list, "data", "accesses")) {
		byRequester[a.Requester] = append(byRequester[a.Requester], "/accesses/"+a.ID+"/complaint")
	}
	answered := r.citizen.post(byRequester["zhujian"][0], `{"text": "未经同意"}`)
	open := r.citizen.post(byRequester["zhujian"][1], `{"text": "用途不明"}`)
	sealed := r.citizen.post(byRequester[centre][0], `{"text": "查询过多"}`)
	list, err := r.citizen.send(http.MethodGet, "/cases", "")
	check(r.t, err)
	own := decode[[]struct{ ID string }](r.t, field(r.t, list, "data", "cases"))
	closedCase := own[len(own)-1].ID // the oldest
	r.citizen.post("/cases/"+closedCase+"/rating", `{"level": 1, "comment": "等候太久"}`)
	r.citizen.post("/topics", `{"title": "轮候名单", "text": "请公开轮候规则"}`)
	answer := func(id string) {
		r.officer(centre, "audit").submit("/console/complaints/"+id, url.Values{"upheld": {"yes"}, "text": {"已核实"}})
	}
	answer(answered)
	r.unfinished = append(r.unfinished, func() { answer(open) })

	r.recordPortal("/complaints", "未经同意", "已核实", "用途不明", sealed)
	r.recordPortal("/cases/"+closedCase, "等候太久")
	r.recordPortal("/cases", "OPEN-1", "JOINT-1")
	r.ignoreUnchecked(".ready", ".steps")
	r.recordPortal("/deposits", "deposit/lease")
	r.recordPortal("/topics", "轮候名单")
	r.recordAPI(centre, "/feedback/"+open, "", `"open"`)

	sh := r.shell(r.installed)
	proof, err := r.citizen.send(http.MethodGet, "/my-accesses.zip", "")
	check(r.t, err)
	sh.write("my-accesses.zip", proof)
	sh.run("xinqiao complaint export --config renshe/node.yaml --out complaints.json")
	r.offline = append(r.offline, "xqverify my-accesses.zip --trust trust.json",
		"xinqiao complaint read complaints.json --keyring authority/keys.xq --enc-cert authority/enc.pem "+
			"--passphrase-file authority/passphrase")
}
