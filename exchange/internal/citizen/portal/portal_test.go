package portal

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/priority"
	"xinqiao/exchange/lang"
	"xinqiao/ledger/verify"
	"xinqiao/policy"
)

// A fixture is a portal before back ends that return what a healthy cluster does not. The console's browser tests run
// the portal against real nodes.
type fixture struct {
	citizen.Logins
	citizen.Accesses
	citizen.Records

	t       *testing.T
	gate    *priority.Gate
	handler http.Handler
	now     time.Time
	list    func() citizen.AccessList
	oneCase citizen.Case
	issuers []policy.Issuer
	verify  func(citizen.Credentials)
}

func (f *fixture) Login(_ context.Context, c citizen.Credentials) (citizen.Login, error) {
	if f.verify != nil {
		f.verify(c)
	}
	return citizen.Login{Subject: c.Subject, Method: c.Method, Expires: f.now.Add(30 * time.Minute)}, nil
}

func (f *fixture) List(context.Context, citizen.Login) (citizen.AccessList, error) {
	return f.list(), nil
}

func (f *fixture) Case(context.Context, citizen.Login, string) (citizen.Case, error) {
	return f.oneCase, nil
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, now: time.Date(2026, time.December, 1, 2, 0, 0, 0, time.UTC),
		list: func() citizen.AccessList { return citizen.AccessList{} }}
	var err error
	f.gate = priority.NewGate()
	f.handler, err = New(Config{Logins: f, Accesses: f, Records: f, Engine: gm.Emmansun(), Priority: f.gate,
		Feedback:       forgetful{},
		Representation: f,
		ClientSecrets:  map[string]string{"confidential": "secret"},
		Departments: func() map[exchange.Dept]lang.Text {
			return map[exchange.Dept]lang.Text{"gongan": {ZH: "公安局"}, "shuiwu": {ZH: "税务局"}}
		},
		Clock: func() time.Time { return f.now }, Log: slog.New(slog.NewTextHandler(t.Output(), nil)),
		Observe: func(string, int, float64) {}})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// send makes a request with token as both cookie and bearer token. header alternates names and values.
func (f *fixture) send(token, line, body string, header ...string) *httptest.ResponseRecorder {
	method, path, _ := strings.Cut(line, " ")
	r := httptest.NewRequest(method, "https://portal.example"+path, strings.NewReader(body))
	r.AddCookie(&http.Cookie{Name: sessionCookie, Value: token})
	r.Header.Set("Authorization", "Bearer "+token)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	f.handler.ServeHTTP(w, r)
	return w
}

func (f *fixture) login(person string) string {
	w := f.send("", "POST /login", "method=demo&challenge=c&subject="+person)
	f.expect(w, http.StatusSeeOther)
	return w.Result().Cookies()[0].Value
}

func (f *fixture) expect(w *httptest.ResponseRecorder, status int, texts ...string) {
	f.t.Helper()
	if w.Code != status {
		f.t.Fatalf("status %d, want %d: %s", w.Code, status, w.Body)
	}
	for _, text := range texts {
		if !strings.Contains(w.Body.String(), text) {
			f.t.Errorf("the response lacks %q: %s", text, w.Body)
		}
	}
}

func TestTypedNumbers(t *testing.T) {
	p := &portal{Config: Config{Population: exchange.Synthetic}}
	for _, typed := range []string{"99010219940312002X", " 990102 19940312 002x ", "９９０１０２１９９４０３１２００２ｘ"} {
		if s := p.subject(&request{fields: map[string]string{"subject": typed}}); s.ID != "99010219940312002X" {
			t.Errorf("%q is read as %q", typed, s.ID)
		}
	}
}

