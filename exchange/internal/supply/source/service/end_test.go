package service_test

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/internal/supply/source/service"
)

func TestServiceFailureWithStatus200(t *testing.T) {
	t.Parallel()
	const emptyList = `none: {/data: "[]"}, found: {/code: 0, /data/0/kind: a}`
	const onlyEmpty = `none: {/data: "[]"}`
	for _, c := range []struct{ keys, response, want string }{
		{emptyList, `{"code":0,"data":[]}`, "no_record"},
		{emptyList, `{"code":500,"data":[]}`, "failed"},
		{emptyList, `{"error":"busy","data":[]}`, "failed"},
		{`none: {/n: 0}, found: {/ok: true}`, `{"ok":false,"n":0}`, "failed"},
		{`none: {/code: 404}, found: {/code: 0, /ok: true}`, `{"code":404,"ok":false}`, "no_record"},
		{`none: {/msg: unknown}, found: {/code: 0}`, `{"code":1,"msg":"unknown"}`, "no_record"},
		{onlyEmpty, `{"code":500,"data":[]}`, "failed"},
		{onlyEmpty, `{"code":0,"data":[]}`, "failed"},
		{onlyEmpty, `{"head":{"fhm":"E1"},"data":[]}`, "failed"},
		{onlyEmpty, `{"errors":[{"message":"busy"}],"data":[]}`, "failed"},
		{onlyEmpty + `, found: {/data/0/kind: a}`, `{"success":false,"data":[]}`, "failed"},
		{`none: {/data: "[]", /more: "false"}`, `{"code":500,"more":false,"data":[]}`, "failed"},
		{`none: {/n: 0}`, `{"code":500,"n":0}`, "failed"},
		{`none: {/total: 0}`, `{"msg":"busy","total":0}`, "failed"},
		{`record: /r/data, none: {/r/data: ""}`, `<r status="500"><data/></r>`, "failed"},
		{`record: /r/data, none: {/r/data: ""}`, `<r xmlns="urn:a" xmlns:b="urn:b"><data/></r>`, "no_record"},
		{onlyEmpty, `{"data":[]}`, "no_record"},
		{onlyEmpty, `{"total":0,"pageNo":1,"requestId":"a","timestamp":1,"error":null,"data":[]}`, "no_record"},
		{onlyEmpty + `, ignore: ["$/host"]`, `{"host":"a","data":[]}`, "no_record"},
		{`none: {/code: 0, /data: "[]"}`, `{"code":0,"success":true,"msg":"ok","data":[]}`, "no_record"},
		{`none: {/fhm: 0, /data: "[]"}`, `{"fhm":0,"fhxx":"成功","data":[]}`, "no_record"},
		{onlyEmpty + `, found: {/fhm: S}`, `{"fhm":"S","status":"ok","data":[]}`, "no_record"},
	} {
		got := newMapped(t, responding(200, "", c.response), "", c.keys).result(service.TrialRequest{})
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%v: got %s", c, got)
		}
	}
}

// TestProbeFindsUnnamedCode covers doctor, which shows the report's error.
func TestProbeFindsUnnamedCode(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusOK, http.StatusNotFound} {
		m := newMapped(t, responding(status, "", `{"code":0,"data":[]}`), "", `none: {/data: "[]"}`)
		var d department.Sources
		office := source.Office{Items: []exchange.CatalogueItem{m.item}, Clock: Now}
		if err := d.Attach("s", m.sources["s"], office); err != nil {
			t.Fatal(err)
		}
		if err := d.Probe(t.Context()); err == nil || !strings.Contains(d.Reports()[0].Error, "/code") {
			t.Errorf("status %d: %v: %+v", status, err, d.Reports())
		}
		if err := d.Close(); err != nil {
			t.Error(err)
		}
	}
}

func TestServiceFullLastPage(t *testing.T) {
	t.Parallel()
	const empty, busy, repeat = `{"code":0,"data":[]}`, `{"code":500,"data":[]}`, ""
	for _, c := range []struct {
		rows, total int
		pastEnd     string
		answered    bool
	}{
		{12, 12, empty, true}, {10, 10, empty, true}, {20, 20, empty, true}, {10, 10, `{"code":0}`, true},
		{10, 10, repeat, true}, {20, 20, repeat, true}, {20, 20, busy, true}, {3, 3, busy, true},
		{12, 10, empty, false}, {25, 20, empty, false}, {10, 10, busy, false},
	} {
		serve := func(w http.ResponseWriter, r *http.Request) {
			page, _ := strconv.Atoi(r.FormValue("p"))
			first := min(page, (c.rows-1)/10) * 10
			var rows []string
			for n := first; n < min(first+10, c.rows); n++ {
				rows = append(rows, fmt.Sprintf(`{"id":"@ID","status":"s%d","date":null,"note":null}`, n))
			}
			body := fmt.Sprintf(`{"code":0,"n":%d,"data":[%s]}`, c.total, strings.Join(rows, ","))
			if page*10 >= c.rows && c.pastEnd != repeat {
				body = c.pastEnd
			}
			responding(200, "", body)(w, r)
		}
		for _, size := range []string{"", "&size=10", "&size=100"} {
			m := newMapped(t, serve, "", `none: {/data: "[]"}, found: {/code: 0}, paging: {first: 0, total: /n}, `+
				`path: "/{subject}?p={page.number}`+size+`"`)
			m.item.Rows = &exchange.RowSpec{Key: "status", Max: 30}
			got := m.result(service.TrialRequest{})
			if strings.HasPrefix(got, "failed") == c.answered || c.answered && strings.Count(got, "||") != c.rows {
				t.Errorf("%v%s: got %s", c, size, got)
			}
		}
	}
}
