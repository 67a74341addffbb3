package scenario_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/complaint"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
)

const grievance = "canary-of-a-complaint"

// feedbackWorld is a cluster whose service centre is renshe.
type feedbackWorld struct{ *nodetest.Cluster }

// A visitor has logged in to the portal.
type visitor struct {
	feedbackWorld
	token string
}

type portalFields = map[string]string

func (w feedbackWorld) visit(t *testing.T, who exchange.Subject) visitor {
	t.Helper()
	login := portalFields{"method": "demo", "subject": who.ID}
	return visitor{w, portalData[struct{ Token string }](t, visitor{w, ""}, "/login", login).Token}
}

// call posts the fields, or gets the path if there are none.
func (v visitor) call(t *testing.T, path string, f portalFields) (int, []byte) {
	t.Helper()
	method, body := http.MethodGet, []byte(nil)
	if f != nil {
		method, body = http.MethodPost, must(json.Marshal(f))(t)
	}
	req := must(http.NewRequestWithContext(t.Context(), method, v.Portal+"/api/v1"+path, bytes.NewReader(body)))(t)
	req.Header.Set("Authorization", "Bearer "+v.token)
	resp := must(v.HTTP.Do(req))(t)
	defer resp.Body.Close()
	return resp.StatusCode, must(io.ReadAll(resp.Body))(t)
}

func portalData[T any](t *testing.T, v visitor, path string, f portalFields) T {
	t.Helper()
	var got struct{ Data T }
	if status, body := v.call(t, path, f); status != http.StatusOK || json.Unmarshal(body, &got) != nil {
		t.Fatalf("%s: %d %s", path, status, body)
	}
	return got.Data
}

func (v visitor) refused(t *testing.T, path string, f portalFields, want int) []byte {
	t.Helper()
	status, body := v.call(t, path, f)
	if status != want {
		t.Errorf("%s %v: %d %s, want %d", path, f, status, body, want)
	}
	return body
}

// console logs an auditor in. The function posts a form, or gets the path if there is none.
func (w feedbackWorld) console(t *testing.T, dept exchange.Dept) func(string, url.Values) (int, string) {
	t.Helper()
	browser := &http.Client{Transport: w.HTTP.Transport, Jar: must(cookiejar.New(nil))(t)}
	open := func(path string, form url.Values) (int, string) {
		t.Helper()
		resp, err := browser.Get(w.Site(dept).URL + path)
		if err == nil && form != nil {
			resp.Body.Close()
			resp, err = browser.PostForm(w.Site(dept).URL+path, form)
		}
		defer must(resp, err)(t).Body.Close()
		return resp.StatusCode, string(must(io.ReadAll(resp.Body))(t))
	}
	link := must(url.Parse(must(w.Site(dept).LogIn(t.Context(), w.HTTP, exchange.AuditAdmin))(t)))(t)
	if status, page := open(link.Path, link.Query()); status != http.StatusOK {
		t.Fatalf("log in: %d %s", status, page)
	}
	return open
}

func marriageQuestion(who exchange.Subject, number exchange.Case) exchange.Question {
	return exchange.Question{Holder: demodata.Minzheng, Item: demodata.MarriageRecord, Subject: who, Case: number,
		Matter: demo.StoryMatter, Purpose: demodata.StoryPurpose, Operator: handler,
		Views: []exchange.View{{Field: "marital_status", Mode: exchange.Value}}}
}

// snoop has a department ask without a legal basis, and returns the path at which the person complains about it.
func (v visitor) snoop(t *testing.T, by exchange.Dept, who exchange.Subject) (path string, index uint64) {
	t.Helper()
	a := must(v.Clients[by].Ask(t.Context(), client.NewKey(), marriageQuestion(who, "SNOOP-1")))(t)
	newest := portalData[citizen.AccessList](t, v, "/accesses", nil).Accesses[0]
	if newest.Index != a.Receipt.Index {
		t.Fatalf("the newest access is %+v, want entry %d", newest, a.Receipt.Index)
	}
	return "/accesses/" + newest.ID + "/complaint", newest.Index
}

