package maintain

import (
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
)

func TestPeerOfAnOldReleaseFails(t *testing.T) {
	t.Parallel()
	for version, want := range map[string]int{"": 1, "0.4.0-dev": 1, "0.5.0-dev": 0, "0.6.0-dev": 0, "0.10.0": 0} {
		upgraded, waiting := doctor{runs: true}, doctor{runs: true, otherProgram: true}
		upgraded.peerVersion("gongan", version)
		waiting.peerVersion("gongan", version)
		if len(upgraded.found) != want || len(waiting.found) != 0 {
			t.Errorf("%q: after the upgrade %+v, and before it %+v", version, upgraded.found, waiting.found)
		}
	}
}

func TestUnpairedHostsInUpgradeModeOnlyWarn(t *testing.T) {
	t.Parallel()
	var d doctor
	d.pairing(admin.PairStatus{This: admin.HostStatus{UpgradeMode: true, ProblemKey: exchange.Messagef("not paired")}})
	if len(d.found) != 1 || d.found[0].State != FindingWarn || d.found[0].Reason != ReasonUpgradeMode {
		t.Errorf("%+v", d.found)
	}
}
