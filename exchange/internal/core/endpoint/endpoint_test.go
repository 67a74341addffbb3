package endpoint_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/endpoint"
)

const (
	person  = "110101199003070012" // wrong check character: no real person
	consent = "0123456789abcdef0123456789abcdef"

	envelope = `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body>%</s:Body></s:Envelope>`
)

func soap(body string) string { return strings.Replace(envelope, "%", body, 1) }

func value(name exchange.Field) exchange.EndpointField {
	return exchange.EndpointField{Field: name, Mode: exchange.Value}
}

// config returns an endpoint for a statutory duty, with the fields status and since.
func config(change ...func(*exchange.Endpoint)) exchange.Endpoint {
	c := exchange.Endpoint{Name: "marriage", Holder: "minzheng", Item: "civil/marriage", Purpose: "housing",
		Matter: "000725001000", Basis: "statutory_duty",
		Fields:   []exchange.EndpointField{value("status"), value("since")},
		Statutes: []exchange.Statute{{Act: "社会救助暂行办法", Article: "第五十八条", Duty: "核对"}}}
	for _, f := range change {
		f(&c)
	}
	return c
}

func request(text string) func(*exchange.Endpoint) {
	return func(c *exchange.Endpoint) { c.Request = text }
}

func responses(allowed, noRecord string) func(*exchange.Endpoint) {
	return func(c *exchange.Endpoint) {
		c.Allowed = allowed
		c.NoRecord = noRecord
	}
}

func failure(text, at string) func(*exchange.Endpoint) {
	return func(c *exchange.Endpoint) {
		c.Error = text
		c.ErrorAt = at
	}
}

func fields(list ...exchange.EndpointField) func(*exchange.Endpoint) {
	return func(c *exchange.Endpoint) { c.Fields = list }
}

func gbk(c *exchange.Endpoint) { c.Encoding = "gbk" }

