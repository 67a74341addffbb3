package server_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

const (
	plainEndpoint = "/api/v1/endpoints/portal/plain"
	oldEndpoint   = "/api/v1/endpoints/portal/old"
	plainCall     = `{"subject":"` + subject + `","operator":"zj-0417","case":"ZJ-2026-0001","authority":"` + someID +
		`"}`
	oldCall = `{"sfzh":"` + subject + `"}`
)

// withEndpoints gives the system portal a plain endpoint for consents, and one with templates for a duty.
func withEndpoints(c *server.Config) {
	plain := exchange.Endpoint{Name: "plain", Holder: "minzheng", Item: "civil/marriage-record", Basis: "consent",
		Purpose: "housing-eligibility", Matter: "000725001000", Fields: []exchange.EndpointField{
			{Field: "spouse_name", Mode: exchange.Value}, {Field: "remarks", Mode: exchange.Value},
			{Field: "birth_date", Mode: exchange.Predicate, Predicate: "age>=18", As: "adult"}}}
	old := plain
	old.Name = "old"
	old.Basis = "statutory_duty"
	old.Statutes = []exchange.Statute{{Act: "社会救助暂行办法", Article: "第五十八条", Duty: "核对"}}
	old.Request = `{"sfzh":"{subject}"}`
	old.Allowed = `{"code":0,"po":"{spouse_name}","bz":"{remarks}","cn":{adult:1/0}}`
	old.NoRecord = `{"code":1}`
	old.Error = `{"code":9,"msg":"{error.code}"}`
	old.ErrorAt = "/code"
	unsigned := old
	unsigned.Name = "unsigned"
	for i := range c.Systems {
		c.Systems[i].Endpoints = []exchange.Endpoint{plain, old}
		c.Systems[i].WithheldEndpoints = []exchange.Endpoint{unsigned}
	}
	c.Systems[1].Scopes = []server.Scope{server.ScopeExchange}
}

func (r *rig) callOld(t *testing.T, target string, headers ...string) *httptest.ResponseRecorder {
	t.Helper()
	usual := []string{"Xinqiao-Operator", "zj-0417", "Xinqiao-Case", "ZJ-2026-0001", "Idempotency-Key", ""}
	return r.call(t, "POST", target, oldCall, append(usual, headers...)...)
}

