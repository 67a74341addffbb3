package console_test

import (
	"net/url"
	"strings"
	"testing"
)

func TestSearchByDocument(t *testing.T) {
	t.Parallel()
	r := newReplica(t, 4)
	g := newRig(t, r)
	g.enter(t)
	w := g.do(t, "POST", "/console/ledger", url.Values{"q": {"护照：fr：12ab 34567"}})
	address := w.Header().Get("Location")
	w = g.do(t, "GET", address, nil)
	if w.Code != 200 || r.query.Subject != "passport:FRA:12AB34567" ||
		strings.Contains(address+w.Body.String(), "12AB34567") {
		t.Errorf("%d at %s, searching for %q", w.Code, address, r.query.Subject)
	}
}
