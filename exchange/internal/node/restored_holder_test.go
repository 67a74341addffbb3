package node_test

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"io/fs"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

// restoredHolder restores gongan while weijian is down. The backup lacks weijian's access to the elder's name, and the
// elder's request to correct it.
func (r *representing) restoredHolder(t *testing.T) {
	c := correcting{r.selfService, node.OwnCorrections(r.Nodes[demodata.Renshe])}
	elder := r.logIn(t, demo.Elder())
	r.restoreGongan = r.m.backUp(t, demodata.Gongan)
	period := exchange.RecallForm{Item: demodata.HouseholdRecord, From: r.Now(), Reason: "导出有误"}
	access := r.askEldersName(t)
	request := citizen.CorrectionForm{Access: r.fetch(t, elder, ownHousehold()).Access, Field: "name", Text: "有误"}
	lost := got(c.portal.File(t.Context(), elder, request))(t)
	r.Stop(t, demodata.Weijian)
	r.restoreGongan(t)

	again := got(c.portal.File(t.Context(), elder, request))(t)
	list := got(c.portal.List(t.Context(), elder))(t).Corrections
	if len(list) < 2 || list[0].ID != again.ID || list[0].State != exchange.CorrectionAsked ||
		list[1].ID != lost.ID || list[1].State != exchange.CorrectionVoid || list[1].Field != "name" {
		t.Errorf("the portal lists %+v", list)
	}
	wait.Until(t, "the holder has voided the lost request", func() bool {
		return c.seenBy(t, demodata.Gongan, lost.ID).State == exchange.CorrectionVoid
	})

	r.searchesNameWeijian(t)
	r.doctorNamesWeijian(t)
	wantWeijian(t, "an evidence file", r.missingInEvidence(t, access.Receipt.Index))
	accesses := got(r.accesses.List(t.Context(), elder))(t)
	if !slices.Contains(accesses.Silent, demodata.Weijian) || !slices.ContainsFunc(accesses.Accesses,
		func(a citizen.Access) bool { return a.Index == access.Receipt.Index }) {
		t.Errorf("the elder's list is %+v", accesses)
	}
	c.answer(t, again, "")
	c.confirmValue(t, again)
	wantWeijian(t, "the correction", c.seenBy(t, demodata.Gongan, again.ID).Missing)
	period.To = r.Now()
	signed := r.SignRecall(t, demodata.Gongan, period, exchange.OwnerAdmin, exchange.SecurityAdmin)
	recall := got(admin.PublishRecall().Call(t.Context(), r.Admin(t, demodata.Gongan), signed))(t)
	wantWeijian(t, "the recall", recall.Missing)

	r.Start(t, demodata.Weijian)
	r.Ready(t)
	wait.Until(t, "the recipient is told", func() bool {
		return c.seenBy(t, demodata.Weijian, access.ID).State == exchange.CorrectionDone
	})
	wait.Until(t, "the recall has the recipient's case", func() bool {
		d := got(admin.ShowRecall().Call(t.Context(), r.Admin(t, demodata.Gongan), admin.RecallQuery{ID: recall.ID}))(t)
		return d.Recall.Missing.IsZero() && slices.ContainsFunc(d.Exchanges,
			func(x exchange.RecalledExchange) bool { return x.Case == "JJ-RESTORED" })
	})
	found := got(r.Clients[demodata.Gongan].Once().Find(t.Context(), exchange.LedgerQuery{Subject: demo.Elder().ID}))(t)
	if !found.Missing.IsZero() || !slices.ContainsFunc(found.Rows,
		func(row exchange.LedgerRow) bool { return row.Index == access.Receipt.Index }) {
		t.Errorf("after its return: %+v", found)
	}
	missing := got(admin.MissingAfterRestore().Call(t.Context(), r.Admin(t, demodata.Gongan), admin.None{}))(t)
	if !missing.IsZero() {
		t.Errorf("after its return, the node awaits %+v", missing)
	}
	if missing := r.missingInEvidence(t, access.Receipt.Index); !missing.IsZero() {
		t.Errorf("after its return, an evidence file names %+v", missing)
	}
}

// missingInEvidence returns the members that gongan's evidence file of an entry names as missing.
func (r *representing) missingInEvidence(t *testing.T, index uint64) exchange.Missing {
	file := got(r.Clients[demodata.Gongan].Evidence(t.Context(), index))(t)
	manifest := got(fs.ReadFile(got(zip.NewReader(bytes.NewReader(file), int64(len(file))))(t), "manifest.json"))(t)
	var m verify.Manifest
	if err := json.Unmarshal(manifest, &m); err != nil {
		t.Fatal(err)
	}
	return exchange.Missing{Awaited: m.Partial.Awaited, Removed: m.Partial.Removed}
}

