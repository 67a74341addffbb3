package maintain

import (
	"testing"

	"xinqiao/ledger"
)

func TestDoctorWarnsAtFourFifthsOfAQuota(t *testing.T) {
	t.Parallel()
	for used, want := range map[int]string{799: FindingOK, 800: FindingWarn} {
		var d doctor
		q := ledger.Quota{Name: "bulk-records", Used: used, Limit: 1000}
		d.quotas([]ledger.Quota{{Name: "other", Used: 900, Limit: 9000}, q})
		if len(d.found) != 1 || d.found[0].State != want || d.found[0].Value != q.String() {
			t.Errorf("at %d: %+v", used, d.found)
		}
	}
}
