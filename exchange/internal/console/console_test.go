package console_test

import (
	"errors"
	"html"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console"
	"xinqiao/exchange/lang"
)

func TestNothingWithoutASession(t *testing.T) {
	t.Parallel()
	g := newRig(t, newReplica(t, 4))
	for _, target := range []string{"/console/", "/console/ledger", "/console/entries/8", "/console/entries/8/evidence", "/console/nothing"} {
		w := g.do(t, "GET", target, nil)
		if w.Code != http.StatusSeeOther || !strings.HasPrefix(w.Header().Get("Location"), "/console/login") {
			t.Errorf("%s: %d %s", target, w.Code, w.Header().Get("Location"))
		}
	}
	w := g.do(t, "GET", "/console/ledger", nil, "Cookie", "__Host-xinqiao-session-zhujian=forged")
	if w.Code != http.StatusSeeOther {
		t.Errorf("a forged session: %d", w.Code)
	}
}

func TestOneTimeLinkSurvivesPrefetchAndWorksOnce(t *testing.T) {
	t.Parallel()
	g := newRig(t, newReplica(t, 4))
	code, _ := g.codes.Issue("auditor")
	for range 3 { // whatever fetches the link ahead of the officer
		w := g.do(t, "GET", "/console/login?code="+code, nil)
		if w.Code != 200 || !strings.Contains(w.Body.String(), `value="`+code+`"`) || len(g.cookies) != 0 {
			t.Fatalf("%d %s", w.Code, w.Body)
		}
	}
	if w := g.do(t, "POST", "/console/login", url.Values{"code": {strings.ToLower(strings.ReplaceAll(code, "-", " "))}, "next": {"/console/entries/8"}}); w.Code != http.StatusSeeOther || w.Header().Get("Location") != "/console/entries/8" {
		t.Fatalf("%d %v", w.Code, w.Header())
	}
	c := g.cookies[0]
	if !strings.HasPrefix(c.Name, "__Host-") || !c.Secure || !c.HttpOnly || c.SameSite != http.SameSiteStrictMode || c.Path != "/" || c.Domain != "" {
		t.Errorf("session cookie: %v", c)
	}
	if w := g.do(t, "GET", "/console/ledger", nil); w.Code != 200 {
		t.Errorf("with the session: %d", w.Code)
	}
	g.cookies = nil
	if w := g.do(t, "POST", "/console/login", url.Values{"code": {code}}); w.Code != http.StatusForbidden || len(g.cookies) != 0 {
		t.Errorf("the code works twice: %d", w.Code)
	}
	if log := g.log.String(); strings.Contains(log, code) || !strings.Contains(log, `"officer":"auditor"`) || !strings.Contains(log, "refused") {
		t.Errorf("log-ins are not logged, or the code is: %s", log)
	}
}

func TestCodes(t *testing.T) {
	t.Parallel()
	c := &clock{now: time.Unix(1e9, 0)}
	codes := console.NewCodes(c.Now)
	first, _ := codes.Issue("a")
	second, _ := codes.Issue("a")
	if _, ok := codes.Redeem(first); ok {
		t.Error("a replaced code works")
	}
	c.add(10 * time.Minute)
	if _, ok := codes.Redeem(second); ok {
		t.Error("a code works at its end")
	}
	if _, ok := codes.Issue(""); ok {
		t.Error("nobody got a code")
	}
	if _, ok := codes.Redeem(""); ok {
		t.Error("the empty code works")
	}
}

func TestLoginIsRateLimited(t *testing.T) {
	t.Parallel()
	g := newRig(t, newReplica(t, 4))
	for i := range 7 {
		w := g.do(t, "POST", "/console/login", url.Values{"code": {"AAAA-AAAA-AAAA-AAAA"}})
		if want := http.StatusForbidden; i < 5 && w.Code != want {
			t.Errorf("attempt %d: %d", i, w.Code)
		} else if i >= 5 && w.Code != http.StatusTooManyRequests {
			t.Errorf("attempt %d: %d", i, w.Code)
		}
	}
	code, _ := g.codes.Issue("auditor")
	if w := g.do(t, "POST", "/console/login", url.Values{"code": {code}}); w.Code != http.StatusTooManyRequests {
		t.Errorf("a right code within the limit's minute: %d", w.Code)
	}
	g.clock.add(time.Minute)
	if w := g.do(t, "POST", "/console/login", url.Values{"code": {code}}); w.Code != http.StatusSeeOther {
		t.Errorf("a refused attempt has used the code up: %d", w.Code)
	}
}

