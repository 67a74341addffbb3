//go:build e2e

package e2e

import (
	"bytes"
	"encoding/hex"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/oversight/offline"
	"xinqiao/exchange/internal/supply/source/vault"
	"xinqiao/exchange/testkit/wait"
)

// ownRecords has the wife log in through the identity provider, and use her own records and her child's.
func (c *city) ownRecords(b *tab) {
	b.open("/login")
	b.confirmAs(demo.Wife())
	c.Skew.Add(int64(time.Minute)) // the test is faster than the limit on her requests
	c.correctMaritalStatus(b)
	c.downloadCertificate(b)
	c.proveByKey(b)
	c.Skew.Add(int64(time.Minute))
	c.actForChild(b)
	c.proveTwoRecords()
	c.correctRows(b)
}

func recordForm(item exchange.Item) string { return `form:has([value="` + string(item) + `"])` }

func (b *tab) askFor(item exchange.Item) {
	b.t.Helper()
	b.open("/records")
	b.click(recordForm(item) + " button")
}

func (b *tab) confirmAs(who exchange.Subject) {
	b.t.Helper()
	b.click(`a[href^="/login/oidc/city"]`)
	b.fill("#number", who.ID)
	b.click("button")
}

// inspectResult inspects a page that cannot be loaded again, in English and then in Chinese. reach leads to it.
func (b *tab) inspectResult(name string, reach func()) {
	b.t.Helper()
	for range 2 {
		b.click("#language")
		reach()
		b.inspect("portal-" + name)
		b.do(chromedp.EmulateViewport(375, 800))
	}
}

// followHere follows a link that would open a new window.
func (b *tab) followHere(link string) {
	b.t.Helper()
	b.require(link)
	b.open(eval[string](b, "document.querySelector("+quote(link)+`).getAttribute("href")`))
}

// setMaritalStatus changes the wife's record in the vault of civil affairs.
func (c *city) setMaritalStatus(status string) {
	in := func(name string) string { return filepath.Join(c.NodeDir(demodata.Minzheng), name) }
	engine := gm.Emmansun()
	keys := must(keyring.Open(in("keys.xq"), must(os.ReadFile(in("passphrase"))), engine))
	defer keys.Close()
	wife := must(demo.People()).Only(demo.Wife())
	record := &wife.Records(demodata.Minzheng)[0]
	record.Fields = slices.Clone(record.Fields)
	i := slices.IndexFunc(record.Fields, func(f material.FieldValue) bool { return f.Field == "marital_status" })
	record.Fields[i].Value = status
	signer := engine.Sum(must(cert.DecodePEM(must(os.ReadFile(in("sign.pem"))))))
	vault := must(vault.Open(in("vault"), keys, engine))
	must(demo.Issue(engine, keys, signer, vault, demodata.Minzheng, wife, c.Now()))
}

func (c *city) correctMaritalStatus(b *tab) {
	c.setMaritalStatus("离异")
	b.open("/records")
	b.inspectPhone("records")
	b.inspectResult("record-proof", func() { b.askFor(demodata.MarriageRecord) })
	b.lacks("离异")
	fetch := func() {
		b.askFor(demodata.MarriageRecord)
		b.confirmAs(demo.Wife())
	}
	b.inspectResult("record", fetch)
	b.wants("婚姻状况", "离异", "数据时间")

	b.followHere(`a[href$="field=marital_status"]`)
	b.fill("#value", "已婚")
	b.refuses("#text", strings.Repeat("字", citizen.MaxText+1), "#correct", "请缩短")
	b.inspectPhone("correction")
	b.keeps("#value", "已婚")
	b.fill("#text", "我没有离婚")
	b.click("#correct")
	b.wants("已收到您的更正申请", "婚姻状况", "处理中")

	holder := c.Clients[demodata.Minzheng]
	var asked []exchange.Correction
	wait.For(c.t, "the holder has the correction", func() (err error) {
		asked, _, err = holder.Corrections(c.t.Context(), exchange.Page{})
		if err == nil && (len(asked) != 1 || asked[0].Value != "已婚") {
			return errors.New("it has not arrived")
		}
		return err
	})
	c.setMaritalStatus(asked[0].Value)
	must(holder.AnswerCorrection(c.t.Context(), asked[0].ID, exchange.CorrectionRuling{State: exchange.CorrectionDone}))
	c.Sync(c.t, c.All()...)
	b.await("/corrections", "登记部门已更正记录")
	b.inspectPhone("corrections")
	fetch()
	b.wants("已婚")
	b.lacks("离异")
}