func TestPrivacyFeedback(t *testing.T) {
	t.Parallel()
	w := feedbackWorld{nodetest.NewWorkday(t)}
	w.Start(t, demodata.Gongan, demodata.Minzheng, demodata.Zhujian, demodata.Renshe, demodata.Shuiwu)
	w.Ready(t)
	w.PublishMatters(t, demodata.Zhujian)
	t.Run("cases and ratings", w.casesAndRatings)
	t.Run("AT-24 the accused learns nothing", w.complaint)
	t.Run("a complaint about the centre", w.sealedComplaint)
	t.Run("a restore", w.lostComplaint)
	t.Run("quota", w.quota)
	t.Run("consents", w.consents)
	t.Run("deadlines and statements", w.deadlinesAndStatements)
	findCanaries(t, w.Cluster, demo.Wife().ID, demo.Husband().ID, demo.Elder().ID, grievance)
}

func (w feedbackWorld) casesAndRatings(t *testing.T) {
	housing, centre := w.Clients[demodata.Zhujian], w.Clients[demodata.Renshe]
	plan := demo.HousingPlan("ZJ-RATED-1")
	filed := must(housing.SubmitCase(t.Context(), demo.SignOnPaper(must(housing.PlanCase(t.Context(), plan))(t))))(t)
	must(housing.PlanCase(t.Context(), demo.HousingPlan("ZJ-DRAFT-1")))(t)
	wife, husband, stranger := w.visit(t, demo.Wife()), w.visit(t, demo.Husband()), w.visit(t, demo.Elder())

	list := portalData[citizen.CaseList](t, wife, "/cases", nil)
	if len(list.Cases) != 1 || list.Cases[0].Number != plan.Case ||
		!slices.Equal(list.Silent, []exchange.Dept{demodata.Weijian}) {
		t.Fatalf("the wife's cases: %+v", list)
	}
	path := "/cases/" + list.Cases[0].ID
	if _, body := husband.call(t, path, nil); !bytes.Contains(body, []byte(plan.Case)) ||
		bytes.Contains(body, []byte(demo.Wife().ID)) || bytes.Contains(body, []byte(demo.WifeName)) {
		t.Errorf("the husband sees %s", body)
	}
	others := stranger.refused(t, path, nil, http.StatusNotFound)
	for _, missing := range []string{"zhujian_" + strings.Repeat("0", 32), "nowhere_" + filed.ID, "x"} {
		if body := stranger.refused(t, "/cases/"+missing, nil, http.StatusNotFound); !bytes.Equal(body, others) {
			t.Errorf("a missing case is %s, another person's %s", body, others)
		}
	}

	rating, bad := path+"/rating", portalFields{"level": "1", "comment": grievance}
	wife.refused(t, rating, bad, http.StatusConflict)
	closing := cases.Closing{Operator: handler, Result: cases.Rejected, Reason: "不符合准入条件"}
	must(housing.DecideCase(t.Context(), filed.ID, closing))(t)
	if d := portalData[citizen.Case](t, wife, path, nil).Decision; d == nil || d.Reason != closing.Reason {
		t.Errorf("the wife sees the decision %+v", d)
	}
	stranger.refused(t, rating, bad, http.StatusNotFound)
	wife.refused(t, rating, portalFields{"level": "6"}, http.StatusBadRequest)
	if r := portalData[citizen.Rating](t, wife, rating, bad); r.Due.IsZero() {
		t.Errorf("a bad rating has no follow-up: %+v", r)
	}
	husband.refused(t, rating, portalFields{"level": "5"}, http.StatusConflict)
	type rated struct{ Rating citizen.Rating }
	if r := portalData[rated](t, husband, path, nil).Rating; r != (citizen.Rating{Case: list.Cases[0].ID}) {
		t.Errorf("the husband sees the wife's rating: %+v", r)
	}

	id := w.lastEvent(t, exchange.EventFollowUpOpened)
	w.console(t, demodata.Renshe)("/console/complaints/"+id, url.Values{"upheld": {"no"}, "text": {"已整改"}})
	if a := portalData[rated](t, wife, path, nil).Rating.Answer; a == nil || a.Text != "已整改" {
		t.Errorf("the follow-up ended with %+v", a)
	}
	n := must(centre.Feedback(t.Context(), w.lastEvent(t, exchange.EventFollowUpClosed)))(t)
	if n.Subject != demo.Wife() || n.Kind != "followup" || n.State != "closed" {
		t.Errorf("the gateway learns %+v", n)
	}
}

