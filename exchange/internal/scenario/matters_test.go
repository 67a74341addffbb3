package scenario_test

import (
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
)

// mattersSubsidy is a definition of minzheng with one need, whose remaining keys are the argument.
func mattersSubsidy(need string) string {
	return `matter: 000714003000
lead: minzheng
title: {zh: 补贴, en: Subsidy}
purpose: social-subsidy
parties: [{role: applicant, title: {zh: 申请人, en: Applicant}}]
needs:
  - {id: proof, title: {zh: 其他材料, en: Other paper}, parties: [applicant], ` + need + "}\n"
}

func mattersReview(t *testing.T, c *nodetest.Cluster, dept exchange.Dept) []matterfile.Finding {
	t.Helper()
	texts, err := governance.ReadMatters(c.Config(t, dept).Rules)
	if err != nil {
		t.Fatal(err)
	}
	findings, err := admin.ReviewMatters().Call(t.Context(), c.Admin(t, dept), texts)
	if err != nil {
		t.Fatal(err)
	}
	return findings
}

func TestMatters(t *testing.T) {
	t.Parallel()
	c := nodetest.NewWorkday(t)
	c.Start(t, c.All()...)
	c.Ready(t)
	reader := c.Clients[demodata.Gongan]
	if _, err := reader.Matter(t.Context(), demo.StoryMatter); !exchange.Is(err, exchange.NotFound) {
		t.Fatalf("before publication: %v", err)
	}
	leads := []exchange.Dept{demodata.Zhujian, demodata.Weijian, demodata.Renshe}
	c.PublishMatters(t, leads...)

	t.Run("every holder would permit the demo's needs", func(t *testing.T) {
		for _, lead := range leads {
			if findings := mattersReview(t, c, lead); len(findings) > 0 {
				t.Errorf("%s: %+v", lead, findings)
			}
		}
	})
	t.Run("another department pages through them", func(t *testing.T) {
		first, err := reader.Matters(t.Context(), exchange.Page{Limit: 2})
		if err != nil || len(first.Matters) != 2 || first.Matters[0].Matter != demo.RetirementMatter {
			t.Fatalf("%+v, %v", first, err)
		}
		rest, err := reader.Matters(t.Context(), exchange.Page{Limit: 2, Cursor: first.Next})
		if err != nil || len(rest.Matters) != 1 || rest.Next != "" || rest.Matters[0].Lead != demodata.Zhujian {
			t.Fatalf("%+v, %v", rest, err)
		}
	})
	publish := func(text string) error {
		c.WriteMatter(t, demodata.Minzheng, "subsidy.yaml", text)
		c.SignMatters(t, demodata.Minzheng)
		_, err := admin.PublishMatters().Call(t.Context(), c.Admin(t, demodata.Minzheng), admin.None{})
		c.Sync(t, demodata.Gongan)
		return err
	}
	t.Run("publication refuses", func(t *testing.T) {
		for want, text := range map[string]string{
			"subsidy.yaml:7:1: need proof: people are asked to bring household-register, which gongan has as " +
				"population/household-record: use origin: exchange": mattersSubsidy(
				"type: household-register, origin: upload"),
			"use origin: own": mattersSubsidy("type: marriage-certificate, origin: upload"),
			"the exception ended on 2020-01-31": mattersSubsidy(
				"type: household-register, origin: upload, exception: {reason: 补录, until: 2020-01-31}"),
			`no material type "diploma"`: mattersSubsidy("type: diploma, origin: upload"),
			"zhujian already leads": strings.Replace(mattersSubsidy("type: lease, origin: declared"),
				"000714003000", string(demo.StoryMatter), 1),
		} {
			if err := publish(text); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("want %q, got %v", want, err)
			}
		}
		if _, err := reader.Matter(t.Context(), "000714003000"); !exchange.Is(err, exchange.NotFound) {
			t.Errorf("a refused matter is in force: %v", err)
		}
	})
	t.Run("an exception is public", func(t *testing.T) {
		until := nodetest.Now().AddDate(0, 3, 0).Format(time.DateOnly)
		if err := publish(mattersSubsidy(fmt.Sprintf(
			"type: household-register, origin: upload, exception: {reason: 档案尚未补录, until: %s}", until))); err != nil {
			t.Fatal(err)
		}
		status, body := c.Call(t, demodata.Gongan, http.MethodGet, "/api/v1/matters/000714003000", "", nil)
		if want := `"exception":{"reason":"档案尚未补录","until":"` + until + `"}`; !strings.Contains(string(body), want) {
			t.Errorf("%d %s", status, body)
		}
	})
	t.Run("a need without rule and grant is reported, and can be published", func(t *testing.T) {
		before, err := reader.Matter(t.Context(), "000714003000")
		if err != nil {
			t.Fatal(err)
		}
		if err := publish(mattersSubsidy("type: household-register, origin: exchange, holder: gongan, " +
			"item: population/household-record, views: {name: value}, basis: consent")); err != nil {
			t.Fatal(err)
		}
		findings := mattersReview(t, c, demodata.Minzheng)
		if len(findings) != 1 || !findings[0].LacksGrant() || findings[0].Reasons[0].Code != exchange.DenyNoRule {
			t.Errorf("%+v", findings)
		}
		after, err := reader.Matter(t.Context(), "000714003000")
		if err != nil || after.Version <= before.Version || after.Needs[0].Origin != matter.Exchange {
			t.Errorf("%+v, %v", after, err)
		}
		if old, err := reader.MatterAt(t.Context(), "000714003000", before.Version); !reflect.DeepEqual(old, before) {
			t.Errorf("the replaced version: %+v, %v", old, err)
		}
		// Version 1 was signed, and refused.
		if _, err := reader.MatterAt(t.Context(), "000714003000", 1); !exchange.Is(err, exchange.NotFound) {
			t.Errorf("a version that was never published: %v", err)
		}
	})
}