func mustNew(t testing.TB, change ...func(*exchange.Endpoint)) *endpoint.Endpoint {
	t.Helper()
	e, err := endpoint.New(config(change...))
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func TestConfigurationIsRefused(t *testing.T) {
	t.Parallel()
	const record = `{"code":0,"data":{"a":"{status}","b":"{since}"}}`
	usual := responses(record, `{"code":1,"msg":"无记录"}`)
	adult := exchange.EndpointField{Field: "born", Mode: exchange.Predicate, Predicate: "age>=18"}
	type changes = []func(*exchange.Endpoint)
	for want, change := range map[string]changes{
		"name must":            {func(c *exchange.Endpoint) { c.Name = "婚姻" }},
		"matter must":          {func(c *exchange.Endpoint) { c.Matter = "7" }},
		"basis must":           {func(c *exchange.Endpoint) { c.Basis = "emergency" }},
		"statutes must":        {func(c *exchange.Endpoint) { c.Statutes = nil }},
		"statutes belong":      {func(c *exchange.Endpoint) { c.Basis = "consent" }},
		"about must":           {func(c *exchange.Endpoint) { c.About = "area" }},
		"encoding needs":       {gbk},
		"fields must":          {fields()},
		"fields/0/mode":        {fields(exchange.EndpointField{Field: "status"})},
		"repeats an earlier":   {fields(value("status"), value("status"))},
		"two fields have":      {fields(value("born"), adult)},
		"it has no {subject}":  {request(`{"sfzh":"` + person + `"}`)},
		"{sfzh} is not a":      {request(`{"a":"{subject}","b":"{sfzh}"}`)},
		"not part of a longer": {request(`{"sql":"id='{subject}'"}`)},
		"not part of a number": {request(`[{subject}1]`)},
		"not the name of a":    {request(`{"{subject}":1}`)},
		"malformed in line 2":  {request("{\"a\":\n\"{subject}\",}")},
		"it has {authority}":   {request(`{"a":"{subject}","b":"{authority}"}`)},
		"not JSON, XML or a":   {request(`{subject}`)},
		"no value can be read": {request(`<a xmlns="{case}">{subject}</a>`)},
		"needs both {param.m.": {request(`a={subject}&b={param.m.first}`)},
		"no {expect.status}": {request(`a={subject}`),
			fields(exchange.EndpointField{Field: "status", Mode: exchange.Compare})},
		"longer than 32768":      {request(`{"a":"{subject}","b":"` + strings.Repeat("x", 32<<10) + `"}`)},
		"more than 32 levels":    {request(strings.Repeat("[", 40) + `"{subject}"` + strings.Repeat("]", 40))},
		"both templates":         {responses(record, "")},
		"allowed has no {since}": {responses(`{"a":"{status}"}`, `{}`)},
		"fields are status, sin": {responses(`{"a":"{stauts}"}`, `{}`)},
		"only the template allo": {responses(record, `{"a":"{status}"}`)},
		"no_record is XML":       {responses(record, `<none/>`)},
		"unknown time format":    {responses(`{"a":"{status}","b":"{since:YYYYmmdd}"}`, `{}`)},
		"format yyyymmdd: write": {responses(`{"a":"{status}","b":"{since:yyyymmdd}"}`, `{}`)},
		"HH:MM: write the month": {responses(`{"a":"{status}","b":"{since:yyyy-MM-dd HH:MM}"}`, `{}`)},
		"{echo.n is not a":       {responses(record, `{"n":"{echo.n"}`)},
		"{姓名} is not a":          {responses(record, `{"n":"{姓名}"}`)},
		"form without a fixed":   {responses(`a={status}&b={since}`, `a=&b=`)},
		"put it in quotes":       {responses(record, `{"id":{subject}}`)},
		"request does not have":  {responses(record, `{"id":"{echo.serial}"}`)},
		"two different words":    {fields(adult), responses(`{"a":"{born:1/1}"}`, `{}`)},
		"say the same": {fields(exchange.EndpointField{Field: "status", Mode: exchange.Exists}),
			responses(`{"code":0}`, `{"code":"0"}`)},
		"no_record is a SOAP fault": {responses(soap(`<r a="{status}">{since}</r>`),
			soap(`<s:Fault><x>none</x></s:Fault>`))},
		"needs error_at":          {usual, failure(`{"code":2}`, "")},
		"a fixed value at /code":  {usual, failure(`{"code":"{error.code}"}`, "/code")},
		"denial for no_record":    {usual, failure(`{"code":"01","msg":"{error.message}"}`, "/code")},
		"denial for allowed":      {usual, failure(`{"code":false}`, "/code")},
		"for allowed: the two":    {usual, failure(`{"data":{"a":"error"}}`, "/data/a")},
		"fixed values at /failed": {usual, failure(`{"failed":0}`, "/failed")},
	} {
		if _, err := endpoint.New(config(change...)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		} else if strings.Contains(err.Error(), person) {
			t.Errorf("the error quotes a value: %v", err)
		}
	}
	mustNew(t, usual, failure(`{"code":2,"msg":"{error.message}"}`, "/code"))
	mustNew(t, responses(record, `[]`), failure(`{"failed":true}`, "/failed"))
}

func TestNamesMustDifferInGeneratedClients(t *testing.T) {
	t.Parallel()
	named := func(name string) exchange.Endpoint { return config(func(c *exchange.Endpoint) { c.Name = name }) }
	if _, err := endpoint.NewAll([]exchange.Endpoint{named("tax-1"), named("tax1")}); err == nil {
		t.Error("two names that differ in a hyphen are accepted")
	}
	if _, err := endpoint.NewAll(make([]exchange.Endpoint, exchange.MaxEndpoints+1)); err == nil ||
		!strings.Contains(err.Error(), "the limit is 64") {
		t.Errorf("too many endpoints: %v", err)
	}
}

func TestNeeds(t *testing.T) {
	t.Parallel()
	e := mustNew(t, request(`id={subject}&xm={subject.name}&nd={param.year}`),
		responses(`{"a":{status},"list":[{"b":"{since:yyyyMMdd}"}]}`, `{}`))
	want := endpoint.Needs{About: exchange.Person, Name: true, Params: []string{"year"},
		Dates: []exchange.Field{"since"}, Numbers: []exchange.Field{"status"}, OneRow: true}
	if diff := cmp.Diff(want, e.Needs()); diff != "" {
		t.Error(diff)
	}
}
