package server_test

import (
	"html"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange/internal/server"
)

// TestDocs: the page has every operation, schema and code, every link on it leads somewhere
// on it, and it loads nothing but its style.
func TestDocs(t *testing.T) {
	t.Parallel()
	w := httptest.NewRecorder()
	server.Docs().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/docs", nil))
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
		known := slices.Contains([]string{"/docs.css", "/api/v1/openapi.yaml", "?lang=en"}, m[1])
		if inside, is := strings.CutPrefix(m[1], "#"); is && !ids[inside] || !is && !known {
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

func TestEveryOperationIsDescribedInBothLanguages(t *testing.T) {
	t.Parallel()
	doc, err := contract()
	if err != nil {
		t.Fatal(err)
	}
	han, code := regexp.MustCompile(`\p{Han}`), regexp.MustCompile("`[^`]+`")
	for _, item := range doc.Paths.Map() {
		for _, op := range item.Operations() {
			zh, en, _ := strings.Cut(op.Summary, " / ")
			if !han.MatchString(zh) || en == "" || han.MatchString(en) {
				t.Errorf("%s: the summary %q is not Chinese / English", op.OperationID, op.Summary)
			}
			chinese, _ := op.Extensions["x-description-zh"].(string)
			if !han.MatchString(chinese) || op.Description == "" {
				t.Errorf("%s needs description and x-description-zh", op.OperationID)
			}
			for _, name := range code.FindAllString(op.Description, -1) {
				if !strings.Contains(chinese, name) && name != "`act article`" {
					t.Errorf("%s: the Chinese description does not mention %s", op.OperationID, name)
				}
			}
		}
	}
}

func TestDocsTeach(t *testing.T) {
	t.Parallel()
	handler := server.Docs()
	read := func(target, language string) string {
		r := httptest.NewRequest(http.MethodGet, target, nil)
		r.Header.Set("Accept-Language", language)
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, r)
		return html.UnescapeString(w.Body.String())
	}
	const chinese, english = "生成一份保存 24 小时的草稿，返回每位当事人的同意书", "Stores a draft for 24 hours"
	for _, c := range []struct{ target, language, want, not string }{
		{"/docs", "", chinese, english},
		{"/docs", "en-GB,en;q=0.9", english, chinese},
		{"/docs?lang=zh-CN", "en", chinese, english},
		{"/docs?lang=en", "zh-CN", english, chinese},
	} {
		if page := read(c.target, c.language); !strings.Contains(page, c.want) || strings.Contains(page, c.not) {
			t.Errorf("%s in %q: want %q, and not %q", c.target, c.language, c.want, c.not)
		}
	}
	page := read("/docs", "en")
	rest := page
	for _, want := range []string{`id="catalogue"`, `id="toShow"`, `id="register"`, `"channel": "window"`, `id="ask"`,
		`"authority": "`, `"value": "已婚"`, `id="planCase"`, `id="submitCase"`, `id="closeCase"`,
		`id="Question"`, "The id of the request's legal basis"} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("%s is missing or out of order", want)
		}
	}
	if n := strings.Count(page, `class="response"`); n != 20 {
		t.Errorf("%d example responses, want 20", n)
	}
	for _, m := range regexp.MustCompile(`"notAfter": "(.*?)"`).FindAllStringSubmatch(page, -1) {
		expiry, err := time.Parse(time.RFC3339, m[1])
		if left := time.Until(expiry); err != nil || left < 24*time.Hour || left > 30*24*time.Hour {
			t.Errorf("a reader cannot send the expiry %s", m[1])
		}
	}
}
