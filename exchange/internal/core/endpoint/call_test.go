package endpoint_test

import (
	"cmp"
	"errors"
	"strings"
	"testing"

	"golang.org/x/text/encoding/simplifiedchinese"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/endpoint"
)

func inGBK(text string) string {
	encoded, _ := simplifiedchinese.GB18030.NewEncoder().String(text)
	return encoded
}

func usualHeaders() endpoint.Headers {
	return endpoint.Headers{"Xinqiao-Operator": {"op-1"}, "Xinqiao-Case": {"ZJ-1"}}
}

func read(e *endpoint.Endpoint, contentType, body string, h endpoint.Headers) (*endpoint.Call, exchange.Question,
	error) {
	c := e.NewCall()
	if err := cmp.Or(c.ReadBody([]byte(body), contentType), c.ReadHeaders(h)); err != nil {
		return c, exchange.Question{}, err
	}
	q, err := c.Question(c.Subject(exchange.Synthetic), exchange.Synthetic)
	return c, q, err
}

func TestCallsAreRead(t *testing.T) {
	t.Parallel()
	const (
		json = `{"method":"query","sfzh":"{subject}","xm":"{subject.name}"}`
		form = `type=1&sfzh={subject}&xm={subject.name}`
		name = "张镕"
	)
	body := strings.NewReplacer("{subject}", person, "{subject.name}", name).Replace
	operation := soap(`<q:get xmlns:q="urn:old"><q:arg>{subject}</q:arg><q:arg>{subject.name}</q:arg></q:get>`)
	nested := soap(`<get><xml><![CDATA[<r id="{subject}"><xm>{subject.name}</xm></r>]]></xml></get>`)
	for what, test := range map[string]struct{ template, encoding, contentType, body string }{
		"JSON": {json, "", "application/json", body(json)},
		"other order, extras": {json, "", "", body("\ufeff" +
			`{"xm":" {subject.name}","t":5,"sfzh":{subject},"method":"query"}`)},
		"full-width digits": {json, "", "", strings.Replace(body(json), "1101", "１１０１", 1)},
		"GBK, configured":   {json, "gbk", "text/plain", inGBK(body(json))},
		"GBK, declared":     {json, "", "application/json; charset=GBK", inGBK(body(json))},
		"GBK called UTF-8":  {json, "gbk", "application/json; charset=utf-8", inGBK(body(json))},
		"UTF-8 after all":   {json, "gbk", "application/json; charset=utf-8", body(json)},
		"form":              {form, "", "", "sfzh=" + person + "&xm=%E5%BC%A0%E9%95%95&type=1\r\n"},
		"form in GBK":       {form, "gbk", "", "sfzh=" + person + "&xm=%D5%C5%E9F&type=1"},
		"form in UTF-8": {form, "gbk", "text/plain; charset=UTF-8", "sfzh=" + person +
			"&xm=%E5%BC%A0%E9%95%95&type=1"},
		"JSON in a form": {`data=` + json, "", "", "data=" + body(json)},
		"SOAP":           {operation, "", "text/xml", body(strings.ReplaceAll(operation, "q:", ""))},
		"XML in SOAP, escaped": {nested, "", "",
			body(soap(`<get><xml>&lt;r id="{subject}">&lt;xm>{subject.name}&lt;/xm>&lt;/r></xml></get>`))},
		"XML that declares GBK": {operation, "", "",
			inGBK(`<?xml version="1.0" encoding="GB2312"?>` + body(operation))},
	} {
		e := mustNew(t, request(test.template), func(c *exchange.Endpoint) { c.Encoding = test.encoding })
		_, q, err := read(e, test.contentType, test.body, usualHeaders())
		if err != nil || q.Subject.ID != person || q.SubjectName != name || q.Operator != "op-1" || q.Case != "ZJ-1" {
			t.Errorf("%s: %v, name %q, operator %q, case %q", what, err, q.SubjectName, q.Operator, q.Case)
		}
	}
}

func TestChineseCaseNumberInAHeader(t *testing.T) {
	t.Parallel()
	e := mustNew(t, request(`id={subject}`))
	for _, sent := range []string{"住〔2027〕1号", "住[2027]1号", inGBK("住〔2027〕1号"), "%E4%BD%8F%5B2027%5D1%E5%8F%B7"} {
		h := endpoint.Headers{"Xinqiao-Operator": {"op-1"}, "Xinqiao-Case": {sent}}
		if _, q, err := read(e, "", "id="+person, h); err != nil || q.Case != "住〔2027〕1号" {
			t.Errorf("%q gives %q: %v", sent, q.Case, err)
		}
	}
}