func TestPlainEndpoint(t *testing.T) {
	t.Parallel()
	r := newRig(t, withEndpoints)
	w := r.call(t, "POST", plainEndpoint, plainCall)
	if want := `"record":{"adult":false,"remarks":null,"spouse_name":"陈𬱖"}`; w.Code != http.StatusOK ||
		!strings.Contains(w.Body.String(), want) {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	if h := w.Header(); h.Get("Xinqiao-Exchange-Id") != someID ||
		h.Get("Xinqiao-Receipt") != `index=7, entry="`+someID+`"` {
		t.Errorf("headers: %v", h)
	}
	if r.question.Authority != someID || r.key != "plain key-0000-0001" || r.duty.Provider != "" {
		t.Errorf("asked under %q with key %q, after registering %+v", r.question.Authority, r.key, r.duty)
	}

	r.answer.Outcome = exchange.NoRecord
	if w := r.call(t, "POST", plainEndpoint, plainCall); w.Code != http.StatusOK ||
		strings.Contains(w.Body.String(), `"record"`) {
		t.Errorf("no record: %d %s", w.Code, w.Body)
	}
	r.answer = refused()
	if p := problemOf(t, r.call(t, "POST", plainEndpoint, plainCall)); p.Status != http.StatusForbidden ||
		p.Receipt == nil {
		t.Errorf("denial: %+v", p)
	}

	r.asked = 0
	r.authority.Basis = "emergency"
	for body, pointer := range map[string]string{
		plainCall: "/authority",
		strings.Replace(plainCall, someID, "", 1):                           "/authority",
		strings.Replace(plainCall, `"zj-0417"`, "null", 1):                  "/operator",
		strings.Replace(plainCall, `"case"`, `"subjectName":" ","case"`, 1): "/subjectName",
	} {
		if p := problemOf(t, r.call(t, "POST", plainEndpoint, body)); p.Status != 400 || p.Pointer != pointer ||
			r.asked > 0 {
			t.Errorf("%s: %+v", body, p)
		}
	}
}

func TestEndpointRegistersADuty(t *testing.T) {
	t.Parallel()
	r := newRig(t, withEndpoints)
	w := r.callOld(t, oldEndpoint)
	if w.Code != http.StatusOK || w.Body.String() != `{"code":0,"po":"陈𬱖","bz":null,"cn":0}` {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	if d := r.duty; d.Subject != r.question.Subject || d.Case != "ZJ-2026-0001" || len(d.Views) != 3 ||
		d.Lasts != 24*time.Hour || d.MaxReads != 1 ||
		r.question.Authority != someID {
		t.Errorf("duty %+v for %+v", d, r.question)
	}
	if !strings.Contains(r.log.String(), `"exchange_id":"`+someID+`","endpoint":"old"`) {
		t.Errorf("log: %s", r.log)
	}
	first := r.key
	if r.callOld(t, oldEndpoint); r.key == first {
		t.Error("two calls without a key are one exchange")
	}
	r.duty = exchange.DutyForm{}
	if w := r.callOld(t, oldEndpoint, "Xinqiao-Operator", "张三"); w.Code != http.StatusBadRequest ||
		r.duty.Provider != "" {
		t.Errorf("a bad call gives %d, and registers %+v", w.Code, r.duty)
	}
}

// TestOnlyResultsLookLikeSuccess goes through every way in which a call can fail, from before authentication onwards.
func TestOnlyResultsLookLikeSuccess(t *testing.T) {
	t.Parallel()
	open := &exchange.Error{Kind: exchange.Undetermined, Code: exchange.CodeUnknownResult}
	as := func(token string) []string { return []string{"Authorization", "Bearer " + token} }
	for _, test := range []struct {
		target  string
		headers []string
		answer  exchange.Answer
		err     error
		status  int
		code    exchange.Code
		outcome string
	}{
		{oldEndpoint, nil, refused(), nil, 403, exchange.DenyWithdrawn, "denied"},
		{oldEndpoint, nil, exchange.Answer{ID: someID}, nil, 503, exchange.CodeUnknownResult, "undecided"},
		{oldEndpoint, nil, exchange.Answer{ID: someID}, open, 503, exchange.CodeUnknownResult, "undecided"},
		{oldEndpoint, nil, exchange.Answer{Outcome: exchange.NoRecord}, nil, 500, exchange.CodeInternal, "error"},
		{oldEndpoint, nil, exchange.Answer{Outcome: exchange.Allowed, Receipt: receipt()}, nil, 500,
			exchange.CodeEndpoint, "error"},
		{oldEndpoint, []string{"Idempotency-Key", "1"}, allowed(), nil, 400, exchange.CodeIdempotency, "error"},
		{oldEndpoint, []string{"Content-Encoding", "gzip"}, allowed(), nil, 415, exchange.CodeContentType, "error"},
		{oldEndpoint + "?sfzh=" + subject, nil, allowed(), nil, 400, exchange.CodeField, "error"},
		{oldEndpoint, as("unknown"), allowed(), nil, 401, exchange.CodeCredentials, "error"},
		{oldEndpoint, as(narrow), allowed(), nil, 404, exchange.CodeNoEndpoint, "error"},
		{"/api/v1/endpoints/reader/old", as(narrow), allowed(), nil, 403, exchange.CodeScope, "error"},
		{"/api/v1/endpoints/portal/unsigned", nil, allowed(), nil, 403, exchange.CodeNoEndpoint, "error"},
	} {
		r := newRig(t, withEndpoints)
		r.answer = test.answer
		r.err = test.err
		w := r.callOld(t, test.target, test.headers...)
		if w.Code != test.status || w.Body.String() != `{"code":9,"msg":"`+string(test.code)+`"}` ||
			w.Header().Get("Xinqiao-Outcome") != test.outcome {
			t.Errorf("%s: got %d %s %v", test.code, w.Code, w.Body, w.Header())
		}
		if strings.Contains(r.log.String(), subject) {
			t.Errorf("%s: the log has the subject: %s", test.code, r.log)
		}
	}
	r := newRig(t, withEndpoints)
	if w := r.call(t, "GET", oldEndpoint, ""); w.Code != http.StatusMethodNotAllowed ||
		w.Header().Get("Allow") != "POST" {
		t.Errorf("GET: %d %s", w.Code, w.Body)
	}
	if w := r.callOld(t, "/api/v1/endpoints/portal/removed"); w.Code != http.StatusNotFound ||
		json.Valid(w.Body.Bytes()) {
		t.Errorf("a caller of a removed endpoint gets something that it could parse: %d %s", w.Code, w.Body)
	}
	problemOf(t, r.callOld(t, "/api/v1/endpoints/portal/removed", "Accept", "application/problem+json"))
}

func TestSignatureCoversTheHeadersOfACall(t *testing.T) {
	t.Parallel()
	r := newRig(t, withKeys(t), withEndpoints)
	body := `{"subject":"` + subject + `","case":"ZJ-1","authority":"` + someID + `"}`
	for nonce, signed := range []bool{true, false} {
		var headers []string
		if signed {
			headers = []string{"Xinqiao-Operator", "zj-0417"}
		}
		req := signedRequest(t, newKey(t, 3), by("signer", nonce), "POST", "/api/v1/endpoints/signer/plain", body,
			headers...)
		req.Header.Set("Xinqiao-Operator", "zj-0417")
		if w := r.serve(t, req); (w.Code == http.StatusOK) != signed {
			t.Errorf("header signed %t: %d %s", signed, w.Code, w.Body)
		}
	}
}

func TestEndpointsContract(t *testing.T) {
	t.Parallel()
	r := newRig(t, withEndpoints)
	r.items = []exchange.CatalogueItem{{Holder: "minzheng", Item: "civil/marriage-record", Title: "婚姻登记",
		Fields: []exchange.CatalogueField{
			{Name: "spouse_name", Title: "配偶姓名", Type: "text"}, {Name: "remarks", Type: "code", Values: []string{"无"}},
			{Name: "birth_date", Title: "出生日期", Type: "date"}, {Name: "secret", Type: "text"}}}}
	raw, _ := io.ReadAll(r.call(t, "GET", "/api/v1/endpoints/openapi.json", "").Body)
	doc, err := openapi3.NewLoader().LoadFromData(raw)
	if err == nil {
		err = doc.Validate(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{oldEndpoint, plainEndpoint},
		slices.Sorted(slices.Values(doc.Paths.InMatchingOrder()))); diff != "" {
		t.Error(diff)
	}
	got := map[string]string{}
	for name, field := range doc.Components.Schemas["PlainRecord"].Value.Properties {
		got[name] = field.Value.Type.Slice()[0] + " " + field.Value.Title + field.Value.Format
	}
	if diff := cmp.Diff(map[string]string{"spouse_name": "string 配偶姓名", "remarks": "string remarks",
		"adult": "boolean 出生日期"}, got); diff != "" {
		t.Error(diff)
	}
	for schema, text := range map[string]string{"PlainCall": plainCall,
		"PlainResult": r.call(t, "POST", plainEndpoint, plainCall).Body.String()} {
		var v any
		if err := json.Unmarshal([]byte(text), &v); err != nil {
			t.Fatal(err)
		}
		if err := doc.Components.Schemas[schema].Value.VisitJSON(v); err != nil {
			t.Errorf("%s: %v", schema, err)
		}
	}
}

func TestEndpointHidesItsSubjectInATraceID(t *testing.T) {
	t.Parallel()
	const company = "91990100AB12CD34E0"
	r := newRig(t, withEndpoints, func(c *server.Config) { c.Systems[0].Endpoints[1].About = exchange.Organisation })
	id := "ffffff" + strings.ToLower(company) + "ffffffff"
	w := r.call(t, "POST", oldEndpoint, `{"sfzh":"`+company+`"}`, "Traceparent", "00-"+id+"-00f067aa0ba902b7-01")
	if w.Code != http.StatusBadRequest || w.Header().Get("Trace-Id") == id || strings.Contains(r.log.String(), id) {
		t.Errorf("%d %v %s", w.Code, w.Header(), r.log)
	}
}
