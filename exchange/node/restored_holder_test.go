package node_test

import (
	"bytes"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/client"
	"xinqiao/exchange/demo"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/node"
	"xinqiao/exchange/nodetest/wait"
)

// restoredHolder restores gongan while weijian is down. The backup lacks weijian's access to the elder's name, and the
// elder's request to correct it.
func (r *representing) restoredHolder(t *testing.T) {
	c := correcting{r.selfService, node.OwnCorrections(r.Nodes[demo.Renshe])}
	elder := r.logIn(t, demo.Elder())
	restore := r.m.backUp(t, demo.Gongan)
	period := exchange.RecallForm{Item: demo.HouseholdRecord, From: r.Now(), Reason: "导出有误"}
	access := r.askEldersName(t)
	request := citizen.CorrectionForm{Access: r.fetch(t, elder, ownHousehold()).Access, Field: "name", Text: "有误"}
	lost := got(c.portal.File(t.Context(), elder, request))(t)
	r.Stop(t, demo.Weijian)
	restore(t)

	again := got(c.portal.File(t.Context(), elder, request))(t)
	list := got(c.portal.List(t.Context(), elder))(t).Corrections
	if len(list) < 2 || list[0].ID != again.ID || list[0].State != exchange.CorrectionAsked ||
		list[1].ID != lost.ID || list[1].State != exchange.CorrectionVoid || list[1].Field != "name" {
		t.Errorf("the portal lists %+v", list)
	}
	wait.Until(t, "the holder has voided the lost request", func() bool {
		return c.seenBy(t, demo.Gongan, lost.ID).State == exchange.CorrectionVoid
	})

	r.searchesNameWeijian(t)
	r.doctorNamesWeijian(t)
	accesses := got(r.accesses.List(t.Context(), elder))(t)
	if !slices.Contains(accesses.Silent, demo.Weijian) || !slices.ContainsFunc(accesses.Accesses,
		func(a citizen.Access) bool { return a.Index == access.Receipt.Index }) {
		t.Errorf("the elder's list is %+v", accesses)
	}
	c.answer(t, again, "")
	wantWeijian(t, "the correction", c.seenBy(t, demo.Gongan, again.ID).Missing)
	period.To = r.Now()
	signed := r.SignRecall(t, demo.Gongan, period, exchange.OwnerAdmin, exchange.SecurityAdmin)
	recall := got(admin.PublishRecall().Call(t.Context(), r.Admin(t, demo.Gongan), signed))(t)
	wantWeijian(t, "the recall", recall.Missing)

	r.Start(t, demo.Weijian)
	r.Ready(t)
	wait.Until(t, "the recipient is told", func() bool {
		return c.seenBy(t, demo.Weijian, access.ID).State == exchange.CorrectionDone
	})
	wait.Until(t, "the recall has the recipient's case", func() bool {
		d := got(admin.ShowRecall().Call(t.Context(), r.Admin(t, demo.Gongan), admin.RecallQuery{ID: recall.ID}))(t)
		return d.Recall.Missing.IsZero() && slices.ContainsFunc(d.Exchanges,
			func(x exchange.RecalledExchange) bool { return x.Case == "JJ-RESTORED" })
	})
	found := got(r.Clients[demo.Gongan].Once().Find(t.Context(), exchange.LedgerQuery{Subject: demo.Elder().ID}))(t)
	if !found.Missing.IsZero() || !slices.ContainsFunc(found.Rows,
		func(row exchange.LedgerRow) bool { return row.Index == access.Receipt.Index }) {
		t.Errorf("after its return: %+v", found)
	}
	missing := got(admin.MissingAfterRestore().Call(t.Context(), r.Admin(t, demo.Gongan), admin.None{}))(t)
	if !missing.IsZero() {
		t.Errorf("after its return, the node awaits %+v", missing)
	}
}

func (r *representing) askEldersName(t *testing.T) exchange.Answer {
	api := r.Clients[demo.Weijian]
	covered := exchange.Covered{Provider: demo.Gongan, Subject: demo.Elder(), Matter: "000723009000",
		Case:     "JJ-RESTORED",
		Purposes: []exchange.Purpose{"emergency-care"}, NotAfter: r.Now().Add(time.Hour), MaxReads: 1,
		Views: []exchange.ItemView{{Item: demo.HouseholdRecord, View: value("name")}}}
	basis := got(api.Declare(t.Context(), client.NewKey(), exchange.EmergencyForm{Covered: covered,
		Incident: "120-1", Reason: "unconscious", Officer: handler, Second: reviewer}))(t)
	return got(api.Ask(t.Context(), client.NewKey(), exchange.Question{Holder: demo.Gongan, Item: demo.HouseholdRecord,
		Subject: covered.Subject, Purpose: covered.Purposes[0], Matter: covered.Matter, Case: covered.Case,
		Operator: handler, Authority: basis.ID, Views: []exchange.View{value("name")}}))(t)
}

func wantWeijian(t *testing.T, what string, m exchange.Missing) {
	t.Helper()
	if !slices.Equal(m.Awaited, []exchange.Dept{demo.Weijian}) || len(m.Removed) > 0 {
		t.Errorf("%s names %+v", what, m)
	}
}

func (r *representing) doctorNamesWeijian(t *testing.T) {
	findings := node.Doctor(t.Context(), r.Site(demo.Gongan).Config, r.Options(demo.Gongan))
	if !slices.ContainsFunc(findings, func(f node.Finding) bool {
		return f.Reason == node.ReasonRestoreAwaits && f.Value == string(demo.Weijian)
	}) {
		t.Errorf("doctor finds %+v", findings)
	}
}

// searchesNameWeijian searches gongan through each front end.
func (r *representing) searchesNameWeijian(t *testing.T) {
	ctx, api, socket := t.Context(), r.Clients[demo.Gongan].Once(), r.Admin(t, demo.Gongan)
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
		status, body := r.Call(t, demo.Gongan, "GET", "/api/v1/ledger/entries?case=JJ-RESTORED"+query, "", nil)
		if status != want || query == "" && !bytes.Contains(body, []byte(`"retryable":true`)) {
			t.Errorf("a search by case%s: status %d: %s", query, status, body)
		}
	}

	name := "卫健"
	browser, site := r.auditor(t, demo.Gongan), r.Site(demo.Gongan).URL
	for _, text := range []string{demo.Elder().ID, "JJ-RESTORED"} {
		page := pageOf(t)(browser.PostForm(site+"/console/ledger", url.Values{"q": {text}}))
		_, alert, _ := strings.Cut(page, `id="awaited"`)
		if alert, _, _ = strings.Cut(alert, "</p>"); !strings.Contains(alert, name) {
			t.Errorf("the console's search for %s warns %q", text, alert)
		}
	}
	resp, err := browser.Get(site + "/console/ledger/csv?case=JJ-RESTORED")
	if page := pageOf(t)(resp, err); resp.StatusCode != http.StatusServiceUnavailable || !strings.Contains(page, name) {
		t.Errorf("the console's export: status %d: %s", resp.StatusCode, page)
	}
}