func TestParametersAndExpectedValues(t *testing.T) {
	t.Parallel()
	e := mustNew(t, request(`id={subject}&from={param.months.first:yyyyMM}`+
		`&to={param.months.last:yyyyMM}&s={expect.status}`),
		fields(exchange.EndpointField{Field: "status", Mode: exchange.Compare}),
		func(c *exchange.Endpoint) { c.Params = exchange.Params{"year": "2025"} })
	values := map[string]string{"subject": person, "operator": "op-1", "case": "ZJ-1",
		"param.months":  "2024-01/2025-12",
		"expect.status": "a&b"}
	headers, body, err := e.Sample(values)
	if want := "id=" + person + "&from=202401&to=202512&s=a%26b"; err != nil || string(body) != want {
		t.Fatalf("sample %s: %v", body, err)
	}
	_, q, err := read(e, "", string(body), headers)
	if err != nil || q.Params["months"] != "2024-01/2025-12" || q.Params["year"] != "2025" ||
		q.Expect["status"] != "a&b" {
		t.Errorf("%v, %v, %v", err, q.Params, q.Expect)
	}
	if duty := e.Duty(q); duty.Params[q.Item]["months"] != "2024-01/2025-12" || len(duty.Views) != 1 {
		t.Errorf("the duty does not cover the request: %+v", duty)
	}
	if _, _, err := read(e, "", strings.Replace(string(body), "202401", "2024", 1), headers); err == nil ||
		!strings.Contains(err.Error(), "does not have the format yyyyMM") {
		t.Errorf("a year for a month: %v", err)
	}
}

func TestBadCallsNameTheValue(t *testing.T) {
	t.Parallel()
	e := mustNew(t, request(`{"op":"marriage","n":"{echo.n}","jbr":"{operator}",`+
		`"list":[{"id":"{subject}","xm":"{subject.name}"}]}`),
		responses(`{"n":{echo.n},"a":"{status}","b":"{since}"}`, `{"code":1}`))
	const good = `{"op":"marriage","n":7,"jbr":"op-1","list":[{"id":"` + person + `","xm":"张三"}]}`
	if _, _, err := read(e, "", good, usualHeaders()); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ old, new, header, value, pointer, want string }{
		{old: `"id"`, new: `"ID"`, pointer: "/list/0/id",
			want: "the subject's number is missing: send it at /list/0/id"},
		{old: person, new: person[:17], pointer: "/list/0/id", want: "does not have 18 characters"},
		{old: `"` + person + `"`, new: `1.1010119900307E17`, pointer: "/list/0/id",
			want: "the subject's number at /list/0/id"},
		{old: `"` + person + `"`, new: `["` + person + `"]`, pointer: "/list/0/id", want: "not one single value"},
		{old: "张三", new: " ", pointer: "/list/0/xm", want: "the subject's name is missing"},
		{old: "张三", new: "张?", pointer: "/list/0/xm", want: "question mark"},
		{old: "张三", new: inGBK("张三"), want: "set encoding: gbk"},
		{old: "marriage", new: "death", pointer: "/op", want: "not the one in the request template"},
		{old: "}]", new: `},{"id":"x"}]`, pointer: "/list", want: "one call for each subject"},
		{old: `"n":7`, new: `"n":7,"n":8`, want: "two fields of one name"},
		{old: `"n":7`, new: `"n":"7}"`, pointer: "/n", want: "cannot be repeated"},
		{old: "}]}", new: "}]", want: "cannot be read as JSON"},
		{old: "op-1", new: "op-2", pointer: "/jbr", want: "differs from the one in the header Xinqiao-Operator"},
		{old: "op-1", header: "Xinqiao-Operator", pointer: "/jbr",
			want: "at /jbr in the body, or in the header Xinqiao-Operator"},
		{old: "op-1", header: "Xinqiao-Operator", value: "张三", want: "not the person's name"},
		{header: "Xinqiao-Case", want: "the case is missing: send it in the header Xinqiao-Case"},
		{header: "Xinqiao-Case", value: "<1>", want: "the case in the header Xinqiao-Case is not valid"},
		{header: "Xinqiao-Authority", value: consent, want: "registers a statutory duty"},
		{header: "Xinqiao-Supervisor", value: "op-1", want: "the supervisor in the header Xinqiao-Supervisor"},
	} {
		headers := usualHeaders()
		headers[test.header] = []string{test.value}
		_, _, err := read(e, "", strings.Replace(good, test.old, test.new, 1), headers)
		var got *exchange.Error
		if !errors.As(err, &got) || got.Kind != exchange.Invalid || got.Pointer != test.pointer ||
			!strings.Contains(got.Msg, test.want) || strings.Contains(got.Msg, person[:14]) {
			t.Errorf("got %v, want %q at %q", err, test.want, test.pointer)
		}
	}
}

// FuzzReadCall checks that a call is either refused as invalid or yields a valid request.
func FuzzReadCall(f *testing.F) {
	var endpoints []*endpoint.Endpoint
	for _, text := range []string{`{"a":[{"id":"{subject}"}],"c":"{case}"}`, `d={"id":"{subject}"}&c={case}&t=1`,
		soap(`<get c="{case}"><x><![CDATA[<id>{subject}</id>]]></x></get>`)} {
		endpoints = append(endpoints, mustNew(f, request(text), gbk))
		f.Add(strings.NewReplacer("{subject}", person, "{case}", "ZJ-1").Replace(text), "text/xml; charset=utf-8",
			"op-1")
	}
	f.Fuzz(func(t *testing.T, body, contentType, operator string) {
		for _, e := range endpoints {
			_, q, err := read(e, contentType, body, endpoint.Headers{"Xinqiao-Operator": {operator}})
			if err == nil && q.Check(exchange.Synthetic) != nil || err != nil && !exchange.Is(err, exchange.Invalid) {
				t.Fatalf("%v: %v", q, err)
			}
		}
	})
}