func TestSessionsEnd(t *testing.T) {
	f := newFixture(t)
	first := f.login("A")
	for range maxSessionsEach - 1 {
		f.now = f.now.Add(time.Second)
		f.login("A")
	}
	other := f.login("B")
	f.expect(f.send(first, "GET /api/v1/accesses", ""), http.StatusOK)
	last := f.login("A")
	f.expect(f.send(first, "GET /api/v1/accesses", ""), http.StatusUnauthorized)

	f.expect(f.send(last, "POST /logout", ""), http.StatusSeeOther)
	f.expect(f.send(last, "GET /accesses", ""), http.StatusSeeOther)
	f.expect(f.send(other, "GET /accesses", ""), http.StatusOK)
	f.now = f.now.Add(30 * time.Minute)
	f.expect(f.send(other, "GET /accesses", ""), http.StatusSeeOther)
}

func TestSessionsAreBounded(t *testing.T) {
	now := time.Now()
	s := sessions{engine: gm.Emmansun(), open: map[gm.Digest]session{}}
	for i := range maxSessions {
		s.open[gm.Digest{byte(i), byte(i >> 8)}] = session{Login: citizen.Login{Expires: now.Add(time.Minute)}}
	}
	who := citizen.Login{Subject: exchange.PersonOf("A"), Expires: now.Add(time.Hour)}
	if _, err := s.begin(who, now); !exchange.Is(err, exchange.Unavailable) {
		t.Errorf("with a full table: %v", err)
	}
	if _, err := s.begin(who, now.Add(time.Minute)); err != nil || len(s.open) != 1 {
		t.Errorf("after the others have expired: %d sessions, %v", len(s.open), err)
	}
}

func TestBrowserProtections(t *testing.T) {
	f := newFixture(t)
	w := f.send("", "POST /login", "method=demo&challenge=c&subject=A")
	c := w.Result().Cookies()[0]
	if !c.Secure || !c.HttpOnly || c.SameSite != http.SameSiteLaxMode ||
		w.Header().Get("Cache-Control") != "no-store" ||
		!strings.HasPrefix(w.Header().Get("Content-Security-Policy"), "default-src 'none'") {
		t.Errorf("headers: %v", w.Header())
	}
	f.expect(f.send(c.Value, "POST /logout", "", "Sec-Fetch-Site", "cross-site"), http.StatusForbidden)
	f.expect(f.send(c.Value, "POST /logout", "", "Origin", "https://other.example"), http.StatusForbidden)
	f.expect(f.send(c.Value, "GET /api/v1/accesses", "", "Authorization", ""), http.StatusUnauthorized)
	if to := f.send("", "POST /language", "lang=en&next=//other.example").Header().Get("Location"); to != "/" {
		t.Errorf("the language switch leads to %q", to)
	}
	f.expect(f.send("", "GET /static/portal.css", ""), http.StatusOK)
	f.expect(f.send("", "GET /static/..%2Fi18n%2Fen.json", ""), http.StatusBadRequest)
}

func TestBadBodies(t *testing.T) {
	f := newFixture(t)
	token := f.login("A")
	f.expect(f.send(token, "POST /topics", "text="+strings.Repeat("x", maxBody)), http.StatusRequestEntityTooLarge)
	f.expect(f.send(token, "POST /topics", "x", "Content-Type", "multipart/form-data"), http.StatusBadRequest)
	for _, body := range []string{`{`, `[]`, `{"text": ["a"]}`, `{"subject": "B"}`} {
		f.expect(f.send(token, "POST /api/v1/topics", body), http.StatusBadRequest, `"code":"invalid"`)
	}
	f.expect(f.send(token, "POST /api/v1/cases/1/rating", `{"level": 2.5}`), http.StatusBadRequest, "level")
	f.expect(f.send(token, "POST /api/v1/cases/1/rating", `{"level": null}`), http.StatusBadRequest, "level")
	f.expect(f.send(token, "POST /api/v1/topics", `{"titel": null}`), http.StatusBadRequest, "titel")
	f.expect(f.send("", "POST /api/v1/login", `{"method": "demo", "challenge": "c", "subject": "A", "idToken": null}`),
		http.StatusOK)
	f.expect(f.send("", "POST /api/v1/login", `{"method": "key"}`), http.StatusBadRequest, "certificates")
	f.expect(f.send("", "POST /api/v1/login", `{"method": "counter"}`), http.StatusBadRequest, "signature1")
}

