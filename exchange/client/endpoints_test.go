package client_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// housingEndpoints returns the endpoints of the system "housing" in the examples' cluster.
func housingEndpoints() []exchange.Endpoint {
	marriage := exchange.Endpoint{Name: "marriage", Holder: demodata.Minzheng, Item: demodata.MarriageRecord,
		Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter, Basis: string(exchange.BasisStatutoryDuty),
		Statutes: []exchange.Statute{{Act: "公共租赁住房管理办法", Article: "第七条", Duty: "审核申请人的婚姻状况"}},
		Fields:   []exchange.EndpointField{{Field: "marital_status", Mode: exchange.Value}}}

	history := marriage
	history.Name = "history"
	history.Item = demodata.MarriageHistory
	history.Fields = []exchange.EndpointField{{Field: "spouse_name", Mode: exchange.Value, As: "spouse"}}

	consent := marriage
	consent.Name = "by-consent"
	consent.Basis = string(exchange.BasisConsent)
	consent.Statutes = nil

	xml := marriage
	xml.Name = "xml"
	xml.Allowed = `<r><code>0</code><hyzk>{marital_status}</hyzk></r>`
	xml.NoRecord = `<r><code>1</code></r>`

	old := marriage
	old.Name = "old"
	old.Request = `{"sfzh": "{subject}"}`
	old.Allowed = `{"code": 0, "hyzk": "{marital_status}"}`
	old.NoRecord = `{"code": 1}`
	old.Error = `{"code": 9, "msg": "{error.message}"}`
	old.ErrorAt = "/code"

	// Its responses have the same fields as those of an endpoint without templates, with other meanings.
	similar := marriage
	similar.Name = "similar"
	similar.Allowed = `{"id": "{exchange.id}", "outcome": "allowed", "record": {"hyzk": "{marital_status}"},
		"receipt": {"index": 0}}`
	similar.NoRecord = `{"id": "{exchange.id}", "outcome": "allowed", "record": {"hyzk": "未婚"},
		"receipt": {"index": 0}}`

	// It can read a plain call, but would not check its subjectName.
	partial := marriage
	partial.Name = "partial"
	partial.Request = `{"subject": "{subject}", "operator": "{operator}", "case": "{case}"}`

	return []exchange.Endpoint{marriage, history, consent, xml, old, similar, partial}
}

// callAbout returns the values of a call in a new case.
func callAbout(person exchange.Subject) exchange.EndpointCall {
	return exchange.EndpointCall{Subject: person.ID, Operator: "op-0417", Case: exchange.Case("ZJ-" + client.NewKey())}
}

// deniedCall returns the values of a call by an officer whose role the holder's rule does not accept.
func deniedCall() exchange.EndpointCall {
	values := callAbout(demo.Wife())
	values.Operator = "op-0502"
	return values
}

// soon returns a context that ends a call which keeps retrying.
func soon(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
	t.Cleanup(cancel)
	return ctx
}

// callEndpoint fails the test unless the call has the outcome, and a receipt that the ledger proves.
func callEndpoint(t *testing.T, c *client.Client, key, endpoint string, values exchange.EndpointCall,
	want exchange.Outcome) exchange.EndpointResult {
	t.Helper()
	result, err := c.CallEndpoint(soon(t), key, "housing", endpoint, values)
	if err != nil || result.Outcome != want || !exchange.ValidID(result.ID) || !exchange.ValidID(result.Authority) {
		t.Fatalf("got %+v and the error %v, want the outcome %s with both IDs", result, err, want)
	}
	if err := c.Verify(soon(t), result.Receipt, memberKeys()); err != nil {
		t.Fatal(err)
	}
	return result
}

func wantAccesses(t *testing.T, number exchange.Case, want int) {
	t.Helper()
	exampleCluster().Sync(t, demodata.Zhujian)
	rows, _, err := client.New(housingNode()).Search(soon(t), exchange.LedgerQuery{Kind: "access", Case: number})
	if err != nil || len(rows) != want {
		t.Errorf("the ledger has %d accesses, want %d; error: %v", len(rows), want, err)
	}
}

func TestEndpointResults(t *testing.T) {
	t.Parallel()
	c := client.New(housingNode())
	married := map[string]any{"marital_status": "已婚"}
	consent := marriageRequest(exchange.Case("ZJ-" + client.NewKey()))
	byConsent := exchange.EndpointCall{Subject: consent.Subject.ID, Operator: consent.Operator, Case: consent.Case,
		Authority: consent.Authority}
	for _, test := range []struct {
		name, endpoint string
		values         exchange.EndpointCall
		outcome        exchange.Outcome
		record         map[string]any
		rows           []map[string]any
	}{
		{"allowed", "marriage", callAbout(demo.Wife()), exchange.Allowed, married, nil},
		{"consent", "by-consent", byConsent, exchange.Allowed, married, nil},
		{"no record", "marriage", callAbout(demo.Unmarried()), exchange.NoRecord, nil, nil},
		{"list", "history", callAbout(demo.Wife()), exchange.Allowed, nil,
			[]map[string]any{{"spouse": demo.HusbandName}}},
		{"denied", "marriage", deniedCall(), exchange.Refused, nil, nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			got := callEndpoint(t, c, client.NewKey(), test.endpoint, test.values, test.outcome)
			if diff := cmp.Diff(test.record, got.Record) + cmp.Diff(test.rows, got.Rows); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			if test.outcome == exchange.Allowed && (got.AsOf.IsZero() || got.Retain != "P30D") {
				t.Errorf("the data is as of %v, and may be kept for %q", got.AsOf, got.Retain)
			}
			denied := slices.ContainsFunc(got.Reasons, func(r exchange.Reason) bool {
				return r.Code == exchange.DenyOperator
			})
			if denied != (test.outcome == exchange.Refused) {
				t.Errorf("got the reasons %+v", got.Reasons)
			}
		})
	}
}