// downloadCertificate begins on the marriage record.
func (c *city) downloadCertificate(b *tab) {
	b.fill("#purpose", markup)
	b.click("#certify")
	b.wants("请至少勾选")
	b.inspectPhone("certificate-refused")
	b.keeps("#purpose", markup)
	b.fill(`[name="field.marital_status"]`, "")
	b.click("#certify")
	b.wants(markup)

	// She cancels at the provider, and gets her form back.
	b.click(`a[href^="/login/oidc/city"]`)
	b.click("#cancel")
	b.wants("您仍处于登录状态")
	b.click("#language")
	b.click("#language")
	b.keeps("#purpose", markup)
	b.click("#certify")

	dir := c.t.TempDir()
	must(chromedp.Call(b.ctx, browser.SetDownloadBehavior,
		browser.SetDownloadBehaviorParams{Behavior: "allow", DownloadPath: dir}))
	b.confirmAs(demo.Wife())
	b.wants("证明已开具", "xinqiao-verify.html", "核验通过")
	b.lacks("请至少勾选")
	b.inspect("portal-certificate-issued")
	b.do(chromedp.EmulateViewport(375, 800))
	eval[bool](b, `document.querySelector("#save").click(), true`)
	name := eval[string](b, `document.querySelector("#save").download`)
	if !strings.HasPrefix(name, "记录证明-") {
		c.t.Errorf("the certificate's file is named %q", name)
	}
	var file []byte
	wait.For(c.t, "the certificate's download", func() (err error) {
		file, err = os.ReadFile(filepath.Join(dir, name))
		if err == nil && len(file) == 0 {
			return errors.New("it is empty")
		}
		return err
	})
	if !bytes.Contains(file, []byte("已婚")) || bytes.Contains(file, []byte("配偶姓名")) {
		c.t.Errorf("the certificate does not have just the ticked field:\n%s", file)
	}
	if !bytes.Contains(file, []byte("如何核验本证明")) {
		c.t.Errorf("the certificate does not say how to check it:\n%s", file)
	}
	c.verifyCertificate(file)
}

// verifyCertificate is a landlord with the verify page.
func (c *city) verifyCertificate(file []byte) {
	b := newBrowser(c.t)
	b.openOffline(offline.Verify)
	b.drop(map[string][]byte{"mine.html": file, "trust.json": must(os.ReadFile(filepath.Join(c.Dir, "trust.json")))})
	b.untilShown(".verdict.ok")
	b.wants("仍在有效期内", "民政出具的记录证明", "已婚", "请核对身份证件", "证明编号：")
	b.inspect("verify-certificate")
	b.drop(map[string][]byte{"edited.html": bytes.ReplaceAll(file, []byte("已婚"), []byte("未婚"))})
	b.untilShown(".verdict.bad")
	b.wants("“edited.html”被改动")
	b.open("file://" + writeTemp(c.t, "mine.html", file))
	b.inspect("certificate")
}

func (c *city) wifesKey() *gm.PrivateKey {
	return must(gm.ParsePrivatePEM(must(os.ReadFile(c.citizenFile("wife.key")))))
}

func (c *city) proveByKey(b *tab) {
	upload := func(signature string) {
		b.choose("#signature", signature)
		b.choose("#certificates", c.citizenFile("wife.pem"))
		b.click("#enter")
	}
	b.askFor(demodata.HouseholdRecord)
	b.lacks("/login/oidc/") // the address is sensitive
	signature := c.signStatement(b, c.wifesKey())[0]
	upload(c.citizenFile("wife.pem"))
	b.require("#fault + #signature")
	upload(signature)
	b.wants("数据时间", "住址")

	b.askFor(demodata.HouseholdRecord)
	upload(signature)
	b.wants("身份确认没有通过", demo.Wife().ID[14:])

	contributions := func(months exchange.Month) {
		b.open("/records")
		b.fill(`[name="from.months"]`, (exchange.MonthOf(c.Now()) - months).String())
		b.click(recordForm(demodata.Contributions) + " button")
		upload(c.signStatement(b, c.wifesKey())[0])
	}
	contributions(25)
	b.wants("请选择更短或更近的时间段")
	b.inspectResult("record-list", func() { contributions(2) })
	b.wants("个人缴费额", "少了一条记录")

	b.inspectResult("record-absent", func() {
		b.askFor(demodata.Properties)
		upload(c.signStatement(b, c.wifesKey())[0])
	})
	b.wants("没有您的这类记录")
	b.followHere("#missing")
	b.fill("#text", "我有一套房")
	b.click("#correct")
	b.wants("已收到您的更正申请", "缺少应有的记录")
}

