package api_test

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"xinqiao/exchange/api"
)

// TestDocs: the page has every operation, schema and code, every link on it leads somewhere
// on it, and it loads nothing but its style.
func TestDocs(t *testing.T) {
	t.Parallel()
	w := httptest.NewRecorder()
	api.Docs().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/docs", nil))
	page := w.Body.String()
	if w.Code != http.StatusOK {
		t.Fatalf("%d %s", w.Code, page)
	}
	if !strings.Contains(page, "-H &#39;Idempotency-Key: ") || strings.Contains(page, "-H &#39;Prefer: ") {
		t.Error("a call to copy has to have the headers that it needs, and no others")
	}
	ids := map[string]bool{}
	for _, m := range regexp.MustCompile(` id="([^"]+)"`).FindAllStringSubmatch(page, -1) {
		if ids[m[1]] {
			t.Errorf("%s stands twice", m[1])
		}
		ids[m[1]] = true
	}
	for _, m := range regexp.MustCompile(`(?:href|src)="([^"]*)"`).FindAllStringSubmatch(page, -1) {
		if inside, is := strings.CutPrefix(m[1], "#"); is && !ids[inside] || !is && m[1] != "/docs.css" && m[1] != "/api/v1/openapi.yaml" {
			t.Errorf("a link leads to %s", m[1])
		}
	}
	doc, err := contract()
	if err != nil {
		t.Fatal(err)
	}
	for path, item := range doc.Paths.Map() {
		for method, op := range item.Operations() {
			if !ids[op.OperationID] {
				t.Errorf("%s %s is missing", method, path)
			}
		}
	}
	for name := range doc.Components.Schemas {
		if !ids[name] {
			t.Errorf("the schema %s is missing", name)
		}
	}
	for name := range doc.Components.SecuritySchemes {
		if !ids["by-"+name] {
			t.Errorf("how a system is known by its %s is missing", name)
		}
	}
	for _, code := range codes(t) {
		if !ids[string(code)] {
			t.Errorf("the code %s is missing", code)
		}
	}
	if csp := w.Header().Get("Content-Security-Policy"); !strings.Contains(csp, "default-src 'none'") || strings.Contains(csp, "unsafe") {
		t.Errorf("the policy is %q", csp)
	}
}
