package api_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/demo"
)

// TestCatalogueSearch: whatever the case of its letters, a text is found by any part of it.
func TestCatalogueSearch(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for query, want := range map[string]int{"": 2, "MARRIAGE": 1, "taxable INCOME": 1, "年度": 1, "shuiwu": 1, "registration record": 1, "nowhere": 0, "名": 2} {
		var page api.CataloguePage
		w := r.call(t, http.MethodGet, "/api/v1/catalogue?q="+url.QueryEscape(query), "")
		if err := json.Unmarshal(w.Body.Bytes(), &page); err != nil || len(page.Items) != want {
			t.Errorf("%q finds %d items, %v", query, len(page.Items), err)
		}
	}
}

// BenchmarkCatalogue is one page of ten thousand items, and a search through all of them
// that finds nothing.
func BenchmarkCatalogue(b *testing.B) {
	r := newRig(b)
	item := demo.Catalogue(demo.Minzheng)[0]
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
