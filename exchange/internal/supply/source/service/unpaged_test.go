package service_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/internal/supply/source/service"
)

// TestServiceFirstPage asks whether somebody owns at most two homes, and gets a response with two.
func TestServiceFirstPage(t *testing.T) {
	t.Parallel()
	const (
		rows     = `"data":[{"id":"` + IDA + `","cert":"H1","area":1},{"id":"` + IDA + `","cert":"H2","area":1}]`
		xmlRow   = `<data><id>` + IDA + `</id><cert>H1</cert><area>1</area></data>`
		declared = "never_pages: true"
	)
	var response, header string
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.Path, IDA) {
			fmt.Fprint(w, `{"data":[]}`)
			return
		}
		if name, value, found := strings.Cut(header, ": "); found {
			w.Header().Set(name, value)
		}
		fmt.Fprint(w, response)
	}))
	defer service.Close()
	h := NewHomes(t)
	for _, c := range []struct{ keys, response, header, want, check string }{
		{"", `{"total":5,"hasMore":true,` + rows + `}`, "", Held, "never_pages: true"},
		{"", `{` + rows + `}`, "", Held, "never_pages: true"},
		{"paging: {total: /total}", `{"total":2,` + rows + `}`, "", "true", ""},
		{declared, `{` + rows + `}`, "", "true", ""},
		{declared, `{"total":2,"pages":1,"hasMore":false,"next":null,"nextPage":0,` + rows + `}`, "", "true", ""},
		{declared, `{"total":"5",` + rows + `}`, "", Held, "/total shows"},
		{declared + `, ignore: ["$/total"]`, `{"total":5000,` + rows + `}`, "", "true", ""},
		{declared, `{"meta":{"total_pages":3},` + rows + `}`, "", Held, "/total_pages shows"},
		{declared, `{"hasMore":true,` + rows + `}`, "", Held, "/hasMore shows"},
		{declared, `{"last":false,` + rows + `}`, "", Held, "/last shows"},
		{declared, `{"_links":{"next":{"href":"/2"}},` + rows + `}`, "", Held, "/next/href shows"},
		{declared, `{"totalCount":5,"data":[]}`, "", Held, "/totalCount shows"},
		{declared, `{` + rows + `}`, "X-Total-Count: 5", Held, "X-Total-Count shows"},
		{declared, `{` + rows + `}`, `Link: </2>; rel="next"`, Held, "Link shows"},
		{declared + ", body: '{\"size\": 2}'", `{` + rows + `}`, "", Held, "size=2 shows"},
		{declared + ", record: /r/data", `<r total="5">` + xmlRow + `</r>`, "", Held, "/@total shows"},
		{declared + ", record: /r/data", `<r total="1">` + xmlRow + `</r>`, "", "true", ""},
	} {
		response, header = c.response, c.header
		if !strings.Contains(c.keys, "record") {
			c.keys = "record: /data, " + c.keys
		}
		h.Open(`service: {url: %q, plain_http: true, none: {/data: "[]"}, items: {%s: {about: person, `+
			`path: "/{subject}", subject: /id, fields: {cert: /cert, area: /area}, %s}}}`, service.URL, Marriage,
			c.keys)
		h.WantTotal(IDA, "count(cert)<=2", c.want)
		checks := h.Reports()[0].OpenChecks()
		if (len(checks) == 0) != (c.check == "") || !strings.Contains(fmt.Sprint(checks), c.check) {
			t.Errorf("%v: got the checks %v", c, checks)
		}
	}
}

// TestServiceFirstPageOfOneRecord has an item that is no list.
func TestServiceFirstPageOfOneRecord(t *testing.T) {
	t.Parallel()
	const (
		row      = `{"id":"@ID","status":"20","date":null,"note":null,"kind":"%s"}`
		contract = "contract: {columns: {/kind: {confirmed: true, in_force: [kept], not_in_force: [void]}}}"
	)
	current, ended := fmt.Sprintf(row, "kept"), fmt.Sprintf(row, "void")
	for _, c := range []struct{ keys, response, want string }{
		{"", `{"total":1,"data":[` + current + `]}`, "20||"},
		{"", `{"total":5000,"data":` + current + `}`, "20||"},
		{"", `{"total":2,"data":[` + current + `]}`, "failed paging"},
		{"", `{"total":0,"code":"1"}`, "no_record"},
		{"", `{"total":1,"code":"1"}`, "failed paging"},
		{"", `{"data":[` + ended + `,` + ended + `]}`, "failed paging"},
		{"never_pages: true, ", `{"data":[` + ended + `,` + ended + `]}`, "no_record"},
	} {
		got := newMapped(t, responding(200, "", c.response), "", c.keys+contract).result(service.TrialRequest{})
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%v: got %s", c, got)
		}
	}
}
