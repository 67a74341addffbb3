package governance

import (
	"reflect"
	"testing"

	"xinqiao/ledger"
)

func TestEnableFeatures(t *testing.T) {
	s := Snapshot{Features: []ledger.Feature{ledger.FeatureParts}}
	got, err := s.EnableFeatures("0.6", "parts", "0.6")
	if want := []ledger.FactChange{ledger.Feature06.Enable()}; err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("named features: got %v, %v; want %v", got, err, want)
	}
	if got, err := s.EnableFeatures(); err != nil || len(got) != len(ledger.Features())-1 {
		t.Errorf("all features: got %v, %v", got, err)
	}
	if _, err := s.EnableFeatures("data_time"); err == nil {
		t.Error("an unknown feature is accepted")
	}
}