func TestRateLimits(t *testing.T) {
	f := newFixture(t)
	phone, app, other := f.login("A"), f.login("A"), f.login("B")
	for range perPerson {
		f.expect(f.send(phone, "GET /api/v1/accesses", ""), http.StatusOK)
	}
	f.expect(f.send(app, "GET /api/v1/accesses", ""), http.StatusTooManyRequests)
	for range perAddress - 3 {
		f.expect(f.send("", "GET /api/v1/missing", ""), http.StatusNotFound)
	}
	f.expect(f.send("", "POST /login", ""), http.StatusTooManyRequests, "请过一分钟再试")
	f.expect(f.send(other, "GET /api/v1/accesses", ""), http.StatusOK)
	f.now = f.now.Add(time.Minute)
	f.expect(f.send(f.login("A"), "GET /api/v1/accesses", ""), http.StatusOK)

	if network("[2001:db8::1]:1") != network("[2001:db8::2]:2") || network("192.0.2.1:1") == network("192.0.2.2:1") {
		t.Error("want one count for each IPv6 network and for each IPv4 address")
	}
}

func TestLoadIsRefusedBeforeItReachesTheMembers(t *testing.T) {
	f := newFixture(t)
	token := f.login("A")
	entered, release := make(chan struct{}, maxInProgress+1), make(chan struct{})
	f.list = func() citizen.AccessList {
		entered <- struct{}{}
		<-release
		return citizen.AccessList{}
	}
	var requests sync.WaitGroup
	for range maxInProgress {
		requests.Go(func() { f.send(token, "GET /accesses", "") })
		<-entered
	}
	f.expect(f.send(token, "GET /api/v1/accesses", ""), http.StatusServiceUnavailable, `"code":"busy"`)
	f.expect(f.send(f.login("B"), "POST /logout", ""), http.StatusSeeOther)
	close(release)
	requests.Wait()
	f.expect(f.send(token, "GET /accesses", ""), http.StatusOK)
}

func (*fixture) Withdraw(context.Context, citizen.Login, string) (citizen.Consent, error) {
	return citizen.Consent{}, nil
}

func TestPagesYieldToExchangesButWithdrawalsDoNot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		token := f.login("A")
		f.list = func() citizen.AccessList {
			<-time.After(rateLimit / 2)
			return citizen.AccessList{}
		}
		f.gate.NoteExchange()
		start := time.Now()
		var requests sync.WaitGroup
		for range maxInProgress {
			requests.Go(func() { f.expect(f.send(token, "GET /accesses", ""), http.StatusOK) })
			synctest.Wait()
		}
		f.expect(f.send(token, "POST /api/v1/consents/1/withdrawal", ""), http.StatusOK)
		f.expect(f.send(token, "GET /api/v1/accesses", ""), http.StatusServiceUnavailable, `"code":"busy"`)
		if waited := time.Since(start); waited > 0 {
			t.Errorf("the withdrawal waited for %v", waited)
		}
		requests.Wait()
		slots := max(1, runtime.GOMAXPROCS(0)/2)
		if want := time.Duration((maxInProgress-1)/slots)*rateLimit + rateLimit/2; time.Since(start) != want {
			t.Errorf("the pages took %v, want %v", time.Since(start), want)
		}
	})
}

