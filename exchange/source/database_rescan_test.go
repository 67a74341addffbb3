package source

import (
	"testing"
	"testing/synctest"

	"xinqiao/exchange"
)

func TestStartDoesNotWaitForALongScan(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		q := &query{}
		q.Scan, q.status.running = "SELECT", make(chan struct{}) // it never ends
		db := &tables{queries: map[exchange.Item]*query{"item": q}}
		if err := db.refresh(t.Context(), "item", false); err != nil {
			t.Error(err)
		}
	})
}