func TestSessionsEnd(t *testing.T) {
	t.Parallel()
	open := func(g *rig) bool { return g.do(t, "GET", "/console/ledger", nil).Code == 200 }
	g := newRig(t, newReplica(t, 4))
	g.enter(t)
	g.clock.add(14 * time.Minute)
	if !open(g) {
		t.Error("ended while in use")
	}
	g.clock.add(15 * time.Minute)
	if open(g) {
		t.Error("open after 15 idle minutes")
	}
	g.enter(t)
	for range 48 {
		g.clock.add(10 * time.Minute)
		open(g)
	}
	if open(g) {
		t.Error("open after 8 hours")
	}
	g.enter(t)
	old := slices.Clone(g.cookies)
	g.cookies = nil
	g.enter(t)
	fresh := g.cookies
	if g.cookies = old; open(g) {
		t.Error("an officer has two sessions")
	}
	g.cookies = slices.Clone(fresh)
	g.do(t, "POST", "/console/logout", url.Values{})
	if g.cookies = fresh; open(g) {
		t.Error("open after logging out")
	}
	g.enter(t)
	if g.ended = true; open(g) {
		t.Error("open after the officer's key has ended")
	}
}

func TestCrossSiteFormsAreRefused(t *testing.T) {
	t.Parallel()
	g := newRig(t, newReplica(t, 4))
	g.enter(t)
	for _, target := range []string{"/console/login", "/console/logout", "/console/language"} {
		w := g.do(t, "POST", target, url.Values{"lang": {"en"}}, "Sec-Fetch-Site", "cross-site", "Origin", "https://evil.example")
		if w.Code != http.StatusForbidden {
			t.Errorf("%s: %d", target, w.Code)
		}
	}
	if w := g.do(t, "GET", "/console/ledger", nil); w.Code != 200 {
		t.Error("a cross-site form logged the officer out")
	}
}

func TestNextStaysHere(t *testing.T) {
	t.Parallel()
	for _, next := range []string{"https://evil.example/console/", "//evil.example/console/", "/\\evil.example", "/console/../api", "/console//evil",
		"javascript:alert(1)", "/other", "", "/console/%2e%2e/x", "/console/\r\nSet-Cookie: x=y"} {
		g := newRig(t, newReplica(t, 4))
		code, _ := g.codes.Issue("auditor")
		w := g.do(t, "POST", "/console/login", url.Values{"code": {code}, "next": {next}})
		if got := w.Header().Get("Location"); got != "/console/" {
			t.Errorf("%q leads to %q", next, got)
		}
	}
}

func TestHeadersOnEveryPage(t *testing.T) {
	t.Parallel()
	g := newRig(t, newReplica(t, 4))
	check := func(target string) {
		h := g.do(t, "GET", target, nil).Header()
		csp := h.Get("Content-Security-Policy")
		for _, want := range []string{"default-src 'none'", "frame-ancestors 'none'", "base-uri 'none'", "form-action 'self'", "require-trusted-types-for 'script'"} {
			if !strings.Contains(csp, want) {
				t.Errorf("%s: policy lacks %s", target, want)
			}
		}
		if !regexp.MustCompile(`; script-src 'sha256-[^ ]+'$`).MatchString(csp) {
			t.Errorf("%s: the policy admits more than one script: %s", target, csp)
		}
		if strings.Contains(csp, "unsafe") || h.Get("X-Content-Type-Options") != "nosniff" || h.Get("Referrer-Policy") == "" {
			t.Errorf("%s: %v", target, h)
		}
		if !strings.Contains(target, "static") && h.Get("Cache-Control") != "no-store" {
			t.Errorf("%s may be stored", target)
		}
	}
	check("/console/login")
	check("/console/ledger")
	g.enter(t)
	for _, target := range []string{"/console/ledger", "/console/entries/8", "/console/entries/99", "/console/nothing", "/console/entries/8/evidence", "/console/static/x.css"} {
		check(target)
	}
}

