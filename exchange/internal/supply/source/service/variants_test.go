package service_test

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/internal/supply/source/service"
)

// mapped is a service with one item, of the fields status, date and note. Lookups are about the wife.
type mapped struct {
	t       *testing.T
	sources map[string]department.Config
	item    exchange.CatalogueItem
}

// newMapped configures the item with the given YAML keys, and the service with serviceKeys.
func newMapped(t *testing.T, h http.HandlerFunc, serviceKeys, itemKeys string) *mapped {
	t.Helper()
	srv := httptest.NewServer(h)
	t.Cleanup(srv.Close)
	for key, value := range map[string]string{"path": `"/{subject}"`, "subject": "/id", "record": "/data",
		"none": `{/code: "1"}`, "fields": "{status: /status, date: /date, note: /note}"} {
		if !strings.Contains(itemKeys, key+": ") && !strings.Contains(itemKeys, key+"_omitted") {
			itemKeys = key + ": " + value + ", " + itemKeys
		}
	}
	var c department.Config
	text := fmt.Sprintf("service: {url: %q, plain_http: true, items: {%s: {about: person, %s}}, %s}",
		srv.URL, Marriage, itemKeys, serviceKeys)
	if err := yaml.UnmarshalWithOptions([]byte(text), &c, yaml.Strict()); err != nil {
		t.Fatal(err)
	}
	return &mapped{t, map[string]department.Config{"s": c}, exchange.CatalogueItem{Item: Marriage, Holder: "minzheng",
		NameField: "note", Fields: []exchange.CatalogueField{{Name: "status", Title: "婚姻状况", Type: "code"},
			{Name: "date", Type: "date"}, {Name: "note", Title: "姓名", Type: "text"}}}}
}

func (m *mapped) try(r service.TrialRequest) (service.Trial, error) {
	r.Item, r.ID, r.ShowValues = Marriage, Wife().ID, true
	return department.Try(m.t.Context(), m.sources, source.Office{Items: []exchange.CatalogueItem{m.item}, Clock: Now},
		r)
}

// result returns the converted rows, "no_record", or the error.
func (m *mapped) result(r service.TrialRequest) string {
	m.t.Helper()
	trial, err := m.try(r)
	if err != nil {
		m.t.Fatal(err)
	} else if trial.Outcome != service.TrialRecord {
		return strings.TrimSpace(string(trial.Outcome) + " " + trial.Error)
	}
	var rows []string
	for _, row := range trial.Rows {
		rows = append(rows, row[0].Value+"|"+row[1].Value+"|"+row[2].Value)
	}
	return strings.Join(rows, " ")
}

func responding(status int, contentType, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", contentType)
		w.WriteHeader(status)
		_, _ = io.WriteString(w, strings.ReplaceAll(body, "@ID", Wife().ID))
	}
}

func gzipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = io.WriteString(w, strings.ReplaceAll(text, "@ID", Wife().ID))
	_ = w.Close()
	return b.String()
}

