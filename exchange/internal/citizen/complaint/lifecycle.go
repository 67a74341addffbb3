package complaint

import (
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the complaints and ratings.
func (d *Desk) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"complaint", "complaintindex", "complaintdue", "satisfaction", "restore"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Complaints and ratings", ZH: "投诉和评价"},
		After: lang.Text{
			EN: "As in the backup. For a year, the portal tells people the period whose complaints were lost, and " +
				"asks them to complain again. The ledger keeps the number of complaints.",
			ZH: "回到备份时的状态。此后一年内，门户会告知当事人哪段时间的投诉已丢失，并请其重新投诉。" +
				"投诉数量仍以台账为准。"},
		Repeat:         lang.Text{EN: "Answer again the complaints that are open again.", ZH: "请重新答复恢复为未办结的投诉。"},
		Reconcile:      d.reconcile,
		Expire:         d.expire,
		Every:          time.Minute,
		ExpiresOffline: true,
	}
}
