package demo

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/server"
)

// plainEndpoint has a statutory duty as its basis, so that a caller needs no other call before it.
func plainEndpoint() exchange.Endpoint {
	e := exchange.Endpoint{Name: "marriage", Holder: demodata.Minzheng, Item: demodata.MarriageRecord,
		Purpose: demodata.StoryPurpose,
		Matter:  StoryMatter, Basis: string(exchange.BasisStatutoryDuty),
		Statutes: []exchange.Statute{{Act: "公共租赁住房管理办法", Article: "第七条", Duty: "审核申请人的婚姻状况"}}}
	for _, f := range []exchange.Field{"marital_status", "spouse_name", "registered_on"} {
		e.Fields = append(e.Fields, exchange.EndpointField{Field: f, Mode: exchange.Value})
	}
	return e
}

// templateEndpoint makes the same request in the messages of an old system.
func templateEndpoint() exchange.Endpoint {
	e := plainEndpoint()
	e.Name = "marriage-old"
	e.Request = `{"sfzh": "{subject}", "xm": "{subject.name}"}`
	e.Allowed = `{"code": "0", "data": {"hyzk": "{marital_status}", "poxm": "{spouse_name}", ` +
		`"djrq": "{registered_on:yyyyMMdd}"}}`
	e.NoRecord = `{"code": "1", "msg": "查无记录"}`
	e.Error = `{"code": "9", "msg": "{error.message}"}`
	e.ErrorAt = "/code"
	return e
}

func addEndpoints(cfg *host.Config) {
	cfg.Systems[0].Endpoints = []exchange.Endpoint{plainEndpoint(), templateEndpoint()}
}

// An endpointSample is the body of a call that has one outcome.
type endpointSample struct {
	file     string
	endpoint exchange.Endpoint
	subject  exchange.Subject
	name     string
	operator exchange.Operator
	want     string // the outcome, or the code of a denial
}

func endpointSamples(people *Population) []endpointSample {
	plain := plainEndpoint()
	old := templateEndpoint()
	const reviewer = "op-0502" // a role that the holder's rule does not accept
	return []endpointSample{
		{"endpoint-allowed.json", plain, Wife(), "", operator, "allowed"},
		{"endpoint-no-value.json", plain, people.divorced(), "", operator, "allowed"},
		{"endpoint-no-record.json", plain, Unmarried(), "", operator, "no_record"},
		{"endpoint-denied.json", plain, Wife(), "", reviewer, string(exchange.DenyOperator)},
		{"template-allowed.json", old, Wife(), WifeName, operator, "allowed"},
		{"template-no-record.json", old, Unmarried(), UnmarriedName, operator, "no_record"},
		{"template-denied.json", old, Husband(), ElderName, operator, string(exchange.DenyIdentity)},
	}
}

func (e endpointSample) call() (path string, header http.Header, body []byte, err error) {
	return server.EndpointCall(system, e.endpoint, map[string]string{"subject": e.subject.ID, "subject.name": e.name,
		"operator": string(e.operator), "case": "SB-2026-" + e.endpoint.Name})
}

// tryEndpoint writes a sample's file, makes its call once, and says what came of it.
func (s *story) tryEndpoint(ctx context.Context, sample endpointSample) error {
	path, header, body, err := sample.call()
	if err != nil {
		return err
	}
	if err := os.WriteFile(s.path(sample.file), append(body, '\n'), 0o600); err != nil {
		return err
	}
	site := s.cluster.Site(demodata.Zhujian)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, site.URL+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header = header
	request.Header.Set("Authorization", "Bearer "+site.Token)
	response, err := s.cluster.http.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	got := cmp.Or(response.Header.Get("Xinqiao-Error-Code"), response.Header.Get("Xinqiao-Outcome"))
	if got != sample.want {
		text, _ := io.ReadAll(response.Body) // it only adds to the error
		return fmt.Errorf("got %s, want %s: %s", got, sample.want, text)
	}
	s.print("%s → %s   endpoint %s", s.path(sample.file), got, sample.endpoint.Name)
	return nil
}

// showEndpoints prints a curl command for each endpoint. A file has the token, so that no process list shows it.
func (s *story) showEndpoints(people *Population) error {
	site := s.cluster.Site(demodata.Zhujian)
	token := s.path("token.header")
	if err := os.WriteFile(token, []byte("Authorization: Bearer "+site.Token+"\n"), 0o600); err != nil {
		return err
	}
	fmt.Fprintf(s.Out, "\n%s\n",
		s.text("Call the endpoints. Change the file to try another outcome. One case permits 10 calls for each person."))
	for _, sample := range endpointSamples(people) {
		if !strings.HasSuffix(sample.file, "-allowed.json") {
			continue
		}
		path, header, _, err := sample.call()
		if err != nil {
			return err
		}
		fmt.Fprintf(s.Out, "curl -sS --noproxy '*' --cacert %q -H %q", s.path("web-ca.pem"), "@"+token)
		for _, name := range slices.Sorted(maps.Keys(header)) {
			fmt.Fprintf(s.Out, " -H '%s: %s'", name, header.Get(name))
		}
		fmt.Fprintf(s.Out, " -d %q %s\n", "@"+s.path(sample.file), site.URL+path)
	}
	fmt.Fprintf(s.Out, "OpenAPI: %s/api/v1/endpoints/openapi.json\n", site.URL)
	return nil
}
