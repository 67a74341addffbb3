package oversight

import (
	"net/url"
	"testing"

	"xinqiao/exchange"
)

func TestUnsignedTextFollowsErasure(t *testing.T) {
	v := exchange.Review{Steps: []exchange.ReviewStep{{Action: exchange.StepOpened}, {Action: exchange.StepErased},
		{Action: exchange.StepAsked}}}
	for seen, want := range map[string]bool{"": true, "-1": true, "1": true, "2": false, "3": false, "9": false} {
		if got := erasedSince(v, url.Values{"seen": {seen}}); got != want {
			t.Errorf("after seeing %q steps: got %v, want %v", seen, got, want)
		}
	}
}
