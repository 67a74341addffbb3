package viewlog

import (
	"testing"
	"time"

	"xinqiao/crypto/gm"
)

func TestRecentViewsAreBounded(t *testing.T) {
	t.Parallel()
	var recent recentViews
	now := time.Unix(1000, 0)
	for i := range maxActs + 1 {
		act := gm.Digest{byte(i), byte(i >> 8)}
		if recent.contains(act, now) {
			t.Fatalf("viewing %d counts as recorded before it is added", i)
		}
		if recent.add(act, now); !recent.contains(act, now) {
			t.Fatalf("viewing %d would be recorded twice", i)
		}
	}
	if n := len(recent.began); n > maxActs {
		t.Errorf("%d viewings are remembered", n)
	}
}
