package server_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/demo/demodata"
)

// TestCatalogueSearch: whatever the case of its letters, a text is found by any part of it.
func TestCatalogueSearch(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.items[0].Keywords = []string{"小红本"}
	for query, want := range map[string]int{"": 2, "MARRIAGE": 1, "taxable INCOME": 1, "年度": 1, "shuiwu": 1, "registration record": 1, "nowhere": 0, "名": 2,
		"结婚证": 1, "个税 年度": 1, "红本": 1} {
		var page api.CataloguePage
		w := r.call(t, http.MethodGet, "/api/v1/catalogue?q="+url.QueryEscape(query), "")
		if err := json.Unmarshal(w.Body.Bytes(), &page); err != nil || len(page.Items) != want {
			t.Errorf("%q finds %d items, %v", query, len(page.Items), err)
		}
	}
}

// TestETag: what is about nobody may be kept until it changes, and nothing else at all.
func TestETag(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, target := range []string{"catalogue", "catalogue/civil/marriage-record", "schemas/minzheng/civil/marriage-record", "openapi.yaml"} {
		get := func(headers ...string) *httptest.ResponseRecorder {
			return r.call(t, "GET", "/api/v1/"+target, "", headers...)
		}
		tag := get().Header().Get("ETag")
		for has, want := range map[string]int{tag: 304, `"other", W/` + tag: 304, "*": 304, `"other"`: 200} {
			if w := get("If-None-Match", has); w.Code != want || (w.Body.Len() == 0) != (want == 304) || w.Header().Get("ETag") != tag {
				t.Errorf("%s for who has %s: %d with %d bytes", target, has, w.Code, w.Body.Len())
			}
		}
		if target == "openapi.yaml" {
			continue // everybody's, and built in
		}
		if w := get("If-None-Match", tag, "Authorization", ""); w.Code != http.StatusUnauthorized {
			t.Errorf("%s for a stranger: %d", target, w.Code)
		}
		r.items[0].Fields = r.items[0].Fields[1:]
		if w := get("If-None-Match", tag); w.Code != http.StatusOK {
			t.Errorf("%s after a change: %d", target, w.Code)
		}
	}
	if w := r.call(t, "GET", "/api/v1/exchanges/"+someID, "", "If-None-Match", "*"); w.Code != http.StatusOK || w.Header().Get("Cache-Control") != "no-store" {
		t.Errorf("an answer: %d %v", w.Code, w.Header())
	}
}

// BenchmarkCatalogue is one page of ten thousand items, and a search through all of them
// that finds nothing.
func BenchmarkCatalogue(b *testing.B) {
	r := newRig(b)
	item := demodata.Catalogue(demodata.Minzheng)[0]
	r.items = nil
	for i := range 10000 {
		item.Item = exchange.Item(fmt.Sprintf("many/record-%05d", i))
		r.items = append(r.items, item)
	}
	for name, query := range map[string]string{"page": "limit=50&cursor=" + r.next(b, "/api/v1/catalogue?limit=200"), "search": "q=nowhere"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				req := httptest.NewRequestWithContext(b.Context(), http.MethodGet, "/api/v1/catalogue?"+query, nil)
				req.Header.Set("Authorization", "Bearer "+token)
				w := httptest.NewRecorder()
				if r.handler.ServeHTTP(w, req); w.Code != http.StatusOK {
					b.Fatal(w.Code, w.Body)
				}
			}
		})
	}
}
