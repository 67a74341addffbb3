package casework

import (
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the cases.
func (s *Service) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"case", "caseindex", "casedue", "joint", "jointdue"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Cases and their steps", ZH: "办件及其办理步骤"},
		After: lang.Text{
			EN: "As in the backup, but a legal basis that has ended stays ended. Newer cases give status 404, and " +
				"for 30 days that error mentions the time of the backup.",
			ZH: "回到备份时的状态，但已终止的授权依据不会恢复。较新的办件返回 404，" +
				"30 天内该错误会注明备份时间。"},
		Repeat: lang.Text{
			EN: "Have the client systems submit the newer cases and changes again.",
			ZH: "请业务系统重新提交较新的办件和变更。"},
		Expire: s.Expire,
		Every:  time.Hour,
	}
}