// lastEvent returns the reference of the centre's newest event of a type.
func (w feedbackWorld) lastEvent(t *testing.T, typ exchange.EventType) (ref string) {
	t.Helper()
	wait.Until(t, "the event "+string(typ), func() bool {
		for _, e := range must(w.Clients[demodata.Renshe].Events(t.Context(), exchange.Page{Limit: 200}))(t).Events {
			if e.Type == typ {
				ref = e.Ref
			}
		}
		return ref != ""
	})
	return ref
}

func (w feedbackWorld) complaint(t *testing.T) {
	wife := w.visit(t, demo.Wife())
	path, _ := wife.snoop(t, demodata.Zhujian, demo.Wife())
	w.visit(t, demo.Husband()).refused(t, path, portalFields{"text": grievance}, http.StatusNotFound)
	for text, status := range map[string]int{" ": http.StatusBadRequest, "a\u202eb": http.StatusBadRequest,
		"I am " + demo.Wife().ID: http.StatusBadRequest, strings.Repeat("字", 1001): http.StatusRequestEntityTooLarge} {
		wife.refused(t, path, portalFields{"text": text}, status)
	}
	filed := portalData[citizen.Complaint](t, wife, path, portalFields{"text": grievance})
	wife.refused(t, path, portalFields{"text": grievance}, http.StatusConflict)
	if filed.Department != demodata.Zhujian || filed.Due.Sub(nodetest.Now()) < citizen.ComplaintDays*24*time.Hour ||
		w.lastEvent(t, exchange.EventComplaintFiled) != filed.ID {
		t.Errorf("filed %+v", filed)
	}

	page := "/console/complaints/" + filed.ID
	accused, centre := w.console(t, demodata.Zhujian), w.console(t, demodata.Renshe)
	if status, _ := accused(page, nil); status != http.StatusNotFound {
		t.Errorf("the accused's console shows the complaint: %d", status)
	}
	_, err := w.Clients[demodata.Zhujian].Feedback(t.Context(), filed.ID)
	wantError(t, err, exchange.CodeNotFound, "")
	if countEvents(t, w.Clients[demodata.Zhujian], exchange.EventComplaintFiled, filed.ID) > 0 ||
		len(w.statements(t)) > 0 {
		t.Error("the accused can tell when the complaint was filed")
	}
	if _, shown := centre(page, nil); !strings.Contains(shown, grievance) || strings.Contains(shown, demo.Wife().ID) {
		t.Errorf("the centre's officer sees\n%s", shown)
	}

	answer := url.Values{"upheld": {"yes"}, "text": {"属实"}}
	if _, shown := centre(page, answer); !strings.Contains(shown, "xinqiao roster suspend") {
		t.Errorf("after upholding:\n%s", shown)
	}
	if status, _ := centre(page, url.Values{"upheld": {"no"}, "text": {"不属实"}}); status != http.StatusConflict {
		t.Errorf("a second answer: %d", status)
	}
	got := portalData[[]citizen.Complaint](t, wife, "/complaints", nil)
	if len(got) != 1 || got[0].Answer == nil || !got[0].Answer.Upheld || got[0].Answer.Text != "属实" {
		t.Errorf("the wife reads %+v", got)
	}
	status, body := w.Call(t, demodata.Renshe, http.MethodGet,
		"/api/v1/feedback/"+w.lastEvent(t, exchange.EventComplaintAnswered), "", nil)
	if checkSchema(t, "FeedbackNotice", body); status != http.StatusOK ||
		!bytes.Contains(body, []byte(demo.Wife().ID)) {
		t.Errorf("the gateway learns %d %s", status, body)
	}
}

