package host

import (
	"errors"
	"testing"

	"xinqiao/ledger"
)

func TestOnlyAProgramWithoutTheFeatureIsTooOld(t *testing.T) {
	for feature, want := range map[ledger.Feature]error{"from-the-future": ledger.ErrTooOld, ledger.Feature06: nil} {
		h := &Host{Config: Config{Data: t.TempDir()}}
		if err := h.markTooOld(errors.Join(ledger.ErrHalted, &ledger.TooOldError{Feature: feature})); err != nil {
			t.Fatal(err)
		}
		if err := CheckProgram(h.Config); !errors.Is(err, want) {
			t.Errorf("stopped at %s: got %v, want %v", feature, err, want)
		}
	}
}