func TestListNamesFormerMembers(t *testing.T) {
	f := newFixture(t)
	f.list = func() citizen.AccessList {
		return citizen.AccessList{Former: []verify.FormerMember{{Dept: "gongan"}, {Dept: "shuiwu", TagsBy: "gongan"}}}
	}
	page := f.send(f.login("A"), "GET /accesses", "")
	f.expect(page, http.StatusOK, "公安局已退出，不再答复", "税务局已退出。在公安局的协助下")
	if strings.Contains(page.Body.String(), "没有发现遗漏") {
		t.Error("the page claims that nothing is missing")
	}
}

func TestListNamesMembersThatLeftBeforeARecovery(t *testing.T) {
	f := newFixture(t)
	f.list = func() citizen.AccessList {
		return citizen.AccessList{Unreturned: []exchange.Dept{"weijian"}, UnreturnedNames: []lang.Text{{ZH: "卫健委"}}}
	}
	token := f.login("A")
	page := f.send(token, "GET /accesses", "")
	f.expect(page, http.StatusOK, "缺少详情：卫健委")
	if strings.Contains(page.Body.String(), "没有发现遗漏") {
		t.Error("the page claims that nothing is missing")
	}
	f.expect(f.send(token, "GET /api/v1/accesses", ""), http.StatusOK, `"complete":false`, `"unreturned":["weijian"]`)
}

func (f *fixture) Deposits(context.Context, citizen.Login) (citizen.DepositList, error) {
	return citizen.DepositList{OnHold: []exchange.Dept{"gongan"}}, nil
}

func TestDepositsNameARestoredKeeper(t *testing.T) {
	f := newFixture(t)
	token := f.login("A")
	f.expect(f.send(token, "GET /deposits", ""), http.StatusOK, "可能没有列出：公安局")
	f.expect(f.send(token, "GET /api/v1/deposits", ""), http.StatusOK, `"onHold":["gongan"]`)
}

// forgetful is the desk of a centre that has been restored twice.
type forgetful struct{ citizen.Feedback }

func (forgetful) Complaints(context.Context, citizen.Login) ([]citizen.Complaint, error) {
	return []citizen.Complaint{}, nil
}

func (forgetful) Lost(context.Context) ([]citizen.LostPeriod, error) {
	at := time.Date(2026, 3, 3, 10, 0, 0, 0, exchange.Zone())
	return []citizen.LostPeriod{{From: at, To: at.Add(time.Hour)}, {To: at.AddDate(0, -1, 0)}}, nil
}

func TestComplaintsNameALostPeriod(t *testing.T) {
	f := newFixture(t)
	token := f.login("A")
	f.expect(f.send(token, "GET /complaints", ""), http.StatusOK, "11:00 提交的投诉和评价已丢失", "10:00 之前提交的",
		"没有您的投诉记录")
	f.expect(f.send(token, "GET /api/v1/complaints", ""), http.StatusOK, `"data":[]`, `"lost":[{"from":"2026-03-03`)
}

func TestIncompleteList(t *testing.T) {
	f := newFixture(t)
	token := f.login("A")
	list := citizen.AccessList{Silent: []exchange.Dept{"gongan"}, Omitting: []exchange.Dept{"shuiwu"}}
	for i := range casesPerPage {
		list.Accesses = append(list.Accesses, citizen.Access{ID: fmt.Sprint(i), Item: "civil/marriage-record",
			ItemTitle: lang.Text{ZH: "<i>婚姻登记"}, Case: exchange.Case(fmt.Sprint(i))})
	}
	list.Accesses = append(list.Accesses, citizen.Access{ID: "oldest", Erased: true})
	f.list = func() citizen.AccessList { return list }

	first := f.send(token, "GET /accesses?page=x", "")
	f.expect(first, http.StatusOK, "可能不全：公安局", "漏报了查询：税务局", "暂缓告知", "&lt;i&gt;婚姻登记", "?page=2")
	if page := first.Body.String(); strings.Contains(page, "没有发现遗漏") || strings.Contains(page, "oldest") {
		t.Errorf("the first page claims completeness or has the second's access: %s", page)
	}
	f.expect(f.send(token, "GET /accesses?page=99", ""), http.StatusOK, "详情已删除", "?page=1", "暂缓告知")
	f.expect(f.send(token, "GET /api/v1/accesses", ""), http.StatusOK, `"complete":false`, `"id":"oldest"`, "暂缓告知",
		`"omitting":["shuiwu"]`, `"shuiwu":"税务局"`, `"items":{"civil/marriage-record":`)

	list.Accesses[casesPerPage].MisuseBy = "gongan"
	f.expect(f.send(token, "GET /accesses", ""), http.StatusOK, "oldest", "其中 1 次", "1 次认定违规", "公安局核查后认定")
	f.expect(f.send(token, "GET /api/v1/accesses", ""), http.StatusOK, `"misuseBy":"gongan"`)
}

