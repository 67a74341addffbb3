//go:build e2e

package e2e

import (
	"archive/tar"
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/public"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

const (
	registerPage = "/console/disclosures"
	firstText    = "本年度共有公租房 1200 套。\n申请方式见办事指南。"
	secondText   = "本年度共有公租房 1350 套。\n<b>申请方式</b>见办事指南。"
	leakedText   = "王某住在桥东路八号。"
	accusation   = "某科长收了好处"
)

// A publisher follows the register and the public site. Its steps share one cluster and build on each other.
type publisher struct {
	*city
	b      *tab
	person string // a session in the portal
}

func TestDisclosureAndPublicSite(t *testing.T) {
	t.Parallel()
	p := publisher{b: newBrowser(t), city: &city{world: newWorld(t)}}
	p.AvoidMidnight()
	p.PublishMatters(t, demodata.Zhujian)
	p.person = p.session(fields{"method": "demo", "subject": demo.Wife().ID})
	item := p.publishWithReview()
	p.answerTopics(item)
	p.answerFeedback(item)
	p.takeDown()
	p.serveAndRefuse()
	p.passMonth(item)
	p.inspectSite(item)
}

func (p publisher) today() string {
	return p.Now().In(exchange.Zone()).Format(time.DateOnly)
}

func (p publisher) pageID() string { return path.Base(eval[string](p.b, "location.pathname")) }

func (p publisher) post(address string, want int, form url.Values) {
	p.t.Helper()
	if status, body := p.fetch(p.b, http.MethodPost, address, form); status != want {
		p.t.Fatalf("POST %s: status %d, want %d\n%s", address, status, want, body)
	}
}

// draft submits a new item that is valid until tomorrow.
func (p publisher) draft(title, content string) {
	p.b.open(registerPage + "/new")
	tomorrow := must(time.Parse(time.DateOnly, p.today())).AddDate(0, 0, 1).Format(time.DateOnly)
	for field, value := range map[string]string{"title": title, "audience": "社会公众", "form": "政府网站",
		"content": content, "until": tomorrow, "feedback": "12345 热线"} {
		p.b.fill("#"+field, value)
	}
	p.b.click("#save")
}

// approve publishes a draft as the housing department's security administrator.
func (p publisher) approve(id string) {
	p.login(p.b, demodata.Zhujian, exchange.SecurityAdmin).click(`#tasks a[href$="` + id + `"]`)
	p.b.fill("#review", "已核对，同意公开")
	p.b.confirm("#approve")
	p.b.wants("现行", "已核对，同意公开")
}

// AT-12: personal data is blocked, and a second administrator approves exactly what they have read.
func (p publisher) publishWithReview() (id string) {
	b := p.login(p.b, demodata.Zhujian, exchange.AuditAdmin)
	p.post(registerPage+"/new", http.StatusForbidden, nil)
	p.login(b, demodata.Zhujian, exchange.OwnerAdmin)
	p.draft("公租房房源", "申请人 "+demo.Wife().ID[:6]+" "+demo.Wife().ID[6:])
	b.wants("公开内容：含有身份证号码")
	b.inspect("disclosure-edit")
	b.fill("#content", firstText)
	b.click("#save")
	id = p.pageID()
	draft := registerPage + "/drafts/" + id
	approval := url.Values{"action": {"approve"}, "review": {"同意"},
		"revision": {eval[string](b, `document.querySelector("[name=revision]").value`)}}
	p.post(draft, http.StatusConflict, approval) // by its author

	p.login(b, demodata.Zhujian, exchange.SecurityAdmin).open(draft)
	b.inspectBoth("disclosure-draft")
	b.fill("#review", "请核对套数")
	b.click("#return")
	p.post(draft, http.StatusConflict, approval) // of an earlier revision
	p.login(b, demodata.Zhujian, exchange.OwnerAdmin).click(`#tasks a[href$="` + id + `"]`)
	b.wants("退回理由：请核对套数")
	b.click("#edit")
	b.click("#save")
	p.approve(id)

	p.login(b, demodata.Zhujian, exchange.OwnerAdmin).open(registerPage + "/edit/" + id)
	b.fill("#content", secondText)
	b.click("#save")
	p.approve(id)
	b.wants(secondText, "第 2 版")
	p.Sync(p.t)
	p.login(b, demodata.Renshe, exchange.OwnerAdmin).await(registerPage+"/items/"+id+"?version=1", firstText)
	p.post(registerPage+"/items/"+id, http.StatusNotFound, url.Values{"confirm": {"on"}}) // another department's
	return id
}

// AT-14: a topic is held until it is moderated, and ends in a register item or a refusal with an article.
func (p publisher) answerTopics(item string) {
	b := p.b
	propose := func(title, text string) (page string) {
		return registerPage + "/topics/" + data[citizen.Topic](p.city, p.person, "/topics",
			fields{"title": title, "text": text}).ID
	}
	wanted, accusing, secret := propose("公租房还有多少", "<i>"+accusation), propose(accusation, "请查"), propose("名单", "全部")
	b.open("/console/")
	b.wants("审核点题：公租房还有多少")
	p.post(wanted, http.StatusConflict, url.Values{"action": {"answer"}, "answer": {item}})
	p.post(accusing, http.StatusBadRequest, url.Values{"action": {"refuse"}, "reply": {"没有依据"}})
	p.post(wanted, http.StatusBadRequest, url.Values{"action": {"accept"}, "title": {"请打 13800138000"}})
	b.open(wanted)
	b.wants("<i>" + accusation)
	b.lacks(demo.Wife().ID, demo.WifeName)
	b.inspectBoth("topic-held")
	b.click("#accept")
	b.inspect("topic-accepted")
	b.fill("#answer", item)
	b.confirm("#send")
	b.wants("已答复")
	p.post(wanted, http.StatusConflict, url.Values{"action": {"refuse"}, "article": {"15"}, "reply": {"改主意"}})
	p.post(accusing, http.StatusSeeOther, url.Values{"action": {"refuse"}, "article": {"39"}, "reply": {"请向纪检部门反映"}})
	p.post(secret, http.StatusSeeOther, url.Values{"action": {"accept"}, "title": {"承租人名单"}})
	p.post(secret, http.StatusSeeOther, url.Values{"action": {"refuse"}, "article": {"15"}, "reply": {"涉及个人隐私"}})

	mine := data[[]citizen.Topic](p.city, p.person, "/topics", nil)
	if len(mine) != 3 || mine[2].Answer != item || !strings.Contains(mine[1].Article, "第三十九条") ||
		mine[0].State != citizen.TopicRefused || mine[2].Due.Sub(mine[2].Filed) < 22*24*time.Hour {
		p.t.Errorf("the person's topics: %+v", mine)
	}
	other := p.session(fields{"method": "demo", "subject": demo.Elder().ID})
	for i := range citizen.MaxOpenTopics + 1 {
		status, body := p.call(other, "/topics", fields{"title": fmt.Sprint("停车费标准 ", i), "text": "请公开"})
		if (status == http.StatusOK) != (i < citizen.MaxOpenTopics) {
			p.t.Errorf("request %d of another person: %d %s", i, status, body)
		}
	}
}

// AT-12: feedback has a deadline.
func (p publisher) answerFeedback(item string) {
	filed := data[citizen.Topic](p.city, p.person, "/disclosures/"+item+"/feedback", fields{"text": "请写明位置"})
	p.b.open("/console/")
	p.b.click("#tasks a") // the earliest deadline
	p.b.inspect("topic-feedback")
	p.b.fill("#reply", "下一版会补充")
	p.b.confirm("#send")
	got := data[[]citizen.Topic](p.city, p.person, "/topics", nil)[0]
	if got.ID != filed.ID || got.Reply != "下一版会补充" || !got.Closed.Before(got.Due) ||
		got.Due.Sub(got.Filed) > 17*24*time.Hour {
		p.t.Errorf("the feedback: %+v", got)
	}
}

// site builds the public site at a node.
func (p publisher) site(dept exchange.Dept, checkpoint uint64) (files map[string]string, size uint64) {
	p.t.Helper()
	var raw bytes.Buffer
	about, err := admin.BuildSite().Call(p.t.Context(), p.Admin(p.t, dept), checkpoint, &raw)
	p.check(err)
	files = map[string]string{}
	for archive := tar.NewReader(&raw); ; {
		h, err := archive.Next()
		if err == io.EOF {
			return files, about.Checkpoint
		}
		p.check(err)
		files[h.Name] = string(must(io.ReadAll(archive)))
	}
}

func filesWith(files map[string]string, text string) (names []string) {
	for name, content := range files {
		if strings.Contains(content, text) {
			names = append(names, name)
		}
	}
	return names
}

// A text that was taken down is gone at every node, also from the site for an earlier checkpoint.
func (p publisher) takeDown() {
	p.login(p.b, demodata.Zhujian, exchange.OwnerAdmin)
	p.draft("配租结果", leakedText)
	id := p.pageID()
	p.approve(id)
	p.Sync(p.t)
	before, checkpoint := p.site(demodata.Gongan, 0)
	p.b.fill("#confirm", "")
	p.b.click("#takedown")
	p.b.wants("已撤下")
	p.b.lacks(leakedText)
	p.Sync(p.t)
	wait.For(p.t, "the takedown at another node", func() error {
		if after, _ := p.site(demodata.Gongan, checkpoint); len(filesWith(after, leakedText)) > 0 {
			return errors.New("the site still has the text")
		}
		return nil
	})
	if status, _ := p.call("", "/disclosures/"+id, nil); status != http.StatusNotFound ||
		len(filesWith(before, leakedText)) == 0 {
		p.t.Errorf("the portal has status %d, or the text was never on the site", status)
	}
}

// serveAndRefuse gives the indicators something to count: ten cases, each with one of six materials spared.
func (p publisher) serveAndRefuse() {
	housing := p.Clients[demodata.Zhujian]
	for i := range 10 {
		plan := demo.HousingPlan(exchange.Case(fmt.Sprint("ZJ-PUBLIC-", i)))
		plan.Parties, plan.Materials = plan.Parties[:1], plan.Materials[:1]
		for _, need := range []string{"household", "marriage", "contributions", "income", "lease"} {
			plan.Materials = append(plan.Materials,
				cases.Material{Ref: cases.Ref{Party: "applicant", Need: need}, Reason: "own-choice"})
		}
		filed := must(housing.SubmitCase(p.t.Context(), demo.SignOnPaper(must(housing.PlanCase(p.t.Context(), plan)))))
		must(housing.CloseCase(p.t.Context(), filed.ID, clerk))
	}
	must(p.Nodes[demodata.Minzheng].Components().Publisher.Share(p.t.Context(), governance.ShareAct{Kind: "refuse",
		Text:    "超出履职所需",
		Request: path.Base(p.requestShare(demodata.Gongan)), Article: "政务数据共享条例 第二十一条"}))
	p.requestShare(demodata.Renshe)
	for _, s := range strangers(p.t, 13) {
		p.lookUp(clerk, s, "ZJ-VOLUME")
		p.ask(clerk, s, "ZJ-VOLUME", "")
	}
}

// AT-12: an item past its period is marked, here at a node that has restarted. The finished month is declared.
func (p publisher) passMonth(item string) {
	p.Stop(p.t, demodata.Zhujian)
	p.Skew.Store(int64(45 * 24 * time.Hour))
	p.Start(p.t, demodata.Zhujian)
	p.Ready(p.t)
	wait.For(p.t, "the declared totals", func() error {
		if files, _ := p.site(demodata.Zhujian, 0); !strings.Contains(files["index.en.html"], "10 of 60") {
			return errors.New(files["indicators.json"])
		}
		return nil
	})
	b := p.login(p.b, demodata.Zhujian, exchange.OwnerAdmin)
	b.click(`#tasks a[href$="` + item + `"]`)
	b.wants("已过期")
	b.inspectBoth("disclosure-stale")
	p.draft("维修安排", "每周三上门维修。")
	b.open(registerPage)
	b.inspectBoth("disclosures")
	p.login(b, demodata.Renshe, exchange.SecurityAdmin).open(registerPage + "/topics")
	b.wants("已逾期")
	b.inspectBoth("topics")
}

// Two nodes build the same site for one checkpoint, and every version can be verified.
func (p publisher) inspectSite(item string) {
	files, checkpoint := p.site(demodata.Zhujian, 0)
	p.requestShare(demodata.Zhujian) // later entries change nothing
	if other, _ := p.site(demodata.Minzheng, checkpoint); !maps.Equal(files, other) {
		p.t.Error("two nodes built different sites")
	}
	var report public.Report
	p.check(json.Unmarshal([]byte(files["indicators.json"]), &report))
	if d := report.Departments; !slices.Equal(d[len(d)-1].StaleItems, []string{item}) ||
		d[1].ID != demodata.Minzheng || d[1].Indicators[0].Figure != (public.Figure{Total: 2, Min: 1, Max: 1}) {
		p.t.Errorf("the report: %+v", d)
	}
	// 13 answers are rounded down. Neither the denials count, nor the ten reads of the one applicant.
	if v := report.Volumes; v.Total != 10 || v.Provided[demodata.Minzheng] != 10 || v.Received[demodata.Zhujian] != 10 {
		p.t.Errorf("the volumes: %+v", v)
	}
	for _, text := range []string{accusation, "停车费", "请写明位置", leakedText, demo.Wife().ID, "<script>",
		"<b>申请方式</b>见办事指南。<"} {
		if names := filesWith(files, text); len(names) > 0 {
			p.t.Errorf("%q is in %s", text, names)
		}
	}
	dir := p.t.TempDir()
	for name, content := range files {
		p.check(os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	server := httptest.NewTLSServer(http.FileServer(http.Dir(dir)))
	defer server.Close()
	hash := func(version string) string {
		sum := gm.Emmansun().Sum([]byte(files["text-"+item+"-"+version+".json"]))
		return hex.EncodeToString(sum[:])
	}
	for page, texts := range map[string][]string{
		"index":               {"台账复算", "部门申报", "50%", "16.6%", "答复了 10 次", "数量少，不公布"},
		"department-zhujian":  {"已过期的公开档案：1 项"},
		"matters":             {"不用带，由部门调取"},
		"catalogue":           {"婚姻登记", "有条件共享"},
		"refusals":            {"超出履职所需", "政务数据共享条例 第二十一条"},
		"register":            {"公租房房源", "已过期", "内容已不可查阅"},
		"item-" + item:        {secondText, "尚未更新", "社会公众", "政府网站", "已核对，同意公开", "12345 热线", hash("2")},
		"item-" + item + "-1": {firstText, "这是旧版本", hash("1")},
		"topics":              {"公租房还有多少", "查看答复", "承租人名单", "第十五条"},
	} {
		p.b.open(server.URL + "/" + page + ".html")
		p.b.wants(texts...)
		if name := "site-" + strings.Replace(page, "-"+item, "", 1); page == "index" || page == "item-"+item {
			p.b.inspectBoth(name)
		} else {
			p.b.inspect(name)
		}
	}
	p.b.open(server.URL + "/catalogue.html")
	p.b.require(`#portal[href="` + p.Portal + `"]`)
	for search, found := range map[string]bool{"民政\u3000婚姻": true, "ＭＡＲＲＩＡＧＥ": true, "婚姻 (.*": false,
		"结婚证": true, "民政局结婚登记": true, "户口本": false, "constructor": false} {
		p.b.fill("#search", search)
		if text := p.b.text(); strings.Contains(text, string(demodata.MarriageRecord)) != found ||
			strings.Contains(text, string(demodata.Lease)) {
			p.t.Errorf("%s finds:\n%s", search, text)
		}
	}
}
