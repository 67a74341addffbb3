package complaint

import (
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the complaints and ratings.
func (d *Desk) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"complaint", "complaintindex", "complaintdue", "satisfaction"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Complaints and ratings", ZH: "投诉和评价"},
		After: lang.Text{
			EN: "As in the backup. The ledger keeps the number of complaints.",
			ZH: "回到备份时的状态。投诉数量仍以台账为准。"},
		Repeat:         lang.Text{EN: "Enter them again.", ZH: "请重新录入。"},
		Expire:         d.expire,
		Every:          time.Minute,
		ExpiresOffline: true,
	}
}
