package correction

import (
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owners declares the lifecycle of the corrections and the withheld fields.
func (s *Service) Owners() []lifecycle.Owner {
	return []lifecycle.Owner{{
		Kinds:   []string{"correction", "owncorrection", "unsaid"},
		Restore: lifecycle.Recovered,
		Name:    lang.Text{EN: "Corrections", ZH: "更正"},
		After: lang.Text{
			EN: "The ledger has the state of each. A requester sends its request again, and a correction reaches " +
				"every recipient. A person's own lost request is voided, and can be filed again. Corrections " +
				"that this department received after the backup are no longer listed.",
			ZH: "状态以台账为准。需求部门会重新发送申请，更正仍会送达每个接收部门。本人提出的申请丢失的，予以作废，" +
				"可以重新提出。本部门在备份之后收到的更正不再列出。"},
		Erase:   s.erase,
		Dispose: s.erase,
	}, s.disputed.Owner()}
}

func (s *Service) erase(a lifecycle.Access) error { return s.Erase(a.Entry.Author, a.Entry.ID) }
