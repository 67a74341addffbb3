package publish

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
)

// TestUnreviewed: a department counts once, whatever else of its catalogue was reviewed or is new.
func TestUnreviewed(t *testing.T) {
	t.Parallel()
	old, fresh := time.UnixMilli(1), time.UnixMilli(2)
	entry := func(dept exchange.Dept, at time.Time, reviewed bool) decision.Listed {
		return decision.Listed{CatalogueItem: &exchange.CatalogueItem{Holder: dept}, At: at, Reviewed: reviewed}
	}
	list := []decision.Listed{
		entry("gongan", old, true), entry("gongan", fresh, false),
		entry("minzheng", old, true), entry("minzheng", old, false), entry("minzheng", old, false), entry("minzheng", fresh, false),
		entry("shuiwu", old, false),
	}
	asked := 0
	got := unreviewed(list, func(l decision.Listed) bool { asked++; return l.At.Equal(old) })
	if diff := cmp.Diff([]exchange.Dept{"minzheng", "shuiwu"}, got); diff != "" {
		t.Errorf("late (-want +got):\n%s", diff)
	}
	if asked != 4 {
		t.Errorf("%d deadlines were computed for four parts", asked)
	}
}
