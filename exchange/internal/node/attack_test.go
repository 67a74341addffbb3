package node_test

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"
	"pgregory.net/rapid"

	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// operation is one line of the API as the node itself describes it.
type operation struct {
	doc          *openapi3.T
	method, path string
	item         *openapi3.PathItem
	*openapi3.Operation
}

// everyOperationAttacked sends a running node what its own openapi.yaml asks for, a little
// wrong most of the time, as the department's system and as a township's. Whatever comes, the
// answer is one that the contract describes and never a failure of the node, and none tells the
// township what the department has asked. `go test -run TestNetwork ./exchange/internal/node -rapid.checks=20000` goes on for longer.
func everyOperationAttacked(t *testing.T, n *network) {
	_, spec := n.Call(t, demodata.Zhujian, "GET", "/api/v1/openapi.yaml", "", nil)
	doc, err := openapi3.NewLoader().LoadFromData(spec)
	if err != nil {
		t.Fatal(err)
	}
	var ops []operation
	for _, path := range slices.Sorted(maps.Keys(doc.Paths.Map())) {
		item := doc.Paths.Find(path)
		for _, method := range slices.Sorted(maps.Keys(item.Operations())) {
			ops = append(ops, operation{doc, method, path, item, item.GetOperation(method)})
		}
	}
	reached, validated := map[int]int{}, map[string]bool{}
	rapid.Check(t, func(rt *rapid.T) {
		for _, op := range ops {
			req, path := op.request(rt, n.Site(demodata.Zhujian).URL)
			unit, token := rapid.Bool().Draw(rt, "as a township"), n.Site(demodata.Zhujian).Token
			if unit {
				token = tokenOf(town)
			}
			req.Header.Set("Authorization", "Bearer "+token)
			resp, err := n.HTTP.Do(req)
			if err != nil {
				rt.Fatalf("%s %s: %v", op.method, req.URL.EscapedPath(), err)
			}
			if strings.HasPrefix(resp.Header.Get("Content-Type"), "text/event-stream") { // it has no end
				_ = resp.Body.Close()
				continue
			}
			body, err := io.ReadAll(resp.Body)
			_ = resp.Body.Close() // it was read whole, or err says why not
			if err != nil {
				rt.Fatalf("%s %s: %v", op.method, req.URL.EscapedPath(), err)
			}
			reached[resp.StatusCode/100]++
			// Validation compiles a schema each time, so it is not repeated for the same response.
			kind := cmp.Or(op.refusal(resp.StatusCode, body),
				fmt.Sprint(op.OperationID, resp.Status, slices.Sorted(maps.Keys(resp.Header)),
					resp.Header["Content-Type"], string(body)))
			if !validated[kind] {
				op.check(rt, req, path, resp, body)
				validated[kind] = true
			}
			if unit && op.OperationID != "spec" && namesDepartmentCase(body) {
				rt.Fatalf("%s %s tells a township of the department's cases: %s", op.method, req.URL.EscapedPath(), body)
			}
		}
	})
	t.Logf("answers by class: %v", reached)
	if reached[2] == 0 || reached[4] == 0 {
		t.Error("the attack is all noise, or no attack")
	}
}

// signedCursor matches a page's cursor in a response. Its signature is random base64url, which can spell "ZJ-".
var signedCursor = regexp.MustCompile(`"next":"[\w-]+\.[\w-]{22}"`)

// namesDepartmentCase reports whether a response has a case number other than the one that the attack itself sends.
func namesDepartmentCase(body []byte) bool {
	body = signedCursor.ReplaceAll(body, nil)
	body = bytes.ReplaceAll(body, []byte("ZJ-ATTACK"), nil)
	return bytes.Contains(body, []byte("ZJ-"))
}

func TestCursorIsNotTakenForACaseNumber(t *testing.T) {
	t.Parallel()
	const next = `"next":"MDFhMmY1YjhkNTkzNzc1ODkwMjljM2QwZWJiNzBiODM.zphHWtDajZJ-kTox-JWd_w"`
	for body, want := range map[string]bool{
		`{"case":"CG-1",` + next + `}`:           false,
		`{"case":"ZJ-ATTACK",` + next + `}`:      false,
		`{"case":"ZJ-1",` + next + `}`:           true,
		`{` + next + `,"text":"Case:\nZJ-TOLD"}`: true,
		`{"next":"ZJ-1"}`:                        true,
	} {
		if got := namesDepartmentCase([]byte(body)); got != want {
			t.Errorf("namesDepartmentCase(%s) = %t, want %t", body, got, want)
		}
	}
}

// refusal names what refusals have in common that differ in their words alone, "" for what is
// none. Each answer's schema is compiled anew, so one of a kind is enough to check.
func (op operation) refusal(status int, body []byte) string {
	var members map[string]any
	if status < 400 || status >= 500 || json.Unmarshal(body, &members) != nil {
		return ""
	}
	return fmt.Sprint(op.OperationID, status, members["code"], slices.Sorted(maps.Keys(members)))
}