func TestServiceVariants(t *testing.T) {
	t.Parallel()
	const (
		record = `{"id":"@ID","status":"20","date":"2017-05-20","note":"离异"}`
		plain  = `{"data":` + record + `}`
		want   = "20|2017-05-20|离异"
	)
	with := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(plain) }
	gbk := with("离异", "\xc0\xeb\xd2\xec")
	xml := "<r><id>" + Wife().ID + "</id><status>20</status><date>2017/5/20</date><note>\n 离异\n</note></r>"
	for name, c := range map[string]struct{ contentType, body, service, item, want string }{
		"text/plain":     {"text/plain", plain, "", "", want},
		"hal+json":       {"application/hal+json;charset=utf8", plain, "", "", want},
		"malformed type": {"json; charset", plain, "", "", want},
		"BOM":            {"", "\ufeff" + plain, "", "", want},
		"gzip":           {"", gzipped(plain), "", "", want},
		"too much gzip":  {"", gzipped(strings.Repeat(" ", 5<<20) + plain), "", "", "larger than 4 MiB"},
		"declared GBK":   {"application/json; charset=GBK", gbk, "", "", want},
		"configured GBK": {"application/json; charset=UTF-8", gbk, "encoding: gbk", "", want},
		"undeclared GBK": {"", gbk, "", "", "set encoding: gbk"},
		"numbers":        {"", with(`"20"`, "20", `"2017-05-20"`, "20170520", `"@ID"`, "@ID"), "", "", want},
		"boolean":        {"", with(`"20"`, "true"), "", "codes: {status: {true: 20}}", want},
		"milliseconds":   {"", with(`"2017-05-20"`, "1495209600000"), "", "milliseconds: [date]", want},
		"unstated time":  {"", with(`"2017-05-20"`, "1495209600000"), "", "", "not a date"},
		"omitted null":   {"", with(`,"note":"离异"`, ""), "", "optional: [note]", "20|2017-05-20|"},
		"unstated null":  {"", with(`,"note":"离异"`, ""), "", "", "under optional"},
		"extra member":   {"", with(`"id"`, `"x":[{}],"id"`), "", `ignore: ["*"]`, want},
		"list value": {"", with(`"离异"`, `["a","b"]`), "", "fields: {status: /status, date: /date, note: /note/*}",
			"20|2017-05-20|a、b"},
		"JSON in a string": {"", `{"data":` + strconv.Quote("["+record+"]") + `}`, "", "", want},
		"all in a string":  {"", strconv.Quote(plain), "", "", want},
		"bare list":        {"", "[" + record + "]", "", `record: ""`, want},
		"XML":              {"text/xml", xml, "", "record: /r", want},
		"base64 XML": {"", "<a>" + base64.StdEncoding.EncodeToString([]byte(xml)) + "</a>", "", "record: /a/r",
			want},
		"no identifier":       {"", with(`"id":"@ID",`, ""), "", "subject_omitted: true", want},
		"unstated identifier": {"", with(`"id":"@ID",`, ""), "", "", "not the requested one"},
		"blank record": {"", `{"data":{}}`, "", "subject_omitted: true, optional: [status, date, note]",
			"has no value"},
		"two records": {"", `{"data":[` + record + "," + record + `]}`, "", "", "several records"},
	} {
		got := newMapped(t, responding(200, c.contentType, c.body), c.service, c.item).result(service.TrialRequest{})
		if got != c.want && (!strings.HasPrefix(got, "failed") || !strings.Contains(got, c.want)) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// TestNoRecordIsStated takes responses that mean "no record", and changes each in every way that makes it a failure.
func TestNoRecordIsStated(t *testing.T) {
	t.Parallel()
	const envelope = "<Envelope><Body><r><code>1</code></r></Body></Envelope>"
	for _, c := range []struct{ body, keys string }{
		{`{"code":1}`, ""},
		{gzipped(`{"code":1}`), ""},
		{`[]`, `none: {"": "[]"}`},
		{`{"code":0}`, `none: {/code: 0, /data: (absent)}`},
		{`{"data":"{\"list\":[]}"}`, `none: {/data/list: "[]"}`},
		{envelope, "none: {/Envelope/Body/r/code: 1}"},
	} {
		var handler atomic.Value
		m := newMapped(t, func(w http.ResponseWriter, r *http.Request) { handler.Load().(http.HandlerFunc)(w, r) }, "",
			c.keys)
		check := func(what string, h http.HandlerFunc, none bool) {
			handler.Store(h)
			if got := m.result(service.TrialRequest{}); (got == "no_record") != none {
				t.Errorf("%q, %s: %s", c.body, what, got)
			}
		}
		for _, status := range []int{200, 404, 202, 204, 206, 302, 400, 401, 403, 408, 429, 500, 503} {
			check(fmt.Sprint("status ", status), responding(status, "application/problem+json", c.body),
				status == 200 || status == 404)
		}
		for n := range len(c.body) {
			check(fmt.Sprint("cut at ", n), responding(200, "", c.body[:n]), false)
		}
		for _, body := range []string{"null", `""`, "{}", " ", "<html><body>1</body></html>", `{"code":500}`,
			`{"data":""}`, `{"data":"{\"list\":["}`, `{"code":0,"Data":[{}]}`, c.body + "x",
			strings.Replace(envelope, "<r>", "<Fault/><r>", 1)} {
			check(body, responding(200, "", body), false)
		}
		check("a broken connection", func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", strconv.Itoa(len(c.body)+1))
			_, _ = io.WriteString(w, c.body)
		}, false)
	}
}

