package verify

import (
	"errors"
	"testing"

	"xinqiao/ledger"
)

func TestUnknownFeatureNeedsANewerVerifier(t *testing.T) {
	for feature, want := range map[ledger.Feature]error{"from-the-future": ledger.ErrTooOld, ledger.FeatureLoads: nil} {
		err := checkFeature("leaf", ledger.Leaf{Result: ledger.Committed}, ledger.Entry{Fact: new(feature.Enable())})
		if !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", feature, err, want)
		}
	}
}