// check holds an answer against the contract. A node that is too busy says 503, which is no failure.
func (op operation) check(t *rapid.T, req *http.Request, path map[string]string, resp *http.Response, body []byte) {
	if resp.StatusCode >= 500 && resp.StatusCode != http.StatusServiceUnavailable || bytes.Contains(body, []byte("goroutine")) {
		t.Fatalf("%s %s: %d %s", op.method, req.URL.EscapedPath(), resp.StatusCode, body)
	}
	err := openapi3filter.ValidateResponse(context.Background(), &openapi3filter.ResponseValidationInput{
		RequestValidationInput: &openapi3filter.RequestValidationInput{Request: req, PathParams: path,
			Route: &routers.Route{Spec: op.doc, Path: op.path, PathItem: op.item, Method: op.method, Operation: op.Operation}},
		Status: resp.StatusCode, Header: resp.Header, Body: io.NopCloser(bytes.NewReader(body)),
		Options: &openapi3filter.Options{IncludeResponseStatus: true}})
	if err != nil {
		t.Fatalf("%s %s: response %d breaks the contract: %v\n%s", op.method, req.URL.EscapedPath(), resp.StatusCode, err, body)
	}
}

// request draws a request for the operation.
func (op operation) request(t *rapid.T, node string) (*http.Request, map[string]string) {
	address, inPath, query, header := op.path, map[string]string{}, url.Values{}, http.Header{}
	for _, ref := range slices.Concat(op.item.Parameters, op.Parameters) {
		p := ref.Value
		value := text(draw(t, p.Name, p.Schema))
		switch {
		case p.In == "path":
			if value == "" || value == "." || value == ".." {
				value = "x" // another address, which is another operation or none
			}
			inPath[p.Name] = value
			address = strings.ReplaceAll(address, "{"+p.Name+"}", url.PathEscape(value))
		case !p.Required && !rapid.Bool().Draw(t, p.Name+" is there"):
		case p.In == "query":
			query.Add(p.Name, value)
		case p.Name == "Idempotency-Key" && rapid.IntRange(0, 9).Draw(t, "fresh key") > 0:
			header.Set(p.Name, client.NewKey())
		case strings.IndexFunc(value, func(r rune) bool { return r < ' ' || r > '~' }) < 0: // else the client does not send it
			header.Set(p.Name, value)
		}
	}
	if rapid.IntRange(0, 19).Draw(t, "one too many") == 0 {
		query.Add(rapid.StringN(1, 8, 16).Draw(t, "parameter"), "1")
	}
	var body []byte
	if op.RequestBody != nil {
		const binary = "application/octet-stream"
		if op.RequestBody.Value.Content.Get(binary) != nil {
			body = []byte("%PDF-" + rapid.String().Draw(t, "file"))
			header.Set("Content-Type", binary)
		} else if upload := op.RequestBody.Value.Content.Get("multipart/form-data"); upload != nil {
			const part = "--b\r\nContent-Disposition: form-data; name=%s\r\n\r\n%s\r\n"
			body = fmt.Appendf(nil, part+part+"--b--\r\n", "form", drawBody(t, upload.Schema.Value.Properties["form"]),
				"file", rapid.String().Draw(t, "file"))
			header.Set("Content-Type", "multipart/form-data; boundary=b")
		} else {
			body = drawBody(t, op.RequestBody.Value.Content.Get("application/json").Schema)
			header.Set("Content-Type", "application/json")
		}
	}
	req, err := http.NewRequest(op.method, node+address+"?"+query.Encode(), bytes.NewReader(body))
	if err != nil {
		t.Fatalf("%s: %v", address, err)
	}
	maps.Copy(req.Header, header)
	return req, inPath
}

func drawBody(t *rapid.T, schema *openapi3.SchemaRef) []byte {
	body, err := json.Marshal(draw(t, "body", schema))
	if err != nil {
		t.Fatalf("%v", err)
	}
	if rapid.IntRange(0, 9).Draw(t, "bytes are damaged") == 0 {
		at := rapid.IntRange(0, len(body)-1).Draw(t, "at")
		piece := rapid.SampledFrom([]string{"", "\x00", "\xff", `"`, "{", "]", "null", "1e999", `\ud800`, strings.Repeat("[", 9000)}).Draw(t, "piece")
		body = slices.Concat(body[:at], []byte(piece), body[at+1:])
	}
	return body
}

// known are values that lead further than random ones do.
func known() map[string][]any {
	return map[string][]any{
		"holder": {"minzheng", "gongan", "zhujian"}, "provider": {"minzheng"}, "department": {"minzheng", "zhujian"},
		"item": {string(demodata.MarriageRecord)}, "class": {"civil"}, "name": {"marriage-record"}, "field": {"marital_status", "spouse_name"},
		"purpose": {string(demodata.StoryPurpose)}, "purposes": {[]any{string(demodata.StoryPurpose)}}, "matter": {string(demo.StoryMatter)},
		"operator": {string(handler)}, "officer": {string(handler)}, "second": {string(reviewer)}, "case": {"ZJ-ATTACK"},
		"officers": {[]any{string(handler), string(reviewer)}}, "kind": {"person"}, "subject": {map[string]any{"kind": "person", "id": demo.Wife().ID}},
		"notAfter": {nodetest.Now().Add(time.Hour).UTC().Format(time.RFC3339)}, "notBefore": {nil}, "maxReads": {1, 3},
		"index": {0, 5, 40}, "entry": {7},
	}
}

