package casework

import (
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/casework/casefile/casefiletest"
)

func TestCounterDutiesNeedWitnessAndPermission(t *testing.T) {
	t.Parallel()
	p, db := casefiletest.Local(t)
	s := New(Config{Member: p, DB: db})
	r, _ := casefiletest.Sample()
	r.Self = "gongan"
	r.Matter.Needs[0].Basis = exchange.BasisStatutoryDuty
	on := cases.Caller{System: casefile.CounterSystem, Duties: true}
	off := cases.Caller{System: casefile.CounterSystem}
	all := func(*casefile.Need) bool { return true }
	if s.checkCounterDuties(&r, on, all) == nil {
		t.Error("a duty without a witness is permitted")
	}
	if err := s.store.KeepWitness(r.ID, []byte("statement")); err != nil {
		t.Fatal(err)
	}
	if err := s.checkCounterDuties(&r, on, all); err != nil {
		t.Errorf("with a witness: %v", err)
	}
	if s.checkCounterDuties(&r, off, all) == nil {
		t.Error("a duty is permitted although it is switched off")
	}
	dropCounterDuties(&r, off)
	if n := r.Needs[0]; n.Status != cases.MustBring || n.Cause != casefile.DutySwitchedOff {
		t.Errorf("a new plan has the need %+v", n)
	}
}
