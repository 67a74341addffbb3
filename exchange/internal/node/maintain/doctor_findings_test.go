package maintain

import (
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/peer"
	"xinqiao/ledger"
)

// TestDoctorJudges: what no test machine has.
func TestDoctorJudges(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_800_000_000, 0)
	metrics := func(lag string) Finding {
		return checkpointFinding(metricsOf([]byte("xinqiao_raft_state{state=\"leader\"} 1\nxinqiao_ledger_cosigned_lag_entries "+lag+
			"\nxinqiao_ledger_checkpoint_timestamp_seconds 1.79999998e+09\n")), now)
	}
	d := &doctor{}
	d.reached(map[exchange.Dept]ledger.Member{"gongan": {Voter: true}},
		map[exchange.Dept]memberReply{"gongan": {Status: peer.Status{Origin: "another"}}}, "this")
	for _, c := range []struct {
		what, state string
		got         Finding
	}{
		{"a fast disk", FindingOK, syncFinding(time.Millisecond)},
		{"a slow disk", FindingWarn, syncFinding(50 * time.Millisecond)},
		{"an empty disk", FindingOK, spaceFinding(100 << 30)},
		{"a filling disk", FindingWarn, spaceFinding(3 << 30)},
		{"a full disk", FindingFail, spaceFinding(100 << 20)},
		{"ext4", FindingOK, fileSystemFinding(0xef53)},
		{"nfs", FindingFail, fileSystemFinding(0x6969)},
		{"memory", FindingFail, fileSystemFinding(0x01021994)},
		{"a container's layer", FindingWarn, fileSystemFinding(0x794c7630)},
		{"all cosigned", FindingOK, metrics("0")},
		{"nothing cosigned for long", FindingFail, metrics("3")},
		{"all indexed", FindingOK, indexFinding(map[string]float64{"ledger_verified_entries": 9})},
		{"an index that is read again", FindingWarn, indexFinding(map[string]float64{"ledger_verified_entries": 9,
			"ledger_index_lag_entries": 3})},
		{"another ledger's node", FindingFail, d.found[0]},
	} {
		if c.got.State != c.state || (c.got.Reason == "") != (c.state == FindingOK) {
			t.Errorf("%s: %+v", c.what, c.got)
		}
	}
}
