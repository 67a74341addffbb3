package server_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

func TestErrorsSayWhatToSend(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const notice = `"notice":{"template":"housing","version":1,"hash":"` + leaf + `","lang":"zh-CN"},`
	scope, _, _ := strings.Cut(consent, `"notice"`)
	bodies := map[string]string{"exchanges": question, "authorities": consent,
		"duties": scope + `"statutes":[{"act":"an act","article":"Art. 7","duty":"to verify"}]}`}
	for _, c := range []struct{ route, old, new, pointer, detail string }{
		{"exchanges", `,"mode":"value"`, ``, "/fields/0/mode", "/fields/0/mode is required: send value, mask"},
		{"exchanges", `"field":"spouse_name",`, ``, "/fields/0/field", "/fields/0/field is required"},
		{"exchanges", `"spouse_name"`, `"Spouse Name"`, "/fields/0/field", "is not a field name"},
		{"exchanges", `,"predicate":"age>=18"`, ``, "/fields/1/predicate", "is required in the mode predicate"},
		{"exchanges", `"mode":"predicate"`, `"mode":"value"`, "/fields/1/predicate", "only in the mode predicate"},
		{"exchanges", `"fields":[`, `"fields":[{"field":"spouse_name","mode":"value"},`, "/fields/1", "repeats"},
		{"authorities", `,"mode":"value"`, ``, "/views/0/mode", "/views/0/mode is required"},
		{"authorities", `"item":"civil/marriage-record",`, ``, "/views/0/item", `"class/name"`},
		{"authorities", notice, ``, "/notice", "POST /api/v1/authorities/notice"},
		{"authorities", `"provider":"minzheng",`, ``, "/provider", "the department that holds the records"},
		{"duties", `"maxReads":2,`, ``, "/maxReads", "the number of permitted reads"},
		{"duties", `"notAfter":"2026-12-31T00:00:00Z",`, ``, "/notAfter", "RFC 3339"},
		{"duties", `"act":"an act",`, ``, "/statutes/0/act", "the title of the law"},
		{"duties", `,"duty":"to verify"`, ``, "/statutes/0/duty", "which duty"},
	} {
		w := r.call(t, "POST", "/api/v1/"+c.route, strings.Replace(bodies[c.route], c.old, c.new, 1))
		p := problemOf(t, w)
		if w.Code != http.StatusBadRequest || p.Code != exchange.CodeField || p.Pointer != c.pointer ||
			!strings.Contains(p.Detail, c.detail) {
			t.Errorf("%s without %s: %s", c.route, c.old, w.Body)
		}
	}
}

func TestRemediesNameTheCause(t *testing.T) {
	t.Parallel()
	r := newRig(t, func(c *server.Config) {
		c.AcceptedBases = func(context.Context, exchange.Dept, exchange.Item) []string {
			return []string{"emergency", "statutory_duty (Act 7)"}
		}
	})
	for _, c := range []struct {
		code           exchange.Code
		language, want string
	}{
		{exchange.DenyCase, "en", "register one: that opens the case and clears both reasons"},
		{exchange.DenyNoRule, "en", "The holder lacks a rule"},
		{exchange.DenyBasis, "en", "The rule accepts: emergency, statutory_duty (Act 7)."},
		{exchange.DenyBasis, "zh-CN", "规则接受：emergency、statutory_duty (Act 7)。"},
		{exchange.DenyIncomplete, "en", "searches by name needs the setting wrong_name"},
	} {
		r.answer = refused()
		r.answer.Reasons = []exchange.Reason{{Code: c.code}}
		p := problemOf(t, r.call(t, "POST", "/api/v1/exchanges", question, "Accept-Language", c.language))
		if !strings.Contains(p.Reasons[0].Remedy, c.want) || p.Hint != p.Reasons[0].Remedy {
			t.Errorf("%s: hint %q, reasons %+v", c.code, p.Hint, p.Reasons)
		}
	}
}