func TestServicePaging(t *testing.T) {
	t.Parallel()
	// page has one row for each letter of rows.
	page := func(rows, rest string) string {
		var list []string
		for _, status := range rows {
			list = append(list, fmt.Sprintf(`{"id":"@ID","status":"%c","date":null,"note":null}`, status))
		}
		return `{"data":[` + strings.Join(list, ",") + "]" + rest + "}"
	}
	const (
		byTotal  = `path: "/{subject}?p={page.number}", paging: {first: 0, total: /n}`
		byOffset = `path: "/{subject}?p={page.offset}", paging: {last: {/more: false}}`
		byCursor = `path: "/{subject}?p={page.cursor}", paging: {cursor: /next, last: {/next: "null"}}`
		all      = "a|| b|| c||"
	)
	type pages map[string]string
	for _, c := range []struct {
		keys  string
		pages pages
		want  string
	}{
		{byTotal, pages{"0": page("ab", `,"n":3`), "1": page("c", `,"n":"3"`)}, all},
		{byOffset, pages{"0": page("ab", `,"more":true`), "2": page("c", `,"more":false`)}, all},
		{byCursor, pages{"": page("a", `,"next":"x&y"`), "x&y": page("bc", `,"next":null`)}, all},
		{`path: "/{subject}?p={page.offset}", paging: {last: {/data: "[]"}}`,
			pages{"0": page("abc", ""), "3": page("", "")}, all},
		{byTotal, pages{"0": page("", `,"n":0`)}, "no_record"},
		{byOffset, pages{"0": page("", "")}, "no_record"},
		{byTotal, pages{"0": page("", `,"n":3`)}, "announces more rows"},
		{byOffset, pages{"0": page("", `,"more":true`)}, "announces more rows"},
		{byCursor, pages{"": page("", `,"next":"x"`)}, "announces more rows"},
		{byTotal, pages{"0": page("ab", `,"n":3`), "1": page("", `,"n":3`)}, "is empty"},
		{byTotal, pages{"0": page("ab", `,"n":3`)}, "body is empty"},
		{byTotal, pages{"0": page("ab", `,"n":4`), "1": page("ab", `,"n":4`)}, "repeats a row"},
		{byTotal, pages{"0": page("ab", `,"n":4`), "1": page("c", `,"n":3`)}, "contradicts"},
		{byTotal, pages{"0": page("ab", `,"n":1`)}, "contradicts"},
		{byTotal, pages{"0": page("ab", "")}, "no number"},
		{byTotal, pages{"0": page("a", `,"n":10001`)}, "more rows than"},
		{byCursor, pages{"": page("a", "")}, "cannot be requested"},
		{"paging: {total: /n}", pages{"": page("a", `,"n":2`)}, "cannot be requested"},
	} {
		m := newMapped(t, func(w http.ResponseWriter, r *http.Request) {
			responding(200, "", c.pages[r.FormValue("p")])(w, r)
		}, "", `none: {/data: "[]"}, `+c.keys)
		m.item.Rows = &exchange.RowSpec{Key: "status", Max: 9}
		got := m.result(service.TrialRequest{})
		if got != c.want && (!strings.HasPrefix(got, "failed") || !strings.Contains(got, c.want)) {
			t.Errorf("%s, %v: got %q, want %q", c.keys, c.pages, got, c.want)
		}
	}
}