func TestJointCase(t *testing.T) {
	f := newFixture(t)
	midnight := time.Date(2026, time.December, 9, 0, 0, 0, 0, exchange.Zone())
	f.oneCase = citizen.Case{Matter: "m",
		Bring: []citizen.Material{{ID: "photo", Title: lang.Text{ZH: "照片"}, Required: true}},
		Steps: []citizen.Step{{ID: "a", State: "supplement_needed", Due: midnight, Overdue: true},
			{ID: "b", State: "decided", Result: "rejected", Reason: "不符合条件"}}}
	token := f.login("A")
	f.expect(f.send(token, "GET /cases/1", ""), http.StatusOK, "等您交材料", "照片", "需要补材料", "2026年12月8日",
		"已超过期限", "未批准", "不符合条件")
	f.expect(f.send(token, "GET /api/v1/cases/1", ""), http.StatusOK, `"m/photo":"照片"`)

	f.oneCase.Steps[0].Department = "gongan"
	f.oneCase.Steps[0].WithdrawalPending = true
	f.expect(f.send(token, "GET /cases/1", ""), http.StatusOK, "撤回尚未在公安局生效")
	f.expect(f.send(token, "GET /api/v1/cases/1", ""), http.StatusOK, `"withdrawalPending":true`)
}

func TestCaseSaysWhatToDo(t *testing.T) {
	f := newFixture(t)
	token := f.login("A")
	f.list = func() citizen.AccessList {
		return citizen.AccessList{Accesses: []citizen.Access{{ID: "6", Case: "another"}, {ID: "7"}}}
	}
	optional := []citizen.Material{{ID: "lease"}}
	required := []citizen.Material{{ID: "lease"}, {ID: "photo", Required: true}}
	for _, c := range []struct {
		is          citizen.Case
		want, lacks string
	}{
		{citizen.Case{NameCheck: "matched", Bring: optional}, "办理中 不需要交材料", "等您交材料 lease 投诉"},
		{citizen.Case{NameCheck: "confirmed", Bring: required, Ready: true}, "等您交材料 photo", "lease 姓名"},
		{citizen.Case{Steps: []citizen.Step{{State: "supplement_needed"}}}, "需要补材料", "不需要交材料"},
		{citizen.Case{NameCheck: "differs"}, "姓名不符 已暂停 不需要交任何材料 /accesses/7", "办理中"},
		{citizen.Case{NameCheck: "differs", Closed: true}, "姓名不符 已办结 /accesses/7", "已暂停 满意"},
		{citizen.Case{NameCheck: "incomparable"}, "姓名未能核对 已暂停", "姓名不符 不一致"},
		{citizen.Case{NameCheck: "refused"}, "姓名未能核对 已暂停", "姓名不符 不一致"},
	} {
		f.oneCase = c.is
		w := f.send(token, "GET /cases/1", "")
		f.expect(w, http.StatusOK, strings.Fields(c.want)...)
		for _, text := range strings.Fields(c.lacks) {
			if strings.Contains(w.Body.String(), text) {
				t.Errorf("the page of %+v has %q", c.is, text)
			}
		}
	}
}