// draw makes a value for the schema: most often one that it permits, in one of sixteen
// places something else.
func draw(t *rapid.T, name string, ref *openapi3.SchemaRef) any {
	if rapid.IntRange(0, 15).Draw(t, name+" is wrong") == 0 {
		return rapid.SampledFrom([]any{nil, "", true, -1, 0.5, math.MaxUint32, 1 << 62, []any{}, map[string]any{}, "../../etc/passwd", "..", "a/b", "%2e%2e%2f", "\x00",
			"' OR '1'='1", "<script>", "\u202e", strings.Repeat("9", 20), strings.Repeat("a", 5000), []any{[]any{[]any{}}}}).Draw(t, name)
	}
	if list := known()[name]; list != nil && rapid.IntRange(0, 7).Draw(t, name+" is known") > 0 {
		return rapid.SampledFrom(list).Draw(t, name)
	}
	s := ref.Value
	switch {
	case len(s.AllOf) > 0:
		return draw(t, name, s.AllOf[0])
	case len(s.Enum) > 0:
		return rapid.SampledFrom(s.Enum).Draw(t, name)
	case s.Type.Is("object"):
		object := map[string]any{}
		for _, member := range slices.Sorted(maps.Keys(s.Properties)) {
			if slices.Contains(s.Required, member) || rapid.IntRange(0, 3).Draw(t, member+" is there") == 0 {
				if v := draw(t, member, s.Properties[member]); v != nil {
					object[member] = v
				}
			}
		}
		return object
	case s.Type.Is("array"):
		list := make([]any, rapid.IntRange(int(min(s.MinItems, 3)), 3).Draw(t, name+" items"))
		for i := range list {
			list[i] = draw(t, "item of "+name, s.Items)
		}
		return list
	case s.Type.Is("integer"):
		return rapid.IntRange(0, 300).Draw(t, name)
	case s.Type.Is("boolean"):
		return rapid.Bool().Draw(t, name)
	case s.Format == "date-time":
		return time.Unix(rapid.Int64Range(0, 4e9).Draw(t, name), 0).UTC().Format(time.RFC3339)
	case s.Pattern != "":
		return rapid.StringMatching(s.Pattern).Draw(t, name)
	}
	return rapid.String().Draw(t, name)
}

// smuggledRequests are framed so that a proxy in front could see fewer requests than the
// node: the node answers one at most, with a refusal, and hangs up.
func smuggledRequests(t *testing.T, n *network) {
	site := n.Site(demodata.Zhujian)
	head := "Host: " + strings.TrimPrefix(site.URL, "https://") + "\r\nAuthorization: Bearer " + site.Token + "\r\n"
	second := "GET /api/v1/catalogue HTTP/1.1\r\n" + head + "\r\n"
	for name, raw := range map[string]string{
		"chunks and a length":  head + "Content-Length: 4\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
		"two lengths":          head + "Content-Length: 0\r\nContent-Length: 9\r\n\r\n",
		"chunks of chunks":     head + "Transfer-Encoding: chunked, chunked\r\n\r\n0\r\n\r\n",
		"an unknown coding":    head + "Transfer-Encoding: xchunked\r\n\r\n",
		"a space before colon": head + "Transfer-Encoding : chunked\r\n\r\n0\r\n\r\n",
		"two hosts":            head + "Host: elsewhere\r\nContent-Length: 0\r\n\r\n",
	} {
		for _, path := range []string{"/api/v1/exchanges", "/console/login", "/login"} {
			n.smuggle(t, name+" to "+path, site.URL, "POST "+path+" HTTP/1.1\r\n"+raw+second)
		}
	}
}

func (n *network) smuggle(t *testing.T, name, url, raw string) {
	t.Helper()
	c, err := tls.Dial("tcp", strings.TrimPrefix(url, "https://"), n.HTTP.Transport.(*http.Transport).TLSClientConfig.Clone())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := io.WriteString(c, raw); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	if err := c.SetDeadline(time.Now().Add(20 * time.Second)); err != nil {
		t.Fatal(err)
	}
	said, err := io.ReadAll(c)
	if n := bytes.Count(said, []byte("HTTP/1.1 ")); err != nil || n != 1 || !bytes.HasPrefix(said, []byte("HTTP/1.1 4")) && !bytes.HasPrefix(said, []byte("HTTP/1.1 501")) {
		t.Errorf("%s: %d answers, then %v: %s", name, n, err, said)
	}
	_ = c.Close() // the node has
}

// text is a drawn value as it stands in an address.
func text(v any) string {
	if s, ok := v.(string); ok {
		return s
	}
	b, err := json.Marshal(v)
	if err != nil {
		return ""
	}
	return string(b)
}