func TestLedgerSearch(t *testing.T) {
	t.Parallel()
	g := newRig(t, newReplica(t, 4))
	g.enter(t)
	g.next = "c2"
	w := g.do(t, "GET", "/console/ledger?department=minzheng&outcome=denied&kind=access&from=2026-11-23T08:00&to=2026-11-24T08:00&item=civil/marriage-record&case=GJJ-1&operator=zj-0417&unit=%E5%9F%8E%E5%85%B3%E9%95%87&purpose=housing&authority=0193c0de000070008000000000000001&reason=XQ-DENY-PURPOSE&cursor=c1", nil)
	want := exchange.LedgerQuery{Dept: "minzheng", Party: "zhujian", Outcome: exchange.Refused, Kind: "access",
		From: time.Date(2026, 11, 23, 0, 0, 0, 0, time.UTC),
		To:   time.Date(2026, 11, 24, 0, 0, 0, 0, time.UTC), Item: "civil/marriage-record", Case: "GJJ-1", Operator: "zj-0417", Unit: "城关镇", Reason: "XQ-DENY-PURPOSE",
		Purpose: "housing", Authority: "0193c0de000070008000000000000001",
		Page: exchange.Page{Cursor: "c1", Limit: 50}}
	if diff := cmp.Diff(want, g.query); diff != "" {
		t.Error(diff)
	}
	body := w.Body.String()
	if !strings.Contains(body, "cursor=c2") || !strings.Contains(body, "department=minzheng") || !strings.Contains(body, "婚姻登记信息") || strings.Contains(body, `id="away"`) {
		t.Errorf("%s", body)
	}
	g.away = exchange.Unsearched{Entries: 1048000, Before: want.From}
	if body := g.do(t, "GET", "/console/ledger", nil).Body.String(); !strings.Contains(body, `id="away"`) || !strings.Contains(body, "1048000") {
		t.Errorf("what was not searched is not said: %s", body)
	}
	g.away = exchange.Unsearched{}
	for key := range readCatalogue(t) {
		if kind, is := strings.CutPrefix(key, "kind."); is && kind != "all" {
			if w := g.do(t, "GET", "/console/ledger?kind="+kind, nil); w.Code != 200 || g.query.Kind != kind {
				t.Errorf("entries of the kind %s are shown and cannot be searched: %d", kind, w.Code)
			}
		}
	}
	for _, bad := range []string{"department=A", "outcome=x", "kind=x", "from=x", "to=x", "item=x",
		"case=%3Cscript%3E", "operator=%3Cscript%3E", "unit=%3Cscript%3E", "reason=x", "purpose=%3Cscript%3E",
		"authority=x", "period=x", "cases=x", "sort=x"} {
		g.query = exchange.LedgerQuery{}
		w := g.do(t, "GET", "/console/ledger?"+bad, nil)
		if w.Code != 400 || !cmp.Equal(g.query, exchange.LedgerQuery{}) ||
			strings.Contains(w.Body.String(), "<script>") {
			t.Errorf("%s: %d", bad, w.Code)
		}
	}
}

