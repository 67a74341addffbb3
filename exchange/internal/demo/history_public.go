package demo

import (
	"archive/tar"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/public"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
)

// siteDir is where the tour builds the public site.
const siteDir = "site"

// A pastShare is a share request for one field, and the provider's refusal, if any.
type pastShare struct {
	requester, provider exchange.Dept
	item                exchange.Item
	view                string
	purpose             exchange.Purpose
	scenario, refusal   string
}

// planShares has every department answer a share request. The rules already permit those that are granted.
func (h *history) planShares() {
	for i, share := range []pastShare{
		{demodata.Zhujian, demodata.Gongan, demodata.HouseholdRecord, "name:value", demodata.StoryPurpose, "公租房年度复核",
			""},
		{demodata.Gongan, demodata.Minzheng, demodata.MarriageRecord, "marital_status:value", "birth-registration",
			"出生户口补登", ""},
		{demodata.Zhujian, demodata.Renshe, demodata.InsuranceRecord, "status:value", "retirement", "退休提取住房公积金", ""},
		{demodata.Minzheng, demodata.Zhujian, demodata.PropertyRecord, "status:value", "social-subsidy", "低保家庭财产核对",
			""},
		{demodata.Weijian, demodata.Shuiwu, demodata.IncomeCertificate, "taxable_income:value", "social-subsidy",
			"医疗救助对象筛查",
			"收入金额超出履职所需，请改为申请核验收入是否低于标准"},
		{demodata.Minzheng, demodata.Weijian, demodata.BirthCertificate, "child_name:value", "social-subsidy",
			"儿童福利对象摸排",
			"申请未说明具体事项，且涉及未成年人的敏感个人信息"},
	} {
		h.add(h.earlier[i%busyDays], busyHour, func(ctx context.Context) error { return h.answerShare(ctx, share) })
	}
}

func (h *history) answerShare(ctx context.Context, share pastShare) error {
	request, err := h.nodes[share.requester].Components().Publisher.Share(ctx, governance.ShareAct{Kind: "request",
		Document: "虚构函1号",
		Wanted: &governance.CharterGrant{Provider: share.provider, Requester: share.requester, Item: share.item,
			Views: []string{share.view}, Purposes: []exchange.Purpose{share.purpose}, Scenario: share.scenario,
			Basis: "政务数据共享条例 第二十条", From: h.now(), To: h.now().Add(year)}})
	if err != nil {
		return err
	}
	steps := []governance.ShareAct{{Kind: "agree", Document: "虚构函2号"}, {Kind: "provide"}}
	if share.refusal != "" {
		steps = []governance.ShareAct{{Kind: "refuse", Text: share.refusal, Article: "个人信息保护法 第三十四条"}}
	}
	for _, step := range steps {
		if _, err := h.cluster.Client(share.provider).Catalogue(ctx, ""); err != nil { // a read catches up first
			return err
		}
		step.Request = request.ID
		if _, err := h.nodes[share.provider].Components().Publisher.Share(ctx, step); err != nil {
			return err
		}
	}
	return nil
}

// answerTopics has the service centre answer one topic request with a new register item, and refuse another.
func (h *history) answerTopics(ctx context.Context) error {
	officer, err := h.enterConsole(ctx, centre, exchange.SecurityAdmin)
	if err != nil {
		return err
	}
	item, err := h.disclose(ctx, officer)
	if err != nil {
		return err
	}
	token, err := h.enterPortal(ctx, Elder())
	if err != nil {
		return err
	}
	for title, outcome := range map[string]url.Values{
		"办理退休要带哪些材料": {"action": {"answer"}, "answer": {item}},
		"公租房承租人名单":   {"action": {"refuse"}, "article": {"15"}, "reply": {"名单涉及个人隐私，不予公开。"}},
	} {
		topic, err := portalData[citizen.Topic](ctx, h.story, "/topics", token,
			fmt.Sprintf(`{"title": %q, "text": "请予公开。"}`, title))
		if err != nil {
			return err
		}
		for _, form := range []url.Values{{"action": {"accept"}, "title": {title}}, outcome} {
			if _, err := officer.submit(ctx, "/console/disclosures/topics/"+topic.ID, form); err != nil {
				return err
			}
		}
	}
	return nil
}

// disclose has the centre's owner draft a register item, and the reviewer approve it.
func (h *history) disclose(ctx context.Context, reviewer *browser) (id string, err error) {
	author, err := h.enterConsole(ctx, centre, exchange.OwnerAdmin)
	if err != nil {
		return "", err
	}
	draft, err := author.submit(ctx, "/console/disclosures/new", url.Values{"title": {"退休一件事办事指南"},
		"audience": {"社会公众"}, "form": {"政府网站"}, "feedback": {"12345 热线"},
		"until":   {h.now().Add(year).Format(time.DateOnly)},
		"content": {"请带身份证到服务中心办理。户籍和参保信息由部门调取，无需提交。"}})
	if err != nil {
		return "", err
	}
	page, _, err := reviewer.send(ctx, http.MethodGet, draft, "")
	if err != nil {
		return "", err
	}
	revision := regexp.MustCompile(`name="revision" value="(.*?)"`).FindSubmatch(page)
	if revision == nil {
		return "", errors.New("the draft's page has no revision to approve")
	}
	_, err = reviewer.submit(ctx, draft,
		url.Values{"action": {"approve"}, "revision": {string(revision[1])}, "review": {"已核对，同意公开"}})
	return path.Base(draft), err
}

// awaitFigures waits until the public site has a figure for each indicator, at one department or more.
func (s *story) awaitFigures(ctx context.Context, indicators ...public.Indicator) error {
	return poll(ctx, "the public site's figures", func() (bool, error) {
		report, err := s.readIndicators(ctx)
		for _, d := range report.Departments {
			for _, score := range d.Indicators {
				indicators = slices.DeleteFunc(indicators, func(i public.Indicator) bool {
					return i == score.Indicator && score.Total > 0
				})
			}
		}
		return len(indicators) == 0, err
	})
}

func (s *story) readIndicators(ctx context.Context) (report public.Report, err error) {
	var site bytes.Buffer
	if _, err := admin.BuildSite().Call(ctx, s.socket(centre), 0, &site); err != nil {
		return report, err
	}
	for files := tar.NewReader(&site); ; {
		header, err := files.Next()
		if err != nil {
			return report, err
		}
		if header.Name == "indicators.json" {
			err := json.NewDecoder(files).Decode(&report)
			return report, err
		}
	}
}

// buildSite builds the public site, once the nodes have declared their totals for the history.
func (s *story) buildSite(ctx context.Context) error {
	if err := s.awaitFigures(ctx, public.MaterialsSpared, public.Satisfaction); err != nil {
		return err
	}
	s.print("The public site is built from the ledger:")
	_, err := s.command(ctx, centre, "public", "build", "--out", siteDir)
	return err
}
