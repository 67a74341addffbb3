package consent

import (
	"strconv"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/core/local"
)

func TestFollowUpSampleIsStableAndSecret(t *testing.T) {
	t.Parallel()
	sampler := func(percent uint8) func(id string) bool {
		keys, err := keyring.Generate(gm.Emmansun())
		if err != nil {
			t.Fatal(err)
		}
		m := &Manager{member: &local.Member{Config: local.Config{Keys: keys}}, cfg: Config{FollowUpPercent: percent}}
		return func(id string) bool {
			drawn, err := m.drawn(id)
			if err != nil {
				t.Fatal(err)
			}
			return drawn
		}
	}
	holder, requester, disabled := sampler(10), sampler(10), sampler(0)
	const n = 4000
	drawn, predicted := 0, 0
	for i := range n {
		id := strconv.Itoa(i)
		first := holder(id)
		if first != holder(id) {
			t.Fatal("two draws for one consent differ")
		}
		if disabled(id) {
			t.Fatal("a consent is drawn at 0 percent")
		}
		if first {
			drawn++
			if requester(id) {
				predicted++
			}
		}
	}
	if drawn < n/10-150 || drawn > n/10+150 || predicted > drawn/3 { // eight standard deviations
		t.Errorf("%d of %d are drawn, and the requester could predict %d", drawn, n, predicted)
	}
}