func (c *city) actForChild(b *tab) {
	child := demo.Child().ID
	b.open("/acting")
	b.inspectPhone("acting")
	b.fill("#subject", demo.Husband().ID)
	b.click("#act")
	b.wants("未能确认")
	b.keeps("#subject", demo.Husband().ID)
	b.fill("#subject", child[:6]+" "+child[6:])
	b.click("#act")
	b.wants("尾号 "+child[14:], demo.Wife().ID[14:])
	b.lacks(child, `href="/cases"`)

	b.askFor(demodata.HouseholdRecord)
	b.confirmAs(demo.Wife())
	b.wants("数据时间", "出生日期", "回到本人")
	b.lacks("住址")
	c.Sync(c.t, c.All()...)
	b.open("/accesses")
	b.inspectPhone("acting-accesses")
	b.unfold("details")
	b.wants("人社申请核实", "可以代办", "公安收到 1 次查询，查的是孩子的户籍信息，由您", "在门户代办",
		"您（尾号 "+demo.Wife().ID[14:]+"）为孩子代办")
	b.lacks("我要投诉", "为您代办", "我的", "以您的身份", "***")
	b.inspect("portal-acting-accesses-open")
	b.do(chromedp.EmulateViewport(375, 800))
	for _, path := range []string{"/my-accesses.zip", "/my-accesses.html", "/consents", "/corrections"} {
		if status, body := c.fetch(b, http.MethodGet, path, nil); status != http.StatusOK {
			c.t.Errorf("%s for the child: %d %s", path, status, body)
		}
	}
	b.click("#acting button")
	b.click(`a[href="/accesses"]`)
	b.wants("您为号码尾号 "+child[14:], "在门户代办")
	b.lacks("回到本人")
}

// proveTwoRecords does what a city's app does.
func (c *city) proveTwoRecords() {
	token := c.session(fields{"method": "demo", "subject": demo.Wife().ID})
	marriage := fields{"holder": demodata.Minzheng, "item": demodata.MarriageRecord}
	if r := data[citizen.OwnRecord](c, token, "/records", marriage); !r.Found || time.Since(r.AsOf) > time.Hour {
		c.t.Errorf("under the demo login: %+v", r)
	}
	if _, body := c.call(token, "/corrections", nil); !bytes.Contains(body, []byte("婚姻状况")) {
		c.t.Errorf("the corrections lack their names: %s", body)
	}
	month := exchange.MonthOf(c.Now()) - 1
	records := []fields{marriage, {"holder": demodata.Renshe, "item": demodata.Contributions,
		"fields": []string{"month"},
		"params": fields{"months": exchange.Period{First: month, Last: month}.String()}}}
	challenge := data[struct{ Challenge string }](c, token, "/records/challenge", fields{"records": records}).Challenge
	_, statement := c.call(token, "/records/statement", fields{"challenge": challenge})
	signature := must(gm.Emmansun().Sign(c.wifesKey(), statement))
	for _, request := range records {
		request["challenge"] = challenge
		request["method"] = "key"
		request["signature"] = hex.EncodeToString(signature.ASN1())
		request["certificates"] = string(must(os.ReadFile(c.citizenFile("wife.pem"))))
		if !data[citizen.OwnRecord](c, token, "/records", request).Found {
			c.t.Errorf("%s is not found", request["item"])
		}
		status, body := c.call(token, "/records", request)
		if status != http.StatusForbidden || !bytes.Contains(body, []byte("只能用一次")) {
			c.t.Errorf("a proof's second use: %d %s", status, body)
		}
	}
}
