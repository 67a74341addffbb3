package server_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

// next returns the cursor that a first page comes with.
func (r *rig) next(t testing.TB, target string) string {
	t.Helper()
	var page struct{ Next string }
	w := r.call(t, "GET", target, "")
	if err := json.Unmarshal(w.Body.Bytes(), &page); err != nil || page.Next == "" {
		t.Fatalf("%s: %d %s", target, w.Code, w.Body)
	}
	return page.Next
}

// TestCursors: one goes on where its page has ended, after a restart too, and is good for nothing else.
func TestCursors(t *testing.T) {
	t.Parallel()
	r, restarted := newRig(t, func(c *server.Config) { c.Systems[1].Scopes = c.Systems[0].Scopes }), newRig(t)
	elsewhere := newRig(t, func(c *server.Config) { c.CursorKey[1]++ })
	lists := []string{"notices?", "confirmations?", "corrections?", "disposals?", "licences/lapsed?", "catalogue?", "catalogue?q=i&",
		"ledger/entries?", "ledger/entries?outcome=denied&", "ledger/entries?from=2026-01-01T00:00:00Z&", "ledger/entries?to=2026-01-01T00:00:00Z&"}
	for _, list := range lists {
		cursor := r.next(t, "/api/v1/"+list+"limit=1")
		restarted.page, restarted.query = exchange.Page{}, exchange.LedgerQuery{}
		w := restarted.call(t, "GET", "/api/v1/"+strings.Replace(list, "T00:00:00Z", "T08:00:00%2B08:00", 1)+"limit=2&cursor="+cursor, "")
		if place := restarted.page.Cursor + restarted.query.Page.Cursor; w.Code != http.StatusOK || place != "more" && !strings.HasPrefix(list, "catalogue") {
			t.Errorf("%s goes on at %q: %d", list, place, w.Code)
		}
		refused := func(what string, at *rig, of, cursor string, headers ...string) {
			t.Helper()
			if w := at.call(t, "GET", "/api/v1/"+of+"cursor="+cursor, "", headers...); w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), `"pointer":"/cursor"`) {
				t.Errorf("the cursor of %s %s: %d", list, what, w.Code)
			}
		}
		place, tag, _ := strings.Cut(cursor, ".")
		refused("without its tag", r, list, place)
		refused("with another place", r, list, "MQ."+tag)
		refused("at another node", elsewhere, list, cursor)
		refused("of another system", r, list, cursor, "Authorization", "Bearer "+narrow)
		for _, other := range lists {
			if other != list {
				refused("for "+other, r, other, cursor)
			}
		}
	}
}
