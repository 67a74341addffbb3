package maintain

import (
	"slices"

	"xinqiao/ledger"
)

// ReasonQuota means that the department has used 80 % of a quota or more.
const ReasonQuota Reason = "quota"

// quotas reports each quota that is nearly used up, or else the fullest.
func (d *doctor) quotas(list []ledger.Quota) {
	before := len(d.found)
	for _, q := range list {
		if 5*q.Used >= 4*q.Limit {
			d.add("quota", FindingWarn, ReasonQuota, q.String())
		}
	}
	if len(d.found) == before && len(list) > 0 {
		fullest := slices.MaxFunc(list, func(a, b ledger.Quota) int { return a.Used*b.Limit - b.Used*a.Limit })
		d.add("quota", FindingOK, "", fullest.String())
	}
}