// removedRecipient repeats the restore of restoredHolder, and then removes weijian. It comes last in its cluster.
func (r *representing) removedRecipient(t *testing.T) {
	r.Stop(t, demodata.Weijian)
	r.restoreGongan(t)
	members := reorganisation{r.m.centre, r.signers(t, demodata.Zhujian, "../authority").keys["authority"]}
	members.order(t, members.standing(t, demodata.Renshe, admin.SnapshotQuery{}),
		ledger.FactChange{Type: ledger.FactMember, Key: string(demodata.Weijian), Action: ledger.Withdraw})

	var missing exchange.Missing
	wait.Until(t, "a search no longer waits for the removed member", func() bool {
		found, err := r.Clients[demodata.Gongan].Once().Find(t.Context(),
			exchange.LedgerQuery{Subject: demo.Elder().ID})
		missing = found.Missing
		return err == nil
	})
	weijian := []exchange.Dept{demodata.Weijian}
	if len(missing.Awaited) > 0 || !slices.Equal(missing.Removed, weijian) {
		t.Errorf("the search names %+v", missing)
	}
	page := pageOf(t)(r.auditor(t, demodata.Gongan).PostForm(r.Site(demodata.Gongan).URL+"/console/ledger",
		url.Values{"q": {demo.Elder().ID}}))
	if alert := alertIn(page, "removed"); !strings.Contains(alert, weijianName) {
		t.Errorf("the console's search warns %q", alert)
	}
	list := got(r.accesses.List(t.Context(), r.logIn(t, demo.Elder())))(t)
	if list.Complete() || !slices.Equal(list.Unreturned, weijian) ||
		!strings.Contains(list.UnreturnedNames[0].ZH, weijianName) {
		t.Errorf("the elder's list names %v as %v", list.Unreturned, list.UnreturnedNames)
	}
	interrupted := node.InterruptedAccesses(r.Nodes[demodata.Renshe], demodata.Gongan)
	list = got(interrupted.List(t.Context(), r.logIn(t, demo.Elder())))(t)
	if list.Complete() || !slices.Equal(list.Silent, []exchange.Dept{demodata.Gongan}) {
		t.Errorf("without gongan's word on its restore, the list names %v as silent", list.Silent)
	}
}

const weijianName = "卫健"

// alertIn returns the text of the paragraph with an id.
func alertIn(page, id string) string {
	_, rest, _ := strings.Cut(page, `id="`+id+`"`)
	alert, _, _ := strings.Cut(rest, "</p>")
	return alert
}

func (r *representing) askEldersName(t *testing.T) exchange.Answer {
	api := r.Clients[demodata.Weijian]
	covered := exchange.Covered{Provider: demodata.Gongan, Subject: demo.Elder(), Matter: "000723009000",
		Case:     "JJ-RESTORED",
		Purposes: []exchange.Purpose{"emergency-care"}, NotAfter: r.Now().Add(time.Hour), MaxReads: 1,
		Views: []exchange.ItemView{{Item: demodata.HouseholdRecord, View: value("name")}}}
	basis := got(api.Declare(t.Context(), client.NewKey(), exchange.EmergencyForm{Covered: covered,
		Incident: "120-1", Reason: "unconscious", Officer: handler, Second: reviewer}))(t)
	return got(api.Ask(t.Context(), client.NewKey(), exchange.Question{Holder: demodata.Gongan,
		Item:    demodata.HouseholdRecord,
		Subject: covered.Subject, Purpose: covered.Purposes[0], Matter: covered.Matter, Case: covered.Case,
		Operator: handler, Authority: basis.ID, Views: []exchange.View{value("name")}}))(t)
}

func wantWeijian(t *testing.T, what string, m exchange.Missing) {
	t.Helper()
	if !slices.Equal(m.Awaited, []exchange.Dept{demodata.Weijian}) || len(m.Removed) > 0 {
		t.Errorf("%s names %+v", what, m)
	}
}

func (r *representing) doctorNamesWeijian(t *testing.T) {
	findings := maintain.Doctor(t.Context(), r.Site(demodata.Gongan).Config, r.Options(demodata.Gongan))
	if !slices.ContainsFunc(findings, func(f maintain.Finding) bool {
		return f.Reason == maintain.ReasonRestoreAwaits && f.Value == string(demodata.Weijian)
	}) {
		t.Errorf("doctor finds %+v", findings)
	}
}

// searchesNameWeijian searches gongan through each front end.
func (r *representing) searchesNameWeijian(t *testing.T) {
	ctx, api, socket := t.Context(), r.Clients[demodata.Gongan].Once(), r.Admin(t, demodata.Gongan)
	q := exchange.LedgerQuery{Subject: demo.Elder().ID}
	_, apiErr := api.Find(ctx, q)
	_, socketErr := admin.SearchLedger().Call(ctx, socket, q)
	for _, err := range []error{apiErr, socketErr} {
		if !exchange.Is(err, exchange.Unavailable) || !strings.Contains(err.Error(), "weijian") {
			t.Errorf("a search by person: %v", err)
		}
	}
	q.Partial = true
	wantWeijian(t, "the API", got(api.Find(ctx, q))(t).Missing)
	wantWeijian(t, "the socket", got(admin.SearchLedger().Call(ctx, socket, q))(t).Missing)
	for query, want := range map[string]int{"": 503, "&partial=true": 200, "&partial=1": 400,
		"&department=renshe": 200} {
		status, body := r.Call(t, demodata.Gongan, "GET", "/api/v1/ledger/entries?case=JJ-RESTORED"+query, "", nil)
		if status != want || query == "" && !bytes.Contains(body, []byte(`"retryable":true`)) {
			t.Errorf("a search by case%s: status %d: %s", query, status, body)
		}
	}

	browser, site := r.auditor(t, demodata.Gongan), r.Site(demodata.Gongan).URL
	for _, text := range []string{demo.Elder().ID, "JJ-RESTORED"} {
		page := pageOf(t)(browser.PostForm(site+"/console/ledger", url.Values{"q": {text}}))
		if alert := alertIn(page, "awaited"); !strings.Contains(alert, weijianName) {
			t.Errorf("the console's search for %s warns %q", text, alert)
		}
		if strings.Contains(page, "没有名为") {
			t.Errorf("the console says that there is no %s", text)
		}
	}
	resp, err := browser.Get(site + "/console/ledger/csv?case=JJ-RESTORED")
	page := pageOf(t)(resp, err)
	if resp.StatusCode != http.StatusServiceUnavailable || !strings.Contains(page, weijianName) {
		t.Errorf("the console's export: status %d: %s", resp.StatusCode, page)
	}
}