func TestServiceRequests(t *testing.T) {
	t.Parallel()
	secret := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(secret, []byte("\ufeffk<\"\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const form = "POST application/x-www-form-urlencoded; charset="
	inner := `embed: {q: '<q k="{secret.key}">{subject.name}</q>'}, `
	for _, c := range [][3]string{
		{"", `method: put, headers: {content-type: a/b}, body: '{"y": {param.year}, "k": "{secret.key}"}'`,
			`PUT a/b {"y": 2024, "k": "k\u003c\""}`},
		{"", `form: {a: "{param.year.first}", b: "{param.year.last:yyyyMMdd}", c: 007}`,
			form + "utf-8 a=2024-01&b=20241231&c=007"},
		{"encoding: gbk", `form: {n: "{subject.name}"}`, form + "GBK n=%C0%EB%26"},
		{"", inner + "body: '<a>{embed.q}</a>'",
			"POST text/xml; charset=utf-8 <a>&lt;q k=&#34;k&amp;lt;&amp;#34;&#34;&gt;离&amp;amp;&lt;/q&gt;</a>"},
		{"", inner + `body: '<a xmlns="http://www.w3.org/2003/05/soap-envelope">{embed.q:base64}</a>'`,
			`POST application/soap+xml; charset=utf-8 <a xmlns="http://www.w3.org/2003/05/soap-envelope">` +
				base64.StdEncoding.EncodeToString([]byte(`<q k="k&lt;&#34;">离&amp;</q>`)) + "</a>"},
	} {
		var got atomic.Value
		m := newMapped(t, func(_ http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			got.Store(fmt.Sprintf("%s %s %s %s", r.Header.Get("X-Key"), r.Method,
				strings.Join(r.Header.Values("Content-Type"), ","), body))
		}, fmt.Sprintf(`secrets: {key: {file: %q}}, headers: {X-Key: "={secret.key}"}, %s`, secret, c[0]), c[1])
		m.item.Params = []exchange.Param{{Name: "year", Type: exchange.ParamYear, Field: "date"}}
		m.result(service.TrialRequest{Name: "离&", Params: exchange.Params{"year": "2024"}})
		if want := `=k<" ` + c[2]; got.Load() != want {
			t.Errorf("got  %v\nwant %s", got.Load(), want)
		}
	}
}

// TestServiceByName checks that a misspelt or missing name never gives "no record".
func TestServiceByName(t *testing.T) {
	t.Parallel()
	const path = `path: "/{subject}?n={subject.name}"`
	for _, c := range [][4]string{
		{path, "张三", `{"code":1}`, "XQ-DENY-DATA-INCOMPLETE"},
		{path + ", wrong_name: {/code: 2}", "", `{"code":1}`, "XQ-DENY-IDENTITY"},
		{path + ", wrong_name: {/code: 2}", "张三", `{"code":2}`, "XQ-DENY-IDENTITY"},
		{path + ", wrong_name: {/code: 2}", "张三", `{"code":1}`, "no_record"},
	} {
		got := newMapped(t, responding(200, "", c[2]), "", c[0]).result(service.TrialRequest{Name: c[1]})
		if !strings.HasPrefix(strings.TrimPrefix(got, "failed "), c[3]) {
			t.Errorf("%q: %s", c, got)
		}
	}
	m := newMapped(t, func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, "", path)
	if got := m.result(service.TrialRequest{Name: "canary"}); strings.Contains(got, "canary") {
		t.Errorf("the error quotes the URL: %s", got)
	}
}

// TestServiceIgnoringTheSubject checks that the probe notices a service that gives everybody the same record.
func TestServiceIgnoringTheSubject(t *testing.T) {
	t.Parallel()
	m := newMapped(t, responding(200, "", `{"data":{"status":1,"date":null,"note":null}}`), "", "subject_omitted: true")
	var d department.Sources
	t.Cleanup(func() { _ = d.Close() })
	err := d.Attach("s", m.sources["s"], source.Office{Items: []exchange.CatalogueItem{m.item}, Clock: time.Now})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Probe(t.Context()); !errors.Is(err, source.ErrResponse) {
		t.Error(err)
	}
}

func TestServiceSettingsRefused(t *testing.T) {
	t.Parallel()
	for _, c := range [][3]string{
		{"encoding: big5", "", "encoding must be"},
		{"secrets: {key: null}", "", "secrets.key"},
		{`headers: {X-Id: "{subject}"}`, "", "{subject} is not a placeholder"},
		{"gateway: {scheme: other}", "", "scheme must be"},
		{"gateway: {scheme: national, id: 1}", "", "service_id is missing"},
		{"gateway: {scheme: x-tif, id: 1}", "", "secret_file"},
		{"", `form: {a: "{secret.none}"}`, "{secret.none} is not"},
		{"", `form: {a: "{param.year}"}`, "{param.year} is not"},
		{"", `form: {a: "{request.time:YYYY}"}`, "time format"},
		{"", `form: {a: "{embed.a}"}, embed: {a: '["{embed.a}"]'}`, "{embed.a} is not"},
		{"", `form: {a: b}, body: "[]"`, "either body or form"},
		{"", `form: {a: "{page.offset}"}`, "needs total or last"},
		{"", `form: {a: "{page.number}"}, paging: {total: /n}`, "paging.first"},
		{"", "method: DELETE", "method must be"},
		{"", "none: {/data: (absent)}", "none must require a value"},
		{"", "optional: [other]", "no field other"},
		{"", "subject: /id, subject_omitted: true", "either subject"},
	} {
		_, err := newMapped(t, http.NotFound, c[0], c[1]).try(service.TrialRequest{})
		if err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: %v", c, err)
		}
	}
}