func (w feedbackWorld) keysIn(t *testing.T, dir string) *keyring.Keyring {
	passphrase := must(os.ReadFile(filepath.Join(dir, "passphrase")))(t)
	keys := must(keyring.Open(filepath.Join(dir, "keys.xq"), passphrase, gm.Emmansun()))(t)
	t.Cleanup(func() { must(0, keys.Close())(t) })
	return keys
}

func (w feedbackWorld) sealedComplaint(t *testing.T) {
	husband := w.visit(t, demo.Husband())
	path, index := husband.snoop(t, demodata.Renshe, demo.Husband())
	filed := portalData[citizen.Complaint](t, husband, path, portalFields{"text": grievance})
	centre, page := w.console(t, demodata.Renshe), "/console/complaints/"+filed.ID
	if _, shown := centre(page, nil); !filed.ToAuthority || strings.Contains(shown, grievance) ||
		strings.Contains(shown, "/console/entries/") {
		t.Errorf("the centre sees of %+v:\n%s", filed, shown)
	}
	if status, _ := centre(page, url.Values{"upheld": {"no"}, "text": {"不属实"}}); status != http.StatusForbidden {
		t.Errorf("the centre answers for itself: %d", status)
	}
	_, err := w.Clients[demodata.Renshe].Feedback(t.Context(), filed.ID)
	wantError(t, err, exchange.CodeNotFound, "")

	socket, dir := w.Admin(t, demodata.Renshe), filepath.Join(w.Dir, "authority")
	sealed := must(admin.ExportComplaints().Call(t.Context(), socket, admin.None{}))(t)
	authority, own := w.keysIn(t, dir), w.keysIn(t, w.NodeDir(demodata.Renshe))
	opened := must(complaint.Open(gm.Emmansun(), authority, sealed[0]))(t)
	if len(sealed) != 1 || opened.Subject != demo.Husband() || opened.Entry != index || opened.Text != grievance {
		t.Errorf("the authority reads %+v of %d", opened, len(sealed))
	}
	if _, err := complaint.Open(gm.Emmansun(), own, sealed[0]); err == nil {
		t.Error("the centre's key opens the complaint")
	}
	submit := func(key *keyring.Keyring) error {
		signed := must(complaint.SignAnswer(key, filed.ID, false, "已核查"))(t)
		_, err := admin.SubmitComplaintAnswer().Call(t.Context(), socket, signed)
		return err
	}
	wantError(t, submit(own), exchange.CodeSignature, "")
	must(0, submit(authority))(t)
	wantError(t, submit(authority), exchange.CodeCaseState, "")
	got := portalData[[]citizen.Complaint](t, husband, "/complaints", nil)
	if len(got) != 1 || got[0].Answer == nil || got[0].Answer.Text != "已核查" {
		t.Errorf("the husband reads %+v", got)
	}
}

func (w feedbackWorld) quota(t *testing.T) {
	wife := w.visit(t, demo.Wife())
	wife.snoop(t, demodata.Zhujian, demo.Wife())
	accesses := portalData[citizen.AccessList](t, wife, "/accesses", nil).Accesses
	for i, a := range accesses[:citizen.MaxOpenComplaints+1] {
		want := http.StatusOK
		if i == citizen.MaxOpenComplaints {
			want = http.StatusForbidden
		}
		wife.refused(t, "/accesses/"+a.ID+"/complaint", portalFields{"text": grievance}, want)
	}
}