// TestCountsNarrowASearch: each count leads to the search that it counts, which keeps what was
// asked already, and nothing is offered that is asked already.
func TestCountsNarrowASearch(t *testing.T) {
	t.Parallel()
	g := newRig(t, newReplica(t, 4))
	g.enter(t)
	links := func(address string) (list []string) {
		body := g.do(t, "GET", address, nil).Body.String()
		_, body, _ = strings.Cut(body, `class="card counts"`)
		body, _, _ = strings.Cut(body, "</nav>")
		for _, m := range regexp.MustCompile(`href="([^"]*)">[^<]+<span>(\d+)</span>`).FindAllStringSubmatch(body, -1) {
			list = append(list, strings.TrimPrefix(html.UnescapeString(m[1]), "/console/ledger?")+" "+m[2])
		}
		return list
	}
	want := []string{"case=GJJ-1&outcome=allowed 3", "case=GJJ-1&outcome=denied 2",
		"case=GJJ-1&department=zhujian 4", "case=GJJ-1&department=minzheng 3", "case=GJJ-1&department=gongan 1", "case=GJJ-1&kind=access 6", "case=GJJ-1&kind=rules 2", "case=GJJ-1&purpose=housing 4", "case=GJJ-1&purpose=school 1"}
	if diff := cmp.Diff(want, links("/console/ledger?case=GJJ-1&cursor=c1")); diff != "" {
		t.Error(diff)
	}
	if got := links("/console/ledger?department=minzheng&outcome=denied&kind=access&purpose=school"); got != nil {
		t.Errorf("offered again: %v", got)
	}
}

