package itemdesk

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/source/quality"
)

func TestReportsHideAddresses(t *testing.T) {
	const cause = "dial db.example:5432"
	held := exchange.Messagef("%s", cause)
	got := describe(quality.Report{Source: "db", Error: cause, Warning: cause, Incomplete: cause, IncompleteKey: held},
		false)
	if got.State != "failed" || strings.Contains(fmt.Sprint(got), "db.example") {
		t.Errorf("%+v", got)
	}
}

func TestAbandonedDraftsExpire(t *testing.T) {
	d := &Desk{Config: Config{Host: &host.Host{Options: host.Options{Clock: time.Now}}}}
	for age, kept := range map[time.Duration]bool{23 * time.Hour: true, 25 * time.Hour: false} {
		w := &draft{officer: "owner", dir: t.TempDir(), created: time.Now().Add(-age)}
		w.begun.Store(true)
		d.drafts.Store(w.officer, w)
		d.expireDrafts()
		_, missing := os.Stat(w.dir)
		if _, err := d.Draft(t.Context(), w.officer, "", nil); (err == nil) != kept || (missing == nil) != kept {
			t.Errorf("after %v: %v, %v", age, err, missing)
		}
	}
}
