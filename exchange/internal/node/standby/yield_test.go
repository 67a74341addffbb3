package standby

import (
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/ledger"
)

func sick(f health.Fault) health.Report { return health.Report{Fault: f, Suspected: f} }

// yields reports whether the rule is due within a number of equal heartbeats.
func yields(y *yieldRule, beats int, own health.Report, standbyReady bool) bool {
	for range beats {
		if y.due(own, condition{Ready: standbyReady}) {
			return true
		}
	}
	return false
}

func TestYieldsOnlyToAHealthyStandby(t *testing.T) {
	t.Parallel()
	for _, f := range health.Faults() {
		y := &yieldRule{}
		switch {
		case yields(y, 100, health.Report{Suspected: f}, true):
			t.Errorf("%s: yielded on suspicion", f)
		case yields(y, 100, sick(f), false):
			t.Errorf("%s: yielded to a sick standby", f)
		case yields(y, yieldAfter, sick(f), true):
			t.Errorf("%s: yielded because the standby recovered first", f)
		case !yields(y, 1, sick(f), true):
			t.Errorf("%s: did not yield", f)
		}
	}
}

func TestFaultOfTheRoleIsNotPassedBack(t *testing.T) {
	t.Parallel()
	y := &yieldRule{began: time.Now(), inherited: health.PeerPort}
	yields(y, 1, health.Report{}, true) // it has not noticed yet
	y.began = y.began.Add(-2 * probation)
	if yields(y, 100, sick(health.PeerPort), true) {
		t.Error("yielded for the fault of its predecessor")
	}
	yields(y, 1, health.Report{}, true)
	if !yields(y, 100, sick(health.PeerPort), true) {
		t.Error("did not yield for a new fault of the same kind")
	}
	y = &yieldRule{began: time.Now(), inherited: health.PeerPort}
	y.called.Store(true)
	if !yields(y, 100, sick(health.PeerPort), true) {
		t.Error("did not yield although its port had been open")
	}
}

func TestSlowStandbyDoesNotFlap(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var q quarantine
		blip := health.Report{Suspected: health.Disk}
		for i, step := range []struct {
			report health.Report
			pairs  bool
		}{
			{blip, false}, {health.Report{}, true}, {sick(health.Clock), true}, {sick(health.Disk), false},
			{blip, false}, {health.Report{}, false}, {health.Report{}, true},
		} {
			if q.holds(step.report) == step.pairs {
				t.Errorf("step %d: want pairs=%t", i, step.pairs)
			}
			time.Sleep(recoverFor * 2 / 3) // virtual time
		}
	})
}

func TestNeverTwoActiveHosts(t *testing.T) {
	t.Parallel()
	for otherEpoch, want := range map[uint64][2]admin.HostState{
		5: {admin.HostActive, admin.HostDeposed},
		9: {admin.HostDeposed, admin.HostActive},
	} {
		s := admin.PairStatus{Active: 1, Epoch: 7, This: admin.HostStatus{Host: 1, State: admin.HostActive},
			Other: &admin.HostStatus{Host: 2, State: admin.HostActive}}
		markDeposed(&s, ledger.Roles{Version: otherEpoch})
		if got := [2]admin.HostState{s.This.State, s.Other.State}; got != want {
			t.Errorf("the other host at epoch %d: %v, want %v", otherEpoch, got, want)
		}
	}
}