func TestEntryShowsReasonsAndProof(t *testing.T) {
	t.Parallel()
	g := newRig(t, newReplica(t, 3))
	g.enter(t)
	body := g.do(t, "GET", "/console/entries/8", nil).Body.String()
	for _, want := range []string{"授权已被撤回。", "个人信息保护法 第十五条", "住房保障资格核定", "XQ-DENY-FIELD", "photo", "配偶姓名", "城关镇便民服务中心",
		"附本人签名", "marriage-01", "负责人", "zj-0601 <small>由需求部门系统声明", g.rows[8].Leaf, "存证成立", "xinqiao.example/sm/2026",
		"minzheng"} {
		if !strings.Contains(body, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	english := g.do(t, "GET", "/console/entries/8", nil, "Accept-Language", "en-US,en;q=0.9").Body.String()
	for _, want := range []string{"The consent or other legal basis was withdrawn.", "Marital status", "Housing support eligibility", "Proven", "Civil Affairs"} {
		if !strings.Contains(english, want) {
			t.Errorf("the English page lacks %q", want)
		}
	}
	if w := g.do(t, "GET", "/console/entries/8/evidence", nil); w.Code != 200 || w.Header().Get("Content-Type") != "application/zip" {
		t.Errorf("evidence: %d", w.Code)
	}
	for _, bad := range []string{"99", "x", "-1", "08"} {
		if w := g.do(t, "GET", "/console/entries/"+bad, nil); w.Code != 404 {
			t.Errorf("entry %s: %d", bad, w.Code)
		}
	}
}

func TestNothingIsCalledProvenThatIsNot(t *testing.T) {
	t.Parallel()
	for name, spoil := range map[string]func(*replica){
		"too few cosigners": func(r *replica) { *r = *newReplica(t, 2) },
		"nobody cosigned":   func(r *replica) { *r = *newReplica(t, 0) },
		"other row":         func(r *replica) { r.rows[8].Leaf = r.rows[7].Leaf },
		"other leaf":        func(r *replica) { r.bytes[8] = []byte("another") },
		"no leaf":           func(r *replica) { r.bytes[8] = nil },
		"foreign note":      func(r *replica) { r.note = newReplica(t, 4).note },
		"no note":           func(r *replica) { r.note = "" },
		"broken note":       func(r *replica) { r.note = strings.Replace(r.note, "\n10\n", "\n11\n", 1) },
		"no members":        func(r *replica) { clear(r.keys) },
	} {
		r := newReplica(t, 4)
		spoil(r)
		g := newRig(t, r)
		g.enter(t)
		body := g.do(t, "GET", "/console/entries/8", nil).Body.String()
		if strings.Contains(body, "存证成立") || !strings.Contains(body, "尚未证实") {
			t.Errorf("%s: called proven", name)
		}
	}
}

func TestClosedRowsShowNoDetail(t *testing.T) {
	t.Parallel()
	r := newReplica(t, 4)
	// A ledger that fills in what this node may not see must not show it.
	r.rows[7].Item, r.rows[7].Reasons = "hidden/item", []exchange.Reason{{Code: exchange.DenyCase}}
	r.rows[7].Views = []exchange.View{{Field: "hidden_field", Mode: exchange.Value}}
	r.rows[7].Emergency = "0123456789abcdef0123456789abcdef" // that there was one is for everybody
	g := newRig(t, r)
	g.enter(t)
	for _, target := range []string{"/console/entries/7", "/console/ledger"} {
		if body := g.do(t, "GET", target, nil).Body.String(); strings.Contains(body, "hidden/item") || strings.Contains(body, "hidden_field") || strings.Contains(body, "XQ-DENY-CASE") {
			t.Errorf("%s shows detail of a closed row", target)
		} else if !strings.Contains(body, "应急访问") {
			t.Errorf("%s does not show the emergency", target)
		}
	}
}

// TestErasedRowsSayWhy: the access tells when, by whom and why its detail was erased,
// and the entry that says so leads back to it.
func TestErasedRowsSayWhy(t *testing.T) {
	t.Parallel()
	r := newReplica(t, 4)
	gone := &exchange.Erasure{Access: 4, Entry: 6, By: "renshe", Reason: "request", Time: r.rows[6].Time}
	r.rows[4].Erasure, r.rows[6].Erasure, r.rows[6].Kind = gone, gone, "erase"
	g := newRig(t, r)
	g.enter(t)
	for target, want := range map[string][]string{
		"/console/entries/4": {when(gone.Time), "人力资源和社会保障局", "个人请求删除", `href="/console/entries/6"`},
		"/console/entries/6": {when(gone.Time), "删除明细", `href="/console/entries/4"`},
		"/console/ledger":    {"明细已删除"},
	} {
		body := g.do(t, "GET", target, nil).Body.String()
		for _, text := range want {
			if !strings.Contains(body, text) {
				t.Errorf("%s does not say %q", target, text)
			}
		}
	}
}

func when(t time.Time) string { return t.In(time.FixedZone("", 8*3600)).Format("2006-01-02 15:04:05") }

func TestHostileValuesAreText(t *testing.T) {
	t.Parallel()
	const evil = `"><script>alert(1)</script><img src=x onerror=alert(1)>`
	r := newReplica(t, 4)
	row := &r.rows[8]
	row.Purpose, row.Case, row.Operator, row.Unit, row.Supervisor, row.Item, row.Class = evil, evil, evil, evil, evil, evil, evil
	row.Holder, row.Requester, row.Author = evil, evil, evil
	row.Kind, row.Result, row.Entry = evil, evil, evil
	row.Views = []exchange.View{{Field: evil, Mode: exchange.Predicate, Predicate: evil}}
	row.Reasons = []exchange.Reason{{Code: evil, Detail: evil, Article: evil}}
	g := newRig(t, r)
	g.enter(t)
	for _, target := range []string{"/console/entries/8", "/console/ledger", "/console/ledger?operator=" + url.QueryEscape(evil), "/console/login?code=" + url.QueryEscape(evil)} {
		body := g.do(t, "GET", target, nil).Body.String()
		if strings.Contains(body, "<script>") || strings.Contains(body, "<img src=x") {
			t.Errorf("%s: not escaped", target)
		}
	}
}

func TestFailuresArePages(t *testing.T) {
	t.Parallel()
	g := newRig(t, newReplica(t, 4))
	g.enter(t)
	g.err = errors.New("open /secret/path")
	w := g.do(t, "GET", "/console/ledger", nil)
	if w.Code != 500 || strings.Contains(w.Body.String(), "secret") || !strings.Contains(g.log.String(), "/secret/path") {
		t.Errorf("%d %s", w.Code, w.Body)
	}
	g.err = &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum}
	if w := g.do(t, "GET", "/console/ledger", nil); w.Code != 503 {
		t.Errorf("unavailable: %d", w.Code)
	}
	g.panic, g.err = true, nil
	if w := g.do(t, "GET", "/console/ledger", nil); w.Code != 500 || !strings.Contains(w.Body.String(), "</html>") {
		t.Errorf("panic: %d", w.Code)
	}
	if w := g.do(t, "POST", "/console/entries/1", url.Values{"a": {"b"}}); w.Code != 404 && w.Code != 405 {
		t.Errorf("a write: %d", w.Code)
	}
	if got := g.last(2); got != "/console/ledger 500" {
		t.Errorf("observed %q", got)
	}
}

func TestLanguages(t *testing.T) {
	t.Parallel()
	g := newRig(t, newReplica(t, 4))
	if body := g.do(t, "GET", "/console/login", nil, "Accept-Language", "fr").Body.String(); !strings.Contains(body, `lang="zh-CN"`) || !strings.Contains(body, "登录") {
		t.Error("Chinese is not the default")
	}
	w := g.do(t, "POST", "/console/language", url.Values{"lang": {"en"}, "next": {"/console/login"}})
	if w.Code != http.StatusSeeOther || w.Header().Get("Location") != "/console/login" {
		t.Fatalf("%d", w.Code)
	}
	if body := g.do(t, "GET", "/console/login", nil, "Accept-Language", "zh-CN").Body.String(); !strings.Contains(body, "Log in") {
		t.Error("the cookie does not decide")
	}
	if w := g.do(t, "POST", "/console/language", url.Values{"lang": {"../../etc"}}); w.Code != 400 {
		t.Errorf("unknown language: %d", w.Code)
	}
}

// areaFiles returns the matches of a pattern in this package and in each area.
func areaFiles(pattern string) []string {
	own, _ := filepath.Glob(pattern)
	others, _ := filepath.Glob("*/" + pattern)
	return append(own, others...)
}

// readCatalogue returns the messages of all areas.
func readCatalogue(t *testing.T) map[string]lang.Text {
	t.Helper()
	all, err := lang.Load(os.DirFS(".")).All()
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestTemplatesHoldNoTextAndNoStrayKeys(t *testing.T) {
	t.Parallel()
	messages := readCatalogue(t)
	keys := slices.Collect(maps.Keys(messages))
	names := append(areaFiles("templates/*.html"), areaFiles("templates/parts/*.html")...)
	if len(names) == 0 {
		t.Fatal("no templates")
	}
	key := regexp.MustCompile(`\.(?:T|Field) "([^"]+)"`)
	family := regexp.MustCompile(`printf "([a-z_.-]+)\.%s"`)
	for _, name := range names {
		raw, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range string(raw) {
			if unicode.Is(unicode.Han, r) {
				t.Errorf("%s holds %q", name, r)
			}
		}
		for _, m := range key.FindAllStringSubmatch(string(raw), -1) {
			if _, ok := messages[m[1]]; !ok {
				t.Errorf("%s uses %s, which has no message", name, m[1])
			}
		}
		for _, m := range family.FindAllStringSubmatch(string(raw), -1) {
			if !slices.ContainsFunc(keys, func(k string) bool { return strings.HasPrefix(k, m[1]+".") }) {
				t.Errorf("%s uses %s.*, which has no message", name, m[1])
			}
		}
		// The keyboard's script is the only one, and the policy admits it by its hash.
		raw = []byte(strings.Replace(string(raw), `<script type="module" src="{{.Script.Address}}"`, "", 1))
		if regexp.MustCompile(`(?i)<script|style=|\son[a-z]+=|https?://`).Match(raw) {
			t.Errorf("%s has a script, an inline style or an outside address", name)
		}
	}
	for m := exchange.Never; m <= exchange.Value; m++ {
		if messages["mode."+m.String()].ZH == "" {
			t.Errorf("mode %v has no message", m)
		}
	}
}

func TestConfigIsChecked(t *testing.T) {
	t.Parallel()
	if _, err := console.New(console.Config{}); err == nil {
		t.Error("the zero Config is accepted")
	}
}

// TestWhoLooked: an officer sees who of their own department has looked at what, and is put on
// record as well.
func TestWhoLooked(t *testing.T) {
	t.Parallel()
	r := newReplica(t, 4)
	g := newRig(t, r)
	g.enter(t)
	for _, target := range []string{"/console/entries/9", "/console/ledger"} {
		if body := g.do(t, "GET", target, nil).Body.String(); !strings.Contains(body, "audit-li") || !strings.Contains(body, "ZJ-7") || r.officer != "auditor" {
			t.Errorf("%s, read by %q, lacks who has looked at what", target, r.officer)
		}
		r.officer = ""
	}
	if g.do(t, "GET", "/console/entries/9/evidence", nil); r.officer != "auditor" {
		t.Errorf("evidence is taken away by %q", r.officer)
	}
	r.rows[9].Viewing = &exchange.Viewing{Action: "search", Entries: 2}
	if body := g.do(t, "GET", "/console/entries/9", nil).Body.String(); !strings.Contains(body, "只有该部门在日志保存期内可以看到") {
		t.Error("another department's viewing does not say who can tell more")
	}
}

// TestSearchForAPerson: an officer finds who has asked about somebody, whose number gets into no
// address and no log, and no page from elsewhere has them search.
func TestSearchForAPerson(t *testing.T) {
	t.Parallel()
	r := newReplica(t, 4)
	g := newRig(t, r)
	const id = "99010219880808028X"
	if w := g.do(t, "POST", "/console/ledger", url.Values{"subject": {id}}); w.Code != 303 || r.query.Subject != "" {
		t.Errorf("without a session: %d", w.Code)
	}
	g.enter(t)
	r.next = "c2"
	w := g.do(t, "POST", "/console/ledger", url.Values{"subject": {" 990102 19880808 028x "}})
	address := w.Header().Get("Location")
	if w = g.do(t, "GET", address+"&cursor=c1", nil); strings.Contains(address+w.Body.String(), id) {
		t.Errorf("the number is in the address %s or on its page", address)
	}
	if diff := cmp.Diff(exchange.LedgerQuery{Subject: id, Party: "zhujian", Kind: "access",
		Page: exchange.Page{Cursor: "c1", Limit: 50}}, r.query); diff != "" || r.officer != "auditor" {
		t.Errorf("%q searches: %s", r.officer, diff)
	}
	if body := w.Body.String(); w.Code != 200 || !strings.Contains(body, "婚姻登记信息") || !strings.Contains(body,
		"cursor=c2") {
		t.Errorf("%d %s", w.Code, body)
	}
	for _, m := range regexp.MustCompile(`(href|action|src)="[^"]*"`).FindAllString(w.Body.String(), -1) {
		if strings.Contains(m, id) {
			t.Errorf("the number stands in an address: %s", m)
		}
	}
	if strings.Contains(g.log.String(), id) {
		t.Error("the number stands in the log")
	}
	r.query = exchange.LedgerQuery{}
	for _, bad := range []string{"", "990102", "<script>alert(1)</script>", id + "1", strings.Replace(id, "1988", "1989", 1)} {
		if w := g.do(t, "POST", "/console/ledger", url.Values{"subject": {bad}}); w.Code != 400 || strings.Contains(w.Body.String(), "<SCRIPT") {
			t.Errorf("%q: %d", bad, w.Code)
		}
	}
	if w := g.do(t, "POST", "/console/ledger", url.Values{"subject": {id}}, "Sec-Fetch-Site", "cross-site"); w.Code != 403 {
		t.Errorf("from elsewhere: %d", w.Code)
	}
	if g.do(t, "GET", "/console/ledger?subject="+id, nil); r.query.Subject != "" {
		t.Errorf("searched by a link: %+v", r.query)
	}
	g.enter(t)
	if w := g.do(t, "GET", address, nil); w.Code != 400 || r.query.Subject != "" {
		t.Errorf("the address works in another session: %d", w.Code)
	}
}
