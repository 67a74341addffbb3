package host

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"
)

// TestListsAreFetchedFromWhereTheyAre: whoever answers in the place of a CA sends the node nowhere else.
func TestListsAreFetchedFromWhereTheyAre(t *testing.T) {
	t.Parallel()
	var asked atomic.Int32
	inside := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { asked.Add(1) }))
	defer inside.Close()
	way := httptest.NewServer(http.RedirectHandler(inside.URL+"/restart?now", http.StatusFound))
	defer way.Close()
	c := listClient()
	defer c.CloseIdleConnections()
	err := fetchList(t.Context(), c, filepath.Join(t.TempDir(), "lists.pem"), ListSource{URL: way.URL + "/crl", CA: "ca.pem"}, time.Now())
	if err == nil || asked.Load() != 0 {
		t.Errorf("%d requests elsewhere, %v", asked.Load(), err)
	}
}
