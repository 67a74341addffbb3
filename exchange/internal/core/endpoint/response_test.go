package endpoint_test

import (
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/document"
	"xinqiao/exchange/internal/core/endpoint"
)

func disclosed(status, since string) []exchange.Disclosed {
	return []exchange.Disclosed{{View: value("status").View(), Value: status},
		{View: value("since").View(), Value: since}}
}

func record(status, since string) exchange.Answer {
	return exchange.Answer{ID: consent, Outcome: exchange.Allowed, Fields: disclosed(status, since)}
}

func list(rows ...[]exchange.Disclosed) exchange.Answer {
	a := exchange.Answer{Outcome: exchange.Allowed, Rows: []exchange.Row{}}
	for _, row := range rows {
		a.Rows = append(a.Rows, exchange.Row{Fields: row})
	}
	return a
}

func TestResponses(t *testing.T) {
	t.Parallel()
	const (
		json     = `{"code": 0, "data": {"a": "{status}", "b": {since:yyyyMMdd}}}`
		jsonList = `{"n":{rows.count},"pages":[{"rows":[{"a":"{status}","b":["{since}"]}]}]}`
		xml      = `<r><a k="1">{status}</a><b at='{since:yyyy年MM月dd日}'/></r>`
		xmlList  = `<r><row xq-repeat="rows" a="{status}"><b>{since}</b></row></r>`
		nested   = `<r><![CDATA[{"a":"{status}","b":"{since}"}]]></r>`
		form     = `ok=1&a={status}&b={since:yyyyMMdd}`
		hostile  = `"<&]]>,{since}`
	)
	two := list(disclosed("甲", "2017-05-20"), disclosed("乙", ""))
	for _, test := range []struct {
		template, encoding string
		answer             exchange.Answer
		want               string // in UTF-8, or a part of the error
	}{
		{json, "", record("已婚", "2017-05-20"), `{"code": 0, "data": {"a": "已婚", "b": 20170520}}`},
		{json, "", record("", ""), `{"code": 0, "data": {"a": null, "b": null}}`},
		{json, "", record(hostile, ""), `{"code": 0, "data": {"a": "\"\u003c\u0026]]\u003e,{since}", "b": null}}`},
		{json, "gbk", record("镕𠮷€", ""), `{"code": 0, "data": {"a": "镕\ud842\udfb7\u20ac", "b": null}}`},
		{json, "gbk", record("䶮ǹ\ue863·", ""), `{"code": 0, "data": {"a": "\u4dae\u01f9\ue863·", "b": null}}`},
		{json, "gb2312", record("朱镕·", ""), `{"code": 0, "data": {"a": "朱\u9555\u00b7", "b": null}}`},
		{json, "gb18030", record("𠮷", ""), `{"code": 0, "data": {"a": "𠮷", "b": null}}`},
		{json, "", record("已婚", "2017年"), "the value of {since} does not fit"},
		{json, "", two, "the item is a list"},
		{json, "", exchange.Answer{Outcome: exchange.Allowed}, "lacks the field status"},
		{`{"a":{status},"b":"{since}"}`, "", record(`1,"x":2`, ""), "the value of {status} does not fit"},
		{`{"a":"{status}","b":"{since}"}`, "", record("", ""), "would look like that for no record"},
		{jsonList, "", two, `{"n":2,"pages":[{"rows":[{"a":"甲","b":["2017-05-20"]},{"a":"乙","b":[null]}]}]}`},
		{jsonList, "", list(), `{"n":0,"pages":[{"rows":[]}]}`},
		{jsonList, "", record("甲", ""), `{"n":1,"pages":[{"rows":[{"a":"甲","b":[null]}]}]}`},
		{xml, "", record(hostile, "2017-05-20"),
			`<r><a k="1">&#34;&lt;&amp;]]&gt;,{since}</a><b at='2017年05月20日'/></r>`},
		{xml, "", record("", ""), `<r><b/></r>`},
		{xml, "gbk", record("𠮷", ""), `<r><a k="1">&#x20BB7;</a><b/></r>`},
		{xml, "", record("\x01", ""), "the value of {status} does not fit"},
		{xmlList, "", two, `<r><row a="甲"><b>2017-05-20</b></row><row a="乙"></row></r>`},
		{xmlList, "", list(), `<r></r>`},
		{nested, "", record("]]>", ""), `<r><![CDATA[{"a":"]]\u003e","b":null}]]></r>`},
		{form, "gbk", record("已婚&b=1", ""), `ok=1&a=%D2%D1%BB%E9%26b%3D1`},
		{form, "gbk", record("𠮷", ""), "the value of {status} does not fit"},
	} {
		none := map[byte]string{'{': `{}`, '<': `<none/>`, 'o': `ok=0`}[test.template[0]]
		e := mustNew(t, responses(test.template, none), func(c *exchange.Endpoint) { c.Encoding = test.encoding })
		m, err := e.NewCall().Respond(test.answer)
		want := test.want
		if test.encoding != "" {
			want = inGBK(want)
		}
		if err == nil && string(m.Body) != want || err != nil && !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s:\n got %s, %v\nwant %s", test.template, m.Body, err, test.want)
		}
	}
}