func (w feedbackWorld) consents(t *testing.T) {
	housing, elder := w.Clients[demodata.Zhujian], w.visit(t, demo.Elder())
	register := func(number exchange.Case) exchange.Question {
		q := marriageQuestion(demo.Elder(), number)
		q.Authority = must(housing.Register(t.Context(), client.NewKey(), subjectsConsent(q)))(t).ID
		return q
	}
	ask := func(q exchange.Question) exchange.Answer {
		return must(housing.Ask(t.Context(), client.NewKey(), q))(t)
	}
	withdrawal := func(q exchange.Question) string { return "/consents/" + q.Authority + "/withdrawal" }
	wantListed := func(silent int, want ...exchange.Question) {
		t.Helper()
		list := portalData[citizen.ConsentList](t, elder, "/consents", nil)
		same := func(c citizen.Consent, q exchange.Question) bool { return c.ID == q.Authority && c.Case == q.Case }
		if !slices.EqualFunc(list.Consents, want, same) || len(list.Silent) != silent {
			t.Errorf("listed %+v, want %+v", list, want)
		}
	}
	used, deferred, unused := register("ZJ-USED"), register("ZJ-DEFERRED"), register("ZJ-UNUSED")
	deferred.Supervisor = supervisor
	deferred.Deferral = &exchange.RequestDeferral{Reason: exchange.ObstructsDuty,
		Until: nodetest.Now().Add(24 * time.Hour).Truncate(time.Second)}
	if a, b := ask(used), ask(deferred); a.Outcome == exchange.Refused || b.Outcome == exchange.Refused {
		t.Fatalf("denied: %v, %v", a.Reasons, b.Reasons)
	}
	wantListed(1, unused, deferred, used)

	w.visit(t, demo.Husband()).refused(t, withdrawal(used), portalFields{}, http.StatusNotFound)
	for range 2 {
		if c := portalData[citizen.Consent](t, elder, withdrawal(unused),
			portalFields{}); c.State != citizen.ConsentEnded {
			t.Errorf("after the withdrawal: %+v", c)
		}
	}
	wantListed(1, deferred, used, unused)

	w.Stop(t, demodata.Zhujian)
	for _, dept := range w.Running() { // it may have been the leader
		wait.For(t, "an audited read at "+string(dept), func() error {
			_, _, err := w.Clients[dept].Search(t.Context(), exchange.LedgerQuery{Case: "ZJ-USED"})
			return err
		})
	}
	wantListed(2, used) // the provider knows a consent only from an access
	elder.refused(t, withdrawal(deferred), portalFields{}, http.StatusServiceUnavailable)
	w.duringOutage(t, elder, withdrawal(deferred))
	portalData[citizen.Consent](t, elder, withdrawal(used), portalFields{})
	w.Start(t, demodata.Zhujian)
	w.Ready(t)
	if a := ask(used); !subjectsDenied(a, exchange.DenyWithdrawn) {
		t.Errorf("after the withdrawal at the provider: %v %v", a.Outcome, a.Reasons)
	}
}

// duringOutage uses the forms that need the housing department while its node is down.
func (w feedbackWorld) duringOutage(t *testing.T, v visitor, withdrawal string) {
	for path, form := range map[string]url.Values{withdrawal: nil,
		"/cases/zhujian_" + strings.Repeat("0", 32) + "/rating": {"level": {"1"}, "comment": {grievance}}} {
		req := must(http.NewRequest(http.MethodPost, w.Portal+path, strings.NewReader(form.Encode())))(t)
		req.AddCookie(&http.Cookie{Name: "__Host-xinqiao-portal", Value: v.token})
		resp := must(w.HTTP.Do(req))(t)
		page := string(must(io.ReadAll(resp.Body))(t))
		resp.Body.Close()
		for _, want := range []string{"暂时联系不上", `action="` + path, ">" + form.Get("comment")} {
			if !strings.Contains(page, want) {
				t.Errorf("%s lacks %q:\n%s", path, want, page)
			}
		}
	}
	_, page := w.console(t, demodata.Renshe)("/console/complaints/"+w.lastEvent(t, exchange.EventComplaintFiled),
		url.Values{"to": {string(demodata.Zhujian)}, "text": {grievance}})
	if !strings.Contains(page, "正在发送") {
		t.Errorf("after a question to a node that is down:\n%s", page)
	}
}

