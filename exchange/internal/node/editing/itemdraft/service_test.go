package itemdraft

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"xinqiao/exchange/internal/supply/source/service"
)

const testService = `sources:
  registry:
    service:
      url: http://registry.invalid
      plain_http: true
      none: {/code: "404"}
      items: {}
`

func serviceRequest(t *testing.T, response, answers string) Request {
	r := newRequest(t, response)
	check(t, os.WriteFile(r.ConfigPath, []byte(testConfig+testService), 0o600))
	reload(t, &r)
	r.File, r.Response = "", r.File
	answer(r, "path=/m/{subject} codes= sensitive=none allow=date "+answers)
	return r
}

func answer(r Request, answers string) {
	for pair := range strings.FieldsSeq(answers) {
		flag, value, _ := strings.Cut(pair, "=")
		r.Answers[flag] = strings.Fields(value)
	}
}

func TestAddFromResponse(t *testing.T) {
	const (
		id     = "99010219900101001X"
		record = `{"id":"` + id + `","date":"2017-05-20","spouse":{"name":"测"},"tags":[]}`
		list   = `{"n":2,"id":"` + id + `","rows":[{"date":"2017-05-20","x":"a"},{"date":"2018-01-02"}]}`
		couple = `{"id":"` + id + `","date":"2017-05-20","spouse":{"id":"990102198808080037"}}`
		row    = `<m id="` + id + `"><date>2017052%d</date></m>`
	)
	for _, c := range []struct{ response, answers, want string }{
		{`{"data":[` + record + `]}`, "field=date,spouse/name", `spouse_name: "/spouse/name"`},
		{`{"data":` + strconv.Quote(record) + `}`, "field=date", `ignore: ["/spouse/name", "/tags/*"]`},
		{"[" + record + "]", "field=date", `subject: "/id"`},
		{fmt.Sprintf("<r>"+row+row+"</r>", 1, 2), "field=date rows=date:9 total=none", `record: "/r/m"`},
		{fmt.Sprintf("<r><![CDATA["+row+"]]></r>", 1), "field=date", `subject: "/@id"`},
		{list, "field=date,x record=/rows rows=date:9 total=/n", "optional: [x]"},
		{list, "field=date record=/rows rows=date:9", "--total"},
		{list, "field=date record=/rows rows=date:9 total=none", "never_pages: true"},
		{strings.Replace(list, `"n":2`, `"total":5`, 1), "field=date record=/rows rows=date:9 total=none",
			"/total shows"},
		{strings.Replace(list, "2", "3", 1), "field=date record=/rows rows=date:9 total=/n", "nothing was written"},
		{couple, "field=date", "with identifiers: /, /spouse"},
		{couple, "field=date record=/ subject=id not-subject=spouse/id", `ignore: ["/spouse/id"]`},
		{`{"code":404,"data":` + record + `}`, "field=date", "no record"},
		{`{"data":[]}`, "", "no column has"},
		{"Bad Gateway", "", "neither JSON nor XML"},
	} {
		r := serviceRequest(t, c.response, c.answers)
		_, err := r.Add(t.Context())
		if got := fmt.Sprint(err, snapshot(t, r)["node.yaml"]); !strings.Contains(got, c.want) ||
			strings.Contains(got, id) {
			t.Errorf("%s %s: want %s, got %s", c.response, c.answers, c.want, got)
		}
	}
}

func TestSearchByNameIsAWarning(t *testing.T) {
	const response = `{"data":[{"id":"99010219900101001X","name":"测一","date":"2017-05-20"}]}`
	for body, want := range map[string]string{
		`{"id":"{subject}"}`:                      "",
		`{"id":"{subject}","n":"{subject.name}"}`: service.WrongNameWarning,
	} {
		r := serviceRequest(t, response, "field=date,name path=/m body="+body)
		result, err := r.Add(t.Context())
		if err != nil || result.Report.Warning != want || !result.Report.Reliable() {
			t.Errorf("%s: %v: %+v", body, err, result.Report)
		}
	}
}