func TestTruthsAndEchoes(t *testing.T) {
	t.Parallel()
	none := exchange.EndpointField{Field: "status", Mode: exchange.Predicate, Predicate: "count(status)<=0", As: "none"}
	e := mustNew(t, fields(value("status"), none), request(`{"id":"{subject}","n":"{echo.n}"}`),
		responses(`[{"n":"{echo.n}","none":{none},"word":"{none:是/否}","rows":["{status}"]}]`,
			`{"id":"{subject}","n":"{echo.n}","x":"{exchange.id}"}`))
	c, _, err := read(e, "", `{"id":"`+person+`","n":" 007"}`, usualHeaders())
	if err != nil {
		t.Fatal(err)
	}
	a := list(disclosed("甲", ""), disclosed("乙", ""))
	a.Fields = []exchange.Disclosed{{View: none.View(), Holds: false}}
	if m, err := c.Respond(a); string(m.Body) != `[{"n":" 007","none":false,"word":"否","rows":["甲","乙"]}]` {
		t.Errorf("%s: %v", m.Body, err)
	}
	a.Outcome = exchange.NoRecord
	a.ID = consent
	if m, err := c.Respond(a); string(m.Body) != `{"id":"`+person+`","n":" 007","x":"`+consent+`"}` {
		t.Errorf("%s: %v", m.Body, err)
	}
}

func TestFailures(t *testing.T) {
	t.Parallel()
	const body = `<r a="{status}">{since}</r>`
	soap12 := strings.NewReplacer("http://schemas.xmlsoap.org/soap/envelope/",
		"http://www.w3.org/2003/05/soap-envelope")
	json := responses(`{"code":0,"a":"{status}","b":"{since}"}`, `{"code":1}`)
	denial := endpoint.Failure{Status: 403, Code: exchange.DenyWithdrawn, Message: "已撤回 <&>"}
	for _, test := range []struct {
		e                 *endpoint.Endpoint
		status            int
		contentType, want string
	}{
		{mustNew(t, json), 403, "text/plain; charset=utf-8", "XQ-DENY-WITHDRAWN: 已撤回 <&>\n"},
		{mustNew(t, json, gbk), 403, "text/plain; charset=GBK", inGBK("已撤回")},
		{mustNew(t, json, failure(`{"code":9,"s":{error.status},"c":"{error.code}"}`, "/code")), 403,
			"application/json", `{"code":9,"s":403,"c":"XQ-DENY-WITHDRAWN"}`},
		{mustNew(t, responses(soap(body), soap(`<none/>`))), 500, "text/xml; charset=utf-8",
			"soap:Client</faultcode><faultstring>XQ-DENY-WITHDRAWN: 已撤回 &lt;&amp;&gt;<"},
		{mustNew(t, responses(soap12.Replace(soap(body)), soap12.Replace(soap(`<none/>`))), gbk), 400,
			"application/soap+xml; charset=GBK", inGBK("已撤回")},
		{mustNew(t, responses(soap(body), soap(`<none/>`)),
			failure(soap(`<s:Fault><c>{error.code}</c></s:Fault>`), "")),
			500, "text/xml; charset=utf-8", "<c>XQ-DENY-WITHDRAWN</c>"},
	} {
		status, m := test.e.NewCall().Fail(denial)
		if status != test.status || m.ContentType != test.contentType || !strings.Contains(string(m.Body), test.want) {
			t.Errorf("got %d %s %s, want %d %s with %s", status, m.ContentType, m.Body, test.status, test.contentType,
				test.want)
		}
	}
}

// FuzzTemplates checks that no text makes the parsers fail, and that no value changes the shape of a response.
func FuzzTemplates(f *testing.F) {
	f.Add(`{"a":[{"s":"{status}"}],"n":{rows.count}}`, `{}`, `{"id":"{subject}"}`, `"],"x":["`, false)
	f.Add(soap(`<r xq-repeat="rows" a='{status}'><![CDATA[{"s":"{status}"}]]></r>`), soap(`<r/>`),
		`<a><b>{subject}</b><b>1</b></a>`, `]]></r>𠮷`, true)
	f.Add(`a={status}&d=<x>{status}</x>`, `a=`, `id={subject}&t=1`, "&b=%", true)
	f.Fuzz(func(t *testing.T, allowed, noRecord, call, status string, inGBK bool) {
		c := config(fields(value("status")), request(call), responses(allowed, noRecord))
		if inGBK {
			gbk(&c)
		}
		e, err := endpoint.New(c)
		if err != nil || !e.HasTemplates() || strings.Trim(status, "\ufeff \t\r\n") == "" ||
			strings.ContainsAny(strings.Trim(status, "\ufeff \t\r\n")[:1], "{[<") { // it would be read as a document
			return
		}
		paths := func(status string) (count int, ok bool) {
			m, err := e.NewCall().Respond(record(status, ""))
			if err != nil {
				return 0, false
			}
			parse := document.Parse
			if strings.Contains(m.ContentType, "form") {
				parse = document.ParseForm
			}
			_, charset, _ := strings.Cut(m.ContentType, "charset=")
			v, err := parse(m.Body, charset)
			if err != nil && status != "1" {
				t.Fatalf("%q is malformed: %v", m.Body, err)
			}
			return len(v.Shape().Texts), err == nil
		}
		if want, ok := paths("1"); ok {
			if got, ok := paths(status); ok && got != want {
				t.Fatalf("the response has %d values, want %d", got, want)
			}
		}
	})
}