func TestEndpointErrors(t *testing.T) {
	t.Parallel()
	c := client.New(housingNode())
	for _, test := range []struct {
		name, system, endpoint, subject string
		kind                            exchange.Kind
		code                            exchange.Code
		pointer                         string
	}{
		{"bad value", "housing", "marriage", "12345", exchange.Invalid, exchange.CodeSubject, "/subject"},
		{"no consent", "housing", "by-consent", demo.Wife().ID, exchange.Invalid, exchange.CodeField, "/authority"},
		{"unknown endpoint", "housing", "婚姻/x", demo.Wife().ID, exchange.NotFound, exchange.CodeNoEndpoint, ""},
		{"wrong system", "counter", "marriage", demo.Wife().ID, exchange.NotFound, exchange.CodeNoEndpoint, ""},
		{"no system", "", "marriage", demo.Wife().ID, exchange.NotFound, exchange.CodeNotFound, ""},
		{"no endpoint", "housing", "", demo.Wife().ID, exchange.NotFound, exchange.CodeNotFound, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			values := callAbout(exchange.PersonOf(test.subject))
			result, err := c.CallEndpoint(soon(t), "", test.system, test.endpoint, values)
			if !exchange.Is(err, test.kind) || !cmp.Equal(result, exchange.EndpointResult{}) {
				t.Fatalf("got %+v and the error %v, want only an error of kind %s", result, err, test.kind)
			}
			if e := exchange.AsError(err); e.Code != test.code || e.Pointer != test.pointer {
				t.Errorf("got %s at %q, want %s at %q", e.Code, e.Pointer, test.code, test.pointer)
			}
			wantAccesses(t, values.Case, 0)
		})
	}
}

func TestEndpointWithTemplatesIsAnError(t *testing.T) {
	t.Parallel()
	c := client.New(housingNode())
	for _, test := range []struct {
		name, endpoint string
		values         exchange.EndpointCall
		outcome        exchange.Outcome // of the exchange; Undecided if there is none
	}{
		{"allowed", "xml", callAbout(demo.Wife()), exchange.Allowed},
		{"denied", "xml", deniedCall(), exchange.Refused},
		{"request does not fit", "old", callAbout(demo.Wife()), exchange.Undecided},
		{"request fits in part", "partial", callAbout(demo.Wife()), exchange.Undecided},
		{"like a result", "similar", callAbout(demo.Unmarried()), exchange.NoRecord},
	} {
		t.Run(test.name, func(t *testing.T) {
			result, err := c.CallEndpoint(soon(t), "", "housing", test.endpoint, test.values)
			if !exchange.Is(err, exchange.Unsupported) || !strings.Contains(err.Error(), "templates") {
				t.Fatalf("got %+v and the error %v, want an error about templates", result, err)
			}
			if !cmp.Equal(result, exchange.EndpointResult{ID: result.ID, Authority: result.Authority}) {
				t.Errorf("got %+v, want only the IDs", result)
			}
			if test.outcome == exchange.Undecided {
				wantAccesses(t, test.values.Case, 0)
				return
			}
			if answer, err := c.Answer(soon(t), result.ID); err != nil || answer.Outcome != test.outcome {
				t.Errorf("the stored response is %s, want %s; error: %v", answer.Outcome, test.outcome, err)
			}
		})
	}
}

func TestEndpointWithSignedRequests(t *testing.T) {
	t.Parallel()
	address, roots, _ := housingNode()
	key := httpsig.NewKey(gm.Emmansun(), must(gm.ParsePrivatePEM(systemKeyPEM())))
	c := client.NewSigned(address, roots, "housing", key)
	callEndpoint(t, c, "住保〔2026〕"+client.NewKey(), "marriage", callAbout(demo.Wife()), exchange.Allowed)
}

func TestEndpointKeyIdentifiesTheAccess(t *testing.T) {
	t.Parallel()
	c := client.New(housingNode())
	key := client.NewKey()
	values := callAbout(demo.Wife())
	first := callEndpoint(t, c, key, "marriage", values, exchange.Allowed)
	second := callEndpoint(t, c, key, "marriage", values, exchange.Allowed)
	if diff := cmp.Diff(first, second); diff != "" {
		t.Errorf("the same key gave another result:\n%s", diff)
	}
	wantAccesses(t, values.Case, 1)

	callEndpoint(t, c, "", "marriage", values, exchange.Allowed)
	callEndpoint(t, c, "", "marriage", values, exchange.Allowed)
	wantAccesses(t, values.Case, 3)
}

func TestEndpointRetryWithoutKeyIsOneAccess(t *testing.T) {
	t.Parallel()
	address, _, token := housingNode()
	proxy := httputil.NewSingleHostReverseProxy(must(url.Parse(address)))
	proxy.Transport = exampleCluster().HTTP.Transport
	var calls atomic.Int32
	c := dialHandler(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && calls.Add(1) == 1 {
			lost := httptest.NewRecorder()
			proxy.ServeHTTP(lost, r)
			if lost.Code != http.StatusOK {
				t.Errorf("the first attempt has the status %d", lost.Code)
			}
			panic(http.ErrAbortHandler)
		}
		proxy.ServeHTTP(w, r)
	}), token)

	values := callAbout(demo.Wife())
	callEndpoint(t, c, "", "marriage", values, exchange.Allowed)
	if calls.Load() < 2 {
		t.Error("the call was not retried")
	}
	wantAccesses(t, values.Case, 1)
}
