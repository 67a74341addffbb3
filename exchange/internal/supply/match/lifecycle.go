package match

import (
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the admissions and of the files of both parties. erase deletes those of an access.
func (h *Holder) Owner(erase func(lifecycle.Access) error) lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"admission", "matchfile"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Rolls and results of matches", ZH: "数据比对的名单和结果"},
		After: lang.Text{
			EN: "Newer ones are lost, but their admissions still count towards the holder's limit.",
			ZH: "较新的丢失，但仍计入提供部门的比对次数限额。"},
		Expire:         h.Expire,
		Every:          time.Minute,
		ExpiresOffline: true,
		Erase:          erase,
		Dispose:        func(a lifecycle.Access) error { return h.Erase(a.Entry.Author, a.Entry.ID) },
	}
}

// Owner declares the lifecycle of this department's matches.
func (s *Service) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"match", "matchdue"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Matches", ZH: "数据比对"},
		After: lang.Text{
			EN: "Newer ones are lost. One that was cancelled sends nothing more, because the ledger has ended its " +
				"legal basis.",
			ZH: "较新的丢失。已取消的不会再发送数据，因为其授权依据已在台账中终止。"},
		Repeat:         lang.Text{EN: "Start the newer ones again.", ZH: "请重新发起较新的比对。"},
		Expire:         s.Expire,
		Every:          time.Minute,
		ExpiresOffline: true,
	}
}