// statements returns the statements about complaints, as the accused department has them. When the clock passes the
// end of a month, the ledger also gets declared totals.
// lostComplaint restores the centre from a backup that lacks a complaint.
func (w feedbackWorld) lostComplaint(t *testing.T) {
	list := func() (got struct {
		Data []citizen.Complaint
		Lost []citizen.LostPeriod
	}) {
		_, body := w.visit(t, demo.Wife()).call(t, "/complaints", nil)
		must(0, json.Unmarshal(body, &got))(t)
		return got
	}
	before := list()
	restore := backUp(t, w.Cluster, demodata.Renshe)
	v := w.visit(t, demo.Wife())
	path, _ := v.snoop(t, demodata.Zhujian, demo.Wife())
	filed := portalData[citizen.Complaint](t, v, path, portalFields{"text": grievance}).Filed
	restore()
	after := list()
	if len(before.Lost) > 0 || len(after.Data) != len(before.Data) || len(after.Lost) != 1 ||
		after.Lost[0].From.IsZero() || after.Lost[0].From.After(filed) || after.Lost[0].To.Before(filed) {
		t.Errorf("a complaint of %v is lost; before: %+v; after: %+v", filed, before, after)
	}
}

func (w feedbackWorld) statements(t *testing.T) (list []ledger.Statement) {
	t.Helper()
	w.Sync(t, demodata.Zhujian)
	accused := w.Clients[demodata.Zhujian]
	rows, _, err := accused.Search(t.Context(), exchange.LedgerQuery{Kind: "statement"})
	for _, row := range must(rows, err)(t) {
		_, e, err := ledger.DecodeLeaf(must(accused.Proof(t.Context(), row.Index))(t).Leaf)
		if s := *must(e, err)(t).Statement; s.Type == citizen.StatementFiled || s.Type == citizen.StatementClosed {
			list = append(list, s)
		}
	}
	return list
}

func (w feedbackWorld) deadlinesAndStatements(t *testing.T) {
	open := portalData[[]citizen.Complaint](t, w.visit(t, demo.Wife()), "/complaints", nil)[0]
	w.Skew.Store(int64(open.Due.Sub(nodetest.Now()) + time.Hour))
	n := must(w.Clients[demodata.Renshe].Feedback(t.Context(), w.lastEvent(t, exchange.EventComplaintOverdue)))(t)
	if n.State != "overdue" || n.Subject != demo.Wife() {
		t.Errorf("the gateway learns %+v", n)
	}
	accused := w.console(t, demodata.Zhujian)
	wait.Until(t, "the question that was asked during the outage", func() bool {
		_, today := accused("/console/", nil)
		return strings.Contains(today, "问询")
	})
	const filed, closed = 2 + citizen.MaxOpenComplaints, 2
	var all []ledger.Statement
	wait.Until(t, "the statements", func() bool { all = w.statements(t); return len(all) == filed+closed })
	commitments, outcomes := map[gm.Digest]bool{}, map[exchange.Dept]bool{}
	for _, s := range all {
		var public citizen.ComplaintStatement
		must(0, canon.Unmarshal(s.Content, &public))(t) // refuses any other field
		if commitments[s.Commitment] = true; s.Type == citizen.StatementClosed {
			outcomes[public.Department] = public.Upheld
		}
	}
	if len(commitments) != filed || len(outcomes) != closed || !outcomes[demodata.Zhujian] ||
		outcomes[demodata.Renshe] {
		t.Errorf("%d complaints, closed with %v", len(commitments), outcomes)
	}
}
