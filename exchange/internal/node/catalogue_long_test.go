//go:build long && !race

package node_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// TestLargeCatalogue: a department publishes more items than one fact holds; with fewer
// the facts that are left over go, and a draft is nowhere.
func TestLargeCatalogue(t *testing.T) {
	t.Parallel()
	n := found(t)
	write := func(count int) {
		t.Helper()
		items := demodata.Catalogue(demodata.Gongan)
		for i := range count {
			item := items[0]
			item.Item = exchange.Item(fmt.Sprintf("many/record-%d", i))
			items = append(items, item)
		}
		b, err := json.Marshal(items)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(n.Config(t, demodata.Gongan).Catalogue, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	elsewhere := func(item exchange.Item, status int) {
		t.Helper()
		wait.Until(t, fmt.Sprintf("%s is %d", item, status), func() bool {
			got, _ := n.Call(t, demodata.Minzheng, http.MethodGet, "/api/v1/catalogue/"+string(item), "", nil)
			return got == status
		})
	}
	write(600)
	n.Start(t, n.All()...)
	n.Ready(t)
	elsewhere("many/record-599", http.StatusOK)
	n.Stop(t, demodata.Gongan)
	write(3)
	n.Start(t, demodata.Gongan)
	elsewhere("many/record-599", http.StatusNotFound)
	elsewhere("many/record-2", http.StatusOK)
	elsewhere(demodata.HouseholdRecord, http.StatusOK)
}
